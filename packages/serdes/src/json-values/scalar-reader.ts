import { EXACT_DIGITS, JsonCursor, NINE, PLAIN, POWERS_OF_TEN, QUOTE } from '@ottla/java-compat/json-core'
import { shortAscii } from '../avro/codec/short-ascii.ts'

export const INPUT_BYTES_MAX = 16 * 1024

/** Holds the record that is being read. */
export const input = new JsonCursor(INPUT_BYTES_MAX)

/** Reads a string, a number, a boolean or null. Returns undefined for anything else, and for values on which parsers differ. */
export function readScalar(cursor: JsonCursor): unknown {
  const { bytes, position: start } = cursor
  const first = bytes[start]!
  if (first === QUOTE) {
    const flags = cursor.skipString()
    if (flags === 0) return undefined
    if (flags === PLAIN)
      return shortAscii(bytes, start + 1, cursor.position - start - 2) ?? cursor.decodeString(start, flags)
    const text = cursor.decodeString(start, flags)
    return text.includes('\ufffd') ? undefined : text
  }
  if (first > NINE) return cursor.readLiteral()
  if (!cursor.readNumber() || cursor.hasExponent || cursor.digitCount > EXACT_DIGITS) return undefined
  const { unscaled, scale } = cursor
  if (scale === 0) return Object.is(unscaled, -0) ? undefined : unscaled
  const number = unscaled / POWERS_OF_TEN[scale]!
  // Connect's parser counts the point among the 15 digits.
  return Number.isInteger(number) || cursor.digitCount === EXACT_DIGITS ? undefined : number
}
