import { type ConnectSchema, Decimal, int64, type SchemaAndValue, schemas, withAsciiDigits } from '@ottla/connect-data'

const integers = [
  ['int8', 8],
  ['int16', 16],
  ['int32', 32],
  ['int64', 64],
] as const

/** Parses a number as the smallest type that can hold it. Returns undefined if the string is not a number. */
export function parseHeaderNumber(text: string): SchemaAndValue | undefined {
  const decimal = Decimal.parse(withAsciiDigits(text))
  if (decimal === undefined) return undefined
  const whole = wholeOf(decimal)
  for (const [type, bits] of integers) {
    if (whole !== undefined && BigInt.asIntN(bits, whole) === whole) return { schema: { type }, value: int64(whole) }
  }
  const number = decimal.toNumber()
  if (decimal.scale !== 0 && Number.isFinite(number)) {
    const float32 = Math.fround(number)
    return Number.isFinite(float32) ? typed({ type: 'float32' }, float32) : typed({ type: 'float64' }, number)
  }
  return typed(schemas.decimal(decimal.scale), decimal)
}

function typed(schema: ConnectSchema, value: number | Decimal): SchemaAndValue {
  return { schema, value }
}

/**
 * Converts a decimal to an integer. Returns undefined if it has a fraction, or an exponent far too large for an int64
 * (which is not expanded).
 */
function wholeOf(decimal: Decimal): bigint | undefined {
  if (decimal.unscaled === 0n) return 0n
  if (decimal.scale < -18 || decimal.scale > String(decimal.unscaled).length) return undefined
  return decimal.withScale(0)?.unscaled
}
