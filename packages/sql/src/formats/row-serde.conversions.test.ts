import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../expressions/testing/evaluate.ts'
import { formatField } from '../types/sql-type.ts'
import { formatValue } from '../types/text.ts'
import type { Row } from '../types/value.ts'
import { FormatGuesser } from './guess-format.ts'
import type { Format, RecordPart } from './record-part.ts'
import { deleteSubjects, hasSubjects, inferColumns, registerRecordPart } from './registry-schemas.ts'
import { createRowSerde } from './row-serde.ts'

const evaluator = new Evaluator()
const context = { topic: 't', part: 'value' } as const

/** Describes a value with the columns A, B and so on. */
function partOf(format: Format, ...types: string[]): RecordPart {
  const columns = types.map((type, index) => ({
    name: 'ABC'[index]!,
    type: evaluator.bind(`CAST(NULL AS ${type})`).bound.type!,
  }))
  return { part: 'value', format, columns }
}

async function read(part: RecordPart, data: unknown, registry = createMemoryRegistry()): Promise<string> {
  const row = await createRowSerde(part, 't', registry).deserialize(Buffer.from(data as string), context, [])
  return row.map((value, index) => formatValue(value, part.columns[index]!.type)).join('|')
}

async function write(part: RecordPart, row: Row, registry = createMemoryRegistry()): Promise<Buffer> {
  return Buffer.from((await createRowSerde(part, 't', registry).serialize(row, context, [])) as string)
}

/** An expected text that starts with ! is part of an error message. */
async function expectOutcome(result: Promise<unknown>, expected: string): Promise<void> {
  if (expected.startsWith('!')) await expect(result).rejects.toThrow(expected.slice(1))
  else expect(await result).toBe(expected)
}

const cases = (text: string) => readTable(text) as string[][] as [string, string, string][]

test.each(
  cases(`
  INT ==> "+007" ==> 7
  INT ==> "2147483648" ==> !more than 32 bits
  INT ==> 2147483648 ==> -2147483648
  INT ==> -2147483649 ==> 2147483647
  INT ==> 1.9e1 ==> 19
  INT ==> 2E+2 ==> 200
  INT ==> 01 ==> !not valid JSON
  INT ==> 1. ==> !not valid JSON
  INT ==> - ==> !not valid JSON
  INT ==> 1e1001 ==> !at most 1000 digits
  INT ==> true ==> !a boolean
  INT ==> {} ==> !a JSON object
  INT ==> [] ==> !a JSON array
  BIGINT ==> "9007199254740993" ==> 9007199254740993
  BIGINT ==> "9223372036854775808" ==> !more than 64 bits
  BIGINT ==> 9007199254740993.5 ==> 9007199254740993
  DOUBLE ==> " 1.5f " ==> 1.5
  DOUBLE ==> "1.5x" ==> !not a number
  DOUBLE ==> -0e0 ==> 0.0
  DOUBLE ==> 1.2.3 ==> !not valid JSON
  DECIMAL(3, 1) ==> -99.90 ==> -99.9
  DECIMAL(3, 1) ==> 100 ==> !before the point
  DECIMAL(3, 1) ==> -100 ==> !before the point
  DECIMAL(3, 1) ==> 0.05 ==> !after the point
  TIME ==> "0" ==> 00:00
  TIME ==> -1 ==> !from 0 to 86399999
  TIME ==> 86400000 ==> !from 0 to 86399999
  TIMESTAMP ==> 9007199254740993 ==> !beyond 2^53
  TIMESTAMP ==> "2024-01-01" ==> !number of milliseconds
  DATE ==> "2024-01-01" ==> !number of days
  BYTES ==> "a b" ==> !not base64
  BOOLEAN ==> 1 ==> !a number
  BOOLEAN ==> "true" ==> !a string
  STRING ==> [false, "a", {"b": 1.50}] ==> [false, a, {"b":1.50}]
  ARRAY<INT> ==> [1, true] ==> !A[2]
  ARRAY<INT> ==> [1} ==> !not valid JSON
  MAP<STRING, INT> ==> {"k": true} ==> !A['k']
  STRUCT<B INT> ==> {"b": true} ==> !A->B
`),
)('a JSON column of %s reads %s as %s', (type, json, expected) =>
  expectOutcome(read(partOf({ name: 'JSON' }, type), `{"a":${json}}`), expected),
)

