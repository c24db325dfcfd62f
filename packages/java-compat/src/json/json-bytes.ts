// The bundler inlines these constants only because this file has no imports.

export const SPACE = 0x20
export const QUOTE = 0x22
export const COMMA = 0x2c
export const MINUS = 0x2d
export const POINT = 0x2e
export const SLASH = 0x2f
export const ZERO = 0x30
export const NINE = 0x39
export const COLON = 0x3a
export const OPENING_BRACKET = 0x5b
export const BACKSLASH = 0x5c
export const CLOSING_BRACKET = 0x5d
export const OPENING_BRACE = 0x7b
export const CLOSING_BRACE = 0x7d

/** The flags of a valid string. `PLAIN` alone means ASCII without escapes. */
export const PLAIN = 1
export const HAS_ESCAPES = 2
export const HAS_NON_ASCII = 4

/** The size of a word, which is the number of bytes that the functions below examine at once. */
export const WORD_BYTES = 4

/** A double holds every integer of this many digits, and each of these powers of ten, exactly. */
export const EXACT_DIGITS = 15
export const POWERS_OF_TEN = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15]

export function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= NINE
}

/** Returns whether all bytes of a word are decimal digits. */
export function isDigitWord(word: number): boolean {
  return ((word & 0xf0f0f0f0) | (((word + 0x06060606) & 0xf0f0f0f0) >> 4)) === 0x33333333
}

/** Converts a little-endian word of digits to the number that they spell. */
export function parseDigitWord(word: number): number {
  const digits = word & 0x0f0f0f0f
  const pairs = Math.imul(digits, 10) + (digits >> 8)
  return (pairs & 0xff) * 100 + ((pairs >> 16) & 0xff)
}

/** Converts a number below 10,000 to a little-endian word of digits, with leading zeros. */
function formatDigitWord(number: number): number {
  const hundreds = (number / 100) | 0
  const pairs = hundreds | ((number - hundreds * 100) << 16)
  // Multiplying by 103 / 1024 divides both pairs of digits by ten.
  const tens = (Math.imul(pairs, 103) >> 10) & 0x000f000f
  return tens | ((pairs - tens * 10) << 8) | 0x30303030
}

/** The room that `writeInteger` needs. */
export const INTEGER_BYTES_MAX = 20

/** Writes a safe integer and returns the position after it. It may overwrite the three bytes that follow. */
export function writeInteger(view: DataView, position: number, integer: number): number {
  let at = position
  if (integer < 0) view.setUint8(at++, MINUS)
  const size = Math.abs(integer)
  // Two halves that fit 32 bits avoid a floating-point division for each word.
  const high = Math.floor(size / 1e8) | 0
  const low = (size - high * 1e8) | 0
  const first = high > 0 ? high : low
  const word = formatDigitWord(first < 10_000 ? first : (first / 10_000) | 0)
  // The lowest set bit is in the first digit that is not zero, or else in the last digit.
  const digits = (word & 0x0f0f0f) | 0x1000000
  const zeroCount = (31 - Math.clz32(digits & -digits)) >> 3
  view.setInt32(at, word >> (8 * zeroCount), true)
  at += WORD_BYTES - zeroCount
  if (first >= 10_000) {
    view.setInt32(at, formatDigitWord(first % 10_000), true)
    at += WORD_BYTES
  }
  if (high === 0) return at
  view.setInt32(at, formatDigitWord((low / 10_000) | 0), true)
  view.setInt32(at + WORD_BYTES, formatDigitWord(low % 10_000), true)
  return at + 2 * WORD_BYTES
}

/** Skips the ASCII characters that a JSON string holds without an escape, and returns the position after them. */
export function skipPlainBytes(view: DataView, start: number): number {
  for (let at = start; ; at = (at + WORD_BYTES) | 0) {
    const word = view.getInt32(at, true)
    // Each subtraction sets the top bit of a byte that is a control character, a quote or a backslash.
    const borrows = (word - 0x20202020) | ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101)
    const mask = (word | borrows) & 0x80808080
    // A borrow can mark later bytes too, so only the lowest set bit is reliable.
    if (mask !== 0) return at + ((31 - Math.clz32(mask & ~(mask - 1))) >> 3)
  }
}
