import { noteSituation } from '@ottla/platform'
import type { BatchView } from '@ottla/protocol/record'
import type { LogConfig } from '@ottla/storage'
import { demand, Violation } from '../violation.ts'

/** A record as it was sent. */
export interface ModelRecord {
  readonly key: string | null
  readonly value: string | null
  readonly timestampMs: number
}

/** A batch that a caller has asked a log to append. */
export interface ModelBatch {
  /** Numbers the append calls of a log in call order. Unrelated to the producer's sequence number. */
  readonly number: number
  readonly records: readonly ModelRecord[]
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional: boolean
  /** Set only for a transaction marker. */
  readonly marker?: 'ABORT' | 'COMMIT'
  readonly coordinatorEpoch?: number
  readonly leaderEpoch: number
  /** The time of the append call, by the node's clock. */
  readonly sentMs: number
  /** Whether the batch uses magic 0 or 1. */
  readonly isLegacy?: boolean
  /** With `LogAppendTime`, the earliest timestamp that the log may assign. */
  readonly stampedFromMs?: number
  /** The base offset assigned by the leader, for a follower append. */
  readonly givenOffset?: number
  /** Whether a pending append is expected to succeed; `undefined` if that is uncertain. */
  isExpected?: boolean | undefined
}

/** A batch that is known to be in the log. */
export interface KnownBatch extends ModelBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  /** The bytes that the log returned for the batch. */
  stored?: Uint8Array
}

export function isControl(batch: ModelBatch): boolean {
  return batch.marker !== undefined
}

export function lastSequenceOf(batch: ModelBatch): number {
  return batch.baseSequence < 0 ? -1 : batch.baseSequence + batch.records.length - 1
}

interface TableEntry {
  readonly offset: number
  readonly value: string | null
}

type Table = ReadonlyMap<string, TableEntry>

const NOT_STAMPED = -1
const decoder = new TextDecoder()

/**
 * The reference model of one log: which batches it contains, which it may contain, and which must survive a power loss.
 * The model sees every call, result and read, and throws a violation on any contradiction.
 */
export class LogModel {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  config: LogConfig
  /** Whether compaction was ever enabled, so that records may be missing. */
  wasCompacted = false
  /** Whether offsets may be missing because the log replicates a compacted log. */
  hasGaps = false
  /** Batches in the log, sorted by offset. */
  batches: KnownBatch[] = []
  /** Appends in flight, in call order. */
  pending: ModelBatch[] = []
  /** Appends that failed with a disk error. They may still appear after a restart. */
  doubtful: ModelBatch[] = []
  /** Batches removed by an interrupted truncation. A power loss may bring them back. */
  ghosts: ModelBatch[] = []
  /** Records below this offset must survive any crash. */
  durableEnd = 0
  /** The highest known log end offset. */
  end = 0
  logStart = 0
  /** The highest log start offset that may have been requested. */
  logStartMax = 0
  /** The lowest log start offset allowed after a restart. */
  durableStart = 0
  leaderEpoch = 0
  /** Whether retention may advance the log start offset. */
  retains = false
  /** The target offset of the truncation in progress. */
  truncatedTo: number | undefined
  /** Whether transactions may be open although none of their records remain. */
  hasForgotten = false
  /** The number of truncations so far. */
  cutCount = 0
  /**
   * Compaction must not have removed any record at or above this offset, because those records were never both below
   * the last stable offset and flushed.
   */
  cleanLimit = 0
  /** The lowest `min.compaction.lag.ms` and `delete.retention.ms` ever configured. */
  compactionLagMs = Number.POSITIVE_INFINITY
  deleteRetentionMs = Number.POSITIVE_INFINITY
  /** The lowest `retention.ms` and `retention.bytes` ever configured. */
  retentionMs = Number.POSITIVE_INFINITY
  retentionBytes = Number.POSITIVE_INFINITY
  /** Keys whose latest value was truncated, with the offset below which older values may already be compacted away. */
  readonly doubtfulKeys = new Map<string, number>()
  state: 'creating' | 'there' | 'deleting' = 'creating'
  /** Producers whose state in the log the model cannot predict. */
  readonly forgetful = new Set<number>()
  /** Producers of whom the log may know a batch that the model has never read. It must still reject their duplicates. */
  readonly withUnreadBatch = new Set<number>()
  /** The number of the first batch that was sent after the last restart. */
  firstOfLife = 0
  /** The number of the first batch that was sent after the last truncation, which also reloads the producers. */
  firstAfterCut = 0
  #nextNumber = 0
  /** Appends with an unknown outcome that recovery did not find. They may be below the log start offset. */
  readonly #unread: ModelBatch[] = []
  /** The batches that `forgetAll` dropped. They return if a restart loses a log start offset that was never durable. */
  #forgotten: KnownBatch[] = []

