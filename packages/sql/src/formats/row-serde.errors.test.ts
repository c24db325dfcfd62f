import { inspect } from 'node:util'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../expressions/testing/evaluate.ts'
import { describeOutcome } from '../expressions/testing/outcome.ts'
import { type Field, formatField } from '../types/sql-type.ts'
import { checkRecordPart, createAvroKeyName, parseFormatName } from './formats.ts'
import type { RecordPart } from './record-part.ts'
import { findWriterSchemaId, inferColumns, registerRecordPart } from './registry-schemas.ts'
import { createRestProtobufWriter } from './rest-protobuf.ts'
import { createRowSerde } from './row-serde.ts'

const evaluator = new Evaluator()
const context = { topic: 't', part: 'value' } as const

/** Parses a description such as `JSON key (a INT)`. */
function parsePart(text: string): RecordPart {
  const [, name, key, columns] = /^(\w+)( key)? \((.*)\)$/.exec(text)!
  const { fields } = evaluator.bind(`CAST(NULL AS STRUCT<${columns}>)`).bound.type as { fields: readonly Field[] }
  return { part: key ? 'key' : 'value', format: { name: parseFormatName(name!) }, columns: fields }
}

test.each(
  readTable(`
  PARQUET (a INT) ==> unknown-format: There is no format 'PARQUET'. The formats are KAFKA, DELIMITED, JSON, JSON_SR, AVRO, PROTOBUF, PROTOBUF_NOSR, NONE.
  NONE key (a INT) ==> format-unsupported-schema: The format NONE cannot hold columns, but the key has \`A\`. Choose another KEY_FORMAT, such as JSON or AVRO.
  KAFKA (a INT, b INT) ==> format-unsupported-schema: The format KAFKA holds only one column, but the value has \`A\`, \`B\`. Choose another VALUE_FORMAT, such as JSON or AVRO.
  KAFKA (a DATE) ==> format-unsupported-schema: The value column \`A\` has the type DATE, but the format KAFKA holds only INTEGER, BIGINT, DOUBLE, STRING, BYTES, TIMESTAMP. Choose another VALUE_FORMAT, such as JSON or AVRO.
  DELIMITED (a MAP<STRING, INT>) ==> format-unsupported-schema: The value column \`A\` has the type MAP<STRING, INTEGER>, but the format DELIMITED holds no arrays, maps or structs. Choose another VALUE_FORMAT, such as JSON or AVRO.
  DELIMITED (a STRUCT<b INT>) ==> format-unsupported-schema: The value column \`A\` has the type STRUCT<\`B\` INTEGER>, but the format DELIMITED holds no arrays, maps or structs. Choose another VALUE_FORMAT, such as JSON or AVRO.
  JSON key (a STRUCT<b MAP<STRING, INT>>) ==> format-unsupported-schema: The key column \`A\` has the type STRUCT<\`B\` MAP<STRING, INTEGER>>, but a key cannot contain a map, because equal maps can be serialized differently. Use a STRUCT, or a sorted array such as ENTRIES(map, true).
  JSON (a MAP<STRING, MAP<INT, INT>>) ==> format-unsupported-schema: The value column \`A\` has the type MAP<STRING, MAP<INTEGER, INTEGER>>, but the keys of a map must be strings in the format JSON. Cast the keys to STRING.
  PROTOBUF (a ARRAY<ARRAY<INT>>) ==> format-unsupported-schema: The value column \`A\` has the type ARRAY<ARRAY<INTEGER>>, but an array cannot hold arrays or maps in Protobuf. Wrap the elements in a STRUCT.
  PROTOBUF_NOSR (a ARRAY<MAP<STRING, INT>>) ==> format-unsupported-schema: The value column \`A\` has the type ARRAY<MAP<STRING, INTEGER>>, but an array cannot hold arrays or maps in Protobuf. Wrap the elements in a STRUCT.
  PROTOBUF key ("1" INT) ==> format-unsupported-schema: \`1\` is not a valid field name in PROTOBUF. A name must have only letters, digits and underscores, and must not start with a digit.
  AVRO key (a STRUCT<"1" INT>) ==> format-unsupported-schema: \`1\` is not a valid field name in AVRO. A name must have only letters, digits and underscores, and must not start with a digit.
  AVRO key ("1" ARRAY<ARRAY<INT>>) ==> undefined
  AVRO ("a.b-c" INT) ==> undefined
  JSON ("1" INT) ==> undefined
`),
)('checks the columns of %s', async (part, expected) => {
  expect(await describeOutcome(() => checkRecordPart(parsePart(part)))).toBe(expected)
})

