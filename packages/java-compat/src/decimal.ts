/** Converts numbers to and from the string and byte formats of Java's `BigDecimal` and `BigInteger`. */

/** The exact number `unscaled` × 10^-`scale`: 12.34 is 1234 with scale 2. Connect's `Decimal` has this shape. */
export interface DecimalParts {
  readonly unscaled: bigint
  readonly scale: number
}

/**
 * Parses a string like `new BigDecimal(text)`. Returns `undefined` if it is not a number or its scale exceeds 32 bits.
 *
 * @example
 * parseDecimal('1.50') // { unscaled: 150n, scale: 2 }
 * parseDecimal('1.2E+3') // { unscaled: 12n, scale: -2 }
 */
export function parseDecimal(text: string): DecimalParts | undefined {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? []
  const scale = fraction.length - Number(exponent)
  if ((whole === '' && fraction === '') || scale !== (scale | 0)) return undefined
  return { unscaled: BigInt(sign + whole + fraction), scale }
}

/**
 * Formats a number like `BigDecimal.toString`: with an exponent if the scale is negative or the number is below 10^-6.
 *
 * @example
 * formatDecimal(12n, -2) // '1.2E+3'
 */
export function formatDecimal(unscaled: bigint, scale: number): string {
  const digits = String(unscaled < 0n ? -unscaled : unscaled)
  const exponent = digits.length - 1 - scale
  if (scale >= 0 && exponent >= -6) return formatPlainDecimal(unscaled, scale)
  const mantissa = digits.length > 1 ? `${digits[0]}.${digits.slice(1)}` : digits
  return `${unscaled < 0n ? '-' : ''}${mantissa}E${exponent > 0 ? '+' : ''}${exponent}`
}

/**
 * Formats a number like `BigDecimal.toPlainString`. The length grows with the scale, so limit a scale that a peer chooses.
 * `unscaled` may be a safe integer, which avoids a bigint for small values.
 *
 * @example
 * formatPlainDecimal(12n, -2) // '1200'
 */
export function formatPlainDecimal(unscaled: bigint | number, scale: number): string {
  if (scale <= 0) return Number(unscaled) === 0 ? '0' : unscaled + '0'.repeat(-scale)
  const digits = String(unscaled < 0 ? -unscaled : unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0 ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

/** Encodes an integer like `BigInteger.toByteArray`: big-endian two's complement, by default in as few bytes as possible. */
export function bigintToBytes(value: bigint, sizeBytes = bigintSizeBytes(value)): Buffer {
  const small = Number(value)
  if (small === (small | 0) && sizeBytes <= 4) {
    const bytes = Buffer.allocUnsafe(sizeBytes)
    for (let index = 0; index < sizeBytes; index += 1) bytes[index] = small >> (8 * (sizeBytes - 1 - index))
    return bytes
  }
  const hex = BigInt.asUintN(sizeBytes * 8, value).toString(16)
  return Buffer.from(hex.padStart(sizeBytes * 2, '0'), 'hex')
}

/** The number of bytes that an integer needs in two's complement. */
export function bigintSizeBytes(value: bigint): number {
  const small = Number(value)
  if (small === (small | 0)) return ((32 - Math.clz32(small < 0 ? ~small : small)) >> 3) + 1
  return ((value < 0n ? ~value : value).toString(2).length >> 3) + 1
}

/** Decodes big-endian two's complement like `new BigInteger(bytes)`. An empty array, which Java rejects, is 0. */
export function bigintFromBytes(bytes: Uint8Array): bigint {
  // A double holds six bytes exactly, and is much faster to convert than a hexadecimal string.
  if (bytes.length >= 1 && bytes.length <= 6) {
    let value = (bytes[0]! << 24) >> 24
    for (let index = 1; index < bytes.length; index++) value = value * 256 + bytes[index]!
    return BigInt(value)
  }
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex')
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x0${hex}`))
}
