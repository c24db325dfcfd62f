import { expect, it } from 'vitest'
import { RateMeter } from './rate-meter.ts'

it.each([100, 2_000, 15_000])('never reports 0 for commits every five seconds, sampled every %i ms', (everyMs) => {
  const meter = new RateMeter(15_000)
  const committed = (atMs: number) => Math.floor(atMs / 5_000) * 50
  expect(meter.add(0, undefined)).toBeUndefined()
  for (let atMs = everyMs; atMs <= 60_000; atMs += everyMs) {
    const rate = meter.add(atMs, committed(atMs) - committed(atMs - everyMs))
    if (atMs < 10_000) expect(rate).toBeUndefined()
    else expect(Math.abs(rate! - 10)).toBeLessThan(3.5)
  }
})

it('falls to 0 after the window, and starts again after an unknown increase or a long pause', () => {
  const meter = new RateMeter(15_000)
  const samples = [[0], [10, 100], [25, 0], [30], [40, 50], [4_000, 50]]
  const rates = samples.map(([seconds, increase]) => meter.add(seconds! * 1_000, increase))
  expect(rates).toEqual([undefined, 10, 0, undefined, 5, undefined])
})
