import { formatDecimal, formatPlainDecimal, parseDecimal } from '@ottla/java-compat/decimal'
import { shareClass } from '../shared-class.ts'

/** An exact number: `unscaled` with its point `scale` digits from the right. 12.34 is 1234 with scale 2. */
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

  /** Reads `12.34` and `1.2E+3`; `undefined` for what is not a number. The digits behind the point give the scale. */
  static parse(text: string): Decimal | undefined {
    const parts = parseDecimal(text)
    return parts && new Decimal(parts.unscaled, parts.scale)
  }

  /** The number with another scale; `undefined` where digits would be lost. */
  withScale(scale: number): Decimal | undefined {
    if (scale === this.scale) return this
    if (scale > this.scale) return new Decimal(this.unscaled * 10n ** BigInt(scale - this.scale), scale)
    const divisor = 10n ** BigInt(this.scale - scale)
    return this.unscaled % divisor === 0n ? new Decimal(this.unscaled / divisor, scale) : undefined
  }

  /** The whole part. */
  toBigInt(): bigint {
    if (this.scale <= 0) return this.unscaled * 10n ** BigInt(-this.scale)
    // More digits behind the point than there are: dividing would only make a huge divisor first.
    if (this.scale > digitCount(this.unscaled)) return 0n
    return this.unscaled / 10n ** BigInt(this.scale)
  }

  /** The lowest bits of the whole part, as Java makes an integer of it. */
  lowBits(bits: number): bigint {
    // Ten to the power of 64 ends in as many zeros of bits. Without this, a few digits would ask for a gigabyte.
    return this.scale < -64 ? 0n : BigInt.asIntN(bits, this.toBigInt())
  }

  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`)
  }

  /** As Java prints it: with an exponent where the scale is negative or the number very small. */
  toString(): string {
    return formatDecimal(this.unscaled, this.scale)
  }

  /** The digits in full, without an exponent. */
  toPlainString(): string {
    return formatPlainDecimal(this.unscaled, this.scale)
  }

  toJSON(): string {
    return this.toString()
  }
}

function digitCount(value: bigint): number {
  return String(value < 0n ? -value : value).length
}
