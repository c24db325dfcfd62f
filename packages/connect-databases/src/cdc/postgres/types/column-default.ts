/**
 * Derives a field's default from a column's default expression. The default is part of a key's bytes, so the rules are
 * Debezium's, even when they misread an expression: a function call becomes a zero, and any other expression becomes its
 * first string literal.
 */
import { type ConnectValue, DataError, Decimal } from '@ottla/connect'
import { numericLimits } from '../../../postgres/postgres-catalog.ts'
import type { FieldType } from '../../events/field-types.ts'
import type { ColumnType } from './table-catalog.ts'

const CALL = /^\(?[\w.]+\(.*\)|^(current_(timestamp|time|date)|localtime(stamp)?)$/i
const INTEGER = /^[+-]?\d+$/
const NUMBER = /^[+-]?(\d+\.?\d*(e[+-]?\d+)?|NaN|Infinity)$/i
const ANY = /^/

/** For each type that can have a default: the literal that replaces a function call, and the form of a valid literal. */
const RULES = new Map<string, readonly [zero: string, form: RegExp]>([
  ...['int2', 'int4', 'int8'].map((name) => [name, ['0', INTEGER]] as const),
  ...['float4', 'float8', 'numeric'].map((name) => [name, ['0.0', NUMBER]] as const),
  ...['text', 'varchar', 'bpchar', 'xml'].map((name) => [name, ['', ANY]] as const),
  ...['json', 'jsonb'].map((name) => [name, ['{}', ANY]] as const),
  ...['date', 'timestamp', 'timestamptz'].map((name) => [name, ['1970-01-01', /^\d/]] as const),
  ...['bit', 'varbit'].map((name) => [name, ['0', /^[01]*$/]] as const),
  ['bool', ['false', ANY]],
  ['uuid', ['00000000-0000-0000-0000-000000000000', /^[\da-f-]{36}$/]],
  ['time', ['00:00', ANY]],
  ['interval', ['PT0S', /^P/]],
])

/** Returns the default as a value of the field's schema, or null if the field has none. */
export function parseDefault(expression: string, type: ColumnType, field: FieldType): ConnectValue {
  if (type.domain !== undefined || field.schema.type === 'struct' || expression.startsWith('NULL::')) return null
  if (type.labels !== undefined)
    return expression.endsWith(`'::${type.name}`) ? expression.slice(1, expression.lastIndexOf("'")) : null
  const [zero, form] = RULES.get(type.name) ?? []
  const literal = CALL.test(expression) ? zero : (/'(.*?)'/.exec(expression)?.[1] ?? expression)
  if (literal === undefined || !form?.test(literal)) return null
  const text =
    type.name === 'numeric'
      ? fitDecimal(literal, type)
      : type.name === 'bool'
        ? literal === 'true'
          ? 't'
          : 'f'
        : literal
  try {
    return text === undefined ? null : field.read(text)
  } catch (error) {
    if (error instanceof DataError) return null
    throw error
  }
}

function fitDecimal(literal: string, { modifier }: ColumnType): string | undefined {
  const decimal = Decimal.parse(literal)
  return decimal?.withScale(numericLimits(modifier)?.scale ?? decimal.scale)?.toPlainString()
}
