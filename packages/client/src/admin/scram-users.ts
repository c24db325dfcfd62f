import { alterUserScramCredentialsApi, describeUserScramCredentialsApi } from '@ottla/protocol/messages'
import { type ScramName, saltPassword } from '@ottla/security'
import { describeCode } from '../errors.ts'
import type { Router } from '../routing.ts'
import { Codes } from './codes.ts'
import { askEach, atAny, atController } from './requests/ask-each.ts'
import { inRounds } from './requests/in-rounds.ts'
import { indexBy } from './results/index-by.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

const mechanisms = new Codes<ScramName>({ 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 })

/** The mechanism and iteration count of a stored SCRAM credential. */
export interface ScramCredentialInfo {
  /** The SCRAM mechanism of the credential. */
  readonly mechanism: ScramName | 'unknown'
  /** How many times the password was hashed. */
  readonly iterations: number
}

/** A SCRAM password to set for a user. */
export interface NewScramCredential {
  /** The name of the user. */
  readonly user: string
  /** The SCRAM mechanism of the credential. */
  readonly mechanism: ScramName
  /** The password. The client salts and hashes it, so it never leaves this process. */
  readonly password: string
  /** The number of hash iterations. Defaults to 4096. */
  readonly iterations?: number
}

const SALT_BYTES = 24
const ITERATIONS = 4_096

/**
 * Manages SCRAM credentials, which are stored in the cluster metadata (KIP-554). Available as
 * `client.admin.scramUsers`.
 */
export class ScramUserAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Returns the mechanisms and iteration counts of the given users, or of all users. Secrets are never returned. */
  async describe(
    users?: readonly string[],
  ): Promise<Outcome<{ user: string }, { credentials: readonly ScramCredentialInfo[] }>[]> {
    type Described = Outcome<{ user: string }, { credentials: readonly ScramCredentialInfo[] }>
    const [found] = await askEach<null, { described: Described[] }>(this.#router, [null], {
      place: atAny,
      ask: async (connection) => {
        const response = await connection.send(describeUserScramCredentialsApi, {
          users: users?.map((name) => ({ name })) ?? null,
        })
        throwIfFailed(response.errorCode, response.errorMessage)
        const described = response.results.map(({ user, errorCode, errorMessage, credentialInfos }): Described => {
          const error = describeCode(errorCode, user, errorMessage)
          const credentials = credentialInfos.map(({ mechanism, iterations }) => ({
            mechanism: mechanisms.wordOf(mechanism),
            iterations,
          }))
          return error === undefined ? { user, credentials, error } : { user, error }
        })
        return [{ described }]
      },
    })
    if (found instanceof Error) throw found
    return found!.described
  }

  /** Sets users' passwords, replacing any existing credential for the same mechanism. */
  async set(credentials: readonly NewScramCredential[]): Promise<Outcome<{ user: string }>[]> {
    const upsertions = await Promise.all(
      credentials.map(async ({ user: name, mechanism, password, iterations = ITERATIONS }) => {
        const salt = this.#router.random.bytes(SALT_BYTES)
        const saltedPassword = await saltPassword(mechanism, password, { salt, iterations })
        return { name, mechanism: mechanisms.codeOf(mechanism), iterations, salt, saltedPassword }
      }),
    )
    return this.#alter(upsertions, (chosen) => ({ upsertions: chosen }))
  }

  /** Deletes users' credentials for the given mechanisms. */
  async delete(
    credentials: readonly {
      /** The name of the user. */
      readonly user: string
      /** The SCRAM mechanism of the credential. */
      readonly mechanism: ScramName
    }[],
  ): Promise<Outcome<{ user: string }>[]> {
    const deletions = credentials.map(({ user, mechanism }) => ({
      name: user,
      mechanism: mechanisms.codeOf(mechanism),
    }))
    return this.#alter(deletions, (chosen) => ({ deletions: chosen }))
  }

  async #alter<Change extends { readonly name: string }>(
    changes: readonly Change[],
    requestOf: (chosen: Change[]) => Parameters<typeof alterUserScramCredentialsApi.request.write>[1],
  ): Promise<Outcome<{ user: string }>[]> {
    const altered = await askEach<Change, object>(this.#router, changes, {
      place: atController(this.#router),
      // A user may appear only once in a request, even with different mechanisms.
      ask: (connection, asked) =>
        inRounds(
          asked,
          ({ name }) => name,
          async (chosen) => {
            const response = await connection.send(alterUserScramCredentialsApi, requestOf(chosen))
            const byUser = indexBy(response.results, ({ user }) => user)
            return chosen.map(({ name }) => {
              const result = byUser.get(name)
              return result && (describeCode(result.errorCode, name, result.errorMessage) ?? {})
            })
          },
        ),
    })
    return outcomesOf(
      changes.map(({ name }) => ({ user: name })),
      altered,
    )
  }
}
