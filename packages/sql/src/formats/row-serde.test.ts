import { isTransientFailure } from '@ottla/client'
import { type Json, parseJson } from '@ottla/java-compat/json'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { avro, RegistryClient } from '@ottla/serdes'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SqlDecimal } from '../types/decimal.ts'
import * as sql from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'
import { checkRecordPart, parseFormatName } from './formats.ts'
import { FormatGuesser } from './guess-format.ts'
import { convertJson } from './json/convert-json.ts'
import { JsonCodec } from './json/json-codec.ts'
import { JsonScanner } from './json/json-scanner.ts'
import { JsonShape } from './json/json-shape.ts'
import type { Format, FormatName, RecordPart } from './record-part.ts'
import { deleteSubjects, inferColumns, registerRecordPart } from './registry-schemas.ts'
import { createRestRowWriter, readRestValue } from './rest-json.ts'
import { createRestProtobufWriter } from './rest-protobuf.ts'
import { createRowSerde } from './row-serde.ts'

const { BIGINT, BOOLEAN, BYTES, DATE, DOUBLE, INTEGER, STRING, TIME, TIMESTAMP, arrayType, mapType, structType } = sql
const MONEY = sql.decimalType(20, 2)
const context = { topic: 'ignored', part: 'value' } as const

const fieldsOf = (types: Record<string, sql.SqlType>) => Object.entries(types).map(([name, type]) => ({ name, type }))

function partOf(
  format: FormatName | Format,
  types: Record<string, sql.SqlType>,
  part: 'key' | 'value' = 'value',
): RecordPart {
  return { part, format: typeof format === 'string' ? { name: format } : format, columns: fieldsOf(types) }
}

function open(part: RecordPart, registry = createMemoryRegistry()) {
  const serde = createRowSerde(part, 'orders', registry)
  return {
    write: async (row: Row) => {
      const data = await serde.serialize(row, context, [])
      return data === null ? null : Buffer.from(data as string)
    },
    read: async (data: Uint8Array | string | null) => serde.deserialize(Buffer.from(data as string), context, []),
  }
}

const scalarTypes = {
  ID: BIGINT,
  N: INTEGER,
  RATE: DOUBLE,
  PAID: BOOLEAN,
  NOTE: STRING,
  TOTAL: MONEY,
  HASH: BYTES,
  DAY: DATE,
  AT: TIME,
  TS: TIMESTAMP,
}
const scalars = [
  -9223372036854775807n,
  -7,
  1e-4,
  true,
  'größer, "quoted"\n😀',
  new SqlDecimal(-12345678901234567890n, 2),
  Buffer.from([0, 255]),
  19_000,
  86_399_999,
  -1,
]
const nestedTypes = {
  TAGS: arrayType(STRING),
  STOCK: mapType(STRING, BIGINT),
  ITEMS: arrayType(structType(fieldsOf({ SKU: STRING, PRICE: MONEY }))),
}
const nested = [['a', ''], new Map([['__proto__', 2 ** 40]]), [['x-1', new SqlDecimal(150n, 2)]]]

describe('every format', () => {
  test.each<FormatName>(['JSON', 'JSON_SR', 'AVRO', 'PROTOBUF', 'PROTOBUF_NOSR'])(
    '%s keeps all types exactly',
    async (name) => {
      const { write, read } = open(partOf(name, { ...scalarTypes, ...nestedTypes }))
      expect(await read(await write([...scalars, ...nested, 'not a column']))).toEqual([...scalars, ...nested])
    },
  )

  test.each<Format>([
    { name: 'DELIMITED', delimiter: '\t' },
    { name: 'JSON_SR' },
    { name: 'AVRO' },
    { name: 'PROTOBUF', nullableRepresentation: 'OPTIONAL' },
    { name: 'PROTOBUF', nullableRepresentation: 'WRAPPER' },
  ])('%j keeps scalars and nulls', async (format) => {
    const { write, read } = open(partOf(format, scalarTypes))
    for (const row of [scalars, scalars.map(() => null)]) expect(await read(await write(row))).toEqual(row)
  })

  test.each<FormatName>(['JSON', 'JSON_SR', 'AVRO'])('%s stores a single key column bare', async (name) => {
    for (const [index, type] of Object.values(scalarTypes).entries()) {
      const { write, read } = open(partOf(name, { K: type }, 'key'))
      expect(await read(await write([scalars[index]!]))).toEqual([scalars[index]])
      expect(await write([null])).toBeNull()
    }
  })

  test.each<[RecordPart, RegExp]>([
    [partOf('KAFKA', { A: INTEGER, B: INTEGER }), /only one column.*`A`, `B`/],
    [partOf('KAFKA', { A: BOOLEAN }), /`A` has the type BOOLEAN/],
    [partOf('DELIMITED', nestedTypes), /`TAGS`.*no arrays/],
    [partOf('JSON', { K: arrayType(nestedTypes.STOCK) }, 'key'), /key cannot contain a map/],
    [partOf('AVRO', { M: mapType(INTEGER, STRING) }), /keys of a map must be strings/],
    [partOf('AVRO', { '1ST': STRING }), /`1ST` is not a valid field name/],
    [partOf('NONE', { K: STRING }, 'key'), /cannot hold columns/],
  ])('rejects columns that it cannot hold (%#)', (part, message) => {
    expect(() => checkRecordPart(part)).toThrow(message)
  })

  test('suggests a format for a misspelt name', () => {
    expect(parseFormatName('json_sr')).toBe('JSON_SR')
    expect(() => parseFormatName('avero')).toThrow('Did you mean AVRO?')
  })
})

