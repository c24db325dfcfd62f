import { createHash, timingSafeEqual } from 'node:crypto'
import { HttpError } from '../http-error.ts'

export type Credentials =
  | { readonly scheme: 'basic'; readonly username: string; readonly password: string }
  | { readonly scheme: 'bearer'; readonly token: string }

/** Parses an `Authorization` header. Returns `undefined` if it is missing, malformed, or neither Basic nor Bearer. */
export function parseAuthorization(header: string | undefined): Credentials | undefined {
  const [, scheme, value] = /^(basic|bearer) +([\w.~+/-]+=*)$/i.exec(header?.trim() ?? '') ?? []
  if (value === undefined) return undefined
  if (scheme!.toLowerCase() === 'bearer') return { scheme: 'bearer', token: value }
  const [, username, password = ''] = /^([^:]*):(.*)$/s.exec(Buffer.from(value, 'base64').toString()) ?? []
  return username === undefined ? undefined : { scheme: 'basic', username, password }
}

/** Status 401. `challenge` is the `WWW-Authenticate` header, such as `Basic realm="Kafka Connect"`. */
export function unauthorized(message: string, challenge: string, cause?: unknown): HttpError {
  return new HttpError(401, message, { cause, headers: { 'www-authenticate': challenge } })
}

/** Returns a function that checks an `Authorization` header against pairs of user name and password, in constant time. */
export function createPasswordCheck(
  users: Iterable<readonly [username: string, password: string]>,
): (header: string | undefined) => boolean {
  // Digests have equal lengths, so the comparison does not reveal the length of a password either.
  const digestOf = (username: string, password: string) =>
    createHash('sha256').update(`${username}:${password}`).digest()
  const digests = [...users].map((user) => digestOf(...user))
  return (header) => {
    const credentials = parseAuthorization(header)
    if (credentials?.scheme !== 'basic') return false
    const given = digestOf(credentials.username, credentials.password)
    return digests.some((digest) => timingSafeEqual(digest, given))
  }
}
