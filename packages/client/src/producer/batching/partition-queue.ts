import { spliceAll } from '@ottla/platform'
import { sequenceAfter } from '@ottla/protocol/record'
import type { Connection } from '../../connection/connection.ts'
import { type Identity, NO_IDENTITY } from '../identity.ts'
import type { ProducerBatch } from './producer-batch.ts'

export type QueuedBatch = ProducerBatch<PartitionQueue>

/** A broker may have expired the state of a producer that has been idle for this long. */
const FORGOTTEN_AFTER_MS = 60_000

/**
 * The ordered batches of one partition. It decides which batch may be sent next, and preserves the sequence through
 * failures:
 *
 * - After a failure, nothing is sent until all batches in flight complete. Then the failed ones go first, in order.
 * - The first batch to a new leader, under a new epoch, or after a failure or idle period is sent alone. A broker
 *   accepts any sequence from an unknown producer, so if it accepted the second batch, it would reject the first.
 * - A batch keeps its epoch and sequence until it is certain that the broker does not have it.
 */
export class PartitionQueue {
  readonly topic: string
  readonly partition: number
  readonly waiting: QueuedBatch[] = []
  readonly inFlight: QueuedBatch[] = []
  /** The batches that failed with a retriable error or without a response. */
  readonly failed: QueuedBatch[] = []
  /** The connection of the batches in flight. */
  connection: Connection | undefined
  identity: Identity | undefined
  /** The earliest time of the next send. */
  retryAtMs = 0
  failureCount = 0
  /** The error that has prevented sending since the last request: no connection, no leader or no producer id. */
  obstacle: unknown
  /** The error of all further batches, after one has failed. See the option `stopsPartitionAt`. */
  stoppedBy: Error | undefined
  /** Whether sending is blocked while the broker's last sequence is looked up. */
  isHeld = false
  /** The number of rejected batches that are being split. Sending is blocked until all of them are replaced. */
  splittingCount = 0
  /**
   * Whether the broker rejected a batch that it may have written. Its last sequence is looked up once nothing is in
   * flight.
   */
  isInDoubt = false
  #nextSequence = 0
  /**
   * Whether the broker has accepted a batch with the current producer id and epoch on this connection, so that several
   * batches may safely be in flight.
   */
  #isProven = false
  #lastTakenMs = 0
  /** Whether a batch has failed permanently and left a gap in the sequence. */
  #isBroken = false
  /** The rejected batches of a transaction whose sequence numbers the later batches have yet to take over. */
  readonly #skipped: QueuedBatch[] = []

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get name(): string {
    return `${this.topic}-${this.partition}`
  }

  /** The number of unacknowledged batches, which adaptive partitioning uses. */
  get queuedCount(): number {
    return this.waiting.length + this.inFlight.length
  }

  get hasGaps(): boolean {
    return this.#skipped.length > 0
  }

  get openBatch(): QueuedBatch | undefined {
    // Reading index -1 of an empty array would be a slow lookup of a named property.
    const { waiting } = this
    if (waiting.length === 0) return undefined
    const last = waiting[waiting.length - 1]!
    return last.isOpen ? last : undefined
  }

