import type { Logger } from '@ottla/platform'
import type { ConsumerParts } from './consumer-parts.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { Taken } from './fetch/record-source.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'
import type { RecordWaiter } from './record-waiter.ts'

/** How many records a failed stream is assumed to have buffered at most: twice as many as `createWriteStream` does. */
const BUFFERED_MAX = 2_000

/** Returns how many records are known to have reached a stream's last stage, or 'all' if no buffer is visible. */
export type CountArrived = () => number | 'all'

/**
 * Tracks the records for which a request for more does not prove that they were processed: those at which a loop has
 * exited, and those that were passed to a Node.js stream. Only an explicit commit confirms them.
 */
export class UnconfirmedRecords {
  readonly #parts: ConsumerParts
  readonly #waiter: RecordWaiter
  readonly #logger: Logger | undefined
  readonly #redelivers: boolean
  readonly #streamedFrom = new WeakMap<object, AssignedPartition>()
  #stream: { readonly countArrived: CountArrived; deliveredCount: number; hasWarned?: true } | undefined
  /** The latest deliveries to the current stream, oldest first. */
  #recent: (Pick<Taken<unknown>, 'partition' | 'progress' | 'offset'> & { readonly idleMs: number })[] | undefined
  /** Whether the stream's records may have been committed without being named. */
  #isCommittedBlindly = false
  /** Whether the loop itself has called `commit` since the last delivery, as it should before a `break`. */
  #hasLoopCommitted = false

  constructor(parts: ConsumerParts, waiter: RecordWaiter, logger: Logger | undefined, redelivers: boolean) {
    this.#parts = parts
    this.#waiter = waiter
    this.#logger = logger
    this.#redelivers = redelivers
  }

  /** Whether the latest reader is a stream. Its last stage may still be working after the stream has ended. */
  get isStreamed(): boolean {
    return this.#stream !== undefined
  }

