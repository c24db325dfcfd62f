import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, isTransientFailure } from '@ottla/client'
import type { ConnectValue } from '@ottla/connect-data'
import { type ConnectSchema, Decimal, float64, isSameSchema, schemas, TypedNumber } from '@ottla/connect-data'
import { connectSchemaOf } from '@ottla/connect-data/avro'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { avro, jsonSchema, RegistryClient } from '@ottla/serdes'
import { AvroParser } from '@ottla/serdes/formats'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { fileStreamSource } from '../connectors/file-stream.ts'
import { detectingConverter } from '../converters/detecting-converter.ts'
import { converters } from '../converters/index.ts'
import type { ConverterPlugin } from '../plugin.ts'
import { findPlugin } from '../plugin-name.ts'
import { sourceRecord } from '../record.ts'
import { Pipeline } from '../runtime/pipeline.ts'
import { Plugins } from '../runtime/plugins.ts'
import { transformations } from '../transforms/index.ts'
import { findUnusedConverterSettings } from '../worker/validation/unused-settings.ts'
import { validateConnector } from '../worker/validation/validation.ts'
import { avroConverter } from './avro/avro-converter.ts'
import { jsonSchemaConverter } from './json-schema/json-schema-converter.ts'
import { protobufConverter } from './protobuf/protobuf-converter.ts'

let kafka: DiskBroker
let client: Client
let server: SchemaRegistryServer
let registry: RegistryClient
let url: string

beforeAll(async () => {
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: kafka.bootstrap })
  server = await SchemaRegistryServer.start({ ...kafka.platform, client, listeners: [{ host: '127.0.0.1', port: 0 }] })
  url = `http://127.0.0.1:${server.listeners[0]!.port}`
  registry = new RegistryClient({ urls: url })
})

afterAll(async () => {
  registry?.close()
  await server?.stop()
  await client?.close()
  await kafka?.stop()
})

const converterWith = (settings: Record<string, string> = {}, plugin: ConverterPlugin = avroConverter) =>
  plugin.create({ 'schema.registry.url': url, ...settings })

const order = schemas.struct(
  {
    id: schemas.int64(),
    total: schemas.decimal(2),
    created: schemas.timestamp({ optional: true }),
    day: schemas.date(),
    small: schemas.int8({ default: 5 }),
    note: schemas.string({ optional: true, default: 'none' }),
    tags: schemas.array(schemas.string()),
    counts: schemas.map(schemas.int32(), schemas.float64()),
    by: schemas.struct({ name: schemas.string() }, { name: 'shop.Person', optional: true }),
  },
  { name: 'shop.Order', version: 3 },
)
const value = {
  id: 9007199254740993n,
  total: Decimal.parse('12.34')!,
  created: new Date(1_700_000_000_123),
  day: new Date('2023-11-14'),
  small: -1,
  note: null,
  tags: ['a', 'é'],
  counts: new Map([[7, 0.5]]),
  by: { name: 'Ann' },
}

