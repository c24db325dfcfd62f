import { setTimeout } from 'node:timers/promises'
import { type Client, type ConsumedRecord, isRetriableError, type TopicPartition } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { consumerLag } from '@ottla/protocol'
import { Outage } from '../connection/outage.ts'
import { countText } from '../output/amounts.ts'
import { Progress } from '../output/progress.ts'
import { canShowStatus } from '../output/status-line.ts'
import { readPartition } from './read-partition.ts'
import { fractionRead, type PlannedRead, planReads, type RangeOptions } from './read-plan.ts'

/** How long to retry a failing read. A reader without an end offset retries connection errors forever. */
const REJECTED_MS_MAX = 30_000
/**
 * The sum of the fetch wait times of all partitions; each partition gets an equal share. It bounds how long fetches on
 * idle partitions can delay a new record in another partition.
 */
const WAIT_MS_MAX = 500
/** Limits how many partitions are read at once, since each holds one fetch response in memory. */
const BOUNDED_READS_MAX = 16
const REFRESH_MS = 2_000

export interface ReaderOptions {
  readonly isolation: RangeOptions['isolation']
  readonly isBounded: boolean
  readonly includeControl?: boolean
  readonly includeOrigin?: boolean
  readonly stop: AbortSignal
  /**
   * Lists the current partitions. A reader without an end offset reads newly discovered partitions from their
   * beginning.
   */
  readonly discover?: () => Promise<TopicPartition[]>
}

/**
 * Receives the records of one fetch response. Calls for the same partition never overlap; calls for different
 * partitions may.
 */
export type OnRecords = (records: ConsumedRecord[], read: PlannedRead) => Promise<void>

/** Reads the partitions of a read plan concurrently, each in order, and tracks progress. */
export class PlannedReader {
  readonly progress = new Progress()
  readonly #client: Client
  readonly #plan: PlannedRead[]
  readonly #options: ReaderOptions
  readonly #ended = new AbortController()
  readonly #signal: AbortSignal
  readonly #outage: Outage
  readonly #tasks = new Set<Promise<void>>()
  #failure: { readonly error: unknown } | undefined

  constructor(client: Client, plan: readonly PlannedRead[], options: ReaderOptions) {
    this.#client = client
    this.#plan = [...plan]
    this.#options = options
    this.#signal = AbortSignal.any([options.stop, this.#ended.signal])
    const limitMs = (error: unknown) =>
      error instanceof ConnectionError && !options.isBounded ? Number.POSITIVE_INFINITY : REJECTED_MS_MAX
    this.#outage = new Outage({ limitMs, stop: this.#signal })
  }

  /** Resolves when all partitions are finished or reading was stopped, and no `onRecords` call is still running. */
  async run(onRecords: OnRecords): Promise<void> {
    if (this.#options.isBounded) {
      const queue = this.#plan.values()
      const work = async () => {
        for (const read of queue) await this.#read(read, onRecords)
      }
      for (let count = 0; count < BOUNDED_READS_MAX; count += 1) this.#start(work())
    } else {
      for (const read of this.#plan) this.#start(this.#read(read, onRecords))
      this.#start(this.#keepFresh(onRecords))
    }
    while (this.#tasks.size > 0) await Promise.all(this.#tasks)
    if (this.#failure !== undefined) throw this.#failure.error
  }

  /** Stops reading. `onRecords` is not called again. */
  end(): void {
    this.#ended.abort()
  }

  /** Whether the reader has no end offset, and has read all records that the partitions are known to have. */
  get isWaiting(): boolean {
    return !this.#options.isBounded && this.#plan.every(({ next, latest }) => consumerLag(next, latest) === 0)
  }

  /** Returns the status line: a progress bar for a bounded read, otherwise the lag. */
  status(): string {
    if (this.#options.isBounded) return this.progress.text(fractionRead(this.#plan))
    const lag = this.#plan.reduce((sum, { next, latest }) => sum + consumerLag(next, latest), 0)
    return `${this.progress.text()}  lag ${countText(lag)}`
  }

  #start(work: Promise<void>): void {
    const task = work
      .catch((error: unknown) => {
        if (!this.#signal.aborted || !isRetriableError(error)) this.#failure ??= { error }
        this.end()
      })
      .finally(() => this.#tasks.delete(task))
    this.#tasks.add(task)
  }

  async #read(read: PlannedRead, onRecords: OnRecords): Promise<void> {
    const { topic, partition, next: from, until } = read
    const batches = readPartition(this.#client, {
      topic,
      partition,
      from,
      ...(until !== undefined && { until }),
      isolation: this.#options.isolation,
      // Read transaction markers too, so that the read position moves past them. Otherwise the lag would never reach 0.
      includeControl: true,
      includeOrigin: this.#options.includeOrigin === true,
      signal: this.#signal,
      outage: this.#outage,
      maxWaitMs: Math.ceil(WAIT_MS_MAX / this.#plan.length),
    })
    for await (const batch of batches) {
      if (this.#signal.aborted) return
      const records = this.#options.includeControl ? batch : batch.filter(({ isControl }) => !isControl)
      countRecords(this.progress, records)
      if (records.length > 0) await onRecords(records, read)
      read.next = batch.at(-1)!.offset + 1
    }
  }

  async #keepFresh(onRecords: OnRecords): Promise<void> {
    const { discover, isolation } = this.#options
    while (await setTimeout(REFRESH_MS, true, { signal: this.#signal }).catch(() => false)) {
      try {
        const known = new Set(this.#plan.map(({ topic, partition }) => `${topic}-${partition}`))
        const added = (await discover?.())?.filter(({ topic, partition }) => !known.has(`${topic}-${partition}`)) ?? []
        for (const read of await planReads(this.#client, added, { from: 'earliest' }, isolation)) {
          this.#plan.push(read)
          this.#start(this.#read(read, onRecords))
        }
        if (!canShowStatus()) continue
        const ends = await this.#client.admin.partitions.offsetsAt(this.#plan, 'latest', isolation)
        for (const [index, latest] of ends.entries()) this.#plan[index]!.latest = latest
      } catch (error) {
        // The partition readers already report outages, and the next refresh retries.
        if (!isRetriableError(error)) throw error
      }
    }
  }
}

/** Adds the records and the size of their keys and values to the progress counters. */
export function countRecords(progress: Progress, records: readonly ConsumedRecord[]): void {
  progress.records += records.length
  for (const { key, value } of records) progress.bytes += (key?.length ?? 0) + (value?.length ?? 0)
}
