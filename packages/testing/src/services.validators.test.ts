// @module-tag slow
import { json, type Serde, type StandardSchema } from '@ottla/client'
import { avro, jsonSchema, RegistryClient } from '@ottla/serdes'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import { type } from 'arktype'
import * as v from 'valibot'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { z as z3 } from 'zod/v3'
import { startPlatform } from './start.ts'

const kafka = await startPlatform({ registry: true })
const registry = new RegistryClient({ urls: kafka.registry.url })
afterAll(() => {
  registry.close()
  return kafka.close()
})

let topicCount = 0
const newTopic = () => `orders-${++topicCount}`
const registered = (schema: StandardSchema) => jsonSchema({ registry, schema, defaults: 'safe-v1' })
const plain = (schema: StandardSchema) => json({ schema })

async function pass(writer: Serde<unknown>, value: unknown, reader = writer, topic = newTopic()) {
  const context = { topic, part: 'value' } as const
  const bytes = Buffer.from((await writer.serialize(value, context, []))!)
  return { text: bytes.toString(), read: await reader.deserialize(bytes, context, []) }
}

const placedAt = new Date('2026-03-01T10:00:00.123Z')
const order = { code: 'ABC', total: 7, placedAt, note: placedAt.toISOString(), buyers: [{ name: 'ann' }] }
const isPositive = (total: number) => total > 0
const toCents = (total: number) => total * 100
const ofZod = (zod: typeof z, hasCoupon: boolean) =>
  zod.object({
    code: zod.string().regex(/^[a-z]+$/i),
    total: zod.number().refine(isPositive).transform(toCents),
    placedAt: zod.date(),
    note: zod.string(),
    buyers: zod.array(zod.object({ name: zod.string() })),
    ...(hasCoupon && { coupon: zod.string().optional() }),
  })
const ofValibot = (hasCoupon: boolean) =>
  v.object<v.ObjectEntries>({
    code: v.pipe(v.string(), v.regex(/^[a-z]+$/i)),
    total: v.pipe(v.number(), v.check(isPositive), v.transform(toCents)),
    placedAt: v.date(),
    note: v.string(),
    buyers: v.array(v.object({ name: v.string() })),
    ...(hasCoupon && { coupon: v.optional(v.string()) }),
  })
const ofArkType = (hasCoupon: boolean) => {
  const first = type({
    code: /^[a-z]+$/i,
    total: type('number').narrow(isPositive).pipe(toCents),
    placedAt: 'Date',
    note: 'string',
    buyers: type({ name: 'string' }).array(),
  })
  return hasCoupon ? first.merge({ 'coupon?': 'string' }) : first
}

describe.each<[string, (hasCoupon: boolean) => Serde<unknown>]>([
  ['zod', (has) => plain(ofZod(z, has))],
  ['zod 3', (has) => plain(ofZod(z3 as never, has))],
  ['Valibot', (has) => plain(ofValibot(has))],
  ['ArkType', (has) => plain(ofArkType(has))],
  ['zod and a registry', (has) => registered(ofZod(z, has))],
  ['Valibot and a registry', (has) => registered(toStandardJsonSchema(ofValibot(has)))],
  ['ArkType and a registry', (has) => registered(ofArkType(has))],
])('with %s', (name, create) => {
  it('transforms once, keeps dates and strings apart, and writes no undeclared property', async () => {
    const { text, read } = await pass(create(false), {
      ...order,
      passwordHash: 'x',
      buyers: [{ name: 'ann', passwordHash: 'x' }],
    })
    expect(read).toEqual({ ...order, total: 700 })
    expect(text).not.toContain('passwordHash')
  })

  it('runs refinements when it writes and when it reads', async () => {
    const careless = name.includes('registry') ? jsonSchema({ registry, schema: {} }) : json()
    await expect(pass(create(false), { ...order, total: -5 }, careless)).rejects.toThrow(/^total: /)
    await expect(pass(careless, { ...order, total: -5 }, create(false))).rejects.toThrow(/^total: /)
    await expect(pass(careless, { ...order, placedAt: '2026-02-30T00:00:00Z' }, create(false))).rejects.toThrow(
      /^placedAt: /,
    )
  })

  it('gains an optional field in a rolling deploy', async () => {
    const topic = newTopic()
    for (const hasCoupon of [false, true, false]) {
      const { text, read } = await pass(create(hasCoupon), { ...order, coupon: 'A' }, create(!hasCoupon), topic)
      expect([text.includes('coupon'), read]).toMatchObject([hasCoupon, { total: 700 }])
    }
    // Other languages check values against the registered schema.
    if (name.includes('registry'))
      expect((await pass(jsonSchema({ registry }), order, create(true), topic)).read).toMatchObject({ code: 'ABC' })
  })
})

