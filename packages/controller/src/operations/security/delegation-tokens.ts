import { timingSafeEqual } from 'node:crypto'
import {
  type DelegationTokenImage,
  isPartyTo,
  type MetadataImage,
  type MetadataRecord,
  MetadataVersion,
  metadataRecord,
  metadataVersionOf,
  ownerOf,
  partiesOf,
  principalOf,
  requireTokenSecret,
  tokenHmac,
} from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import { KafkaError, newUuid } from '@ottla/protocol'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '@ottla/protocol/messages'
import { type ControllerState, type Outcome, RECORDS_PER_REQUEST_MAX } from '../operation.ts'

interface Caller {
  readonly principal: string
  readonly apiVersion: number
  readonly clock: Clock
}

/** Creating a token needs no ACL, so these limits bound how much one user can add to the metadata. */
const TOKENS_PER_REQUESTER_MAX = 10_000
const RENEWERS_LENGTH_MAX = 8_192

const SUCCESS = { errorCode: 0, throttleTimeMs: 0 }

export function createDelegationToken(
  state: ControllerState,
  request: CreateDelegationTokenRequest,
  { principal, apiVersion, clock }: Caller,
): Outcome<CreateDelegationTokenResponse> {
  const secret = secretIn(state)
  const renewers = request.renewers.map(principalOf)
  requireRoom(state.image, principal, renewers)
  const now = clock.now()
  const maxTimestamp = Math.min(
    now + atMost(request.maxLifetimeMs, state.config.delegationTokenMaxLifetimeMs),
    Number.MAX_SAFE_INTEGER,
  )
  const token: DelegationTokenImage = {
    tokenId: newUuid(state.random),
    owner: ownerOf(request, principal),
    requester: principal,
    renewers,
    issueTimestamp: now,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, now + state.config.delegationTokenExpiryTimeMs),
  }
  const response = {
    ...SUCCESS,
    ...partiesOf(token, apiVersion),
    issueTimestampMs: now,
    expiryTimestampMs: token.expirationTimestamp,
    maxTimestampMs: maxTimestamp,
    tokenId: token.tokenId,
    hmac: tokenHmac(token, secret),
  }
  return { records: [recordOf(token)], response }
}

export function renewDelegationToken(
  state: ControllerState,
  { hmac, renewPeriodMs }: RenewDelegationTokenRequest,
  { principal, clock }: Caller,
): Outcome<RenewDelegationTokenResponse> {
  const periodMs = atMost(renewPeriodMs, state.config.delegationTokenExpiryTimeMs)
  return expiringAfter(tokenOf(state, hmac, principal), periodMs, clock)
}

/** Sets when a delegation token expires. A negative period removes it immediately. */
export function expireDelegationToken(
  state: ControllerState,
  { hmac, expiryTimePeriodMs }: ExpireDelegationTokenRequest,
  { principal, clock }: Caller,
): Outcome<ExpireDelegationTokenResponse> {
  const token = tokenOf(state, hmac, principal)
  if (expiryTimePeriodMs >= 0) return expiringAfter(token, expiryTimePeriodMs, clock)
  return { records: [removalOf(token)], response: { ...SUCCESS, expiryTimestampMs: clock.now() } }
}

/** Returns the records that remove expired tokens, up to the limit of one batch. */
export function expiredTokenRemovals(image: MetadataImage, nowMs: number): MetadataRecord[] {
  const expired = [...image.delegationTokens.values()].filter((token) => token.expirationTimestamp < nowMs)
  return expired.slice(0, RECORDS_PER_REQUEST_MAX).map(removalOf)
}

function secretIn({ config, image }: ControllerState): string {
  const secret = requireTokenSecret(config)
  if (metadataVersionOf(image.features) < MetadataVersion.V3_6_TOKENS) throw new KafkaError('UNSUPPORTED_VERSION')
  return secret
}

function requireRoom(image: MetadataImage, principal: string, renewers: readonly string[]): void {
  if (renewers.join().length > RENEWERS_LENGTH_MAX) {
    throw new KafkaError('POLICY_VIOLATION', `the list of renewers exceeds ${RENEWERS_LENGTH_MAX} characters`)
  }
  if (image.delegationTokens.size < TOKENS_PER_REQUESTER_MAX) return
  const own = [...image.delegationTokens.values()].filter(({ requester }) => requester === principal)
  if (own.length >= TOKENS_PER_REQUESTER_MAX)
    throw new KafkaError('POLICY_VIOLATION', `${principal} has ${own.length} tokens`)
}

function tokenOf(state: ControllerState, hmac: Uint8Array, principal: string): DelegationTokenImage {
  const secret = secretIn(state)
  for (const token of state.image.delegationTokens.values()) {
    const expected = tokenHmac(token, secret)
    if (expected.length !== hmac.length || !timingSafeEqual(expected, hmac)) continue
    if (!isPartyTo(token, principal)) throw new KafkaError('DELEGATION_TOKEN_OWNER_MISMATCH')
    return token
  }
  throw new KafkaError('DELEGATION_TOKEN_NOT_FOUND')
}

function expiringAfter(
  token: DelegationTokenImage,
  periodMs: number,
  clock: Clock,
): Outcome<RenewDelegationTokenResponse> {
  const now = clock.now()
  if (token.expirationTimestamp < now) throw new KafkaError('DELEGATION_TOKEN_EXPIRED')
  const expirationTimestamp = Math.min(token.maxTimestamp, now + periodMs)
  return {
    records: [recordOf({ ...token, expirationTimestamp })],
    response: { ...SUCCESS, expiryTimestampMs: expirationTimestamp },
  }
}

/** Caps a requested period at the limit. A period of 0 or less selects the limit. */
function atMost(requestedMs: number, limitMs: number): number {
  return requestedMs > 0 ? Math.min(requestedMs, limitMs) : limitMs
}

function recordOf(token: DelegationTokenImage): MetadataRecord {
  return metadataRecord('delegationToken', 0, { ...token, renewers: [...token.renewers] })
}

function removalOf({ tokenId }: DelegationTokenImage): MetadataRecord {
  return metadataRecord('removeDelegationToken', 0, { tokenId })
}
