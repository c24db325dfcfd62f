import { json, type Serde, string, topic } from '@ottla/client'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { avro, protobuf } from '@ottla/serdes'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { QueryableStoreTypes, StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { Scene, text } from '../testing/scene.ts'

type Item = { id: string }

/** Returns the serdes of two compatible versions of a schema, and a function that encodes an item with one. */
async function createVersions(part: 'key' | 'value') {
  const registry = createMemoryRegistry()
  const withFields = (...more: object[]) =>
    avro<Item>({
      registry,
      schema: { type: 'record', name: 'Item', fields: [{ name: 'id', type: 'string' }, ...more] },
    })
  const [older, newer] = [withFields(), withFields({ name: 'unit', type: 'string', default: 'kg' })]
  const encode = async (serde: Serde<Item>, id: string) => serde.serialize({ id }, { topic: 'in', part }, [])
  // Code cannot be imported in virtual time.
  for (const serde of [older, newer]) await serde.prepare?.({ topic: 'in', part })
  return { older, newer, encode }
}

describe('after a restart with a new schema', { tags: 'slow' }, () => {
  test.for(['joinByForeignKey', 'leftJoinByForeignKey'] as const)(
    '%s updates the results of old rows',
    async (kind) => {
      const { older, newer, encode } = await createVersions('value')
      const build = (value: Serde<Item>) => {
        const builder = new StreamsBuilder()
        const [items, prices] = [builder.table('in', { key: string(), value }), builder.table('table', text)]
        items[kind as 'joinByForeignKey'](
          prices,
          ({ id }) => id,
          (_, price) => price,
        )
          .toStream()
          .to('out', text)
        return builder.build()
      }
      await Scene.run(async (scene) => {
        await scene.write('table', '1')
        const app = await scene.start('one', build(older))
        await scene.world.sleep(1000)
        await scene.client.produce('in', [{ key: 'order', value: await encode(older, 'k') }])
        await scene.expectRecords('out', ['1'])
        await app.close()
        await scene.start('two', build(newer))
        await scene.write('table', '2')
        await scene.world.sleep(3000)
        expect(await scene.read('out')).toEqual(['1', '2'])
      })
    },
  )

  test.for([
    ['the keys of a store', 'app', 'count', 'another schema'],
    ['the keys of a window store', 'app', 'windows', 'another schema'],
    ['the keys of a versioned store', 'app', 'versions', 'another schema'],
    ['the keys of the input', 'producer', 'count', 'unexpected partition'],
  ] as const)('a change in %s is reported', async ([, changed, kind, warning]) => {
    const { older, newer, encode } = await createVersions('key')
    await Scene.run(async (scene) => {
      const run = async (serdes: Record<typeof changed, Serde<Item>>) => {
        for (const id of 'abcdefgh')
          await scene.client.produce('in', [{ key: await encode(serdes.producer, id), value: '' }])
        const builder = new StreamsBuilder()
        const groups = builder.stream('in', { key: serdes.app, value: string() }).groupByKey()
        if (kind === 'windows') groups.windowedBy(TimeWindows.ofSizeWithNoGrace('1d')).count()
        else groups.count(kind === 'versions' ? { store: 'counts', history: '1d' } : {})
        const app = await scene.start('one', builder.build())
        await scene.world.sleep(1000)
        await app.close()
        return scene.warnings.join()
      }
      const same = { app: older, producer: older }
      await run(same)
      expect(await run(same)).toBe('')
      expect(await run({ ...same, [changed]: newer })).toContain(warning)
    }, 2)
  })
})

const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
const id = { name: 'id', type: 'string' }
const unit = { name: 'unit', type: 'string', default: 'kg' }

test('keys of several types in one topic are not reported as misplaced', { tags: 'slow' }, async () => {
  const registry = createMemoryRegistry()
  const types = ['order', 'invoice'].map((name) => record(name, { name, type: 'int' }))
  const key = avro({ registry, subjects: 'RecordName' })
  const context = { topic: 'in', part: 'key' } as const
  const records: { key: Uint8Array; value: string }[] = []
  for (const schema of types) {
    const serde = avro({ registry, schema, subjects: 'RecordName' })
    for (let n = 0; n < 8; n++)
      records.push({ key: (await serde.serialize({ [schema.name]: n }, context, [])) as Uint8Array, value: '' })
  }
  for (const one of records) await key.deserialize(one.key, context, [])
  await Scene.run(async (scene) => {
    await scene.client.produce('in', records)
    const builder = new StreamsBuilder()
    builder.table('in', { key, value: string() }).mapValues(String, { store: 'rows', key: json(), value: string() })
    const app = await scene.start('one', builder.build())
    await scene.until(() => [...app.store('rows', QueryableStoreTypes.keyValueStore()).all()].length === 16)
    expect(scene.warnings).toEqual([])
  }, 2)
})

/** Leaves out the warning of the serde that drops a property, which the tests' own producer causes too. */
const ownWarnings = (warn: { mock: { calls: unknown[][] } }) =>
  warn.mock.calls.filter(([, options]) => (options as { code?: string } | undefined)?.code !== 'OTTLA_PROPERTY_DROPPED')

describe('a serde without a schema', () => {
  const avroOf = (...fields: object[]) =>
    JSON.stringify(record('Change', { name: 'after', type: record('Item', ...fields) }))
  const protoOf = (more: string) =>
    `syntax = "proto3"; message Change { Item after = 1; } message Item { string id = 1; ${more} }`
  const [short, long] = [{ after: { id: 'k' } }, { after: { id: 'k', unit: 'g' } }]

  describe.for([
    ['an Avro field is added', avro, [avroOf(id), avroOf(id, unit)], [short, long]],
    ['a required Avro field is removed', avro, [avroOf(id, { ...id, name: 'unit' }), avroOf(id)], [long, short]],
    ['a Protobuf field is added', protobuf, [protoOf(''), protoOf('string unit = 2;')], [short, long]],
  ] as const)('if %s', ([, format, schemas, values]) => {
    test.for(['table', 'globalTable', 'repartition'] as const)('keeps all fields in a %s', async (kind) => {
      const registry = createMemoryRegistry()
      const typed = (schema?: string) =>
        topic('in', { key: string(), value: (format as typeof avro)<object>({ registry, ...(schema && { schema }) }) })
      await typed(schemas[0]).value.prepare?.({ topic: 'in', part: 'value' })
      const builder = new StreamsBuilder()
      const seen = new Map<string, unknown>()
      if (kind === 'repartition')
        builder
          .stream(typed())
          .repartition()
          .foreach((value, key) => void seen.set(key, value))
      else builder[kind](typed(), { store: 'rows' })
      const driver = new TopologyTestDriver(builder.build())
      for (const run of ['first', 'restarted']) {
        const rows = kind === 'repartition' ? seen : driver.store('rows', QueryableStoreTypes.keyValueStore())
        for (const version of [0, 1] as const) {
          await driver.createInputTopic(typed(schemas[version])).pipeInput(run + version, values[version])
          expect(rows.get(run + version)).toMatchObject(values[version])
        }
        await driver.restart()
      }
    })
  })

  describe.for([
    ['Avro', avro, [avroOf(id), avroOf(id, unit)]],
    ['Protobuf', protobuf, [protoOf(''), protoOf('string unit = 2;')]],
  ] as const)('with %s', ([, format, schemas]) => {
    const header = { schemaIdIn: 'header' } as const
    describe.for([
      [{}, { useLatest: true }],
      [header, {}],
      [header, { ...header, useLatest: true }],
    ] as const)('that is written with %j and read with %j', ([writing, reading]) => {
      test.for(['table', 'repartition'] as const)('keeps a newer field in a %s', async (kind) => {
        const registry = createMemoryRegistry()
        const typed = (options: object) =>
          topic('in', { key: string(), value: (format as typeof avro)<object>({ registry, ...options }) })
        await typed({ schema: schemas[0] }).value.prepare?.({ topic: 'in', part: 'value' })
        const builder = new StreamsBuilder()
        const seen = new Map<string, unknown>()
        if (kind === 'table') builder.table(typed(reading), { store: 'rows' })
        else
          builder
            .stream(typed(reading))
            .repartition()
            .foreach((value, key) => void seen.set(key, value))
        const driver = new TopologyTestDriver(builder.build())
        for (const run of ['first', 'restarted']) {
          for (const [version, value] of [short, long].entries())
            await driver
              .createInputTopic(typed({ ...writing, schema: schemas[version] }))
              .pipeInput(run + version, value)
          const rows = kind === 'table' ? driver.store('rows', QueryableStoreTypes.keyValueStore()) : seen
          expect([`${run}0`, `${run}1`, 'first1'].map((key) => rows.get(key))).toMatchObject([short, long, long])
          await driver.restart()
        }
      })
    })
  })

  /** Registers the versions of the input, and repartitions it. */
  async function repartition(reading: object, ...versions: { schema: string; metadata?: object; ruleSet?: object }[]) {
    const registry = createMemoryRegistry()
    for (const version of versions) await registry.register('in-value', version)
    const typed = (options: object) => topic('in', { key: string(), value: avro<object>({ registry, ...options }) })
    const input = typed(reading)
    const builder = new StreamsBuilder()
    const seen: unknown[] = []
    builder
      .stream(input)
      .repartition()
      .foreach((value) => void seen.push(value))
    const driver = new TopologyTestDriver(builder.build())
    const send = (writing: object, value: object) => driver.createInputTopic(typed(writing)).pipeInput('k', value)
    return { input, seen, send }
  }

  test('keeps a removed field if the first record has an older GUID', async () => {
    const { seen, send } = await repartition({}, { schema: avroOf(id, unit) }, { schema: avroOf(id) })
    await send({ schema: avroOf(id, unit), schemaIdIn: 'header' }, long)
    expect(seen).toEqual([long])
  })

  test('still writes header ids to its own topic after it has written an internal one', async () => {
    const { input, send } = await repartition({ schemaIdIn: 'header' }, { schema: avroOf(id) })
    await send({}, short)
    const headers: never[] = []
    await input.value.serialize(short, { topic: 'in', part: 'value' }, headers)
    expect(headers).toHaveLength(1)
  })

  test('does not warn of a newer version that it migrates to the one that it writes', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    onTestFinished(() => warn.mockRestore())
    const down = { name: 'down', kind: 'TRANSFORM', type: 'JSONATA', mode: 'DOWNGRADE', expr: '$' }
    const { seen, send } = await repartition(
      { latestWith: { major: '1' } },
      { schema: avroOf(id), metadata: { properties: { major: '1' } } },
      { schema: avroOf(id, unit), metadata: { properties: { major: '2' } }, ruleSet: { migrationRules: [down] } },
    )
    for (const major of '12') await send({ latestWith: { major } }, long)
    expect([seen, ownWarnings(warn)]).toEqual([[short, short], []])
  })

  const rule = { name: 'any', kind: 'CONDITION', type: 'CEL', mode: 'READ', expr: 'true' }
  test.for([
    ['has read rules', 'in-value', { ruleSet: { domainRules: [rule] } }],
    ['is in another subject', 'Change', {}],
  ] as const)('warns once of a newer version that %s', async ([, subject, more]) => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    onTestFinished(() => warn.mockRestore())
    const registry = createMemoryRegistry()
    await registry.register('in-value', { schema: avroOf(id) })
    const typed = (options: object) => topic('in', { key: string(), value: avro<object>({ registry, ...options }) })
    const builder = new StreamsBuilder()
    builder.table(typed({}), { store: 'rows' })
    const driver = new TopologyTestDriver(builder.build())
    await driver.createInputTopic(typed({})).pipeInput('a', short)
    await registry.register(subject, { schema: avroOf(id, unit), ...more })
    const newer = subject === 'Change' ? { schema: avroOf(id, unit), subjects: 'RecordName', schemaIdIn: 'header' } : {}
    for (const key of 'bc') await driver.createInputTopic(typed(newer)).pipeInput(key, long)
    expect(driver.store('rows', QueryableStoreTypes.keyValueStore()).get('c')).toEqual(short)
    expect(ownWarnings(warn)).toEqual([[expect.stringContaining('drop any fields')]])
  })

  test("keeps a foreign-key join right if another task's start finds a new version", async () => {
    const registry = createMemoryRegistry()
    const register = (...fields: object[]) =>
      registry.register('in-value', { schema: JSON.stringify(record('Item', ...fields)) })
    await register(id)
    const [items, prices] = [topic('in', { key: string(), value: avro<Item>({ registry }) }), topic('table', text)]
    const builder = new StreamsBuilder()
    const results: unknown[] = []
    builder
      .table(items)
      .joinByForeignKey(
        builder.table(prices),
        (item) => item.id,
        (_, price) => price,
      )
      .toStream()
      .foreach((price) => void results.push(price))
    const driver = new TopologyTestDriver(builder.build())
    await driver.createInputTopic(prices).pipeInput('k', '1')
    await driver.createInputTopic(items).pipeInput('order', { id: 'k' })
    await register(id, unit)
    await items.value.prepare?.({ topic: 'in', part: 'value' })
    await driver.createInputTopic(prices).pipeInput('k', '2')
    expect(results).toEqual(['1', '2'])
  })
})
