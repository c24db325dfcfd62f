import { type DiskFile, noteSituation } from '@ottla/platform'
import {
  ATTRIBUTES_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  BatchView,
  LENGTH_AT,
  readInt32,
  writeInt64,
} from '@ottla/protocol/record'
import { FileChecksums } from './file-checksums.ts'

/** The valid batches found after damage in a `.log` file. */
export interface BatchesAfterDamage {
  readonly bytes: number
  /** The position of the first valid batch. `offset` is its base offset. */
  readonly position: number
  readonly offset: number
}

export interface DamagedRange {
  /** The position where the damage starts. The search ends at `to`. */
  readonly from: number
  readonly to: number
  /** The first offset that is missing. */
  readonly nextOffset: number
}

const CHUNK_BYTES = 1024 * 1024
/** A batch up to this size is verified in the read buffer, and a larger one through `FileChecksums`. */
const SMALL_BYTES = 16 * 1024
const MAGIC_AT = 16
const MAGIC = 2
const SECTOR_BYTES = 512
const OFFSET_BYTES = 8
const OFFSET_SPAN_MAX = 0x7fffffff

/**
 * Searches after damage for valid batches: magic 2, a correct CRC and plausible offsets. Returns undefined if there are
 * none, as after a torn write.
 *
 * The damaged batch's length is unknown, so any byte could start a batch that extends to the end of the file. The work
 * per candidate is bounded, or the search would be quadratic in the file size.
 */
export async function findNextValidBatch(
  file: DiskFile,
  { from, to, nextOffset }: DamagedRange,
): Promise<BatchesAfterDamage | undefined> {
  const checksums = new FileChecksums(file, from)
  const buffer = new Uint8Array(Math.min(CHUNK_BYTES, to - from))
  let first: { position: number; offset: number } | undefined
  let bytes = 0
  let expected = nextOffset
  let position = from
  while (position + BATCH_HEADER_BYTES <= to) {
    const read = await file.read(buffer.subarray(0, Math.min(buffer.length, to - position)), position)
    if (read < BATCH_HEADER_BYTES) break
    const last = read - BATCH_HEADER_BYTES
    let at = nextMagic(buffer, 0, last)
    while (at <= last) {
      const size = plausibleSize(buffer, at, expected, to - position - at)
      if (size > 0) {
        const view = new BatchView(buffer, at)
        const start = position + at
        const isWhole =
          size <= SMALL_BYTES && at + size <= read
            ? view.isCrcValid()
            : (await checksums.of(start + ATTRIBUTES_AT, start + size)) === view.crc
        if (isWhole) {
          first ??= { position: start, offset: view.baseOffset }
          bytes += size
          expected = view.lastOffset + 1
          at += size
          continue
        }
      }
      at = nextMagic(buffer, at + 1, last)
    }
    position += at
  }
  return first === undefined ? undefined : { ...first, bytes }
}

/** Returns the next position at or after `at` whose magic byte is 2, or `last + 1` if there is none. */
function nextMagic(bytes: Uint8Array, at: number, last: number): number {
  const found = bytes.indexOf(MAGIC, at + MAGIC_AT) - MAGIC_AT
  return found < at || found > last ? last + 1 : found
}

/** Returns the batch size if the header at `at` is plausible, and otherwise 0. */
function plausibleSize(bytes: Uint8Array, at: number, nextOffset: number, remainingBytes: number): number {
  if (bytes[at + MAGIC_AT] !== MAGIC) return 0
  const size = readInt32(bytes, at + LENGTH_AT) + BATCH_PREFIX_BYTES
  if (size < BATCH_HEADER_BYTES || size > remainingBytes) return 0
  const view = new BatchView(bytes, at)
  const { baseOffset, lastOffsetDelta } = view
  return baseOffset >= nextOffset && baseOffset - nextOffset < OFFSET_SPAN_MAX && lastOffsetDelta >= 0 ? size : 0
}

/**
 * Whether any disk sector between the damage and the next valid batch is all zeros. A power loss leaves such holes in
 * unsynced data, while corruption of synced data (bit rot) does not.
 */
export async function hasUnwrittenSector(file: DiskFile, range: DamagedRange, wholeAt: number): Promise<boolean> {
  const chunk = new Uint8Array(CHUNK_BYTES)
  for (let start = range.from; start < wholeAt;) {
    // Align chunks to sector boundaries.
    const end = Math.min((Math.floor(start / CHUNK_BYTES) + 1) * CHUNK_BYTES, range.to)
    const read = await file.read(chunk.subarray(0, end - start), start)
    for (let at = 0; at < Math.min(read, wholeAt - start);) {
      const sectorEnd = Math.min(read, (Math.floor((start + at) / SECTOR_BYTES) + 1) * SECTOR_BYTES - start)
      // The missing batch would start with its base offset, whose leading bytes are zero anyway. Those zeros are not
      // evidence of an unwritten sector.
      const zerosMax = start + at === range.from ? leadingZeros(range.nextOffset) : OFFSET_BYTES
      if (sectorEnd - at > zerosMax && chunk.subarray(at, sectorEnd).every((byte) => byte === 0)) {
        noteSituation('unwritten-sector-before-valid-batch')
        return true
      }
      at = sectorEnd
    }
    if (read < end - start) return false
    start = end
  }
  return false
}

/** Counts the leading zero bytes of an offset encoded as a big-endian int64. */
function leadingZeros(offset: number): number {
  const bytes = new Uint8Array(OFFSET_BYTES)
  writeInt64(bytes, 0, offset)
  const first = bytes.findIndex((byte) => byte !== 0)
  return first === -1 ? OFFSET_BYTES : first
}
