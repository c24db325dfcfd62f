import { type ConnectSchema, DataError } from '@ottla/connect'
import { isSameSchema } from '@ottla/connect/formats'
import {
  type CompactValue,
  cellFormOf,
  compactHeader,
  compactSchemaOf,
  NULL_CELL,
} from '@ottla/connect/internal/changes'
import type { RowValue } from '../../sql/row-struct.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'
import { NUMBERED_KEY } from './layout-events.ts'

/** A sink holds a hundred records at a time, and the schema has to be a small part of each. */
const RECORD_LENGTH_MAX = 64 * 1024
/** A sink may make an event of each row. */
const RECORD_ROWS_MAX = 1000

interface Envelope extends Pick<CompactValue, 'source' | 'ts_ms'> {
  readonly op: string
  readonly before: RowValue | null
  readonly after: RowValue | null
  readonly transaction: RowValue | null
}

/** Returns a row's line, or undefined if the row has to be an event of its own. */
type FormatRow<Given> = (row: Given) => string | undefined

interface Layout {
  readonly key: ConnectSchema
  /** It is undefined if the rows do not have their keys. */
  readonly schema: ConnectSchema | undefined
  readonly format: FormatRow<RowValue>
}

interface OpenRecord {
  readonly layout: Layout
  readonly value: CompactValue
  /** The index of its last event. */
  end: number
}

/** Puts the consecutive changes of each table into compact records, for `copy.record.format=compact`. */
export class Compactor {
  readonly #isEnabled: boolean
  /** The layouts by the schemas of their envelopes. */
  readonly #layouts = new WeakMap<ConnectSchema, Layout>()

  constructor(isEnabled: boolean) {
    this.#isEnabled = isEnabled
  }

  /**
   * A record takes the place and the offset of its last event. Only the last record's offset covers all earlier events,
   * which is enough because a worker stores the offsets of whole polls.
   */
  compact(events: ChangeEvent[]): ChangeEvent[] {
    if (!this.#isEnabled) return events
    const records: (ChangeEvent | undefined)[] = [...events]
    const open = new Map<string, OpenRecord>()
    const close = (topic: string) => {
      const record = open.get(topic)
      if (record !== undefined) records[record.end] = toRecord(events[record.end]!, record.layout, record.value)
      open.delete(topic)
    }
    for (let index = 0; index < events.length; index += 1) {
      const event = events[index]!
      const row = findRow(event)
      const layout = row && this.#findLayout(event)
      const line = layout?.format(row!)
      let record = open.get(event.topic)
      if (record === undefined || line === undefined || record.layout !== layout || !fits(record.value, line)) {
        close(event.topic)
        if (line === undefined) continue
        record = { layout: layout!, value: beginValue(event), end: index }
        open.set(event.topic, record)
      }
      record.value.ops += (event.value as Envelope).op
      record.value.rows += line
      record.end = index
      records[index] = undefined
    }
    for (const topic of open.keys()) close(topic)
    return records.filter((record) => record !== undefined)
  }

  /** Returns the records for the rows of a read. Only the first row of each compact record becomes an event. */
  compactRead<Cell>(
    table: CapturedTable<Cell>,
    rows: readonly Row<Cell>[],
    eventAt: (index: number) => ChangeEvent,
  ): ChangeEvent[] {
    const format = this.#isEnabled ? compileCells(table) : undefined
    if (format === undefined) return this.compact(rows.map((_, index) => eventAt(index)))
    const records: ChangeEvent[] = []
    let value: CompactValue | undefined
    for (let index = 0; index < rows.length; index += 1) {
      const line = format(rows[index]!)
      if (value === undefined || line === undefined || !fits(value, line)) {
        const event = eventAt(index)
        const layout = line === undefined || findRow(event) === undefined ? undefined : this.#findLayout(event)
        value = layout && beginValue(event)
        records.push(layout === undefined ? event : toRecord(event, layout, value!))
        if (value === undefined) continue
      }
      value.ops += 'r'
      value.rows += line
    }
    return records
  }

  #findLayout({ keySchema: key, valueSchema: envelope }: ChangeEvent): Layout | undefined {
    let layout = this.#layouts.get(envelope!)
    if (layout === undefined || layout.key !== key) {
      const row = envelope!.fields!.find(({ name }) => name === 'after')!.schema
      const schema = rowsHaveKey(key!, row) ? compactSchemaOf(key!, envelope!) : undefined
      layout = { key: key!, schema, format: compileValues(row) }
      this.#layouts.set(envelope!, layout)
    }
    return layout.schema && layout
  }
}

