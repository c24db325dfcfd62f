import { type Serde, topic } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startTestRegistry, type TestRegistry } from '../testing/test-registry.ts'
import { avro, RegistryClient } from './index.ts'

let server: TestRegistry
let registry: RegistryClient

beforeAll(async () => {
  server = await startTestRegistry()
  registry = new RegistryClient({ urls: server.url })
})

afterAll(async () => {
  registry?.close()
  await server?.stop()
})

const record = (...fields: unknown[]) => ({ type: 'record', name: 'Order', fields })
const id = { name: 'id', type: 'long' }
const note = { name: 'note', type: 'string', default: 'none' }
const contextOf = (topic: string) => ({ topic, part: 'value' }) as const
const write = async <T>(serde: Serde<T>, topic: string, value: T) =>
  (await serde.serialize(value, contextOf(topic), [])) as Uint8Array

it('round-trips through a topic, and reads old records with the new schema', async () => {
  const producer = server.client.producer()
  const older = topic('orders', { value: avro<{ id: number }>({ registry, schema: record(id) }) })
  const newer = topic('orders', { value: avro<{ id: number; note: string }>({ registry, schema: record(id, note) }) })
  await producer.send(older, [{ value: { id: 1 } }, { value: { id: 2 } }])
  await producer.send(newer, { value: { id: 3, note: 'x' } })
  await producer.close()
  const values: unknown[] = []
  for await (const { value } of server.client.consumer({
    groupId: 'g',
    topics: [newer],
    autoOffsetReset: 'earliest',
  })) {
    values.push(value)
    if (values.length === 3) break
  }
  expect(values).toEqual([
    { id: 1, note: 'none' },
    { id: 2, note: 'none' },
    { id: 3, note: 'x' },
  ])
})

it('registers the schema, prefixes the data with its ID, and is synchronous afterwards', async () => {
  const serde = avro<{ id: number }>({ registry, schema: record(id) })
  const bytes = await write(serde, 'first', { id: -2 })
  const schema = await registry.latest('first-value')
  expect(Buffer.from(bytes).toString('hex')).toBe(`00${schema.id.toString(16).padStart(8, '0')}03`)
  expect(serde.serialize({ id: -2 }, contextOf('first'), [])).toEqual(bytes)
  expect(await serde.deserialize(bytes, contextOf('first'), [])).toEqual({ id: -2 })
  expect(serde.deserialize(bytes, contextOf('first'), [])).toEqual({ id: -2 })
})

it("reads data of another version with its own schema, or else with the writer's schema", async () => {
  const old = await write(avro({ registry, schema: record(id) }), 'evolving', { id: 1 })
  const newer = avro({ registry, schema: record(id, note) })
  await write(newer, 'evolving', { id: 2, note: 'x' })
  expect(await newer.deserialize(old, contextOf('evolving'), [])).toEqual({ id: 1, note: 'none' })
  const any = avro({ registry })
  expect(await any.deserialize(old, contextOf('evolving'), [])).toEqual({ id: 1 })
  // The latest schema is used by serdes that have no schema, and by those with `useLatest`.
  expect(await any.deserialize(await write(any, 'evolving', { id: 3 }), contextOf('evolving'), [])).toEqual({
    id: 3,
    note: 'none',
  })
  const latest = await write(avro({ registry, schema: record(id), useLatest: true }), 'evolving', { id: 4, note: 'y' })
  expect(await any.deserialize(latest, contextOf('evolving'), [])).toEqual({ id: 4, note: 'y' })
  const misfit = avro({ registry, schema: record({ name: 'id', type: 'string' }), useLatest: true })
  await expect(write(misfit, 'evolving', { id: 'x' })).rejects.toThrow(
    /^schema \d+ of the registry cannot read what the given/,
  )
})

