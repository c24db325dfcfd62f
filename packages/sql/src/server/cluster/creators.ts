import { parseAuthorization } from '@ottla/http-server/api'
import type { CommandState } from '../commands/command-state.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import type { SqlCaller } from './caller.ts'

export const PROTECTION_SETTING = 'ksql.authorization.protect.sources'

/** Returns whether only its creator may change a stream or table without permission to write its topic. */
export function protectsSources(settings: SqlSettings, { knowsCreators }: CommandState): boolean {
  return settings.isGiven(PROTECTION_SETTING) ? settings.get(PROTECTION_SETTING) : knowsCreators
}

/** Names a login that the brokers have verified. Returns undefined for a token without a subject. */
export function nameLogin({ authorization }: SqlCaller): string | undefined {
  if (authorization === undefined) return 'server'
  const credentials = parseAuthorization(authorization)
  if (credentials?.scheme !== 'bearer') return credentials && `user:${credentials.username}`
  try {
    const subject: unknown = JSON.parse(Buffer.from(credentials.token.split('.')[1] ?? '', 'base64url').toString())?.sub
    return typeof subject === 'string' ? `token:${subject}` : undefined
  } catch {
    // The token is not a JWT.
    return undefined
  }
}
