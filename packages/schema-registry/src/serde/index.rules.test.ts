import type { Serde } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startTestRegistry, type TestRegistry } from '../testing/test-registry.ts'
import { avro, jsonSchema, protobuf, RegistryClient, type SerdeOptions } from './index.ts'

let server: TestRegistry
let registry: RegistryClient

beforeAll(async () => {
  server = await startTestRegistry()
  registry = new RegistryClient({ urls: server.url, failureTtlMs: 0 })
})

afterAll(async () => {
  registry?.close()
  await server?.stop()
})

const tagged = { 'confluent:tags': ['PII'] }
const schemas = {
  AVRO: {
    type: 'record',
    name: 'shop.Order',
    fields: [
      { name: 'id', type: 'int' },
      { name: 'email', type: ['null', 'string'], ...tagged },
      { name: 'notes', type: { type: 'array', items: 'string' }, ...tagged },
    ],
  },
  JSON: {
    title: 'Order',
    type: 'object',
    properties: {
      id: { type: 'integer' },
      email: { oneOf: [{ type: 'null' }, { $ref: '#/definitions/Text' }], ...tagged },
      notes: { type: 'array', items: { type: 'string' }, ...tagged },
    },
    definitions: { Text: { type: 'string' } },
  },
  PROTOBUF: `syntax = "proto3"; package shop; import "confluent/meta.proto";
    message Order { int32 id = 1; optional string email = 2 [(confluent.field_meta) = { tags: ["PII"] }];
      repeated string notes = 3 [(confluent.field_meta).tags = "PII"]; }`,
}
type Type = keyof typeof schemas
const types = Object.keys(schemas) as Type[]
const serdes = { AVRO: avro, JSON: jsonSchema, PROTOBUF: protobuf } as Record<
  Type,
  (options: SerdeOptions) => Serde<unknown>
>

interface Registered {
  readonly ruleSet?: unknown
  readonly metadata?: unknown
  readonly schema?: object | string
}

async function register(topic: string, type: Type, { schema = schemas[type], ...rest }: Registered): Promise<void> {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  await registry.request('POST', `/subjects/${topic}-value/versions`, { schemaType: type, schema: text, ...rest })
}

const contextOf = (topic: string) => ({ topic, part: 'value' }) as const
const write = async (serde: Serde<unknown>, topic: string, value: unknown, headers: RecordHeader[] = []) =>
  (await serde.serialize(value, contextOf(topic), headers)) as Uint8Array
const read = async (serde: Serde<unknown>, topic: string, bytes: Uint8Array) =>
  serde.deserialize(bytes, contextOf(topic), [])

const order = { id: 7, email: 'ann@example.com', notes: ['a', 'b'] }
const rule = (fields: object) => ({ name: 'rule', kind: 'TRANSFORM', mode: 'WRITE', ...fields })

it('shows rules the underlying values if the application uses logical types', { tags: 'slow' }, async () => {
  const fields = [
    { name: 'at', type: ['null', { type: 'long', logicalType: 'timestamp-millis' }] },
    { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 }, ...tagged },
  ]
  const params = { 'encrypt.kek.name': 'logical', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'logical' }
  const domainRules = [
    rule({ name: 'recent', kind: 'CONDITION', type: 'CEL', expr: 'message.at > 1000' }),
    rule({ name: 'secret', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params }),
  ]
  await register('logical', 'AVRO', { schema: { type: 'record', name: 'Payment', fields }, ruleSet: { domainRules } })
  const serde = avro({ registry, logicalTypes: true, rules: { secret: 'secret' } })
  const payment = { at: new Date(1_700_000_000_000), total: '9.99' }
  const bytes = await write(serde, 'logical', payment)
  expect(bytes.length).toBeGreaterThan(40)
  expect(await read(serde, 'logical', bytes)).toEqual(payment)
  await expect(write(serde, 'logical', { ...payment, at: new Date(5) })).rejects.toThrow('rule recent')
})

