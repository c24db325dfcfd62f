import {
  type AvroOutput,
  type AvroType,
  defaultBytes,
  fullName,
  type RecordType,
  writeAvroJson,
} from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { inField, lossIn, type OnLoss, SET_EXACT } from '../loss.ts'
import { int64Types, isTimeType } from '../scalars/scalar-type.ts'
import { scrubbedForAvro } from '../scrubbed-name.ts'
import { detailsOf } from '../values/details.ts'
import { isJsonText, parseJsonText } from '../values/json-text.ts'
import { numberOfDate } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { StructCompiler } from '../values/recursion.ts'
import { type ConnectSchema, fieldOf, logicalTypeOf } from '../values/schema.ts'
import { isPlainObject } from '../values/struct.ts'
import { type ConnectValue, getOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'
import { described } from '../values/value-kind.ts'
import { writeAnything } from './anything.ts'
import { DEFAULT_NAME, UNION } from './avro-names.ts'
import { branchName, isAnything, isMapEntry } from './avro-schema.ts'
import { decimalEncoder, timeScaler } from './avro-units.ts'

export type WriteAvro = (value: ConnectValue, output: AvroOutput) => void

interface Writing {
  readonly keepsNull: boolean
  readonly onLoss: OnLoss | undefined
  readonly structs: StructCompiler<WriteAvro>
  /** The record and the field that are being compiled, such as `Order.total`. */
  readonly field: string
}

/**
 * Compiles a function that encodes values of a Connect schema with an Avro schema, which may be an older or newer
 * version. With `keepsNull`, a null in an optional field is not replaced with the field's default.
 */
export function avroWriter(
  type: AvroType,
  schema: ConnectSchema | null,
  keepsNull = false,
  onLoss?: OnLoss,
): WriteAvro {
  return valueWriter(type, schema, { keepsNull, onLoss, structs: new StructCompiler(), field: '' })
}

function valueWriter(type: AvroType, schema: ConnectSchema | null, writing: Writing): WriteAvro {
  if (schema === null || isAnything(type)) return writeAnything
  if (type.kind === 'null') return writeNull
  if (type.kind === 'union')
    return schema.name === UNION
      ? unionWriter(type.branches, schema, writing)
      : optionalWriter(type.branches, schema, writing)
  const write = requiredWriter(type, schema, writing)
  return (value, output) => {
    const given = value ?? schema.default ?? null
    if (given === null) throw new DataError(`null is not a valid ${schema.type}: the schema is not optional`)
    write(given, output)
  }
}

function writeNull(value: ConnectValue): void {
  if ((value ?? null) !== null) throw new DataError(`${described(value)} cannot be written as the Avro type null`)
}

function optionalWriter(branches: readonly AvroType[], schema: ConnectSchema, writing: Writing): WriteAvro {
  const nullAt = branches.findIndex(({ kind }) => kind === 'null')
  const valueAt = branches.findIndex(
    (branch) => branch.kind !== 'null' && (branches.length === 2 || fits(branch, schema)),
  )
  if (valueAt < 0) throw new DataError(`the Avro schema has no branch for data of the type ${schema.type}`)
  const write = requiredWriter(branches[valueAt]!, schema, writing)
  const fallback = writing.keepsNull && schema.optional && nullAt >= 0 ? null : (schema.default ?? null)
  return (value, output) => {
    const given = value ?? fallback
    if (given === null && nullAt < 0) throw new DataError(`null is not a valid ${schema.type}`)
    output.long(given === null ? nullAt : valueAt)
    if (given !== null) write(given, output)
  }
}

/** Writes a union, which Connect represents as a struct in which one branch's field is set. */
function unionWriter(branches: readonly AvroType[], schema: ConnectSchema, writing: Writing): WriteAvro {
  const names = branches.map((branch) => (branch.kind === 'null' ? undefined : branchName(branch, branches)))
  const writers = (schema.fields ?? []).map(({ name, schema: field }) => {
    // An enum or a fixed may have become the union's string or bytes branch, which has another name.
    const isFree = (branch: AvroType, at: number) => fits(branch, field) && fieldOf(schema, names[at]!) === undefined
    const index = names.includes(name) ? names.indexOf(name) : branches.findIndex(isFree)
    return { name, index, write: index < 0 ? undefined : requiredWriter(branches[index]!, field, writing) }
  })
  const nullAt = names.indexOf(undefined)
  return (value, output) => {
    const struct = value ?? {}
    if (!isPlainObject(struct)) return reject(value, schema)
    const set = writers.find(({ name }) => (getOwn(struct, name) ?? null) !== null)
    if (set === undefined) {
      if (nullAt < 0) throw new DataError('no field of a union is set, and it does not allow null')
      return output.long(nullAt)
    }
    if (set.write === undefined) throw new DataError(`the union in the Avro schema has no branch for ${set.name}`)
    output.long(set.index)
    set.write(getOwn(struct, set.name), output)
  }
}

function fits(type: AvroType, { type: schemaType, name = DEFAULT_NAME }: ConnectSchema): boolean {
  if (type.kind === 'record') return schemaType === 'struct' && fullName(type) === name
  return kinds[schemaType]?.includes(type.kind) ?? false
}

const kinds: Partial<Record<string, readonly string[]>> = {
  int8: ['int'],
  int16: ['int'],
  int32: ['int'],
  int64: ['long'],
  float32: ['float'],
  float64: ['double'],
  boolean: ['boolean'],
  string: ['string', 'enum'],
  bytes: ['bytes', 'fixed'],
  array: ['array'],
  map: ['map', 'array'],
  struct: ['record'],
}

function requiredWriter(type: AvroType, schema: ConnectSchema, writing: Writing): WriteAvro {
  if (type.kind === 'record' && isJsonText(schema)) {
    return (value, output) => {
      const problem = writeAvroJson(type, parseJsonText(value, type.name), output)
      if (problem !== undefined) throw new DataError(`the JSON is not a valid ${type.name}: ${problem}`)
    }
  }
  if (!kinds[schema.type]?.includes(type.kind)) {
    throw new DataError(`data of the type ${schema.type} cannot be written as ${type.kind}, which the Avro schema has`)
  }
  const { onLoss, field } = writing
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') {
    const encode = decimalEncoder(type, schema)
    return (value, output) => writeBytes(type, signExtended(encode(value), type), output)
  }
  const scale = timeScaler(type, schema, () =>
    onLoss?.(lossIn(field, 'PRECISION_LOST', 'a time was cut to the unit of the registered schema')),
  )
  if (scale !== undefined) {
    const count = logical === undefined ? numberCheck('int64')! : (value: ConnectValue) => numberOfDate(logical, value)
    return (value, output) => output.long(scale(count(value) ?? reject(value, schema)))
  }
  if (logical !== undefined) return (value, output) => output.long(numberOfDate(logical, value))
  switch (type.kind) {
    case 'int':
    case 'long': {
      const check = numberCheck(schema.type)!
      const write: WriteAvro = (value, output) => output.long(check(value) ?? reject(value, schema))
      const losesUnit =
        isTimeType(int64Types.get(detailsOf(schema)?.logicalType)) && !type.properties.has('logicalType')
      if (!losesUnit || onLoss === undefined) return write
      const loss = lossIn(field, 'VALUE_REPLACED', 'a time was written as a plain number', SET_EXACT)
      return (value, output) => {
        onLoss(loss)
        write(value, output)
      }
    }
    case 'float': {
      const check = numberCheck('float32')!
      return (value, output) => output.float(Number(check(value) ?? reject(value, schema)))
    }
    case 'double': {
      const check = numberCheck('float64')!
      return (value, output) => output.double(Number(check(value) ?? reject(value, schema)))
    }
    case 'boolean':
      return (value, output) => output.byte(typeof value === 'boolean' ? Number(value) : reject(value, schema))
    case 'string':
      return (value, output) => output.string(typeof value === 'string' ? value : reject(value, schema))
    case 'enum':
      return (value, output) => {
        const index = type.symbols.indexOf(value as string)
        if (index < 0) throw new DataError(`${described(value)} is not one of ${type.symbols.join(', ')}`)
        output.long(index)
      }
    case 'bytes':
    case 'fixed':
      return (value, output) => writeBytes(type, bytesOf(value) ?? reject(value, schema), output)
    case 'array':
      return schema.type === 'map'
        ? entriesWriter(type.items as RecordType, schema, writing)
        : arrayWriter(type.items, schema, writing)
    case 'map':
      return mapWriter(type.values, schema, writing)
    case 'record':
      return writing.structs.compile(type, schema, () => structWriter(type, schema, writing))
    default:
      return (value) => reject(value, schema)
  }
}

