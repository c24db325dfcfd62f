import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Serde } from '@ottla/client'
import { listenLocally } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { avro, jsonSchema, protobuf, RegistryClient } from '../serde/index.ts'
import { TypeScriptTypes } from './typescript-types.ts'

const modules = join(dirname(fileURLToPath(import.meta.url)), '../../../../node_modules')
let folder: string
let server: Server
let registry: RegistryClient
/** The schema with which the fake registry responds to every request. */
let schema: object

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-types-'))
  server = createServer(({ url = '' }, response) => {
    response.end(JSON.stringify(url.startsWith('/associations') ? [] : { id: 1, version: 1, ...schema }))
  })
  registry = new RegistryClient({ urls: `http://127.0.0.1:${await listenLocally(server)}` })
})
afterAll(() => {
  registry.close()
  server.close()
  rmSync(folder, { recursive: true })
})

/** The modules that the last test compiles, all at once. */
const files: string[] = []

function compileLater(types: TypeScriptTypes, uses = ''): void {
  const file = join(folder, `types${files.length}.ts`)
  writeFileSync(file, `${types}\n${uses}`)
  files.push(file)
}

/**
 * Checks that the serde round-trips `values`, and queues a compiler check that accepts `values` and rejects `others`.
 */
async function expectValues(
  serde: Serde<unknown>,
  { types, type, values, others }: { types: TypeScriptTypes; type: string; values: string[]; others: string[] },
): Promise<void> {
  const uses = [
    ...values.map((value, index) => `export const v${index}: ${type} = ${value}`),
    ...others.map((value, index) => `// @ts-expect-error\nexport const o${index}: ${type} = ${value}`),
  ]
  compileLater(types, uses.join('\n'))
  for (const text of values) {
    const value = new Function(`return ${text}`)()
    const bytes = (await serde.serialize(value, { topic: 't', part: 'value' }, [])) as Uint8Array
    expect(await serde.deserialize(bytes, { topic: 't', part: 'value' }, [])).toMatchObject(value)
  }
}

const order = {
  type: 'record',
  name: 'Order',
  namespace: 'shop',
  doc: 'What a customer buys. */',
  fields: [
    { name: 'id', type: 'long', doc: 'Counts from 1.' },
    { name: 'state', type: { type: 'enum', name: 'State', symbols: ['OPEN', 'PAID'] } },
    { name: 'total', type: ['null', 'double'], default: null },
    { name: 'amount', type: ['null', 'int', 'long'] },
    { name: 'signature', type: ['bytes', { type: 'fixed', name: 'Hash', size: 2 }, 'string'] },
    { name: 'lines', type: { type: 'array', items: ['string', { type: 'map', values: 'boolean' }] } },
    { name: 'parent', type: ['null', 'Order'] },
    { name: 'other', type: { type: 'enum', name: 'other.State', symbols: ['A'] } },
  ],
}
const first = (id: string, amount: string) =>
  `{ id: ${id}, state: 'OPEN', total: 1.5, amount: ${amount}, signature: { 'shop.Hash': Buffer.from('ab') }, ` +
  `lines: ['a', { b: true }], parent: null, other: 'A' }`

it('generates Avro types that match the serde, with longs as numbers', async () => {
  const types = new TypeScriptTypes()
  schema = { schema: JSON.stringify(order), schemaType: 'AVRO' }
  expect(types.add({ schemaType: 'AVRO', text: JSON.stringify(order), name: 'x' })).toBe('Order')
  const value = first('7', '{ long: 5 }')
  const others = [
    first('7n', 'null'),
    first('7', '5'),
    value.replace('OPEN', 'LOST'),
    value.replace('total: 1.5, ', ''),
  ]
  const values = [value, value.replace('parent: null', `parent: ${value}`)]
  await expectValues(avro({ registry, schema: order }), { types, type: 'Order', values, others })
  expect(String(types)).toContain(`/** What a customer buys. *\\/ */
export interface Order {
  /** Counts from 1. */
  id: number
  state: State
  total: null | number
`)
  // A name that is already taken is prefixed with its namespace.
  expect(String(types)).toContain("export type OtherState = 'A'")
})

