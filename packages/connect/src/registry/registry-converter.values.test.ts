import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { type ConnectSchema, type ConnectValue, Decimal, schemas } from '@ottla/connect-data'
import type { Gap } from '@ottla/platform/gaps'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { JsonConverter } from '../converters/json/json-converter.ts'
import { avroConverter } from './avro/avro-converter.ts'
import { jsonSchemaConverter } from './json-schema/json-schema-converter.ts'
import { protobufConverter } from './protobuf/protobuf-converter.ts'

let kafka: DiskBroker
let client: Client
let server: SchemaRegistryServer
let registry: RegistryClient
let url: string
let count = 0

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

const plugins = { AVRO: avroConverter, JSON: jsonSchemaConverter, PROTOBUF: protobufConverter }
const EXACT = { 'exact.values': 'true' }

/** Registers a schema, and returns functions that read and write with one watched converter. JSON is text, and the rest is hex. */
async function open(schemaType: keyof typeof plugins, schema: string | object, settings = {}) {
  const topic = `topic${count++}`
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  const { id } = await registry.register(`${topic}-value`, { schemaType, schema: text })
  const converter = plugins[schemaType].create({ 'schema.registry.url': url, ...settings })
  const gaps: string[] = []
  converter.watchLosses!((gap) => void gaps.push(`${(gap as Gap).code} ${(gap as Gap).subject}`), false)
  const prefix = Buffer.alloc(schemaType === 'PROTOBUF' ? 6 : 5)
  prefix.writeInt32BE(id, 1)
  const encoding = schemaType === 'JSON' ? 'utf8' : 'hex'
  const read = async (payload: string) =>
    converter.toConnectData(topic, Buffer.concat([prefix, Buffer.from(payload, encoding)]))
  const write = async (own: ConnectSchema | null, value: ConnectValue, target = `${topic}-copy`) =>
    Buffer.from((await converter.fromConnectData(target, own, value))!).toString(encoding, prefix.length)
  const copy = async (payload: string) => {
    const found = await read(payload)
    return write(found.schema, found.value)
  }
  const copiedSchema = async () => (await registry.latest(`${topic}-copy-value`)).schema
  return { topic, read, write, copy, gaps, copiedSchema }
}

const object = (properties: object, more = {}) => ({ type: 'object', properties, ...more })
const [integer, string] = [{ type: 'integer' }, { type: 'string' }]

describe('JSON Schema', () => {
  it('reads a missing optional property as null, and keeps the schema of complete records', async () => {
    const { read, copy, gaps } = await open('JSON', object({ id: integer, note: string }, { required: ['id'] }))
    expect(await copy('{"id":1}')).toBe('{"id":1,"note":null}')
    expect(await copy('{"id":2,"note":"a"}')).toBe('{"id":2,"note":"a"}')
    expect((await read('{"id":2,"note":"a"}')).schema!.fields![1]!.schema).toEqual({ type: 'string' })
    await expect(read('{"note":"a"}')).rejects.toThrow('in the field id, null is not a valid int64')
    expect(gaps).toEqual([])
  })

  it('reads and writes a map with optional keys as the entries that its schema declares', async () => {
    const entry = object({ key: { oneOf: [{ type: 'null' }, string] }, value: integer })
    const { copy } = await open('JSON', { type: 'array', items: entry, 'connect.type': 'map' })
    const entries = '[{"key":"a","value":1},{"key":null,"value":2}]'
    expect(await copy(entries)).toBe(entries)
    expect(await copy('{"a":1}')).toBe('[{"key":"a","value":1}]')
  })

  it('writes a typed record to a subject after a schemaless one of the same schema', async () => {
    const { copy } = await open('JSON', { oneOf: [object({ a: integer }), string] })
    for (const json of ['{"a":1,"b":2}', '"x"']) expect(await copy(json)).toBe(json)
  })

  const tree = { definitions: { list: { type: 'array', items: { $ref: '#/definitions/list' } } } }

  it.each<[string, object, string, string[]]>([
    [
      'an undeclared property',
      object({ a: object({ b: integer }) }),
      '{"a":{"b":1,"c":[1.0,null]}}',
      ['FIELD_DROPPED a.c'],
    ],
    [
      'a null with a default',
      object({ a: { type: ['string', 'null'], default: 'x' } }),
      '{"a":null}',
      ['VALUE_REPLACED a'],
    ],
    [
      'a uint64',
      object({ a: { ...integer, maximum: 2 ** 64 } }),
      '{"a":18446744073709551615}',
      ['VALUE_OUT_OF_RANGE a'],
    ],
    ['a long number', object({ a: { type: 'number' } }), '{"a":1700000000123456789}', ['PRECISION_LOST a']],
    ['a schemaless integer', {}, '[18446744073709551615]', ['VALUE_OUT_OF_RANGE value']],
    ['an untyped property', object({ a: {}, b: integer }), '{"a":{"x":"y"}}', []],
    ['a union of open objects', object({ a: { oneOf: [object({ b: integer }), string] } }), '{"a":{"b":1,"c":2}}', []],
    ['a union with a default', object({ a: { type: ['integer', 'string'], default: 1 } }), '{"a":"x"}', []],
    ['recursive arrays', object({ a: { $ref: '#/definitions/list' } }, tree), '{"a":[[],[[]]]}', []],
    ['a property without a name', object({ a: string, '': string }), '{"a":"x","":"y"}', []],
  ])('keeps %s with exact.values, and otherwise keeps or reports it', async (_name, schema, json, gaps) => {
    const exact = await open('JSON', schema, EXACT)
    expect([await exact.copy(json), exact.gaps]).toEqual([json, []])
    const usual = await open('JSON', schema)
    expect([(await usual.copy(json)) === json, usual.gaps]).toEqual([gaps.length === 0, gaps])
  })

  it('gives other converters JSON text as a string, unless they write plain JSON', async () => {
    const { schema, value } = await (await open('JSON', object({ a: {} }), EXACT)).read('{"a":[1],"b":2}')
    expect(value).toEqual({ a: '[1]', _additional: '{"b":2}' })
    const plain = new JsonConverter({ 'schemas.enable': 'false' })
    expect(String(plain.fromConnectData('t', schema, value))).toBe('{"a":[1],"b":2}')
    const enveloped = new JsonConverter({})
    expect(enveloped.toConnectData('t', enveloped.fromConnectData('t', schema, value)).value).toEqual(value)
  })
})

