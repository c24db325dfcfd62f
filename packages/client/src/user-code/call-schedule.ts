import { backoffAfter, OUTAGE_BACKOFF } from '@ottla/platform'
import { type Batch, type Block, CallOrder, type Ordering } from './call-order.ts'
import { backoffOfAttempt, Evidence, type FailedCall, type Suspect } from './evidence.ts'
import { OvertakenCalls } from './overtaken-calls.ts'

/** Limits the batches that wait for their lane. The limit is this number times `concurrency`. */
const QUEUED_PER_CALL = 32
/** After a timeout, the size of a call doubles again with this many successes. */
const SUCCESSES_PER_DOUBLING = 8
const SIZE_UNLIMITED_FROM = 65_536
/** One success after a wait can be the luck of a flaky service. */
const SUCCESSES_FOR_RECOVERY = 2

export interface ScheduleRules<Item> extends Ordering<Item> {
  readonly concurrency: number
  readonly attempts: number
  readonly backoffMs: number
  readonly needsEvidence: boolean
  readonly consecutiveDeadLettersMax: number
  /** Without evidence, a record is set aside early if its next attempt would end this long after its first began. */
  readonly attemptsMsMax: number
  /** Whether a call that waits for an outage may leave its slot to other items. */
  readonly overtakesOutages?: boolean
  /** Whether setting the item aside counts towards `consecutiveDeadLettersMax`. */
  isDeadLetter?(item: Item, failure: Failure): boolean
}

/** What an error says about the records of its call. */
export interface Failure {
  readonly kind: 'outage' | 'bad' | 'unknown'
  readonly error: unknown
  readonly isTimeout: boolean
  readonly retryAfterMs: number
}

/** What the schedule has decided after a failure. `early` sets the record aside before its last attempt. */
export type Decision = 'outage' | 'split' | 'attempt' | 'held' | 'set-aside' | 'early' | 'dead-letter-limit'

/** Why some items do not advance. */
export interface Obstacle<Item> {
  readonly reason: 'outage' | 'held' | 'dead-letter-limit'
  readonly items: readonly Item[]
  readonly error: unknown
  readonly sinceMs: number
}

interface Held<Item> {
  readonly block: Block<Item>
  obstacle: Obstacle<Item>
  rehearsalCount: number
  mayRehearse: boolean
}

/** The work on some items, which takes one of the `concurrency` slots until it ends, unless it is overtaken in an outage. */
export interface Call<Item> {
  /** A `rehearsal` calls the user's code, but must have no effect. */
  step: 'call' | 'rehearsal' | 'set-aside'
  items: readonly Item[]
  /** The items are either the first of a batch, or a held record or its witness. */
  readonly source: { readonly batch: Batch<Item> } | { readonly suspect: Suspect<Held<Item>> }
  startTick: number
  startMs: number
  /** When its attempts began. It is infinite while an obstacle makes it wait. */
  busySinceMs: number
  failureCount: number
  waitCount: number
  /** Whether it waits for an outage whose service has not asked for a pause. */
  mayBeOvertaken: boolean
  /** The failure for which the record is set aside. */
  failure: Failure | undefined
  obstacle: Obstacle<Item> | undefined
  /** Its owner keeps this here while the result is pending. */
  context: { abandon(): void } | undefined
}

/**
 * Decides which records the user's code gets next, and what each failure means for them. It has no effects: its owner makes
 * the calls, and passes their outcomes and the time. docs/internals/user-code.md has the rules.
 */
export class CallSchedule<Item> {
  readonly #rules: ScheduleRules<Item>
  readonly #order: CallOrder<Item>
  readonly #evidence: Evidence<Held<Item>>
  /** A set would cost more than the rest of a call, because it must hash each new object. */
  readonly #calls: Call<Item>[] = []
  /** The calls that are not running, and when they are due. */
  readonly #waiting = new Map<Call<Item>, number>()
  readonly #overtaken: OvertakenCalls<Call<Item>> | undefined
  #recoveredCount = 0
  #sizeMax = Number.POSITIVE_INFINITY
  #sizeSuccessCount = 0
  #deadLetterCount = 0

