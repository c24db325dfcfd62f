import { converters, Decimal, type Properties, type SourcePosition, sourceContext } from '@ottla/connect'
import { expect, test } from 'vitest'
import { datagenSource } from './index.ts'
import { quickstarts } from './quickstarts.ts'

async function generate(settings: Properties, stored: SourcePosition | null = null) {
  const properties = { 'kafka.topic': 'data', 'max.interval': '0', iterations: '50', 'random.seed': '7', ...settings }
  const task = await datagenSource.startTask(properties, sourceContext({ properties, offsetOf: async () => stored }))
  return [...(await task.poll()), ...(await task.poll())]
}

const schemaOf = (fields: Record<string, unknown>) => ({
  'schema.string': JSON.stringify({
    type: 'record',
    name: 'Row',
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  }),
})
const typed = (type: string, properties: object, more = {}) => ({ type, 'arg.properties': properties, ...more })

test.each(Object.keys(quickstarts))(
  'the quickstart %s generates keyed records that a converter accepts',
  async (quickstart) => {
    const json = converters.get('org.apache.kafka.connect.json.JsonConverter')!.create({})
    const records = await generate({ quickstart })
    expect(records).toHaveLength(50)
    for (const { key, value, valueSchema } of records) {
      expect(Object.values(value as object)).toContain(key)
      const bytes = await json.fromConnectData('data', valueSchema!, value as never)
      expect((await json.toConnectData('data', bytes)).value).toEqual(value)
    }
  },
)

test('follows arg.properties', async () => {
  const place = { name: 'Place', fields: [{ name: 'tags', type: { type: 'array', items: 'string' } }] }
  const records = await generate(
    schemaOf({
      turn: typed('int', { iteration: { start: 10, step: 2, restart: 16 } }),
      small: typed('long', { range: { min: -1, max: 2 } }),
      code: typed('string', { regex: '[A-C]{2}-\\d', prefix: 'x' }),
      never: typed('boolean', { odds: 0 }),
      pair: typed('array', { length: 2 }, { items: typed('double', { options: [1.5] }) }),
      place: typed('record', { options: [{ tags: ['a', 'b'] }] }, place),
      price: typed('bytes', { range: { min: 1, max: 2 } }, { logicalType: 'decimal', precision: 5, scale: 2 }),
      maybe: ['null', { type: 'long', logicalType: 'timestamp-millis' }],
    }),
  )
  const column = (name: string) => records.map(({ value }) => (value as Record<string, unknown>)[name])
  expect(column('turn').slice(0, 4)).toEqual([10, 12, 14, 10])
  expect(new Set(column('small'))).toEqual(new Set([-1, 0, 1]))
  expect(new Set(column('maybe').map((value) => value instanceof Date))).toEqual(new Set([true, false]))
  for (const { value } of records) {
    expect(value).toMatchObject({
      code: expect.stringMatching(/^x[A-C]{2}-\d$/),
      never: false,
      pair: [1.5, 1.5],
      place: { tags: ['a', 'b'] },
      price: expect.any(Decimal),
    })
  }
  expect(column('price').join(' ')).toMatch(/^(1\.\d\d ?)+$/)
})

test('continues the same sequence after a restart', async () => {
  const all = await generate({ quickstart: 'orders' })
  expect(await generate({ quickstart: 'ORDERS' }, all[29]!.sourceOffset)).toEqual(all.slice(30))
  expect(await generate({ quickstart: 'orders', 'random.seed': '8' })).not.toEqual(all)
})

test.each<[Properties, string]>([
  [{}, 'exactly one of quickstart'],
  [{ quickstart: 'pizza_orders' }, 'only these are supported'],
  [{ quickstart: 'users', 'schema.keyfield': 'id' }, 'the field id of schema.keyfield'],
  [schemaOf({ a: typed('int', { regex: 'a' }) }), 'a: regex is not supported for int'],
  [schemaOf({ a: typed('int', { options: ['x'] }) }), 'a: an option is not a valid int'],
  [schemaOf({ a: typed('string', { length: 1e9 }) }), 'a record would have more than'],
  [schemaOf({ a: typed('string', { regex: '(a{99999}){99999}' }) }), 'a record would have more than'],
  [schemaOf({ next: ['null', 'Row'] }), 'schema.string is not valid'],
])('rejects %j', async (settings, message) => {
  await expect(generate(settings)).rejects.toThrow(message)
})
