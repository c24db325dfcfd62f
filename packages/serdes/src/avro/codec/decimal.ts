import { bigintFromBytes, bigintSizeBytes, bigintToBytes, formatPlainDecimal } from '@ottla/java-compat/decimal'
import { DECIMAL_BYTES_MAX } from './limits.ts'
import type { DecimalType } from './logical-type.ts'

/** Formats a decimal without an exponent. Returns `undefined` if there are no bytes or too many. */
export function formatDecimal(bytes: Buffer, scale: number): string | undefined {
  const { length } = bytes
  if (length === 0 || length > DECIMAL_BYTES_MAX) return undefined
  return formatPlainDecimal(length <= 6 ? bytes.readIntBE(0, length) : bigintFromBytes(bytes), scale)
}

/** Returns the two's complement bytes of a number such as `19.99` or `2e3`, or `undefined` if the type cannot hold it exactly. */
export function parseDecimal(text: string, { precision, scale, size }: DecimalType): Buffer | undefined {
  const unscaled = parseScaled(text, precision, scale)
  if (unscaled === undefined) return undefined
  const length = size ?? bigintSizeBytes(unscaled)
  return length > DECIMAL_BYTES_MAX ? undefined : bigintToBytes(unscaled, length)
}

/** Returns the number times `10^scale`, if that is an integer of at most `precision` digits. */
export function parseScaled(text: string, precision: number, scale: number): bigint | undefined {
  const [, sign, whole = '', fraction = '', exponent = '0'] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? []
  if (whole === '' && fraction === '') return undefined
  const digits = (whole + fraction).replace(/^0+/, '')
  if (digits === '') return 0n
  const length = digits.length + Number(exponent) + scale - fraction.length
  if (length <= 0 || length > precision || /[^0]/.test(digits.slice(length))) return undefined
  return BigInt(sign + digits.slice(0, length).padEnd(length, '0'))
}

export function describeDecimal({ precision, scale }: DecimalType): string {
  return `decimal with at most ${precision - scale} digits before the point and ${scale} after it`
}
