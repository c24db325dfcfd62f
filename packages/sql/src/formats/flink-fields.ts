/** Reads the fields of JSON and CSV by Flink's rules. */
import { lossIn } from '@ottla/connect-data'
import { isJsonObject, type Json, JsonNumber, stringifyJson } from '@ottla/java-compat/json'
import { formatDouble } from '@ottla/java-compat/numbers'
import { fitDecimal, toDecimal } from '../types/decimal-math.ts'
import { EvaluationError } from '../types/evaluation-error.ts'
import * as parsers from '../types/flink-parsers.ts'
import { parseSqlTime } from '../types/sql-text.ts'
import type { SqlType } from '../types/sql-type.ts'
import { trim } from '../types/text.ts'
import type { Value } from '../types/value.ts'
import { isContainerType, isTimeType } from '../types/widening.ts'
import { ColumnError, mismatchError } from './column-error.ts'
import type { Listeners } from './json/convert-json.ts'
import type { Format, RecordPart } from './record-part.ts'
import { parseScalar } from './scalar-text.ts'

type Rules = Pick<RecordPart, 'format' | 'onLoss'>

/** Converts the text of a field to a scalar type. */
export function readField(text: string, type: SqlType, name: string, rules: Rules): Value {
  const { format } = rules
  const value = attempt(() => parseField(text, type, name, rules))
  if (value !== undefined) return value
  if (format.badFields === 'null') return null
  // Flink would fail the job here, so accepting the obvious cases changes none of its results.
  if (text === '' && format.name === 'DELIMITED') return null
  if (isTimeType(type)) return parseSqlTime(text, type)
  throw mismatchError('this value', type)
}

function parseField(text: string, type: SqlType, name: string, { format, onLoss }: Rules): Value | undefined {
  const isCsv = format.name === 'DELIMITED'
  switch (type.kind) {
    case 'BOOLEAN':
      return trim(text).toLowerCase() === 'true'
    case 'INTEGER':
    case 'BIGINT':
      return parsers.readInteger(trim(text), type.kind === 'INTEGER' ? 32 : 64)
    case 'DOUBLE':
      return parsers.readDouble(text)
    case 'DECIMAL': {
      const decimal = toDecimal(isCsv ? text : trim(text))
      const fitted = attempt(() => fitDecimal(decimal, type, 'half-up'))
      if (fitted === undefined && format.badFields === 'fail')
        onLoss?.(
          lossIn(name, 'VALUE_OUT_OF_RANGE', 'a number that is too large became null', 'Declare a wider DECIMAL'),
        )
      return fitted ?? null
    }
    case 'DATE':
      return isCsv ? parsers.readJdbcDate(text) : parsers.readIsoDate(text)
    case 'TIME':
      return isCsv ? parsers.readIsoTime(text) : parsers.readSqlTime(text)
    case 'TIMESTAMP': {
      const parse = format.times === 'SQL' ? parsers.readSqlTimestamp : parsers.readIsoTimestamp
      const written = isCsv ? trim(text) : text
      if (!type.isInstant) return parse(written)
      return written.endsWith('Z') ? parse(written.slice(0, -1)) : undefined
    }
    default:
      return parseScalar(text, type)
  }
}

/** Returns the rules for the JSON values that do not have the type of their column. */
export function createJsonCoercion(format: Format): NonNullable<Listeners['coerce']> {
  return (json, type) => {
    if (isContainerType(type)) {
      const fits = type.kind === 'ARRAY' ? Array.isArray(json) : isJsonObject(json)
      return fits || format.badFields === 'fail' ? undefined : null
    }
    if (type.kind === 'STRING') return toText(json)
    if (!(json instanceof JsonNumber) || type.kind === 'BOOLEAN') return readField(toText(json), type, '', { format })
    // The usual conversion reports the digits that it drops, but would wrap an integer that is too large.
    const limit = type.kind === 'INTEGER' ? 2 ** 31 : type.kind === 'BIGINT' ? 2 ** 63 : 0
    return type.kind === 'DOUBLE' || Math.abs(Number(json.text)) < limit
      ? undefined
      : readField(json.text, type, '', { format })
  }
}

function toText(json: Json): string {
  if (typeof json === 'string') return json
  if (json instanceof JsonNumber) return json.text
  return stringifyJson(json, ({ text }) => (/[.e]/i.test(text) ? formatDouble(Number(text)) : text))
}

function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch (error) {
    if (error instanceof EvaluationError || error instanceof ColumnError) return undefined
    throw error
  }
}
