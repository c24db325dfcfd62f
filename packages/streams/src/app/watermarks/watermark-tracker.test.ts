import { topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { JoinWindows, type KStream, StreamsBuilder, TimeWindows } from '../../index.ts'
import { text } from '../../testing/scene.ts'
import { toAppSettings } from '../settings.ts'
import { RepartitionGraph } from '../tasks/repartition-graph.ts'
import { TopicPlanner } from '../topic-plan.ts'
import { findTimePaths } from './time-graph.ts'
import { WatermarkTracker } from './watermark-tracker.ts'

type Stream = KStream<string, string>
type Progress = readonly [committedOffset: number, endOffset: number, partitionTime?: number]

const windowed = (s: Stream) =>
  s
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeWithNoGrace(10))
    .count()
    .toStream()
    .map(() => ['k', 'v']) as Stream
const via = (s: Stream, name: string) => s.repartition({ name, ...text })
const R = 'app-r-repartition'
const NEAR = JoinWindows.ofTimeDifferenceWithNoGrace(1)

function plan(define: (a: Stream, b: Stream, builder: StreamsBuilder) => unknown) {
  const builder = new StreamsBuilder({ defaults: text })
  define(builder.stream(topic('a', text)), builder.stream(topic('b', text)), builder)
  const topology = builder.build()
  const planner = new TopicPlanner(topology, toAppSettings({ applicationId: 'app' }))
  return { topology, planner, paths: [...findTimePaths(topology, planner).values()] }
}

/** Tracks a window behind the repartition topic of `a`, with an idle timeout of four seconds. */
function track() {
  const { planner, paths } = plan((a) => windowed(via(a, 'r')))
  const tracker = new WatermarkTracker(paths[0]!, 4000)
  const sample = (atMs: number, sources: Progress[], repartition: Progress = [0, 0], hasReconnected = false) =>
    tracker.update({
      hasReconnected,
      atMs,
      wallMs: atMs,
      inputsOf: (lineage) =>
        planner.sources.of(lineage, new Map()).flatMap((topic) =>
          (topic === R ? [repartition] : sources).map(
            ([committedOffset, endOffset, partitionTime = -1], partition) => ({
              topic,
              partition,
              committedOffset,
              endOffset,
              partitionTime,
              processorMetadata: new Map(),
            }),
          ),
        ),
    })
  const at = (offset = 0) => {
    const { time, heldBy } = tracker.watermarkAt([
      { topic: R, partition: 0, offset },
      { topic: 'table', partition: 0, offset: 0 },
    ])
    return heldBy === undefined ? `${time}` : `${time} by ${heldBy.topic}/${heldBy.partition}`
  }
  return { sample, at }
}

test('the slowest partition holds the watermark until it is idle', () => {
  const { sample, at } = track()
  expect(at()).toBe('-1')
  // biome-ignore format: one sample on each line
  const history: [string, number, Progress, Progress, string][] = [
    ['nothing processed', 1000, [0, 1], [1, 1, 50], '-1 by a/0'],
    ['behind', 2000, [1, 1, 10], [2, 2, 60], '10 by a/0'],
    ['almost idle', 4999, [1, 1, 10], [2, 2, 60], '10 by a/0'],
    ['idle', 5000, [1, 1, 10], [2, 2, 60], '60 by a/1'],
    ['still idle while the other grows', 5500, [1, 1, 10], [3, 3, 70], '70 by a/1'],
    ['a gap between samples', 60_000, [1, 1, 10], [3, 3, 70], '70 by a/1'],
    ['all idle', 63_000, [1, 1, 10], [3, 3, 70], '70'],
    ['one resumes after a pause of all', 64_000, [1, 1, 10], [4, 4, 80], '10 by a/0'],
    ['lag', 65_000, [1, 2, 10], [4, 4, 80], '10 by a/0'],
    ['lag', 68_000, [1, 2, 10], [4, 4, 80], '10 by a/0'],
    ['lag is never idle', 71_000, [1, 2, 10], [4, 4, 80], '10 by a/0'],
  ]
  for (const [situation, atMs, first, second, expected] of history) {
    sample(atMs, [first, second])
    expect(at(), situation).toBe(expected)
  }
})

