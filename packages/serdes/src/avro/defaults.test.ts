import { expect, it } from 'vitest'
import { AvroSchema } from './avro-schema.ts'

const schema = (type: unknown, value: unknown) =>
  AvroSchema.parse(JSON.stringify({ type: 'record', name: 'A', fields: [{ name: 'b', type, default: value }] }))
const inner = {
  type: 'record',
  name: 'B',
  fields: [
    { name: 'c', type: 'int' },
    { name: 'd', type: 'int', default: 1 },
  ],
}

it.each([
  ['int', 2 ** 31],
  ['int', 1.5],
  ['boolean', 'true'],
  ['string', null],
  [['null', 'int'], 'none'],
  [{ type: 'enum', name: 'E', symbols: ['X'] }, 'Y'],
  [{ type: 'array', items: 'int' }, ['1']],
  [{ type: 'map', values: 'int' }, []],
  [inner, { d: 1 }],
])('rejects for %j the default %j', (type, value) => {
  expect(() => schema(type, value).checkStrictly()).toThrow(/of field b of record A is not a value of its type/)
})

it.each([
  ['long', 2 ** 31],
  ['double', 1],
  [['null', 'int'], 1],
  [{ type: 'map', values: { type: 'array', items: 'string' } }, { a: ['b'] }],
  [inner, { c: 1 }],
])('accepts for %j the default %j', (type, value) => {
  expect(() => schema(type, value).checkStrictly()).not.toThrow()
})
