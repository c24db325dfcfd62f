import { expect, it } from 'vitest'
import { Decimal } from '../values/decimal.ts'
import { int64 } from '../values/typed-number.ts'
import { listScalarTypes } from './catalog.ts'
import { type Misfit, type Numeric, planConversion } from './conversion.ts'
import { decimalType, isTimeType, nanosPerUnit, type ScalarType, scalarTypes, timestampType } from './scalar-type.ts'

/** The oracle counts in units of 10^-400, which hold every number here exactly. */
const SCALE = 400
const ONE = 10n ** BigInt(SCALE)
const types = listScalarTypes().filter(([, { kind }]) => kind !== 'boolean' && kind !== 'string' && kind !== 'bytes')
const FLOAT32_MAX = (2 - 2 ** -23) * 2 ** 127

function boundariesOf(type: ScalarType): Numeric[] {
  if (type.kind === 'float') {
    const both = [0, -1, 0.5, 2 ** 24, 2 ** 31, 2 ** 63, -(2 ** 63), 2 ** 64, FLOAT32_MAX, Number.NaN, -Infinity]
    return type.bits === 32 ? both : [...both, 2 ** 24 + 1, 2 ** 53, Number.MAX_VALUE, Number.MIN_VALUE]
  }
  const edges = [0n, 7n, 8n, 15n, 24n, 31n, 32n, 53n, 63n, 64n].flatMap((bits) =>
    [-1n, 0n, 1n].map((step) => 2n ** bits + step),
  )
  const integers = [...edges, 1000n, 86_400_000n, 86_400_001n, 10n ** 7n].flatMap((edge) => [edge, -edge])
  if ('min' in type)
    return [type.min, type.max, ...integers].filter((one) => one >= type.min && one <= type.max).map(int64)
  if (type.kind !== 'decimal') return []
  const max = 10n ** BigInt(type.precision ?? 60) - 1n
  return (type.scale === undefined ? [0, 3] : [type.scale]).flatMap((scale) =>
    [max, -max, ...integers].filter((one) => one <= max && one >= -max).map((one) => new Decimal(one, scale)),
  )
}

/** Returns the quantity that a value stands for. A float's fraction means its printed digits. */
function meaningOf(value: Numeric, type: ScalarType): bigint | number {
  if (isTimeType(type)) return BigInt(value as bigint) * nanosPerUnit[type.unit]
  if (value instanceof Decimal) return value.withScale(SCALE)!.unscaled
  if (typeof value === 'bigint' || Number.isInteger(value)) return BigInt(value) * ONE
  if (!Number.isFinite(value)) return value
  const digits = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((count) => value.toPrecision(count))
  const isSingle = type.kind === 'float' && type.bits === 32
  const text = isSingle ? digits.find((one) => Math.fround(Number(one)) === value)! : String(value)
  return Decimal.parse(text)!.withScale(SCALE)!.unscaled
}

function holds(type: ScalarType, meaning: bigint | number): boolean {
  if (typeof meaning === 'number') return type.kind === 'float'
  if (type.kind === 'float') {
    const double = new Decimal(meaning, SCALE).toNumber()
    return meaningOf(type.bits === 32 ? Math.fround(double) : double, type) === meaning
  }
  if ('min' in type) {
    const unit = isTimeType(type) ? nanosPerUnit[type.unit] : ONE
    return meaning % unit === 0n && meaning / unit >= type.min && meaning / unit <= type.max
  }
  if (type.kind !== 'decimal' || type.scale === undefined) return true
  const unit = 10n ** BigInt(SCALE - type.scale)
  return meaning % unit === 0n && String(meaning / unit).replace('-', '').length <= type.precision!
}

const familyOf = ({ kind }: ScalarType) =>
  kind === 'date' || kind === 'timestamp' ? 'date' : kind === 'time' || kind === 'duration' ? 'time' : 'number'

it.each(types)(
  'converts the boundary values of %s to every type exactly, or says that they do not fit',
  (_name, from) => {
    for (const [name, to] of types) {
      const { verdict, exact, convert } = planConversion(from, to)
      expect(verdict === 'impossible', name).toBe(familyOf(from) !== familyOf(to))
      if (verdict === 'impossible') continue
      const wrong: string[] = []
      let misfitCount = 0
      for (const value of boundariesOf(from)) {
        const meaning = meaningOf(value, from)
        let isReported = false
        const result = convert(value, () => {
          isReported = true
        })
        const fits = holds(to, meaning)
        const isRight = fits
          ? !isReported && Object.is(meaningOf(result, to), meaning)
          : isReported && exact(value) === undefined
        if (!isRight) wrong.push(`${value} to ${name}`)
        if (!fits) misfitCount += 1
      }
      expect(wrong).toEqual([])
      expect(verdict, name).toBe(misfitCount === 0 ? 'exact' : 'lossy')
    }
  },
)

const { int8, int32, uint64, float32, number } = scalarTypes

it.each<[ScalarType, ScalarType, Numeric, Numeric, Misfit]>([
  [int32, int8, 200, -56, 'VALUE_OUT_OF_RANGE'],
  [uint64, scalarTypes.int64, 2n ** 64n - 1n, -1, 'VALUE_OUT_OF_RANGE'],
  [number, int32, -1.9, -1, 'PRECISION_LOST'],
  [number, int32, new Decimal(1n, -2_000_000_000), 0, 'VALUE_OUT_OF_RANGE'],
  [number, decimalType(1, 3), new Decimal(1n, 2_000_000_000), new Decimal(0n, 1), 'PRECISION_LOST'],
  [number, float32, 1e39, Infinity, 'VALUE_OUT_OF_RANGE'],
  [timestampType('microseconds'), timestampType('milliseconds'), -1, -1, 'PRECISION_LOST'],
])('approximates a value that does not fit as Java does (case %#)', (from, to, value, expected, misfit) => {
  const misfits: Misfit[] = []
  expect(planConversion(from, to).convert(value, (one) => void misfits.push(one))).toEqual(expected)
  expect(misfits).toEqual([misfit])
})
