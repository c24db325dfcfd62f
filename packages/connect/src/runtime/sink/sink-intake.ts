import { type ConsumedRecord, isRetriableError } from '@ottla/client'
import { RetriableError } from '@ottla/connect-data'
import { AssertionError, messageOf } from '@ottla/platform'
import { formatGap, type Gap } from '@ottla/platform/gaps'
import type { SinkPlugin } from '../../define/connector.ts'
import type { SinkRecord } from '../../record.ts'
import { type Pipeline, type Stage, UNPARSED } from '../pipeline.ts'
import type { TaskScope } from '../task-scope.ts'
import { type Failure, Tolerance } from '../tolerance.ts'
import { openDeadLetters, type WriteDeadLetter } from './dead-letters.ts'
import { ExactDecoder } from './exact-decoder.ts'

const PUT: Stage = { name: 'TASK_PUT', className: 'org.apache.kafka.connect.sink.SinkTask' }
const UNDECLARED =
  "the table omits JSON properties that a record's schema does not declare. To store them, add them to the producer's schema, and send the records again"

/** Converts a sink's records and handles those that fail in a converter, a transform or the task (KIP-610). */
export class SinkIntake {
  readonly #scope: TaskScope
  readonly #pipeline: Pipeline
  readonly #decoder: Pick<Pipeline, 'decode'>
  readonly #tolerance: Tolerance<ConsumedRecord>
  readonly #originals = new WeakMap<SinkRecord, ConsumedRecord>()
  readonly #failedStages = new WeakMap<SinkRecord, Stage>()
  readonly #tracksPositions: boolean
  readonly #pending = new Set<Promise<void>>()
  #writeDeadLetter: WriteDeadLetter | undefined
  #lastDeadLetter: Promise<void> | undefined
  #hasUnhandledRecord = false
  #firstLoss: string | undefined
  #hasReportedLoss = false

  constructor(scope: TaskScope, pipeline: Pipeline, { tracksPositions = false, parsesJson = false }: SinkPlugin) {
    pipeline.defersJson = tracksPositions && parsesJson
    // Tables reject such a record. Other sinks get the same value as in Kafka, and report a gap.
    const exact = pipeline.defersJson ? new ExactDecoder(pipeline) : undefined
    const onLoss = (problem: Gap | string) => {
      this.#firstLoss ??= typeof problem === 'string' ? problem : formatGap(problem)
    }
    const onUndeclared = () => scope.reportPossibleGap(UNDECLARED)
    pipeline.watchLosses(exact?.onLoss ?? onLoss, pipeline.defersJson, exact && onUndeclared)
    this.#decoder = exact && pipeline.hasTransforms ? exact : pipeline
    this.#tracksPositions = tracksPositions
    this.#scope = scope
    this.#pipeline = pipeline
    this.#tolerance = new Tolerance<ConsumedRecord>(scope, {
      pipeline,
      formatSourcePosition: ({ topic, partition, offset }) => `${topic}-${partition}, offset ${offset}`,
      onFailure: (failure) => {
        this.#lastDeadLetter = this.#writeDeadLetter && this.#track(this.#writeDeadLetter(failure))
      },
    })
  }

  get canReportErrors(): boolean {
    return this.#writeDeadLetter !== undefined || this.#tolerance.isLogging
  }

  async open(): Promise<void> {
    this.#writeDeadLetter = await openDeadLetters(this.#scope)
  }

  async convert(consumed: readonly ConsumedRecord[]): Promise<SinkRecord[]> {
    const substitute = this.#tracksPositions ? this.#substitute.bind(this) : undefined
    const records = await this.#tolerance.convertAll(consumed, (raw) => this.#decoder.decode(raw), substitute)
    // Inside the converter, `errors.tolerance` would catch the error of `task.on.gap=stop`.
    if (this.#firstLoss !== undefined && !this.#hasReportedLoss) {
      this.#scope.reportGap(
        `${this.#firstLoss}, so the converter changed its value. Correct the producer or the schema, and send the records again`,
      )
      this.#hasReportedLoss = true
    }
    if (this.#tracksPositions) {
      records.forEach((record: { consumed?: ConsumedRecord } | null, index) => {
        if (record !== null) record.consumed = consumed[index]!
      })
    } else if (this.#writeDeadLetter !== undefined) {
      for (const [index, record] of records.entries())
        if (record !== null) this.#originals.set(record, consumed[index]!)
      await this.settle()
    }
    return records.filter((record) => record !== null)
  }

  /** Converts records outside the task's input. A bad one is omitted, and is reported when the task reaches it. */
  async *preview(consumed: AsyncIterable<ConsumedRecord>): AsyncGenerator<SinkRecord> {
    try {
      for await (const raw of consumed) {
        const [record] = await this.#tolerance.convertAll(
          [raw],
          () => this.#decoder.decode(raw),
          () => null,
        )
        if (record) yield this.#tracksPositions ? { ...record, consumed: raw } : record
      }
    } catch (cause) {
      throw isRetriableError(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
    }
  }

  isUnparsed(record: SinkRecord): boolean {
    return record.valueSchema === UNPARSED.schema
  }

  parse(record: SinkRecord): SinkRecord {
    if (!this.isUnparsed(record)) return record
    try {
      const { schema, value } = this.#pipeline.parseValue(record.consumed!)
      return { ...record, valueSchema: schema, value }
    } catch (error) {
      if (error instanceof AssertionError) throw error
      return this.#substitute({ item: record.consumed!, stage: this.#pipeline.stage, error })
    }
  }

  /**
   * Reports a record that the task could not write. The task need not await the promise, because the next commit does.
   */
  report(record: SinkRecord, error: Error): Promise<void> {
    return this.#track(this.#report(record, error))
  }

  /**
   * Waits for all error reports. Returns false if a record was neither written nor tolerated, in which case no offset
   * may be committed.
   */
  async settle(): Promise<boolean> {
    while (this.#pending.size > 0) await Promise.all(this.#pending)
    return !this.#hasUnhandledRecord
  }

  #substitute({ item, stage, error }: Failure<ConsumedRecord>): SinkRecord {
    const record = {
      ...this.#pipeline.withoutContent(item),
      consumed: item,
      error: error instanceof Error ? error : new Error(String(error)),
    }
    this.#failedStages.set(record, stage)
    return record
  }

  async #report(record: SinkRecord, error: Error): Promise<void> {
    const item = record.consumed ?? this.#originals.get(record) ?? (await this.#rebuild(record))
    this.#tolerance.failed({ item, stage: this.#failedStages.get(record) ?? PUT, error })
    await this.#lastDeadLetter
  }

  /** Serializes a record whose original bytes are unknown, such as a copy that the task modified. */
  async #rebuild(record: SinkRecord): Promise<ConsumedRecord> {
    const bytes =
      this.#writeDeadLetter === undefined
        ? { key: null, value: null, headers: [] }
        : await this.#pipeline.encode(record)
    const { originalTopic: topic, originalPartition: partition, originalOffset: offset } = record
    return { ...bytes, topic, partition, offset, timestampMs: record.timestamp ?? -1, timestampType: 'create' }
  }

  #track(work: Promise<void>): Promise<void> {
    const tracked: Promise<void> = work
      .catch((error: unknown) => {
        this.#hasUnhandledRecord = true
        this.#scope.fail(error)
      })
      .finally(() => this.#pending.delete(tracked))
    this.#pending.add(tracked)
    return work
  }
}
