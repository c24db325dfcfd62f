import { findMatches } from './find-matches.ts'

/**
 * Raw snappy in TypeScript, for a bundled application that has none of the libraries.
 *
 *   block   := decompressed length: unsigned varint, element*
 *   element := tag, ...     the low two bits of the tag: 0 literal, or a copy whose distance takes 1, 2 or 4 bytes (1, 2, 3)
 */

const COPY_BYTES_MAX = 64
/** A longer literal has its length in the one to four bytes after the tag. */
const SHORT_LITERAL_MAX = 60

export function compressSnappyBlock(bytes: Uint8Array): Uint8Array {
  const output = new Uint8Array(32 + bytes.length + Math.ceil(bytes.length / 6))
  let to = 0
  let size = bytes.length
  for (; size >= 0x80; size >>>= 7) output[to++] = size | 0x80
  output[to++] = size
  const writeLiteral = (start: number, end: number) => {
    if (start === end) return
    const count = end - start - 1
    const countBytes = count < SHORT_LITERAL_MAX ? 0 : Math.ceil((32 - Math.clz32(count)) / 8)
    output[to++] = (countBytes === 0 ? count : SHORT_LITERAL_MAX - 1 + countBytes) << 2
    for (let index = 0; index < countBytes; index += 1) output[to++] = count >>> (8 * index)
    output.set(bytes.subarray(start, end), to)
    to += end - start
  }
  const bounds = { startMax: bytes.length, endMax: bytes.length }
  const rest = findMatches(bytes, bounds, (literalStart, matchStart, distance, length) => {
    writeLiteral(literalStart, matchStart)
    for (let left = length; left > 0; left -= COPY_BYTES_MAX) {
      output[to++] = ((Math.min(left, COPY_BYTES_MAX) - 1) << 2) | 2
      output[to++] = distance
      output[to++] = distance >>> 8
    }
  })
  writeLiteral(rest, bytes.length)
  return output.subarray(0, to)
}

/**
 * Decompresses a raw snappy block. The caller must have checked the decompressed length that the block declares. Throws
 * a `RangeError` for a corrupt block.
 */
export function decompressSnappyBlock(block: Uint8Array): Uint8Array {
  let from = 0
  const readInteger = (byteCount: number): number => {
    if (from + byteCount > block.length) throw new RangeError('an element is cut off')
    let value = 0
    for (let index = 0; index < byteCount; index += 1) value += block[from++]! * 256 ** index
    return value
  }
  let size = 0
  for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 128) {
    byte = readInteger(1)
    size += (byte & 0x7f) * scale
  }
  const output = new Uint8Array(size)
  let to = 0
  while (from < block.length) {
    const tag = block[from++]!
    const kind = tag & 3
    const high = tag >>> 2
    if (kind === 0) {
      const length = 1 + (high < SHORT_LITERAL_MAX ? high : readInteger(high - SHORT_LITERAL_MAX + 1))
      if (length > block.length - from || length > size - to) throw new RangeError('a literal passes the end')
      output.set(block.subarray(from, from + length), to)
      from += length
      to += length
      continue
    }
    const length = kind === 1 ? 4 + (high & 7) : 1 + high
    const distance = kind === 1 ? (high >>> 3) * 256 + readInteger(1) : readInteger(kind === 2 ? 2 : 4)
    if (distance === 0 || distance > to || length > size - to) throw new RangeError('a copy is out of bounds')
    for (const end = to + length; to < end; to += 1) output[to] = output[to - distance]!
  }
  if (to !== size) throw new RangeError('the block is shorter than it declares')
  return output
}