describe('KAFKA and DELIMITED', () => {
  test.each<[sql.SqlType, Row[0], string]>([
    [INTEGER, -2, 'fffffffe'],
    [BIGINT, -4294967297, 'fffffffeffffffff'],
    [BIGINT, 9223372036854775807n, '7fffffffffffffff'],
    [DOUBLE, 1.5, '3ff8000000000000'],
    [STRING, 'é', 'c3a9'],
  ])("KAFKA writes the bytes of Kafka's serializer (%#)", async (type, value, hex) => {
    const { write, read } = open(partOf('KAFKA', { K: type }, 'key'))
    expect((await write([value]))?.toString('hex')).toBe(hex)
    expect(await read(Buffer.from(hex, 'hex'))).toEqual([value])
  })

  test('DELIMITED quotes a first field that starts with a sign, and fields with special characters', async () => {
    const { write } = open(partOf('DELIMITED', { A: INTEGER, B: INTEGER, C: STRING, D: STRING }))
    expect(String(await write([-1, -1, 'a,"b"', null]))).toBe('"-1",-1,"a,""b""",')
  })
})

describe('a bad record', () => {
  test.each<[RecordPart, string, RegExp]>([
    [partOf('KAFKA', { K: BIGINT }), 'abc', /Column K: .* 8 bytes, but the record has 3/],
    [partOf('DELIMITED', { A: STRING, N: INTEGER }), 'x,2147483648', /Column N: .*32 bits/],
    [partOf('DELIMITED', { A: STRING, N: INTEGER }), 'x', /1 fields, but there are 2 columns/],
    [partOf('DELIMITED', { A: STRING }), '"x', /no closing quote/],
    [partOf('JSON', nestedTypes), '{"items":[{},{"price":0.125}]}', /Column ITEMS\[2\]->PRICE: .*after the point/],
    [partOf('JSON', scalarTypes), '{"ts":"2024-01-01T00:00:00"}', /Column TS: .*PARSE_TIMESTAMP/],
    [partOf('JSON', scalarTypes), '{"total":1e999999999}', /Column TOTAL: .*at most 1000 digits/],
    [partOf('JSON', scalarTypes), '{"paid":"true"}', /Column PAID: a string cannot/],
    [partOf('JSON', scalarTypes), '{"other":[1,]}', /not valid JSON: line 1, column 13/],
    [partOf('JSON', scalarTypes), `{"other":${'['.repeat(100_000)}`, /levels of nesting/],
    [partOf('JSON', { N: INTEGER }), '7', /WRAP_SINGLE_VALUE=false/],
  ])('has an error that names the cause (%#)', async (part, text, message) => {
    await expect(open(part).read(text)).rejects.toThrow(message)
  })
})

