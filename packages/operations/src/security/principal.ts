import type { Principal } from '@ottla/client'
import { UsageError } from '@ottla/record-io'

/**
 * Parses a principal, where `ann` means `User:ann`. A colon after `=` is part of a certificate subject, not a type
 * separator.
 */
export function parsePrincipal(text: string): Principal {
  if (text === '' || text.endsWith(':')) throw new UsageError(`'${text}' is not a valid principal, such as User:ann`)
  // Principals are case-sensitive, so an ACL for `user:ann` would never match.
  if (/^user:/i.test(text) && !text.startsWith('User:')) throw new UsageError(`'${text}': write the type as User`)
  return /^[^=:]+:/.test(text) ? (text as Principal) : `User:${text}`
}

/** Parses a principal that must include its type, as in Kafka's tools. */
export function parseTypedPrincipal(text: string): Principal {
  if (!text.includes(':')) throw new UsageError(`'${text}' is not a valid principal, such as User:ann`)
  return text.trim() as Principal
}
