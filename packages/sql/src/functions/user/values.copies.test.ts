import { expect, test } from 'vitest'
import { BIGINT, BYTES, DATE, INTEGER, mapType, STRING, structType, TIME } from '../../types/sql-type.ts'
import { createExporter, createImporter, decodeState, encodeState } from './values.ts'

test('a function never shares bytes with a row or a stored state', () => {
  const bytes = Buffer.from('a')
  for (const convert of [createExporter(BYTES), createImporter(BYTES), encodeState, decodeState]) {
    expect(convert(bytes)).toEqual(bytes)
    expect(convert(bytes)).not.toBe(bytes)
  }
})

test.each([
  [INTEGER, -0, 0],
  [BIGINT, -0, 0],
  [BIGINT, 1n, 1],
  [TIME, -0, 0],
  [DATE, new Date(-1), -1],
  [mapType(STRING, BIGINT), { a: 1n }, new Map([['a', 1]])],
  [structType([{ name: 'toString', type: INTEGER }]), {}, [null]],
])('a result of %j gets the one representation of its type', (type, value, expected) => {
  expect(createImporter(type)(value)).toEqual(expected)
})

test('an error shows a short form of the value on one line', () => {
  const value = ['x'.repeat(60), { a: { b: 1 } }, 3, 4, 5, 6]
  expect(() => createImporter(INTEGER)(value)).toThrow(
    `[ '${'x'.repeat(50)}'... 10 more characters, { a: [Object] }, 3, 4, 5, ... 1 more item ] is not a value of type INTEGER`,
  )
  expect(() => encodeState(Math.abs)).toThrow('its state contains [Function: abs], which')
})
