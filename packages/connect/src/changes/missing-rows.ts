import { ConnectError } from '@ottla/connect-data'
import { z } from 'zod'
import type { ConnectorContext, PartitionOffset, SinkContext, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { holdBack, isSamePartition, positionOf } from './held-offsets.ts'

const ROWS_MAX = 100_000

export const missingRowTimeout = z
  .int()
  .min(-1)
  .default(300_000)
  .describe(
    'How long to wait for the whole row or its delete, after a partial update of a row that the target lacks. The task then fails. -1 only logs a warning. Only Ottla has this setting.',
  )

interface MissingRow extends PartitionOffset {
  readonly table: string
  readonly sinceMs: number
  holdsCommit: boolean
}

type Context = ConnectorContext & Pick<SinkContext, 'isAwaited' | 'reportGap'>

/**
 * Tracks the rows for which a sink had only a partial update that it could not apply. That is harmless if a later record
 * settles the row: a restart can repeat an update of a row that was deleted since, and an update can precede its row in
 * an incremental snapshot. Otherwise the copy is wrong, so the task fails. Until then the update's offset is not
 * committed, so that a restart does not forget it, unless the tasks wait for that commit.
 */
export class MissingRows {
  readonly #timeoutMs: number
  readonly #context: Context
  readonly #rows = new Map<string, MissingRow>()

  constructor(timeoutMs: number, context: Context) {
    this.#timeoutMs = timeoutMs
    this.#context = context
  }

  get isEmpty(): boolean {
    return this.#rows.size === 0
  }

  add(table: string, key: string, record: SinkRecord): void {
    const id = `${table}\0${key}`
    if (this.#timeoutMs < 0 || this.#rows.has(id)) return
    const sinceMs = this.#context.platform.clock.monotonicMs()
    this.#rows.set(id, { table, ...positionOf(record), sinceMs, holdsCommit: true })
  }

  /** Notes that a row was written whole or deleted. Without a key, the table was truncated. */
  settle(table: string, key?: string): void {
    if (key !== undefined) this.#rows.delete(`${table}\0${key}`)
    else for (const [id, row] of this.#rows) if (row.table === table) this.#rows.delete(id)
  }

  /** Forgets the rows of partitions that another task will read again. */
  release(partitions: readonly TopicPartition[]): void {
    for (const [id, row] of this.#rows) if (partitions.some((one) => isSamePartition(one, row))) this.#rows.delete(id)
  }

  /** Lets commits pass a partition's rows, because its earlier records must not be read again. The timeout still applies. */
  stopHolding(partition: TopicPartition): void {
    for (const row of this.#rows.values()) if (isSamePartition(partition, row)) row.holdsCommit = false
  }

  limitOffsets(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    const rows = [...this.#rows.values()].filter(({ holdsCommit }) => holdsCommit)
    // No task gets the record that could settle a row while all of them wait for this commit. The timeout still applies.
    if (rows.length > 0 && this.#context.isAwaited?.()) {
      for (const row of rows) row.holdsCommit = false
      this.#context.reportGap?.({
        code: 'CHANGE_MAYBE_NOT_APPLIED',
        subject: rows[0]!.table,
        at: `${rows[0]!.topic}-${rows[0]!.partition} ${rows[0]!.offset}`,
        detail: `a partial update of a row that is missing in ${rows[0]!.table} was skipped and committed, because other tasks wait for it`,
        remedy: 'If the row stays missing, take a snapshot of the source',
      })
      return [...offsets]
    }
    return holdBack(offsets, rows)
  }

  throwIfOverdue(): void {
    const [oldest] = this.#rows.values()
    if (oldest === undefined) return
    const { table, topic, partition, offset, sinceMs } = oldest
    if (this.#rows.size <= ROWS_MAX && this.#context.platform.clock.monotonicMs() - sinceMs < this.#timeoutMs) return
    throw new ConnectError(
      `the record at ${topic}-${partition}, offset ${offset} updates a row that is missing or different in ${table}, and it lacks the row's unchanged values, such as large (TOAST) ones. No later record has completed or deleted ${this.#rows.size} such rows. Take a snapshot of the source and restart the task, or change missing.row.timeout.ms`,
    )
  }
}
