import { Decimal, dateOf } from '@ottla/connect'
import { expect, it } from 'vitest'
import { expectOutcome, hex, settingsOf } from '../../../testing/fixtures.ts'
import { decimalSchema } from '../../events/field-types.ts'
import { cdcSettings } from '../cdc-settings.ts'
import { fieldTypeOf } from './change-types.ts'
import { geometryType } from './geometry-types.ts'
import { legacyDefinition, legacyFieldTypeOf } from './legacy-format.ts'
import type { ColumnType, UniqueIndex } from './table-catalog.ts'

const typeOf = (name: string, modifier = -1): ColumnType => ({
  name,
  modifier,
  delimiter: ',',
  ...(name[0] === '_' && { item: typeOf(name.slice(1), modifier) }),
})
const settingsWith = (changes: object = {}) => ({ moneyScale: 2, ...settingsOf(cdcSettings, changes) })
const numeric = (precision: number, scale: number) => typeOf('numeric', (precision << 16) + (scale & 0x7ff) + 4)
const connect = { 'time.precision.mode': 'connect' }
const strings = { 'decimal.handling.mode': 'string', 'interval.handling.mode': 'string' }

// The last value is that of the legacy format, if it differs.
it.each<[ColumnType, object, string, unknown, unknown?]>([
  [typeOf('numeric'), {}, '10.0', { scale: 0, value: hex('0a') }, { scale: 1, value: hex('64') }],
  [typeOf('numeric'), {}, '-128', { scale: 0, value: hex('80') }],
  [typeOf('numeric'), {}, '200', { scale: 0, value: hex('00c8') }],
  [typeOf('numeric'), strings, 'NaN', 'NAN'],
  [typeOf('numeric'), strings, 'Infinity', 'POSITIVE_INFINITY', 'Infinity'],
  [typeOf('numeric'), { 'decimal.handling.mode': 'double' }, '1.5', 1.5],
  [numeric(3, -1), {}, '120', new Decimal(12n, -1)],
  [typeOf('money'), { 'money.fraction.digits': 1 }, '($1,000.25)', new Decimal(-10003n, 1)],
  [typeOf('money'), { 'money.fraction.digits': 1 }, '$0.25', new Decimal(3n, 1)],
  [typeOf('money'), { 'money.fraction.digits': 3 }, '$0.25', new Decimal(250n, 3)],
  [typeOf('money'), strings, '-$0.25', '-0.25'],
  [typeOf('float4'), {}, '0.1', Math.fround(0.1)],
  [typeOf('bit', 1), {}, '1', true],
  [typeOf('varbit', 1), {}, '0', false, hex('00')],
  [typeOf('bit', 9), {}, '000000010', hex('02'), hex('0200')],
  [typeOf('hstore'), {}, '"b"=>NULL, "a"=>"\\""', '{"a":"\\"","b":null}', '{"b":null,"a":"\\""}'],
  [typeOf('circle'), {}, '<(1,2),3>', undefined, '<(1,2),3>'],
  [
    typeOf('circle'),
    { 'include.unknown.datatypes': true },
    '<(1,2),3>',
    Buffer.from('<(1.0,2.0),3.0>'),
    Buffer.from('<(1,2),3>'),
  ],
  [typeOf('geometry'), {}, '0101000020e6100000', { wkb: hex('0101000020e6100000'), srid: 4326 }, '0101000020e6100000'],
  [typeOf('geography'), {}, '0020000001000010e6', { wkb: hex('0020000001000010e6'), srid: 4326 }, '0020000001000010e6'],
  [typeOf('geometry'), {}, '010700000000000000', { wkb: hex('010700000000000000'), srid: null }, '010700000000000000'],
  [typeOf('_int4'), {}, '[0:1][1:1]={{1},{NULL}}', [1, null]],
  [typeOf('_xml'), {}, '{a}', undefined, ['a']],
  [{ ...typeOf('_e'), item: { ...typeOf('e'), labels: ['a'] } }, {}, '{NULL}', /null item/, [null]],
  [typeOf('_time', 3), {}, '{00:00:01}', [1_000_000], [1000]],
  [typeOf('time', 4), {}, '00:00:01', 1_000_000],
  [typeOf('timetz'), {}, '01:00:00.5+02', '23:00:00.5Z'],
  [typeOf('date'), connect, '1970-01-02', new Date('1970-01-02')],
  [typeOf('timestamp', 3), {}, 'infinity', 9223372036825200n, 9223372036825200000n],
  [typeOf('timestamp'), connect, 'infinity', dateOf(9223372036825200n), dateOf(9223372036825200000n)],
  [typeOf('timestamp', 4), {}, '1970-01-01 01:02:03.4', 3_723_400_000],
  [typeOf('timestamp', 0), {}, '1800-01-01 00:00:00', Date.parse('1800-01-01')],
  [typeOf('timestamptz', 0), {}, '12345-01-01 00:00:00+00', '+12345-01-01T00:00:00Z', '+012345-01-01T00:00:00Z'],
  [typeOf('timestamptz', 2), {}, '2024-01-01 00:00:00.5+00', '2024-01-01T00:00:00.50Z'],
  [typeOf('interval'), {}, 'P1Y1M1DT1H1M1.000001S', 34_277_461_000_001],
  [typeOf('interval'), {}, 'infinity', 2n ** 63n - 1n],
  [typeOf('interval'), {}, '-infinity', -(2n ** 63n)],
  [typeOf('interval'), strings, 'infinity', 'infinity'],
  [typeOf('interval'), strings, 'PT-1M', 'P0Y0M0DT0H-1M0S'],
])('converts %j with %j: %s', (type, changes, cell, expected, legacy = expected) => {
  expectOutcome(() => fieldTypeOf(type, settingsWith(changes))?.read(cell), expected)
  expectOutcome(() => legacyFieldTypeOf(type, settingsWith(changes)).read(cell), legacy)
})

