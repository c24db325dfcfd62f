/** Plans conversions between scalar types. A caller only chooses what happens to a value that does not fit. */
import { formatFloat } from '@ottla/java-compat/numbers'
import { Decimal } from '../values/decimal.ts'
import { int64 } from '../values/typed-number.ts'
import { fitsFloat } from './exact-float.ts'
import {
  type DecimalType,
  type FloatType,
  type IntegerType,
  isTimeType,
  nanosPerUnit,
  type ScalarType,
  type TimeType,
} from './scalar-type.ts'

/** Integers and times are numbers, or bigints beyond 2^53. */
export type Numeric = number | bigint | Decimal

/** Why a value does not fit. These are codes of gaps. */
export type Misfit = 'VALUE_OUT_OF_RANGE' | 'PRECISION_LOST'

export interface Conversion<Result = Numeric> {
  /** Whether all values of the source type fit, some may not, or the types have no values in common. */
  readonly verdict: 'exact' | 'lossy' | 'impossible'
  /** Returns the same value in the target type, or undefined if that cannot hold it. */
  exact(value: Numeric): Result | undefined
  /**
   * Like `exact`, but calls `onMisfit` for a value that does not fit. Unless that throws, it returns Java's result:
   * a number loses its fraction, a time is rounded down, and an integer wraps around.
   */
  convert(value: Numeric, onMisfit?: (misfit: Misfit) => void): Result
}

type ResultOf<Type> = Type extends DecimalType ? Decimal : Type extends FloatType ? number : number | bigint

interface Plan<Result> {
  readonly isExact: boolean
  exact(value: Numeric): Result | undefined
  approximate(value: Numeric): readonly [Result, Misfit]
}

/** Rescaling takes time and memory in proportion to the number of digits, which a record can choose. */
const RESCALING_MAX = 20_000

/** Plans once for a pair of types. A wall-clock timestamp counts as UTC, and a date as its midnight. */
export function planConversion<To extends ScalarType>(from: ScalarType, to: To): Conversion<ResultOf<To>> {
  const plan = findPlan(from, to) as Plan<ResultOf<To>> | undefined
  if (plan === undefined) {
    const convert = () => {
      throw new TypeError(`a ${from.kind} cannot be converted to a ${to.kind}`)
    }
    return { verdict: 'impossible', exact: () => undefined, convert }
  }
  const { exact, approximate } = plan
  return {
    verdict: plan.isExact ? 'exact' : 'lossy',
    exact,
    convert(value, onMisfit) {
      const same = exact(value)
      if (same !== undefined) return same
      const [result, misfit] = approximate(value)
      onMisfit?.(misfit)
      return result
    },
  }
}

function findPlan(from: ScalarType, to: ScalarType): Plan<Numeric> | undefined {
  if (isTimeType(from) && isTimeType(to)) return hasDate(from) === hasDate(to) ? planTime(from, to) : undefined
  if (from.kind === 'integer' || from.kind === 'decimal' || from.kind === 'float') {
    if (to.kind === 'integer') return planInteger(from, to)
    if (to.kind === 'decimal') return planDecimal(from, to)
    return to.kind === 'float' ? planFloat(from, to) : undefined
  }
  if (from.kind !== to.kind) return undefined
  return { isExact: true, exact: (value) => value, approximate: (value) => [value, 'VALUE_OUT_OF_RANGE'] }
}

type NumberType = IntegerType | DecimalType | FloatType
type Range = Pick<IntegerType, 'min' | 'max'>

function planInteger(from: NumberType, to: IntegerType): Plan<number | bigint> {
  const [min, max] = [Number(to.min), Number(to.max)]
  const range = integerRangeOf(from)
  return {
    isExact: range !== undefined && contains(to, range.min) && contains(to, range.max),
    exact(value) {
      if (Number.isSafeInteger(value))
        return (value as number) >= min && (value as number) <= max ? (value as number) + 0 : undefined
      const whole = typeof value === 'bigint' ? value : rescale(toDecimal(value, from), 0)?.unscaled
      return whole !== undefined && contains(to, whole) ? int64(whole) : undefined
    },
    approximate(value) {
      const decimal = toDecimal(value, from)
      if (decimal === undefined || decimal.scale < -RESCALING_MAX) return [0, 'VALUE_OUT_OF_RANGE']
      return fitInto(to, decimal.toBigInt())
    },
  }
}

function planDecimal(from: NumberType, { scale, precision }: DecimalType): Plan<Decimal> {
  const limit = precision === undefined ? undefined : 10n ** BigInt(precision)
  const lowerLimit = -(limit ?? 0n)
  const isInRange = ({ unscaled }: Decimal) => limit === undefined || (unscaled < limit && unscaled > lowerLimit)
  const exact = (value: Numeric) => {
    const decimal = scale === undefined ? toDecimal(value, from) : rescale(toDecimal(value, from), scale)
    return decimal !== undefined && isInRange(decimal) ? decimal : undefined
  }
  const ownScale = from.kind === 'decimal' ? from.scale : 0
  const keepsDigits = scale === undefined || (ownScale !== undefined && ownScale <= scale)
  const keepsRange = limit === undefined || (extremesOf(from)?.every((value) => exact(value) !== undefined) ?? false)
  return {
    isExact: from.kind !== 'float' && keepsDigits && keepsRange,
    exact,
    approximate(value) {
      const decimal = toDecimal(value, from)
      if (decimal === undefined || scale === undefined || decimal.scale - scale < -RESCALING_MAX)
        return [new Decimal(0n, scale ?? 0), 'VALUE_OUT_OF_RANGE']
      const cut = new Decimal(new Decimal(decimal.unscaled, decimal.scale - scale).toBigInt(), scale)
      return [cut, isInRange(cut) ? 'PRECISION_LOST' : 'VALUE_OUT_OF_RANGE']
    },
  }
}

