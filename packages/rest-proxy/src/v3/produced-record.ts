import { HttpError } from '@ottla/http-server'
import { membersOf } from '@ottla/record-io'
import { z } from 'zod'
import { bytesOf, type Encoding, memberText } from '../records/encoding.ts'
import { type NewRecord, requireFit, withPartition, writableTopic, writeRecords } from '../records/writing.ts'
import { count, instant } from '../routing/input.ts'
import { explainError } from '../routing/responses.ts'
import type { Call } from '../routing/route.ts'

const INVALID = 400

const dataShape = z.strictObject({
  type: z.enum(['BINARY', 'JSON', 'STRING', 'AVRO', 'PROTOBUF', 'JSONSCHEMA']).nullish(),
  subject: z.string().nullish(),
  subject_name_strategy: z.enum(['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME']).nullish(),
  schema_id: count.nullish(),
  schema_version: count.nullish(),
  schema: z.string().nullish(),
  message_type: z.string().nullish().describe('The message of a Protobuf schema; the first by default'),
  data: z.unknown().optional(),
})

// Unknown fields are rejected, because a misspelt `value` would write a tombstone.
export const recordShape = z.strictObject({
  partition_id: count.nullish(),
  headers: z.array(z.strictObject({ name: z.string(), value: z.string().nullish().describe('In base64') })).nullish(),
  key: dataShape.nullish(),
  value: dataShape.nullish(),
  timestamp: instant.nullish(),
})

const writtenData = z.object({
  type: z.string().optional(),
  size: z.int(),
  subject: z.string().optional(),
  schema_id: z.int().optional(),
  schema_version: z.int().optional(),
})

export const reportShape = z.object({
  cluster_id: z.string(),
  topic_name: z.string(),
  partition_id: z.int(),
  offset: z.int(),
  timestamp: z.string(),
  key: writtenData.optional(),
  value: writtenData.optional(),
})

export const failureShape = z.object({ error_code: z.int(), message: z.string() })

export type Report = z.output<typeof reportShape>
export type Failure = z.output<typeof failureShape>

type Data = z.output<typeof dataShape>
type Part = 'key' | 'value'

/** A record that is ready to be produced, together with the fields of its delivery report. */
export interface Prepared {
  readonly record: NewRecord & { readonly timestampMs: number }
  readonly key: Report['key']
  readonly value: Report['value']
}

const plainEncodings: Readonly<Record<string, Encoding>> = { BINARY: 'binary', JSON: 'json', STRING: 'text' }
const schemaFormats = { AVRO: 'avro', PROTOBUF: 'protobuf', JSONSCHEMA: 'jsonschema' } as const
/** The latest time that a `Date` holds. */
const TIME_MAX_MS = 8.64e15

/** Validates and encodes a record. `text` is its original JSON, with one character per byte. */
export async function prepare(call: Call, given: z.output<typeof recordShape>, text: string): Promise<Prepared> {
  const { caller, params, services } = call
  const partition = given.partition_id ?? undefined
  if (partition !== undefined) await withPartition(caller, await writableTopic(caller, params.topic_name!), partition)
  const timestampMs = given.timestamp ?? services.clock.now()
  if (timestampMs > TIME_MAX_MS) throw new HttpError(INVALID, `timestamp ${timestampMs} is not a time in milliseconds`)
  const members = membersOf(text)
  const encode = (part: Part, encoding: Encoding) => {
    const parsed = given[part]?.data
    const text = parsed === undefined ? undefined : memberText(membersOf(memberText(members, part)!), 'data')
    return bytesOf({ parsed, text, place: `${part}.data` }, encoding, INVALID)
  }
  const keyEncoding = plainEncodingOf(given.key, 'key') ?? (await writerOf(call, given.key!, 'key'))
  const valueEncoding = plainEncodingOf(given.value, 'value') ?? (await writerOf(call, given.value!, 'value'))
  const [key, value] = [encode('key', keyEncoding), encode('value', valueEncoding)]
  const headers = given.headers?.map(({ name, value }) => ({
    key: name,
    value: bytesOf({ parsed: value, text: undefined, place: `the value of header ${name}` }, 'binary', INVALID),
  }))
  const record = { key, value, headers, partition, timestampMs }
  requireFit(record, services.recordBytesMax, 'the record')
  return { record, key: reportOf(key, keyEncoding), value: reportOf(value, valueEncoding) }
}

/**
 * Produces the records in order, and returns one result per entry. An entry that is already a `Failure` is returned
 * unchanged at its index.
 */
export async function send(call: Call, entries: readonly (Prepared | Failure)[]): Promise<(Report | Failure)[]> {
  const { caller, client, params } = call
  const topic = params.topic_name!
  const records = entries.flatMap((entry) => ('record' in entry ? entry.record : []))
  const written = records.length === 0 ? [] : await writeRecords(caller, topic, records)
  let next = 0
  return entries.map((entry) => {
    if (!('record' in entry)) return entry
    const outcome = written[next++]!
    if ('error' in outcome) return failureOf(outcome.error, call)
    return {
      cluster_id: client.metadata.clusterId!,
      topic_name: topic,
      partition_id: outcome.partition,
      offset: outcome.offset,
      timestamp: new Date(outcome.appendTimeMs ?? entry.record.timestampMs).toISOString(),
      key: entry.key,
      value: entry.value,
    }
  })
}

export function failureOf(error: unknown, { services }: Call): Failure {
  const { errorCode, message } = explainError(error, services)
  return { error_code: errorCode, message }
}

/**
 * Returns the encoding of a key or value that has no schema. Returns `undefined` if it uses a schema, which is assumed
 * when the request gives no `type`.
 */
function plainEncodingOf(data: Data | null | undefined, part: Part): Encoding | undefined {
  if (data === null || data === undefined) return 'binary'
  const { type, data: content = null, ...ofSchema } = data
  const namesSchema = Object.values(ofSchema).some((one) => one !== null)
  const encoding = plainEncodings[type ?? '']
  if (encoding !== undefined && namesSchema) throw new HttpError(INVALID, `${part}: type ${type} takes no schema`)
  return content === null ? 'binary' : encoding
}

function writerOf({ caller, params, services }: Call, data: Data, part: Part): Promise<Encoding> {
  const format = schemaFormats[data.type as keyof typeof schemaFormats] as 'avro' | undefined
  const [text, id, version] = [data.schema ?? undefined, data.schema_id ?? undefined, data.schema_version ?? undefined]
  if ([text, id, version].filter((one) => one !== undefined).length > 1) {
    throw new HttpError(INVALID, `${part}: only one of schema, schema_id and schema_version may be given`)
  }
  if (text !== undefined && format === undefined) throw new HttpError(INVALID, `${part}: a schema needs its type`)
  const [subject, strategy] = [data.subject ?? undefined, data.subject_name_strategy ?? undefined]
  return services.schemas.writerFor(caller, {
    topic: params.topic_name!,
    part,
    format,
    text,
    id,
    version,
    messageType: data.message_type ?? undefined,
    subject,
    strategy,
  })
}

function reportOf(bytes: Uint8Array | null, encoding: Encoding): Report['key'] {
  if (bytes === null) return undefined
  const size = bytes.length
  if (typeof encoding === 'string') return { type: encoding === 'text' ? 'STRING' : encoding.toUpperCase(), size }
  const { format, subject, id, version } = encoding
  return { type: format.toUpperCase(), size, subject, schema_id: id, schema_version: version }
}
