// @ts-nocheck
import { expect, it } from 'vitest'
import { BlockWatch, callerOf } from './block-watch.ts'

/** A clock whose timers run only when the event loop turns. */
const scene = () => {
  let nowMs = 0
  let timers = []
  const warnings = []
  const clock = {
    monotonicMs: () => nowMs,
    setTimer: (delayMs, run) => {
      const timer = { atMs: nowMs + delayMs, run }
      timers.push(timer)
      const cancel = () => {
        timers = timers.filter((one) => one !== timer)
      }
      return { cancel }
    },
  }
  const watch = new BlockWatch({ clock, limitMs: 1_000, logger: { warn: (fields) => warnings.push(fields) } })
  watch.start()
  const turn = () => {
    const due = timers.filter(({ atMs }) => atMs <= nowMs)
    timers = timers.filter(({ atMs }) => atMs > nowMs)
    for (const { run } of due) run()
  }
  const wait = (ms) => {
    for (const end = nowMs + ms; nowMs < end; nowMs += 100) turn()
  }
  const block = (ms) => {
    nowMs += ms
  }
  return { watch, warnings, wait, now: () => nowMs, block }
}

it('warns once about code that blocks the event loop', () => {
  const { watch, warnings, block, now } = scene()
  const sinceMs = now()
  block(5_000)
  watch.check(sinceMs, now(), () => ({ offset: 7 }))
  watch.check(sinceMs, now(), () => ({ offset: 7 }))
  expect(warnings).toEqual([{ blockedMs: 5_000, limitMs: 1_000, offset: 7 }])
})

it('does not warn about code that awaits, however long', () => {
  const { watch, warnings, wait, now } = scene()
  const sinceMs = now()
  wait(60_000)
  watch.check(sinceMs, now(), () => ({}))
  expect(warnings).toEqual([])
})

it("reports the application's stack frames", () => {
  const method = () => callerOf(method)
  const program = () => method()
  expect(program()).toMatch(/^at program .*block-watch\.test\.ts:\d+/)
})
