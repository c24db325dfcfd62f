import http from 'node:http'
import https from 'node:https'
import type { ConnectionOptions } from 'node:tls'
import { ConnectError } from '@ottla/connect'

export interface HttpRequest {
  readonly method: string
  readonly url: URL
  /** The request headers, with lower-case names. */
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array | undefined
}

export interface HttpResponse {
  readonly status: number
  readonly reason: string
  readonly headers: http.IncomingHttpHeaders
  readonly body: Buffer
}

export interface HttpClientOptions {
  readonly connectTimeoutMs: number
  /** The time limit from establishing the connection to the end of the response. */
  readonly requestTimeoutMs: number
  readonly tls: ConnectionOptions
  readonly signal: AbortSignal
}

const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
const SHOWN_BYTES_MAX = 500

/**
 * An HTTP client with keep-alive connections that does not follow redirects. It avoids `fetch`, which cannot be given a
 * trust store.
 */
export class HttpClient {
  readonly #options: HttpClientOptions
  readonly #plain = new http.Agent({ keepAlive: true })
  readonly #secure: https.Agent

  constructor(options: HttpClientOptions) {
    this.#options = options
    this.#secure = new https.Agent({ keepAlive: true, ...options.tls })
  }

  /** Sends a request and resolves for any status. Every error except a ConnectError is retriable. */
  send({ method, url, headers, body }: HttpRequest): Promise<HttpResponse> {
    const { connectTimeoutMs, requestTimeoutMs, signal } = this.#options
    const isSecure = url.protocol === 'https:'
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }
    let timer: NodeJS.Timeout | undefined
    return new Promise<HttpResponse>((resolve, reject) => {
      const options = {
        method,
        headers: { ...headers, ...length },
        agent: isSecure ? this.#secure : this.#plain,
        signal,
      }
      const request = (isSecure ? https : http).request(url, options, (response) => {
        readResponse(response).then(resolve, reject)
      })
      const limit = (what: string, timeoutMs: number) => {
        clearTimeout(timer)
        timer = setTimeout(() => {
          reject(new Error(`no ${what} within ${timeoutMs} ms`))
          request.destroy()
        }, timeoutMs)
      }
      limit('connection', connectTimeoutMs)
      request.on('socket', (socket) => {
        if (socket.connecting) socket.once('connect', () => limit('response', requestTimeoutMs))
        else limit('response', requestTimeoutMs)
      })
      request.on('error', reject).end(body)
    }).finally(() => clearTimeout(timer))
  }

  close(): void {
    this.#plain.destroy()
    this.#secure.destroy()
  }
}

async function readResponse(response: http.IncomingMessage): Promise<HttpResponse> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length
    if (size > RESPONSE_BYTES_MAX) throw new ConnectError(`the response is larger than ${RESPONSE_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  const { statusCode: status = 0, statusMessage: reason = '', headers } = response
  return { status, reason, headers, body: Buffer.concat(chunks, size) }
}

export function isSuccess({ status }: HttpResponse): boolean {
  return status >= 200 && status < 300
}

/** Describes a request for an error message. The query is omitted, because it often contains an API key. */
export function requestText({ method, url }: HttpRequest): string {
  return `${method} ${url.origin}${url.pathname}`
}

export function responseText(response: HttpResponse): string {
  return [`${response.status} ${response.reason}`, bodyText(response) ?? []].flat().join(': ')
}

/** Returns the start of a response's body, in quotes. */
export function bodyText({ body }: HttpResponse): string | undefined {
  return body.length === 0 ? undefined : JSON.stringify(body.toString('utf8', 0, SHOWN_BYTES_MAX))
}

export function basicAuthorization(user: string, password = ''): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`
}
