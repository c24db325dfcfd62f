import type { ErrorName } from '@ottla/protocol'
import { sequenceAfter } from '@ottla/protocol/record'
import { IN_OPEN_TRANSACTION, VerificationGuards, type VerifiedProducer } from './verification-guards.ts'

/**
 * The state of one producer in a log, used to detect duplicates and sequence gaps (KIP-98).
 *
 * Batches are checked and added when they receive their offsets, before they are written. Entries are immutable, and
 * `add` returns the previous entry. After a failed write, the caller restores those entries, newest first.
 */
export interface ProducerEntry {
  readonly producerId: number
  readonly producerEpoch: number
  /** The coordinator epoch of the last transaction marker, or -1 if there was none. */
  readonly coordinatorEpoch: number
  /** The timestamp of the last batch, from which expiration is measured. */
  readonly lastTimestamp: number
  /** The first offset of the open transaction, or -1 if there is none. */
  readonly currentTxnFirstOffset: number
  /** Up to five most recent batches, oldest first. Empty if the producer has only markers in this epoch. */
  readonly batches: readonly ProducerBatch[]
}

export interface ProducerBatch {
  readonly lastSequence: number
  readonly lastOffset: number
  readonly offsetDelta: number
  readonly timestamp: number
}

/** The batch header fields that the producer state needs. */
export interface SequencedBatch {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly lastSequence: number
  readonly lastOffset: number
  readonly lastOffsetDelta: number
  readonly maxTimestamp: number
  readonly isTransactional: boolean
}

export type ProducerVerdict =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'duplicate'; readonly batch: ProducerBatch }
  | { readonly kind: 'rejected'; readonly errorName: ErrorName; readonly detail: string }

/** The fields of a transaction marker that the producer state needs. */
export interface TransactionMarker {
  readonly producerId: number
  readonly producerEpoch: number
  readonly maxTimestamp: number
  /** Offset of the marker. */
  readonly lastOffset: number
  readonly coordinatorEpoch: number
}

/** A completed transaction whose marker is not yet below the high watermark. */
interface EndedTransaction {
  readonly firstOffset: number
  readonly lastOffset: number
}

const EPOCH_MAX = 32_767
const BATCHES_KEPT = 5
/**
 * The maximum number of producers per log. Beyond it, the longest-idle producers are evicted as if they had expired.
 */
const PRODUCERS_MAX = 100_000
/** How many producers are evicted at once, so that the scan does not run for every new producer. */
const PRODUCERS_FORGOTTEN = PRODUCERS_MAX / 10
const NO_BATCHES: readonly ProducerBatch[] = Object.freeze([])
const ACCEPTED: ProducerVerdict = Object.freeze({ kind: 'accepted' })

export class ProducerState {
  readonly #producersMax: number
  #producers = new Map<number, ProducerEntry>()
  /** The producer ID of each open transaction by first offset, oldest first. */
  #open = new Map<number, number>()
  #newestOpen = -1
  /** The completed transactions that are not yet replicated, in marker order. */
  #ended: EndedTransaction[] = []
  /** The lowest first offset in `#ended`, so that ending a transaction needs no pass over that list. */
  #firstEndedOffset = Number.POSITIVE_INFINITY
  #highWatermark = 0
  #firstUnstableOffset = Number.POSITIVE_INFINITY
  #guards = new VerificationGuards()
  /** The time of the last write of each producer whose records have old timestamps. It outlasts a truncation. */
  #lateWrites: Map<number, number> | undefined

  constructor(producersMax = PRODUCERS_MAX) {
    this.#producersMax = producersMax
  }

  get size(): number {
    return this.#producers.size
  }

  /**
   * The first offset of the oldest transaction that is open or whose marker is not yet below the high watermark, and so
   * could still be lost. It is infinity if there is none.
   */
  get firstUnstableOffset(): number {
    return this.#firstUnstableOffset
  }

