import { assert, type Clock, type Logger, paced } from '@ottla/platform'
import { type ErrorName, joinBytes, KafkaError } from '@ottla/protocol'
import {
  BATCH_HEADER_BYTES,
  BatchCursor,
  type BatchView,
  controlRecordType,
  endTransactionBatch,
  type RecordIterator,
} from '@ottla/protocol/record'
import type { CoordinatorLog } from './coordinator-log.ts'
import { type RuntimeMeter, silentRuntimeMeter } from './meters.ts'
import { PendingBatch, sizeBoundOf } from './pending-batch.ts'
import type { Operation, Outcome, Shard, TransactionalProducer, TransactionGuard } from './shard.ts'
import { ShardTimers } from './shard-timers.ts'
import { TransactionalProducers, type TransactionEnd } from './transactional-producers.ts'

export interface PartitionRuntimeOptions<State extends Shard> {
  /** The name of the coordinator partition, for log messages. */
  readonly name: string
  readonly clock: Clock
  readonly logger: Logger
  readonly log: CoordinatorLog
  readonly decode: (batch: BatchView) => RecordIterator | Promise<RecordIterator>
  readonly makeShard: (timers: ShardTimers<State>) => State
  readonly meter?: RuntimeMeter
}

interface Waiter {
  readonly settle: () => void
  readonly fail: (error: KafkaError) => void
}

/** The batches of one append, and the operations that wait for it. */
interface Write {
  readonly batches: Uint8Array[]
  open: PendingBatch | undefined
  /** The offset that the first record must get. */
  readonly baseOffset: number
  readonly waiters: Waiter[]
}

/** The state of a coordinator partition. `failed` means that loading failed and will be retried. */
export type RuntimeStatus = 'loading' | 'active' | 'failed' | 'closed'

/** The backoff before a failed load is retried. */
const RELOAD_MS = 1_000
/**
 * The least time between two reloads after failed writes. A loaded shard may write at once, for example to complete a
 * transaction, and a partition with too few in-sync replicas rejects that write without any delay.
 */
const RELOAD_INTERVAL_MS_MIN = 250
const RECORDS_PER_STEP = 1_000

/**
 * Runs one partition of a coordinator: it loads the shard, runs operations on it and writes their records to the log.
 *
 * An operation runs synchronously, and its records are replayed into the shard immediately, so that the next operation
 * sees them. They are appended together with the records of the same event loop turn, or with those that arrive while a
 * write is in flight. The response is sent once all records that it may depend on are committed, so read-only
 * operations wait too.
 *
 * If a write fails, the shard contains uncommitted state. It is discarded and reloaded from the log, as after a leader
 * change. This is rare enough that no rollback is needed.
 */
export class PartitionRuntime<State extends Shard> {
  readonly #options: PartitionRuntimeOptions<State>
  readonly #meter: RuntimeMeter
  #status: RuntimeStatus = 'loading'
  #shard: State | undefined
  #timers: ShardTimers<State> | undefined
  #producers = new TransactionalProducers()
  /** The offset of the next record. This runtime is the partition's only writer. */
  #nextOffset = 0
  #gathering: Write | undefined
  #writing: Write | undefined
  /** The most recent append. A load waits for it, because its records may still reach the log. */
  #appending: Promise<unknown> = Promise.resolve()
  /** Incremented on each load, failed write and close, so that callbacks of an earlier incarnation of the shard are ignored. */
  #incarnation = 0
  /** The earliest time of the next reload after a failed write, on the monotonic clock. */
  #nextReloadMs = Number.NEGATIVE_INFINITY
  readonly #afterLoad: (() => void)[] = []

  constructor(options: PartitionRuntimeOptions<State>) {
    this.#options = options
    this.#meter = options.meter ?? silentRuntimeMeter
  }

  get isActive(): boolean {
    return this.#status === 'active'
  }

  get status(): RuntimeStatus {
    return this.#status
  }

