import { Lane } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { CoordinatorLink } from '../group/group-protocol.ts'
import type { Membership } from '../group/membership.ts'
import { commitGroupOffsets, type GroupOffset, outsider } from './group-offsets.ts'
import { placeOf, type TopicPartition } from './topic-partition.ts'

export interface OffsetCommitterOptions {
  readonly cluster: Cluster
  readonly link: CoordinatorLink
  readonly groupId: string
  readonly timeoutMs: number
  /** `undefined` for a consumer that assigns partitions to itself. */
  readonly membership: () => Membership | undefined
  readonly assigned: (partition: TopicPartition) => AssignedPartition | undefined
}

export type OffsetToCommit = TopicPartition & GroupOffset

/** Errors after which the coordinator has to be looked for. */
const moved: ReadonlySet<ErrorName> = new Set(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'])

/** Commits in the name of the group's member: one request after the other, so that an older offset never comes last. */
export class OffsetCommitter {
  readonly #options: OffsetCommitterOptions
  readonly #commits = new Lane()

  constructor(options: OffsetCommitterOptions) {
    this.#options = options
  }

  /** Commits how far everything is handled, where that has changed. A deleted topic has nothing to commit and is no error. */
  commitHandled(partitions: readonly AssignedPartition[]): Promise<void> {
    return this.#commits.runExclusive(async () => {
      // Looked at when its turn has come: more may be handled by then.
      const changed = partitions.flatMap((partition) => {
        const { handledOffset: offset, committedOffset, topic, position, positionEpoch } = partition
        if (offset === undefined || offset === committedOffset) return []
        const leaderEpoch = offset === position ? positionEpoch : -1
        return [{ topic, partition: partition.partition, offset, leaderEpoch, metadata: '' }]
      })
      if (changed.length === 0) return
      const deleted = await this.#commit(changed)
      for (const one of changed) {
        const partition = deleted.has(one) ? undefined : this.#options.assigned(one)
        if (partition !== undefined) partition.committedOffset = one.offset
      }
      if (deleted.size === 0) return
      const { cluster, groupId } = this.#options
      const topics = [...new Set([...deleted].map(({ topic }) => topic))]
      cluster.logger?.warn({ groupId, topics }, 'cannot commit offsets of a topic that no longer exists')
    })
  }

  commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.#commits.runExclusive(async () => {
      // Where the program is ahead of what is handled by now, the next commit of that must not take it back.
      const behind = offsets.flatMap((one) => {
        const partition = this.#options.assigned(one)
        const handledOffset = partition?.handledOffset
        return handledOffset === undefined || handledOffset >= one.offset ? [] : [{ partition, handledOffset }]
      })
      const [deleted] = await this.#commit(offsets)
      if (deleted !== undefined) throw this.#errorOf(deleted, 'UNKNOWN_TOPIC_OR_PARTITION')
      for (const { partition, handledOffset } of behind) partition!.committedOffset = handledOffset
    })
  }

  #errorOf({ topic, partition }: TopicPartition, errorName: ErrorName): KafkaError {
    return new KafkaError(errorName, `commit of ${topic}-${partition} in group ${this.#options.groupId}: ${errorName}`)
  }

  /** Returns the offsets whose topic does not exist. Records were read from it, so it is gone and retries would not help. */
  async #commit(offsets: readonly OffsetToCommit[]): Promise<ReadonlySet<OffsetToCommit>> {
    const deleted = new Set<OffsetToCommit>()
    const { cluster, link, groupId, timeoutMs, membership, assigned } = this.#options
    const member = membership()
    let missing = offsets
    await cluster.retrying(
      async () => {
        const committer = member === undefined ? outsider : member.committer
        if (committer === undefined) {
          throw new ClientError('invalid-state', `cannot commit: the consumer is not in group ${groupId} at the moment`)
        }
        let failures: ReadonlyMap<string, ErrorName>
        try {
          failures = await commitGroupOffsets(link, groupId, { offsets: missing, committer })
        } catch (error) {
          link.forget()
          throw error
        }
        for (const one of missing) if (failures.get(placeOf(one)) === 'UNKNOWN_TOPIC_OR_PARTITION') deleted.add(one)
        missing = missing.filter((one) => failures.has(placeOf(one)) && !deleted.has(one))
        const [first] = missing
        if (first === undefined) return
        for (const errorName of new Set(failures.values())) {
          if (moved.has(errorName)) link.forget()
          else member?.learn(errorName, committer)
        }
        throw this.#errorOf(first, failures.get(placeOf(first))!)
      },
      {
        timeoutMs,
        // A heartbeat that is on its way brings the epoch that counts now.
        isRetriable: (error) => {
          const errorName = error instanceof KafkaError ? error.errorName : undefined
          const isStale = errorName === 'STALE_MEMBER_EPOCH'
          // What has gone to another member meanwhile is that member's to commit.
          if (member !== undefined) missing = missing.filter((one) => assigned(one) !== undefined)
          return missing.length > 0 && (isStale || isRetriableError(error))
        },
      },
    )
    return deleted
  }
}
