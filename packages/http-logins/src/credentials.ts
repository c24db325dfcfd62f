import type { SaslOptions } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { parseAuthorization } from '@ottla/http-server/api'

export const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export type PasswordMechanism = (typeof passwordMechanisms)[number]

/** Status 401, with the error code of Confluent's servers. */
export function loginError(message: string): HttpError {
  return new HttpError(401, message, { errorCode: 40101 })
}

/** Returns the SASL logins to try for an `Authorization` header, in order. */
export function loginsOf(authorization: string, mechanisms: readonly PasswordMechanism[]): SaslOptions[] {
  const credentials = parseAuthorization(authorization)
  if (credentials?.scheme === 'bearer')
    return [{ mechanism: 'OAUTHBEARER', token: () => ({ value: credentials.token }) }]
  const { username = '', password = '' } = credentials ?? {}
  // SASL separates its fields with NUL.
  if (![username, password].every((field) => /^[^\0]+$/.test(field))) {
    throw loginError('the Authorization header is neither Basic with a name and a password, nor Bearer')
  }
  return mechanisms.map((mechanism) => ({ mechanism, username, password }) as SaslOptions)
}
