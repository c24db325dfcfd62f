import { bufferOf, type Clock, type LogFields, type Logger, pushAll, type Timer } from '@ottla/platform'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import type { OwnCaller } from './callbacks/own-caller.ts'
import type { Progress } from './fetch/progress.ts'
import type { MaybeTaken, Taken } from './fetch/record-source.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'
import { FailedRecords, type FailurePolicy, type SendRecord } from './records/failed-records.ts'
import { isPromise } from './records/record-decoder.ts'

/** The handler and options of `consumer.run`. */
export interface RunOptions<R, B> {
  /** The handler for single records. Set either this or `eachBatch`. */
  readonly eachRecord?: ((record: R) => unknown) | undefined
  /** The handler for the records of one partition from one fetch. Set either this or `eachRecord`. */
  readonly eachBatch?: ((batch: B) => unknown) | undefined
  /** The maximum number of concurrent handler calls. Defaults to 1. */
  readonly concurrency?: number | undefined
  /** The unit of ordering with `concurrency`: each `partition` (the default), or only records with the same `key`. */
  readonly by?: 'partition' | 'key' | undefined
  /**
   * Lets long-running handlers report progress. Returns the monotonic time since which a handler has made no progress,
   * or `undefined` if none is running; `max.poll.interval.ms` counts from that time. Defaults to the start of the
   * oldest running call.
   */
  readonly busySince?: (() => number | undefined) | undefined
  /** Set to `false` to skip the OpenTelemetry span for each call, if the handler creates its own. */
  readonly isTraced?: boolean | undefined
  /**
   * What happens to a record whose handler fails. Without it, `run` ends with the error. Its `deadLetterTopic` also takes the
   * records that cannot be deserialized, unless the consumer has the option `undecodable`.
   */
  readonly onFailure?: FailurePolicy | undefined
}

/** The consumer operations that `runHandlers` needs. */
export interface RunReader<R, B> {
  readonly clock: Clock
  readonly logger: Logger | undefined
  /** `max.poll.interval.ms`, if the consumer is a member of a group. */
  readonly handlingMsMax: number | undefined
  /** Joins the group if the consumer has not started yet. */
  start(): void
  /** Whether the consumer is closing or its signal has aborted. */
  isEnding(): boolean
  takeRecord(): MaybeTaken<R>
  takeBatch(): MaybeTaken<B>
  /** Waits until `take` returns an item. Resolves with `undefined` when the consumer ends. */
  next<Item>(take: () => MaybeTaken<Item>): Promise<Taken<Item> | undefined>
  finish(taken: Taken<unknown>): void
  /** Rewinds to an unprocessed item, so that it is delivered again. */
  giveBack(taken: Taken<unknown>): void
  /** Wakes a pending call of `next`, so that it calls `take` again, and a `close` that waits for handlers. */
  wake(): void
  /**
   * Gives the consumer the map of the records or batches that handlers are processing, with their start times, oldest
   * first. The caller keeps updating the map.
   */
  busy(active: ReadonlyMap<Taken<unknown>, number>): void
  readonly awaitHandler: OwnCaller['awaitHandler']
  check(sinceMs: number, describe: () => LogFields): void
  /** Yields to the event loop. */
  turn(): Promise<unknown>
  readonly send: SendRecord | undefined
  /** Adds retry topics to the subscription, and makes records carry their raw bytes. */
  addRetryTopics(topics: readonly string[]): void
  /** Sends undecodable records to this topic until the run ends. */
  deadLetterUndecodable(topic: string): void
}

const optionNames: readonly (keyof RunOptions<unknown, unknown>)[] = [
  'eachRecord',
  'eachBatch',
  'concurrency',
  'by',
  'busySince',
  'isTraced',
  'onFailure',
]

/**
 * Limits the records that wait for an earlier record with the same key. The limit is this number times `concurrency`.
 */
const WAITING_PER_CALL = 32
const TURN_MS = 10

/**
 * Calls the handler until the consumer ends. Rejects with the first handler error after the other calls have finished.
 */
export async function runHandlers<R, B>(options: RunOptions<R, B>, reader: RunReader<R, B>): Promise<void> {
  const { eachRecord, eachBatch, concurrency = 1, by = 'partition', onFailure } = options
  rejectUnknownOptions('run', options, optionNames)
  if (by !== 'partition' && by !== 'key') {
    throw new ClientError('invalid-argument', `by=${JSON.stringify(by)}: expected 'partition' or 'key'`)
  }
  if ((eachRecord === undefined) === (eachBatch === undefined)) {
    throw new ClientError('invalid-argument', 'run needs exactly one of eachRecord and eachBatch')
  }
  if (typeof (eachRecord ?? eachBatch) !== 'function') {
    throw new ClientError('invalid-argument', 'the handler of run is not a function')
  }
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw new ClientError('invalid-argument', `concurrency=${concurrency}: expected an integer of at least 1`)
  }
  if (eachBatch !== undefined) {
    if (by === 'key') throw new ClientError('invalid-argument', "by: 'key' is for eachRecord: a batch has many keys")
    if (onFailure !== undefined)
      throw new ClientError('invalid-argument', 'onFailure works only with eachRecord, not with eachBatch')
    await new Run(eachBatch, () => reader.takeBatch(), { concurrency, reader }).run()
    return
  }
  const orderingKeyOf = by === 'key' && concurrency > 1 ? orderingKeyOfRecord : undefined
  const failed = onFailure && new FailedRecords(onFailure, reader)
  if (failed !== undefined) reader.addRetryTopics(failed.retryTopics)
  if (onFailure?.deadLetterTopic !== undefined) reader.deadLetterUndecodable(onFailure.deadLetterTopic)
  await new Run(eachRecord!, () => reader.takeRecord(), { concurrency, orderingKeyOf, failed, reader }).run()
}

