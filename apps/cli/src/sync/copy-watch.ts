import { setTimeout as delay } from 'node:timers/promises'
import type { Client } from '@ottla/client'
import { readApplied } from '@ottla/operations/internal/sync-tables'
import { findFailure, POLL_MS, readEnds, type SyncConnectors } from './sync-connectors.ts'

/** The time in which a source connector that has no lag writes a change to its topic. */
export const NOTICE_MS = 2000
/** The same for a migration or a change of a table without a key, which it finds by polling. */
export const CHECK_MS = 7000

interface Watched {
  readonly connectors: SyncConnectors
  readonly client: Client
  readonly name: string
  readonly timeoutMs: number
}

interface CaughtUp {
  /** Why the copy has not caught up. */
  readonly problem?: string | undefined
  /** Differs after the source connector has read or altered the table, or has written more of its changes. */
  readonly version?: string | undefined
}

/** Follows how far the copies of a sync's tables are. */
export class CopyWatch {
  readonly #watched: Watched

  constructor(watched: Watched) {
    this.#watched = watched
  }

  /** Gives the source connector `afterMs` beyond its lag, and waits until the sink has applied what it has written. */
  async catchUp(table: string, afterMs: number): Promise<CaughtUp> {
    const { connectors, client, name, timeoutMs } = this.#watched
    const startMs = performance.now()
    let end: number | undefined
    let endLayout: string | undefined
    for (await delay(afterMs); ; await delay(POLL_MS)) {
      const { source, sink } = await connectors.findWhole(name)
      const { state, topic = '', reason, stale, read_ms, mark } = (await connectors.readTables(name)).get(table) ?? {}
      const layout = `${read_ms} ${mark}`
      // A whole read or alteration can fall between two polls, and its records are behind the end that was noted before.
      if (layout !== endLayout) [end, endLayout] = [undefined, layout]
      const stop = (await connectors.listGaps(name)).find(
        ({ code, subject }) =>
          ['TABLE_STOPPED', 'TABLE_BLOCKED', 'COPY_INCOMPLETE'].includes(code) && subject === topic,
      )
      const failure =
        findFailure(source) ?? findFailure(sink) ?? (state === 'stopped' ? `it is stopped: ${reason}` : undefined)
      if (failure !== undefined) return { problem: failure }
      if (stop?.code === 'TABLE_BLOCKED') return { problem: stop.message }
      const waitedMs = performance.now() - startMs
      if ((state !== 'streaming' && state !== 'polled') || stale) end = undefined
      else if ((source.status?.connector.lag_ms ?? 0) <= Math.max(waitedMs, NOTICE_MS))
        end ??= (await readEnds(client, name)).get(topic) ?? 0
      if (end !== undefined && ((await readApplied(connectors.api, name)).get(topic) ?? 0) >= end)
        return { problem: stop?.message, version: `${layout} ${end}` }
      if (waitedMs > timeoutMs) return { problem: stop?.message ?? 'the copy has not caught up within --wait' }
    }
  }
}
