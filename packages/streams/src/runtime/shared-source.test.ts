import { json, type Serde, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import { JoinWindows, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { Scene, text } from '../testing/scene.ts'

const shouted: Serde<string> = {
  ...string(),
  deserialize: async (bytes) => Buffer.from(bytes).toString().toUpperCase(),
}

test('each stream of a topic uses its own serdes, and skips only the records that it cannot read', () =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder({ defaults: text })
    builder
      .stream('in', { key: string(), value: json<string>(), tombstones: 'skip' })
      .merge(builder.stream('in', { key: shouted, value: shouted, tombstones: 'skip' }))
      .merge(builder.stream('in', { tombstones: 'skip' }))
      .mapValues((value, key) => `${key}=${value}`)
      .to('out')
    await scene.start('one', builder.build(), { deserializationExceptionHandler: () => 'continue' })
    await scene.client.produce('in', [{ key: 'k', value: null }])
    await scene.write('in', '"a"', 'b')
    await scene.expectRecords('out', ['k=a', 'K="A"', 'k="a"', 'K=B', 'k=b'])
  }))

test('each stream of a topic uses its own timestamps, in an unchanged topology', async () => {
  const build = (timestamps?: () => number) => {
    const builder = new StreamsBuilder()
    const first = builder.stream('in', text)
    builder.stream('in', { ...text, timestamps }).to('out')
    first.to('out')
    return builder.build()
  }
  const driver = new TopologyTestDriver(build(() => 5))
  await driver.createInputTopic(topic('in', text)).pipeInput('k', 'v', 9)
  expect(driver.written.map(({ timestamp }) => timestamp)).toEqual([5, 9])
  expect(build(() => 5).describe()).toBe(build().describe())
})

test('a self-join keeps its single store, and fails if its two streams read a record differently', async () => {
  const join = async (optimization: 'all' | 'none', value: Serde<string>) => {
    const builder = new StreamsBuilder({ optimization, defaults: text })
    const windows = JoinWindows.ofTimeDifferenceAndGrace(10, 0)
    builder
      .stream('in', text)
      .join(builder.stream('in', { ...text, value }), (a, b) => a + b, windows)
      .to('out')
    const driver = new TopologyTestDriver(builder.build())
    await driver.createInputTopic(topic('in', text)).pipeInput('k', '"a"')
    return [driver.stores.size, ...driver.createOutputTopic(topic('out', text)).readValuesToList()]
  }
  expect(await join('all', string())).toEqual([1, '"a""a"'])
  await expect(join('all', json())).rejects.toThrow('turn off single.store.self.join')
  expect(await join('none', json())).toEqual([2, '"a"a'])
})
