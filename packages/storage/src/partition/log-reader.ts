import { DiskError, type Logger, noteIfInterrupted, noteSituation, rateLimited, SharedMemory } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import { BatchCursor, BatchView, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'
import { withoutLinkedBlocks } from '../batches/lz4-linked-blocks.ts'
import { batchesWithin, type RecentRead } from '../batches/recent-batches.ts'
import { StorageError, storageErrorNames, storageErrorOf } from '../errors.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { AbortAudit } from '../producers/abort-audit.ts'
import type { Segment } from '../segment/segment.ts'
import { findDamagedHeader, HEADER_START_BYTES } from '../segment/segment-check.ts'
import { AbortedSearch, NONE_ABORTED, scanInherited } from './aborted-transactions.ts'
import { findBatchBytes, findFreshRange, findRange } from './file-range.ts'
import type { LogState } from './log-state.ts'
import { type ReadLimit, type ReadOptions, ReadResult } from './read.ts'

/** How many file positions are cached for readers to resume from. It is enough for the consumers of one partition. */
const RESUME_POINTS = 16
/** Extra bytes to read when starting from an index entry. The target batch usually starts within this distance. */
const SLACK_BYTES = 8 * 1024
/** The size limit of one read, whatever the caller requests. A single larger batch is still returned in full. */
const READ_BYTES_MAX = 8 * 1024 * 1024

/** Consumers and followers repeat a failed read for as long as its cause lasts. */
const FAILURE_LOG_INTERVAL_MS = 60_000
const NO_CHUNKS: readonly Uint8Array[] = Object.freeze([])
const NO_MEMORY: readonly SharedMemory[] = Object.freeze([])

/** The batches that were read, with their aborted transactions. */
interface Found extends RecentRead {
  readonly aborted: readonly AbortedTransaction[]
}

interface ResumePoint {
  readonly offset: number
  readonly segment: Segment
  readonly position: number
}

/**
 * Reads batches by offset, from the cache of recently written batches or from segment files. A file read goes into one
 * buffer that is not copied again.
 */
export class LogReader {
  readonly #state: LogState
  #resumePoints: ResumePoint[] | undefined
  #failureLogger: Logger | undefined
  #nextResumePoint = 0
  /** The version of the segment list for which the readers' cached file positions are valid. */
  #resumeVersion = 0
  /** The last batch whose size was looked up, and the version of the segment list at that time. */
  #measured: { readonly offset: number; readonly sizeBytes: number; readonly version: number } | undefined
  #audit: AbortAudit | undefined
  /** Whether the inherited batches show any sign of a transaction. If not, they are sent without being read. */
  #hasInheritedTransactions: boolean

  constructor(state: LogState) {
    this.#state = state
    this.#hasInheritedTransactions =
      [...state.segments].some((segment) => segment.hasTransactions) ||
      [...state.producers.entries()].some((entry) => entry.coordinatorEpoch >= 0 || entry.currentTxnFirstOffset >= 0)
  }

  async read(options: ReadOptions): Promise<ReadResult> {
    const result = this.readFromMemory(options)
    if (result !== undefined) return result
    try {
      const endOffset = this.endOffsetFor(options.upTo)
      const found = await this.#readFromDisk(options, endOffset)
      if (found === undefined) return this.#failed('OFFSET_OUT_OF_RANGE')
      return this.#result(found, endOffset, found.aborted)
    } catch (error) {
      const { path } = this.#state
      const failure =
        error instanceof CorruptBatchError
          ? new StorageError('corrupt', `read ${path}: ${error.message}`, { cause: error })
          : storageErrorOf(error, `read ${path}`)
      this.#logger.warn({ path, kind: failure.kind, offset: options.offset, error }, 'read failed')
      if (failure.kind === 'io') this.#state.fail(failure)
      return this.#failed(storageErrorNames[failure.kind])
    }
  }

  get #logger(): Logger {
    const { logger, clock } = this.#state.environment
    this.#failureLogger ??= rateLimited(logger, clock, FAILURE_LOG_INTERVAL_MS)
    return this.#failureLogger
  }

  readFromMemory(options: ReadOptions): ReadResult | undefined {
    const state = this.#state
    const { offset } = options
    if (state.failure !== undefined) return this.#failed(storageErrorNames[state.failure.kind])
    if (offset < state.logStartOffset || offset > state.logEndOffset) return this.#failed('OFFSET_OUT_OF_RANGE')
    state.recent.noteReader()
    const endOffset = this.endOffsetFor(options.upTo)
    if (offset >= endOffset) return this.#result(nothingAt(offset), endOffset)
    const found = state.recent.read(offset, endOffset, options.maxBytes, options.minOneBatch)
    if (found === undefined) return this.#readFromPageCache(options, endOffset)
    const aborted = this.#abortedNow(options, found.nextOffset)
    const range = options.takesRange ? findFreshRange(state, offset, found) : undefined
    if (aborted !== undefined && range === undefined) return this.#result(found, endOffset, aborted)
    releaseAll(found)
    const hasMore = found.nextOffset < endOffset
    return (
      aborted &&
      range &&
      new ReadResult(state, { range, sizeBytes: range.length, abortedTransactions: aborted, hasMore })
    )
  }

  /**
   * Returns a file range, or an empty result if the first batch exceeds the limit. That is common: once a response is
   * nearly full, each remaining partition would otherwise read bytes from its file only to discard them.
   */
  #readFromPageCache(options: ReadOptions, endOffset: number): ReadResult | undefined {
    const { offset } = options
    try {
      if (!this.#isKnownNotToFit(options)) {
        const result = options.takesRange ? this.#rangeFor(options, endOffset) : undefined
        if (result !== undefined || options.minOneBatch || this.#isKnownToFit(options)) return result
        const sizeBytes = findBatchBytes(this.#state, offset)
        if (sizeBytes === undefined || sizeBytes <= options.maxBytes) return undefined
        this.#measured = { offset, sizeBytes, version: this.#state.segments.version }
      }
      return this.#result(nothingAt(offset), endOffset)
    } catch (error) {
      // The fallback disk read hits the same error and reports it.
      if (error instanceof CorruptBatchError || error instanceof DiskError) return undefined
      throw error
    }
  }

  /** Whether the index shows that a sequential reader's next batch fits. A stale position only costs a read. */
  #isKnownToFit({ offset, maxBytes }: ReadOptions): boolean {
    const point = this.#resumePoints?.find((each) => each.offset === offset)
    return (
      point?.segment.areIndexesLoaded === true &&
      point.segment.batchBoundaryUpTo(point.position + maxBytes) > point.position
    )
  }

  #isKnownNotToFit({ offset, maxBytes, minOneBatch }: ReadOptions): boolean {
    const measured = this.#measured
    if (minOneBatch || measured?.offset !== offset) return false
    return measured.version === this.#state.segments.version && measured.sizeBytes > maxBytes
  }

  #rangeFor(options: ReadOptions, endOffset: number): ReadResult | undefined {
    const isInherited = options.upTo === 'last-stable' && options.offset < this.#state.inheritedEndOffset
    if (isInherited && this.#hasInheritedTransactions) return undefined
    const maxBytes = Math.min(options.maxBytes, READ_BYTES_MAX)
    const found = findRange(this.#state, {
      offset: options.offset,
      endOffset,
      maxBytes,
      minOneBatch: options.minOneBatch,
    })
    const abortedTransactions = found && this.#abortedNow(options, found.nextOffset)
    if (found === undefined || abortedTransactions === undefined) return undefined
    const { range, nextOffset } = found
    const hasMore = nextOffset < endOffset
    return new ReadResult(this.#state, { range, sizeBytes: range.length, abortedTransactions, hasMore })
  }

  /** Returns the aborted transactions synchronously, or undefined if an index must be loaded first. */
  #abortedNow({ offset, upTo }: ReadOptions, nextOffset: number): readonly AbortedTransaction[] | undefined {
    if (upTo !== 'last-stable') return NONE_ABORTED
    const search = new AbortedSearch(this.#state, offset, nextOffset)
    const loading = search.run()
    if (loading === undefined) return search.found
    // The fallback disk read awaits the same index load and reports any failure.
    loading.catch(() => undefined)
    return undefined
  }

  endOffsetFor(limit: ReadLimit): number {
    switch (limit) {
      case 'high-watermark':
        return this.#state.highWatermark
      case 'last-stable':
        return this.#state.lastStableOffset
      case 'log-end':
        return this.#state.logEndOffset
    }
  }

  #failed(errorName: ErrorName): ReadResult {
    return new ReadResult(this.#state, { errorName })
  }

  #result(found: RecentRead, endOffset: number, abortedTransactions = NONE_ABORTED): ReadResult {
    const { chunks, sizeBytes, memory, nextOffset } = found
    return new ReadResult(this.#state, {
      chunks,
      sizeBytes,
      memory,
      abortedTransactions,
      hasMore: nextOffset < endOffset,
    })
  }

  /**
   * Reads from the segment files, retrying if the segments change. Returns undefined if the offset was deleted
   * meanwhile.
   */
  async #readFromDisk(options: ReadOptions, endOffset: number): Promise<Found | undefined> {
    const { segments } = this.#state
    let isIndexNew = false
    for (;;) {
      const { version } = segments
      try {
        const found = await this.#readSegments(options, endOffset)
        if (found !== undefined && options.upTo !== 'last-stable') return { ...found, aborted: NONE_ABORTED }
        const whole = found && (await this.#withAborted(found, options.offset, version))
        if (whole !== undefined) return whole
      } catch (error) {
        // If the segments changed, the error came from a replaced or deleted segment, so retry.
        if (segments.version === version) {
          if (isIndexNew || !(error instanceof CorruptBatchError)) throw error
          // The index may be corrupt while the records are intact, so rebuild it and retry once.
          isIndexNew = await this.#rebuildIndexes(options.offset)
          if (!isIndexNew) throw error
        }
      }
      if (options.offset < this.#state.logStartOffset) return undefined
    }
  }

  async #rebuildIndexes(offset: number): Promise<boolean> {
    const { segments } = this.#state
    this.#resumePoints = undefined
    this.#nextResumePoint = 0
    return (await segments.at(segments.indexFor(offset))?.rebuildIndexes()) ?? false
  }

  /** Adds the aborted transactions to a read. Releases the read's buffers if it does not return them. */
  async #withAborted(found: RecentRead, offset: number, version: number): Promise<Found | undefined> {
    let aborted: readonly AbortedTransaction[] | undefined
    try {
      const finish = noteIfInterrupted('lookup-of-aborted-transactions-fails', found.sizeBytes > 0)
      aborted = await this.#abortedOf(found, offset, version)
      finish()
      return aborted && { ...found, aborted }
    } finally {
      if (aborted === undefined) releaseAll(found)
    }
  }

  /**
   * Finds the aborted transactions for a read. Returns undefined if the segments have changed since the read, because
   * the new transaction indexes may no longer list them.
   */
  async #abortedOf(
    { chunks, nextOffset }: RecentRead,
    offset: number,
    version: number,
  ): Promise<readonly AbortedTransaction[] | undefined> {
    const state = this.#state
    if (state.segments.version !== version) return undefined
    const search = new AbortedSearch(state, offset, nextOffset)
    for (let loading = search.run(); loading !== undefined; loading = search.run()) {
      await loading
      if (state.segments.version !== version) return undefined
    }
    if (offset >= state.inheritedEndOffset) return search.found
    this.#audit ??= new AbortAudit((markerOffset) => {
      this.#hasInheritedTransactions = true
      this.#logger.warn(
        { path: state.path, markerOffset },
        'the transaction index lacks an abort; taken from the batches',
      )
    })
    const aborted = await this.#audit.complete(chunks, search.found, { version, scan: scanInherited(state) })
    return state.segments.version === version ? aborted : undefined
  }

  /**
   * Reads from the first segment that has a matching batch. Returns undefined if the segments changed, which could make
   * the search skip one.
   */
  async #readSegments(options: ReadOptions, endOffset: number): Promise<RecentRead | undefined> {
    const { segments } = this.#state
    const { version } = segments
    const { offset } = options
    if (this.#resumeVersion !== version) {
      this.#resumePoints = undefined
      this.#nextResumePoint = 0
      this.#resumeVersion = version
    }
    const resumed = this.#resumePoints?.find((point) => point.offset === offset)
    let segment = resumed?.segment ?? segments.at(segments.indexFor(offset))
    let position = resumed?.position
    // After compaction, the next batch may be in a later segment.
    while (segment !== undefined && segment.baseOffset < endOffset) {
      if (position === undefined) {
        const sought = segment
        position = await segment.withIndexes(() => sought.positionFor(offset))
        if (segments.version !== version) return undefined
      }
      const found = await this.#readSegment(segment, position, position === resumed?.position, options, endOffset)
      if (found !== undefined) return found
      if (segments.version !== version) return undefined
      segment = segments.after(segment)
      position = undefined
    }
    return nothingAt(offset)
  }

  /** Reads from one segment. Returns undefined if it has no batch that ends at or after the offset. */
  async #readSegment(
    segment: Segment,
    start: number,
    isExact: boolean,
    options: ReadOptions,
    endOffset: number,
  ): Promise<RecentRead | undefined> {
    const { pool } = this.#state.environment
    const { offset, minOneBatch } = options
    const maxBytes = Math.min(options.maxBytes, READ_BYTES_MAX)
    let position = start
    let wanted = Math.max(maxBytes, HEADER_START_BYTES) + (isExact ? 0 : SLACK_BYTES)
    // End the read at a known batch boundary, because a partial batch would be discarded.
    if (isExact) wanted = Math.max(segment.batchBoundaryUpTo(start + maxBytes) - start, 0) || wanted
    while (position < segment.sizeBytes) {
      const sizeBytes = Math.min(wanted, segment.sizeBytes - position)
      const buffer = pool.take(sizeBytes).subarray(0, sizeBytes)
      const at = position
      const bounds = this.#state.damage.boundsOf(segment)
      let read: number
      let first: ReturnType<typeof firstBatch>
      try {
        read = await segment.withLog((file) => file.read(buffer, at))
        if (at === start && start > 0 && !isExact) checkIndexedPosition(buffer, read, offset, segment.sizeBytes - at)
        const intactBytes = await findDamagedHeader(segment, buffer.subarray(0, read), {
          ...bounds,
          position: at,
          offset,
        })
        read = intactBytes ?? read
        first = firstBatch(buffer, read, offset)
        if (intactBytes !== undefined && !first.isComplete) {
          throw new CorruptBatchError('bad-length', at + read, 'the offset or length of a batch is damaged')
        }
        if (first.isComplete) {
          const bytes = buffer.subarray(first.position, read)
          const found = batchesWithin(bytes, { offset, endOffset, maxBytes, minOneBatch })
          const { nextOffset, sizeBytes: foundBytes } = found
          if (foundBytes > 0) {
            const from = at + first.position
            this.#keepResumePoint(nextOffset, segment, from + foundBytes)
            this.#state.damage.noteRead(segment, from, from + foundBytes)
            this.#correctEpochs(segment, bytes.subarray(0, foundBytes))
          }
          if (found.hasLinkedBlocks) {
            const readable = await withoutLinkedBlocks(bytes.subarray(0, foundBytes), this.#state.environment.codecs)
            pool.give(buffer)
            return { chunks: [readable], sizeBytes: readable.length, nextOffset, memory: NO_MEMORY }
          }
          return this.#found(buffer, bytes.subarray(0, foundBytes), foundBytes > 0 ? nextOffset : offset)
        }
      } catch (error) {
        noteSituation('read-fails-with-buffer')
        if (error instanceof CorruptBatchError) void this.#state.damage.check([segment])
        pool.give(buffer)
        throw error
      }
      pool.give(buffer)
      if (first.position === 0 && read < wanted) return undefined
      if (first.sizeBytes > maxBytes && !minOneBatch) return nothingAt(offset)
      position += first.position
      wanted = Math.max(first.sizeBytes, maxBytes, HEADER_START_BYTES)
    }
    return undefined
  }

  /** A follower would stop at a batch whose epoch is too high, and would forget its later epochs at one too low. */
  #correctEpochs(segment: Segment, bytes: Uint8Array): void {
    const { epochs, segments, logEndOffset } = this.#state
    const cursor = new BatchCursor(bytes)
    const { view } = cursor
    while (cursor.moveNext()) {
      const { baseOffset } = view
      if (view.magic !== 2 || !epochs.isFlipped(view.partitionLeaderEpoch, baseOffset)) continue
      // After a truncation during the read, the epochs describe other batches.
      if (baseOffset < logEndOffset && segments.holds([segment]))
        view.setPartitionLeaderEpoch(epochs.epochAt(baseOffset))
    }
  }

  #found(buffer: Uint8Array, bytes: Uint8Array, nextOffset: number): RecentRead {
    const { pool } = this.#state.environment
    if (bytes.length > 0) {
      return { chunks: [bytes], sizeBytes: bytes.length, nextOffset, memory: [new SharedMemory(pool, buffer, 1)] }
    }
    pool.give(buffer)
    return nothingAt(nextOffset)
  }

  #keepResumePoint(offset: number, segment: Segment, position: number): void {
    const { segments } = this.#state
    // Do not cache a position in a segment that was replaced during the read.
    if (segments.at(segments.indexFor(segment.baseOffset)) !== segment) return
    this.#resumePoints ??= []
    const known = this.#resumePoints.findIndex((point) => point.offset === offset)
    if (known >= 0) return
    this.#resumePoints[this.#nextResumePoint] = { offset, segment, position }
    this.#nextResumePoint = (this.#nextResumePoint + 1) % RESUME_POINTS
  }
}

