import type { RowValue } from '../../sql/row-struct.ts'
import type { ChangeEvent } from './change-events.ts'

/**
 * Sets `source.snapshot` on the first and last event of each table and of the whole snapshot. The latest event is held
 * back until it is known whether another follows. Events arrive with the mark `true`.
 */
export class SnapshotMarks {
  #held: ChangeEvent | undefined
  #tableCount = 0
  #rowCount = 0

  /** Starts the next table. Debezium counts empty tables too: if the first table is empty, no event is marked `first`. */
  nextTable(): void {
    const isOnlyFirst = this.#tableCount === 1 && this.#rowCount === 1
    if (this.#rowCount > 0 && !isOnlyFirst) this.#held = withMark(this.#held!, 'last_in_data_collection')
    this.#tableCount += 1
    this.#rowCount = 0
  }

  /** Adds an event, and returns the event before it. */
  add(event: ChangeEvent): ChangeEvent | undefined {
    const previous = this.#held
    this.#rowCount += 1
    if (this.#rowCount > 1) this.#held = event
    else this.#held = withMark(event, this.#tableCount === 1 ? 'first' : 'first_in_data_collection')
    return previous
  }

  /** Ends the snapshot, and returns its last event unless it had none. */
  end(): ChangeEvent | undefined {
    return this.#held && withMark(this.#held, 'last')
  }
}

function withMark(event: ChangeEvent, snapshot: string): ChangeEvent {
  const value = event.value as { source: RowValue }
  return { ...event, value: { ...value, source: { ...value.source, snapshot } } }
}
