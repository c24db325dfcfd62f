import type { IncomingMessage } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import { postHttp } from '@ottla/platform/http-post'
import { type ErrorBody, SqlConnectionError, SqlServerError } from './errors.ts'

/** The address of a SQL server, and the login for it. */
export interface SqlClientOptions {
  /** Default: `http://127.0.0.1:8088`. A user and password in the URL are used as a Basic login. */
  readonly url?: string | undefined
  readonly basic?: { readonly user: string; readonly password: string } | undefined
  /** A bearer token, or a function that returns the current one before each request. */
  readonly token?: string | (() => string | Promise<string>) | undefined
  readonly tls?: Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'passphrase' | 'pfx' | 'servername'> | undefined
}

const TEXT_LENGTH_MAX = 64 * 1024 * 1024
const CONNECT_TIMEOUT_MS = 10_000

/** Sends requests to one server. It follows no redirects, so the login never reaches another host. */
export class Transport {
  readonly url: string
  readonly #options: SqlClientOptions

  constructor(options: SqlClientOptions) {
    const given = options.url ?? 'http://127.0.0.1:8088'
    if (!/^https?:\/\//i.test(given) || !URL.canParse(given))
      throw new RangeError('The address of the SQL server must be a URL such as http://127.0.0.1:8088.')
    const { origin, pathname, username, password } = new URL(given)
    const inUrl = username ? { user: decodeURIComponent(username), password: decodeURIComponent(password) } : undefined
    this.url = origin + pathname.replace(/\/$/, '')
    this.#options = { ...options, basic: options.basic ?? inUrl }
    if (this.#options.basic !== undefined && options.token !== undefined)
      throw new RangeError('Give a user and password or a token, but not both.')
    if (options.tls !== undefined && !origin.startsWith('https:'))
      throw new RangeError(`TLS options need an https:// URL, but the URL is ${this.url}.`)
  }

  /** Resolves when the response has started with status 200. */
  async post(path: string, body: string, signal: AbortSignal | undefined): Promise<IncomingMessage> {
    const { basic, token, tls } = this.#options
    const headers: Record<string, string> = { 'content-type': 'application/json' }
    if (basic) headers.authorization = `Basic ${Buffer.from(`${basic.user}:${basic.password}`).toString('base64')}`
    if (token !== undefined) headers.authorization = `Bearer ${typeof token === 'string' ? token : await token()}`
    const post = { headers, body, tls, signal, connectTimeoutMs: CONNECT_TIMEOUT_MS }
    const response = await postHttp(this.url + path, post).catch((error: Error) => {
      throw this.#explain(error, signal)
    })
    if (response.statusCode === 200) return response
    const text = await this.readText(response, signal)
    throw new SqlServerError(
      parseError(text) ?? {
        error_code: (response.statusCode ?? 0) * 100,
        message: `${this.url} responded with status ${response.statusCode}: ${text.slice(0, 200)}`,
      },
    )
  }

  async readText(response: IncomingMessage, signal: AbortSignal | undefined): Promise<string> {
    let text = ''
    for await (const lines of this.readLines(response, signal)) {
      text += lines.join('')
      if (text.length > TEXT_LENGTH_MAX) throw this.invalid('a response that is too long')
    }
    return text
  }

  /** Yields the non-empty lines of each chunk. The socket is read only as fast as the caller iterates. */
  async *readLines(response: IncomingMessage, signal: AbortSignal | undefined): AsyncGenerator<string[], void> {
    let rest = ''
    try {
      for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
        const lines = chunk.split('\n')
        lines[0] = rest + lines[0]
        rest = lines.pop() ?? ''
        if (rest.length > TEXT_LENGTH_MAX) throw new Error(`a line has more than ${TEXT_LENGTH_MAX} characters`)
        const filled = lines.filter((line) => line !== '')
        if (filled.length > 0) yield filled
      }
    } catch (error) {
      throw this.#explain(error as Error, signal)
    }
    if (rest !== '') yield [rest]
  }

  /** Runs a parser of the server's output, and reports its failure as an invalid response. */
  parse<T>(text: string, parser: (text: string) => T): T {
    try {
      return parser(text)
    } catch (cause) {
      throw this.invalid(`an unexpected response: ${text.slice(0, 200)}`, cause)
    }
  }

  invalid(problem: string, cause?: unknown): SqlConnectionError {
    return new SqlConnectionError(`The SQL server at ${this.url} sent ${problem}`, { cause })
  }

  #explain(cause: NodeJS.ErrnoException, signal: AbortSignal | undefined): unknown {
    if (signal?.aborted) return signal.reason
    const reason = cause.code === 'ECONNRESET' ? 'it was closed early' : cause.message || cause.code
    return new SqlConnectionError(`The connection to the SQL server at ${this.url} failed: ${reason}`, { cause })
  }
}

/** Returns the error that a line or a body contains, or undefined if it is something else. */
export function parseError(text: string): ErrorBody | undefined {
  if (!text.startsWith('{')) return undefined
  try {
    const body = JSON.parse(text)
    return typeof body.error_code === 'number' && typeof body.message === 'string' ? body : undefined
  } catch {
    return undefined
  }
}
