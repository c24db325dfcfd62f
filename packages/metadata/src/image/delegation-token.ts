import { createHmac } from 'node:crypto'
import type { BrokerConfig } from '@ottla/broker-config'
import { KafkaError } from '@ottla/protocol'
import type { CreateDelegationTokenRequest } from '@ottla/protocol/messages'
import type { DelegationTokenImage } from './image.ts'

interface PrincipalParts {
  readonly principalType: string
  readonly principalName: string
}

/** Returns the key that signs delegation tokens, or undefined if they are disabled. */
export function tokenSecretOf(config: BrokerConfig): string | undefined {
  return (config.delegationTokenSecretKey ?? config.delegationTokenMasterKey)?.reveal() || undefined
}

export function requireTokenSecret(config: BrokerConfig): string {
  const secret = tokenSecretOf(config)
  if (secret === undefined) throw new KafkaError('DELEGATION_TOKEN_AUTH_DISABLED')
  return secret
}

/**
 * Caches each token's HMAC. This is safe because a token object belongs to one node, whose secret cannot change while
 * it runs.
 */
const hmacs = new WeakMap<DelegationTokenImage, Buffer>()

/**
 * Computes a token's HMAC, which is its password. It is not in the metadata log: every node derives it, as in Kafka.
 */
export function tokenHmac(token: DelegationTokenImage, secret: string): Buffer {
  const hmac = hmacs.get(token) ?? createHmac('sha512', secret).update(token.tokenId).digest()
  hmacs.set(token, hmac)
  return hmac
}

/** Whether a principal is the token's owner, requester or a renewer. These may describe, renew and expire the token. */
export function isPartyTo({ owner, requester, renewers }: DelegationTokenImage, principal: string): boolean {
  return principal === owner || principal === requester || renewers.includes(principal)
}

export function ownerOf(
  { ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest,
  requester: string,
): string {
  return ownerPrincipalName ? `${ownerPrincipalType || 'User'}:${ownerPrincipalName}` : requester
}

/** Converts a token's owner and requester to response fields. Versions before 3 have no requester. */
export function partiesOf({ owner, requester }: Pick<DelegationTokenImage, 'owner' | 'requester'>, apiVersion: number) {
  const { principalType, principalName } = partsOf(apiVersion >= 3 ? requester : ':')
  return { ...partsOf(owner), tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName }
}

export function principalOf({ principalType, principalName }: PrincipalParts): string {
  return `${principalType}:${principalName}`
}

export function partsOf(principal: string): PrincipalParts {
  const colon = principal.indexOf(':')
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) }
}
