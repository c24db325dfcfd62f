import { expect, it } from 'vitest'
import { InvalidSchemaError } from '../schema.ts'
import { AvroParser } from './parser.ts'

const record = (...fields: unknown[]) => ({ type: 'record', name: 'Order', fields })

it.each([
  [
    { type: 'strng' },
    '/: there is no type "strng"; define it before it is used, or add the schema that defines it to the references',
  ],
  [
    record({ name: 'a', type: ['null', ['int']] }),
    '/fields/0/type/1: a union cannot contain a union; list its branches here',
  ],
  [record({ name: 'a', type: ['int', 'int'] }), '/fields/0/type/1: int is in this union already'],
  [record({ name: 'a', type: 'int' }, { name: 'a', type: 'int' }), '/fields/1: record Order has a field a already'],
  [
    record({ name: 'a-b', type: 'int' }),
    '/fields/0: "a-b" is not a valid name; use letters, digits and _, and no digit first',
  ],
  [record({ name: 'a' }), '/fields/0: field a has no "type"'],
  [
    record({ name: 'a', type: record() }),
    '/fields/0/type: Order is defined already; use its name where it is needed again',
  ],
  [{ type: 'record', name: 'Order' }, '/: record Order needs "fields", an array'],
  [{ type: 'array' }, '/: "items" is missing: it must be the type of the elements'],
  [{ type: 'enum', name: 'E', symbols: ['A'], default: 'B' }, '/: the default B is not among the symbols of enum E'],
  [{ type: 'fixed', name: 'F', size: -1 }, '/: fixed F needs "size", an integer number of bytes'],
  [7, '/: 7 is not a type; use a name, an object or an array'],
])('reports where %j is invalid', (schema, message) => {
  expect(() => new AvroParser().parse(JSON.stringify(schema))).toThrow(new InvalidSchemaError(message))
})
