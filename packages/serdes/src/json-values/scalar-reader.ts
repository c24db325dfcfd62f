import { Buffer } from 'node:buffer'
import { shortAscii } from '../avro/codec/short-ascii.ts'
import { BACKSLASH, MINUS, POINT, QUOTE, SPACE, ZERO } from './json-bytes.ts'

export const INPUT_BYTES_MAX = 16 * 1024

/** Up to this many digits, an integer and a power of ten are both exact, so their quotient is rounded correctly. */
const EXACT_DIGITS = 15

const memory = new ArrayBuffer(INPUT_BYTES_MAX + 8)
const [TRUE, NULL, FALS, ALSE] = ['true', 'null', 'fals', 'alse'].map((word) => Buffer.from(word).readInt32LE())

/** A copy of the record that is being read. A zero byte follows it, at which every token fails to match. */
export const input = { bytes: Buffer.from(memory), view: new DataView(memory), position: 0 }

/** Reads a string, a number, a boolean or null, and sets `input.position` to its end. Returns undefined for anything else. */
export function readScalar(start: number): unknown {
  const { bytes, view } = input
  const first = bytes[start]!
  if (first === QUOTE) return readString(bytes, start + 1)
  if (first <= ZERO + 9) return readNumber(bytes, start)
  const word = view.getInt32(start, true)
  input.position = start + (word === FALS ? 5 : 4)
  if (word === NULL) return null
  if (word === TRUE) return true
  return word === FALS && view.getInt32(start + 1, true) === ALSE ? false : undefined
}

function readString(bytes: Buffer, start: number): string | undefined {
  let end = start
  let hasEscapes = false
  for (let code = bytes[end]!; code !== QUOTE; code = bytes[++end]!) {
    if (code === BACKSLASH) {
      hasEscapes = true
      code = bytes[++end]!
    }
    if (code < SPACE) return undefined
  }
  input.position = end + 1
  const text = shortAscii(bytes, start, end - start) ?? decodeUtf8(start, end)
  return hasEscapes && text !== undefined ? (parseIfValid(`"${text}"`) as string | undefined) : text
}

function decodeUtf8(start: number, end: number): string | undefined {
  const text = input.bytes.toString(undefined, start, end)
  return text.includes('\ufffd') ? undefined : text
}

function readNumber(bytes: Buffer, start: number): number | undefined {
  const first = bytes[start] === MINUS ? start + 1 : start
  let end = first
  let digits = 0
  let divisor = 1
  for (; isDigit(bytes[end]!); end++) digits = digits * 10 + (bytes[end]! - ZERO)
  if (end === first || (bytes[first] === ZERO && end > first + 1)) return undefined
  if (bytes[end] === POINT) {
    for (end++; isDigit(bytes[end]!); end++, divisor *= 10) digits = digits * 10 + (bytes[end]! - ZERO)
    digits /= divisor
    if (Number.isInteger(digits)) return undefined
  }
  if (end - first > EXACT_DIGITS) return undefined
  input.position = end
  if (first === start) return digits
  return digits === 0 ? undefined : -digits
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9
}

export function parseIfValid(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The general parser reads the record next, and reports the error.
    return undefined
  }
}
