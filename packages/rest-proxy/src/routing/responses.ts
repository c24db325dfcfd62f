import type { ServerResponse } from 'node:http'
import { type ErrorFormat, HttpError } from '@ottla/http-server'
import { toHttpError } from '../errors.ts'
import type { Services } from '../services.ts'

export const JSON_TYPE = 'application/json'
const WATCHED_BYTES_MIN = 64 * 1024

/** Records are user data, so browsers must neither sniff their content type nor cache them. */
export const protectiveHeaders = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' }

/** Counts a response's unsent bytes against the quota, and closes the connection if they are not sent in time. */
export function watchUnsent(response: ServerResponse, { clock, limits, quotas }: Services): void {
  const bytes = response.writableLength
  if (bytes < WATCHED_BYTES_MIN || response.req.socket.destroyed) return
  quotas.bodyBytes.add(bytes)
  const { socket } = response.req
  const timer = clock.setTimer(limits.bodyWithinMs, () => socket.destroy())
  // A pipelined response that is queued after another gets no 'close' event, so listen on the socket too.
  let isHeld = true
  const release = () => {
    if (!isHeld) return
    isHeld = false
    timer.cancel()
    socket.off('close', release)
    quotas.bodyBytes.release(bytes)
  }
  response.on('close', release)
  socket.on('close', release)
}

/** Converts any error to an HTTP error. An unexpected error is logged, and the caller gets a generic 500. */
export function explainError(error: unknown, { logger }: Pick<Services, 'logger'>): HttpError {
  const known = toHttpError(error)
  if (known !== undefined) return known
  logger.error({ error }, 'an HTTP request failed')
  return new HttpError(500, "internal error; see the proxy's log")
}

export function errorFormat(mediaType: string, services: Services): ErrorFormat {
  return {
    explain: (error) => explainError(error, services),
    headers: ({ statusCode }) => ({
      'content-type': mediaType,
      ...protectiveHeaders,
      ...(statusCode === 401 && { 'www-authenticate': 'Basic realm="Kafka", charset="UTF-8"' }),
      ...(statusCode === 429 && { 'retry-after': '1' }),
    }),
  }
}
