/** Parses the strings that stand for numbers, times and bytes in JSON and DELIMITED records, by Java's rules. */

import { type Conversion, Decimal, decimalType, planConversion, scalarTypes } from '@ottla/connect-data'
import { DAY_MS } from '@ottla/java-compat/dates'
import { type DecimalParts, parseDecimal } from '@ottla/java-compat/decimal'
import { SqlDecimal } from '../types/decimal.ts'
import type { DecimalType } from '../types/decimal-math.ts'
import { formatType, type SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { ColumnError, mismatchError } from './column-error.ts'

/** Longer numbers are rejected, because the time to convert them grows faster than their length. */
const NUMBER_LENGTH_MAX = 1000

const toInteger = planConversion(scalarTypes.int64, scalarTypes.int32)
const toBigint = planConversion(scalarTypes.number, scalarTypes.int64)
const decimalConversions = new WeakMap<DecimalType, Conversion<Decimal>>()

const INTEGER = /^[+-]?0*\d{1,19}$/
const DOUBLE = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/
const BASE64 = /^[A-Za-z0-9+/\r\n]*={0,2}[\r\n]*$/

/** Converts a string to a number, a time or bytes. A time is a count of days or milliseconds, and bytes are base64. */
export function parseScalar(text: string, type: SqlType): Value {
  switch (type.kind) {
    case 'INTEGER':
    case 'DATE': {
      const integer = toInteger.exact(parseInteger(text, type))
      if (integer !== undefined) return integer
      throw mismatchError('an integer of more than 32 bits', type)
    }
    case 'BIGINT':
      return parseInteger(text, type)
    case 'TIME':
    case 'TIMESTAMP':
      return checkTime(parseInteger(text, type), type)
    case 'DOUBLE':
      if (!DOUBLE.test(text.trim())) throw mismatchError('a string that is not a number', type)
      return Number.parseFloat(text)
    case 'DECIMAL':
      return fitDecimal(parseNumber(text, type), type)
    case 'BYTES':
      if (!BASE64.test(text)) throw mismatchError('a string that is not base64', type)
      return Buffer.from(text, 'base64')
    default:
      throw mismatchError('a string', type)
  }
}

function parseInteger(text: string, type: SqlType): number | bigint {
  if (!INTEGER.test(text)) {
    const error = mismatchError('a string that is not an integer', type)
    if (type.kind === 'INTEGER' || type.kind === 'BIGINT') throw error
    const unit = type.kind === 'DATE' ? 'days' : 'milliseconds'
    throw new ColumnError(
      `${error.message} A ${type.kind} is stored as a number of ${unit}. To read text, declare a STRING and use PARSE_${type.kind}.`,
    )
  }
  if (text.length < 16) return Number(text) + 0
  const integer = toBigint.exact(BigInt(text))
  if (integer === undefined) throw mismatchError('an integer of more than 64 bits', type)
  return integer
}

/** Parses a decimal number of limited length and magnitude. */
export function parseNumber(text: string, type: SqlType): DecimalParts {
  const parts = text.length > NUMBER_LENGTH_MAX ? undefined : parseDecimal(text)
  if (parts !== undefined && Math.abs(parts.scale) <= NUMBER_LENGTH_MAX) return parts
  throw mismatchError(`a value that is not a number of at most ${NUMBER_LENGTH_MAX} digits`, type)
}

/** Checks the range of a TIME or TIMESTAMP in milliseconds. */
export function checkTime(timeMs: number | bigint, type: SqlType): number {
  if (type.kind === 'TIME' && (timeMs < 0 || timeMs >= DAY_MS)) {
    throw new ColumnError(`a TIME must be from 0 to ${DAY_MS - 1} milliseconds.`)
  }
  if (typeof timeMs === 'bigint') throw mismatchError('an integer beyond 2^53', type)
  return timeMs
}

/** Converts a number to the scale of a DECIMAL type. Throws if that would lose a digit. */
export function fitDecimal({ unscaled, scale }: DecimalParts, type: DecimalType): SqlDecimal {
  let conversion = decimalConversions.get(type)
  if (conversion === undefined) {
    conversion = planConversion(scalarTypes.number, decimalType(type.scale, type.precision))
    decimalConversions.set(type, conversion)
  }
  const fitted = conversion.convert(new Decimal(unscaled, scale), (misfit) => {
    const side = misfit === 'PRECISION_LOST' ? 'after' : 'before'
    throw new ColumnError(`the number has more digits ${side} the point than ${formatType(type)} holds.`)
  })
  return new SqlDecimal(fitted.unscaled, type.scale)
}
