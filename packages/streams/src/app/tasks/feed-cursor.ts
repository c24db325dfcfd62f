import type { ConsumedBatch } from '@ottla/client'
import type { PartitionFeed } from '@ottla/client/parts'
import type { RecordIterator } from '@ottla/protocol/record'
import type { RecordToProcess } from '../../runtime/task-host.ts'

/** Iterates over the fetched records of a partition, one at a time. */
export class FeedCursor {
  readonly feed: PartitionFeed
  readonly #listedEnd: number
  #batch: ConsumedBatch | undefined
  /** The index of the next one to open among the record batches in `#batch`. */
  #nextIndex = 0
  #records: RecordIterator | undefined
  #current: RecordToProcess | undefined

  /**
   * `listedEnd` is the partition's end offset from ListOffsets. It is used until a fetch reports a later one, because a
   * fetch session omits unchanged partitions.
   */
  constructor(feed: PartitionFeed, listedEnd: number) {
    this.feed = feed
    this.#listedEnd = listedEnd
  }

  /** The offset of the next record to consume. Undefined while the start position is being looked up. */
  get offset(): number | undefined {
    const next = this.#current ?? this.#nextInBatch()
    return next === undefined ? this.feed.position : next.offset
  }

  get endOffset(): number {
    return Math.max(this.#listedEnd, this.feed.endOffset)
  }

  /** Returns the next fetched record, if any, without consuming it. `pass` consumes it. */
  peek(): RecordToProcess | undefined {
    while (this.#current === undefined && this.#nextInBatch() === undefined) {
      this.#batch = this.feed.take()
      this.#nextIndex = 0
      if (this.#batch === undefined) break
    }
    return this.#current
  }

  pass(): void {
    this.#current = undefined
  }

  /** Reads the record batches directly, because iterating over a `ConsumedBatch` would create two more objects per record. */
  #nextInBatch(): RecordToProcess | undefined {
    const batch = this.#batch
    if (batch === undefined) return undefined
    let records = this.#records
    do {
      while (records === undefined || !records.moveNext()) {
        records = batch.recordBatches[this.#nextIndex++]?.read()
        this.#records = records
        if (records === undefined) return undefined
      }
    } while (records.offset < batch.firstOffset)
    const { topic, partition } = batch
    const { offset, timestamp, key, value, headers } = records
    // The headers are copied because processors may change them in place.
    this.#current = {
      topic,
      partition,
      offset,
      timestamp,
      key,
      value,
      headers: headers.length === 0 ? [] : [...headers],
    }
    return this.#current
  }
}