  /** The first offset of the oldest open transaction, or infinity if there is none. */
  get firstOpenOffset(): number {
    for (const firstOffset of this.#open.keys()) return firstOffset
    return Number.POSITIVE_INFINITY
  }

  get(producerId: number): ProducerEntry | undefined {
    return this.#producers.get(producerId)
  }

  entries(): IterableIterator<ProducerEntry> {
    return this.#producers.values()
  }

  /**
   * Starts verifying a batch with its transaction coordinator. Returns the guard to pass to `check`, or
   * `IN_OPEN_TRANSACTION` if no verification is needed.
   */
  beginVerification(producer: VerifiedProducer, nowMs: number): number {
    const isOpen = this.hasOpenTransaction(producer.producerId, producer.producerEpoch)
    return isOpen ? IN_OPEN_TRANSACTION : this.#guards.begin(producer, nowMs)
  }

  /**
   * Checks a batch's producer epoch and sequence numbers; its offsets are ignored. With a `guard`, a transactional
   * batch is accepted only if its transaction is open or the guard is still valid. With `startsAtZero`, an unknown
   * producer cannot have written here before, so its batch must be its first.
   */
  check(batch: SequencedBatch, guard?: number, startsAtZero = false): ProducerVerdict {
    const verdict = this.#checkSequence(batch, startsAtZero)
    // Report a sequence error first, because the producer can fix it by retrying, unlike an ended transaction.
    if (guard === undefined || verdict.kind !== 'accepted' || !batch.isTransactional) return verdict
    const { producerId, producerEpoch } = batch
    if (this.hasOpenTransaction(producerId, producerEpoch)) return verdict
    return this.#guards.holds(producerId, guard) ? verdict : unverified(producerId)
  }

  #checkSequence(batch: SequencedBatch, startsAtZero: boolean): ProducerVerdict {
    const entry = this.#producers.get(batch.producerId)
    if (entry === undefined) return this.#checkBeginning(batch, startsAtZero)
    const { producerId, producerEpoch, baseSequence } = batch
    if (producerEpoch < entry.producerEpoch) return staleEpoch(batch, entry)
    if (producerEpoch > entry.producerEpoch) {
      if (baseSequence === 0 || entry.producerEpoch < 0) return checkTransaction(batch, entry)
      return outOfOrder(`producer ${producerId} begins epoch ${producerEpoch} at sequence ${baseSequence}`)
    }
    for (const known of entry.batches) {
      if (known.lastSequence !== batch.lastSequence) continue
      if (sequenceAfter(baseSequence, known.offsetDelta) === known.lastSequence)
        return { kind: 'duplicate', batch: known }
    }
    const lastSequence = entry.batches.at(-1)?.lastSequence ?? -1
    if (baseSequence === sequenceAfter(lastSequence, 1)) return checkTransaction(batch, entry)
    return outOfOrder(`producer ${producerId}: sequence ${baseSequence} came after ${lastSequence}`)
  }

