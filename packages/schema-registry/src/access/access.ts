import { createHash, pbkdf2, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { LoginCache, parseAuthorization } from '@ottla/http-server/api'
import type { TokenVerifier } from '@ottla/security'
import { type Operation, parseUsersFile, type StoredPassword, type UsersFile } from './users-file.ts'

/** What a user may do with one resource, such as `Subject:orders-value`. */
export type Rights = (operation: Operation, resource: string) => boolean

const PBKDF2_ROUNDS = 5_000
const SCRYPT_BYTES = 64
const digestBytes = { sha1: 20, sha256: 32, sha512: 64 } as const
/** Stands in for users that are not there, so that the time of an answer does not tell them apart. */
const nobody: StoredPassword = { algorithm: 'scrypt', salt: 'nobody', hash: Buffer.alloc(SCRYPT_BYTES) }

/** Without a file no user has a password, and users with a token of the identity provider may do everything. */
const noFile: Pick<UsersFile, 'users' | 'tokens'> & { readonly rights?: undefined } = {
  users: new Map(),
  tokens: new Map(),
}

export interface RightsSource {
  of(username: string, clientHost: string): Promise<Rights>
}

export interface AccessOptions {
  readonly usersFile?: string | undefined
  /** Knows the tokens of an identity provider. */
  readonly tokens?: TokenVerifier | undefined
  /** Adds to the rights of the file. */
  readonly brokers?: RightsSource | undefined
}

/** The brokers were asked for their rules, and have refused or not answered. */
export class BrokerAclsError extends Error {
  constructor(cause: Error) {
    super(`the brokers do not list their ACLs: ${cause.message}`, { cause })
  }
}

/** Knows users by their passwords or tokens, and what they may do. */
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

  /** From here on the new file counts, for users that have logged in before too. Throws, and changes nothing, where it is not valid. */
  replace(usersFile: string): void {
    this.#file = parseUsersFile(usersFile)
    this.#logins = new LoginCache()
  }

  /**
   * Of whom the header of a request names with the right password or token; undefined for all others. Rejects as `TokenVerifier` does
   * where an identity provider would have to know the token, and with a `BrokerAclsError`.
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
    // Tokens are long and random, so that one round is enough to hide them.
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