describe('Protobuf', () => {
  const file = (fields: string, more = '') =>
    `syntax = "proto3"; ${['protobuf/timestamp', 'protobuf/struct', 'type/date', 'type/timeofday'].map((name) => `import "google/${name}.proto";`).join('')} message M { ${fields} } ${more}`

  it.each<[string, string, string[]]>([
    ['uint64 a = 1;', '08ffffffffffffffffff01', ['VALUE_OUT_OF_RANGE M.a']],
    ['map<fixed64, sint32> a = 1;', '0a0b09ffffffffffffffff1001', ['VALUE_OUT_OF_RANGE M.a']],
    ['google.protobuf.Timestamp a = 1;', '0a0408011001', ['PRECISION_LOST M.a']],
    ['google.type.TimeOfDay a = 1;', '0a0408012001', ['PRECISION_LOST M.a']],
    ['google.type.Date a = 1;', '0a00', ['FIELD_DROPPED M.a']],
    ['optional int32 a = 1; optional int32 b = 2;', '1000', ['VALUE_REPLACED M.a']],
    [
      'message AEntry { string key = 1; int32 value = 2; } repeated AEntry a = 1;',
      '0a0210010a021002',
      ['FIELD_DROPPED M.a'],
    ],
    ['google.protobuf.Struct a = 1; double b = 2;', '0a070a050a01611200110000000000000080', []],
  ])('keeps %s with exact.values, and otherwise reports what it changes', async (fields, hex, gaps) => {
    const exact = await open('PROTOBUF', file(fields), EXACT)
    expect([await exact.copy(hex), exact.gaps]).toEqual([hex, []])
    const usual = await open('PROTOBUF', file(fields))
    await usual.copy(hex)
    expect(usual.gaps).toEqual(gaps)
  })

  it('reads exact values as types that sinks know', async () => {
    const fields = 'uint64 a = 1; google.protobuf.Timestamp b = 2; google.type.Date c = 3;'
    const hex = '08ffffffffffffffffff011204080110011a0308e80f'
    expect((await (await open('PROTOBUF', file(fields), EXACT)).read(hex)).value).toEqual({
      a: Decimal.parse('18446744073709551615'),
      b: '1970-01-01T00:00:01.000000001Z',
      c: '2024-00-00',
    })
  })

  it('reports an unknown field', async () => {
    const { read, gaps } = await open('PROTOBUF', file('int32 a = 1;'), EXACT)
    await read('08011001')
    expect(gaps).toEqual(['FIELD_DROPPED M.2'])
  })

  it.each([{}, EXACT])('writes types and constants whose short names clash, with %j', async (settings) => {
    const others = `message A { message T { int32 x = 1; } enum E { NONE = 0; ONE = 1; } }
      message B { message T { string y = 1; } enum E { NONE = 0; TWO = 2; } }`
    const { copy } = await open('PROTOBUF', file('A.T a = 1; B.T b = 2; A.E c = 3; B.E d = 4;', others), settings)
    const hex = '0a02080112030a016118012002'
    expect(await copy(hex)).toBe(hex)
  })

  it('writes a schema whose messages all contain each other', async () => {
    const names = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'].flatMap((name) => [`${name}1`, `${name}2`])
    const fields = names.map((name, index) => `${name} f${index} = ${index + 1};`).join('')
    const { copy } = await open('PROTOBUF', file(fields, names.map((name) => `message ${name} { ${fields} }`).join('')))
    expect(await copy('0a021200')).toBe('0a021200')
  })
})

