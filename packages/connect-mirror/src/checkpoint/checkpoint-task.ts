import type { CommittedOffset } from '@ottla/client'
import type { CompactedTopicReader } from '@ottla/client/parts'
import {
  type RecordMetadata,
  type SourceContext,
  type SourceRecord,
  type SourceRecordInput,
  type SourceTask,
  schemas,
} from '@ottla/connect'
import { pause } from '@ottla/connect/parts'
import { splitList } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type Flow, offsetSyncsPlace } from '../flow.ts'
import { followInternalTopic, readInternalTopic } from '../internal-topic-reader.ts'
import { type GroupMeasures, groupMetrics, publish, Timing } from '../metrics.ts'
import { repeat } from '../mirror-connector.ts'
import { topicFilter } from '../name-filter.ts'
import { type Checkpoint, decodeCheckpoint, decodeOffsetSync, encodeCheckpoint } from '../records.ts'
import { type CheckpointConfig, intervalMsOf } from '../settings.ts'
import { syncGroupOffsets } from './group-sync.ts'
import { idOf, OffsetTranslator } from './offset-translator.ts'

export const ASSIGNED_GROUPS = 'task.assigned.groups'

const bytesSchema = schemas.bytes()
/** The longest wait in one poll, so that a long checkpoint interval does not look like a blocked task. */
const POLL_MS = 1_000

/** Writes a checkpoint whenever the translated offset of an assigned group changes. */
export class CheckpointTask implements SourceTask {
  readonly #flow: Flow<CheckpointConfig>
  /** Its partitions have the names of the remote topics, as checkpoints do. */
  readonly #translator = new OffsetTranslator()
  /** The latest checkpoints, keyed by group and then by target partition. */
  readonly #checkpoints: ReadonlyMap<string, Map<string, Checkpoint>>
  /** The groups for which a missing checkpoint was logged. */
  readonly #untranslated = new Set<string>()
  readonly #measures = new Map<string, GroupMeasures>()
  readonly #unpublish: () => void
  /** The reader of the offset syncs topic. It stops when the flow closes its clients. */
  #syncs: CompactedTopicReader | undefined
  #isRestored = false
  #dueAtMs = 0