it.each(types)('validates and transforms %s values with CEL, per message and per field', async (type) => {
  const topic = `cel-${type}`
  const domainRules = [
    rule({ name: 'positive', kind: 'CONDITION', type: 'CEL', expr: 'message.id + 1 > 1', doc: 'ids are positive' }),
    rule({ name: 'mail', kind: 'CONDITION', type: 'CEL_FIELD', expr: "name == 'email'; value.isEmail()" }),
    rule({ name: 'mask', type: 'CEL_FIELD', tags: ['PII'], expr: "name == 'notes' ; value + '!'" }),
  ]
  await register(topic, type, { ruleSet: { domainRules } })
  const serde = serdes[type]({ registry })
  expect(await read(serde, topic, await write(serde, topic, order))).toMatchObject({ ...order, notes: ['a!', 'b!'] })
  await expect(write(serde, topic, { ...order, id: -1 })).rejects.toThrow(
    `rule positive of ${topic}-value: ids are positive`,
  )
  await expect(write(serde, topic, { ...order, email: 'ann' })).rejects.toThrow('rule mail')
  expect(order.notes).toEqual(['a', 'b'])
})

const kek = { 'encrypt.kek.name': 'main', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'any' }

it.each(
  types.flatMap((type) => [
    [type, {}],
    [type, { 'encrypt.dek.algorithm': 'AES256_SIV' }],
    [type, { 'encrypt.dek.algorithm': 'AES128_GCM', 'encrypt.dek.expiry.days': '1' }],
  ]),
)('encrypts the tagged fields of %s with %j, readable only with the key', async (type, more) => {
  const topic = `encrypt-${type}-${Object.values(more).join('-')}`
  const params = { ...kek, ...more }
  const domainRules = [rule({ mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params, onFailure: 'ERROR,NONE' })]
  await register(topic, type as Type, { ruleSet: { domainRules } })
  const serde = serdes[type as Type]({ registry, rules: { secret: 'hush' } })
  const bytes = await write(serde, topic, order)
  expect(Buffer.from(bytes).toString('latin1')).not.toContain(order.email)
  expect(await read(serde, topic, bytes)).toMatchObject(order)
  const stranger = await read(serdes[type as Type]({ registry }), topic, bytes)
  expect(stranger).toMatchObject({ id: 7, email: expect.stringMatching(/^[\w+/=]{40,}$/) })
  const isSame = Buffer.from(await write(serde, topic, order)).equals(bytes)
  expect(isSame).toBe(Object.values(more).includes('AES256_SIV'))
})

it('encrypts a whole value, and reports what is missing to decrypt it', async () => {
  const encodingRules = [rule({ mode: 'WRITEREAD', type: 'ENCRYPT_PAYLOAD', params: kek })]
  await register('payload', 'JSON', { ruleSet: { encodingRules } })
  const serde = jsonSchema({ registry, rules: { secret: 'hush' } })
  const bytes = await write(serde, 'payload', order)
  expect(Buffer.from(bytes).toString('latin1')).not.toContain('notes')
  expect(await read(serde, 'payload', bytes)).toEqual(order)
  await expect(read(jsonSchema({ registry }), 'payload', bytes)).rejects.toThrow('key main of local-kms cannot be used')
  await expect(read(serde, 'payload', bytes.subarray(0, 20))).rejects.toThrow('too few')
})

it.each(types)('migrates %s between versions, up and down, by JSONata', async (type) => {
  const topic = `migrate-${type}`
  const renamed = {
    AVRO: { type: 'record', name: 'shop.Order', fields: [{ name: 'number', type: 'int' }] },
    JSON: { title: 'Order', type: 'object', properties: { number: { type: 'integer' } }, required: ['number'] },
    PROTOBUF: 'syntax = "proto3"; package shop; message Order { int32 number = 5; }',
  }
  const migrationRules = [
    rule({ name: 'up', mode: 'UPGRADE', type: 'JSONATA', expr: '{ "number": id }' }),
    rule({ name: 'down', mode: 'DOWNGRADE', type: 'JSONATA', expr: '{ "id": number, "email": null, "notes": [] }' }),
  ]
  const metadata = (major: string) => ({ properties: { major } })
  await registry.request('PUT', `/config/${topic}-value`, { compatibilityGroup: 'major' })
  await register(topic, type, { metadata: metadata('1') })
  await register(topic, type, { metadata: metadata('2'), schema: renamed[type], ruleSet: { migrationRules } })
  const [first, second] = ['1', '2'].map((major) => serdes[type]({ registry, latestWith: { major } }))
  const [old, next] = [await write(first!, topic, order), await write(second!, topic, { number: 8 })]
  expect(await read(second!, topic, old)).toMatchObject({ number: 7 })
  expect(await read(first!, topic, next)).toMatchObject({ id: 8, notes: [] })
})

