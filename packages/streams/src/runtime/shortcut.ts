import { noteSituation } from '@ottla/platform'
import type { RecordCursor, RecordHeader } from '@ottla/protocol/record'
import { withoutFallbackMark } from '../serde/fallback-serde.ts'
import type { InPlaceSerde } from './input-record.ts'
import { handlesRejections } from './settings.ts'
import type { Source } from './source.ts'
import type { Step } from './step.ts'
import type { Task } from './task.ts'
import { takeEventTime } from './time-header.ts'

/** The progress of an input partition, which a shortcut advances. */
export interface InputProgress {
  partitionTime: number
  lastTimestamp: number
  recordCount: number
  byteCount: number
}

const NO_HEADERS: RecordHeader[] = []

/**
 * The fast path of a task that only filters and maps the values of one topic into another. The source's serde does the
 * work of all steps (`InPlaceSerde.transcode`), and no record becomes an object. The shortcut only ever accepts: an
 * unusual record is left to the steps, which also report errors.
 */
export class Shortcut {
  /** True if the last run has stopped at a record that it has not processed. It is the cursor's current one. */
  hasStopped = false
  readonly #task: Task
  readonly #source: Source
  readonly #steps: readonly Step[]
  readonly #transcode: NonNullable<InPlaceSerde<unknown>['transcode']>
  /** The positions of the filters among the steps. */
  readonly #filters: readonly number[]
  /** The number of records of the current run that have ended in each step. */
  readonly #endCounts: number[]

  /** Returns undefined if the task has no shortcut, or if a handler may need the input of a rejected result. */
  static create(task: Task, source: Source): Shortcut | undefined {
    const steps = [...task.steps]
    const isChain = steps.slice(0, -1).every(({ effect, children }) => effect !== undefined && children.length === 1)
    const isSuitable = source.transcode !== undefined && isChain && task.sinkTopics.length === 1
    return isSuitable && !handlesRejections(task.settings) ? new Shortcut(task, source, steps) : undefined
  }

  private constructor(task: Task, source: Source, steps: readonly Step[]) {
    this.#task = task
    this.#source = source
    this.#steps = steps
    this.#transcode = source.transcode!
    this.#filters = steps.flatMap(({ effect }, index) => (effect === 'keep' ? index : []))
    this.#endCounts = steps.map(() => 0)
  }

  /** Processes up to `countMax` records after the cursor's current one, and returns their number. */
  run(records: RecordCursor, countMax: number, progress: InputProgress): number {
    const task = this.#task
    const source = this.#source
    const { times } = source.step
    const endCounts = this.#endCounts
    let count = 0
    let sizeBytes = 0
    let lastMs = -1
    let newestMs = -1
    this.hasStopped = false
    for (; count < countMax && records.moveNext(); count++) {
      let headers = NO_HEADERS
      if (records.headerCount > 0) {
        headers = withoutFallbackMark(records.headers as RecordHeader[])
        // The transcoder reads the time from the cursor.
        records.timestamp = takeEventTime(headers) ?? records.timestamp
      }
      const { timestamp } = records
      const result = source.accepts(timestamp) ? this.#transcode(records) : undefined
      if (result === undefined) {
        this.hasStopped = true
        break
      }
      if (typeof result === 'number') endCounts[this.#filters[result]!]!++
      else this.#send(records, result, headers)
      times.add(timestamp)
      sizeBytes += Math.max(0, records.keySize) + records.valueSize
      lastMs = timestamp
      if (timestamp > newestMs) newestMs = timestamp
    }
    if (count === 0) return 0
    noteSituation('records-take-shortcut')
    for (let index = 0, reachedCount = count; reachedCount > 0; index++) {
      this.#steps[index]!.processedCount += reachedCount
      reachedCount -= endCounts[index]!
      endCounts[index] = 0
    }
    task.advanceTo(newestMs)
    if (newestMs > source.partitionTime) source.partitionTime = newestMs
    if (newestMs > progress.partitionTime) progress.partitionTime = newestMs
    progress.lastTimestamp = lastMs
    progress.recordCount += count
    progress.byteCount += sizeBytes
    return count
  }

  #send(records: RecordCursor, value: Uint8Array, headers: RecordHeader[]): void {
    const { host, sinkTopics } = this.#task
    const { key, timestamp: timestampMs } = records
    const last = this.#steps.length - 1
    const target = sinkTopics[0]!
    this.#endCounts[last]!++
    this.#steps[last]!.times.add(timestampMs)
    target.recordCount++
    target.byteCount += (key?.length ?? 0) + value.length
    host.sendResult!({ target, key, value, headers, timestampMs, partition: undefined, source: undefined }, true)
  }
}
