import type { IncomingMessage } from 'node:http'
import type { Clock } from '@ottla/platform'
import { messageOf, ServiceError } from '../service-error.ts'
import type { SqlRequest } from '../statements/session.ts'

export type JsonBody = Readonly<Record<string, unknown>>

const BODY_WITHIN_MS = 30_000
const LINE_FEED = 10

/** Reads a JSON object, whatever the content type says, because ksqlDB's clients send many different types. */
export function readJsonBody(request: IncomingMessage, bytesMax: number, clock: Clock): Promise<JsonBody> {
  return new Promise<string>((resolve, reject) => {
    const chunks: Buffer[] = []
    let size = 0
    const fail = (error: ServiceError) => {
      timer.cancel()
      request.off('data', onData)
      reject(error)
    }
    const timer = clock.setTimer(BODY_WITHIN_MS, () =>
      fail(new ServiceError('requestTimeout', `The request body did not arrive within ${BODY_WITHIN_MS} ms.`)),
    )
    const onData = (chunk: Buffer) => {
      size += chunk.length
      if (size <= bytesMax) chunks.push(chunk)
      else fail(tooLarge('The request body', bytesMax))
    }
    request.on('data', onData)
    request.on('error', (cause) => fail(new ServiceError('badRequest', 'The request body is incomplete.', { cause })))
    request.on('end', () => {
      timer.cancel()
      resolve((chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks)).toString())
    })
  }).then((text) => (text === '' ? {} : parseJsonObject(text)))
}

export function parseJsonObject(text: string): JsonBody {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (cause) {
    throw new ServiceError('badRequest', `The request is not valid JSON: ${messageOf(cause)}`, { cause })
  }
  if (isObject(value)) return value
  throw new ServiceError('badRequest', 'The request must be a JSON object.')
}

/** Yields the lines of a stream of bytes that are not blank, as many at a time as have arrived. */
export async function* readLines(chunks: AsyncIterable<Buffer>, bytesMax: number): AsyncGenerator<string[]> {
  let pending: Buffer[] = []
  let pendingBytes = 0
  const split = (bytes: Buffer) =>
    bytes
      .toString()
      .split('\n')
      .filter((line) => line.trim() !== '')
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(LINE_FEED) + 1
    if (pendingBytes + (end === 0 ? chunk.length : chunk.indexOf(LINE_FEED)) > bytesMax)
      throw tooLarge('A line', bytesMax)
    if (end > 0) {
      const lines = split(Buffer.concat([...pending, chunk.subarray(0, end)]))
      pending = []
      pendingBytes = 0
      if (lines.length > 0) yield lines
    }
    pending.push(chunk.subarray(end))
    pendingBytes += chunk.length - end
  }
  const last = split(Buffer.concat(pending))
  if (last.length > 0) yield last
}

/** Converts the body of `/ksql` and `/query`, or that of `/query-stream`, which has other names for the same fields. */
export function toSqlRequest(body: JsonBody, field: 'ksql' | 'sql'): SqlRequest {
  const { [field]: text, commandSequenceNumber } = body
  if (typeof text !== 'string')
    throw new ServiceError('badRequest', `The request needs a string in the field "${field}".`)
  if (commandSequenceNumber != null && !Number.isSafeInteger(commandSequenceNumber)) {
    throw new ServiceError('badRequest', 'The field "commandSequenceNumber" must be an integer.')
  }
  return {
    text,
    properties: readStrings(body, field === 'ksql' ? 'streamsProperties' : 'properties'),
    variables: readStrings(body, 'sessionVariables'),
    commandSequenceNumber: (commandSequenceNumber ?? undefined) as number | undefined,
  }
}

/** Reads an object whose values are strings, numbers or booleans. An entry whose value is null counts as missing. */
export function readStrings(body: JsonBody, field: string): [string, string][] {
  const object = body[field] ?? {}
  if (!isObject(object)) throw new ServiceError('badRequest', `The field "${field}" must be an object.`)
  return Object.entries(object).flatMap(([name, value]) => {
    if (typeof value !== 'object') return [[name, String(value)]]
    if (value === null) return []
    throw new ServiceError('badRequest', `The values of "${field}" must be strings, numbers or booleans.`)
  })
}

function isObject(value: unknown): value is JsonBody {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function tooLarge(subject: string, bytesMax: number): ServiceError {
  return new ServiceError('tooLarge', `${subject} is larger than ksql.server.request.max.bytes (${bytesMax}).`)
}
