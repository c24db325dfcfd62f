import { create, type DescMessage, type MessageShape, type Registry } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  DescriptorProto_ExtensionRangeSchema,
  DescriptorProto_ReservedRangeSchema,
  DescriptorProtoSchema,
  Edition,
  type EnumDescriptorProto,
  EnumDescriptorProto_EnumReservedRangeSchema,
  EnumDescriptorProtoSchema,
  EnumOptionsSchema,
  EnumValueOptionsSchema,
  ExtensionRangeOptionsSchema,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FieldDescriptorProtoSchema,
  FieldOptionsSchema,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FileOptionsSchema,
  MessageOptionsSchema,
  MethodDescriptorProtoSchema,
  MethodOptionsSchema,
  OneofDescriptorProtoSchema,
  OneofOptionsSchema,
  ServiceDescriptorProtoSchema,
  ServiceOptionsSchema,
  SymbolVisibility,
} from '@bufbuild/protobuf/wkt'
import type { Enum, Extend, Field, Group, Message, Option, Range } from './file.ts'
import { allFields, allGroups, extensionGroups, groupField, inScope, type LinkedFile } from './linked-file.ts'
import { parseInteger, writeOptions } from './option-writer.ts'
import { FIELD_NUMBER_MAX } from './parser.ts'
import { isScalar } from './scalar.ts'

const labels = {
  optional: FieldDescriptorProto_Label.OPTIONAL,
  required: FieldDescriptorProto_Label.REQUIRED,
  repeated: FieldDescriptorProto_Label.REPEATED,
} as const

/** Converts a file to a descriptor, which clients can read without a .proto parser. */
export function toDescriptor(linked: LinkedFile, registry: Registry): FileDescriptorProto {
  return new Writer(linked, registry).file()
}

class Writer {
  readonly #linked: LinkedFile
  readonly #registry: Registry

  constructor(linked: LinkedFile, registry: Registry) {
    this.#linked = linked
    this.#registry = registry
  }

