import { create, toBinary } from '@bufbuild/protobuf'
import {
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { expect, it } from 'vitest'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { messageAt, messageNamed, messagesOf, pathOf } from './message-index.ts'

const { OPTIONAL, REPEATED } = FieldDescriptorProto_Label
const { GROUP, MESSAGE, STRING } = FieldDescriptorProto_Type

/**
 * The descriptor that protoc generates for `message A { map<string, string> m = 1; optional group G = 2 {} message B {}
 * }`.
 */
const descriptor = create(FileDescriptorProtoSchema, {
  name: 'a.proto',
  package: 'p',
  messageType: [
    {
      name: 'A',
      field: [
        { name: 'm', number: 1, label: REPEATED, type: MESSAGE, typeName: '.p.A.MEntry' },
        { name: 'g', number: 2, label: OPTIONAL, type: GROUP, typeName: '.p.A.G' },
      ],
      nestedType: [
        {
          name: 'MEntry',
          options: { mapEntry: true },
          field: ['key', 'value'].map((name, index) => ({ name, number: index + 1, label: OPTIONAL, type: STRING })),
        },
        { name: 'G' },
        { name: 'B' },
      ],
    },
  ],
})
const registered = ProtobufSchema.parse(Buffer.from(toBinary(FileDescriptorProtoSchema, descriptor)).toString('base64'))

function pathsIn(text: string) {
  const file = ProtobufSchema.parse(text).descriptor()
  for (const message of messagesOf(file)) expect(messageAt(file, pathOf(message))).toBe(message)
  return Object.fromEntries(messagesOf(file).map((message) => [message.name, pathOf(message)]))
}

it.each([
  ['stored', registered.text],
  ['serialized', ProtobufSchema.parse(registered.text).formatted('serialized')!],
])('counts the maps and groups of a descriptor in its %s form', (_form, text) => {
  expect(pathsIn(text)).toEqual({ A: [0], G: [0, 1], B: [0, 2] })
})

it('does not count the maps and groups of a text', () => {
  const text = 'message A { map<string, string> m = 1; optional group G = 2 {} message B {} }'
  expect(pathsIn(text)).toEqual({ A: [0], B: [0, 0], G: [0, 1] })
})

it('skips map entries if a path leads to one', () => {
  expect(messageAt(registered.descriptor(), [0, 0]).name).toBe('G')
})

it('finds a message with or without its package', () => {
  const file = registered.descriptor()
  expect(messageNamed(file, 'A.B')).toBe(messageNamed(file, 'p.A.B'))
  expect(() => messageNamed(file, 'B')).toThrow('the schema has no message B; it has p.A, p.A.G, p.A.B')
})