it('registers the same schema as Confluent, and reads every value back', async () => {
  const converter = converterWith()
  const bytes = await converter.fromConnectData('orders', order, value)
  const logical = 'org.apache.kafka.connect.data'
  const { schema } = await registry.latest('orders-value')
  expect(JSON.parse(schema)).toEqual({
    type: 'record',
    name: 'Order',
    namespace: 'shop',
    fields: [
      { name: 'id', type: 'long' },
      {
        name: 'total',
        type: {
          type: 'bytes',
          scale: 2,
          precision: 64,
          'connect.version': 1,
          'connect.parameters': { scale: '2' },
          'connect.name': `${logical}.Decimal`,
          logicalType: 'decimal',
        },
      },
      {
        name: 'created',
        type: [
          'null',
          {
            type: 'long',
            'connect.version': 1,
            'connect.name': `${logical}.Timestamp`,
            logicalType: 'timestamp-millis',
          },
        ],
        default: null,
      },
      {
        name: 'day',
        type: { type: 'int', 'connect.version': 1, 'connect.name': `${logical}.Date`, logicalType: 'date' },
      },
      { name: 'small', type: { type: 'int', 'connect.default': 5, 'connect.type': 'int8' }, default: 5 },
      { name: 'note', type: [{ type: 'string', 'connect.default': 'none' }, 'null'], default: 'none' },
      { name: 'tags', type: { type: 'array', items: 'string' } },
      {
        name: 'counts',
        type: {
          type: 'array',
          items: {
            type: 'record',
            name: 'MapEntry',
            namespace: 'io.confluent.connect.avro',
            fields: [
              { name: 'key', type: 'int' },
              { name: 'value', type: 'double' },
            ],
          },
        },
      },
      {
        name: 'by',
        type: [
          'null',
          { type: 'record', name: 'Person', fields: [{ name: 'name', type: 'string' }], 'connect.name': 'shop.Person' },
        ],
        default: null,
      },
    ],
    'connect.version': 3,
    'connect.name': 'shop.Order',
  })
  const back = await converter.toConnectData('orders', bytes)
  expect(back).toEqual({ schema: order, value: { ...value, note: 'none' } })
  expect(converter.toConnectData('orders', bytes), 'known schemas take no promise').toEqual(back)
  expect(converter.fromConnectData('orders', order, value)).toEqual(bytes)
})

it('writes the same bytes as other serdes', async () => {
  const schema = schemas.struct({ a: schemas.int64(), b: schemas.string({ optional: true }), c: schemas.float64() })
  const records = [
    { a: -1, b: 'x'.repeat(200), c: 0.1 },
    { a: 2 ** 52 + 1, b: null, c: -0 },
    { a: -(2 ** 31), b: '', c: Number.NaN },
  ]
  const converter = converterWith()
  const serde = avro({ registry })
  for (const record of records) {
    const bytes = await converter.fromConnectData('records', schema, record)
    expect(bytes).toEqual(await serde.serialize(record, { topic: 'records', part: 'value' }, []))
    expect(await converter.toConnectData('records', bytes)).toMatchObject({ value: record })
  }
})

describe('values of every type', () => {
  const cases: readonly [string, ConnectSchema | null, ConnectValue][] = [
    ['an int64 of 64 bits', schemas.int64(), -(2n ** 63n)],
    ['an int32', schemas.int32(), -(2 ** 31)],
    ['a float32', schemas.float32(), 1.5],
    ['bytes', schemas.bytes(), Buffer.from([0, 255])],
    ['a decimal', schemas.decimal(-2), new Decimal(-5n, -2)],
    ['a boolean', schemas.boolean(), true],
    ['a map', schemas.map(schemas.string(), schemas.int32({ optional: true })), { a: 1, b: null }],
    ['a map with other keys', schemas.map(schemas.int32(), schemas.string()), new Map([[7, 'x']])],
    ['a list', schemas.array(schemas.array(schemas.time())), [[new Date(1)], []]],
    ['a struct', order, { ...value, note: 'x' }],
  ]
  const converters = { Avro: avroConverter, 'JSON Schema': jsonSchemaConverter }
  const all = Object.entries(converters).flatMap(([type, plugin]) =>
    cases.map((one) => [type, ...one, plugin] as const),
  )

  it.each(all)('round-trip through %s: %s', async (type, name, schema, one, plugin) => {
    const converter = converterWith({}, plugin)
    const topic = `${type} ${name}`.replaceAll(' ', '-')
    const bytes = await converter.fromConnectData(topic, schema, one)
    // As in Confluent's converter, a schema without its own version gets the subject's version.
    expect(await converter.toConnectData(topic, bytes)).toEqual({ schema: { version: 1, ...schema }, value: one })
  })

  it.each([
    ['texts', { a: [1, float64(1), 'x', null, true], b: new TypedNumber('int32', 5) }],
    ['anything', new Map([[true, 1]])],
  ])('round-trip through Avro without a schema, in maps with %s as keys', async (name, one) => {
    const converter = converterWith()
    const bytes = await converter.fromConnectData(`keys-${name}`, null, one)
    expect(await converter.toConnectData(`keys-${name}`, bytes)).toEqual({ schema: null, value: one })
  })
})

