import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Callers } from '@ottla/http-logins'
import type { WebGuard } from '@ottla/http-server'
import type { Clock, Logger } from '@ottla/platform'
import type { SqlCaller } from '../cluster/caller.ts'
import type { SqlService } from '../sql-service.ts'
import { keepBody, parseJsonObject, readBody, toSqlRequest } from './request-body.ts'
import { chooseFormat, needsFrames, type ResultEncoder } from './result-formats.ts'

interface Parts {
  readonly service: SqlService
  readonly callers: Callers
  readonly guard: WebGuard
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Serves key lookups before they reach the router, whose hooks and promises cost more than the lookup itself. It responds
 * only with a successful result. Every other request goes on to the router, which also reports all errors.
 */
export class LookupShortcut {
  readonly #parts: Parts
  readonly #bodyBytesMax: number

  constructor(parts: Parts) {
    this.#parts = parts
    this.#bodyBytesMax = parts.service.settings.get('ksql.server.request.max.bytes')
  }

  intercept(request: IncomingMessage, response: ServerResponse, route: () => void): void {
    const { callers, guard, clock } = this.#parts
    const { method, url, headers } = request
    const isQuery = method === 'POST' && (url === '/query' || url === '/query-stream')
    const caller = isQuery && guard.admitsPlainly(request) ? callers.find(headers.authorization) : undefined
    if (caller === undefined) route()
    else {
      readBody(request, this.#bodyBytesMax, clock, (body) => {
        if (typeof body === 'string' && this.#respond(request, response, caller, body)) return
        keepBody(request, body)
        route()
      })
    }
  }

  /** Returns false if it has sent nothing. */
  #respond(request: IncomingMessage, response: ServerResponse, caller: SqlCaller, body: string): boolean {
    const { service, logger } = this.#parts
    const isStream = request.url === '/query-stream'
    try {
      const format = chooseFormat(isStream ? 'query-stream' : 'query', request.headers.accept)
      if (format.isAsync) return false
      const result = service.lookUpAtOnce(toSqlRequest(parseJsonObject(body), isStream ? 'sql' : 'ksql'), caller)
      if (result === undefined) return false
      const encoder = format.open(result.header) as ResultEncoder
      const parts = [encoder.header]
      for (const row of result.rows) parts.push(encoder.row(row, false))
      if (needsFrames(format, request)) sendFrames(response, format.type, parts)
      else send(response, format.type, parts.join('') + encoder.end(undefined))
      return true
    } catch (error) {
      logger.debug({ error }, 'passing a failed lookup to the router, which reports the error')
      return response.headersSent
    }
  }
}

function send(response: ServerResponse, type: string, body: string): void {
  const headers = {
    'content-type': type,
    'x-content-type-options': 'nosniff',
    'content-length': Buffer.byteLength(body),
  }
  response.writeHead(200, headers).end(body)
}

/** Node joins the writes that wait for an HTTP/2 stream into one frame, so each write must wait for the one before it. */
function sendFrames(response: ServerResponse, type: string, frames: readonly string[]): void {
  const sendFrom = (index: number) => {
    if (index === frames.length - 1) response.end(frames[index])
    else response.write(frames[index], (error) => (error ? response.destroy() : sendFrom(index + 1)))
  }
  response.writeHead(200, { 'content-type': type, 'x-content-type-options': 'nosniff' })
  sendFrom(0)
}