function writeBytes(type: AvroType, bytes: Buffer, output: AvroOutput): void {
  if (type.kind !== 'fixed') output.bytes(bytes)
  else if (bytes.length === type.size) output.raw(bytes)
  else throw new DataError(`${bytes.length} bytes do not fit into the type ${type.name}, which has ${type.size}`)
}

/** Sign-extends a decimal to the size of an Avro `fixed`. */
function signExtended(bytes: Buffer, type: AvroType): Buffer {
  if (type.kind !== 'fixed' || bytes.length >= type.size) return bytes
  return Buffer.concat([Buffer.alloc(type.size - bytes.length, bytes[0]! < 0x80 ? 0 : 0xff), bytes])
}

function arrayWriter(items: AvroType, schema: ConnectSchema, writing: Writing): WriteAvro {
  const write = valueWriter(items, schema.valueSchema ?? null, writing)
  return (value, output) => {
    if (!Array.isArray(value)) return reject(value, schema)
    if (value.length > 0) output.long(value.length)
    for (const item of value) write(item, output)
    output.long(0)
  }
}

function mapWriter(values: AvroType, schema: ConnectSchema, writing: Writing): WriteAvro {
  const write = valueWriter(values, schema.valueSchema ?? null, writing)
  return (value, output) => {
    const entries = entriesOf(value, schema)
    if (entries.length > 0) output.long(entries.length)
    for (const [key, item] of entries) {
      output.string(typeof key === 'string' ? key : reject(key, schema.keySchema!))
      write(item, output)
    }
    output.long(0)
  }
}

