import { type ConnectSchema, type ConnectValue, Decimal, float64, schemas } from '@ottla/connect-data'
import { expect, it } from 'vitest'
import { placeholderBytes, placeholderOf, placeholderTest } from './unavailable-value.ts'

const hex = (digits: string) => Buffer.from(digits, 'hex')
const bytes = placeholderBytes('hex:4142')
const { array, string } = schemas
const shape = schemas.struct({ wkb: schemas.bytes(), x: schemas.float64(), srid: schemas.int32({ optional: true }) })

it.each<[ConnectSchema, ConnectValue, ConnectValue[], ConnectValue[]]>([
  [string(), 'AB', ['{"AB":"AB"}'], ['A']],
  [schemas.bytes(), bytes, [new Uint8Array(bytes)], [hex('41'), 'AB']],
  [schemas.float64(), 2359296, [float64(2359296)], [1]],
  [schemas.decimal(1), new Decimal(16706n, 1), [new Decimal(167060n, 2)], [new Decimal(16706n, 2), 1]],
  [schemas.map(string(), string()), { AB: 'AB' }, [new Map([['AB', 'AB']])], [{ AB: 'x' }, {}, ['{"AB":"AB"}']]],
  [
    shape,
    { wkb: bytes, x: 0, srid: null },
    [{ wkb: bytes, x: 0, srid: 0 }],
    [
      { wkb: bytes, x: 1 },
      { wkb: bytes, x: null },
    ],
  ],
  [array(shape), [{ wkb: bytes, x: 0, srid: null }], [], [[]]],
  [array(string()), ['AB'], [['{"AB":"AB"}'], ['b86fc6b0-51f6-3d73-9e26-2d4c34e3a0a9']], [['AB', 'x'], ['x']]],
  [array(schemas.bytes()), [bytes], [], [['{"AB":"AB"}']]],
  [array(schemas.int64()), [65, 66], [[65n, 66n]], [[65, 67]]],
  [array(array(string())), [['AB']], [], []],
  [array(schemas.boolean()), [...'0100000101000010'].map((bit) => bit === '1'), [], [Array(16).fill(true)]],
  [array(schemas.decimal(2)), [new Decimal(5n, 2), new Decimal(6n, 2)], [], []],
  [array(schemas.date()), [new Date('1970-03-07'), new Date('1970-03-08')], [], [[1, 2]]],
  [array(schemas.time()), [new Date(65), new Date(66)], [], [[new Date(65), new Date(0)]]],
  [array(schemas.timestamp()), [new Date(65), new Date(66)], [], []],
])('writes and recognizes the placeholder of %j', (schema, placeholder, converted, others) => {
  const matches = placeholderTest(schema, bytes)!
  expect(placeholderOf(schema, bytes)).toEqual(placeholder)
  expect([placeholder, ...converted, ...others, null, undefined].filter(matches)).toEqual([placeholder, ...converted])
})

it('recognizes no placeholder in a small type, in an unknown struct, or if the setting is empty', () => {
  expect(placeholderTest(schemas.int32(), bytes)).toBeUndefined()
  expect(placeholderTest(schemas.struct({ x: schemas.int32() }), bytes)).toBeUndefined()
  expect(placeholderTest(string(), placeholderBytes(''))).toBeUndefined()
})
