import { ConnectError } from '@ottla/connect-data'
import type { Clock } from '@ottla/platform'
import type { PartitionOffset, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { holdBack, isSamePartition, positionOf } from './held-offsets.ts'

/** The write of one row. A truncation has no key. */
export type RowWrite = { readonly record: SinkRecord; readonly table: string; readonly key: string | undefined }

const RECORDS_MAX = 10_000

const keyOf = ({ table, key }: RowWrite) => `${table}\0${key}`

/**
 * The change events that a unique index has rejected. A copy's documents are not all from the same moment: events are
 * repeated, have looked-up documents, and come from several partitions. Later events therefore resolve such a conflict.
 */
export class BlockedWrites {
  readonly #rows = new Map<string, { records: SinkRecord[]; readonly sinceMs: number; readonly reason: string }>()
  readonly #timeoutMs: number
  readonly #clock: Clock

  constructor(timeoutMs: number, clock: Clock) {
    this.#timeoutMs = timeoutMs
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#rows.size === 0
  }

  /** The records to try again, in the order of each document's changes. */
  get records(): SinkRecord[] {
    return [...this.#rows.values()].flatMap(({ records }) => records)
  }

  /** Returns whether the document was blocked already. */
  add(write: RowWrite, reason: string): boolean {
    const known = this.#rows.get(keyOf(write))
    if (known?.records[0] !== write.record)
      this.#rows.set(keyOf(write), {
        sinceMs: this.#clock.monotonicMs(),
        ...known,
        records: [write.record],
        reason,
      })
    return known !== undefined
  }

  /** Returns whether a partial update has to wait for an earlier change of its document. */
  queueBehind(write: RowWrite): boolean {
    const records = this.#rows.get(keyOf(write))?.records
    if (records?.includes(write.record) === false) records.push(write.record)
    return records !== undefined && records[0] !== write.record
  }

  /** Forgets a finished write, and the blocked ones that it has made obsolete. */
  settle(write: RowWrite): void {
    if (this.#rows.size === 0) return
    if (write.key === undefined)
      for (const key of this.#rows.keys()) if (key.startsWith(`${write.table}\0`)) this.#rows.delete(key)
    const records = this.#rows.get(keyOf(write))?.records
    if (records?.shift() !== write.record || records.length === 0) this.#rows.delete(keyOf(write))
  }

  limitOffsets(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return holdBack(offsets, this.records.map(positionOf))
  }

  release(partitions: readonly TopicPartition[]): void {
    for (const [key, { records }] of this.#rows)
      if (partitions.some((partition) => isSamePartition(positionOf(records[0]!), partition))) this.#rows.delete(key)
  }

  throwIfOverdue(): void {
    const [oldest] = this.#rows.values()
    if (oldest === undefined) return
    const isOverdue = this.#timeoutMs >= 0 && this.#clock.monotonicMs() - oldest.sinceMs >= this.#timeoutMs
    if (isOverdue || this.records.length > RECORDS_MAX)
      throw new ConnectError(
        `a unique index keeps rejecting a change: ${oldest.reason}. Drop the index, and restart the task`,
      )
  }
}
