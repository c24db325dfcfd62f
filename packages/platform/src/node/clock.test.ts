import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { NodeClock } from './clock.ts'

describe('node clock', () => {
  it('reports wall-clock and monotonic time', async () => {
    const clock = new NodeClock()
    const [wallMs, monotonicMs] = [clock.now(), clock.monotonicMs()]
    await clock.sleep(2)
    expect(Number.isSafeInteger(wallMs)).toBe(true)
    expect(clock.monotonicMs()).toBeGreaterThan(monotonicMs)
  })

  it('fires timers once and in order, and skips cancelled ones', async () => {
    const clock = new NodeClock()
    const rung: string[] = []
    const cancelled = clock.setTimer(1, () => rung.push('cancelled'))
    cancelled.cancel()
    cancelled.cancel()
    await new Promise<void>((resolve) => {
      clock.setTimer(10, () => {
        rung.push('second')
        resolve()
      })
      clock.setTimer(1, () => rung.push('first'))
    })
    expect(rung).toEqual(['first', 'second'])
  })

  it('never fires a timer early according to the monotonic clock', async () => {
    const clock = new NodeClock()
    for (const delayMs of [0.4, 1.7, 3.2]) {
      // Node measures the delay from the start of this event loop iteration, so let some milliseconds pass.
      const begin = clock.monotonicMs()
      while (clock.monotonicMs() - begin < 5);
      const dueMs = clock.monotonicMs() + delayMs
      const rungMs = await new Promise<number>((resolve) => clock.setTimer(delayMs, () => resolve(clock.monotonicMs())))
      expect(rungMs).toBeGreaterThanOrEqual(dueMs)
    }
  })

  it('does not fire a very long or infinite delay immediately', async () => {
    const clock = new NodeClock()
    let hasRung = false
    const timers = [2 ** 31, 2 ** 40, Number.POSITIVE_INFINITY].map((delayMs) =>
      clock.setTimer(delayMs, () => {
        hasRung = true
      }),
    )
    await clock.sleep(5)
    expect(hasRung).toBe(false)
    for (const timer of timers) timer.cancel()
  })

  it('aborts a sleep with the reason of the signal', async () => {
    const clock = new NodeClock()
    const abort = new AbortController()
    const sleep = clock.sleep(1_000_000, abort.signal)
    abort.abort(new Error('enough'))
    await expect(sleep).rejects.toThrow('enough')
    await expect(clock.sleep(1, abort.signal)).rejects.toThrow('enough')
  })
})

it('reports spare time from the load of the event loop, which it samples every 50 ms', () => {
  const sampled = new NodeClock()
  const now = vi.spyOn(performance, 'now')
  const load = vi.spyOn(performance, 'eventLoopUtilization')
  onTestFinished(() => void vi.restoreAllMocks())
  const hasSpareTimeAt = (nowMs: number, utilization: number) => {
    now.mockReturnValue(nowMs)
    load.mockReturnValue({ idle: 1 - utilization, active: utilization, utilization })
    return sampled.hasSpareTime()
  }
  const reports = [hasSpareTimeAt(0, 0.1), hasSpareTimeAt(49, 0.9), hasSpareTimeAt(50, 0.9), hasSpareTimeAt(100, 0.5)]
  expect(reports).toEqual([true, true, false, true])
})