const user = z.object({ name: z.string() })
const ann = { name: 'ann', passwordHash: 'x' }

it.each<[string, StandardSchema, unknown, unknown]>([
  [
    'a renaming transform',
    z.object({ user, extra: z.any() }).transform((one) => ({ buyer: one.user, more: one.extra })),
    { user: ann, extra: { a: { b: 1 } } },
    { buyer: { name: 'ann' }, more: { a: { b: 1 } } },
  ],
  [
    'a renaming transform of ArkType',
    type({ name: 'string' }).pipe(({ name }) => ({ buyer: name })),
    ann,
    { buyer: 'ann' },
  ],
  [
    'a generated default',
    user.extend({ id: z.string().default(() => crypto.randomUUID()) }),
    ann,
    { name: 'ann', id: expect.any(String) },
  ],
  [
    'another branch of a union',
    z.union([z.object({ role: z.string(), passwordHash: z.string() }), user]),
    ann,
    { name: 'ann' },
  ],
  ['dates in a union', z.union([user, z.object({ placedAt: z.date() })]), { placedAt }, { placedAt }],
  ['a coerced date', z.object({ placedAt: z.coerce.date() }), { placedAt }, { placedAt }],
  ['an asynchronous rule', user.refine(async () => true), ann, { name: 'ann' }],
  ['an entity with toJSON', user, { name: 'ann', toJSON: () => ann }, { name: 'ann' }],
  ['a loose object', z.looseObject({ user }), { user: ann, more: 1 }, { user: { name: 'ann' }, more: 1 }],
])('writes exactly the declared data of %s', async (_, schema, value, expected) => {
  for (const serde of [plain(schema), registered(schema)])
    expect(await pass(serde, value)).toEqual({ text: expect.not.stringContaining('passwordHash'), read: expected })
})

it.each([
  [z.any(), placedAt, 'field: consumers would not get this Date back'],
  [z.date().catch(new Date(0)), placedAt, 'field: consumers would not get this Date back'],
  [z.set(z.number()), new Set([1]), 'JSON cannot hold an instance of Set'],
  [z.instanceof(URL), new URL('https://shop.example'), 'consumers would reject'],
])('rejects a valid value that JSON would change (%#)', async (field, value, message) => {
  await expect(pass(plain(z.object({ field })), { field: value }, json())).rejects.toThrow(message)
})

it('warns once without the safe defaults, and keeps such a subject as it is with them', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  const topic = newTopic()
  const [writer, reader] = [jsonSchema({ registry, schema: user }), jsonSchema({ registry, schema: user })]
  expect(warn.mock.calls).toEqual([[expect.stringContaining('zod'), { code: 'OTTLA_VALIDATOR_NOT_RUN' }]])
  warn.mockRestore()
  expect((await pass(writer, ann, reader, topic)).read).toEqual(ann)
  expect((await pass(registered(user), ann, reader, topic)).read).toEqual({ name: 'ann' })
  expect(await registry.request('GET', `/subjects/${topic}-value/versions`)).toEqual([1])

  // The manual's steps with which that subject can gain a field.
  await registry.request('PUT', `/config/${topic}-value`, { compatibility: 'NONE' })
  const other = new RegistryClient({ urls: kafka.registry.url })
  await pass(jsonSchema({ registry: other, schema: user, defaults: 'safe-v1' }), ann, reader, topic)
  other.close()
  await registry.request('DELETE', `/config/${topic}-value`)
  const next = registered(user.extend({ city: z.string().optional() }))
  expect((await pass(next, { ...ann, city: 'Prague' }, reader, topic)).read).toEqual({ name: 'ann', city: 'Prague' })
})

