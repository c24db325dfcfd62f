import type { Registry } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  Edition,
  type EnumDescriptorProto,
  EnumOptionsSchema,
  EnumValueOptionsSchema,
  ExtensionRangeOptionsSchema,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FieldOptionsSchema,
  type FileDescriptorProto,
  FileOptionsSchema,
  MessageOptionsSchema,
  MethodOptionsSchema,
  OneofOptionsSchema,
  ServiceOptionsSchema,
  SymbolVisibility,
} from '@bufbuild/protobuf/wkt'
import { InvalidSchemaError } from '../schema.ts'
import { readOptions } from './descriptor-options.ts'
import type { Enum, Extend, Field, Group, Label, Message, Option, ProtoFile, Range, Reserved, Syntax } from './file.ts'
import { allMessages } from './linked-file.ts'
import { FIELD_NUMBER_MAX } from './parser.ts'

/** The maximum nesting depth of messages. */
const DEPTH_MAX = 100

/** Reconstructs the .proto file of a descriptor, without comments and without any order that descriptors lose. */
export function fromDescriptor(descriptor: FileDescriptorProto, registry: Registry): ProtoFile {
  return new Reader(descriptor, registry).file()
}

class Reader {
  readonly #descriptor: FileDescriptorProto
  readonly #registry: Registry
  readonly #syntax: Syntax

  constructor(descriptor: FileDescriptorProto, registry: Registry) {
    this.#descriptor = descriptor
    this.#registry = registry
    const { syntax } = descriptor
    this.#syntax = syntax === 'proto3' || syntax === 'editions' ? syntax : 'proto2'
  }