  /** An unknown producer may usually start at any sequence, because its earlier batches may have been deleted. */
  #checkBeginning({ producerId, baseSequence }: SequencedBatch, startsAtZero: boolean): ProducerVerdict {
    const lowestSequence = startsAtZero ? 0 : this.#guards.lowestSequenceOf(producerId)
    if (lowestSequence === undefined || baseSequence <= lowestSequence) return ACCEPTED
    return outOfOrder(
      `producer ${producerId} begins at sequence ${baseSequence}, but sequence ${lowestSequence} is missing`,
    )
  }

  /**
   * Checks only the epoch and transaction state, for a coordinator's batches, which have no meaningful sequence
   * numbers.
   */
  checkEpoch(batch: SequencedBatch): ProducerVerdict {
    const entry = this.#producers.get(batch.producerId)
    if (entry === undefined) return ACCEPTED
    return batch.producerEpoch < entry.producerEpoch ? staleEpoch(batch, entry) : checkTransaction(batch, entry)
  }

  /**
   * Checks a transaction marker, rejecting a stale coordinator epoch or producer epoch. With `raisesEpoch` (KIP-890),
   * the marker must bump the epoch of an open transaction; with the same epoch, it was meant for an earlier
   * transaction.
   */
  checkMarker(
    marker: Pick<TransactionMarker, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>,
    raisesEpoch: boolean,
  ): ProducerVerdict {
    const entry = this.#producers.get(marker.producerId)
    if (entry === undefined) return ACCEPTED
    const { producerEpoch, coordinatorEpoch, currentTxnFirstOffset } = entry
    if (marker.producerEpoch < producerEpoch) return staleEpoch(marker, entry)
    // The highest epoch cannot be bumped, so a transaction in it ends with the same epoch.
    const mustBump = raisesEpoch && producerEpoch < EPOCH_MAX
    if (mustBump && marker.producerEpoch === producerEpoch && currentTxnFirstOffset >= 0) {
      return staleEpoch(marker, entry)
    }
    if (marker.coordinatorEpoch >= coordinatorEpoch) return ACCEPTED
    const detail = `the marker for producer ${marker.producerId} has coordinator epoch ${marker.coordinatorEpoch}, but the current one is ${coordinatorEpoch}`
    return { kind: 'rejected', errorName: 'TRANSACTION_COORDINATOR_FENCED', detail }
  }

  /**
   * Invalidates the producer's verification guard after a marker that does not bump the producer epoch. A client that
   * mixes transaction versions 1 and 2 can cause such a marker. If the guard stayed valid, a late batch of that client
   * could open a transaction that never ends.
   */
  noteUnraisedMarker(producerId: number, producerEpoch: number): void {
    this.#guards.noteBatch(producerId, producerEpoch)
  }

  /** Whether the producer has an open transaction in exactly this epoch. */
  hasOpenTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId)
    return entry !== undefined && entry.currentTxnFirstOffset >= 0 && entry.producerEpoch === producerEpoch
  }

  /** Records a batch that has its offsets. Returns the previous entry, for `restore`. */
  add(batch: SequencedBatch): ProducerEntry | undefined {
    // Read each field once, because a `BatchView` decodes it on every access.
    const { producerId, producerEpoch, lastOffset, lastOffsetDelta: offsetDelta, maxTimestamp: timestamp } = batch
    const previous = this.#producers.get(producerId)
    const added: ProducerBatch = { lastSequence: batch.lastSequence, lastOffset, offsetDelta, timestamp }
    const openOffset = previous?.currentTxnFirstOffset ?? -1
    if (this.#guards.size > 0) this.#guards.noteBatch(producerId, producerEpoch)
    const entry: ProducerEntry = {
      producerId,
      producerEpoch,
      coordinatorEpoch: previous?.coordinatorEpoch ?? -1,
      lastTimestamp: timestamp,
      currentTxnFirstOffset: openOffset < 0 && batch.isTransactional ? lastOffset - offsetDelta : openOffset,
      batches: previous?.producerEpoch === producerEpoch ? withBatch(previous.batches, added) : [added],
    }
    this.#set(entry, previous)
    return previous
  }

  /** Records a transaction marker, which ends the open transaction. Returns the previous entry, for `restore`. */
  addMarker(marker: TransactionMarker): ProducerEntry | undefined {
    this.#guards.noteMarker(marker.producerId, marker.producerEpoch)
    const previous = this.#producers.get(marker.producerId)
    // Mark the transaction as unreplicated before closing it, so that the first unstable offset does not move in
    // between.
    if (previous !== undefined && previous.currentTxnFirstOffset >= 0 && marker.lastOffset >= this.#highWatermark) {
      this.#ended.push({ firstOffset: previous.currentTxnFirstOffset, lastOffset: marker.lastOffset })
      this.#firstEndedOffset = Math.min(this.#firstEndedOffset, previous.currentTxnFirstOffset)
    }
    const entry: ProducerEntry = {
      producerId: marker.producerId,
      producerEpoch: marker.producerEpoch,
      coordinatorEpoch: marker.coordinatorEpoch,
      lastTimestamp: marker.maxTimestamp,
      currentTxnFirstOffset: -1,
      batches: previous?.producerEpoch === marker.producerEpoch ? previous.batches : NO_BATCHES,
    }
    this.#set(entry, previous)
    return previous
  }

  /** Restores the entry that `add` or `addMarker` replaced. */
  restore(producerId: number, previous: ProducerEntry | undefined): void {
    const first = this.#producers.get(producerId)
    if (previous !== undefined) this.#set(previous)
    // The producer's first batch is rolled back, but keep an entry to remember that it starts at sequence 0. Otherwise
    // the producer would count as unknown, and its second batch, which may be in flight, would be accepted at any
    // sequence. The retry of the first batch would then be out of order.
    else if (first !== undefined && beginsAtZero(first)) {
      this.#set({ ...first, currentTxnFirstOffset: -1, batches: NO_BATCHES })
    } else if (first !== undefined) {
      this.#producers.delete(producerId)
      this.#close(first.currentTxnFirstOffset)
    }
  }

  /** Loads the entries of a producer snapshot. */
  load(entries: readonly ProducerEntry[]): void {
    const sorted = [...entries].sort((left, right) => left.currentTxnFirstOffset - right.currentTxnFirstOffset)
    for (const entry of sorted) this.#set(entry)
  }

  /**
   * Completes the transactions whose markers are now below the high watermark, which can advance the last stable
   * offset.
   */
  advanceHighWatermark(highWatermark: number): void {
    this.#highWatermark = highWatermark
    if (this.#ended.length === 0) return
    const left = this.#ended.findIndex(({ lastOffset }) => lastOffset >= highWatermark)
    if (left === 0) return
    this.#setEnded(left === -1 ? [] : this.#ended.slice(left))
    this.#updateFirstUnstable()
  }

  clear(): void {
    this.#setEnded([])
    this.forgetProducers()
  }

  /** Forgets all producers. A transaction whose marker is not replicated yet still holds the last stable offset. */
  forgetProducers(): void {
    this.#producers.clear()
    this.#open.clear()
    this.#newestOpen = -1
    this.#guards.clear()
    this.#updateFirstUnstable()
  }

  /** Takes over the state of `other`, which must not be used afterwards. */
  takeOver(other: ProducerState): void {
    this.#producers = other.#producers
    this.#open = other.#open
    this.#newestOpen = other.#newestOpen
    this.#setEnded(other.#ended)
    this.#highWatermark = other.#highWatermark
    this.#firstUnstableOffset = other.#firstUnstableOffset
    this.#guards = other.#guards
    this.#lateWrites = other.#lateWrites
  }

  /** Notes a write for which `isLateWrite` holds. */
  noteLateWrite(producerId: number, writtenMs: number): void {
    this.#lateWrites ??= new Map()
    this.#lateWrites.set(producerId, writtenMs)
  }

  /** Removes producers that have been idle for `expirationMs` and have no open transaction. */
  removeExpired(nowMs: number, expirationMs: number): void {
    this.#guards.removeExpired(nowMs, expirationMs)
    for (const entry of this.#producers.values()) {
      if (entry.currentTxnFirstOffset >= 0 || nowMs - this.#idleSinceMs(entry) < expirationMs) continue
      this.#producers.delete(entry.producerId)
    }
    for (const [producerId, writtenMs] of this.#lateWrites ?? []) {
      if (nowMs - writtenMs >= expirationMs) this.#lateWrites?.delete(producerId)
    }
  }

  #idleSinceMs({ producerId, lastTimestamp }: ProducerEntry): number {
    return Math.max(lastTimestamp, this.#lateWrites?.get(producerId) ?? lastTimestamp)
  }

  #set(entry: ProducerEntry, replaced = this.#producers.get(entry.producerId)): void {
    const { producerId, currentTxnFirstOffset } = entry
    this.#producers.set(producerId, entry)
    const openedBefore = replaced?.currentTxnFirstOffset ?? -1
    if (currentTxnFirstOffset !== openedBefore) {
      if (openedBefore >= 0) this.#close(openedBefore)
      if (currentTxnFirstOffset >= 0) this.#begin(currentTxnFirstOffset, producerId)
    }
    if (replaced === undefined && this.#producers.size > this.#producersMax) this.#evictIdle()
  }

  #begin(firstOffset: number, producerId: number): void {
    if (firstOffset > this.#newestOpen) {
      this.#open.set(firstOffset, producerId)
      this.#newestOpen = firstOffset
    } else {
      // A rolled-back marker reopens an older transaction, so restore the offset order.
      this.#setEnded(this.#ended.filter((ended) => ended.firstOffset !== firstOffset))
      this.#open = new Map([...this.#open, [firstOffset, producerId] as const].sort(([left], [right]) => left - right))
    }
    this.#firstUnstableOffset = Math.min(this.#firstUnstableOffset, firstOffset)
  }

  #close(firstOffset: number): void {
    if (this.#open.delete(firstOffset)) this.#updateFirstUnstable()
  }

  #updateFirstUnstable(): void {
    this.#firstUnstableOffset = Math.min(this.firstOpenOffset, this.#firstEndedOffset)
  }

  #setEnded(ended: EndedTransaction[]): void {
    this.#ended = ended
    this.#firstEndedOffset = ended.reduce((first, each) => Math.min(first, each.firstOffset), Number.POSITIVE_INFINITY)
  }

  #evictIdle(): void {
    const times: number[] = []
    for (const entry of this.#producers.values())
      if (entry.currentTxnFirstOffset < 0) times.push(this.#idleSinceMs(entry))
    times.sort((left, right) => left - right)
    let left = Math.max(1, Math.min(times.length, PRODUCERS_FORGOTTEN, this.#producersMax / 10))
    const latest = times[left - 1] ?? Number.NEGATIVE_INFINITY
    for (const entry of this.#producers.values()) {
      if (left <= 0) return
      if (entry.currentTxnFirstOffset >= 0 || this.#idleSinceMs(entry) > latest) continue
      this.#lateWrites?.delete(entry.producerId)
      this.#producers.delete(entry.producerId)
      left -= 1
    }
  }
}

/** Whether a batch's timestamp is so old that its producer could expire while it still retries the batch. */
export function isLateWrite(timestampMs: number, writtenMs: number, expirationMs: number): boolean {
  return writtenMs - timestampMs > expirationMs / 2
}

/**
 * Adds a batch to a producer's list of its last five batches. The code is unrolled because copying and then growing an
 * array allocates twice, and this runs for every batch.
 */
function withBatch(batches: readonly ProducerBatch[], added: ProducerBatch): ProducerBatch[] {
  const count = batches.length
  if (count >= BATCHES_KEPT - 1) {
    const from = count - BATCHES_KEPT + 1
    return [batches[from]!, batches[from + 1]!, batches[from + 2]!, batches[from + 3]!, added]
  }
  return [...batches, added]
}

function beginsAtZero({ batches }: ProducerEntry): boolean {
  const first = batches[0]
  return first !== undefined && first.lastSequence === first.offsetDelta
}

/**
 * Rejects a non-transactional batch while the producer has an open transaction, because it would be read as part of
 * that transaction.
 */
function checkTransaction(batch: SequencedBatch, entry: ProducerEntry): ProducerVerdict {
  if (entry.currentTxnFirstOffset < 0 || batch.isTransactional) return ACCEPTED
  const detail = `producer ${batch.producerId} has had a transaction open since offset ${entry.currentTxnFirstOffset}, but this batch is not transactional`
  return { kind: 'rejected', errorName: 'INVALID_TXN_STATE', detail }
}

function staleEpoch(
  { producerId, producerEpoch }: Pick<SequencedBatch, 'producerId' | 'producerEpoch'>,
  entry: ProducerEntry,
): ProducerVerdict {
  const detail = `producer ${producerId} has epoch ${entry.producerEpoch}, but the batch has epoch ${producerEpoch}`
  return { kind: 'rejected', errorName: 'INVALID_PRODUCER_EPOCH', detail }
}

/** Tells the producer to abort the transaction that it believes is open (KIP-1050). */
function unverified(producerId: number): ProducerVerdict {
  const detail = `the transaction of producer ${producerId} has ended, or was not verified`
  return { kind: 'rejected', errorName: 'TRANSACTION_ABORTABLE', detail }
}

function outOfOrder(detail: string): ProducerVerdict {
  return { kind: 'rejected', errorName: 'OUT_OF_ORDER_SEQUENCE_NUMBER', detail }
}
