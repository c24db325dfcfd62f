// @ts-nocheck
import { Windowed } from '@ottla/streams'
import { expect, it } from 'vitest'
import { SqlDecimal } from '../types/decimal.ts'
import { packKey, unpackKey } from './record-key.ts'
import { decodeRow, encodeRow, paddedRowSerde, stateSerde } from './row-encoding.ts'

it.each([
  ['0380', 'ends in the middle of a value'],
  ['0b0100', 'ends in the middle of a value'],
  ['080200', 'ends in the middle of a value'],
  ['0d', 'has a value with the unknown tag 13'],
])('rejects the bytes %s', (hex, problem) => {
  expect(() => decodeRow(Buffer.from(hex, 'hex'))).toThrow(`the stored row ${problem}`)
})

it.each([
  [127, '037f'],
  [128, '038001'],
  [-0, '058000000000000000'],
  [-Number.NaN, '057ff8000000000000'],
  ['\x80', '0702c280'],
  ['😀', '0704f09f9880'],
])('has one encoding of a value at a boundary (case %#)', (value, hex) => {
  expect(Buffer.from(encodeRow([value])).toString('hex')).toBe(hex)
})

it('pads a row that was stored before columns were added', () => {
  expect(paddedRowSerde(3).deserialize(encodeRow([1]))).toEqual([1, null, null])
})

it('lets Streams retain only states of numbers', () => {
  expect([2n, null, new SqlDecimal(1n, 0), 'a', [1]].map((value) => stateSerde.canRetain([1, value]))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ])
})

it('carries a key inside a row', () => {
  const keys = [null, [1, 'a'], new Windowed([1], 0, 5)]
  expect(decodeRow(encodeRow(keys.map(packKey))).map(unpackKey)).toEqual(keys)
})