it('generates the converted types for Avro logical types', async () => {
  const fields = [
    { name: 'day', type: { type: 'enum', name: 'Date', symbols: ['TODAY'] } },
    { name: 'at', type: ['null', 'long', { type: 'int', logicalType: 'date' }] },
    { name: 'total', type: ['string', { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }] },
  ]
  const payment = { type: 'record', name: 'Payment', fields }
  const types = new TypeScriptTypes({ logicalTypes: true })
  types.add({ schemaType: 'AVRO', text: JSON.stringify(payment), name: 'x' })
  schema = { id: 2, schema: JSON.stringify(payment), schemaType: 'AVRO' }
  const value = "{ day: 'TODAY', at: new globalThis.Date(0), total: { bytes: '9.99' } }"
  const others = [value.replace("'9.99'", "Buffer.from('a')"), value.replace('new globalThis.Date(0)', "'TODAY'")]
  await expectValues(avro({ registry, schema: payment, logicalTypes: true }), {
    types,
    type: 'Payment',
    values: [value],
    others,
  })
  schema = { schema: JSON.stringify(order), schemaType: 'AVRO' }
})

it('generates bigint for Avro longs on request', async () => {
  const types = new TypeScriptTypes({ longs: 'bigint' })
  types.add({ schemaType: 'AVRO', text: JSON.stringify(order), name: 'x' })
  const serde = avro({ registry, schema: order, longs: 'bigint' })
  const [values, others] = [[first('7n', '5'), first('7n', '5n')], [first('7', '5')]]
  await expectValues(serde, { types, type: 'Order', values, others })
})

it("generates the types of a JSON Schema's valid values", async () => {
  const text = JSON.stringify({
    title: 'order created',
    type: 'object',
    required: ['id', 'tags', 'first name'],
    properties: {
      id: { type: 'integer', description: 'Counts\nfrom 1.' },
      'first name': { type: ['string', 'null'] },
      tags: { type: 'array', items: { enum: ['a', "b'", 1] } },
      home: { $ref: '#/definitions/address' },
      pair: { type: 'array', items: [{ type: 'string' }, { type: 'number' }], additionalItems: false, minItems: 1 },
      pay: {
        oneOf: [{ type: 'object', required: ['iban'], properties: { iban: { type: 'string' } } }, { const: 'cash' }],
      },
      counts: { type: 'object', additionalProperties: { type: 'number' } },
      any: {},
    },
    additionalProperties: false,
    definitions: {
      address: {
        type: 'object',
        properties: { street: { type: 'string' }, near: { type: 'array', items: { $ref: '#/definitions/address' } } },
        patternProperties: { '^x-': {} },
      },
    },
  })
  schema = { id: 2, schema: text, schemaType: 'JSON' }
  const types = new TypeScriptTypes()
  expect(types.add({ schemaType: 'JSON', text, name: 'x' })).toBe('OrderCreated')
  expect(String(types)).toContain('export interface Address {')
  const one = "{ id: 1, tags: ['a', \"b'\", 1], 'first name': null }"
  const with_ = (more: string) => one.replace('{', `{ ${more},`)
  const values = [
    one,
    with_("home: { street: 's', near: [{ street: 't', 'x-y': 1 }] }"),
    with_("pair: ['a', 1], counts: { a: 1 }, any: [1], pay: { iban: 'x' }"),
    with_("pair: ['a'], pay: 'cash'"),
  ]
  const others = [
    with_('more: 1'),
    with_("pair: ['a', 1, 2]"),
    with_('pay: {}'),
    with_("home: { near: 's' }"),
    '{ id: 1 }',
  ]
  await expectValues(jsonSchema({ registry, schema: text }), { types, type: 'OrderCreated', values, others })
})