it('writes structs in Protobuf with their message indexes', async () => {
  const converter = converterWith({}, protobufConverter)
  const bytes = await converter.fromConnectData('proto', order, { ...value, created: null })
  const read = await converter.toConnectData('proto', bytes)
  expect(read.value).toEqual({ ...value, created: null, note: 'none' })
  expect(read.schema).toMatchObject({ name: 'Order', version: 1 })
  expect(converter.fromConnectData('proto', order, { ...value, created: null })).toEqual(bytes)
  const copy = await converterWith({}, protobufConverter).fromConnectData('proto-copy', read.schema, read.value)
  expect(Buffer.from(copy!).subarray(5)).toEqual(Buffer.from(bytes!).subarray(5))
})

it('registers JSON Schemas with Connect metadata, and reads those of other producers', async () => {
  const converter = converterWith({ 'use.optional.for.nonrequired': 'true' }, jsonSchemaConverter)
  const schema = schemas.struct({ id: schemas.int32(), note: schemas.string({ optional: true }) }, { name: 'Note' })
  expect(String(await converter.fromConnectData('notes', schema, { id: 1, note: null })).slice(5)).toBe(
    '{"id":1,"note":null}',
  )
  expect(JSON.parse((await registry.latest('notes-value')).schema)).toEqual({
    type: 'object',
    title: 'Note',
    properties: {
      id: { type: 'integer', 'connect.type': 'int32', 'connect.index': 0 },
      note: { oneOf: [{ type: 'null' }, { type: 'string' }], 'connect.index': 1 },
    },
  })
  const foreign = {
    type: 'object',
    properties: {
      kind: { enum: ['NEW', 'OLD'] },
      about: { oneOf: [{ type: 'integer' }, { $ref: '#/definitions/text' }] },
      size: { type: ['number', 'null'] },
    },
    required: ['kind', 'about'],
    definitions: { text: { type: 'string' } },
  }
  const serde = jsonSchema({ registry, schema: foreign })
  const bytes = await serde.serialize({ kind: 'OLD', about: 'x' }, { topic: 'foreign', part: 'value' }, [])
  const read = await converter.toConnectData('foreign', bytes as Uint8Array)
  const oneOf = 'io.confluent.connect.json.OneOf'
  expect(read.value).toEqual({
    kind: 'OLD',
    about: { [`${oneOf}.field.0`]: null, [`${oneOf}.field.1`]: 'x' },
    size: null,
  })
  const copy = await converter.fromConnectData('copied', read.schema, read.value)
  expect(String(copy).slice(5)).toBe('{"kind":"OLD","about":"x","size":null}')
})

it('registers a struct with an added field as compatible if JSON Schema objects are closed', async () => {
  const converter = converterWith({ 'object.additional.properties': 'false' }, jsonSchemaConverter)
  const id = schemas.int32()
  const envelopeOf = (fields: Record<string, ConnectSchema>) =>
    schemas.struct({ after: schemas.struct(fields, { optional: true }) })
  await converter.fromConnectData('closed', envelopeOf({ id }), { after: { id: 1 } })
  const wider = envelopeOf({ id, note: schemas.string({ optional: true }) })
  const row = { after: { id: 2, note: 'new' } }
  const bytes = await converter.fromConnectData('closed', wider, row)
  expect((await converter.toConnectData('closed', bytes)).value).toEqual(row)
})

it('rejects a list of maps in Protobuf', async () => {
  const schema = schemas.struct({ labels: schemas.array(schemas.map(schemas.string(), schemas.string())) })
  const write = async () =>
    converterWith({}, protobufConverter).fromConnectData('maps', schema, { labels: [{ a: 'b' }] })
  await expect(write()).rejects.toThrow('labels is a list of maps')
})