  /** Returns the batch that may be sent on `connection` now, if any. */
  next(connection: Connection, nowMs: number, isIdempotent: boolean): QueuedBatch | undefined {
    const head = this.waiting[0]
    if (head === undefined || !head.isDue || head.isCompressing || this.#isBlocked) return undefined
    if (this.failed.length > 0 || this.hasGaps || this.retryAtMs > nowMs) return undefined
    if (this.inFlight.length === 0) {
      if (this.connection !== connection || nowMs - this.#lastTakenMs > FORGOTTEN_AFTER_MS) this.#isProven = false
      return head
    }
    return this.connection === connection && (this.#isProven || !isIdempotent) ? head : undefined
  }

  /**
   * Whether the first waiting batch may be sent while the producer has the id and epoch in `current`. Batches of two
   * epochs are never in flight together.
   */
  canAdopt(current: Identity): boolean {
    return this.waiting[0]?.identity !== undefined || this.identity === current || this.inFlight.length === 0
  }

  /** Moves the first batch into flight, and assigns its sequence on the first attempt. */
  send(batch: QueuedBatch, connection: Connection, current: Identity): void {
    if (batch.identity === undefined) {
      if (this.identity !== current) {
        this.identity = current
        this.#nextSequence = 0
        this.#isProven = false
      }
      batch.identity = current
      if (current !== NO_IDENTITY) {
        batch.baseSequence = this.#nextSequence
        this.#nextSequence = sequenceAfter(this.#nextSequence, batch.recordCount)
      }
    }
    this.obstacle = undefined
    this.waiting.shift()
    this.inFlight.push(batch)
    this.connection = connection
    batch.attemptCount += 1
  }

  /**
   * Records an acknowledged batch. Returns the earlier batches of unknown outcome, which the broker must have written
   * too.
   */
  taken(batch: QueuedBatch, nowMs: number): readonly QueuedBatch[] {
    this.#putBack(batch)
    this.#isProven = this.failed.length === 0
    this.#lastTakenMs = nowMs
    this.failureCount = 0
    if (this.#isProven || batch.baseSequence < 0) return []
    const written = this.failed.filter((before) => before.hasUnknownOutcome && before.identity === batch.identity)
    for (const before of written) this.failed.splice(this.failed.indexOf(before), 1)
    return written
  }

  /**
   * Makes the next batch the only one in flight until its response arrives, because the leader may not know this
   * producer.
   */
  distrust(): void {
    this.#isProven = false
  }

  /** Queues a batch for a retry ahead of all later batches. */
  requeue(batch: QueuedBatch): void {
    this.#putBack(batch)
    this.#isProven = false
    this.failed.push(batch)
  }

  /**
   * Removes a batch permanently. `isRejected` means that the broker does not have it, which leaves a gap in the
   * sequence.
   */
  drop(batch: QueuedBatch, isRejected: boolean): void {
    this.#putBack(batch)
    this.#isProven = false
    if (!isRejected || batch.identity === undefined || batch.identity === NO_IDENTITY) return
    // A batch that the broker may have must keep its sequence. The broker then reports the gap when it is reached.
    if (!this.failed.some(({ hasUnknownOutcome }) => hasUnknownOutcome)) this.#isBroken = true
  }

  /** Removes a rejected batch of a transaction, which cannot start a new sequence under another epoch. */
  skip(batch: QueuedBatch): void {
    this.#remove(batch)
    this.drop(batch, false)
    this.#skipped.push(batch)
  }

  /**
   * Takes back the sequence numbers of the skipped batches and of all unwritten ones, once nothing is in flight. Returns
   * false if that is unsafe, because a request with one of these numbers may still reach the broker.
   */
  closeGaps(): boolean {
    if (!this.hasGaps || this.inFlight.length > 0 || this.#isBlocked) return true
    const numbered = [...this.#skipped.splice(0), ...this.failed, ...this.waiting].filter(({ identity }) => identity)
    if (numbered.some(({ hasUnknownOutcome }) => hasUnknownOutcome)) return false
    for (const batch of numbered) {
      this.#nextSequence = (this.#nextSequence - batch.recordCount) & 0x7fffffff
      batch.identity = undefined
      batch.baseSequence = -1
    }
    return true
  }

  /** Replaces a batch that awaits its retry with smaller ones that take over its position and sequence numbers. */
  split(batch: QueuedBatch, parts: readonly QueuedBatch[]): void {
    let sequence = batch.baseSequence
    for (const part of parts) {
      part.identity = batch.identity
      part.baseSequence = sequence
      if (sequence >= 0) sequence = sequenceAfter(sequence, part.recordCount)
    }
    for (const queue of [this.failed, this.waiting]) {
      const index = queue.indexOf(batch)
      if (index >= 0) spliceAll(queue, index, 1, parts)
    }
  }

  /** Removes an expired batch. Returns false if it is in flight, in which case its response removes it. */
  expire(batch: QueuedBatch): boolean {
    if (this.inFlight.includes(batch)) return false
    this.#remove(batch)
    // If the broker may have written this batch, the next batch reveals whether it did: the broker accepts the next
    // sequence only if it has this batch.
    this.drop(batch, !batch.hasUnknownOutcome)
    return true
  }

  /** Removes and returns the batches that the broker has written, up to the one that ends at `lastSequence`. */
  takeWritten(lastSequence: number | undefined): QueuedBatch[] {
    spliceAll(this.waiting, 0, 0, this.failed.splice(0))
    const isLast = ({ baseSequence, recordCount }: QueuedBatch) =>
      baseSequence >= 0 && sequenceAfter(baseSequence, recordCount - 1) === lastSequence
    return this.waiting.splice(0, this.waiting.findIndex(isLast) + 1)
  }

  /** Marks a gap in the sequence: the broker rejected the oldest batch's sequence and does not have that batch. */
  markSequenceGap(): void {
    this.#isBroken = true
  }

  /**
   * Requeues the failed batches once nothing is in flight. If the sequence numbers have a gap, clears the batches'
   * sequence numbers and returns the old producer id and epoch, so that the caller bumps that epoch.
   */
  recover(): Identity | undefined {
    if (this.inFlight.length > 0 || this.#isBlocked) return undefined
    if (this.failed.length > 0) spliceAll(this.waiting, 0, 0, this.failed.splice(0))
    if (!this.#isBroken) return undefined
    this.#isBroken = false
    const left = this.identity
    this.identity = undefined
    for (const batch of this.waiting) {
      batch.identity = undefined
      batch.baseSequence = -1
      batch.hasUnknownOutcome = false
    }
    return left
  }

  /**
   * Removes and returns all queued batches. The sequence numbers continue in the next transaction if it has the same
   * producer id and epoch.
   */
  clear(): QueuedBatch[] {
    return [...this.failed.splice(0), ...this.waiting.splice(0)]
  }

  get #isBlocked(): boolean {
    return this.isHeld || this.splittingCount > 0
  }

  #remove(batch: QueuedBatch): void {
    for (const queue of [this.waiting, this.failed]) {
      const index = queue.indexOf(batch)
      if (index >= 0) queue.splice(index, 1)
    }
  }

  #putBack(batch: QueuedBatch): void {
    const index = this.inFlight.indexOf(batch)
    if (index === 0) this.inFlight.shift()
    else if (index > 0) this.inFlight.splice(index, 1)
  }
}
