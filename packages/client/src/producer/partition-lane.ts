import { sequenceAfter } from '@ottla/protocol/record'
import type { Connection } from '../connection/connection.ts'
import { type Identity, NO_IDENTITY } from './identity.ts'
import type { ProducerBatch } from './producer-batch.ts'

export type LaneBatch = ProducerBatch<PartitionLane>

/** A broker may have forgotten a producer that it has not heard of for so long. */
const FORGOTTEN_AFTER_MS = 60_000

/**
 * The batches for one partition, in order. It decides which one may be sent next, and keeps the sequence whatever
 * happens to those that are under way:
 *
 * - After a failure nothing is sent until all that is under way has come back; then the failed ones go first, in order.
 * - The first batch to a leader, under an epoch, or after a failure or a long pause, travels alone. A broker that does not
 *   know a producer takes any sequence from it: were the first batch refused for a moment and the second taken, the
 *   first could never be written.
 * - A batch keeps its identity and sequence until it is certain that the broker does not have it.
 */
export class PartitionLane {
  readonly topic: string
  readonly partition: number
  readonly waiting: LaneBatch[] = []
  readonly inFlight: LaneBatch[] = []
  /** Came back with an error that passes, or without an answer. */
  readonly failed: LaneBatch[] = []
  /** Of what is in flight. */
  connection: Connection | undefined
  identity: Identity | undefined
  /** No batch before this time. */
  retryAtMs = 0
  failureCount = 0
  /** Why no request could be sent since the last one: no connection, no leader or no producer id. */
  obstacle: unknown
  /** Nothing may be sent: a batch is being split, or it is open which batches the broker has. */
  isHeld = false
  /** The broker refuses a batch that it may have: it has to be asked once nothing is under way. */
  isInDoubt = false
  #nextSequence = 0
  /** The broker has taken a batch with this identity on this connection. */
  #isProven = false
  #lastTakenMs = 0
  /** A batch was refused for good, so the sequence has a gap that no batch will fill. */
  #isBroken = false

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get name(): string {
    return `${this.topic}-${this.partition}`
  }

  /** How many batches are not with the broker yet, for the choice of a partition. */
  get queuedCount(): number {
    return this.waiting.length + this.inFlight.length
  }

  get openBatch(): LaneBatch | undefined {
    const last = this.waiting[this.waiting.length - 1]
    return last?.isOpen ? last : undefined
  }

  /** The batch that may be sent now to the broker behind `connection`. */
  next(connection: Connection, nowMs: number, isIdempotent: boolean): LaneBatch | undefined {
    const [head] = this.waiting
    if (head === undefined || !head.isDue || head.isCompressing || this.isHeld) return undefined
    if (this.failed.length > 0 || this.retryAtMs > nowMs) return undefined
    if (this.inFlight.length === 0) {
      if (this.connection !== connection || nowMs - this.#lastTakenMs > FORGOTTEN_AFTER_MS) this.#isProven = false
      return head
    }
    return this.connection === connection && (this.#isProven || !isIdempotent) ? head : undefined
  }

  /** Whether the head may be sent while `current` is the identity: a new one does not mix with batches under an older. */
  canAdopt(current: Identity): boolean {
    return this.waiting[0]?.identity !== undefined || this.identity === current || this.inFlight.length === 0
  }

  /** Takes the head out of the queue; a batch that is sent for the first time gets its place in the sequence. */
  send(batch: LaneBatch, connection: Connection, current: Identity): void {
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
   * The broker has the batch. Gives those before it of which that was open: it would not have taken this one without them.
   */
  taken(batch: LaneBatch, nowMs: number): LaneBatch[] {
    this.#return(batch)
    this.#isProven = this.failed.length === 0
    this.#lastTakenMs = nowMs
    this.failureCount = 0
    if (this.#isProven || batch.baseSequence < 0) return []
    const written = this.failed.filter((before) => before.hasUnknownFate && before.identity === batch.identity)
    for (const before of written) this.failed.splice(this.failed.indexOf(before), 1)
    return written
  }

  /** The leader may know nothing of this producer. */
  distrust(): void {
    this.#isProven = false
  }

  /** To be sent again, before all that follows it. */
  again(batch: LaneBatch): void {
    this.#return(batch)
    this.#isProven = false
    this.failed.push(batch)
  }

  /** It will not be sent again. `isRefused`: the broker does not have it, so the sequence has a gap now. */
  drop(batch: LaneBatch, isRefused: boolean): void {
    this.#return(batch)
    this.#isProven = false
    if (isRefused && batch.identity !== undefined && batch.identity !== NO_IDENTITY) this.#isBroken = true
  }

  /** Smaller batches take the place of one that came back, and its part of the sequence. */
  split(batch: LaneBatch, parts: readonly LaneBatch[]): void {
    this.#return(batch)
    this.#isProven = false
    let sequence = batch.baseSequence
    for (const part of parts) {
      part.identity = batch.identity
      part.baseSequence = sequence
      if (sequence >= 0) sequence = sequenceAfter(sequence, part.recordCount)
    }
    this.failed.push(...parts)
  }

  /** Takes out a batch that was given up; false where it is under way, and comes back by itself. */
  expire(batch: LaneBatch): boolean {
    if (this.inFlight.includes(batch)) return false
    for (const queue of [this.waiting, this.failed]) {
      const index = queue.indexOf(batch)
      if (index >= 0) queue.splice(index, 1)
    }
    // What follows tells whether the broker had it: it takes the next in sequence only then.
    this.drop(batch, !batch.hasUnknownFate)
    return true
  }

  /** Takes out the batches that the broker has, which are those up to the one that ends with this sequence. */
  takeWritten(lastSequence: number | undefined): LaneBatch[] {
    this.waiting.unshift(...this.failed.splice(0))
    const isLast = ({ baseSequence, recordCount }: LaneBatch) =>
      baseSequence >= 0 && sequenceAfter(baseSequence, recordCount - 1) === lastSequence
    return this.waiting.splice(0, this.waiting.findIndex(isLast) + 1)
  }

  /** Takes out the batches that the broker may have or not. */
  takeDoubtful(): LaneBatch[] {
    const all = [...this.failed.splice(0), ...this.waiting.splice(0)]
    this.waiting.push(...all.filter(({ hasUnknownFate }) => !hasUnknownFate))
    return all.filter(({ hasUnknownFate }) => hasUnknownFate)
  }

  /** The broker expects another sequence than the oldest batch has, and does not have that batch. */
  break(): void {
    this.#isBroken = true
  }

  /**
   * To be called when something has come back: with nothing under way any more, what failed takes its place again. Gives the
   * identity under which the sequence has a gap, if it has one; the batches get new sequences then.
   */
  recover(): Identity | undefined {
    if (this.inFlight.length > 0 || this.isHeld) return undefined
    this.waiting.unshift(...this.failed.splice(0))
    if (!this.#isBroken) return undefined
    this.#isBroken = false
    const left = this.identity
    this.identity = undefined
    for (const batch of this.waiting) {
      batch.identity = undefined
      batch.baseSequence = -1
      batch.hasUnknownFate = false
    }
    return left
  }

  /** A new transaction of the same identity goes on with the sequence; whatever was left of the last one is gone. */
  clear(): LaneBatch[] {
    return [...this.failed.splice(0), ...this.waiting.splice(0)]
  }

  #return(batch: LaneBatch): void {
    const index = this.inFlight.indexOf(batch)
    if (index >= 0) this.inFlight.splice(index, 1)
  }
}