describe('JSON', () => {
  test("applies ksqlDB's coercions and prefers the exact name", async () => {
    const { read } = open(partOf('JSON', { ID: BIGINT, N: INTEGER, A: STRING, B: STRING, C: STRING }))
    const text = '{"ID":"9007199254740993","id":1,"n":-2.9,"a":{"x": 1.50},"b":["p",[null]],"extra":{}}'
    expect(await read(text)).toEqual([9007199254740993n, -2, '{"x":1.50}', '[p, [null]]', null])
  })

  test("writes Java's doubles and decimals with their scale", async () => {
    const { write } = open(partOf('JSON', { A: arrayType(DOUBLE), B: MONEY, C: arrayType(BIGINT) }))
    expect(String(await write([[1, 1e7, Number.NaN], new SqlDecimal(5n, 2), [0, -1_000_000_007, 2 ** 53 - 1]]))).toBe(
      '{"A":[1.0,1.0E7,"NaN"],"B":0.05,"C":[0,-1000000007,9007199254740991]}',
    )
  })

  test('leaves earlier results intact when records of any size follow', async () => {
    const serde = createRowSerde(partOf('JSON', { S: STRING }), 'orders', undefined)
    const texts = Array.from({ length: 300 }, (_, index) => (index % 2 ? 'é' : 'x').repeat(index ** 2 % 20_011))
    const results = texts.map((text) => serde.serialize([text], context, []) as Uint8Array)
    expect(results.map((bytes) => JSON.parse(Buffer.from(bytes).toString()).S)).toEqual(texts)
  })

  test('writes every digit of a decimal', async () => {
    const unscaled = fc.oneof(fc.bigInt(-2000n, 2000n), fc.bigInt(-(2n ** 54n), 2n ** 54n))
    const property = fc.property(unscaled, fc.nat(12), (digits, scale) => {
      const codec = new JsonCodec([{ name: 'D', type: sql.decimalType(30, scale) }], true)
      const decimal = new SqlDecimal(digits, scale)
      expect(String(codec.serialize([decimal]))).toBe(decimal.toString())
    })
    await fc.assert(property, { seed: 2, numRuns: 500 })
  })

  test('the scanner returns what the general parser returns, or gives up', { tags: 'slow' }, async () => {
    const type = structType(fieldsOf({ ...scalarTypes, ...nestedTypes, SMALL: sql.decimalType(4, 2), id: INTEGER }))
    const shape = new JsonShape(type)
    const unusedShape = new JsonShape(type)
    for (const child of unusedShape.children) child.isUnused = true
    const scanner = new JsonScanner()
    const number = fc.stringMatching(/^-?(0|[1-9]\d{0,3}|[1-9]\d{13,19})(\.\d{1,3}|\.\d{12,17})?([eE]-?\d)?$/)
    const string = fc
      .string({ unit: fc.constantFrom('a', '1', '"', '\\', 'é', '\n', '\u0001', '😀') })
      .map((text) => JSON.stringify(text))
    const value = fc.oneof(
      number,
      number,
      string,
      fc.json({ maxDepth: 2 }),
      fc.constantFrom('null', 'true', '["a" , 1]', '{"k":7}'),
    )
    const name = fc.constantFrom(
      ...(type.kind === 'STRUCT' ? type.fields : []).flatMap((field) => [
        field.name,
        field.name.toLowerCase(),
        'other',
      ]),
    )
    const object = fc
      .array(fc.tuple(name, value), { maxLength: 3 })
      .map((pairs) => `{${pairs.map(([key, item]) => `"${key}": ${item}`)}}`)
    const damage = fc.option(fc.tuple(fc.nat(40), fc.constantFrom('', ',', '"', '0', '.', '-', '\\', ' ')), { freq: 2 })
    let scannedCount = 0
    const agrees = fc.property(object, damage, (intact, change) => {
      const bytes = Buffer.from(change ? intact.slice(0, change[0]) + change[1] + intact.slice(change[0] + 1) : intact)
      const scanned = scanner.scan(bytes, 0, shape)
      expect(scanner.scan(bytes, 0, unusedShape) === undefined, 'checks unused columns too').toBe(scanned === undefined)
      if (scanned === undefined) return
      scannedCount++
      expect(scanned).toEqual(convertJson(parseJson(bytes.toString()), type))
    })
    await fc.assert(agrees, { seed: 1, numRuns: 5000 })
    expect(scannedCount).toBeGreaterThan(1000)
  })

  test('reads and writes numbers and strings of every length like JSON.parse and JSON.stringify', () => {
    const fields = fieldsOf({ N: BIGINT, TEXT: STRING })
    const [codec, scanner, shape] = [new JsonCodec(fields, false), new JsonScanner(), new JsonShape(structType(fields))]
    const rows: [number, string][] = Array.from({ length: 10_000 }, (_, number) => [number, ''])
    for (let length = 1; length <= 16; length++) {
      for (const last of ['a', '"', '\\', '\t', 'é', ' ', '!', '\u007f'])
        rows.push(
          [-Number('9007199254740991'.slice(0, length)), `${'x'.repeat(length)}${last}yyyy`],
          [10 ** (length - 1), ''],
        )
    }
    rows.push([1, 'x'.repeat(100_000)], [2, 'after a large record'])
    const written = rows.map((row) => codec.serialize(row)!)
    expect(written.map((bytes) => Buffer.from(bytes).toString())).toEqual(
      rows.map(([N, TEXT]) => JSON.stringify({ N, TEXT })),
    )
    expect(written.map((bytes) => scanner.scan(bytes, 0, shape))).toEqual(rows)
  })

  test('does not complete a truncated record with the bytes of the previous one', () => {
    const [scanner, shape] = [new JsonScanner(), new JsonShape(structType(fieldsOf({ N: BIGINT, TEXT: STRING })))]
    const bytes = Buffer.from('{"N":12345678,"TEXT":"abcdefgh\\u00e9","other":null}')
    for (let length = 0; length < bytes.length; length++) {
      expect(scanner.scan(bytes, 0, shape)).toEqual([12345678, 'abcdefghé'])
      expect(scanner.scan(bytes.subarray(0, length), 0, shape)).toBeUndefined()
    }
  })
})

