import { backoffAfter } from '@ottla/platform'

/** A record that could not be compared with another for this long counts as bad. */
export const UNCOMPARED_MS_MAX = 600_000
/** An outage is probed with this many records. Further ones are not called until a call has succeeded. */
export const PROBED_MAX = 100
export const HELD_MAX = 1_000
/** Limits the records that finish while an earlier one is held, because their caller must remember each of them. */
const PASSED_MAX = 1_000_000

/** If good records spend n attempts on average, one in ten million spends about this many times n. */
const ATTEMPTS_PER_FALSE_ONE = 16
/** An unreliable service counts as reliable again after this many consecutive successes of new records. */
const SUCCESSES_FOR_TRUST = 20
/** This many held records suggest the outage of a service that only some records need, while new ones keep failing. */
const CROWD_MIN = 4

/** A record that has failed alone with an unknown error. Only `Evidence` changes its fields. */
export interface Suspect<Item> {
  readonly item: Item
  readonly sinceMs: number
  readonly passedBefore: number
  /** Its failures that came between its previous one and a success of another record. */
  attemptCount: number
  attemptsNeeded: number
  /** Its failures after the last attempt, and when the next call is due. */
  backoffCount: number
  dueMs: number
  failedTick: number
  /** Why it is being called, if it is. */
  retry: 'comparison' | 'probe' | 'confirmation' | undefined
}

export interface FailedCall {
  readonly startMs: number
  readonly endMs: number
  /** Whether the event loop ran during the call. If not, the call has not reached any service. */
  readonly hasWaited: boolean
}

/**
 * Decides whether an unknown error comes from a record or from an outage. It is a circuit breaker that holds the records
 * which have tripped it, and it has no effects. docs/internals/user-code.md explains the rules.
 */
export class Evidence<Item> {
  readonly #attempts: number
  readonly #backoffMs: number
  /** The one that has failed least recently is first, so that a bad record cannot take all probes. */
  readonly #suspects = new Set<Suspect<Item>>()
  #tick = 0
  #passedCount = 0
  /** When the last successful call of a record that was not held began. */
  #witnessTick = 0
  /** The same for a held record. That shows an unreliable service, so it counts only until the next failure. */
  #acquittalTick = 0
  #hasFailureWaited = false
  #successStreak = 0
  #probeCount = 0
  #probeAtMs = 0
  #uncomparedSinceMs = Number.POSITIVE_INFINITY

  constructor({ attempts, backoffMs }: { readonly attempts: number; readonly backoffMs: number }) {
    this.#attempts = attempts
    this.#backoffMs = backoffMs
  }

  get suspects(): ReadonlySet<Suspect<Item>> {
    return this.#suspects
  }

