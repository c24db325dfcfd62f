import { type ConnectSchema, type ConnectValue, Decimal, type SinkRecord, schemas } from '@ottla/connect'
import { connectSchemaOf, placeholderOf } from '@ottla/connect/formats'
import { AvroParser } from '@ottla/serdes/formats'
import { expect, it } from 'vitest'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType } from '../format/metadata.ts'
import { nameFields } from '../testing/read-rows.ts'
import { NO_COLUMNS, RowMapper } from './row-mapper.ts'
import { compileScalar } from './scalars.ts'

const { struct, int32, int64, float32, float64, string, array } = schemas
const avro = (type: unknown) => connectSchemaOf(new AvroParser().parse(JSON.stringify(type)), 1, true)!
const record = (...fields: object[]) => avro({ type: 'record', name: 'Node', fields })
const decimal = (precision: number, scale: number) => avro({ type: 'bytes', logicalType: 'decimal', precision, scale })
const format = (type: IcebergType): string =>
  typeof type === 'string'
    ? type
    : `<${childrenOf(type)
        .map((child) => `${child.name} ${format(child.type)}`)
        .join(', ')}>`

function createTable({ initial = NO_COLUMNS, isCaseInsensitive = false } = {}) {
  let state = initial
  const history = [state.schema]
  const mapper = () => new RowMapper(state, history, { metadataColumn: '', evolves: true, isCaseInsensitive })
  return (value: ConnectValue, schema: ConnectSchema | null = null, later: ConnectValue[] = []) => {
    state = mapper().evolve({} as SinkRecord, { schema, value }, () => later)
    history.push(state.schema)
    return [format(state.schema), nameFields(state.schema, mapper().map({} as SinkRecord, { schema, value }).row)]
  }
}

it.each<[string, ConnectSchema, ConnectValue, unknown]>([
  ['decimal(10, 2)', decimal(10, 2), Decimal.parse('-1.50'), -150],
  ['string', decimal(50, 2), Decimal.parse('1.50'), '1.50'],
  ['date', schemas.date(), new Date(-86_400_000), -1],
  ['timestamptz', schemas.timestamp(), new Date('9999-12-31Z'), 253402214400000000n],
  ['timestamptz', avro(['null', { type: 'long', logicalType: 'timestamp-micros' }]), 1234, 1234],
  ['timestamp', avro({ type: 'long', logicalType: 'local-timestamp-nanos' }), -1, -1],
  ['timestamp', int64({ name: 'io.debezium.time.Timestamp' }), 9223372036825200000n, 9223372036825200000n],
  ['timestamptz', string({ name: 'io.debezium.time.ZonedTimestamp' }), '1970-01-01T01:30:00.000007+01:30', 7],
  ['time', int32({ name: 'io.debezium.time.Time' }), 86_400_000, 86_399_999_999],
  [
    'string',
    struct({ scale: int32(), value: schemas.bytes() }, { name: 'io.debezium.data.VariableScaleDecimal' }),
    { scale: 3, value: Uint8Array.of(0xff) },
    '-0.001',
  ],
  [
    '<key int, value <element string>>',
    schemas.map(int32(), array(null)),
    new Map([[1, [{ b: 1, a: 'x' }]]]),
    new Map([[1, ['{"a":"x","b":1}']]]),
  ],
  [
    '<next string>',
    record({ name: 'next', type: ['null', 'Node'] }),
    { next: { next: null } },
    { next: '{"next":null}' },
  ],
  ['string', struct({}), {}, '{}'],
])('maps a declared type to %s (%#)', (type, schema, value, cell) => {
  expect(createTable()({ a: value }, struct({ a: schema }))).toEqual([`<a ${type}>`, { a: cell }])
})

it.each<[string, ConnectSchema, ConnectSchema]>([
  ['<value long>', int32(), int64()],
  ['<value long>', int64(), int32()],
  ['<value double>', float32(), float64()],
  ['<value decimal(22, 2)>', decimal(5, 2), decimal(20, 0)],
  ['<value decimal(5, 2), value_decimal4 decimal(9, 4)>', decimal(5, 2), decimal(9, 4)],
  ['<value int, value_double double>', int32(), float64()],
  ['<value <element int>, value_list_string <element string>>', array(int32()), array(string())],
  [
    '<value <element <a long, b int, c string>>>',
    array(struct({ a: int32(), b: int32() })),
    array(struct({ c: string(), a: int64() })),
  ],
])('evolves to %s, and still takes the older schema', (columns, older, newer) => {
  const write = createTable()
  write(null, older)
  expect([write(null, newer)[0], write(null, older)[0]]).toEqual([columns, columns])
})

