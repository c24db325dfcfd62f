import { hash } from 'node:crypto'
import {
  type DescEnum,
  type DescField,
  type DescFile,
  type DescMessage,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { DescriptorProtoSchema, EnumDescriptorProtoSchema, FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'
import { cached } from '../protobuf-values/field.ts'
import { bracketed, literal, type Member, objectType, type TypeModule, union } from './type-module.ts'

/**
 * Generates the TypeScript types of the messages that the Protobuf serde reads and writes: Protobuf-ES messages with an
 * optional `$typeName`.
 */
export class ProtobufTypes {
  readonly #module: TypeModule

  constructor(module: TypeModule) {
    this.#module = module
  }

  /** Declares the types of a file and returns the name of its first message, which is the default type of records. */
  add({ messages, enums }: DescFile): string {
    const names = messages.map((message) => this.#message(message))
    for (const one of enums) this.#enum(one)
    return names[0] ?? 'never'
  }

  #message(message: DescMessage): string {
    return this.#module.name(keyOf(message), namesOf(message), (name) => {
      const typeName: Member = { name: '$typeName', type: literal(message.typeName), isOptional: true }
      const members = message.members.map((member): Member => {
        if (member.kind === 'field') return this.#field(member)
        const cases = member.fields.map(
          (field) => `{ case: ${literal(field.localName)}; value: ${this.#single(field)} }`,
        )
        return { name: member.localName, type: union([...cases, '{ case: undefined; value?: undefined }']) }
      })
      const type = `export interface ${name} ${objectType([typeName, ...members])}`
      for (const inner of message.nestedMessages) if (inner.proto.options?.mapEntry !== true) this.#message(inner)
      return type
    })
  }

  #field(field: DescField): Member {
    const name = field.localName
    if (field.fieldKind === 'list') return { name, type: `${bracketed(this.#single(field))}[]` }
    if (field.fieldKind === 'map') return { name, type: `{ [key: string]: ${this.#single(field)} }` }
    const isOptional = field.fieldKind === 'message' || field.presence === FeatureSet_FieldPresence.EXPLICIT
    return { name, type: this.#single(field), isOptional }
  }

  /** Returns the type of a field's value, or of one item if it is a list or map. */
  #single(field: DescField): string {
    if (field.enum !== undefined) return this.#enum(field.enum)
    if (field.message === undefined) return scalarType(field.scalar, 'longAsString' in field && field.longAsString)
    const { typeName, fields } = field.message
    // Protobuf-ES represents a Struct as a JSON object and a wrapper as its bare value.
    if (typeName === 'google.protobuf.Struct' && field.parent?.typeName !== 'google.protobuf.Value') {
      return '{ [key: string]: unknown }'
    }
    const isWrapper = /^google\.protobuf\.(\w+)Value$/.test(typeName) && fields.length === 1 && fields[0]!.scalar
    if (isWrapper && field.fieldKind === 'message' && field.oneof === undefined) return scalarType(isWrapper, false)
    return this.#message(field.message)
  }

  /**
   * Declares an enum as an object of constants. An open enum's type is `number`, because a later version may add
   * values.
   */
  #enum(one: DescEnum): string {
    return this.#module.name(definitionOf(one), namesOf(one), (name) => {
      const values = one.values.map(({ localName, number }) => `  ${localName}: ${number},`)
      const type = one.open ? 'number' : `(typeof ${name})[keyof typeof ${name}]`
      return `export const ${name} = {\n${values.join('\n')}\n} as const\nexport type ${name} = ${type}`
    })
  }
}

function scalarType(scalar: ScalarType | undefined, isText: boolean): string {
  switch (scalar) {
    case ScalarType.STRING:
      return 'string'
    case ScalarType.BOOL:
      return 'boolean'
    case ScalarType.BYTES:
      return 'Uint8Array'
    case ScalarType.INT64:
    case ScalarType.UINT64:
    case ScalarType.SINT64:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return isText ? 'string' : 'bigint'
    default:
      return 'number'
  }
}

/**
 * Returns the candidate names of a type: `Order_Line` for `Line` in `Order`, as in Protobuf-ES, and then the full name.
 */
function namesOf({ name, parent, typeName }: DescMessage | DescEnum): readonly string[] {
  const outer = parent === undefined ? [] : [namesOf(parent)[0]!]
  return [[...outer, name].join('_'), typeName]
}

/** Identifies a message together with the types that it uses, of which two schemas may import different versions. */
const keyOf = cached((root: DescMessage) => {
  const types = new Set<DescMessage | DescEnum>([root])
  for (const type of types) {
    if (type.kind === 'message') for (const field of type.fields) types.add(field.message ?? field.enum ?? root)
  }
  return hash('sha256', [...types].map(definitionOf).join())
})

const definitionOf = cached((type: DescMessage | DescEnum) => {
  const bytes =
    type.kind === 'enum' ? toBinary(EnumDescriptorProtoSchema, type.proto) : toBinary(DescriptorProtoSchema, type.proto)
  return `${type.typeName} ${hash('sha256', bytes)}`
})
