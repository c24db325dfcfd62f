import { timingSafeEqual } from 'node:crypto'
import { KafkaError } from '@ottla/protocol'
import { invalidCredentials } from '../server/sasl-acceptor.ts'
import { exclusiveOr, type ScramCredential, type ScramName, signed, storedKeyOf } from './scram-keys.ts'

export interface ScramRequest {
  /** The user name, or the id of a delegation token if `isToken` is set. */
  readonly username: string
  readonly isToken: boolean
}

/** The broker side of SCRAM as a state machine. Any step may throw SASL_AUTHENTICATION_FAILED with Kafka's message. */
export class ScramServer {
  readonly #mechanism: ScramName
  readonly #nonce: string
  #header = ''
  #firstBare = ''
  #serverFirst = ''
  #clientNonce = ''
  #nonces = ''
  #credential: ScramCredential | undefined

  /** `nonce` must be unique for each login. */
  constructor(mechanism: ScramName, nonce: string) {
    this.#mechanism = mechanism
    this.#nonce = nonce
  }

  /** Reads the client's first message. */
  first(message: string): ScramRequest {
    // Only the GS2 flag `n` is accepted. Like Kafka, reject the channel binding flags `y` and `p=`.
    const match = /^(n,(?:a=([^,]*))?,)(n=([^,]+),r=([^,]+)((?:,[^,]*)*))$/.exec(message)
    if (match === null) throw this.rejection()
    const [, header = '', authorizationId, firstBare = '', name = '', nonce = '', extensions = ''] = match
    const username = unescaped(name)
    if (username === undefined) throw this.rejection()
    if (authorizationId !== undefined && unescaped(authorizationId) !== username) {
      throw new KafkaError(
        'SASL_AUTHENTICATION_FAILED',
        'Authentication failed: Client requested an authorization id that is different from username',
      )
    }
    this.#header = header
    this.#firstBare = firstBare
    this.#clientNonce = nonce
    this.#nonces = nonce + this.#nonce
    return { username, isToken: extensions.split(',').some((one) => one.toLowerCase() === 'tokenauth=true') }
  }

  /** Returns the server's first message, with the credential's salt and iteration count. */
  challenge(credential: ScramCredential): string {
    this.#credential = credential
    const salt = Buffer.from(credential.salt).toString('base64')
    this.#serverFirst = `r=${this.#nonces},s=${salt},i=${credential.iterations}`
    return this.#serverFirst
  }

  /** Verifies the client's proof, and returns the server's signature. */
  final(message: string): string {
    const match = /^(c=([^,]+),r=([^,]+)(?:,[^,]*)*),p=([A-Za-z0-9+/]+=*)$/.exec(message)
    const credential = this.#credential
    if (match === null || credential === undefined) throw this.rejection()
    const [, withoutProof = '', header = '', nonces, proofText = ''] = match
    // librdkafka before 2.6.1 prepends its client nonce to the combined nonce a second time, so that form is accepted
    // too. The server's part of the nonce is still checked in full.
    const isSameNonce = nonces === this.#nonces || nonces === this.#clientNonce + this.#nonces
    const isSameLogin = Buffer.from(header, 'base64').toString() === this.#header && isSameNonce
    const proof = Buffer.from(proofText, 'base64')
    const { storedKey, serverKey } = credential
    if (!isSameLogin || proof.length !== storedKey.length) throw this.rejection()
    const messages = `${this.#firstBare},${this.#serverFirst},${withoutProof}`
    const clientKey = exclusiveOr(proof, signed(this.#mechanism, storedKey, messages))
    if (!timingSafeEqual(storedKeyOf(this.#mechanism, clientKey), storedKey)) throw this.rejection()
    return `v=${Buffer.from(signed(this.#mechanism, serverKey, messages)).toString('base64')}`
  }

  /**
   * Returns the generic authentication error. Use it for an unknown user too, so that the client cannot learn what was
   * wrong.
   */
  rejection(): KafkaError {
    return invalidCredentials(this.#mechanism)
  }

  /** @deprecated Use `rejection`. */
  refusal(): KafkaError {
    return this.rejection()
  }
}

/** Unescapes a SCRAM user name, or returns `undefined` for an invalid `=` escape. */
function unescaped(name: string): string | undefined {
  if (/=(?!2C|3D)/.test(name)) return undefined
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=')
}
