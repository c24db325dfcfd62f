import { string, topic } from '@ottla/client'
import { describe, expect, test } from 'vitest'
import { SessionWindows, SlidingWindows, StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const clicks = topic('clicks', { key: string(), value: string() })
const START_MS = Date.UTC(2026, 0, 31)

/** Processes ten minutes of records while the wall clock is stopped, and one more record after the emit interval. */
async function readBacklog(
  windows: TimeWindows | SlidingWindows | SessionWindows,
  { emitIntervalMs, restartEvery }: { readonly emitIntervalMs: number; readonly restartEvery?: number },
) {
  const results: string[] = []
  const builder = new StreamsBuilder()
  const grouped = builder.stream(clicks).groupByKey()
  const counts =
    windows instanceof SessionWindows
      ? grouped.windowedBy(windows).emitStrategy('onWindowClose').count()
      : grouped.windowedBy(windows).emitStrategy('onWindowClose').count()
  counts.toStream().foreach((count, { key, window }) => void results.push(`${key}@${window.startMs}=${count}`))
  const driver = new TopologyTestDriver(builder.build(), { emitIntervalMs })
  for (let index = 1; index <= 200; index++) {
    if (index === 200) await driver.advanceWallClockTime(emitIntervalMs)
    else if (restartEvery !== undefined && index % restartEvery === 0) await driver.restart()
    await driver.createInputTopic(clicks).pipeInput(`user-${index % 5}`, 'click', START_MS + index * 3001)
  }
  return results
}

describe.each([
  ['tumbling windows', TimeWindows.ofSizeAndGrace('1m', 0)],
  ['short windows with grace', TimeWindows.ofSizeAndGrace('7s', '2s')],
  ['hopping windows', TimeWindows.ofSizeAndGrace('1m', '5s').advanceBy('20s')],
  ['sliding windows', SlidingWindows.ofTimeDifferenceAndGrace('20s', 0)],
  ['sessions', SessionWindows.ofInactivityGapAndGrace('10s', '1s')],
])('%s', (_name, windows) => {
  test.each([{}, { restartEvery: 19 }])('emit every final result of a backlog once: %o', async (options) => {
    const expected = await readBacklog(windows, { emitIntervalMs: 0 })
    expect(expected.length).toBeGreaterThan(40)
    const results = await readBacklog(windows, { emitIntervalMs: 1000, ...options })
    expect(results).toEqual(expect.arrayContaining(expected))
    expect(new Set(results).size).toBe(results.length)
  })
})