class Run<Item> {
  readonly #handler: (item: Item) => unknown
  readonly #take: () => MaybeTaken<Item>
  readonly #concurrency: number
  /**
   * Returns the ordering key of a record or batch. Those with equal keys are processed sequentially. Without this
   * function, each partition is processed sequentially.
   */
  readonly #orderingKeyOf: ((item: Item) => string | undefined) | undefined
  readonly #policy: FailedRecords | undefined
  // biome-ignore lint/suspicious/noExplicitAny: only members that do not depend on the record types are used
  readonly #reader: RunReader<any, any>
  readonly #queues = new Map<string, Taken<Item>[]>()
  /** With ordering keys, the highest offset that a handler has received in each partition. */
  readonly #highestStarted = new WeakMap<Progress, number>()
  /** The items in processing and their start times, oldest first. */
  readonly #active = new Map<Taken<Item>, number>()
  /** The timers of retry records that are not due yet. They move to `#due` when they fire. */
  readonly #postponed = new Map<Taken<Item>, Timer>()
  readonly #due: Taken<Item>[] = []
  #waitingCount = 0
  readonly #unhandled: Taken<Item>[] = []
  #failure: { readonly error: unknown } | undefined
  #wake: () => void = () => undefined

  constructor(
    handler: (item: Item) => unknown,
    take: () => MaybeTaken<Item>,
    options: {
      readonly concurrency: number
      readonly orderingKeyOf?: ((item: never) => string | undefined) | undefined
      readonly failed?: FailedRecords | undefined
      // biome-ignore lint/suspicious/noExplicitAny: see above
      readonly reader: RunReader<any, any>
    },
  ) {
    this.#handler = handler
    this.#take = take
    this.#concurrency = options.concurrency
    this.#orderingKeyOf = options.orderingKeyOf as ((item: Item) => string | undefined) | undefined
    this.#policy = options.failed
    this.#reader = options.reader
  }

