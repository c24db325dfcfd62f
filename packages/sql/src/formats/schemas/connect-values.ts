/** Converts rows to and from the values of Connect's converters. Fields are matched once for each schema. */
import {
  Decimal as ConnectDecimal,
  type ConnectSchema,
  type ConnectValue,
  dateOf,
  getOwn,
  logicalTypeOf,
  millisecondsOf,
  setOwn,
} from '@ottla/connect-data'
import { DAY_MS } from '@ottla/java-compat/dates'
import type { DecimalParts } from '@ottla/java-compat/decimal'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import type { SqlDecimal } from '../../types/decimal.ts'
import { listEntries } from '../../types/maps.ts'
import { formatType, type SqlType } from '../../types/sql-type.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { ColumnError, mismatchError } from '../column-error.ts'
import { isUnwrapped } from '../formats.ts'
import type { RecordPart } from '../record-part.ts'
import { checkTime, fitDecimal, parseNumber, parseScalar } from '../scalar-text.ts'
import { findWrappedSchema, isUnsigned, toScalarType, typeOfPart } from './connect-types.ts'
import { defaultOf, findField, traceField, type Versions } from './field-matching.ts'
import { findTimeConversion } from './time-units.ts'

type Read = (value: ConnectValue) => Value
type Write = (value: Value) => ConnectValue
type Struct = Readonly<Record<string, ConnectValue>>

const INTEGER_KINDS: readonly SqlType['kind'][] = ['INTEGER', 'DATE', 'TIME', 'BIGINT', 'TIMESTAMP']

/** Creates the conversion from a value of this schema to a row. A column without a field has its default in `versions`, or is null. */
export function createRowReader(
  part: RecordPart,
  schema: ConnectSchema | null,
  versions: Versions = [],
): (value: ConnectValue) => Value[] | null {
  checkKeyFields(part, schema, versions)
  const read = createReader(typeOfPart(part), schema, versions)
  if (!isUnwrapped(part)) return read as (value: ConnectValue) => Value[] | null
  return (value) => {
    try {
      return value === null ? null : [read(value)]
    } catch (error) {
      throw ColumnError.within(error, { field: part.columns[0]!.name })
    }
  }
}

/** Reports the fields of a key that no column reads. */
export function checkKeyFields(part: RecordPart, schema: ConnectSchema | null, versions: Versions = []): void {
  const type = typeOfPart(part)
  if (part.warn === undefined || part.part !== 'key' || type.kind !== 'STRUCT') return
  const read = new Set(type.fields.map((column) => traceField([schema, ...versions], column)[0]))
  const names = schema?.fields?.filter((field) => !read.has(field)).map(({ name }) => name) ?? []
  if (names.length > 0)
    part.warn(
      `keys have fields without a column (${names.join(', ')}), so rows that differ only in those replace each other; declare the table with its whole key, and rebuild the query`,
    )
}

/** Creates the conversion from a row to a value of this schema. A field without a column gets its default, or null. */
export function createRowWriter(part: RecordPart, schema: ConnectSchema | null): (row: Row) => ConnectValue {
  const write = createWriter(typeOfPart(part), schema)
  return isUnwrapped(part) ? (row) => write(row[0] as Value) : write
}

function createReader(type: SqlType, schema: ConnectSchema | null | undefined, versions: Versions = []): Read {
  const read = schema ? (createContainerReader(type, schema, versions) ?? createScalarReader(type, schema)) : undefined
  return (value) => {
    if (value === null || value === undefined) return null
    if (read === undefined) throw mismatchError(`a value of the schema's type ${describeSchema(schema)}`, type)
    return read(value)
  }
}

