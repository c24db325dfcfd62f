import { findMatches } from './find-matches.ts'

/** The format requires that the last match starts this far before the end, and that the last five bytes are literals. */
const LAST_MATCH_MARGIN = 12
const LAST_LITERALS = 5

/**
 * Compresses one lz4 block in TypeScript, for a bundled application that has none of the libraries. Like the libraries, it
 * writes the length as uint32 LE first. lz4-block.ts describes the format.
 */
export function compressLz4Block(bytes: Uint8Array): Uint8Array {
  const output = new Uint8Array(20 + bytes.length + Math.ceil(bytes.length / 255))
  new DataView(output.buffer).setUint32(0, bytes.length, true)
  let to = 4
  const writeRest = (count: number) => {
    if (count < 15) return
    let left = count - 15
    for (; left >= 255; left -= 255) output[to++] = 255
    output[to++] = left
  }
  const writeLiterals = (start: number, end: number, copyCode: number) => {
    output[to++] = (Math.min(end - start, 15) << 4) | Math.min(copyCode, 15)
    writeRest(end - start)
    output.set(bytes.subarray(start, end), to)
    to += end - start
  }
  const bounds = { startMax: bytes.length - LAST_MATCH_MARGIN, endMax: bytes.length - LAST_LITERALS }
  const rest = findMatches(bytes, bounds, (literalStart, matchStart, distance, length) => {
    writeLiterals(literalStart, matchStart, length - 4)
    output[to++] = distance
    output[to++] = distance >>> 8
    writeRest(length - 4)
  })
  writeLiterals(rest, bytes.length, 0)
  return output.subarray(0, to)
}
