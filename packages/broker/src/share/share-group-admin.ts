import type { GroupShard, Initialization, Operation, SharePartitionId, StateSummary } from '@ottla/coordinator'
import type { TopicImage } from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { KafkaError, type Uuid } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import { ListOffsetsTimestamp } from '../replica/local-replicas.ts'
import type { PartitionId } from '../replica/replicas.ts'
import type { ShareContext } from './share-context.ts'
import type { ShouldRetry } from './share-states.ts'

export interface Progress extends StateSummary {
  /** The number of unfinished records, or -1 if it is unknown. */
  readonly lag: number
}

/** How long operations retry. It is below the clients' 30 second request timeout. */
const RETRY_TIMEOUT_MS = 20_000
/** The most partitions that are processed concurrently. */
const TOGETHER_MAX = 200

/**
 * Share group operations that involve both the group coordinator and the share coordinator. If a whole operation fails,
 * it rejects with a `KafkaError`.
 */
export class ShareGroupAdmin {
  readonly #context: ShareContext

  constructor(context: ShareContext) {
    this.#context = context
  }

  /** Initializes share partition state in the background. A later heartbeat retries any partitions that fail. */
  initialize(groupId: string, { stateEpoch, partitions, added }: Initialization): void {
    const { states, logger } = this.#context
    const shouldRetry = this.#retryUntilDeadline()
    const ids = idsOf(groupId, partitions)
    const run = async () => {
      const startOffsetOf = ({ topicId, partition }: PartitionId) => (added?.get(topicId)?.has(partition) ? 0 : -1)
      const outcomes = await forEach(ids, (id) => states.initialize(id, stateEpoch, startOffsetOf(id), shouldRetry))
      // Mark a new topic as initialized only if all its partitions succeeded. Otherwise the retry would treat the
      // remaining partitions as newly added to the topic, and start them at offset 0.
      const failed = byTopic(ids.filter((_id, index) => outcomes[index] !== undefined))
      const isDone = (id: PartitionId, index: number) =>
        outcomes[index] === undefined && (added?.has(id.topicId) === true || !failed.has(id.topicId))
      const done = byTopic(ids.filter(isDone))
      await this.#run(groupId, (shard) => shard.share.states.initialized(groupId, done))
      const failure = outcomes.find((outcome) => outcome !== undefined)
      if (failure !== undefined) throw failure
    }
    run().catch((error: unknown) => logger.warn({ groupId, error }, 'creating the state of a share group failed'))
  }

  /** Sets start offsets and discards all delivery state. Returns an error or `undefined` per offset, in order. */
  async alterOffsets(
    groupId: string,
    offsets: readonly (PartitionId & { readonly startOffset: number })[],
  ): Promise<(KafkaError | undefined)[]> {
    const { states } = this.#context
    const shouldRetry = this.#retryUntilDeadline()
    const others = await this.#restOfNewTopics(groupId, byTopic(offsets))
    const all = byTopic([...offsets, ...others])
    // A new leader raises the state epoch when it moves a group back, so that epoch can be ahead of the group's.
    const elected = idsOf(groupId, byTopic(offsets)).filter((id) => this.#leaderEpochOf(id) > 0)
    const summaries = await forEach(elected, (id) => states.summary(id, shouldRetry))
    const storedEpoch = summaries.reduce(
      (max, one) => (one instanceof KafkaError ? max : Math.max(max, one.stateEpoch)),
      0,
    )
    const stateEpoch = await this.#run(groupId, (shard) => shard.share.states.beginAltering(groupId, all, storedEpoch))
    const outcomes = await forEach(offsets, async ({ topicId, partition, startOffset }) => {
      const id = { groupId, topicId, partition }
      // Delete first, because initializing without an offset would keep the existing state.
      if (startOffset === -1) await states.delete(id, shouldRetry)
      await states.initialize(id, stateEpoch, startOffset, shouldRetry)
      return this.#storeLeaderEpoch(id, shouldRetry)
    })
    const ofOthers = await forEach(others, (id) => states.initialize({ groupId, ...id }, stateEpoch, -1, shouldRetry))
    const initialized = byTopic([
      ...offsets.filter((_offset, index) => outcomes[index] === undefined),
      ...others.filter((_id, index) => ofOthers[index] === undefined),
    ])
    await this.#run(groupId, (shard) => shard.share.states.endChange(groupId, { initialized }))
    return outcomes
  }

  /**
   * Stores the current leader epoch with a reset, which only a read can do. With an older epoch, the leader would take
   * the new start offset for a sign that the log has lost records.
   */
  async #storeLeaderEpoch(id: SharePartitionId, shouldRetry: ShouldRetry): Promise<KafkaError | undefined> {
    const leaderEpoch = this.#leaderEpochOf(id)
    if (leaderEpoch === 0) return undefined
    const outcome = await outcomeOf(this.#context.states.read(id, leaderEpoch, shouldRetry))
    return outcome instanceof KafkaError && outcome.errorName !== 'FENCED_LEADER_EPOCH' ? outcome : undefined
  }

  #leaderEpochOf({ topicId, partition }: PartitionId): number {
    return this.#context.parts.image().topicsById.get(topicId)?.partitions[partition]?.leaderEpoch ?? 0
  }