it('names the structs of PostGIS as Debezium does, and keeps the precision of a legacy decimal', () => {
  for (const doc of ['Geometry', 'Geography'])
    expect(geometryType(doc.toLowerCase())).toMatchObject({
      schema: { name: `io.debezium.data.geometry.${doc}`, doc },
      zero: { srid: null },
    })
  expect(legacyFieldTypeOf(numeric(5, 2), settingsWith()).schema).toEqual(decimalSchema(2, 5))
})

it.each<[string, boolean, object[], unknown]>([
  ['', true, [], [['a', 1]]],
  ['', false, [{ columns: ['a'] }], null],
  [
    '',
    false,
    [{ isPrimary: true, columns: ['b', 'a'] }],
    [
      ['b', 2],
      ['a', 1],
    ],
  ],
  ['', false, [{ isReplicaIdentity: true, columns: ['b'] }], [['b', 2]]],
  ['s.u:a;s.1t:B', true, [], [['b', 2]]],
  ['s.1t:a,c', true, [], null],
  ['s.1t:x', true, [], /names x/],
])('builds a legacy key with the rules %j: %#', (rules, hasDefaultIdentity, indexes, expected) => {
  const settings = settingsWith({ 'message.key.columns': rules, 'schema.name.adjustment.mode': 'avro' })
  const columns = [...'abc'].map((name) => ({
    name,
    isIdentity: name === 'a',
    typeOid: 23,
    modifier: -1,
    type: fieldTypeOf(typeOf('int4'), settings),
    sqlType: { name: 'int4' },
    isNullable: false,
  }))
  expectOutcome(() => {
    const { keyReader } = legacyDefinition(
      { oid: 1, schema: 's', name: '1t', hasDefaultIdentity, columns },
      columns,
      indexes as UniqueIndex[],
      settings,
    )
    expect(keyReader!.schema?.name).toBe(keyReader!.indexes.length > 0 ? 'db.s._1t.Key' : undefined)
    const key = keyReader!.read(['1', '2', undefined])
    return key && Object.entries(key)
  }, expected)
})

it.each<[string, string, string | undefined]>([
  ['timetz', '01:00:00+02', 'PRECISION_LOST'],
  ['timetz', '01:00:00+00:30', 'PRECISION_LOST'],
  ['timetz', '01:00:00+00', undefined],
  ['_timetz', '{NULL,01:00:00+00,01:00:00-05}', 'PRECISION_LOST'],
  ['_timetz', '{NULL,01:00:00+00}', undefined],
  ['varbit', '0101', 'PRECISION_LOST'],
  ['varbit', '101', undefined],
  ['bit', '0101', undefined],
  ['interval', 'P1D', 'VALUE_REPLACED'],
  ['interval', 'P1M', 'VALUE_REPLACED'],
  ['interval', 'PT25H1M', undefined],
])('reports whether the %s %s changes', (name, text, code) => {
  expect(fieldTypeOf(typeOf(name), settingsWith())!.findLoss?.(text)?.code).toBe(code)
})