/** Writes a map as an array of entry records, because Avro maps allow only string keys. */
function entriesWriter(entry: RecordType, schema: ConnectSchema, writing: Writing): WriteAvro {
  const [key, item] = entry.fields
  if (!isMapEntry(entry) || key === undefined || item === undefined) {
    throw new DataError('the Avro schema has an array, but the data are a map')
  }
  const writeKey = valueWriter(key.type, schema.keySchema ?? null, writing)
  const writeItem = valueWriter(item.type, schema.valueSchema ?? null, writing)
  return (value, output) => {
    const entries = entriesOf(value, schema)
    if (entries.length > 0) output.long(entries.length)
    for (const [name, content] of entries) {
      writeKey(name, output)
      writeItem(content, output)
    }
    output.long(0)
  }
}

function entriesOf(value: ConnectValue, schema: ConnectSchema): readonly (readonly [ConnectValue, ConnectValue])[] {
  if (value instanceof Map) return [...value]
  return isPlainObject(value) ? Object.entries(value) : reject(value, schema)
}

function structWriter(type: RecordType, schema: ConnectSchema, writing: Writing): WriteAvro {
  const fields = type.fields.map((avroField) => {
    const { name, type: fieldType } = avroField
    const field = fieldOf(schema, name) ?? schema.fields?.find((own) => scrubbedForAvro(own.name) === name)
    if (field !== undefined) {
      return {
        name: field.name,
        isInherited: field.name in Object.prototype,
        write: valueWriter(fieldType, field.schema, { ...writing, field: `${type.name}.${name}` }),
      }
    }
    const nullAt = fieldType.kind === 'union' ? fieldType.branches.findIndex(({ kind }) => kind === 'null') : -1
    const write: WriteAvro = nullAt < 0 ? defaultWriter(avroField) : (_value, output) => output.long(nullAt)
    return { name, isInherited: true, write }
  })
  const { onLoss } = writing
  const dropped = (schema.fields ?? []).filter(
    (own) => onLoss !== undefined && !fields.some(({ name }) => name === own.name),
  )
  return (value, output) => {
    if (!isPlainObject(value)) return reject(value, schema)
    for (const { name, isInherited, write } of fields) {
      try {
        write(isInherited ? getOwn(value, name) : value[name], output)
      } catch (error) {
        throw inField(error, name)
      }
    }
    for (const { name } of dropped)
      if ((getOwn(value, name) ?? null) !== null)
        onLoss!(
          lossIn(
            `${type.name}.${name}`,
            'FIELD_DROPPED',
            'a value was dropped, because the registered schema lacks it',
          ),
        )
  }
}

function defaultWriter(field: RecordType['fields'][number]): WriteAvro {
  const problem = `the Avro schema has the field ${field.name}, which the data do not have`
  if (field.defaultValue === undefined) throw new DataError(problem)
  try {
    const bytes = defaultBytes(field)
    return (_value, output) => output.raw(bytes)
  } catch (cause) {
    throw new DataError(`${problem}, and ${(cause as Error).message}`, { cause })
  }
}

function reject(value: ConnectValue, schema: ConnectSchema): never {
  throw new DataError(`${described(value)} is not a valid ${schema.type}`)
}
