import {
  type DescEnum,
  type DescField,
  type DescFile,
  type DescMessage,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { DescriptorProtoSchema, EnumDescriptorProtoSchema, FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'
import { bracketed, literal, type Member, objectType, type TypeModule, union } from './type-module.ts'

/**
 * What the serde of Protobuf gives and takes for the messages of a file: those of Protobuf-ES, whose `$typeName` may be left out of
 * what is written.
 */
export class ProtobufTypes {
  readonly #module: TypeModule

  constructor(module: TypeModule) {
    this.#module = module
  }

  /** The name of the first message's type, which is the one that data have where they do not say. */
  add({ messages, enums }: DescFile): string {
    const names = messages.map((message) => this.#message(message))
    for (const one of enums) this.#enum(one)
    return names[0] ?? 'never'
  }

  #message(message: DescMessage): string {
    const key = `${message.typeName} ${textOf(toBinary(DescriptorProtoSchema, message.proto))}`
    return this.#module.name(key, namesOf(message), (name) => {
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

  /** The type of one value, where the field may have many. */
  #single(field: DescField): string {
    if (field.enum !== undefined) return this.#enum(field.enum)
    if (field.message === undefined) return scalarType(field.scalar, 'longAsString' in field && field.longAsString)
    const { typeName, fields } = field.message
    // Protobuf-ES has JSON objects and bare values for these.
    if (typeName === 'google.protobuf.Struct' && field.parent?.typeName !== 'google.protobuf.Value') {
      return '{ [key: string]: unknown }'
    }
    const isWrapper = /^google\.protobuf\.(\w+)Value$/.test(typeName) && fields.length === 1 && fields[0]!.scalar
    if (isWrapper && field.fieldKind === 'message' && field.oneof === undefined) return scalarType(isWrapper, false)
    return this.#message(field.message)
  }

  /** A number, with a constant for each name. Data may have numbers that a later version has given names to. */
  #enum(one: DescEnum): string {
    const key = `${one.typeName} ${textOf(toBinary(EnumDescriptorProtoSchema, one.proto))}`
    return this.#module.name(key, namesOf(one), (name) => {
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

/** `Order_Line` for the message `Line` in `Order`, as Protobuf-ES has it; then the full name. */
function namesOf({ name, parent, typeName }: DescMessage | DescEnum): readonly string[] {
  const outer = parent === undefined ? [] : [namesOf(parent)[0]!]
  return [[...outer, name].join('_'), typeName]
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64')
}