test.each([
  '01',
  '1.',
  '1e',
  '-',
  'nul',
  '[1,]',
  '[1 2]',
  '{1:1}',
  '{"a" 1}',
  '{a":1}',
  '"\\x"',
  '"\\u123g"',
  '"\\ug123"',
  '"\t"',
  '\v1',
])('JSON is rejected for %j in a property without a column', (json) =>
  expectOutcome(read(partOf({ name: 'JSON' }, 'INT'), `{"other":${json},"a":1}`), '!not valid JSON'),
)

test.each([
  ['\r\na,b\r\nc,d', 'a|b'],
  ['"a\n" \t,"""b"""\n', 'a\n|"b"'],
  ['"",b"', 'null|b"'],
  ['"a",', 'a|null'],
  ['a,"b', '!Field 2 of the line has no closing'],
  ['"a"!,b', '!Field 1 of the line continues'],
])('DELIMITED reads %j as %j', (line, expected) =>
  expectOutcome(read(partOf({ name: 'DELIMITED' }, 'STRING', 'STRING'), line), expected),
)

test.each([
  ['', '"",'],
  ['#a', '"#a","#a"'],
  ['$a', '"$a",$a'],
  ['a ', '"a ","a "'],
  ['a!', 'a!,a!'],
  ['a\rb', '"a\rb","a\rb"'],
])('DELIMITED writes %j twice as %j', async (text, line) => {
  expect(String(await write(partOf({ name: 'DELIMITED' }, 'STRING', 'STRING'), [text, text]))).toBe(line)
})

const READERS = [
  'INT',
  'BIGINT',
  'DOUBLE',
  'STRING',
  'BOOLEAN',
  'BYTES',
  'DECIMAL(3, 2)',
  'DATE',
  'TIME',
  'TIMESTAMP',
  'ARRAY<INT>',
  'MAP<STRING, INT>',
  'STRUCT<B INT>',
]

test.each([
  ['1', 'INT BIGINT DOUBLE STRING DATE TIME TIMESTAMP'],
  ['FROM_DAYS(1)', 'INT BIGINT STRING DATE TIME TIMESTAMP'],
  ['CAST(1 AS BIGINT)', 'INT BIGINT DOUBLE STRING TIME TIMESTAMP'],
  ['FROM_UNIXTIME(86400000)', 'BIGINT STRING TIMESTAMP'],
  ['1E0', 'DOUBLE STRING'],
  ['TRUE', 'STRING BOOLEAN'],
  ["'1'", 'STRING'],
  ["TO_BYTES('1', 'utf8')", 'BYTES'],
  ['1.5', 'DECIMAL(3, 2)'],
  ['ARRAY[1]', 'ARRAY<INT>'],
  ["MAP('B' := 1)", 'MAP<STRING, INT>'],
  ['STRUCT(b := 1)', 'STRING STRUCT<B INT>'],
])('%s in AVRO can be read only as %s', async (sql, readers) => {
  for (const isWrapped of [true, false]) {
    const [registry, format] = [createMemoryRegistry(), { name: 'AVRO', isWrapped } as const]
    const part = partOf(format, evaluator.typeOf(sql))
    const bytes = await write(part, evaluator.bind('x', { X: sql }).row, registry)
    expect(await read(part, bytes, registry)).toBe(evaluator.evaluate(sql))
    const outcomes = await Promise.allSettled(READERS.map((type) => read(partOf(format, type), bytes, registry)))
    expect(READERS.filter((_, index) => outcomes[index]!.status === 'fulfilled').join(' ')).toBe(readers)
    for (const outcome of outcomes)
      if (outcome.status === 'rejected') expect(outcome.reason.message).toMatch(/olumn A\b/)
  }
})

const record = (fields: Record<string, unknown>) =>
  JSON.stringify({ type: 'record', name: 'R', fields: Object.entries(fields).map(([name, type]) => ({ name, type })) })

test.each<[Record<string, unknown>, string, string]>([
  [{ a: 'long' }, '1', ''],
  [{ a: 'string' }, '1', "cannot be written as the schema's type string"],
  [{ a: 'int' }, "'a'", 'cannot be written'],
  [{ a: 'int' }, 'ARRAY[1]', 'cannot be written'],
  [{ a: 'int' }, "MAP('a' := 1)", 'cannot be written'],
  [{ a: { type: 'array', items: 'int' } }, "'a'", 'cannot be written'],
  [{ a: { type: 'map', values: 'int' } }, "'a'", 'cannot be written'],
  [{ a: 'int' }, '1.5', 'cannot be written'],
  [{ a: 'int', b: 'int' }, '1', 'requires the field b'],
  [{ b: ['null', 'int'] }, '1', 'no field with this name'],
  [{ b: ['null', 'int'] }, 'CAST(NULL AS INT)', ''],
])('writing the fields %j from %s has the problem "%s"', async (fields, sql, problem) => {
  const registry = createMemoryRegistry()
  const { id } = await registry.register('t-value', { schema: record(fields) })
  const written = write(
    partOf({ name: 'AVRO', schemaId: id }, evaluator.typeOf(sql)),
    evaluator.bind('x', { X: sql }).row,
    registry,
  )
  await expectOutcome(
    written.then(() => ''),
    problem && `!${problem}`,
  )
})

