import type { Clock } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import type { SinkRecord } from '../../runtime/task-host.ts'
import { createTimeHeader } from '../../runtime/time-header.ts'
import type { Instance } from '../instance.ts'

/** An internal record of at most this age keeps its timestamp, which saves the header while the application keeps up. */
const RECENT_MS = 60_000

/** Implements `event.time.header`: gives records the time of writing, and moves their event time into a header. */
export class WriteTimes {
  readonly #clock: Clock
  readonly #keepsResults: boolean
  /** The application purges these changelogs by searching their timestamps, so it replaces only those from the future. */
  readonly #purged: ReadonlySet<string>
  /** Consecutive records often have the same time, and then share their headers. */
  #last: { readonly timeMs: number; readonly headers: RecordHeader[] } = { timeMs: -1, headers: [] }

  constructor({ client, settings, planner }: Instance) {
    this.#clock = client.clock
    this.#keepsResults = settings.eventTimeHeader === 'internal'
    const changelogs = planner.subtopologies.flatMap((one) => planner.changelogsOf(one))
    this.#purged = new Set(
      changelogs.flatMap(({ topic, spec }) => (planner.purgedAfterMs(spec) === undefined ? [] : topic)),
    )
  }

  stamp(topic: string, record: SinkRecord): SinkRecord {
    const { target, key, value, timestampMs: timeMs, partition, source } = record
    // The producer rejects an invalid time, and supplies a missing one.
    if (!Number.isSafeInteger(timeMs) || timeMs < 0) return record
    if (this.#keepsResults && target?.isInternal === false) return record
    const timestampMs = this.#clock.now()
    const isRecent = target?.isInternal !== false && timeMs >= timestampMs - RECENT_MS
    if (timeMs <= timestampMs && (isRecent || this.#purged.has(topic))) return record
    if (timeMs !== this.#last.timeMs) this.#last = { timeMs, headers: [createTimeHeader(timeMs)] }
    const headers = record.headers.length === 0 ? this.#last.headers : record.headers.concat(this.#last.headers)
    return { target, key, value, headers, timestampMs, partition, source }
  }
}
