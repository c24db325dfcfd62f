import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Client } from '@ottla/client'
import type { Caller } from '@ottla/http-logins'
import type { HttpResponse, Operation } from '@ottla/http-server/api'
import type { z } from 'zod'
import type { Services } from '../services.ts'

/** One request, after its caller has logged in. */
export interface Call<Body = unknown, Query = unknown> {
  readonly caller: Caller
  readonly client: Client
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly body: Body
  /** The raw request body. */
  readonly bytes: Buffer
  /** The proxy's base URL for links, without a trailing slash. */
  readonly baseUrl: string
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly services: Services
}

export interface Route<Body = unknown, Query = unknown, Result = unknown> extends Operation<Body, Query, Result> {
  readonly summary: string
  readonly query?: z.ZodType<Query>
  readonly body?: z.ZodType<Body>
  readonly result?: z.ZodType<Result>
  /** A fast path that replaces parsing and validating the body, unless it returns undefined. It never reports an error. */
  readUsualBody?(bytes: Buffer, request: IncomingMessage): NoInfer<Body> | undefined
  handle(call: Call<Body, Query>): Promise<NoInfer<Result> | HttpResponse>
}

export function route<Body, Query, Result = void>(declared: Route<Body, Query, Result>): Route {
  return declared as Route
}

export interface Api {
  readonly name: string
  /** The default media type of request and response bodies. */
  readonly mediaType: string
  /** The status code for well-formed JSON that fails validation. */
  readonly invalidStatus: number
  /** The routes are served under these paths as well. */
  readonly prefixes?: readonly string[]
  readonly routes: readonly Route[]
}
