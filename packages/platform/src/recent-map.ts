export interface RecentMapOptions {
  /** Beyond this many entries, the least recently used one is dropped. */
  readonly sizeMax: number
  /** An entry that was not used for this long is dropped. */
  readonly idleMsMax: number
}

/** An entry is moved to the end of the LRU order at most this often, so that a hot entry costs only a lookup. */
const REORDER_MS = 1_000

/** An LRU map for client-chosen keys, bounded in size and idle time. It needs no timer. */
export class RecentMap<Value> {
  readonly #options: RecentMapOptions
  /** The least recently used first. */
  readonly #entries = new Map<string, { readonly value: Value; usedMs: number }>()

  constructor(options: RecentMapOptions) {
    this.#options = options
  }

  get(key: string, nowMs: number): Value | undefined {
    const entry = this.#entries.get(key)
    if (entry !== undefined && nowMs - entry.usedMs >= REORDER_MS) {
      entry.usedMs = nowMs
      this.#entries.delete(key)
      this.#entries.set(key, entry)
    }
    return entry?.value
  }

  set(key: string, value: Value, nowMs: number): Value {
    this.#entries.delete(key)
    this.#entries.set(key, { value, usedMs: nowMs })
    this.#trim(nowMs)
    return value
  }

  values(nowMs: number): Value[] {
    this.#trim(nowMs)
    return Array.from(this.#entries.values(), ({ value }) => value)
  }

  #trim(nowMs: number): void {
    const { sizeMax, idleMsMax } = this.#options
    for (const [key, { usedMs }] of this.#entries) {
      if (this.#entries.size <= sizeMax && nowMs - usedMs < idleMsMax) return
      this.#entries.delete(key)
    }
  }
}

const NAME_LENGTH_MAX = 256

/**
 * Truncates a client-chosen name, so that storing it uses bounded memory. The truncated name is a copy, because a slice
 * would keep the whole string alive.
 */
export function boundedName(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : Buffer.from(name.slice(0, NAME_LENGTH_MAX)).toString()
}