test.each(
  readTable(`
  AVRO (a INT) <- 1 ==> no-registry: The format AVRO needs a Schema Registry. Set ksql.schema.registry.url in the settings of the server.
  KAFKA (a INT) <- 12345 ==> ColumnError: Column A: the format KAFKA stores INTEGER in 4 bytes, but the record has 5.
  KAFKA (a DOUBLE) <- 1 ==> ColumnError: Column A: the format KAFKA stores DOUBLE in 8 bytes, but the record has 1.
  KAFKA (a TIMESTAMP) <- 1 ==> ColumnError: Column A: the format KAFKA stores TIMESTAMP in 8 bytes, but the record has 1.
  KAFKA (a TIMESTAMP) <- 12345678 ==> ColumnError: Column A: an integer beyond 2^53 cannot be converted to TIMESTAMP.
  KAFKA (a DATE) <- 1 ==> ColumnError: Column A: the format KAFKA cannot be converted to DATE.
  NONE (a INT) <- 1 ==> []
  DELIMITED (a INT, b INT) <- 1,2,3 ==> ColumnError: The line has 3 fields, but there are 2 columns: A, B.
  DELIMITED (a BOOLEAN, b BOOLEAN, c BIGINT, d BIGINT) <- TRUE,yes,-0,0000000000000001 ==> [ true, false, 0, 1 ]
  DELIMITED (a INT) <- x ==> ColumnError: Column A: a string that is not an integer cannot be converted to INTEGER.
  DELIMITED (a BIGINT) <- x ==> ColumnError: Column A: a string that is not an integer cannot be converted to BIGINT.
  DELIMITED (a TIME) <- x ==> ColumnError: Column A: a string that is not an integer cannot be converted to TIME. A TIME is stored as a number of milliseconds. To read text, declare a STRING and use PARSE_TIME.
  DELIMITED (a TIME) <- -1 ==> ColumnError: Column A: a TIME must be from 0 to 86399999 milliseconds.
  DELIMITED (a DECIMAL(2, 1)) <- 1e-1000 ==> ColumnError: Column A: the number has more digits after the point than DECIMAL(2, 1) holds.
  DELIMITED (a DECIMAL(2, 1)) <- 1e1000 ==> ColumnError: Column A: the number has more digits before the point than DECIMAL(2, 1) holds.
  JSON (a INT) <- null and more ==> null
  JSON (a INT, b INT) <- \ufeff{"A":1,"a":2} ==> [ 1, null ]
  JSON (a INT) <- x ==> Error: The record is not valid JSON: line 1, column 1: 'x' is not JSON.
  JSON (a INT) <- \0 ==> Error: The record is not valid JSON: line 1, column 1: expected a value. It starts like a record in the format JSON_SR, AVRO or PROTOBUF.
  JSON key (a INT) <- 1 and more ==> [ 1 ]
  JSON key (a INT) <- null ==> null
  JSON key (a STRUCT<b INT>) <- 1 ==> ColumnError: Column A: a number cannot be converted to a STRUCT.
  JSON key (a MAP<INT, INT>) <- {"${'k'.repeat(50)}":1} ==> ColumnError: Column A['kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk...']: a string that is not an integer cannot be converted to INTEGER.
  JSON key (a STRING) <- [1e3, 1.0e-1] ==> [ '[1E+3, 0.10]' ]
  JSON key (a BIGINT) <- 18446744073709551617 ==> [ 1 ]
`),
)('reads %j', async (input, expected) => {
  const [part, data] = input.split(' <- ')
  const read = () => createRowSerde(parsePart(part!), 't', undefined).deserialize(Buffer.from(data!), context, [])
  expect(await describeOutcome(() => inspect(read()))).toBe(expected)
})

test('KAFKA writes one form of NaN, and copies the bytes that it reads', () => {
  const open = (type: string) => createRowSerde(parsePart(`KAFKA (a ${type})`), 't', undefined)
  const bytes = Buffer.from('fff8000000000001', 'hex')
  expect(open('DOUBLE').serialize([bytes.readDoubleBE(), 'other'], context, [])).toEqual(
    Buffer.from('7ff8000000000000', 'hex'),
  )
  const row = open('BYTES').deserialize(bytes.fill(0), context, [])
  bytes.fill(1)
  expect(row).toEqual([Buffer.alloc(8)])
})

test('a query rejects columns that Protobuf cannot hold', async () => {
  await expect(createRestProtobufWriter(parsePart('JSON (a MAP<INT, INT>)').columns)).rejects.toThrow(
    /value column .* PROTOBUF_NOSR/,
  )
})

test('an Avro key is named after its source', () => {
  expect(createAvroKeyName('1ST_PAGE-VIEWS')).toBe('io.confluent.ksql.avro_schemas._1stPageViewsKey')
})

const record = (...names: string[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'R', fields: names.map((name) => ({ name, type: 'int' })) }),
})

