import { formatPlainDecimal } from '@ottla/java-compat/decimal'

/**
 * The exact number `unscaled` × 10^-`scale`: 12.34 is 1234 with the scale 2. Unlike Connect's `Decimal`, it never
 * prints an exponent, as in ksqlDB.
 */
export class SqlDecimal {
  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Returns all digits, without an exponent. */
  toString(): string {
    return formatPlainDecimal(this.unscaled, this.scale)
  }
}
