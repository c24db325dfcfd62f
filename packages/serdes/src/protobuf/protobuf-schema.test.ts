import { expect, it } from 'vitest'
import { guidOf } from '../guid.ts'
import { InvalidSchemaError } from '../schema.ts'
import { ProtobufSchema } from './protobuf-schema.ts'

const rules = {
  name: 'shop/rules.proto',
  subject: 'rules',
  version: 1,
  text: `syntax = "proto3"; package shop; import "google/protobuf/descriptor.proto";
    message Rules { int32 level = 1; repeated string tags = 2; map<string, int32> limits = 3; Kind kind = 4; }
    enum Kind { NONE = 0; SOME = 1; }
    extend google.protobuf.FieldOptions { Rules rules = 50001; repeated int32 marks = 50002; }`,
}

const order = `// An order
syntax = "proto3";
package shop;
import "shop/rules.proto"; import "google/protobuf/timestamp.proto"; import "google/type/money.proto";
option java_package = "com.shop"; /* a comment */ option java_multiple_files = true;
message Order {
  enum State { OPEN = 0; PAID = 1; reserved 5 to max; }
  string id = 1 [(rules) = { level: 3 tags: ["a", "b"] kind: SOME limits { key: "x" value: 1 } }, deprecated = true];
  message Line { string sku = 1; }
  repeated Line lines = 2 [(shop.marks) = 1, (shop.marks) = 2];
  map<string, google.type.Money> prices = 3;
  optional google.protobuf.Timestamp at = 4 [json_name = "when"];
  oneof pay { string card = 6; .shop.Order.State state = 5; }
  reserved "old", "older"; reserved 20, 30 to 40;
}
service Orders { rpc Watch (stream Order) returns (stream .shop.Order) { option deprecated = true; } }`

const canonical = `syntax = "proto3";
package shop;

import "shop/rules.proto";
import "google/protobuf/timestamp.proto";
import "google/type/money.proto";

option java_package = "com.shop";
option java_multiple_files = true;

message Order {
  reserved "old", "older";
  reserved 20, 30 to 40;

  string id = 1 [
    (rules) = {
      level: 3,
      tags: [
        "a",
        "b"
      ],
      kind: SOME,
      limits: {
        key: "x",
        value: 1
      }
    },
    deprecated = true
  ];
  repeated Line lines = 2 [
    (shop.marks) = 1,
    (shop.marks) = 2
  ];
  map<string, google.type.Money> prices = 3;
  optional google.protobuf.Timestamp at = 4 [json_name = "when"];

  oneof pay {
    string card = 6;
    .shop.Order.State state = 5;
  }

  message Line {
    string sku = 1;
  }
  enum State {
    reserved 5 to max;
    OPEN = 0;
    PAID = 1;
  }
}

service Orders {
  rpc Watch (stream Order) returns (stream .shop.Order) {
    option deprecated = true;
  };
}
`

it('writes a file in the style of Wire, without comments', () => {
  const schema = ProtobufSchema.parse(order, [rules])
  expect(schema.text).toBe(canonical)
  expect(ProtobufSchema.parse(schema.text, [rules]).text).toBe(canonical)
})

it.each([
  'syntax = "proto2"; message M { required group Item = 1 { optional string a = 1 [default = "x\\ty"]; } extensions 5 to 9; }',
  'message M { extend M { optional int32 a = 100; } extensions 100 to max; optional float f = 1 [default = -inf]; }',
  'edition = "2023"; option features.field_presence = IMPLICIT; message M { reserved a, b; string c = 1; }',
  'syntax = "proto3"; message Empty {} enum E { option allow_alias = true; A = 0; B = 0; C = -1; }',
])('gives `%s` the same text and GUID however often it is written or normalized', (text) => {
  const schema = ProtobufSchema.parse(text)
  expect(ProtobufSchema.parse(schema.text).text).toBe(schema.text)
  const once = schema.normalizedText()
  const twice = ProtobufSchema.parse(once).normalizedText()
  expect(guidOf(twice, [])).toBe(guidOf(once, []))
})

