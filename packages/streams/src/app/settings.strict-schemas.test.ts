import { Client, type Serde, string, topic } from '@ottla/client'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { avro, jsonSchema, protobuf } from '@ottla/serdes'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { Scene, text } from '../testing/scene.ts'

const item = (...fields: object[]) => ({ type: 'record', name: 'Item', fields })
const ITEM = item({ name: 'id', type: 'string' })
const timed = (logicalType: string) => item({ name: 'at', type: { type: 'long', logicalType } })
const wide = { id: 'a', note: 'lost' }

// The serdes warn in the cases without strict schemas, and have their own tests of that.
beforeEach(() => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  return () => warn.mockRestore()
})

/** JSON Schema cannot express its rule, and its output differs from its input. */
const even = {
  '~standard': {
    vendor: 'test',
    validate: (value: number) => (value % 2 === 0 ? { value: 'transformed' } : { issues: [{ message: 'is odd' }] }),
    jsonSchema: { input: () => ({ type: 'number' }) },
  },
}

/** Code cannot be imported in virtual time. */
async function prepared(serde: Serde<unknown>, name = 'out') {
  await serde.prepare?.({ topic: name, part: 'value' })
  return topic(name, { key: string(), value: serde })
}

const connect = ({ broker }: Scene, defaults: 'safe-v1' | 'safe-v2') =>
  new Client({ bootstrapServers: 'broker:9092', platform: broker.clientPlatform, defaults, logger: false })

describe('the name safe-v2', { tags: 'slow' }, () => {
  test('reaches the serdes of a producer, also if another producer shares them', async () => {
    const out = await prepared(avro({ registry: createMemoryRegistry(), schema: ITEM }))
    await Scene.run(async (scene) => {
      const [old, safe] = [connect(scene, 'safe-v1').producer(), connect(scene, 'safe-v2').producer()]
      for (let round = 0; round < 2; round++) {
        await expect(safe.send(out, { key: 'k', value: wide })).rejects.toThrow('Item has no field note')
        await old.send(out, { key: 'k', value: wide })
      }
      await safe.send(out, { key: 'k', value: { id: 'a' } })
      const written = await scene.read('out')
      expect(written).toEqual(Array(3).fill(written[0]))
    })
  })

  test('reaches the serdes of a consumer', async () => {
    const registry = createMemoryRegistry()
    const micros = await prepared(avro({ registry, schema: timed('timestamp-micros') }))
    const millis = await prepared(avro({ registry, schema: timed('timestamp-millis') }))
    await Scene.run(async (scene) => {
      await scene.client.producer().send(micros, { key: 'k', value: { at: 5000 } })
      const readFirst = async (defaults: 'safe-v1' | 'safe-v2') => {
        for await (const { value } of connect(scene, defaults).consumer({ groupId: defaults, topics: [millis] }))
          return value
      }
      expect(await readFirst('safe-v1')).toEqual({ at: 5000 })
      await expect(readFirst('safe-v2')).rejects.toThrow('another scale or time unit')
    })
  })

  test('reaches the serdes of an application', async () => {
    const out = await prepared(avro({ registry: createMemoryRegistry(), schema: ITEM }))
    const builder = new StreamsBuilder()
    builder
      .stream('in', text)
      .mapValues((): unknown => wide)
      .to(out)
    await Scene.run(async (scene) => {
      const app = await scene.start('one', builder.build(), { defaults: 'safe-v2' })
      await scene.write('in', 'x')
      await expect(app.waitUntil('stopped')).rejects.toThrow('Item has no field note')
    })
  })
})

/** Puts a value into a store, and returns the bytes of the changelog. */
async function store(serde: Serde<unknown>, value: unknown, strictSchemas: boolean) {
  const builder = new StreamsBuilder()
  builder
    .stream('in', text)
    .mapValues(() => value)
    .toTable({ store: 'items', value: serde as Serde<object> })
  const driver = new TopologyTestDriver(builder.build(), { strictSchemas })
  await driver.createInputTopic(topic('in', text)).pipeInput('k', 'x')
  return driver.createOutputTopic(topic('test-items-changelog', text)).readValuesToList()
}

const registry = () => ({ registry: createMemoryRegistry() })
const message = { $typeName: 'Item', id: 'a' }

test.for([
  ['Avro', () => avro({ ...registry(), schema: ITEM }), { id: 'a' }, wide, 'no field note'],
  [
    'Protobuf',
    () => protobuf<unknown>({ ...registry(), schema: 'syntax = "proto3"; message Item { string id = 1; }' }),
    message,
    { ...message, note: 'lost' },
    'no field note',
  ],
  ['a validator', () => jsonSchema<unknown>({ ...registry(), schema: even }), 2, 3, 'is odd'],
] as const)(
  'a store with %s rejects a bad value, and keeps the bytes of a good one',
  async ([, create, good, bad, error]) => {
    const before = await store(create(), good, false)
    expect(before).toHaveLength(1)
    expect(await store(create(), good, true)).toEqual(before)
    expect(await store(create(), bad, false)).toHaveLength(1)
    await expect(store(create(), bad, true)).rejects.toThrow(error)
  },
)

test.for([{ unknownProperties: 'ignore' }, { defaults: 'compatible' }] as const)("a serde's own %o wins", async (own) =>
  expect(await store(avro({ ...registry(), schema: ITEM, ...own }), wide, true)).toHaveLength(1),
)

test('a source rejects a record that fails its validator, and does not transform the others', async () => {
  const serde = jsonSchema<unknown>({ ...registry(), schema: even })
  const seen: unknown[] = []
  const builder = new StreamsBuilder()
  const input = topic('in', { key: string(), value: serde })
  builder.stream(input).foreach((value) => void seen.push(value))
  const numbers = new TopologyTestDriver(builder.build(), { strictSchemas: true }).createInputTopic(input)
  await numbers.pipeInput('k', 2)
  await expect(numbers.pipeInput('k', 3)).rejects.toThrow('is odd')
  expect(seen).toEqual([2])
})
