import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Client } from '@ottla/client'
import type { z } from 'zod'
import type { Caller } from '../access/caller.ts'
import type { Services } from '../services.ts'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** One request, after its caller has logged in. */
export interface Call<Body = unknown, Query = unknown> {
  readonly caller: Caller
  readonly client: Client
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly body: Body
  /** The body as it came. */
  readonly bytes: Buffer
  /** The address of the proxy for links, without a slash at its end. */
  readonly baseUrl: string
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly services: Services
}

/** An answer with another status or type than the route's usual one, or whose JSON is written already. */
export class Answer {
  readonly status: number
  readonly text: string
  readonly type: string | undefined

  constructor(status: number, text: string, type?: string) {
    this.status = status
    this.text = text
    this.type = type
  }
}

/** A route is declared once: the server checks requests by it, and the OpenAPI document is made of it. */
export interface Route<Body = unknown, Query = unknown, Result = unknown> {
  readonly method: Method
  /** With parameters in braces. */
  readonly path: string
  readonly summary: string
  readonly query?: z.ZodType<Query>
  readonly body?: z.ZodType<Body>
  readonly bodyTypes?: readonly string[]
  readonly result?: z.ZodType<Result>
  readonly resultTypes?: readonly string[]
  /** 200 with a result and 204 without, where it is left out. */
  readonly status?: number
  /** The handler reads the body and writes the response itself. */
  readonly isStreaming?: true
  handle(call: Call<Body, Query>): Promise<NoInfer<Result> | Answer>
}

export function route<Body, Query, Result = void>(declared: Route<Body, Query, Result>): Route {
  return declared as Route
}

export interface Api {
  readonly name: string
  /** Of bodies and results, where a route names none. */
  readonly mediaType: string
  /** The status for JSON that is well-formed but not what the route takes. */
  readonly invalidStatus: number
  /** The routes are served under these paths as well. */
  readonly prefixes?: readonly string[]
  readonly routes: readonly Route[]
}

export function statusOf({ status, result }: Route): number {
  return status ?? (result === undefined ? 204 : 200)
}
