import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  Decimal,
  millisecondsOf,
  type SinkRecord,
} from '@ottla/connect'
import { bytesOf, described, isPlainObject, logicalTypeOf } from '@ottla/connect/formats'
import type { ElasticsearchSettings } from './settings.ts'

const ID_BYTES_MAX = 512

/**
 * Derives an index name from a topic. Index names must be lower case and must not begin with a dash or an underscore.
 */
export function indexOf(topic: string): string {
  return topic.toLowerCase().replace(/^[-_]/, '')
}

/** Returns a record's lines for a bulk request, or undefined for an ignored tombstone. */
export function bulkLines(record: SinkRecord, settings: ElasticsearchSettings): string | undefined {
  const { value, originalTopic, originalPartition, originalOffset } = record
  const onNull = settings['behavior.on.null.values']
  if (value === null && (onNull === 'IGNORE' || (onNull === 'DELETE' && record.key === null))) return undefined
  if (value === null && onNull === 'FAIL') throw new DataError('the value is null; set behavior.on.null.values')
  const ignoresKey = settings['key.ignore'] || settings['topic.key.ignore'].includes(record.topic)
  const id = ignoresKey ? `${originalTopic}+${originalPartition}+${originalOffset}` : idOf(record.key)
  const target = `"_index":${JSON.stringify(indexOf(record.topic))},"_id":${JSON.stringify(id)}`
  const isUpsert = settings['write.method'] === 'UPSERT'
  // An external document version prevents a redelivered record from replacing a newer document. Upserts cannot have an
  // external version; the server increments their version itself.
  const version = ignoresKey || isUpsert ? '' : `,"version_type":"external","version":${versionOf(record, settings)}`
  if (value === null) return `{"delete":{${target}${version}}}\n`
  if (!isPlainObject(value))
    throw new DataError(
      `the value is ${described(value)}; a document needs a struct or a map, as JsonConverter returns`,
    )
  return isUpsert
    ? `{"update":{${target},"retry_on_conflict":5}}\n{"doc":${jsonOf(value)},"doc_as_upsert":true}\n`
    : `{"index":{${target}${version}}}\n${jsonOf(value)}\n`
}

function idOf(key: ConnectValue): string {
  if (!['string', 'number', 'bigint'].includes(typeof key) && !(key instanceof Number))
    throw new DataError(`the key is ${described(key)}; an id needs a string or a number, or key.ignore=true`)
  const id = String(key)
  if (id === '' || Buffer.byteLength(id) > ID_BYTES_MAX) throw new DataError(`an id needs 1 to ${ID_BYTES_MAX} bytes`)
  return id
}

function versionOf({ headers, originalOffset }: SinkRecord, settings: ElasticsearchSettings): string {
  const name = settings['external.version.header']
  const version = String(name === '' ? originalOffset : headers.findLast(({ key }) => key === name)?.value)
  if (/^\d{1,19}$/.test(version) && BigInt(version) < 9_200_000_000_000_000_000n) return String(BigInt(version))
  throw new DataError(`the header ${name} does not hold a valid version`)
}

/**
 * Serializes a document. Unlike in JsonConverter, a date is in milliseconds, as the server expects, and a decimal is a
 * number.
 */
function jsonOf(value: ConnectValue): string {
  if (typeof value === 'bigint' || value instanceof Decimal) return String(value)
  if (value instanceof Date) return String(millisecondsOf(value))
  // Write 1.0 rather than 1, because the server infers a field's type from its first value.
  if (
    value instanceof Number &&
    Number.isSafeInteger(Number(value)) &&
    'type' in value &&
    value.type.startsWith('float')
  )
    return Number(value).toFixed(1)
  if (Array.isArray(value)) return `[${value.map(jsonOf)}]`
  if (value instanceof Map)
    return `[${[...value].map(([key, item]) => `{"key":${jsonOf(key)},"value":${jsonOf(item)}}`)}]`
  if (isPlainObject(value))
    return `{${Object.entries(value).map(([name, item]) => `${JSON.stringify(name)}:${jsonOf(item)}`)}}`
  return JSON.stringify(bytesOf(value)?.toString('base64') ?? value ?? null)
}

const fieldTypes = {
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  bytes: 'binary',
}

/** Returns the index mapping for a schema, or undefined if the server must infer it. */
export function mappingOf(schema: ConnectSchema | null | undefined): object | undefined {
  if (!schema || schema.type === 'map') return undefined
  const logical = logicalTypeOf(schema)
  if (logical !== undefined) return { type: logical === 'decimal' ? 'double' : 'date' }
  if (schema.type === 'array') return mappingOf(schema.valueSchema)
  if (schema.type === 'string') return { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } }
  if (schema.type !== 'struct') return { type: fieldTypes[schema.type] }
  return { properties: Object.fromEntries(schema.fields!.map((field) => [field.name, mappingOf(field.schema)])) }
}
