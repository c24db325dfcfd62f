import { expect, it } from 'vitest'
import { NodeClock } from '../node/clock.ts'
import { type Figures, History } from './history.ts'

const START = 1_700_000_000
const HOUR = 3600
const clock = new NodeClock()

async function sampled(history: History, from: number, to: number, figures: (at: number) => Figures[]) {
  for (let at = from; at <= to; at += 15) await history.add('cluster', START + at, figures(at))
  return history
}

it('preserves the time and height of a spike that is hours old', async () => {
  const history = await sampled(new History(clock), 0, 12 * HOUR, (at) => [
    ['lag', at === 3 * HOUR ? 9_000 : at % 7, 0],
  ])
  const { times, first } = history.chart('lag', { seconds: 24 * HOUR, points: 240 })
  expect(history.points).toBeLessThan(1_000)
  expect(Math.abs(times[first.indexOf(9_000)]! - START - 3 * HOUR)).toBeLessThan(HOUR / 4)
  expect(first.filter((value) => value! > 7).length).toBeLessThan(8)
})

it('stores two points for a constant or steadily aging series, and preserves steps', async () => {
  const history = await sampled(new History(clock), 0, 6 * HOUR, (at) => [
    ['idle', 0, 0],
    ['stopped', 5, 60 + at + (at % 2)],
    ['step', at < HOUR ? 0 : 100, 0],
  ])
  expect(history.points).toBe(2 + 2 + 4)
  expect(new Set(history.chart('step', { seconds: 6 * HOUR, points: 240 }).first)).toEqual(new Set([0, 100]))
  expect(history.chart('stopped', { seconds: 6 * HOUR, points: 3 }).second).toEqual([60, 60 + 3 * HOUR, 60 + 6 * HOUR])
})

it('respects the point limit with busy series and with short-lived series', async () => {
  const history = new History(clock, 2_000)
  await sampled(history, 0, 6 * HOUR, (at) => {
    expect(history.points).toBeLessThanOrEqual(2_000)
    return Array.from({ length: 23 }, (_, line) => [line < 20 ? `busy ${line}` : `once ${at} ${line}`, at, line])
  })
  expect(history.chart('busy 3', { seconds: HOUR, points: 10 }).first.at(-1)).toBe(6 * HOUR)
})

it('counts long names against the point limit', async () => {
  const history = await sampled(new History(clock, 10_000), 0, HOUR, (at) => [[`${at}`.padEnd(30_000), 1, 1]])
  expect([...history.names()].length).toBeLessThan(4)
})

it('preserves a gap in a series that was missing from some samples, even after thinning', async () => {
  const history = await sampled(new History(clock), 0, 30 * HOUR, (at) => [
    ['stays', 1, 1],
    ...(at <= HOUR || at >= 4 * HOUR ? [['moves', 2 + (at % 2), 7] as const] : []),
  ])
  const span = { seconds: 30 * HOUR, points: 31 }
  expect(history.chart('moves', span).second.slice(0, 6)).toEqual([7, 7, null, null, 7, 7])
  expect((await history.sum(['stays', 'moves'], span)).first.slice(1, 6)).toEqual([4, 1, 1, 3, 4])
})

it('restores from its serialized form, with a gap for the downtime', async () => {
  const bytes = await (await sampled(new History(clock), 0, HOUR, () => [['a\nb', 5, 1.5]])).toBytes()
  const history = new History(clock)
  await expect(history.restore(bytes.subarray(0, -1))).rejects.toThrow('truncated')
  await history.restore(bytes)
  await sampled(history, 3 * HOUR, 4 * HOUR, () => [['a\nb', 5, 1.5]])
  const { second } = history.chart('a\nb', { seconds: 4 * HOUR, points: 9 })
  expect(second).toEqual([1.5, 1.5, 1.5, null, null, null, 1.5, 1.5, 1.5])
  await history.add('another cluster', START + 5 * HOUR, [])
  expect(history.points).toBe(0)
})

it('ignores series with very long names, so that they cannot evict others', async () => {
  const long = Array.from({ length: 400 }, (_, index): Figures => [`${index}`.padEnd(32_000, 'x'), 1, 0])
  const history = await sampled(new History(clock), 0, 30, (at) => (at === 0 ? [['lag', 1, 0]] : long))
  expect([...history.names()]).toEqual(['lag'])
})
