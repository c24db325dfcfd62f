import { createHmac } from 'node:crypto'
import type { BrokerConfig } from '@ottla/broker-config'
import { KafkaError } from '@ottla/protocol'
import type { CreateDelegationTokenRequest } from '@ottla/protocol/messages'
import type { DelegationTokenImage } from './image.ts'

interface PrincipalParts {
  readonly principalType: string
  readonly principalName: string
}

/** The key that signs delegation tokens; undefined if they are disabled. */
export function tokenSecretOf(config: BrokerConfig): string | undefined {
  return (config.delegationTokenSecretKey ?? config.delegationTokenMasterKey)?.reveal() || undefined
}

export function requireTokenSecret(config: BrokerConfig): string {
  const secret = tokenSecretOf(config)
  if (secret === undefined) throw new KafkaError('DELEGATION_TOKEN_AUTH_DISABLED')
  return secret
}

/** A token object belongs to one node, whose secret cannot change while it runs. */
const hmacs = new WeakMap<DelegationTokenImage, Buffer>()

/** The password of a token. The metadata log does not contain it: every node derives it, as Kafka does. */
export function tokenHmac(token: DelegationTokenImage, secret: string): Buffer {
  const hmac = hmacs.get(token) ?? createHmac('sha512', secret).update(token.tokenId).digest()
  hmacs.set(token, hmac)
  return hmac
}

/** The owner, the requester and the renewers may see, renew and expire a token. */
export function isPartyTo({ owner, requester, renewers }: DelegationTokenImage, principal: string): boolean {
  return principal === owner || principal === requester || renewers.includes(principal)
}

export function ownerOf(
  { ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest,
  requester: string,
): string {
  return ownerPrincipalName ? `${ownerPrincipalType || 'User'}:${ownerPrincipalName}` : requester
}

/** Owner and requester as the fields of a response. Versions before 3 have no requester. */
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