function createContainerReader(type: SqlType, schema: ConnectSchema, versions: Versions): Read | undefined {
  const itemVersions = versions.map((version) => version?.valueSchema)
  if (type.kind === 'ARRAY' && schema.type === 'array') {
    const read = createReader(type.element, schema.valueSchema, itemVersions)
    return (value) => (value as readonly ConnectValue[]).map(read)
  }
  if (type.kind === 'MAP' && schema.type === 'map') {
    const readKey = createReader(type.key, schema.keySchema)
    const read = createReader(type.value, schema.valueSchema, itemVersions)
    return (value) => {
      const map = new Map<Value, Value>()
      for (const [key, item] of value instanceof Map ? value : Object.entries(value as Struct)) {
        map.set(readKey(key), read(item))
      }
      return map
    }
  }
  if (schema.type !== 'struct') return undefined
  if (type.kind !== 'STRUCT') {
    const wrapped = findWrappedSchema(schema)
    const read = wrapped && createReader(type, wrapped)
    return read && ((value) => read((value as Struct).value))
  }
  const readers = type.fields.map((column): Read => {
    const [field, ...others] = traceField([schema, ...versions], column)
    const known = field ?? others.find((other) => other !== undefined && defaultOf(other) !== undefined)
    if (known === undefined) return () => null
    const read = createReader(
      column.type,
      known.schema,
      others.map((other) => other?.schema),
    )
    return field === undefined ? () => read(defaultOf(known)) : (value) => read(getOwn(value as Struct, field.name))
  })
  return (value) =>
    readers.map((read, index) => {
      try {
        return read(value)
      } catch (error) {
        throw ColumnError.within(error, { field: type.fields[index]!.name })
      }
    })
}

/** As in ksqlDB, integers widen, times and integers convert to each other, and a STRING takes numbers and booleans. */
function createScalarReader(type: SqlType, schema: ConnectSchema): Read | undefined {
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') {
    return type.kind === 'DECIMAL' ? (value) => fitDecimal(value as ConnectDecimal, type) : undefined
  }
  if (schema.type.startsWith('int')) {
    let read = (value: ConnectValue) => value as number | bigint
    if (logical === 'date') read = (value) => Number(millisecondsOf(value as Date)) / DAY_MS
    else if (logical !== undefined) read = (value) => checkTime(millisecondsOf(value as Date), { kind: 'TIMESTAMP' })
    if (isUnsigned(schema) && (type.kind === 'DECIMAL' || type.kind === 'STRING'))
      read = (value) => BigInt.asUintN(64, BigInt(value as number | bigint))
    if (type.kind === 'STRING') return (value) => String(read(value))
    if (type.kind === 'DECIMAL' && isUnsigned(schema))
      return (value) => fitDecimal({ unscaled: BigInt(read(value)), scale: 0 }, type)
    const toMs = findTimeConversion(type, schema)
    if (toMs !== undefined) return (value) => checkTime(toMs(read(value)), type)
    if (type.kind === 'TIME' || type.kind === 'TIMESTAMP') return (value) => checkTime(read(value), type)
    // A compatible schema may widen an `int` to a `long`, and either to a `double`.
    if (logical === undefined && type.kind === 'DOUBLE') return Number
    if (logical === undefined && type.kind === 'INTEGER' && schema.type === 'int64') return narrowToInteger
    return type.kind === 'BIGINT' || (INTEGER_KINDS.includes(type.kind) && schema.type !== 'int64') ? read : undefined
  }
  if (schema.type.startsWith('float')) {
    if (type.kind !== 'STRING') return type.kind === 'DOUBLE' ? Number : undefined
    const format = schema.type === 'float32' ? formatFloat : formatDouble
    return (value) => format(Number(value))
  }
  if (schema.type === 'bytes') return type.kind === 'BYTES' ? (value) => Buffer.from(value as Uint8Array) : undefined
  if (schema.type === 'boolean' && type.kind === 'BOOLEAN') return Boolean
  return type.kind === 'STRING' && (schema.type === 'string' || schema.type === 'boolean') ? String : undefined
}

function narrowToInteger(value: ConnectValue): number {
  if (Number(value) === (Number(value) | 0)) return Number(value)
  throw new ColumnError(`${value} does not fit in an INTEGER. Declare the column as BIGINT.`)
}

function createWriter(type: SqlType, schema: ConnectSchema | null | undefined): Write {
  const write = schema ? (createContainerWriter(type, schema) ?? createScalarWriter(type, schema)) : undefined
  return (value) => {
    if (value === null) {
      if (schema && !schema.optional && schema.default === undefined)
        throw new ColumnError('the schema requires a value.')
      return null
    }
    if (write !== undefined) return write(value)
    throw new ColumnError(`${formatType(type)} cannot be written as the schema's type ${describeSchema(schema)}.`)
  }
}

