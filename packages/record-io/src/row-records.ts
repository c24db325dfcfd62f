import type { RecordToProduce } from '@ottla/client'
import { UsageError } from './user-errors.ts'

/** A record and the line of the input that it came from. */
export interface Entry {
  readonly record: RecordToProduce
  readonly line: number
}

export interface RowOptions {
  /** `records`: the file is an export. `rows`: each row becomes a JSON value. Without it, the columns tell. */
  readonly as?: 'records' | 'rows'
  readonly keyColumn?: string
}

/** Whether a file with these columns is an export. */
export function isExport(columns: readonly string[], { as, keyColumn }: RowOptions): boolean {
  if (as === 'records' && !columns.includes('value') && !columns.includes('payload')) {
    throw new UsageError(`--as records needs a column named value; the file has ${columns.join(', ')}`)
  }
  if (as !== undefined || keyColumn !== undefined) return as === 'records'
  const has = (name: string) => columns.includes(name)
  return has('topic') && has('partition') && has('offset') && (has('value') || has('payload'))
}

/** Gives a function that makes a record of a row, from the JSON of each cell. */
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

/** -1 without `--key-column`. */
export function keyIndexOf(columns: readonly string[], keyColumn: string | undefined): number {
  if (keyColumn === undefined) return -1
  const exact = columns.indexOf(keyColumn)
  const index = exact >= 0 ? exact : columns.findIndex((name) => name.toLowerCase() === keyColumn.toLowerCase())
  if (index < 0) throw new UsageError(`--key-column: there is no ${keyColumn}, only ${columns.join(', ')}`)
  return index
}

/** A string is the key without its quotes, and any other JSON is the key as it stands. */
export function keyOfJson(json: string | undefined): Buffer | null {
  if (json === undefined || json === 'null') return null
  return Buffer.from(json[0] === '"' ? JSON.parse(json) : json)
}

/** Adds the place to what is wrong with a row. */
export function atLine<T>(line: number, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`line ${line}: ${error.message}`, { cause: error }) : error
  }
}
