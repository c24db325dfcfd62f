import type { OffsetRuns } from '@ottla/coordinator'
import type { Clock, Timer } from '@ottla/platform'
import { BatchView, RecordCursor } from '@ottla/protocol/record'
import type { ShareParts } from '../coordinator/share-host.ts'
import type { DueHeap } from './due-heap.ts'
import type { PagePool } from './page-pool.ts'
import type { LogSpan, PartitionReader } from './partition-reader.ts'
import { PrefetchWindow } from './prefetch-window.ts'
import type { LoneRecord } from './thin-batch.ts'

export interface PrefetcherOptions {
  readonly clock: Pick<Clock, 'setTimer'>
  readonly reader: Pick<PartitionReader, 'read' | 'release'>
  readonly logStartOffset: () => number
  readonly decode: ShareParts['decode']
  readonly pool: PagePool
  /** Called when prefetching fails. Records that were not copied are then read when they are due. */
  readonly onError: (error: unknown) => void
}

/** Prefetching for a time window starts this long before the window's first record is due. */
const LEAD_MS = 2_000
const WINDOW_MS = 3_000
/** How long the prefetched records of a time window are kept after the last of them was due. */
const KEEP_MS = 10_000
/**
 * Prefetching is skipped where reading from the log at delivery time is cheap: for more than `RUN_RECORDS_MAX`
 * consecutive records that are due together, and for a time window in which fewer than `WINDOW_RECORDS_MIN` records are
 * due.
 */
const RUN_RECORDS_MAX = 8
const WINDOW_RECORDS_MIN = 500
const WINDOW_RECORDS_MAX = 150_000
const READ_BYTES = 512 * 1024

/**
 * Prefetches delayed records that are scattered over the log, shortly before they are due. One pass over the log copies
 * all records that are due in the next few seconds, whereas each would otherwise cost a read of its whole batch. It is
 * only an optimization: a record that was not prefetched is read from the log.
 */
export class Prefetcher {
  readonly #options: PrefetcherOptions
  /** The `PrefetchWindow` objects that are still open, each with the timer for its expiry. */
  readonly #windows = new Map<PrefetchWindow, Timer>()
  #coveredToMs = 0
  #isFilling = false

  constructor(options: PrefetcherOptions) {
    this.#options = options
  }

  /**
   * Starts prefetching the next time window, if it is time to. Call it at least once a second while records are
   * delayed.
   */
  lookAt(waiting: DueHeap, nowMs: number): void {
    if (this.#isFilling || this.#coveredToMs > nowMs + LEAD_MS) return
    const fromMs = Math.max(nowMs, this.#coveredToMs)
    const toMs = nowMs + LEAD_MS + WINDOW_MS
    this.#coveredToMs = toMs
    const offsets = waiting.offsetsDue(fromMs, toMs, { runMax: RUN_RECORDS_MAX, countMax: WINDOW_RECORDS_MAX })
    if (offsets.length < WINDOW_RECORDS_MIN) return
    const { clock, pool, onError } = this.#options
    const window = new PrefetchWindow(offsets, pool)
    const timer = clock.setTimer(toMs - nowMs + KEEP_MS, () => this.#drop(window))
    this.#windows.set(window, timer)
    this.#isFilling = true
    this.#fill(window)
      .catch(onError)
      .finally(() => {
        this.#isFilling = false
      })
  }

  /**
   * Returns the prefetched records of the priority `queue`, from `offset` up to the first record that is not
   * prefetched. Their bytes are valid until `forget` is called.
   */
  leading(queue: OffsetRuns, offset: number, countMax: number, bytesMax: number): LoneRecord[] {
    const found: LoneRecord[] = []
    if (this.#windows.size === 0) return found
    let leftBytes = bytesMax
    for (const { first, last } of queue.within(offset)) {
      for (let next = first; next <= last; next += 1) {
        const record = found.length < countMax ? this.#find(next) : undefined
        if (record === undefined) return found
        leftBytes -= record.header.length + record.bytes.length
        if (leftBytes < 0) return found
        found.push(record)
      }
    }
    return found
  }

  /** Releases records that have been delivered. */
  forget(records: readonly LoneRecord[]): void {
    for (const window of this.#windows.keys()) {
      for (const { offset } of records) window.forget(offset)
      if (window.isSpent) this.#drop(window)
    }
  }

  close(): void {
    for (const window of this.#windows.keys()) this.#drop(window)
  }

  #find(offset: number): LoneRecord | undefined {
    for (const window of this.#windows.keys()) {
      const record = window.find(offset)
      if (record !== undefined) return record
    }
    return undefined
  }

  #drop(window: PrefetchWindow): void {
    this.#windows.get(window)!.cancel()
    this.#windows.delete(window)
    window.close()
  }

  async #fill(window: PrefetchWindow): Promise<void> {
    const { reader, logStartOffset } = this.#options
    for (let offset = window.nextWanted; offset !== undefined; offset = window.nextWanted) {
      const read = await reader.read(offset, window.reach, READ_BYTES)
      try {
        for (const span of read.spans) {
          const copying = this.#copy(window, span)
          if (copying !== undefined) await copying
          window.skipTo(span.last + 1)
        }
        if (read.spans.length > 0) continue
        // Either retention deleted the record, or compaction removed the rest of the log.
        const startOffset = logStartOffset()
        window.skipTo(startOffset > offset ? startOffset : Number.POSITIVE_INFINITY)
      } finally {
        reader.release(read)
      }
    }
  }

  /**
   * Copies the records that are to be prefetched out of one batch. Returns a promise only if decompression is
   * asynchronous.
   */
  #copy(window: PrefetchWindow, { bytes, last, isVoid }: LogSpan): Promise<void> | undefined {
    if (isVoid || (window.nextWanted ?? Number.POSITIVE_INFINITY) > last) return undefined
    const batch = new BatchView(bytes!)
    // Skip corrupt batches, because a recomputed checksum would hide the corruption from the consumer.
    if (batch.magic !== 2 || !batch.isCrcValid()) return undefined
    const keep = (records: unknown) => {
      if (records instanceof RecordCursor) window.keep(bytes!, records, last)
    }
    const decoding = this.#options.decode(batch)
    if (decoding instanceof Promise) return decoding.then(keep)
    keep(decoding)
    return undefined
  }
}