it('preserves enums and unions from other producers', async () => {
  const schema = {
    type: 'record',
    name: 'Event',
    fields: [
      { name: 'kind', type: { type: 'enum', name: 'Kind', symbols: ['NEW', 'OLD'] } },
      { name: 'about', type: ['int', 'string'] },
    ],
  }
  const serde = avro({ registry, schema })
  const context = { topic: 'events', part: 'value' } as const
  const bytes = await serde.serialize({ kind: 'OLD', about: 'x' }, context, [])
  const converter = converterWith({ 'enhanced.avro.schema.support': 'true', 'auto.register.schemas': 'true' })
  const { schema: found, value: event } = await converter.toConnectData('events', bytes as Uint8Array)
  expect(event).toEqual({ kind: 'OLD', about: { int: null, string: 'x' } })
  expect(found!.fields![0]!.schema.parameters).toEqual({
    'io.confluent.connect.avro.Enum': 'Kind',
    'io.confluent.connect.avro.Enum.NEW': 'NEW',
    'io.confluent.connect.avro.Enum.OLD': 'OLD',
  })
  const copy = await converter.fromConnectData('copies', found, event)
  expect(await serde.deserialize(copy!, { ...context, topic: 'copies' }, [])).toEqual({ kind: 'OLD', about: 'x' })
})

it("writes with another producer's schema: decimals in a fixed, without a scale, and added fields with defaults", async () => {
  const fields = [
    { name: 'total', type: { type: 'fixed', name: 'Money', size: 8, logicalType: 'decimal', precision: 18 } },
    { name: 'currency', type: 'string', default: 'EUR' },
  ]
  await registry.register('payment-value', { schema: JSON.stringify({ type: 'record', name: 'Payment', fields }) })
  const converter = converterWith({
    'auto.register.schemas': 'false',
    'use.latest.version': 'true',
    'latest.compatibility.strict': 'false',
  })
  const total = Decimal.parse('-5')!
  const bytes = await converter.fromConnectData(
    'payment',
    schemas.struct({ total: schemas.decimal(0) }, { name: 'Payment' }),
    { total },
  )
  expect((await converter.toConnectData('payment', bytes)).value).toEqual({ total, currency: 'EUR' })
})

it('distinguishes union branches that have the same short name', async () => {
  const schema = ['orders.Created', 'users.Created'].map((name) => ({
    type: 'record',
    name,
    fields: [{ name: 'id', type: 'int' }],
  }))
  const [serde, context] = [avro({ registry, schema }), { topic: 'created', part: 'value' } as const]
  const bytes = await serde.serialize({ 'users.Created': { id: 1 } }, context, [])
  const converter = converterWith()
  const { schema: found, value: event } = await converter.toConnectData('created', bytes as Uint8Array)
  expect(event).toEqual({ 'orders.Created': null, 'users.Created': { id: 1 } })
  const copy = await converter.fromConnectData('created-copy', found, event)
  expect(await serde.deserialize(copy!, context, [])).toEqual({ 'users.Created': { id: 1 } })
})

it('reads a field of type null, and rejects an int16 that is out of range', async () => {
  const fields = [
    { name: 'unused', type: 'null' },
    { name: 'count', type: { type: 'int', 'connect.type': 'int16' } },
  ]
  const serde = avro({ registry, schema: { type: 'record', name: 'Stock', fields } })
  const write = async (count: number) =>
    (await serde.serialize({ unused: null, count }, { topic: 'stock', part: 'value' }, [])) as Uint8Array
  const converter = converterWith({
    'auto.register.schemas': 'false',
    'use.latest.version': 'true',
    'latest.compatibility.strict': 'false',
  })
  const bytes = await write(-32768)
  const { schema, value: stock } = await converter.toConnectData('stock', bytes)
  expect(stock).toEqual({ unused: null, count: -32768 })
  expect([...(await converter.fromConnectData('stock', schema, stock))!]).toEqual([...bytes])
  const tooLarge = async () => converter.toConnectData('stock', await write(40_000))
  await expect(tooLarge()).rejects.toThrow('40000 is out of range')
})

