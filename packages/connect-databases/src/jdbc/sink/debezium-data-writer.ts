/** Converts the logical types of Debezium's package `io.debezium.data` to SQL column values. */
import { type ConnectSchema, type ConnectValue, DataError } from '@ottla/connect'
import { isPlainObject } from '@ottla/connect/formats'
import { shown } from '../../sql/sql-time.ts'
import { bytesOf, type ColumnWriter, type WriterTarget } from './writer-target.ts'

type Struct = Readonly<Record<string, ConnectValue>>

/** Returns undefined if the field needs no special treatment for this column. */
export function debeziumDataWriter({ name }: ConnectSchema, target: WriterTarget): ColumnWriter | undefined {
  const { typeName } = target.column
  switch (name) {
    case 'io.debezium.data.Bits':
      return bitsWriter(target)
    case 'io.debezium.data.Json':
      // By default, Debezium represents an hstore as a JSON object.
      return typeName === 'hstore' ? (value) => formatHstore(parseObject(String(value))) : undefined
    case 'io.debezium.data.geometry.Point':
      return typeName === 'point' ? formatPoint : geometryWriter(target)
    case 'io.debezium.data.geometry.Geometry':
    case 'io.debezium.data.geometry.Geography':
      return geometryWriter(target)
    case 'io.debezium.data.SparseVector':
    case 'io.debezium.data.SparseDoubleVector':
      return typeName === 'sparsevec' ? formatSparseVector : undefined
    default:
      return undefined
  }
}

/** Debezium stores a bit string as a little-endian integer, which does not preserve its leading zeros. */
function bitsWriter({ dialect, column }: WriterTarget): ColumnWriter | undefined {
  const toInteger = (value: ConnectValue) => BigInt(`0x0${Buffer.from(bytesOf(value)).reverse().toString('hex')}`)
  if (dialect.name === 'PostgreSQL' && (column.typeName === 'bit' || column.typeName === 'varbit')) {
    const length = column.typeName === 'bit' ? (column.bitCount ?? 1) : 0
    return (value) => toInteger(value).toString(2).padStart(length, '0')
  }
  if (column.typeName === 'bit' || column.kind.startsWith('int') || column.kind === 'decimal') return toInteger
  return column.kind === 'string' ? (value) => toInteger(value).toString(2) : undefined
}

function geometryWriter({ dialect, column }: WriterTarget): ColumnWriter | undefined {
  const isSpatial = column.typeName === 'geometry' || column.typeName === 'geography'
  if (!isSpatial) return column.kind === 'bytes' ? (value) => bytesOf((value as Struct).wkb) : undefined
  return (value) => {
    const { wkb, srid } = value as Struct
    if (dialect.name === 'PostgreSQL') return (srid ? `SRID=${Number(srid)};` : '') + bytesOf(wkb).toString('hex')
    // MySQL's storage format is the SRID followed by the WKB. Unlike ST_GeomFromWKB, it never swaps the axes.
    const prefix = Buffer.alloc(4)
    prefix.writeUInt32LE(Number(srid ?? 0) >>> 0)
    return Buffer.concat([prefix, bytesOf(wkb)])
  }
}

function formatPoint(value: ConnectValue): string {
  const { x, y } = value as Struct
  return `(${Number(x)},${Number(y)})`
}

function formatSparseVector(value: ConnectValue): string {
  const { dimensions, vector } = value as Struct
  return `{${entriesOf(vector).map(([index, item]) => `${Number(index)}:${Number(item)}`)}}/${Number(dimensions)}`
}

export function formatHstore(map: ConnectValue): string {
  const quote = (text: ConnectValue) => `"${String(text).replace(/["\\]/g, '\\$&')}"`
  const pairs = entriesOf(map).map(([key, item]) => {
    if (Array.isArray(item) || isPlainObject(item)) throw new DataError('an hstore cannot hold nested values')
    return `${quote(key)}=>${item === null || item === undefined ? 'NULL' : quote(item)}`
  })
  return pairs.join(',')
}

function entriesOf(map: ConnectValue): (readonly [ConnectValue, ConnectValue])[] {
  if (map instanceof Map) return [...map]
  if (isPlainObject(map)) return Object.entries(map)
  throw new DataError(`${shown(map)} is not a map`)
}

function parseObject(text: string): ConnectValue {
  try {
    return JSON.parse(text) as ConnectValue
  } catch {
    throw new DataError(`${shown(text)} is not valid JSON`)
  }
}
