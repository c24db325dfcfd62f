import { setTimeout } from 'node:timers/promises'
import { onStopSignal } from './signal-listener.ts'

/**
 * Runs `work` with a signal that Ctrl-C or SIGTERM aborts, so that it can finish cleanly. A second signal after the
 * repeat window ends the process immediately.
 */
export async function untilStopped<T>(work: (stop: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController()
  const release = onStopSignal({ onStop: () => stop.abort() })
  try {
    return await work(stop.signal)
  } finally {
    release()
  }
}

/** Resolves after `delayMs`, or as soon as `stop` is aborted. */
export async function sleepUnlessStopped(delayMs: number, stop: AbortSignal): Promise<void> {
  try {
    await setTimeout(delayMs, undefined, { signal: stop })
  } catch (error) {
    if (!stop.aborted) throw error
  }
}
