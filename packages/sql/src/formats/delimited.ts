import { formatDouble } from '@ottla/java-compat/numbers'
import { bufferOf } from '@ottla/platform'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { ColumnError } from './column-error.ts'
import type { RowCodec } from './row-codec.ts'
import { parseScalar } from './scalar-text.ts'

/** Creates the codec of the format DELIMITED, which stores a row as one line of CSV. */
export function createDelimitedCodec(columns: readonly Field[], delimiter = ',', allowsShortLines = false): RowCodec {
  return {
    serialize(row) {
      let line = ''
      for (let index = 0; index < columns.length; index++) {
        if (index > 0) line += delimiter
        const value = row[index] as Value
        if (value === null) continue
        const text = formatField(value, columns[index]!.type)
        line += needsQuotes(text, delimiter, index === 0) ? `"${text.replaceAll('"', '""')}"` : text
      }
      return line
    },
    deserialize(bytes) {
      const fields: Value[] = splitLine(bufferOf(bytes).toString(), delimiter)
      const { length } = fields
      if (allowsShortLines) while (fields.length < columns.length) fields.push(null)
      if (fields.length !== columns.length) {
        const names = columns.map(({ name }) => name).join(', ')
        throw new ColumnError(
          `The line has ${fields.length} fields, but there are ${columns.length} columns: ${names}.`,
        )
      }
      let index = 0
      try {
        for (; index < length; index++) fields[index] = parseField(fields[index] as string, columns[index]!.type)
      } catch (error) {
        throw ColumnError.within(error, { field: columns[index]!.name })
      }
      return fields
    },
  }
}

function formatField(value: Value, type: SqlType): string {
  if (type.kind === 'DOUBLE') return formatDouble(value as number)
  return type.kind === 'BYTES' ? bufferOf(value as Uint8Array).toString('base64') : String(value)
}

function parseField(text: string, type: SqlType): Value {
  if (text === '') return 'isVerbatim' in type ? text : null
  if (type.kind === 'STRING') return text
  return type.kind === 'BOOLEAN' ? text.toLowerCase() === 'true' : parseScalar(text, type)
}

/**
 * Quotes the same fields as ksqlDB, so that equal keys have equal bytes in both. That includes a first field that does
 * not start with a letter or a digit, such as a negative number.
 */
function needsQuotes(text: string, delimiter: string, isFirst: boolean): boolean {
  if (text === '') return isFirst
  if (isFirst ? !/^[0-9A-Za-z]/.test(text) : text.charCodeAt(0) <= 0x23) return true
  return text.charCodeAt(text.length - 1) <= 0x20 || text.includes(delimiter) || /["\r\n]/.test(text)
}

/** Returns the fields of the first line that is not empty. A line break inside quotes belongs to its field. */
function splitLine(text: string, delimiter: string): string[] {
  if (!/["\r\n]/.test(text)) return text.split(delimiter)
  const fields: string[] = []
  const endsField = (at: number) =>
    at >= text.length || text[at] === delimiter || text[at] === '\r' || text[at] === '\n'
  let position = Math.max(0, text.search(/[^\r\n]/))
  do {
    const start = position
    if (text[start] === '"') {
      position = text.indexOf('"', start + 1)
      while (position >= 0 && text[position + 1] === '"') position = text.indexOf('"', position + 2)
      if (position < 0) throw new ColumnError(`Field ${fields.length + 1} of the line has no closing quote.`)
      fields.push(text.slice(start + 1, position++).replaceAll('""', '"'))
      while (!endsField(position) && text.charCodeAt(position) <= 0x20) position++
      if (!endsField(position))
        throw new ColumnError(`Field ${fields.length} of the line continues after its closing quote.`)
    } else {
      while (!endsField(position)) position++
      fields.push(text.slice(start, position))
    }
  } while (text[position++] === delimiter)
  return fields
}
