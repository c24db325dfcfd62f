import type { PartitionFeeds } from '@ottla/client/parts'
import { backoffAfter, type Clock, OUTAGE_BACKOFF } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../../maybe-promise.ts'
import type { Task } from '../../runtime/task.ts'
import type { InputOffset } from '../group/task-group.ts'
import type { TaskPlan } from '../topic-plan.ts'
import { FeedCursor } from './feed-cursor.ts'
import { InputPartition } from './input-partition.ts'
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts'
import type { TaskStart } from './task-start.ts'

export interface TaskInputParts {
  readonly plan: TaskPlan
  readonly start: TaskStart
  readonly feeds: PartitionFeeds
  readonly clock: Clock
  readonly maxTaskIdleMs: number
}

/** The maximum number of records in one time slice, so that other tasks and socket I/O can run. */
const SLICE_RECORDS_MAX = 4096
/** Also the most slow records that can follow fast ones before the end of a time slice is noticed. */
const RECORDS_PER_CLOCK_READ_MAX = 8

/** Feeds a running task from its input partitions, choosing the record with the oldest timestamp first. */
export class TaskInput {
  readonly partitions: readonly InputPartition[]
  processedCount = 0
  /** The number of records processed while another input was empty. */
  enforcedCount = 0
  readonly #task: Task
  readonly #clock: Clock
  readonly #maxIdleMs: number
  #nowMs = 0
  /** The number of attempts so far while a deserializer is unavailable. */
  #outageCount = 0
  #retryAtMs: number | undefined

  /** Starts the task with the stream time and processor metadata that its last owner committed. */
  constructor(task: Task, { plan, start, feeds, clock, maxTaskIdleMs }: TaskInputParts) {
    this.#task = task
    this.#clock = clock
    this.#maxIdleMs = maxTaskIdleMs
    const saved = plan.inputs.map((input) => decodeOffsetMetadata(start.committedOf(input)?.metadata ?? ''))
    task.streamTime = Math.max(-1, ...saved.map(({ partitionTime }) => partitionTime))
    task.processorMetadata.clear()
    for (const [name, value] of saved.flatMap(({ processorMetadata }) => [...processorMetadata])) {
      task.processorMetadata.set(name, Math.max(value, task.processorMetadata.get(name) ?? value))
    }
    task.start()
    this.partitions = plan.inputs.map((input, index) => {
      const offset = start.committedOf(input)?.offset
      const cursor = new FeedCursor(feeds.open(input, offset), start.inputEndOf(input))
      const partition = new InputPartition(input, cursor, task.sourceFor(input.topic))
      partition.committedOffset = offset
      partition.partitionTime = saved[index]!.partitionTime
      partition.source.partitionTime = partition.partitionTime
      return partition
    })
  }

  get hasUncommitted(): boolean {
    return this.partitions.some(({ cursor, committedOffset }) => (cursor.offset ?? committedOffset) !== committedOffset)
  }

  /** Processes ready records for at most about `sliceMs`, and returns how many were processed. */
  process(sliceMs: number): MaybePromise<number> {
    return this.#continueSlice(this.processedCount, this.#clock.monotonicMs() + sliceMs)
  }

  offsets(): InputOffset[] {
    const { processorMetadata } = this.#task
    return this.partitions.flatMap(({ topic, partition, cursor: { offset }, partitionTime }) => {
      if (offset === undefined) return []
      return [
        {
          topic,
          partition,
          offset,
          leaderEpoch: -1,
          metadata: encodeOffsetMetadata({ partitionTime, processorMetadata }),
        },
      ]
    })
  }

  markCommitted(offsets: readonly InputOffset[]): void {
    for (const { topic, offset } of offsets)
      this.partitions.find((one) => one.topic === topic)!.committedOffset = offset
  }

  close(): void {
    for (const { cursor } of this.partitions) cursor.feed.close()
  }

  #continueSlice(countBefore: number, deadlineMs: number): MaybePromise<number> {
    // The deadline is checked after a number of records that starts at one and then doubles, so that slow user
    // functions do not overrun the deadline by much.
    for (let runLength = 1; ; runLength = Math.min(2 * runLength, RECORDS_PER_CLOCK_READ_MAX)) {
      const count = this.processedCount - countBefore
      this.#nowMs = this.#clock.monotonicMs()
      const isOver = count >= SLICE_RECORDS_MAX || this.#task.isCommitRequested || this.#nowMs >= deadlineMs
      if (isOver && count > 0) return count
      const outcome = this.#run(runLength)
      if (outcome === 'drained') return this.processedCount - countBefore
      if (isPromise(outcome)) return outcome.then(() => this.#continueSlice(countBefore, deadlineMs))
    }
  }

  /** Processes up to `length` records. Stops early when a user function returns a promise. */
  #run(length: number): MaybePromise<void> | 'drained' {
    const task = this.#task
    for (let count = 0; count < length; count++) {
      for (const partition of this.partitions) {
        const reading = partition.readHead()
        if (reading !== undefined) return reading
        if (partition.outage !== undefined) return this.#backOff(partition)
      }
      this.#outageCount = 0
      const next = this.#choose()
      if (next === undefined) return 'drained'
      this.processedCount++
      const processing = next.processHead(task)
      if (isPromise(processing)) return processing.then(() => task.punctuateByStreamTime())
      const punctuating = task.punctuateByStreamTime()
      if (punctuating !== undefined) return punctuating
    }
  }

  /**
   * Backs off while a deserializer is unavailable. The whole task waits, to keep its inputs in timestamp order; other
   * tasks and commits continue.
   */
  #backOff(partition: InputPartition): 'drained' {
    if (this.#retryAtMs === undefined) {
      this.#outageCount++
      this.#retryAtMs = this.#nowMs + backoffAfter(this.#outageCount, OUTAGE_BACKOFF)
      this.#task.host.warn('a deserializer is unavailable; retrying the record', partition.outage)
    } else if (this.#nowMs >= this.#retryAtMs) {
      this.#retryAtMs = undefined
      partition.outage = undefined
    }
    return 'drained'
  }

  #choose(): InputPartition | undefined {
    let oldest: InputPartition | undefined
    let hasEmpty = false
    for (const partition of this.partitions) {
      if (partition.head === undefined) hasEmpty = true
      else if (oldest === undefined || partition.head.timestamp < oldest.head!.timestamp) oldest = partition
    }
    if (oldest === undefined || !hasEmpty) return oldest
    let mustWait = false
    for (const partition of this.partitions) {
      if (partition.head === undefined && this.#waitsFor(partition)) mustWait = true
    }
    if (mustWait) return undefined
    this.enforcedCount++
    return oldest
  }

  /**
   * Returns whether to wait for an empty partition, which may still deliver an older record that a join has to see
   * first (KIP-695).
   */
  #waitsFor(partition: InputPartition): boolean {
    if (this.#maxIdleMs < 0) return false
    partition.cursor.feed.demand()
    if (partition.lag !== 0) return true
    partition.emptySinceMs ??= this.#nowMs
    return this.#nowMs - partition.emptySinceMs < this.#maxIdleMs
  }
}