test.each([
  ['producers reconnect', [60_000, 62_999], 63_000],
  ['each sample is slow', [60_000], 70_000],
])('no partition becomes idle at the end of an outage, but later if %s', (_, waitingMs, idleMs) => {
  const { sample, at } = track()
  const sampleAt = (atMs: number) => {
    sample(atMs, [
      [1, 1, 10],
      [1, 1, 60],
    ])
    return at()
  }
  for (const atMs of [1000, 3000, ...waitingMs]) expect(sampleAt(atMs), `at ${atMs} ms`).toBe('10 by a/0')
  expect(sampleAt(idleMs)).toBe('60')
})

test('producers get time to reconnect after each of several outages', () => {
  const { sample, at } = track()
  const sources: Progress[] = [
    [1, 1, 10],
    [1, 1, 60],
  ]
  for (const atMs of [1000, 60_000, 70_000, 80_000, 82_999]) {
    sample(atMs, sources, [0, 0], true)
    expect(at(), `at ${atMs} ms`).toBe('10 by a/0')
  }
  sample(83_000, sources, [0, 0], true)
  expect(at()).toBe('60')
})

test('a watermark applies only after the records that were repartitioned before it', () => {
  const { sample, at } = track()
  const advance = (n: number, committed: number) =>
    sample(
      n,
      [
        [n, n, n],
        [n, n, n + 1],
      ],
      [committed, 10 * n],
    )
  for (const n of [1, 2, 3]) advance(n, 10)
  expect([9, 10, 29, 30].map(at)).toEqual([`-1 by ${R}/0`, `1 by ${R}/0`, `2 by ${R}/0`, '3 by a/0'])
  for (let n = 4; n <= 300; n++) {
    advance(n, 20)
    expect([at(20), at(10 * n)]).toEqual([`2 by ${R}/0`, `${n} by a/0`])
  }
})

test('records from a single partition need no watermark', () => {
  const { sample, at } = track()
  sample(0, [[0, 5]])
  expect(at()).toBe('Infinity')
})

test.each<[string, Parameters<typeof plan>[0], string[]]>([
  ['a plain count', (a) => a.groupByKey().count(), []],
  ['an inner join before a window', (a, b) => windowed(a.join(b, String, NEAR)), ['a,b']],
  ['an outer join before a window', (a, b) => windowed(a.outerJoin(b, String, NEAR)), ['a,b awaited']],
  ['an outer join alone', (a, b) => a.outerJoin(b, String, NEAR), ['a,b']],
  ['unrelated windows', (a, b) => [windowed(via(a, 'r')), windowed(via(b, 's'))], ['a', 'b']],
  ['a table join before a window', (a, _, builder) => windowed(a.join(builder.table(topic('t', text)), String)), ['a']],
  ['a window of windows', (a, b) => windowed(via(windowed(a), 'r').merge(b)), ['a,b awaited', 'a,b unordered']],
])('%s takes its time from the right topics', (_, define, expected) => {
  const { planner, paths } = plan(define)
  expect(
    paths.map(
      ({ origins, isAwaited, hasTimedWriters }) =>
        `${[...new Set(planner.sources.of(origins, new Map()))].sort()}${isAwaited ? ' awaited' : ''}${hasTimedWriters ? ' unordered' : ''}`,
    ),
  ).toEqual(expected)
})

test('a repartition topic waits for all steps before it, unless its reader feeds it', () => {
  const { topology, planner } = plan((a, b, builder) => {
    via(via(a, 'q'), 'r')
      .merge(b)
      .join(builder.table(topic('t', text)), String)
      .to('out')
    const looped = builder.stream(topic('c', text))
    looped.merge(via(looped, 'loop'))
  })
  const graph = new RepartitionGraph(topology, planner)
  expect(graph.upstreamOf(R)).toEqual({ subtopologyIds: new Set([0, 2]), topics: new Set([R, 'app-q-repartition']) })
  expect(['a', 'out', 'app-loop-repartition'].filter((name) => graph.upstreamOf(name))).toEqual([])
  expect(['a', 'b', 't', 'other'].filter((name) => graph.isConnected(name))).toEqual(['a', 'b'])
  expect([0, 1, 2].filter((id) => graph.writesRepartition(id))).toEqual([0, 2])
})
