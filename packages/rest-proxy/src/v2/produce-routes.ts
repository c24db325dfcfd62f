import type { IncomingMessage } from 'node:http'
import { HttpError } from '@ottla/http-server'
import { HttpResponse } from '@ottla/http-server/api'
import { z } from 'zod'
import { errorCodes, rejection } from '../errors.ts'
import { bytesOf, type Encoding } from '../records/encoding.ts'
import {
  type NewRecord,
  requireFit,
  type Written,
  withPartition,
  writableTopic,
  writeRecords,
} from '../records/writing.ts'
import { count, instant, mediaTypeOf } from '../routing/input.ts'
import { explainError } from '../routing/responses.ts'
import { type Call, route } from '../routing/route.ts'
import { readCompactRecords } from './compact-records.ts'
import { type Format, formatOf, formatTypes, V2_TYPE } from './formats.ts'
import { findRecordSpans, type RecordSpans } from './record-spans.ts'

const INVALID = 422
/**
 * The maximum number of records per request. An empty record is three bytes in the request but a hundred in the
 * response.
 */
const RECORDS_MAX = 100_000

// Unknown fields are rejected, because a misspelt `value` would write a tombstone.
const recordShape = z.strictObject({
  key: z.unknown().optional(),
  value: z.unknown().optional(),
  partition: count.nullish(),
  timestamp: instant.nullish(),
  headers: z.array(z.strictObject({ key: z.string(), value: z.string().nullish().describe('In base64') })).nullish(),
})

const messageType = z.string().nullish().describe('The message of a Protobuf schema; the first by default')

const body = z.strictObject({
  records: z.array(recordShape).min(1).max(RECORDS_MAX),
  key_schema: z.string().nullish(),
  key_schema_id: count.nullish(),
  key_message_type: messageType,
  value_schema: z.string().nullish(),
  value_schema_id: count.nullish(),
  value_message_type: messageType,
})

const placeShape = z.object({
  partition: z.int().nullable(),
  offset: z.int().nullable(),
  error_code: z.int().nullable(),
  error: z.string().nullable(),
})

const result = z.object({
  offsets: z.array(placeShape),
  key_schema_id: z.int().nullable(),
  value_schema_id: z.int().nullable(),
})

type ProduceCall = Call<z.output<typeof body>>
type Encodings = Readonly<Record<'key' | 'value', Encoding>>

const shared = { method: 'POST', body, bodyTypes: formatTypes, result, readUsualBody, handle: produce } as const

export const produceRoutes = [
  route({ ...shared, path: '/topics/{topic_name}', summary: 'Produce to a topic' }),
  route({ ...shared, path: '/topics/{topic_name}/partitions/{partition_id}', summary: 'Produce to a partition' }),
]

/**
 * Handles a v2 produce request. All records are validated before the first is sent, so a rejected request writes
 * nothing.
 */
async function produce(call: ProduceCall): Promise<HttpResponse> {
  const { caller, params, services } = call
  const format = formatOfBody(call)
  const topic = await writableTopic(caller, params.topic_name!)
  const encodings = { key: await encodingOf(call, format, 'key'), value: await encodingOf(call, format, 'value') }
  const records = recordsOf(call, format, encodings)
  await withPartition(
    caller,
    topic,
    records.reduce((highest, { partition = 0 }) => Math.max(highest, partition), 0),
  )
  const offsets = placesOf(await writeRecords(caller, topic.name, records), (error) => explainError(error, services))
  const idOf = (encoding: Encoding) => (typeof encoding === 'string' ? null : encoding.id)
  const schemaIds = `"key_schema_id":${idOf(encodings.key)},"value_schema_id":${idOf(encodings.value)}`
  const has = (code: number) => offsets.some(({ error_code }) => error_code === code)
  return new HttpResponse(
    has(errorCodes.authorization) ? 403 : has(errorCodes.authentication) ? 401 : 200,
    `{"offsets":[${offsets.map(formatPlace).join()}],${schemaIds}}`,
  )
}

function readUsualBody(bytes: Buffer, { headers }: IncomingMessage): ProduceCall['body'] | undefined {
  return formatOf(mediaTypeOf(headers['content-type'])) === 'json' ? readCompactRecords(bytes) : undefined
}

