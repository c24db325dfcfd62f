// @module-tag sim
import { expect, it } from 'vitest'
import { formatProgress, parseDuration } from './sweep-command.ts'

it('parses a duration with its unit', () => {
  expect(['90s', '30m', '1.5h'].map(parseDuration)).toEqual([90_000, 1_800_000, 5_400_000])
  for (const text of ['30', 'm', '-1s', '5ms']) expect(() => parseDuration(text)).toThrow('such as 30m')
})

it('reports the seed range, and the failed seeds in ascending order', () => {
  const progress = { workload: 'cluster', count: 100, cpuMs: 50_000, failedSeeds: [100, 29] }
  expect(formatProgress(progress, 1)).toBe('cluster: seeds 1-100 (100, 2.0 per CPU second), failed: 29 100')
  expect(formatProgress({ ...progress, count: 0 }, 1)).toBe('cluster: no seeds')
})