test.each([
  ['AVRO key (a INT, b INT)', true],
  ['AVRO (a INT, b INT)', false],
  ['AVRO key (a INT, c INT)', false],
  ['AVRO key (a INT, b BIGINT)', false],
  ['AVRO key (a INT, b INT, c INT)', false],
  ['AVRO key (k STRUCT<a INT, b INT>)', true],
  ['JSON_SR key (a INT, b INT)', false],
])("%s is written with another producer's schema: %s", async (text, isShared) => {
  const [registry, part] = [createMemoryRegistry(), parsePart(text)]
  await registry.request('PUT', '/config', { compatibility: 'NONE' })
  const { id } = await registry.register(`t-${part.part}`, record('a', 'b'))
  expect((await findWriterSchemaId(registry, 't', part)) === id).toBe(isShared)
})

test('a serde tries a rejected schema again, and needs no promise once it is prepared', async () => {
  const [registry, part] = [createMemoryRegistry(), parsePart('AVRO (a INT)')]
  await registry.register('t-value', record('a', 'b'))
  const serde = createRowSerde(part, 't', registry)
  const rejection = {
    code: 'schema-incompatible',
    problem: expect.stringMatching(/new schema of t-value: .*NAME_MISMATCH/),
    hint: expect.stringContaining('compatibility level'),
  }
  await expect(registerRecordPart(registry, 't', part, { replaces: true, dryRun: true })).rejects.toMatchObject(
    rejection,
  )
  await expect(serde.serialize([1], context, [])).rejects.toMatchObject({ ...rejection, cause: { status: 409 } })
  await registry.request('PUT', '/config', { compatibility: 'NONE' })
  await serde.prepare?.(context)
  const bytes = serde.serialize([1], context, [])
  expect(bytes).toBeInstanceOf(Uint8Array)
  expect(serde.deserialize(bytes as Uint8Array, context, [])).toEqual([1])
})

test('rejects columns whose names are the same in a schema', async () => {
  await expect(
    findWriterSchemaId(createMemoryRegistry(), 't', parsePart('AVRO ("a-b" INT, "a.b" INT)')),
  ).rejects.toMatchObject({ code: 'format-unsupported-schema', cause: expect.any(Error) })
})

test.each(
  readTable(`
  {"type":"integer","default":7} <- BIGINT <- {} ==> [ 7 ]
  {"type":"array","items":{"type":"object","properties":{"b":{"type":"integer","default":7}}}} <- ARRAY<STRUCT<b BIGINT>> <- {"a":[{}]} ==> [ [ [ 7 ] ] ]
  {"type":"string"} <- INT <- {"a":"7"} ==> [ 7 ]
  {"type":"object","connect.type":"map","additionalProperties":{"type":"string"}} <- MAP<STRING, INT> <- {"a":{"k":"7"}} ==> [ Map(1) { 'k' => 7 } ]
  {"$ref":"#"} <- STRING <- {"a":{}} ==> [ '{}' ]
  {"type":"number","connect.type":"float32","default":1} <- STRING <- {"a":0.1} ==> [ '0.1' ]
  {"type":"number","default":1} <- STRING <- {"a":0.123456789012} ==> [ '0.123456789012' ]
  {"type":"number","default":1} <- INT <- {"a":1} ==> ColumnError: Column A: a value of the schema's type float64 cannot be converted to INTEGER.
`),
)('JSON_SR reads a property with the schema %s', async (input, expected) => {
  const [property, type, data] = input.split(' <- ')
  const registry = createMemoryRegistry()
  const { id } = await registry.register('t-value', {
    schemaType: 'JSON',
    schema: `{"type":"object","properties":{"a":${property}}}`,
  })
  const bytes = Buffer.from([0, 0, 0, 0, id, ...Buffer.from(data!)])
  const serde = createRowSerde(parsePart(`JSON_SR (a ${type})`), 't', registry)
  expect(await describeOutcome(async () => inspect(await serde.deserialize(bytes, context, [])))).toBe(expected)
})

test.each([
  [{}, '`A` INTEGER'],
  [{ keepsWrappers: true }, '`A` STRUCT<`VALUE` INTEGER>'],
  [{ declared: parsePart('JSON (a STRUCT<value INT>)').columns }, '`A` STRUCT<`VALUE` INTEGER>'],
  [{ declared: parsePart('JSON (a STRING)').columns }, '`A` INTEGER'],
])('a Protobuf wrapper with %j is %s', async (options, expected) => {
  const registry = createMemoryRegistry()
  const schema =
    'syntax = "proto3"; import "google/protobuf/wrappers.proto"; message M { google.protobuf.Int32Value a = 1; }'
  await registry.register('t-value', { schemaType: 'PROTOBUF', schema })
  const inferred = await inferColumns(registry, 't', 'value', { name: 'PROTOBUF' }, options)
  expect([inferred?.columns.map(formatField), inferred?.format]).toEqual([[expected], { name: 'PROTOBUF' }])
})