describe("other producers' schemas", () => {
  let count = 0
  /** Registers a schema and reads a payload that was written with it. */
  async function read(plugin: ConverterPlugin, schema: unknown, payload: Uint8Array | string, settings = {}) {
    const topic = `foreign-${++count}`
    const schemaType = plugin === avroConverter ? 'AVRO' : plugin === protobufConverter ? 'PROTOBUF' : 'JSON'
    const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
    const head = Buffer.alloc(schemaType === 'PROTOBUF' ? 6 : 5)
    head.writeInt32BE((await registry.register(`${topic}-value`, { schemaType, schema: text })).id, 1)
    const converter = converterWith(settings, plugin)
    const data = await converter.toConnectData(topic, Buffer.concat([head, Buffer.from(payload)]))
    const copy = await converter.fromConnectData(`${topic}-copy`, data.schema, data.value)
    return { ...data, copy: (await converter.toConnectData(topic, copy)).value }
  }
  const record = (...fields: object[]) => ({ type: 'record', name: 'R', fields })
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 15, scale: 4 }

  it.each<[string, object, ConnectValue]>([
    ['a decimal in Base64', { type: ['null', { ...decimal, 'connect.default': 'AA==' }] }, Decimal.parse('0.0000')],
    [
      'a decimal',
      { type: [{ ...decimal, 'connect.default': 'AAAB' }, 'null'], default: '\x01' },
      Decimal.parse('0.0001'),
    ],
    ['NaN', { type: 'double', default: 'NaN' }, Number.NaN],
    ['the wrong type', { type: 'boolean', default: 'false' }, undefined],
  ])('have an Avro default of %s', (_name, field, expected) => {
    const type = new AvroParser().parse(JSON.stringify(record({ name: 'a', ...field })))
    expect(connectSchemaOf(type, 1, true)!.fields![0]!.schema.default).toEqual(expected)
  })

  it('keep the value of an enum or a fixed in an Avro union', async () => {
    const [kind, hash] = [
      { type: 'enum', name: 'Kind', symbols: ['A', 'B'] },
      { type: 'fixed', name: 'Hash', size: 1 },
    ]
    const schema = record({ name: 'a', type: ['null', 'int', kind] }, { name: 'b', type: ['bytes', hash] })
    expect((await read(avroConverter, schema, Uint8Array.of(4, 2, 2, 7))).copy).toEqual({
      a: { int: null, string: 'B' },
      b: { bytes: null, Hash: Buffer.of(7) },
    })
  })

  it('keep unset proto2 fields and unknown enum numbers', async () => {
    const settings = { 'optional.for.nullables': 'true' }
    const proto2 =
      'syntax = "proto2"; message M { optional int32 a = 1 [default = 5]; optional E e = 2; enum E { A = 1; } }'
    expect((await read(protobufConverter, proto2, Uint8Array.of(16, 1), settings)).copy).toEqual({ a: null, e: 'A' })
    const proto3 = 'syntax = "proto3"; message M { E e = 1; enum E { A = 0; } }'
    expect((await read(protobufConverter, proto3, Uint8Array.of(8, 77))).copy).toEqual({ e: '77' })
  })

  const id = { properties: { id: { type: 'integer' } } }
  it.each<[string, object, object]>([
    ['$id', { $id: 'https://example.com/a', $ref: 'b', definitions: { b: { $id: 'b', ...id } } }, { id: 1 }],
    ['allOf', { allOf: [id, { properties: { name: { type: 'string' } } }] }, { id: 1, name: 'a' }],
    [
      'a map',
      { properties: { tags: { type: 'object', additionalProperties: { type: 'string' } } } },
      { tags: { a: 'b' } },
    ],
    ['an enum of numbers', { properties: { level: { type: 'integer', enum: [1, 2] } } }, { level: 2 }],
    [
      'a dynamic reference',
      {
        $schema: 'https://json-schema.org/draft/2020-12/schema',
        ...id,
        $dynamicRef: '#audit',
        $defs: { audit: { $dynamicAnchor: 'audit', properties: { by: { type: 'string' } } } },
      },
      { id: 1, by: 'Ann' },
    ],
    ['properties next to anyOf', { ...id, anyOf: [{ properties: { by: { type: 'string' } } }] }, { id: 1, by: 'Ann' }],
    ['a property of any type', { properties: { any: {} } }, { any: [1, 'a'] }],
  ])('keep the data of a JSON Schema with %s', async (_name, schema, data) => {
    expect(await read(jsonSchemaConverter, schema, JSON.stringify(data))).toMatchObject({ value: data, copy: data })
  })

  it('add the properties next to a oneOf to each of its members', async () => {
    const oneOf = ['iban', 'card'].map((name) => ({ properties: { [name]: { type: 'string' } }, required: [name] }))
    const { value, copy } = await read(jsonSchemaConverter, { ...id, oneOf }, '{"id":1,"card":"4111"}')
    expect(Object.values(value as object)).toEqual([null, { card: '4111', id: 1 }])
    expect(copy).toEqual(value)
  })
})

