import type { Clock, Timer } from '@ottla/platform'
import { describeFailure } from '../describe-failure.ts'
import { createHealth, type Health } from '../health.ts'
import { isThenable, RunningCall } from './call-context.ts'
import type { Ordering } from './call-order.ts'
import { type Call, CallSchedule, type Failure, type Obstacle, type ScheduleRules } from './call-schedule.ts'
import { type CompletePolicy, DeadLetterLimitError, judgeFailure } from './failure-policy.ts'
import type { HandlerWatch } from './handler-watch.ts'

/** The longest time to call the user's code without yielding to the event loop. */
export const TURN_MS = 10
const NEVER = Number.POSITIVE_INFINITY

/** The part that owns the items: a consumer, a queue's worker, a step of Streams or a task of Connect. */
export interface Caller<Item> extends Ordering<Item>, Pick<ScheduleRules<Item>, 'isDeadLetter' | 'overtakesOutages'> {
  /** Calls the user's code, which may return a promise, within `context.limit`. A rehearsal must leave no effect. */
  call(items: readonly Item[], context: RunningCall, isRehearsal: boolean): unknown
  /** Writes a bad record to its topic, and is called again after an outage. Without it, a bad record is fatal. */
  readonly setAside: ((item: Item, failure: Failure) => unknown) | undefined
  /** The items are processed, with this result of their call, or else set aside. */
  onFinished(items: readonly Item[], result: unknown, isSetAside: boolean): void
  /** Whether the outcome of an item no longer matters, because another instance will get it. */
  isLost(item: Item): boolean
  /** Whether an item must not be called any more. It is true for a lost item. */
  isObsolete(item: Item): boolean
  /** The runner has given up an item without processing it. */
  onDropped(item: Item): void
  /** The work cannot go on. Afterwards, all items must be obsolete. */
  onFatal(error: unknown): void
  /** Called after calls have ended or items were dropped. `hasFailed` is set if one of the calls failed. */
  onChanged(hasFailed: boolean): void
  locate(item: Item): { readonly topic: string; readonly partition: number; readonly offset: number }
  /** Replaces `then` for the promises of the user's code. */
  awaitResult?(result: unknown, onDone: (result: unknown) => void, onFailed: (error: unknown) => void): unknown
}

export interface RunnerOptions {
  readonly watch: HandlerWatch
  /** Without a policy, every error is fatal. */
  readonly policy: CompletePolicy | undefined
  readonly concurrency: number
  /** See `ScheduleRules`. */
  readonly attemptsMsMax?: number | undefined
}

/** Calls the user's code as a `CallSchedule` decides, with its timers, timeouts, signals, logs and metrics. */
export class CallRunner<Item> {
  readonly #caller: Caller<Item>
  readonly #options: RunnerOptions
  readonly #clock: Clock
  readonly #schedule: CallSchedule<Item>
  readonly #removeFromWatch: () => void
  #timer: Timer | undefined
  #timerDueMs = NEVER
  #state: 'idle' | 'calling' | 'yielding' = 'idle'
  #hasFailed = false
  #hasChanged = false
  /** Counts the turns of the event loop in which a call began. */
  #turn = 0
  #isTurnWatched = false
  /** How far a test has advanced the time. */
  #aheadMs = 0