it('says what to do with a validator that has no JSON Schema', () => {
  expect(() => jsonSchema({ registry, schema: z3.string() })).toThrow('use zod 4.2')
  expect(() => registered(v.string())).toThrow('toStandardJsonSchema')
})

it('applies the safe defaults to Avro, unless an option is set', async () => {
  const schema = {
    type: 'record',
    name: 'Order',
    fields: [{ name: 'placedAt', type: { type: 'long', logicalType: 'timestamp-millis' } }],
  }
  const options = { registry, schema, defaults: 'safe-v1' } as const
  await expect(pass(avro(options), order)).rejects.toThrow('has no field code')
  expect((await pass(avro({ ...options, unknownProperties: 'ignore' }), order)).read).toEqual({ placedAt })
})

it('registers an Avro schema whose references reach one subject under two names', async () => {
  const record = (name: string, type: unknown) =>
    JSON.stringify({ type: 'record', name, fields: [{ name: 'of', type }] })
  await registry.register('money', { schema: record('Money', { type: 'enum', name: 'Currency', symbols: ['EUR'] }) })
  const references = ['Money', 'Currency'].map((name) => ({ name, subject: 'money', version: 1 }))
  const value = { of: { of: 'EUR' } }
  expect((await pass(avro({ registry, schema: record('Bill', 'Money'), references }), value)).read).toEqual(value)
})

it.each([
  [z.date(), '"2026-03-01T09:30:00.123456+00:00"', 1],
  [z.date(), '"2026-03-01T09:30:00.123000Z"', 0],
  [z.iso.datetime(), '"2026-03-01T09:30:00.123456Z"', 0],
  [z.json(), '{"ids": [1, -9007199254740993]}', 1],
  [z.json(), '[9007199254740991, 0.12345678901234567891, 1e300, "a\\" 9007199254740993"]', 0],
])('warns once if reading loses digits: case %#', async (field, text, count) => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  const serde = plain(z.object({ field }))
  const read = () => serde.deserialize(Buffer.from(`{"field": ${text}}`), { topic: 'orders', part: 'value' }, [])
  await read()
  await read()
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('orders'), { code: 'OTTLA_DIGITS_LOST' }]))
})

it('tells dates from timestamps that are strings in a member of a union', async () => {
  const schema = z.union([z.object({ placedAt: z.date(), note: z.iso.datetime() }), z.object({ total: z.number() })])
  expect((await pass(plain(schema), order)).read).toEqual({ placedAt, note: order.note })
})

it('rejects a date that a consumer would replace with a fallback, but not one whose transform varies', async () => {
  const toMs = z.date().transform((date) => date.getTime())
  await expect(pass(plain(z.object({ placedAt: toMs.catch(0) })), order)).rejects.toThrow(
    'placedAt: consumers would not get',
  )
  let count = 0
  expect((await pass(plain(z.object({ placedAt: toMs.transform(() => ++count) })), order)).text).toContain(order.note)
})

it('writes no undeclared property of a union that ArkType 2 cannot strip', async () => {
  const union = type({ code: 'string' }).or({ coupon: 'string' })
  const onDeepUndeclaredKey = () => {
    throw Object.assign(new Error('An unordered union is indeterminate'), { name: 'ParseError' })
  }
  const schema = { '~standard': union['~standard'], onDeepUndeclaredKey }
  expect((await pass(plain(schema), order)).text).toBe('{"code":"ABC"}')
})

it('rejects an input that its registered schema does not allow with safe-v2', async () => {
  const schema = z.preprocess(
    (input) => ({ code: Object(input).code ?? Object(input).id }),
    z.object({ code: z.string() }),
  )
  const serde = jsonSchema({ registry, schema, defaults: 'safe-v2' })
  await expect(pass(serde, { id: 'ABC' })).rejects.toThrow("has 'id'")
  expect((await pass(serde, { code: 'ABC' })).read).toEqual({ code: 'ABC' })
})

it("writes the properties of ArkType's index signature", async () => {
  expect((await pass(plain(type({ code: 'string', '[string]': 'unknown' })), { code: 'A', more: 1 })).read).toEqual({
    code: 'A',
    more: 1,
  })
})
