import { type ConnectSchema, type ConnectValue, DataError, Decimal } from '@ottla/connect'
import { logicalTypeOf, planConversion, scalarTypes, scaleOf } from '@ottla/connect/formats'
import { shorten } from '@ottla/platform'
import type { DateReader } from './date-reader.ts'

export interface Spelling {
  readonly dates: DateReader
  /** The decimal separator. If it is empty, a point is the separator and `1,234` is rejected as ambiguous. */
  readonly decimalSeparator: '' | '.' | ','
}

export type ReadText = (text: string | null) => ConnectValue

const SEPARATOR_HINT = "; set parser.decimal.separator to the file's decimal separator"
const SHOWN_MAX = 80
/** Limits the digits and the exponent of an exact number, to bound memory and time. */
const DIGITS_MAX = 1000

/**
 * Creates a function that parses a cell as a value of the schema. An empty cell is null unless the schema is a string.
 */
export function textReader(schema: ConnectSchema, spelling: Spelling): ReadText {
  if (schema.type === 'string') return (text) => text ?? absentValue(schema)
  const read = typedReader(schema, spelling)
  return (text) => {
    const trimmed = text?.trim()
    return trimmed ? read(trimmed) : absentValue(schema)
  }
}

export function absentValue(schema: ConnectSchema): ConnectValue {
  if (schema.default === undefined && !schema.optional)
    throw new DataError('the value is missing, and the field is not optional')
  return schema.default ?? null
}

export function quoted(text: string): string {
  return JSON.stringify(shorten(text, SHOWN_MAX))
}

function typedReader(schema: ConnectSchema, { dates, decimalSeparator }: Spelling): (text: string) => ConnectValue {
  const logical = logicalTypeOf(schema)
  const { type } = schema
  if (logical === 'decimal') {
    const scale = scaleOf(schema)
    return (text) => exactNumber(text, decimalSeparator, scale) ?? reject(text, `has more than ${scale} decimal places`)
  }
  if (logical !== undefined) {
    const method = logical === 'date' ? 'day' : logical
    const reason = `is not a valid ${logical}; if it is, add its pattern to parser.timestamp.date.formats`
    return (text) => new Date(dates[method](text) ?? reject(text, reason))
  }
  if (type.startsWith('int')) return integerReader(Number(type.slice(3)), decimalSeparator)
  if (type.startsWith('float')) return floatReader(type === 'float32' ? Math.fround : Number, decimalSeparator)
  if (type === 'boolean')
    return (text) =>
      /^(true|t|yes|y|1)$/i.test(text) || (!/^(false|f|no|n|0)$/i.test(text) && reject(text, 'is not a valid boolean'))
  if (type === 'bytes')
    return (text) => (/^[\w+/-]*={0,2}$/.test(text) ? Buffer.from(text, 'base64') : reject(text, 'is not valid Base64'))
  return (text) => reject(text, `is not a valid ${type}`)
}

function integerReader(bits: number, separator: Spelling['decimalSeparator']): (text: string) => ConnectValue {
  const { exact } = planConversion(scalarTypes.number, scalarTypes[`int${bits}` as 'int8'])
  return (text) => {
    const small = /^\d{1,15}$/.test(text) ? exact(Number(text)) : undefined
    if (small !== undefined) return small
    // Reject exponents: a spreadsheet writes a long ID as 1.23457E+12, which has lost its last digits.
    if (/e/i.test(text)) reject(text, `is not a valid int${bits}`)
    const whole = exactNumber(text, separator, 0)?.unscaled ?? reject(text, 'is not an integer')
    return exact(whole) ?? reject(text, `does not fit into an int${bits}`)
  }
}

function floatReader(round: (value: number) => number, separator: Spelling['decimalSeparator']) {
  return (text: string) => {
    if (/^(NaN|[+-]?Infinity)$/.test(text)) return Number(text)
    const number = round(Number(plainNumber(text, separator)))
    return Number.isFinite(number) ? number : reject(text, 'is too large')
  }
}

/** Parses a decimal with the given scale. Returns undefined if digits would be lost. */
function exactNumber(text: string, separator: Spelling['decimalSeparator'], scale: number): Decimal | undefined {
  // If the column has fewer than three decimal places, the point in `1.500` is probably a thousands separator, so
  // reject the number as ambiguous.
  if (separator === '' && scale < 3 && /^[+-]?[1-9]\d{0,2}\.\d\d0$/.test(text))
    reject(text, `is ambiguous${SEPARATOR_HINT}`)
  const number = Decimal.parse(plainNumber(text, separator))
  if (number === undefined || Math.abs(number.scale) > DIGITS_MAX) reject(text, 'has too many digits')
  return number.withScale(scale)
}

const plain = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i
const grouped = /^[+-]?[1-9]\d{0,2}([,' \u00a0\u202f\u2019])(\d{2,3}\1)*\d{3}(\.\d*)?$/

/** Normalizes a number to use a decimal point and no thousands separators. */
function plainNumber(text: string, separator: Spelling['decimalSeparator']): string {
  if (text.length > DIGITS_MAX) reject(text, 'has too many digits')
  const pointed = separator === ',' ? text.replace(/[.,]/g, (mark) => (mark === ',' ? '.' : ',')) : text
  if (plain.test(pointed)) return pointed
  const signed = pointed.replace('\u2212', '-')
  if (plain.test(signed)) return signed
  const isAmbiguous = separator === '' && /^[+-]?\d+,\d+$/.test(signed)
  if (grouped.test(signed) && !isAmbiguous) return signed.replace(/[^\d.+-]/g, '')
  const hint = /\d[.,]\d/.test(text) ? SEPARATOR_HINT : ''
  return reject(text, `is not a valid number${hint}`)
}

function reject(text: string, reason: string): never {
  throw new DataError(`${quoted(text)} ${reason}`)
}
