import type { IncomingMessage } from 'node:http'
import { type Clock, messageOf } from '@ottla/platform'
import { ServiceError } from '../service-error.ts'
import type { SqlRequest } from '../statements/session.ts'

export type JsonBody = Readonly<Record<string, unknown>>

const BODY_WITHIN_MS = 30_000
const LINE_FEED = 10

export type BodyOutcome = string | ServiceError

/** The bodies that were read before their requests reached the router. */
const earlyBodies = new WeakMap<IncomingMessage, BodyOutcome>()

/** Reads a JSON object, whatever the content type says, because ksqlDB's clients send many different types. */
export async function readJsonBody(request: IncomingMessage, bytesMax: number, clock: Clock): Promise<JsonBody> {
  const body =
    earlyBodies.get(request) ??
    (await new Promise<BodyOutcome>((resolve) => readBody(request, bytesMax, clock, resolve)))
  if (typeof body !== 'string') throw body
  return body === '' ? {} : parseJsonObject(body)
}

/** Stores the outcome of `readBody`, so that `readJsonBody` returns it instead of reading the request again. */
export function keepBody(request: IncomingMessage, body: BodyOutcome): void {
  earlyBodies.set(request, body)
}

/** Calls `done` once, with the body of the request or with the reason why it cannot be read. */
export function readBody(
  request: IncomingMessage,
  bytesMax: number,
  clock: Clock,
  done: (body: BodyOutcome) => void,
): void {
  const chunks: Buffer[] = []
  let size = 0
  let isDone = false
  const finish = (outcome: BodyOutcome) => {
    if (isDone) return
    isDone = true
    timer.cancel()
    done(outcome)
  }
  const timer = clock.setTimer(BODY_WITHIN_MS, () =>
    finish(new ServiceError('requestTimeout', `The request body did not arrive within ${BODY_WITHIN_MS} ms.`)),
  )
  request.on('data', (chunk: Buffer) => {
    if (isDone) return
    size += chunk.length
    if (size <= bytesMax) chunks.push(chunk)
    else finish(tooLarge('The request body', bytesMax))
  })
  request.on('error', (cause) => finish(new ServiceError('badRequest', 'The request body is incomplete.', { cause })))
  request.on('end', () => finish((chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks)).toString()))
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
  const object = body[field]
  if (object == null) return []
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
