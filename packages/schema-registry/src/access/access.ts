import { createHash, pbkdf2, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { LoginCache, parseAuthorization } from '@ottla/http-server/api'
import type { TokenVerifier } from '@ottla/security'
import { type Operation, parseUsersFile, type StoredPassword, type UsersFile } from './users-file.ts'

/** Checks whether a user may perform an operation on a resource, such as `Subject:orders-value`. */
export type Rights = (operation: Operation, resource: string) => boolean

const PBKDF2_ROUNDS = 5_000
const SCRYPT_BYTES = 64
const digestBytes = { sha1: 20, sha256: 32, sha512: 64 } as const
/** A dummy password that is checked for unknown users, so that response time does not reveal whether a user exists. */
const nobody: StoredPassword = { algorithm: 'scrypt', salt: 'nobody', hash: Buffer.alloc(SCRYPT_BYTES) }

/**
 * Without a users file there are no passwords. Users with an identity provider's token may do everything, unless broker
 * ACLs are used.
 */
const noFile: Pick<UsersFile, 'users' | 'tokens'> & { readonly rights?: undefined } = {
  users: new Map(),
  tokens: new Map(),
}

export interface RightsSource {
  of(username: string, clientHost: string): Promise<Rights>
}

export interface AccessOptions {
  readonly usersFile?: string | undefined
  /** Verifies tokens from an identity provider. */
  readonly tokens?: TokenVerifier | undefined
  /** Grants permissions from the brokers' ACLs, in addition to those in the users file. */
  readonly brokers?: RightsSource | undefined
}

/** Thrown when the brokers reject or do not respond to a request for their ACLs. */
export class BrokerAclsError extends Error {
  constructor(cause: Error) {
    super(`the brokers do not list their ACLs: ${cause.message}`, { cause })
  }
}

/** Authenticates users by password or token, and determines their permissions. */
export class Access {
  readonly #tokens: TokenVerifier | undefined
  readonly #brokers: RightsSource | undefined
  #file: UsersFile | typeof noFile
  #logins = new LoginCache<string | undefined>()

  constructor({ usersFile, tokens, brokers }: AccessOptions) {
    this.#file = usersFile === undefined ? noFile : parseUsersFile(usersFile)
    this.#tokens = tokens
    this.#brokers = brokers
  }

  /**
   * Replaces the users file, also for users who have already logged in. If the new file is invalid, it throws and
   * changes nothing.
   */
  replace(usersFile: string): void {
    this.#file = parseUsersFile(usersFile)
    this.#logins = new LoginCache()
  }

  /**
   * Returns the permissions of the user in an `Authorization` header, or undefined if the credentials are wrong.
   * Rejects with `TokenVerifier`'s errors for an identity provider's token, and with a `BrokerAclsError` if the ACLs
   * cannot be listed.
   */
  async rightsOf(authorization: string | undefined, clientHost = ''): Promise<Rights | undefined> {
    const file = this.#file
    const username = await this.#usernameOf(authorization ?? '', file)
    if (username === undefined) return undefined
    const { rights } = file
    const byBrokers = await this.#brokers?.of(username, clientHost).catch((cause: Error) => {
      throw new BrokerAclsError(cause)
    })
    if (rights === undefined) return byBrokers ?? (() => true)
    const own = rights.filter((right) => right.username === username)
    return (operation, resource) =>
      own.some((right) => (operation === 'Read' || right.operation === 'Write') && right.resource.test(resource)) ||
      byBrokers?.(operation, resource) === true
  }

  async #usernameOf(authorization: string, file: UsersFile | typeof noFile): Promise<string | undefined> {
    const credentials = parseAuthorization(authorization)
    if (credentials === undefined) return undefined
    // Tokens are long and random, so a single hash round is enough to protect them.
    if (credentials.scheme === 'bearer') {
      const known = file.tokens.get(createHash('sha256').update(credentials.token).digest('base64'))
      return known ?? this.#tokens?.userOf(credentials.token)
    }
    return this.#logins.verify(authorization, async () => {
      const stored = file.users.get(credentials.username)
      const isRight = await isPassword(credentials.password, stored ?? nobody)
      return isRight && stored !== undefined ? credentials.username : undefined
    })
  }
}

async function isPassword(password: string, { algorithm, salt, hash }: StoredPassword): Promise<boolean> {
  const made =
    algorithm === 'scrypt'
      ? await promisify<string, string, number, Buffer>(scrypt)(password, salt, SCRYPT_BYTES)
      : await promisify(pbkdf2)(password, salt, PBKDF2_ROUNDS, digestBytes[algorithm], algorithm)
  return made.length === hash.length && timingSafeEqual(made, hash)
}
