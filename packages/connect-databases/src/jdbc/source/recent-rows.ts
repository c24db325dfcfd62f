import type { TaskContext } from '@ottla/connect'
import { storeNote } from '../../sql/notes.ts'
import { compareOffsets, type Offset } from './watermark.ts'

/** A table without new rows is no longer checked after this time. */
const IDLE_MS_MAX = 60 * 60 * 1000
/** Late rows become unlikely while a table is idle, so its checks then become less frequent. */
const BACKOFF_AFTER_MS = 60_000
/** Limits the work of the checks if polls are frequent. */
const CHECKED_ROWS_PER_MS = 10
/** Rows that are no longer recent are only counted, once after each of these delays. */
const RECOUNT_DELAYS_MS = [60_000, IDLE_MS_MAX] as const
const SAVE_INTERVAL_MS = 10_000

/** Calls `visit` with the offset of each row that the table has in a range, in order. */
export type OffsetScan = (after: Offset, last: Offset, visit: (offset: Offset) => void) => Promise<void>

export interface LateRows {
  readonly after: Offset
  readonly last: Offset
  /** Whether a row between `after` and `last` has to be delivered. */
  has(offset: Offset): boolean
}

/** Says that `count` rows in a range were delivered. */
type Note = { readonly after: Offset; readonly last: Offset; readonly count: number }

/**
 * Remembers the offsets of a table's latest delivered rows. A row gets its ID and timestamp before it commits, so it can
 * appear among them after a poll has passed its position.
 */
export class RecentRows {
  readonly #context: TaskContext
  readonly #table: string
  readonly #noteName: string
  readonly #sizeMax: number
  /** The entries describe all delivered rows after this offset. */
  #after: Offset = {}
  #entries: { readonly offset: Offset; count: number }[] = []
  /** The ranges before `#after` that still have to be counted. */
  #older: { range: Note; readonly sinceMs: number; checkCount: number }[] = []
  #uncheckedCount = 0
  #isSaved = true
  #checkedAtMs = -Infinity
  #savedAtMs = -Infinity

  constructor(context: TaskContext, table: string, mode: string, sizeMax: number) {
    this.#context = context
    this.#table = table
    this.#noteName = `recent-${mode}-${table}`
    this.#sizeMax = sizeMax
  }

  /** Starts to watch the rows after `start`, for a connector without a stored offset. */
  begin(start: Offset): void {
    this.#after = start
  }

  /** Continues to watch the previous task's range. Only its row count was stored, so late rows cannot be identified. */
  async resume(start: Offset, scan: OffsetScan): Promise<void> {
    const note = (await this.#context.notes?.read(this.#noteName)) as Note | null | undefined
    this.#after = start
    this.#entries = []
    this.#older = []
    if (!note || compareOffsets(start, note.after) <= 0) return
    this.#after = note.after
    let count = 0
    await scan(note.after, compareOffsets(start, note.last) > 0 ? start : note.last, (offset) => {
      if (compareOffsets(offset, note.last) <= 0) count += 1
      if (compareOffsets(offset, start) <= 0) this.add(offset, 1)
    })
    // A crash can have left a note that is older than the delivery of a late row.
    this.#reportMissed(note, count, { isCertain: false })
  }

  add(offset: Offset, count: number): void {
    this.#uncheckedCount += 1
    this.#isSaved = false
    const last = this.#entries.at(-1)
    if (last !== undefined && compareOffsets(last.offset, offset) === 0) last.count += count
    else if (this.#entries.push({ offset, count }) >= 2 * this.#sizeMax) this.#trim()
  }

  async findLate(scan: OffsetScan): Promise<LateRows | undefined> {
    if (!this.#isDue) return undefined
    this.#trim()
    const unseen = new Map<unknown, number>()
    for (const { offset, count } of this.#entries) {
      const key = keyOf(offset)
      unseen.set(key, (unseen.get(key) ?? 0) + count)
    }
    const after = this.#after
    let last: Offset | undefined
    await scan(after, this.#entries.at(-1)!.offset, (offset) => {
      const key = keyOf(offset)
      const count = unseen.get(key)
      if (count) return void unseen.set(key, count - 1)
      // Rows that share an offset cannot be told apart, so all of them are delivered again.
      if (unseen.delete(key))
        this.#context.reportGap?.({
          code: 'ROWS_REPEATED',
          subject: this.#table,
          at: String(key),
          detail: `rows of ${this.#table} are delivered again, because a late row has their offset`,
        })
      last = offset
    })
    if (last !== undefined) {
      const has = (offset: Offset) => !unseen.has(keyOf(offset))
      this.#entries = this.#entries.map((entry) => (has(entry.offset) ? { ...entry, count: 0 } : entry))
      return { after, last, has }
    }
    this.#checkedAtMs = this.#nowMs
    this.#uncheckedCount = 0
    return undefined
  }

