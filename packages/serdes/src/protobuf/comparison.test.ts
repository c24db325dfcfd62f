import { expect, it } from 'vitest'
import { TooManyTypesError } from '../schema.ts'
import { differenceKinds } from './difference.ts'
import { ProtobufSchema } from './protobuf-schema.ts'

function differences(
  original: string,
  update: string,
  ...references: Parameters<typeof ProtobufSchema.parse>[1] & object
): string[] {
  const [before, now] = [original, update].map((text) => ProtobufSchema.parse(text, references))
  return now!.differencesFrom(before!).map(({ kind, path }) => `${kind} ${path}`)
}

/** A message body, its update, and the differences in each direction. Paths are relative to the message. */
const table: [original: string, update: string, there: string[], back: string[]][] = [
  ['', 'message In {}', ['MESSAGE_ADDED /In'], ['MESSAGE_REMOVED /In']],
  [
    'message A {} message B {}',
    'message B {} message A {}',
    ['MESSAGE_MOVED /B', 'MESSAGE_MOVED /A'],
    ['MESSAGE_MOVED /A', 'MESSAGE_MOVED /B'],
  ],
  ['', 'enum In { A = 0; }', ['ENUM_ADDED /In'], ['ENUM_REMOVED /In']],
  ['enum In { A = 0; }', 'enum In { A = 0; B = 1; }', ['ENUM_CONST_ADDED /In/1'], ['ENUM_CONST_REMOVED /In/1']],
  ['enum In { A = 0; }', 'enum In { B = 0; }', ['ENUM_CONST_CHANGED /In/0'], ['ENUM_CONST_CHANGED /In/0']],
  ['', 'optional string a = 1;', ['FIELD_ADDED /1'], ['FIELD_REMOVED /1']],
  ['', 'required string a = 1;', ['REQUIRED_FIELD_ADDED /1'], ['REQUIRED_FIELD_REMOVED /1']],
  ['optional string a = 1;', 'required string a = 1;', ['REQUIRED_FIELD_ADDED /1'], []],
  ['optional string a = 1;', 'optional string b = 1;', ['FIELD_NAME_CHANGED /1'], ['FIELD_NAME_CHANGED /1']],
  [
    'optional int32 a = 1;',
    'optional sint32 a = 1;',
    ['FIELD_SCALAR_KIND_CHANGED /1'],
    ['FIELD_SCALAR_KIND_CHANGED /1'],
  ],
  ['optional int32 a = 1;', 'optional shop.Order a = 1;', ['FIELD_KIND_CHANGED /1'], ['FIELD_KIND_CHANGED /1']],
  [
    'optional shop.Order a = 1;',
    'optional shop.Bill a = 1;',
    ['FIELD_NAMED_TYPE_CHANGED /1'],
    ['FIELD_NAMED_TYPE_CHANGED /1'],
  ],
  [
    'map<string, int32> a = 1;',
    'map<string, string> a = 1;',
    ['FIELD_SCALAR_KIND_CHANGED /1'],
    ['FIELD_SCALAR_KIND_CHANGED /1'],
  ],
  [
    'optional int32 a = 1;',
    'repeated int32 a = 1;',
    ['FIELD_NUMERIC_LABEL_CHANGED /1'],
    ['FIELD_NUMERIC_LABEL_CHANGED /1'],
  ],
  [
    'optional bytes a = 1;',
    'repeated string a = 1;',
    ['FIELD_STRING_OR_BYTES_LABEL_CHANGED /1'],
    ['FIELD_STRING_OR_BYTES_LABEL_CHANGED /1'],
  ],
  [
    'optional int32 a = 1;',
    'oneof one { int32 a = 1; }',
    ['ONEOF_ADDED /one'],
    ['ONEOF_REMOVED /one', 'ONEOF_FIELD_MOVED_TO_TOP_LEVEL /1'],
  ],
  [
    'oneof one { int32 a = 1; }',
    'oneof one { int32 a = 1; int32 b = 2; }',
    ['ONEOF_FIELD_ADDED /one/2'],
    ['ONEOF_FIELD_REMOVED /one/2'],
  ],
  [
    'optional int32 a = 1; optional int32 b = 2;',
    'oneof one { int32 a = 1; int32 b = 2; }',
    ['MULTIPLE_FIELDS_MOVED_TO_ONEOF /one', 'ONEOF_ADDED /one'],
    ['ONEOF_REMOVED /one', 'ONEOF_FIELD_MOVED_TO_TOP_LEVEL /1', 'ONEOF_FIELD_MOVED_TO_TOP_LEVEL /2'],
  ],
  [
    'oneof one { int32 a = 1; } optional int32 b = 2;',
    'oneof one { int32 a = 1; int32 b = 2; }',
    ['FIELD_MOVED_TO_EXISTING_ONEOF /one'],
    ['ONEOF_FIELD_MOVED_TO_TOP_LEVEL /2'],
  ],
  [
    'optional int64 a = 1;',
    'optional Colour a = 1; enum Colour { RED = 0; }',
    ['ENUM_ADDED /Colour'],
    ['ENUM_REMOVED /Colour'],
  ],
]

