// @ts-nocheck
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { comparatorFor } from '../types/compare.ts'
import { SqlDecimal } from '../types/decimal.ts'
import { BIGINT, BYTES, DOUBLE, decimalType, STRING } from '../types/sql-type.ts'
import { toBigintValue } from '../types/value.ts'
import { decodeRow, encodeRow } from './row-encoding.ts'
import { encodeSortKey } from './streams/sort-bytes.ts'

const scalars = [
  [BIGINT, fc.oneof(fc.integer(), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(toBigintValue))],
  [DOUBLE, fc.double()],
  [
    STRING,
    fc
      .array(fc.oneof(fc.nat(127), fc.nat(0xffff)), { maxLength: 60, size: 'max' })
      .map((codes) => String.fromCharCode(...codes)),
  ],
  [BYTES, fc.uint8Array().map((bytes) => Buffer.from(bytes))],
  [decimalType(80, 2), fc.bigInt().map((unscaled) => new SqlDecimal(unscaled, 2))],
]
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, true, false),
    ...scalars.map(([, values]) => values),
    fc.array(tie('value')),
    fc.array(fc.tuple(fc.string(), tie('value'))).map((entries) => new Map(entries)),
  ),
}))

test('decodes every row to the values that were encoded', async () => {
  await fc.assert(
    fc.property(fc.array(value), (row) => void expect(decodeRow(encodeRow(row))).toEqual(row)),
    { seed: 1, numRuns: 200 },
  )
  const large = ['é'.repeat(100_000), 7]
  expect(decodeRow(encodeRow(large))).toEqual(large)
})

test('keeps the bytes that existing stores and changelogs contain', () => {
  const row = [
    null,
    false,
    true,
    300,
    -2,
    0.5,
    2n ** 62n,
    'é',
    Buffer.of(255),
    new SqlDecimal(-1234n, 2),
    [1],
    new Map([['a', null]]),
    '\ud800',
  ]
  const hex =
    '00 01 02 03ac02 0402 053fe0000000000000 064000000000000000 0702c3a9 0801ff 0902fb2e0302 0a010301 0b0107016100 0c0200d8'
  expect(Buffer.from(encodeRow(row)).toString('hex')).toBe(hex.replaceAll(' ', ''))
})

test.each([
  [2 ** 31 - 1, '03ffffffff07'],
  [2 ** 31, '038080808008'],
  [-(2 ** 35 + 1), '04818080808001'],
  [2 ** 53 - 1, '03ffffffffffffff0f'],
  [new SqlDecimal(0n, 0), '0901000300'],
  [new SqlDecimal(128n, 0), '090200800300'],
  [new SqlDecimal(-128n, 0), '0901800300'],
  [new SqlDecimal(-(2n ** 31n), 0), '0904800000000300'],
  [new SqlDecimal(2n ** 31n, 0), '090500800000000300'],
])('keeps the stored bytes of %s', (number, hex) => {
  expect(Buffer.from(encodeRow([number])).toString('hex')).toBe(hex)
})

test('rejects a row that is cut short', () => {
  expect(() => decodeRow(encodeRow(['customer']).subarray(0, 5))).toThrow('ends in the middle of a value')
})

test.each(scalars)('sorts the bytes of %j as ORDER BY sorts its values', async (type, values) => {
  const property = fc.property(values, values, fc.boolean(), (a, b, isDescending) => {
    const encode = (one) => encodeSortKey([one], [{ type, isDescending, isNullFirst: false }])
    const [first, second] = isDescending ? [b, a] : [a, b]
    expect(Buffer.compare(encode(a), encode(b))).toBe(Math.sign(comparatorFor(type)(first, second)) || 0)
    expect(Buffer.compare(encode(a), encode(null))).toBe(-1)
  })
  await fc.assert(property, { seed: 2, numRuns: 200 })
})
