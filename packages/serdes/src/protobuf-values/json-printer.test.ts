import { expect, it } from 'vitest'
import { parseJson } from '../json.ts'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { protobufFromJson } from './json-encoder.ts'
import { protobufToJson } from './json-printer.ts'

const references = [
  { name: 'money.proto', text: 'syntax = "proto3"; package shop; message Money { int64 cents = 1; }' },
  { name: 'line.proto', text: 'syntax = "proto3"; import "money.proto"; message Line { shop.Money price = 1; }' },
].map((one) => ({ ...one, subject: one.name, version: 1 }))
const imports = ['any', 'struct', 'timestamp', 'duration', 'field_mask', 'wrappers']
const type = ProtobufSchema.parse(
  `syntax = "proto2"; import "line.proto"; ${imports.map((name) => `import "google/protobuf/${name}.proto";`).join('')}
  message M {
    optional float f = 1; optional double d = 2; repeated sint64 longs = 3 [packed = true]; optional E e = 4;
    optional google.protobuf.Any any = 5; optional google.protobuf.Value v = 6; optional google.protobuf.Timestamp at = 7;
    optional google.protobuf.Duration took = 8; optional google.protobuf.FieldMask mask = 9; map<bool, bytes> flags = 10;
    optional google.protobuf.UInt64Value count = 11; optional M has_own_property = 12; optional group G = 13 { optional int32 n = 1; }
    extensions 100 to 200;
  }
  enum E { option allow_alias = true; FIRST = 1; ALIAS = 1; }
  extend M { repeated Line lines = 100; }`,
  references,
).descriptor().messages[0]!

const print = (bytes: Uint8Array) => protobufToJson(type, bytes, { hasDefaults: false })

it.each([
  '{"f":19.99,"d":-0.0}',
  '{"f":2097152.2,"d":"NaN"}',
  '{"f":3.4028235e+38}',
  '{"longs":["-9223372036854775808","9007199254740993"],"e":"FIRST"}',
  '{"any":{"@type":"example.com/shop.Money","cents":"5"}}',
  '{"any":{"@type":"type.googleapis.com/google.protobuf.Duration","value":"-0.000001s"}}',
  '{"any":{"@type":"type.googleapis.com/other.Unknown","@bytes":"CAE="}}',
  '{"v":{"__proto__":[null,1.5,"x",{}]}}',
  '{"v":null,"at":"1969-12-31T23:59:59.000000001Z","took":"-1.500s","mask":"a.bC,d"}',
  '{"flags":{"true":"+/8="},"count":"18446744073709551615"}',
  '{"hasOwnProperty":{"hasOwnProperty":{}},"g":{"n":0}}',
  '{"[lines]":[{"price":{"cents":"1"}},{}]}',
])('prints what was written as %s', (json) => {
  expect(print(protobufFromJson(type, parseJson(json)))).toBe(json)
})

it('prints fields without presence on request', () => {
  expect(protobufToJson(type, new Uint8Array(), { hasDefaults: true })).toBe('{"longs":[],"flags":{}}')
})

it('rejects a timestamp that JSON cannot express', () => {
  expect(() => print(Buffer.from('3a0708ffffffffff7f', 'hex'))).toThrow(/Timestamp .* is out of range/)
})
