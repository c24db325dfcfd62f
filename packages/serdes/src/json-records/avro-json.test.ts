import { expect, it } from 'vitest'
import type { JsonStyle } from '../avro/codec/to-json.ts'
import { parseAvro } from '../avro/parser.ts'
import { parseJson } from '../json.ts'
import { avroJson } from './avro-json.ts'

const record = (...fields: object[]) => ({ type: 'record', name: 'a.R', fields })
const logical = (type: string, logicalType: string) => ({ type, logicalType })
const money = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 }
const time = logical('long', 'timestamp-millis')

/** Writes JSON as Avro and prints it again. */
function reprint(schema: unknown, text: string, style: JsonStyle = 'standard'): string {
  const codec = avroJson(parseAvro(JSON.stringify(schema)))
  return codec.text(codec.data(parseJson(text)), style)
}

it.each([
  ['long', '9223372036854775807'],
  ['double', '-0.0'],
  ['float', '"NaN"'],
  ['bytes', '"\\u0000ÿ"'],
  [['int', 'long'], '{"long":5}'],
  [['null', { type: 'fixed', name: 'F', size: 2 }, 'bytes'], '{"F":"ab"}'],
  [{ type: 'map', values: { type: 'array', items: 'boolean' } }, '{"b":[true],"1":[],"__proto__":[]}'],
  [record({ name: 'r', type: ['null', 'a.R'] }), '{"r":{"a.R":{"r":null}}}'],
])('keeps a value of %j exactly in both styles: %s', (schema, text) => {
  expect(reprint(schema, text)).toBe(text)
  expect(reprint(schema, reprint(schema, text, 'readable'))).toBe(text)
})

it.each([
  [money, '"\\u0003ç"', '9.99'],
  [money, `"\\u0001${'\\u0000'.repeat(8)}"`, '184467440737095516.16'],
  [money, '""', '""'],
  [['null', time], '{"long":1700000000000}', '"2023-11-14T22:13:20.000Z"'],
  [time, '9223372036854775807', '9223372036854775807'],
  [logical('long', 'timestamp-micros'), '-1', '"1969-12-31T23:59:59.999999Z"'],
  [logical('long', 'local-timestamp-nanos'), '1700000000000000001', '"2023-11-14T22:13:20.000000001"'],
  [logical('int', 'date'), '19675', '"2023-11-14"'],
  [logical('int', 'time-millis'), '45296007', '"12:34:56.007"'],
  ['float', '0.10000000149011612', '0.1'],
  [['null', 'string'], '{"string":"x"}', '"x"'],
  [['null', 'string', time], '{"long":0}', '{"long":"1970-01-01T00:00:00.000Z"}'],
  [['null', { type: 'map', values: { type: 'map', values: 'int' } }], '{"map":{"map":{}}}', '{"map":{"map":{}}}'],
])('shows %j readably, and accepts that form: %s', (schema, standard, readable) => {
  expect(reprint(schema, standard, 'readable')).toBe(readable)
  expect(reprint(schema, readable)).toBe(standard)
})

it('accepts union values without a wrapper, omitted fields with a default, and time zones', () => {
  const schema = record({ name: 'a', type: ['null', 'string'], default: null }, { name: 'b', type: ['null', time] })
  expect(reprint(schema, '{"b":5}')).toBe('{"a":null,"b":{"long":5}}')
  expect(reprint(schema, '{"a":"x","b":{"long":5.0}}')).toBe('{"a":{"string":"x"},"b":{"long":5}}')
  expect(reprint(time, '"1970-01-01T02:00:01+02:00"')).toBe('1000')
  expect(reprint([time, 'string'], '"1970-01-01T00:00:00Z"')).toBe('{"string":"1970-01-01T00:00:00Z"}')
})

it('reports the path of an invalid value', () => {
  const schema = record({ name: 'a', type: { type: 'array', items: 'int' } }, { name: 'b', type: ['null', 'string'] })
  const problem = (text: string) => () => reprint(schema, text)
  expect(problem('{"a":[1,2147483648],"b":null}')).toThrow('/a/1: 2147483648 is not a value of type int')
  expect(problem('{"a":[]}')).toThrow('/b: the field is missing, and it has no default')
  expect(problem('{"a":[],"b":5}')).toThrow('/b: 5 is not a value of type string')
  expect(problem('{"a":[],"c":5}')).toThrow('/: there is no field c; the fields are a, b')
  expect(problem('[]')).toThrow('/: [] is not a record a.R')
})

it.each([
  [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, '"C"', 'one of A, B'],
  ['long', '1.0000000000000000001', 'a value of type long'],
  ['float', '1e39', 'a value of type float'],
  [money, '9.999', 'a decimal with at most 28 digits before the point and 2 after it'],
  [time, '"2023-02-30T00:00:00Z"', 'a value of type long or a timestamp such as "1970-01-01T00:00:00.000Z"'],
  [time, '"2023-02-01T00:00:00.0001Z"', 'a value of type long or a timestamp'],
  [time, '"2023-02-01T00:00:00"', 'a value of type long or a timestamp'],
])('rejects what %j cannot hold exactly: %s', (schema, text, expected) => {
  expect(() => reprint(schema, text)).toThrow(`${text} is not ${expected}`)
})

it('rejects deeply nested unions without trying every combination of branches', () => {
  const inner = { type: 'record', name: 'B', fields: [{ name: 'r', type: ['a.R', 'B'] }] }
  const text = `${'{"r":'.repeat(100)}1${'}'.repeat(100)}`
  expect(() => reprint(record({ name: 'r', type: ['a.R', inner] }), text)).toThrow('is not one of a.R, a.B')
})

it('rejects a decimal in quotes, unless the value is valid in the standard encoding', () => {
  const schema = record({ name: 'sum', type: money }, { name: 'at', type: ['null', time], default: null })
  const problem = 'the decimal "19.99" would be read as bytes; write it without quotes'
  for (const rest of ['', ',"at":5', ',"at":{"long":"2023-11-14T22:13:20Z"}']) {
    expect(() => reprint(schema, `{"sum":"19.99"${rest}}`)).toThrow(problem)
  }
  expect(() => reprint({ ...money, precision: 10 }, '"19.99"')).toThrow(problem)
  expect(reprint(schema, '{"sum":"1.5","at":{"long":5}}', 'readable')).toContain('"sum":32230.93')
})
