import { formatFloat } from '@ottla/java-compat/numbers'
import { Decimal } from '../values/decimal.ts'

/** No double has a digit further from the point. */
const SCALE_MAX = 1100

/** Whether a floating-point type keeps a number: an integer exactly, and a fraction such as 0.1 with the same digits. */
export function fitsFloat(value: number | bigint | Decimal, bits: 32 | 64): boolean {
  const double = value instanceof Decimal ? value.toNumber() : Number(value)
  if (bits === 32 && Number.isSafeInteger(double) && Math.fround(double) !== double) return false
  if (bits === 32 && !Object.is(Math.fround(double), double) && Number(formatFloat(Math.fround(double))) !== double)
    return false
  if (typeof value === 'number') return true
  if (!Number.isFinite(double)) return false
  const float = bits === 32 ? Math.fround(double) : double
  if (typeof value === 'bigint') return BigInt(float) === value
  if (Math.abs(value.scale) > SCALE_MAX) return false
  const isSame = (decimal: Decimal) => decimal.withScale(value.scale)?.unscaled === value.unscaled
  return isSame(Decimal.parse(String(double))!) || (Number.isInteger(float) && isSame(new Decimal(BigInt(float), 0)))
}