describe('formats with a registry', () => {
  const order = {
    type: 'record',
    name: 'shop.Order',
    fields: [
      { name: 'id', type: 'int' },
      { name: 'status', type: { type: 'enum', name: 'Status', symbols: ['NEW', 'PAID'] } },
      { name: 'region', type: 'string', default: 'eu' },
    ],
  }
  const withOrder = async () => {
    const registry = createMemoryRegistry()
    return { registry, id: (await registry.register('orders-value', { schema: JSON.stringify(order) })).id }
  }

  test('reads the records of another producer, and widens its integers', async () => {
    const { registry } = await withOrder()
    const bytes = await avro({ registry, schema: order }).serialize(
      { id: 7, status: 'PAID', region: 'us' },
      { topic: 'orders', part: 'value' },
      [],
    )
    expect(await open(partOf('AVRO', { STATUS: STRING, ID: BIGINT, LATER: MONEY }), registry).read(bytes)).toEqual([
      'PAID',
      7,
      null,
    ])
    await expect(open(partOf('AVRO', { STATUS: INTEGER }), registry).read(bytes)).rejects.toThrow('Column STATUS')
  })

  test('infers names in upper case, but keeps their case with a schema id', async () => {
    const { registry, id } = await withOrder()
    const infer = async (format: Format) => (await inferColumns(registry, 'orders', 'value', format))?.columns
    expect(await infer({ name: 'AVRO' })).toEqual(fieldsOf({ ID: INTEGER, STATUS: STRING, REGION: STRING }))
    expect(await infer({ name: 'AVRO', schemaId: id })).toEqual(
      fieldsOf({ id: INTEGER, status: STRING, region: STRING }),
    )
    await expect(infer({ name: 'PROTOBUF' })).rejects.toThrow('Use the format AVRO')
    await expect(infer({ name: 'AVRO', schemaId: 99 })).rejects.toMatchObject({ code: 'schema-not-found' })
    await deleteSubjects(registry, 'orders')
    expect(await infer({ name: 'AVRO' })).toBeUndefined()
  })

  test("takes a Protobuf decimal's scale from an option whose file is not imported", async () => {
    const registry = createMemoryRegistry()
    const option =
      '(confluent.field_meta) = { params: [{ key: "precision", value: "20" }, { key: "scale", value: "2" }] }'
    const schema = `syntax = "proto3"; import "confluent/type/decimal.proto"; message M { confluent.type.Decimal total = 1 [${option}]; }`
    await registry.register('orders-value', { schema, schemaType: 'PROTOBUF' })
    expect((await inferColumns(registry, 'orders', 'value', { name: 'PROTOBUF' }))?.columns).toEqual(
      fieldsOf({ TOTAL: MONEY }),
    )
  })

  test("writes with the schema of an id, with that schema's defaults and constraints", async () => {
    const { registry, id } = await withOrder()
    const { write } = open(partOf({ name: 'AVRO', schemaId: id }, { id: INTEGER, status: STRING }), registry)
    expect((await write([1, 'PAID']))?.toString('hex')).toBe('00000000010202046575')
    await expect(write([null, 'NEW'])).rejects.toThrow('Column id: the schema requires a value')
  })

  test("writes with another producer's equivalent schema if the registry rejects the generated one", async () => {
    const { registry, id } = await withOrder()
    const { write } = open(partOf('AVRO', { ID: INTEGER, STATUS: STRING, REGION: STRING }), registry)
    expect((await write([1, 'NEW', 'us']))?.readInt32BE(1)).toBe(id)
  })

  test('adds a version only when it replaces, and only if the registry accepts it', async () => {
    const registry = createMemoryRegistry()
    const register = (types: Record<string, sql.SqlType>, replaces: boolean, dryRun = false) =>
      registerRecordPart(registry, 'orders', partOf('AVRO', types), { replaces, dryRun })
    await register({ A: INTEGER }, false)
    await register({ A: STRING }, false)
    await register({ A: INTEGER, B: STRING }, true, true)
    expect((await registry.latest('orders-value')).version).toBe(1)
    for (const dryRun of [true, false])
      await expect(register({ A: STRING }, true, dryRun)).rejects.toMatchObject({ code: 'schema-incompatible' })
    await register({ A: INTEGER, B: STRING }, true)
    expect((await registry.latest('orders-value')).version).toBe(2)
  })

  test('reports an outage as transient, and an unknown schema as a bad record', async () => {
    const forward = async () => ({ status: 503, headers: {}, body: Buffer.alloc(0) })
    const down = new RegistryClient({
      urls: 'http://registry.invalid',
      retries: 0,
      transport: { forward, close: () => {} },
    })
    const isTransient = (registry: RegistryClient) =>
      open(partOf('AVRO', { A: INTEGER }), registry)
        .read(Buffer.from([0, 0, 0, 0, 9, 0]))
        .catch(isTransientFailure)
    expect([await isTransient(down), await isTransient(createMemoryRegistry())]).toEqual([true, false])
  })
})

