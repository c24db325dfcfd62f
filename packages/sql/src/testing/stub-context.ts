import { defineLogger } from '@ottla/platform'
import { SqlSettings } from '../server/settings/sql-settings.ts'

/** A clock that moves only when a test advances it, or when the code under test sleeps. */
export class SteppedClock {
  readonly timers = new Set<{ readonly atMs: number; readonly run: () => void }>()
  #nowMs = 1_000_000

  now(): number {
    return this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs - 500_000
  }

  setTimer(delayMs: number, run: () => void): { cancel(): void } {
    const timer = { atMs: this.#nowMs + delayMs, run }
    this.timers.add(timer)
    return { cancel: () => void this.timers.delete(timer) }
  }

  afterTurn(run: () => void): void {
    this.setTimer(0, run)
  }

  async sleep(delayMs: number): Promise<void> {
    this.advance(delayMs)
  }

  advance(delayMs: number): void {
    this.#nowMs += delayMs
    for (const timer of [...this.timers]) if (timer.atMs <= this.#nowMs && this.timers.delete(timer)) timer.run()
  }
}

/** Returns the context of a service without a broker. `clientParts` has the methods of the client that the test needs. */
export function createStubContext(given: Readonly<Record<string, string>> = {}, clientParts: object = {}) {
  const clock = new SteppedClock()
  const random = { float: () => 0.5 }
  return {
    clock,
    gaps: { list: () => [], stored: Promise.resolve() },
    settings: SqlSettings.parse(Object.entries(given)),
    logger: defineLogger({ write() {}, isEnabled: () => false }),
    client: { clock, random, retrying: (work: () => unknown) => work(), ...clientParts },
  }
}

/** Resolves when all promises that wait for neither a timer nor I/O have settled. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
