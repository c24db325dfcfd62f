import type { TopicPartition } from '@ottla/client'
import { maxOf } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../../maybe-promise.ts'
import type { StreamRecord } from '../../record.ts'
import { AheadRecord } from '../../runtime/calls/ahead-record.ts'
import { sizeOfInput } from '../../runtime/input-record.ts'
import type { Task } from '../../runtime/task.ts'
import type { RecordToProcess } from '../../runtime/task-host.ts'
import type { AheadCursor } from './ahead-cursor.ts'
import { InputPartition } from './input-partition.ts'

/** The records that are read ahead fill all calls this many times, so that a commit or one slow call leaves none idle. */
const ROUNDS_AHEAD = 16
const RECORDS_AHEAD_MIN = 256
const BYTES_AHEAD_MAX = 8 * 1024 * 1024
/** While a held record waits for a comparison, further ones are read at this pace, up to eight times those bytes. */
const COMPARISON_INTERVAL_MS = 100
const COMPARED_RECORDS_MAX = 100_000

/** An input partition whose records need calls. It has a `head` only once the calls of its next record have ended. */
export class CallingPartition extends InputPartition {
  declare readonly cursor: AheadCursor
  readonly #task: Task
  readonly #countMax: number
  readonly #batchSize: number
  #nextComparisonMs = 0
  /** True if the last attempt to read ahead has returned a promise. */
  #hasWaited = false

  constructor(place: TopicPartition, cursor: AheadCursor, task: Task) {
    super(place, cursor, task.sourceFor(place.topic))
    this.#task = task
    const inFlight = maxOf(task.calls!.queues.map(({ spec }) => spec.concurrency * spec.batchSize))
    this.#batchSize = maxOf(task.calls!.queues.map(({ spec }) => spec.batchSize))
    this.#countMax = Math.max(RECORDS_AHEAD_MIN, ROUNDS_AHEAD * inFlight)
  }

  override readHead(): MaybePromise<void> {
    const { cursor } = this
    const { outcomes } = this.#task
    if (this.head !== undefined) return
    for (;;) {
      // An asynchronous step in front of the calls reads one record ahead for each that is processed.
      const reading = this.#hasWaited && cursor.first?.ahead.pendingCount === 0 ? undefined : this.#readAhead()
      this.#hasWaited = reading !== undefined
      for (const queue of this.#task.calls!.queues) void queue.start()
      if (reading !== undefined) return reading
      const { first } = cursor
      if (first === undefined || first.ahead.pendingCount > 0) return
      this.head = first.record
      if (this.head !== undefined) return
      void first.ahead.finish(outcomes)
      cursor.pass()
    }
  }

  protected override process(task: Task, bare: RecordToProcess, record: StreamRecord<unknown, unknown>) {
    return task.processRead(this.source, bare, record, this.cursor.first!.ahead)
  }

  #mayCompare(): boolean {
    const { count, sizeBytes } = this.cursor
    const { calls, host } = this.#task
    if (!calls!.queues.some(({ needsComparison }) => needsComparison) || host.monotonicMs!() < this.#nextComparisonMs)
      return false
    this.#nextComparisonMs = host.monotonicMs!() + COMPARISON_INTERVAL_MS
    return count < COMPARED_RECORDS_MAX && sizeBytes < 8 * BYTES_AHEAD_MAX
  }

  /** Queues the calls of further records. After a promise, the caller has to ask again. */
  #readAhead(): MaybePromise<void> {
    const { cursor } = this
    // Reading one record for each that is processed would make batches of one.
    const countMax = cursor.count + this.#batchSize <= this.#countMax ? this.#countMax : 0
    while (
      this.outage === undefined &&
      ((cursor.count < countMax && cursor.sizeBytes < BYTES_AHEAD_MAX) || this.#mayCompare())
    ) {
      const bare = cursor.peekAhead()
      if (bare === undefined) return
      const ahead = new AheadRecord()
      const keep = (record: StreamRecord<unknown, unknown> | undefined) => {
        if (ahead.outage !== undefined) return this.#task.outcomes.beginWait(ahead.outage.error, false)
        this.recordCount++
        this.byteCount += sizeOfInput(bare)
        cursor.keep(record, ahead)
      }
      try {
        const read = this.#task.readAhead(this.source, bare, ahead)
        if (isPromise(read)) return read.then(keep, (error: unknown) => this.stall(error))
        keep(read)
      } catch (error) {
        this.stall(error)
      }
    }
  }
}
