import { expect, it } from 'vitest'
import { avroNamesIn, outsideNames, recordNames } from './outside-names.ts'

it('lists the types that an Avro schema does not define, with their namespaces', () => {
  const order = {
    type: 'record',
    name: 'Order',
    namespace: 'shop',
    fields: [
      { name: 'id', type: { type: 'long', logicalType: 'timestamp-millis' } },
      { name: 'customer', type: ['null', 'Customer'] },
      { name: 'lines', type: { type: 'array', items: { type: 'record', name: 'Line', fields: [] } } },
      { name: 'first', type: 'Line' },
      { name: 'paid', type: { type: 'map', values: 'money.Amount' } },
      { name: 'parent', type: ['null', 'shop.Order'] },
    ],
  }
  expect(outsideNames('AVRO', JSON.stringify(order))).toEqual(['shop.Customer', 'money.Amount'])
  expect(avroNamesIn(JSON.stringify(order))).toEqual(['shop.Order', 'shop.Line'])
  expect(outsideNames('AVRO', '["int", "Other"]')).toEqual(['Other'])
})

it('lists the files that a Protobuf schema imports, except for well-known ones', () => {
  const text = `syntax = "proto3"; import "money.proto"; import public "a/b.proto"; import "google/protobuf/any.proto";`
  expect(outsideNames('PROTOBUF', text)).toEqual(['a/b.proto', 'money.proto'])
})

it('lists the external URIs that a JSON Schema refers to', () => {
  const schema = {
    $id: 'https://example.com/order.json',
    $defs: { line: { $id: 'line.json', type: 'object' } },
    properties: {
      a: { $ref: '#/$defs/line' },
      b: { $ref: 'line.json' },
      c: { $ref: 'address.json#/$defs/street' },
      d: { $ref: 'https://example.com/customer.json' },
      e: { default: { $ref: 'data.json' } },
      f: { $ref: 'http://json-schema.org/draft-07/schema#' },
      g: { $ref: '#/$defs/none' },
    },
  }
  expect(outsideNames('JSON', JSON.stringify(schema))).toEqual(['address.json', 'https://example.com/customer.json'])
})

it('lists the record names that subjects may be named after', () => {
  expect(recordNames('AVRO', '{"type":"record","name":"a.R","fields":[]}')).toEqual(['a.R'])
  expect(recordNames('AVRO', '"int"')).toEqual([])
  expect(recordNames('JSON', '{"title":"Order"}')).toEqual(['Order'])
  expect(recordNames('PROTOBUF', 'package p; message A { message B {} } message C {}')).toEqual(['p.A', 'p.A.B', 'p.C'])
})

it('reports the line of a syntax error', () => {
  expect(() => outsideNames('AVRO', '{\n  "type": record\n}')).toThrow('line 2, column 11')
})
