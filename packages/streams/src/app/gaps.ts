import type { Clock, Logger } from '@ottla/platform'
import { formatGap, type Gap, GapLedger, type GapPolicy } from '@ottla/platform/gaps'
import { StreamsError } from '../errors.ts'
import type { StreamsListeners } from './listeners.ts'

/** The remedy for state that no longer matches its input. */
export const REBUILD = 'Reset the application, or rebuild the SQL query'

/** The gaps that an instance has met since its start. A library has no store, so keeping them is up to `onGap`. */
export class InstanceGaps {
  readonly ledger: GapLedger
  readonly #policy: GapPolicy
  readonly #listeners: StreamsListeners

  constructor(clock: Clock, logger: Logger, policy: GapPolicy, listeners: StreamsListeners) {
    this.ledger = new GapLedger({ clock, logger })
    this.#policy = policy
    this.#listeners = listeners
  }

  store(): Promise<void> | undefined {
    return this.#listeners.storeGaps?.()
  }

  /** Throws if the task must stop. A possible gap never stops it. */
  report(gap: Gap): void {
    if (this.ledger.report(gap, this.#listeners.onGap?.(gap) ?? this.#policy) === 'stop')
      throw new StreamsError('gap', `stopped at the gap ${gap.code}: ${formatGap(gap)}`)
  }
}
