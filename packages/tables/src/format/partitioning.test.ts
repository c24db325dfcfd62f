import { expect, it } from 'vitest'
import type { Cell } from './cells.ts'
import { parsePartitionTerms } from './partition-terms.ts'
import { compilePartitioner, createSpec } from './partitioning.ts'

function partition(term: string, type: string, value: Cell) {
  const schema = { type: 'struct', fields: [{ id: 1, name: 'a', required: false, type }] } as const
  return compilePartitioner(schema, createSpec(schema, parsePartitionTerms(term)!))([value])[0]
}

it.each<[string, Cell, number]>([
  ['int', 34, 2017239379],
  ['long', 34, 2017239379],
  ['decimal(9, 2)', 1420, -500754589],
  ['date', 17486, -653330422],
  ['timestamp', 1510871468000000, -2047944441],
  ['string', 'iceberg', 1210000089],
  ['binary', Uint8Array.of(0, 1, 2, 3), -188683207],
])('puts a value of type %s into the bucket of its Murmur3 hash', (type, value, hash) => {
  expect(partition('bucket(a, 999999937)', type, value)).toBe((hash & 0x7fffffff) % 999999937)
})

it.each<[string, string, Cell, Cell]>([
  ['hour(a)', 'timestamptz', Date.UTC(2026, 0) * 1000, 490896],
  ['hours(a)', 'timestamptz', Date.UTC(2026, 0) * 1000 - 1, 490895],
  ['day(a)', 'timestamp', -1, -1],
  ['month(a)', 'date', -1, -1],
  ['month(a)', 'date', 31, 1],
  ['year(a)', 'timestamp', BigInt(Date.UTC(1000, 0)) * 1000n - 1n, -971],
  ['truncate(a, 10)', 'long', -1, -10],
  ['truncate(a, 2)', 'string', '😀é😀', '😀é'],
  ['day(a)', 'date', null, null],
])('computes %s of the %s %s', (term, type, value, expected) => {
  expect(partition(term, type, value)).toBe(expected)
})

it('rejects a missing column, an unsuitable type and an overflow', () => {
  expect(() => partition('b', 'int', 1)).toThrow('no primitive field b to partition the table by; it has a')
  expect(() => partition('day(a)', 'boolean', true)).toThrow('cannot partition by day of the boolean column a')
  expect(() => partition('truncate(a, 10)', 'int', -(2 ** 31))).toThrow('below the range')
})
