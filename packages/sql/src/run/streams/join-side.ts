import { bytes } from '@ottla/client'
import { ProbeCache } from '@ottla/streams/internal/probe-cache'
import { estimateSize } from '../../types/heap-size.ts'
import type { Row, Value } from '../../types/value.ts'
import { encodeRow, toRowKey } from '../row-encoding.ts'
import type { ByteStore } from './held-rows.ts'

/** A stored row. Its matches are counted only if the join preserves its side. */
export type Entry = readonly [identity: Value, row: Row, matchCount: number]

interface Found {
  readonly storeKey: Uint8Array
  readonly entry: Entry
}

type Cached = Found & { readonly sizeBytes: number }

const RAW = bytes()
/** With more rows for a key, the seek is a small part of the scan, and they may not fit in memory. */
const CACHED_ROWS_MAX = 8

/** The rows of one input of a regular join. The store sorts them by join key, side and identity. */
export class JoinSide {
  readonly #isLeft: boolean
  /** Whether a row without a match is in the result. */
  readonly isPreserved: boolean
  readonly #store: ByteStore
  readonly #probes = new ProbeCache<{ readonly entries: readonly Cached[] }>()

  constructor(store: ByteStore, isLeft: boolean, isPreserved: boolean) {
    this.#store = store
    this.#isLeft = isLeft
    this.isPreserved = isPreserved
  }

  encodeKey(key: Row, identity: Value): Uint8Array {
    return encodeRow([key, this.#isLeft, identity])
  }

  get(storeKey: Uint8Array): Entry | null {
    return this.#store.get(storeKey) as Entry | null
  }

  put(key: Row, storeKey: Uint8Array, entry: Entry | null): void {
    this.#probes.delete(toRowKey(key))
    this.#store.put(storeKey, entry)
  }

  /** Returns the rows of a join key. */
  find(key: Row): Iterable<Found> {
    const rowKey = toRowKey(key)
    const cached = this.#probes.get(rowKey)
    if (cached !== undefined) return cached.entries
    const entries: Cached[] = []
    for (const { storeKey, entry } of this.#scan(key)) {
      if (entries.length === CACHED_ROWS_MAX) return this.#scan(key)
      // The key is copied, because it would keep a block of Node's buffer pool in memory.
      entries.push({ storeKey: new Uint8Array(storeKey), entry, sizeBytes: storeKey.length + estimateSize(entry) })
    }
    this.#probes.set(rowKey, { entries })
    return entries
  }

  clearCache(): void {
    this.#probes.clear()
  }

  *#scan(key: Row): Iterable<Found> {
    for (const [storeKey, entry] of this.#store.prefixScan(encodeRow([key, this.#isLeft]), RAW))
      yield { storeKey, entry: entry as Entry }
  }
}
