import { rejectUnknownOptions } from '../../config/unknown-options.ts'
import { ClientError } from '../../errors.ts'
import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { RecordSlice } from '../fetch/record-slice.ts'
import type { SliceSink, Taken } from '../fetch/record-source.ts'
import type { DeadLetters } from '../records/dead-letters.ts'
import type { Feed } from './feed.ts'
import { Postponed } from './postponed.ts'
import type { RunReader } from './run-reader.ts'

/** The limits of one call of `eachRecords`, or of one transaction. The first one that is reached ends the batch. */
export interface BatchLimits {
  /** Defaults to 500. */
  readonly maxRecords?: number | undefined
  /** The size of the serialized keys, values and headers. The last record may exceed it. Defaults to 8 MB. */
  readonly maxBytes?: number | undefined
  /** How long the first record waits for more. With 0, the default, a batch has the records that were already fetched. */
  readonly maxWaitMs?: number | undefined
}

type Limits = Readonly<Record<keyof BatchLimits, number>>

export function parseBatchLimits(given: BatchLimits = {}): Limits {
  if (typeof given !== 'object' || given === null)
    throw new ClientError('invalid-argument', `batch=${given}: expected an object such as { maxRecords: 500 }`)
  const { maxRecords = 500, maxBytes = 8 * 1024 * 1024, maxWaitMs = 0 } = given
  const limits = { maxRecords, maxBytes, maxWaitMs }
  rejectUnknownOptions('batch', given, Object.keys(limits))
  for (const [name, value] of Object.entries(limits)) {
    const min = name === 'maxWaitMs' ? 0 : 1
    if (!Number.isInteger(value) || value < min)
      throw new ClientError('invalid-argument', `batch.${name}=${value}: expected an integer of at least ${min}`)
  }
  return limits
}

/** Collects the next batch from all partitions. Its records count as being processed, so a rebalance waits for them. */
export class BatchCollector implements SliceSink, Feed<RecordSlice> {
  readonly postponed: Postponed<RecordSlice>
  readonly #reader: RunReader
  readonly #limits: Limits
  readonly #deadLetters: DeadLetters | undefined
  readonly #partitions = new Set<AssignedPartition>()
  #slices: Taken<RecordSlice>[] = []
  #recordCount = 0
  #sizeBytes = 0
  /** When the batch must be handled, once it has a record. */
  deadlineMs: number | undefined

  constructor(reader: RunReader, limits: Limits, deadLetters: DeadLetters | undefined) {
    this.postponed = new Postponed(reader)
    this.#reader = reader
    this.#limits = limits
    this.#deadLetters = deadLetters
  }

  get bytesLeft(): number {
    return this.#limits.maxBytes - this.#sizeBytes
  }

  /** Whether the batch must not wait for more records. */
  get #isComplete(): boolean {
    if (this.#isFull) return true
    if (this.deadlineMs === undefined) return false
    return (
      this.#reader.clock.monotonicMs() >= this.deadlineMs || [...this.#partitions].some(({ isLeaving }) => isLeaving)
    )
  }

  get #isFull(): boolean {
    return this.#recordCount >= this.#limits.maxRecords || this.bytesLeft <= 0
  }

  /** Each record of a retry topic is due at its own time. */
  recordsLeftFor(topic: string): number {
    return this.#deadLetters?.retryTopics.includes(topic) ? 1 : this.#limits.maxRecords - this.#recordCount
  }

  add(slice: Taken<RecordSlice>): void {
    const delayMs = this.#deadLetters?.delayOf(slice.item.records[0]!) ?? 0
    if (delayMs > 0) return void this.postponed.add(slice, delayMs)
    this.deadlineMs ??= this.#reader.clock.monotonicMs() + this.#limits.maxWaitMs
    this.#slices.push(slice)
    this.#partitions.add(slice.partition)
    this.#recordCount += slice.item.records.length
    this.#sizeBytes += slice.item.sizeBytes
  }

  take(): Taken<RecordSlice>[] | Promise<undefined> | undefined {
    const filling = this.#fill()
    if (filling !== undefined) return filling.then(() => undefined)
    return this.#isComplete ? this.flush() : undefined
  }

  /** Adds the records that are available. If it returns a promise, call it again afterwards. */
  #fill(): Promise<unknown> | undefined {
    while (!this.#isFull) {
      const due = this.postponed.takeDue()
      if (due !== undefined) {
        this.add(due)
        continue
      }
      const taking = this.#reader.takeSlice(this)
      if (taking !== true) return taking || undefined
    }
    return undefined
  }

  flush(): Taken<RecordSlice>[] {
    const slices = this.#slices
    this.#slices = []
    this.#partitions.clear()
    this.#recordCount = 0
    this.#sizeBytes = 0
    this.deadlineMs = undefined
    return slices
  }
}
