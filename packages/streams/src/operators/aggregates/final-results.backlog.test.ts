import { string, topic } from '@ottla/client'
import { describe, expect, test } from 'vitest'
import { SessionWindows, SlidingWindows, StreamsBuilder, TimeWindows } from '../../index.ts'
import { TopologyTestDriver } from '../../testing/index.ts'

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

describe.each(['onWindowClose', 'onWindowCloseOrExpiry'] as const)('%s', (strategy) => {
  test.each([
    ['tumbling', TimeWindows.ofSizeAndGrace('1m', 0), null, 'click'],
    ['session', SessionWindows.ofInactivityGapAndGrace('10s', 0), null, 'click'],
    ['sliding', SlidingWindows.ofTimeDifferenceAndGrace('20s', 0), 'ann', null],
  ])('emits a %s window after a quiet night, and not for an ignored record', async (_, windows, key, value) => {
    const counts: unknown[] = []
    const builder = new StreamsBuilder()
    const windowed = builder
      .stream(clicks)
      .groupByKey()
      .windowedBy(windows as TimeWindows)
    windowed
      .emitStrategy(strategy)
      .count()
      .toStream()
      .foreach((count) => void counts.push(count))
    const driver = new TopologyTestDriver(builder.build(), { emitIntervalMs: 1000 })
    const input = driver.createInputTopic(clicks)
    const morningMs = START_MS + 8 * 3_600_000
    await input.pipeInput('ann', 'click', START_MS)
    await input.pipeInput(key as string, value as string, morningMs)
    await input.pipeInput('ann', 'click', START_MS)
    await input.pipeInput('ann', 'click', morningMs)
    expect(counts).toEqual([2])
  })
})

test('emits the sessions that end in the last millisecond of a time segment', async () => {
  // The retention is the gap plus the grace period. The second record is at its end, or just before it.
  for (const laterMs of [10_998, 10_999, 11_000]) {
    const keys: unknown[] = []
    const builder = new StreamsBuilder()
    builder
      .stream(clicks)
      .groupByKey()
      .windowedBy(SessionWindows.ofInactivityGapAndGrace('10s', '1s'))
      .emitStrategy('onWindowClose')
      .count()
      .toStream()
      .foreach((_count, { key }) => void keys.push(key))
    const driver = new TopologyTestDriver(builder.build(), { emitIntervalMs: 1000 })
    const input = driver.createInputTopic(clicks)
    await input.pipeInput('ann', 'click', START_MS - 1)
    await input.pipeInput('bob', 'click', START_MS - 1 + laterMs)
    await driver.restart()
    await input.pipeInput('cy', 'click', START_MS - 1)
    await input.pipeInput('bob', 'click', START_MS + 11_000)
    await driver.advanceWallClockTime(1000)
    await input.pipeInput('bob', 'click', START_MS + 11_001)
    expect(keys, `after ${laterMs} ms`).toEqual(['ann', 'cy'])
  }
})
