import { bytes } from '@ottla/client'
import type { KeyValueStore, ProcessingContext, StoreBuilder } from '@ottla/streams'
import type { Step } from '../../catalog/query-plan.ts'
import { type ByteStore, byteStore } from './held-rows.ts'

const TICK_MS = 200
/** A tick checks this many keys, and two more for each update, so that the sweep is faster than the state grows. */
const TICK_KEYS = 1000

type Expiring = Pick<Step, 'ttlMs'>

/** Returns a store, and the one that `expiryOf` needs beside it. */
export function withExpiry(store: StoreBuilder, { ttlMs }: Expiring): StoreBuilder[] {
  return ttlMs === undefined ? [store] : [store, byteStore(`${store.name}-times`)]
}

export function expiryOf(context: ProcessingContext, storeName: string, { ttlMs }: Expiring): Expiry | undefined {
  return ttlMs === undefined ? undefined : new Expiry(context, storeName, ttlMs)
}

/**
 * Deletes the entries of a store that have not been updated for a time to live. Entries with a common prefix expire
 * together. No prefix may be the start of another. As in Flink, the results that came from them are not retracted.
 */
export class Expiry {
  readonly #context: ProcessingContext
  readonly #store: KeyValueStore<unknown, unknown>
  readonly #times: ByteStore
  readonly #ttlMs: number
  #cursor: Uint8Array | null = null
  #nextSweepMs = 0
  #updateCount = 0
  /** Lets a cache of the store forget what has expired. */
  onDelete: (() => void) | undefined

  constructor(context: ProcessingContext, storeName: string, ttlMs: number) {
    this.#context = context
    this.#store = context.getStateStore(storeName)
    this.#times = context.getStateStore(`${storeName}-times`)
    this.#ttlMs = ttlMs
    context.schedule({ every: TICK_MS, by: 'wallClock' }, () => this.#sweep())
  }

  hasExpired(prefix: Uint8Array): boolean {
    const entry = this.#times.get(prefix)
    return entry !== null && this.#isOld(entry[0] as number)
  }

  /** Call this before reading the entries of a prefix, so that results do not depend on the sweep. */
  purge(prefix: Uint8Array): void {
    if (this.hasExpired(prefix)) this.#delete(prefix)
  }

  /** Like `purge`, and restarts the time to live. */
  renew(prefix: Uint8Array): void {
    this.purge(prefix)
    this.#times.put(prefix, [this.#context.currentSystemTimeMs])
    this.#updateCount++
  }

  #isOld(updatedMs: number): boolean {
    return updatedMs + this.#ttlMs <= this.#context.currentSystemTimeMs
  }

  #delete(prefix: Uint8Array): void {
    for (const [key] of this.#store.prefixScan(prefix, bytes())) this.#store.put(key, null)
    this.#times.put(prefix, null)
    this.onDelete?.()
  }

  #sweep(): void {
    const nowMs = this.#context.currentSystemTimeMs
    let room = TICK_KEYS + 2 * this.#updateCount
    this.#updateCount = 0
    if (this.#cursor === null) {
      if (nowMs < this.#nextSweepMs) return
      this.#nextSweepMs = nowMs + this.#ttlMs / 2
    }
    for (const [prefix, [updatedMs]] of this.#times.range(this.#cursor, null)) {
      this.#cursor = prefix
      if (room-- === 0) return
      if (this.#isOld(updatedMs as number)) this.#delete(prefix)
    }
    this.#cursor = null
  }
}
