import { type TopicPartition, TransientError } from '@ottla/client'
import { assert } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../../maybe-promise.ts'
import type { StreamRecord } from '../../record.ts'
import { sizeOfInput } from '../../runtime/input-record.ts'
import type { Shortcut } from '../../runtime/shortcut.ts'
import type { Source } from '../../runtime/source.ts'
import type { Task } from '../../runtime/task.ts'
import type { RecordToProcess } from '../../runtime/task-host.ts'
import type { FeedCursor } from './feed-cursor.ts'
import type { PlacementCheck } from './placement-check.ts'

/**
 * One input partition of a running task. Its next record is deserialized ahead of time, because the timestamp may come
 * from the value.
 */
export class InputPartition implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly cursor: FeedCursor
  readonly source: Source
  head: StreamRecord<unknown, unknown> | undefined
  /** The largest timestamp processed from this partition. */
  partitionTime = -1
  committedOffset: number | undefined
  /** The time at which the task began to wait for this empty partition. */
  emptySinceMs: number | undefined
  /** The offset of the record that an asynchronous function is processing. */
  pendingOffset: number | undefined
  /** Set if the deserializer was unavailable for the next record. The caller clears it to retry. */
  outage: TransientError | undefined
  /** Set for the table of a join. Its records up to this timestamp come before those of streams, and later ones win ties. */
  firstUntil: number | undefined
  /** The other partitions wait for the records before this offset, even if those are not written yet. */
  awaitedOffset = 0
  placement: PlacementCheck | undefined
  shortcut: Shortcut | undefined
  lastTimestamp = -1
  recordCount = 0
  byteCount = 0

  constructor({ topic, partition }: TopicPartition, cursor: FeedCursor, source: Source) {
    this.topic = topic
    this.partition = partition
    this.cursor = cursor
    this.source = source
  }

  /** The number of offsets on the broker that the task has not processed yet. */
  get lag(): number | undefined {
    const { offset, endOffset } = this.cursor
    return offset === undefined ? undefined : Math.max(0, endOffset - offset)
  }

  get isAwaited(): boolean {
    const { offset = 0, endOffset, feed } = this.cursor
    const mayBeGone = feed.wasReset && Number.isFinite(this.awaitedOffset)
    return offset < (mayBeGone ? Math.min(this.awaitedOffset, endOffset) : this.awaitedOffset)
  }

  /** The time by which `head` is ordered among the records of other partitions. */
  get headOrder(): number {
    const { timestamp } = this.head!
    if (this.firstUntil === undefined) return timestamp
    // The tables of a join keep their order among each other.
    return timestamp <= this.firstUntil ? timestamp - this.firstUntil - 1 : timestamp - 0.5
  }

  /** The last offset that the stores reflect, or -1. */
  get processedOffset(): number {
    return (this.pendingOffset ?? this.cursor.offset ?? 0) - 1
  }

  /**
   * Deserializes the next fetched record into `head`. A skipped record is consumed, so that its offset is committed
   * (KAFKA-6502).
   */
  readHead(): MaybePromise<void> {
    while (this.head === undefined && this.outage === undefined) {
      const bare = this.cursor.peek()
      if (bare === undefined) return
      this.recordCount++
      this.byteCount += sizeOfInput(bare)
      try {
        const record = this.source.read(bare)
        if (isPromise(record)) return this.#acceptLater(record)
        this.#accept(record)
      } catch (error) {
        this.stall(error)
      }
    }
  }

  processHead(task: Task): MaybePromise<void> {
    const record = this.head
    const bare = this.cursor.peek()
    assert(record !== undefined && bare !== undefined, 'a partition without a record was chosen for processing')
    assert(this.pendingOffset === undefined, 'a record would overtake the previous one of its partition')
    this.head = undefined
    this.emptySinceMs = undefined
    this.lastTimestamp = record.timestamp
    if (record.timestamp > this.partitionTime) this.partitionTime = record.timestamp
    this.placement?.sample(bare, record.key)
    const processing = this.process(task, bare, record)
    if (processing !== undefined) return this.#finishLater(processing, bare.offset, task)
    this.cursor.pass()
  }

  protected process(task: Task, bare: RecordToProcess, record: StreamRecord<unknown, unknown>): MaybePromise<void> {
    return task.processRead(this.source, bare, record)
  }

  protected stall(error: unknown): void {
    if (!(error instanceof TransientError)) throw error
    this.outage = error
  }

  async #finishLater(processing: Promise<void>, offset: number, task: Task): Promise<void> {
    this.pendingOffset = offset
    await processing
    if (!task.outcomes.isStalled) this.cursor.pass()
    this.pendingOffset = undefined
  }

  async #acceptLater(record: Promise<StreamRecord<unknown, unknown> | undefined>): Promise<void> {
    try {
      this.#accept(await record)
    } catch (error) {
      this.stall(error)
    }
    return this.readHead()
  }

  #accept(record: StreamRecord<unknown, unknown> | undefined): void {
    if (record === undefined) this.cursor.pass()
    this.head = record
  }
}
