import {
  type DescField,
  type DescMessage,
  type DescOneof,
  getExtension,
  hasExtension,
  type Message,
  type ScalarType,
} from '@bufbuild/protobuf'
import { Edition, FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'
import { withDetails } from '../values/details.ts'
import { sharedFields } from '../values/recursion.ts'
import { type ConnectSchema, type Field, schemas, structOf } from '../values/schema.ts'
import { ENUM, IMPORT, LOGICAL_NAME, MAP_ENTRY, PRECISION, TAG, TYPE, UNION } from './protobuf-names.ts'
import { protobufScalars } from './protobuf-scalars.ts'

export interface ProtobufSchemaOptions {
  /** Whether struct names include the Protobuf package. */
  readonly hasFullNames: boolean
  /** Whether only scalar fields declared `optional` are nullable. */
  readonly keepsNull: boolean
  /** Whether an optional proto2 field that is not set is null. Defaults to true. */
  readonly hasProto2Nulls?: boolean
  /** Whether Google's dates and times, and lists of messages that look like map entries, are structs like any other. */
  readonly isLiteral?: boolean
  /** Whether to choose types that hold every value, and to record the original types in parameters. */
  readonly isExact?: boolean
}

/** Connect's own dates and times would lose nanoseconds, and the dates that lack a year or a day. */
const exactTimes: ReadonlyMap<string, ConnectSchema> = new Map([
  ['google.protobuf.Timestamp', schemas.string({ name: 'io.debezium.time.ZonedTimestamp' })],
  ['google.type.Date', schemas.string({ name: 'io.debezium.time.IsoDate' })],
  ['google.type.TimeOfDay', schemas.int64({ name: 'io.debezium.time.NanoTime' })],
])

/** Converts a Protobuf message type to a Connect schema. */
export function connectSchemaOfMessage(
  message: DescMessage,
  version: number | undefined,
  options: ProtobufSchemaOptions,
): ConnectSchema {
  const schema = new MessageReader(options).message(message)
  return version === undefined ? schema : { ...schema, version }
}

/** Whether the encoding distinguishes a field that is not set from one that has its default value. */
export function mayBeUnset(field: DescField, hasProto2Nulls = true): boolean {
  if (field.fieldKind === 'message' || field.proto.proto3Optional) return true
  const isProto2 = field.parent.file.edition === Edition.EDITION_PROTO2
  return field.presence === FeatureSet_FieldPresence.EXPLICIT && (hasProto2Nulls || !isProto2)
}

export function pathOf({ parent, name }: DescField): string {
  return `${parent.name}.${name}`
}

export function unionName({ name, parent }: DescOneof): string {
  return `${name}_${parent.oneofs.findIndex((oneof) => oneof.name === name)}`
}

/** Whether a message represents a map entry. Such messages allow key types that Protobuf maps do not. */
export function isMapEntry({ name, fields }: DescMessage): boolean {
  return name.endsWith(MAP_ENTRY) && fields.length === 2 && fields[0]!.name === 'key' && fields[1]!.name === 'value'
}

class MessageReader {
  readonly #options: ProtobufSchemaOptions
  readonly #messages = new Map<DescMessage, Field[]>()

  constructor(options: ProtobufSchemaOptions) {
    this.#options = options
  }

  message(message: DescMessage): ConnectSchema {
    const fields = sharedFields(this.#messages, message, () => this.#fieldsOf(message))
    return structOf(fields, {
      name: this.#options.hasFullNames ? message.typeName : message.name,
      ...this.#original(message.typeName),
    })
  }

  #original(type: string, more = {}) {
    return this.#options.isExact && { parameters: { ...more, [TYPE]: type } }
  }

  #fieldsOf(message: DescMessage): Field[] {
    const unions = message.oneofs.map((oneof): Field => {
      const fields = oneof.fields.map((field) => ({ name: field.name, schema: this.#field(field) }))
      return { name: unionName(oneof), schema: structOf(fields, { name: UNION + oneof.name, optional: true }) }
    })
    const fields = message.fields
      .filter(({ oneof }) => oneof === undefined)
      .map((field) => ({ name: field.name, schema: this.#field(field) }))
    return [...unions, ...fields]
  }

  #field(field: DescField): ConnectSchema {
    const base = this.#type(field)
    const isOptional = this.#options.isExact
      ? field.presence !== FeatureSet_FieldPresence.IMPLICIT || field.fieldKind === 'list' || field.fieldKind === 'map'
      : !this.#options.keepsNull || base.optional || mayBeUnset(field, this.#options.hasProto2Nulls)
    const { optional: _optional, ...schema } = base
    const parameters = { ...schema.parameters, [TAG]: String(field.number) }
    const result = markUnsigned({ ...schema, parameters, ...(isOptional && { optional: true }) }, field.scalar)
    return mayBeUnset(field, this.#options.hasProto2Nulls) ? withDetails(result, { hasPresence: true }) : result
  }

  #type(field: DescField): ConnectSchema {
    if (field.fieldKind === 'map') {
      const key = { ...this.#scalar(field.mapKey), ...(!this.#options.isExact && { optional: true }) }
      const value = this.#single(field, field.scalar)
      return schemas.map(markUnsigned(key, field.mapKey), markUnsigned({ ...value, optional: true }, field.scalar), {
        name: field.name,
        optional: true,
        ...this.#original('map'),
      })
    }
    if (field.fieldKind !== 'list') return this.#single(field, field.scalar)
    if (
      field.message !== undefined &&
      isMapEntry(field.message) &&
      !this.#options.isLiteral &&
      !this.#options.isExact
    ) {
      const [key, value] = field.message.fields.map((part) => this.#field(part))
      const name = field.message.name.slice(0, -MAP_ENTRY.length)
      return schemas.map(key!, value!, { name, optional: true })
    }
    return schemas.array(markUnsigned({ ...this.#single(field, field.scalar), optional: true }, field.scalar), {
      optional: true,
    })
  }

  #single(field: DescField, scalar: ScalarType | undefined): ConnectSchema {
    if (field.enum !== undefined) {
      const symbols = field.enum.values.map(({ name, number }) => [`${ENUM}.${name}`, String(number)] as const)
      const parameters = Object.fromEntries([[ENUM, field.enum.name] as const, ...symbols])
      return schemas.string({ name: field.enum.name, parameters, optional: true })
    }
    const name = parametersOf(field)[LOGICAL_NAME]
    const named = name === undefined ? {} : { name }
    if (field.message !== undefined) return { ...this.#messageField(field, field.message), ...named }
    const base = this.#scalar(scalar!)
    const given = base.type === 'int32' ? parametersOf(field)['connect.type'] : undefined
    return { ...base, ...((given === 'int8' || given === 'int16') && { type: given }), ...named }
  }

  #scalar(scalar: ScalarType): ConnectSchema {
    const { name, type } = protobufScalars[scalar]
    if (type === 'uint64' && this.#options.isExact)
      return schemas.decimal(0, { ...this.#original(name, { [PRECISION]: '20' }) })
    return {
      type: type === 'uint32' || type === 'uint64' ? 'int64' : type,
      ...(/32|64/.test(name) && !name.startsWith('int') && this.#original(name)),
    }
  }

  #messageField(field: DescField, message: DescMessage): ConnectSchema {
    if (this.#options.isLiteral && message.typeName.startsWith('google.'))
      return { ...this.message(message), optional: true }
    const { typeName, file } = message
    const time = exactTimes.get(typeName)
    // A schema may have its own copy of a well-known type, in a file that another schema cannot import.
    const isImportable = typeName.startsWith('google.protobuf.') && file.name.startsWith('google/protobuf/')
    const path = time === undefined ? file.name : typeName.toLowerCase().replaceAll('.', '/')
    if (this.#options.isExact && (time !== undefined || isImportable))
      return {
        ...(time ?? this.message(message)),
        optional: true,
        ...this.#original(typeName, { [IMPORT]: `${path}.proto` }),
      }
    switch (typeName) {
      case 'confluent.type.Decimal': {
        const { precision, scale = '0' } = parametersOf(field)
        const parameters = precision === undefined ? {} : { [PRECISION]: precision }
        return schemas.decimal(Number(scale), { parameters, optional: true })
      }
      case 'google.type.Date':
        return schemas.date({ optional: true })
      case 'google.type.TimeOfDay':
        return schemas.time({ optional: true })
      case 'google.protobuf.Timestamp':
        return schemas.timestamp({ optional: true })
      default:
        return { ...this.message(message), optional: true }
    }
  }
}

function markUnsigned(schema: ConnectSchema, scalar: ScalarType | undefined): ConnectSchema {
  const isUnsigned = schema.type === 'int64' && scalar !== undefined && protobufScalars[scalar].type === 'uint64'
  return isUnsigned ? withDetails(schema, { logicalType: 'uint64' }) : schema
}

/** Returns the parameters in a field's `confluent.field_meta` option. */
function parametersOf(field: DescField): Readonly<Record<string, string>> {
  const meta = field.parent.file.dependencies.find(({ name }) => name === 'confluent/meta')
  const extension = meta?.extensions.find(({ typeName }) => typeName === 'confluent.field_meta')
  const { options } = field.proto
  if (extension === undefined || options === undefined || !hasExtension(options as never, extension as never)) return {}
  return (getExtension(options as never, extension as never) as Message & { params: Record<string, string> }).params
}