describe('rejects', () => {
  const dataError = { javaClass: 'org.apache.kafka.connect.errors.DataException' }

  it.each([
    ['a value that does not fit', schemas.int32(), 'x', 'is not a valid int32'],
    ['null', schemas.int32(), null, 'is not optional'],
    [
      'two structs of one name',
      schemas.struct({ a: schemas.struct({ x: schemas.int32() }), b: schemas.struct({ y: schemas.int32() }) }),
      { a: { x: 1 }, b: { y: 1 } },
      'needs one',
    ],
  ])('%s', async (name, schema, one, message) => {
    const convert = async () => converterWith().fromConnectData(name.replaceAll(' ', '-'), schema, one)
    await expect(convert()).rejects.toMatchObject({ ...dataError, message: expect.stringContaining(message) })
  })

  it('corrupt data', async () => {
    const converter = converterWith()
    const schema = schemas.array(schemas.string())
    const bytes = Buffer.from((await converter.fromConnectData('damaged', schema, ['abc']))!)
    const convert = async (data: Buffer) => converter.toConnectData('damaged', data)
    await expect(convert(bytes.subarray(0, -2))).rejects.toMatchObject(dataError)
    await expect(convert(Buffer.from('abc'))).rejects.toMatchObject(dataError)
    const huge = Buffer.concat([bytes.subarray(0, 5), Buffer.from('feffffffff0f', 'hex')])
    await expect(convert(huge)).rejects.toMatchObject({ message: expect.stringContaining('do not fit into') })
  })

  it.each(['bearer.auth.client.id', 'schema.registry.basic.auth.user.info'])(
    '%s fails validation, but not a task that inherits it from the worker',
    async (name) => {
      const settings = {
        'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
        'value.converter': avroConverter.className,
        'value.converter.schema.registry.url': 'http://127.0.0.1:1',
        [`value.converter.${name}`]: 'user:secret',
      }
      const problem = expect.stringContaining(`${name} is not supported`)
      const plugins = new Plugins([fileStreamSource])
      const pipeline = new Pipeline(plugins, { connector: {}, worker: settings })
      pipeline.close()
      expect(findUnusedConverterSettings(plugins, settings)).toEqual([
        { setting: `value.converter.${name}`, message: problem },
      ])
      const parts = {
        plugins,
        properties: {},
        config: {},
        secrets: { resolve: (properties: object) => ({ properties, secrets: [] }) },
      }
      const { configs } = await validateConnector(parts as never, {
        ...settings,
        'connector.class': fileStreamSource.className,
      })
      expect(configs.find(({ value }) => value?.name === 'value.converter')?.value?.errors).toEqual([problem])
    },
  )

  it('unsupported settings', () => {
    expect(() => converterWith({ 'allow.optional.map.keys': 'true' })).toThrow('only false is supported')
    expect(() => avroConverter.create({})).toThrow('schema.registry.url has to be set')
  })
})

