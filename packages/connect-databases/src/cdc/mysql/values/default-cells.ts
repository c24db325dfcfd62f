/** Converts the default in a column's DDL by Debezium's rules, which decide the bytes of schemas and so of keys. */

import { Decimal, int64 } from '@ottla/connect'
import { CURRENT_TIME_DEFAULT } from '../schema/column-definition.ts'
import type { Column } from '../schema/table.ts'
import { type Cell, type CivilTime, pad, ZERO_TIMESTAMP } from './cell.ts'
import { parseDuration } from './text-cells.ts'

const INT64_MAX = 2n ** 63n - 1n
const ZERO_DATE: CivilTime = { year: 0, month: 0, day: 0, micros: 0 }

/** Returns the default as a cell, or undefined if the column has none that a schema can hold. */
export function defaultCell(column: Column, isPreciseBigint: boolean): Cell | undefined {
  const expression = column.defaultExpression
  if (expression === undefined) return undefined
  const text = expression.trim()
  switch (column.kind) {
    case 'boolean':
    case 'integer':
    case 'year': {
      const value = parseNumber(text, 0)?.unscaled
      if (value === undefined) return undefined
      return int64(value > INT64_MAX && !isPreciseBigint ? INT64_MAX : value)
    }
    case 'float':
      return parseNumber(text)?.toNumber()
    case 'decimal':
      return parseNumber(text, column.scale ?? 0)?.toPlainString()
    case 'bit':
      return parseBits(text, column.length ?? 1)
    case 'date':
    case 'datetime':
      return parseCivilTime(text)
    case 'time':
      return parseDuration(text)
    case 'timestamp':
      return column.isOptional && text === CURRENT_TIME_DEFAULT ? undefined : parseTimestamp(text, column.length ?? 0)
    case 'binary':
      return Buffer.from(expression)
    case 'text':
    case 'enum':
    case 'set':
    case 'json':
      return /^_\w+'(.*)'$/s.exec(expression)?.[1] ?? expression
    default:
      return undefined
  }
}

/** Parses a number or a boolean. With a scale, it rounds half away from zero. */
function parseNumber(text: string, scale?: number): Decimal | undefined {
  const value = Decimal.parse(/^(true|false)$/i.test(text) ? (text.length === 4 ? '1' : '0') : text)
  if (value === undefined || Math.abs(value.scale) > 400) return undefined
  if (scale === undefined || value.scale <= scale) return value.withScale(scale ?? value.scale)
  const divisor = 10n ** BigInt(value.scale - scale)
  return new Decimal((value.unscaled + (value.unscaled < 0n ? -divisor : divisor) / 2n) / divisor, scale)
}

function parseBits(text: string, length: number): Buffer | undefined {
  const value = /^[01]+$/.test(text) ? BigInt(`0b${text}`) : parseNumber(text, 0)?.unscaled
  if (value === undefined) return undefined
  return Buffer.from(
    BigInt.asUintN(length, value)
      .toString(16)
      .padStart(Math.ceil(length / 8) * 2, '0'),
    'hex',
  )
}

function parseCivilTime(text: string): CivilTime | undefined {
  if (text === '0') return ZERO_DATE
  const [, year, month, day, time] = /^(\d{1,4})\D(\d\d?)\D(\d\d?)(?:[ T]+(.+))?$/.exec(text) ?? []
  const micros = time === undefined ? 0 : parseDuration(time)
  if (year === undefined || micros === undefined) return undefined
  return { year: Number(year), month: Number(month), day: Number(day), micros }
}

/** Debezium takes the default of a TIMESTAMP as UTC, whatever the server's time zone is. */
function parseTimestamp(text: string, digits: number): string | undefined {
  const time = parseCivilTime(text)
  if (time === undefined) return undefined
  const { year, month, day, micros } = time
  if (month === 0 || day === 0) return ZERO_TIMESTAMP
  const whole = new Date(Date.UTC(year, month - 1, day) + Math.floor(micros / 1000)).toISOString().slice(0, 19)
  return `${whole}${digits === 0 ? '' : `.${pad(micros % 1e6, 6).slice(0, digits)}`}Z`
}