it.each(table)('reports the changes from `%s` to `%s`, and back, at any position', (original, update, there, back) => {
  const file = (text: string) => `syntax = "proto2"; package shop; ${text} message Order {} message Bill {}`
  const places: [place: (body: string) => string, path: string][] = [
    [(body) => file(`message M { ${body} }`), '#/M'],
    [(body) => file(`message Out { message M { ${body} } }`), '#/Out/M'],
  ]
  for (const [place, path] of places) {
    const expected = (changes: string[]) => changes.map((change) => change.replace(' ', ` ${path}`))
    expect(differences(place(original), place(update))).toEqual(expected(there))
    expect(differences(place(update), place(original))).toEqual(expected(back))
    expect(differences(place(update), place(update))).toEqual([])
  }
})

it('covers every kind of difference in this table', () => {
  expect(differences('package a;', 'package b;')).toEqual(['PACKAGE_CHANGED #/'])
  const told = new Set(table.flatMap(([, , there, back]) => [...there, ...back]).map((change) => change.split(' ')[0]))
  expect(differenceKinds.filter((kind) => !told.has(kind))).toEqual(['PACKAGE_CHANGED'])
})

it('compares imported messages where a field uses them, and recursive ones once', () => {
  const importing = 'syntax = "proto3"; import "node.proto"; message Tree { shop.Node root = 1; }'
  const node = (type: string) => {
    const text = `syntax = "proto3"; package shop; message Node { ${type} value = 1; repeated Node children = 2; }`
    return { name: 'node.proto', subject: 'node', version: 1, text }
  }
  const parse = (type: string) => ProtobufSchema.parse(importing, [node(type)])
  expect(parse('int64').differencesFrom(parse('int32'))).toEqual([])
  const [changed, named] = parse('string').findingsFor(parse('int32'), { newer: 'reader', policy: 'STRICT' })
  expect(changed).toMatchObject({ kind: 'FIELD_SCALAR_KIND_CHANGED', path: '#/Node/1' })
  expect(named).toMatchObject({ kind: 'FIELD_NAMED_TYPE_CHANGED', path: '#/Tree/1' })
  expect(changed?.text).toBe(
    'the two types are encoded differently (int32 became string); keep the old type, and add a new field beside it',
  )
})

it('gives up on a chain of imported messages that is too long', () => {
  const messages = Array.from({ length: 5000 }, (_, n) => `message M${n} { M${Math.min(n + 1, 4999)} next = 1; }`)
  const chain = { name: 'chain.proto', subject: 'chain', version: 1, text: `syntax = "proto3"; ${messages.join(' ')}` }
  const text = 'syntax = "proto3"; import "chain.proto"; message First { M0 next = 1; }'
  expect(() => differences(text, text, chain)).toThrow(TooManyTypesError)
})
