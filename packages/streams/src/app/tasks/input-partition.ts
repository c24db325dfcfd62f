import { type TopicPartition, TransientError } from '@ottla/client'
import { isPromise, type MaybePromise } from '../../maybe-promise.ts'
import type { StreamRecord } from '../../record.ts'
import type { Source } from '../../runtime/source.ts'
import type { Task } from '../../runtime/task.ts'
import type { FeedCursor } from './feed-cursor.ts'

/** One input of a running task. Its next record is deserialized ahead, because the timestamp may come from the value. */
export class InputPartition implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly cursor: FeedCursor
  readonly source: Source
  head: StreamRecord<unknown, unknown> | undefined
  /** The largest timestamp that was processed. */
  partitionTime = -1
  committedOffset: number | undefined
  /** When the task first had to wait for this input, since its last record. */
  emptySinceMs: number | undefined
  /** The offset of the record that an asynchronous function is working on. */
  pendingOffset: number | undefined
  /** Set if the next record could not be deserialized because of an outage. The caller clears it to try again. */
  outage: TransientError | undefined
  lastTimestamp = -1
  recordCount = 0
  byteCount = 0

  constructor({ topic, partition }: TopicPartition, cursor: FeedCursor, source: Source) {
    this.topic = topic
    this.partition = partition
    this.cursor = cursor
    this.source = source
  }

  /** Records that the broker has and the task has not processed. */
  get lag(): number | undefined {
    const { offset, endOffset } = this.cursor
    return offset === undefined ? undefined : Math.max(0, endOffset - offset)
  }

  /** The last offset that the stores reflect, or -1. */
  get processedOffset(): number {
    return (this.pendingOffset ?? this.cursor.offset ?? 0) - 1
  }

  /** Sets `head` if a record is fetched. A skipped record is passed, so its offset gets committed (KAFKA-6502). */
  readHead(): MaybePromise<void> {
    while (this.head === undefined && this.outage === undefined) {
      const bare = this.cursor.peek()
      if (bare === undefined) return
      this.recordCount++
      this.byteCount += (bare.key?.length ?? 0) + (bare.value?.length ?? 0)
      try {
        const record = this.source.read(bare)
        if (isPromise(record)) return this.#acceptLater(record)
        this.#accept(record)
      } catch (error) {
        this.#stall(error)
      }
    }
  }

  processHead(task: Task): MaybePromise<void> {
    const record = this.head!
    const bare = this.cursor.peek()!
    this.head = undefined
    this.emptySinceMs = undefined
    this.lastTimestamp = record.timestamp
    if (record.timestamp > this.partitionTime) this.partitionTime = record.timestamp
    this.cursor.pass()
    const processing = task.processRead(this.source, bare, record)
    if (processing !== undefined) return this.#finishLater(processing, bare.offset)
  }

  async #finishLater(processing: Promise<void>, offset: number): Promise<void> {
    this.pendingOffset = offset
    await processing
    this.pendingOffset = undefined
  }

  async #acceptLater(record: Promise<StreamRecord<unknown, unknown> | undefined>): Promise<void> {
    try {
      this.#accept(await record)
    } catch (error) {
      this.#stall(error)
    }
    return this.readHead()
  }

  #stall(error: unknown): void {
    if (!(error instanceof TransientError)) throw error
    this.outage = error
  }

  #accept(record: StreamRecord<unknown, unknown> | undefined): void {
    if (record === undefined) this.cursor.pass()
    this.head = record
  }
}
