import { backoffAfter, endsWithin } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import { checkPositions } from '../../position/check-positions.ts'
import type { Position } from '../../position/position.ts'
import { describeVerdict, LostPositionError, onVerdict, type Verdict } from '../../position/verdict.ts'
import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { CoordinatorLink } from '../group/group-protocol.ts'
import { fetchGroupOffsets } from './group-offsets.ts'
import { EARLIEST, type FoundOffset, LATEST, listOffsets } from './list-offsets.ts'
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
  /** Whether auto-commit stores a start position that `earliest` has selected. Defaults to true. */
  readonly commitsEarliest?: boolean | undefined
  readonly isCommittedOnly: boolean
  readonly timeoutMs: number
  readonly partitions: () => readonly AssignedPartition[]
  /** Called when partitions have received a position and can be fetched. */
  readonly onFound: () => void
  /** Called before a position is reset, or moved back to `truncatedTo`. If it throws, the partition has no position. */
  readonly onLost?: ((verdict: Verdict, truncatedTo: number | undefined) => void) | undefined
  readonly onFailed: (error: unknown) => void
}

/** An offline partition must not hold up a rebalance for longer. */
const NOTE_ENDS_MS = 2_000

/** A position that a broker has rejected, or whose topic has another ID now. */
interface Loss {
  readonly position: Position
  /** The offset of the first record that the application had not finished. */
  readonly unfinishedOffset: number
  /** The partition's version after the loss. A seek changes it. */
  readonly version: number
  readonly truncatedTo: number | undefined
  readonly isJudged: boolean
}

/**
 * Finds the start position of partitions: the group's committed offset, or otherwise the one that `auto.offset.reset`
 * selects.
 */
export class PositionFinder {
  readonly #options: PositionFinderOptions
  /** Partitions whose position was out of range. They skip the committed offset, which would be out of range too. */
  readonly #lost = new WeakMap<AssignedPartition, Loss>()
  readonly #ends = new WeakMap<AssignedPartition, FoundOffset>()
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

  /**
   * Notes the end offsets of partitions that may start at `latest`. `onAssigned` may announce that the consumer is ready,
   * and the records that follow must not be skipped. It never rejects.
   */
  async noteEnds(arriving: readonly AssignedPartition[]): Promise<void> {
    const { cluster, resetOf, isCommittedOnly } = this.#options
    const latest = arriving.filter(({ topic }) => resetOf(topic).kind === 'latest')
    if (latest.length === 0) return
    const wanted = latest.map(({ topic, partition }) => ({ topic, partition, timestamp: LATEST }))
    const noting = listOffsets(cluster, wanted, { timeoutMs: NOTE_ENDS_MS, isCommittedOnly }).then(
      (found) => {
        for (const one of latest) if (one.state === 'arriving') this.#ends.set(one, found.get(partitionKey(one))!)
      },
      (error: unknown) => cluster.logger?.debug({ error }, 'could not look up end offsets before onAssigned'),
    )
    await endsWithin(cluster.clock, NOTE_ENDS_MS, noting)
  }

  /** Handles a position that is out of range or from another topic, or a log that was truncated below the position. */
  reset(partition: AssignedPartition, truncatedTo?: number): void {
    const { topic, partition: number } = partition
    const { offset = 0, progress, committableOffset = offset } = partition.position
    const position = { topic, partition: number, offset, topicId: progress.topicId, clusterId: progress.clusterId }
    // The topic may have been deleted with its committed offsets, and created again.
    partition.position.committedOffset = undefined
    partition.position.impliedOffset = undefined
    partition.moveTo(undefined)
    const { version } = partition
    this.#lost.set(partition, { position, unfinishedOffset: committableOffset, version, truncatedTo, isJudged: false })
    void this.find()
  }

  close(): void {
    this.#isClosed = true
  }

  /** Asks why positions were lost. A reset is wrong for a topic that has only moved. */
  async #judge(missing: readonly AssignedPartition[]): Promise<void> {
    const { cluster, timeoutMs } = this.#options
    const isOpen = (one: AssignedPartition) => this.#lossOf(one)?.isJudged === false
    for (const one of missing) {
      if (!isOpen(one)) continue
      const { position: before, truncatedTo: offset } = this.#lossOf(one)!
      if (offset !== undefined) this.#follow(one, { kind: 'truncated', before, next: { ...before, offset } }, offset)
    }
    const open = missing.filter(isOpen)
    const positions = open.map((one) => this.#lossOf(one)!.position)
    for (const [index, found] of (await checkPositions(cluster, positions, { timeoutMs })).entries()) {
      if (this.#isClosed || !isOpen(open[index]!)) continue
      // The broker has rejected the offset, so a log that has it now was shorter in between.
      const regrown = { kind: 'truncated', before: found.before, next: found.next } as const
      const verdict = onVerdict<Verdict>(found, {
        continues: () => regrown,
        partitionsAdded: () => regrown,
        tombstonesLost: () => regrown,
        unknown: ({ reason }) => (reason === 'no-id' ? regrown : found),
        moved: () => found,
        recreated: () => found,
        truncated: () => found,
        overtaken: () => found,
      })
      this.#follow(open[index]!, verdict, verdict.kind === 'moved' ? verdict.next.offset : undefined)
    }
  }

  /** Continues at `validEnd`, up to which the log is known to be unchanged. Without it, `auto.offset.reset` applies. */
  #follow(partition: AssignedPartition, verdict: Verdict, validEnd: number | undefined): void {
    const { resetOf, onLost, onFound, cluster } = this.#options
    const { topic, offset } = verdict.before
    const loss = this.#lossOf(partition)!
    const fields = { topic, partition: partition.partition, offset, cause: describeVerdict(verdict) }
    if (validEnd !== offset) {
      const { kind } = resetOf(topic, offset)
      // After an error, the next search begins with the committed offset.
      this.#lost.delete(partition)
      onLost?.(verdict, validEnd)
      if (kind === 'none') {
        const why = validEnd === undefined ? 'is not in the log' : `was truncated: the log diverges at ${validEnd}`
        const text = `${partition} at offset ${offset} ${why}, and auto.offset.reset is none: ${fields.cause}`
        throw new ClientError('invalid-state', text, { cause: new LostPositionError(verdict) })
      }
      this.#lost.set(partition, { ...loss, isJudged: true })
      if (validEnd === undefined) {
        cluster.logger?.warn({ ...fields, reset: kind }, 'the position is no longer in the log')
        return
      }
      const message = 'the log was truncated; continuing at the offset where it diverges'
      cluster.logger?.warn({ ...fields, truncatedTo: validEnd }, message)
    }
    // The callback may have called seek.
    if (partition.version !== loss.version) return
    partition.moveTo(Math.min(validEnd, loss.unfinishedOffset))
    onFound()
  }

