import {
  createDelegationTokenApi,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@ottla/protocol/messages'
import type { Router } from '../routing.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

/** A principal with its type, such as `User:ann`. */
export type Principal = `${string}:${string}`

/** A delegation token. Its times are in milliseconds since the Unix epoch. */
export interface DelegationToken {
  /** The id of the token, which is the user name in a login. */
  readonly id: string
  /**
   * The token's secret. Authenticate with `sasl: { mechanism, username: id, password, isToken: true }`, where
   * `password` is this value in base64.
   */
  readonly hmac: Uint8Array
  /** The principal whose permissions the token has. */
  readonly owner: Principal
  /** The principal that requested the token; `undefined` if the broker is too old to report it. */
  readonly requester: Principal | undefined
  /** When the token was issued, in milliseconds since 1970. */
  readonly issuedMs: number
  /** The time at which the token expires unless it is renewed. */
  readonly expiresMs: number
  /** The time beyond which the token cannot be renewed. */
  readonly endsMs: number
  /** The principals that may renew the token, besides its owner. */
  readonly renewers: readonly Principal[]
}

/** The options of `admin.delegationTokens.create`. */
export interface NewDelegationToken {
  /** The token's owner. Defaults to the caller. */
  readonly owner?: Principal
  /** The principals that may renew the token, in addition to the owner. */
  readonly renewers?: readonly Principal[]
  /** The maximum lifetime. Defaults to the longest that the broker allows. */
  readonly lifetimeMsMax?: number
}

/**
 * Manages delegation tokens, which let workers authenticate as a user without that user's password (KIP-48). Available
 * as `client.admin.delegationTokens`.
 */
export class DelegationTokenAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /**
   * Creates a token. It waits for a broker, but sends the request only once, because a lost response would leave a
   * token that no client knows about.
   */
  async create({ owner, renewers = [], lifetimeMsMax = -1 }: NewDelegationToken = {}): Promise<DelegationToken> {
    const asked = owner === undefined ? undefined : partsOf(owner)
    const connection = await this.#router.retrying(() => this.#router.anyConnection())
    const response = await connection.send(createDelegationTokenApi, {
      ...(asked && { ownerPrincipalType: asked.principalType, ownerPrincipalName: asked.principalName }),
      renewers: renewers.map(partsOf),
      maxLifetimeMs: lifetimeMsMax,
    })
    throwIfFailed(response.errorCode)
    return {
      id: response.tokenId,
      hmac: response.hmac,
      owner: principalOf(response),
      requester: requesterOf(response),
      issuedMs: response.issueTimestampMs,
      expiresMs: response.expiryTimestampMs,
      endsMs: response.maxTimestampMs,
      renewers,
    }
  }

  /** Lists the tokens of the given owners, or all tokens that the caller may see. */
  async list(owners?: readonly Principal[]): Promise<DelegationToken[]> {
    return this.#router.retrying(async () => {
      const response = await this.#router.send(describeDelegationTokenApi, { owners: owners?.map(partsOf) ?? null })
      throwIfFailed(response.errorCode)
      return response.tokens.map((token) => ({
        id: token.tokenId,
        hmac: token.hmac,
        owner: principalOf(token),
        requester: requesterOf(token),
        issuedMs: token.issueTimestamp,
        expiresMs: token.expiryTimestamp,
        endsMs: token.maxTimestamp,
        renewers: token.renewers.map(principalOf),
      }))
    })
  }

  /**
   * Renews a token for `periodMs` from now, by default for the broker's renewal period. Returns the new expiry time.
   */
  async renew(hmac: Uint8Array, periodMs = -1): Promise<number> {
    const response = await this.#router.retrying(() =>
      this.#router.send(renewDelegationTokenApi, { hmac, renewPeriodMs: periodMs }),
    )
    throwIfFailed(response.errorCode)
    return response.expiryTimestampMs
  }

  /** Expires a token after `periodMs`, by default immediately. Returns the new expiry time. */
  async expire(hmac: Uint8Array, periodMs = -1): Promise<number> {
    const response = await this.#router.retrying(() =>
      this.#router.send(expireDelegationTokenApi, { hmac, expiryTimePeriodMs: periodMs }),
    )
    throwIfFailed(response.errorCode)
    return response.expiryTimestampMs
  }
}

interface Parts {
  readonly principalType: string
  readonly principalName: string
}

function partsOf(principal: Principal): Parts {
  const separator = principal.indexOf(':')
  if (separator < 1) throw new RangeError(`${principal} is not a principal, such as User:ann`)
  return { principalType: principal.slice(0, separator), principalName: principal.slice(separator + 1) }
}

function principalOf({ principalType, principalName }: Parts): Principal {
  return `${principalType}:${principalName}`
}

interface RequesterParts {
  readonly tokenRequesterPrincipalType: string
  readonly tokenRequesterPrincipalName: string
}

function requesterOf({ tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name }: RequesterParts) {
  return type === '' ? undefined : (`${type}:${name}` as const)
}
