import { readTextFile } from '@ottla/app-kit/text-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import type { SchemaRegistryServerOptions } from '@ottla/schema-registry'
import { fetchText } from './fetch-text.ts'

export interface TokenOptions {
  /** The URL or path of a JWKS. */
  readonly tokenKeys?: string
  readonly tokenIssuer?: string
  readonly tokenAudience?: readonly string[]
  readonly tokenUserClaim?: string
}

/** Converts the token flags to the server's options for verifying an identity provider's tokens. */
export function tokenLoginOf(options: TokenOptions): Pick<SchemaRegistryServerOptions, 'tokens'> {
  const { tokenKeys: keys, tokenIssuer: issuer, tokenAudience: audiences, tokenUserClaim: userClaim } = options
  if (keys === undefined && issuer === undefined && audiences === undefined && userClaim === undefined) return {}
  if (keys === undefined || issuer === undefined || audiences === undefined) {
    throw new UsageError(
      '--token-keys, --token-issuer and --token-audience must be used together, since a provider also issues tokens for other services',
    )
  }
  const keySet = /^[a-z][a-z\d+.-]+:/i.test(keys) ? keysAt(keys) : async () => readTextFile(keys).text
  return { tokens: { keySet, issuer, audiences, ...(userClaim !== undefined && { userClaim }) } }
}

function keysAt(address: string): () => Promise<string> {
  const { protocol, hostname } = URL.canParse(address) ? new URL(address) : { protocol: '', hostname: '' }
  const isNear = ['localhost', '127.0.0.1', '[::1]'].includes(hostname)
  // Signing keys must be fetched securely, because an attacker who can replace them in transit can forge tokens.
  if (protocol !== 'https:' && !(protocol === 'http:' && isNear)) {
    throw new UsageError(`--token-keys: '${address}' is neither a file nor an address with https`)
  }
  return () => fetchText(address)
}
