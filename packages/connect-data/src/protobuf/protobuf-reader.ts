/** Decodes Protobuf into the values of a Connect schema that was derived from the same message. */
import { type DescField, type DescMessage, isFieldSet, type Message, type ScalarType } from '@bufbuild/protobuf'
import { literalReader, messageToJson } from '@ottla/serdes/protobuf-values'
import { DataError } from '../errors.ts'
import { inField, type LossCode, lossIn, type OnLoss, SET_EXACT } from '../loss.ts'
import { planConversion } from '../scalars/conversion.ts'
import { scalarTypes } from '../scalars/scalar-type.ts'
import { Decimal } from '../values/decimal.ts'
import { isJsonText } from '../values/json-text.ts'
import { StructCompiler } from '../values/recursion.ts'
import { type ConnectSchema, fieldOf, logicalTypeOf, structOf } from '../values/schema.ts'
import { type ConnectValue, setOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'
import { knownMessageReader } from './known-messages.ts'
import { protobufScalars } from './protobuf-scalars.ts'
import { mayBeUnset, pathOf, unionName } from './protobuf-schema.ts'

/** A value in the representation that Protobuf-ES uses. */
type Content = unknown
type Fields = Readonly<Record<string, Content>>
type Read = (content: Content) => ConnectValue

export interface LossOptions {
  readonly onLoss?: OnLoss | undefined
  /** Whether the caller restores the sign of a uint64 and the microseconds of a Date from their details. */
  readonly readsDetails?: boolean
}

interface Reading extends LossOptions {
  readonly hasProto2Nulls: boolean
  readonly structs: StructCompiler<Read>
}

export function readMessage(
  message: DescMessage,
  schema: ConnectSchema,
  hasProto2Nulls = true,
  options: LossOptions = {},
): (bytes: Uint8Array) => ConnectValue {
  const read = messageReader(message, schema, { ...options, hasProto2Nulls, structs: new StructCompiler() })
  return (bytes) => read(literalReader.read(message, bytes))
}

function messageReader(message: DescMessage, schema: ConnectSchema, reading: Reading): Read {
  const unions = message.oneofs.map((oneof) => {
    const union = fieldOf(schema, unionName(oneof))!.schema
    const readers = oneof.fields.map((field) => ({
      field,
      read: fieldReader(field, fieldOf(union, field.name)!.schema, reading),
    }))
    return { name: unionName(oneof), localName: oneof.localName, readers }
  })
  const fields = message.fields
    .filter(({ oneof }) => oneof === undefined)
    .map((field) => ({
      field,
      mayLack: mayBeUnset(field, reading.hasProto2Nulls),
      read: fieldReader(field, fieldOf(schema, field.name)!.schema, reading),
    }))
  return (content) => {
    const struct = {}
    let current = ''
    try {
      for (const { name, localName, readers } of unions) {
        const { case: set, value } = (content as Record<string, { case?: string; value?: unknown }>)[localName]!
        const union = {}
        for (const { field, read } of set === undefined ? [] : readers) {
          current = field.name
          setOwn(union, current, field.localName === set ? read(value) : null)
        }
        setOwn(struct, name, set === undefined ? null : union)
      }
      for (const { field, mayLack, read } of fields) {
        current = field.name
        const isMissing = mayLack && !isFieldSet(content as Message, field)
        setOwn(struct, current, isMissing ? null : read((content as Fields)[field.localName]))
      }
    } catch (error) {
      throw inField(error, current)
    }
    const unknown = (content as Message).$unknown
    if (unknown !== undefined) for (const { no } of unknown) reading.onLoss?.(unknownIn(message, no))
    return struct
  }
}

function unknownIn(message: DescMessage, number: number) {
  const name = message.fields.find((field) => field.number === number)?.name ?? number
  return lossIn(
    `${message.name}.${name}`,
    'FIELD_DROPPED',
    'a value was dropped, because the schema does not declare it',
  )
}

function fieldReader(field: DescField, schema: ConnectSchema, reading: Reading): Read {
  if (field.fieldKind === 'map') {
    const read = singleReader(field, schema.valueSchema!, reading)
    const { type } = schema.keySchema!
    const readNumber = scalarReader(field, field.mapKey, schema.keySchema!, reading)
    // Protobuf-ES represents all keys as strings.
    const readKey = (key: string) =>
      type === 'string'
        ? key
        : type === 'boolean'
          ? key === 'true'
          : readNumber(type === 'int32' ? Number(key) : BigInt(key))
    return (content) =>
      mapOf(
        Object.entries(content as Fields).map(([key, item]) => [readKey(key), read(item)]),
        schema,
      )
  }
  if (field.fieldKind !== 'list') return singleReader(field, schema, reading)
  if (field.message !== undefined && schema.type === 'map') {
    const entry = structOf([
      { name: 'key', schema: schema.keySchema! },
      { name: 'value', schema: schema.valueSchema! },
    ])
    const read = messageReader(field.message, entry, reading) as (content: Content) => Record<string, ConnectValue>
    const report = reporterOf(field, reading)
    return (content) => {
      const entries = (content as readonly Content[]).map(read).map(({ key, value }) => [key, value] as const)
      const map = mapOf(entries, schema)
      if ((map instanceof Map ? map.size : Object.keys(map).length) < entries.length)
        report('FIELD_DROPPED', 'a list was read as a map, which kept only the last entry of a key')
      return map
    }
  }
  const read = singleReader(field, schema.valueSchema!, reading)
  return (content) => (content as readonly Content[]).map(read)
}

function mapOf(entries: readonly (readonly [ConnectValue, ConnectValue])[], { keySchema }: ConnectSchema) {
  if (keySchema!.type !== 'string') return new Map(entries)
  const object: Record<string, ConnectValue> = {}
  for (const [key, value] of entries) setOwn(object, key as string, value)
  return object
}

function singleReader(field: DescField, schema: ConnectSchema, reading: Reading): Read {
  if (field.enum !== undefined) return (content) => field.enum!.value[content as number]?.name ?? String(content)
  const { message } = field
  if (message === undefined) return scalarReader(field, field.scalar!, schema, reading)
  if (isJsonText(schema)) return (content) => jsonTextOf(message, content)
  const report = reading.onLoss && reporterOf(field, reading)
  const known = knownMessageReader(field, schema, report, reading.readsDetails === true)
  return (known as Read) ?? reading.structs.compile(message, schema, () => messageReader(message, schema, reading))
}

function jsonTextOf(message: DescMessage, content: Content): string {
  try {
    return messageToJson(message, content, { hasDefaults: true, hasDeclaredNames: true })
  } catch (error) {
    throw error instanceof RangeError ? new DataError(error.message, { cause: error }) : error
  }
}

function scalarReader(field: DescField, scalar: ScalarType, schema: ConnectSchema, reading: Reading): Read {
  const { type } = protobufScalars[scalar]
  if (type === 'bytes') return (content) => bytesOf(content as Uint8Array)
  if (type === 'uint64' && logicalTypeOf(schema) === 'decimal')
    return (content) => new Decimal(BigInt(content as bigint), 0)
  if (schema.type !== 'int64') return (content) => content as ConnectValue
  const { convert } = planConversion(scalarTypes[type], scalarTypes.int64)
  const report = reporterOf(field, reading)
  const onMisfit = reading.readsDetails
    ? undefined
    : () => report('VALUE_OUT_OF_RANGE', 'a uint64 of 2^63 or more was read as a negative int64')
  return (content) => convert(typeof content === 'string' ? BigInt(content) : (content as bigint), onMisfit)
}

function reporterOf(field: DescField, { onLoss }: Reading) {
  return (code: LossCode, problem: string) => onLoss?.(lossIn(pathOf(field), code, problem, SET_EXACT))
}