function planFloat(from: NumberType, { bits }: FloatType): Plan<number> {
  const nearest = (value: Numeric) => {
    const double = value instanceof Decimal ? value.toNumber() : Number(value)
    return bits === 32 ? Math.fround(double) : double
  }
  const [integerMax, digitsMax] = bits === 32 ? [2n ** 24n, 6] : [2n ** 53n, 15]
  const isExact =
    from.kind === 'decimal'
      ? (from.precision ?? Infinity) <= digitsMax && from.scale! >= 0 && from.scale! <= digitsMax
      : from.kind === 'float'
        ? from.bits <= bits
        : from.max <= integerMax
  return {
    isExact,
    exact: (value) => (fitsFloat(value, bits) ? nearest(value) : undefined),
    approximate(value) {
      const float = nearest(value)
      return [float, Number.isFinite(float) && float !== 0 ? 'PRECISION_LOST' : 'VALUE_OUT_OF_RANGE']
    },
  }
}

function planTime(from: TimeType, to: TimeType): Plan<number | bigint> {
  const [fromNanos, toNanos] = [nanosPerUnit[from.unit], nanosPerUnit[to.unit]]
  const [factor, divisor] = fromNanos >= toNanos ? [fromNanos / toNanos, 1n] : [1n, toNanos / fromNanos]
  const [times, per, min, max] = [Number(factor), Number(divisor), Number(to.min), Number(to.max)]
  return {
    isExact: divisor === 1n && contains(to, from.min * factor) && contains(to, from.max * factor),
    exact(value) {
      if (typeof value === 'number') {
        if (per === 1 ? !Number.isInteger(value) : value % per !== 0) return undefined
        const count = (value * times) / per
        if (Number.isSafeInteger(count)) return count >= min && count <= max ? count + 0 : undefined
      }
      const scaled = BigInt(value as number | bigint) * factor
      return scaled % divisor === 0n && contains(to, scaled / divisor) ? int64(scaled / divisor) : undefined
    },
    approximate(value) {
      if (typeof value === 'number' && !Number.isInteger(value)) return [0, 'VALUE_OUT_OF_RANGE']
      const scaled = BigInt(value as number | bigint) * factor
      return fitInto(to, scaled / divisor - (scaled % divisor < 0n ? 1n : 0n))
    },
  }
}

function hasDate({ kind }: TimeType): boolean {
  return kind === 'date' || kind === 'timestamp'
}

function contains({ min, max }: Range, value: bigint): boolean {
  return value >= min && value <= max
}

/** Finishes an inexact conversion. If the integer is in the range, it has only lost its finer digits. */
function fitInto(range: Range, value: bigint): readonly [number | bigint, Misfit] {
  if (contains(range, value)) return [int64(value), 'PRECISION_LOST']
  const size = range.max - range.min + 1n
  return [int64(((((value - range.min) % size) + size) % size) + range.min), 'VALUE_OUT_OF_RANGE']
}

/** Returns undefined for NaN and the infinities. A float's fraction has the digits with which it is printed. */
function toDecimal(value: Numeric, type: NumberType): Decimal | undefined {
  if (value instanceof Decimal) return value
  if (typeof value === 'bigint' || Number.isInteger(value)) return new Decimal(BigInt(value), 0)
  return Decimal.parse(type.kind === 'float' && type.bits === 32 ? formatFloat(value) : String(value))
}

function rescale(decimal: Decimal | undefined, scale: number): Decimal | undefined {
  if (decimal?.scale === scale) return decimal
  if (decimal?.unscaled === 0n) return new Decimal(0n, scale)
  return decimal && Math.abs(decimal.scale - scale) <= RESCALING_MAX ? decimal.withScale(scale) : undefined
}

/** Returns the smallest and the largest value of a type that has them. */
function extremesOf(type: NumberType): readonly Decimal[] | undefined {
  if (type.kind === 'integer') return [new Decimal(type.min, 0), new Decimal(type.max, 0)]
  if (type.kind === 'float' || type.precision === undefined) return undefined
  const max = 10n ** BigInt(type.precision) - 1n
  return [new Decimal(-max, type.scale!), new Decimal(max, type.scale!)]
}

/** Returns the range of a type that has only integers. */
function integerRangeOf(type: NumberType): Range | undefined {
  const [min, max] = extremesOf(type) ?? []
  return min && max && max.scale <= 0 ? { min: min.toBigInt(), max: max.toBigInt() } : undefined
}
