import { HELD_MAX, PROBED_MAX } from './evidence.ts'

/** After this long without a success, an outage is probed with some new items at once, and then with one more at a time. */
const PROBE_AFTER_MS = 3_000
const PROBE_EVERY_MS = 1_000
/** A rate limit lets some calls succeed too. Each success frees only a few slots, so that it cannot start a flood. */
const SLOTS_PER_SUCCESS = 2
const SLOTS_MAX = 20
const RETRY_EVERY_MS = 1_000

/**
 * The calls that wait for an outage without a slot. Where items have no order, an outage that affects only some of them,
 * such as that of one customer's server, must not stop the others. It has no effects.
 */
export class OvertakenCalls<Call> {
  /** The one that has failed least recently is first. */
  readonly #waiting = new Set<Call>()
  readonly #running = new Set<Call>()
  #freedCount = 0
  #probedCount = 0
  #probingSinceMs: number | undefined
  #succeededMs = Number.NEGATIVE_INFINITY
  #retryAtMs = 0
  #isRecovering = false

  get waiting(): ReadonlySet<Call> {
    return this.#waiting
  }

  /** They are retried one at a time, until a call that has waited succeeds. */
  get dueMs(): number {
    if (this.#waiting.size === 0) return Number.POSITIVE_INFINITY
    if (this.#isRecovering) return 0
    return this.#running.size === 0 ? this.#retryAtMs : Number.POSITIVE_INFINITY
  }

  /** Takes a call that has waited since `sinceMs`, if it may give up its slot. */
  offer(call: Call, sinceMs: number, nowMs: number): boolean {
    if (this.#waiting.size + this.#running.size >= HELD_MAX) return false
    if (this.#freedCount > 0) this.#freedCount -= 1
    else if (this.#mayProbe(sinceMs, nowMs)) this.#probedCount += 1
    else return false
    if (this.#waiting.size === 0) this.#retryAtMs = nowMs + RETRY_EVERY_MS
    this.#waiting.add(call)
    return true
  }

  takeDue(nowMs: number): Call | undefined {
    if (this.dueMs > nowMs) return undefined
    const [call] = this.#waiting
    this.#waiting.delete(call!)
    this.#running.add(call!)
    return call
  }

  /** Call it only while calls wait. `hasWaited` is set if the successful call was one of those. */
  onSucceeded(hasWaited: boolean, startMs: number): void {
    this.#probedCount = 0
    this.#probingSinceMs = undefined
    this.#succeededMs = startMs
    this.#isRecovering ||= hasWaited
    this.#freedCount = hasWaited ? 0 : Math.min(SLOTS_MAX, this.#freedCount + SLOTS_PER_SUCCESS)
  }

  /** Notes a failure by an outage. Returns whether the call was taken from here, and so waits here again. */
  onOutage(call: Call, startMs: number, nowMs: number): boolean {
    this.#isRecovering = false
    if (!this.#running.delete(call)) return false
    // Slow failures must leave a single slot to the other items for half of the time.
    this.#retryAtMs = nowMs + Math.max(RETRY_EVERY_MS, nowMs - startMs)
    this.#waiting.add(call)
    return true
  }

  /** Returns whether the call was waiting here. */
  remove(call: Call): boolean {
    this.#running.delete(call)
    return this.#waiting.delete(call)
  }

  #mayProbe(sinceMs: number, nowMs: number): boolean {
    if (this.#waiting.size + this.#running.size === 0) [this.#probingSinceMs, this.#probedCount] = [undefined, 0]
    if (nowMs >= Math.max(sinceMs, this.#succeededMs) + PROBE_AFTER_MS) this.#probingSinceMs ??= nowMs
    if (this.#probingSinceMs === undefined) return false
    return this.#probedCount < PROBED_MAX + (nowMs - this.#probingSinceMs) / PROBE_EVERY_MS
  }
}
