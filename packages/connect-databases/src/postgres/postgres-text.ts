/** PostgreSQL's text formats for arrays, bytea and COPY. */
import { DataError } from '@ottla/connect'
import { escapeCell, NULL_CELL } from '@ottla/connect/internal/changes'
import type { SqlValue } from '../sql/database.ts'
import { hexOf } from '../sql/standard-sql.ts'

/**
 * Parses an array such as `{1,NULL,"a b"}`. A multidimensional array is an error, because the column's Connect schema
 * has one dimension.
 */
export function parseArray(text: string): (string | null)[] {
  const items: (string | null)[] = []
  let position = text.indexOf('{') + 1
  if (text[position] === '{') throw new DataError('an array of more than one dimension is not supported')
  while (position < text.length - 1) {
    const isQuoted = text[position] === '"'
    const end = isQuoted ? closingQuote(text, position) + 1 : nextComma(text, position)
    const item = text.slice(position, end)
    if (isQuoted) items.push(item.slice(1, -1).replace(/\\(.)/gs, '$1'))
    else items.push(item === 'NULL' ? null : item)
    position = end + 1
  }
  return items
}

function closingQuote(text: string, opening: number): number {
  let position = opening + 1
  while (position < text.length && text[position] !== '"') position += text[position] === '\\' ? 2 : 1
  return position
}

function nextComma(text: string, from: number): number {
  const comma = text.indexOf(',', from)
  return comma < 0 ? text.length - 1 : comma
}

export function formatArray(items: readonly SqlValue[]): string {
  const texts = items.map((item) => {
    if (item === null) return 'NULL'
    return `"${(item instanceof Uint8Array ? formatBytes(item) : String(item)).replace(/["\\]/g, '\\$&')}"`
  })
  return `{${texts}}`
}

export function parseBytes(text: string): Buffer {
  return Buffer.from(text.slice(2), 'hex')
}

export function formatBytes(bytes: Uint8Array): string {
  return `\\x${hexOf(bytes)}`
}

/** Formats a value in the text format of COPY. */
export function formatCopyCell(value: SqlValue): string {
  if (value === null) return NULL_CELL
  return escapeCell(value instanceof Uint8Array ? formatBytes(value) : String(value))
}
