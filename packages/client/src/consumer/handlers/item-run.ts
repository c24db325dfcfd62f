import { type LogFields, pushAll } from '@ottla/platform'
import type { Progress } from '../fetch/progress.ts'
import type { MaybeTaken, Taken } from '../fetch/record-source.ts'
import type { ConsumedRecord } from '../records/consumed-record.ts'
import type { FailedCall, FailedRecords, RunState } from '../records/failed-records.ts'
import { isPromise } from '../records/record-decoder.ts'
import { Postponed } from './postponed.ts'
import { type RunReader, TURN_MS } from './run-reader.ts'

/**
 * Limits the records that wait for an earlier record with the same key. The limit is this number times `concurrency`.
 */
const WAITING_PER_CALL = 32

/** Calls a handler for each record, or for each fetched batch of one partition. */
export class ItemRun<Item> {
  readonly #handler: (item: Item) => unknown
  readonly #take: () => MaybeTaken<Item>
  readonly #concurrency: number
  /**
   * Returns the ordering key of a record or batch. Those with equal keys are processed sequentially. Without this
   * function, each partition is processed sequentially.
   */
  readonly #orderingKeyOf: ((item: Item) => string | undefined) | undefined
  readonly #policy: FailedRecords | undefined
  readonly #reader: RunReader
  readonly #queues = new Map<string, Taken<Item>[]>()
  /** With ordering keys, the highest offset that a handler has received in each partition. */
  readonly #highestStarted = new WeakMap<Progress, number>()
  /** The items in processing and their start times, oldest first. */
  readonly #active = new Map<Taken<Item>, number>()
  readonly #postponed: Postponed<Item>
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
      readonly reader: RunReader
    },
  ) {
    this.#handler = handler
    this.#take = take
    this.#concurrency = options.concurrency
    this.#orderingKeyOf = options.orderingKeyOf as ((item: Item) => string | undefined) | undefined
    this.#policy = options.failed
    this.#reader = options.reader
    this.#postponed = new Postponed(options.reader)
  }

  async run(): Promise<void> {
    const reader = this.#reader
    reader.start()
    const active = this.#active
    reader.busy({ count: () => active.size, current: () => [...active.keys()], startTimes: () => active.values() })
    let turnedMs = reader.clock.monotonicMs()
    const take = (): MaybeTaken<Item> => {
      if (this.#failure !== undefined) throw this.#failure.error
      // Handlers of lost partitions finish first. They are older than all others. Otherwise a record could be handled
      // twice at once, and `sendOffsets` could not tell the outdated handler from the current one.
      if (this.#active.size > 0 && this.#active.keys().next().value!.partition.isLost) return undefined
      return this.#postponed.takeDue() ?? this.#take()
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
      reader.wake()
    }
    await this.#finishAll()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #takeWhenReady(ready: MaybeTaken<Item>, take: () => MaybeTaken<Item>): Promise<Taken<Item> | undefined> {
    return (await ready) ?? (await this.#reader.next(take))
  }

  #dispatch(taken: Taken<Item>): void {
    const delayMs = this.#policy?.delayOf(taken.item as ConsumedRecord) ?? 0
    if (delayMs > 0) this.#postponed.add(taken, delayMs)
    else this.#begin(taken)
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
    const { clock, watch } = this.#reader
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
    const onSucceeded = () => {
      watch.onSucceeded(sinceMs)
      this.#done(taken, orderingKey)
    }
    const onFailed = (error: unknown) => {
      watch.onFailed(sinceMs)
      if (this.#policy === undefined) this.#failed(taken, error)
      else this.#recover(taken, orderingKey, { error, sinceMs })
    }
    try {
      const result = this.#handler(taken.item)
      this.#reader.check(sinceMs, describe)
      if (isPromise(result)) void this.#reader.awaitHandler(result, onSucceeded, onFailed)
      else onSucceeded()
    } catch (error) {
      onFailed(error)
    }
  }

  #recover(taken: Taken<Item>, orderingKey: string | undefined, failure: FailedCall): void {
    const reader = this.#reader
    const { item, partition, progress } = taken
    const isStopping = () => this.#failure !== undefined || reader.isEnding()
    const state: RunState = {
      isLost: () => partition.isLost,
      hasRunFailed: () => this.#failure !== undefined,
      isEnding: reader.isEnding,
      wait: async (delayMs) => {
        this.#active.set(taken, Number.POSITIVE_INFINITY)
        const isInterrupted = await reader.waitUntil(
          () => isStopping() || partition.isLeaving || progress.isReplacedBySeek,
          delayMs,
        )
        this.#active.set(taken, reader.clock.monotonicMs())
        return !isInterrupted
      },
    }
    const recover = async () => {
      const outcome = await this.#policy!.handle(
        item as ConsumedRecord,
        () => taken.bytes!,
        () => this.#handler(item),
        state,
        failure,
      )
      if (outcome === 'finished' || partition.isLost || progress.isReplacedBySeek) this.#done(taken, orderingKey)
      else this.#release(taken, orderingKey)
    }
    void reader.awaitHandler(
      recover(),
      () => undefined,
      (error) => this.#failed(taken, error),
    )
  }

  /** Leaves a record, and those that wait for its key, to the partition's next owner or to the next `run`. */
  #release(taken: Taken<Item>, orderingKey: string | undefined): void {
    const waiting = orderingKey === undefined ? [] : this.#queues.get(orderingKey)!
    if (orderingKey !== undefined) this.#queues.delete(orderingKey)
    this.#waitingCount -= waiting.length
    this.#active.delete(taken)
    for (const one of [taken, ...waiting]) {
      if (taken.partition.isLeaving) this.#reader.abandon(one)
      else this.#unhandled.push(one)
    }
    this.#wake()
    this.#reader.onHandlerEnded()
  }

  #done(taken: Taken<Item>, orderingKey: string | undefined): void {
    this.#active.delete(taken)
    taken.partition.setHold('busy', false)
    this.#reader.finish(taken)
    if (orderingKey !== undefined && this.#failure === undefined) this.#startNext(orderingKey)
    this.#wake()
    this.#reader.onHandlerEnded()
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
    while (this.#active.size > 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    this.#postponed.giveBack()
    for (const taken of [this.#unhandled, ...this.#queues.values()].flat()) this.#reader.giveBack(taken)
  }
}
