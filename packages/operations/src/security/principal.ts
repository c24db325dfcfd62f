import type { Principal } from '@ottla/client'
import { UsageError } from '@ottla/record-io'

/** `ann` is `User:ann`. A colon after `=` belongs to the subject of a certificate, and does not end a type. */
export function parsePrincipal(text: string): Principal {
  if (text === '' || text.endsWith(':')) throw new UsageError(`'${text}' is not a valid principal, such as User:ann`)
  // Principals are compared exactly, so this rule would never apply.
  if (/^user:/i.test(text) && !text.startsWith('User:')) throw new UsageError(`'${text}': write the type as User`)
  return /^[^=:]+:/.test(text) ? (text as Principal) : `User:${text}`
}

/** Kafka's tools add no type. */
export function parseTypedPrincipal(text: string): Principal {
  if (!text.includes(':')) throw new UsageError(`'${text}' is not a valid principal, such as User:ann`)
  return text.trim() as Principal
}