it('writes failed values to the dead letter topic without secrets, and lets them pass when they are replayed', async () => {
  const domainRules = [
    rule({
      name: 'small',
      kind: 'CONDITION',
      type: 'CEL',
      expr: 'message.id < 5',
      onFailure: 'DLQ',
      params: { 'dlq.topic': 'dead' },
    }),
    rule({ name: 'secret', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params: kek }),
  ]
  await register('letters', 'AVRO', { ruleSet: { domainRules } })
  await expect(write(avro({ registry }), 'letters', order)).rejects.toThrow('dead letters need a producer')
  const producer = server.client.producer()
  const serde = avro({ registry, rules: { producer, secret: 'hush' } })
  await expect(write(serde, 'letters', order)).rejects.toThrow(
    'rule small of letters-value: message.id < 5 does not hold',
  )
  await producer.close()
  for await (const { value, headers } of server.client.consumer({
    groupId: 'g',
    topics: ['dead'],
    autoOffsetReset: 'earliest',
  })) {
    expect(JSON.parse(Buffer.from(value!).toString())).toEqual({
      ...order,
      email: '<REDACTED>',
      notes: ['<REDACTED>', '<REDACTED>'],
    })
    expect(headers.map(({ key, value: text }) => `${key}=${Buffer.from(text!)}`)).toEqual([
      '__rule.name=small',
      '__rule.mode=WRITE',
      '__rule.subject=letters-value',
      '__rule.topic=letters',
      '__rule.exception=message.id < 5 does not hold',
    ])
    expect(await read(serde, 'letters', await write(serde, 'letters', order, [...headers]))).toEqual(order)
    break
  }
})

it('times out rules that never finish, and reports invalid ones', { tags: 'slow' }, async () => {
  const numbers = `[${Array.from({ length: 200 }, (_, index) => index).join()}]`
  const endless = `${`${numbers}.all(a, `.repeat(8)}true${')'.repeat(8)}`
  const cases = [
    [{ kind: 'CONDITION', type: 'CEL', expr: endless }, 'timed out'],
    [{ type: 'JSONATA', expr: '($f := function($n) { $f($n + 1) }; $f(1))' }, 'rule rule of'],
    [{ type: 'JSONATA', expr: `$match("${'a'.repeat(50)}b", /^(a+)+$/)` }, 'timed out'],
    [{ type: 'CEL', expr: 'message.' }, 'rule rule of'],
    [{ type: 'JSONATA', expr: '{' }, 'rule rule of'],
    [{ type: 'PERL', expr: '' }, 'its type is PERL; expected one of CEL, CEL_FIELD'],
    [{ type: 'ENCRYPT', params: {} }, 'encrypt.kek.name is missing'],
  ] as const
  for (const [index, [fields, message]] of cases.entries()) {
    await register(`endless-${index}`, 'JSON', { ruleSet: { domainRules: [rule(fields)] } })
    await expect(write(jsonSchema({ registry }), `endless-${index}`, order)).rejects.toThrow(message)
  }
})

it('skips rules that are disabled or not enabled for clients', async () => {
  const failing = rule({ kind: 'CONDITION', type: 'CEL', expr: 'false' })
  await register('off', 'JSON', { ruleSet: { domainRules: [{ ...failing, disabled: true }] } })
  await register('gateway', 'JSON', { ruleSet: { domainRules: [failing], enableAt: 'GATEWAY' } })
  for (const topic of ['off', 'gateway']) expect(await write(jsonSchema({ registry }), topic, order)).toBeDefined()
})