describe('a recursive schema', () => {
  const leaf = { label: 'b', next: null, children: [] }
  const tree = { label: 'a', next: leaf, children: [{ ...leaf, next: leaf }] }
  const avroNode = JSON.stringify({
    type: 'record',
    name: 'Node',
    fields: [
      { name: 'label', type: 'string' },
      { name: 'next', type: ['null', 'Node'] },
      { name: 'children', type: { type: 'array', items: 'Node' }, default: [] },
    ],
  })
  const jsonNode = JSON.stringify({
    type: 'object',
    properties: {
      label: { type: 'string' },
      next: { oneOf: [{ type: 'null' }, { $ref: '#' }] },
      children: { type: 'array', items: { $ref: '#' } },
    },
  })
  const protoNode = 'syntax = "proto3"; message Node { string label = 1; Node next = 2; repeated Node children = 3; }'
  const cases = [
    ['AVRO', avroConverter, avroNode, Buffer.from('0261020262000002026202026200000000', 'hex')],
    ['JSON', jsonSchemaConverter, jsonNode, Buffer.from(JSON.stringify(tree))],
    ['PROTOBUF', protobufConverter, protoNode, Buffer.from('000a016112030a01621a080a016212030a0162', 'hex')],
  ] as const

  async function read([schemaType, plugin, schema, data]: readonly [
    (typeof cases)[number][0],
    ConverterPlugin,
    string,
    Buffer,
  ]) {
    const prefix = Buffer.alloc(5)
    prefix.writeInt32BE((await registry.register(`tree-${schemaType}-value`, { schema, schemaType })).id, 1)
    return converterWith({}, plugin).toConnectData(`tree-${schemaType}`, Buffer.concat([prefix, data]))
  }

  it.each(cases)('is read from %s, and written in each format', async (...given) => {
    const { schema, value: found } = await read(given)
    expect(found).toEqual(tree)
    expect(isSameSchema(schema, (await read(given)).schema)).toBe(true)
    for (const [schemaType, plugin] of cases) {
      const converter = converterWith({}, plugin)
      const topic = `tree-${given[0]}-${schemaType}`
      const bytes = await converter.fromConnectData(topic, schema, tree)
      expect((await converter.toConnectData(topic, bytes)).value).toEqual(tree)
    }
    const json = (enable: string) =>
      findPlugin(converters, 'Json')!.create({ 'schemas.enable': enable }).fromConnectData('t', schema, tree)
    expect(String(json('false'))).toBe(JSON.stringify(tree))
    expect(() => json('true')).toThrow('set schemas.enable=false')
    const flatten = findPlugin(transformations, 'Flatten$Value')!.create({})
    expect(() => flatten.apply(sourceRecord({ topic: 't', valueSchema: schema, value: tree }))).toThrow(
      'contains itself',
    )
  })

  it('rejects data that is nested too deeply', async () => {
    const endless = Buffer.alloc(200_000, '0002', 'hex')
    await expect(read(['AVRO', avroConverter, avroNode, endless])).rejects.toThrow(
      'nested in itself more than 1000 times',
    )
  })
})

