import type { Clock } from '@ottla/platform'

/** Waits for the promise for at most `timeoutMs`, and resolves on timeout. Keeps the process alive meanwhile. */
export function within(clock: Clock, timeoutMs: number, promise: Promise<unknown>): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, resolve, { holdsProcess: true })
    promise.then(() => resolve(), reject).finally(() => timer.cancel())
  })
}
