import { expect, it } from 'vitest'
import { ProtobufSchema } from './protobuf-schema.ts'

/** Returns the text of a file after it has passed through its descriptor. */
const throughDescriptor = (text: string) =>
  ProtobufSchema.parse(ProtobufSchema.parse(text).formatted('serialized')!).text
const HEAD = 'syntax = "proto3"; import "google/protobuf/descriptor.proto"; import "google/protobuf/duration.proto";'

it("keeps edition 2024's option imports and visibility", () => {
  const text = throughDescriptor(`edition = "2024"; import option "google/protobuf/cpp_features.proto";
    option features.(pb.cpp).string_type = STRING; export message A { local enum E { E_ZERO = 0; } }`)
  for (const part of ['import option "google', 'export message A', 'local enum E']) expect(text).toContain(part)
})

it("writes an option that has one of Google's types, as validation rules do", () => {
  const text =
    throughDescriptor(`${HEAD} message Rule { google.protobuf.Duration max = 1; repeated Rule any = 2; bool on = 3; }
    extend google.protobuf.FieldOptions { Rule rule = 5000; }
    message A { int32 a = 1 [(rule).max.seconds = 0x10, (rule) = { any [{ on: t }] }]; }`)
  expect(text.replace(/\s+/g, ' ')).toContain('(rule) = { max: { seconds: 16 }, any: [ { on: true } ] }')
})

it('resolves the name of an option in its scope, and rejects a value of another type', () => {
  const file = (value: string) => `${HEAD} message A { extend google.protobuf.FieldOptions { string n = 5000; } }
    message B { extend google.protobuf.FieldOptions { int32 n = 5001; } int32 b = 1 [(n) = ${value}]; }`
  expect(throughDescriptor(file('7'))).toContain('(B.n) = 7')
  expect(() => throughDescriptor(file('"x"'))).toThrow('(n): x is not a valid int32')
})

it('accepts a group as an extension', () => {
  const schema = ProtobufSchema.parse(
    'message A { extensions 5; } extend A { optional group G = 5 { optional int32 x = 1; } }',
  )
  expect(schema.descriptor().extensions[0]?.message?.typeName).toBe('G')
  expect(ProtobufSchema.parse(schema.text).text).toContain('optional group G = 5 {')
})
