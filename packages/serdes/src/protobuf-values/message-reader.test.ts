import { toBinary } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { idiomaticReader } from './message-reader.ts'
import { createMessage } from './message-shape.ts'

const imports = 'import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";'
const typeOf = (fields: string, syntax = 'proto3') =>
  ProtobufSchema.parse(
    `syntax = "${syntax}"; ${imports} message M { ${fields} } enum E { ZERO = 0; ONE = 1; }`,
  ).descriptor().messages[0]!

function roundTrip(fields: string, hex: string, syntax?: string) {
  const type = typeOf(fields, syntax)
  const value = idiomaticReader.read(type, Buffer.from(hex, 'hex'))
  return { value, hex: Buffer.from(toBinary(type, value)).toString('hex') }
}

it.each([
  ['int32 v = 1;', '0a021001', 0],
  ['string v = 1;', '0d01000000', ''],
  ['repeated double v = 1;', '0801', []],
  ['map<string, int32> v = 1;', '0a0408011002', {}],
])('keeps a field of another wire type as an unknown field: %s', (fields, hex, v) => {
  expect(roundTrip(fields, hex)).toEqual({ value: { $typeName: 'M', v, $unknown: [expect.anything()] }, hex })
})

it.each([
  ['repeated E v = 1;', '0a0301004d', [1, 0], '08010800084d'],
  ['map<int32, E> v = 1;', '0a040801104d0a0408021001', { 2: 1 }, '0a04080210010a040801104d'],
  ['optional E v = 1;', '08ffffffffffffffffff01', 0, '08ffffffffffffffffff01'],
])('keeps an unknown value of a closed enum as an unknown field: %s', (fields, hex, v, rewritten) => {
  const result = roundTrip(fields, hex, 'proto2')
  expect([(result.value as unknown as { v: unknown }).v, result.hex]).toEqual([v, rewritten])
})

it('merges a message that occurs twice, and takes the last member of a oneof', () => {
  const { value } = roundTrip('M m = 1; oneof o { int32 a = 2; bool b = 3; } int32 c = 4;', '0a0220010a0410051801')
  expect(value).toMatchObject({ m: { c: 1, o: { case: 'b', value: true } } })
})

it('returns wrappers and Struct in the forms of Protobuf-ES', () => {
  const hex = '0a02080512110a0f0a095f5f70726f746f5f5f12022001'
  expect(roundTrip('google.protobuf.Int64Value w = 1; google.protobuf.Struct s = 2;', hex)).toEqual({
    value: { $typeName: 'M', w: 5n, s: JSON.parse('{"__proto__":true}') },
    hex,
  })
})

it('handles fields that are named like members of Object.prototype', () => {
  const fields = 'M has_own_property = 1; optional int32 is_prototype_of = 2; repeated M all = 3;'
  const { value, hex } = roundTrip(fields, '0a021005')
  expect([value.isPrototypeOf, hex]).toEqual([undefined, '0a021005'])
  const type = typeOf(fields)
  expect([...toBinary(type, createMessage(type, { all: [{}] }))]).toEqual([0x1a, 0])
})

it('keeps fields apart whose names differ only in their spelling', () => {
  const { value } = roundTrip('optional int32 user_id = 1; optional int32 userId = 2;', '08011002', 'proto2')
  expect(value).toMatchObject({ userId: 1, userId$: 2 })
})

it.each([
  ['a field that extends past its message', '0a01100110', /past the end/],
  ['a length beyond the record', '0affffffff07', /past the end/],
  ['field number 0', '0000', /illegal tag/],
  ['invalid UTF-8', '1a01ff', /not valid/],
])('rejects %s', (_title, hex, message) => {
  expect(() => roundTrip('M m = 1; int32 a = 2; string s = 3;', hex)).toThrow(message)
})

it('rejects groups that are nested more than 100 levels deep', () => {
  expect(() => roundTrip('int32 a = 2;', '0b'.repeat(100_000))).toThrow(/depth/)
})