const PROTO = 'syntax = "proto3"; message M { int32 a = 1; } message N { float b = 1; }'

test.each<['AVRO' | 'JSON' | 'PROTOBUF', string, Format, string]>([
  ['AVRO', '"int"', { name: 'AVRO' }, '!bare INTEGER, not a record. Set WRAP_SINGLE_VALUE'],
  ['AVRO', '"int"', { name: 'AVRO', isWrapped: false }, 'ROWVAL INTEGER'],
  ['AVRO', '"int"', { name: 'AVRO', schemaId: 99 }, '!no schema with the id 99'],
  ['AVRO', '"int"', { name: 'PROTOBUF' }, '!Use the format AVRO'],
  ['AVRO', record({ a: 'int', A: 'int' }), { name: 'AVRO' }, '!Set VALUE_SCHEMA_ID'],
  [
    'AVRO',
    record({
      a: { type: 'bytes', logicalType: 'decimal', precision: 2, scale: 2 },
      b: { type: 'bytes', logicalType: 'decimal', precision: 2 },
    }),
    { name: 'AVRO' },
    'A DECIMAL(2, 2),B DECIMAL(2, 0)',
  ],
  ['JSON', '{}', { name: 'AVRO' }, '!Use the format JSON_SR'],
  ['JSON', '{}', { name: 'JSON_SR' }, 'ROWVAL STRING'],
  ['PROTOBUF', PROTO, { name: 'PROTOBUF', schemaFullName: 'N' }, 'B DOUBLE'],
  ['PROTOBUF', PROTO, { name: 'PROTOBUF', schemaFullName: 'O' }, '!no message O. Its messages are M, N.'],
])('the %s schema %s with %j has the columns %s', async (schemaType, schema, format, expected) => {
  const registry = createMemoryRegistry()
  await registry.register('t-value', { schema, schemaType })
  await expectOutcome(
    inferColumns(registry, 't', 'value', format).then((found) =>
      found!.columns.map(formatField).join().replaceAll('`', ''),
    ),
    expected,
  )
})

test.for(['key', 'value'] as const)(
  'the subject of a %s exists from its registration to its deletion',
  async (part) => {
    const registry = createMemoryRegistry()
    for (const dryRun of [true, false]) {
      await registerRecordPart(registry, 't', { ...partOf({ name: 'AVRO' }, 'INT'), part }, { replaces: true, dryRun })
      expect(await hasSubjects(registry, 't')).toBe(!dryRun)
    }
    await deleteSubjects(registry, 't')
    expect([await hasSubjects(registry, 't'), await hasSubjects(undefined, 't')]).toEqual([false, false])
  },
)

test.each(
  cases(String.raw`
  5b315d ==> JSON or KAFKA_STRING ==> [1]
  5b31 ==> KAFKA_STRING ==> [1
  31 ==> KAFKA_STRING ==> 1
  fffffffe ==> KAFKA_INT ==> -2
  000000e8d4a51000 ==> KAFKA_BIGINT or KAFKA_DOUBLE ==> 1000000000000
  61000000e8d4a51000 ==> HOPPING(KAFKA_STRING) or TUMBLING(KAFKA_STRING) ==> [a@1000000000000/-]
  61000000e8d4a51001000000e8d4a51000 ==> SESSION(KAFKA_STRING) ==> [a@1000000000000/1000000000001]
  616161616161616161 ==> KAFKA_STRING ==> aaaaaaaaa
  61015c ==> unknown, because no single format fits all records ==> a\x01\x5C
`),
)('PRINT takes the key %s for %s', async (hex, description, text) => {
  const guesser = new FormatGuesser('t', 'key', createMemoryRegistry())
  expect([await guesser.format(null), guesser.description]).toEqual(['<null>', expect.stringContaining('no record')])
  expect([await guesser.format(Buffer.from(hex, 'hex')), guesser.description]).toEqual([text, description])
})

test.for(['AVRO', 'PROTOBUF', 'JSON_SR'] as const)('PRINT recognizes %s', async (name) => {
  const registry = createMemoryRegistry()
  const guesser = new FormatGuesser('t', 'value', registry)
  const text = await guesser.format(await write(partOf({ name }, 'STRING'), ['hello'], registry))
  expect([JSON.parse(text), guesser.description]).toEqual([{ A: 'hello' }, name])
})

