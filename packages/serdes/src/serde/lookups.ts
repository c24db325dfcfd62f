import type { Clock } from '@ottla/platform'

interface Failure {
  readonly error: unknown
  readonly untilMs: number
}

export interface LookupsOptions {
  readonly clock: Clock
  readonly countMax: number
  /** How long a failure counts; a function may judge by the error. */
  readonly failureTtlMs: number | ((error: unknown) => number)
  /** How long an answer counts; without it for good. */
  readonly ttlMs?: number
}

interface Known<V> {
  readonly value: V
  readonly untilMs: number
}

/**
 * What was looked up stays known, so that the next record gets it without a promise. Those who ask at the same time share one look-up.
 * A failure is kept for a moment too: a partition full of records without a schema would otherwise ask for each of them.
 */
export class Lookups<K, V> {
  readonly #known = new Map<K, Known<V>>()
  readonly #underway = new Map<K, Promise<V>>()
  readonly #failed = new Map<K, Failure>()
  readonly #options: LookupsOptions

  constructor(options: LookupsOptions) {
    this.#options = options
  }

  known(key: K): V | undefined {
    const known = this.#known.get(key)
    if (known === undefined) return undefined
    const { untilMs } = known
    return untilMs === Number.POSITIVE_INFINITY || this.#options.clock.monotonicMs() < untilMs ? known.value : undefined
  }

  find(key: K, lookUp: () => Promise<V>): Promise<V> {
    const known = this.known(key)
    if (known !== undefined) return Promise.resolve(known)
    const failure = this.#failed.get(key)
    if (failure !== undefined && this.#options.clock.monotonicMs() < failure.untilMs) {
      return Promise.reject(failure.error)
    }
    let underway = this.#underway.get(key)
    if (underway === undefined) {
      underway = this.#lookUp(key, lookUp)
      this.#underway.set(key, underway)
    }
    return underway
  }

  async #lookUp(key: K, lookUp: () => Promise<V>): Promise<V> {
    try {
      const value = await lookUp()
      const { ttlMs, clock } = this.#options
      this.#keep(this.#known, key, {
        value,
        untilMs: ttlMs === undefined ? Number.POSITIVE_INFINITY : clock.monotonicMs() + ttlMs,
      })
      this.#failed.delete(key)
      return value
    } catch (error) {
      const { failureTtlMs: ttlMs, clock } = this.#options
      const untilMs = clock.monotonicMs() + (typeof ttlMs === 'number' ? ttlMs : ttlMs(error))
      this.#keep(this.#failed, key, { error, untilMs })
      throw error
    } finally {
      this.#underway.delete(key)
    }
  }

  /** The oldest entry makes room: ids come from records, and a producer can make up any number of them. */
  #keep<T>(entries: Map<K, T>, key: K, entry: T): void {
    entries.delete(key)
    if (entries.size >= this.#options.countMax) entries.delete(entries.keys().next().value!)
    entries.set(key, entry)
  }
}

/** Calls `make` once for all that ask. After a failure the next one calls it again. */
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
