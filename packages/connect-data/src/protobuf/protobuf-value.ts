import {
  create,
  type DescField,
  type DescMessage,
  isFieldSet,
  type Message,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { StructSchema } from '@bufbuild/protobuf/wkt'
import { DAY_MS, fromEpochDay, toEpochDay } from '@ottla/java-compat/dates'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import {
  createMessage,
  idiomaticReader,
  isPlainStruct,
  isUnwrapped,
  literalReader,
  messageToJson,
  protobufFromJson,
  structToObject,
} from '@ottla/serdes/protobuf-values'
import { DataError } from '../errors.ts'
import { scrubbedForProtobuf } from '../scrubbed-name.ts'
import { Decimal } from '../values/decimal.ts'
import { withDetails } from '../values/details.ts'
import { dateOf } from '../values/far-date.ts'
import { isJsonText, parseJsonText } from '../values/json-text.ts'
import { dateOfNumber, decimalOf, numberOfDate, scaleOf } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { StructCompiler } from '../values/recursion.ts'
import { type ConnectSchema, fieldOf, logicalTypeOf } from '../values/schema.ts'
import { isPlainObject } from '../values/struct.ts'
import { int64 } from '../values/typed-number.ts'
import { type ConnectValue, getOwn, setOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'
import { described } from '../values/value-kind.ts'
import { UNION } from './protobuf-names.ts'
import { mayBeUnset, unionName } from './protobuf-schema.ts'

/** A value in the representation that Protobuf-ES uses. */
type Content = unknown
type Fields = Readonly<Record<string, Content>>

/** The number of digits by which a decimal is rescaled at most. A huge scale would otherwise exhaust memory. */
const RESCALING_MAX = 1000

const replacingWriters = new StructCompiler<Write>()
const keepingWriters = new StructCompiler<Write>()
const structReaders = new StructCompiler<Read>()

/** With `keepsNull`, a null in an optional field is not replaced with the field's default. */
export function writeMessage(
  message: DescMessage,
  schema: ConnectSchema,
  keepsNull = false,
): (value: ConnectValue) => Uint8Array {
  const write = messageWriter(message, schema, keepsNull)
  return (value) => toBinary(message, createMessage(message, write(value) as Fields))
}

export function readMessage(
  message: DescMessage,
  schema: ConnectSchema,
  hasProto2Nulls = true,
): (bytes: Uint8Array) => ConnectValue {
  const read = messageReader(message, schema, hasProto2Nulls)
  return (bytes) => read(literalReader.read(message, bytes))
}

type Write = (value: ConnectValue) => Content

function messageWriter(message: DescMessage, schema: ConnectSchema, keepsNull: boolean): Write {
  const fields = (schema.fields ?? []).map(({ name, schema: field }) => {
    const fallback = keepsNull && field.optional ? null : (field.default ?? null)
    if (field.type === 'struct' && field.name?.startsWith(UNION)) {
      const oneof = message.oneofs.find((each) => UNION + each.name === field.name)
      if (oneof === undefined) throw new DataError(`the message ${message.typeName} has no oneof for the field ${name}`)
      return { name, fallback, localName: oneof.localName, write: unionWriter(message, field, keepsNull) }
    }
    const found = fieldNamed(message, name)
    if (found === undefined) throw new DataError(`the message ${message.typeName} has no field ${name}`)
    return { name, fallback, localName: found.localName, write: fieldWriter(found, field, keepsNull) }
  })
  return (value) => {
    if (!isPlainObject(value)) throw new DataError(`${described(value)} is not a valid struct`)
    const content: Record<string, Content> = {}
    for (const { name, fallback, localName, write } of fields) {
      const item = getOwn(value, name) ?? fallback
      // As in Java, null leaves the field out, whether or not its schema allows null.
      if (item !== null) content[localName] = write(item)
    }
    return content
  }
}

function fieldNamed({ fields }: DescMessage, name: string): DescField | undefined {
  return fields.find((each) => each.name === name) ?? fields.find((each) => each.name === scrubbedForProtobuf(name))
}

function unionWriter(message: DescMessage, schema: ConnectSchema, keepsNull: boolean): Write {
  const writers = schema.fields!.map(({ name, schema: field }) => {
    const found = fieldNamed(message, name)
    if (found === undefined) throw new DataError(`the message ${message.typeName} has no field ${name}`)
    return { name, localName: found.localName, write: fieldWriter(found, field, keepsNull) }
  })
  return (value) => {
    const struct = isPlainObject(value) ? value : {}
    const set = writers.find(({ name }) => (getOwn(struct, name) ?? null) !== null)
    if (set === undefined) throw new DataError('no field of a oneof is set')
    return { case: set.localName, value: set.write(getOwn(struct, set.name)) }
  }
}

function fieldWriter(field: DescField, schema: ConnectSchema, keepsNull: boolean): Write {
  const reject = (value: ConnectValue): never => {
    throw new DataError(`the field ${field.name} is ${described(value)}, which is not a valid ${schema.type}`)
  }
  if (schema.type === 'array') {
    const write = singleWriter(field, schema.valueSchema!, reject, keepsNull)
    return (value) => (Array.isArray(value) ? value.map((item) => write(item ?? reject(item))) : reject(value))
  }
  if (schema.type !== 'map') return singleWriter(field, schema, reject, keepsNull)
  const entriesOf = (value: ConnectValue) =>
    value instanceof Map ? [...value] : isPlainObject(value) ? Object.entries(value) : reject(value)
  if (field.fieldKind === 'map') {
    const write = singleWriter(field, schema.valueSchema!, reject, keepsNull)
    const keyText = (key: unknown) => String(isUnsigned64(field.mapKey) ? BigInt.asUintN(64, BigInt(String(key))) : key)
    return (value) =>
      Object.fromEntries(entriesOf(value).map(([key, item]) => [keyText(key), write(item ?? reject(item))]))
  }
  const write = messageWriter(
    field.message!,
    {
      type: 'struct',
      fields: [
        { name: 'key', schema: schema.keySchema! },
        { name: 'value', schema: schema.valueSchema! },
      ],
    },
    keepsNull,
  )
  return (value) => entriesOf(value).map(([key, item]) => write({ key, value: item }))
}

function singleWriter(
  field: DescField,
  schema: ConnectSchema,
  reject: (value: ConnectValue) => never,
  keepsNull: boolean,
): Write {
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') return (value) => decimalContent(decimalOf(value))
  if (logical !== undefined) return (value) => dateContent(logical, numberOfDate(logical, value))
  if (isJsonText(schema)) return jsonWriter(field, field.message!)
  switch (schema.type) {
    case 'struct':
      return structWriter(field, field.message!, schema, keepsNull)
    case 'string':
      if (field.enum === undefined) return (value) => (typeof value === 'string' ? value : reject(value))
      // A number that the enum does not list is read as its digits.
      return (value) =>
        field.enum!.values.find(({ name }) => name === value)?.number ??
        (typeof value === 'string' && value === String(Number(value) | 0) ? Number(value) : reject(value))
    case 'boolean':
      return (value) => (typeof value === 'boolean' ? value : reject(value))
    case 'bytes':
      return (value) => bytesOf(value) ?? reject(value)
    case 'int64': {
      const check = numberCheck('int64')!
      // Connect represents an unsigned 32-bit integer as an int64.
      const has64Bits = field.scalar !== ScalarType.UINT32 && field.scalar !== ScalarType.FIXED32
      return (value) => {
        const number = check(value) ?? reject(value)
        // As in Java, an unsigned value of 2^63 or more is a negative int64.
        if (isUnsigned64(field.scalar)) return BigInt.asUintN(64, BigInt(number))
        return has64Bits ? BigInt(number) : Number(number)
      }
    }
    default: {
      const check = numberCheck(schema.type)!
      return (value) => check(value) ?? reject(value)
    }
  }
}

/** Protobuf-ES has special representations for wrapper types and `google.protobuf.Struct`. */
function structWriter(field: DescField, message: DescMessage, schema: ConnectSchema, keepsNull: boolean): Write {
  const write = (keepsNull ? keepingWriters : replacingWriters).compile(message, schema, () =>
    messageWriter(message, schema, keepsNull),
  )
  if (isUnwrapped(field)) return (value) => (create(message, write(value) as Fields) as unknown as Fields).value
  return isPlainStruct(field) ? (value) => structToObject(create(StructSchema, write(value) as never)) : write
}

function jsonWriter(field: DescField, message: DescMessage): Write {
  return (value) => {
    const content = idiomaticReader.read(message, protobufFromJson(message, parseJsonText(value, message.typeName)))
    return isPlainStruct(field) ? structToObject(content as never) : content
  }
}

function isUnsigned64(scalar: ScalarType | undefined): boolean {
  return scalar === ScalarType.UINT64 || scalar === ScalarType.FIXED64
}

function decimalContent({ unscaled, scale }: Decimal): Fields {
  const precision = String(unscaled).replace('-', '').length
  return { value: bigintToBytes(unscaled), precision, scale }
}

function dateContent(type: 'date' | 'time' | 'timestamp', value: number | bigint): Fields {
  if (type === 'date') return { ...fromEpochDay(Number(value)) }
  if (type === 'timestamp') {
    const milliseconds = BigInt(value)
    const rest = ((milliseconds % 1000n) + 1000n) % 1000n
    return { seconds: (milliseconds - rest) / 1000n, nanos: Number(rest) * 1_000_000 }
  }
  const time = Number(value) % DAY_MS
  const [hours, minutes] = [Math.floor(time / 3_600_000), Math.floor(time / 60_000) % 60]
  return { hours, minutes, seconds: Math.floor(time / 1000) % 60, nanos: (time % 1000) * 1_000_000 }
}

type Read = (content: Content) => ConnectValue

function messageReader(
  message: DescMessage,
  schema: ConnectSchema,
  hasProto2Nulls: boolean,
): (content: Message) => ConnectValue {
  const unions = message.oneofs.map((oneof) => {
    const union = fieldOf(schema, unionName(oneof))!.schema
    const readers = oneof.fields.map((field) => ({
      field,
      read: fieldReader(field, fieldOf(union, field.name)!.schema, hasProto2Nulls),
    }))
    return { name: unionName(oneof), localName: oneof.localName, readers }
  })
  const fields = message.fields
    .filter(({ oneof }) => oneof === undefined)
    .map((field) => ({
      field,
      mayLack: mayBeUnset(field, hasProto2Nulls),
      read: fieldReader(field, fieldOf(schema, field.name)!.schema, hasProto2Nulls),
    }))
  return (content) => {
    const struct = {}
    for (const { name, localName, readers } of unions) {
      const { case: set, value } = (content as unknown as Record<string, { case?: string; value?: unknown }>)[
        localName
      ]!
      const union = {}
      for (const { field, read } of readers) setOwn(union, field.name, field.localName === set ? read(value) : null)
      setOwn(struct, name, set === undefined ? null : union)
    }
    for (const { field, mayLack, read } of fields) {
      const isMissing = mayLack && !isFieldSet(content, field)
      setOwn(struct, field.name, isMissing ? null : read((content as unknown as Fields)[field.localName]))
    }
    return struct
  }
}

function fieldReader(field: DescField, schema: ConnectSchema, hasProto2Nulls: boolean): Read {
  if (field.fieldKind === 'map') {
    const read = singleReader(field, schema.valueSchema!, hasProto2Nulls)
    const isText = schema.keySchema!.type === 'string'
    return (content) => {
      const entries = Object.entries(content as Fields)
      if (!isText) return new Map(entries.map(([key, item]) => [keyOf(key, schema.keySchema!), read(item)]))
      const object = {}
      for (const [key, item] of entries) setOwn(object, key, read(item))
      return object
    }
  }
  if (field.fieldKind !== 'list') return singleReader(field, schema, hasProto2Nulls)
  if (field.message !== undefined && schema.type === 'map') {
    const read = messageReader(
      field.message,
      {
        type: 'struct',
        fields: [
          { name: 'key', schema: schema.keySchema! },
          { name: 'value', schema: schema.valueSchema! },
        ],
      },
      hasProto2Nulls,
    )
    const isText = schema.keySchema!.type === 'string'
    return (content) => {
      const entries = (content as readonly Message[]).map(
        (entry) => read(entry) as { key: ConnectValue; value: ConnectValue },
      )
      if (!isText) return new Map(entries.map(({ key, value }) => [key, value]))
      const object = {}
      for (const { key, value } of entries) setOwn(object, key as string, value)
      return object
    }
  }
  const read = singleReader(field, schema.valueSchema!, hasProto2Nulls)
  return (content) => (content as readonly Content[]).map(read)
}

/** Parses a map key. Protobuf-ES represents all map keys as strings. */
function keyOf(text: string, { type }: ConnectSchema): ConnectValue {
  return type === 'boolean' ? text === 'true' : int64(BigInt.asIntN(64, BigInt(text)))
}

function singleReader(field: DescField, schema: ConnectSchema, hasProto2Nulls: boolean): Read {
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') {
    // Each value has its own scale, which may differ from the scale in the field's options.
    const scale = scaleOf(schema)
    return (content) => {
      const { value, scale: own } = content as { value: Uint8Array; scale: number }
      const decimal = new Decimal(value.length === 0 ? 0n : bigintFromBytes(value), own)
      return (Math.abs(own - scale) <= RESCALING_MAX ? decimal.withScale(scale) : undefined) ?? decimal
    }
  }
  if (logical !== undefined)
    return (content) =>
      withMicros(logicalValue(logical, content as Record<string, never>) as Date, content as { nanos?: number })
  if (field.enum !== undefined) return (content) => field.enum!.value[content as number]?.name ?? String(content)
  const { message } = field
  if (message !== undefined && isJsonText(schema))
    return (content) => messageToJson(message, content, { hasDefaults: true, hasDeclaredNames: true })
  if (message !== undefined)
    return structReaders.compile(message, schema, () => messageReader(message, schema, hasProto2Nulls) as Read)
  if (schema.type === 'int64') return (content) => int64(BigInt.asIntN(64, BigInt(content as bigint)))
  if (schema.type === 'bytes') return (content) => bytesOf(content as Uint8Array)
  return (content) => content as ConnectValue
}

function withMicros(date: Date, { nanos = 0 }: { nanos?: number }): Date {
  const micros = Math.floor(nanos / 1000) % 1000
  return micros > 0 ? withDetails(date, { micros }) : date
}

function logicalValue(type: 'date' | 'time' | 'timestamp', content: Record<string, never>): ConnectValue {
  switch (type) {
    case 'date':
      return dayOf(content.year!, content.month!, content.day!)
    case 'time':
      return dateOfNumber(
        'time',
        ((content.hours! * 60 + content.minutes!) * 60 + content.seconds!) * 1000 + Math.floor(content.nanos! / 1e6),
      )
    case 'timestamp':
      return dateOf(int64(BigInt(content.seconds!) * 1000n + BigInt(Math.floor(content.nanos! / 1e6))))
  }
}

/** A `google.type.Date` may leave out its day or month with a 0, but Connect's Date is always one whole day. */
function dayOf(year: number, month: number, day: number): Date | null {
  if (year === 0 && month === 0 && day === 0) return null
  const isDay = (['iso', 'julian-gregorian'] as const).some((calendar) => {
    const found = fromEpochDay(toEpochDay({ year, month, day }, calendar), calendar)
    return found.month === month && found.day === day
  })
  if (!isDay)
    throw new DataError(`the google.type.Date with year ${year}, month ${month} and day ${day} is not a valid date`)
  return dateOf(toEpochDay({ year, month, day }) * DAY_MS)
}
