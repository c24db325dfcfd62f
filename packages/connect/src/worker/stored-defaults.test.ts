// @module-tag slow
import { expect, it } from 'vitest'
import { z } from 'zod'
import { defineSink } from '../define/define.ts'
import { clusterSettings, simulateConnect } from '../testing/simulated-connect.ts'
import { validateConnector } from './validation/validation.ts'

const SAFE = { defaults: 'safe-v1' }
const SINK = { 'connector.class': 'Recording', topics: 'orders' }

function createSink() {
  const seen: string[] = []
  const plugin = defineSink({
    name: 'Recording',
    version: '1',
    settings: { mode: z.string().default('fast').describe('How to write.') },
    defaults: { 'safe-v1': { mode: { value: 'careful', risk: 'Rows are lost.' } } },
    start: ({ mode }) => ({
      put: (records) => void seen.push(...records.map(({ value }) => `${mode} ${JSON.stringify(value)}`)),
    }),
  })
  return { seen, plugins: [plugin] }
}

it("applies the table to the connector, its transforms, its consumer and the worker's converter", () =>
  simulateConnect(async ({ client, start, eventually }) => {
    const { seen, plugins } = createSink()
    await client.admin.createTopic({ name: 'orders', partitions: 1 })
    const schema = { type: 'struct', fields: [{ field: 'note', type: 'string', optional: true, default: 'none' }] }
    const producer = client.producer({ transactionalId: 'shop' })
    for (const note of ['aborted', null]) {
      await producer.begin()
      await producer.send('orders', { value: JSON.stringify({ schema, payload: { note } }) })
      await (note === null ? producer.commit() : producer.abort())
    }
    const { herder } = await start('one', plugins, {
      ...clusterSettings('connect'),
      'value.converter': 'JsonConverter',
      'connector.client.config.override.policy': 'None',
    })
    const transform = {
      transforms: 'r',
      'transforms.r.type': 'ReplaceField$Value',
      'transforms.r.renames': 'note:text',
    }
    await herder.putConnector('copy', { ...SINK, ...SAFE, ...transform })
    await eventually(() => expect(seen).toEqual(['careful {"text":null}']))
  }))

it.each([
  ['distributed', clusterSettings('connect')],
  ['standalone', { 'offset.storage.file.filename': '/offsets' }],
])('a %s worker gives its defaults only to new connectors, which keep them', (_mode, settings) =>
  simulateConnect(async ({ client, start, world }) => {
    const { plugins } = createSink()
    await client.admin.createTopic({ name: 'orders', partitions: 1 })
    await client.produce('orders', [{ value: 'one' }])
    const run = async (own: object, ...names: string[]) => {
      const worker = await start('one', plugins, { ...settings, ...own })
      for (const name of names) await worker.herder.putConnector(name, SINK)
      await world.sleep(20_000)
      const stored = names.map((name) => worker.herder.info(name).config.defaults)
      await worker.stop()
      return stored
    }
    expect(await run({}, 'old')).toEqual([undefined])
    expect(await run(SAFE, 'old', 'new')).toEqual([undefined, 'safe-v1'])
    expect(await run({}, 'old', 'new')).toEqual([undefined, 'safe-v1'])
  }),
)

it('lists the settings that weaken the table, and rejects an unknown table', () =>
  simulateConnect(async ({ start }) => {
    const worker = { ...clusterSettings('connect'), 'consumer.isolation.level': 'read_uncommitted' }
    const { herder } = await start('one', createSink().plugins, worker)
    const weak = { ...SINK, name: 'copy', mode: 'fast', 'task.on.gap': 'continue', 'errors.tolerance': 'all' }
    const list = async (settings: object) =>
      (await validateConnector(herder.parts, { ...weak, ...settings })).warnings!.map(
        ({ message }) => message.split(' weakens')[0],
      )
    const always = ['mode=fast', "The worker's consumer.isolation.level=read_uncommitted"]
    expect(await list({})).toEqual([])
    expect(await list(SAFE)).toEqual(['task.on.gap=continue', 'errors.tolerance=all', ...always])
    expect(await list({ ...SAFE, 'task.on.gap': 'stop', 'errors.deadletterqueue.topic.name': 'dead' })).toEqual(always)
    await expect(herder.putConnector('copy', { ...SINK, defaults: 'safe' })).rejects.toThrow(
      /defaults is "safe".*safe-v1/,
    )
  }))
