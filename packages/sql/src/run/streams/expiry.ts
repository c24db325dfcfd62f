import { bytes } from '@ottla/client'
import type { KeyValueStore, ProcessingContext, StoreBuilder } from '@ottla/streams'
import { type SerdeTimerStore, type TimerLayout, timerStoreWithLayout } from '@ottla/streams/internal/timers'
import type { Step } from '../../catalog/query-plan.ts'
import { decodeRow, encodeRow } from '../row-encoding.ts'

type Expiring = Pick<Step, 'ttlMs'>

/** Returns a store, and the timers that `expiryOf` needs beside it. */
export function withExpiry(store: StoreBuilder, { ttlMs }: Expiring): StoreBuilder[] {
  if (ttlMs === undefined) return [store]
  // The changelog has the time of the last update, as a row.
  const layout: TimerLayout = {
    delayMs: ttlMs,
    logsRecordTime: true,
    toRow: (updatedMs) => encodeRow([updatedMs]),
    timeOf: (row) => decodeRow(row)[0] as number,
    valueIn: () => null,
  }
  return [store, timerStoreWithLayout(`${store.name}-times`, { key: bytes(), by: 'wallClock' }, layout)]
}

export function expiryOf(context: ProcessingContext, storeName: string, { ttlMs }: Expiring): Expiry | undefined {
  return ttlMs === undefined ? undefined : new Expiry(context, storeName, ttlMs)
}

/**
 * Deletes the entries of a store that have not been updated for a time to live. Entries with a common prefix share one
 * timer. No prefix may be the start of another. As in Flink, the results that came from them are not retracted.
 */
export class Expiry {
  readonly #context: ProcessingContext
  readonly #store: KeyValueStore<unknown, unknown>
  readonly #timers: SerdeTimerStore<Uint8Array, never>
  readonly #ttlMs: number
  /** Lets a cache of the store forget what has expired. */
  onDelete: (() => void) | undefined

  constructor(context: ProcessingContext, storeName: string, ttlMs: number) {
    this.#context = context
    this.#store = context.getStateStore(storeName)
    this.#timers = context.getStateStore(`${storeName}-times`)
    this.#timers.onDue = ({ key }) => this.#deleteEntries(key)
    this.#ttlMs = ttlMs
  }

  hasExpired(prefix: Uint8Array): boolean {
    const timer = this.#timers.get(prefix)
    return timer !== null && timer.atMs <= this.#context.currentSystemTimeMs
  }

  /** Call this before reading the entries of a prefix, so that results do not depend on when its timer fires. */
  purge(prefix: Uint8Array): void {
    if (!this.hasExpired(prefix)) return
    this.#deleteEntries(prefix)
    this.#timers.cancel(prefix)
  }

  /** Like `purge`, and restarts the time to live. */
  renew(prefix: Uint8Array): void {
    this.purge(prefix)
    this.#timers.set(prefix, this.#context.currentSystemTimeMs + this.#ttlMs)
  }

  #deleteEntries(prefix: Uint8Array): void {
    for (const [key] of this.#store.prefixScan(prefix, bytes())) this.#store.put(key, null)
    this.onDelete?.()
  }
}
