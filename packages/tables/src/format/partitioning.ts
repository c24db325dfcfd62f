import { DataError, int64 } from '@ottla/connect'
import { DAY_MS, fromEpochDay } from '@ottla/java-compat/dates'
import { bufferOf } from '@ottla/platform'
import { encodeBound, type Primitive, parsePrimitive, type Row, type Scalar } from './cells.ts'
import { listColumns } from './columns.ts'
import { currentSchemaOf, type PartitionSpec, type StructType, type TableMetadata } from './metadata.ts'
import type { PartitionTerm } from './partition-terms.ts'
import { PermanentError } from './permanent-error.ts'

const FIRST_FIELD_ID = 1000
const HOUR_MICROS = 3_600_000_000

export function createSpec(schema: StructType, terms: readonly PartitionTerm[]): PartitionSpec {
  const columns = listColumns(schema)
  const taken = new Set(schema.fields.map(({ name }) => name))
  const fields = terms.map(({ column, transform }, index) => {
    const source = columns.find(({ name }) => name === column)
    if (source === undefined)
      throw new DataError(
        `the record has no primitive field ${column} to partition the table by; it has ${columns.map(({ name }) => name).join(', ')}`,
      )
    let name = column
    if (transform !== 'identity') {
      name = `${column.replaceAll('.', '_')}_${transform.replace(/(ate)?\[.*/, '')}`
      while (taken.has(name)) name += '_'
      taken.add(name)
    }
    return { 'source-id': source.id, 'field-id': FIRST_FIELD_ID + index, name, transform }
  })
  return { 'spec-id': 0, fields }
}

/** Returns a function that computes the partition values of a row. */
export function compilePartitioner(schema: StructType, spec: PartitionSpec): (row: Row) => Row {
  const columns = listColumns(schema)
  const parts = spec.fields.map((field) => {
    const column = columns.find(({ id }) => id === field['source-id'])
    if (column === undefined || field.transform === 'void') return () => null
    const apply = compileTransform(field.transform, parsePrimitive(column.type))
    if (apply === undefined)
      throw new PermanentError(`cannot partition by ${field.transform} of the ${column.type} column ${column.name}`)
    return (row: Row) => {
      const value = column.read(row)
      return value === null ? null : apply(value as Scalar)
    }
  })
  return (row) => parts.map((part) => part(row))
}

/** Returns the types of a spec's partition values. The source column of an old spec may have been dropped. */
export function listPartitionTypes(metadata: TableMetadata, spec: PartitionSpec): Primitive[] {
  return spec.fields.map(({ transform, 'source-id': sourceId }) => {
    if (!/^(identity|truncate|void)/.test(transform)) return parsePrimitive(transform === 'day' ? 'date' : 'int')
    for (const schema of [currentSchemaOf(metadata), ...metadata.schemas.toReversed()]) {
      const column = listColumns(schema).find(({ id }) => id === sourceId)
      if (column !== undefined) return parsePrimitive(column.type)
    }
    throw new PermanentError(`no schema of the table at ${metadata.location} has the partition column ${sourceId}`)
  })
}

type Transform = (value: Scalar) => Scalar

function compileTransform(transform: string, type: Primitive): Transform | undefined {
  const size = Number(/\d+/.exec(transform)?.[0])
  if (transform === 'identity') return (value) => value
  if (transform.startsWith('truncate')) return compileTruncate(type, size)
  if (!transform.startsWith('bucket')) return compileTimeTransform(transform, type)
  if (['boolean', 'float', 'double'].includes(type.name)) return undefined
  // An int is hashed as a long, so that widening its column does not change the buckets.
  const hashed = type.name === 'int' || type.name === 'date' ? parsePrimitive('long') : type
  return (value) => (murmur3(bufferOf(encodeBound(hashed, value))) & 0x7fffffff) % size
}

function compileTruncate({ name, sizeBytes, precision }: Primitive, width: number): Transform | undefined {
  if (name === 'string') return (value) => [...(value as string).slice(0, 2 * width)].slice(0, width).join('')
  if (name === 'binary') return (value) => (value as Uint8Array).subarray(0, width)
  if (!['int', 'long', 'decimal'].includes(name)) return undefined
  const least = name === 'decimal' ? 1n - 10n ** BigInt(precision) : -(1n << BigInt(8 * sizeBytes - 1))
  return (value) => {
    const truncated = BigInt(floorDivide(value, width)) * BigInt(width)
    if (truncated < least) throw new DataError(`a truncated partition value is below the range of its ${name} column`)
    return int64(truncated)
  }
}

function compileTimeTransform(transform: string, { name }: Primitive): Transform | undefined {
  if (name !== 'date' && !name.startsWith('timestamp')) return undefined
  const dayOf = name === 'date' ? Number : (value: Scalar) => Number(floorDivide(value, DAY_MS * 1000))
  switch (transform) {
    case 'hour':
      // As in Java, the hours of an infinite timestamp wrap around.
      return name === 'date' ? undefined : (value) => Number(floorDivide(value, HOUR_MICROS)) | 0
    case 'day':
      return dayOf
    case 'month':
      return (value) => {
        const { year, month } = fromEpochDay(dayOf(value))
        return (year - 1970) * 12 + month - 1
      }
    case 'year':
      return (value) => fromEpochDay(dayOf(value)).year - 1970
    default:
      return undefined
  }
}

function floorDivide(value: Scalar, divisor: number): number | bigint {
  if (typeof value !== 'bigint') return Math.floor((value as number) / divisor)
  return value / BigInt(divisor) - (value % BigInt(divisor) < 0n ? 1n : 0n)
}

const rotate = (word: number, bits: number) => (word << bits) | (word >>> (32 - bits))
const scramble = (word: number) => Math.imul(rotate(Math.imul(word, 0xcc9e2d51), 15), 0x1b873593)

/** MurmurHash3 in its x86 variant of 32 bits, with seed 0. */
function murmur3(bytes: Buffer): number {
  const tail = bytes.length & ~3
  let hash = 0
  for (let at = 0; at < tail; at += 4)
    hash = (Math.imul(rotate(hash ^ scramble(bytes.readInt32LE(at)), 13), 5) + 0xe6546b64) | 0
  if (tail < bytes.length) hash ^= scramble(bytes.readUIntLE(tail, bytes.length - tail))
  hash ^= bytes.length
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return hash ^ (hash >>> 16)
}