  /**
   * Loads the shard from the log. Resolves with the number of records read, or with `undefined` if loading failed or
   * was superseded.
   */
  async load(): Promise<number | undefined> {
    const { clock, logger, name, makeShard } = this.#options
    this.#incarnation += 1
    const incarnation = this.#incarnation
    this.#status = 'loading'
    const startedMs = clock.monotonicMs()
    const timers = new ShardTimers<State>(clock, logger, (operation) => this.run(operation))
    const shard = makeShard(timers)
    try {
      await this.#appending
      const { endOffset, records } = await this.#replayLog(shard, incarnation)
      const producers = new TransactionalProducers(await this.#options.log.producers())
      if (incarnation !== this.#incarnation) {
        timers.close()
        return undefined
      }
      this.#nextOffset = endOffset
      this.#producers = producers
      this.#shard = shard
      this.#timers = timers
      this.#status = 'active'
      // A long log must not keep the broker loading all the time, so the pause is at least as long as the reload.
      const loadedMs = clock.monotonicMs()
      if (incarnation > 1) this.#nextReloadMs = Math.max(this.#nextReloadMs, loadedMs + (loadedMs - startedMs))
      shard.loaded()
      for (const run of this.#afterLoad.splice(0)) run()
      const durationMs = Math.round(clock.monotonicMs() - startedMs)
      this.#meter.loadTimeMs.record(durationMs)
      // Many partitions load for the first time together, so the caller logs one line for all of them.
      logger[incarnation === 1 ? 'debug' : 'info'](
        { coordinator: name, endOffset, records, durationMs },
        'coordinator loaded',
      )
      return records
    } catch (error) {
      timers.close()
      if (incarnation !== this.#incarnation) return undefined
      this.#status = 'failed'
      // A retriable error often means that another broker now leads the partition, which this broker will soon learn.
      const level = error instanceof KafkaError && error.retriable ? 'warn' : 'error'
      logger[level]({ coordinator: name, error }, 'coordinator failed to load; retrying')
      this.#loadAfter(RELOAD_MS)
      return undefined
    }
  }

  #loadAfter(delayMs: number): void {
    const incarnation = this.#incarnation
    this.#options.clock.setTimer(delayMs, () => {
      if (incarnation === this.#incarnation) void this.load()
    })
  }

  /** Unloads the shard because another broker now leads the partition, or this broker is shutting down. */
  close(): void {
    this.#incarnation += 1
    this.#status = 'closed'
    this.#dropShard('NOT_COORDINATOR')
    for (const run of this.#afterLoad.splice(0)) run()
  }

  /** Like `run`, but waits while the shard loads. The operation then runs before any request sees the shard. */
  runWhenLoaded<Response>(operation: Operation<State, Response>): Promise<Response> {
    if (this.isActive || this.#status === 'closed') return this.run(operation)
    return new Promise((resolve) => this.#afterLoad.push(() => resolve(this.run(operation))))
  }

  /**
   * Runs an operation, and resolves with its response once its records and all earlier ones are committed. Rejects with
   * a `KafkaError`: the operation's own, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, or the error of the write.
   */
  run<Response>(operation: Operation<State, Response>): Promise<Response> {
    return new Promise((resolve, reject) => {
      const outcome = this.#decide(operation)
      this.#write(outcome)
      const { response, committed } = outcome
      this.#whenCommitted({
        settle: () => {
          try {
            committed?.()
            resolve(response)
          } catch (error) {
            // Log the callback's error instead of throwing it: the records are already committed, and other operations
            // are waiting for the same write.
            this.#options.logger.error({ coordinator: this.#options.name, error }, 'post-commit callback failed')
            reject(new KafkaError('UNKNOWN_SERVER_ERROR', undefined, { cause: error }))
          }
        },
        fail: reject,
      })
    })
  }

  /**
   * Returns a verification guard. Call this before verifying a transaction with the transaction coordinator. An
   * operation whose outcome carries the guard is rejected with TRANSACTION_ABORTABLE if the transaction has ended in
   * this partition in the meantime.
   */
  beginVerification(options?: Pick<TransactionGuard, 'raisesEpoch'>): TransactionGuard {
    return this.#producers.beginVerification(options)
  }

  /**
   * Calls `look` synchronously with the current shard, including its uncommitted changes. Returns `undefined` if no
   * shard is loaded.
   */
  peek<Result>(look: (shard: State) => Result): Result | undefined {
    return this.#shard === undefined ? undefined : look(this.#shard)
  }

  /**
   * Writes a transaction marker. When this resolves, the producer's pending records are committed or discarded. Rejects
   * with INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED for a stale marker, or with the same errors as `run`.
   */
  endTransaction(end: TransactionEnd): Promise<void> {
    return new Promise((resolve, reject) => {
      const shard = this.#activeShard()
      const rejection = this.#producers.validateMarker(end)
      if (rejection !== undefined) throw new KafkaError(rejection)
      const { producerId, producerEpoch, coordinatorEpoch, result } = end
      const write = this.#gather()
      this.#seal(write)
      const marker = endTransactionBatch({
        result,
        producerId,
        producerEpoch,
        coordinatorEpoch,
        baseOffset: 0,
        partitionLeaderEpoch: 0,
        timestampMs: this.#options.clock.now(),
      })
      shard.replayTransactionEnd({ producerId, producerEpoch }, result)
      this.#producers.noteEnd(end)
      this.#nextOffset += 1
      write.batches.push(marker)
      this.#whenCommitted({ settle: resolve, fail: reject })
    })
  }

  // ---- running operations ----

  #activeShard(): State {
    if (this.#status === 'loading' || this.#status === 'failed') throw new KafkaError('COORDINATOR_LOAD_IN_PROGRESS')
    if (this.#shard === undefined) throw new KafkaError('NOT_COORDINATOR')
    return this.#shard
  }

  #decide<Response>(operation: Operation<State, Response>): Outcome<Response> {
    const outcome = operation(this.#activeShard())
    const { records, isDivisible, insteadIfTooLarge, transaction, guard } = outcome
    if (records.length === 0) return outcome
    const rejection = transaction && this.#producers.validateRecords(transaction, guard)
    if (rejection !== undefined) throw new KafkaError(rejection)
    const roomBytes = this.#options.log.batchBytesMax() - BATCH_HEADER_BYTES
    if (sizeBoundOf(records) <= roomBytes) return outcome
    const parts = isDivisible === true ? records.map((record) => [record]) : [records]
    for (const part of parts) {
      const sizeBytes = sizeBoundOf(part)
      if (sizeBytes <= roomBytes) continue
      if (insteadIfTooLarge !== undefined) return this.#decide(insteadIfTooLarge)
      throw new KafkaError(
        'RECORD_LIST_TOO_LARGE',
        `${sizeBytes} bytes of records do not fit into one batch of ${this.#options.name}`,
      )
    }
    return outcome
  }

  // ---- writing ----

  #write({ records, isDivisible, transaction }: Outcome<unknown>): void {
    if (records.length === 0) return
    const shard = this.#activeShard()
    const write = this.#gather()
    if (transaction !== undefined) this.#producers.noteRecords(transaction)
    const nowMs = this.#options.clock.now()
    const roomBytes = this.#options.log.batchBytesMax()
    let batch = this.#batchFor(write, transaction, isDivisible === true ? 0 : sizeBoundOf(records), roomBytes)
    try {
      for (const record of records) {
        if (isDivisible === true) batch = this.#batchFor(write, transaction, sizeBoundOf([record]), roomBytes)
        shard.replay({
          key: record.key,
          value: record.value,
          decoded: record.decoded,
          offset: this.#nextOffset,
          timestampMs: nowMs,
          transaction,
        })
        batch.add(record, nowMs)
        this.#nextOffset += 1
      }
    } catch (error) {
      // A record that cannot be replayed must not reach the log, where it would make every load fail.
      this.#discardAndReload('UNKNOWN_SERVER_ERROR', error)
      throw new KafkaError('UNKNOWN_SERVER_ERROR', undefined, { cause: error })
    }
  }

  #batchFor(
    write: Write,
    transaction: TransactionalProducer | undefined,
    sizeBytes: number,
    sizeMax: number,
  ): PendingBatch {
    const { open } = write
    if (open?.takes(transaction) && open.sizeBytes + sizeBytes <= sizeMax) return open
    this.#seal(write)
    write.open = new PendingBatch(transaction)
    return write.open
  }

  #seal(write: Write): void {
    if (write.open === undefined) return
    const bytes = write.open.build()
    write.open = undefined
    write.batches.push(bytes)
  }

