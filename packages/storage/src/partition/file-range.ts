import { assert, DiskError, type DiskFile, type Socket } from '@ottla/platform'
import { BatchView, batchSizeAt } from '@ottla/protocol/record'
import type { RecentRead, Within } from '../batches/recent-batches.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import type { Segment } from '../segment/segment.ts'
import { HEADER_START_BYTES } from '../segment/segment-check.ts'
import type { LogState } from './log-state.ts'

/** Below this size, copying is cheaper than the system calls for a zero-copy send. */
const RANGE_BYTES_MIN = 32 * 1024
/**
 * The size of one read of batch headers from a segment file. With the default index interval, one read covers all
 * headers between two index entries.
 */
const WINDOW_BYTES = 8 * 1024
/** The most bytes that a search reads past, after an index entry. */
const SEEK_BYTES_MAX = 8 * WINDOW_BYTES
/** How long a page cache check stays valid. If the pages were evicted meanwhile, one send blocks on the disk. */
const CACHED_FOR_MS = 100
/** How long written bytes are taken to be in the page cache. */
const FRESH_FOR_MS = 2_000

/**
 * A range of complete batches in a segment file, for sending to a socket without a copy. It holds no buffer or file
 * descriptor.
 */
export interface FileRange {
  readonly length: number
  /**
   * Sends bytes without blocking, and returns how many the socket accepted. The caller reads and writes any remainder.
   */
  sendNow(socket: Socket, start: number, sizeBytes: number): number
  /**
   * Reads bytes synchronously from the page cache. Returns undefined if that could block or fails, and the caller then
   * uses `read`.
   */
  readNow(start: number, sizeBytes: number): Uint8Array | undefined
  /** Reads bytes asynchronously. Rejects with a `StorageError` if the log was truncated, compacted or deleted. */
  read(start: number, sizeBytes: number): Promise<Uint8Array>
}

/**
 * Locates the batches from `offset` using the index and their headers, without reading their records. Returns undefined
 * if that could block on the disk or the range is too small.
 *
 * A client cannot detect a damaged base offset, and would skip records. A range therefore has only batches that the
 * next one continues. Gaps and damage are left to a read from the disk, which tells them apart.
 */
export function findRange(
  state: LogState,
  { offset, endOffset, maxBytes, minOneBatch }: Within,
): { range: FileRange; nextOffset: number } | undefined {
  // Stop at the high watermark, because later records could be truncated before the range is sent.
  const limit = Math.min(endOffset, state.highWatermark)
  if (offset >= limit || maxBytes < RANGE_BYTES_MIN) return undefined
  const segment = state.segments.at(state.segments.indexFor(offset))
  const file = segment?.openLog
  if (segment === undefined || file?.isCached === undefined || !segment.areIndexesLoaded) return undefined
  const from = segment.positionFor(offset)
  if (from < segment.sendableFrom || segment.sizeBytes - from < RANGE_BYTES_MIN) return undefined

  const headers = new Headers(file, segment.sizeBytes)
  const start = headers.seek(from, offset)
  if (start === undefined || (headers.sizeBytes > maxBytes && !minOneBatch)) return undefined
  const endMax = Math.min(start + Math.max(maxBytes, minOneBatch ? headers.sizeBytes : 0), segment.sizeBytes)
  if (!headers.areCached(start, Math.min(endMax + WINDOW_BYTES, segment.sizeBytes))) return undefined
  const { view } = headers
  const segmentEndOffset = state.segments.after(segment)?.baseOffset ?? state.logEndOffset
  let end = start
  let nextOffset = offset
  while (!state.epochs.isFlipped(view.partitionLeaderEpoch, view.baseOffset)) {
    const position = end + headers.sizeBytes
    const following = view.lastOffset + 1
    if (position > endMax || following > limit) break
    const isLast = position === segment.sizeBytes
    if (isLast ? following !== segmentEndOffset : !headers.moveTo(position) || view.baseOffset !== following) break
    end = position
    nextOffset = following
    if (isLast) break
  }
  if (end - start < RANGE_BYTES_MIN) return undefined
  state.damage.noteRead(segment, start, end)
  return { range: new SegmentRange(state, segment, start, end - start), nextOffset }
}

/**
 * Returns the range of batches that were found in the tail cache, which saves their copy into the socket. They were just
 * written, so neither their headers nor the page cache need a check.
 */
export function findFreshRange(state: LogState, offset: number, found: RecentRead): FileRange | undefined {
  if (found.sizeBytes < RANGE_BYTES_MIN || found.nextOffset > state.highWatermark) return undefined
  const segment = state.segments.lastCreated
  const distance = state.recent.distanceToEnd(offset, found, state.environment.clock.monotonicMs() - FRESH_FOR_MS)
  if (distance === undefined || distance > segment.sizeBytes) return undefined
  // The empty range only asks whether this platform can send from the page cache.
  if (segment.openLog?.isCached?.(0, 0) !== true) return undefined
  return new SegmentRange(state, segment, segment.sizeBytes - distance, found.sizeBytes)
}