it.each([avroConverter, protobufConverter])(
  '$className scrubs invalid column names if configured to',
  async (plugin) => {
    const columns = { 'unit price': 1, '1st': 2, größe: 3 }
    const fields = Object.fromEntries(Object.keys(columns).map((name) => [name, schemas.int32()]))
    const schema = schemas.struct(fields, { name: 'my-db.order items' })
    const topic = `scrubbed-${plugin.className}`
    await expect(async () => converterWith({}, plugin).fromConnectData(topic, schema, columns)).rejects.toThrow()
    const converter = converterWith({ 'scrub.invalid.names': 'true' }, plugin)
    const { value: found } = await converter.toConnectData(
      topic,
      await converter.fromConnectData(topic, schema, columns),
    )
    expect(found).toEqual({ unit_price: 1, x1st: 2, gr_C3_B6_C3_9Fe: 3 })
  },
)

describe('with the latest Avro schema of a subject', () => {
  let count = 0
  async function roundTrip(type: object, schema: ConnectSchema, item: ConnectValue) {
    const topic = `units-${++count}`
    await registry.register(`${topic}-value`, { schema: JSON.stringify(type) })
    const converter = converterWith({
      'auto.register.schemas': 'false',
      'use.latest.version': 'true',
      'latest.compatibility.strict': 'false',
    })
    return (await converter.toConnectData(topic, await converter.fromConnectData(topic, schema, item))).value
  }
  const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 12, scale })
  const time = (unit: string) => ({ type: 'long', logicalType: `timestamp-${unit}` })

  it.each<[object, ConnectSchema, ConnectValue, ConnectValue]>([
    [decimal(4), schemas.decimal(2), value.total, Decimal.parse('12.3400')],
    [['null', decimal(1)], schemas.decimal(2), Decimal.parse('12.30'), Decimal.parse('12.3')],
    [time('micros'), schemas.timestamp(), value.created, 1_700_000_000_123_000],
    [time('millis'), schemas.int64({ name: 'io.debezium.time.MicroTimestamp' }), -1500, new Date(-2)],
  ])('converts to the unit of %j', async (type, schema, item, expected) => {
    expect(await roundTrip(type, schema, item)).toEqual(expected)
  })

  it('does not round a decimal', async () => {
    await expect(roundTrip(decimal(1), schemas.decimal(2), value.total)).rejects.toThrow('scale 1')
  })
})

it('does not blame a record for a read-only registry', async () => {
  await registry.request('PUT', '/mode/frozen-value', { mode: 'READONLY' })
  await expect(converterWith().fromConnectData('frozen', order, value)).rejects.toSatisfy(isTransientFailure)
})

it.each([jsonSchemaConverter, detectingConverter])('$className reports a value that it replaces', async (plugin) => {
  const schema = '{"type":"object","properties":{"price":{"type":"number"}}}'
  const { id } = await registry.register('prices-value', { schemaType: 'JSON', schema })
  const converter = converterWith({}, plugin)
  const losses: unknown[] = []
  converter.watchLosses?.((loss) => void losses.push(loss), false)
  for (const price of ['12.50', '0.0', '"12.50"']) {
    const bytes = Buffer.from(`\0\0\0\0\0{"price":${price}}`)
    bytes.writeInt32BE(id, 1)
    await converter.toConnectData('prices', bytes)
  }
  expect(losses).toEqual([expect.objectContaining({ code: 'VALUE_REPLACED', subject: 'price' })])
})

it.each([jsonSchemaConverter, detectingConverter])('$className reports a property that it drops', async (plugin) => {
  const schema = '{"type":"object","properties":{"id":{"type":"integer"}}}'
  const { id } = await registry.register('open-value', { schemaType: 'JSON', schema })
  const converter = converterWith({}, plugin)
  const losses: unknown[] = []
  converter.watchLosses?.((loss) => void losses.push(loss), true)
  for (const json of ['{"id":1}', '{"id":1,"note":null}', '{"id":1,"note":"gift"}']) {
    const bytes = Buffer.from(`\0\0\0\0\0${json}`)
    bytes.writeInt32BE(id, 1)
    await converter.toConnectData('open', bytes)
  }
  expect(losses).toMatchObject([{ code: 'FIELD_DROPPED', subject: 'note' }])
})
