import { assert, type LogFields } from '@ottla/platform'
import type { DefaultsName } from '@ottla/platform/internal/defaults'
import type { Cluster } from '../cluster.ts'
import { warnOfUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import { BlockWatch, callerOf } from './callbacks/block-watch.ts'
import type { CloseWait } from './callbacks/close-wait.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import { createRunReader } from './create-run-reader.ts'
import type { StreamGuesses } from './deprecated-stream-guesses.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { MaybeTaken, Taken } from './fetch/record-source.ts'
import type { ActiveHandlers } from './handlers/run-reader.ts'
import type { RecordWaiter } from './record-waiter.ts'
import type { ConsumedBatch } from './records/consumed-batch.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'
import type { SendRecord } from './records/dead-letters.ts'
import { isPromise } from './records/record-decoder.ts'
import { type AnyRunOptions, checkRunOptions, runHandlers } from './run.ts'
import { type TracedReader, tracedHandlers, tracedIterator, tracedRecords } from './traced-reading.ts'

/** The options of `consumer.poll`. */
export interface PollOptions {
  /** How long to wait for the first record. Defaults to one second. */
  readonly timeoutMs?: number
  /** The maximum number of records to return. Defaults to `max.poll.records`. */
  readonly recordsMax?: number
}

/** The batch type that corresponds to a record type. */
export type BatchOf<R> = R extends ConsumedRecord<infer K, infer V> ? ConsumedBatch<K, V> : never

/** What the parts of one consumer share. */
export interface ConsumerContext {
  readonly cluster: Cluster
  readonly parts: ConsumerParts
  readonly waiter: RecordWaiter
  readonly closeWait: CloseWait
  readonly guesses: StreamGuesses
}

interface ReadingHooks {
  readonly defaults: DefaultsName | undefined
  readonly send: SendRecord | undefined
  throwIfClosing(): void
  /** Called whenever the application requests records. */
  onRequest(): void
  /** Called when the last running handler of `run` has finished. */
  onHandlersDone(): void
}

/** Passes records to the application's loop, `poll` or `run`, and knows which ones it is processing. */
export class Reading {
  readonly #cluster: Cluster
  readonly #parts: ConsumerParts
  readonly #waiter: RecordWaiter
  readonly #closeWait: CloseWait
  readonly #guesses: StreamGuesses
  readonly #hooks: ReadingHooks
  readonly blocks: BlockWatch
  /** The error that ended the last loop, `poll` or `run`, until the application reads again. */
  failure: { readonly error: unknown } | undefined
  /** The records or batch delivered last. They count as processed when the application requests more. */
  #delivered: readonly Taken<unknown>[] = []
  #isAbandoned = false
  /** When the current records were delivered; `undefined` while the application waits for more. */
  #deliveredMs: number | undefined
  #handlersSince: (() => number | undefined) | undefined
  #active: ActiveHandlers | undefined
  /** During a concurrent `run` by key, the records that their handlers have passed to `commit`. */
  #committedByKey: WeakSet<Taken<unknown>> | undefined
  /** Whether the handlers of `run` can get a record while an earlier one of its partition is held. */
  #isPassing = false
  #reader: object | undefined

  constructor({ cluster, parts, waiter, closeWait, guesses }: ConsumerContext, hooks: ReadingHooks) {
    this.#cluster = cluster
    this.#parts = parts
    this.#waiter = waiter
    this.#closeWait = closeWait
    this.#guesses = guesses
    this.#hooks = hooks
    const { clock, logger } = cluster
    this.blocks = new BlockWatch({ clock, logger, limitMs: parts.config.heartbeatIntervalMs })
  }

  /** Whether a loop, `poll` or `run` is active. */
  get isActive(): boolean {
    return this.#reader !== undefined
  }

  /** The records or batches that the application is processing. */
  get current(): readonly Taken<unknown>[] {
    return this.#active === undefined ? this.#delivered : this.#active.calls.flatMap(({ items }) => items)
  }

  /** Returns the first offset of a partition that `run` holds or has yet to call, if later records can pass it. */
  findHeldOffset(partition: AssignedPartition | undefined): number {
    if (this.#active === undefined || !this.#isPassing) return NEVER
    const current = new Set(this.current)
    return this.#active
      .listItems()
      .filter((taken) => taken.progress === partition?.position.progress && !current.has(taken))
      .reduce((first, { offset }) => Math.min(first, offset), NEVER)
  }

  /** Since when the application has had its oldest current record, or undefined while it waits for more. */
  get busySinceMs(): number | undefined {
    return this.#handlersSince === undefined ? this.#deliveredMs : this.#handlersSince()
  }

  get committedByKey(): WeakSet<Taken<unknown>> | undefined {
    return this.#committedByKey
  }

  describeCurrent(): LogFields {
    const [first] = this.current
    return first === undefined ? {} : positionFields(first)
  }

  /** Starts a loop. `method` is the function that the application called, which locates the loop in stack traces. */
  loop<Item>(take: () => MaybeTaken<Item>, method: object): AsyncIterator<Item, undefined> {
    const iterator = this.#iterator(take)
    const { assignment, unmarkedMax } = this.#parts
    const reader = this.#reader
    const sites = this.#closeWait.ownCaller.beginLoop(method)
    const traced = this.#tracedReader
    const loop = traced === undefined ? iterator : tracedIterator(iterator, traced)
    if (unmarkedMax !== undefined) {
      // An earlier loop or stream has ended, and may have dropped the records that it did not mark.
      for (const partition of assignment.partitions) this.#parts.rewindUnconfirmed(partition)
      return loop
    }
    return this.#guesses.watch(loop, sites, {
      isActive: () => this.#reader === reader,
      isIdle: () => this.#reader === undefined,
      countDelivered: () => this.#delivered.length,
    })
  }

  async poll<R extends ConsumedRecord<unknown, unknown>>(options: PollOptions): Promise<R[]> {
    const { timeoutMs = 1_000, recordsMax = this.#parts.config.maxPollRecords } = options
    warnOfUnknownOptions(this.#cluster.logger, 'poll', options, ['timeoutMs', 'recordsMax'])
    const reader = {}
    this.#beginReading(reader)
    const sinceMs = this.#cluster.clock.now()
    try {
      const { source } = this.#parts
      this.#requestMore()
      const take = () => source.takeRecord() as MaybeTaken<R>
      const first = await this.#waiter.next(take, this.#cluster.clock.monotonicMs() + timeoutMs)
      if (first === undefined) return []
      const taken = [first]
      try {
        while (taken.length < recordsMax) {
          const next = take()
          const done = isPromise(next) ? await next : next
          if (done === undefined) break
          taken.push(done)
        }
      } catch {
        // Deliver the records before the undecodable one. The position stays at that record, so a later poll throws.
      }
      // A seek, a pause or a rebalance may have happened while an asynchronous deserializer ran.
      const current = taken.filter((one) => {
        const isCurrent = one.progress === one.partition.position.progress && !one.partition.isPaused
        if (!isCurrent) this.#parts.assignment.giveBack(one)
        return isCurrent
      })
      this.#deliver(current)
      const records = current.map(({ item }) => item)
      const traced = this.#tracedReader
      traced?.tracing.polled(records.map(tracedRecords), sinceMs, traced.groupId)
      return records
    } catch (error) {
      this.failure = { error }
      throw error
    } finally {
      // `max.poll.interval.ms` also applies after an empty poll.
      this.#deliveredMs ??= this.#cluster.clock.monotonicMs()
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  async run<R extends ConsumedRecord<unknown, unknown>>(options: AnyRunOptions<R, BatchOf<R>>): Promise<void> {
    if (this.#parts.unmarkedMax !== undefined)
      throw new ClientError(
        'invalid-state',
        'run commits a record when its handler has returned: remove autoCommitMarks',
      )
    const reader = {}
    this.#beginReading(reader)
    try {
      checkRunOptions(options)
      if (options.by === 'key' && (options.concurrency ?? 1) > 1) this.#committedByKey = new WeakSet()
      const traced = options.isTraced === false ? undefined : this.#tracedReader
      const context = { cluster: this.#cluster, parts: this.#parts, waiter: this.#waiter, closeWait: this.#closeWait }
      const runReader = createRunReader<R, BatchOf<R>>(context, {
        start: () => this.#requestMore(),
        onHandlerEnded: () => {
          if (this.#active?.calls.length === 0) this.#hooks.onHandlersDone()
        },
        busy: (active, isPassing) => {
          this.#active = active
          this.#isPassing = isPassing
          this.#handlersSince = () => {
            const oldestMs = active.findBusySinceMs()
            const areAllWaiting = oldestMs === undefined && active.calls.length > 0
            return options.busySince === undefined || areAllWaiting ? oldestMs : options.busySince()
          }
          this.#closeWait.watchHandlers(() => active.calls.length)
        },
        check: (sinceMs, describe) => this.blocks.check(sinceMs, this.#cluster.clock.monotonicMs(), describe),
        send: this.#hooks.send,
      })
      await runHandlers(
        traced === undefined ? options : tracedHandlers(options, traced),
        runReader,
        this.#hooks.defaults,
      )
    } catch (error) {
      this.failure = { error }
      throw error
    } finally {
      this.#handlersSince = undefined
      this.#active = undefined
      this.#committedByKey = undefined
      this.#parts.deadLetterUndecodable(undefined)
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  /** The tracing context, if OpenTelemetry is loaded and active. */
  get #tracedReader(): TracedReader | undefined {
    const { tracing, clock } = this.#cluster
    return tracing?.isOn === true ? { tracing, clock, groupId: this.#parts.config.groupId } : undefined
  }

  #iterator<Item>(take: () => MaybeTaken<Item>): AsyncIterator<Item, undefined> {
    const reader = {}
    this.#beginReading(reader)
    const next = (): Promise<IteratorResult<Item, undefined>> => {
      if (this.#reader !== reader) return Promise.resolve(ended)
      const now = this.#requestMore(next)
      if (this.#waiter.canTakeAtOnce(now)) {
        try {
          const taken = take()
          if (taken !== undefined && !isPromise(taken)) {
            this.#deliver([taken], now)
            return Promise.resolve({ done: false, value: taken.item })
          }
          return this.#iterate(reader, taken, take)
        } catch (error) {
          this.#reader = undefined
          this.failure = { error }
          return Promise.reject(error)
        }
      }
      return this.#iterate(reader, this.#waiter.turn(), take)
    }
    return {
      next,
      return: () => {
        if (this.#reader === reader) {
          this.abandonDelivered()
          this.#reader = undefined
          this.#waiter.wake()
        }
        return Promise.resolve(ended)
      },
    }
  }

  async #iterate<Item>(
    reader: object,
    first: MaybeTaken<Item>,
    take: () => MaybeTaken<Item>,
  ): Promise<IteratorResult<Item, undefined>> {
    try {
      // A stream that is destroyed ends its loop while this call waits. Nobody would receive the record then.
      const takeIfWanted = () => (this.#reader === reader ? take() : null)
      const taken = (await first) ?? (await this.#waiter.next<Taken<Item> | null>(takeIfWanted))
      if (this.#reader !== reader) {
        if (taken) this.#parts.assignment.giveBack(taken)
        return ended
      }
      if (taken) {
        this.#deliver([taken])
        return { done: false, value: taken.item }
      }
      this.#reader = undefined
      return ended
    } catch (error) {
      if (this.#reader === reader) {
        this.#reader = undefined
        this.failure = { error }
      }
      throw error
    }
  }

  #beginReading(reader: object): void {
    this.#hooks.throwIfClosing()
    if (this.#reader !== undefined) {
      throw new ClientError(
        'invalid-state',
        'another loop, poll or run of this consumer is active: end it first, or create a second consumer',
      )
    }
    if (!this.#parts.hasInput()) {
      throw new ClientError(
        'invalid-state',
        'the consumer has no topics: set `topics`, or call `subscribe` or `assign`',
      )
    }
    this.#reader = reader
    this.failure = undefined
    this.#parts.assignment.isTransactional = false
    this.passAbandoned()
    this.#guesses.endStream()
  }

  /** Continues after a loop that has exited, without treating its last record as processed. */
  passAbandoned(): void {
    if (!this.#isAbandoned) return
    const abandoned = this.#delivered
    this.finishDelivered()
    for (const taken of abandoned) this.#holdAbandoned(taken)
  }

  /**
   * Called when the application requests more records. Marks the previous ones as processed and returns the current
   * time.
   */
  #requestMore(method: object = this.#requestMore): number {
    const now = this.#cluster.clock.monotonicMs()
    const [first] = this.#delivered
    if (first !== undefined) {
      if (this.#deliveredMs !== undefined && !this.#isAbandoned) {
        this.blocks.check(this.#deliveredMs, now, () => ({ ...positionFields(first), code: callerOf(method) }))
      }
      this.finishDelivered()
    }
    this.#deliveredMs = undefined
    this.#hooks.onRequest()
    return now
  }

  #deliver(taken: readonly Taken<unknown>[], nowMs = this.#cluster.clock.monotonicMs()): void {
    assert(this.#delivered.length === 0, 'records would be delivered before the previous ones are finished')
    this.#guesses.addDelivered(taken)
    this.#delivered = taken
    this.#isAbandoned = false
    this.#deliveredMs = nowMs
  }

  finishDelivered(): void {
    for (const taken of this.#delivered) {
      if (this.#isAbandoned) taken.progress.undoAbandon()
      this.#parts.assignment.finish(taken)
    }
    this.#delivered = []
  }

  /** Stops waiting for the delivered records, because the application is no longer processing them. */
  abandonDelivered(): void {
    if (this.#isAbandoned) return
    this.#isAbandoned = true
    for (const taken of this.#delivered) this.#parts.assignment.abandon(taken)
  }

  /** Called when the application continues after a loop that has exited at this record or batch. */
  #holdAbandoned({ partition, progress, offset }: Taken<unknown>): void {
    if (progress !== partition.position.progress || this.#guesses.isStreamed || this.#parts.unmarkedMax !== undefined)
      return
    const { groupId } = this.#parts.config
    const wasHeld = partition.position.unconfirmedOffset !== undefined
    partition.position.holdFrom(offset)
    if (this.#parts.redelivers) this.#parts.rewindUnconfirmed(partition)
    else if (groupId !== undefined && !wasHeld && partition.position.unconfirmedOffset !== undefined) {
      this.#cluster.logger?.warn(
        { groupId, topic: partition.topic, partition: partition.partition, offset },
        'continuing after the record at which a loop exited; auto-commit will not pass it. Call commit() if it was processed, or set redeliverUnprocessed: true to get it again',
      )
    }
  }
}

const NEVER = Number.POSITIVE_INFINITY
const ended = { done: true, value: undefined } as const

function positionFields({ partition, offset }: Taken<unknown>): LogFields {
  return { topic: partition.topic, partition: partition.partition, offset }
}