  constructor(identity: { topic: string; topicId: string; partition: number; config: LogConfig }) {
    this.topic = identity.topic
    this.topicId = identity.topicId
    this.partition = identity.partition
    this.config = identity.config
    this.setConfig(identity.config)
  }

  get name(): string {
    return `${this.topic}-${this.partition}`
  }

  isPredictable(producerId: number): boolean {
    return !this.forgetful.has(producerId) && !this.withUnreadBatch.has(producerId)
  }

  takeNumber(): number {
    this.#nextNumber += 1
    return this.#nextNumber
  }

  setConfig(config: LogConfig): void {
    this.config = config
    if (config.isCompacted) {
      this.wasCompacted = true
      this.compactionLagMs = Math.min(this.compactionLagMs, config.minCompactionLagMs)
      this.deleteRetentionMs = Math.min(this.deleteRetentionMs, config.deleteRetentionMs)
    }
    if (config.isDeleted) {
      this.retains = true
      this.retentionMs = Math.min(this.retentionMs, config.retentionMs)
      this.retentionBytes = Math.min(this.retentionBytes, config.retentionBytes)
    }
  }

  submit(batch: ModelBatch): void {
    this.pending.push(batch)
  }

  /** Records a successful append of the batches at `baseOffset`. */
  acknowledge(batches: readonly ModelBatch[], answer: { baseOffset: number; stampMs: number }): void {
    let baseOffset = answer.baseOffset
    for (const batch of batches) {
      baseOffset = batch.givenOffset ?? baseOffset
      const index = this.pending.indexOf(batch)
      // A read may have seen the batch before the append returned.
      if (index < 0) {
        const known = this.at(baseOffset)
        demand(known?.number === batch.number, () => {
          return `${this.name}: batch ${batch.number} was acknowledged at ${baseOffset}, which holds batch ${known?.number}`
        })
      } else {
        this.pending.splice(index, 1)
        this.#add(batch, baseOffset, answer.stampMs)
      }
      baseOffset += batch.records.length
    }
  }

  /** Records a failed append. */
  reject(batches: readonly ModelBatch[], isDoubtful: boolean): void {
    for (const batch of batches) {
      const index = this.pending.indexOf(batch)
      // The batch may be in the log if only its fsync failed.
      if (index < 0 && isDoubtful) continue
      demand(index >= 0, () => `${this.name}: batch ${batch.number} failed, and was read before that`)
      this.pending.splice(index, 1)
      if (isDoubtful) this.doubtful.push(batch)
    }
  }

  /** Returns the batch that contains the offset. */
  at(offset: number): KnownBatch | undefined {
    const index = this.indexAt(offset)
    const batch = this.batches[index]
    return batch !== undefined && batch.baseOffset <= offset ? batch : undefined
  }

