import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SessionWindows, SlidingWindows, StreamsBuilder, TimeWindows, type WindowStore } from '../../index.ts'
import { Step } from '../../runtime/step.ts'
import { TopologyTestDriver } from '../../testing/index.ts'

const values = topic('values', { key: string(), value: string() })
/** A grace period long enough that no test record is late. */
const GRACE = 10_000
const times = fc.array(fc.nat(200), { minLength: 1, maxLength: 30 })
const seeded = { seed: 7, numRuns: 60 }

/** Returns the last result of each window, as a string of its sorted timestamps. */
async function lastResults(windows: TimeWindows | SlidingWindows | SessionWindows, timestamps: readonly number[]) {
  const builder = new StreamsBuilder()
  const add = (_key: string, first: string, second: string) =>
    shown(`${first} ${second}`.split(' ').filter(Boolean).map(Number))
  const grouped = builder.stream(values).groupByKey()
  const options = { store: 'windows', value: string() }
  if (windows instanceof SessionWindows) grouped.windowedBy(windows).aggregate(() => '', add, add, options)
  else grouped.windowedBy(windows).aggregate(() => '', add, options)
  const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes: 0 })
  const input = driver.createInputTopic(values)
  for (const timestamp of timestamps) await input.pipeInput('a', String(timestamp), timestamp)
  const store = driver.getStateStore<WindowStore<string, string | { value: string }>>('windows')
  return [...store.all()].map(([{ window }, entry]): [number, number, string] => [
    window.startMs,
    window.endMs,
    typeof entry === 'string' ? entry : entry.value,
  ])
}

const shown = (found: number[]) => found.sort((a, b) => a - b).join(' ')

test('hopping windows contain every record between their start and end, in any arrival order', async () => {
  await fc.assert(
    fc.property(times, fc.integer({ min: 1, max: 40 }), fc.integer({ min: 1, max: 40 }), async (timestamps, a, b) => {
      const [advance, size] = [Math.min(a, b), Math.max(a, b)]
      const windows = TimeWindows.ofSizeAndGrace(size, GRACE).advanceBy(advance)
      const expected = []
      for (let start = 0; start <= 200; start += advance) {
        const held = timestamps.filter((time) => time >= start && time < start + size)
        if (held.length > 0) expected.push([start, start + size, shown(held)])
      }
      expect(await lastResults(windows, timestamps)).toEqual(expected)
    }),
    seeded,
  )
})

test('sliding windows contain every set of records within the time difference', async () => {
  await fc.assert(
    fc.property(times, fc.integer({ min: 1, max: 40 }), async (timestamps, difference) => {
      const windows = SlidingWindows.ofTimeDifferenceAndGrace(difference, GRACE)
      const results = await lastResults(windows, timestamps)
      for (const [start, end, held] of results) {
        expect(held).toBe(shown(timestamps.filter((time) => time >= start && time <= end)))
      }
      // One window ends at each record, except that records near time zero share the first window.
      const ends = new Set(results.map(([, end]) => end))
      for (const time of timestamps) expect(ends).toContain(Math.max(time, difference))
    }),
    seeded,
  )
})

test('sessions hold records that follow each other within the gap', async () => {
  await fc.assert(
    fc.property(times, fc.integer({ min: 1, max: 40 }), async (timestamps, gap) => {
      const windows = SessionWindows.ofInactivityGapAndGrace(gap, GRACE)
      const expected = []
      for (const time of [...timestamps].sort((a, b) => a - b)) {
        const last = expected.at(-1)
        if (last !== undefined && time - last[1]! <= gap) last[1] = time
        else expected.push([time, time])
      }
      const results = await lastResults(windows, timestamps)
      expect(results.map(([start, end]) => [start, end])).toEqual(expected)
    }),
    seeded,
  )
})

test.each([
  ['fixed', TimeWindows.ofSizeAndGrace(10, 5)],
  ['sliding', SlidingWindows.ofTimeDifferenceAndGrace(10, 5)],
  ['session', SessionWindows.ofInactivityGapAndGrace(10, 5)],
])('%s windows report the records that arrive after their grace period', async (_, windows) => {
  const dropLate = vi.spyOn(Step.prototype, 'dropLate')
  onTestFinished(() => dropLate.mockRestore())
  await lastResults(windows, [100, 98, 20, 101])
  expect(dropLate.mock.calls).toEqual([[20]])
})
