import { AssertionError } from '@ottla/platform'
import { headOf, type SnapshotId } from '../format/metadata.ts'
import { COLD_MS, compact } from './compaction.ts'
import { sweepOrphans } from './orphans.ts'
import { FencedError, type Table } from './table.ts'

export interface MaintenanceOptions {
  readonly targetBytes: number
  readonly orphanAgeMs: number
  readonly signal: AbortSignal
}

const SMALL_FILES_MAX = 10
/** A task that is behind compacts later, and so rewrites each row less often. */
const SMALL_FILES_MAX_IF_BEHIND = 40
/** A busy table must leave time for the task's other tables. */
const ROUNDS_MAX = 20

/** Compacts one table and removes its orphans, when there is reason to. */
export class Maintenance {
  readonly #table: Table
  readonly #options: MaintenanceOptions
  #sweepAtMs = 0
  #settled: { readonly head: SnapshotId | undefined; readonly untilMs: number } | undefined

  constructor(table: Table, options: MaintenanceOptions) {
    this.#table = table
    this.#options = options
  }

  /** Rejects only for a failed assertion. Any other failure loses nothing, and the next run tries again. */
  async run({ isBehind }: { readonly isBehind: boolean }): Promise<void> {
    await this.#attempt(() => this.#compact(isBehind))
    if (this.#table.platform.clock.now() < this.#sweepAtMs) return
    await this.#attempt(async () => {
      this.#sweepAtMs = await sweepOrphans(this.#table, this.#options.orphanAgeMs)
    })
  }

  async #compact(isBehind: boolean): Promise<void> {
    const table = this.#table
    const nowMs = table.platform.clock.now()
    const smallFilesMax = isBehind ? SMALL_FILES_MAX_IF_BEHIND : SMALL_FILES_MAX
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const head = headOf(table.metadata, table.branch)?.['snapshot-id']
      if (this.#settled !== undefined && this.#settled.head === head && nowMs < this.#settled.untilMs) return
      if (await compact(table, { ...this.#options, smallFilesMax })) continue
      if (!isBehind) this.#settled = { head, untilMs: nowMs + COLD_MS }
      return
    }
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    const { signal } = this.#options
    try {
      if (!signal.aborted && !this.#table.isDraft) await work()
    } catch (error) {
      if (error instanceof AssertionError) throw error
      const level = error instanceof FencedError || signal.aborted ? 'debug' : 'warn'
      this.#table.platform.logger[level](
        { table: this.#table.label, error },
        'table maintenance failed; it will run again',
      )
    }
  }
}
