import { type Clock, type DiskFile, paced } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { ATTRIBUTES_AT, BatchCursor, BatchView, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'

const BATCHES_PER_STEP = 2_000
const CHUNK_BYTES = 1024 * 1024
/** For a larger batch, the scan verifies the CRC incrementally before allocating memory for it. */
const LARGE_BYTES = 16 * 1024 * 1024
/** The smallest chunk. It is enough to read a batch's length. */
const CHUNK_BYTES_MIN = 64

export interface ScanOptions {
  /** The position of the first batch. The scan ends at position `to`. */
  readonly from: number
  readonly to: number
  readonly verifyCrc?: boolean
  /** Paces the visits, because a chunk can hold many thousands of batches and many logs are scanned at once. */
  readonly clock?: Clock
  /** The size of the first read, for scans that usually stop early. */
  readonly chunkBytes?: number
}

export interface ScanResult {
  /** The position after the last valid batch that was visited. */
  readonly end: number
  /** The damage that ended the scan, or undefined if it reached `to` or the visitor ended it. */
  readonly damage: string | undefined
}

/**
 * Visits the batches of a `.log` file in order, reading about a megabyte at a time. The view and its bytes are reused,
 * so the visitor must not keep them. The visitor returns `false` to end the scan before its batch, or `'stop'` to end
 * it after its batch.
 *
 * A truncated or malformed batch ends the scan as damage, and so does a wrong CRC if `verifyCrc` is set.
 */
export async function scanBatches(
  file: DiskFile,
  options: ScanOptions,
  visit: (batch: BatchView, position: number) => boolean | 'stop' | undefined,
): Promise<ScanResult> {
  const { to, verifyCrc = false, clock } = options
  let position = options.from
  // A position from an index is past the end if the segment was truncated after the lookup.
  if (position >= to) return { end: position, damage: undefined }
  let buffer = new Uint8Array(Math.min(Math.max(options.chunkBytes ?? CHUNK_BYTES, CHUNK_BYTES_MIN), to - position))
  while (position < to) {
    const wanted = buffer.subarray(0, Math.min(buffer.length, to - position))
    const read = await file.read(wanted, position)
    const cursor = new BatchCursor(buffer, { end: read })
    const step = (): ScanResult | 'more' | undefined => {
      for (let count = 0; count < BATCHES_PER_STEP; count += 1) {
        if (!cursor.moveNext()) return undefined
        const { view } = cursor
        const start = position + view.position
        if (verifyCrc && !view.isCrcValid()) return { end: start, damage: `wrong checksum at ${start}` }
        const answer = visit(view, start)
        if (answer === false) return { end: start, damage: undefined }
        if (answer === 'stop') return { end: position + cursor.position, damage: undefined }
      }
      return 'more'
    }
    try {
      let result: ReturnType<typeof step> = 'more'
      while (result === 'more') result = clock === undefined ? step() : await paced(clock, step)
      if (result !== undefined) return result
    } catch (error) {
      if (!(error instanceof CorruptBatchError)) throw error
      const end = position + cursor.position
      return { end, damage: `${error.kind} at ${end}` }
    }
    position += cursor.position
    if (position >= to) break
    // The chunk has no complete batch: either the batch is larger than the buffer, or the file ends inside it.
    if (cursor.position === 0) {
      const size = sizeOfFirst(buffer, read)
      if (size > to - position || read < wanted.length) return { end: position, damage: `cut short at ${position}` }
      if (size <= buffer.length) continue
      // Verify the CRC before allocating a buffer for the batch. Otherwise one flipped bit in its length field could
      // allocate half a gigabyte.
      const isDoubtful = verifyCrc && size > LARGE_BYTES
      if (isDoubtful && !(await isWholeInFile(file, new BatchView(buffer), position))) {
        return { end: position, damage: `wrong checksum at ${position}` }
      }
      buffer = new Uint8Array(size)
    } else if (buffer.length < Math.min(CHUNK_BYTES, to - position)) {
      buffer = new Uint8Array(Math.min(CHUNK_BYTES, to - position))
    }
  }
  return { end: position, damage: undefined }
}

/** Verifies the CRC of the batch whose header `view` shows, reading the file in chunks. */
async function isWholeInFile(file: DiskFile, view: BatchView, position: number): Promise<boolean> {
  const { sizeBytes, crc, magic } = view
  // Skip the CRC check for the legacy formats (magic 0 and 1). Current clients do not write batches this large in those
  // formats.
  if (magic < 2) return true
  const piece = new Uint8Array(CHUNK_BYTES)
  let found = 0
  for (let at = ATTRIBUTES_AT; at < sizeBytes; at += piece.length) {
    const bytes = piece.subarray(0, Math.min(piece.length, sizeBytes - at))
    if ((await file.read(bytes, position + at)) < bytes.length) return false
    found = crc32c(bytes, found)
  }
  return found === crc
}

function sizeOfFirst(buffer: Uint8Array, end: number): number {
  return batchSizeAt(buffer, 0, end) ?? Number.POSITIVE_INFINITY
}
