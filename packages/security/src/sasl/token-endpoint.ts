import { type Clock, maskUrlPasswords } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { claimsOf } from './json-web-token.ts'
import { cachedTokens, type TokenCacheWorld } from './token-cache.ts'

/** The grant-specific parts of a token request. */
export interface TokenRequest {
  readonly authorization?: string | undefined
  readonly form: Readonly<Record<string, string>>
}

export interface TokenEndpoint {
  readonly tokenEndpointUrl: string
  readonly timeoutMs?: number | undefined
  /** The requester's name and a troubleshooting hint, for error messages. */
  readonly asker: string
  readonly advice: string
  readonly request: () => TokenRequest | Promise<TokenRequest>
}

export type Fetch = typeof globalThis.fetch

const ANSWER_BYTES_MAX = 1 << 20

/** Requests a token when the cached one is due for a refresh. Concurrent callers share the request. */
export function endpointTokens(
  endpoint: TokenEndpoint,
  world: TokenCacheWorld & { readonly fetch: Fetch },
): () => Promise<string> {
  return cachedTokens(() => requestToken(endpoint, world.clock, world.fetch), world)
}

async function requestToken(
  { tokenEndpointUrl: url, timeoutMs = 10_000, asker, advice, request }: TokenEndpoint,
  clock: Clock,
  fetch: Fetch,
): Promise<{ token: string; expiresAtMs: number }> {
  const { authorization, form } = await request()
  const attempt = new AbortController()
  const timer = clock.setTimer(timeoutMs, () => attempt.abort(new Error(`no response within ${timeoutMs} ms`)))
  let status: number
  let text: string
  try {
    const response = await fetch(url, {
      method: 'POST',
      headers: { accept: 'application/json', ...(authorization !== undefined && { authorization }) },
      body: new URLSearchParams(form),
      // A redirect would send the secret to another address.
      redirect: 'error',
      signal: attempt.signal,
    })
    status = response.status
    text = await textOf(response)
  } catch (error) {
    // The message of a fetch error is generic; the reason is in its cause.
    const { message, cause } = error as Error
    const problem = `no token from ${url}: ${cause instanceof Error ? cause.message : message}`
    const masked = maskUrlPasswords(problem)
    // The original `fetch` error also quotes the URL, so it is not kept as the cause if the URL contains a password.
    throw new Error(masked, masked === problem ? { cause: error } : {})
  } finally {
    timer.cancel()
  }
  const answer = parsed(text)
  const token = answer.access_token
  if (typeof token === 'string' && token !== '') {
    const { exp } = claimsOf(token) ?? {}
    const lifeMs = Number(answer.expires_in ?? 0) * 1_000
    return { token, expiresAtMs: typeof exp === 'number' ? exp * 1_000 : clock.now() + (lifeMs || 0) }
  }
  const reasons = [answer.error, answer.error_description].filter((reason) => typeof reason === 'string')
  const why = `${maskUrlPasswords(url)} issued no token to ${asker}: ${[status, ...reasons].join(' ')}`
  // An outage of the identity provider is retriable, but a rejection is not. A success status without a token or an
  // error usually comes from a proxy or a maintenance page.
  if (status < 300 && reasons.length === 0) throw new Error(`${why}, but the response has no access_token`)
  if (status >= 500 || status === 429 || status === 408) throw new Error(why)
  throw new KafkaError('SASL_AUTHENTICATION_FAILED', `${why}; ${advice}`)
}

/** The body of a response, up to a limit. */
export async function textOf(response: Response, bytesMax = ANSWER_BYTES_MAX): Promise<string> {
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  for await (const chunk of response.body ?? []) {
    sizeBytes += chunk.length
    if (sizeBytes > bytesMax) throw new Error(`its response is longer than ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function parsed(text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text))
  } catch {
    return {}
  }
}