  #lossOf(partition: AssignedPartition): Loss | undefined {
    const loss = this.#lost.get(partition)
    return loss?.version === partition.version ? loss : undefined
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
   * Returns the topics of these partitions that the group has read before. A group that commits nothing does not count,
   * because it would read an added partition from its start after every rebalance.
   */
  async #findTopicsInUse(uncommitted: readonly AssignedPartition[]): Promise<ReadonlySet<string>> {
    const { cluster, group } = this.#options
    const topics = new Set(uncommitted.map(({ topic }) => topic))
    if (group === undefined) return topics
    const known = new Set(uncommitted.map(partitionKey))
    const others = [...topics]
      .flatMap(
        (topic) => cluster.metadata.topic(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
      )
      .filter((one) => !known.has(partitionKey(one)))
    if (others.length === 0) return new Set()
    const committed = await fetchGroupOffsets(group.link, group.groupId, others)
    return new Set(others.flatMap((one) => (committed.has(partitionKey(one)) ? one.topic : [])))
  }

  #needsPosition(partition: AssignedPartition): boolean {
    if (partition.position.offset !== undefined) return false
    return partition.state === 'owned' || (this.#requested.has(partition) && !partition.isLost)
  }

  async #run(): Promise<void> {
    for (let failureCount = 0; !this.#isClosed;) {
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
    await this.#judge(missing)
    const asked = missing.filter((partition) => this.#needsPosition(partition) && !this.#lossOf(partition))
    if (group !== undefined && asked.length > 0) {
      const committed = await fetchGroupOffsets(group.link, group.groupId, asked)
      for (const partition of asked) {
        const found = committed.get(partitionKey(partition))
        if (found === undefined) continue
        place(partition, found.offset, found.leaderEpoch)
        partition.position.committedOffset = found.offset
      }
      onFound()
    }
    // A partition that was lost meanwhile is judged in the next round.
    const without = missing.filter((one) => this.#needsPosition(one) && this.#lossOf(one)?.isJudged !== false)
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
    const resetOf = (one: AssignedPartition) => this.#options.resetOf(one.topic, this.#lossOf(one)?.position.offset)
    if (without.length === 0) return
    const lost = without.filter((one) => resetOf(one).kind === 'none')
    if (lost.length > 0) {
      const places = lost.map(String).join(', ')
      throw new ClientError(
        'invalid-state',
        `there is no offset to begin at in ${places}, and auto.offset.reset is none: commit an offset, call seek, or set it to earliest or latest`,
      )
    }
    const fresh = without.filter(
      (one) => !this.#lossOf(one) && this.#firstCounts.has(one.topic) && resetOf(one).kind === 'latest',
    )
    const inUse = await this.#findTopicsInUse(fresh)
    const late = fresh.filter(({ topic }) => inUse.has(topic))
    // `latest` would skip the records that an added partition received before the consumer noticed it.
    const added = new Set(late.filter((one) => one.partition >= (this.#firstCounts.get(one.topic) || Infinity)))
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
      const isImplied = resetOf(partition).kind === 'earliest' && !this.#lost.has(partition)
      if (isImplied && this.#options.commitsEarliest === false && partition.position.offset === undefined)
        partition.position.impliedOffset = offset
      const noted = this.#lossOf(partition) ? undefined : this.#ends.get(partition)
      if (noted !== undefined && noted.offset < offset) place(partition, noted.offset, -1)
      else if (wantedOffset >= 0 && wantedOffset < offset) place(partition, wantedOffset, -1)
      else place(partition, offset, leaderEpoch)
      this.#ends.delete(partition)
    }
    // These may have been added while the group was stopped, but Kafka does not store when a partition was created.
    const skipping = late.filter((one) => !added.has(one) && found.get(partitionKey(one))!.offset > 0)
    if (this.#options.group !== undefined && skipping.length > 0)
      cluster.logger?.warn(
        { groupId: this.#options.group.groupId, partitions: skipping.map(String) },
        'the group has no offsets for these partitions, although it has for others, so auto.offset.reset=latest skips their records; to read added partitions in full, set it to earliest',
      )
    onFound()
  }
}

function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
}
