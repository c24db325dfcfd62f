/** Reads the change events of Debezium as added and retracted rows. */
import type { Serde } from '@ottla/client'
import type { Gap } from '@ottla/platform/gaps'
import { isEqualValue } from '../../types/compare.ts'
import { BIGINT, BOOLEAN, type Field, STRING, structType } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import { ColumnError } from '../column-error.ts'
import type { RecordPart } from '../record-part.ts'
import { RowBatch } from '../row-batch.ts'
import { describeLostValue, FULL_IDENTITY, isUnavailable } from './large-values.ts'

const SOURCE = structType([
  { name: 'ts_ms', type: BIGINT },
  ...['db', 'schema', 'table'].map((name) => ({ name, type: STRING })),
])

/** The columns that follow the declared ones. Only ksqlDB's dialect shows them. */
export const CHANGE_COLUMNS: readonly Field[] = [
  { name: 'ROWSOURCE', type: SOURCE },
  { name: 'ROWCAPTURED', type: BIGINT },
  { name: 'ROWRETRACTED', type: BOOLEAN },
]

export const DECLARE_KEY = "Declare the table with its database's PRIMARY KEY"

type Event = readonly [before: Row | null, after: Row | null, operation: Value, source: Value, capturedMs: Value]
type EventReader = Pick<Serde<Row | null>, 'deserialize'>

/** `createReader` gets the columns of an `Event`, whose rows have only the columns that the query uses. */
export function createChangeSerde(part: RecordPart, createReader: (events: RecordPart) => EventReader): Serde<Row> {
  const { format, unused = [], onLoss } = part
  const { primaryKey } = format.changes!
  const declared = part.columns.slice(0, -CHANGE_COLUMNS.length)
  const used = declared.filter(({ name }, index) => !unused.includes(index) || primaryKey.includes(name))
  const positions = declared.map((column) => used.indexOf(column))
  const keys = primaryKey.map((name) => used.findIndex((column) => column.name === name))
  const types = { before: structType(used), after: structType(used), op: STRING, source: SOURCE, ts_ms: BIGINT }
  const columns = Object.entries(types).map(([name, type]) => ({ name, type }))
  const reader = createReader({ part: 'value', format: { ...format, changes: undefined }, columns, onLoss })
  const report = (code: Gap['code'], subject: string, detail: string, remedy: string) =>
    onLoss?.({ code, subject, detail, remedy })
  const reject = (subject: string, detail: string, remedy: string): never => {
    report('CHANGE_NOT_APPLIED', subject, detail, remedy)
    throw new Error(`The change cannot be applied, because ${detail}. ${remedy}.`)
  }
  const hasKey = (row: Row | null): row is Row => row !== null && keys.every((index) => row[index] !== null)

  const toRows = (event: Row | null): Row | null => {
    if (event === null) return null
    const [before, after, operation, source, capturedMs] = event as Event
    const toRow = (row: Row, isRetracted: boolean) => [
      ...positions.map((index) => row[index] ?? null),
      source,
      capturedMs,
      isRetracted,
    ]
    if (operation === 't') return reject('truncate', 'the table was truncated', 'Capture it into a new topic')
    if (operation === 'd')
      return hasKey(before)
        ? toRow(before, true)
        : reject('before', 'a delete lacks the key of its row', `${DECLARE_KEY}. Or: ${FULL_IDENTITY}`)
    if ((operation !== 'c' && operation !== 'r' && operation !== 'u') || after === null)
      return reject(
        'op',
        "a record is not one of Debezium's change events",
        "Read the output of ExtractNewRecordState with 'upsert-kafka'",
      )
    if (!hasKey(after)) return reject('after', 'the key of a row is null or missing', DECLARE_KEY)
    const lost = used[after.findIndex(isUnavailable)]
    if (lost) onLoss?.(describeLostValue(lost.name))
    if (operation === 'u' && before === null && keys.length === 0)
      return reject('before', 'an update lacks its old row', `${DECLARE_KEY}. Or: ${FULL_IDENTITY}`)
    const retracts =
      operation === 'u' &&
      hasKey(before) &&
      (keys.length === 0 || keys.some((index) => !isEqualValue(before[index]!, after[index]!)))
    // The new row comes first, so that a target never lacks both.
    return retracts
      ? Object.assign(new RowBatch(), { rows: [toRow(after, false), toRow(before, true)] })
      : toRow(after, false)
  }
  const fail = (error: unknown): never => {
    if (error instanceof ColumnError)
      report(
        'CHANGE_NOT_APPLIED',
        'value',
        `a change was skipped. ${error.message}`,
        "Declare the column with its database's type",
      )
    throw error
  }
  return {
    serialize() {
      throw new Error("Debezium's formats can only be read.")
    },
    deserialize(bytes, context, headers) {
      try {
        const event = reader.deserialize(bytes, context, headers)
        return (event instanceof Promise ? event.then(toRows, fail) : toRows(event)) as Row
      } catch (error) {
        return fail(error)
      }
    },
  }
}
