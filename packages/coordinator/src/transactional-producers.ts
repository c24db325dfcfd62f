import type { ErrorName } from '@ottla/protocol'
import type { TransactionalProducer, TransactionGuard } from './shard.ts'

/** What a log knows of a producer that has written to it as part of transactions. */
export interface LoggedProducer extends TransactionalProducer {
  /** Of the last marker; -1 before the first. */
  readonly coordinatorEpoch: number
  readonly isOpen: boolean
}

/** The end of a transaction, as the transaction coordinator wants it written. */
export interface TransactionEnd extends TransactionalProducer {
  readonly coordinatorEpoch: number
  readonly result: 'COMMIT' | 'ABORT'
  /** It bears an epoch that no record of the transaction bears (KIP-890). */
  readonly raisesEpoch?: boolean
}

interface KnownProducer extends LoggedProducer {
  /** How many transactions had ended here with its last one; 0 where none has in this life. */
  readonly endCount: number
  /** The same for its last marker that is known not to have raised the epoch. */
  readonly unraisedEndCount?: number | undefined
}

/** As many as a log remembers. */
const PRODUCERS_MAX = 100_000
const PRODUCERS_FORGOTTEN = PRODUCERS_MAX / 10

/**
 * The producers of one log that only a coordinator writes to, and what that log would say of their next batch. A batch
 * that the log refuses fails all that is written with it, so it must be known before: what is noted here is what the log
 * will know when everything that is gathered so far has come to it.
 */
export class TransactionalProducers {
  readonly #producersMax: number
  /** In the order in which they were last heard of. */
  readonly #byId = new Map<number, KnownProducer>()
  #endCount = 0
  /** The largest count of a producer that was forgotten. */
  #forgottenEndCount = 0

  constructor(known: Iterable<LoggedProducer> = [], producersMax = PRODUCERS_MAX) {
    this.#producersMax = producersMax
    for (const producer of known) this.#set({ ...producer, endCount: 0 })
  }

  all(): IterableIterator<LoggedProducer> {
    return this.#byId.values()
  }

  /**
   * For records whose transaction coordinator is about to be asked about them. It is elsewhere, so the marker of that
   * transaction may be here before the records, which would then begin one that never ends.
   */
  beginVerification({ raisesEpoch = false } = {}): TransactionGuard {
    return { owner: this, endCount: this.#endCount, raisesEpoch }
  }

  refusalOfRecords(
    { producerId, producerEpoch }: TransactionalProducer,
    guard?: TransactionGuard,
  ): ErrorName | undefined {
    const known = this.#byId.get(producerId)
    if (known !== undefined && producerEpoch < known.producerEpoch) return 'INVALID_PRODUCER_EPOCH'
    if (guard === undefined) return undefined
    // The log was read again since: which ends came in between is not known.
    if (guard.owner !== this) return 'COORDINATOR_LOAD_IN_PROGRESS'
    // The epoch check above detects a marker that ends the guarded transaction by raising the epoch.
    const endCount = guard.raisesEpoch === true && known !== undefined ? (known.unraisedEndCount ?? 0) : known?.endCount
    return (endCount ?? this.#forgottenEndCount) > guard.endCount ? 'TRANSACTION_ABORTABLE' : undefined
  }

  refusalOfEnd({ producerId, producerEpoch, coordinatorEpoch, raisesEpoch }: TransactionEnd): ErrorName | undefined {
    const known = this.#byId.get(producerId)
    if (known === undefined) return undefined
    // A marker of the epoch that is open came late: it was for the transaction before.
    const isLate = raisesEpoch === true && known.isOpen && producerEpoch === known.producerEpoch
    if (producerEpoch < known.producerEpoch || isLate) return 'INVALID_PRODUCER_EPOCH'
    return coordinatorEpoch < known.coordinatorEpoch ? 'TRANSACTION_COORDINATOR_FENCED' : undefined
  }

  noteRecords({ producerId, producerEpoch }: TransactionalProducer): void {
    const {
      coordinatorEpoch = -1,
      endCount = this.#forgottenEndCount,
      unraisedEndCount,
    } = this.#byId.get(producerId) ?? {}
    this.#set({ producerId, producerEpoch, coordinatorEpoch, isOpen: true, endCount, unraisedEndCount })
  }

  noteEnd({ producerId, producerEpoch, coordinatorEpoch, raisesEpoch }: TransactionEnd): void {
    this.#endCount += 1
    const unraisedEndCount = raisesEpoch === false ? this.#endCount : this.#byId.get(producerId)?.unraisedEndCount
    this.#set({
      producerId,
      producerEpoch,
      coordinatorEpoch,
      isOpen: false,
      endCount: this.#endCount,
      unraisedEndCount,
    })
  }

  #set(producer: KnownProducer): void {
    this.#byId.delete(producer.producerId)
    this.#byId.set(producer.producerId, producer)
    if (this.#byId.size > this.#producersMax) this.#forgetSilent()
  }

  /** The log still knows them, and refuses by itself what it must. */
  #forgetSilent(): void {
    let left = Math.max(1, Math.min(PRODUCERS_FORGOTTEN, this.#producersMax / 10))
    for (const { producerId, isOpen, endCount } of this.#byId.values()) {
      if (left <= 0) return
      if (isOpen) continue
      this.#byId.delete(producerId)
      this.#forgottenEndCount = Math.max(this.#forgottenEndCount, endCount)
      left -= 1
    }
  }
}
