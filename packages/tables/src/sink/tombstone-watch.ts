import { readTombstoneRetention } from '@ottla/client/parts'
import type { SinkContext } from '@ottla/connect'
import type { Progress } from '../format/progress.ts'
import type { Cursor } from './source-topics.ts'
import type { TableLedger } from './table-ledger.ts'

/** Lag is measured only at commits, so a shorter retention would make every transaction marker look like a gap. */
const LAG_MS_MIN = 60_000
const LAG_INTERVALS_MIN = 4

/**
 * Notices that compaction may have removed tombstones before a table of upserts read them. An unread tombstone was
 * written after the table last caught up, and stays for `delete.retention.ms`. Offsets that are missing later are suspect.
 */
export class TombstoneWatch {
  /** Whether the stored times are so old that even an idle table should commit new ones. */
  isStale = false
  readonly #context: SinkContext
  readonly #lagMsMin: number
  readonly #retentions = new Map<string, number>()
  /** An end offset that the cursor has not reached yet, with the time at which the log ended there. */
  readonly #targets = new Map<Cursor, { readonly offset: number; readonly timeMs: number }>()
  readonly #caughtUpMs = new Map<Cursor, number>()

  constructor(context: SinkContext, intervalMs: number) {
    this.#context = context
    this.#lagMsMin = Math.max(LAG_MS_MIN, LAG_INTERVALS_MIN * intervalMs)
  }

  /** Returns the possible gaps among the uncommitted offsets. */
  async inspect(ledger: TableLedger): Promise<string[]> {
    const gaps: string[] = []
    this.isStale = false
    for (const { topic, caughtUpMs: stored } of ledger.progress.topics) {
      const cursors = ledger.cursors.filter((cursor) => cursor.topic === topic)
      const limitMs = cursors.length === 0 ? Infinity : Math.max(await this.#findRetention(topic), this.#lagMsMin)
      if (limitMs === Infinity) continue
      const nowMs = this.#context.platform.clock.now()
      const ends = await this.#context.reader!.client.admin.partitions.offsetsAt(cursors, 'latest', 'read-committed')
      for (const [index, cursor] of cursors.entries()) {
        const storedMs = stored?.[cursor.partition]
        let sinceMs = this.#caughtUpMs.get(cursor) ?? storedMs ?? nowMs
        if (cursor.skippedTo > (ledger.offsetOf(cursor) ?? Infinity) && nowMs - sinceMs > limitMs) {
          gaps.push(
            `${topic}-${cursor.partition} was behind for longer than delete.retention.ms, so tombstones before offset ${cursor.skippedTo} may have been missed`,
          )
          sinceMs = nowMs
        }
        sinceMs = Math.max(sinceMs, this.#findReachedMs(cursor, { offset: ends[index]!, timeMs: nowMs }))
        this.#caughtUpMs.set(cursor, sinceMs)
        this.isStale ||= sinceMs - (storedMs ?? 0) > limitMs / 4
      }
    }
    return gaps
  }

  addTimes(progress: Progress): Progress {
    const topics = progress.topics.map((entry) => {
      const times = [...this.#caughtUpMs]
        .filter(([{ topic }]) => topic === entry.topic)
        .map(([{ partition }, ms]) => [partition, ms])
      return times.length === 0
        ? entry
        : { ...entry, caughtUpMs: { ...entry.caughtUpMs, ...Object.fromEntries(times) } }
    })
    return { ...progress, topics }
  }

  #findReachedMs(cursor: Cursor, end: { readonly offset: number; readonly timeMs: number }): number {
    const target = cursor.offset >= end.offset ? end : (this.#targets.get(cursor) ?? end)
    const isReached = cursor.offset >= target.offset
    this.#targets.set(cursor, isReached ? end : target)
    return isReached ? target.timeMs : 0
  }

  async #findRetention(topic: string): Promise<number> {
    if (!this.#retentions.has(topic)) {
      const retentionMs = await readTombstoneRetention(this.#context.reader!.client, topic)
      if (retentionMs === undefined)
        this.#context.logger.warn(
          { topic },
          'missed tombstones cannot be detected without DescribeConfigs on the topic',
        )
      this.#retentions.set(topic, retentionMs ?? Infinity)
    }
    return this.#retentions.get(topic)!
  }
}
