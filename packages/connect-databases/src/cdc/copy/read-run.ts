import { schemas } from '@ottla/connect'
import { ROW_NUMBER } from '@ottla/connect/formats'
import { readStepHeader } from '@ottla/connect/internal/changes'
import type { ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import type { Chunk, ChunkWindow } from './chunk-window.ts'
import { TableChanged } from './copy-source.ts'
import type { CopyState, KeyPosition, ReadCursor } from './copy-states.ts'

export const NUMBERED_KEY = schemas.struct({ [ROW_NUMBER]: schemas.int64() }, { name: 'ottla.RowNumber' })

/** One read of a table, from its first event to its last. It numbers all events of the table in between. */
export class ReadRun<Cell, Mark> {
  readonly state: CopyState<Mark>
  /** It is undefined if the read has to be opened again at `position`. */
  window: ChunkWindow<Cell> | undefined
  position: KeyPosition | undefined
  saveAtMs = 0
  readonly #id: string
  #step: number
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
    this.#latest = Object.assign(event, { headers: event.headers?.length ? [...event.headers, header] : [header] })
    return event
  }

  /** Notes an event from the log, which has a whole row or a delete. */
  observe(event: ChangeEvent): void {
    this.number(event)
    if (event.key !== null) this.window?.noteChange(event.key)
    if (this.window?.isFull) this.window = undefined
  }

  convert({ rows, isLast, position }: Chunk<Cell>, builder: ChangeEvents): ChangeEvent[] {
    const window = this.window!
    const { table, origin } = window.read
    const events: ChangeEvent[] = []
    for (const row of rows) {
      this.state.rows += 1
      if (window.hasChanged(row)) continue
      const event = builder.ofSnapshotRow(table, row, origin)!
      if (event.key === null) Object.assign(event, { keySchema: NUMBERED_KEY, key: { [ROW_NUMBER]: this.state.rows } })
      events.push(event)
    }
    if (isLast && events.length === 0) events.push(this.#repeatLatest())
    for (const [at, event] of events.entries()) this.number(event, isLast && at === events.length - 1)
    this.position = position
    return events
  }

  /** The end needs an event that means nothing to a consumer that ignores the header. Repeating the latest one is harmless. */
  #repeatLatest(): ChangeEvent {
    if (this.#latest === undefined) throw new TableChanged('the rest of its rows are gone')
    return { ...this.#latest, headers: this.#latest.headers!.slice(0, -1) }
  }
}
