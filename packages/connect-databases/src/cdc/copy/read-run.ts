import { ROW_NUMBER } from '@ottla/connect/formats'
import { findReadStep, readStepHeader } from '@ottla/connect/internal/changes'
import { stringifyExactJson } from '@ottla/java-compat/json'
import type { RowValue } from '../../sql/row-struct.ts'
import type { ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import { type Chunk, ChunkWindow, type KeyPosition } from '../signals/chunk-window.ts'
import type { Compactor } from './compactor.ts'
import { TableChanged, type TableRead } from './copy-source.ts'
import type { CopyState, ReadCursor } from './copy-states.ts'
import { NUMBERED_KEY } from './layout-events.ts'

type ReadWindow<Cell> = ChunkWindow<Cell, TableRead<Cell, unknown>>

export function openWindow<Cell>(
  read: TableRead<Cell, unknown>,
  from: KeyPosition | undefined,
  rowsMax: number,
): ReadWindow<Cell> {
  return new ChunkWindow(read, { identify: (row) => identifyKey(read, read.table.key.read(row)!), from, rowsMax })
}

function identifyKey<Cell>({ table }: TableRead<Cell, unknown>, key: RowValue): string {
  const values = table.key.schema!.fields!.map(({ name }) => key[name] ?? null)
  return stringifyExactJson(values.map((value) => (typeof value === 'object' ? value : String(value))))
}

/** One read of a table, from its first event to its last. It numbers all events of the table in between. */
export class ReadRun<Cell, Mark> {
  readonly state: CopyState<Mark>
  /** It is undefined if the read has to be opened again at `position`. */
  window: ReadWindow<Cell> | undefined
  position: KeyPosition | undefined
  saveAtMs = 0
  readonly #id: string
  #step: number
  /** The table's latest change, as an event of its own. */
  #latest: ChangeEvent | undefined

  constructor(state: CopyState<Mark>, { id, step, position }: Pick<ReadCursor, 'id' | 'step' | 'position'>) {
    this.state = state
    this.position = position
    this.#id = id
    this.#step = step
  }

  get cursor(): ReadCursor {
    const { read_ms, rows } = this.state
    return { id: this.#id, step: this.#step, position: this.position, read_ms, rows }
  }

  number(event: ChangeEvent, isLast = false): ChangeEvent {
    this.#step += 1
    const header = readStepHeader({ id: this.#id, step: this.#step, isLast })
    return Object.assign(event, { headers: event.headers?.length ? [...event.headers, header] : [header] })
  }

  /** Notes the read's first event, or one from the log, which has a whole row or a delete. */
  observe(event: ChangeEvent): void {
    this.#latest = event
    if (event.key !== null) this.window?.noteChange(identifyKey(this.window.read, event.key))
    if (this.window?.isFull) this.window = undefined
  }

  convert({ rows, isLast, position }: Chunk<Cell>, builder: ChangeEvents, compactor: Compactor): ChangeEvent[] {
    const window = this.window!
    const { table, origin } = window.read
    const current = rows.map((row) => window.reconcile(row)).filter((row) => row !== undefined)
    // A table without a key has no changes in the log, so none of its rows is missing here.
    const firstNumber = this.state.rows + 1
    const eventAt = (index: number) => {
      const event = builder.ofSnapshotRow(table, current[index]!, origin)!
      if (event.key !== null) return event
      return Object.assign(event, { keySchema: NUMBERED_KEY, key: { [ROW_NUMBER]: firstNumber + index } })
    }
    // A sink changes its table at the end of a read, so that is never inside a compact record.
    const records = compactor.compactRead(table, isLast ? current.slice(0, -1) : current, eventAt)
    if (current.length > 0) this.#latest = eventAt(current.length - 1)
    if (isLast) records.push(this.#repeatLatest())
    for (const [at, record] of records.entries()) this.number(record, isLast && at === records.length - 1)
    this.state.rows += rows.length
    this.position = position
    return records
  }

  /** The end needs an event even if the last chunk has no row. Repeating the latest one is harmless. */
  #repeatLatest(): ChangeEvent {
    if (this.#latest === undefined) throw new TableChanged('the rest of its rows are gone')
    return { ...this.#latest, headers: this.#latest.headers?.filter((header) => !findReadStep([header])) ?? [] }
  }
}
