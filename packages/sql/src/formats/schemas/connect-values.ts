/** Converts rows to and from the values of Connect's converters. Fields are matched once for each schema. */

import {
  Decimal as ConnectDecimal,
  type ConnectSchema,
  type ConnectValue,
  dateOf,
  detailsOf,
  getOwn,
  logicalTypeOf,
  millisecondsOf,
  type OnLoss,
  planConversion,
  scalarTypes,
  setOwn,
} from '@ottla/connect-data'
import { DAY_MS } from '@ottla/java-compat/dates'
import { bigintFromBytes, type DecimalParts } from '@ottla/java-compat/decimal'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import type { SqlDecimal } from '../../types/decimal.ts'
import { listEntries } from '../../types/maps.ts'
import { hasSubMilliseconds } from '../../types/sql-text.ts'
import { formatType, type SqlType } from '../../types/sql-type.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { isTimeType } from '../../types/widening.ts'
import { ColumnError, mismatchError } from '../column-error.ts'
import { isVariableDecimal, isZonedTime, parseZonedTime } from '../debezium/semantic-types.ts'
import { isUnwrapped } from '../formats.ts'
import { pathIn, reportOther } from '../json/convert-json.ts'
import { ADD_COLUMN, type Report, reporterOf } from '../losses.ts'
import type { RecordPart } from '../record-part.ts'
import { checkTime, fitDecimal, parseNumber, parseScalar } from '../scalar-text.ts'
import { findWrappedSchema, isUnsigned, toScalarType, typeOfPart } from './connect-types.ts'
import { defaultOf, findField, traceField, type Versions } from './field-matching.ts'
import { findTimeConversion } from './time-units.ts'

type Read = (value: ConnectValue) => Value
type Write = (value: Value) => ConnectValue
type Struct = Readonly<Record<string, ConnectValue>>

/** The column or field that is being read, and the listener for its losses. */
interface Place {
  readonly path: string
  readonly copiesAll?: boolean | undefined
  readonly onLoss?: OnLoss | undefined
  readonly unused?: readonly number[] | undefined
}

const toInteger = planConversion(scalarTypes.int64, scalarTypes.int32)
const toDouble = planConversion(scalarTypes.int64, scalarTypes.float64)
/** Connect has an unsigned integer of 2^63 or more as a negative int64, so both of these wrap around. */
const toUint64 = planConversion(scalarTypes.number, scalarTypes.uint64)
const toInt64 = planConversion(scalarTypes.uint64, scalarTypes.int64)

const INTEGER_KINDS: readonly SqlType['kind'][] = ['INTEGER', 'DATE', 'TIME', 'BIGINT', 'TIMESTAMP']

/** Creates the conversion from a value of this schema to a row. A column without a field has its default in `versions`, or is null. */
export function createRowReader(
  part: RecordPart,
  schema: ConnectSchema | null,
  versions: Versions = [],
): (value: ConnectValue) => Value[] | null {
  checkKeyFields(part, schema, versions)
  checkRemovedFields(part, schema, versions)
  const read = createReader(
    typeOfPart(part),
    schema,
    isUnwrapped(part)
      ? {
          path: part.columns[0]!.name,
          copiesAll: part.copiesAll,
          onLoss: part.unused?.length ? undefined : part.onLoss,
        }
      : { ...part, path: '' },
    versions,
  )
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
  if (!part.isPrimaryKey || type.kind !== 'STRUCT') return
  const read = new Set(type.fields.map((column) => traceField([schema, ...versions], column)[0]))
  const names = schema?.fields?.filter((field) => !read.has(field)).map(({ name }) => name) ?? []
  for (const name of names)
    reporterOf(
      part.onLoss,
      name,
      'Declare the table with its whole key',
    )?.('FIELD_DROPPED', 'a part of the key has no column, so rows that differ only in it replace each other')
}

/** Reports the needed columns whose field a version once had, and which this schema and the newest both lack. */
function checkRemovedFields(part: RecordPart, schema: ConnectSchema | null, versions: Versions): void {
  if (!part.format.isExact || part.copiesAll || isUnwrapped(part)) return
  for (const column of (part.needed ?? []).map((index) => part.columns[index]!)) {
    const [own, newest, ...earlier] = traceField([schema, ...versions], column)
    if (own !== undefined || newest !== undefined || earlier.every((field) => field === undefined)) continue
    const report = reporterOf(part.onLoss, column.name, 'Rebuild the query without this column')
    report?.('VALUE_REPLACED', 'the field was removed from the schema, and is read as its default or as null')
  }
}

/** Creates the conversion from a row to a value of this schema. A field without a column gets its default, or null. */
export function createRowWriter(part: RecordPart, schema: ConnectSchema | null): (row: Row) => ConnectValue {
  const write = createWriter(typeOfPart(part), schema)
  return isUnwrapped(part) ? (row) => write(row[0] as Value) : write
}

function createReader(
  type: SqlType,
  schema: ConnectSchema | null | undefined,
  place: Place,
  versions: Versions = [],
): Read {
  const read = schema
    ? (createContainerReader(type, schema, place, versions) ??
      createScalarReader(type, schema, reporterOf(place.onLoss, place.path)))
    : undefined
  return (value) => {
    if (value === null || value === undefined) return null
    if (read === undefined) throw mismatchError(`a value of the schema's type ${describeSchema(schema)}`, type)
    return read(value)
  }
}

