import type { Agent, IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import type { TlsClientOptions } from '../../tls.ts'

export interface ForwardedRequest {
  readonly method: string
  /** Path and query. */
  readonly url: string
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly body?: string
  /** Aborts the request. */
  readonly signal?: AbortSignal
}

export interface ForwardedResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

export interface HttpForwarderOptions {
  readonly timeoutMs: number
  /** The CA certificates that verify the target servers, in PEM. Defaults to Node's well-known CAs. */
  readonly authorities?: string
  /**
   * Supplies complete TLS options instead of `authorities`. Called for each request, and must return the same object
   * while the options are unchanged.
   */
  readonly tls?: () => Promise<TlsClientOptions>
}

/** The target server did not respond. */
export class ForwardingError extends Error {
  /** Whether the server may have processed the request. */
  readonly isUncertain: boolean

  constructor(message: string, options: ErrorOptions & { readonly isUncertain: boolean }) {
    super(message, options)
    this.name = 'ForwardingError'
    this.isUncertain = options.isUncertain
  }
}

/** Forwards HTTP requests to another server over keep-alive connections. */
export class HttpForwarder {
  readonly #options: HttpForwarderOptions
  #agents: { readonly http: Agent; readonly https: Agent } | undefined

  constructor(options: HttpForwarderOptions) {
    this.#options = options
  }

  /**
   * Forwards a request to `origin` (scheme, host and port). Rejects with a `ForwardingError` unless a complete response
   * arrives.
   */
  async forward(
    origin: string,
    { method, url, headers, body = '', signal }: ForwardedRequest,
  ): Promise<ForwardedResponse> {
    // Imported lazily, so that processes that never forward start faster.
    const [http, https] = await Promise.all([import('node:http'), import('node:https')])
    const { timeoutMs, authorities, tls } = this.#options
    this.#agents ??= {
      http: new http.Agent({ keepAlive: true }),
      https: new https.Agent({ keepAlive: true, ...(authorities !== undefined && { ca: authorities }) }),
    }
    const isEncrypted = origin.startsWith('https:')
    const options = {
      method,
      headers: { ...headers, 'content-length': `${Buffer.byteLength(body)}` },
      agent: this.#agents[isEncrypted ? 'https' : 'http'],
      timeout: timeoutMs,
      ...(signal !== undefined && { signal }),
      ...(isEncrypted && tls !== undefined && (await connectionOptionsOf(await tls()))),
    }
    return new Promise((resolve, reject) => {
      let isSent = false
      const fail = (cause: Error) =>
        reject(new ForwardingError(`${origin} did not answer: ${cause.message}`, { cause, isUncertain: isSent }))
      const take = (response: IncomingMessage) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.on('error', fail)
        response.on('end', () =>
          resolve({ status: response.statusCode ?? 500, headers: response.headers, body: Buffer.concat(chunks) }),
        )
      }
      const request = (isEncrypted ? https : http).request(`${origin}${url}`, options, take)
      request.on('socket', (socket) => {
        if (!socket.connecting) isSent = true
        else socket.once('connect', () => (isSent = true))
      })
      request.on('timeout', () => request.destroy(new Error(`no response within ${timeoutMs} ms`)))
      request.on('error', fail)
      request.end(body)
    })
  }

  close(): void {
    this.#agents?.http.destroy()
    this.#agents?.https.destroy()
    this.#agents = undefined
  }
}

async function connectionOptionsOf(options: TlsClientOptions): Promise<ConnectionOptions> {
  return (await import('./secure-stream.ts')).connectionOptions(options)
}
