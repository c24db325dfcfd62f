import type { Clock, Timer } from '@ottla/platform'

interface ActiveTimer {
  readonly dueMs: number
  readonly callback: () => void
  base: Timer
}

/** A clock for a process that can be frozen or a machine that can sleep. The process sees time jump when it resumes. */
export class PausableClock implements Clock {
  readonly #clock: Clock
  readonly #timers = new Set<ActiveTimer>()
  #leapMs = 0
  #frozenUntilMs = 0
  #waiting: (() => void)[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs the callback now, or when the process resumes if it is frozen. */
  whenAwake(run: () => void): void {
    if (this.#clock.monotonicMs() < this.#frozenUntilMs) this.#waiting.push(run)
    else run()
  }

  freeze(durationMs: number): void {
    this.#frozenUntilMs = Math.max(this.#frozenUntilMs, this.#clock.monotonicMs() + durationMs)
    this.#clock.setTimer(this.#frozenUntilMs - this.#clock.monotonicMs() + 0.01, () => {
      const waiting = this.#waiting
      this.#waiting = []
      for (const run of waiting) this.whenAwake(run)
    })
  }

  leap(byMs: number): void {
    this.#leapMs += byMs
    for (const timer of [...this.#timers]) {
      timer.base.cancel()
      this.#arm(timer)
    }
  }

  now(): number {
    return this.#clock.now() + this.#leapMs
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs() + this.#leapMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer: ActiveTimer = { dueMs: this.monotonicMs() + delayMs, callback, base: { cancel: () => {} } }
    this.#arm(timer)
    return {
      cancel: () => {
        timer.base.cancel()
        this.#timers.delete(timer)
      },
    }
  }

  afterTurn(callback: () => void): void {
    this.#clock.afterTurn(() => this.whenAwake(callback))
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(delayMs, resolve))
  }

  #arm(timer: ActiveTimer): void {
    this.#timers.add(timer)
    timer.base = this.#clock.setTimer(Math.max(0, timer.dueMs - this.monotonicMs()), () => {
      this.whenAwake(() => {
        // The timer may have been cancelled while the process was frozen.
        if (this.#timers.delete(timer)) timer.callback()
      })
    })
  }
}
