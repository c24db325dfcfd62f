import { backoffAfter } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { CoordinatorLink } from '../group/group-protocol.ts'
import { fetchGroupOffsets } from './group-offsets.ts'
import { EARLIEST, LATEST, listOffsets } from './list-offsets.ts'
import type { OffsetReset } from './offset-reset.ts'
import { partitionKey } from './topic-partition.ts'

export interface PositionFinderOptions {
  readonly cluster: Cluster
  /** The group whose committed offsets to start from, if any. */
  readonly group: { readonly link: CoordinatorLink; readonly groupId: string } | undefined
  /** `lostOffset` is the position that was out of range, if the partition had one. */
  readonly resetOf: (topic: string, lostOffset?: number) => OffsetReset
  /** Whether the consumer subscribes to a topic, rather than having its partitions assigned manually. */
  readonly isSubscribed?: (topic: string) => boolean
  readonly isCommittedOnly: boolean
  readonly timeoutMs: number
  readonly partitions: () => readonly AssignedPartition[]
  /** Called when partitions have received a position and can be fetched. */
  readonly onFound: () => void
  readonly onFailed: (error: unknown) => void
}

/**
 * Finds the start position of partitions: the group's committed offset, or otherwise the one that `auto.offset.reset`
 * selects.
 */
export class PositionFinder {
  readonly #options: PositionFinderOptions
  /** Partitions whose position was out of range. They skip the committed offset, which would be out of range too. */
  readonly #lost = new WeakMap<AssignedPartition, number | undefined>()
  readonly #requested = new WeakSet<AssignedPartition>()
  /** The number of partitions that each subscribed topic had when the consumer began to read it. */
  #firstCounts = new Map<string, number>()
  #search: Promise<void> | undefined
  /** Whether `find` was called after the search last listed the partitions. */
  #isDue = false
  #isClosed = false

  constructor(options: PositionFinderOptions) {
    this.#options = options
  }

