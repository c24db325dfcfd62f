import { assert, type Clock, type Disk, type DiskFile, inTurns, type Logger, type Random } from '@ottla/platform'
import { BATCH_HEADER_BYTES, type BatchView, batchSizeAt } from '@ottla/protocol/record'
import type { LogConfig } from '../config.ts'
import { StorageError } from '../errors.ts'
import { writeUnsynced } from '../files/atomic-file.ts'
import { type ScanOptions, type ScanResult, scanBatches } from '../files/batch-scan.ts'
import type { SegmentFileKind } from '../files/disk-layout.ts'
import { LazyFile, type OpenFiles } from '../files/open-files.ts'
import { IndexFiles } from '../indexes/index-files.ts'
import type { IndexHolder, LoadedIndexes } from '../indexes/loaded-indexes.ts'
import { checkEntry, hasLaterTimestamp, isEmptyTimeEntry, type MaxTimestamp } from '../indexes/time-entry.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { findDamage } from './segment-check.ts'
import { SegmentIndexes } from './segment-indexes.ts'
import { SegmentMaxTimestamp } from './segment-max-timestamp.ts'
import { SegmentTransactions } from './segment-transactions.ts'

export const OFFSET_SPAN_MAX = 0x7fffffff
/**
 * The largest segment for which an empty offset index is accepted. For a larger segment the index is rebuilt, because
 * every read would otherwise scan from the start. A segment that is a single batch is exempt.
 */
const UNINDEXED_BYTES_MAX = 1024 * 1024
const WRONG_TIME_ENTRY = 'index has a timestamp that its batch does not have; rebuilt'

/** Picks how much earlier than `segment.ms` a new segment will roll. */
export function randomJitterMs(random: Random, { segmentMs, segmentJitterMs }: LogConfig): number {
  return segmentJitterMs === 0 ? 0 : Math.floor(random.float() * Math.min(segmentMs, segmentJitterMs))
}

export interface SegmentOptions {
  readonly disk: Disk
  readonly files: OpenFiles
  readonly loadedIndexes: LoadedIndexes
  readonly folder: string
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly createdMs: number
  readonly indexIntervalBytes: number
  /** How much earlier than `segment.ms` this segment rolls. */
  readonly jitterMs: number
  /** Receives warnings about missing or corrupt indexes. */
  readonly logger?: Logger
  /** Whether a `.txnindex` file exists. Only a segment with an aborted transaction has one. */
  readonly hasTransactionIndex?: boolean
  /** The CRC-32C that the `.txnindex` file must have, if it is known. */
  readonly transactionsChecksum?: number | undefined
}

export interface Rebuilt extends ScanResult {
  readonly nextOffset: number
  /** Set if the last batch follows a gap: its position, and the offsets that it would have without the gap. */
  readonly afterGap: { readonly position: number; readonly baseOffset: number; readonly nextOffset: number } | undefined
  readonly isOutOfOrder: boolean
}

export type { MaxTimestamp } from '../indexes/time-entry.ts'

/**
 * One `.log` file with its indexes (docs/formats/segment.md).
 *
 * An append has two steps, because several can be in flight. `plan` assigns a batch its position and index entries, and
 * `commit` records that the bytes up to a position are written. Readers see only committed bytes. After a failed write,
 * `revert` discards the uncommitted plans.
 *
 * The active segment keeps its indexes in memory, and they are written after it rolls. The indexes of other segments
 * are loaded on demand and can be evicted.
 */
export class Segment implements IndexHolder {
  readonly baseOffset: number
  readonly log: LazyFile
  readonly createdMs: number
  readonly jitterMs: number
  /** `index.interval.bytes` at the time the segment was created or opened. */
  readonly indexIntervalBytes: number
  /** The size of the batches whose writes have completed. */
  sizeBytes: number
  /** The size including batches that are queued for writing. */
  plannedBytes: number
  /** Whether the file exists. It is false while the roll that creates it is queued. */
  isCreated = true
  /** Whether the file has changed since the last fsync. */
  isDirty = false
  /**
   * The file position from which all batches can be sent to any consumer unchanged. Earlier batches may use linked lz4
   * blocks, which the Java client cannot read (see `withoutLinkedBlocks`).
   */
  sendableFrom: number

