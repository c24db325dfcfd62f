import { type ConsumedRecord, isRetriableError } from '@ottla/client'
import { RetriableError } from '@ottla/connect-data'
import { messageOf } from '@ottla/platform'
import type { SinkRecord } from '../../record.ts'
import type { Pipeline, Stage } from '../pipeline.ts'
import type { TaskScope } from '../task-scope.ts'
import { type BatchOptions, type Failure, Tolerance } from '../tolerance.ts'
import { type DeadLetters, openDeadLetters } from './dead-letters.ts'
import type { SinkPartitions } from './sink-partitions.ts'
import type { WrittenLetters } from './written-letters.ts'

const PUT: Stage = { name: 'TASK_PUT', className: 'org.apache.kafka.connect.sink.SinkTask', label: 'The sink' }

export const formatPosition = ({ topic, partition, offset }: ConsumedRecord) =>
  `${topic}-${partition}, offset ${offset}`

/** Converts a sink's records and handles those that fail in a converter, a transform or the task (KIP-610). */
export class SinkIntake {
  protected readonly scope: TaskScope
  protected readonly pipeline: Pipeline
  protected readonly failedStages = new WeakMap<SinkRecord, Stage>()
  /** Makes a record of a failure, which is then neither skipped nor fatal. */
  protected readonly substitute: ((failure: Failure<ConsumedRecord>) => SinkRecord) | undefined
  protected decoder: Pick<Pipeline, 'decode'>
  readonly #tolerance: Tolerance<ConsumedRecord>
  readonly #originals = new WeakMap<SinkRecord, ConsumedRecord>()
  readonly #pending = new Set<Promise<void>>()
  #deadLetters: DeadLetters | undefined
  #lastDeadLetter: Promise<void> | undefined
  #hasUnhandledRecord = false

  constructor(scope: TaskScope, pipeline: Pipeline) {
    this.decoder = pipeline
    this.scope = scope
    this.pipeline = pipeline
    this.#tolerance = new Tolerance<ConsumedRecord>(scope, {
      pipeline,
      formatSourcePosition: formatPosition,
      onFailure: (failure) => {
        this.#lastDeadLetter = this.#deadLetters && this.#track(this.#deadLetters.write(failure))
      },
    })
  }

  get canReportErrors(): boolean {
    return this.#deadLetters !== undefined || this.#tolerance.isLogging
  }

  /** Whether a reported record would be skipped without a trace. */
  get hidesErrors(): boolean {
    return this.#tolerance.isTolerant && !this.canReportErrors
  }

  get letters(): WrittenLetters | undefined {
    return this.#deadLetters?.written
  }

  async open(partitions: SinkPartitions): Promise<void> {
    this.#deadLetters = await openDeadLetters(this.scope, partitions)
  }

  async convert(
    consumed: readonly ConsumedRecord[],
    isDropped?: (raw: ConsumedRecord) => boolean,
  ): Promise<SinkRecord[]> {
    const { substitute } = this
    const converted = await this.#convert(consumed, { substitute, isDropped })
    await this.settle()
    return converted
  }

  /** Converts records outside the task's input. A bad one is omitted, and is reported when the task reaches it. */
  async *preview(consumed: AsyncIterable<ConsumedRecord>): AsyncGenerator<SinkRecord> {
    try {
      for await (const raw of consumed) yield* await this.#convert([raw], { substitute: () => null })
    } catch (cause) {
      throw isRetriableError(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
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

  protected keepOriginal(record: SinkRecord, consumed: ConsumedRecord): void {
    if (this.#deadLetters !== undefined) this.#originals.set(record, consumed)
  }

  async #convert(
    consumed: readonly ConsumedRecord[],
    options: BatchOptions<ConsumedRecord, SinkRecord | null>,
  ): Promise<SinkRecord[]> {
    const decoded = await this.#tolerance.convertAll(consumed, (raw) => this.decoder.decode(raw), options)
    const records: SinkRecord[] = []
    const keep = (record: SinkRecord | null, index: number) => {
      if (record === null) return
      this.keepOriginal(record, consumed[index]!)
      records.push(record)
    }
    if (this.pipeline.mappers.length === 0) decoded.forEach(keep)
    else {
      const { substitute: toRecord, isDropped } = options
      const substitute = toRecord && ((failure: Failure<ConsumedRecord>) => [toRecord(failure) ?? []].flat())
      const groups = await this.#tolerance.mapAll(consumed, decoded, { substitute, isDropped })
      for (const [index, group] of groups.entries()) for (const record of group ?? []) keep(record, index)
    }
    return records
  }

  async #report(record: SinkRecord, error: Error): Promise<void> {
    const item = record.consumed ?? this.#originals.get(record) ?? (await this.#rebuild(record))
    this.#tolerance.failed({ item, stage: this.failedStages.get(record) ?? PUT, error })
    await this.#lastDeadLetter
  }

  /** Serializes a record whose original bytes are unknown, such as a copy that the task modified. */
  async #rebuild(record: SinkRecord): Promise<ConsumedRecord> {
    const bytes =
      this.#deadLetters === undefined ? { key: null, value: null, headers: [] } : await this.pipeline.encode(record)
    const { originalTopic: topic, originalPartition: partition, originalOffset: offset } = record
    return { ...bytes, topic, partition, offset, timestampMs: record.timestamp ?? -1, timestampType: 'create' }
  }

  #track(work: Promise<void>): Promise<void> {
    const tracked: Promise<void> = work
      .catch((error: unknown) => {
        this.#hasUnhandledRecord = true
        this.scope.fail(error)
      })
      .finally(() => this.#pending.delete(tracked))
    this.#pending.add(tracked)
    return work
  }
}