  /** Declares the current reader a stream. */
  beginStream(countArrived: CountArrived): void {
    const { groupId, enableAutoCommit } = this.#parts.config
    if (groupId === undefined) return
    this.#recent = []
    this.#isCommittedBlindly = enableAutoCommit
    if (!enableAutoCommit) this.#stream = { countArrived, deliveredCount: 0 }
    else {
      this.#logger?.warn(
        { groupId },
        'auto-commit can lose records that wait in a stream: set enableAutoCommit: false, and call commit(record) in the last stage',
      )
    }
  }

  /** Declares the current reader a generator that passes its results to a stream. */
  beginGenerator(): void {
    const { groupId, enableAutoCommit } = this.#parts.config
    if (groupId === undefined) return
    this.#recent = []
    this.#isCommittedBlindly = enableAutoCommit
    this.#logger?.warn(
      { groupId },
      'the consumer cannot see which records of a generator still wait in a stream: read from createReadStream(consumer), and call commit(record) in the last stage',
    )
  }

  /**
   * Returns each partition's first offset that may still wait in a stream. The buffers count as empty once the stream
   * has waited for more records for `max.poll.interval.ms`, which is the time that processing may take.
   */
  findBuffered(): Map<AssignedPartition, number> {
    const sinceMs = this.#waiter.idleMs - this.#parts.config.maxPollIntervalMs
    const first = new Map<AssignedPartition, number>()
    for (const { partition, progress, offset, idleMs } of this.#recent?.slice(-BUFFERED_MAX) ?? []) {
      if (idleMs <= sinceMs || progress !== partition.progress || first.has(partition)) continue
      first.set(partition, Math.max(offset, progress.confirmedOffset, partition.committedOffset ?? 0))
    }
    return first
  }

  /** Rewinds to the records that the previous reader has not committed, if it was a stream. */
  endStream(): void {
    this.#recent = undefined
    if (this.#stream === undefined) return
    this.#stream = undefined
    for (const partition of this.#parts.assignment.partitions) this.#rewind(partition)
  }

  addDelivered(taken: readonly Taken<unknown>[]): void {
    if (this.#recent === undefined) return
    this.#hasLoopCommitted = false
    for (const { item, partition, progress, offset } of taken) {
      if (this.#recent.push({ partition, progress, offset, idleMs: this.#waiter.idleMs }) > 2 * BUFFERED_MAX)
        this.#recent.splice(0, BUFFERED_MAX)
      if (this.#stream === undefined) continue
      this.#stream.deliveredCount += 1
      this.#streamedFrom.set(item as object, partition)
      if (progress === partition.progress) partition.holdFrom(offset)
    }
  }

  /** Moves the committed offsets back before the latest records of a destroyed stream, which may have dropped them. */
  takeBack({ count = BUFFERED_MAX, mayBeBreak = false } = {}): void {
    if (this.#recent === undefined || !this.#isCommittedBlindly || (mayBeBreak && this.#hasLoopCommitted)) return
    const { assignment, committer, config } = this.#parts
    const { groupId } = config
    const dropped = this.#recent
      .slice(-count)
      .filter(({ partition, progress }) => !partition.isLost && progress === partition.progress)
    // Only a stream with manual commits still needs the list.
    if (!this.isStreamed) this.#recent = undefined
    if (dropped.length === 0) return
    for (const { partition, offset } of dropped) partition.holdFrom(offset)
    if (mayBeBreak ? this.#redelivers : !this.isStreamed)
      for (const partition of new Set(dropped.map((one) => one.partition))) this.#rewind(partition)
    this.#logger?.warn(
      { groupId, count: dropped.length },
      'a stream was destroyed, and its latest records will be delivered again: to repeat only unprocessed ones, call commit(record) in the last stage',
    )
    committer?.commitHandled(assignment.partitions).catch((error: unknown) => {
      this.#logger?.warn(
        { groupId, error },
        'could not move the committed offsets back before the records of a destroyed stream',
      )
    })
  }

  /** Whether this record's partition was revoked while the record was in a stream, so that it is delivered again. */
  isRevoked(record: object): boolean {
    return this.#streamedFrom.get(record)?.isLost === true
  }

  /** Whether a commit of this record or offset could overwrite that of the partition's next owner. */
  hasMoved(given: TopicPartition): boolean {
    const { assignment, membership } = this.#parts
    return membership() !== undefined && (this.isRevoked(given) || !assignment.has(given))
  }

  /** Called when the application continues after a loop that has exited at this record or batch. */
  addAbandoned({ partition, progress, offset }: Taken<unknown>): void {
    if (progress !== partition.progress || this.isStreamed) return
    const { groupId } = this.#parts.config
    const wasHeld = partition.unconfirmed !== undefined
    partition.holdFrom(offset)
    if (this.#redelivers) this.#rewind(partition)
    else if (groupId !== undefined && !wasHeld && partition.unconfirmed !== undefined) {
      this.#logger?.warn(
        { groupId, topic: partition.topic, partition: partition.partition, offset },
        'continuing after the record at which a loop exited; auto-commit will not pass it. Call commit() if it was processed, or set redeliverUnprocessed: true to get it again',
      )
    }
  }

  /** Called for a `commit` without offsets, which cannot speak for records that the application has not seen yet. */
  confirmAll(isInLoop: () => boolean): void {
    if (this.#recent !== undefined && !this.isStreamed) this.#hasLoopCommitted ||= isInLoop()
    const { assignment, config } = this.#parts
    if (this.#stream !== undefined && !this.#stream.hasWarned) {
      this.#stream.hasWarned = true
      this.#logger?.warn(
        { groupId: config.groupId },
        'commit() cannot always tell which records still wait in a stream, and may commit none: call commit(record) in the last stage',
      )
    }
    const arrived = this.#stream?.countArrived() ?? 'all'
    if (arrived === 'all') {
      this.#isCommittedBlindly = true
      for (const partition of assignment.partitions) partition.unconfirmed = undefined
      return
    }
    const recent = this.#recent!
    const waitingCount = this.#stream!.deliveredCount - arrived
    for (const { partition, progress, offset } of recent.splice(0, recent.length - waitingCount)) {
      if (progress === partition.progress) partition.confirm(offset + 1)
    }
  }

  #rewind(partition: AssignedPartition): void {
    if (partition.unconfirmed === undefined) return
    partition.seek(partition.unconfirmed.from, partition.fetchedTopicId)
    this.#parts.fetcher.pump()
  }
}