test('writes the rows of a query as JSON with times as strings, and reads them back', () => {
  const columns = fieldsOf({ ID: BIGINT, DAY: DATE, AT: TIME, TS: TIMESTAMP, ...nestedTypes })
  const row = [2n ** 63n - 1n, 1, 61_000, 1001, null, ...nested.slice(1)]
  const text = createRestRowWriter(columns)(row)
  expect(text).toBe(
    '[9223372036854775807,"1970-01-02","00:01:01","1970-01-01T00:00:01.001",null,{"__proto__":1099511627776},[{"SKU":"x-1","PRICE":1.50}]]',
  )
  expect((parseJson(text) as Json[]).map((json, index) => readRestValue(json, columns[index]!.type))).toEqual(row)
})

test('encodes the rows of a query as Protobuf', async () => {
  const { protoSchema, write } = await createRestProtobufWriter(fieldsOf({ ID: INTEGER, NAME: STRING }))
  expect(protoSchema).toContain('message ConnectDefault1 {\n  int32 ID = 1;\n  string NAME = 2;\n}')
  expect(Buffer.from(write([3, 'a']), 'base64').toString('hex')).toBe('0803120161')
})

test('PRINT narrows down the formats of a topic', async () => {
  const registry = createMemoryRegistry()
  const guess = async (part: 'key' | 'value', ...records: (Buffer | null)[]) => {
    const guesser = new FormatGuesser('orders', part, registry)
    let text = ''
    for (const bytes of records) text = await guesser.format(bytes)
    return `${guesser.description}: ${text}`
  }
  expect(await guess('value', Buffer.from('{"a":1}'), null)).toBe('JSON or KAFKA_STRING: <null>')
  expect(await guess('value', Buffer.from('abcd'), Buffer.from([0, 0, 0, 5]))).toBe('KAFKA_INT: 5')
  expect(await guess('value', await open(partOf('AVRO', { A: STRING }), registry).write(['abc']))).toBe(
    'AVRO: {"A":"abc"}',
  )
  expect(await guess('key', Buffer.from('610000018bcfe56800', 'hex'))).toBe(
    'HOPPING(KAFKA_STRING) or TUMBLING(KAFKA_STRING): [a@1700000000000/-]',
  )
  expect(await guess('value', Buffer.from([255, 65]))).toMatch(/^unknown.*: \\xFFA$/)
})
