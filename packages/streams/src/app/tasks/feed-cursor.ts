import type { ConsumedRecord } from '@ottla/client'
import type { PartitionFeed } from '@ottla/client/parts'
import type { RecordToProcess } from '../../runtime/task-host.ts'

/** Iterates over the fetched records of a partition, one at a time. */
export class FeedCursor {
  readonly feed: PartitionFeed
  readonly #listedEnd: number
  #records: Iterator<ConsumedRecord> | undefined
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
      this.#records = this.feed.take()?.[Symbol.iterator]()
      if (this.#records === undefined) break
    }
    return this.#current
  }

  pass(): void {
    this.#current = undefined
  }

  #nextInBatch(): RecordToProcess | undefined {
    const next = this.#records?.next()
    if (next === undefined || next.done) return undefined
    const { topic, partition, offset, timestampMs: timestamp, key, value, headers } = next.value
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
