import { isStoredIn, type Source } from '../catalog/source.ts'
import { createTimestampParser } from '../functions/time-patterns.ts'
import { readFlag } from '../plan/context.ts'
import type { Row } from '../types/value.ts'
import type { RunEnvironment } from './environment.ts'
import { keyColumnsOf, type RecordKey } from './record-key.ts'

/** Returns the time of a record. A negative time means that the record must be skipped. */
export type TimestampReader = (key: RecordKey, value: Row | null, recordTimestamp: number) => number

/** Creates the function that reads a source's TIMESTAMP column. Returns undefined if it has none. */
export function createTimestampReader(source: Source, environment: RunEnvironment): TimestampReader | undefined {
  const column = source.columns.find(({ name }) => name === source.timestamp?.name)
  if (column === undefined) return undefined
  const part = column.role === 'key' ? 'key' : 'value'
  const index = source.columns.filter((one) => isStoredIn(one, part)).indexOf(column)
  const pattern = source.timestamp?.format
  const parse = pattern === undefined ? undefined : createTimestampParser(pattern)
  const isFatal = readFlag(environment.settings, 'ksql.timestamp.throw.on.invalid') === true
  return (key, value, recordTimestamp) => {
    const row = part === 'key' ? keyColumnsOf(key) : value
    // A tombstone has no columns to take a time from, and skipping it would leave its row in the table.
    if (row === null && part === 'value') return recordTimestamp
    try {
      const cell = row?.[index] ?? null
      const time = parse !== undefined && typeof cell === 'string' ? parse(cell) : cell
      if (typeof time === 'number' && time >= 0) return time
      throw new Error(time === null ? 'it is null' : 'it is before 1970 or out of range')
    } catch (cause) {
      const error = new Error(
        `The TIMESTAMP column ${column.name} of ${source.name} has no valid time: ${(cause as Error).message}`,
        { cause },
      )
      if (isFatal) throw error
      environment.onError(error, value ?? [])
      return -1
    }
  }
}