  /**
   * Resolves when all assigned partitions have a position. It skips lost partitions, and those that are being revoked
   * unless they are `requested`. Fatal errors go to `onFailed`.
   */
  find(requested?: AssignedPartition): Promise<void> {
    if (requested !== undefined) this.#requested.add(requested)
    this.#countPartitions()
    this.#isDue = true
    this.#search ??= this.#run().finally(() => {
      this.#search = undefined
      if (this.#isDue && !this.#isClosed) void this.find()
    })
    return this.#search
  }

  /** Handles a position that is out of range, or a log that was truncated below the position. */
  reset(partition: AssignedPartition, truncatedTo?: number): void {
    const { resetOf, onFailed, cluster } = this.#options
    const { topic, partition: number, position } = partition
    // The topic may have been deleted with its committed offsets, and created again.
    partition.committedOffset = undefined
    const reset = resetOf(topic, position)
    const place = { topic, partition: number, offset: position }
    if (reset.kind === 'none') {
      const why = truncatedTo === undefined ? 'is not in the log' : `was truncated: the log diverges at ${truncatedTo}`
      const text = `${partition} at offset ${position} ${why}, and auto.offset.reset is none`
      partition.moveTo(undefined)
      onFailed(new ClientError('invalid-state', text, { cause: new KafkaError('OFFSET_OUT_OF_RANGE', text) }))
      return
    }
    if (truncatedTo !== undefined) {
      cluster.logger?.warn(
        { ...place, truncatedTo },
        'the log was truncated; continuing at the offset where it diverges',
      )
      partition.moveTo(truncatedTo)
      this.#options.onFound()
      return
    }
    cluster.logger?.warn({ ...place, reset: reset.kind }, 'the position is no longer in the log')
    this.#lost.set(partition, position)
    partition.moveTo(undefined)
    void this.find()
  }

  close(): void {
    this.#isClosed = true
  }

  #countPartitions(): void {
    const { cluster, isSubscribed } = this.#options
    if (isSubscribed === undefined) return
    const topics = [...cluster.metadata.topics.values()].filter(({ name }) => isSubscribed(name))
    this.#firstCounts = new Map(
      topics.map(({ name, partitions }) => [name, this.#firstCounts.get(name) || partitions.length]),
    )
  }

  /**
   * Returns the partitions that were added while the consumer was running. `latest` would skip the records that they
   * received before the consumer noticed them. A group that commits nothing is left out, because it would read them from
   * the start after every rebalance.
   */
  async #findAdded(partitions: readonly AssignedPartition[]): Promise<ReadonlySet<AssignedPartition>> {
    const { group, resetOf } = this.#options
    const countOf = (topic: string) => this.#firstCounts.get(topic) || Number.POSITIVE_INFINITY
    const added = partitions.filter(
      (one) => one.partition >= countOf(one.topic) && !this.#lost.has(one) && resetOf(one.topic).kind === 'latest',
    )
    if (group === undefined || added.length === 0) return new Set(added)
    const older = [...new Set(added.map(({ topic }) => topic))].flatMap((topic) =>
      Array.from({ length: countOf(topic) }, (_, partition) => ({ topic, partition })),
    )
    return new Set((await fetchGroupOffsets(group.link, group.groupId, older)).size > 0 ? added : [])
  }

  #needsPosition(partition: AssignedPartition): boolean {
    if (partition.position !== undefined) return false
    return !(partition.isArriving || partition.isLeaving) || (this.#requested.has(partition) && !partition.isLost)
  }

  async #run(): Promise<void> {
    for (let failureCount = 0; !this.#isClosed; ) {
      this.#isDue = false
      const missing = this.#options.partitions().filter((one) => this.#needsPosition(one))
      if (missing.length === 0) return
      try {
        await this.#locate(missing)
        failureCount = 0
      } catch (error) {
        if (this.#isClosed) return
        if (!isRetriableError(error) || this.#options.cluster.isClosed) {
          this.#isDue = false
          this.#options.onFailed(error)
          return
        }
        this.#options.group?.link.forget()
        failureCount += 1
        this.#options.cluster.logger?.debug({ error }, 'could not find the offset to start from; trying again')
        await this.#options.cluster.clock.sleep(backoffAfter(failureCount, this.#options.cluster.backoff))
      }
    }
  }

  async #locate(missing: readonly AssignedPartition[]): Promise<void> {
    const { cluster, group, onFound } = this.#options
    const versions = new Map(missing.map((partition) => [partition, partition.version]))
    const place = (partition: AssignedPartition, offset: number, leaderEpoch: number) => {
      // The application may have called seek in the meantime.
      if (versions.get(partition) === partition.version) partition.moveTo(offset, leaderEpoch)
    }
    const asked = missing.filter((partition) => !this.#lost.has(partition))
    if (group !== undefined && asked.length > 0) {
      const committed = await fetchGroupOffsets(group.link, group.groupId, asked)
      for (const partition of asked) {
        const found = committed.get(partitionKey(partition))
        if (found === undefined) continue
        place(partition, found.offset, found.leaderEpoch)
        partition.committedOffset = found.offset
      }
      onFound()
    }
    const without = missing.filter((partition) => this.#needsPosition(partition))
    // A deleted topic stays assigned until the next rebalance. Neither it nor an offline partition may hold up the others.
    const isUnavailable = ({ topic, partition }: AssignedPartition) =>
      isUnknownTopic(cluster.metadata.errors.get(topic)) || cluster.metadata.partition(topic, partition)?.leader === -1
    const unavailable = without.filter(isUnavailable)
    await this.#reset(
      without.filter((partition) => !isUnavailable(partition)),
      place,
    )
    if (unavailable.length === 0) return
    await cluster.refresh({ topics: unavailable.map(({ topic }) => topic) })
    if (unavailable.some(isUnavailable)) {
      throw new KafkaError(
        'LEADER_NOT_AVAILABLE',
        `cannot find the start offsets of deleted or offline partitions: ${unavailable.join(', ')}`,
      )
    }
  }

  async #reset(
    without: readonly AssignedPartition[],
    place: (partition: AssignedPartition, offset: number, leaderEpoch: number) => void,
  ): Promise<void> {
    const { cluster, isCommittedOnly, timeoutMs, onFound } = this.#options
    const resetOf = (one: AssignedPartition) => this.#options.resetOf(one.topic, this.#lost.get(one))
    if (without.length === 0) return
    const lost = without.filter((one) => resetOf(one).kind === 'none')
    if (lost.length > 0) {
      const places = lost.map(String).join(', ')
      throw new ClientError(
        'invalid-state',
        `there is no offset to begin at in ${places}, and auto.offset.reset is none: commit an offset, call seek, or set it to earliest or latest`,
      )
    }
    const added = await this.#findAdded(without)
    const wanted = without.map((one) => {
      const { topic, partition } = one
      const reset = resetOf(one)
      if (reset.kind === 'duration') return { topic, partition, timestamp: cluster.clock.now() - reset.durationMs }
      if (reset.kind === 'timestamp') return { topic, partition, timestamp: reset.timestampMs }
      return { topic, partition, timestamp: reset.kind === 'latest' && !added.has(one) ? LATEST : EARLIEST }
    })
    const isRetriable = (error: unknown) =>
      isRetriableError(error) && !isUnknownTopic(error) && (error as KafkaError).errorName !== 'LEADER_NOT_AVAILABLE'
    const found = await listOffsets(cluster, wanted, { timeoutMs, isCommittedOnly, isRetriable })
    const wantedOffsetOf = (one: AssignedPartition) => {
      const reset = resetOf(one)
      return reset.kind === 'offset' ? reset.offset : -1
    }
    // A partition starts at its end if it has no record that is recent enough, or has not reached the wanted offset.
    const mayStartAtEnd = without.filter(
      (partition) => found.get(partitionKey(partition))!.offset < Math.max(0, wantedOffsetOf(partition)),
    )
    const ends = await listOffsets(
      cluster,
      mayStartAtEnd.map(({ topic, partition }) => ({ topic, partition, timestamp: LATEST })),
      { timeoutMs, isCommittedOnly },
    )
    for (const partition of without) {
      const { offset, leaderEpoch } = ends.get(partitionKey(partition)) ?? found.get(partitionKey(partition))!
      const wantedOffset = ends.has(partitionKey(partition)) ? wantedOffsetOf(partition) : -1
      if (wantedOffset >= 0 && wantedOffset < offset) place(partition, wantedOffset, -1)
      else place(partition, offset, leaderEpoch)
      this.#lost.delete(partition)
    }
    onFound()
  }
}

function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
}
