import type { ApiSpec, MessageInput } from '@ottla/protocol'
import type { NodeContext, RequestContext } from './context.ts'

/** The handler of one API. `handlers/index.ts` lists all handlers, and ApiVersions is derived from that list. */
export interface Handler<Request, Response, Context = RequestContext> {
  readonly api: ApiSpec<Request, Response>
  /**
   * Returns the response, synchronously if there is nothing to wait for. Errors of individual topics and partitions are
   * values in the response. Throwing fails the whole request, and the router then builds the response with `failed`.
   */
  readonly handle: (
    request: Request,
    context: Context,
  ) => MessageInput<Response> | NoResponse | Promise<MessageInput<Response> | NoResponse>
  /**
   * Builds a response with `errorCode` in every error field of this API. `detail` is a message for errors that are
   * specific to this broker, such as a limit or a disk. It is null for other errors, which are reported as Kafka
   * reports them.
   */
  readonly failed: (
    request: Request,
    errorCode: number,
    context: Context,
    detail: string | null,
  ) => MessageInput<Response>
}

/** Returned by a handler that sends no response, such as Produce with acks=0. */
export const NO_RESPONSE = Symbol('no response')
export type NoResponse = typeof NO_RESPONSE

/** Thrown by a handler to close the connection in cases where Kafka does. The reason is logged. */
export class CloseConnection extends Error {
  constructor(reason: string) {
    super(reason)
    this.name = 'CloseConnection'
  }
}

/** Defines a broker handler, inferring its types from the API. */
export function defineHandler<Request, Response>(handler: Handler<Request, Response>): Handler<Request, Response> {
  return handler
}

/** Defines a handler that can also run on a controller-only node. */
export function defineNodeHandler<Request, Response>(
  handler: Handler<Request, Response, NodeContext>,
): Handler<Request, Response, NodeContext> {
  return handler
}