  /** Returns the index of the first batch that ends at or after the offset. */
  indexAt(offset: number): number {
    let low = 0
    let high = this.batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.batches[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Records a batch that was read. It must match a known batch or a pending append. */
  note(view: BatchView): KnownBatch {
    const { baseOffset } = view
    demand(view.isCrcValid(), () => `${this.name}: wrong checksum at offset ${baseOffset}`)
    const known = this.at(baseOffset)
    const isUndone =
      known !== undefined &&
      baseOffset >= this.durableEnd &&
      !this.#isSame(known, view) &&
      this.ghosts.some((ghost) => this.#isSame(ghost, view))
    if (known !== undefined && !isUndone) {
      this.#compare(known, view)
      return known
    }
    // A truncated batch restored by a power loss replaces the batches written at its offsets since.
    if (isUndone) this.cut(baseOffset)
    const returned = this.#forgotten.find((each) => each.baseOffset === baseOffset && this.#isSame(each, view))
    if (returned !== undefined) {
      this.batches.splice(this.indexAt(baseOffset), 0, returned)
      return returned
    }
    const waiting = this.pending.some((each) => this.#isSame(each, view)) ? this.pending : this.doubtful
    const index = waiting.findIndex((each) => this.#isSame(each, view))
    const batch = waiting[index]
    if (batch === undefined) throw new Violation(`${this.name}: no producer sent the batch at offset ${baseOffset}`)
    waiting.splice(index, 1)
    return this.#add(batch, baseOffset, view.timestampType === 'append' ? view.maxTimestamp : NOT_STAMPED, view)
  }

  /** Starts recovery after the log was reopened. Pending appends will never complete. */
  beginRecovery(): void {
    this.firstOfLife = this.#nextNumber + 1
    // Restore call order: failed appends and pending appends may be interleaved.
    this.pending = [...this.pending, ...this.doubtful, ...this.ghosts].sort((left, right) => left.number - right.number)
    this.doubtful = []
  }

  /** Checks the log end offset after a restart, and drops the model's batches beyond it. */
  demandEnd(end: number, options: { mayLose: boolean; lostFrom: number }): void {
    if (this.truncatedTo !== undefined) this.durableEnd = Math.min(this.durableEnd, this.truncatedTo)
    const least = options.mayLose ? this.durableEnd : Math.min(this.end, this.truncatedTo ?? this.end)
    const reached = this.#reachedBelow(Math.min(least, options.lostFrom))
    demand(end >= reached, () => `${this.name} ends at ${end}, but must contain all offsets up to ${reached}`)
    if (this.truncatedTo !== undefined) this.ghosts = this.batches.filter(({ lastOffset }) => lastOffset >= end)
    // Records lost to a power loss were never flushed, so they cannot have caused compaction to remove older values.
    const lost = this.batches.filter(({ lastOffset }) => lastOffset >= end)
    if (this.truncatedTo !== undefined) this.#doubtKeys(lost)
    this.#doubtEnded(lost)
    this.#cut(end)
  }

  /** Ends recovery after the whole log has been read, and `logStart` has been set. */
  endRecovery(end: number, wasSettled: boolean): void {
    this.#unread.push(...this.pending)
    // The log still knows the producer of a batch that was deleted before the model could read it.
    for (const batch of this.pending) {
      if (batch.producerId >= 0 && this.#fitsBelow(batch, this.logStart)) this.withUnreadBatch.add(batch.producerId)
    }
    // An interrupted truncation may also have removed a written batch whose flush was in flight or had failed.
    if (this.truncatedTo !== undefined) this.ghosts = [...new Set([...this.ghosts, ...this.pending])]
    this.pending = []
    noteSituation(
      'power-loss-after-interrupted-truncation',
      wasSettled && this.ghosts.length > 0 && this.truncatedTo === undefined,
    )
    if (wasSettled) this.ghosts = []
    this.truncatedTo = undefined
    this.end = end
  }

  /** Whether a transactional append with an unknown outcome fits into offsets that were deleted before any read. */
  mayHaveUnreadTransactionBelow(startOffset: number): boolean {
    return [...this.pending, ...this.doubtful, ...this.#unread].some(
      (batch) => batch.isTransactional && !isControl(batch) && this.#fitsBelow(batch, startOffset),
    )
  }

  #fitsBelow(batch: ModelBatch, startOffset: number): boolean {
    const offset = (this.batches.findLast(({ number }) => number < batch.number)?.lastOffset ?? -1) + 1
    return offset < startOffset && this.at(offset) === undefined
  }

  /** Records a truncation to the offset. */
  cut(endOffset: number): void {
    const lost = this.batches.filter(({ lastOffset }) => lastOffset >= endOffset)
    this.#doubtKeys(lost)
    this.#doubtEnded(lost)
    this.#cut(endOffset)
  }

  #cut(endOffset: number): void {
    this.cutCount += 1
    this.firstAfterCut = this.#nextNumber + 1
    const kept = this.batches.findIndex((batch) => batch.lastOffset >= endOffset)
    // Compaction keeps each producer's last batch. If that batch is truncated, the previous one may already be gone.
    if (this.wasCompacted && kept >= 0) for (const { producerId } of this.batches) this.forgetful.add(producerId)
    if (kept >= 0) this.batches.length = kept
    this.#forgotten = this.#forgotten.filter(({ lastOffset }) => lastOffset < endOffset)
    this.end = Math.min(this.end, endOffset)
    this.durableEnd = Math.min(this.durableEnd, endOffset)
  }

  /** Records that the log was emptied and now starts at the offset. */
  beginAnew(offset: number): void {
    this.cut(0)
    this.end = offset
    this.logStart = offset
    this.logStartMax = Math.max(this.logStartMax, offset)
    this.durableStart = 0
  }

  /** Forgets all batches and marks their producers' state as unknown. */
  forgetAll(): void {
    for (const { producerId } of this.batches) if (producerId >= 0) this.forgetful.add(producerId)
    this.#forgotten.push(...this.batches)
    this.batches = []
    this.hasForgotten = true
  }

  synced(endOffset: number): void {
    this.durableEnd = Math.max(this.durableEnd, endOffset)
  }

  /**
   * Raises the offset below which compaction may remove records. It is limited by both the last stable offset and the
   * recovery point.
   */
  noteCleanable({ lastStableOffset, recoveryPoint }: { lastStableOffset: number; recoveryPoint: number }): void {
    this.cleanLimit = Math.max(this.cleanLimit, Math.min(lastStableOffset, recoveryPoint))
  }

  /** Checks that a consumer ends with the right value for each key. A tombstone equals a missing record. */
  demandTable(what: string, wanted: Table, found: Table): void {
    for (const key of new Set([...wanted.keys(), ...found.keys()])) {
      const [right, left] = [wanted.get(key), found.get(key)]
      if ((right?.offset ?? -1) <= (this.doubtfulKeys.get(key) ?? -1)) continue
      demand((right?.value ?? null) === (left?.value ?? null), () => {
        const shown = (each: TableEntry | undefined) => each && `${each.value?.slice(0, 20)} (offset ${each.offset})`
        return `${this.name}: ${key} is ${shown(left)} ${what}, but should be ${shown(right)}`
      })
    }
  }

  /** Yields the batches from the log start offset on. */
  *present(): IterableIterator<KnownBatch> {
    for (let index = this.indexAt(this.logStart); index < this.batches.length; index += 1) yield this.batches[index]!
  }

  /**
   * Marks the keys of transactions whose markers were lost as uncertain, because compaction may already have removed
   * their aborted records. That is safe in a real cluster, where the coordinator writes the markers again.
   */
  #doubtEnded(lost: readonly KnownBatch[]): void {
    const ended = new Set(lost.filter(isControl).map(({ producerId }) => producerId))
    if (!this.wasCompacted || ended.size === 0) return
    this.#doubtKeys(this.batches.filter(({ isTransactional, producerId }) => isTransactional && ended.has(producerId)))
    this.hasForgotten = true
  }

  #doubtKeys(lost: readonly KnownBatch[]): void {
    if (!this.wasCompacted) return
    for (const { records, lastOffset } of lost) {
      for (const { key } of records) {
        if (key !== null) this.doubtfulKeys.set(key, Math.max(lastOffset, this.doubtfulKeys.get(key) ?? -1))
      }
    }
  }

  /** Returns the lowest acceptable log end offset. A log with gaps ends after its last batch. */
  #reachedBelow(offset: number): number {
    if (!this.wasCompacted && !this.hasGaps) return offset
    // After a truncation, the expected last batch may already have been removed by compaction.
    if (this.wasCompacted && this.cutCount > 0) return 0
    return (this.batches.findLast(({ lastOffset }) => lastOffset < offset)?.lastOffset ?? -1) + 1
  }

  #add(batch: ModelBatch, baseOffset: number, stampMs: number, view?: BatchView): KnownBatch {
    const lastOffset = baseOffset + batch.records.length - 1
    // An append that waits for an fsync may complete after later appends.
    const index = this.indexAt(baseOffset)
    const other = this.batches[index]
    demand(other === undefined || other.baseOffset > lastOffset, () => {
      return `${this.name}: batch ${batch.number} at ${baseOffset} overlaps batch ${other!.number} at ${other!.baseOffset}`
    })
    const records =
      batch.stampedFromMs === undefined
        ? batch.records
        : batch.records.map((record) => ({ ...record, timestampMs: stampMs }))
    const known: KnownBatch = {
      ...batch,
      records,
      baseOffset,
      lastOffset,
      ...(view === undefined ? {} : { stored: view.batchBytes.slice() }),
    }
    this.batches.splice(index, 0, known)
    this.end = Math.max(this.end, lastOffset + 1)
    this.leaderEpoch = Math.max(this.leaderEpoch, batch.leaderEpoch)
    return known
  }

