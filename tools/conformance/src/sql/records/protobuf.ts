/** Encodes and decodes the records of a case with the reflection of Protobuf-ES. */
import { type DescField, type DescMessage, fromBinary, ScalarType, toBinary } from '@bufbuild/protobuf'
import { type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect'
import { bigintFromBytes, bigintToBytes, formatPlainDecimal } from '@ottla/java-compat/decimal'
import { type Json, JsonNumber } from '@ottla/java-compat/json'
import { formatDouble } from '@ottla/java-compat/numbers'
import {
  type Decoded,
  decodeBytes,
  findField,
  fromEntries,
  toDecimal,
  toElements,
  toInteger,
  toObject,
  toText,
} from './decoded.ts'

const DAY_MS = 86_400_000
const WRAPPER = /^google\.protobuf\.\w+Value$/
const LONG_TYPES = [ScalarType.INT64, ScalarType.UINT64, ScalarType.SINT64, ScalarType.FIXED64, ScalarType.SFIXED64]

export function encodeProtobuf(json: Json, type: DescMessage): Uint8Array {
  return toBinary(type, toMessage(json, type).message)
}

export function decodeProtobuf(bytes: Uint8Array, type: DescMessage): Decoded {
  return fromMessage(reflect(type, fromBinary(type, bytes)))
}

function toMessage(json: Json, type: DescMessage): ReflectMessage {
  const message = reflect(type)
  const fields = expandKnownType(json, type.typeName)
  for (const field of type.fields) {
    const value = findField(fields, field.name)
    if (value === null) continue
    if (field.fieldKind === 'list') for (const item of toElements(value)) message.get(field).add(toValue(item, field))
    else if (field.fieldKind !== 'map') message.set(field, toValue(value, field))
    else for (const [key, item] of toObject(value)) message.get(field).set(key, toValue(item, field))
  }
  return message
}

/** Converts a decimal, a time or a wrapped value to the fields of its message. */
function expandKnownType(json: Json, typeName: string): Json {
  const toFields = (fields: Record<string, number | string>) =>
    new Map(Object.entries(fields).map(([name, value]) => [name, String(value)]))
  if (WRAPPER.test(typeName)) return new Map([['value', json]])
  if (typeName === 'confluent.type.Decimal') {
    const { unscaled, scale } = toDecimal(json)
    return toFields({ value: bigintToBytes(unscaled).toString('base64'), scale })
  }
  if (typeName === 'google.type.Date') {
    const date = new Date(Number(toInteger(json)) * DAY_MS)
    return toFields({ year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() })
  }
  if (typeName !== 'google.type.TimeOfDay' && typeName !== 'google.protobuf.Timestamp') return json
  const time = new Date(Number(toInteger(json)))
  const nanos = time.getUTCMilliseconds() * 1e6
  if (typeName === 'google.protobuf.Timestamp') return toFields({ seconds: Math.floor(time.getTime() / 1000), nanos })
  return toFields({ hours: time.getUTCHours(), minutes: time.getUTCMinutes(), seconds: time.getUTCSeconds(), nanos })
}

function toValue(json: Json, { message, scalar, enum: enumType }: DescField): unknown {
  if (message !== undefined) return toMessage(json, message)
  if (enumType !== undefined) return enumType.values.find(({ name }) => name === json)?.number
  if (scalar === ScalarType.STRING) return toText(json)
  if (scalar === ScalarType.BOOL) return toText(json) === 'true'
  if (scalar === ScalarType.BYTES) return Buffer.from(toText(json), 'base64')
  if (scalar === ScalarType.DOUBLE || scalar === ScalarType.FLOAT) return Number(toText(json))
  return LONG_TYPES.includes(scalar!) ? toInteger(json) : Number(toInteger(json))
}

function fromMessage(message: ReflectMessage): Decoded {
  const fields = new Map(message.fields.map((field) => [field.name, fromField(message, field)]))
  const integer = (name: string) => fields.get(name) as bigint
  const { typeName } = message.desc
  if (WRAPPER.test(typeName)) return fields.get('value') ?? null
  switch (typeName) {
    case 'confluent.type.Decimal': {
      const unscaled = bigintFromBytes(Buffer.from(String(fields.get('value') ?? ''), 'base64'))
      return new JsonNumber(formatPlainDecimal(unscaled, Number(integer('scale'))))
    }
    case 'google.type.Date':
      return BigInt(Date.UTC(Number(integer('year')), Number(integer('month')) - 1, Number(integer('day'))) / DAY_MS)
    case 'google.type.TimeOfDay':
      return (
        ((integer('hours') * 60n + integer('minutes')) * 60n + integer('seconds')) * 1000n +
        integer('nanos') / 1_000_000n
      )
    case 'google.protobuf.Timestamp':
      return integer('seconds') * 1000n + integer('nanos') / 1_000_000n
    default:
      return fields
  }
}

function fromField(message: ReflectMessage, field: DescField): Decoded {
  if (field.fieldKind === 'map') {
    return new Map([...message.get(field)].map(([key, item]) => [String(key), fromValue(item, field)]))
  }
  if (field.fieldKind === 'list') {
    const items = [...message.get(field)].map((item) => fromValue(item, field))
    return field.message?.fields.map(({ name }) => name).join() === 'key,value' ? fromEntries(items) : items
  }
  const canBeNull = field.fieldKind === 'message' || field.proto.proto3Optional
  return canBeNull && !message.isSet(field) ? null : fromValue(message.get(field), field)
}

function fromValue(value: unknown, { message, scalar, enum: enumType }: DescField): Decoded {
  if (message !== undefined) return fromMessage(value as ReflectMessage)
  if (enumType !== undefined) return enumType.value[value as number]?.name ?? null
  if (value instanceof Uint8Array) return decodeBytes(value)
  const isInteger = typeof value === 'number' && scalar !== ScalarType.DOUBLE && scalar !== ScalarType.FLOAT
  return isInteger ? BigInt(value) : (value as Decoded)
}

/** Prints a message in Protobuf's text format, as Java's `toString` does. */
export function printProtobuf(bytes: Uint8Array, type: DescMessage): string {
  const escapeByte = (byte: string) =>
    /["'\\]/.test(byte) ? `\\${byte}` : `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`
  const printScalar = (value: unknown, { scalar }: DescField): string => {
    if (scalar === ScalarType.DOUBLE) return formatDouble(value as number)
    if (typeof value !== 'string' && !(value instanceof Uint8Array)) return String(value)
    return `"${Buffer.from(value as string)
      .toString('latin1')
      .replace(/[^ -~]|["'\\]/g, escapeByte)}"`
  }
  const print = (message: ReflectMessage, indent: string): string =>
    message.sortedFields
      .filter((field) => message.isSet(field))
      .flatMap((field) =>
        (field.fieldKind === 'list' ? [...message.get(field)] : [message.get(field)]).map((value) =>
          field.message === undefined
            ? `${indent}${field.name}: ${printScalar(value, field)}\n`
            : `${indent}${field.name} {\n${print(value as ReflectMessage, `${indent}  `)}${indent}}\n`,
        ),
      )
      .join('')
  return print(reflect(type, fromBinary(type, bytes)), '')
}