  file(): ProtoFile {
    const descriptor = this.#descriptor
    const isPublic = new Set(descriptor.publicDependency)
    const editions = { [Edition.EDITION_2023]: '2023', [Edition.EDITION_2024]: '2024' } as Record<number, string>
    return {
      syntax: this.#syntax,
      hasSyntax: this.#syntax !== 'editions' && descriptor.syntax !== '',
      edition: this.#syntax === 'editions' ? editions[descriptor.edition] : undefined,
      packageName: descriptor.package || undefined,
      imports: descriptor.dependency.filter((_name, index) => !isPublic.has(index)),
      publicImports: descriptor.dependency.filter((_name, index) => isPublic.has(index)),
      optionImports: descriptor.optionDependency,
      options: readOptions(FileOptionsSchema, descriptor.options, this.#registry),
      messages: descriptor.messageType.map((one) => this.#message(one, 0)),
      enums: descriptor.enumType.map((one) => this.#enum(one)),
      extends: this.#extends(descriptor.extension),
      services: descriptor.service.map((service) => ({
        name: service.name,
        options: readOptions(ServiceOptionsSchema, service.options, this.#registry),
        methods: service.method.map((method) => ({
          name: method.name,
          input: method.inputType,
          output: method.outputType,
          isInputStream: method.clientStreaming,
          isOutputStream: method.serverStreaming,
          options: readOptions(MethodOptionsSchema, method.options, this.#registry),
        })),
      })),
    }
  }

  #message(descriptor: DescriptorProto, depth: number): Message {
    if (depth > DEPTH_MAX) throw new InvalidSchemaError(`messages are nested more than ${DEPTH_MAX} levels deep`)
    const nested = new Map(descriptor.nestedType.map((one) => [one.name, this.#message(one, depth + 1)]))
    const groups: { readonly group: Group; readonly oneof: number | undefined }[] = []
    const fields: { readonly field: Field; readonly oneof: number | undefined }[] = []
    for (const one of descriptor.field) {
      const field = this.#field(one)
      const oneof = isSet(one, 'oneofIndex') && !one.proto3Optional ? one.oneofIndex : undefined
      const name = one.typeName.slice(one.typeName.lastIndexOf('.') + 1)
      const message = one.type === FieldDescriptorProto_Type.GROUP ? nested.get(name) : undefined
      if (message === undefined) fields.push({ field, oneof })
      else {
        nested.delete(name)
        const { label, number, options } = field
        groups.push({ group: { label: oneof === undefined ? label : undefined, number, options, message }, oneof })
      }
    }
    const fieldsIn = (index: number | undefined) =>
      fields.filter(({ oneof }) => oneof === index).map(({ field }) => field)
    const groupsIn = (index: number | undefined) =>
      groups.filter(({ oneof }) => oneof === index).map(({ group }) => group)
    const oneofs = descriptor.oneofDecl.map(({ name, options }, index) => ({
      name,
      options: readOptions(OneofOptionsSchema, options, this.#registry),
      fields: fieldsIn(index).map((field) => ({ ...field, label: undefined })),
      groups: groupsIn(index),
    }))
    const message: Message = {
      ...visibilityOf(descriptor),
      name: descriptor.name,
      reserved: this.#reserved(descriptor.reservedRange.map(closed), descriptor.reservedName),
      options: readOptions(MessageOptionsSchema, descriptor.options, this.#registry),
      fields: fieldsIn(undefined),
      // Drop the synthetic oneofs of proto3 optional fields.
      oneofs: oneofs.filter(({ fields, groups }) => fields.length + groups.length > 0),
      groups: groupsIn(undefined),
      extends: this.#extends(descriptor.extension),
      extensions: descriptor.extensionRange.map((range) => ({
        ranges: [closed(range)],
        options: readOptions(ExtensionRangeOptionsSchema, range.options, this.#registry),
      })),
      messages: [...nested.values()],
      enums: descriptor.enumType.map((one) => this.#enum(one)),
    }
    return withGroupIndexes(message, descriptor)
  }

  #field(descriptor: FieldDescriptorProto): Field {
    const { name, number, defaultValue, jsonName } = descriptor
    const options: Option[] = readOptions(FieldOptionsSchema, descriptor.options, this.#registry)
    if (isSet(descriptor, 'defaultValue')) {
      const isText = [FieldDescriptorProto_Type.STRING, FieldDescriptorProto_Type.BYTES].includes(descriptor.type)
      options.push({ name: 'default', value: { kind: isText ? 'text' : 'word', text: defaultValue } })
    }
    if (isSet(descriptor, 'jsonName')) {
      options.push({ name: 'json_name', value: { kind: 'text', text: jsonName } })
    }
    const type = descriptor.typeName || (FieldDescriptorProto_Type[descriptor.type]?.toLowerCase() ?? '')
    return { label: this.#label(descriptor), type, name, number, options }
  }

  #label({ label, proto3Optional }: FieldDescriptorProto): Label | undefined {
    if (label === FieldDescriptorProto_Label.REPEATED) return 'repeated'
    if (label === FieldDescriptorProto_Label.REQUIRED) return 'required'
    return this.#syntax === 'proto2' || proto3Optional ? 'optional' : undefined
  }

  #enum(descriptor: EnumDescriptorProto): Enum {
    const ranges = descriptor.reservedRange.map(({ start, end }): Range | number =>
      start === end ? start : { from: start, to: end === 0x7fff_ffff ? 'max' : end },
    )
    return {
      ...visibilityOf(descriptor),
      name: descriptor.name,
      reserved: this.#reserved(ranges, descriptor.reservedName),
      options: readOptions(EnumOptionsSchema, descriptor.options, this.#registry),
      constants: descriptor.value.map(({ name, number, options }) => ({
        name,
        number,
        options: readOptions(EnumValueOptionsSchema, options, this.#registry),
      })),
    }
  }

  #reserved(ranges: readonly (Range | number)[], names: readonly string[]): Reserved[] {
    const isQuoted = this.#syntax !== 'editions'
    return [...ranges, ...names].map((value) => ({ values: [value], isQuoted }))
  }

  #extends(fields: readonly FieldDescriptorProto[]): Extend[] {
    const byType = new Map<string, Field[]>()
    for (const field of fields) {
      const known = byType.get(field.extendee)
      if (known === undefined) byType.set(field.extendee, [this.#field(field)])
      else known.push(this.#field(field))
    }
    return [...byType].map(([type, list]) => ({ type, fields: list }))
  }
}

/**
 * Sets `messageIndex` on each proto2 group of a message, unless the descriptor's nested types are already in the order
 * that the .proto text would produce.
 */
function withGroupIndexes(message: Message, { nestedType }: DescriptorProto): Message {
  if (allMessages(message).every(({ name }, index) => nestedType[index]?.name === name)) return message
  const indexes = new Map(nestedType.map(({ name }, index) => [name, index]))
  const indexed = <Owner extends Pick<Message, 'groups'>>(owner: Owner): Owner => ({
    ...owner,
    groups: owner.groups.map((group) => ({ ...group, messageIndex: indexes.get(group.message.name)! })),
  })
  return indexed({ ...message, oneofs: message.oneofs.map(indexed) })
}

function visibilityOf({ visibility }: DescriptorProto | EnumDescriptorProto): Pick<Message, 'visibility'> {
  if (visibility === SymbolVisibility.VISIBILITY_UNSET) return {}
  return { visibility: visibility === SymbolVisibility.VISIBILITY_EXPORT ? 'export' : 'local' }
}

function closed({ start, end }: { readonly start: number; readonly end: number }): Range | number {
  return start === end - 1 ? start : { from: start, to: end > FIELD_NUMBER_MAX ? 'max' : end - 1 }
}

/** Returns whether a descriptor field is explicitly set, as opposed to having its default. */
function isSet(descriptor: FieldDescriptorProto, name: 'oneofIndex' | 'defaultValue' | 'jsonName'): boolean {
  return Object.hasOwn(descriptor, name)
}
