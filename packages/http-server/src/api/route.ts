import type { FastifyReply, FastifyRequest } from 'fastify'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/**
 * The subset of a zod schema that this package uses. It does not import zod, so a server without schemas never loads
 * it.
 */
export interface Schema<T = unknown> {
  parse(value: unknown): T
  toJSONSchema(options: { io: 'input' | 'output'; unrepresentable: 'any' }): object
}

/** The declaration of a route, without its handler. The router and the OpenAPI description are both made from it. */
export interface Operation<Body = unknown, Query = unknown, Result = unknown> {
  readonly method: Method
  /** Parameters are in braces: `/topics/{name}`. A final `*` matches the rest of the path, as the parameter `*`. */
  readonly path: string
  readonly summary?: string
  readonly query?: Schema<Query>
  readonly body?: Schema<Body>
  /** The body's media types in the OpenAPI description. Defaults to the API's media type. */
  readonly bodyTypes?: readonly string[]
  /** The result's schema, for the OpenAPI description and the handler's type. Results are not checked at run time. */
  readonly result?: Schema<Result>
  readonly resultTypes?: readonly string[]
  /** The success status. The default is 200 with a result and 204 without. */
  readonly status?: number
  /**
   * Additional success statuses to list in the OpenAPI description. Each is described with the route's result schema,
   * except 204, which has no body.
   */
  readonly otherStatuses?: readonly number[]
  /** Overrides the server's body size limit. */
  readonly bodyBytesMax?: number
  /** The API's `authenticate` is not called for this route. */
  readonly isPublic?: boolean
  /**
   * If true, the handler writes the response itself. It resolves once it has ended the response or handed it over to
   * other code.
   */
  readonly isStreaming?: boolean
}

/** One HTTP request, as a route's handler receives it. */
export interface Call<User = unknown, Body = unknown, Query = unknown> {
  /** The result of the API's `authenticate`; `undefined` on a public route. */
  readonly user: User
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly body: Body
  readonly request: FastifyRequest
  readonly reply: FastifyReply
}

export interface Route<Argument = Call> extends Operation {
  /** Returns a value that is sent as JSON, `undefined` for no content, or an `HttpResponse`. */
  handle(call: Argument): unknown
}

/**
 * A handler's result for a response that is not JSON, is already serialized, or has a different status from the one
 * that the route declares.
 */
export class HttpResponse {
  readonly status: number
  readonly body: string | Uint8Array | undefined
  readonly type: string | undefined

  /**
   * The media type. If it is a JSON type and the body is a string, `; charset=utf-8` is appended. A body of bytes is
   * sent with exactly this type.
   */
  constructor(status: number, body?: string | Uint8Array, type?: string) {
    this.status = status
    this.body = body
    this.type = type
  }
}

/**
 * Declares a route whose handler takes its types from the schemas.
 *
 * @example
 * route({
 *   method: 'POST',
 *   path: '/topics/{name}',
 *   body: z.object({ partitions: z.int() }),
 *   handle: ({ params, body }) => createTopic(params.name!, body.partitions),
 * })
 */
export function route<User, Body, Query, Result>(
  declared: Operation<Body, Query, Result> & {
    handle(call: Call<User, Body, Query>): NoInfer<Result> | HttpResponse | Promise<NoInfer<Result> | HttpResponse>
  },
): Route<Call<User>> {
  return declared as Route<Call<User>>
}

/** The status that a route declares for success. */
export function statusOf({ status, result }: Operation): number {
  return status ?? (result === undefined ? 204 : 200)
}

/** Converts a path to the syntax of fastify's router, in which a colon starts a parameter. */
export function toRouterPath(path: string): string {
  return path.replaceAll(':', '::').replace(/\{(\w+)\}/g, ':$1')
}
