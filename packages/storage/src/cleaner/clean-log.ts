import { assert, type Clock, type Disk } from '@ottla/platform'
import type { Throttle } from '../concurrency/throttle.ts'
import type { CleaningStats } from './batch-cleaner.ts'
import { type Chunk, ChunkMemory, ChunkReader } from './chunk-reader.ts'
import type { ChunkWork } from './chunk-work.ts'
import { type CleanableLog, type CleanableSegment, type CleanedSegment, SegmentsGoneError } from './cleanable-log.ts'
import type { CleanableRange } from './cleanable-range.ts'
import { CleanedTooLargeError, CleanedWriter } from './cleaned-writer.ts'
import { noteBatches } from './index-entries.ts'
import { type LastRecord, packLastRecords } from './last-records.ts'
import { newOffsetMap, type OffsetMapState, type TableMemory } from './offset-map.ts'
import { groupSegments } from './segment-groups.ts'
import { emptyTransactionWalk, TransactionWalk, type TransactionWalkState } from './transaction-walk.ts'

export interface RoundOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly work: ChunkWork
  readonly throttle: Throttle
  /** One thread's share of `log.cleaner.dedupe.buffer.size`. */
  readonly mapBytesMax: number
  readonly mapMemory: TableMemory
  /** `log.cleaner.io.buffer.load.factor` */
  readonly mapLoadFactor: number
  /** The size limit of a cleaned `.log` file. Index positions are int32. */
  readonly segmentBytesMax?: number
  /** The size of one read. A larger batch is still read in full. */
  readonly chunkBytes: number
  /** See `CleaningRules`. */
  readonly keepsAllDeletes?: boolean
  /** Aborts the compaction round before it processes its next chunk of batches, and removes the partial output. */
  readonly signal: AbortSignal
}

export interface RoundResult extends CleaningStats {
  /** The log is now clean below this offset. */
  readonly endOffset: number
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly mapBytesRead: number
  /** The fraction of the offset map's capacity that was used. */
  readonly mapUse: number
  /** Whether the offset map filled up before the end of the cleanable range. */
  readonly isMapFull: boolean
  readonly segmentsBefore: number
  readonly segmentsAfter: number
}

/** A segment cannot be larger, because index positions are int32. */
const SEGMENT_BYTES_MAX = 0x7fffffff

/** The output of a single chunk of batches exceeds the maximum segment size, so that no split can help. */
export class SegmentTooLargeError extends Error {
  constructor(path: string, { baseOffset, sizeBytes }: CleanableSegment, cause: CleanedTooLargeError) {
    super(`${path}: segment ${baseOffset} of ${sizeBytes} bytes would exceed the segment size limit after compaction`, {
      cause,
    })
    this.name = 'SegmentTooLargeError'
  }
}

/** The offset map is too small for the keys of a single batch. */
export class MapTooSmallError extends Error {
  constructor(path: string, countMax: number) {
    super(
      `${path} has a batch with more keys than the offset map's ${countMax}; increase log.cleaner.dedupe.buffer.size`,
    )
    this.name = 'MapTooSmallError'
  }
}

/**
 * Runs one cleaning round on a log. The round builds an offset map from the dirty section, and then recopies the log up
 * to the map's end, including the clean section, without obsolete records. Memory use is bounded: if the map fills up,
 * the round ends early and the next round continues from there.
 */
export function cleanLog(log: CleanableLog, range: CleanableRange, options: RoundOptions): Promise<RoundResult> {
  return new Round(log, range, options).run()
}

