import { expect, it } from 'vitest'
import { Latencies } from './latencies.ts'

it('reports percentiles within one percent, and the exact average and maximum', () => {
  const latencies = new Latencies()
  for (let ms = 1; ms <= 1_000; ms += 1) latencies.add(ms, 3)
  const { averageMs, maxMs, p50Ms, p95Ms, p99Ms, p999Ms } = latencies.summary()
  expect([averageMs, maxMs]).toEqual([500.5, 1_000])
  for (const ratio of [p50Ms / 500, p95Ms / 950, p99Ms / 990, p999Ms / 999]) expect(ratio).toBeCloseTo(1.005, 2)
  expect(Object.values(new Latencies().summary())).toEqual([0, 0, 0, 0, 0, 0])
})
