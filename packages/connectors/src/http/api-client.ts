import { ConnectError, DataError, type TaskContext } from '@ottla/connect'
import { basicAuthorization, type HttpRequest, type HttpResponse, isSuccess, responseText } from './http-client.ts'
import { PrerequisiteError, RetryingClient, type RetryingClientOptions } from './retrying-client.ts'
import { type ApiSettings, statusRanges } from './settings.ts'

/** An HTTP API client with authentication and retries. */
export class ApiClient {
  readonly #client: RetryingClient
  readonly #settings: ApiSettings
  #token: string | undefined

  static async open(settings: ApiSettings, context: TaskContext): Promise<ApiClient> {
    const retried = statusRanges(settings['retry.on.status.codes'])
    const options: RetryingClientOptions = {
      connectTimeoutMs: settings['http.connect.timeout.ms'],
      requestTimeoutMs: settings['http.request.timeout.ms'],
      tlsPrefix: 'https.',
      retriesMax: settings['max.retries'],
      isRetried: (status) => retried.some(([from, to]) => status >= from && status <= to),
      // Many APIs respond to a bad request with 500.
      isOutage: (status) => status === undefined || [408, 502, 503, 504].includes(status),
      pauseMs: () => settings['retry.backoff.ms'],
    }
    return new ApiClient(await RetryingClient.open(options, context), settings)
  }

  private constructor(client: RetryingClient, settings: ApiSettings) {
    this.#client = client
    this.#settings = settings
  }

  /** Sends a request and resolves with a 2xx or an expected response. Throws a RetriableError if the task stops. */
  send(request: HttpRequest, isExpected?: (response: HttpResponse) => boolean): Promise<HttpResponse> {
    return this.#client.send({ request: () => request, send: (one) => this.#authorized(one), isExpected })
  }

  close(): void {
    this.#client.http.close()
  }

  /** Sends a request with credentials. An OAuth token is reused until the API rejects it. */
  async #authorized(request: HttpRequest): Promise<HttpResponse> {
    const hadToken = this.#token !== undefined
    const authorization = await this.#authorization()
    const response = await this.#client.http.send({
      ...request,
      headers: { ...request.headers, ...(authorization && { authorization }) },
    })
    if (response.status !== 401) return response
    this.#token = undefined
    return hadToken ? this.#authorized(request) : response
  }

  async #authorization(): Promise<string | undefined> {
    const settings = this.#settings
    switch (settings['auth.type']) {
      case 'NONE':
        return undefined
      case 'BASIC':
        return basicAuthorization(settings['connection.user'], settings['connection.password'])
      case 'BEARER':
        return `Bearer ${settings['bearer.token']}`
      case 'OAUTH2':
        this.#token ??= await this.#newToken()
        return `Bearer ${this.#token}`
    }
  }

  async #newToken(): Promise<string> {
    const settings = this.#settings
    const { 'oauth2.client.id': id, 'oauth2.client.secret': secret = '', 'oauth2.client.scope': scope } = settings
    const isInHeader = settings['oauth2.client.auth.mode'] === 'header'
    const form = {
      grant_type: 'client_credentials',
      ...(scope && { scope }),
      ...(!isInHeader && { client_id: id, client_secret: secret }),
    }
    const send = (authorization?: string) =>
      this.#client.http.send({
        method: 'POST',
        url: new URL(settings['oauth2.token.url']),
        headers: { 'content-type': 'application/x-www-form-urlencoded', ...(authorization && { authorization }) },
        body: new URLSearchParams(form).toString(),
      })
    // RFC 6749 requires form encoding inside the header. Some servers do not decode it, so they get a second attempt.
    const [encoded, plain] = [basicAuthorization(formEncode(id), formEncode(secret)), basicAuthorization(id, secret)]
    let response = await send(isInHeader ? encoded : undefined)
    if (isInHeader && encoded !== plain && [400, 401].includes(response.status)) response = await send(plain)
    if (!isSuccess(response))
      throw new PrerequisiteError(`oauth2.token.url answered ${responseText(response)}`, response)
    const token = tokenIn(response.body.toString(), settings['oauth2.token.property'])
    if (typeof token === 'string') return token
    throw new ConnectError(`the response of oauth2.token.url is not JSON with ${settings['oauth2.token.property']}`)
  }
}

function formEncode(text: string): string {
  return new URLSearchParams({ '': text }).toString().slice(1)
}

function tokenIn(json: string, property: string): unknown {
  try {
    return JSON.parse(json)[property]
  } catch {
    // Discard the parser's error, because it would quote the token.
    return undefined
  }
}

/**
 * Escapes record data as one URL segment. `.` and `..` are rejected, because URL parsing resolves them even when
 * escaped.
 */
export function urlPart(text: string): string {
  if (text === '.' || text === '..') throw new DataError(`${JSON.stringify(text)} cannot be a part of a URL`)
  return encodeURIComponent(Buffer.from(text).toString())
}
