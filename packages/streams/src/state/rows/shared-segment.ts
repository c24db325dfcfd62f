import { TIME_SIZE, timeAt, timeBytes } from '../time-key.ts'
import type { RowKey, RowRange, Rows, RowTable } from './rows.ts'

/** The entries of one time segment. */
export type Segment = Rows & Pick<RowTable, 'drop'>

/** A time segment that shares a table with others. Its keys are prefixed with its number. */
export class SharedSegment implements Segment {
  /** The entries are counted in the size of the shared table. */
  readonly size = 0
  readonly #table: RowTable
  readonly #prefix: RowKey
  readonly #end: RowKey

  /** Returns the numbers of the segments that have entries in a shared table, in ascending order. */
  static *list(table: Rows): Iterable<number> {
    for (let segment = 0; ; segment++) {
      const [first] = table.range({ from: timeBytes(segment) })
      if (first === undefined) return
      segment = timeAt(first[0], 0)
      yield segment
    }
  }

  constructor(table: RowTable, segment: number) {
    this.#table = table
    this.#prefix = timeBytes(segment)
    this.#end = timeBytes(segment + 1)
  }

  get(key: RowKey): Uint8Array | undefined {
    return this.#table.get(this.#prefix + key)
  }

  set(key: RowKey, value: Uint8Array): void {
    this.#table.set(this.#prefix + key, value)
  }

  delete(key: RowKey): void {
    this.#table.delete(this.#prefix + key)
  }

  *range({ from = '', to, isReverse }: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    const bounds = { from: this.#prefix + from, to: to === undefined ? this.#end : this.#prefix + to, isReverse }
    for (const [key, value] of this.#table.range(bounds)) yield [key.slice(TIME_SIZE), value]
  }

  /** Drops the table's oldest segment, which this must be. */
  drop(): void {
    if (this.#table.discardBefore !== undefined) this.#table.discardBefore(this.#end)
    else for (const key of Array.from(this.range({}), ([key]) => key)) this.delete(key)
  }

  close(): void {
    // The owner of the shared table closes it.
  }
}
