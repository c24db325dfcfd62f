import type { ServerResponse } from 'node:http'
import { type ErrorFormat, HttpError } from '@ottla/http-server'
import { refusalOf } from '../refusals.ts'
import type { Services } from '../services.ts'

export const JSON_TYPE = 'application/json'
const WATCHED_BYTES_MIN = 64 * 1024

/** Records are data of users: a browser must neither guess their type nor keep them. */
export const protectiveHeaders = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' }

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

export function errorFormat(mediaType: string, services: Services): ErrorFormat {
  return {
    explain: (error) => explained(error, services),
    headers: ({ statusCode }) => ({
      'content-type': mediaType,
      ...protectiveHeaders,
      ...(statusCode === 401 && { 'www-authenticate': 'Basic realm="Kafka", charset="UTF-8"' }),
      ...(statusCode === 429 && { 'retry-after': '1' }),
    }),
  }
}
