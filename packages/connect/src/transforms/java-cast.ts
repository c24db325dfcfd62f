import { withAsciiDigits } from '@ottla/connect-data'

/** Parses an integer as Java does: an optional sign and digits, without whitespace. Returns undefined if it is invalid. */
export function parseInteger(text: string): bigint | undefined {
  const digits = withAsciiDigits(text)
  return /^[+-]?\d+$/.test(digits) ? BigInt(digits.replace('+', '')) : undefined
}

/** Parses a float as Java does, allowing surrounding whitespace and an `f` or `d` suffix. */
export function parseFloatLikeJava(text: string): number | undefined {
  const [, digits, word] =
    /^\s*(?:([+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?|([+-]?(?:NaN|Infinity)))\s*$/.exec(text) ?? []
  if (word !== undefined) return word.endsWith('NaN') ? Number.NaN : Number(word)
  return digits === undefined ? undefined : Number(digits)
}

/** Converts a float to an int32 or int64 as Java does: out-of-range values saturate, and NaN becomes 0. */
export function floatToInteger(value: number, bits: 32 | 64): bigint {
  if (Number.isNaN(value)) return 0n
  const limit = 2n ** BigInt(bits - 1)
  if (value >= Number(limit)) return limit - 1n
  return value <= -Number(limit) ? -limit : BigInt(Math.trunc(value))
}
