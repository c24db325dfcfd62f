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
import { messageOf } from '@ottla/connect/parts'
import { splitList } from '@ottla/platform'
import type { Flow } from '../flow.ts'
import { type PartitionMeasures, partitionMetrics, publish, Timing } from '../metrics.ts'
import type { SourceConfig } from '../settings.ts'
import { type CopyProgress, OffsetSyncWriter } from './offset-sync-writer.ts'
import { type SourcePlace, SourcePositions } from './source-positions.ts'

export const ASSIGNED_PARTITIONS = 'task.assigned.partitions'

interface CopiedPartition extends CopyProgress, PartitionMeasures, SourcePlace {
  readonly remoteTopic: string
}

const bytesSchema = schemas.bytes({ optional: true })

/** Reads source partitions for replication. Each record keeps its partition, key, value, headers and timestamp. */
export class ReplicationTask implements SourceTask {
  readonly #flow: Flow<SourceConfig>
  readonly #consumer: Consumer
  readonly #positions: SourcePositions
  readonly #syncs: OffsetSyncWriter | undefined
  readonly #byName = new Map<string, CopiedPartition>()
  readonly #byPosition = new Map<SourcePosition | null, CopiedPartition>()
  #unpublish: (() => void) | undefined

  static async start(flow: Flow<SourceConfig>, context: SourceContext): Promise<ReplicationTask> {
    const task = new ReplicationTask(
      flow,
      context,
      splitList(flow.context.properties[ASSIGNED_PARTITIONS]).map(parsePartition),
    )
    const partitions = [...task.#byName.values()]
    await task.#positions.load()
    task.#unpublish = publish(context, partitionMetrics, () => partitions)
    return task
  }

  private constructor(flow: Flow<SourceConfig>, context: SourceContext, partitions: readonly TopicPartition[]) {
    this.#flow = flow
    for (const partition of partitions) this.#add(partition)
    this.#syncs = flow.config['emit.offset-syncs.enabled'] ? new OffsetSyncWriter(flow) : undefined
    const given = flow.settings('source', 'consumer').consumer
    this.#consumer = flow.client('source', 'consumer').consumer({
      'auto.offset.reset': 'earliest',
      'max.poll.records': 2_000,
      'allow.auto.create.topics': false,
      ...(given as ConsumerOptions),
      'enable.auto.commit': false,
      signal: flow.signal,
      onPositionLost: (lost) => this.#positions.noteLost(lost),
    })
    this.#positions = new SourcePositions(
      flow.client('source', 'consumer'),
      this.#consumer,
      context,
      this.#byName,
      /earliest/i.test(String(given['auto.offset.reset'] ?? 'earliest')),
    )
  }

  async poll(): Promise<readonly SourceRecordInput[]> {
    const consumed = await this.#positions
      .poll(this.#flow.config['consumer.poll.timeout.ms'])
      .catch((cause: unknown) => {
        throw isRetriableError(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
      })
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
      nextOffset: undefined,
      skippedFrom: undefined,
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
  if (record.offset > (partition.nextOffset ?? Infinity)) partition.skippedFrom ??= partition.nextOffset
  partition.nextOffset = record.offset + 1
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
