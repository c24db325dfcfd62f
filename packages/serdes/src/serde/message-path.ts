/**
 * Identifies the message of a Protobuf file that a record contains:
 *
 * ```
 * path := count: varint   index: varint, count times
 * ```
 *
 * Each index selects a message at one nesting level: [1, 0] is the first message inside the file's second message. The
 * varints are zigzag-encoded. The first message of the file, [0], is the single byte 0.
 */
export type MessagePath = readonly number[]

/** The maximum path length. The registry accepts no schema that is nested deeper. */
const DEPTH_MAX = 100

export const FIRST_MESSAGE: MessagePath = [0]

export interface FoundPath {
  readonly path: MessagePath
  /** The position after the path. */
  readonly end: number
}

export function readMessagePath(bytes: Uint8Array, start: number): FoundPath {
  let position = start
  const next = (): number => {
    let value = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = bytes[position++]
      if (byte === undefined) break
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1)
    }
    return -1
  }
  const count = next()
  if (count === 0) return { path: FIRST_MESSAGE, end: position }
  const path: number[] = []
  if (count > 0 && count <= DEPTH_MAX) while (path.length < count && (path.at(-1) ?? 0) >= 0) path.push(next())
  if (path.length === 0 || path.at(-1)! < 0) {
    throw new TypeError('the data have no valid Protobuf message index')
  }
  return { path, end: position }
}

export function writeMessagePath(path: MessagePath): Uint8Array {
  if (path.length === 1 && path[0] === 0) return Uint8Array.of(0)
  const bytes: number[] = []
  for (const value of [path.length, ...path]) {
    let rest = value * 2
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80)
    bytes.push(rest)
  }
  return Uint8Array.from(bytes)
}
