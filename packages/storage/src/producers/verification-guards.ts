import { noteSituation } from '@ottla/platform'

/**
 * Verification guards close a race in verifying a batch with its transaction coordinator (KIP-890):
 *
 * 1. A producer sends the first batch of a transaction, and the broker asks the coordinator to verify it.
 * 2. The coordinator confirms it, then ends the transaction, and the marker reaches the log.
 * 3. The batch is appended and opens a transaction that never ends.
 *
 * The log therefore issues a guard before verification, and accepts the batch only while that guard is valid. A marker
 * invalidates the guard. So does the transaction's first batch, after which the log knows that it is open.
 *
 * With transaction version 2, a producer can start its next transaction before the previous marker arrives. That marker
 * carries the next transaction's epoch and must not invalidate its guard. The marker that ends the guarded transaction
 * has a higher epoch.
 *
 * Guards exist only in memory, so a batch must be verified again after a restart or a truncation.
 */
export interface VerifiedProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** The lowest acceptable sequence: the batch's base sequence, or 0 if transactions always start at 0. */
  readonly baseSequence: number
  /** Whether the transaction's marker will carry a higher epoch (transaction version 2). */
  readonly raisesEpoch?: boolean
}

interface Guarded {
  readonly guard: number
  readonly producerEpoch: number
  readonly lowestSequence: number
  /**
   * The highest producer epoch verified for a transaction whose marker may not bump the epoch, or -1 if there is none.
   */
  readonly unraisedEpoch: number
  readonly askedMs: number
}

/** The transaction is already open in the log, so the coordinator does not need to verify the batch. */
export const IN_OPEN_TRANSACTION = 0
/** A guard that is never valid. A transactional batch with it is rejected unless its transaction is open. */
export const NO_GUARD = -1

/**
 * The maximum number of verification guards, which is needed because any client can request them. It is above the
 * normal number of concurrent verifications, and the oldest guards are evicted first.
 */
const GUARDS_MAX = 10_000

/**
 * The last verification guard that was issued. The counter is shared by all logs of the process, so that a log that was
 * closed and opened again accepts none of its earlier guards.
 */
let lastGuard = 0

export class VerificationGuards {
  readonly #guardsMax: number
  /** The guards by producer ID, least recently verified first. */
  readonly #byProducer = new Map<number, Guarded>()

  constructor(guardsMax = GUARDS_MAX) {
    this.#guardsMax = guardsMax
  }

  get size(): number {
    return this.#byProducer.size
  }

  /**
   * Returns the producer's verification guard, creating it if needed. All requests with one producer ID share a guard,
   * because the first appended batch opens the transaction for all of them. A request with a wrong epoch, which the
   * coordinator rejects, must not invalidate the guard.
   */
  begin({ producerId, producerEpoch, baseSequence, raisesEpoch }: VerifiedProducer, nowMs: number): number {
    const known = this.#byProducer.get(producerId)
    if (known === undefined) lastGuard += 1
    const guard = known?.guard ?? lastGuard
    this.#byProducer.delete(producerId)
    const unraisedEpoch = Math.max(known?.unraisedEpoch ?? -1, raisesEpoch === true ? -1 : producerEpoch)
    this.#byProducer.set(producerId, {
      guard,
      ...lowestOf(known, producerEpoch, baseSequence),
      unraisedEpoch,
      askedMs: nowMs,
    })
    if (this.#byProducer.size > this.#guardsMax) {
      const [oldest] = this.#byProducer.keys()
      this.#byProducer.delete(oldest!)
    }
    return guard
  }

  /** Whether the verification guard is still valid for this producer. */
  holds(producerId: number, guard: number): boolean {
    return this.#byProducer.get(producerId)?.guard === guard
  }

  /**
   * Returns the lowest sequence number among the producer's batches that are being verified and are not appended yet. A
   * producer that the log does not know may start at any sequence, so this value is needed to detect that its second
   * batch has overtaken a temporarily rejected first batch.
   */
  lowestSequenceOf(producerId: number): number | undefined {
    return this.#byProducer.get(producerId)?.lowestSequence
  }

  /**
   * Removes the producer's verification guard after an append, because the log now knows that the transaction is open.
   * A late batch of an older producer epoch has no effect.
   */
  noteBatch(producerId: number, producerEpoch: number): void {
    const known = this.#byProducer.get(producerId)
    if (known !== undefined && producerEpoch >= known.producerEpoch) this.#byProducer.delete(producerId)
  }

  /**
   * Removes the producer's verification guard, unless the marker ends an earlier transaction than the one being
   * verified. A guard that remains cannot admit a batch of the earlier transaction, because the log rejects producer
   * epochs below the marker's.
   */
  noteMarker(producerId: number, markerEpoch: number): void {
    const known = this.#byProducer.get(producerId)
    if (known === undefined) return
    const isOfEarlierTransaction = markerEpoch <= known.producerEpoch && markerEpoch > known.unraisedEpoch
    noteSituation('marker-arrives-during-next-verification', isOfEarlierTransaction)
    if (!isOfEarlierTransaction) this.#byProducer.delete(producerId)
  }

  removeExpired(nowMs: number, expirationMs: number): void {
    for (const [producerId, { askedMs }] of this.#byProducer) {
      if (nowMs - askedMs < expirationMs) return
      this.#byProducer.delete(producerId)
    }
  }

  clear(): void {
    this.#byProducer.clear()
  }
}

/** Returns the newest epoch and its lowest sequence. Sequences are only comparable within an epoch. */
function lowestOf(known: Guarded | undefined, producerEpoch: number, baseSequence: number) {
  if (known === undefined || producerEpoch > known.producerEpoch) return { producerEpoch, lowestSequence: baseSequence }
  const { producerEpoch: newest, lowestSequence } = known
  const isOlder = producerEpoch < newest
  return { producerEpoch: newest, lowestSequence: isOlder ? lowestSequence : Math.min(lowestSequence, baseSequence) }
}
