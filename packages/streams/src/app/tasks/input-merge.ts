import { backoffAfter, type Clock, OUTAGE_BACKOFF } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../../maybe-promise.ts'
import { noteOutage } from '../../runtime/outages.ts'
import type { Task } from '../../runtime/task.ts'
import type { InputPartition } from './input-partition.ts'
import type { TaskInput } from './task-input.ts'

/** Describes the records that are not in the empty partitions yet, but that this thread is going to write to them. */
export interface ExpectedRecords {
  /** The smallest timestamp that they can have. It is infinite if none are expected. */
  readonly oldestTimestamp: number
  /** The partitions without lag on which this estimate relies. */
  readonly caughtUp: readonly InputPartition[]
}

export interface InputMergeOptions {
  readonly clock: Clock
  readonly maxTaskIdleMs: number
  /** Called with the partitions that have no lag, before a record of another partition is processed. */
  readonly expectRecords?: (empty: readonly InputPartition[]) => ExpectedRecords
  /** Ends a time slice if it returns false for the partition that has the oldest record. */
  readonly accepts?: (partition: InputPartition) => boolean
}

interface Entry {
  readonly input: TaskInput
  readonly partition: InputPartition
  /** Of two records with the same timestamp, the one with the lower rank is processed first. */
  readonly rank: number
  /** True if another partition of the same task has no fetched record. */
  hasEmptySibling: boolean
}

/** The maximum number of records for each task in one time slice, so that other tasks and socket I/O can run. */
const SLICE_RECORDS_MAX = 4096
/** Also the most slow records that can follow fast ones before the end of a time slice is noticed. */
const RECORDS_PER_CLOCK_READ_MAX = 8
const NOTHING_EXPECTED: ExpectedRecords = { oldestTimestamp: Number.POSITIVE_INFINITY, caughtUp: [] }

/** Feeds one or more running tasks from their input partitions, choosing the record with the oldest timestamp first. */
export class InputMerge {
  readonly #options: InputMergeOptions
  readonly #entries: readonly Entry[]
  readonly #sliceRecordsMax: number
  readonly #hasCalls: boolean
  /** The partitions that have a fetched record, sorted so that the oldest record is last. */
  #ready: Entry[] = []
  /** The partition of the last processed record. It is missing from `#ready` until its next record is read. */
  #last: Entry | undefined
  /** False if `#ready` and the fields below are out of date, which they are after every `await`. */
  #isSurveyed = false
  /** Records with a larger timestamp must wait for an empty partition. */
  #timestampMax = 0
  /** The empty partitions whose lag must be confirmed to be zero before a newly fetched batch is processed. */
  #caughtUp: readonly InputPartition[] = []
  /** The batches, by their feed's `arrival`, for which that is confirmed. */
  readonly #confirmed = new Set<number>()
  #processedCount = 0
  #isCommitRequested = false
  #nowMs = 0
  /** The number of attempts so far while a deserializer is unavailable. */
  #outageCount = 0
  #retryAtMs: number | undefined

  constructor(inputs: readonly TaskInput[], options: InputMergeOptions) {
    this.#options = options
    this.#sliceRecordsMax = SLICE_RECORDS_MAX * inputs.length
    this.#hasCalls = inputs.some(({ task }) => task.calls !== undefined)
    this.#entries = inputs
      .flatMap((input) => input.partitions.map((partition) => ({ input, partition })))
      .map(({ input, partition }, rank) => ({ input, partition, rank, hasEmptySibling: false }))
  }

  /** Processes ready records for at most about `sliceMs`. */
  process(sliceMs: number): MaybePromise<void> {
    this.#processedCount = 0
    this.#isCommitRequested = false
    return this.#continueSlice(this.#options.clock.monotonicMs() + sliceMs)
  }

  #continueSlice(deadlineMs: number): MaybePromise<void> {
    this.#isSurveyed = false
    // The deadline is checked after a number of records that starts at one and then doubles, so that slow user
    // functions do not overrun the deadline by much.
    for (let runLength = 1; ; runLength = Math.min(2 * runLength, RECORDS_PER_CLOCK_READ_MAX)) {
      const count = this.#processedCount
      this.#nowMs = this.#options.clock.monotonicMs()
      this.#isCommitRequested ||= this.#last?.input.task.isCommitRequested === true
      if (count > 0 && (count >= this.#sliceRecordsMax || this.#isCommitRequested || this.#nowMs >= deadlineMs)) return
      const outcome = this.#run(runLength)
      if (outcome === 'drained') return
      if (isPromise(outcome)) return outcome.then(() => this.#resumeSlice(deadlineMs))
    }
  }

  /** Reading ahead for calls can take many promises without processing a record, and must not delay the commit. */
  #resumeSlice(deadlineMs: number): MaybePromise<void> {
    if (!this.#hasCalls || this.#options.clock.monotonicMs() < deadlineMs) return this.#continueSlice(deadlineMs)
    this.#entries[0]!.input.task.host.wake?.()
  }

  /** Processes up to `length` records. Stops early when a user function returns a promise. */
  #run(length: number): MaybePromise<void> | 'drained' {
    for (let count = 0; count < length; count++) {
      if (this.#isSurveyed && this.#last!.partition.shortcut !== undefined) {
        count += this.#takeShortcut(this.#last!, length - count)
        if (count === length) return
      }
      const interruption = this.#isSurveyed ? this.#advance(this.#last!) : this.#survey()
      if (interruption !== undefined) return interruption
      const next = this.#ready.pop()
      if (next === undefined || !this.#mayProcess(next.partition)) return 'drained'
      const { input } = next
      const { task } = input
      this.#last = next
      this.#processedCount++
      input.processedCount++
      if (next.hasEmptySibling) input.enforcedCount++
      const processing = next.partition.processHead(task)
      if (isPromise(processing)) return punctuateAfter(processing, task)
      const punctuating = task.punctuateByStreamTime()
      if (punctuating !== undefined) return punctuating
      if (task.timers.isBehind) return 'drained'
    }
  }

  /** A task with a shortcut has one input and no punctuations, so nothing has to happen between its records. */
  #takeShortcut({ input, partition }: Entry, countMax: number): number {
    const count = partition.cursor.passThrough(partition.shortcut!, countMax, partition)
    this.#processedCount += count
    input.processedCount += count
    return count
  }

  /** Reads the next record of one partition. No fetch response can have changed the others since the last record. */
  #advance(entry: Entry): MaybePromise<void> | 'drained' {
    const reading = entry.partition.readHead()
    if (reading !== undefined) return reading
    if (entry.partition.head === undefined) return this.#survey()
    this.#insert(entry)
  }

