import type { DiskFile } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { ATTRIBUTES_AT, BatchCursor, BatchView, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'

const CHUNK_BYTES = 1024 * 1024
/** So much memory is taken for a batch without a look at its checksum. */
const LARGE_BYTES = 16 * 1024 * 1024
/** This much of a batch shows its size. */
const CHUNK_BYTES_MIN = 64

export interface ScanOptions {
  /** Where the first batch begins, and where the file ends for us. */
  readonly from: number
  readonly to: number
  readonly verifyCrc?: boolean
  /** First chunk to read, where little is wanted. */
  readonly chunkBytes?: number
}

export interface ScanResult {
  /** One past the last good batch that was visited. */
  readonly end: number
  /** Why the scan ended before `to`; `undefined` where it did not, or where the visitor ended it. */
  readonly damage: string | undefined
}

/**
 * Visits the batches of a `.log` file one after the other, in chunks, so that a segment of a gigabyte costs
 * a megabyte of memory. The view is the same object each time and its bytes are read over: nothing of it may
 * be kept. A visitor ends the scan with `false` (its batch then does not count) and `'stop'` (it does).
 *
 * A batch that is truncated, impossible or (where asked) wrong in its checksum ends the scan as damage.
 */
export async function scanBatches(
  file: DiskFile,
  options: ScanOptions,
  visit: (batch: BatchView, position: number) => boolean | 'stop' | undefined,
): Promise<ScanResult> {
  const { to, verifyCrc = false } = options
  let position = options.from
  let buffer = new Uint8Array(Math.min(Math.max(options.chunkBytes ?? CHUNK_BYTES, CHUNK_BYTES_MIN), to - position))
  while (position < to) {
    const wanted = buffer.subarray(0, Math.min(buffer.length, to - position))
    const read = await file.read(wanted, position)
    const cursor = new BatchCursor(buffer, { end: read })
    try {
      while (cursor.moveNext()) {
        const { view } = cursor
        const start = position + view.position
        if (verifyCrc && !view.isCrcValid()) return { end: start, damage: `wrong checksum at ${start}` }
        const answer = visit(view, start)
        if (answer === false) return { end: start, damage: undefined }
        if (answer === 'stop') return { end: position + cursor.position, damage: undefined }
      }
    } catch (error) {
      if (!(error instanceof CorruptBatchError)) throw error
      const end = position + cursor.position
      return { end, damage: `${error.kind} at ${end}` }
    }
    position += cursor.position
    if (position >= to) break
    // Nothing of what was read is whole: the batch is larger than the buffer, or the file ends inside it.
    if (cursor.position === 0) {
      const size = sizeOfFirst(buffer, read)
      if (size > to - position || read < wanted.length) return { end: position, damage: `cut short at ${position}` }
      if (size <= buffer.length) continue
      // A single wrong bit in a length may ask for half a gigabyte.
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

/** Whether the batch that `view` shows the beginning of bears its checksum, told a piece at a time. */
async function isWholeInFile(file: DiskFile, view: BatchView, position: number): Promise<boolean> {
  const { sizeBytes, crc, magic } = view
  // Today's clients write no larger ones of the old formats.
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
