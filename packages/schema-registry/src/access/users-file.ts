/**
 * The registry's users and permissions, in a JSON format that Karapace also reads:
 *
 * ```json
 * {
 *   "users": [{ "username": "ann", "algorithm": "scrypt", "salt": "...", "password": "..." }],
 *   "tokens": [{ "username": "build", "sha256": "..." }],
 *   "acls": [{ "username": "ann", "operation": "Write", "resource": "Subject:orders-.*" }]
 * }
 * ```
 *
 * `password` and `sha256` are base64-encoded hashes. Karapace ignores `tokens`. `resource` is a regular expression that
 * is matched against the start of `Subject:NAME`, `Config:NAME`, or `Config:` for the global config. Write permission
 * implies read permission.
 */
export interface UsersFile {
  readonly users: ReadonlyMap<string, StoredPassword>
  /** User names, keyed by the base64-encoded hash of their token. */
  readonly tokens: ReadonlyMap<string, string>
  readonly rights: readonly Right[]
}

export interface StoredPassword {
  readonly algorithm: (typeof algorithms)[number]
  readonly salt: string
  readonly hash: Buffer
}

export interface Right {
  readonly username: string
  readonly operation: Operation
  readonly resource: RegExp
}

export type Operation = 'Read' | 'Write'

/** Thrown for an invalid users file. */
export class UsersFileError extends Error {}

const SHA256_BYTES = 32
const algorithms = ['scrypt', 'sha1', 'sha256', 'sha512'] as const

export function parseUsersFile(text: string): UsersFile {
  const { users, tokens, acls } = objectOf(parseJson(text), 'the file')
  return {
    users: new Map(listOf(users, 'users').map(parseUser)),
    tokens: parseTokens(listOf(tokens ?? [], 'tokens')),
    rights: listOf(acls ?? [], 'acls').map(parseRight),
  }
}

function parseTokens(list: readonly unknown[]): ReadonlyMap<string, string> {
  const tokens = new Map<string, string>()
  for (const [index, given] of list.entries()) {
    const place = `tokens[${index}]`
    const { username, sha256 } = objectOf(given, place)
    if (!isText(username)) throw new UsersFileError(`${place}: username has to be a string`)
    const hash = Buffer.from(isText(sha256) ? sha256 : '', 'base64')
    if (hash.length !== SHA256_BYTES) {
      throw new UsersFileError(`${place}: sha256 has to be the SHA-256 hash of the token, in base64`)
    }
    const key = hash.toString('base64')
    if (tokens.has(key)) throw new UsersFileError(`${place}: ${tokens.get(key)} has the same token`)
    tokens.set(key, username)
  }
  return tokens
}

function parseUser(given: unknown, index: number): [string, StoredPassword] {
  const place = `users[${index}]`
  const { username, algorithm: name, salt, password } = objectOf(given, place)
  const algorithm = algorithms.find((one) => one === name)
  if (algorithm === undefined) throw new UsersFileError(`${place}: algorithm has to be one of ${algorithms.join(', ')}`)
  if (!isText(username) || username.includes(':'))
    throw new UsersFileError(`${place}: username has to be a string without a colon`)
  if (!isText(salt) || !isText(password)) throw new UsersFileError(`${place}: salt and password have to be strings`)
  return [username, { algorithm, salt, hash: Buffer.from(password, 'base64') }]
}

function parseRight(given: unknown, index: number): Right {
  const place = `acls[${index}]`
  const { username, operation, resource } = objectOf(given, place)
  if (operation !== 'Read' && operation !== 'Write')
    throw new UsersFileError(`${place}: operation has to be Read or Write`)
  if (!isText(username) || !isText(resource))
    throw new UsersFileError(`${place}: username and resource have to be strings`)
  try {
    return { username, operation, resource: new RegExp(`^(?:${resource})`, 'u') }
  } catch (cause) {
    throw new UsersFileError(`${place}: resource is not a valid pattern: ${(cause as Error).message}`, { cause })
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new UsersFileError('it is not valid JSON', { cause })
  }
}

function isText(given: unknown): given is string {
  return typeof given === 'string' && given !== ''
}

function listOf(given: unknown, name: string): readonly unknown[] {
  if (Array.isArray(given)) return given
  throw new UsersFileError(`${name} has to be a list`)
}

function objectOf(given: unknown, name: string): Readonly<Record<string, unknown>> {
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) return given as Record<string, unknown>
  throw new UsersFileError(`${name} has to be a JSON object`)
}
