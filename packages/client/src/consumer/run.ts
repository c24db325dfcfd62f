import type { Clock, LogFields, Timer } from '@ottla/platform'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import { FailedRecords, type FailurePolicy, type SendRecord } from './failed-records.ts'
import type { MaybeTaken, Taken } from './fetch/record-source.ts'
import type { OwnCaller } from './own-caller.ts'
import { isPromise } from './record-decoder.ts'

export interface RunOptions<R, B> {
  /** One of the two: for each record, */
  readonly eachRecord?: ((record: R) => unknown) | undefined
  /** or for as many records of a partition as came at once. */
  readonly eachBatch?: ((batch: B) => unknown) | undefined
  /** How many calls may be under way at once; 1 where it is left out. */
  readonly concurrency?: number | undefined
  /** What stays in order while several calls are under way: each partition, or only the records with the same key. */
  readonly by?: 'partition' | 'key' | undefined
  /**
   * Since when no call has shown that it goes on, on the monotonic clock; `undefined` while none is under way. For handlers that may
   * take longer than `max.poll.interval.ms` and say so. Where it is left out, a call shows nothing until it is done.
   */
  readonly busySince?: (() => number | undefined) | undefined
  /** `false` makes no OpenTelemetry span for each call, where the handler makes its own. */
  readonly isTraced?: boolean | undefined
  /**
   * What happens to a record whose handler fails. Without it, `run` ends with the error. Its `deadLetterTopic` also takes the
   * records that cannot be deserialized, unless the consumer has the option `undecodable`.
   */
  readonly onFailure?: FailurePolicy | undefined
}

/** What running handlers needs of its consumer. */
export interface RunReader<R, B> {
  readonly clock: Clock
  /** Joins the group, where that has not been done. */
  start(): void
  takeRecord(): MaybeTaken<R>
  takeBatch(): MaybeTaken<B>
  /** Waits until `take` gives something; `undefined` when the consumer ends. */
  next<Item>(take: () => MaybeTaken<Item>): Promise<Taken<Item> | undefined>
  finish(taken: Taken<unknown>): void
  /** Nothing of it was handled: reading begins there again. */
  giveBack(taken: Taken<unknown>): void
  /** Has `next` look again. */
  wake(): void
  /** Passes a live view of what is being handled and since when, oldest first. */
  busy(active: ReadonlyMap<Taken<unknown>, number>): void
  readonly awaitHandler: OwnCaller['awaitHandler']
  check(sinceMs: number, describe: () => LogFields): void
  /** A turn of the event loop. */
  turn(): Promise<unknown>
  readonly send: SendRecord | undefined
  /** Records of these topics are read as well, and come with their bytes. */
  readAlso(topics: readonly string[]): void
  /** Records that cannot be deserialized go to this topic until the run ends. */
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

/** How many records may wait for others with the same key, for each call that may be under way. */
const WAITING_PER_CALL = 32
const TURN_MS = 10

/** Calls the handler until the consumer ends; rejects with the first error of a handler once the other calls are done. */
export async function runHandlers<R, B>(options: RunOptions<R, B>, reader: RunReader<R, B>): Promise<void> {
  const { eachRecord, eachBatch, concurrency = 1, by = 'partition', onFailure } = options
  rejectUnknownOptions('run', options, optionNames)
  if (by !== 'partition' && by !== 'key') {
    throw new ClientError('invalid-argument', `by=${JSON.stringify(by)}: expected 'partition' or 'key'`)
  }
  if ((eachRecord === undefined) === (eachBatch === undefined)) {
    throw new ClientError('invalid-argument', 'run takes one of eachRecord and eachBatch')
  }
  if (typeof (eachRecord ?? eachBatch) !== 'function') {
    throw new ClientError('invalid-argument', 'the handler of run is not a function')
  }
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw new ClientError('invalid-argument', `concurrency=${concurrency}: expected a whole number of at least 1`)
  }
  if (eachBatch !== undefined) {
    if (by === 'key') throw new ClientError('invalid-argument', "by: 'key' is for eachRecord: a batch has many keys")
    if (onFailure !== undefined) throw new ClientError('invalid-argument', 'onFailure is for eachRecord')
    await new Run(eachBatch, () => reader.takeBatch(), { concurrency, reader }).run()
    return
  }
  const laneOf = by === 'key' && concurrency > 1 ? laneOfKey : undefined
  const failed = onFailure && new FailedRecords(onFailure, { clock: reader.clock, send: reader.send })
  if (failed !== undefined) reader.readAlso(failed.retryTopics)
  if (onFailure?.deadLetterTopic !== undefined) reader.deadLetterUndecodable(onFailure.deadLetterTopic)
  await new Run(eachRecord!, () => reader.takeRecord(), { concurrency, laneOf, failed, reader }).run()
}

