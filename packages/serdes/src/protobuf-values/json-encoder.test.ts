import { expect, it } from 'vitest'
import { parseJson } from '../json.ts'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { protobufFromJson } from './json-encoder.ts'

const type = ProtobufSchema.parse(`syntax = "proto3";
  import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/any.proto";
  message M {
    int64 big_id = 1; uint64 u = 2; float f = 3; bytes b = 4; E e = 5; repeated M all = 6; map<int32, string> names = 7;
    google.protobuf.Timestamp at = 8; google.protobuf.Duration took = 9; google.protobuf.Any any = 10;
    oneof pay { string card = 11; string iban = 12; }
  }
  enum E { NONE = 0; PAID = 1; }`).descriptor().messages[0]!

const encode = (json: string, ignoresUnknown = false) =>
  Buffer.from(protobufFromJson(type, parseJson(json), { ignoresUnknown })).toString('hex')

it.each([
  ['{"bigId":9223372036854775807}', '08ffffffffffffffff7f'],
  ['{"big_id":"9.007199254740993e15"}', '088180808080808010'],
  ['{"u":18446744073709551615,"bigId":0}', '10ffffffffffffffffff01'],
  ['{"f":-0.0,"b":"-_8","e":77}', '1d000000802202fbff284d'],
  ['{"at":"1970-01-01T02:00:01.5+02:00"}', '420808011080cab5ee01'],
  ['{"card":null,"iban":"","all":null}', '6200'],
])('encodes %s', (json, hex) => {
  expect(encode(json)).toBe(hex)
})

it.each([
  ['{"bigId":9223372036854775808}', 'bigId: expected an integer from -9223372036854775808 to 9223372036854775807'],
  ['{"all":[{},{"u":1.5}]}', 'all[1].u: expected an integer from 0'],
  ['{"u":1e999999999}', 'u: expected an integer'],
  ['{"f":1e39}', 'f: expected a number in the range of a float'],
  ['{"b":"a!"}', 'b: expected a string in base64'],
  ['{"e":"LATE"}', 'e: expected one of NONE, PAID, got "LATE"'],
  ['{"bigId":1,"big_id":2}', 'bigId and big_id both set the field big_id'],
  ['{"card":"a","iban":"b"}', 'card and iban both set the oneof pay'],
  ['{"names":{"1":"a","01":"b"}}', 'names.01: the map has the key 1 twice'],
  ['{"at":"2023-02-30T00:00:00Z"}', 'at: expected a timestamp'],
  ['{"took":"1s ago"}', 'took: expected a duration'],
  ['{"any":{"@type":"x/Other","a":1}}', 'any: the schema and its imports do not define "x/Other"'],
  ['{"toString":1}', 'M has no field "toString"; it has bigId, u,'],
  ['{"card":"\\ud800"}', 'card: expected a string of valid Unicode'],
  [`${'{"all":['.repeat(102)}${']}'.repeat(102)}`, 'nested more than 100 levels'],
])('rejects invalid JSON with the path of the value (%#)', (json, message) => {
  expect(() => encode(json)).toThrow(message)
})

it('skips unknown fields and enum names on request', () => {
  expect(encode('{"other":1,"e":"LATE","u":1}', true)).toBe('1001')
})
