import type { Producer, Transaction } from '../../producer/producer.ts'
import type { CallContext, RunningCall } from '../../user-code/call-context.ts'
import { type Caller, CallRunner, TURN_MS } from '../../user-code/call-runner.ts'
import type { Failure } from '../../user-code/call-schedule.ts'
import type { CompletePolicy } from '../../user-code/failure-policy.ts'
import { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { RecordSlice } from '../fetch/record-slice.ts'
import type { Taken } from '../fetch/record-source.ts'
import type { DeadLetters, SendRecord } from '../records/dead-letters.ts'
import { isPromise } from '../records/record-decoder.ts'
import type { Feed } from './feed.ts'
import { type ItemKind, orderingKeyOf } from './item-kinds.ts'
import type { RunReader } from './run-reader.ts'
import type { RunTransactions } from './run-transactions.ts'

/** The part of `max.poll.interval.ms` that a record's attempts may use. The rest is for forwarding it. */
const ATTEMPTS_SHARE = 0.8

export type Handler = (argument: unknown, ...rest: (Transaction | CallContext)[]) => unknown

export interface HandlerRunOptions<Item> {
  readonly reader: RunReader
  readonly handler: Handler
  readonly takesContext: boolean
  readonly feed: Feed<Item>
  readonly kind: ItemKind<Item>
  readonly concurrency: number
  readonly by: 'partition' | 'key' | undefined
  readonly timeoutMs: number | undefined
  readonly producer: Producer | undefined
  readonly policy?: CompletePolicy | undefined
  readonly deadLetters?: DeadLetters | undefined
}

/** One `run` of a consumer: feeds a `CallRunner` with records, and applies rebalances, seeks and the stop to it. */
export class HandlerRun<Item> {
  readonly #options: HandlerRunOptions<Item>
  readonly #reader: RunReader
  readonly #runner: CallRunner<Taken<Item>>
  readonly #transactions: RunTransactions | undefined
  readonly #isByKey: boolean
  /** The items to rewind to when the last handler has ended. */
  readonly #unhandled: Taken<Item>[] = []
  #failure: { readonly error: unknown } | undefined
  #wake: (() => void) | undefined

  constructor(options: HandlerRunOptions<Item>) {
    const { reader, producer, policy, deadLetters, concurrency, by } = options
    this.#options = options
    this.#reader = reader
    this.#isByKey = by === 'key' && concurrency > 1
    this.#transactions = producer && reader.beginTransactions(producer, (error) => this.#fail(error))
    const caller = this.#createCaller()
    const attemptsMsMax = deadLetters && reader.handlingMsMax && reader.handlingMsMax * ATTEMPTS_SHARE
    this.#runner = new CallRunner(caller, { watch: reader.watch, policy, concurrency, attemptsMsMax })
    reader.busy(this.#runner, policy?.needsEvidence === true && caller.passing === 'other-keys')
  }

  async run(): Promise<void> {
    const { reader, feed } = this.#options
    reader.onInterrupted(() => {
      this.#releaseStalled()
      // Without a context, the handler knows nothing of it, so its error still counts.
      if (this.#options.takesContext) this.#runner.abort(isOfLostPartition)
      this.#wakeLoop()
    })
    try {
      reader.start()
      await this.#feedRunner()
      this.#add(feed.flush())
    } catch (error) {
      // The records before one that cannot be read are still handled.
      this.#add(feed.flush())
      this.#fail(error)
    }
    // A waiting record that later ones have overtaken is still handled, because the commit could not pass it.
    if (this.#isByKey) this.#runner.drop(({ progress, offset }) => offset > progress.highestStarted)
    while (!this.#runner.isEmpty) await this.#changed()
    reader.onInterrupted(undefined)
    this.#runner.close()
    feed.postponed.giveBack()
    for (const taken of this.#unhandled) reader.giveBack(taken)
    this.#transactions?.end()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #feedRunner(): Promise<void> {
    const { reader, feed } = this.#options
    let turnedMs = reader.clock.monotonicMs()
    while (this.#failure === undefined && !reader.isEnding()) {
      if (reader.hasFailure()) await reader.next(() => true)
      else if (!this.#canTake()) {
        // A retry has taken the room of a batch that was being collected, and a rebalance may wait for its records.
        if (feed.deadlineMs !== undefined) this.#add(feed.flush())
        else await this.#changed()
      } else if (reader.clock.monotonicMs() - turnedMs > TURN_MS) {
        await reader.turn()
        turnedMs = reader.clock.monotonicMs()
      } else {
        const ready = feed.take()
        this.#add(ready === undefined || isPromise(ready) ? await this.#takeWhenReady(ready) : ready)
      }
    }
  }

  /** Returns no items if the loop must check its state again. */
  async #takeWhenReady(ready: Promise<Taken<Item>[] | undefined> | undefined): Promise<Taken<Item>[]> {
    if (ready !== undefined) return (await ready) ?? []
    const { reader, feed } = this.#options
    const { deadlineMs } = feed
    const take = () => {
      if (this.#failure !== undefined || !this.#canTake()) return []
      return feed.take() ?? (feed.deadlineMs === deadlineMs ? undefined : [])
    }
    const items = await reader.next(take, deadlineMs ?? this.#transactions?.idleDeadlineMs)
    const isIdle = items === undefined && deadlineMs === undefined && !reader.isEnding()
    if (isIdle && this.#runner.isEmpty) await this.#transactions?.commitIdle()
    return items ?? []
  }

  /**
   * The handlers of lost partitions finish first. Otherwise a record could be handled twice at once, and `sendOffsets`
   * could not tell the outdated handler from the current one. They are older than all others.
   */
  #canTake(): boolean {
    const { calls, hasRoom } = this.#runner
    if (!hasRoom || calls.length === 0) return hasRoom
    return !calls[0]!.items.some(isOfLostPartition)
  }

  #add(items: Taken<Item>[]): void {
    if (items.length === 0) return
    this.#runner.add(items)
    if (this.#runner.isStalled && items.some(this.#mustRelease)) this.#releaseStalled()
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }

  readonly #mustRelease = ({ partition }: Taken<Item>): boolean => partition.isLeaving || this.#reader.isEnding()

  readonly #isObsolete = ({ partition, progress }: Taken<Item>): boolean =>
    partition.isLost || progress.isReplacedBySeek || progress.isReleased || this.#failure !== undefined

  /** A rebalance and a stop wait for handlers, but not for the end of an outage or for evidence. */
  #releaseStalled(): void {
    const { isStalled } = this.#runner
    this.#runner.drop(
      (taken) => this.#isObsolete(taken) || (isStalled && this.#mustRelease(taken) && this.#release(taken)),
    )
  }

  #release({ progress }: Taken<Item>): true {
    progress.isReleased = true
    return true
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#releaseStalled()
    this.#wakeLoop()
    this.#reader.wake()
  }

  #createCaller(): Caller<Taken<Item>> {
    const { reader, kind, deadLetters, by } = this.#options
    const keyOf = (taken: Taken<Item>) => orderingKeyOf(kind.recordOf(taken))
    const laneOfKey = (taken: Taken<Item>) => {
      const key = keyOf(taken)
      return key === undefined ? undefined : `${taken.partition} ${key}`
    }
    // Without a dead letter topic, the run ends at a bad record, and those that had passed it would be repeated.
    const passing = deadLetters === undefined || by === 'partition' ? 'none' : 'other-keys'
    // A record whose handler has moved the position and then thrown still counts as failed. A batch does not.
    const isMoved = ({ progress }: Taken<Item>) => kind.split !== undefined && progress.isReplacedBySeek
    return {
      ...kind,
      keyOf,
      laneOf: this.#isByKey ? laneOfKey : ({ partition }) => partition,
      passing: this.#transactions === undefined ? passing : 'rehearsal',
      onLaneOpen: (lane, isOpen) => lane instanceof AssignedPartition && lane.setHold('busy', !isOpen),
      locate,
      call: (items, context, isRehearsal) => this.#call(items, context, isRehearsal),
      awaitResult: reader.awaitHandler,
      setAside: deadLetters && ((taken, failure) => this.#setAside(deadLetters, taken, failure)),
      isDeadLetter: (taken, failure) => deadLetters?.findNextRetry(kind.recordOf(taken), failure) === undefined,
      isLost: (taken) => taken.partition.isLost || isMoved(taken) || this.#failure !== undefined,
      isObsolete: this.#isObsolete,
      onFinished: (items) => {
        for (const taken of items) reader.finish(taken)
      },
      onDropped: (taken) => this.#onDropped(taken),
      onFatal: (error) => this.#fail(error),
      onChanged: (hasFailed) => this.#onChanged(hasFailed),
    }
  }

  #call(items: readonly Taken<Item>[], context: RunningCall, isRehearsal: boolean): unknown {
    const transactions = this.#transactions
    if (this.#isByKey) items[0]!.progress.highestStarted = Math.max(items[0]!.progress.highestStarted, items[0]!.offset)
    if (transactions === undefined) return this.#callHandler(items, context)
    const fill = (transaction: Transaction) => this.#callHandler(items, context, transaction)
    return isRehearsal ? transactions.rehearse(fill) : transactions.run(items as readonly Taken<RecordSlice>[], fill)
  }

  #callHandler(items: readonly Taken<Item>[], context: RunningCall, transaction?: Transaction): unknown {
    const { reader, handler, takesContext, kind, timeoutMs } = this.#options
    const argument = kind.argumentOf(items)
    const sinceMs = transaction === undefined ? context.startMs : reader.clock.monotonicMs()
    let result: unknown
    if (transaction === undefined) result = takesContext ? handler(argument, context) : handler(argument)
    else result = takesContext ? handler(argument, transaction, context) : handler(argument, transaction)
    reader.check(sinceMs, () => ({ ...locate(items[0]!), code: handler.name || 'the handler' }))
    return context.limit(result, timeoutMs)
  }

  #setAside(deadLetters: DeadLetters, taken: Taken<Item>, failure: Failure): Promise<void> {
    const { kind } = this.#options
    const transactions = this.#transactions
    // A record may have fitted into its own topic only because it was compressed.
    const send: SendRecord | undefined =
      transactions &&
      ((topic, record) =>
        transactions.run([taken as Taken<RecordSlice>], (one) => one.send(topic, record, { compression: 'gzip' })))
    const mustStop = () => taken.partition.isLost || this.#failure !== undefined || this.#reader.isEnding()
    return deadLetters.forward({ record: kind.recordOf(taken), bytes: kind.bytesOf(taken), failure, send }, mustStop)
  }

  /** A rewind would let a rebalance or `close` proceed while other handlers of the partition are running. */
  #onDropped(taken: Taken<Item>): void {
    const { partition, progress } = taken
    if (partition.isLost || progress.isReplacedBySeek) this.#reader.finish(taken)
    else if (partition.isLeaving) this.#reader.abandon(taken)
    else this.#unhandled.push(taken)
  }

  #wakeLoop(): void {
    this.#wake?.()
    this.#wake = undefined
  }

  #onChanged(hasFailed: boolean): void {
    this.#wakeLoop()
    if (this.#failure === undefined) this.#reader.onHandlerEnded()
    else this.#reader.wake()
    // The rebalance, the seek or the stop may have come while the call was running.
    if (hasFailed && this.#runner.isStalled) this.#releaseStalled()
  }
}

function locate({ partition: { topic, partition }, offset }: Taken<unknown>) {
  return { topic, partition, offset }
}

function isOfLostPartition({ partition }: Taken<unknown>): boolean {
  return partition.isLost
}