function nothingAt(nextOffset: number): RecentRead {
  return { chunks: NO_CHUNKS, sizeBytes: 0, nextOffset, memory: NO_MEMORY }
}

function releaseAll({ memory }: RecentRead): void {
  for (const each of memory) each.release()
}

/**
 * Checks that an index entry points to a batch that starts at or before the target offset. Otherwise the read would
 * silently skip records.
 */
function checkIndexedPosition(bytes: Uint8Array, end: number, offset: number, remainingBytes: number): void {
  const sizeBytes = batchSizeAt(bytes, 0, end)
  if (sizeBytes === undefined || sizeBytes > remainingBytes || new BatchView(bytes).baseOffset > offset) {
    throw new CorruptBatchError('bad-length', 0, `the index does not point to a batch at or before offset ${offset}`)
  }
}

/**
 * Finds the first batch in `bytes` that ends at or after `offset`. If it is incomplete, `position` is where to continue
 * reading and `sizeBytes` is its size, or 0 if unknown.
 */
function firstBatch(
  bytes: Uint8Array,
  end: number,
  offset: number,
): { position: number; sizeBytes: number; isComplete: boolean } {
  const view = new BatchView(bytes)
  let position = 0
  for (;;) {
    const sizeBytes = batchSizeAt(bytes, position, end)
    if (sizeBytes === undefined || Math.min(sizeBytes, HEADER_START_BYTES) > end - position) {
      return { position, sizeBytes: 0, isComplete: false }
    }
    if (view.moveTo(position).lastOffset >= offset) {
      return { position, sizeBytes, isComplete: position + sizeBytes <= end }
    }
    position += sizeBytes
    if (position >= end) return { position, sizeBytes: 0, isComplete: false }
  }
}
