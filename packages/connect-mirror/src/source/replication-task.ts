import {
  type ConsumedRecord,
  type Consumer,
  type ConsumerOptions,
  isRetriableError,
  type TopicPartition,
} from '@ottla/client'
import {
  ConfigError,
  type RecordMetadata,
  RetriableError,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
  type SourceRecordInput,
  type SourceTask,
  schemas,
} from '@ottla/connect'
import { findCopyEnd, messageOf, readRestoreEpochs } from '@ottla/connect/parts'
import { splitList } from '@ottla/platform'
import type { Flow } from '../flow.ts'
import { type PartitionMeasures, partitionMetrics, publish, Timing } from '../metrics.ts'
import type { SourceConfig } from '../settings.ts'
import { type CopyProgress, OffsetSyncWriter } from './offset-sync-writer.ts'

export const ASSIGNED_PARTITIONS = 'task.assigned.partitions'

interface CopiedPartition extends CopyProgress, PartitionMeasures {
  readonly remoteTopic: string
  readonly sourcePartition: SourcePosition
  /**
   * The ID of the topic to which the stored offset belongs. Kafka's MirrorMaker does not store this field and ignores
   * it.
   */
  topicId: string | undefined
  /** Tells a restored topic from its original, which has the same ID. */
  restoreEpoch: number | undefined
  /** The offset that was stored when the task started. */
  stored?: SourcePosition | null | undefined
}

const bytesSchema = schemas.bytes({ optional: true })

/** Reads source partitions for replication. Each record keeps its partition, key, value, headers and timestamp. */
export class ReplicationTask implements SourceTask {
  readonly #flow: Flow<SourceConfig>
  readonly #consumer: Consumer
  readonly #context: SourceContext
  /** The partitions whose positions were reset since the last poll, with the ID that their topic had. */
  readonly #lost = new Map<CopiedPartition, string | undefined>()
  #isResumed = false
  readonly #syncs: OffsetSyncWriter | undefined
  readonly #byName = new Map<string, CopiedPartition>()
  readonly #byPosition = new Map<SourcePosition | null, CopiedPartition>()
  #checkedMetadata: unknown
  #unpublish: (() => void) | undefined

