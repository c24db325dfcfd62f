import type { Clock } from '@ottla/platform'

interface Failure {
  readonly error: unknown
  readonly untilMs: number
}

export interface LookupsOptions<V = unknown> {
  readonly clock: Clock
  readonly countMax: number
  /** How long a failure is cached. A function can choose by error. */
  readonly failureTtlMs: number | ((error: unknown) => number)
  /** How long a result is cached. The default is forever. */
  readonly ttlMs?: number | ((value: V) => number)
}

interface Known<V> {
  readonly value: V
  readonly untilMs: number
}

/**
 * Caches asynchronous lookups, so that later records get the result without a promise. Concurrent callers share one
 * lookup. Failures are cached briefly too; otherwise a partition full of records with an unknown schema would cause one
 * request each.
 */
export class Lookups<K, V> {
  readonly #known = new Map<K, Known<V>>()
  readonly #inFlight = new Map<K, Promise<V>>()
  readonly #failed = new Map<K, Failure>()
  readonly #options: LookupsOptions<V>

  constructor(options: LookupsOptions<V>) {
    this.#options = options
  }

  known(key: K): V | undefined {
    const known = this.#known.get(key)
    if (known === undefined) return undefined
    const { untilMs } = known
    return untilMs === Number.POSITIVE_INFINITY || this.#options.clock.monotonicMs() < untilMs ? known.value : undefined
  }

  /** Returns the cached results, including expired ones. */
  values(): V[] {
    return Array.from(this.#known.values(), ({ value }) => value)
  }

  find(key: K, lookUp: () => Promise<V>): Promise<V> {
    const known = this.known(key)
    if (known !== undefined) return Promise.resolve(known)
    const failure = this.#failed.get(key)
    if (failure !== undefined && this.#options.clock.monotonicMs() < failure.untilMs) {
      return Promise.reject(failure.error)
    }
    let inFlight = this.#inFlight.get(key)
    if (inFlight === undefined) {
      inFlight = this.#lookUp(key, lookUp)
      this.#inFlight.set(key, inFlight)
    }
    return inFlight
  }

  async #lookUp(key: K, lookUp: () => Promise<V>): Promise<V> {
    try {
      const value = await lookUp()
      const { ttlMs = Number.POSITIVE_INFINITY, clock } = this.#options
      this.#keep(this.#known, key, {
        value,
        untilMs: clock.monotonicMs() + (typeof ttlMs === 'number' ? ttlMs : ttlMs(value)),
      })
      this.#failed.delete(key)
      return value
    } catch (error) {
      const { failureTtlMs: ttlMs, clock } = this.#options
      const untilMs = clock.monotonicMs() + (typeof ttlMs === 'number' ? ttlMs : ttlMs(error))
      this.#keep(this.#failed, key, { error, untilMs })
      throw error
    } finally {
      this.#inFlight.delete(key)
    }
  }

  /**
   * Stores an entry, and evicts the oldest one if the cache is full. The cache is bounded because schema ids come from
   * records, and a producer can invent any number of them.
   */
  #keep<T>(entries: Map<K, T>, key: K, entry: T): void {
    entries.delete(key)
    if (entries.size >= this.#options.countMax) entries.delete(entries.keys().next().value!)
    entries.set(key, entry)
  }
}

/** Memoizes an asynchronous function. After a failure, the next call tries again. */
export function once<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined
  return () => {
    made ??= make().catch((error: unknown) => {
      made = undefined
      throw error
    })
    return made
  }
}
