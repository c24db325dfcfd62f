import { createHash } from 'node:crypto'
import { HttpError } from '@ottla/http-server'
import { isLoopback, type Random } from '@ottla/platform'
import { decodeJwt } from 'jose/jwt/decode'
import type { OidcOptions } from '../console-options.ts'
import { fetchJson } from '../fetch-json.ts'
import { isSecret, newSecret } from './session.ts'

interface Provider {
  readonly authorization_endpoint: string
  readonly token_endpoint: string
  readonly end_session_endpoint?: string
}

/** An access token of a user. */
export interface Grant {
  readonly user: string
  readonly token: string
  readonly lifetimeMs: number
  /** The page that ends the user's login at the provider, if it has one. */
  readonly signOutUrl?: string | undefined
  /** Fetches a new access token. `undefined` if the provider issued no refresh token. */
  readonly renew: (() => Promise<Grant>) | undefined
}

interface Tokens {
  readonly access_token?: string
  readonly id_token?: string
  readonly refresh_token?: string
  readonly expires_in?: number
}

const SERVICE = 'The identity provider'
const hashOf = (text: string) => createHash('sha256').update(text).digest('base64url')
const stateOf = (verifier: string) => hashOf(`state ${verifier}`)

/**
 * The OIDC authorization code flow with PKCE. The browser keeps the verifier in a cookie, so the server stores nothing
 * for a pending sign-in. The console trusts an access token only after a broker has verified it.
 */
export class OidcFlow {
  readonly #options: OidcOptions
  readonly #random: Random
  #provider: Provider | undefined

  constructor(options: OidcOptions, random: Random) {
    this.#options = options
    this.#random = random
  }

  async begin(redirectUri: string): Promise<{ url: string; verifier: string }> {
    const verifier = newSecret(this.#random)
    const url = new URL((await this.#discover()).authorization_endpoint)
    for (const [name, value] of new URLSearchParams(this.#options.parameters)) url.searchParams.append(name, value)
    const parameters = {
      response_type: 'code',
      client_id: this.#options.clientId,
      redirect_uri: redirectUri,
      scope: this.#options.scope,
      state: stateOf(verifier),
      code_challenge: hashOf(verifier),
      code_challenge_method: 'S256',
    }
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value)
    return { url: url.href, verifier }
  }

  async finish(answer: Readonly<Record<string, unknown>>, verifier: string | undefined, redirectUri: string) {
    if (verifier === undefined || !isSecret(answer.state, stateOf(verifier))) {
      throw new HttpError(400, 'This sign-in was not started in this browser, or has expired')
    }
    if (typeof answer.code !== 'string') {
      throw new HttpError(403, `${SERVICE} rejected the request: ${answer.error_description ?? answer.error}`)
    }
    const proof = { code: answer.code, redirect_uri: redirectUri, code_verifier: verifier }
    return this.#grant({ grant_type: 'authorization_code', ...proof })
  }

  async #grant(asked: Readonly<Record<string, string>>): Promise<Grant> {
    const { clientId, clientSecret, parameters } = this.#options
    const body = new URLSearchParams({ ...asked, client_id: clientId })
    // RFC 8707: the token request must name the resource too, or the provider may issue a token for its own endpoints.
    for (const resource of new URLSearchParams(parameters).getAll('resource')) body.append('resource', resource)
    const login = clientSecret && `${encodeURIComponent(clientId)}:${encodeURIComponent(clientSecret)}`
    const headers = login ? { authorization: `Basic ${Buffer.from(login).toString('base64')}` } : {}
    const { token_endpoint: endpoint, end_session_endpoint: signOutPage = '' } = await this.#discover()
    const tokens = await fetchJson<Tokens | undefined>(SERVICE, endpoint, { method: 'POST', headers, body })
    const token = tokens?.access_token
    if (typeof token !== 'string') throw new HttpError(502, `${SERVICE} returned no access token`)
    // Some providers replace the refresh token each time, and others keep it.
    const next = tokens?.refresh_token ?? asked.refresh_token
    const renew = next ? () => this.#grant({ grant_type: 'refresh_token', refresh_token: next }) : undefined
    const signOutUrl = buildSignOutUrl(signOutPage, clientId, tokens?.id_token)
    const user = userOf(token)
    // `expires_in` is optional, and a session must not outlive its token.
    const { exp, iat } = decodeJwt(token)
    const lifetimeMs = (Number(tokens?.expires_in) || Number(exp) - Number(iat) || 3600) * 1000
    return { token, user, lifetimeMs, renew, signOutUrl }
  }

  async #discover(): Promise<Provider> {
    if (this.#provider !== undefined) return this.#provider
    const address = `${this.#options.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`
    const found = await fetchJson<Provider | undefined>(SERVICE, address)
    if (found === undefined || ![found.authorization_endpoint, found.token_endpoint].every(isProtectedUrl)) {
      throw new HttpError(502, `${address} does not name an authorization and a token endpoint with https`)
    }
    this.#provider = found
    return found
  }
}

/** The URL names no page to return to, because providers reject the whole request if that page is not registered. */
function buildSignOutUrl(endpoint: string, clientId: string, idToken: string | undefined): string | undefined {
  if (!isProtectedUrl(endpoint)) return undefined
  const url = new URL(endpoint)
  url.searchParams.set('client_id', clientId)
  if (idToken) url.searchParams.set('id_token_hint', idToken)
  return url.href
}

/** Whether secrets may be sent to this URL: it uses HTTPS, or HTTP on loopback. */
export function isProtectedUrl(text: string): boolean {
  const { protocol, hostname } = URL.canParse(text) ? new URL(text) : { protocol: '', hostname: '' }
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname))
}

/**
 * Returns the token's subject, which brokers use as the principal by default. Other name claims are often under the
 * user's control.
 */
function userOf(token: string): string {
  try {
    const { sub } = decodeJwt(token)
    if (typeof sub === 'string') return sub
  } catch {
    // An invalid token is rejected below.
  }
  const advice = 'it may need an audience or a resource in --oidc-parameters'
  throw new HttpError(502, `${SERVICE} returned an access token that is not a JWT with a subject; ${advice}`)
}