/** Returns the size of the batch that contains `offset`, or undefined if finding it could block on the disk. */
export function findBatchBytes({ segments }: LogState, offset: number): number | undefined {
  const segment = segments.at(segments.indexFor(offset))
  const file = segment?.openLog
  if (segment === undefined || file?.isCached === undefined || !segment.areIndexesLoaded) return undefined
  const from = segment.positionFor(offset)
  // The index of an earlier run may be corrupt, and only a read from the disk detects and repairs that.
  if (from < segment.sendableFrom) return undefined
  const headers = new Headers(file, segment.sizeBytes)
  return headers.seek(from, offset) === undefined ? undefined : headers.sizeBytes
}

/** One buffer serves all logs, because each search is synchronous. */
const window = new Uint8Array(WINDOW_BYTES)
const header = window.subarray(0, HEADER_START_BYTES)

/** Reads batch headers synchronously from the page cache, for a file that ends at `to`. */
class Headers {
  readonly view = new BatchView(window)
  sizeBytes = 0
  readonly #file: DiskFile
  readonly #to: number
  #windowStart = 0
  #windowEnd = 0
  #cachedFrom = 0
  #cachedTo = 0

  constructor(file: DiskFile, to: number) {
    this.#file = file
    this.#to = to
  }

  /**
   * Whether a byte range is in the page cache. The last positive result is reused, because a check takes three system
   * calls.
   */
  areCached(from: number, to: number): boolean {
    if (from >= this.#cachedFrom && to <= this.#cachedTo) return true
    if (!isCached(this.#file, from, to - from)) return false
    this.#cachedFrom = from
    this.#cachedTo = to
    return true
  }

  /** Scans from the byte position `from` to the first batch with `lastOffset >= offset`, and returns its position. */
  seek(from: number, offset: number): number | undefined {
    for (let position = from; this.moveTo(position); position += this.sizeBytes) {
      // A gap may be damage, which only a read from the disk checks.
      if (this.view.lastOffset >= offset) return this.view.baseOffset <= offset ? position : undefined
      if (position - from > SEEK_BYTES_MAX) break
    }
    return undefined
  }

  moveTo(position: number): boolean {
    if (position + HEADER_START_BYTES > this.#to) return false
    if (position < this.#windowStart || position + HEADER_START_BYTES > this.#windowEnd) {
      // After a large batch, the next one is probably large too, and only its header is worth copying.
      const wanted = this.sizeBytes > WINDOW_BYTES / 2 ? header : window.subarray(0, this.#to - position)
      if (!this.areCached(position, position + wanted.length)) return false
      this.#windowStart = position
      this.#windowEnd = position + this.#file.readNow(wanted, position)
      if (position + HEADER_START_BYTES > this.#windowEnd) return false
    }
    const at = position - this.#windowStart
    this.sizeBytes = batchSizeAt(window, at, at + HEADER_START_BYTES)!
    this.view.moveTo(at)
    return true
  }
}

class SegmentRange implements FileRange {
  readonly length: number
  readonly #state: LogState
  readonly #segment: Segment
  readonly #position: number
  #cachedAtMs: number

  constructor(state: LogState, segment: Segment, position: number, length: number) {
    this.#state = state
    this.#segment = segment
    this.#position = position
    this.length = length
    this.#cachedAtMs = state.environment.clock.monotonicMs()
  }

  sendNow(socket: Socket, start: number, sizeBytes: number): number {
    return this.#cachedFile(start)?.sendNow?.(socket, this.#position + start, sizeBytes) ?? 0
  }

  readNow(start: number, sizeBytes: number): Uint8Array | undefined {
    const bytes = Buffer.allocUnsafe(sizeBytes)
    try {
      return this.#cachedFile(start)?.readNow(bytes, this.#position + start) === sizeBytes ? bytes : undefined
    } catch (error) {
      // The caller falls back to the asynchronous `read`, which hits the same error and reports it.
      if (error instanceof DiskError) return undefined
      throw error
    }
  }

  /** Returns the open file if the rest of the range from `start` is in the page cache. */
  #cachedFile(start: number): DiskFile | undefined {
    const file = this.#state.failure === undefined ? this.#segment.openLog : undefined
    const nowMs = this.#state.environment.clock.monotonicMs()
    if (file === undefined || nowMs - this.#cachedAtMs < CACHED_FOR_MS) return file
    if (!isCached(file, this.#position + start, this.length - start)) return undefined
    this.#cachedAtMs = nowMs
    return file
  }

  async read(start: number, sizeBytes: number): Promise<Uint8Array> {
    const state = this.#state
    // The path of a closed log may belong to a new topic by now.
    if (state.failure !== undefined) throw state.failure
    const bytes = Buffer.allocUnsafe(sizeBytes)
    let readBytes: number
    try {
      readBytes = await this.#segment.withLog((file) => file.read(bytes, this.#position + start))
    } catch (error) {
      // Do not fail the log here. The consumer fetches again, and that read detects a failed disk.
      throw storageErrorOf(error, `read ${state.path}`)
    }
    if (readBytes < sizeBytes) throw new StorageError('offline', `${this.#segment.log.path} was truncated`)
    return bytes
  }
}

function isCached(file: DiskFile, position: number, length: number): boolean {
  assert(file.isCached !== undefined, 'a file range exists only on a disk that can query the page cache')
  return file.isCached(position, length)
}
