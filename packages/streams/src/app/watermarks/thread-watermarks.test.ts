import { topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { JoinWindows, type KStream, SessionWindows, StreamsBuilder, TimeWindows } from '../../index.ts'
import { Scene, text } from '../../testing/scene.ts'

type Stream = KStream<string, string>
const MINUTE = 60_000
const minutes = (count: number) => TimeWindows.ofSizeWithNoGrace(count * MINUTE)
const near = JoinWindows.ofTimeDifferenceWithNoGrace(3 * MINUTE)
const first = (value: string | null) => value ?? 'right'

// Each step passes every record on once, but long after its timestamp.
test.for<[string, (stream: Stream, builder: StreamsBuilder) => unknown]>([
  ['windows', (s) => s.groupByKey().windowedBy(minutes(5)).emitStrategy('onWindowClose').reduce(first).toStream()],
  [
    'sessions',
    (s) =>
      s
        .groupByKey()
        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(3 * MINUTE))
        .emitStrategy('onWindowClose')
        .reduce(first)
        .toStream(),
  ],
  ['a left join', (s, builder) => s.leftJoin(builder.stream(topic('table', text)), first, near)],
  ['an outer join', (s, builder) => builder.stream(topic('table', text)).outerJoin(s, first, near)],
  [
    'a join with a grace period',
    (s, builder) =>
      s.leftJoin(builder.table(topic('table', text), { store: 'v', history: 9 * MINUTE }), first, {
        grace: 3 * MINUTE,
      }),
  ],
])('a later window waits for the results of %s, also after a restart', { tags: 'slow' }, ([, delay]) =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder({ defaults: text })
    const delayed = delay(builder.stream(topic('in', text)), builder) as Stream
    delayed
      .groupBy(() => 'all', text)
      .windowedBy(minutes(2))
      .emitStrategy('onWindowClose')
      .count()
      .toStream()
      .map(({ window }, count) => ['k', `${window.startMs / MINUTE}:${count}`])
      .to('out', { ...text, partitioner: () => 0 })
    const topology = builder.build()
    const options = {
      taskTimeAlignment: true,
      watermarkIdleTimeoutMs: 2000,
      lateRecordTopic: 'dead',
      commitIntervalMs: 300,
      keyPlacement: ({ key }: { key: unknown }) => Number.parseInt(key as string, 10),
    }
    const writeAt = (partition: number, ...times: number[]) =>
      scene.client.produce(
        'in',
        times.map((at) => ({ key: `${partition} ${at}`, value: 'v', partition, timestampMs: at * MINUTE })),
      )
    await writeAt(0, 0, 2, 6, 7)
    await writeAt(1, 1, 3, 5)
    const app = await scene.start('one', topology, options)
    await scene.world.sleep(5000)
    await app.close()
    await writeAt(1, 7, 9)
    await writeAt(0, 8, 30, 60)
    const next = await scene.start('two', topology, options)
    await scene.until(async () => (await scene.read('out')).length >= 5)
    expect((await scene.read('out')).slice(0, 5)).toEqual(['0:2', '2:2', '4:1', '6:3', '8:2'])
    expect(next.report().threads[0]!.tasks.filter(({ lateRecords }) => lateRecords > 0)).toEqual([])
    expect(scene.warnings).toEqual([])
  }, 2),
)