  static async start(flow: Flow<SourceConfig>, context: SourceContext): Promise<ReplicationTask> {
    const task = new ReplicationTask(
      flow,
      context,
      splitList(flow.context.properties[ASSIGNED_PARTITIONS]).map(parsePartition),
    )
    const partitions = [...task.#byName.values()]
    const stored = await Promise.all(partitions.map(({ sourcePartition }) => context.offsetOf(sourcePartition)))
    for (const [index, one] of partitions.entries()) one.stored = stored[index]
    task.#unpublish = publish(context, partitionMetrics, () => partitions)
    return task
  }

  private constructor(flow: Flow<SourceConfig>, context: SourceContext, partitions: readonly TopicPartition[]) {
    this.#flow = flow
    this.#context = context
    for (const partition of partitions) this.#add(partition)
    this.#syncs = flow.config['emit.offset-syncs.enabled'] ? new OffsetSyncWriter(flow) : undefined
    this.#consumer = flow.client('source', 'consumer').consumer({
      'auto.offset.reset': 'earliest',
      'max.poll.records': 2_000,
      'allow.auto.create.topics': false,
      ...(flow.settings('source', 'consumer').consumer as ConsumerOptions),
      'enable.auto.commit': false,
      signal: flow.signal,
      onPositionLost: ({ topic, partition }) => {
        const one = this.#byName.get(`${topic}-${partition}`)!
        this.#lost.set(one, one.topicId)
      },
    })
  }

  async poll(): Promise<readonly SourceRecordInput[]> {
    const consumed = await this.#read().catch((cause: unknown) => {
      throw isRetriableError(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
    })
    for (const [{ topic, partition, topicId }, lostId] of this.#lost)
      if ((lostId ?? topicId) === topicId)
        this.#context.reportGap?.(
          `records of ${topic}-${partition} were deleted before they were read, or truncated. Have their source send them again`,
        )
    this.#lost.clear()
    if (consumed.length === 0) this.commit()
    const nowMs = this.#flow.clock.now()
    let current: CopiedPartition | undefined
    return consumed.map((record) => {
      if (current?.partition !== record.partition || current.topic !== record.topic)
        current = this.#byName.get(`${record.topic}-${record.partition}`)!
      return copyOf(record, current, nowMs)
    })
  }

  commitRecord({ sourcePartition, sourceOffset, timestamp }: SourceRecord, written?: RecordMetadata | null): void {
    // With acks=0 the target does not return an offset.
    if (!written || written.offset < 0) return
    const partition = this.#byPosition.get(sourcePartition)!
    partition.recordCount += 1
    if (timestamp !== null) partition.latency.record(this.#flow.clock.now() - timestamp)
    this.#syncs?.copied(partition, sourceOffset!.offset as number, written.offset)
  }

  commit(): void {
    this.#syncs?.syncLatest(this.#byName.values())
  }

  async stop(): Promise<void> {
    this.#unpublish?.()
    this.commit()
    await this.#syncs?.close()
    await this.#flow.close()
  }

  /** Seeks to the stored offsets. They stay valid if a link or a restore has moved the source, up to the end of the copy. */
  async #resume(): Promise<void> {
    const client = this.#flow.client('source', 'consumer')
    const partitions = [...this.#byName.values()]
    const topics = [...new Set(partitions.map(({ topic }) => topic))]
    const epochs = new Map((await readRestoreEpochs(client, topics)).map((epoch, at) => [topics[at]!, epoch]))
    const found = new Map((await client.admin.topics.metadata(topics)).map((topic) => [topic.name, topic]))
    const positions = new Map<CopiedPartition, number>()
    for (const one of partitions) {
      const { topic, partition, stored } = one
      const restoreEpoch = epochs.get(topic)
      one.restoreEpoch = restoreEpoch
      if (!stored) continue
      // The stored offset is that of the last record that was copied.
      const offset = Number(stored.offset) + 1
      const topicId = found.get(topic)?.partitions[partition] && found.get(topic)!.id
      const before = {
        topicId: String(stored.topicId ?? topicId),
        restoreEpoch: Number(stored.restoreEpoch ?? Infinity),
      }
      const end = topicId
        ? await findCopyEnd(client, { topic, partition, offset }, before, { topicId, restoreEpoch })
        : undefined
      one.topicId = end === undefined ? (stored.topicId as string | undefined) : topicId
      positions.set(one, Math.min(offset, end ?? offset))
    }
    await this.#consumer.assign(partitions.map(({ topic, partition }) => ({ topic, partition })))
    await Promise.all(Array.from(positions, ([one, offset]) => this.#consumer.seek(one, offset)))
    this.#isResumed = true
  }

  /**
   * Polls the source. A topic that was deleted and recreated is copied from the start, because the old position would
   * skip its first records.
   */
  async #read(): Promise<readonly ConsumedRecord[]> {
    const { config, logger } = this.#flow
    if (!this.#isResumed) await this.#resume()
    const consumed = await this.#consumer.poll({ timeoutMs: config['consumer.poll.timeout.ms'] })
    const { metadata } = this.#flow.client('source', 'consumer')
    if (metadata.snapshot === this.#checkedMetadata) return consumed
    this.#checkedMetadata = metadata.snapshot
    const recreated = new Set<string>()
    for (const one of this.#byName.values()) {
      const id = metadata.topic(one.topic)?.id
      if (id === undefined) continue
      // A changed topic ID means that the topic was recreated, so seek to offset 0, which needs no request to the
      // broker. If that offset has been deleted, `auto.offset.reset` applies.
      if (id !== (one.topicId ?? id)) {
        await this.#consumer.seek(one, 0)
        one.restoreEpoch = -1
        recreated.add(one.topic)
      }
      one.topicId = id
    }
    for (const topic of recreated) logger.warn({ topic }, 'a topic was created again; copying it from its start')
    return recreated.size === 0 ? consumed : consumed.filter(({ topic }) => !recreated.has(topic))
  }

  #add({ topic, partition }: TopicPartition): void {
    const { aliases, policy } = this.#flow
    const remoteTopic = policy.remoteTopic(topic)
    const copied: CopiedPartition = {
      topic,
      partition,
      remoteTopic,
      // Keep Java's field order, because Java looks up an offset by the bytes of its key.
      sourcePartition: { cluster: aliases.source, partition, topic },
      topicId: undefined,
      restoreEpoch: undefined,
      upstreamOffset: -1,
      downstreamOffset: -1,
      syncedOffset: undefined,
      labels: { ...aliases, topic: remoteTopic, partition: String(partition) },
      recordCount: 0,
      byteCount: 0,
      age: new Timing(),
      latency: new Timing(),
    }
    this.#byName.set(`${topic}-${partition}`, copied)
    this.#byPosition.set(copied.sourcePartition, copied)
  }
}

function copyOf(record: ConsumedRecord, partition: CopiedPartition, nowMs: number): SourceRecordInput {
  const { key, value, headers, timestampMs } = record
  partition.byteCount += (key?.length ?? 0) + (value?.length ?? 0)
  if (timestampMs >= 0) partition.age.record(nowMs - timestampMs)
  return {
    topic: partition.remoteTopic,
    partition: partition.partition,
    keySchema: bytesSchema,
    key,
    valueSchema: bytesSchema,
    value,
    timestamp: timestampMs < 0 ? null : timestampMs,
    headers: headers.map(({ key, value }) => ({ key, schema: bytesSchema, value })),
    sourcePartition: partition.sourcePartition,
    sourceOffset: { offset: record.offset, topicId: partition.topicId, restoreEpoch: partition.restoreEpoch },
  }
}

function parsePartition(text: string): TopicPartition {
  const [, topic, partition] = /^(.+)-(\d+)$/.exec(text) ?? []
  if (topic === undefined)
    throw new ConfigError(`${ASSIGNED_PARTITIONS} has ${text}, which is not of the form TOPIC-NUMBER`)
  return { topic, partition: Number(partition) }
}
