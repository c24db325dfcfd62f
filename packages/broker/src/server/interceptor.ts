import type { Clock } from '@ottla/platform'
import { type ApiInfo, encodeResponse, joinBytes, type Uuid } from '@ottla/protocol'
import { CloseConnection, NO_RESPONSE } from './handler.ts'
import type { Request } from './request.ts'
import type { AnyHandler } from './served-apis.ts'

/**
 * Runs in place of each request's handler. It returns a response or a promise of one, usually from `handle`. A
 * `KafkaError` that it throws becomes the API's error response.
 */
export type RequestInterceptor = (request: InterceptedRequest) => unknown

export interface InterceptedRequest {
  readonly api: ApiInfo
  readonly apiVersion: number
  readonly clientId: string | null
  readonly listenerName: string
  readonly sizeBytes: number
  /** The decoded request. Its byte fields are views of memory that the broker modifies and reuses. */
  readonly body: unknown
  readonly clock: Clock
  /** Whether the client has closed the connection, or the broker is stopping. */
  isClosing(): boolean
  topicName(id: Uuid): string | undefined
  /** Runs the real handler. */
  handle(): unknown
  /** Throws if this version of the API cannot carry the response. */
  check(response: unknown): void
  /** Closes the connection without a response. */
  disconnect(): never
  /**
   * Sends the first half of the response and closes the connection. The interceptor must return this method's result.
   */
  cut(response: unknown): unknown
}

export function intercepted(request: Request, handler: AnyHandler, body: unknown): InterceptedRequest {
  const { apiVersion, correlationId, clientId, listenerName, sizeBytes } = request
  const encode = (response: unknown) => encodeResponse(handler.api, apiVersion, correlationId, response as object)
  const disconnect = () => {
    throw new CloseConnection('a request interceptor closed it')
  }
  return {
    api: handler.api,
    apiVersion,
    clientId,
    listenerName,
    sizeBytes,
    body,
    clock: request.broker.clock,
    isClosing: () => request.connection.isClosing,
    topicName: (id) => request.broker.metadata.image.topicsById.get(id)?.name,
    handle: () => handler.handle(body, request),
    check: encode,
    disconnect,
    cut(response) {
      if (response === NO_RESPONSE) disconnect()
      const frame = joinBytes(encode(response))
      request.respondInPart(frame.slice(0, Math.ceil(frame.length / 2)))
      return NO_RESPONSE
    },
  }
}