it('generates the types of Protobuf-ES for Protobuf', async () => {
  const text = `syntax = "proto3";
    package shop;
    import "google/protobuf/struct.proto";
    import "google/protobuf/timestamp.proto";
    import "google/protobuf/wrappers.proto";
    message Order {
      int64 order_id = 1;
      optional string note = 2;
      repeated Line lines = 3;
      map<int32, Line> by_number = 4;
      oneof pay { string iban = 5; bool in_cash = 6; }
      google.protobuf.Timestamp at = 7;
      google.protobuf.StringValue name = 8;
      google.protobuf.Struct more = 9;
      State state = 10;
      int64 text_id = 11 [jstype = JS_STRING];
      bytes data = 12;
      message Line { uint32 count = 1; }
    }
    enum State { OPEN = 0; PAID = 1; }`
  schema = { id: 3, schema: text, schemaType: 'PROTOBUF' }
  const types = new TypeScriptTypes()
  expect(types.add({ schemaType: 'PROTOBUF', text, name: 'x' })).toBe('Order')
  const plain =
    `{ orderId: 7n, lines: [{ count: 1 }], byNumber: { 1: { count: 2 } }, pay: { case: 'inCash', value: true }, ` +
    `state: 1, textId: '5', data: Buffer.from([1]) }`
  const full = plain.replace('{', "{ note: 'n', at: { seconds: 1n, nanos: 0 }, name: 'x', more: { a: [1] },")
  const others = [plain.replace('7n', '7'), plain.replace('true', "'x'"), plain.replace("'5'", '5n')]
  await expectValues(protobuf({ registry, schema: text }), { types, type: 'Order', values: [plain, full], others })
  expect(String(types)).toContain('export const State = {\n  OPEN: 0,\n  PAID: 1,\n} as const\n')
})

it('combines many schemas in one module, declares each type once, and names anonymous types after their source', () => {
  const types = new TypeScriptTypes()
  const text = JSON.stringify(order)
  const reference = { name: 'shop.Order', subject: 's', version: 1, text }
  const add = (name: string, text: string, references = [reference]) =>
    types.add({ schemaType: 'AVRO', text, references, name })
  expect(add('orders-value', '{"type":"array","items":"shop.Order"}')).toBe('OrdersValue')
  expect(add('order', text, [])).toBe('Order')
  expect(add('old', '{"type":"record","name":"Order","fields":[]}', [])).toBe('Order2')
  expect(add('1 class', '"int"', [])).toBe('_1Class')
  expect(add('string', '"string"', [])).toBe('String2')
  expect(add('b', '{"type":"record","name":"Buffer","fields":[{"name":"b","type":"bytes"}]}', [])).toBe('Buffer2')
  expect(String(types).match(/interface Order /g)).toHaveLength(1)
  compileLater(types)
})

it('generates types that compile and reject other values', () => {
  const options =
    '--ignoreConfig --noEmit --strict --exactOptionalPropertyTypes --target es2022 --module nodenext --types node'
  const run = [join(modules, 'typescript/bin/tsc'), ...options.split(' '), '--typeRoots', join(modules, '@types')]
  const { status, stdout } = spawnSync(process.execPath, [...run, ...files], { encoding: 'utf8' })
  expect(files).toHaveLength(6)
  expect(stdout).toBe('')
  expect(status).toBe(0)
})

it('declares a Protobuf message again only if a type that it uses differs', () => {
  const types = new TypeScriptTypes()
  const names = ['', 'string currency = 2;', ''].map((more) => {
    const text = `syntax = "proto3"; message Order { Money total = 1; } message Money { int64 units = 1; ${more} }`
    return types.add({ schemaType: 'PROTOBUF', text, name: 'orders-value' })
  })
  expect(names).toEqual(['Order', 'Order2', 'Order'])
})
