import type { Clock, Timer } from '@ottla/platform'
import { RemoteStorageError } from '../errors.ts'

export interface CacheSettings {
  /** The limit on the total weight of the entries. */
  readonly capacity: number
  /** An entry that was not used for this long is dropped. */
  readonly retentionMs: number
  /** A load that takes longer is aborted. */
  readonly timeoutMs: number
}

interface Entry<Value> {
  readonly value: Promise<Value>
  weight: number
  usedMs: number
  /** True while a reader is expected to request this entry. */
  isAwaited: boolean
}

/** After this time without a use, the reader that an entry was kept for is taken to have stopped. */
const AWAITED_MS = 10_000
const TIMER_MS_MAX = 2 ** 31 - 1

/** An LRU cache in which concurrent readers of a key share one load. A failed load is not cached. */
export class LoadingCache<Value> {
  readonly #clock: Clock
  readonly #settings: CacheSettings
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry<Value>>()
  readonly #onDrop: ((value: Value) => void) | undefined
  #weight = 0
  #expiry: Timer | undefined

  /** `onDrop` receives a value that has left the cache, after all callbacks that its readers attached directly to `get`. */
  constructor(clock: Clock, settings: CacheSettings, onDrop?: (value: Value) => void) {
    this.#onDrop = onDrop
    this.#clock = clock
    this.#settings = settings
  }

  get weight(): number {
    return this.#weight
  }

  has(key: string): boolean {
    return this.#entries.has(key)
  }

  /** Returns a value, loading it if necessary. If its weight is known only afterwards, `weight` is a function. */
  get(
    key: string,
    weight: number | ((value: Value) => number),
    load: (signal: AbortSignal) => Promise<Value>,
  ): Promise<Value> {
    const entry = this.#entries.get(key) ?? this.#load(key, weight, load)
    entry.usedMs = this.#clock.monotonicMs()
    this.#entries.delete(key)
    this.#entries.set(key, entry)
    this.#trim()
    return entry.value
  }

  /**
   * Makes room for `weight` without dropping an entry that a reader still needs, and returns whether that was possible.
   * With plain LRU, many sequential readers would evict each other's prefetched data before it is used.
   */
  makeRoom(weight: number): boolean {
    const staleMs = this.#clock.monotonicMs() - AWAITED_MS
    for (const [key, entry] of this.#entries) {
      if (this.#weight + weight <= this.#settings.capacity) break
      if (!entry.isAwaited || entry.usedMs < staleMs) this.delete(key)
    }
    return this.#weight + weight <= this.#settings.capacity
  }

  /** Allows `makeRoom` to drop an entry, because its reader has passed it. */
  release(key: string): void {
    const entry = this.#entries.get(key)
    if (entry !== undefined) entry.isAwaited = false
  }

  delete(key: string): void {
    const entry = this.#entries.get(key)
    if (entry === undefined) return
    this.#weight -= entry.weight
    this.#entries.delete(key)
    // `get` can drop the entry that it returns, so this waits until its caller has attached a callback. A failed load has
    // no value, and its readers have the error.
    if (this.#onDrop !== undefined) queueMicrotask(() => entry.value.then(this.#onDrop, () => undefined))
  }

  deletePrefix(prefix: string): void {
    for (const key of this.#entries.keys()) if (key.startsWith(prefix)) this.delete(key)
  }

  #load(
    key: string,
    weight: number | ((value: Value) => number),
    load: (signal: AbortSignal) => Promise<Value>,
  ): Entry<Value> {
    const value = withDeadline(this.#clock, this.#settings.timeoutMs, key, load)
    const entry = { value, weight: typeof weight === 'number' ? weight : 0, usedMs: 0, isAwaited: true }
    this.#weight += entry.weight
    value.then(
      (loaded) => {
        if (typeof weight === 'number' || this.#entries.get(key) !== entry) return
        entry.weight = weight(loaded)
        this.#weight += entry.weight
        this.#trim()
      },
      // Each caller of `get` receives the error through the same promise.
      () => this.#entries.get(key) === entry && this.delete(key),
    )
    return entry
  }

  #trim(): void {
    const { capacity, retentionMs } = this.#settings
    const expiredMs = this.#clock.monotonicMs() - retentionMs
    for (const [key, { usedMs }] of this.#entries) {
      // The last entry stays even if it exceeds the capacity, or its reader would load it again for each request.
      if (usedMs > expiredMs && (this.#weight <= capacity || this.#entries.size === 1)) break
      this.delete(key)
    }
    if (this.#expiry !== undefined || this.#entries.size === 0 || retentionMs > TIMER_MS_MAX) return
    this.#expiry = this.#clock.setTimer(retentionMs, () => {
      this.#expiry = undefined
      this.#trim()
    })
  }
}

/** Runs a read of `subject`, and rejects after `timeoutMs` even if the read ignores its signal. */
export function withDeadline<T>(
  clock: Clock,
  timeoutMs: number,
  subject: string,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(Math.min(timeoutMs, TIMER_MS_MAX), () => {
      const error = new RemoteStorageError('unavailable', `the store did not return ${subject} within ${timeoutMs} ms`)
      controller.abort(error)
      reject(error)
    })
    read(controller.signal)
      .then(resolve, reject)
      .finally(() => timer.cancel())
  })
}
