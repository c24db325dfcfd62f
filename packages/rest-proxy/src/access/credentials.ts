import type { SaslOptions } from '@ottla/client'
import { refusal } from '../refusals.ts'

export const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export type PasswordMechanism = (typeof passwordMechanisms)[number]

/** The Kafka logins that an `Authorization` header may stand for, in the order in which they are tried. */
export function loginsOf(authorization: string, mechanisms: readonly PasswordMechanism[]): SaslOptions[] {
  const [, scheme = '', text = ''] = /^(\w+) +([\w.~+/-]+=*)$/.exec(authorization.trim()) ?? []
  if (scheme.toLowerCase() === 'bearer') return [{ mechanism: 'OAUTHBEARER', token: () => ({ value: text }) }]
  // SASL separates its fields with NUL.
  const [, username, password] = /^([^:\0]+):([^\0]+)$/.exec(Buffer.from(text, 'base64').toString()) ?? []
  if (scheme.toLowerCase() !== 'basic' || username === undefined || password === undefined) {
    throw refusal('authentication', 'the Authorization header is neither Basic with a name and a password, nor Bearer')
  }
  return mechanisms.map((mechanism) => ({ mechanism, username, password }) as SaslOptions)
}