function formatOfBody({ request }: ProduceCall): Format {
  const type = mediaTypeOf(request.headers['content-type'])
  const format = type === V2_TYPE || type === 'application/vnd.kafka+json' ? 'binary' : formatOf(type)
  if (format !== undefined) return format
  throw new HttpError(415, `Content-Type has to name the format of the records: ${formatTypes.join(', ')}`)
}

async function encodingOf(call: ProduceCall, format: Format, part: 'key' | 'value'): Promise<Encoding> {
  const { body, caller, params, services } = call
  const messageType = body[`${part}_message_type`] ?? undefined
  if (messageType !== undefined && format !== 'protobuf') {
    throw rejection('payload', `${part}_message_type applies to the protobuf format, not to ${format}`)
  }
  if (format === 'binary' || format === 'json' || format === 'text') return format
  const [text, id] = [body[`${part}_schema`] ?? undefined, body[`${part}_schema_id`] ?? undefined]
  if (text !== undefined || id !== undefined) {
    return services.schemas.writerFor(caller, { topic: params.topic_name!, part, format, text, id, messageType })
  }
  if (body.records.every((record) => (record[part] ?? null) === null)) return 'binary'
  throw rejection(
    `${part}SchemaMissing`,
    `the records have ${part}s, but there is no ${part}_schema or ${part}_schema_id`,
  )
}

function recordsOf({ body, bytes, params, services }: ProduceCall, format: Format, encodings: Encodings): NewRecord[] {
  const needsTexts = format !== 'binary' && format !== 'text'
  let spans: RecordSpans[] | undefined
  const fixed = params.partition_id === undefined ? undefined : partitionNumberOf(params.partition_id)
  const { buffer, byteOffset } = bytes
  const encode = (parsed: unknown, index: number, part: 'key' | 'value') => {
    if (parsed === undefined || parsed === null) return null
    if (parsed instanceof Uint8Array) return parsed
    if (needsTexts) spans ??= findRecordSpans(bytes)
    const span = spans?.[index]?.[part]
    if (format === 'json' && span?.isCompact)
      return new Uint8Array(buffer, byteOffset + span.start, span.end - span.start)
    const text = span && bytes.toString('latin1', span.start, span.end)
    return bytesOf({ parsed, text, place: `records[${index}].${part}` }, encodings[part], INVALID)
  }
  return body.records.map((given, index) => {
    const place = `records[${index}]`
    const record = {
      key: encode(given.key, index, 'key'),
      value: encode(given.value, index, 'value'),
      partition: fixed ?? given.partition ?? undefined,
      timestampMs: given.timestamp ?? undefined,
      headers: given.headers?.map(({ key, value }) => ({
        key,
        value: bytesOf({ parsed: value, text: undefined, place: `${place}.headers: ${key}` }, 'binary', INVALID),
      })),
    }
    requireFit(record, services.recordBytesMax, place)
    return record
  })
}

function partitionNumberOf(text: string): number {
  if (/^\d{1,10}$/.test(text)) return Number(text)
  throw rejection('partitionNotFound', `${text} is not the number of a partition`)
}

function placesOf(written: readonly Written[], explain: (error: unknown) => HttpError): z.output<typeof placeShape>[] {
  const rejections = new Map<unknown, HttpError>()
  return written.map((one) => {
    if (!('error' in one)) return { partition: one.partition, offset: one.offset, error_code: null, error: null }
    const rejected = rejections.get(one.error) ?? explain(one.error)
    rejections.set(one.error, rejected)
    return { partition: null, offset: null, error_code: recordErrorCodeOf(rejected), error: rejected.message }
  })
}

/** Returns the same string as `JSON.stringify`, which takes several times as long for a written record. */
function formatPlace(place: z.output<typeof placeShape>): string {
  if (place.error !== null) return JSON.stringify(place)
  return `{"partition":${place.partition},"offset":${place.offset},"error_code":null,"error":null}`
}

/** Maps an error to one of the four per-record codes by which callers decide whether to retry. */
function recordErrorCodeOf({ statusCode, errorCode }: HttpError): number {
  if (statusCode === 401 || statusCode === 403) return errorCode
  const isRetriable = errorCode === errorCodes.retriableKafka || statusCode === 503 || statusCode === 404
  return isRetriable ? errorCodes.retriableKafka : errorCodes.kafka
}