test('columns that differ from the schema of an id are listed with its fields', async () => {
  const registry = createMemoryRegistry()
  const { id } = await registry.register('t-value', { schema: record({ A: 'int', B: 'string' }) })
  const part = partOf({ name: 'AVRO', schemaId: id }, 'INT', 'INT')
  await expect(registerRecordPart(registry, 't', part, { replaces: true })).rejects.toThrow(
    /columns `B` INTEGER do not .*: `A` INTEGER, `B` STRING/,
  )
})

const int = (name: string, more = {}) => ({ name, type: 'int', ...more })
const nested = (field: object) => ({ name: 'a', type: { type: 'record', name: 'N', fields: [field] } })

// biome-ignore format: one case on each line
test.each<[string, object[], number, string, string]>([
  ['a field that the producer has renamed', [int('a'), int('x', { aliases: ['a'] })], 1, 'INT', '7'],
  ['a field from before its rename', [int('x'), int('a', { aliases: ['x'] })], 0, 'INT', '7'],
  ['a field that was renamed twice', [int('a'), int('x', { aliases: ['a'] }), int('y', { aliases: ['x'] })], 2, 'INT', '7'],
  ['a nested field from before its rename', [nested(int('x')), nested(int('b', { aliases: ['x'] }))], 0, 'STRUCT<B INT>', 'Struct{B=7}'],
  ['the default of a later field', [int('x'), int('a', { default: 5 })], 0, 'INT', '5'],
  ['the default of an optional field', [int('x'), int('a', { type: ['int', 'null'], default: 5 })], 0, 'INT', '5'],
  ['the default of a removed field', [int('a', { default: 5 }), int('x', { default: 0 })], 1, 'INT', '5'],
  ['a widened field', [int('a'), int('a', { type: 'long' })], 1, 'INT', '7'],
])('an AVRO column reads %s', async (_, versions, written, type, expected) => {
  const [registry, ids] = [createMemoryRegistry(), [] as number[]]
  for (const field of versions)
    ids.push((await registry.register('t-value', { schema: JSON.stringify({ type: 'record', name: 'R', fields: [field] }) })).id)
  expect(await read(partOf({ name: 'AVRO' }, type), [0, 0, 0, 0, ids[written], 14], registry)).toBe(expected)
})

test('a long that does not fit in an INT column is an error that names the remedy', async () => {
  const registry = createMemoryRegistry()
  const bytes = await write(partOf({ name: 'AVRO' }, 'BIGINT'), [2 ** 31], registry)
  await expect(read(partOf({ name: 'AVRO' }, 'INT'), bytes, registry)).rejects.toThrow('Declare the column as BIGINT')
})