function createContainerReader(
  type: SqlType,
  schema: ConnectSchema,
  place: Place,
  versions: Versions,
): Read | undefined {
  const itemVersions = versions.map((version) => version?.valueSchema)
  if (type.kind === 'ARRAY' && schema.type === 'array') {
    const read = createReader(type.element, schema.valueSchema, place, itemVersions)
    return (value) => (value as readonly ConnectValue[]).map(read)
  }
  if (type.kind === 'MAP' && schema.type === 'map') {
    const readKey = createReader(type.key, schema.keySchema, place)
    const read = createReader(type.value, schema.valueSchema, place, itemVersions)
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
    const read = wrapped && createReader(type, wrapped, place)
    return read && ((value) => read((value as Struct).value))
  }
  const unread = new Set(place.copiesAll ? schema.fields : [])
  const readers = type.fields.map((column, index): Read => {
    const [field, ...others] = traceField([schema, ...versions], column)
    if (field !== undefined) unread.delete(field)
    const known = field ?? others.find((other) => other !== undefined && defaultOf(other) !== undefined)
    if (known === undefined) return () => null
    const read = createReader(
      column.type,
      known.schema,
      {
        path: pathIn(place.path, column.name),
        copiesAll: place.copiesAll,
        onLoss: place.unused?.includes(index) ? undefined : place.onLoss,
      },
      others.map((other) => other?.schema),
    )
    return field === undefined ? () => read(defaultOf(known)) : (value) => read(getOwn(value as Struct, field.name))
  })
  const readStruct: Read = (value) =>
    readers.map((read, index) => {
      try {
        return read(value)
      } catch (error) {
        throw ColumnError.within(error, { field: type.fields[index]!.name })
      }
    })
  if (unread.size === 0) return readStruct
  return (value) => {
    for (const { name } of unread)
      if ((getOwn(value as Struct, name) ?? null) !== null) reportOther(place, place.path, name, ADD_COLUMN)
    return readStruct(value)
  }
}

/** As in ksqlDB, integers widen, times and integers convert to each other, and a STRING takes numbers and booleans. */
function createScalarReader(type: SqlType, schema: ConnectSchema, report: Report | undefined): Read | undefined {
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') {
    return type.kind === 'DECIMAL' ? (value) => fitDecimal(value as ConnectDecimal, type) : undefined
  }
  if (isVariableDecimal(schema.name) && type.kind === 'DECIMAL')
    return (struct) => {
      const { value, scale } = struct as Struct
      return fitDecimal({ unscaled: bigintFromBytes(value as Uint8Array), scale: scale as number }, type)
    }
  // In Flink's dialect, a column says how many digits it wants.
  const wantsAll = !('digits' in type) || type.digits! > 3
  const onCut = () => void (wantsAll && report?.('PRECISION_LOST', 'a time was cut to milliseconds'))
  if (isZonedTime(schema.name) && isTimeType(type))
    return (value) => {
      if (hasSubMilliseconds(value as string)) onCut()
      return parseZonedTime(value as string, type)
    }
  if (schema.type.startsWith('int')) {
    let read = (value: ConnectValue) => value as number | bigint
    if (logical === 'date') read = (value) => Number(millisecondsOf(value as Date)) / DAY_MS
    else if (logical !== undefined)
      read = (value) => {
        if (detailsOf(value as Date)?.micros !== undefined) onCut()
        return checkTime(millisecondsOf(value as Date), { kind: 'TIMESTAMP' })
      }
    if (isUnsigned(schema) && (type.kind === 'DECIMAL' || type.kind === 'STRING'))
      read = (value) => toUint64.convert(value as number | bigint)
    else if (isUnsigned(schema))
      read = (value) => {
        if ((value as number) < 0)
          report?.('VALUE_OUT_OF_RANGE', 'a uint64 of 2^63 or more was read as a negative number')
        return value as number | bigint
      }
    if (type.kind === 'STRING') return (value) => String(read(value))
    if (type.kind === 'DECIMAL' && isUnsigned(schema))
      return (value) => fitDecimal({ unscaled: BigInt(read(value)), scale: 0 }, type)
    const toMs = findTimeConversion(type, schema)
    if (toMs !== undefined) return (value) => checkTime(toMs.convert(read(value), onCut), type)
    if (type.kind === 'TIME' || type.kind === 'TIMESTAMP') return (value) => checkTime(read(value), type)
    // A compatible schema may widen an `int` to a `long`, and either to a `double`.
    if (logical === undefined && type.kind === 'DOUBLE') {
      const onRounded = () => report?.('PRECISION_LOST', 'an integer was rounded to a DOUBLE')
      return (value) => toDouble.convert(read(value), onRounded)
    }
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
  const integer = toInteger.exact(value as number | bigint)
  if (integer !== undefined) return integer as number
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

function toUnsigned({ unscaled, scale }: DecimalParts): number | bigint {
  const unsigned = toUint64.exact(new ConnectDecimal(unscaled, scale))
  if (unsigned === undefined) throw new ColumnError("the number does not fit in the schema's uint64.")
  return toInt64.convert(unsigned)
}

function describeSchema(schema: ConnectSchema | null | undefined): string {
  return schema ? (logicalTypeOf(schema) ?? schema.type) : 'any'
}
