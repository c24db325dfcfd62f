import type { Producer } from '@ottla/client'
import { Mutex } from '@ottla/platform'
import type { Properties } from '../../config/config-def.ts'
import { parseConfig } from '../../config/config-def.ts'
import type { PlaceOffset, SourceTask, TransactionContext } from '../../define/connector.ts'
import type { SourceRecordInput } from '../../record.ts'
import { sourceSettings } from '../../settings/connector-settings.ts'
import type { TaskScope } from '../task-scope.ts'
import { pause } from '../waiting.ts'
import { BatchSender } from './batch-sender.ts'
import { commitRecords, type Delivery, isEmpty, lastOffsets, type SourceBatch, type WrittenBatch } from './delivery.ts'

type Outcome = 'commit' | 'abort'

const TRANSACTION_TIMEOUT_MS = 60_000
/** The default of a broker's `transaction.max.timeout.ms`. */
const TRANSACTION_TIMEOUT_MAX_MS = 900_000

/** Writes records and their offsets in one transaction (KIP-618). */
export class ExactlyOnce implements Delivery {
  readonly transaction: TransactionContext | undefined
  readonly #scope: TaskScope
  readonly #producer: Producer
  readonly #sender: BatchSender
  readonly #boundary: string
  readonly #intervalMs: number
  readonly #mutex = new Mutex()
  readonly #afterRecord = new WeakMap<SourceRecordInput, Outcome>()
  #afterBatch: Outcome | undefined
  #task!: SourceTask
  #open = emptyTransaction()
  /**
   * Set once an operation on a transaction has failed. The open transaction may then be missing records, so it must
   * never be committed.
   */
  #isBroken = false

  /**
   * Creates an `ExactlyOnce` and begins its first transaction, which fences the previous instance of the task. Until it
   * is fenced, that instance can still change the stored offsets.
   */
  static async open(scope: TaskScope, producerDefaults: Properties): Promise<ExactlyOnce> {
    const delivery = new ExactlyOnce(scope, producerDefaults)
    await delivery.#producer.begin().catch((error: unknown) => {
      throw scope.brokers.explain('producer', error)
    })
    // Check that this task has not been replaced by newer tasks. If it stalled before `begin`, it had no producer yet
    // and so could not be fenced. It would now write at the same time as the tasks that replaced it.
    await scope.host.checkCurrent()
    return delivery
  }

  private constructor(scope: TaskScope, producerDefaults: Properties) {
    const config = parseConfig(sourceSettings, scope.spec.connector)
    this.#scope = scope
    this.#boundary = config['transaction.boundary'].toLowerCase()
    this.#intervalMs = config['transaction.boundary.interval.ms'] ?? scope.config['offset.flush.interval.ms']
    const openMs = this.#boundary === 'interval' ? this.#intervalMs : 0
    this.#producer = scope.producer(
      {
        ...producerDefaults,
        'transaction.timeout.ms': String(Math.min(openMs + TRANSACTION_TIMEOUT_MS, TRANSACTION_TIMEOUT_MAX_MS)),
      },
      { 'transactional.id': scope.spec.transactionalId, 'enable.idempotence': true },
    )
    this.#sender = new BatchSender(scope, this.#producer, producerDefaults)
    const request = (outcome: Outcome) => (record?: SourceRecordInput) => {
      if (record === undefined) this.#afterBatch = outcome
      else this.#afterRecord.set(record, outcome)
    }
    this.transaction =
      this.#boundary === 'connector' ? { commit: request('commit'), abort: request('abort') } : undefined
  }

  begin(task: SourceTask): void {
    this.#task = task
    if (this.#boundary !== 'connector') void this.#commitRegularly()
  }

  send(batch: SourceBatch): Promise<void> {
    const last = this.#boundary === 'poll' && !isEmpty(batch) ? 'commit' : this.#afterBatch
    this.#afterBatch = undefined
    return this.#step(async () => {
      let start = 0
      for (const [index, record] of this.transaction === undefined ? [] : batch.polled.entries()) {
        const outcome = this.#afterRecord.get(record)
        if (outcome === undefined) continue
        await this.#write(slice(batch, start, index + 1), outcome)
        start = index + 1
      }
      await this.#write(start === 0 ? batch : slice(batch, start), last)
    })
  }

  async idle(): Promise<void> {
    if (this.#boundary !== 'connector') await this.#step(() => this.#finish('commit'))
  }

  /**
   * Commits the open transaction if the task has not failed. Anything left uncommitted is aborted when the producer
   * closes.
   */
  async end(): Promise<void> {
    if (this.#scope.failure === undefined) await this.idle()
  }

  /**
   * Commits periodically. This also runs with `transaction.boundary=poll`, because an idle task still expects `commit`
   * calls.
   */
  async #commitRegularly(): Promise<void> {
    const { clock, signal } = this.#scope
    while (!signal.aborted) {
      await pause(clock, Math.max(1, this.#intervalMs), signal)
      if (!signal.aborted) await this.idle()
    }
  }

  #step(work: () => Promise<void>): Promise<void> {
    return this.#mutex.runExclusive(async () => {
      try {
        if (!this.#isBroken) await work()
      } catch (error) {
        this.#isBroken = true
        this.#scope.counters.add('commitFailures')
        this.#scope.fail(error)
      }
    })
  }

  async #write(batch: SourceBatch, outcome: Outcome | undefined): Promise<void> {
    const open = this.#open
    const keep = (written: WrittenBatch) => {
      if (this.#task.commitRecord !== undefined) open.written.push(written)
    }
    open.recordCount += batch.records.length
    for (const [id, offset] of lastOffsets(batch)) open.offsets.set(id, offset)
    if (outcome === 'abort') {
      await this.#sender.drain()
      keep({ records: batch.records, places: [] })
    } else if (batch.records.length > 0) await this.#sender.send(batch, this.#task, keep)
    if (outcome !== undefined) await this.#finish(outcome)
  }

  async #finish(outcome: Outcome): Promise<void> {
    const { recordCount, offsets, written } = this.#open
    this.#open = emptyTransaction()
    if (recordCount > 0 || offsets.size > 0) {
      // As in Kafka, the offsets of aborted records are committed: the task has chosen to drop them.
      if (outcome === 'abort') await this.#producer.abort().then(() => this.#producer.begin())
      await this.#commit([...offsets.values()])
      if (recordCount > 0) this.#scope.counters.record('transactionSize', recordCount)
    }
    for (const batch of written)
      await commitRecords(this.#scope, this.#task, outcome === 'abort' ? { ...batch, places: [] } : batch)
    await this.#scope.attempt('commit', () => this.#task.commit?.())
  }

  async #commit(offsets: readonly PlaceOffset[]): Promise<void> {
    const { clock, counters, host } = this.#scope
    const sinceMs = clock.monotonicMs()
    const { topic, records } = await host.prepareOffsets(offsets)
    const stored = records.length > 0 ? this.#producer.send(topic, records) : undefined
    await Promise.all([stored, this.#sender.drain()])
    await this.#scope.gaps.afterStored(() => this.#producer.commit())
    counters.record('commitMs', clock.monotonicMs() - sinceMs)
    host.committedOffsets(offsets)
    await this.#producer.begin()
  }
}

function emptyTransaction() {
  return { recordCount: 0, offsets: new Map<string, PlaceOffset>(), written: [] as WrittenBatch[] }
}

function slice({ polled, records, encoded, reached }: SourceBatch, start: number, end?: number): SourceBatch {
  return {
    polled: polled.slice(start, end),
    records: records.slice(start, end),
    encoded: encoded.slice(start, end),
    reached: end === undefined ? reached : [],
  }
}
