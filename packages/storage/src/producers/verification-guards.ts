/**
 * Guards of batches whose transaction coordinator is being asked whether they belong to a transaction (KIP-890).
 *
 *   1. a producer sends the first batch of a transaction, and its coordinator is asked;
 *   2. the coordinator says yes, ends the transaction, and its marker reaches the log;
 *   3. the batch is appended, and begins a transaction that will never end.
 *
 * So the log gives a guard before the question and takes the batch only with the guard that it still knows. The marker
 * removes it, and so does the first batch of the transaction: from then on the log itself knows that one is open.
 *
 * With transaction version 2 a producer begins its next transaction before the marker of the last one has arrived. That marker
 * carries the epoch of the next transaction, and must leave its guard alone. The marker that does end the guarded transaction has a
 * higher epoch.
 *
 * Guards live in memory only. After a restart, or after a truncation of the log, a producer has to ask again.
 */
export interface VerifiedProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** The lowest one that this batch may follow: what it begins with, or 0 where a transaction always begins at 0. */
  readonly baseSequence: number
  /** The marker of its transaction will carry a higher epoch (transaction version 2). */
  readonly raisesEpoch?: boolean
}

interface Guarded {
  readonly guard: number
  readonly producerEpoch: number
  readonly lowestSequence: number
  /** The highest epoch that was asked about whose marker may carry that same epoch; -1 if there is none. */
  readonly unraisedEpoch: number
  readonly askedMs: number
}

/** The log has this transaction open: its coordinator need not be asked. */
export const IN_OPEN_TRANSACTION = 0
/** Guards nothing: what is appended with it is refused unless the transaction is open. */
export const NO_GUARD = -1

/** More than are asked about at the same time; the oldest go first. Any client may ask for as many as it likes. */
const GUARDS_MAX = 10_000

/** Shared by all logs of the process, so that a log that was closed and opened again accepts none of its earlier guards. */
let lastGuard = 0

export class VerificationGuards {
  readonly #guardsMax: number
  /** In the order in which they were last asked about. */
  readonly #byProducer = new Map<number, Guarded>()

  constructor(guardsMax = GUARDS_MAX) {
    this.#guardsMax = guardsMax
  }

  get size(): number {
    return this.#byProducer.size
  }

  /**
   * All requests with one producer id share a guard: the first batch that is appended begins the transaction for all. The
   * coordinator refuses those with an epoch that is not the producer's, so these must not cost the producer its guard.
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

  /** Whether nothing has happened to this producer since the guard was given. */
  holds(producerId: number, guard: number): boolean {
    return this.#byProducer.get(producerId)?.guard === guard
  }

  /**
   * The lowest sequence that was asked about and not appended. For a producer that the log does not know it tells a gap:
   * the first batch was refused for the moment, and the second one came through.
   */
  lowestSequenceOf(producerId: number): number | undefined {
    return this.#byProducer.get(producerId)?.lowestSequence
  }

  /** A batch was appended, so the log itself knows that its transaction is open. A late batch of an older epoch changes nothing. */
  noteBatch(producerId: number, producerEpoch: number): void {
    const known = this.#byProducer.get(producerId)
    if (known !== undefined && producerEpoch >= known.producerEpoch) this.#byProducer.delete(producerId)
  }

  /** A guard that stays cannot admit a batch of the ended transaction: the log rejects every epoch below that of the marker. */
  noteMarker(producerId: number, markerEpoch: number): void {
    const known = this.#byProducer.get(producerId)
    if (known === undefined) return
    const isOfEarlierTransaction = markerEpoch <= known.producerEpoch && markerEpoch > known.unraisedEpoch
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

/** A sequence counts within its epoch, and the newest epoch is the one that goes on. */
function lowestOf(known: Guarded | undefined, producerEpoch: number, baseSequence: number) {
  if (known === undefined || producerEpoch > known.producerEpoch) return { producerEpoch, lowestSequence: baseSequence }
  const { producerEpoch: newest, lowestSequence } = known
  const isOlder = producerEpoch < newest
  return { producerEpoch: newest, lowestSequence: isOlder ? lowestSequence : Math.min(lowestSequence, baseSequence) }
}
