import type { OffsetRange, OffsetRun, OffsetRuns } from '@ottla/coordinator'
import { KafkaError } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import { looksAhead, type ShareGroupConfig } from '../coordinator/share-group-config.ts'
import type { Partition } from '../replica/partition.ts'
import type { FetchResult } from '../replica/replicas.ts'
import { Backlog } from './backlog.ts'
import type { Acquired, AcquireOptions, Deliveries, Span } from './deliveries.ts'
import { type LogSpan, type PartitionReader, RemoteReadPending } from './partition-reader.ts'
import { Prefetcher } from './prefetcher.ts'
import { RecordRules } from './record-rules.ts'
import type { ShareContext } from './share-context.ts'
import { batchesOf, thinBatch } from './thin-batch.ts'

export interface DispenseOptions extends AcquireOptions {
  readonly maxBytes: number
  /** Whether the member or its connection has gone since the request arrived. */
  readonly isAbandoned: () => boolean
}

/** The records that one fetch acquires from one partition. */
export class Portion {
  /**
   * The acquired ranges of consecutive offsets, in ascending order. The `value` of each range is the delivery count of
   * its records.
   */
  readonly runs: OffsetRun[] = []
  /** The batches, which may also contain records that were not acquired. */
  readonly records: Uint8Array[] = []
  /** The read results that own the memory of `records`, until they are released. */
  readonly results: FetchResult[] = []
  count = 0
  sizeBytes = 0
  /** Whether the records have failed repeatedly, and so must be delivered without others. */
  isSuspect = false
}

export interface DispenserOptions {
  readonly context: ShareContext
  readonly partition: Partition
  readonly reader: PartitionReader
  readonly deliveries: Deliveries
  readonly config: () => ShareGroupConfig
  readonly onDue: () => void
  /** Called when the log has lost offsets that the group had not finished. */
  readonly onDeleted: (count: number) => void
}

/** The most log reads per fetch. Scattered records need one read each. */
const READS_MAX = 64
/** Returned instead of the next offset when the fetch can take no more records from this partition. */
const FULL = Number.POSITIVE_INFINITY
const SORT_BYTES = 1024 * 1024
/** How many records are read to find the oldest one. The first may be transaction markers. */
const AGE_RECORDS = 16

/** Finds the next records of one share partition in the log, and locks them for a member. Calls must not overlap. */
export class Dispenser {
  readonly #options: DispenserOptions
  #backlog: Backlog | undefined
  #isClosed = false

  constructor(options: DispenserOptions) {
    this.#options = options
  }

  get waitingCount(): number {
    return this.#backlog?.waitingCount ?? 0
  }

  /** Whether `dispense` could make progress. */
  get hasWork(): boolean {
    const { deliveries, partition, config } = this.#options
    if (partition.log.servedStartOffset > deliveries.startOffset) return true
    const backlog = this.#backlog
    if (backlog === undefined) return looksAhead(config()) || this.#canTakeFrom(deliveries.available)
    return !backlog.rules.follows(config()) || this.#canSort(backlog) || this.#canTakeFrom(backlog.firstQueue)
  }