  constructor(rules: ScheduleRules<Item>) {
    this.#rules = rules
    this.#order = new CallOrder(rules)
    this.#evidence = new Evidence(rules)
    this.#overtaken = rules.overtakesOutages ? new OvertakenCalls() : undefined
  }

  /** The calls that are running or wait for a retry, oldest first. */
  get calls(): readonly Call<Item>[] {
    return this.#calls
  }

  get heldCount(): number {
    return this.#evidence.suspects.size
  }

  get isEmpty(): boolean {
    return this.#order.queuedCount === 0 && this.heldCount === 0
  }

  /** Whether any item is not being called. */
  get hasBacklog(): boolean {
    return this.#order.queuedCount > this.#calls.length || this.#waiting.size > 0 || this.heldCount > 0
  }

  /** Whether an item waits for something that may take any time. */
  get isStalled(): boolean {
    if (this.heldCount > 0 || this.#overtakenCount > 0) return true
    if (this.#waiting.size === 0) return false
    for (const { obstacle } of this.#waiting.keys()) if (obstacle !== undefined) return true
    return false
  }

  /** Whether items still wait although the obstacle has gone. Another instance could then start them sooner. */
  get hasRecovered(): boolean {
    return this.#recoveredCount >= SUCCESSES_FOR_RECOVERY && this.isStalled
  }

  get #overtakenCount(): number {
    return this.#overtaken?.waiting.size ?? 0
  }

  /** Whether the owner should add more items. */
  get hasRoom(): boolean {
    const { concurrency } = this.#rules
    if (
      this.#calls.length >= concurrency ||
      this.#order.queuedCount - this.#calls.length - this.#overtakenCount >= concurrency * QUEUED_PER_CALL
    )
      return false
    return !this.#order.isFull && !this.#evidence.isFull
  }

  /** Adds items that may be passed to one call. */
  add(items: Item[]): void {
    this.#order.add(items)
  }

  /** Returns the next call to make now. Its owner must end it with `onSucceeded`, `onFailed` or `cancel`. */
  next(nowMs: number): Call<Item> | undefined {
    const call =
      this.#takeDue(nowMs) ?? (this.#calls.length < this.#rules.concurrency ? this.#takeNew(nowMs) : undefined)
    if (call === undefined) return undefined
    call.startTick = this.#evidence.nextTick()
    call.startMs = nowMs
    call.busySinceMs = Math.min(call.busySinceMs, nowMs)
    return call
  }

  /** Returns when `next` has a call even if nothing else happens. */
  findDueMs(nowMs: number): number {
    let dueMs = Number.POSITIVE_INFINITY
    if (this.#waiting.size > 0) for (const one of this.#waiting.values()) dueMs = Math.min(dueMs, one)
    if (this.#calls.length >= this.#rules.concurrency) return dueMs
    if (this.#overtaken !== undefined) dueMs = Math.min(dueMs, this.#overtaken.dueMs)
    return this.heldCount === 0 ? dueMs : Math.min(dueMs, this.#findRetry(nowMs)?.dueMs ?? dueMs)
  }

  /** Unless the call was a rehearsal, its items are finished. */
  onSucceeded(call: Call<Item>, hasWaited: boolean): void {
    const { step, source, items } = call
    if (step !== 'set-aside') {
      const acquitted = step === 'call' && 'suspect' in source ? source.suspect : undefined
      const isWitness =
        this.heldCount === 0 ||
        this.#evidence.onSucceeded({ startTick: call.startTick, hasWaited }, items.length, acquitted)
      if (isWitness && step === 'call') this.#deadLetterCount = 0
      if (this.#sizeMax < Number.POSITIVE_INFINITY) this.#growSize()
      if (call.waitCount > 0 || acquitted !== undefined) this.#recoveredCount += 1
      if (this.#overtaken !== undefined && (call.waitCount > 0 || this.isStalled)) this.#overtake(call)
    }
    this.#end(call, step !== 'rehearsal')
  }

  /** Setting a record aside may fail only with an outage. */
  onFailed(call: Call<Item>, failure: Failure, hasWaited: boolean, nowMs: number): Decision {
    const { step, source } = call
    this.#recoveredCount = 0
    if (failure.kind !== 'outage') this.#overtaken?.remove(call)
    if (failure.kind === 'outage' && step !== 'set-aside') this.#evidence.onOutage()
    if (step === 'rehearsal') {
      this.#end(call, false)
      return 'held'
    }
    if (step === 'set-aside' || (failure.kind === 'outage' && !failure.isTimeout))
      return this.#wait(call, 'outage', failure, nowMs)
    if ('batch' in source && this.#splitItems(call, source.batch) > 1) {
      if (!failure.isTimeout) return this.#bisect(call, source.batch)
      this.#sizeMax = Math.ceil(call.items.length / 2)
      this.#sizeSuccessCount = 0
      call.items = call.items.slice(0, this.#sizeMax)
      return this.#wait(call, 'outage', failure, nowMs)
    }
    if (failure.kind === 'outage') return this.#wait(call, 'outage', failure, nowMs)
    call.obstacle = undefined
    call.mayBeOvertaken = false
    if (failure.kind === 'unknown' && this.#rules.needsEvidence)
      return this.#weigh(call, failure, { startMs: call.startMs, endMs: nowMs, hasWaited })
    call.failureCount += 1
    const hasAttempts = failure.kind === 'unknown' && call.failureCount < this.#rules.attempts
    if (hasAttempts) {
      const dueMs = nowMs + backoffOfAttempt(call.failureCount, this.#rules.backoffMs)
      // A consumer would lose the partition, and every next owner would start at the first attempt again.
      if (dueMs + (nowMs - call.startMs) <= call.busySinceMs + this.#rules.attemptsMsMax) {
        this.#waiting.set(call, dueMs)
        return 'attempt'
      }
    }
    if (!this.#countDeadLetter(call, failure)) return this.#wait(call, 'dead-letter-limit', failure, nowMs)
    this.#setAside(call, failure, nowMs)
    return hasAttempts ? 'early' : 'set-aside'
  }

  /** Ends a call without an outcome. Its items keep their position. */
  cancel(call: Call<Item>): void {
    if ('suspect' in call.source) call.source.suspect.retry = undefined
    this.#waiting.delete(call)
    if (this.#overtaken?.remove(call)) this.#calls.push(call)
    this.#end(call, false)
  }

  /** Removes and returns the matching items, except those that are being called or are between their attempts. */
  remove(matches: (item: Item) => boolean): Item[] {
    for (const call of [...this.#waiting.keys(), ...(this.#overtaken?.waiting ?? [])]) {
      const items = 'batch' in call.source ? call.source.batch.items : call.items
      if (call.obstacle !== undefined && items.some(matches)) this.cancel(call)
    }
    const removed: Item[] = []
    const running = new Set<unknown>(
      [...this.#calls, ...(this.#overtaken?.waiting ?? [])].map(({ source }) =>
        'batch' in source ? source.batch : source.suspect,
      ),
    )
    for (const suspect of [...this.#evidence.suspects]) {
      const { block } = suspect.item
      if (running.has(suspect) || !matches(block.item)) continue
      this.#evidence.forget(suspect)
      this.#order.abandon(block)
      removed.push(block.item)
    }
    return [...removed, ...this.#order.remove(matches, running as Set<Batch<Item>>)]
  }

  /** Returns all unfinished items. */
  listItems(): Item[] {
    return this.#order.listItems()
  }

  listObstacles(): Obstacle<Item>[] {
    const { suspects, isCrowded } = this.#evidence
    const held = [...suspects].filter((suspect) => isCrowded || this.#evidence.lacksWitness(suspect))
    let oldest: Obstacle<Item> | undefined
    for (const { obstacle } of this.#overtaken?.waiting ?? [])
      if (oldest === undefined || obstacle!.sinceMs < oldest.sinceMs) oldest = obstacle
    return [
      ...(oldest === undefined ? [] : [oldest]),
      ...this.#calls.flatMap(({ obstacle }) => obstacle ?? []),
      ...held.map(({ item }) => item.obstacle),
    ]
  }

  /** Restarts the count of consecutive dead letters. */
  allowDeadLetters(): void {
    this.#deadLetterCount = 0
  }

  #takeDue(nowMs: number): Call<Item> | undefined {
    if (this.#waiting.size === 0) return undefined
    for (const [call, dueMs] of this.#waiting) {
      if (dueMs > nowMs) continue
      this.#waiting.delete(call)
      return call
    }
    return undefined
  }

  #takeNew(nowMs: number): Call<Item> | undefined {
    const overtaken = this.#overtaken?.takeDue(nowMs)
    if (overtaken !== undefined) {
      this.#calls.push(overtaken)
      return overtaken
    }
    if (this.heldCount > 0) {
      const retry = this.#takeRetry(nowMs) ?? (this.#rules.passing === 'rehearsal' ? this.#takeRehearsal() : undefined)
      if (retry !== undefined || this.#evidence.isFull) return retry
    }
    const batch = this.#order.take()
    if (batch === undefined) return undefined
    let size = this.heldCount > 0 && this.#evidence.needsWitnesses ? 1 : this.#sizeMax
    if (batch.suspectCount > 0) size = Math.min(size, Math.ceil(batch.suspectCount / 2))
    if (size < Number.POSITIVE_INFINITY) this.#order.split(batch)
    return this.#begin('call', size < batch.items.length ? batch.items.slice(0, size) : batch.items, { batch })
  }

  #findRetry(nowMs: number) {
    const mayExpire = this.#deadLetterCount < this.#rules.consecutiveDeadLettersMax
    return this.#evidence.findNext(({ block }) => !block.lane.isBusy, mayExpire, nowMs)
  }

  #takeRetry(nowMs: number): Call<Item> | undefined {
    const found = this.#findRetry(nowMs)
    if (found === undefined || found.dueMs > nowMs) return undefined
    const { suspect } = found
    this.#evidence.onRetry(suspect)
    this.#order.enter(suspect.item.block)
    return this.#begin('call', [suspect.item.block.item], { suspect })
  }

  /** Each failure of a held record allows one rehearsal, so that an outage is probed at the pace of its backoff. */
  #takeRehearsal(): Call<Item> | undefined {
    for (const suspect of this.#evidence.suspects) {
      const held = suspect.item
      if (!held.mayRehearse || held.block.lane.isBusy || !this.#evidence.lacksWitness(suspect)) continue
      const witnesses = this.#order.listIndependent(held.block)
      if (witnesses.length === 0) continue
      held.mayRehearse = false
      this.#order.enter(held.block)
      return this.#begin('rehearsal', [witnesses[held.rehearsalCount++ % witnesses.length]!], { suspect })
    }
    return undefined
  }

  #begin(step: Call<Item>['step'], items: readonly Item[], source: Call<Item>['source']): Call<Item> {
    const call = {
      step,
      items,
      source,
      startTick: 0,
      startMs: 0,
      busySinceMs: Number.POSITIVE_INFINITY,
      failureCount: 0,
      waitCount: 0,
      mayBeOvertaken: false,
      failure: undefined,
      obstacle: undefined,
      context: undefined,
    }
    this.#calls.push(call)
    return call
  }

  /** With `isFinished`, the items leave their batch or stop being held. */
  #end(call: Call<Item>, isFinished: boolean): void {
    const { source, items } = call
    this.#freeSlot(call)
    if (call.waitCount > 0) this.#overtaken?.remove(call)
    if ('batch' in source) {
      const { batch } = source
      if (isFinished) {
        batch.items = items === batch.items ? [] : batch.items.slice(items.length)
        batch.suspectCount = Math.max(0, batch.suspectCount - items.length)
      }
      this.#order.release(batch)
    } else if (isFinished) {
      this.#evidence.forget(source.suspect)
      this.#order.unblock(source.suspect.item.block)
    } else this.#order.leave(source.suspect.item.block)
  }

  #freeSlot(call: Call<Item>): void {
    if (this.#calls.at(-1) === call) this.#calls.pop()
    else this.#calls.splice(this.#calls.indexOf(call), 1)
  }

  /** After the success of a call, frees the slots of some that wait for an outage. */
  #overtake({ waitCount, startMs }: Call<Item>): void {
    this.#overtaken!.onSucceeded(waitCount > 0, startMs)
    for (const call of [...this.#waiting.keys()]) {
      if (!call.mayBeOvertaken || !this.#overtaken!.offer(call, call.obstacle!.sinceMs, startMs)) continue
      this.#waiting.delete(call)
      this.#freeSlot(call)
    }
  }

  /** Returns the number of records in the call. Only a whole batch can have items with several. */
  #splitItems(call: Call<Item>, batch: Batch<Item>): number {
    if (!batch.isSplit) {
      this.#order.split(batch)
      call.items = batch.items
    }
    if (call.items.length === 1) batch.suspectCount = 0
    return call.items.length
  }

  #bisect(call: Call<Item>, batch: Batch<Item>): Decision {
    batch.suspectCount = call.items.length
    this.#end(call, false)
    return 'split'
  }

  #growSize(): void {
    this.#sizeSuccessCount += 1
    if (this.#sizeSuccessCount % SUCCESSES_PER_DOUBLING > 0) return
    this.#sizeMax = this.#sizeMax < SIZE_UNLIMITED_FROM ? 2 * this.#sizeMax : Number.POSITIVE_INFINITY
  }

  #wait(call: Call<Item>, reason: 'outage' | 'dead-letter-limit', failure: Failure, nowMs: number): Decision {
    const { error, retryAfterMs } = failure
    call.obstacle = { reason, items: call.items, error, sinceMs: call.obstacle?.sinceMs ?? call.startMs }
    call.busySinceMs = Number.POSITIVE_INFINITY
    call.waitCount += 1
    call.mayBeOvertaken = reason === 'outage' && call.step === 'call' && 'batch' in call.source && retryAfterMs === 0
    const overtaken = this.#overtaken
    const wasOvertaken = overtaken?.onOutage(call, call.startMs, nowMs)
    if (call.mayBeOvertaken && (wasOvertaken || overtaken?.offer(call, call.obstacle.sinceMs, nowMs))) {
      this.#freeSlot(call)
      return reason
    }
    overtaken?.remove(call)
    this.#waiting.set(call, nowMs + Math.max(backoffAfter(call.waitCount, OUTAGE_BACKOFF), retryAfterMs))
    return reason
  }

  /** Holds a record that has failed alone with an unknown error, until there is evidence against it. */
  #weigh(call: Call<Item>, failure: Failure, ended: FailedCall): Decision {
    const { source, items } = call
    const sinceMs = 'suspect' in source ? source.suspect.item.obstacle.sinceMs : call.startMs
    const obstacle = { reason: 'held', items, error: failure.error, sinceMs } as const
    let decision: Decision = 'held'
    if ('batch' in source) {
      const block = this.#order.block(source.batch, items[0]!)
      this.#evidence.hold({ block, obstacle, rehearsalCount: 0, mayRehearse: true }, ended)
    } else {
      const held = source.suspect.item
      const verdict = this.#evidence.onFailedAgain(source.suspect, ended)
      const hasExpired = verdict === 'expired' && !failure.isTimeout
      // Evidence has shown that other records succeed, so such a dead letter needs no limit.
      if (verdict === 'bad' || (hasExpired && this.#countDeadLetter(call, failure)))
        return this.#setAside(call, failure, ended.endMs)
      if (hasExpired) decision = 'dead-letter-limit'
      held.obstacle = { ...obstacle, reason: hasExpired ? 'dead-letter-limit' : 'held' }
      held.mayRehearse = true
    }
    // A service that hangs has an outage, however long that lasts.
    if (failure.isTimeout) this.#evidence.restartExpiry()
    this.#end(call, 'batch' in source)
    return decision
  }

  /** It counts before it is written, so that concurrent calls keep to the limit. Returns false at the limit. */
  #countDeadLetter(call: Call<Item>, failure: Failure): boolean {
    if (this.#rules.isDeadLetter?.(call.items[0]!, failure) === false) return true
    if (this.#deadLetterCount >= this.#rules.consecutiveDeadLettersMax) return false
    this.#deadLetterCount += 1
    return true
  }

  #setAside(call: Call<Item>, failure: Failure, nowMs: number): Decision {
    call.step = 'set-aside'
    call.failure = failure
    call.waitCount = 0
    this.#waiting.set(call, nowMs)
    return 'set-aside'
  }
}
