import { DAY_MS } from '@ottla/java-compat/dates'
import { SqlDecimal } from './decimal.ts'
import { decimalToDouble, fitDecimal, type Rounding, rescale, toDecimal } from './decimal-math.ts'
import { type Int64, truncateToBigint, truncateToInteger, wrapToInteger } from './integer-math.ts'
import { createMap, type Entry } from './maps.ts'
import { isSameType, type SqlType } from './sql-type.ts'
import {
  formatValue,
  parseBase64,
  parseBigint,
  parseBoolean,
  parseDate,
  parseDouble,
  parseInteger,
  parseTime,
  parseTimestamp,
  timeOfDay,
  trim,
} from './text.ts'
import { type MapValue, toBigintValue, type Value } from './value.ts'
import { isNumberType } from './widening.ts'

/** Converts a value that is not null. It throws an `EvaluationError` if the value has no equivalent. */
export type Converter = (value: Value) => Value

type TypedConverter = (value: never) => Value

/** The converter between two types that have the same representation. */
export const keepValue: Converter = (value) => value

/**
 * Returns the converter of a CAST, or undefined if the cast is not possible.
 * @param rounding How to drop decimal places that a DECIMAL cannot hold. Without it, dropping them is an error.
 */
export function findConverter(from: SqlType, to: SqlType, rounding?: Rounding): Converter | undefined {
  return findTypedConverter(from, to, rounding) as Converter | undefined
}

function findTypedConverter(from: SqlType, to: SqlType, rounding: Rounding | undefined): TypedConverter | undefined {
  if (isSameType(from, to)) return keepValue
  if (to.kind === 'STRING') return from.kind === 'BYTES' ? undefined : (value: Value) => formatValue(value, from)
  if (from.kind === 'STRING') {
    const parse = findParser(to, rounding)
    return parse && ((text: string) => parse(trim(text)))
  }
  if (isNumberType(from)) return findNumberConverter(from, to, rounding)
  if (from.kind === 'DATE' && to.kind === 'TIMESTAMP') return (days: number) => days * DAY_MS
  if (from.kind === 'TIMESTAMP' && to.kind === 'DATE') return (timeMs: number) => Math.floor(timeMs / DAY_MS)
  if (from.kind === 'TIMESTAMP' && to.kind === 'TIME') return timeOfDay
  return findContainerConverter(from, to, rounding)
}

function findParser(to: SqlType, rounding: Rounding | undefined): ((text: string) => Value) | undefined {
  switch (to.kind) {
    case 'BOOLEAN':
      return (text) => parseBoolean(text) ?? false
    case 'INTEGER':
      return parseInteger
    case 'BIGINT':
      return parseBigint
    case 'DOUBLE':
      return parseDouble
    case 'DECIMAL':
      return (text) => fitDecimal(toDecimal(text), to, rounding)
    case 'BYTES':
      return parseBase64
    case 'DATE':
      return parseDate
    case 'TIME':
      return parseTime
    case 'TIMESTAMP':
      return parseTimestamp
    default:
      return undefined
  }
}

function findNumberConverter(from: SqlType, to: SqlType, rounding: Rounding | undefined): TypedConverter | undefined {
  switch (to.kind) {
    case 'INTEGER':
      if (from.kind === 'DECIMAL') return (value: SqlDecimal) => wrapToInteger(rescale(value, 0, 'down').unscaled)
      return from.kind === 'DOUBLE' ? truncateToInteger : wrapToInteger
    case 'BIGINT':
      if (from.kind === 'DECIMAL') return (value: SqlDecimal) => toBigintValue(rescale(value, 0, 'down').unscaled)
      return from.kind === 'DOUBLE' ? truncateToBigint : keepValue
    case 'DOUBLE':
      return from.kind === 'DECIMAL' ? decimalToDouble : from.kind === 'BIGINT' ? Number : keepValue
    case 'DECIMAL':
      if (from.kind === 'DECIMAL') return (value: SqlDecimal) => fitDecimal(value, to, rounding)
      if (from.kind === 'DOUBLE') return (value: number) => fitDecimal(toDecimal(String(value)), to, rounding)
      if (to.scale === 0 && to.precision >= (from.kind === 'INTEGER' ? 10 : 19)) return integerToDecimal
      return (value: Int64) => fitDecimal(integerToDecimal(value), to)
    default:
      return undefined
  }
}

function integerToDecimal(value: Int64): SqlDecimal {
  return new SqlDecimal(BigInt(value), 0)
}

function findContainerConverter(from: SqlType, to: SqlType, rounding?: Rounding): TypedConverter | undefined {
  const findNullable = (source: SqlType, target: SqlType): Converter | undefined => {
    const convert = findConverter(source, target, rounding)
    if (convert === undefined || convert === keepValue) return convert
    return (value) => (value === null ? null : convert(value))
  }
  if (from.kind === 'ARRAY' && to.kind === 'ARRAY') {
    const convert = findNullable(from.element, to.element)
    if (convert === undefined || convert === keepValue) return convert
    return (array: Value[]) => array.map(convert)
  }
  if (from.kind === 'MAP' && to.kind === 'MAP') {
    const convertKey = findNullable(from.key, to.key)
    const convertValue = findNullable(from.value, to.value)
    if (convertKey === undefined || convertValue === undefined) return undefined
    return (map: MapValue) =>
      createMap(Array.from(map, ([key, value]): Entry => [convertKey(key), convertValue(value)]))
  }
  if (from.kind !== 'STRUCT' || to.kind !== 'STRUCT') return undefined
  const indexes = new Map(from.fields.map(({ name }, index) => [name, index]))
  const readers: ((struct: Value[]) => Value)[] = []
  for (const { name, type } of to.fields) {
    const index = indexes.get(name)
    if (index === undefined) {
      readers.push(() => null)
      continue
    }
    const convert = findNullable(from.fields[index]!.type, type)
    if (convert === undefined) return undefined
    readers.push((struct) => convert(struct[index] ?? null))
  }
  return (struct: Value[]) => readers.map((read) => read(struct))
}
