/** Reads JSON scalars as leniently as Java does, and says when that changes a value. */
import { DataError } from '../errors.ts'
import type { LossCode } from '../loss.ts'
import { planConversion } from '../scalars/conversion.ts'
import { scalarTypes } from '../scalars/scalar-type.ts'
import { Decimal } from '../values/decimal.ts'
import { dateOfNumber, decimalOfBytes } from '../values/logical-value.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { type JsonNode, kindOf, Numeral } from './json-node.ts'

export type ReadScalar = (node: JsonNode | undefined, onMisfit: (code: LossCode) => void) => ConnectValue

/** Returns undefined for an array, a map or a struct. */
export function scalarReader(schema: ConnectSchema): ReadScalar | undefined {
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') return (node) => readDecimal(node, schema)
  if (logical !== undefined) {
    const read = integerReader('int64')
    return (node, onMisfit) => {
      if (!(node instanceof Numeral ? node.isWhole : Number.isInteger(node)))
        throw new DataError(`${kindOf(node)} is not a valid ${logical}: it has to be an integer`)
      const count = read(node, onMisfit) as number | bigint
      if (logical === 'date' && toInt32.exact(count) === undefined)
        throw new DataError(`${count} is not a valid date: expected the days since 1970 as an int32`)
      return dateOfNumber(logical, count)
    }
  }
  switch (schema.type) {
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64':
      return integerReader(schema.type)
    case 'float32':
    case 'float64':
      return floatReader(schema.type)
    case 'boolean':
      return (node, onMisfit) =>
        typeof node === 'boolean' ? node : node === 0 ? false : substitute(false, node, onMisfit)
    case 'string':
      return (node, onMisfit) => (typeof node === 'string' ? node : substitute(null, node, onMisfit))
    case 'bytes':
      return (node, onMisfit) => (typeof node === 'string' ? base64Of(node) : substitute(null, node, onMisfit))
    default:
      return undefined
  }
}

const toInt32 = planConversion(scalarTypes.int64, scalarTypes.int32)

/** A string such as "0" happens to keep its meaning. */
function substitute(value: 0 | false | null, node: JsonNode | undefined, onMisfit: (code: LossCode) => void) {
  if (node !== String(value)) onMisfit('VALUE_REPLACED')
  return value
}

function integerReader(type: 'int8' | 'int16' | 'int32' | 'int64'): ReadScalar {
  const { exact, convert } = planConversion(scalarTypes.number, scalarTypes[type])
  return (node, onMisfit) => {
    const number = node instanceof Numeral ? (node.toDecimal() ?? Number.NaN) : node
    if (typeof number !== 'number' && !(number instanceof Decimal)) return substitute(0, node, onMisfit)
    // A fraction is no rounding error here, because the schema says that the producer sends integers.
    return exact(number) ?? convert(number, () => onMisfit('VALUE_OUT_OF_RANGE'))
  }
}

function floatReader(type: 'float32' | 'float64'): ReadScalar {
  const { convert } = planConversion(scalarTypes.number, scalarTypes[type])
  return (node, onMisfit) => {
    // Java writes these as strings too, but reads them back as 0.
    if (node === 'NaN' || node === 'Infinity' || node === '-Infinity') return Number(node)
    // Java parses -0.0 as a BigDecimal first, which has no negative zero.
    if (typeof node === 'number') return type === 'float64' ? node + 0 : convert(node + 0, onMisfit)
    if (!(node instanceof Numeral)) return substitute(0, node, onMisfit)
    const double = node.toNumber()
    const misfit = findDoubleMisfit(node, double)
    if (misfit === undefined) return convert(double, onMisfit)
    onMisfit(misfit)
    return convert(double)
  }
}

/** Producers print doubles with more digits than they need, so 19.989999999999998 fits the double 19.99. */
export function findDoubleMisfit({ text }: Pick<Numeral, 'text'>, double: number): LossCode | undefined {
  if (text === String(double)) return undefined
  const digits = significantDigitsOf(text)
  if (!Number.isFinite(double) || (double === 0 && digits !== '')) return 'VALUE_OUT_OF_RANGE'
  // Every double is identified by at most 17 digits, and keeps any 15.
  if (digits.length <= 15 || digits === significantDigitsOf(String(double))) return undefined
  return digits.length <= 100 && digits === significantDigitsOf(double.toPrecision(digits.length))
    ? undefined
    : 'PRECISION_LOST'
}

function significantDigitsOf(text: string): string {
  const digits = text.replace(/[eE].*|\D/g, '')
  let end = digits.length
  while (digits[end - 1] === '0') end -= 1
  return digits.slice(0, end).replace(/^0+/, '')
}

export function isSameNumber({ text }: Numeral, double: number): boolean {
  return significantDigitsOf(text) === significantDigitsOf(String(double))
}

function readDecimal(node: JsonNode | undefined, schema: ConnectSchema): Decimal {
  if (typeof node === 'string') return decimalOfBytes(base64Of(node), schema)
  const decimal = (node instanceof Numeral ? node : new Numeral(String(node))).toDecimal()
  if (decimal !== undefined) return decimal
  throw new DataError(`${kindOf(node)} is not a valid decimal: it has to be a number, or bytes in base64`)
}

function base64Of(text: string): Buffer {
  if (text.length % 4 === 0 && /^[\w+/-]*={0,2}$/.test(text) && !/[-_]/.test(text)) return Buffer.from(text, 'base64')
  throw new DataError('the string in a bytes field is not valid base64')
}

/** Returns a value that differs from the result of lenient reading, even after a cast or the rounding of a time. */
export function alterValue(value: ConnectValue, type: ConnectSchema['type']): ConnectValue {
  if (type === 'boolean') return !value
  if (type === 'string') return '\0'
  if (type === 'bytes') return Buffer.of(0)
  if (Array.isArray(value)) return [...value, null]
  if (value instanceof Date) return new Date(value.getTime() < 0 ? 1e12 : -1e12)
  return Number(value) < 0 ? 0 : type === 'int8' || type === 'int16' ? -127 : -123_456_789
}
