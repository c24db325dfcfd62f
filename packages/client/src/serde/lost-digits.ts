/** Producers in other languages write times and integers with more digits than JavaScript's types have. */
import type { SerdeContext } from './serde.ts'

const losses = {
  timestamp:
    'a timestamp that is finer than a millisecond, which a Date cuts. To keep it, declare the field as a string.',
  integer: 'an integer beyond 2^53, which a number rounds. To keep it, let the producer write it as a string.',
}

/** Warns of the first loss of one kind in one serde. */
export class LostDigitsWarning {
  hasWarned = false
  readonly #loss: string

  constructor(kind: keyof typeof losses) {
    this.#loss = losses[kind]
  }

  report(context: SerdeContext | undefined): void {
    if (this.hasWarned) return
    this.hasWarned = true
    process.emitWarning(`A record of ${context?.topic ?? 'a topic'} has ${this.#loss}`, { code: 'OTTLA_DIGITS_LOST' })
  }
}

/** Returns a check of valid JSON, which begins at `start`. It warns of the first integer that a number rounds. */
export function createRoundingCheck(): (bytes: Uint8Array, start: number, context: SerdeContext | undefined) => void {
  const warning = new LostDigitsWarning('integer')
  return (bytes, start, context) => {
    if (!warning.hasWarned && hasRoundedInteger(bytes, start)) warning.report(context)
  }
}

/** The length of 2^53. Every shorter integer is exact, so the search looks at only one in this many bytes. */
const DIGITS_MIN = 16
const MAX_SAFE_DIGITS = String(Number.MAX_SAFE_INTEGER)
const QUOTE = 0x22
const DOT = 0x2e
const BACKSLASH = 0x5c
const LOWER_E = 0x65
const UPPER_E = 0x45

/** Returns whether valid JSON has an integer that would be written differently after `JSON.parse`. */
export function hasRoundedInteger(bytes: Uint8Array, start: number): boolean {
  const { length } = bytes
  // Strings are skipped only up to a candidate, and never twice. This position is always outside a string.
  let outside = start
  for (let at = start + DIGITS_MIN - 1; at < length; at += DIGITS_MIN) {
    if (!isDigit(bytes[at]!)) continue
    let first = at
    while (first > start && isDigit(bytes[first - 1]!)) first--
    while (at < length && isDigit(bytes[at]!)) at++
    if (isSafe(bytes, first, at) || !isWholeToken(bytes, start, first, at)) continue
    while (outside < first) outside = bytes[outside] === QUOTE ? findStringEnd(bytes, outside) : outside + 1
    if (outside > first) continue
    const digits = Buffer.from(bytes.buffer, bytes.byteOffset + first, at - first).toString('latin1')
    if (String(Number(digits)) !== digits) return true
  }
  return false
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39
}

/** Times in microseconds have 16 digits too, and are common, so they are recognized without an allocation. */
function isSafe(bytes: Uint8Array, first: number, end: number): boolean {
  if (end - first !== DIGITS_MIN) return end - first < DIGITS_MIN
  for (let index = 0; index < DIGITS_MIN; index++) {
    const difference = bytes[first + index]! - MAX_SAFE_DIGITS.charCodeAt(index)
    if (difference !== 0) return difference < 0
  }
  return true
}

/** Returns false if the digits are a part of a floating-point number, or the beginning of a string. */
function isWholeToken(bytes: Uint8Array, start: number, first: number, end: number): boolean {
  const before = first > start ? bytes[first - 1] : undefined
  const after = bytes[end]
  return before !== DOT && before !== QUOTE && after !== DOT && after !== LOWER_E && after !== UPPER_E
}

/** Returns the position after the closing quote. */
function findStringEnd(bytes: Uint8Array, quote: number): number {
  let at = quote + 1
  while (at < bytes.length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1
  return at + 1
}
