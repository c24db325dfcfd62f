import { expect, test } from 'vitest'
import { Sensor } from './sensor.ts'

test('statistics cover the current window of 30 seconds and the one before it', () => {
  let ageMs = 0
  const sensor = new Sensor({ monotonicMs: () => 7000 + ageMs })
  sensor.record(4, 2000)
  sensor.record(0, 9)
  expect(sensor.read()).toEqual({ total: 4, rate: 4, ratio: 1, avg: 500, min: 500, max: 500 })
  ageMs = 40_000
  sensor.record(1, 3000)
  sensor.record(1, 200)
  sensor.record(2, 800)
  expect(sensor.read()).toEqual({ total: 8, rate: 0.2, ratio: 0.15, avg: 750, min: 200, max: 3000 })
  ageMs = 80_000
  sensor.advanceTo(9)
  expect(sensor.read()).toEqual({ total: 9, rate: 0.1, ratio: 0.08, avg: 800, min: 0, max: 3000 })
  ageMs = 120_000
  expect(sensor.read()).toEqual({ total: 9, rate: 0, ratio: 0, avg: Number.NaN, min: Number.NaN, max: Number.NaN })
  expect(sensor.valueTotal).toBe(6000)
})