class Round {
  readonly #log: CleanableLog
  readonly #range: CleanableRange
  readonly #options: RoundOptions
  readonly #memory: ChunkMemory
  readonly #nowMs: number
  /** The segments below the end of the cleanable range. */
  readonly #segments: readonly CleanableSegment[]
  /**
   * Tombstones of magic 0 and 1 have no delete horizon. They are removed from segments last modified at or before this
   * time.
   */
  readonly #legacyHorizonMs: number
  readonly #stats: CleaningStats = { recordsRead: 0, recordsKept: 0, recordsWithoutKey: 0 }
  #map: OffsetMapState
  #mapBytesRead = 0
  #bytesRead = 0
  #bytesWritten = 0
  #segmentsWritten = 0
  /** Whether every consumer can read a batch after the cleanable range, which takes it across a gap at its end. */
  readonly #isFollowed: boolean

  constructor(log: CleanableLog, range: CleanableRange, options: RoundOptions) {
    this.#log = log
    this.#range = range
    this.#options = options
    this.#memory = new ChunkMemory(options.chunkBytes)
    this.#nowMs = options.clock.now()
    const { firstDirtyOffset, endOffset } = range
    this.#isFollowed = log.lastStableOffset > endOffset
    this.#segments = log.segments().filter((segment) => segment.baseOffset < endOffset)
    const lastClean = this.#segments.findLast((segment) => segment.baseOffset < firstDirtyOffset)
    this.#legacyHorizonMs = lastClean === undefined ? 0 : lastClean.modifiedMs - log.config.deleteRetentionMs
    this.#map = newOffsetMap({
      bytesMax: options.mapBytesMax,
      recordsMax: endOffset - firstDirtyOffset,
      loadFactor: options.mapLoadFactor,
      baseOffset: firstDirtyOffset,
      memory: options.mapMemory,
    })
  }

  async run(): Promise<RoundResult> {
    const { endOffset } = this.#range
    // Otherwise a power loss could leave a log that ends with a gap.
    if (this.#isFollowed) await this.#log.flush?.()
    const { isMapFull, committed } = await this.#indexDirtyPart()
    const cleanEnd = this.#map.latestOffset + 1
    // Otherwise aborted records whose marker comes later would replace the committed values of their keys.
    if (cleanEnd > 0 && committed.size > 0) await this.#log.requireListedAborts?.(committed, cleanEnd)
    // An empty offset map is an error only if the very first batch did not fit into it. Otherwise the dirty section
    // simply has no batches.
    if (cleanEnd === 0 && isMapFull) throw new MapTooSmallError(this.#log.path, this.#map.countMax)
    const upTo = cleanEnd === 0 ? endOffset : cleanEnd
    if (cleanEnd === 0) this.#map.latestOffset = endOffset - 1
    const segments = this.#segmentsBelow(upTo)
    const groups = groupSegments(segments, endOffset, this.#log.config)
    let state = emptyTransactionWalk()
    // A group of segments whose cleaned output does not fit in one segment is split in two, so `groups` can grow during
    // the loop.
    for (let index = 0; index < groups.length;) {
      const group = groups[index]!
      const after = await this.#cleanGroupIfItFits(group, state)
      if (after === undefined) {
        const half = group.length >> 1
        groups.splice(index, 1, group.slice(0, half), group.slice(half))
      } else {
        state = after
        index += 1
      }
    }
    // Reuse the offset map's memory only after success. After a failure, a worker may still be using it.
    this.#options.mapMemory.give(this.#map.memory)
    return {
      ...this.#stats,
      // If the offset map covered the whole dirty section, the offsets between the last batch and the end of the
      // cleanable range count as clean too.
      endOffset: isMapFull ? upTo : endOffset,
      bytesRead: this.#bytesRead,
      bytesWritten: this.#bytesWritten,
      mapBytesRead: this.#mapBytesRead,
      mapUse: this.#map.count / this.#map.countMax,
      isMapFull,
      segmentsBefore: segments.length,
      segmentsAfter: this.#segmentsWritten,
    }
  }

  /** Builds the offset map. `committed` has the producers whose open transactions it has taken as committed. */
  async #indexDirtyPart(): Promise<{ isMapFull: boolean; committed: ReadonlySet<number> }> {
    const { firstDirtyOffset } = this.#range
    const { work, throttle, signal } = this.#options
    let transactions = emptyTransactionWalk()
    const all = this.#segments
    const first = Math.max(
      all.findLastIndex((segment) => segment.baseOffset <= firstDirtyOffset),
      0,
    )
    for (const segment of all.slice(first)) {
      const reader = new ChunkReader(segment, this.#memory)
      try {
        for (let chunk = await reader.next(); chunk !== undefined; chunk = await reader.next()) {
          signal.throwIfAborted()
          await throttle.spend(chunk.sizeBytes, signal)
          this.#mapBytesRead += chunk.sizeBytes
          await this.#addAborted(transactions, chunk)
          const done = await work.index({ ...chunk, map: this.#map, transactions, startOffset: firstDirtyOffset })
          this.#map = done.map
          transactions = done.transactions
          this.#memory.give(done.memory)
          transactions.kept.length = 0
          if (done.isFull) return { isMapFull: true, committed: transactions.committed }
        }
      } finally {
        await reader.close()
      }
    }
    return { isMapFull: false, committed: transactions.committed }
  }

  /**
   * Cleans a group of segments into one. Returns undefined, with nothing changed, if the output is too large because
   * rewritten batches grew.
   */
  async #cleanGroupIfItFits(
    group: readonly CleanableSegment[],
    before: TransactionWalkState,
  ): Promise<TransactionWalkState | undefined> {
    const stats = { ...this.#stats }
    try {
      // Cleaning mutates the transaction state, so copy it in case the group must be split and retried.
      return await this.#cleanGroup(group, group.length === 1 ? before : structuredClone(before))
    } catch (error) {
      if (!(error instanceof CleanedTooLargeError)) throw error
      if (group.length === 1) throw new SegmentTooLargeError(this.#log.path, boundsOf(group).first, error)
      Object.assign(this.#stats, stats)
      return undefined
    }
  }

  async #cleanGroup(group: readonly CleanableSegment[], before: TransactionWalkState): Promise<TransactionWalkState> {
    const { disk, signal } = this.#options
    const log = this.#log
    const { indexSizeBytesMax, segmentSizeBytes } = log.config
    const bytesMax = this.#options.segmentBytesMax ?? SEGMENT_BYTES_MAX
    const { first, last } = boundsOf(group)
    const writers: CleanedWriter[] = []
    const startSegment = async (baseOffset: number) => {
      // Do not apply `segment.bytes` to a group of one segment, which may have been written when that setting was
      // larger.
      const logBytesMax = group.length === 1 ? bytesMax : Math.min(bytesMax, segmentSizeBytes)
      const writer = await CleanedWriter.create(disk, log.path, {
        baseOffset,
        indexBytesMax: indexSizeBytesMax,
        logBytesMax,
      })
      writers.push(writer)
      return writer
    }
    const writer = await startSegment(first.baseOffset)
    const splitBytes = group.length === 1 ? bytesMax : Number.POSITIVE_INFINITY
    let transactions = before
    try {
      const lastRecords = packLastRecords(this.#lastRecordsIn(group))
      for (const segment of group)
        transactions = await this.#cleanSegment(segment, {
          writer,
          transactions,
          lastRecords,
          splitBytes,
          startSegment,
        })
      const cleaned: CleanedSegment[] = []
      for (const each of writers)
        cleaned.push(await each.finish(last.modifiedMs, await log.encodeAborted(each.aborted)))
      signal.throwIfAborted()
      if (!(await log.replace(group, cleaned[0]!, cleaned.slice(1)))) throw new SegmentsGoneError(log.path)
      this.#segmentsWritten += cleaned.length
    } catch (error) {
      if (!log.isOffline) for (const each of writers) await each.discard()
      throw error
    }
    return transactions
  }

  async #cleanSegment(
    segment: CleanableSegment,
    target: {
      writer: CleanedWriter
      transactions: TransactionWalkState
      lastRecords: Float64Array
      /** Output beyond this size continues in another segment. */
      splitBytes: number
      startSegment: (baseOffset: number) => Promise<CleanedWriter>
    },
  ): Promise<TransactionWalkState> {
    const { work, throttle, signal, keepsAllDeletes = false } = this.#options
    const { deleteRetentionMs, indexIntervalBytes } = this.#log.config
    let { writer, transactions } = target
    const rules = {
      nowMs: this.#nowMs,
      deleteRetentionMs,
      keepsAllDeletes,
      keepsLegacyDeletes: keepsAllDeletes || segment.modifiedMs > this.#legacyHorizonMs,
      endOffset: this.#isFollowed ? -1 : this.#range.endOffset,
      lastRecords: target.lastRecords,
    }
    const reader = new ChunkReader(segment, this.#memory)
    let writing: Promise<void> | undefined
    try {
      for (let chunk = await reader.next(); chunk !== undefined; chunk = await reader.next()) {
        signal.throwIfAborted()
        await this.#addAborted(transactions, chunk)
        const input = { ...chunk, output: this.#memory.take(), map: this.#map, transactions, rules, indexIntervalBytes }
        const done = await work.clean({ ...input, progress: { ...writer.progress } })
        this.#map = done.map
        transactions = done.transactions
        const bytes = new Uint8Array(done.output, 0, done.outputBytes)
        let { entries } = done
        if (done.progress.position > target.splitBytes && writer.progress.position > 0) {
          writer = await target.startSegment(chunk.fromOffset)
          entries = noteBatches(bytes, writer.progress, indexIntervalBytes)
        } else writer.progress = done.progress
        for (const aborted of new TransactionWalk(transactions).takeKept()) writer.aborted.push(aborted)
        this.#memory.give(done.memory)
        this.#count(done.stats)
        this.#bytesRead += chunk.sizeBytes
        this.#bytesWritten += done.outputBytes
        await throttle.spend(chunk.sizeBytes + done.outputBytes, signal)
        await writing
        writing = writer.append(bytes, entries)
        // This write runs while the next chunk of batches is being cleaned, and is awaited after that.
        writing.catch(() => undefined)
        void writing.then(
          () => this.#memory.give(done.output),
          () => undefined,
        )
      }
      await writing
    } finally {
      await Promise.allSettled([writing])
      await reader.close()
    }
    return transactions
  }

  /** Adds only the aborted transactions of one chunk, because the state is copied to a worker with each chunk. */
  async #addAborted(transactions: TransactionWalkState, { fromOffset, nextOffset }: Chunk): Promise<void> {
    new TransactionWalk(transactions).add(await this.#log.abortedIn(fromOffset, nextOffset))
  }

  #count(stats: CleaningStats): void {
    this.#stats.recordsRead += stats.recordsRead
    this.#stats.recordsKept += stats.recordsKept
    this.#stats.recordsWithoutKey += stats.recordsWithoutKey
  }

  #segmentsBelow(offset: number): CleanableSegment[] {
    return this.#segments.filter((segment) => segment.baseOffset < offset)
  }

  /** Returns the base offset of the next segment. */
  #endOf(segment: CleanableSegment): number {
    return this.#segments[this.#segments.indexOf(segment) + 1]?.baseOffset ?? this.#range.endOffset
  }

  /** Yields the producers whose last batch could be in these segments. */
  *#lastRecordsIn(group: readonly CleanableSegment[]): IterableIterator<LastRecord> {
    const { first, last } = boundsOf(group)
    const from = first.baseOffset
    const to = this.#endOf(last)
    for (const record of this.#log.lastRecords()) {
      if (record.lastOffset < 0 || (record.lastOffset >= from && record.lastOffset < to)) yield record
    }
  }
}

function boundsOf(group: readonly CleanableSegment[]): { first: CleanableSegment; last: CleanableSegment } {
  const first = group[0]
  const last = group.at(-1)
  assert(first !== undefined && last !== undefined, 'a group of segments to clean is not empty')
  return { first, last }
}
