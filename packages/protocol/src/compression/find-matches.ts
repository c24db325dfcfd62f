const HASH_BITS = 14
const MATCH_BYTES_MIN = 4
const DISTANCE_MAX = 65_535

let table: Int32Array | undefined

/**
 * A greedy LZ77 match search for the compressors written in TypeScript. Calls `onMatch` for each repeated sequence of
 * at least four bytes, passing also the position of the literal bytes before it. Returns the position of the literal
 * bytes after the last match. No match starts after `startMax` or extends beyond `endMax`.
 */
export function findMatches(
  bytes: Uint8Array,
  { startMax, endMax }: { readonly startMax: number; readonly endMax: number },
  onMatch: (literalStart: number, matchStart: number, distance: number, length: number) => void,
): number {
  table ??= new Int32Array(1 << HASH_BITS)
  const lastSeen = table.fill(-1)
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  let literalStart = 0
  for (let position = 0; position <= startMax && position + MATCH_BYTES_MIN <= endMax;) {
    const word = view.getInt32(position, true)
    const slot = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS)
    const candidate = lastSeen[slot]!
    lastSeen[slot] = position
    if (candidate < 0 || position - candidate > DISTANCE_MAX || view.getInt32(candidate, true) !== word) {
      // Advances in longer steps the longer no match has been found, so that incompressible data is skipped quickly.
      position += 1 + ((position - literalStart) >>> 6)
      continue
    }
    let length = MATCH_BYTES_MIN
    while (position + length < endMax && bytes[candidate + length] === bytes[position + length]) length += 1
    onMatch(literalStart, position, position - candidate, length)
    position += length
    literalStart = position
  }
  return literalStart
}