  constructor(flow: Flow<CheckpointConfig>, context: SourceContext) {
    const groupIds = splitList(flow.context.properties[ASSIGNED_GROUPS]).map(groupIdOf)
    this.#flow = flow
    this.#checkpoints = new Map(groupIds.map((groupId) => [groupId, new Map()]))
    this.#unpublish = publish(context, groupMetrics, () => this.#measures.values())
    flow.closeOnStop()
    const intervalMs = intervalMsOf(flow.config, 'sync.group.offsets')
    const run = () => syncGroupOffsets(flow, this.#checkpoints, this.#translator)
    void repeat(flow, { name: 'group sync', intervalMs, run })
  }

  async poll(): Promise<readonly SourceRecordInput[]> {
    const { clock, config, logger, signal } = this.#flow
    const leftMs = this.#dueAtMs - clock.monotonicMs()
    if (leftMs > 0) await pause(clock, Math.min(leftMs, POLL_MS), signal)
    if (leftMs > POLL_MS || signal.aborted) return []
    this.#dueAtMs = clock.monotonicMs() + (intervalMsOf(config, 'emit.checkpoints') ?? Infinity)
    try {
      return (await this.#newCheckpoints()).map((checkpoint) => this.#recordOf(checkpoint))
    } catch (error) {
      if (!signal.aborted) logger.warn({ error }, 'could not make checkpoints; retrying')
      return []
    }
  }

  commitRecord({ sourcePartition, timestamp }: SourceRecord, written?: RecordMetadata | null): void {
    if (!written) return
    const { aliases, clock } = this.#flow
    const { group, topic, partition } = sourcePartition!
    const labels = { ...aliases, topic: String(topic), partition: String(partition), group: String(group) }
    const id = JSON.stringify(labels)
    if (!this.#measures.has(id)) this.#measures.set(id, { labels, latency: new Timing() })
    this.#measures.get(id)!.latency.record(clock.now() - timestamp!)
  }

  stop(): Promise<void> {
    this.#unpublish()
    return this.#flow.close()
  }

  async #newCheckpoints(): Promise<Checkpoint[]> {
    const flow = this.#flow
    if (!this.#isRestored) await this.#restore()
    const offsets = await sourceOffsets(flow, [...this.#checkpoints.keys()])
    const { side, topic } = offsetSyncsPlace(flow)
    this.#syncs ??= await followInternalTopic(flow.client(side, 'consumer'), topic, (record) => {
      const sync = decodeOffsetSync(record)
      this.#translator.add({ ...sync, topic: flow.policy.remoteTopic(sync.topic) })
    })
    if (this.#syncs !== undefined) await this.#syncs.readToEnd()
    else
      flow.logger.warn({ side, topic }, 'offsets cannot be translated, because the offset syncs topic does not exist')
    return [...offsets].flatMap(([groupId, committed]) => committed.flatMap((one) => this.#advance(groupId, one) ?? []))
  }

  /**
   * Loads earlier checkpoints. Compaction removes old offset syncs, so without them a restarted task could move a group
   * backwards.
   */
  async #restore(): Promise<void> {
    const { policy, logger } = this.#flow
    try {
      await readInternalTopic(this.#flow.client('target', 'consumer'), policy.checkpointsTopic, (record) => {
        const checkpoint = decodeCheckpoint(record)
        this.#checkpoints.get(checkpoint.groupId)?.set(idOf(checkpoint), checkpoint)
      })
    } catch (error) {
      if (!(error instanceof KafkaError && error.errorName === 'TOPIC_AUTHORIZATION_FAILED')) throw error
      logger.warn({ topic: policy.checkpointsTopic }, 'not allowed to read earlier checkpoints; starting without them')
    }
    this.#isRestored = true
  }

  #advance(groupId: string, committed: CommittedOffset): Checkpoint | undefined {
    const { partition, offset: upstreamOffset, metadata } = committed
    const remote = { topic: this.#flow.policy.remoteTopic(committed.topic), partition }
    const known = this.#checkpoints.get(groupId)!
    const last = known.get(idOf(remote))
    // A checkpoint moves backwards only if it would skip records. Without a translation, only offset 0 skips none.
    const wouldSkip = last !== undefined && (upstreamOffset < last.upstreamOffset || this.#translator.contradicts(last))
    const downstreamOffset = this.#translator.translate(remote, upstreamOffset) ?? (wouldSkip ? 0 : undefined)
    if (downstreamOffset === undefined) {
      if (last === undefined && this.#translator.has(remote)) this.#warnUntranslated(groupId, committed)
      return undefined
    }
    if (last !== undefined && !wouldSkip && downstreamOffset <= last.downstreamOffset) return undefined
    const checkpoint = { groupId, ...remote, upstreamOffset, downstreamOffset, metadata }
    known.set(idOf(checkpoint), checkpoint)
    return checkpoint
  }

  #warnUntranslated(groupId: string, { topic, partition, offset }: CommittedOffset): void {
    if (this.#untranslated.has(groupId)) return
    this.#untranslated.add(groupId)
    this.#flow.logger.warn(
      { groupId, topic, partition, offset },
      'a group has no checkpoint until it reaches the oldest offset sync; to fail it over, use auto.offset.reset=earliest',
    )
  }

  #recordOf(checkpoint: Checkpoint): SourceRecordInput {
    const { policy, clock } = this.#flow
    return {
      topic: policy.checkpointsTopic,
      partition: 0,
      timestamp: clock.now(),
      keySchema: bytesSchema,
      valueSchema: bytesSchema,
      ...encodeCheckpoint(checkpoint),
      sourcePartition: { partition: checkpoint.partition, topic: checkpoint.topic, group: checkpoint.groupId },
      sourceOffset: { offset: 0 },
    }
  }
}

/**
 * Fetches the groups' committed offsets for the replicated source topics. A group that cannot be read is logged and
 * omitted.
 */
export async function sourceOffsets(
  flow: Flow<CheckpointConfig>,
  groupIds: readonly string[],
): Promise<Map<string, CommittedOffset[]>> {
  const isChosen = topicFilter(flow.config)
  const found = new Map<string, CommittedOffset[]>()
  for (const outcome of await flow
    .client('source')
    .admin.groups.committedOf(groupIds.map((groupId) => ({ groupId })))) {
    const { groupId, error } = outcome
    if (error !== undefined)
      flow.logger.warn({ groupId, reason: error.message }, 'could not read the offsets of a group')
    else
      found.set(
        groupId,
        outcome.offsets.filter(({ topic, offset }) => offset >= 0 && isChosen(topic)),
      )
  }
  return found
}

/** Decodes a group ID from a task config. A config written by a Java connector has unencoded IDs. */
function groupIdOf(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