  /** Returns the write that is still accepting records, and starts one if needed. */
  #gather(): Write {
    if (this.#gathering === undefined) {
      this.#gathering = { batches: [], open: undefined, baseOffset: this.#nextOffset, waiters: [] }
      const incarnation = this.#incarnation
      if (this.#writing === undefined) {
        this.#options.clock.afterTurn(() => {
          if (incarnation === this.#incarnation) this.#startWriting()
        })
      }
    }
    return this.#gathering
  }

  #startWriting(): void {
    const write = this.#gathering
    if (write === undefined || this.#writing !== undefined) return
    this.#seal(write)
    this.#gathering = undefined
    this.#writing = write
    const incarnation = this.#incarnation
    const appending = this.#append(write)
    this.#appending = appending.catch(() => undefined)
    appending.then(
      (errorName) => {
        if (incarnation !== this.#incarnation) return
        assert(this.#writing === write, 'a coordinator partition has one write in flight')
        this.#writing = undefined
        if (errorName !== 'NONE') {
          for (const waiter of write.waiters) waiter.fail(new KafkaError(toClientError(errorName)))
          this.#discardAndReload(toClientError(errorName), new KafkaError(errorName))
          return
        }
        this.#startWriting()
        for (const waiter of write.waiters) waiter.settle()
      },
      (error: unknown) => {
        if (incarnation === this.#incarnation) this.#discardAndReload('UNKNOWN_SERVER_ERROR', error)
      },
    )
  }

  async #append({ batches, baseOffset }: Write): Promise<ErrorName> {
    const { clock, log } = this.#options
    const startedMs = clock.monotonicMs()
    const outcome = await log.append(joinBytes(batches))
    this.#meter.flushTimeMs.record(clock.monotonicMs() - startedMs)
    if (outcome.errorName === 'NONE' && outcome.baseOffset !== baseOffset) {
      // Another writer has appended to the partition, so the shard is missing records.
      this.#options.logger.error(
        { coordinator: this.#options.name, expected: baseOffset, found: outcome.baseOffset },
        'unexpected offset: another writer appended to this partition',
      )
      return 'UNKNOWN_SERVER_ERROR'
    }
    return outcome.errorName
  }

  #whenCommitted(waiter: Waiter): void {
    const write = this.#gathering ?? this.#writing
    if (write === undefined) waiter.settle()
    else write.waiters.push(waiter)
  }

  /** Discards the shard, which contains changes that were never committed, and reloads it from the log. */
  #discardAndReload(answer: ErrorName, error: unknown): void {
    const { clock, logger, name } = this.#options
    logger.warn({ coordinator: name, error }, 'coordinator failed to write and reloads its log')
    this.#status = 'loading'
    this.#incarnation += 1
    this.#dropShard(answer)
    const nowMs = clock.monotonicMs()
    const reloadMs = Math.max(nowMs, this.#nextReloadMs)
    this.#nextReloadMs = reloadMs + RELOAD_INTERVAL_MS_MIN
    if (reloadMs > nowMs) this.#loadAfter(reloadMs - nowMs)
    else void this.load()
  }

  #dropShard(answer: ErrorName): void {
    const waiters = [...(this.#writing?.waiters ?? []), ...(this.#gathering?.waiters ?? [])]
    this.#writing = undefined
    this.#gathering = undefined
    this.#timers?.close()
    this.#timers = undefined
    const shard = this.#shard
    this.#shard = undefined
    shard?.unloaded()
    for (const waiter of waiters) waiter.fail(new KafkaError(answer))
  }

  // ---- loading ----

  async #replayLog(shard: State, incarnation: number): Promise<{ endOffset: number; records: number }> {
    const { log, clock, decode } = this.#options
    let offset = await log.startOffset()
    let records = 0
    while (incarnation === this.#incarnation) {
      const chunks = await log.read(offset)
      if (chunks.length === 0) break
      for (const chunk of chunks) {
        const cursor = new BatchCursor(chunk)
        while (cursor.moveNext()) {
          const { view } = cursor
          if (view.lastOffset < offset) continue
          if (view.recordCount > 0) {
            const decoded = await decode(view)
            for (let count = RECORDS_PER_STEP; count === RECORDS_PER_STEP; records += count) {
              count = await paced(clock, () => this.#replayRecords(shard, view, decoded))
            }
          }
          offset = view.lastOffset + 1
        }
      }
    }
    // Compaction may have removed the last records, but their offsets are not reused.
    return { endOffset: Math.max(offset, await log.nextOffset()), records }
  }

  /** Replays the next records of a batch, and returns their number. */
  #replayRecords(shard: State, batch: BatchView, record: RecordIterator): number {
    const { producerId, producerEpoch, isTransactional, isControl } = batch
    let count = 0
    const transaction = isTransactional ? { producerId, producerEpoch } : undefined
    while (count < RECORDS_PER_STEP && record.moveNext()) {
      count += 1
      if (isControl) {
        const result = controlRecordType(record.key)
        if (result === 'COMMIT' || result === 'ABORT') shard.replayTransactionEnd({ producerId, producerEpoch }, result)
        continue
      }
      if (record.key === null) continue
      const { key, value, offset } = record
      try {
        shard.replay({ key, value, offset, timestampMs: record.timestamp, transaction })
      } catch (cause) {
        throw new Error(`the record at offset ${offset} cannot be read`, { cause })
      }
    }
    return count
  }
}

/** Maps the error of a failed append to the error that clients of a coordinator expect. */
function toClientError(errorName: ErrorName): ErrorName {
  switch (errorName) {
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND':
    case 'REQUEST_TIMED_OUT':
      return 'COORDINATOR_NOT_AVAILABLE'
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'KAFKA_STORAGE_ERROR':
      return 'NOT_COORDINATOR'
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
    case 'INVALID_FETCH_SIZE':
      return 'UNKNOWN_SERVER_ERROR'
    default:
      return errorName
  }
}