class Run<Item> {
  readonly #handler: (item: Item) => unknown
  readonly #take: () => MaybeTaken<Item>
  readonly #concurrency: number
  /** Items of the same lane are handled one after the other. Without lanes a partition is not read while it is at work. */
  readonly #laneOf: ((item: Item) => string | undefined) | undefined
  readonly #policy: FailedRecords | undefined
  // biome-ignore lint/suspicious/noExplicitAny: only what does not depend on the types is used
  readonly #reader: RunReader<any, any>
  readonly #lanes = new Map<string, Taken<Item>[]>()
  /** What is being handled, and since when. In the order in which it began. */
  readonly #active = new Map<Taken<Item>, number>()
  /** Records that came back too early, and those whose time has come. */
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
      readonly laneOf?: ((item: never) => string | undefined) | undefined
      readonly failed?: FailedRecords | undefined
      // biome-ignore lint/suspicious/noExplicitAny: see above
      readonly reader: RunReader<any, any>
    },
  ) {
    this.#handler = handler
    this.#take = take
    this.#concurrency = options.concurrency
    this.#laneOf = options.laneOf as ((item: Item) => string | undefined) | undefined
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
      return this.#due.shift() ?? this.#take()
    }
    try {
      while (this.#failure === undefined) {
        if (this.#active.size >= this.#concurrency || this.#waitingCount >= this.#concurrency * WAITING_PER_CALL) {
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
        const taken = ready === undefined || isPromise(ready) ? await this.#later(ready, take) : ready
        if (taken === undefined) break
        if (taken.progress === taken.partition.progress) this.#dispatch(taken)
      }
    } catch (error) {
      this.#failure ??= { error }
    }
    await this.#finishAll()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #later(ready: MaybeTaken<Item>, take: () => MaybeTaken<Item>): Promise<Taken<Item> | undefined> {
    return (await ready) ?? (await this.#reader.next(take))
  }

  #dispatch(taken: Taken<Item>): void {
    const delayMs = this.#policy?.delayOf(taken.item as ConsumedRecord) ?? 0
    if (delayMs > 0) this.#postpone(taken, delayMs)
    else this.#begin(taken)
  }

  /** Those behind it in the partition are due later still. If the partition goes meanwhile, its next owner waits instead. */
  #postpone(taken: Taken<Item>, delayMs: number): void {
    const { partition, progress } = taken
    partition.isBusy = true
    progress.abandon()
    const timer = this.#reader.clock.setTimer(delayMs, () => {
      this.#postponed.delete(taken)
      if (partition.progress !== progress || partition.isLeaving) return
      partition.isBusy = false
      progress.readopt()
      this.#due.push(taken)
      this.#wake()
      this.#reader.wake()
    })
    this.#postponed.set(taken, timer)
  }

  #begin(taken: Taken<Item>): void {
    const lane = this.#laneOf?.(taken.item)
    if (this.#laneOf === undefined) taken.partition.isBusy = true
    else if (lane !== undefined) {
      const key = `${taken.partition} ${lane}`
      const waiting = this.#lanes.get(key)
      if (waiting !== undefined) {
        waiting.push(taken)
        this.#waitingCount += 1
        return
      }
      this.#lanes.set(key, [])
      this.#start(taken, key)
      return
    }
    this.#start(taken, undefined)
  }

  #start(taken: Taken<Item>, lane: string | undefined): void {
    const { clock } = this.#reader
    const sinceMs = clock.monotonicMs()
    this.#active.set(taken, sinceMs)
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
      if (!isPromise(result)) this.#done(taken, lane)
      else {
        void this.#reader.awaitHandler(
          result,
          () => this.#done(taken, lane),
          (error: unknown) => this.#failed(taken, error),
        )
      }
    } catch (error) {
      this.#failed(taken, error)
    }
  }

  #handle(taken: Taken<Item>, failed: FailedRecords): Promise<void> {
    const isOver = () => taken.partition.progress !== taken.progress || this.#failure !== undefined
    const record = taken.item as ConsumedRecord
    return failed.handle(record, taken.bytes!, () => this.#handler(taken.item), isOver)
  }

  #done(taken: Taken<Item>, lane: string | undefined): void {
    this.#active.delete(taken)
    taken.partition.isBusy = false
    this.#reader.finish(taken)
    const next = lane === undefined ? undefined : this.#lanes.get(lane)!.shift()
    if (next !== undefined && this.#failure === undefined) {
      this.#waitingCount -= 1
      this.#start(next, lane)
    } else if (lane !== undefined) this.#lanes.delete(lane)
    this.#wake()
  }

  #failed(taken: Taken<Item>, error: unknown): void {
    this.#active.delete(taken)
    this.#failure ??= { error }
    this.#unhandled.push(taken)
    this.#wake()
    this.#reader.wake()
  }

  /** What has begun comes to its end; what has not, or has failed, goes back to its partition. */
  async #finishAll(): Promise<void> {
    for (const lane of this.#lanes.values()) this.#unhandled.push(...lane.splice(0))
    for (const [taken, timer] of this.#postponed) {
      timer.cancel()
      this.#unhandled.push(taken)
    }
    this.#unhandled.push(...this.#due)
    while (this.#active.size > 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    for (const taken of this.#unhandled) this.#reader.giveBack(taken)
  }
}

function laneOfKey({ key }: ConsumedRecord<unknown, unknown>): string | undefined {
  if (key === null) return undefined
  if (key instanceof Uint8Array) return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
  return typeof key === 'object' ? JSON.stringify(key) : String(key)
}
