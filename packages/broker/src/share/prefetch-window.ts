import { BATCH_HEADER_BYTES, type RecordCursor } from '@ottla/protocol/record'
import { PAGE_BYTES, type PagePool } from './page-pool.ts'
import type { LoneRecord } from './thin-batch.ts'

/**
 * The largest record that is prefetched. A batch holds few records above this size, so reading the whole batch for each
 * of them wastes little.
 */
const RECORD_BYTES_MAX = 8 * 1024
/**
 * The largest gap, in records, between two delayed records that are prefetched with the same log read. Up to this size,
 * reading the records in the gap is cheaper than a separate read.
 */
const GAP_RECORDS_MAX = 1_000
/** The most offsets that one prefetch read of the log tries to cover. This is more than a single read can return. */
const REACH_RECORDS_MAX = 50_000

/**
 * Prefetched copies of the delayed records that are due within one time window. Records are copied in log order, and
 * the copies can be used before the window is complete.
 */
export class PrefetchWindow {
  readonly #pool: PagePool
  readonly #offsets: Float64Array
  /** The byte position of each prefetched record, counted as if the buffers in `#pages` were concatenated. */
  readonly #places: Uint32Array
  readonly #headerPlaces: Uint32Array
  /** The size of each prefetched record, or 0 if there is no copy of the record. */
  readonly #sizes: Uint16Array
  readonly #pages: Uint8Array[] = []
  #usedBytes = 0
  /** The index in `#offsets` of the next record to prefetch. */
  #next = 0
  #heldCount = 0

  /** `offsets` must be ascending. */
  constructor(offsets: Float64Array, pool: PagePool) {
    this.#pool = pool
    this.#offsets = offsets
    this.#places = new Uint32Array(offsets.length)
    this.#headerPlaces = new Uint32Array(offsets.length)
    this.#sizes = new Uint16Array(offsets.length)
  }

  /**
   * The offset of the next record to prefetch. `undefined` if no records remain, or if this `PrefetchWindow` is closed
   * or out of memory.
   */
  get nextWanted(): number | undefined {
    return this.#offsets[this.#next]
  }

  get isSpent(): boolean {
    return this.#heldCount === 0 && this.nextWanted === undefined
  }

  /** The number of offsets from `nextWanted` that one read should cover. */
  get reach(): number {
    const offsets = this.#offsets
    const first = offsets[this.#next]!
    let last = first
    for (const offset of offsets.subarray(this.#next)) {
      if (offset - last > GAP_RECORDS_MAX || offset - first > REACH_RECORDS_MAX) break
      last = offset
    }
    return last - first + 1
  }

  /** Copies the records that are to be prefetched out of one batch, which ends at `lastOffset`. */
  keep(batch: Uint8Array, records: RecordCursor, lastOffset: number): void {
    let headerPlace: number | undefined
    while ((this.nextWanted ?? Number.POSITIVE_INFINITY) <= lastOffset && records.moveNext()) {
      const { offset, position, sizeBytes } = records
      this.skipTo(offset)
      if (offset !== this.nextWanted || sizeBytes > RECORD_BYTES_MAX) continue
      headerPlace ??= this.#store(batch.subarray(0, BATCH_HEADER_BYTES))
      const place = this.#store(records.bytes.subarray(position - sizeBytes, position))
      if (headerPlace === undefined || place === undefined) {
        this.skipTo(Number.POSITIVE_INFINITY)
        return
      }
      this.#headerPlaces[this.#next] = headerPlace
      this.#places[this.#next] = place
      this.#sizes[this.#next] = sizeBytes
      this.#heldCount += 1
      this.#next += 1
    }
  }

  /** Gives up on prefetching the remaining records below `offset`. */
  skipTo(offset: number): void {
    while (this.#next < this.#offsets.length && this.#offsets[this.#next]! < offset) this.#next += 1
  }

  /**
   * Returns the prefetched copy of a record, if there is one. Its bytes are valid until this `PrefetchWindow` is
   * closed.
   */
  find(offset: number): LoneRecord | undefined {
    const index = this.#indexOf(offset)
    if (index === undefined) return undefined
    const header = this.#bytesAt(this.#headerPlaces[index]!, BATCH_HEADER_BYTES)
    return { offset, header, bytes: this.#bytesAt(this.#places[index]!, this.#sizes[index]!) }
  }

  forget(offset: number): void {
    const index = this.#indexOf(offset)
    if (index === undefined) return
    this.#sizes[index] = 0
    this.#heldCount -= 1
  }

  close(): void {
    this.#next = this.#offsets.length
    this.#sizes.fill(0)
    this.#pool.release(this.#pages.splice(0))
  }

  #indexOf(offset: number): number | undefined {
    let low = 0
    let high = this.#next
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#offsets[middle]! < offset) low = middle + 1
      else high = middle
    }
    return this.#offsets[low] === offset && this.#sizes[low]! > 0 ? low : undefined
  }

  #store(bytes: Uint8Array): number | undefined {
    const endBytes = this.#pages.length * PAGE_BYTES
    if (this.#usedBytes + bytes.length > endBytes) {
      const page = this.#pool.take()
      if (page === undefined) return undefined
      this.#pages.push(page)
      this.#usedBytes = endBytes
    }
    const place = this.#usedBytes
    this.#pages.at(-1)!.set(bytes, place % PAGE_BYTES)
    this.#usedBytes += bytes.length
    return place
  }

  #bytesAt(place: number, sizeBytes: number): Uint8Array {
    const at = place % PAGE_BYTES
    return this.#pages[Math.floor(place / PAGE_BYTES)]!.subarray(at, at + sizeBytes)
  }
}
