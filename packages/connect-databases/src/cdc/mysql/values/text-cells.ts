/** Decodes the cells of a query result, which the server sends as text. */

import type { Column } from '../schema/table.ts'
import { type Cell, type CivilTime, ZERO_TIMESTAMP } from './cell.ts'

export type TextCellDecoder = (bytes: Buffer, start: number, end: number) => Cell

const MINUS = 0x2d

export function textCellDecoder(column: Column): TextCellDecoder {
  switch (column.kind) {
    case 'boolean':
    case 'integer':
    case 'year':
      return readInteger
    case 'float': {
      const round = isSinglePrecision(column) ? Math.fround : Number
      return (bytes, start, end) => round(Number(bytes.toString('latin1', start, end)))
    }
    case 'decimal':
      if (!column.typeName.includes('ZEROFILL')) return (bytes, start, end) => bytes.toString('latin1', start, end)
      return (bytes, start, end) => bytes.toString('latin1', start, end).replace(/^0+(?=\d)/, '')
    case 'date':
    case 'datetime':
      return readCivilTime
    case 'time':
      return (bytes, start, end) => parseDuration(bytes.toString('latin1', start, end)) ?? 0
    case 'timestamp':
      return readTimestamp
    case 'binary':
    case 'bit':
    case 'geometry':
    case 'point':
    case 'vector':
      return (bytes, start, end) => bytes.subarray(start, end)
    default:
      return (bytes, start, end) => bytes.toString('utf8', start, end)
  }
}

/** Whether the server stores a column in four bytes. FLOAT with more than 24 bits of precision is a DOUBLE. */
function isSinglePrecision({ typeName, length = 0, scale }: Column): boolean {
  return /^FLOAT4?\b/.test(typeName) && (scale !== undefined || length <= 24)
}

function readDigits(bytes: Buffer, start: number, end: number): number {
  let value = 0
  for (let at = start; at < end; at += 1) value = value * 10 + (bytes[at]! - 0x30)
  return value
}

function readInteger(bytes: Buffer, start: number, end: number): number | bigint {
  const value = bytes[start] === MINUS ? -readDigits(bytes, start + 1, end) : readDigits(bytes, start, end)
  return Number.isSafeInteger(value) ? value : BigInt(bytes.toString('latin1', start, end))
}

/** Reads `2024-02-29`, which may be followed by ` 13:14:15` and a fraction. */
function readCivilTime(bytes: Buffer, start: number, end: number): CivilTime {
  const pair = (offset: number) => readDigits(bytes, start + offset, start + offset + 2)
  const seconds = end - start > 10 ? pair(11) * 3600 + pair(14) * 60 + pair(17) : 0
  const fraction = end - start > 20 ? readDigits(bytes, start + 20, end) * 10 ** (26 - (end - start)) : 0
  return { year: readDigits(bytes, start, start + 4), month: pair(5), day: pair(8), micros: seconds * 1e6 + fraction }
}

/** Reads a TIMESTAMP of a session in UTC. Debezium's snapshot leaves out the trailing zeros of the fraction. */
function readTimestamp(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString('latin1', start, end)
  if (text.startsWith('0000')) return ZERO_TIMESTAMP
  return `${text.slice(0, 10)}T${text.slice(11, 19)}${text.slice(19).replace(/\.?0*$/, '')}Z`
}

/** Parses a time such as `-838:59:59.5` as microseconds. */
export function parseDuration(text: string): number | undefined {
  const [, sign, hours, minutes, seconds = '0', fraction = ''] =
    /^(-?)(\d+):(\d+)(?::(\d+)(?:\.(\d*))?)?$/.exec(text) ?? []
  if (hours === undefined) return undefined
  const whole = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  const micros = whole * 1e6 + Number(fraction.padEnd(6, '0').slice(0, 6))
  return sign === '-' ? -micros : micros
}