  constructor(caller: Caller<Item>, options: RunnerOptions) {
    const { watch, policy, concurrency, attemptsMsMax = NEVER } = options
    const { attempts = 1, backoffMs = 0, needsEvidence = false, consecutiveDeadLettersMax = NEVER } = policy ?? {}
    this.#caller = caller
    this.#options = options
    this.#clock = watch.clock
    this.#schedule = new CallSchedule({
      ...caller,
      concurrency,
      attempts,
      backoffMs,
      needsEvidence,
      consecutiveDeadLettersMax,
      attemptsMsMax,
    })
    this.#removeFromWatch = watch.addRunner(this)
  }

  get hasRoom(): boolean {
    return this.#schedule.hasRoom
  }

  get isEmpty(): boolean {
    return this.#schedule.isEmpty
  }

  /** Whether an item waits for an outage to end or is held. A rebalance or a stop should then `drop` items. */
  get isStalled(): boolean {
    return this.#schedule.isStalled
  }

  /** Whether items still wait although their outage has ended. */
  get hasRecovered(): boolean {
    return this.#schedule.hasRecovered
  }

  get heldCount(): number {
    return this.#schedule.heldCount
  }

  get isCalling(): boolean {
    return this.#schedule.calls.some(({ context }) => context !== undefined) || this.#state !== 'idle'
  }

  /** The time until the next retry. */
  get delayMs(): number {
    const nowMs = this.#nowMs()
    return Math.max(0, this.#schedule.findDueMs(nowMs) - nowMs)
  }

  /** The calls that are running or wait for a retry, oldest first. */
  get calls(): readonly { readonly items: readonly Item[] }[] {
    return this.#schedule.calls
  }

  /** Returns when the oldest call began on the monotonic clock, leaving out those that wait for an outage to end. */
  findBusySinceMs(): number | undefined {
    let sinceMs = NEVER
    for (const { busySinceMs } of this.#schedule.calls) sinceMs = Math.min(sinceMs, busySinceMs)
    return sinceMs === NEVER ? undefined : sinceMs - this.#aheadMs
  }

  /** Returns all unfinished items. */
  listItems(): Item[] {
    return this.#schedule.listItems()
  }

  listObstacles(): Health[] {
    return this.#schedule.listObstacles().map((obstacle) => this.#describe(obstacle))
  }

  /** Adds items that may be passed to one call, which starts at once if it can. */
  add(items: Item[]): void {
    this.#schedule.add(items)
    this.#pump()
  }

  /** Drops the matching items that are not being called. */
  drop(matches: (item: Item) => boolean): void {
    this.#drop(matches)
    this.#pump()
  }

  /** Aborts the signals of the calls that have only such items, which must be lost. */
  abort(matches: (item: Item) => boolean): void {
    for (const { items, context } of [...this.#schedule.calls]) {
      if (items.every(matches)) context?.abandon()
    }
  }

  allowDeadLetters(): void {
    this.#schedule.allowDeadLetters()
    this.#pump()
  }

  advance(durationMs: number): void {
    this.#aheadMs += durationMs
    this.#timerDueMs = Number.NaN
    this.#pump()
  }

  /** Call it when the runner is empty. */
  close(): void {
    this.#timer?.cancel()
    this.#removeFromWatch()
  }

  #nowMs(): number {
    return this.#clock.monotonicMs() + this.#aheadMs
  }

  #pump(): void {
    if (this.#state !== 'idle') return
    this.#state = 'calling'
    const sinceMs = this.#nowMs()
    let nowMs = sinceMs
    for (let call = this.#schedule.next(nowMs); call !== undefined; call = this.#schedule.next(nowMs)) {
      this.#start(call)
      if (this.#schedule.isEmpty) break
      if (call.context !== undefined && !this.#schedule.hasBacklog) break
      nowMs = this.#nowMs()
      if (nowMs - sinceMs <= TURN_MS) continue
      this.#yield()
      break
    }
    if (this.#state === 'calling') this.#state = 'idle'
    this.#setTimer(this.#schedule.findDueMs(nowMs), nowMs)
    if (!this.#hasChanged) return
    const hasFailed = this.#hasFailed
    this.#hasChanged = false
    this.#hasFailed = false
    this.#caller.onChanged(hasFailed)
  }

  #yield(): void {
    this.#state = 'yielding'
    this.#clock.afterTurn(() => {
      this.#state = 'idle'
      this.#hasChanged = true
      this.#pump()
    })
  }

  #setTimer(dueMs: number, nowMs: number): void {
    if (dueMs === this.#timerDueMs) return
    this.#timer?.cancel()
    this.#timerDueMs = dueMs
    if (dueMs === NEVER) return
    const ring = () => {
      this.#timerDueMs = NEVER
      this.#pump()
    }
    this.#timer = this.#clock.setTimer(Math.max(0, dueMs - nowMs), ring, { holdsProcess: true })
  }

  #start(call: Call<Item>): void {
    const caller = this.#caller
    const { step, items } = call
    // Neither a rebalance nor a stop interrupts a record's attempts, or the first try to set it aside.
    const isContinued = (call.failureCount > 0 || step === 'set-aside') && call.obstacle === undefined
    if (items.some(isContinued ? caller.isLost : caller.isObsolete)) this.#giveUp(call)
    else if (step === 'set-aside' && caller.setAside === undefined) this.#fail(call, call.failure!.error)
    else this.#invoke(call)
  }

  #invoke(call: Call<Item>): void {
    const caller = this.#caller
    const { step, items } = call
    const context = new RunningCall(this.#clock, call.startMs - this.#aheadMs)
    const turn = this.#options.policy?.needsEvidence ? this.#watchTurn() : this.#turn
    let result: unknown
    try {
      result =
        step === 'set-aside'
          ? caller.setAside!(items[0]!, call.failure!)
          : caller.call(items, context, step === 'rehearsal')
    } catch (error) {
      this.#onFailed(call, error, false)
      return
    }
    if (isThenable(result)) this.#await(call, result, context, turn)
    else this.#onSucceeded(call, result, false)
  }

  #await(call: Call<Item>, result: unknown, context: RunningCall, turn: number): void {
    const onDone = (value: unknown) => {
      call.context = undefined
      this.#onSucceeded(call, value, turn !== this.#turn)
      this.#pump()
    }
    const onFailed = (error: unknown) => {
      call.context = undefined
      if (context.isAbandoned) this.#giveUp(call)
      else this.#onFailed(call, error, turn !== this.#turn)
      this.#pump()
    }
    call.context = context
    if (this.#caller.awaitResult === undefined) Promise.resolve(result).then(onDone, onFailed)
    else this.#caller.awaitResult(result, onDone, onFailed)
  }

  #watchTurn(): number {
    if (!this.#isTurnWatched) {
      this.#isTurnWatched = true
      this.#clock.afterTurn(() => {
        this.#isTurnWatched = false
        this.#turn += 1
      })
    }
    return this.#turn
  }

  #onSucceeded(call: Call<Item>, result: unknown, hasWaited: boolean): void {
    const { step, items, startMs } = call
    if (step !== 'set-aside') this.#options.watch.onSucceeded(startMs - this.#aheadMs)
    if (step !== 'rehearsal') this.#caller.onFinished(items, result, step === 'set-aside')
    this.#schedule.onSucceeded(call, hasWaited)
    this.#hasChanged = true
  }

  #onFailed(call: Call<Item>, error: unknown, hasWaited: boolean): void {
    const { watch, policy } = this.#options
    if (call.step !== 'set-aside') watch.onFailed(call.startMs - this.#aheadMs)
    if (policy === undefined) this.#fail(call, error)
    else if (call.items.some(this.#caller.isLost)) this.#giveUp(call)
    else {
      let failure: Failure
      try {
        failure = judgeFailure(error, policy, this.#clock.now())
      } catch (fromPredicate) {
        this.#fail(call, fromPredicate)
        return
      }
      if (call.step === 'set-aside' && failure.kind !== 'outage') this.#fail(call, error)
      else this.#decide(call, failure, hasWaited, policy)
    }
  }

  #decide(call: Call<Item>, failure: Failure, hasWaited: boolean, policy: CompletePolicy): void {
    const { watch } = this.#options
    const { error } = failure
    const decision = this.#schedule.onFailed(call, failure, hasWaited, this.#nowMs())
    const { items, obstacle, failureCount, waitCount } = call
    if (obstacle?.reason === 'outage') watch.lastOutage = this.#describe(obstacle)
    // The calls with the halves may be slow too, and no record is held until the last of them.
    if (decision === 'split')
      watch.lastOutage = createHealth('held', `splitting a batch after ${describeFailure(error)}`)
    watch.onDecided(decision, {
      ...(items.length === 1 && this.#caller.locate(items[0]!)),
      ...(waitCount > 0 && { waitCount }),
      ...(failureCount > 0 && { failureCount, attempts: policy.attempts }),
      error:
        decision === 'dead-letter-limit' ? new DeadLetterLimitError(policy.consecutiveDeadLettersMax, error) : error,
    })
    this.#hasChanged = true
    this.#hasFailed = true
  }

  #fail(call: Call<Item>, error: unknown): void {
    this.#caller.onFatal(error)
    this.#giveUp(call)
  }

  #giveUp(call: Call<Item>): void {
    this.#schedule.cancel(call)
    this.#hasChanged = true
    this.#drop(this.#caller.isObsolete)
  }

  #drop(matches: (item: Item) => boolean): void {
    const dropped = this.#schedule.remove(matches)
    for (const item of dropped) this.#caller.onDropped(item)
    this.#hasChanged ||= dropped.length > 0
  }

  #describe({ reason, items, error, sinceMs }: Obstacle<Item>): Health {
    const { topic, partition, offset } = this.#caller.locate(items[0]!)
    const subject = `${items.length > 1 ? 'a batch from ' : ''}${topic}-${partition} at offset ${offset}`
    const limit = this.#options.policy!.consecutiveDeadLettersMax
    const cause = describeFailure(reason === 'dead-letter-limit' ? new DeadLetterLimitError(limit, error) : error)
    const message =
      reason === 'held'
        ? `holding ${subject} until another record shows whether it is bad, after ${cause}`
        : `retrying ${subject} after ${cause}`
    return createHealth(reason, message, Math.round(this.#clock.now() - (this.#nowMs() - sinceMs)))
  }
}