describe('Avro', () => {
  const record = (fields: object) => ({
    type: 'record',
    name: 'R',
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  })

  it('writes back the types that Connect lacks with exact.values, and otherwise reports a lost unit', async () => {
    const types = {
      at: { type: 'long', logicalType: 'timestamp-micros' },
      hash: { type: 'fixed', name: 'Hash', size: 1 },
      kind: { type: 'enum', name: 'Kind', symbols: ['A', 'B'] },
    }
    const exact = await open('AVRO', record(types), EXACT)
    expect([await exact.copy('02ff02'), exact.gaps]).toEqual(['02ff02', []])
    expect(JSON.parse(await exact.copiedSchema())).toMatchObject(record(types))
    const usual = await open('AVRO', record(types))
    await usual.copy('02ff02')
    expect(usual.gaps).toEqual(['VALUE_REPLACED R.at'])
  })

  it('reports what the registered schema cannot hold', async () => {
    const latest = {
      'auto.register.schemas': 'false',
      'use.latest.version': 'true',
      'latest.compatibility.strict': 'false',
    }
    const { topic, write, gaps } = await open(
      'AVRO',
      record({ at: { type: 'long', logicalType: 'timestamp-millis' } }),
      latest,
    )
    const schema = schemas.struct({
      at: schemas.int64({ name: 'io.debezium.time.MicroTimestamp' }),
      note: schemas.string({ optional: true }),
    })
    expect([await write(schema, { at: 1000, note: null }, topic), gaps]).toEqual(['02', []])
    await write(schema, { at: 1001, note: 'a' }, topic)
    expect(gaps).toEqual(['PRECISION_LOST R.at', 'FIELD_DROPPED R.note'])
  })
})

it('reads a partial Protobuf date as null, with a gap', async () => {
  const schema = 'syntax = "proto3"; import "google/type/date.proto"; message Card { google.type.Date expires = 1; }'
  const { read, gaps } = await open('PROTOBUF', schema)
  expect([(await read('0a0508ec0f1002')).value, gaps]).toEqual([{ expires: null }, ['VALUE_REPLACED Card.expires']])
})

it.each([
  ['google.protobuf', 'message Part { int32 n = 1; }', 'Part'],
  ['google.type', 'message Date { int32 year = 1; int32 month = 2; int32 day = 3; }', 'Date'],
])('copies a file that defines its own types in the package %s', async (name, definition, type) => {
  const schema = `syntax = "proto3"; package ${name}; message Whole { ${type} part = 1; } ${definition}`
  expect(await (await open('PROTOBUF', schema, EXACT)).copy('0a020801')).toBe('0a020801')
})

it.each(['AVRO', 'JSON', 'PROTOBUF'] as const)(
  '%s reports a null that becomes its default, unless it is exact',
  async (type) => {
    const text = { AVRO: '"int"', JSON: '{}', PROTOBUF: 'syntax = "proto3"; message M {}' }[type]
    const flag = schemas.string({ optional: true, default: 'false' })
    const source = schemas.struct({ snapshot: flag }, { name: 'io.debezium.connector.mysql.Source' })
    const schema = schemas.struct({ source, paid: flag }, { name: 'Order' })
    for (const [settings, expected] of [
      [{}, ['VALUE_REPLACED paid']],
      [EXACT, []],
    ]) {
      const { write, gaps } = await open(type, text, settings)
      await write(schema, { source: { snapshot: null }, paid: null })
      expect(gaps).toEqual(expected)
    }
  },
)

it('JsonConverter keeps the digits of schemaless numbers with exact.values', () => {
  const converter = new JsonConverter({ 'schemas.enable': 'false', ...EXACT })
  const json = '{"hash":18446744073709551615,"rate":0.12345678901234567890123}'
  expect(String(converter.fromConnectData('t', null, converter.toConnectData('t', Buffer.from(json)).value))).toBe(json)
})

it.each([
  [EXACT, ['amount']],
  [{}, undefined],
])(
  'with %j, writes an Avro field with the aliases %j, and never with the name of another field',
  async (settings, aliases) => {
    const fields = [
      { name: 'cents', type: 'int', aliases: ['amount', 'fee'] },
      { name: 'fee', type: 'int' },
    ]
    const { copy, copiedSchema } = await open('AVRO', { type: 'record', name: 'Payment', fields }, settings)
    expect(await copy('0204')).toBe('0204')
    expect(JSON.parse(await copiedSchema()).fields[0].aliases).toEqual(aliases)
  },
)
