import { assert, DiskError, type DiskFile, type Socket } from '@ottla/platform'
import { BatchView, batchSizeAt } from '@ottla/protocol/record'
import type { Within } from '../batches/recent-batches.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'

/** Below this size a copy costs less than the system calls that avoid it. */
const RANGE_BYTES_MIN = 32 * 1024
/** Bytes of a batch that show its size and last offset. */
export const HEADER_START_BYTES = 27
/** Headers are read in windows of this size. With the default index interval, one holds all between two entries. */
const WINDOW_BYTES = 8 * 1024
const WINDOWS_MAX = 8
/** Pages that were just found in the cache are taken to be there still. At worst one send waits for the disk. */
const CACHED_FOR_MS = 100

/** Whole batches that stay in their file until a socket takes them. It holds neither memory nor a descriptor. */
export interface FileRange {
  readonly length: number
  /** Returns how many bytes the socket took at once. With fewer than `sizeBytes`, the caller reads what follows. */
  sendNow(socket: Socket, start: number, sizeBytes: number): number
  /** `undefined` where that could wait for the disk, or fails. The caller then goes on with `read`. */
  readNow(start: number, sizeBytes: number): Uint8Array | undefined
  /** Rejects with a `StorageError` when the bytes are gone: the log was truncated, compacted or deleted. */
  read(start: number, sizeBytes: number): Promise<Uint8Array>
}

/**
 * Finds the batches from `offset` on by the index and a few headers, without reading their records. Returns `undefined`
 * where that could wait for the disk or is not worth it.
 */
export function findRange(
  state: LogState,
  { offset, endOffset, maxBytes, minOneBatch }: Within,
): { range: FileRange; nextOffset: number } | undefined {
  // What is above the high watermark may be truncated while the range waits for its socket.
  const limit = Math.min(endOffset, state.highWatermark)
  if (offset >= limit || maxBytes < RANGE_BYTES_MIN) return undefined
  const segment = state.segments.at(state.segments.indexFor(offset))
  const file = segment?.openLog
  if (segment === undefined || file?.isCached === undefined || !segment.areIndexesLoaded) return undefined
  const from = segment.positionFor(offset)
  if (from < segment.sendableFrom || segment.sizeBytes - from < RANGE_BYTES_MIN) return undefined

  const headers = new Headers(file, segment.sizeBytes)
  let start = from
  while (headers.moveTo(start) && headers.view.lastOffset < offset) start += headers.sizeBytes
  if (!headers.moveTo(start)) return undefined
  const endMax = Math.min(start + Math.max(maxBytes, minOneBatch ? headers.sizeBytes : 0), segment.sizeBytes)
  if (!headers.areCached(start, Math.min(endMax + WINDOW_BYTES, segment.sizeBytes))) return undefined
  let end = Math.max(start, Math.min(segment.batchPlaceUpTo(endMax), segment.positionFor(limit - 1)))
  if (!headers.moveTo(end)) return undefined
  let nextOffset = headers.view.baseOffset
  while (headers.moveTo(end) && headers.view.lastOffset < limit && end + headers.sizeBytes <= endMax) {
    nextOffset = headers.view.lastOffset + 1
    end += headers.sizeBytes
  }
  if (end - start < RANGE_BYTES_MIN) return undefined
  return { range: new SegmentRange(state, segment, start, end - start), nextOffset }
}

/** Shared by all logs: a search ends in the turn in which it began. */
const window = new Uint8Array(WINDOW_BYTES)

/** Reads batch headers from a file that ends at `to`, as long as they are cached. */
class Headers {
  readonly view = new BatchView(window)
  sizeBytes = 0
  readonly #file: DiskFile
  readonly #to: number
  #windowStart = 0
  #windowEnd = 0
  #windowsLeft = WINDOWS_MAX
  #cachedFrom = 0
  #cachedTo = 0

  constructor(file: DiskFile, to: number) {
    this.#file = file
    this.#to = to
  }

  /** Remembers the last answer, because asking takes three system calls. */
  areCached(from: number, to: number): boolean {
    if (from >= this.#cachedFrom && to <= this.#cachedTo) return true
    if (!isCached(this.#file, from, to - from)) return false
    this.#cachedFrom = from
    this.#cachedTo = to
    return true
  }

  moveTo(position: number): boolean {
    if (position + HEADER_START_BYTES > this.#to) return false
    if (position < this.#windowStart || position + HEADER_START_BYTES > this.#windowEnd) {
      const wanted = window.subarray(0, this.#to - position)
      if (this.#windowsLeft === 0 || !this.areCached(position, position + wanted.length)) return false
      this.#windowsLeft -= 1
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
      // `read` meets the same failure, and reports it.
      if (error instanceof DiskError) return undefined
      throw error
    }
  }

  /** The open file, if all of the range from `start` on is cached. */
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
      // The consumer fetches again, and that read decides whether the disk has failed.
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
