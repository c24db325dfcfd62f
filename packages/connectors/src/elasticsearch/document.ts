import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  Decimal,
  millisecondsOf,
  type SinkRecord,
  TypedNumber,
  uniqueTopicOf,
} from '@ottla/connect'
import { bytesOf, described, isPlainObject } from '@ottla/connect/formats'
import type { ElasticsearchSettings } from './settings.ts'

const ID_BYTES_MAX = 512

/**
 * Derives an index name from a topic. Index names must be lower case and must not begin with a dash or an underscore.
 */
export function indexOf(topic: string): string {
  return topic.toLowerCase().replace(/^[-_]/, '')
}

/** A record's part of a bulk request. */
export interface Action {
  readonly record: SinkRecord
  readonly operation: 'index' | 'create' | 'update' | 'delete'
  /** The index and the ID, as members of a JSON object. */
  readonly target: string
  /** Further members, each with a comma before it. */
  readonly options: string
  /** The second line, if there is one. */
  readonly source: string
}

export function formatAction({ operation, target, options, source }: Action): string {
  return `{"${operation}":{${target}${options}}}\n${source}`
}

export function formatVersion(version: string | number, type = 'external'): string {
  return `,"version_type":"${type}","version":${version}`
}

/** A data stream only appends, so its documents never have the key as ID. */
export function ignoresKey({ topic }: SinkRecord, settings: ElasticsearchSettings, isStream = false): boolean {
  return isStream || settings['key.ignore'] || settings['topic.key.ignore'].includes(topic)
}

/** Returns undefined for an ignored tombstone. */
export function planAction(record: SinkRecord, settings: ElasticsearchSettings, isStream = false): Action | undefined {
  const { value, originalPartition, originalOffset } = record
  const onNull = settings['behavior.on.null.values']
  if (value === null && (onNull === 'IGNORE' || (onNull === 'DELETE' && record.key === null))) return undefined
  if (value === null && onNull === 'FAIL') throw new DataError('the value is null; set behavior.on.null.values')
  if (value === null && isStream)
    throw new DataError('a data stream has no deletes; set behavior.on.null.values=ignore')
  const isAppended = ignoresKey(record, settings, isStream)
  const id = isAppended ? `${uniqueTopicOf(record)}+${originalPartition}+${originalOffset}` : idOf(record.key)
  const target = `"_index":${JSON.stringify(indexOf(record.topic))},"_id":${JSON.stringify(id)}`
  const isUpsert = settings['write.method'] === 'UPSERT'
  // An external document version prevents a redelivered record from replacing a newer document. Upserts cannot have an
  // external version; the server increments their version itself.
  const options = isAppended || isUpsert ? '' : formatVersion(versionOf(record, settings))
  if (value === null) return { record, operation: 'delete', target, options, source: '' }
  if (!isPlainObject(value))
    throw new DataError(
      `the value is ${described(value)}; a document needs a struct or a map, as JsonConverter returns`,
    )
  const json = jsonOf(value, record.valueSchema)
  if (isStream || !isUpsert)
    return { record, operation: isStream ? 'create' : 'index', target, options, source: `${json}\n` }
  const source = `{"doc":${json},"doc_as_upsert":true}\n`
  return { record, operation: 'update', target, options: ',"retry_on_conflict":5', source }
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
function jsonOf(value: ConnectValue, schema: ConnectSchema | null | undefined): string {
  if (typeof value === 'bigint' || value instanceof Decimal) return String(value)
  if (value instanceof Date) return String(millisecondsOf(value))
  if (typeof value === 'number' || value instanceof TypedNumber) {
    const number = Number(value)
    if (!Number.isFinite(number)) throw new DataError(`a document cannot hold the number ${number}`)
    const isFloat = (value instanceof TypedNumber ? value : schema)?.type.startsWith('float')
    // Write 1.0 rather than 1, because the server infers a field's type from its first value.
    return isFloat && Number.isInteger(number) ? number.toFixed(1) : String(number)
  }
  const inner = schema?.valueSchema
  if (Array.isArray(value)) return `[${value.map((item) => jsonOf(item, inner))}]`
  if (value instanceof Map)
    return `[${[...value].map(([key, item]) => `{"key":${jsonOf(key, schema?.keySchema)},"value":${jsonOf(item, inner)}}`)}]`
  if (isPlainObject(value)) {
    const fields = schema?.fields ?? Object.keys(value).map((name) => ({ name, schema: inner }))
    const present = fields.filter(({ name }) => Object.hasOwn(value, name))
    return `{${present.map((field) => `${JSON.stringify(field.name)}:${jsonOf(value[field.name], field.schema)}`)}}`
  }
  return JSON.stringify(bytesOf(value)?.toString('base64') ?? value ?? null)
}
