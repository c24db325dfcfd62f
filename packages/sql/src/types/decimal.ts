import { formatPlainDecimal } from '@ottla/java-compat/decimal'

/**
 * The exact number `unscaled` × 10^-`scale`: 12.34 is 1234 with the scale 2. Unlike Connect's `Decimal`, it never
 * prints an exponent, as in ksqlDB.
 */
export class SqlDecimal {
  // The fields are only declared, because initializing them first would double the cost of the constructor.
  declare readonly unscaled: bigint
  declare readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Returns all digits, without an exponent. */
  toString(): string {
    return formatPlainDecimal(this.unscaled, this.scale)
  }
}