// biome-ignore format: one case on each line
test.each<[string, string, string[], number, boolean]>([
  ['follows a rename', 'R', ['int32 a = 1;', 'int32 x = 1;'], 1, true],
  ['reads a field from before its rename', 'R', ['int32 x = 1;', 'int32 a = 1;'], 0, true],
  ['ignores a field that has moved to its number', 'R', ['int32 a = 1; int32 x = 2;', 'int32 x = 1;'], 1, false],
  ['ignores the numbers of a generated schema', 'ConnectDefault1', ['int32 a = 1;', 'int32 x = 1;'], 1, false],
])('a PROTOBUF column %s', async (_, name, versions, written, isFound) => {
  const [registry, ids] = [createMemoryRegistry(), [] as number[]]
  for (const fields of versions)
    ids.push((await registry.register('t-value', { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; message ${name} { ${fields} }` })).id)
  expect((await read(partOf({ name: 'PROTOBUF' }, 'INT'), [0, 0, 0, 0, ids[written], 0, 8, 7], registry)) === '7').toBe(isFound)
})

const logical = (logicalType: string) => ({ type: 'long', logicalType })

// biome-ignore format: one case on each line
test.each<[object, number | bigint, string, string]>([
  [logical('timestamp-micros'), 1_790_000_000_123_999, 'TIMESTAMP', '2026-09-21T14:13:20.123'],
  [logical('local-timestamp-nanos'), 1_790_000_000_123_999_999n, 'TIMESTAMP', '2026-09-21T14:13:20.123'],
  [logical('timestamp-nanos'), -31_536_000_000_000_001n, 'TIMESTAMP', '1968-12-31T23:59:59.999'],
  [{ type: 'long', 'connect.name': 'io.debezium.time.MicroTimestamp' }, -999, 'TIMESTAMP', '1969-12-31T23:59:59.999'],
  [logical('time-micros'), 61_000_000, 'TIME', '00:01:01'],
  [{ type: 'int', logicalType: 'date' }, 1, 'TIMESTAMP', '1970-01-02T00:00:00.000'],
  [logical('timestamp-micros'), 7, 'BIGINT', '7'],
])('a column reads the AVRO type %j in its unit', async (type, value, column, expected) => {
  const registry = createMemoryRegistry()
  const { id } = await registry.register('t-value', { schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'A', type }] }) })
  const bytes = await write(partOf({ name: 'AVRO', schemaId: id }, 'BIGINT'), [value], registry)
  expect(await read(partOf({ name: 'AVRO' }, column), bytes, registry)).toBe(expected)
})

test('a JSON_SR column reads a timestamp in microseconds', async () => {
  const registry = createMemoryRegistry()
  const properties = { a: { type: 'integer', title: 'io.debezium.time.MicroTimestamp' } }
  const schema = JSON.stringify({ type: 'object', properties })
  const { id } = await registry.register('t-value', { schemaType: 'JSON', schema })
  const bytes = [0, 0, 0, 0, id, ...Buffer.from('{"a":1790000000123999}')]
  expect(await read(partOf({ name: 'JSON_SR' }, 'TIMESTAMP'), bytes, registry)).toBe('2026-09-21T14:13:20.123')
})

test.each<[string, string | object, string, string, string[]]>([
  ['PROTOBUF', 'uint64 a = 1;', 'BIGINT', '08ffffffffffffffffff01', ['VALUE_OUT_OF_RANGE A']],
  ['PROTOBUF', 'uint64 a = 1;', 'DECIMAL(20, 0)', '08ffffffffffffffffff01', []],
  ['PROTOBUF', 'google.protobuf.Timestamp a = 1;', 'TIMESTAMP', '0a0310e807', ['PRECISION_LOST A']],
  ['PROTOBUF', 'google.protobuf.Timestamp a = 1;', 'TIMESTAMP', '0a021001', ['PRECISION_LOST M.a']],
  ['PROTOBUF', 'int32 a = 1;', 'INT', '08011001', ['FIELD_DROPPED M.2']],
  ['AVRO', { type: 'long', logicalType: 'timestamp-micros' }, 'TIMESTAMP', '02', ['PRECISION_LOST A']],
  ['AVRO', { type: 'long', logicalType: 'timestamp-micros' }, 'TIMESTAMP', 'd00f', []],
  ['AVRO', { type: 'long' }, 'DOUBLE', '8280808080808020', ['PRECISION_LOST A']],
  ['JSON_SR', { type: 'integer' }, 'INT', '{"a":2147483648}', ['VALUE_OUT_OF_RANGE A']],
  ['JSON_SR', { type: 'number' }, 'DOUBLE', '{"a":9007199254740993}', ['PRECISION_LOST A']],
  ['JSON_SR', { type: 'number' }, 'DOUBLE', '{"a":19.989999999999998}', []],
  ['JSON_SR', { type: 'integer' }, 'INT', '{"a":1,"b":2}', ['FIELD_DROPPED b']],
  ['JSON_SR', { type: ['integer', 'null'], default: 1 }, 'INT', '{"a":null}', ['VALUE_REPLACED a']],
])(
  'reads %s with %j as %s, and reports only changes of a column in use (case %#)',
  async (name, field, type, data, gaps) => {
    const registry = createMemoryRegistry()
    const [schemaType, schema] =
      name === 'PROTOBUF'
        ? (['PROTOBUF', `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { ${field} }`] as const)
        : name === 'AVRO'
          ? (['AVRO', JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type: field }] })] as const)
          : (['JSON', JSON.stringify({ type: 'object', properties: { a: field } })] as const)
    const { id } = await registry.register('t-value', { schemaType, schema })
    const prefix = Buffer.alloc(name === 'PROTOBUF' ? 6 : 5)
    prefix.writeInt32BE(id, 1)
    const bytes = Buffer.concat([prefix, Buffer.from(data, name === 'JSON_SR' ? 'utf8' : 'hex')])
    for (const unused of [[], [0]]) {
      const found = new Set<string>()
      const part = partOf({ name } as Format, type)
      const onLoss: RecordPart['onLoss'] = ({ code, subject }) => void found.add(`${code} ${subject}`)
      await createRowSerde({ ...part, onLoss }, 't', registry, unused).deserialize(bytes, context, [])
      expect([...found]).toEqual(unused.length === 0 ? gaps : [])
    }
  },
)
