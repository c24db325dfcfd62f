import { expect, it } from 'vitest'
import { matches } from './record-patterns.ts'

const value = { $typeName: 'shop.Order', id: 7n }
const record = { partition: 0, offset: 0, timestampMs: 0, key: Buffer.from('ann'), value, headers: { source: 'web' } }

it.each([
  [{ key: 'ann' }, { key: 'bob' }],
  [{ key: /^a/ }, { key: /^b/ }],
  [{ value: { id: 7n } }, { value: { $typeName: 'shop.Refund', id: 7n } }],
  [{ headers: new Map([['source', 'web']]) as never }, { headers: new Map([['source', 'app']]) as never }],
])('matches the record of a typed topic with %o', (right, wrong) => {
  expect([matches(record, right), matches(record, wrong)]).toEqual([true, false])
})

it('rejects an async function, whose promise would always match', () => {
  expect(() => matches(record, { value: async () => false })).toThrow('must not be async')
})
