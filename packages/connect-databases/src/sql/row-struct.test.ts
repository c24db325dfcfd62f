import { schemas } from '@ottla/connect'
import { expect, it } from 'vitest'
import { RowStruct, readInt64 } from './row-struct.ts'

const field = (name: string, index: number) => ({ name, index, schema: schemas.int64(), read: readInt64 })

it('makes a field optional at its first null, and then keeps the schema', () => {
  const struct = new RowStruct([field('__proto__', 1), field('b', 0)], { name: 't' })
  expect(Object.entries(struct.read(['1', undefined], () => 7))).toEqual([
    ['__proto__', 7],
    ['b', 1],
  ])
  struct.read([null, '1'])
  const { schema } = struct
  expect(schema.fields!.map((one) => one.schema.optional)).toEqual([undefined, true])
  expect(struct.read([undefined, '1']).b).toBeNull()
  expect(struct.schema).toBe(schema)
  expect(() => struct.read(['x', '1'])).toThrow('column b: "x" is not a valid int64')
  expect(() => new RowStruct([field('a', 0), field('a', 1)], {})).toThrow('two columns have the name a')
})