  /** Reads the next record of every partition, and decides how far the empty partitions let the others proceed. */
  #survey(): MaybePromise<void> | 'drained' {
    let empty: InputPartition[] | undefined
    this.#ready = []
    for (const entry of this.#entries) {
      const { partition } = entry
      const { outcomes, timers } = entry.input.task
      if (outcomes.mustWait() || timers.isBehind) return 'drained'
      const reading = partition.readHead()
      if (reading !== undefined) return reading
      if (partition.outage !== undefined) return this.#backOff(entry)
      const { outages } = entry.input.task.host
      if (outages?.size) outages.delete(partition.topic)
      if (partition.head !== undefined) this.#insert(entry)
      else if (empty === undefined) empty = [partition]
      else empty.push(partition)
    }
    this.#outageCount = 0
    if (this.#ready.length === 0) return 'drained'
    for (const entry of this.#ready)
      entry.hasEmptySibling = empty !== undefined && entry.input.partitions.some(({ head }) => head === undefined)
    if (this.#confirmed.size > 0) this.#confirmed.clear()
    let expected = NOTHING_EXPECTED
    this.#caughtUp = expected.caughtUp
    if (empty !== undefined && this.#options.maxTaskIdleMs >= 0) {
      // Every empty partition is checked, because the check also requests its records and starts its idle time.
      if (empty.filter((partition) => this.#waitsFor(partition)).length > 0) return 'drained'
      expected = this.#options.expectRecords?.(empty) ?? expected
      this.#caughtUp = empty.concat(expected.caughtUp)
    }
    this.#timestampMax = expected.oldestTimestamp
    this.#isSurveyed = true
  }

  #insert(entry: Entry): void {
    const ready = this.#ready
    const timestamp = entry.partition.headOrder
    let index = ready.length
    for (; index > 0; index--) {
      const other = ready[index - 1]!
      const otherTimestamp = other.partition.headOrder
      if (otherTimestamp > timestamp || (otherTimestamp === timestamp && other.rank > entry.rank)) break
      ready[index] = other
    }
    ready[index] = entry
  }

  #mayProcess(partition: InputPartition): boolean {
    if (this.#options.accepts?.(partition) === false) return false
    if (this.#caughtUp.length === 0) return true
    if (partition.headOrder > this.#timestampMax) return false
    const { arrival } = partition.cursor.feed
    return this.#confirmed.has(arrival) || this.#confirmEnds(arrival)
  }

  #confirmEnds(arrival: number): boolean {
    // Every partition is checked, so that one request looks up all end offsets that are out of date.
    if (this.#caughtUp.filter(({ cursor }) => !cursor.feed.confirmEnd(arrival)).length > 0) return false
    this.#confirmed.add(arrival)
    return true
  }

  /**
   * Backs off while a deserializer is unavailable. All merged partitions wait, to stay in timestamp order; other tasks
   * and commits continue.
   */
  #backOff({ input, partition }: Entry): 'drained' {
    if (this.#retryAtMs === undefined) {
      this.#outageCount++
      this.#retryAtMs = this.#nowMs + backoffAfter(this.#outageCount, OUTAGE_BACKOFF)
      noteOutage(input.task.host, partition.topic, partition.outage)
      input.task.host.warn('a deserializer is unavailable; retrying the record', partition.outage)
    } else if (this.#nowMs >= this.#retryAtMs) {
      this.#retryAtMs = undefined
      partition.outage = undefined
    }
    return 'drained'
  }

  /**
   * Returns whether to wait for an empty partition, which may still deliver an older record that a join has to see
   * first (KIP-695).
   */
  #waitsFor(partition: InputPartition): boolean {
    partition.cursor.feed.demand()
    if (partition.lag !== 0 || partition.isAwaited) return true
    partition.emptySinceMs ??= this.#nowMs
    return this.#nowMs - partition.emptySinceMs < this.#options.maxTaskIdleMs
  }
}

/** This is a separate function because a closure in the loop over records would allocate its scope for every record. */
function punctuateAfter(processing: Promise<void>, task: Task): Promise<void> {
  return processing.then(() => (task.outcomes.isStalled ? undefined : task.punctuateByStreamTime()))
}
