import type { DiskFile } from '@ottla/platform'
import type { LogConfig } from '../config.ts'

/**
 * Returns the initial size of a new segment file. With `preallocate`, the file starts at the full segment size and
 * unused space reads as zeros. It is trimmed on roll, on clean shutdown, or by recovery.
 */
export function preallocatedBytes({ isPreallocated, segmentSizeBytes }: LogConfig): number {
  return isPreallocated ? segmentSizeBytes : 0
}

/**
 * How many bytes after the last batch are checked for zeros in a file of the preallocated size. The check is limited
 * because each of a thousand logs could have a gigabyte of zeros. A power loss leaves no gap of zeros larger than this
 * between written data.
 */
const LOOK_BYTES = 16 * 1024 * 1024
const CHUNK_BYTES = 1024 * 1024

/** Whether a segment file contains only zeros from `end`, the end of its last valid batch. */
export async function hasOnlyZeros(
  file: DiskFile,
  { end, sizeBytes, config }: { end: number; sizeBytes: number; config: LogConfig },
): Promise<boolean> {
  const to = sizeBytes === config.segmentSizeBytes ? Math.min(sizeBytes, end + LOOK_BYTES) : sizeBytes
  const words = new Int32Array(Math.ceil(Math.min(CHUNK_BYTES, to - end) / 4))
  const bytes = new Uint8Array(words.buffer)
  for (let position = end; position < to;) {
    // Clear the buffer, because a partly filled last word could keep bytes from the previous read.
    words.fill(0)
    const read = await file.read(bytes.subarray(0, Math.min(bytes.length, to - position)), position)
    if (read === 0) break
    if (words.some((word) => word !== 0)) return false
    position += read
  }
  return true
}
