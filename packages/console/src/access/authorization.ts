import type { Credentials } from '../console-options.ts'

/** Returns the HTTP headers that pass a signed-in user's login on to Connect or the SQL server. */
export function loginHeaders(credentials: Credentials | undefined): Record<string, string> {
  if (credentials === undefined) return {}
  if ('token' in credentials) return { authorization: `Bearer ${credentials.token}` }
  return { authorization: `Basic ${Buffer.from(`${credentials.username}:${credentials.password}`).toString('base64')}` }
}
