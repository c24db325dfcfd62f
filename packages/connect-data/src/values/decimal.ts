import { formatDecimal, formatPlainDecimal, parseDecimal } from '@ottla/java-compat/decimal'
import { shareClass } from '../shared-class.ts'

/**
 * An arbitrary-precision decimal number, like Java's BigDecimal: `unscaled` × 10^-`scale`. 12.34 is 1234 with scale 2.
 */
export class Decimal {
  static {
    shareClass(Decimal, 'Decimal')
  }

  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Parses a string such as `12.34` or `1.2E+3`, keeping its scale. Returns undefined if it is not a number. */
  static parse(text: string): Decimal | undefined {
    const parts = parseDecimal(text)
    return parts && new Decimal(parts.unscaled, parts.scale)
  }

  /** Returns the same number with another scale, or undefined if that would lose digits. */
  withScale(scale: number): Decimal | undefined {
    if (scale === this.scale) return this
    if (scale > this.scale) return new Decimal(this.unscaled * 10n ** BigInt(scale - this.scale), scale)
    const divisor = 10n ** BigInt(this.scale - scale)
    return this.unscaled % divisor === 0n ? new Decimal(this.unscaled / divisor, scale) : undefined
  }

  /** Returns the integer part, truncating towards zero. */
  toBigInt(): bigint {
    if (this.scale <= 0) return this.unscaled * 10n ** BigInt(-this.scale)
    // The magnitude is below 1, so skip computing a possibly huge divisor.
    if (this.scale > digitCount(this.unscaled)) return 0n
    return this.unscaled / 10n ** BigInt(this.scale)
  }

  /** Returns the lowest `bits` bits of the integer part as a signed integer, like Java's `intValue` and `longValue`. */
  lowBits(bits: number): bigint {
    // The lowest 64 bits of a multiple of 10^64 are zero. Without this shortcut, a large exponent could allocate a
    // gigabyte.
    return this.scale < -64 ? 0n : BigInt.asIntN(bits, this.toBigInt())
  }

  /** Returns the nearest JavaScript number, which may lose digits. */
  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`)
  }

  /**
   * Formats the number as Java's BigDecimal does, with an exponent if the scale is negative or the number is very
   * small.
   */
  toString(): string {
    return formatDecimal(this.unscaled, this.scale)
  }

  /** Formats the number without an exponent. */
  toPlainString(): string {
    return formatPlainDecimal(this.unscaled, this.scale)
  }

  /** Serializes as a string, so that JSON.stringify loses no digits. */
  toJSON(): string {
    return this.toString()
  }
}

function digitCount(value: bigint): number {
  return String(value < 0n ? -value : value).length
}
