import type { ConsumedBatch } from '@ottla/client'
import type { PartitionFeed } from '@ottla/client/parts'
import { BatchView, RecordCursor, type RecordIterator } from '@ottla/protocol/record'
import { InputRecord } from '../../runtime/input-record.ts'
import type { InputProgress, Shortcut } from '../../runtime/shortcut.ts'
import type { RecordToProcess } from '../../runtime/task-host.ts'

/** Iterates over the fetched records of a partition, one at a time. */
export class FeedCursor {
  readonly feed: PartitionFeed
  readonly #listedEnd: number
  #batch: ConsumedBatch | undefined
  #batchTopicId: string | undefined
  /** The index of the next one to open among the record batches in `#batch`. */
  #nextIndex = 0
  #isCopied = true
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
    this.#current ??= this.#nextInBatch()
    return this.#current === undefined ? this.feed.position : this.#current.offset
  }

  /** The leader epoch to commit with `offset`, by which the next reader detects a truncated log. */
  get leaderEpoch(): number {
    return (this.#batch?.recordBatches[this.#nextIndex - 1] ?? this.feed).leaderEpoch
  }

  /** The id of the topic that `offset` belongs to. The feed may already have moved on to a new topic of the same name. */
  get topicId(): string | undefined {
    this.#current ??= this.#nextInBatch()
    return this.#current === undefined ? this.feed.topicId : this.#batchTopicId
  }

  get endOffset(): number {
    const { endOffset, wasReset } = this.feed
    return wasReset && endOffset >= 0 ? endOffset : Math.max(this.#listedEnd, endOffset)
  }

  /** Returns the next fetched record, if any, without consuming it. `pass` consumes it. */
  peek(): RecordToProcess | undefined {
    this.#current ??= this.#nextInBatch()
    while (this.#current === undefined) {
      this.#batchTopicId = this.feed.topicId
      this.#batch = this.feed.take()
      this.#nextIndex = 0
      this.#isCopied = true
      if (this.#batch === undefined) break
      this.#current = this.#nextInBatch()
    }
    return this.#current
  }

  pass(): void {
    this.#current = undefined
  }

  /** Lets a shortcut consume the next records of the open record batch. Returns their number. */
  passThrough(shortcut: Shortcut, countMax: number, progress: InputProgress): number {
    const records = this.#records
    if (this.#current !== undefined || !(records instanceof RecordCursor)) return 0
    const count = shortcut.run(records, countMax, progress)
    if (shortcut.hasStopped) this.#current = new InputRecord(this.#batch!, records)
    return count
  }

  /** Reads the record batches directly, because iterating over a `ConsumedBatch` would create two more objects per record. */
  #nextInBatch(): RecordToProcess | undefined {
    const batch = this.#batch
    if (batch === undefined) return undefined
    let records = this.#records
    do {
      while (records === undefined || !records.moveNext()) {
        records = this.#openNext(batch)
        this.#records = records
        if (records === undefined) return undefined
      }
    } while (records.offset < batch.firstOffset)
    if (records instanceof RecordCursor) return new InputRecord(batch, records)
    // The older message formats have no headers.
    return { ...records.toRecord(), topic: batch.topic, partition: batch.partition, headers: [] }
  }

  /**
   * Opens a copy of the next record batch, so that the response's memory can be reused. A response waits long enough to
   * need a full garbage collection, whereas a copy dies young.
   */
  #openNext(batch: ConsumedBatch): RecordIterator | undefined {
    const opened = batch.recordBatches[this.#nextIndex++]
    if (opened === undefined) {
      if (this.#isCopied) batch.release()
      this.#batch = undefined
      return undefined
    }
    const { bytes, position } = opened
    const { magic, compression, sizeBytes } = new BatchView(bytes, position)
    if (magic < 2 || compression !== 'none') {
      const records = opened.read()
      // If these are views of the response, it is left to the garbage collector.
      this.#isCopied &&= records.bytes.buffer !== bytes.buffer
      return records
    }
    const { buffer, byteOffset } = Buffer.from(bytes.subarray(position, position + sizeBytes))
    return new BatchView(new Uint8Array(buffer, byteOffset, sizeBytes), 0).recordCursor()
  }
}