  /** Whether no further record may be called for the first time. */
  get isFull(): boolean {
    if (this.#suspects.size === 0) return false
    let probedCount = 0
    for (const { attemptCount, passedBefore } of this.#suspects) {
      if (attemptCount === 0) probedCount += 1
      if (this.#passedCount - passedBefore >= PASSED_MAX) return true
    }
    return probedCount >= PROBED_MAX || this.#suspects.size >= HELD_MAX
  }

  /** Whether records should be called singly, because each call can provide only one comparison. */
  get needsWitnesses(): boolean {
    for (const { attemptCount, attemptsNeeded } of this.#suspects) if (attemptCount < attemptsNeeded) return true
    return false
  }

  /** Whether so many records are held that the successes of the others prove nothing. */
  get isCrowded(): boolean {
    return this.#suspects.size >= CROWD_MIN && this.#successStreak < SUCCESSES_FOR_TRUST
  }

  /** Whether only the success of another record can say more about this one. */
  lacksWitness(suspect: Suspect<Item>): boolean {
    return suspect.attemptCount < suspect.attemptsNeeded && !this.#hasWitness(suspect)
  }

  /** Returns the `startTick` of a call that begins now. Ticks order the events of one millisecond. */
  nextTick(): number {
    return ++this.#tick
  }

  hold(item: Item, call: FailedCall): Suspect<Item> {
    const suspect: Suspect<Item> = {
      item,
      sinceMs: call.endMs,
      passedBefore: this.#passedCount,
      attemptCount: 0,
      attemptsNeeded: this.#attempts,
      backoffCount: 0,
      dueMs: 0,
      failedTick: 0,
      retry: undefined,
    }
    this.#successStreak = 0
    this.#noteFailure(suspect, call)
    return suspect
  }

  /**
   * Returns the record to call next, and when, among those that `canStart`.
   *
   * @param mayExpire Whether a record may be set aside without a comparison.
   */
  findNext(canStart: (item: Item) => boolean, mayExpire: boolean, nowMs: number) {
    let next: Suspect<Item> | undefined
    let nextMs = Number.POSITIVE_INFINITY
    let probeAtMs = this.#probeAtMs
    for (const { retry } of this.#suspects) if (retry === 'probe') probeAtMs = Number.POSITIVE_INFINITY
    for (const suspect of this.#suspects) {
      if (suspect.retry !== undefined || !canStart(suspect.item)) continue
      let dueMs = suspect.attemptCount < suspect.attemptsNeeded ? nowMs : suspect.dueMs
      if (this.lacksWitness(suspect)) dueMs = mayExpire ? Math.min(probeAtMs, this.#expiryOf(suspect)) : probeAtMs
      if (dueMs <= nowMs) return { suspect, dueMs }
      if (dueMs >= nextMs) continue
      next = suspect
      nextMs = dueMs
    }
    return next && { suspect: next, dueMs: nextMs }
  }

  onRetry(suspect: Suspect<Item>): void {
    if (suspect.attemptCount >= suspect.attemptsNeeded) suspect.retry = 'confirmation'
    else suspect.retry = this.#hasWitness(suspect) ? 'comparison' : 'probe'
  }

  /** Returns whether the success shows that the user's code and its services work. */
  onSucceeded(
    call: { readonly startTick: number; readonly hasWaited: boolean },
    itemCount: number,
    acquitted?: Suspect<Item>,
  ): boolean {
    if (this.#suspects.size === 0) return true
    // A handler may return early for some records, also during an outage.
    const isWitness = call.hasWaited || !this.#hasFailureWaited
    this.#passedCount += itemCount
    if (isWitness) {
      if (acquitted === undefined) this.#witnessTick = Math.max(this.#witnessTick, call.startTick)
      else this.#acquittalTick = Math.max(this.#acquittalTick, call.startTick)
      this.#probeCount = 0
      this.#uncomparedSinceMs = Number.POSITIVE_INFINITY
    }
    if (acquitted === undefined) {
      if (isWitness) this.#extendStreak(itemCount)
      return isWitness
    }
    this.#successStreak = 0
    this.forget(acquitted)
    // A good record has failed this often, so the others must fail much more often to count as bad.
    const attemptsNeeded = this.#attempts + ATTEMPTS_PER_FALSE_ONE * acquitted.attemptCount
    for (const other of this.#suspects) other.attemptsNeeded = Math.max(other.attemptsNeeded, attemptsNeeded)
    return isWitness
  }

  /** The record stays held whatever the result, until `forget` is called. */
  onFailedAgain(suspect: Suspect<Item>, call: FailedCall): 'undecided' | 'bad' | 'expired' {
    const { retry } = suspect
    const hasExpired = retry === 'probe' && call.startMs >= this.#expiryOf(suspect)
    if (retry === 'comparison') suspect.attemptCount += 1
    if (retry === 'probe') this.#delayProbe(call.endMs)
    this.#noteFailure(suspect, call)
    if (suspect.attemptCount < suspect.attemptsNeeded) return hasExpired ? 'expired' : 'undecided'
    // Comparisons can follow each other within microseconds, so the record also gets the backoffs of its attempts.
    suspect.backoffCount += 1
    suspect.dueMs = call.endMs + backoffOfAttempt(suspect.backoffCount, this.#backoffMs)
    if (suspect.backoffCount < this.#attempts) return 'undecided'
    return call.startMs >= suspect.sinceMs + UNCOMPARED_MS_MAX || !this.isCrowded ? 'bad' : 'undecided'
  }

  /** Begins the ten minutes again at the next failure. */
  restartExpiry(): void {
    this.#uncomparedSinceMs = Number.POSITIVE_INFINITY
  }

  /** A recognized outage explains all failures, so earlier successes no longer count. */
  onOutage(): void {
    this.restartExpiry()
    this.#witnessTick = 0
    this.#acquittalTick = 0
    for (const suspect of this.#suspects) if (suspect.retry !== undefined) suspect.retry = 'probe'
  }

  forget(suspect: Suspect<Item>): void {
    this.#suspects.delete(suspect)
    if (this.#suspects.size > 0) return
    this.#hasFailureWaited = false
    this.#probeCount = 0
    this.#uncomparedSinceMs = Number.POSITIVE_INFINITY
  }

  #noteFailure(suspect: Suspect<Item>, { endMs, hasWaited }: FailedCall): void {
    // A success during a probe still follows the failure before that probe.
    if (suspect.retry !== 'probe') suspect.failedTick = this.nextTick()
    suspect.retry = undefined
    this.#suspects.delete(suspect)
    this.#suspects.add(suspect)
    this.#acquittalTick = 0
    this.#hasFailureWaited ||= hasWaited
    this.#uncomparedSinceMs = Math.min(this.#uncomparedSinceMs, endMs)
    if (this.#probeCount === 0) this.#delayProbe(endMs)
  }

  #extendStreak(count: number): void {
    if (this.#successStreak >= SUCCESSES_FOR_TRUST) return
    this.#successStreak += count
    if (this.#successStreak < SUCCESSES_FOR_TRUST) return
    for (const suspect of this.#suspects)
      suspect.attemptsNeeded = Math.min(suspect.attemptsNeeded, suspect.attemptCount + this.#attempts)
  }

  #delayProbe(nowMs: number): void {
    this.#probeCount += 1
    // Without a backoff, the probes of an outage would be a busy loop.
    this.#probeAtMs =
      nowMs + backoffAfter(this.#probeCount, { backoffMs: Math.max(this.#backoffMs, 10), backoffMaxMs: 60_000 })
  }

  #hasWitness({ failedTick }: Suspect<Item>): boolean {
    return Math.max(this.#witnessTick, this.#acquittalTick) > failedTick
  }

  #expiryOf({ sinceMs }: Suspect<Item>): number {
    return Math.max(sinceMs, this.#uncomparedSinceMs) + UNCOMPARED_MS_MAX
  }
}

/** The backoff between a record's attempts grows to a minute, unless the first one is longer. */
export function backoffOfAttempt(failureCount: number, backoffMs: number): number {
  return backoffAfter(failureCount, { backoffMs, backoffMaxMs: Math.max(60_000, backoffMs) })
}