function createContainerWriter(type: SqlType, schema: ConnectSchema): Write | undefined {
  if (type.kind === 'ARRAY' && schema.type === 'array') {
    const write = createWriter(type.element, schema.valueSchema)
    return (value) => (value as Row).map(write)
  }
  if (type.kind === 'MAP' && schema.type === 'map') {
    const writeKey = createKeyWriter(type.key, schema.keySchema)
    const write = createWriter(type.value, schema.valueSchema)
    return (value) => {
      const map = new Map<ConnectValue, ConnectValue>()
      for (const [key, item] of listEntries(value as MapValue)) map.set(writeKey(key), write(item))
      return map
    }
  }
  if (schema.type !== 'struct') return undefined
  if (type.kind !== 'STRUCT') {
    const wrapped = findWrappedSchema(schema)
    const write = wrapped && createWriter(type, wrapped)
    return write && ((value) => ({ value: write(value) }))
  }
  const fields = type.fields.map((column) => {
    const field = findField(schema, column)
    return field && { name: field.name, write: createWriter(column.type, field.schema) }
  })
  const omitted = (schema.fields ?? []).filter(({ name }) => !fields.some((field) => field?.name === name))
  const required = omitted.find((field) => !field.schema.optional && field.schema.default === undefined)
  return (value) => {
    if (required !== undefined)
      throw new ColumnError(`The schema requires the field ${required.name}, which has no column.`)
    const struct = {}
    let index = 0
    try {
      for (; index < fields.length; index++) {
        const field = fields[index]
        const item = (value as Row)[index] ?? null
        if (field !== undefined) setOwn(struct, field.name, field.write(item))
        else if (item !== null) throw new ColumnError('the schema has no field with this name.')
      }
    } catch (error) {
      throw ColumnError.within(error, { field: type.fields[index]!.name })
    }
    return struct
  }
}

function createScalarWriter(type: SqlType, schema: ConnectSchema): Write | undefined {
  if (schema.type === 'array' || schema.type === 'map' || schema.type === 'struct') return undefined
  if (type.kind === 'DECIMAL' && isUnsigned(schema)) return (value) => toUnsigned(value as SqlDecimal)
  const target = toScalarType(schema)
  if (target.kind === 'DECIMAL' && type.kind === 'DECIMAL') {
    return (value) => new ConnectDecimal(fitDecimal(value as SqlDecimal, target).unscaled, target.scale)
  }
  if (target.kind !== type.kind && !(INTEGER_KINDS.includes(target.kind) && INTEGER_KINDS.includes(type.kind))) {
    return undefined
  }
  if (target.kind === 'DATE') return (value) => dateOf(Number(value) * DAY_MS)
  if (target.kind === 'TIME' || target.kind === 'TIMESTAMP') return (value) => dateOf(value as number)
  return (value) => value as ConnectValue
}

/** The keys of a MAP are strings, also if those of the schema are integers or booleans. */
function createKeyWriter(type: SqlType, schema: ConnectSchema | null | undefined): Write {
  if (type.kind !== 'STRING' || !schema || schema.type === 'string') return createWriter(type, schema)
  if (isUnsigned(schema)) return (key) => toUnsigned(parseNumber(String(key), type))
  const keyType = toScalarType(schema)
  const write = createWriter(keyType, schema)
  if (keyType.kind === 'BOOLEAN')
    return (key) => (key === 'true' || key === 'false' ? key === 'true' : write(parseScalar(String(key), keyType)))
  return (key) => write(parseScalar(String(key), keyType))
}

/** Connect has an unsigned integer of 2^63 or more as a negative int64. */
function toUnsigned(number: DecimalParts): bigint {
  const { unscaled } = fitDecimal(number, { kind: 'DECIMAL', precision: 20, scale: 0 })
  if (BigInt.asUintN(64, unscaled) !== unscaled)
    throw new ColumnError("the number does not fit in the schema's uint64.")
  return BigInt.asIntN(64, unscaled)
}

function describeSchema(schema: ConnectSchema | null | undefined): string {
  return schema ? (logicalTypeOf(schema) ?? schema.type) : 'any'
}