  /**
   * Acquires records. The result may be empty even if `hasWork` was true. Rejects with a `KafkaError` if the log cannot
   * be read.
   */
  async dispense(limits: DispenseOptions): Promise<Portion> {
    const { deliveries } = this.#options
    const portion = new Portion()
    this.#skipDeleted()
    const backlog = this.#backlogAsConfigured()
    if (backlog !== undefined && this.#canSort(backlog)) {
      const isCutOff = await this.#sort(backlog).catch((error: unknown) => {
        if (error instanceof RemoteReadPending) return true
        throw error
      })
      if (isCutOff && backlog.mayBeOvertaken && this.#canSort(backlog)) return portion
    }
    const source = backlog === undefined ? deliveries.available : backlog.firstQueue
    try {
      if (source !== undefined) await this.#fill(portion, source, limits)
    } catch (error) {
      if (error instanceof RemoteReadPending) return portion
      // Deliver the records that are already locked. The next fetch will hit the error again.
      if (portion.count === 0 || !(error instanceof KafkaError)) throw error
    }
    return portion
  }

  /** Sorts the next records, so that `findOldestDueMs` knows of them while no member fetches. */
  async lookAhead(): Promise<void> {
    this.#skipDeleted()
    const backlog = this.#backlogAsConfigured()
    if (backlog !== undefined && this.#canSort(backlog)) await this.#sort(backlog)
  }

  /** Returns when the oldest available record became due, or infinity if none is. It may overlap other calls. */
  async findOldestDueMs(): Promise<number> {
    if (this.#backlog !== undefined) return this.#backlog.findOldestDueMs()
    const { reader, deliveries } = this.#options
    const { lowest } = deliveries.available
    if (!reader.has(lowest)) return Number.POSITIVE_INFINITY
    const read = await reader.read(lowest, AGE_RECORDS, SORT_BYTES)
    const oldest = read.spans.find(({ isVoid, last }) => !isVoid && deliveries.available.from(0)!.first <= last)
    const timestampMs = oldest === undefined ? -1 : new BatchView(oldest.bytes!).maxTimestamp
    reader.release(read)
    return timestampMs < 0 ? Number.POSITIVE_INFINITY : timestampMs
  }

  close(): void {
    this.#isClosed = true
    this.#backlog?.close()
  }

  #skipDeleted(): void {
    const { deliveries, partition, onDeleted } = this.#options
    const count = deliveries.skipTo(partition.log.servedStartOffset)
    if (count > 0) onDeleted(count)
  }

  #canTakeFrom(source: OffsetRuns | undefined, offset = source?.lowest): boolean {
    return offset !== undefined && this.#options.reader.has(offset) && this.#options.deliveries.mayAcquire
  }

  async #fill(portion: Portion, source: OffsetRuns, limits: DispenseOptions): Promise<void> {
    let next = 0
    for (let readCount = 0; readCount < READS_MAX && portion.sizeBytes < limits.maxBytes; readCount += 1) {
      const run = source.from(next)
      const offset = Math.max(next, run?.first ?? 0)
      if (run === undefined || !this.#canTakeFrom(source, offset)) return
      const behind = this.#addPrefetched(portion, source, offset, limits)
      next = behind ?? (await this.#addRead(portion, source, { first: offset, last: run.last }, limits))
      if (next === FULL) return
    }
  }

  /** Reads and acquires records from the log. Returns the offset at which to continue. */
  async #addRead(
    portion: Portion,
    source: OffsetRuns,
    { first, last }: OffsetRange,
    limits: DispenseOptions,
  ): Promise<number> {
    const { reader } = this.#options
    const leftBytes = limits.maxBytes - portion.sizeBytes
    const read = await reader.read(first, Math.min(limits.maxRecords - portion.count, last - first + 1), leftBytes)
    // Only the first batch that a fetch gets from this partition may exceed the size limit.
    const fits = portion.count === 0 || (read.spans.at(-1)?.bytes?.length ?? 0) <= leftBytes
    if (this.#isClosed || limits.isAbandoned() || read.spans.length === 0 || !fits) {
      reader.release(read)
      return FULL
    }
    const { runs, isFull } = this.#acquire(portion, source, read.spans, limits)
    if (add(portion, runs, read.spans)) portion.results.push(read.result)
    else reader.release(read)
    return isFull ? FULL : read.spans.at(-1)!.last + 1
  }

  /**
   * Acquires prefetched records and returns the offset at which to continue, or `undefined` if the record at `offset`
   * was not prefetched.
   */
  #addPrefetched(portion: Portion, source: OffsetRuns, offset: number, limits: DispenseOptions): number | undefined {
    const prefetcher = this.#backlog?.prefetcher
    if (prefetcher === undefined || this.#isClosed || limits.isAbandoned()) return undefined
    const found = prefetcher.leading(
      source,
      offset,
      limits.maxRecords - portion.count,
      limits.maxBytes - portion.sizeBytes,
    )
    if (found.length === 0) return undefined
    const spans = found.map((record) => ({ first: record.offset, last: record.offset, isVoid: false }))
    const { runs, count, isFull } = this.#acquire(portion, source, spans, limits)
    if (count === 0) return FULL
    const taken = found.slice(0, count)
    const { bytes, lastOffset } = batchesOf(taken)
    prefetcher.forget(taken)
    for (const run of runs) portion.runs.push(run)
    portion.records.push(bytes)
    portion.sizeBytes += bytes.length
    // The remaining records of the last batch wait for the next fetch, because a response must not contain the same
    // batch twice.
    return isFull ? FULL : lastOffset + 1
  }

  #acquire(portion: Portion, source: OffsetRuns, spans: readonly Span[], limits: DispenseOptions): Acquired {
    const left = { maxRecords: limits.maxRecords - portion.count, takenCount: limits.takenCount + portion.count }
    const acquired = this.#options.deliveries.acquire(source, spans, { ...limits, ...left })
    this.#backlog?.onTaken([...acquired.runs, ...spans.filter(({ isVoid }) => isVoid)])
    portion.isSuspect = acquired.isSuspect
    portion.count += acquired.count
    return acquired
  }

  // ---- delays and priorities ----

  #backlogAsConfigured(): Backlog | undefined {
    const { context, deliveries, config, onDue } = this.#options
    if (this.#backlog?.rules.follows(config()) === false) {
      this.#backlog.dissolve()
      this.#backlog = undefined
    }
    if (this.#backlog === undefined && looksAhead(config())) {
      const { budget, parts } = context
      const rules = new RecordRules(config())
      this.#backlog = new Backlog({
        clock: parts.clock,
        deliveries,
        rules,
        budget,
        prefetcher: this.#prefetcher(),
        onDue,
      })
    }
    this.#backlog?.trim()
    return this.#backlog
  }

  #prefetcher(): Prefetcher {
    const { context, reader, partition } = this.#options
    const onError = (error: unknown) => {
      const fields = { topic: partition.topic, partition: partition.partition, error }
      if (!this.#isClosed) context.logger.warn(fields, 'delayed records cannot be read ahead; they may come late')
    }
    const { clock, decode } = context.parts
    const logStartOffset = () => partition.log.servedStartOffset
    return new Prefetcher({ clock, decode, reader, logStartOffset, pool: context.pages, onError })
  }

  #canSort(backlog: Backlog): boolean {
    const { lowest } = this.#options.deliveries.available
    return this.#options.reader.has(lowest) && backlog.hasRoomFor(lowest)
  }

  /**
   * Reads from the log once, and sorts the records into the backlog by priority and due time. Returns whether the log
   * has more records after them.
   */
  async #sort(backlog: Backlog): Promise<boolean> {
    const { reader, deliveries, context, partition } = this.#options
    const { first, last } = deliveries.available.from(0)!
    const read = await reader.read(first, last - first + 1, SORT_BYTES)
    for (const span of read.spans) {
      if (this.#isClosed) break
      if (span.isVoid) {
        deliveries.discard(deliveries.available, span)
        continue
      }
      try {
        const decoding = context.parts.decode(new BatchView(span.bytes!))
        const records = decoding instanceof Promise ? await decoding : decoding
        if (!this.#isClosed) backlog.sort(span, records)
      } catch (error) {
        const fields = { topic: partition.topic, partition: partition.partition, offset: span.first, error }
        context.logger.warn(fields, 'a batch cannot be decoded; it is delivered without delay or priority')
        if (!this.#isClosed) backlog.passOn(span)
      }
    }
    const isCutOff = (read.spans.at(-1)?.last ?? first) + 1 < read.result.endOffset
    reader.release(read)
    return isCutOff
  }
}

/**
 * Adds acquired offset ranges and their batches to the partition's result in a share fetch. Returns true if the result
 * now references the bytes of the batches in `spans`.
 */
function add(portion: Portion, runs: readonly OffsetRun[], spans: readonly LogSpan[]): boolean {
  let isLent = false
  let index = 0
  for (const span of spans) {
    const indexBefore = index
    for (; index < runs.length && runs[index]!.first <= span.last; index += 1) portion.runs.push(runs[index]!)
    if (index === indexBefore) continue
    const bytes = thinBatch(span.bytes!, runs.slice(indexBefore, index))
    isLent ||= bytes === span.bytes
    portion.sizeBytes += bytes.length
    const before = portion.records.at(-1)
    if (before?.buffer === bytes.buffer && before.byteOffset + before.length === bytes.byteOffset) {
      portion.records.pop()
      portion.records.push(new Uint8Array(before.buffer, before.byteOffset, before.length + bytes.length))
    } else {
      portion.records.push(bytes)
    }
  }
  return isLent
}