function beginValue({ key, value }: ChangeEvent): CompactValue {
  const { source, ts_ms } = value as Envelope
  return { source, ts_ms, key: key!, row: null, ops: '', rows: '' }
}

function toRecord(event: ChangeEvent, { schema }: Layout, value: CompactValue): ChangeEvent {
  return { ...event, keySchema: null, key: null, valueSchema: schema!, value, headers: [compactHeader] }
}

function fits({ ops, rows }: CompactValue, line: string): boolean {
  return ops.length < RECORD_ROWS_MAX && rows.length + line.length <= RECORD_LENGTH_MAX
}

/** Returns undefined for an event that says more than its row, such as a change of a key or of the table. */
function findRow({ key, value, headers }: ChangeEvent): RowValue | undefined {
  if (key === null || value === null || headers?.length) return undefined
  const { op, before, after, transaction } = value as Envelope
  return transaction === null ? ((op === 'd' ? before : after) ?? undefined) : undefined
}

/** The settings can exclude or mask a key's column in the row. */
function rowsHaveKey(key: ConnectSchema, { fields = [] }: ConnectSchema): boolean {
  if (key === NUMBERED_KEY) return fields.length > 0 && !fields.some(({ name }) => name === key.fields![0]!.name)
  return key.fields!.every(({ name, schema }) =>
    fields.some((one) => one.name === name && isSameSchema(one.schema, schema)),
  )
}

/** A larger row stays an event, because escapes and hex digits could make it exceed the limit of a record. */
function compileLine<Given>(cells: readonly FormatRow<Given>[]): FormatRow<Given> {
  return (row) => {
    let line = ''
    for (let index = 0; index < cells.length; index += 1) {
      const cell = cells[index]!(row)
      if (cell === undefined) return undefined
      line = index === 0 ? cell : `${line}\t${cell}`
    }
    return line.length < RECORD_LENGTH_MAX ? `${line}\n` : undefined
  }
}

function compileValues({ fields = [] }: ConnectSchema): FormatRow<RowValue> {
  return compileLine(
    fields.map(({ name, schema }) => {
      const { format } = cellFormOf(schema)
      return (row) => (row[name] === null ? NULL_CELL : format(row[name]))
    }),
  )
}

/** Formats rows as the database has sent them. Returns undefined for a table with masks, which only events get. */
function compileCells<Cell>({ fields }: CapturedTable<Cell>): FormatRow<Row<Cell>> | undefined {
  if (fields.some(({ finish }) => finish !== undefined)) return undefined
  const format = compileLine<Row<Cell>>(
    fields.map(({ index, schema, read, isSqlText }) => {
      const form = cellFormOf(schema)
      const pattern = isSqlText ? form.pattern : undefined
      return (row) => {
        const cell = row[index]
        if (cell === null || cell === undefined) return cell === null ? NULL_CELL : undefined
        if (pattern?.test(cell as string)) return cell as string
        const value = read(cell)
        return value === null ? NULL_CELL : form.format(value)
      }
    }),
  )
  return (row) => {
    try {
      return format(row)
    } catch (error) {
      // The row's event names the row and the column, or has a null if the settings allow that.
      if (error instanceof DataError) return undefined
      throw error
    }
  }
}
