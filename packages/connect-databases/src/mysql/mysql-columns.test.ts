import type { FieldPacket } from 'mysql2'
import { expect, it } from 'vitest'
import { cellReader, columnOf } from './mysql-columns.ts'

const field = (columnType: number, more: object = {}) =>
  ({ name: 'c', columnType, flags: 1, decimals: 0, characterSet: 63, ...more }) as FieldPacket

it.each([
  [1, 'int8', 'int16'],
  [2, 'int16', 'int32'],
  [3, 'int32', 'int64'],
  [4, 'float32'],
  [5, 'float64'],
  [6, 'string'],
  [7, 'timestamp'],
  [8, 'int64'],
  [9, 'int32'],
  [10, 'date'],
  [11, 'time'],
  [12, 'timestamp'],
  [13, 'int16'],
  [252, 'bytes'],
])('maps the protocol type %i to %s', (type, signed, unsigned = signed) => {
  const hasDate = [7, 10, 12].includes(type)
  expect(columnOf(field(type), true)).toMatchObject({ kind: signed, isNullable: hasDate, isAutoIncrement: false })
  expect(columnOf(field(type, { flags: 512 + 32 }), false)).toMatchObject({
    kind: unsigned,
    isNullable: true,
    isAutoIncrement: true,
  })
  expect([true, false].map((areNull) => cellReader(field(type), areNull)(Buffer.from('0000-00-00')) === null)).toEqual([
    hasDate,
    false,
  ])
})

it.each([
  [7, {}, { isUtc: true, isNullable: false }],
  [242, {}, { kind: 'bytes', typeName: 'vector' }],
  [245, {}, { kind: 'string', typeName: 'json' }],
  [255, {}, { kind: 'bytes', typeName: 'geometry' }],
  [252, { characterSet: 45 }, { kind: 'string' }],
  [16, { columnLength: 1 }, { kind: 'int8', typeName: 'bit' }],
  [16, { columnLength: 2 }, { kind: 'bytes' }],
  [246, { columnLength: 7, decimals: 1 }, { kind: 'decimal', precision: 5, scale: 1 }],
  [0, { columnLength: 7, flags: 32 }, { precision: 7, scale: 0 }],
])('describes the protocol type %i with %j', (type, more, expected) => {
  expect(columnOf(field(type, more), false)).toMatchObject(expected)
})
