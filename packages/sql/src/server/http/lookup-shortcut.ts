import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Callers } from '@ottla/http-logins'
import type { WebGuard } from '@ottla/http-server'
import type { Clock, Logger } from '@ottla/platform'
import type { SqlCaller } from '../cluster/caller.ts'
import type { SqlService } from '../sql-service.ts'
import { type BodyOutcome, keepBody, parseJsonObject, readBody, toSqlRequest } from './request-body.ts'
import { chooseFormat, needsFrames, type ResultEncoder } from './result-formats.ts'

interface Parts {
  readonly service: SqlService
  readonly callers: Callers
  readonly guard: WebGuard
  readonly clock: Clock
  readonly logger: Logger
}

/** Limits the results that are held in memory, and how long the first of them waits. */
const BATCH_SIZE_MAX = 32

/** A request whose body has been read. */
interface Received {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly caller: SqlCaller
  readonly body: BodyOutcome
  readonly route: () => void
}

/**
 * Serves key lookups before they reach the router, whose hooks and promises cost more than the lookup itself. It responds
 * only with a successful result. Every other request goes on to the router, which also reports all errors.
 */
export class LookupShortcut {
  readonly #parts: Parts
  readonly #bodyBytesMax: number
  readonly #received: Received[] = []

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
        const count = this.#received.push({ request, response, caller, body, route })
        if (count === 1) clock.afterTurn(() => this.#serveReceived())
        else if (count === BATCH_SIZE_MAX) this.#serveReceived()
      })
    }
  }

  /**
   * Serves the requests of one turn of the event loop: first all lookups, and then all responses. Repeating each step takes
   * much less CPU time than alternating between parsing HTTP, reading the store and writing to a socket.
   */
  #serveReceived(): void {
    const received = this.#received.splice(0)
    const senders = received.map((one) => this.#attempt(() => this.#lookUp(one)))
    for (const [index, { request, response, body, route }] of received.entries()) {
      const sendResult = senders[index]
      if (sendResult !== undefined) this.#attempt(sendResult)
      if (response.headersSent) continue
      keepBody(request, body)
      route()
    }
  }

  #attempt<T>(step: () => T): T | undefined {
    try {
      return step()
    } catch (error) {
      this.#parts.logger.debug({ error }, 'passing a failed lookup to the router, which reports the error')
      return undefined
    }
  }

  /** Returns the function that sends the result, or undefined if the request must go to the router. */
  #lookUp({ request, response, caller, body }: Received): (() => void) | undefined {
    if (typeof body !== 'string') return undefined
    const { service } = this.#parts
    const isStream = request.url === '/query-stream'
    const format = chooseFormat(isStream ? 'query-stream' : 'query', request.headers.accept)
    if (format.isAsync) return undefined
    const result = service.lookUpAtOnce(toSqlRequest(parseJsonObject(body), isStream ? 'sql' : 'ksql'), caller)
    if (result === undefined) return undefined
    const encoder = format.open(result.header) as ResultEncoder
    const parts = [encoder.header]
    for (const row of result.rows) parts.push(encoder.row(row, false))
    if (needsFrames(format, request)) return () => sendFrames(response, format.type, parts)
    const text = parts.join('') + encoder.end(undefined)
    return () => send(response, format.type, text)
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