  async run(): Promise<void> {
    const reader = this.#reader
    reader.start()
    reader.busy(this.#active)
    let turnedMs = reader.clock.monotonicMs()
    const take = (): MaybeTaken<Item> => {
      if (this.#failure !== undefined) throw this.#failure.error
      // Handlers of lost partitions finish first. They are older than all others. Otherwise a record could be handled
      // twice at once, and `sendOffsets` could not tell the outdated handler from the current one.
      if (this.#active.size > 0 && this.#active.keys().next().value!.partition.isLost) return undefined
      return (this.#due.length > 0 ? this.#takeDue() : undefined) ?? this.#take()
    }
    try {
      while (this.#failure === undefined) {
        if (this.#active.size >= this.#concurrency || this.#waitingCount >= this.#concurrency * WAITING_PER_CALL) {
          if (reader.isEnding()) break
          await new Promise<void>((resolve) => {
            this.#wake = resolve
          })
          continue
        }
        if (reader.clock.monotonicMs() - turnedMs > TURN_MS) {
          await reader.turn()
          turnedMs = reader.clock.monotonicMs()
        }
        const ready = take()
        const taken = ready === undefined || isPromise(ready) ? await this.#takeWhenReady(ready, take) : ready
        if (taken === undefined) break
        if (taken.progress === taken.partition.position.progress) this.#dispatch(taken)
        else reader.finish(taken)
      }
    } catch (error) {
      this.#failure ??= { error }
    }
    await this.#finishAll()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #takeWhenReady(ready: MaybeTaken<Item>, take: () => MaybeTaken<Item>): Promise<Taken<Item> | undefined> {
    return (await ready) ?? (await this.#reader.next(take))
  }

  #dispatch(taken: Taken<Item>): void {
    const delayMs = this.#policy?.delayOf(taken.item as ConsumedRecord) ?? 0
    if (delayMs > 0) this.#postpone(taken, delayMs)
    else this.#begin(taken)
  }

  /**
   * Blocks a retry topic's partition until this record is due; the records after it are due even later. A rebalance
   * does not wait for the postponed record.
   */
  #postpone(taken: Taken<Item>, delayMs: number): void {
    const { partition, progress } = taken
    partition.setHold('busy', true)
    progress.abandon()
    const timer = this.#reader.clock.setTimer(delayMs, () => {
      this.#postponed.delete(taken)
      this.#due.push(taken)
      this.#wake()
      this.#reader.wake()
    })
    this.#postponed.set(taken, timer)
  }

  /** Returns a postponed record that is due. One of a paused partition keeps waiting. */
  #takeDue(): Taken<Item> | undefined {
    const index = this.#due.findIndex(({ partition }) => !partition.isPaused || partition.isLeaving)
    if (index < 0 || this.#reader.isEnding()) return undefined
    const [taken] = this.#due.splice(index, 1)
    const { partition, progress } = taken!
    partition.setHold('busy', false)
    if (partition.position.progress !== progress || partition.isLeaving) return this.#takeDue()
    progress.undoAbandon()
    return taken
  }

  #begin(taken: Taken<Item>): void {
    const orderingKey = this.#orderingKeyOf?.(taken.item)
    if (this.#orderingKeyOf === undefined) taken.partition.setHold('busy', true)
    else if (orderingKey !== undefined) {
      const key = `${taken.partition} ${orderingKey}`
      const waiting = this.#queues.get(key)
      if (waiting !== undefined) {
        waiting.push(taken)
        this.#waitingCount += 1
        return
      }
      this.#queues.set(key, [])
      this.#start(taken, key)
      return
    }
    this.#start(taken, undefined)
  }

  #start(taken: Taken<Item>, orderingKey: string | undefined): void {
    const { clock } = this.#reader
    const sinceMs = clock.monotonicMs()
    this.#active.set(taken, sinceMs)
    if (this.#orderingKeyOf !== undefined && !this.#isOvertaken(taken)) {
      this.#highestStarted.set(taken.progress, taken.offset)
    }
    const describe = (): LogFields => {
      const { partition, offset } = taken
      return {
        topic: partition.topic,
        partition: partition.partition,
        offset,
        code: this.#handler.name || 'the handler',
      }
    }
    try {
      const result = this.#policy === undefined ? this.#handler(taken.item) : this.#handle(taken, this.#policy)
      this.#reader.check(sinceMs, describe)
      if (!isPromise(result)) this.#done(taken, orderingKey)
      else {
        void this.#reader.awaitHandler(
          result,
          () => this.#done(taken, orderingKey),
          (error: unknown) => this.#failed(taken, error),
        )
      }
    } catch (error) {
      this.#failed(taken, error)
    }
  }

  #handle(taken: Taken<Item>, failed: FailedRecords): Promise<void> {
    const state = {
      isLost: () => taken.partition.isLost,
      hasRunFailed: () => this.#failure !== undefined,
      isEnding: this.#reader.isEnding,
    }
    const record = taken.item as ConsumedRecord
    return failed.handle(record, taken.bytes!, () => this.#handler(taken.item), state)
  }

  #done(taken: Taken<Item>, orderingKey: string | undefined): void {
    this.#active.delete(taken)
    // With ordering keys, only a postponed record blocks its partition.
    if (this.#orderingKeyOf === undefined) taken.partition.setHold('busy', false)
    this.#reader.finish(taken)
    if (orderingKey !== undefined && this.#failure === undefined) this.#startNext(orderingKey)
    this.#wake()
    this.#reader.wake()
  }

  /** Starts the next record that waits for this key. Records of lost partitions, or from before a seek, are dropped. */
  #startNext(orderingKey: string): void {
    const queue = this.#queues.get(orderingKey)!
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      this.#waitingCount -= 1
      if (next.partition.isLost || next.progress !== next.partition.position.progress) {
        if (!next.partition.isLost) this.#reader.finish(next)
        continue
      }
      this.#start(next, orderingKey)
      return
    }
    this.#queues.delete(orderingKey)
  }

  /** Whether a handler has received a later record of the same partition. */
  #isOvertaken({ progress, offset }: Taken<Item>): boolean {
    return offset < (this.#highestStarted.get(progress) ?? -1)
  }

  #failed(taken: Taken<Item>, error: unknown): void {
    this.#active.delete(taken)
    this.#failure ??= { error }
    this.#unhandled.push(taken)
    this.#wake()
    this.#reader.wake()
  }

  /**
   * Waits for running handlers, and rewinds to the items that failed or never started. A waiting record that later ones
   * have overtaken is still handled, because the commit could not pass it and the later records would be repeated.
   */
  async #finishAll(): Promise<void> {
    for (const queue of this.#queues.values()) {
      pushAll(this.#unhandled, queue.splice(queue.findLastIndex((taken) => this.#isOvertaken(taken)) + 1))
    }
    for (const [taken, timer] of this.#postponed) {
      timer.cancel()
      this.#unhandled.push(taken)
    }
    pushAll(this.#unhandled, this.#due)
    while (this.#active.size > 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    for (const taken of [this.#unhandled, ...this.#queues.values()].flat()) this.#reader.giveBack(taken)
  }
}

function orderingKeyOfRecord({ key }: ConsumedRecord<unknown, unknown>): string | undefined {
  if (key === null) return undefined
  if (key instanceof Uint8Array) return bufferOf(key).toString('latin1')
  return typeof key === 'object' ? JSON.stringify(key, replaceBigint) : String(key)
}

function replaceBigint(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}
