import type { Clock } from './clock.ts'

const TURN_MS = 2

/**
 * Yields to the event loop, so that timers and socket callbacks can run. A loop that awaits only already resolved
 * promises would starve them.
 */
export function nextTurn(clock: Pick<Clock, 'afterTurn'>): Promise<void> {
  return new Promise((resolve) => clock.afterTurn(resolve))
}

/** Resolves to whether `work` finishes within `timeoutMs`. Rejects if `work` rejects before the timeout. */
export function endsWithin(clock: Clock, timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => resolve(false), { holdsProcess: true })
    work.then(() => resolve(true), reject).finally(() => timer.cancel())
  })
}

/** Calls `each` for every item, yielding to the event loop every few milliseconds. */
export async function inTurns<T>(clock: Clock, items: Iterable<T>, each: (item: T) => void): Promise<void> {
  let untilMs = clock.monotonicMs() + TURN_MS
  for (const item of items) {
    each(item)
    if (clock.monotonicMs() < untilMs) continue
    await nextTurn(clock)
    untilMs = clock.monotonicMs() + TURN_MS
  }
}
