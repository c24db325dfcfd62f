import { expect, it } from 'vitest'
import { parseAvro } from '../avro/parser.ts'
import { parseJson } from '../json.ts'
import { avroText, avroValue } from './avro-json.ts'

const type = (schema: unknown) => parseAvro(JSON.stringify(schema))
const read = (schema: unknown, text: string) => avroValue(type(schema), parseJson(text))
const record = (...fields: object[]) => ({ type: 'record', name: 'a.R', fields })

it('gives back every type as it was, longs and bytes exactly', () => {
  const fixed = { type: 'fixed', name: 'F', size: 2 }
  const samples: readonly (readonly [unknown, string])[] = [
    ['long', '9223372036854775807'],
    ['double', '1.5'],
    ['float', '"NaN"'],
    ['bytes', '"\\u0000ÿ"'],
    [['null', 'string'], '{"string":"x"}'],
    [['null', 'string'], 'null'],
    [['int', 'long'], '{"long":5}'],
    [['null', fixed, 'bytes'], '{"F":"ab"}'],
    [{ type: 'map', values: { type: 'array', items: 'boolean' } }, '{"a":[true],"__proto__":[]}'],
    [record({ name: 'r', type: ['null', 'a.R'] }), '{"r":{"a.R":{"r":null}}}'],
  ]
  for (const [schema, text] of samples) expect(avroText(type(schema), read(schema, text))).toBe(text)
})

it('takes values of unions by themselves, and fields with a default that are left out', () => {
  const schema = record({ name: 'a', type: ['null', 'string'], default: null }, { name: 'b', type: ['null', 'long'] })
  expect(read(schema, '{"b":5}')).toEqual({ a: null, b: 5n })
  expect(read(schema, '{"a":"x","b":{"long":5.0}}')).toEqual({ a: 'x', b: 5n })
})

it('names the place of what does not fit', () => {
  const schema = record({ name: 'a', type: { type: 'array', items: 'int' } }, { name: 'b', type: ['null', 'string'] })
  const problem = (text: string) => () => read(schema, text)
  expect(problem('{"a":[1,2147483648],"b":null}')).toThrow('/a/1: 2147483648 is not a value of type int')
  expect(problem('{"a":[]}')).toThrow('/b: the field is missing, and it has no default')
  expect(problem('{"a":[],"b":5}')).toThrow('/b: 5 is not a value of type string')
  expect(problem('{"a":[],"c":5}')).toThrow('/: there is no field c; there are a, b')
  expect(problem('[]')).toThrow('/: [] is not a record a.R')
  expect(() => read({ type: 'enum', name: 'E', symbols: ['A', 'B'] }, '"C"')).toThrow('"C" is not one of A, B')
})
