import { type ConnectSchema, type ConnectValue, Decimal, schemas } from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { expect, it } from 'vitest'
import { decimalSchema, semanticSchema } from '../../cdc/events/field-types.ts'
import { mysql } from '../../mysql/mysql-dialect.ts'
import { postgres } from '../../postgres/postgres-dialect.ts'
import type { ColumnKind, Dialect } from '../../sql/database.ts'
import { sqlite } from '../../sqlite/sqlite-dialect.ts'
import { hex } from '../../testing/fixtures.ts'
import { columnWriter } from '../sink/column-writer.ts'
import { debeziumColumn } from './column-types.ts'

const { array, string } = schemas
const TEXT = 'LONGTEXT CHARACTER SET utf8mb4'
const logical = (...names: string[]) => names.map((name) => semanticSchema('string', name))
const bits = (length: number) => semanticSchema('bytes', 'data.Bits', { length: String(length) })
const sized = (type: string, length: number) =>
  string({ parameters: { '__debezium.source.column.type': type, '__debezium.source.column.length': String(length) } })
const choose = (schema: ConnectSchema, dialect: Dialect, isKey = false) =>
  debeziumColumn(schema, { dialect, isKey, postgisSchema: 'gis' })

it.each<[string, ConnectSchema[], ColumnKind?]>([
  ['DATE|DATE|DATE', logical('time.Date', 'time.IsoDate'), 'date'],
  [
    'TIME(6)|TIME(6)|TIME',
    [schemas.time(), ...logical('time.Time', 'time.MicroTime', 'time.NanoTime', 'time.IsoTime')],
    'time',
  ],
  ['TIME(6) WITH TIME ZONE|TIME(6)|TIME', logical('time.ZonedTime'), 'time'],
  [
    'TIMESTAMP(6)|DATETIME(6)|TIMESTAMP',
    [
      schemas.timestamp(),
      ...logical('time.Timestamp', 'time.MicroTimestamp', 'time.NanoTimestamp', 'time.IsoTimestamp'),
    ],
    'timestamp',
  ],
  ['TIMESTAMP(6) WITH TIME ZONE|DATETIME(6)|TIMESTAMP', logical('time.ZonedTimestamp'), 'timestamp'],
  ['INT|YEAR|INTEGER', [semanticSchema('int32', 'time.Year')]],
  [`INTERVAL|${TEXT}|TEXT`, logical('time.MicroDuration', 'time.NanoDuration', 'time.Interval')],
  [
    'JSON|JSON|TEXT',
    [...logical('data.Json'), schemas.struct({}), schemas.map(string(), schemas.int8()), array(array(string()))],
    'string',
  ],
  ['HSTORE|JSON|TEXT', [schemas.map(string(), string())]],
  [`UUID|${TEXT}|TEXT`, logical('data.Uuid')],
  [`XML|${TEXT}|TEXT`, logical('data.Xml')],
  [`LTREE|${TEXT}|TEXT`, logical('data.Ltree')],
  [`TSVECTOR|${TEXT}|TEXT`, logical('data.Tsvector')],
  ['POINT|POINT|BLOB', logical('data.geometry.Point')],
  ['"gis".geometry|GEOMETRY|BLOB', logical('data.geometry.Geometry')],
  ['"gis".geography|GEOMETRY|BLOB', logical('data.geometry.Geography')],
  ['VECTOR|JSON|TEXT', logical('data.DoubleVector', 'data.FloatVector')],
  ['SPARSEVEC|JSON|TEXT', logical('data.SparseVector', 'data.SparseDoubleVector')],
  ['UUID[]|JSON|TEXT', logical('data.Uuid').map((item) => array(item))],
  ['TEXT[]|JSON|TEXT', [array(string())]],
  ['BIT(1)|BIT(1)|BLOB', [bits(1)]],
  ['BIT(64)|BIT(64)|BLOB', [bits(64)]],
  ['BIT(65)|LONGBLOB|BLOB', [bits(65)]],
  ['VARBIT|LONGBLOB|BLOB', [bits(2 ** 31 - 1), semanticSchema('bytes', 'data.Bits')]],
  ['BYTEA|LONGBLOB|BLOB', [bits(0), bits(1.5), { ...sized('CHAR', 5), type: 'bytes' }]],
  ['BOOLEAN|BOOLEAN|INTEGER', [schemas.boolean()]],
  ['DECIMAL(65,30)|DECIMAL(65,30)|NUMERIC', [decimalSchema(30, 65)]],
  ['DECIMAL(30,30)|DECIMAL(30,30)|NUMERIC', [decimalSchema(30, 30)]],
  ['DECIMAL(66,0)|DECIMAL(65,0)|NUMERIC', [decimalSchema(0, 66)]],
  ['DECIMAL(40,31)|DECIMAL(65,30)|NUMERIC', [decimalSchema(31, 40)]],
  ['DECIMAL|DECIMAL(65,3)|NUMERIC', [decimalSchema(3), decimalSchema(3, 2)]],
  ['DECIMAL|DECIMAL(65,0)|NUMERIC', [decimalSchema(-1, 5)]],
  ['DECIMAL|DECIMAL(65,30)|NUMERIC', logical('data.VariableScaleDecimal')],
  ['VARCHAR(1)|VARCHAR(1) CHARACTER SET utf8mb4|TEXT', [sized('BPCHAR', 1)]],
  ['VARCHAR(1000)|VARCHAR(1000) CHARACTER SET utf8mb4|TEXT', [sized('VARCHAR', 1000)]],
  [`TEXT|${TEXT}|TEXT`, [sized('VARCHAR', 1001), sized('CHAR', 0), sized('CHAR', Number.NaN), sized('ENUM', 1)]],
])('creates columns of the types %s', (expected, all, kind = undefined) => {
  const dialects = [postgres, mysql, sqlite]
  for (const schema of all) {
    expect(dialects.map((one) => choose(schema, one)?.type ?? one.typeFor(schema, false)).join('|')).toBe(expected)
    if (kind !== undefined) expect(dialects.map((one) => choose(schema, one)!.column.kind)).toEqual([kind, kind, kind])
  }
})

it.each<[ConnectSchema, Dialect, ConnectValue, unknown]>([
  [bits(4), postgres, hex('02'), '0010'],
  [bits(4), mysql, hex('02'), 2n],
  [array(bits(4)), postgres, [hex('02')], '{"0010"}'],
  [decimalSchema(2, 5), postgres, new Decimal(1n, 0), '1.00'],
  [logical('time.ZonedTime')[0]!, postgres, '01:00:00Z', '01:00:00Z'],
  [logical('data.geometry.Point')[0]!, postgres, { x: 1, y: 2 }, '(1,2)'],
  [logical('data.geometry.Point')[0]!, mysql, { wkb: hex('01') }, hex('00000000 01')],
  [logical('data.geometry.Point')[0]!, sqlite, { wkb: hex('01') }, hex('01')],
])('describes a new column well enough to write its default: %#', (schema, dialect, value, expected) => {
  expect(columnWriter(schema, { dialect, zone: TimeZone.utc, column: choose(schema, dialect)!.column })(value)).toEqual(
    expected,
  )
})

it('keeps keys that differ in case apart in MySQL, and gives them a length', () => {
  expect(choose(sized('CHAR', 5), mysql, true)!.type).toBe('VARCHAR(5) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin')
  expect(mysql.typeFor(schemas.bytes(), true)).toBe('VARBINARY(1024)')
})