  file(): FileDescriptorProto {
    const { name, file } = this.#linked
    const scope = file.packageName ?? ''
    const syntax = file.syntax === 'proto2' ? {} : { syntax: file.syntax }
    return create(FileDescriptorProtoSchema, {
      name,
      ...(file.packageName !== undefined && { package: file.packageName }),
      dependency: [...file.imports, ...file.publicImports],
      publicDependency: file.publicImports.map((_name, index) => file.imports.length + index),
      optionDependency: [...file.optionImports],
      messageType: [...file.messages, ...extensionGroups(file)].map((message) => this.#message(message, scope)),
      enumType: file.enums.map((one) => this.#enum(one)),
      service: file.services.map(({ name, options, methods }) =>
        create(ServiceDescriptorProtoSchema, {
          name,
          ...this.#options(ServiceOptionsSchema, options),
          method: methods.map((method) =>
            create(MethodDescriptorProtoSchema, {
              name: method.name,
              inputType: this.#typeName(method.input, scope),
              outputType: this.#typeName(method.output, scope),
              clientStreaming: method.isInputStream,
              serverStreaming: method.isOutputStream,
              ...this.#options(MethodOptionsSchema, method.options),
            }),
          ),
        }),
      ),
      extension: this.#extensions(file.extends, scope),
      ...this.#options(FileOptionsSchema, file.options),
      ...syntax,
      ...(file.edition !== undefined && {
        edition: file.edition === '2023' ? Edition.EDITION_2023 : Edition.EDITION_2024,
      }),
    })
  }

  #message(message: Message, outer: string): DescriptorProto {
    const scope = inScope(message.name, outer)
    const oneofOf = new Map<number, number>()
    for (const [index, { fields, groups }] of message.oneofs.entries()) {
      for (const { number } of [...fields, ...groups]) oneofOf.set(number, index)
    }
    const oneofs = message.oneofs.map(({ name, options }) =>
      create(OneofDescriptorProtoSchema, { name, ...this.#options(OneofOptionsSchema, options) }),
    )
    const fields = allFields(message).map((field) => {
      const written = this.#field(field, scope)
      const index = oneofOf.get(field.number)
      if (index !== undefined) written.oneofIndex = index
      else if (this.#linked.file.syntax === 'proto3' && field.label === 'optional') {
        // A proto3 optional field gets its own synthetic oneof.
        written.proto3Optional = true
        written.oneofIndex = oneofs.push(create(OneofDescriptorProtoSchema, { name: `_${field.name}` })) - 1
      }
      return written
    })
    const groups = allGroups(message)
    const groupFields = groups.map((group) => {
      const written = this.#field(groupField(group), scope)
      written.type = FieldDescriptorProto_Type.GROUP
      const index = oneofOf.get(group.number)
      if (index !== undefined) written.oneofIndex = index
      return written
    })
    const ranges = message.reserved.flatMap(({ values }) => values.filter((one) => typeof one !== 'string'))
    return create(DescriptorProtoSchema, {
      name: message.name,
      ...visibilityOf(message),
      field: [...fields, ...groupFields],
      // Clients identify a message by its index here, so map entries, which are not in the .proto text, come last.
      nestedType: [
        ...[...inIndexOrder(message), ...extensionGroups(message)].map((one) => this.#message(one, scope)),
        ...allFields(message).flatMap((field) => this.#mapEntry(field, scope)),
      ],
      enumType: message.enums.map((one) => this.#enum(one)),
      extension: this.#extensions(message.extends, scope),
      extensionRange: message.extensions.flatMap(({ ranges, options }) =>
        ranges.map((range) =>
          create(DescriptorProto_ExtensionRangeSchema, {
            ...halfOpen(range),
            ...this.#options(ExtensionRangeOptionsSchema, options),
          }),
        ),
      ),
      oneofDecl: oneofs,
      reservedRange: ranges.map((range) => create(DescriptorProto_ReservedRangeSchema, halfOpen(range))),
      reservedName: message.reserved.flatMap(({ values }) => values.filter((one) => typeof one === 'string')),
      ...this.#options(MessageOptionsSchema, message.options, scope),
    })
  }

  #field({ label, type, name, number, options }: Field, scope: string): FieldDescriptorProto {
    const given = (wanted: string) => {
      const value = options.find((option) => option.name === wanted)?.value
      return value !== undefined && 'text' in value ? value.text : undefined
    }
    const [defaultValue, jsonName] = [given('default'), given('json_name')]
    const own = options.filter((option) => option.name !== 'default' && option.name !== 'json_name')
    const isMap = typeof type !== 'string'
    return create(FieldDescriptorProtoSchema, {
      name,
      number,
      label: isMap ? labels.repeated : labels[label ?? 'optional'],
      ...(isMap
        ? { type: FieldDescriptorProto_Type.MESSAGE, typeName: `.${scope}.${entryName(name)}` }
        : this.#type(type, scope)),
      ...(jsonName !== undefined && { jsonName }),
      ...(defaultValue !== undefined && {
        defaultValue: /^[us]?(?:int|fixed)\d\d$/.test(String(type))
          ? String(parseInteger(defaultValue) ?? defaultValue)
          : defaultValue,
      }),
      ...this.#options(FieldOptionsSchema, own, scope),
    })
  }

  #type(type: string, scope: string) {
    if (isScalar(type)) return { type: FieldDescriptorProto_Type[type.toUpperCase() as 'STRING'] }
    const { kind, fullName } = this.#linked.typeOf(type, scope)
    const { MESSAGE, ENUM } = FieldDescriptorProto_Type
    return { type: kind === 'message' ? MESSAGE : ENUM, typeName: `.${fullName}` }
  }

  #typeName(type: string, scope: string): string {
    return `.${this.#linked.typeOf(type, scope).fullName}`
  }

  #mapEntry({ name, type }: Field, scope: string): readonly DescriptorProto[] {
    if (typeof type === 'string') return []
    const label = labels.optional
    const field = [
      { name: 'key', number: 1, label, ...this.#type(type.key, scope) },
      { name: 'value', number: 2, label, ...this.#type(type.value, scope) },
    ]
    return [create(DescriptorProtoSchema, { name: entryName(name), field, options: { mapEntry: true } })]
  }

  #enum(type: Enum): EnumDescriptorProto {
    const { name, reserved, options, constants } = type
    const values = reserved.flatMap((one) => one.values)
    return create(EnumDescriptorProtoSchema, {
      name,
      ...visibilityOf(type),
      value: constants.map((one) => ({
        name: one.name,
        number: one.number,
        ...this.#options(EnumValueOptionsSchema, one.options),
      })),
      reservedRange: values
        .filter((one) => typeof one !== 'string')
        .map((one) => {
          const { from, to } = typeof one === 'number' ? { from: one, to: one } : one
          return create(EnumDescriptorProto_EnumReservedRangeSchema, {
            start: from,
            end: to === 'max' ? 0x7fff_ffff : to,
          })
        }),
      reservedName: values.filter((one) => typeof one === 'string'),
      ...this.#options(EnumOptionsSchema, options),
    })
  }

  #extensions(list: readonly Extend[], scope: string): FieldDescriptorProto[] {
    return list.flatMap(({ type, fields }) => {
      const extendee = this.#typeName(type, scope)
      return fields.map((field) => {
        const written = this.#field(field, scope)
        written.extendee = extendee
        if (field.group !== undefined) written.type = FieldDescriptorProto_Type.GROUP
        return written
      })
    })
  }

  #options<Desc extends DescMessage>(
    desc: Desc,
    options: readonly Option[],
    scope = this.#linked.file.packageName ?? '',
  ): { options?: MessageShape<Desc> } {
    const written = writeOptions(
      desc,
      options,
      this.#registry,
      (name) => this.#linked.findExtension(name, scope)?.fullName,
    )
    return written === undefined ? {} : { options: written }
  }
}

/**
 * Orders a message's nested types for a descriptor: its nested messages first, then the messages of its groups. A group
 * that has a `messageIndex` is placed at that index instead.
 */
function inIndexOrder(message: Message): readonly Message[] {
  const ordered = [...message.messages]
  const indexOf = ({ messageIndex = Number.MAX_SAFE_INTEGER }: Group) => messageIndex
  for (const group of allGroups(message).toSorted((a, b) => indexOf(a) - indexOf(b))) {
    ordered.splice(indexOf(group), 0, group.message)
  }
  return ordered
}

function visibilityOf({ visibility }: Message | Enum): { visibility?: SymbolVisibility } {
  const { VISIBILITY_EXPORT, VISIBILITY_LOCAL } = SymbolVisibility
  return visibility === undefined ? {} : { visibility: visibility === 'export' ? VISIBILITY_EXPORT : VISIBILITY_LOCAL }
}

/** Converts an inclusive range to a descriptor range, whose end is exclusive. */
function halfOpen(range: Range | number): { readonly start: number; readonly end: number } {
  const { from, to } = typeof range === 'number' ? { from: range, to: range } : range
  return { start: from, end: (to === 'max' ? FIELD_NUMBER_MAX : to) + 1 }
}

function camelCase(name: string): string {
  return name.replace(/_+([^_]?)/g, (_whole, next: string) => next.toUpperCase())
}

function entryName(field: string): string {
  const name = camelCase(field)
  return `${name.slice(0, 1).toUpperCase()}${name.slice(1)}Entry`
}