  /**
   * For topics that the group has never read, returns the partitions that an offset reset does not list. They need a
   * state too: without one, they would later count as newly added partitions, and start at offset 0 regardless of
   * `share.auto.offset.reset`.
   */
  async #restOfNewTopics(groupId: string, reset: ReadonlyMap<Uuid, ReadonlySet<number>>): Promise<PartitionId[]> {
    const known = await this.partitionsOf(groupId)
    const { topicsById } = this.#context.parts.image()
    return [...reset]
      .filter(([topicId]) => !known.has(topicId))
      .flatMap(([topicId, partitions]) =>
        [...(topicsById.get(topicId)?.partitions.keys() ?? [])]
          .filter((partition) => !partitions.has(partition))
          .map((partition) => ({ topicId, partition })),
      )
  }

  /** Deletes the group's state for topics. Returns an error or `undefined` for each topic that had state. */
  async deleteOffsets(
    groupId: string,
    topicIds: ReadonlySet<Uuid> | 'all',
  ): Promise<Map<Uuid, KafkaError | undefined>> {
    const shouldRetry = this.#retryUntilDeadline()
    const doomed = await this.#run(groupId, (shard) => shard.share.states.beginDeleting(groupId, topicIds))
    const ids = idsOf(groupId, doomed)
    const outcomes = await forEach(ids, (id) => this.#context.states.delete(id, shouldRetry))
    const failures = new Map<Uuid, KafkaError | undefined>([...doomed.keys()].map((topicId) => [topicId, undefined]))
    for (const [index, outcome] of outcomes.entries()) if (outcome) failures.set(ids[index]!.topicId, outcome)
    const deleted = [...failures.keys()].filter((topicId) => failures.get(topicId) === undefined)
    await this.#run(groupId, (shard) => shard.share.states.endChange(groupId, { deleted }))
    return failures
  }

  /** Returns the partitions for which the group has state. */
  partitionsOf(groupId: string): Promise<ReadonlyMap<Uuid, ReadonlySet<number>>> {
    return this.#run(groupId, (shard) => shard.share.states.initializedOf(groupId))
  }

  /** Returns the start offset of each partition that the group has begun to read. */
  async startOffsets(groupId: string): Promise<(PartitionId & { readonly offset: number })[]> {
    const { states, parts } = this.#context
    const shouldRetry = this.#retryUntilDeadline()
    const ids = idsOf(groupId, await this.partitionsOf(groupId)).filter(({ topicId }) =>
      parts.image().topicsById.has(topicId),
    )
    return (await forEach(ids, (id) => states.summary(id, shouldRetry))).flatMap((summary, index) => {
      if (summary instanceof KafkaError) throw summary
      const { topicId, partition } = ids[index]!
      return summary.startOffset < 0 ? [] : [{ topicId, partition, offset: summary.startOffset }]
    })
  }

  /** Returns the start offset and lag of each partition, in order. */
  progress(groupId: string, topic: TopicImage, partitions: readonly number[]): Promise<(Progress | KafkaError)[]> {
    const shouldRetry = this.#retryUntilDeadline()
    return forEach(partitions, async (partition) => {
      if (topic.partitions[partition] === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
      const summary = await this.#context.states.summary({ groupId, topicId: topic.id, partition }, shouldRetry)
      const { startOffset, deliveryCompleteCount } = summary
      const endOffset = startOffset < 0 || deliveryCompleteCount < 0 ? -1 : await this.#endOffsetOf(topic, partition)
      return { ...summary, lag: endOffset < 0 ? -1 : Math.max(0, endOffset - startOffset - deliveryCompleteCount) }
    })
  }

  /**
   * Returns the high watermark, or -1 if the leader is unavailable. The start offset is still reported then, without
   * the lag.
   */
  async #endOffsetOf({ id: topicId, name, partitions }: TopicImage, partition: number): Promise<number> {
    const { brokerId, replicas, others } = this.#context.parts
    const { leader } = partitions[partition]!
    const timestamp = ListOffsetsTimestamp.LATEST
    if (leader === brokerId) {
      const asked = { topicId, partition, currentLeaderEpoch: -1, timestampMs: timestamp }
      return (await replicas.listOffsets([{ ...asked, isolation: 'read-uncommitted' }]))[0]!.offset
    }
    const request = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex: partition, timestamp }] }] }
    const response = await outcomeOf(others.ask(leader, listOffsetsApi, request))
    return response instanceof KafkaError ? -1 : (response.topics[0]?.partitions[0]?.offset ?? -1)
  }

  #run<Response>(groupId: string, operation: Operation<GroupShard, Response>): Promise<Response> {
    return this.#context.parts.groups.run(groupId, operation)
  }

  #retryUntilDeadline(): ShouldRetry {
    const { clock } = this.#context.parts
    const deadlineMs = clock.monotonicMs() + RETRY_TIMEOUT_MS
    return () => clock.monotonicMs() < deadlineMs
  }
}

async function forEach<Item, Result>(
  items: readonly Item[],
  ask: (item: Item) => Promise<Result>,
): Promise<(Result | KafkaError)[]> {
  const outcomes: (Result | KafkaError)[] = []
  for (let index = 0; index < items.length; index += TOGETHER_MAX) {
    const some = items.slice(index, index + TOGETHER_MAX)
    pushAll(outcomes, await Promise.all(some.map((item) => outcomeOf(ask(item)))))
  }
  return outcomes
}

/** Resolves with the promise's result, or with its `KafkaError` instead of rejecting. */
export function outcomeOf<Result>(promise: Promise<Result>): Promise<Result | KafkaError> {
  return promise.catch((error: unknown) => {
    if (error instanceof KafkaError) return error
    throw error
  })
}

function idsOf(groupId: string, partitions: ReadonlyMap<Uuid, ReadonlySet<number>>): SharePartitionId[] {
  return [...partitions].flatMap(([topicId, all]) => [...all].map((partition) => ({ groupId, topicId, partition })))
}

function byTopic(ids: readonly PartitionId[]): Map<Uuid, Set<number>> {
  const topics = new Map<Uuid, Set<number>>()
  for (const { topicId, partition } of ids)
    topics.set(topicId, (topics.get(topicId) ?? new Set<number>()).add(partition))
  return topics
}
