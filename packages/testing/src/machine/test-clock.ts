import { type Clock, sleepOn, type Timer } from '@ottla/platform'
import { type Duration, millisecondsOf } from '../duration.ts'
import { nextTurn, realTime } from './real-time.ts'

/** The brokers' clock. It runs in real time, and a test can move it forward. */
export interface TestClock {
  /** Milliseconds since the Unix epoch. */
  now(): number
  /**
   * Moves the clock forward. Session and transaction timeouts, retention and compaction that become due are triggered.
   * The clocks of clients do not move, except for a record that `run` holds until others show whether it is bad.
   */
  advance(duration: Duration): Promise<void>
}

interface Pending {
  readonly dueMs: number
  readonly arm: () => void
  readonly ring: () => void
}

const DAY_MS = 86_400_000

/** Real time plus the offset that a test has added. */
export class MovableClock implements Clock, TestClock {
  readonly #pending = new Set<Pending>()
  readonly #startedMs = realTime.monotonicMs()
  #aheadMs = 0

  /**
   * A clock that reports the same time as this one, but whose timers are not triggered when a test advances the time.
   * Heartbeats between nodes use it.
   */
  readonly steady: Clock = { ...realTime, now: () => this.now() }

  now(): number {
    return realTime.now() + this.#aheadMs
  }

  monotonicMs(): number {
    return realTime.monotonicMs() + this.#aheadMs
  }

  /**
   * Whether a log keeps fixtures with old dates, which Kafka's rare retention checks would not reach during a test. A test
   * of retention itself advances the clock, or sets a small limit.
   */
  keepsOldRecords({ retentionMs, retentionBytes }: { retentionMs: number; retentionBytes: number }): boolean {
    if (this.#aheadMs > 0 || this.monotonicMs() - this.#startedMs >= DAY_MS) return false
    return retentionMs >= DAY_MS && retentionBytes === Number.POSITIVE_INFINITY
  }

  afterTurn(callback: () => void): void {
    realTime.afterTurn(callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn({ setTimer: (ms, ring) => this.setTimer(ms, ring, { holdsProcess: true }) }, delayMs, signal)
  }

  setTimer(delayMs: number, callback: () => void, options?: { readonly holdsProcess?: boolean }): Timer {
    let timer: Timer | undefined
    const cancel = () => {
      timer?.cancel()
      this.#pending.delete(pending)
    }
    const pending: Pending = {
      dueMs: this.monotonicMs() + delayMs,
      arm: () => {
        timer?.cancel()
        timer = realTime.setTimer(Math.max(0, pending.dueMs - this.monotonicMs()), pending.ring, options)
      },
      ring: () => {
        cancel()
        callback()
      },
    }
    this.#pending.add(pending)
    pending.arm()
    return { cancel }
  }

  async advance(duration: Duration): Promise<void> {
    this.#aheadMs += millisecondsOf(duration)
    for (const pending of [...this.#pending].sort((left, right) => left.dueMs - right.dueMs)) {
      // An earlier callback may have cancelled this timer.
      if (!this.#pending.has(pending)) continue
      if (pending.dueMs <= this.monotonicMs()) pending.ring()
      else pending.arm()
    }
    await nextTurn()
  }
}