it('renames a column by an Avro alias, and still takes the former name', () => {
  const write = createTable()
  const older = record({ name: 'sum', type: 'int' })
  write({ sum: 1 }, older)
  expect(write({ total: 2 }, record({ name: 'total', type: 'int', aliases: ['sum'] }))).toEqual([
    '<total int>',
    { total: 2 },
  ])
  expect(write({ sum: 3 }, older)).toEqual(['<total int>', { total: 3 }])
})

it('infers columns from JSON, and never rounds a fraction', () => {
  const write = createTable()
  expect(write({ n: 1, price: 10, none: null, empty: [], mixed: [1, 'a'] }, null, [{ price: 1.5 }])[0]).toBe(
    '<n long, price double, mixed <element string>>',
  )
  expect(write({ n: 1.5, empty: [{ a: 1 }, { b: true }] })[1]).toMatchObject({
    n: null,
    n_double: 1.5,
    empty: [
      { a: 1, b: null },
      { a: null, b: true },
    ],
  })
  expect(() => write({ n: 1.5, n_double: 2 })).toThrow('two fields belong in the column n_double')
})

it.each<[string, ConnectValue]>([
  ['the name of another column', { id: 1, ID: 2 }],
  ['the name of another column, because a dot', { a: { b: 1 }, 'a.b': 2 }],
  ['not a valid column name', { '': 1 }],
  ['no field from which', { a: null }],
  ['more than 2000 columns', { a: Object.fromEntries(Array.from({ length: 2001 }, (_, index) => [index, 1])) }],
])('rejects a record with "%s"', (message, value) => {
  expect(() => createTable()(value)).toThrow(message)
})

it('makes a required column optional, unless it identifies the row', () => {
  const fields = ['id', 'n'].map((name, index) => ({ id: index + 1, name, required: true, type: 'int' }))
  const write = createTable({
    initial: { schema: { ...NO_COLUMNS.schema, fields, 'identifier-field-ids': [1] }, lastColumnId: 2 },
    isCaseInsensitive: true,
  })
  expect(write({ ID: 2 ** 40 })).toEqual(['<id long, n int>', { id: 2 ** 40, n: null }])
  expect(() => write({ n: 1 })).toThrow('the column id is required')
})

it.each<[string, ConnectValue]>([
  ['int', 2 ** 31],
  ['long', 2n ** 63n],
  ['float', 1e300],
  ['double', true],
  ['decimal(4, 2)', '1.234'],
  ['decimal(4, 2)', 100],
  ['decimal(4, 2)', '1e999999999'],
  ['date', '2026-02-30'],
  ['time', -1],
  ['timestamp', 'yesterday'],
  ['uuid', 'x'.repeat(36)],
  ['fixed[2]', new Uint8Array(3)],
])('does not force a value into a %s column (%#)', (type, value) => {
  expect(compileScalar(type, null)(value)).toBeUndefined()
})

const placeholder = Buffer.from('unchanged')

it.each<[ConnectSchema | null, ConnectValue]>([
  ...[string(), schemas.bytes(), decimal(5, 2), array(int32())].map((schema): [ConnectSchema, ConnectValue] => [
    schema,
    placeholderOf(schema, placeholder),
  ]),
  [null, ['unchanged']],
  [null, [...placeholder]],
  [null, { unchanged: 'unchanged' }],
  [null, { wkb: placeholder.toString('base64') }],
])('recognizes the placeholder of an unchanged value (%#)', (schema, value) => {
  const options = { metadataColumn: '', evolves: true, isCaseInsensitive: false, placeholder }
  const data = { schema: schema && struct({ id: string(), large: schema }), value: { id: 'a', large: value } }
  const state = new RowMapper(NO_COLUMNS, [], options).evolve({} as SinkRecord, data, () => [])
  expect(new RowMapper(state, [], options).map({} as SinkRecord, data)).toEqual({ row: ['a', null], unchanged: [1] })
})
