import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import { type Clock, sleepOn, type Timer } from '@ottla/platform'

// Captured from node:timers at load time, because a test runner's fake timers replace the globals.
const { setTimeout, clearTimeout, setImmediate } = timers
const monotonicMs = performance.now.bind(performance)
/** The real wall clock. A `Date` that is already faked is recognized by its `clock` property. */
const now = 'clock' in Date ? () => Math.floor(performance.timeOrigin + monotonicMs()) : Date.now

/** The longest delay that `setTimeout` supports. Node treats longer ones as 1 ms. */
const LONGEST_DELAY_MS = 2 ** 31 - 1

function setTimer(delayMs: number, callback: () => void, options?: { readonly holdsProcess?: boolean }): Timer {
  const dueMs = monotonicMs() + delayMs
  let handle: NodeJS.Timeout
  const arm = (leftMs: number) => {
    handle = setTimeout(ring, Math.min(Math.ceil(leftMs), LONGEST_DELAY_MS))
    if (!options?.holdsProcess) handle.unref()
  }
  // Node's timers may fire slightly early.
  const ring = () => (monotonicMs() < dueMs ? arm(dueMs - monotonicMs()) : callback())
  arm(delayMs)
  return { cancel: () => clearTimeout(handle) }
}

/** The machine's clock, which keeps running while a test uses fake timers. */
export const realTime: Clock = {
  now,
  monotonicMs,
  setTimer,
  afterTurn: (callback) => void setImmediate(callback),
  sleep: (delayMs, signal) =>
    sleepOn({ setTimer: (ms, callback) => setTimer(ms, callback, { holdsProcess: true }) }, delayMs, signal),
}

/** Resolves after the event loop has handled the input that is ready. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTime.afterTurn(resolve))
}
