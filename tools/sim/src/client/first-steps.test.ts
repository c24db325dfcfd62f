// @module-tag sim
import { SimulatedBroker } from '@ottla/broker/testing'
import { valueAsString } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { play, Stage } from './stage.ts'

async function playWith(settings: Record<string, string>, body: (stage: Stage) => Promise<void>) {
  const world = new World(1)
  const broker = await SimulatedBroker.prepare(world, {
    settings: { 'offsets.topic.num.partitions': '1', ...settings },
  })
  await world.run(() => broker.start().then(() => body(new Stage(world, broker))))
}

it('warns once of a missing topic, for which the producer and the consumer keep waiting', () =>
  playWith({ 'auto.create.topics.enable': 'false' }, async (stage) => {
    const sending = stage.client().producer().send('ordrs', { value: 'x' })
    const options = { topics: ['ordrs'], autoOffsetReset: 'earliest', metadataMaxAgeMs: 5000 } as const
    const polling = stage.client().consumer(options).poll({ timeoutMs: 60_000 })
    await stage.world.sleep(20_000)
    const warning = { message: expect.stringContaining('does not exist'), fields: { topic: 'ordrs' } }
    expect(stage.warnings).toEqual([warning, warning])
    await stage.client().admin.createTopic({ name: 'ordrs', partitions: 1 })
    await sending
    expect((await polling).map(valueAsString)).toEqual(['x'])
  }))

it('names advertised.listeners if only the bootstrap address works', () =>
  playWith({ 'advertised.listeners': 'PLAINTEXT://broker:9999' }, async (stage) => {
    void Promise.allSettled([stage.client().producer().send('a', { value: 'x' })])
    await stage.until(() => stage.messages.some((message) => message.includes('advertised.listeners')), 8000)
    expect(stage.warnings.filter(({ fields }) => fields.address === 'broker:9999')).toHaveLength(1)
  }))

it.each(['classic', 'consumer'] as const)(
  'delivers a record that is sent in onAssigned, with the %s protocol',
  (groupProtocol) =>
    play(async (stage, client) => {
      await client.produce('a', [{ value: 'before' }])
      const onAssigned = async () => void (await client.produce('a', [{ value: 'after' }]))
      const consumer = stage.client().consumer({ groupId: 'g', topics: ['a'], groupProtocol, onAssigned })
      expect((await consumer.poll({ timeoutMs: 20_000 })).map(valueAsString)).toEqual(['after'])
    }),
)

it.each(['classic', 'consumer'] as const)(
  'subscribes to names and patterns together, with the %s protocol',
  (groupProtocol) =>
    play(async (stage, client) => {
      for (const name of ['aa', 'c']) await client.admin.createTopic({ name, partitions: 1 })
      const consumer = stage.client().consumer({ groupId: 'g', topics: ['a', /^b/, /c$/], groupProtocol })
      await consumer.poll({ timeoutMs: 20_000 })
      expect(consumer.assigned.map(({ topic }) => topic).sort()).toEqual(['a', 'b', 'b', 'c'])
    }),
)

it("reports librdkafka's settings and arguments with the names to use", () =>
  play(async (stage, client) => {
    expect(() => client.producer({ 'queue.buffering.max.ms': 5 } as never)).toThrow('did you mean linger.ms?')
    expect(() => client.consumer({ 'enable.auto.offset.store': false } as never)).toThrow('autoCommitMarks')
    client.producer({ partitioner: 'murmur2_random' as never })
    client.producer({ partitioner: 'consistent_random' as never })
    await client.consumer({}).assign([{ topic: 'a', partition: 0, offset: 4 } as never])
    expect(stage.messages).toEqual([expect.stringContaining("'consistent-random'"), expect.stringContaining('seek(')])
  }))
