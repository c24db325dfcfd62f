import { Mutex } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import { explainErrorName } from '../../partition-error.ts'
import { isOfReplacedTopic } from '../../position/position.ts'
import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { CoordinatorLink } from '../group/group-protocol.ts'
import type { Membership } from '../group/membership.ts'
import { type Committer, commitGroupOffsets, type GroupOffset, outsider } from './group-offsets.ts'
import { partitionKey, type TopicPartition } from './topic-partition.ts'

export interface OffsetCommitterOptions {
  readonly cluster: Cluster
  readonly link: CoordinatorLink
  readonly groupId: string
  readonly timeoutMs: number
  /** Returns `undefined` for a consumer with a manual assignment. */
  readonly membership: () => Membership | undefined
  readonly assigned: (partition: TopicPartition) => AssignedPartition | undefined
}

export type OffsetToCommit = TopicPartition & GroupOffset & { readonly fetchedTopicId?: string | undefined }

const unknownTopic: ReadonlySet<ErrorName> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])
/** Errors that require a new coordinator lookup. */
const moved: ReadonlySet<ErrorName> = new Set(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'])

/** The errors of a commit that arrives while the group changes its generation. */
const betweenGenerations: ReadonlySet<ErrorName> = new Set(['ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS'])

/** Commits offsets for a consumer, one request at a time, so that an older offset never overwrites a newer one. */
export class OffsetCommitter {
  readonly #options: OffsetCommitterOptions
  readonly #commits = new Mutex()

  constructor(options: OffsetCommitterOptions) {
    this.#options = options
  }

  /** Commits the processed offsets that have changed. A deleted topic is skipped without an error. */
  commitHandled(
    partitions: readonly AssignedPartition[],
    findLimits?: () => ReadonlyMap<AssignedPartition, number>,
  ): Promise<void> {
    return this.#commits.runExclusive(async () => {
      // Read the offsets inside the mutex, because more records may have been processed while waiting.
      const limits = findLimits?.()
      const changed = partitions.flatMap((partition) => {
        const { topic, position } = partition
        const { committableOffset, committedOffset, topicId: fetchedTopicId } = position
        const offset = committableOffset && Math.min(committableOffset, limits?.get(partition) ?? committableOffset)
        if (offset === undefined || offset === committedOffset || offset === position.impliedOffset) return []
        position.assertCommittable(offset)
        const leaderEpoch = offset === position.offset ? position.leaderEpoch : -1
        return [{ topic, partition: partition.partition, offset, leaderEpoch, metadata: '', fetchedTopicId }]
      })
      if (changed.length === 0) return
      const deleted = await this.#commit(changed)
      for (const one of changed) {
        const partition = deleted.has(one) ? undefined : this.#options.assigned(one)
        if (partition !== undefined) partition.position.committedOffset = one.offset
      }
      this.#reportSkipped(deleted)
    })
  }

  /** Resolves when all earlier commits have succeeded or failed. */
  settled(): Promise<void> {
    return this.commitHandled([])
  }

  commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.#commits.runExclusive(async () => {
      // If the application commits ahead of the processed offset, the next auto-commit must not move it back.
      const covered = offsets.flatMap((one) => {
        const partition = this.#options.assigned(one)
        if (partition?.position.committableOffset === undefined) return []
        return [{ one, partition, offset: Math.min(partition.position.committableOffset, one.offset) }]
      })
      const deleted = await this.#commit(offsets)
      const { cluster } = this.#options
      if (deleted.size > 0) await cluster.refresh({ topics: [...deleted].map(({ topic }) => topic) })
      // The offsets of a replaced topic are no longer needed, and no retry could commit them.
      const missing = [...deleted].find((one) => !isOfReplacedTopic(cluster, one))
      if (missing !== undefined) throw this.#errorOf(missing, 'UNKNOWN_TOPIC_OR_PARTITION')
      for (const { one, partition, offset } of covered)
        if (!deleted.has(one)) partition.position.committedOffset = offset
      this.#reportSkipped(deleted)
    })
  }

  #reportSkipped(deleted: ReadonlySet<OffsetToCommit>): void {
    if (deleted.size === 0) return
    const { cluster, groupId } = this.#options
    const topics = [...new Set([...deleted].map(({ topic }) => topic))]
    cluster.logger?.warn({ groupId, topics }, 'cannot commit offsets of a topic that no longer exists')
  }

  #errorOf({ topic, partition }: TopicPartition, errorName: ErrorName): KafkaError {
    return new KafkaError(
      errorName,
      `commit of ${topic}-${partition} in group ${this.#options.groupId}: ${explainErrorName(errorName)}`,
    )
  }

  /**
   * Commits offsets with retries, and returns those that failed because their topic was deleted. They are not retried:
   * the topic existed before, so it is not merely slow to appear.
   */
  async #commit(offsets: readonly OffsetToCommit[]): Promise<ReadonlySet<OffsetToCommit>> {
    const { cluster, link, groupId, timeoutMs, membership, assigned } = this.#options
    const member = membership()
    for (const one of offsets) {
      const position = assigned(one)?.position
      if (position !== undefined) position.impliedOffset = undefined
    }
    // Older brokers cannot check the topic id themselves.
    const deleted = new Set(offsets.filter((one) => isOfReplacedTopic(cluster, one)))
    let missing = offsets.filter((one) => !deleted.has(one))
    if (missing.length === 0 && deleted.size > 0) return deleted
    // A cooperative member keeps its partitions while it joins, so a commit can race with the new generation. Retry
    // only if no other member can have owned the partitions meanwhile. Otherwise the retry could overwrite that
    // member's offsets.
    const owned = new Map(offsets.map((one) => [one, assigned(one)]))
    const isOwned = (one: OffsetToCommit) => {
      const partition = owned.get(one)
      return member === undefined || (partition !== undefined && !partition.isLost && assigned(one) === partition)
    }
    const ownsAll = () => offsets.every(isOwned)
    let raceError: KafkaError | undefined
    let lastError: unknown
    let isPartial = false
    await cluster.retrying(
      async () => {
        if (raceError !== undefined && !ownsAll()) throw raceError
        if (lastError !== undefined && !missing.every(isOwned)) {
          // Do not retry partitions that have moved to another member.
          isPartial = true
          missing = missing.filter(isOwned)
          if (missing.length === 0) return
        }
        const wasJoining = member?.isJoining
        const committer = member === undefined ? outsider : member.committer
        if (committer === undefined) {
          throw new ClientError('invalid-state', `cannot commit: the consumer is not in group ${groupId} at the moment`)
        }
        let failures: ReadonlyMap<string, ErrorName>
        try {
          failures = await this.#send(missing, committer)
        } catch (error) {
          link.forget()
          throw error
        }
        for (const one of missing) if (unknownTopic.has(failures.get(partitionKey(one)) ?? 'NONE')) deleted.add(one)
        missing = missing.filter((one) => failures.has(partitionKey(one)) && !deleted.has(one))
        const [first] = missing
        if (first === undefined) return
        for (const errorName of new Set(failures.values())) {
          if (moved.has(errorName)) link.forget()
          else member?.learn(errorName, committer)
        }
        const error = this.#errorOf(first, failures.get(partitionKey(first))!)
        const hasRaced = member !== undefined && (wasJoining || member.isJoining || member.committer !== committer)
        if (hasRaced && betweenGenerations.has(error.errorName)) raceError = error
        throw error
      },
      {
        timeoutMs,
        // STALE_MEMBER_EPOCH is retried, because a heartbeat in flight returns the current epoch.
        isRetriable: (error) => {
          lastError = error
          if (error === raceError) return ownsAll()
          const errorName = error instanceof KafkaError ? error.errorName : undefined
          const isStale = errorName === 'STALE_MEMBER_EPOCH'
          return missing.some(isOwned) && (isStale || isRetriableError(error))
        },
      },
    )
    if (isPartial) throw lastError
    return deleted
  }

  /** An offset that no fetch has tied to a topic id belongs to whichever topic has the name, even if the metadata is stale. */
  async #send(offsets: readonly OffsetToCommit[], committer: Committer): Promise<ReadonlyMap<string, ErrorName>> {
    const { cluster, link, groupId } = this.#options
    const topicIdOf = (one: OffsetToCommit) => one.fetchedTopicId ?? cluster.metadata.topic(one.topic)?.id
    const failures = new Map(await commitGroupOffsets(link, groupId, { offsets, committer, topicIdOf }))
    const stale = offsets.filter((one) => !one.fetchedTopicId && failures.get(partitionKey(one)) === 'UNKNOWN_TOPIC_ID')
    if (stale.length === 0) return failures
    for (const one of stale) failures.delete(partitionKey(one))
    return new Map([...failures, ...(await commitGroupOffsets(link, groupId, { offsets: stale, committer }))])
  }
}
