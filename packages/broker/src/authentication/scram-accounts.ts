import { createHash } from 'node:crypto'
import {
  type DelegationTokenImage,
  type MetadataImage,
  SCRAM_ITERATIONS_MIN,
  scramKey,
  scramMechanisms,
  tokenHmac,
  tokenSecretOf,
} from '@ottla/metadata'
import {
  clientKeyOf,
  type ScramCredential,
  type ScramName,
  type ScramRequest,
  saltPassword,
  serverKeyOf,
  storedKeyOf,
} from '@ottla/security'
import type { ScramAccount } from '@ottla/security/server'
import type { NodeServices } from '../access/broker-services.ts'

type Shape = Pick<ScramCredential, 'salt' | 'iterations'>

/** Kafka's Java tools generate salts of 25 or 26 base-36 digits. */
const JAVA_SHAPE: Shape = { salt: Buffer.from('0'.repeat(25)), iterations: SCRAM_ITERATIONS_MIN }

/** Looks up the credentials of users and delegation tokens in the metadata image, for one SCRAM mechanism. */
export class ScramAccounts {
  readonly #name: ScramName
  readonly #type: number
  readonly #ofTokens = new WeakMap<DelegationTokenImage, Promise<ScramCredential>>()
  readonly #shapes = new WeakMap<MetadataImage['scramCredentials'], Shape>()

  constructor(name: ScramName) {
    this.#name = name
    this.#type = [...scramMechanisms].find(([, mechanism]) => mechanism.name === name)![0]
  }

  async lookUp({ username, isToken }: ScramRequest, node: NodeServices): Promise<ScramAccount> {
    const { scramCredentials, delegationTokens } = node.metadata.image
    // The decoy credential is computed for known users too, so that timing does not reveal whether a user exists.
    const seed = JSON.stringify([node.clusterId, this.#name, isToken, username])
    const decoy = this.#decoyCredential(seed, isToken ? JAVA_SHAPE : this.#shapeOf(scramCredentials))
    const unknown = { credential: decoy, identity: undefined }
    if (!isToken) {
      const credential = scramCredentials.get(scramKey(this.#type, username))
      return credential === undefined ? unknown : { credential, identity: { user: username } }
    }
    const token = delegationTokens.get(username)
    const secret = tokenSecretOf(node.config)
    if (token === undefined || secret === undefined || token.expirationTimestamp <= node.clock.now()) return unknown
    const credential = this.#ofTokens.get(token) ?? this.#derive(tokenHmac(token, secret).toString('base64'), decoy)
    this.#ofTokens.set(token, credential)
    const user = token.owner.slice(token.owner.indexOf(':') + 1)
    return {
      credential: await credential,
      identity: { user, expiresAtMs: token.expirationTimestamp, isDelegationToken: true },
    }
  }

  /**
   * Builds a decoy credential for an unknown user, so that a client cannot tell that the user does not exist. The salt
   * looks real, and is the same on every broker and after a restart. Its seed contains the cluster id, which a client
   * learns only after it has authenticated.
   */
  #decoyCredential(seed: string, { salt: model, iterations }: Shape): ScramCredential {
    const bytes = createHash('shake256', { outputLength: model.length }).update(seed).digest()
    const isText = /^[0-9a-z]+$/.test(Buffer.from(model).toString('latin1'))
    const salt = isText ? bytes.map((byte) => (byte % 36).toString(36).charCodeAt(0)) : bytes
    const key = storedKeyOf(this.#name, Buffer.from(seed))
    return { salt, iterations, storedKey: key, serverKey: key }
  }

  /**
   * Returns the salt and iteration count that decoy credentials for unknown users imitate. They come from the
   * alphabetically first user, so that all brokers agree.
   */
  #shapeOf(credentials: MetadataImage['scramCredentials']): Shape {
    let shape = this.#shapes.get(credentials)
    if (shape === undefined) {
      const own = [...credentials.values()].filter(({ mechanism }) => mechanism === this.#type)
      shape = own.sort((left, right) => (left.name < right.name ? -1 : 1))[0] ?? JAVA_SHAPE
      this.#shapes.set(credentials, shape)
    }
    return shape
  }

  async #derive(password: string, { salt, iterations }: Shape): Promise<ScramCredential> {
    const name = this.#name
    const salted = await saltPassword(name, password, { salt, iterations })
    return {
      salt,
      iterations,
      storedKey: storedKeyOf(name, clientKeyOf(name, salted)),
      serverKey: serverKeyOf(name, salted),
    }
  }
}
