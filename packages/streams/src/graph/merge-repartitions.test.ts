import { int64, json, type Serde, string, topic } from '@ottla/client'
import { describe, expect, test } from 'vitest'
import { StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { Scene, text } from '../testing/scene.ts'

const optimized = () => new StreamsBuilder({ optimization: ['merge.repartition.topics'], defaults: text })

test('two aggregates after one filter are rejected, with a remedy that works', () => {
  const build = (isRepartitioned: boolean) => {
    const builder = optimized()
    const kept = builder.stream('in', text).selectKey(String).filter(Boolean)
    const shared = isRepartitioned ? kept.repartition() : kept
    for (const store of ['one', 'two']) shared.groupByKey().count({ store })
    return builder.build()
  }
  expect(() => build(false)).toThrow('call repartition()')
  expect(build(true).internalTopics.size).toBe(1)
})

describe('a repartition that moves in front of a join with a global table', () => {
  const lossy: Serde<unknown> = { serialize: String, deserialize: (bytes) => Buffer.from(bytes).toString() }
  const serdes: Record<string, Serde<unknown>> = {
    'changes the input': lossy,
    'changes it asynchronously': { ...lossy, serialize: async (value) => String(value) },
    'rejects the input': int64() as Serde<unknown>,
    'can write the input': { ...json<unknown>(), serialize: (value) => ` ${JSON.stringify(value)}` },
  }

  test.each(Object.keys(serdes))("keeps the values if the result's serde %s", async (kind) => {
    const builder = optimized()
    const orders = topic('orders', { key: string(), value: json<{ total: number }>() })
    builder
      .stream(orders)
      .selectKey(String)
      .leftJoin(builder.globalTable(topic('table', text)), String, (order) => order.total)
      .toTable({ name: 'totals', value: serdes[kind] as Serde<number> })
      .toStream()
      .mapValues(String)
      .to('out')
    const driver = new TopologyTestDriver(builder.build())
    await driver.createInputTopic(orders).pipeInput('k', { total: 7 })
    const written = driver.written.map(({ value }) => Buffer.from(value!).toString())
    expect(written).toEqual([kind === 'can write the input' ? ' {"total":7}' : '{"total":7}', '7'])
    expect(driver.written.at(-1)!.headers).toEqual([])
  })

  test.each([
    ['no default serde', undefined],
    ['another default serde', text.value],
    ['the default serde', lossy],
  ])('fails if no serde keeps the values, with %s, and names a remedy that works', async (_, standard) => {
    const run = async (
      result: Serde<unknown>,
      order: { total: number; note: unknown },
      value?: Serde<typeof order>,
    ) => {
      const builder = new StreamsBuilder({ optimization: 'all', defaults: { key: text.key, value: standard } })
      const totals: unknown[] = []
      builder
        .stream('in', text)
        .map((key) => [key, order], { value })
        .leftJoin(builder.globalTable(topic('table', text)), String, ({ total }) => total)
        .toTable({ name: 'totals', value: result as Serde<number> })
        .toStream()
        .foreach((total) => void totals.push(total))
      await new TopologyTestDriver(builder.build()).createInputTopic(topic('in', text)).pipeInput('k', 'v')
      return totals
    }
    const dated = { total: 7, note: new Date(0) }
    await expect(run(lossy, dated)).rejects.toThrow('pass a `value` serde')
    expect(await run(lossy, dated, json())).toEqual([7])
    expect(await run(json(), { total: 7, note: undefined })).toEqual([7])
  })
})

describe.each(['classic', 'streams'] as const)(
  'a join of different partition counts with the %s protocol',
  (groupProtocol) => {
    const keys = [...'abcdef']

    test.for(['merged repartition', 'explicit repartition', 'merged source'])('loses no result after a %s', (kind) =>
      Scene.run(async (scene) => {
        await scene.client.admin.createTopic({ name: 'wide', partitions: 3 })
        for (const [timestampMs, name] of ['wide', 'in'].entries())
          await scene.client.produce(
            name,
            keys.map((key) => ({ key, value: key, timestampMs })),
          )
        const builder = optimized()
        if (kind === 'merged source') builder.stream('in').to('dead')
        let stream = builder.stream(topic('in', text))
        if (kind !== 'merged source') stream = stream.selectKey(String)
        if (kind === 'explicit repartition') stream = stream.repartition()
        stream.join(builder.table(topic('wide', text)), (value) => value).to('out')
        const starting = scene.start('one', builder.build(), { groupProtocol })
        if (kind === 'merged source' || (kind === 'merged repartition' && groupProtocol === 'streams')) {
          await expect(starting).rejects.toThrow(/same number of partitions.*wide has 3/)
          return
        }
        await starting
        await scene.world.sleep(2000)
        expect((await scene.read('out')).sort()).toEqual(keys)
      }),
    )
  },
)

test('a branch that moves behind a merged repartition still gets records without a key', async () => {
  const builder = optimized()
  const kept = builder
    .stream('in', text)
    .selectKey((): string | null => null)
    .filter(() => true)
  kept.groupByKey().count().toStream().mapValues(String).to('out')
  kept.to('out')
  const driver = new TopologyTestDriver(builder.build())
  await driver.createInputTopic(topic('in', text)).pipeInput('k', 'a')
  const results = driver.written.filter((record) => record.topic === 'out')
  expect(results.map(({ value }) => Buffer.from(value!).toString())).toEqual(['a'])
})
