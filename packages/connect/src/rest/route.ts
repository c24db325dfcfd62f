import { HttpError } from '@ottla/http-server'
import type { Method, Operation } from '@ottla/http-server/api'
import { parseExactJson } from '@ottla/java-compat/json'
import { z } from 'zod'
import type { Herder } from '../worker/herder.ts'

/** The worker that the REST API exposes. */
export interface Served {
  readonly herder: Herder
  readonly version: string
  readonly clusterId: string | null
}

export interface RestRequest extends Served {
  /** The `{name}` path parameter. */
  readonly name: string
  readonly task: string
  readonly id: string
  readonly query: URLSearchParams
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly body: string
}

/** A response with an explicit status, for a handler that overrides the route's default. */
export class RestResponse {
  readonly status: number
  readonly body: unknown
  /** The path of a resource that was created. */
  readonly location: string | undefined

  constructor(status: number, body?: unknown, location?: string) {
    this.status = status
    this.body = body
    this.location = location
  }
}

export interface Route extends Operation {
  /**
   * Returns a `RestResponse` or a plain result. The handler parses the query and body itself; the declared schemas are
   * only for OpenAPI.
   */
  readonly handle: (request: RestRequest) => unknown
}

export function route(
  name: `${Method} /${string}`,
  summary: string,
  declared: Omit<Operation, 'method' | 'path'>,
  handle: Route['handle'],
): Route {
  const [method, path] = name.split(' ') as [Method, string]
  return { method, path, summary, ...declared, handle }
}

/** A setting's value. As in Kafka, numbers and booleans are converted to strings. */
export const scalar = z
  .union(
    [z.string(), z.number(), z.bigint().meta({ type: 'integer' }), z.boolean()],
    'expected a string, a number or a boolean',
  )
  .transform(String)
export const settingsBody = z.record(z.string(), scalar.nullable())

export function parseBody<T>({ body }: RestRequest, schema: z.ZodType<T>): T {
  const { success, data, error } = schema.safeParse(parseJson(body))
  if (success) return data
  const { path, message } = error.issues[0]!
  throw new HttpError(400, `The request body is not valid${path.length > 0 ? ` at ${path.join('.')}` : ''}: ${message}`)
}

function parseJson(text: string): unknown {
  if (text.trim() === '') throw new HttpError(400, 'The request needs a JSON body')
  try {
    return parseExactJson(text.replace(/^\uFEFF/, ''))
  } catch (error) {
    // Report only the position. The rest of the parser's message quotes the body, which may contain a password.
    const place = / at position \d+/.exec((error as Error).message)?.[0] ?? ''
    throw new HttpError(400, `The request body is not valid JSON${place}`)
  }
}

export function isTrue(text: string | null): boolean {
  return text?.toLowerCase() === 'true'
}
