import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import type { Clock, Logger } from '@ottla/platform'
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify'
import { HttpError } from './http-error.ts'

/** How a server, or one of its APIs, reports errors. */
export interface ErrorFormat {
  /**
   * Converts an error thrown by the application to an HTTP error. Returning `undefined` marks the error as a bug: it is
   * logged, and the client gets status 500 without details.
   */
  explain?(error: unknown): HttpError | undefined
  /** The JSON body. The default is `errorBodyOf`. */
  body?(error: HttpError): unknown
  /** Additional headers of the error response. They may override `content-type`. */
  headers?(error: HttpError): OutgoingHttpHeaders
}

interface ErrorHandlerOptions {
  readonly errors?: ErrorFormat
  readonly clock: Clock
  readonly logger: Pick<Logger, 'error'>
}

/** How long the rest of a rejected body is read, so that a client that is still sending can receive the error. */
const DISCARD_MS = 5_000
const formats = new WeakMap<FastifyRequest, ErrorFormat>()

/** Sets the error format for the rest of this request, overriding the server's default format. */
export function useErrorFormat(request: FastifyRequest, format: ErrorFormat): void {
  formats.set(request, format)
}

/** The error body of Kafka Connect, the Schema Registry and the REST proxy. */
export function errorBodyOf({ errorCode, message }: HttpError): { error_code: number; message: string } {
  return { error_code: errorCode, message }
}

export function createErrorHandler({ errors = {}, clock, logger }: ErrorHandlerOptions) {
  return (thrown: unknown, request: FastifyRequest, reply: FastifyReply): void => {
    const format = formats.get(request) ?? errors
    let error = toHttpError(thrown, format)
    if (error === undefined) {
      // The query string is not logged, because it may contain an access token.
      const url = request.url.split('?', 1)[0]
      logger.error({ method: request.method, url, error: thrown }, 'an HTTP request failed')
      error = new HttpError(500, "internal error; see the server's log")
    }
    // Fastify sets this header when it rejects a body. HTTP/2 forbids it, and Node would print a warning.
    if (reply.request.raw.httpVersionMajor === 2) reply.removeHeader('connection')
    const { raw: response } = reply.hijack()
    if (response.headersSent) {
      // The response has already started, so breaking the connection is the only way to tell the client that it is
      // incomplete.
      if (!response.writableEnded) response.destroy()
      return
    }
    const text = JSON.stringify((format.body ?? errorBodyOf)(error))
    response.writeHead(error.statusCode, {
      ...(reply.getHeaders() as OutgoingHttpHeaders),
      'content-type': 'application/json; charset=utf-8',
      'content-length': Buffer.byteLength(text),
      ...format.headers?.(error),
      ...error.headers,
    })
    if (!isArriving(request.raw)) return void response.end(text)
    // Writes the error without ending the response yet. Ending it may close the connection, and a client that is still
    // sending its body would get a TCP reset instead of the error.
    response.write(text)
    request.raw.once('end', () => response.end())
    discardBody(request.raw, clock)
  }
}

function toHttpError(error: unknown, format: ErrorFormat): HttpError | undefined {
  if (error instanceof HttpError) return error
  const { code, statusCode = 500, message } = Object(error) as FastifyError
  const explained = String(code).startsWith('FST_') ? undefined : format.explain?.(error)
  return explained ?? (statusCode >= 400 && statusCode < 500 ? new HttpError(statusCode, message) : undefined)
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return Number(headers['content-length'] ?? 0) > 0 || headers['transfer-encoding'] !== undefined
}

function isArriving(request: IncomingMessage): boolean {
  return !request.complete && !request.destroyed && hasBody(request)
}

/** Discards the rest of a body, and closes the connection if that takes too long. */
export function discardBody(request: IncomingMessage, clock: Clock): void {
  if (!isArriving(request)) return
  const { socket } = request
  const timer = clock.setTimer(DISCARD_MS, () => socket.destroy())
  const cancel = () => {
    timer.cancel()
    socket.off('close', cancel)
  }
  socket.once('close', cancel)
  request.once('end', cancel).resume()
}