it('converts a file to a descriptor and back', () => {
  const schema = ProtobufSchema.parse(order, [rules])
  const read = ProtobufSchema.parse(schema.formatted('serialized')!, [rules])
  // As in protoc's output, names are qualified and map entries are messages.
  expect(read.text).toContain('repeated .shop.Order.PricesEntry prices = 3;')
  expect(read.text).toContain('(shop.rules) = {\n      level: 3,')
  expect(read.differencesFrom(schema)).toEqual([])
  expect(schema.differencesFrom(read)).toEqual([])
  const plain = order.replace('(rules)', '(shop.rules)')
  expect(read.normalizedText()).toBe(ProtobufSchema.parse(plain, [rules]).normalizedText())
  expect(schema.formatted('resolved')).toBeUndefined()
  expect(schema.formatted('ignore_extensions')).toContain(
    '  string id = 1 [deprecated = true];\n  repeated Line lines = 2;',
  )
})

it('prints client descriptors as Confluent does: lists in brackets, syntax and JSON names only if set', () => {
  const text = `package a;

import "confluent/meta.proto";

message M {
  reserved 5;
  reserved 7 to 9;
  reserved "old";

  optional string a = 1 [
    (confluent.field_meta) = {
      params: [
        {
          value: "9",
          key: "precision"
        }
      ],
      tags: [
        "PII"
      ]
    },
    json_name = "a"
  ];
}
`
  const schema = ProtobufSchema.parse(text)
  expect(schema.text).toBe(text)
  expect(ProtobufSchema.parse(schema.formatted('serialized')!).text).toBe(text)
})

it('normalizes options to one form', () => {
  const normalized = (options: string) =>
    ProtobufSchema.parse(
      `syntax = "proto3"; package shop; import "shop/rules.proto"; message M { double a = 1 [${options}]; }`,
      [rules],
    ).normalizedText()
  const text = normalized('deprecated = true, (rules).tags = "b", (rules).level = 0x10, (.shop.marks) = 2, (marks) = 1')
  expect(text).toContain(`  double a = 1 [
    deprecated = true,
    (shop.marks) = 2,
    (shop.marks) = 1,
    (shop.rules) = {
      level: 16,
      tags: "b"
    }
  ];`)
  expect(normalized('(shop.rules) = { level: 16 tags: ["b"] }, (marks) = 2, (marks) = 1, deprecated = true')).toBe(text)
})

it('normalizes equivalent files to the same text', () => {
  const [one, other] = [
    'syntax = "proto3"; package a; option b = 1; option a = 1; message M { N n = 2; int32 i = 1; } message N {}',
    'syntax = "proto3"; package a; option a = 1; option b = 1; message M { int32 i = 1; .a.N n = 2; } message N {}',
  ].map((text) => ProtobufSchema.parse(text).normalizedText())
  expect(one).toBe(other)
})

it.each([
  ['message M { string a = 1 }', 'line 1, column 26: expected ;, got }'],
  ['syntax = "proto4";', 'line 1, column 10: the syntax "proto4" is not known; use proto2 or proto3'],
  [
    'message M {\n  optional Order a = 1;\n}',
    'M: there is no type Order; define it, or import the file that defines it and add that file to the references',
  ],
  ['import "a.proto";', 'there is no file a.proto to import; add it to the references'],
  ['message M { optional int32 a = 1; optional int32 b = 1; }', 'M: the fields a and b both have number 1'],
  ['message M { optional int32 a = 0; }', 'line 1, column 32: 0 is not a valid field number; use 1 to 536870911'],
  ['message M {} message M {}', 'M is defined twice'],
  ['syntax = "proto3"; enum E { A = 1; }', 'E: in proto3 the first constant has to be 0'],
  [
    'syntax = "proto3"; message M { required int32 a = 1; }',
    'line 1, column 32: "required" is allowed only in proto2; leave it out',
  ],
  ['message M { /* a', 'line 1, column 13: unterminated comment'],
  ['message M {'.repeat(1000), 'line 1, column 1122: messages are nested more than 100 levels deep'],
  ['bm90IGEgZGVzY3JpcHRvcg==', 'the schema is neither a .proto file nor the descriptor of one in base64'],
])('reports where `%.60s` is invalid', (text, message) => {
  expect(() => ProtobufSchema.parse(text)).toThrow(new InvalidSchemaError(message))
})

it('rejects new schemas with options that are invalid in a descriptor', () => {
  const schema = (option: string) =>
    ProtobufSchema.parse(`syntax = "proto3"; import "google/protobuf/descriptor.proto"; import "confluent/meta.proto";
      message M { string a = 1 [${option}]; }`)
  expect(() => schema('deprecated = FOO').check()).toThrow(InvalidSchemaError)
  expect(() => schema('(confluent.field_meta).tags = "PII", (confluent.field_meta).tags = "EU"').check()).not.toThrow()
})