  #compare(known: KnownBatch, view: BatchView): void {
    demand(known.baseOffset === view.baseOffset, () => {
      return `${this.name}: a batch begins at ${view.baseOffset}, inside the batch at ${known.baseOffset}`
    })
    const { stored } = known
    if (stored !== undefined && Buffer.compare(stored, view.batchBytes) === 0) return
    const mayDiffer = stored === undefined || this.wasCompacted
    demand(mayDiffer && this.#isSame(known, view), () => {
      return `${this.name}: the batch at ${known.baseOffset} differs from the batch that was sent: ${difference(known, view)}`
    })
    known.stored = view.batchBytes.slice()
  }

  #isSame(batch: ModelBatch | KnownBatch, view: BatchView): boolean {
    if (view.isControl !== isControl(batch) || view.producerId !== batch.producerId) return false
    if (view.partitionLeaderEpoch !== batch.leaderEpoch || view.isTransactional !== batch.isTransactional) return false
    if (batch.producerId >= 0 && view.producerEpoch !== batch.producerEpoch) return false
    if (batch.producerId >= 0 && !isControl(batch) && view.baseSequence !== batch.baseSequence) return false
    if (view.lastOffsetDelta !== batch.records.length - 1) return false
    if (batch.givenOffset !== undefined && view.baseOffset !== batch.givenOffset) return false
    const isStamped = batch.stampedFromMs !== undefined
    if (isStamped !== (view.timestampType === 'append')) return false
    if (isStamped && view.maxTimestamp < batch.stampedFromMs!) return false
    let count = 0
    for (const record of view.decodedRecordsSync(10_000_000)) {
      const sent = batch.records[record.offset - view.baseOffset]
      if (sent === undefined) return false
      count += 1
      const isKnown = 'baseOffset' in batch
      if ((!isStamped || isKnown) && record.timestamp !== sent.timestampMs) return false
      // The last byte of a marker's key is its type.
      const isOtherMarker = isControl(batch) && record.key?.at(-1) !== (batch.marker === 'COMMIT' ? 1 : 0)
      noteSituation('markers-differ-only-in-type', isOtherMarker)
      if (isOtherMarker) return false
      if (isControl(batch)) continue
      if (textOf(record.key) !== sent.key || textOf(record.value) !== sent.value) return false
    }
    return count === batch.records.length || this.wasCompacted
  }
}

function difference(known: KnownBatch, view: BatchView): string {
  const records = [...view.decodedRecordsSync(10_000_000)].map(({ offset, timestamp, key, value }) => {
    return [offset, timestamp, textOf(key), textOf(value)?.slice(0, 20)]
  })
  const { producerId, producerEpoch, baseSequence, isTransactional, partitionLeaderEpoch } = view
  const found = { producerId, producerEpoch, baseSequence, isTransactional, leaderEpoch: partitionLeaderEpoch, records }
  const { stored: _, ...sent } = known
  return `${JSON.stringify(found)} instead of ${JSON.stringify(sent)}`
}

export function textOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : decoder.decode(bytes)
}
