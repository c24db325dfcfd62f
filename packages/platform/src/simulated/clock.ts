import type { Clock, Timer } from '../clock.ts'
import { sleepOn } from '../sleep.ts'
import type { Incarnation } from './incarnation.ts'
import type { Scheduler } from './scheduler.ts'

/** The clock hardware of one node. It outlives the processes on it. */
export class SimulatedTime {
  readonly #scheduler: Scheduler
  #wallOffsetMs: number
  /** The clock's speed relative to simulation time; 1 is exact. */
  readonly rate: number

  constructor(scheduler: Scheduler, { wallMs, rate }: { wallMs: number; rate: number }) {
    this.#scheduler = scheduler
    this.#wallOffsetMs = wallMs
    this.rate = rate
  }

  /** Sets the wall clock forward, or back with a negative number, as an operator or NTP would. */
  jump(byMs: number): void {
    this.#wallOffsetMs += byMs
  }

  get wallMs(): number {
    return Math.floor(this.#wallOffsetMs + this.elapsedMs)
  }

  /** Milliseconds since the simulation started, by this node's clock. */
  get elapsedMs(): number {
    return this.#scheduler.nowMs * this.rate
  }
}

/** The clock as one process sees it. */
export class SimulatedClock implements Clock {
  readonly #incarnation: Incarnation
  readonly #time: SimulatedTime
  readonly #bornMs: number

  constructor(incarnation: Incarnation, time: SimulatedTime) {
    this.#incarnation = incarnation
    this.#time = time
    this.#bornMs = time.elapsedMs
  }

  now(): number {
    return this.#time.wallMs
  }

  monotonicMs(): number {
    return this.#time.elapsedMs - this.#bornMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    // As in Node, the minimum delay is 1 ms, so re-arming a zero-delay timer still advances time.
    return this.#incarnation.schedule(Math.max(1, delayMs) / this.#time.rate, 'timer', callback)
  }

  afterTurn(callback: () => void): void {
    this.#incarnation.schedule(0, 'turn', callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn(this, delayMs, signal)
  }
}
