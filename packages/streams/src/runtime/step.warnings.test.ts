import { describe, expect, test } from 'vitest'
import { StreamsBuilder, TimeWindows } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const join = (builder: StreamsBuilder, options: object) =>
  builder.table<string, string>('in').join(builder.table<string, string>('table'), (a, b) => a + b, options)

const faults: Record<string, (builder: StreamsBuilder, isFixed: boolean) => unknown> = {
  'set sendsAllDeletes': (builder, isFixed) => join(builder, { sendsAllDeletes: isFixed }),
  'give the join a store': (builder, isFixed) =>
    join(builder, { sendsAllDeletes: true, ...(isFixed && { store: 'joined' }) })
      .groupBy((_key, value) => [value, value])
      .count(),
  'turn on the cache': (builder, isFixed) =>
    builder
      .stream<string, string>('in')
      .groupByKey()
      .windowedBy(TimeWindows.ofSizeWithNoGrace('1h'))
      .count({ store: 'counts', isCached: isFixed })
      .groupBy(({ key }, count) => [key, String(count)], text)
      .count(),
}

describe.each(Object.keys(faults))(
  'a wrong result of Kafka Streams with the remedy "%s"',
  { tags: 'slow' },
  (remedy) => {
    test.for([false, true])('is logged unless the remedy is applied (%s)', (isFixed) =>
      Scene.run(async (scene) => {
        const builder = new StreamsBuilder({ defaults: text })
        faults[remedy]!(builder, isFixed)
        await scene.start('one', builder.build(), { commitIntervalMs: 1000 })
        await scene.world.sleep(300)
        for (const value of ['a', 'b', null]) {
          for (const topic of ['in', 'table']) await scene.client.produce(topic, [{ key: 'k', value }])
          await scene.world.sleep(1000)
        }
        expect(scene.warnings).toEqual(isFixed ? [] : [expect.stringContaining(remedy)])
      }),
    )
  },
)
