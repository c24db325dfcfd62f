import type { OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { HttpError } from '@ottla/http-server'
import { refusalOf } from '../refusals.ts'
import type { Services } from '../services.ts'
import { hasBody } from './request-body.ts'

export interface ErrorBody {
  readonly error_code: number
  readonly message: string
}

/** How long the rest of a refused body is discarded, so that a client that is still sending gets to read the refusal. */
const DISCARD_MS = 5_000
const WATCHED_BYTES_MIN = 64 * 1024

/** Records are data of users: a browser must neither guess their type nor keep them. */
export const protectiveHeaders = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' }

export function sendText(response: ServerResponse, status: number, type: string, text: string): void {
  if (text === '') response.writeHead(status).end()
  else response.writeHead(status, headersOf(type, text)).end(text)
}

function headersOf(type: string, text: string): OutgoingHttpHeaders {
  return { 'content-type': type, 'content-length': Buffer.byteLength(text), ...protectiveHeaders }
}

/** Counts what the connection has not taken of an answer, and does not keep it for long. */
export function watchUnsent(response: ServerResponse, { clock, limits, quotas }: Services): void {
  const bytes = response.writableLength
  if (bytes < WATCHED_BYTES_MIN || response.req.socket.destroyed) return
  quotas.bodyBytes.add(bytes)
  const { socket } = response.req
  const timer = clock.setTimer(limits.bodyWithinMs, () => socket.destroy())
  // An answer that waits behind another one does not hear that its connection has closed.
  let isHeld = true
  const release = () => {
    if (!isHeld) return
    isHeld = false
    timer.cancel()
    socket.off('close', release)
    quotas.bodyBytes.giveBack(bytes)
  }
  response.on('close', release)
  socket.on('close', release)
}

/** The refusal for any error. A bug goes to the log, and the caller only hears that there was one. */
export function explained(error: unknown, { logger }: Pick<Services, 'logger'>): HttpError {
  const known = refusalOf(error)
  if (known !== undefined) return known
  logger.error({ error }, 'an HTTP request failed')
  return new HttpError(500, 'internal error; the log of the proxy has it')
}

export function errorBodyOf({ errorCode, message }: HttpError): ErrorBody {
  return { error_code: errorCode, message }
}

export function sendError(response: ServerResponse, error: unknown, type: string, services: Services): void {
  const refused = explained(error, services)
  if (response.headersSent) {
    response.destroy()
    return
  }
  if (refused.statusCode === 401) response.setHeader('www-authenticate', 'Basic realm="Kafka", charset="UTF-8"')
  if (refused.statusCode === 429) response.setHeader('retry-after', '1')
  const text = JSON.stringify(errorBodyOf(refused))
  const { req: request } = response
  response.writeHead(refused.statusCode, headersOf(type, text)).write(text)
  // The end may close the connection, and a client that is still sending would get a reset in place of the refusal.
  if (request.complete || !hasBody(request)) response.end()
  else request.once('end', () => response.end())
  discardRest(response, services)
}

/** Ends the connection of a request whose body goes on for long after it was answered. */
export function discardRest({ req: request }: ServerResponse, { clock }: Services): void {
  if (request.complete || !hasBody(request)) return
  const { socket } = request
  const timer = clock.setTimer(DISCARD_MS, () => socket?.destroy())
  request.once('end', () => timer.cancel()).resume()
}
