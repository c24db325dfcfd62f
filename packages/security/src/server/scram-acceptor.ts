import type { Random } from '@ottla/platform'
import type { ScramCredential, ScramName } from '../sasl/scram-keys.ts'
import { type ScramRequest, ScramServer } from '../sasl/scram-server.ts'
import { invalidCredentials, type SaslAcceptor, type SaslIdentity, type SaslStep } from './sasl-acceptor.ts'

export interface ScramAccount {
  readonly credential: ScramCredential
  /**
   * The account's identity, or `undefined` for an unknown user. An unknown user gets a fake credential, so that the
   * login fails at the same step as with a wrong password.
   */
  readonly identity: SaslIdentity | undefined
}

export type ScramLookup = (request: ScramRequest) => ScramAccount | Promise<ScramAccount>

const NONCE_BYTES = 16
/**
 * The size limit for a SCRAM message. Real messages have a few hundred bytes, and the server keeps the client's first
 * message in memory until the login ends.
 */
const MESSAGE_BYTES_MAX = 8 * 1024

export class ScramAcceptor implements SaslAcceptor {
  claimedUser: string | undefined
  readonly #mechanism: ScramName
  readonly #server: ScramServer
  readonly #lookUp: ScramLookup
  #account: ScramAccount | undefined

  constructor(mechanism: ScramName, lookUp: ScramLookup, random: Random) {
    this.#mechanism = mechanism
    this.#server = new ScramServer(mechanism, Buffer.from(random.bytes(NONCE_BYTES)).toString('hex'))
    this.#lookUp = lookUp
  }

  async step(message: Uint8Array): Promise<SaslStep> {
    if (message.length > MESSAGE_BYTES_MAX) {
      throw invalidCredentials(this.#mechanism, new Error(`the message exceeds ${MESSAGE_BYTES_MAX} bytes`))
    }
    const text = Buffer.from(message).toString()
    if (this.#account === undefined) {
      const request = this.#server.first(text)
      this.claimedUser = request.username
      this.#account = await this.#lookUp(request)
      return { reply: Buffer.from(this.#server.challenge(this.#account.credential)) }
    }
    const reply = Buffer.from(this.#server.final(text))
    const { identity } = this.#account
    if (identity === undefined) throw invalidCredentials(this.#mechanism)
    return { reply, identity }
  }
}