  readonly #disk: Disk
  readonly #clock: Clock
  readonly #files: IndexFiles
  readonly #indexes: SegmentIndexes
  readonly #transactions: SegmentTransactions
  readonly #loadedIndexes: LoadedIndexes
  readonly #logger: Logger | undefined
  readonly #max: SegmentMaxTimestamp
  #loading: Promise<void> | undefined
  #remaking: Promise<boolean> | undefined
  #writing: Promise<void> | undefined
  #syncing: Promise<void> | undefined
  /** Whether the segment takes appends, so that its indexes must stay in memory even if the files are up to date. */
  #isActive = false
  #isDetached = false
  /** Whether the file still has unused preallocated space. */
  #isPreallocated = false
  /** Whether the segment was removed from the log. Its file names may now belong to another segment. */
  #isGone = false
  #firstTimestampMs: number | undefined
  #firstWriteMs: number | undefined

  constructor(options: SegmentOptions) {
    this.baseOffset = options.baseOffset
    this.sizeBytes = options.sizeBytes
    this.plannedBytes = options.sizeBytes
    this.sendableFrom = options.sizeBytes
    this.createdMs = options.createdMs
    this.jitterMs = options.jitterMs
    this.indexIntervalBytes = options.indexIntervalBytes
    this.#disk = options.disk
    this.#clock = options.files.clock
    this.#loadedIndexes = options.loadedIndexes
    this.#logger = options.logger
    const files = new IndexFiles(options.disk, options.folder, options.baseOffset)
    this.#files = files
    this.#indexes = new SegmentIndexes(files, options.indexIntervalBytes, options.logger)
    this.#transactions = new SegmentTransactions(files, this.#clock, options.hasTransactionIndex ?? false, () =>
      this.#touch(),
    )
    this.#transactions.checksum = options.transactionsChecksum
    this.#max = new SegmentMaxTimestamp({
      segment: this,
      files,
      areIndexesLoaded: () => this.#indexes.isLoaded,
      loading: () => this.#loading,
      isReplaced: () => this.#isDetached || this.#isGone,
      remake: () => this.#rebuildOnce('timeindex', WRONG_TIME_ENTRY),
    })
    this.log = new LazyFile(options.files, files.path('log'), 'read-write')
  }

  // ---- append ----

  /** Initializes empty indexes for a segment without batches. */
  startEmpty(): void {
    this.#indexes.startEmpty()
    this.#firstTimestampMs = undefined
    this.#max.setVerified(this.plannedMax)
  }

  /** The maximum timestamp including queued batches. Pass it to `commit` once they are written. */
  get plannedMax(): MaxTimestamp {
    const max = this.#indexes.plannedMax
    assert(max !== undefined, 'a segment that is written to knows its largest timestamp')
    return max
  }

  /**
   * When the first batch was written, by this machine's clock. No file has that time, so for a segment from an earlier
   * start it is that of the last write, or the first batch's timestamp if that is known and earlier.
   */
  get firstWriteMs(): number {
    return this.#firstWriteMs ?? Math.min(this.createdMs, this.#firstTimestampMs ?? this.createdMs)
  }

  /** Whether the log must roll before appending this batch. */
  isFullFor(batchBytes: number, lastOffset: number, maxTimestampMs: number, nowMs: number, config: LogConfig): boolean {
    if (lastOffset - this.baseOffset > OFFSET_SPAN_MAX) return true
    if (this.plannedBytes === 0) return false
    if (this.plannedBytes + batchBytes > config.segmentSizeBytes) return true
    const first = this.#firstTimestampMs
    const ageMs = first === undefined ? nowMs - this.createdMs : maxTimestampMs - first
    return ageMs > config.segmentMs - this.jitterMs || this.#indexes.areFull(config.indexSizeBytesMax)
  }

  /** Assigns the next position and any index entries to a batch. */
  plan(view: BatchView): void {
    const position = this.plannedBytes
    if (position === 0 && view.maxTimestamp >= 0) this.#firstTimestampMs = view.maxTimestamp
    this.#indexes.plan(view, position)
    this.plannedBytes = position + view.sizeBytes
    if (position >= this.sendableFrom && (view.magic !== 2 || view.hasLinkedBlocks))
      this.sendableFrom = this.plannedBytes
  }

  /** Adds the transaction index entry for an abort marker that is queued for writing. The index must be loaded. */
  planAborted(aborted: AbortedTransaction): void {
    this.#transactions.append(aborted)
  }

  /** Records that the file is written up to `sizeBytes`. `max` is the value of `plannedMax` at that position. */
  commit(sizeBytes: number, max: MaxTimestamp): void {
    if (this.sizeBytes === 0) this.#firstWriteMs = this.#clock.now()
    this.sizeBytes = sizeBytes
    this.isDirty = true
    this.#indexes.areWritten = false
    this.#max.committed = max
  }

  /**
   * Discards the batches that were given a position by `plan` but were not written. `endOffset` is the offset after the
   * written batches.
   */
  revert(endOffset: number): void {
    this.plannedBytes = this.sizeBytes
    if (this.sizeBytes === 0) this.#firstTimestampMs = undefined
    this.#indexes.plannedMax = this.#max.committed
    this.#indexes.revert(this.sizeBytes, endOffset)
    this.#transactions.truncate(endOffset)
  }

  // ---- lookup ----

  /** Returns the position of a batch at or before the one that contains `offset`. The indexes must be loaded. */
  positionFor(offset: number): number {
    return this.#indexes.positionFor(offset)
  }

  /** Returns the last batch boundary at or before `position` that is known without I/O, or 0. */
  batchBoundaryUpTo(position: number): number {
    return this.#indexes.positionUpTo(position)
  }

  /**
   * Returns an offset before which all records in this segment are older than the timestamp. The indexes must be
   * loaded.
   */
  offsetBefore(timestampHigh: number, timestampLow: number): number {
    return this.#indexes.offsetBefore(timestampHigh, timestampLow)
  }

  /**
   * Returns the first indexed offset at or after `offset`, or undefined if there is none. It bounds the search for
   * aborted transactions. The indexes must be loaded.
   */
  indexedOffsetFrom(offset: number): number | undefined {
    return this.#indexes.indexedOffsetFrom(offset)
  }

  /** Whether the segment has any aborted transaction, including one that is not written yet. */
  get hasTransactions(): boolean {
    return this.#transactions.hasAny
  }

  get transactionsChecksum(): number | undefined {
    return this.#transactions.checksum
  }

  /** See `TransactionIndex.collect`. The index must be loaded. */
  collectAborted(fromOffset: number, toOffset: number, into: AbortedTransaction[]): boolean {
    return this.#transactions.collect(fromOffset, toOffset, into)
  }

  /** Loads the transaction index. Returns undefined if it is already loaded or the segment has none. */
  loadTransactions(): Promise<void> | undefined {
    if (!this.#transactions.needsLoad) return undefined
    return this.#isGone ? Promise.reject(this.#gone()) : this.#transactions.load()
  }

  /**
   * Validates the transaction index of a segment that ends before `endOffset`, and returns the problem if there is one.
   */
  async damageOfTransactions(endOffset: number): Promise<string | undefined> {
    try {
      await this.loadTransactions()
    } catch (error) {
      if (error instanceof StorageError && error.kind === 'corrupt') return error.message
      throw error
    }
    if (!this.hasTransactions && this.transactionsChecksum !== undefined) return 'the file is missing'
    const last = this.#transactions.lastOffset
    return last < endOffset ? undefined : `a transaction ends at ${last}, but the segment ends before ${endOffset}`
  }

  /** Empties the transaction index before recovery rebuilds it. */
  resetTransactions(): void {
    this.#transactions.reset()
  }

  /** Replaces a corrupt transaction index with entries rebuilt from the batches. */
  async replaceTransactions(aborted: readonly AbortedTransaction[]): Promise<void> {
    this.resetTransactions()
    await inTurns(this.#clock, aborted, (transaction) => this.planAborted(transaction))
    await this.#transactions.write()
  }

  /**
   * Returns the segment's maximum timestamp. For an inactive segment, it reads only the last time index entry and
   * verifies it once against the log.
   */
  maxTimestamp(): Promise<MaxTimestamp> {
    return this.#max.find()
  }

  /** Calls `use` with the indexes loaded. It loads them again if they were evicted before the caller resumed. */
  async withIndexes<T>(use: () => T): Promise<T> {
    for (let loading = this.loadIndexes(); loading !== undefined; loading = this.loadIndexes()) await loading
    return use()
  }

  get areIndexesLoaded(): boolean {
    return this.#loading === undefined && this.#indexes.isLoaded
  }

  /**
   * Loads the indexes, or returns undefined if they are in memory. They can be evicted at the next await; see
   * `withIndexes`.
   */
  loadIndexes(): Promise<void> | undefined {
    // `areIndexesLoaded` is false during a rebuild, when the indexes are in memory but incomplete. Marking them as
    // recently used at that time could also get them evicted.
    if (this.areIndexesLoaded) {
      this.#touch()
      return undefined
    }
    if (this.#isGone) return Promise.reject(this.#gone())
    this.#loading ??= this.#load().finally(() => {
      this.#loading = undefined
    })
    return this.#loading
  }

  /**
   * Rebuilds an inactive segment's indexes after an index entry did not point to a batch. Returns false if the `.log`
   * file itself is damaged. The old indexes are then kept, because their entries still let reads reach the batches
   * after the damage.
   */
  rebuildIndexes(): Promise<boolean> {
    return this.#rebuildOnce('index', 'index entry does not point to a batch; rebuilt')
  }

  get indexHeldBytes(): number {
    return this.#indexes.heldBytes + this.#transactions.heldBytes
  }

  dropIndexes(): void {
    this.#indexes.drop()
    this.#transactions.drop()
  }

  // ---- reading the file ----

  /** Visits the batches of the `.log` file. See `scanBatches`. */
  scan(options: ScanOptions, visit: Parameters<typeof scanBatches>[2]): Promise<ScanResult> {
    // A node can have thousands of empty segments, and recovery need not open them.
    if (options.to === 0 && !this.#isGone) return Promise.resolve({ end: options.from, damage: undefined })
    return this.withLog((file) => scanBatches(file, { ...options, clock: this.#clock }, visit))
  }

  /** The `.log` file if it is open. It is valid only within the current event loop turn. */
  get openLog(): DiskFile | undefined {
    return this.#isGone ? undefined : this.log.ifOpen
  }

  async withLog<T>(use: (file: DiskFile) => Promise<T>): Promise<T> {
    if (this.#isGone) throw this.#gone()
    try {
      const opened = this.log.acquire()
      return await use(opened instanceof Promise ? await opened : opened)
    } finally {
      this.log.release()
    }
  }

  // ---- opening ----

  /**
   * Prepares an existing segment for appends and returns the offset after its last batch. Returns undefined if the file
   * ends in a partial batch, which needs recovery.
   */
  async openForAppend({ hasIndexFiles = true } = {}): Promise<number | undefined> {
    this.#isActive = true
    if (this.sizeBytes === 0) {
      this.startEmpty()
      return this.baseOffset
    }
    const indexes = this.#indexes
    if (!hasIndexFiles || !(await this.#readIndexes())) {
      const { end, nextOffset } = await this.rebuild({ verifyCrc: false })
      return end === this.sizeBytes ? nextOffset : undefined
    }
    const entry = indexes.lastTimeEntry
    indexes.plannedMax = entry
    let nextOffset = this.baseOffset
    await this.scan({ from: 0, to: this.sizeBytes, chunkBytes: 512 }, (view) => {
      if (view.maxTimestamp >= 0) this.#firstTimestampMs = view.maxTimestamp
      return false
    })
    // Scan the whole segment if the time index is empty, because the last batches may lack timestamps that earlier ones
    // have.
    const tailFrom = isEmptyTimeEntry(entry) ? 0 : indexes.lastPosition
    const tail = { from: tailFrom, to: this.sizeBytes, chunkBytes: 16_384 }
    const from = this.positionFor(entry.lastOffset)
    let verdict = isEmptyTimeEntry(entry) ? true : undefined
    if (verdict === undefined && from < tail.from) verdict = await this.#max.matchesBatch(entry, from)
    let isLast = true
    const { end } = await this.scan(tail, (view) => {
      nextOffset = view.lastOffset + 1
      indexes.noteTimestamp(view)
      verdict ??= checkEntry(entry, view)
      isLast &&= !hasLaterTimestamp(view, entry)
      return undefined
    })
    if (end !== this.sizeBytes) return undefined
    if (!(verdict === true && isLast) && (await this.#isWhole())) {
      this.#logger?.warn({ path: this.#files.path('timeindex') }, WRONG_TIME_ENTRY)
      await this.rebuild({ verifyCrc: false })
    }
    this.#max.setVerified(this.plannedMax)
    return nextOffset
  }

  /**
   * Rebuilds the indexes from the whole `.log` file. It stops at the first batch that is damaged or out of offset
   * order, and the caller decides what to do with the rest.
   */
  async rebuild(options: { verifyCrc: boolean; visit?: (view: BatchView) => void }): Promise<Rebuilt> {
    const to = this.sizeBytes
    this.startEmpty()
    this.#max.forget()
    this.plannedBytes = 0
    let nextOffset = this.baseOffset
    let disorder: string | undefined
    let afterGap: Rebuilt['afterGap']
    const result = await this.scan({ from: 0, to, verifyCrc: options.verifyCrc }, (view, position) => {
      const { lastOffset } = view
      // A compressed batch of magic 0 or 1 reports its last record's offset as its base offset.
      if (
        view.baseOffset < nextOffset ||
        lastOffset < view.baseOffset ||
        lastOffset - this.baseOffset > OFFSET_SPAN_MAX
      ) {
        disorder = `offsets ${view.baseOffset} to ${lastOffset} after ${nextOffset - 1} at ${position}`
        return false
      }
      const gap = view.magic === 2 ? view.baseOffset - nextOffset : 0
      afterGap = gap > 0 ? { position, baseOffset: nextOffset, nextOffset: lastOffset + 1 - gap } : undefined
      nextOffset = lastOffset + 1
      this.plan(view)
      options.visit?.(view)
      return undefined
    })
    this.#max.setVerified(this.plannedMax)
    this.sizeBytes = to
    // Appends continue at the end of the file even after damage, or they would overwrite the batches that follow it.
    this.plannedBytes = to
    return {
      end: result.end,
      damage: result.damage ?? disorder,
      nextOffset,
      afterGap,
      isOutOfOrder: disorder !== undefined,
    }
  }

  /** Truncates the segment to `sizeBytes` and syncs it. */
  async truncateTo(sizeBytes: number): Promise<void> {
    this.sizeBytes = sizeBytes
    this.plannedBytes = sizeBytes
    this.isDirty = true
    await this.cutFile()
  }

  // ---- files ----

  /**
   * Truncates the file to its committed size after a failed write, keeping planned batches. It also syncs, or a crash
   * could restore a batch whose producer received an error.
   */
  async cutFile(): Promise<void> {
    await this.withLog(async (file) => {
      await file.truncate(this.sizeBytes)
      await file.sync()
    })
    this.#isPreallocated = false
  }

  /** Creates the `.log` file, filled with `preallocatedBytes` of zeros. */
  async create(preallocatedBytes: number): Promise<void> {
    const file = await this.#disk.open(this.log.path, 'create')
    let isKept = false
    try {
      // A failed roll may have left a file with this name.
      await file.truncate(0)
      if (preallocatedBytes > 0) await file.truncate(preallocatedBytes)
      isKept = this.log.adopt(file)
    } finally {
      if (!isKept) await file.close()
    }
    this.isCreated = true
    this.isDirty = true
    this.#isPreallocated = preallocatedBytes > 0
  }

  /** Removes unused preallocated space. The next fsync makes that durable. */
  async trim(): Promise<void> {
    if (!this.#isPreallocated) return
    await this.withLog((file) => file.truncate(this.sizeBytes))
    this.#isPreallocated = false
    // Set `isDirty` after the truncation, because an fsync in flight may not have covered the truncation.
    this.isDirty = true
  }

  /** Whether the index files are up to date. Also true if the indexes are not loaded. */
  get areIndexesWritten(): boolean {
    return this.#indexes.areWritten
  }

  /**
   * Adds the final time index entry and writes the index files if they are out of date. Each file is replaced
   * atomically, because a truncated index would look complete and hide records.
   */
  async writeIndexes(): Promise<void> {
    if (this.areIndexesWritten || this.#isGone) return
    this.#writing ??= this.#replaceIndexes().finally(() => {
      this.#writing = undefined
    })
    return this.#writing
  }

  /**
   * Creates empty index files for a segment without batches. Ottla does not read these files, but Apache Kafka logs an
   * error if they are missing.
   */
  async createEmptyIndexes(): Promise<void> {
    for (const kind of ['index', 'timeindex'] as const) await writeUnsynced(this.#disk, this.#files.path(kind), '')
  }

  /** Marks the segment inactive after a roll. */
  left(): void {
    this.#isActive = false
  }

  /** Makes an inactive segment's indexes evictable. They must already be written. */
  sealed(): void {
    this.#loadedIndexes.touch(this)
  }

  /** Whether all changes to the `.log` file are durable. */
  get isSynced(): boolean {
    return !this.isDirty && this.#syncing === undefined
  }

  /**
   * Makes the changes to the `.log` file durable. Two fsyncs never overlap, because only one of them would report a
   * failed write.
   */
  async syncLog(): Promise<void> {
    while (this.#syncing !== undefined) await this.#syncing
    if (!this.isDirty) return
    this.#syncing = this.#syncLog().finally(() => {
      this.#syncing = undefined
    })
    await this.#syncing
  }

  async #syncLog(): Promise<void> {
    // Clear `isDirty` before the fsync. A write during the fsync may not be covered by it, and sets `isDirty` again.
    this.isDirty = false
    try {
      await this.withLog((file) => file.sync())
    } catch (error) {
      this.isDirty = true
      throw error
    }
  }

  /**
   * Keeps an inactive segment's file open and its indexes in memory, before a cleaned segment takes over its file
   * names. Readers can continue until `close`. `attach` undoes this if the replacement fails.
   */
  async detach(): Promise<void> {
    try {
      const opened = this.log.acquire()
      if (opened instanceof Promise) await opened
      // Loop, because an index can be evicted again while the other is loading.
      // A rebuild must end too, or it would overwrite the index files of the cleaned segment.
      while (!this.areIndexesLoaded || this.loadTransactions() !== undefined) {
        await this.loadIndexes()
        await this.loadTransactions()
      }
    } catch (error) {
      this.log.release()
      throw error
    }
    this.#isDetached = true
    this.#loadedIndexes.forget(this)
  }

  attach(): void {
    this.#isDetached = false
    this.#loadedIndexes.touch(this)
    this.log.release()
  }

  /** Marks the segment as removed from the log, so that later reads fail and look up its replacement. */
  leave(): void {
    this.#isGone = true
  }

  async close(): Promise<void> {
    if (this.#isDetached && !this.#isGone) {
      this.#isGone = true
      this.log.release()
      this.dropIndexes()
    }
    this.#loadedIndexes.forget(this)
    await this.log.close()
  }

  // ---- private ----

  /** The error for a read of a removed segment. The caller must look up its replacement. */
  #gone(): StorageError {
    return new StorageError('offline', `${this.log.path} was replaced`)
  }

  #touch(): void {
    if (this.#loading !== undefined) return
    if (this.areIndexesWritten && !this.#isActive && !this.#isDetached) this.#loadedIndexes.touch(this)
  }

  async #load(): Promise<void> {
    // Remove the segment from the cache of loaded indexes, so that an eviction cannot interrupt this load. Loading the
    // transaction index may have added it to that cache.
    this.#loadedIndexes.forget(this)
    if (await this.#readIndexes()) {
      this.#max.setEntry(this.#indexes.lastTimeEntry)
      this.#loadedIndexes.touch(this)
    } else {
      await this.#rebuildAndWrite()
    }
  }

  /** Loads the index files, and returns false if they must be rebuilt. */
  async #readIndexes(): Promise<boolean> {
    if (!(await this.#indexes.read(this.sizeBytes))) return false
    // The index files of a rolled segment need no rewrite, even if they end in preallocated zeros.
    this.#indexes.areWritten = true
    if (this.#indexes.lastPosition > 0 || this.sizeBytes <= UNINDEXED_BYTES_MAX) return true
    const header = new Uint8Array(BATCH_HEADER_BYTES)
    await this.withLog((file) => file.read(header, 0))
    if (batchSizeAt(header, 0, header.length) === this.sizeBytes) return true
    this.#logger?.warn({ path: this.#files.path('index') }, 'index is empty; rebuilt')
    return false
  }

  /**
   * Whether the batches are in order up to the end of the `.log` file. If not, a rebuild would lose the index entries after the
   * damage.
   */
  async #isWhole(): Promise<boolean> {
    const bounds = { sizeBytes: this.sizeBytes, endOffset: this.baseOffset + OFFSET_SPAN_MAX + 1 }
    return (await findDamage(this, bounds)) === undefined
  }

  #rebuildOnce(kind: SegmentFileKind, warning: string): Promise<boolean> {
    this.#remaking ??= this.#rebuildIndexes(kind, warning).finally(() => {
      this.#remaking = undefined
    })
    return this.#remaking
  }

  async #rebuildIndexes(kind: SegmentFileKind, warning: string): Promise<boolean> {
    if (this.#isActive || this.#isDetached || this.#isGone) return false
    if (!(await this.#isWhole()) || this.#isDetached || this.#isGone) return false
    // Until its indexes are written, a segment may take appends, and its aborted transactions are only in memory.
    if (!this.areIndexesWritten && this.#loading === undefined) return false
    this.#logger?.warn({ path: this.#files.path(kind) }, warning)
    // Readers must wait for the new indexes, which must not be evicted before they are complete.
    this.#loadedIndexes.forget(this)
    this.dropIndexes()
    this.#loading ??= this.#rebuildAndWrite().finally(() => {
      this.#loading = undefined
    })
    await this.#loading
    return true
  }

  async #rebuildAndWrite(): Promise<void> {
    try {
      await this.rebuild({ verifyCrc: false })
    } catch (error) {
      // A partly rebuilt index must not be used.
      this.dropIndexes()
      throw error
    }
    await this.writeIndexes()
    this.#loadedIndexes.touch(this)
  }

  async #replaceIndexes(): Promise<void> {
    const { sizeBytes } = this
    const outcomes = await Promise.allSettled([...this.#indexes.replaceFiles(), this.#transactions.write()])
    // Throw only after all writes have ended, or a retry could collide with them in the temporary files.
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
    // Mark the indexes as written only after success, because they can then be evicted.
    if (this.sizeBytes === sizeBytes) this.#indexes.areWritten = true
  }
}
