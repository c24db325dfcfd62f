import { readTextFile } from '@ottla/app-kit/text-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import type { SchemaRegistryServerOptions } from '@ottla/schema-registry'
import { fetchText } from './fetch-text.ts'

export interface TokenOptions {
  /** An address, or a file. */
  readonly tokenKeys?: string
  readonly tokenIssuer?: string
  readonly tokenAudience?: readonly string[]
  readonly tokenUserClaim?: string
}

/** What the options say of an identity provider whose tokens let users in. */
export function tokenLoginOf(options: TokenOptions): Pick<SchemaRegistryServerOptions, 'tokens'> {
  const { tokenKeys: keys, tokenIssuer: issuer, tokenAudience: audiences, tokenUserClaim: userClaim } = options
  if (keys === undefined && issuer === undefined && audiences === undefined && userClaim === undefined) return {}
  if (keys === undefined || issuer === undefined || audiences === undefined) {
    throw new UsageError(
      '--token-keys, --token-issuer and --token-audience need each other: tokens are also made for others',
    )
  }
  const keySet = /^[a-z][a-z\d+.-]+:/i.test(keys) ? keysAt(keys) : async () => readTextFile(keys).text
  return { tokens: { keySet, issuer, audiences, ...(userClaim !== undefined && { userClaim }) } }
}

function keysAt(address: string): () => Promise<string> {
  const { protocol, hostname } = URL.canParse(address) ? new URL(address) : { protocol: '', hostname: '' }
  const isNear = ['localhost', '127.0.0.1', '[::1]'].includes(hostname)
  // An attacker who can change the keys on their way can make tokens.
  if (protocol !== 'https:' && !(protocol === 'http:' && isNear)) {
    throw new UsageError(`--token-keys: '${address}' is neither a file nor an address with https`)
  }
  return () => fetchText(address)
}