  /** Reports the rows that have committed too late for `findLate`. */
  async recount(countRows: (after: Offset, last: Offset) => Promise<number>): Promise<void> {
    for (const older of this.#older) {
      if (this.#nowMs < older.sinceMs + RECOUNT_DELAYS_MS[older.checkCount]!) continue
      const count = await countRows(older.range.after, older.range.last)
      this.#reportMissed(older.range, count, { isCertain: true })
      older.range = { ...older.range, count: Math.max(count, older.range.count) }
      older.checkCount += 1
      this.#older = this.#older.filter(({ checkCount }) => checkCount < RECOUNT_DELAYS_MS.length)
    }
  }

  saveIfDue(): void {
    if (this.#nowMs >= this.#savedAtMs + SAVE_INTERVAL_MS) this.save()
  }

  save(): void {
    if (this.#isSaved) return
    this.#isSaved = true
    this.#savedAtMs = this.#nowMs
    this.#trim()
    const note: Note = { after: this.#after, last: this.#entries.at(-1)!.offset, count: countOf(this.#entries) }
    storeNote(this.#context, this.#noteName, note)
  }

  get #nowMs(): number {
    return this.#context.platform.clock.monotonicMs()
  }

  get #isDue(): boolean {
    const size = this.#entries.length
    if (size === 0 || (this.#isSaved && this.#checkedAtMs > this.#savedAtMs + IDLE_MS_MAX)) return false
    const elapsedMs = this.#nowMs - this.#checkedAtMs
    const idleMs = this.#isSaved ? this.#checkedAtMs - this.#savedAtMs : 0
    if (idleMs > BACKOFF_AFTER_MS) return elapsedMs >= idleMs / 10
    return elapsedMs >= Math.floor(size / CHECKED_ROWS_PER_MS) || this.#uncheckedCount >= size / 4
  }

  #trim(): void {
    this.#entries.sort((one, other) => compareOffsets(one.offset, other.offset))
    const firstKept = this.#entries.at(-this.#sizeMax)?.offset ?? {}
    const removed = this.#entries.splice(
      0,
      this.#entries.findIndex(({ offset }) => compareOffsets(offset, firstKept) >= 0),
    )
    const last = removed.at(-1)?.offset
    if (last === undefined) return
    const [count, newest] = [countOf(removed), this.#older.at(-1)]
    if (newest !== undefined && this.#nowMs < newest.sinceMs + RECOUNT_DELAYS_MS[0])
      newest.range = { after: newest.range.after, last, count: newest.range.count + count }
    else this.#older.push({ range: { after: this.#after, last, count }, sinceMs: this.#nowMs, checkCount: 0 })
    this.#after = last
  }

  #reportMissed(range: Note, found: number, options: { readonly isCertain: boolean }): void {
    const count = found - range.count
    if (count > 0)
      this.#context.reportGap?.({
        code: options.isCertain ? 'ROWS_SKIPPED' : 'ROWS_MAYBE_SKIPPED',
        subject: this.#table,
        at: `${keyOf(range.last)} ${found}`,
        detail: `${this.#table} has gained ${count} row(s) at positions that the connector had passed`,
        remedy:
          'To read them, reset its offsets. Poll by timestamp with a timestamp.delay.interval.ms above the longest transaction, or use change data capture',
      })
  }
}

function countOf(entries: readonly { readonly count: number }[]): number {
  return entries.reduce((sum, { count }) => sum + count, 0)
}

function keyOf({ timestamp, timestamp_nanos, incrementing }: Offset): unknown {
  return timestamp === undefined ? incrementing : `${timestamp} ${timestamp_nanos} ${incrementing}`
}
