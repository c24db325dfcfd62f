import type { Producer, Transaction } from '../../producer/producer.ts'
import type { ConsumedRecord } from '../records/consumed-record.ts'
import type { FailedRecords } from '../records/failed-records.ts'
import type { BatchCollector } from './batch-collector.ts'
import { type RunReader, TURN_MS } from './run-reader.ts'
import type { RunTransactions } from './run-transactions.ts'
import { type BatchContext, listRecords, RunningBatch, type Slices } from './running-batch.ts'

export type RecordsHandler = (records: ConsumedRecord<unknown, unknown>[], transaction?: Transaction) => unknown

interface BatchRunOptions {
  readonly reader: RunReader
  readonly collector: BatchCollector
  readonly failed: FailedRecords
  readonly concurrency: number
  readonly producer: Producer | undefined
}

/** Calls a handler with batches that span partitions. A partition is in only one running batch at a time. */
export class BatchRun {
  readonly #options: BatchRunOptions
  readonly #context: BatchContext
  readonly #transactions: RunTransactions | undefined
  readonly #running = new Set<RunningBatch>()
  #failure: { readonly error: unknown } | undefined
  #onBatchEnded: () => void = () => undefined

  constructor(handler: RecordsHandler, options: BatchRunOptions) {
    const { reader, failed, producer } = options
    const transactions = producer && reader.beginTransactions(producer, (error) => this.#fail(error))
    const describe = () => ({ code: handler.name || 'the handler' })
    const call = (slices: Slices, ...transaction: [Transaction?]) => {
      const sinceMs = reader.clock.monotonicMs()
      const result = handler(listRecords(slices), ...transaction)
      reader.check(sinceMs, describe)
      return result
    }
    this.#options = options
    this.#transactions = transactions
    this.#context = {
      reader,
      failed,
      hasRunFailed: () => this.#failure !== undefined,
      call: (slices) =>
        transactions === undefined ? call(slices) : transactions.run(slices, (one) => call(slices, one)),
      // A record may have fitted into its own topic only because it was compressed.
      senderOf: (slices) =>
        transactions &&
        ((topic, record) => transactions.run(slices, (one) => one.send(topic, record, { compression: 'gzip' }))),
    }
  }

  async run(): Promise<void> {
    const { reader, collector } = this.#options
    reader.start()
    reader.busy({
      count: () => this.#running.size,
      current: () => [...this.#running].flatMap(({ pending }) => pending),
      startTimes: () => [...this.#running].map(({ busySinceMs }) => busySinceMs),
    })
    const [reading] = await Promise.allSettled([this.#startBatches()])
    // The last records are flushed at a stop, and also if the record after them cannot be read.
    const last = collector.take()
    if (this.#failure !== undefined || this.#hasLostRecords()) for (const slice of last) reader.giveBack(slice)
    else if (last.length > 0) this.#start(last)
    if (reading.status === 'rejected') this.#fail(reading.reason)
    while (this.#running.size > 0) await this.#batchEnded()
    collector.postponed.giveBack()
    this.#transactions?.end()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #startBatches(): Promise<void> {
    const { reader, collector, concurrency } = this.#options
    let turnedMs = reader.clock.monotonicMs()
    while (this.#failure === undefined && !reader.isEnding()) {
      if (this.#running.size >= concurrency || this.#hasLostRecords()) {
        await this.#batchEnded()
        continue
      }
      if (reader.clock.monotonicMs() - turnedMs > TURN_MS) {
        await reader.turn()
        turnedMs = reader.clock.monotonicMs()
      }
      const { deadlineMs } = collector
      const collect = () => {
        if (this.#failure !== undefined) return true
        const filling = collector.fill()
        if (filling !== undefined) return filling.then(() => undefined)
        return collector.isComplete || collector.deadlineMs !== deadlineMs || undefined
      }
      await reader.next(collect, deadlineMs ?? this.#transactions?.idleDeadlineMs)
      if (this.#failure !== undefined || this.#hasLostRecords()) continue
      if (collector.isComplete) this.#start(collector.take())
      else if (collector.deadlineMs === undefined && !reader.isEnding()) await this.#transactions?.commitIdle()
    }
  }

  /** The handlers of lost partitions finish first. Otherwise a record could be handled twice at once. */
  #hasLostRecords(): boolean {
    for (const { pending } of this.#running) if (pending.some(({ partition }) => partition.isLost)) return true
    return false
  }

  #start(slices: Slices): void {
    const { reader } = this.#options
    const batch = new RunningBatch(slices, this.#context)
    const end = () => {
      this.#running.delete(batch)
      for (const { partition } of slices) partition.setHold('busy', false)
      this.#onBatchEnded()
      if (this.#failure === undefined) reader.onHandlerEnded()
      else reader.wake()
    }
    for (const { partition } of slices) partition.setHold('busy', true)
    this.#running.add(batch)
    void reader.awaitHandler(batch.run(), end, (error) => {
      this.#fail(error)
      batch.giveBack(() => true)
      end()
    })
  }

  #batchEnded(): Promise<void> {
    return new Promise((resolve) => {
      this.#onBatchEnded = resolve
    })
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#options.reader.wake()
  }
}
