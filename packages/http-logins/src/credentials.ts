import type { SaslOptions } from '@ottla/client'
import { parseAuthorization } from '@ottla/http-server/api'
import { refusal } from '../errors.ts'

export const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export type PasswordMechanism = (typeof passwordMechanisms)[number]

/** Returns the SASL logins to try for an `Authorization` header, in order. */
export function loginsOf(authorization: string, mechanisms: readonly PasswordMechanism[]): SaslOptions[] {
  const credentials = parseAuthorization(authorization)
  if (credentials?.scheme === 'bearer')
    return [{ mechanism: 'OAUTHBEARER', token: () => ({ value: credentials.token }) }]
  const { username = '', password = '' } = credentials ?? {}
  // SASL separates its fields with NUL.
  if (![username, password].every((field) => /^[^\0]+$/.test(field))) {
    throw refusal('authentication', 'the Authorization header is neither Basic with a name and a password, nor Bearer')
  }
  return mechanisms.map((mechanism) => ({ mechanism, username, password }) as SaslOptions)
}