it('keeps longs exact: as bigints, or with an error', async () => {
  const large = 2n ** 62n + 1n
  const exact = avro<{ id: bigint }>({ registry, schema: record(id), longs: 'bigint' })
  const bytes = await write(exact, 'longs', { id: large })
  expect(await exact.deserialize(bytes, contextOf('longs'), [])).toEqual({ id: large })
  const numbers = avro<{ id: number }>({ registry, schema: record(id) })
  await expect((async () => numbers.deserialize(bytes, contextOf('longs'), []))()).rejects.toThrow('precision loss')
  await expect(write(numbers, 'longs', { id: 2 ** 53 })).rejects.toThrow(
    'id is 9007199254740992, which is not a valid long',
  )
  await expect(write(exact, 'longs', { id: 1 } as never)).rejects.toThrow('id is 1, which is not a valid long')
})

it('omits the length if the whole schema is bytes, also for a decimal and for a string reader', async () => {
  const schema = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }
  const decimals = avro({ registry, schema, logicalTypes: true })
  const bytes = await write(decimals, 'raw', '249.30')
  expect(Buffer.from(bytes.subarray(5)).toString()).toBe('ab')
  expect(await write(avro({ registry, schema }), 'raw', Buffer.from('ab'))).toEqual(bytes)
  expect(await decimals.deserialize(bytes, contextOf('raw'), [])).toBe('249.30')
  expect(await avro({ registry, schema: '"string"' }).deserialize(bytes, contextOf('raw'), [])).toBe('ab')
})

it('finds the types that a schema refers to in other subjects', async () => {
  await registry.register('order', { schema: JSON.stringify(record(id)) })
  const references = [{ name: 'Order', subject: 'order', version: 1 }]
  const serde = avro({ registry, schema: { type: 'array', items: 'Order' }, references })
  const orders = Array.from({ length: 30_000 }, (_, index) => ({ id: index }))
  const bytes = await write(serde, 'references', orders)
  expect(await avro({ registry }).deserialize(bytes, contextOf('references'), [])).toEqual(orders)
})

it('registers nothing without autoRegister, and reports why the registry rejected a schema', async () => {
  const strict = avro({ registry, schema: record(id), autoRegister: false })
  await expect(write(strict, 'strict', { id: 1 })).rejects.toMatchObject({ code: 40401 })
  await expect(write(avro({ registry }), 'strict', { id: 1 })).rejects.toMatchObject({ code: 40401 })
  await write(avro({ registry, schema: record(id) }), 'refused', { id: 1 })
  const broken = avro({ registry, schema: record({ ...note, default: undefined }) })
  await expect(write(broken, 'refused', { note: '' })).rejects.toThrow('READER_FIELD_MISSING_DEFAULT_VALUE')
})

it('rejects data without an ID, with an unknown schema, or with a corrupt length that would exhaust memory', async () => {
  const serde = avro({ registry, schema: { type: 'array', items: 'int' } })
  const read = async (hex: string) => serde.deserialize(Buffer.from(hex, 'hex'), contextOf('damaged'), [])
  await expect(read('7b7d')).rejects.toThrow('do not begin with the id of a schema')
  await expect(read('007fffffff00')).rejects.toMatchObject({ code: 40403 })
  const prefix = Buffer.from((await write(serde, 'damaged', [1])).subarray(0, 5)).toString('hex')
  expect(await read(`${prefix}020200`)).toEqual([1])
  await expect(read(`${prefix}feffffff0f`)).rejects.toThrow('2147483647 items do not fit into 5 bytes')
  await expect(read(`${prefix}0202`)).rejects.toThrow('truncated')
})

it('reads data whose schema a header names', async () => {
  const serde = avro({ registry, schema: record(id) })
  const bytes = await write(serde, 'headers', { id: 5 })
  const { guid } = (await registry.latest('headers-value')) as unknown as { guid: string }
  const header = { key: '__value_schema_id', value: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex') }
  expect(await serde.deserialize(bytes.subarray(5), contextOf('headers'), [header])).toEqual({ id: 5 })
  const damaged = { ...header, value: Buffer.from('0102', 'hex') }
  expect(() => serde.deserialize(bytes, contextOf('headers'), [damaged])).toThrow('"0102", not 01 and the 16 bytes')
})
