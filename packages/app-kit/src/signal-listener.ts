import type { EventEmitter } from 'node:events'

/**
 * Signals within this window count as one. GNU `timeout` signals the process and then its group, and npm forwards a
 * Ctrl-C that the terminal has already sent.
 */
export const REPEAT_WINDOW_MS = 500

export interface StopSignalOptions {
  readonly onStop: (signal: NodeJS.Signals) => void
  /**
   * Called for a second signal after the repeat window. If absent, that signal has its default action and ends the
   * process.
   */
  readonly onForce?: (signal: NodeJS.Signals) => void
  readonly signals?: readonly NodeJS.Signals[]
  readonly source?: Pick<EventEmitter, 'on' | 'off'>
}

/** Calls `onStop` at the first signal, and ignores immediate repeats. Returns a function that stops listening. */
export function onStopSignal(options: StopSignalOptions): () => void {
  const { onStop, onForce, signals = ['SIGINT', 'SIGTERM'], source = process } = options
  let state: 'running' | 'repeats' | 'stopping' = 'running'
  let isReleased = false
  const remove = () => {
    for (const signal of signals) source.off(signal, listener)
  }
  const endWindow = () => {
    state = 'stopping'
    if (isReleased || onForce === undefined) remove()
  }
  const listener = (signal: NodeJS.Signals) => {
    if (state === 'stopping') onForce?.(signal)
    if (state !== 'running') return
    state = 'repeats'
    // Keep ignoring repeated signals for one more event loop iteration after the timer fires, because a busy event loop
    // runs timers before it delivers pending signals.
    setTimeout(() => setImmediate(endWindow), REPEAT_WINDOW_MS).unref()
    onStop(signal)
  }
  for (const signal of signals) source.on(signal, listener)
  return () => {
    isReleased = true
    // Keep the signal listener installed while repeats of the first signal are still being ignored. Otherwise a
    // repeated signal could kill a process that has stopped quickly and is flushing its output.
    if (state !== 'repeats') remove()
  }
}
