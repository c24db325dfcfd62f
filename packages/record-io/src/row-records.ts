import type { RecordToProduce } from '@ottla/client'
import { UsageError } from './user-errors.ts'

/** A record and the number of the input line that it came from. */
export interface Entry {
  readonly record: RecordToProduce
  readonly line: number
}

export interface RowOptions {
  /**
   * How to read the file. `records` treats it as exported Kafka records, and `rows` turns each row into the JSON value
   * of a record. By default, this is inferred from the columns.
   */
  readonly as?: 'records' | 'rows'
  readonly keyColumn?: string
}

/** Whether a file with these columns holds exported Kafka records rather than plain rows. */
export function isExport(columns: readonly string[], { as, keyColumn }: RowOptions): boolean {
  if (as === 'records' && !columns.includes('value') && !columns.includes('payload')) {
    throw new UsageError(`--as records needs a column named value; the file has ${columns.join(', ')}`)
  }
  if (as !== undefined || keyColumn !== undefined) return as === 'records'
  const has = (name: string) => columns.includes(name)
  return has('topic') && has('partition') && has('offset') && (has('value') || has('payload'))
}

/** Returns a function that builds a record from the JSON of a row's cells. */
export function rowRecords(
  columns: readonly string[],
  { keyColumn }: RowOptions,
): (cells: readonly string[]) => RecordToProduce {
  const names = columns.map((name) => JSON.stringify(name))
  const keyIndex = keyIndexOf(columns, keyColumn)
  return (cells) => ({
    key: keyOfJson(cells[keyIndex]),
    value: Buffer.from(`{${names.map((name, index) => `${name}:${cells[index]}`).join(',')}}`),
  })
}

/** Returns the index of the `--key-column` column, or -1 if that flag is absent. */
export function keyIndexOf(columns: readonly string[], keyColumn: string | undefined): number {
  if (keyColumn === undefined) return -1
  const exact = columns.indexOf(keyColumn)
  const index = exact >= 0 ? exact : columns.findIndex((name) => name.toLowerCase() === keyColumn.toLowerCase())
  if (index < 0) throw new UsageError(`--key-column: there is no ${keyColumn}, only ${columns.join(', ')}`)
  return index
}

/** Converts JSON to a key. A string is unquoted, and any other value keeps its JSON text. */
export function keyOfJson(json: string | undefined): Buffer | null {
  if (json === undefined || json === 'null') return null
  return Buffer.from(json[0] === '"' ? JSON.parse(json) : json)
}

/** Runs `read`, and adds the line number to any `UsageError`. */
export function atLine<T>(line: number, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`line ${line}: ${error.message}`, { cause: error }) : error
  }
}
