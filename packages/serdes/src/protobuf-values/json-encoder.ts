import {
  type DescEnum,
  type DescField,
  type DescMessage,
  type DescOneof,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'
import { isJsonObject, type Json, JsonNumber, type JsonObject } from '@ottla/java-compat/json'
import { pushAll, shorten } from '@ottla/platform'
import {
  type AnyField,
  cached,
  DEPTH_MAX,
  hasSpecialJson,
  isGroup,
  isImplicit,
  isZero,
  jsonKeyOf,
  scalarOf,
  wireTypeOf,
} from './field.ts'
import { type Scalar, scalarForms } from './json-scalars.ts'
import { ANY_BYTES, knownTypes, typeOfUrl } from './known-types.ts'
import { parseDuration, parseTimestamp, type Time } from './time-text.ts'

/**
 * Thrown for JSON that is not a valid Protobuf message. The error message starts with the path of the invalid value.
 */
export class ProtobufJsonError extends Error {}

export interface EncodeOptions {
  /** Whether unknown fields and enum names are skipped instead of rejected. */
  readonly ignoresUnknown?: boolean
}

/** Encodes a message given in Protobuf's JSON mapping. 64-bit integers keep all their digits. */
export function protobufFromJson(type: DescMessage, json: Json, options: EncodeOptions = {}): Uint8Array {
  return new Encoder(knownTypes(type.file), options.ignoresUnknown ?? false).encode(type, json)
}

const layoutOf = cached((type: DescMessage) => ({
  isSpecial: hasSpecialJson(type),
  required: type.fields.filter(({ presence }) => presence === FeatureSet_FieldPresence.LEGACY_REQUIRED),
  byKey: new Map([
    ...type.fields.map((field) => [field.name, field] as const),
    ...type.fields.map((field) => [jsonKeyOf(field), field] as const),
  ]),
}))

const enumNumbers = cached((type: DescEnum) => new Map(type.values.map(({ name, number }) => [name, number])))

class Encoder {
  readonly #types: Registry
  readonly #ignoresUnknown: boolean
  readonly #writer = new BinaryWriter()
  /** The keys and indexes that lead to the current value. */
  readonly #path: (string | number)[] = []
  #depth = 0

  constructor(types: Registry, ignoresUnknown: boolean) {
    this.#types = types
    this.#ignoresUnknown = ignoresUnknown
  }

  encode(type: DescMessage, json: Json): Uint8Array {
    this.#message(type, json)
    return this.#writer.finish()
  }

  #message(type: DescMessage, json: Json): void {
    if (this.#depth++ > DEPTH_MAX) this.#fail(`messages are nested more than ${DEPTH_MAX} levels deep`)
    if (layoutOf(type).isSpecial) this.#special(type, json)
    else {
      const members = this.#membersOf(type, this.#object(json))
      for (const [field, { key, value }] of [...members].sort(([a], [b]) => a.number - b.number)) {
        this.#path.push(key)
        this.#field(field, value)
        this.#path.pop()
      }
    }
    this.#depth--
  }

  /** The fields that the object sets. */
  #membersOf(type: DescMessage, object: JsonObject): Map<AnyField, { key: string; value: Json }> {
    const members = new Map<AnyField, { key: string; value: Json }>()
    const keys = new Map<AnyField | DescOneof, string>()
    for (const [key, value] of object) {
      const field = this.#fieldNamed(type, key)
      if (field === undefined || (value === null && !acceptsNull(field))) continue
      const slot = field.oneof ?? field
      if (keys.has(slot)) this.#fail(`${keys.get(slot)} and ${key} both set the ${slot.kind} ${slot.name}`)
      keys.set(slot, key)
      members.set(field, { key, value })
    }
    const missing = layoutOf(type).required.find((field) => !members.has(field))
    if (missing !== undefined) this.#fail(`the required field ${missing.name} of ${type.typeName} is missing`)
    return members
  }

  #fieldNamed(type: DescMessage, key: string): AnyField | undefined {
    const field = layoutOf(type).byKey.get(key)
    if (field !== undefined) return field
    const extension = /^\[.*\]$/.test(key) ? this.#types.getExtension(key.slice(1, -1)) : undefined
    if (extension?.extendee.typeName === type.typeName) return extension
    if (this.#ignoresUnknown) return undefined
    const names = type.fields.map(jsonKeyOf).join(', ') || 'none'
    return this.#fail(`${type.typeName} has no field ${describe(key)}; it has ${names}`)
  }

  #field(field: AnyField, json: Json): void {
    if (field.fieldKind === 'map') this.#map(field, this.#object(json))
    else if (field.fieldKind === 'list') this.#list(field, json)
    else if (field.message !== undefined) this.#child(field, field.number, json)
    else {
      const value = this.#valueOf(field, json)
      if (value !== undefined && !(isImplicit(field) && isZero(value)))
        this.#tagged(field.number, scalarOf(field), value)
    }
  }

  #list(field: AnyField & { fieldKind: 'list' }, json: Json): void {
    if (!Array.isArray(json)) this.#expected('an array', json)
    const scalar = scalarOf(field)
    const isPacked = field.packed && json.length > 0 && field.message === undefined
    if (isPacked) this.#writer.tag(field.number, WireType.LengthDelimited).fork()
    for (const [index, item] of (json as readonly Json[]).entries()) {
      this.#path.push(index)
      const value = field.message === undefined ? this.#valueOf(field, item) : undefined
      if (field.message !== undefined) this.#child(field, field.number, item)
      else if (value !== undefined && isPacked) scalarForms[scalar].write(this.#writer, value as never)
      else if (value !== undefined) this.#tagged(field.number, scalar, value)
      this.#path.pop()
    }
    if (isPacked) this.#writer.join()
  }

  #map(field: DescField & { fieldKind: 'map' }, object: JsonObject): void {
    const keys = new Set<Scalar>()
    for (const [name, item] of object) {
      this.#path.push(name)
      const isBoolean = field.mapKey === ScalarType.BOOL && (name === 'true' || name === 'false')
      const key = isBoolean ? name === 'true' : this.#scalar(field.mapKey, name)
      if (keys.has(key)) this.#fail(`the map has the key ${key} twice`)
      keys.add(key)
      const value = field.message === undefined ? this.#valueOf(field, item) : undefined
      if (field.message !== undefined || value !== undefined) {
        this.#writer.tag(field.number, WireType.LengthDelimited).fork()
        this.#tagged(1, field.mapKey, key)
        if (value === undefined) this.#child(field, 2, item)
        else this.#tagged(2, scalarOf(field), value)
        this.#writer.join()
      }
      this.#path.pop()
    }
  }

  #child(field: AnyField, number: number, json: Json): void {
    if (isGroup(field)) this.#writer.tag(number, WireType.StartGroup)
    else this.#writer.tag(number, WireType.LengthDelimited).fork()
    this.#message(field.message!, json)
    if (isGroup(field)) this.#writer.tag(number, WireType.EndGroup)
    else this.#writer.join()
  }

  /** Parses a scalar or an enum number. Returns `undefined` for an unknown enum value that is ignored. */
  #valueOf(field: AnyField, json: Json): Scalar | undefined {
    const type = field.enum
    if (type === undefined) return this.#scalar(field.scalar!, json)
    if (json === null && type.typeName === 'google.protobuf.NullValue') return 0
    const number = enumNumbers(type).get(json as string) ?? scalarForms[ScalarType.INT32].parse(json)
    if (typeof number === 'number' && (type.open || number in type.value)) return number
    if (this.#ignoresUnknown && typeof json === 'string') return undefined
    return this.#expected(`one of ${[...enumNumbers(type).keys()].join(', ')}`, json)
  }

  #scalar(scalar: ScalarType, json: Json): Scalar {
    const { parse, expected } = scalarForms[scalar]
    return parse(json) ?? this.#expected(expected, json)
  }

  #tagged(number: number, scalar: ScalarType, value: Scalar): void {
    scalarForms[scalar].write(this.#writer.tag(number, wireTypeOf(scalar)), value as never)
  }

  #special(type: DescMessage, json: Json): void {
    const text = typeof json === 'string' ? json : undefined
    if (type.name === 'Any') this.#any(this.#object(json))
    else if (type.name === 'Timestamp') {
      this.#time(parseTimestamp(text ?? '') ?? this.#expected('a timestamp such as "2024-05-01T12:00:00Z"', json))
    } else if (type.name === 'Duration') {
      this.#time(parseDuration(text ?? '') ?? this.#expected('a duration such as "1.5s"', json))
    } else if (type.name === 'FieldMask') {
      if (text === undefined || text.includes('_')) this.#expected('paths in lowerCamelCase, separated by commas', json)
      const snakeCase = text.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
      this.#field(type.fields[0]!, text === '' ? [] : snakeCase.split(','))
    } else if (type.name === 'Value') {
      this.#field(type.field[valueKindOf(json)]!, json)
    } else {
      // Struct, ListValue and the wrappers are written as their only field.
      this.#field(type.fields[0]!, json)
    }
  }

  #time({ seconds, nanos }: Time): void {
    if (seconds !== 0n) this.#tagged(1, ScalarType.INT64, seconds)
    if (nanos !== 0) this.#tagged(2, ScalarType.INT32, nanos)
  }

  #any(object: JsonObject): void {
    if (object.size === 0) return
    const members = new Map(object)
    const url = members.get('@type')
    members.delete('@type')
    if (typeof url !== 'string') this.#fail('an Any needs "@type", the URL of its type')
    if (url !== '') this.#tagged(1, ScalarType.STRING, this.#scalar(ScalarType.STRING, url))
    const content = members.size === 1 && members.has(ANY_BYTES) ? members.get(ANY_BYTES)! : undefined
    const bytes = content === undefined ? this.#packed(url, members) : this.#scalar(ScalarType.BYTES, content)
    if (!isZero(bytes)) this.#tagged(2, ScalarType.BYTES, bytes)
  }

  #packed(url: string, members: JsonObject): Uint8Array {
    const type = typeOfUrl(url, this.#types)
    if (type === undefined) {
      this.#fail(
        `the schema and its imports do not define ${describe(url)}; pass the encoded message as "${ANY_BYTES}"`,
      )
    }
    const isEmptyInValue = type.typeName === 'google.protobuf.Empty' && members.has('value')
    const isInValue = layoutOf(type).isSpecial || isEmptyInValue
    if (isInValue && (members.size !== 1 || !members.has('value'))) {
      this.#fail(`an Any of ${type.typeName} has only "@type" and "value"`)
    }
    const inner = new Encoder(this.#types, this.#ignoresUnknown)
    pushAll(inner.#path, this.#path)
    inner.#depth = this.#depth
    return inner.encode(type, isInValue ? members.get('value')! : members)
  }

  #object(json: Json): JsonObject {
    return isJsonObject(json) ? json : this.#expected('an object', json)
  }

  #expected(expected: string, json: Json): never {
    return this.#fail(`expected ${expected}, got ${describe(json)}`)
  }

  #fail(problem: string): never {
    const path = this.#path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')
    throw new ProtobufJsonError(path === '' ? problem : `${path.replace(/^\./, '')}: ${problem}`)
  }
}

/** Returns whether JSON null is a value of the field. For other fields, null means unset. */
function acceptsNull(field: AnyField): boolean {
  if (field.fieldKind === 'list' || field.fieldKind === 'map') return false
  return field.message?.typeName === 'google.protobuf.Value' || field.enum?.typeName === 'google.protobuf.NullValue'
}

function valueKindOf(json: Json): string {
  if (json === null) return 'nullValue'
  if (json instanceof JsonNumber) return 'numberValue'
  if (typeof json === 'object') return isJsonObject(json) ? 'structValue' : 'listValue'
  return typeof json === 'string' ? 'stringValue' : 'boolValue'
}

function describe(json: Json): string {
  if (typeof json === 'object' && json !== null && !(json instanceof JsonNumber)) {
    return isJsonObject(json) ? 'an object' : 'an array'
  }
  const text = json instanceof JsonNumber ? json.text : JSON.stringify(json)
  return shorten(text, 100)
}
