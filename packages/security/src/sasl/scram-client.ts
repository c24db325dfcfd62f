import { timingSafeEqual } from 'node:crypto'
import type { Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { PasswordLogin } from './plain.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'
import {
  clientKeyOf,
  exclusiveOr,
  type ScramCredential,
  type ScramName,
  saltPassword,
  serverKeyOf,
  signed,
  storedKeyOf,
} from './scram-keys.ts'

/** Fewer iterations would let an eavesdropper brute-force the password. Kafka's brokers have the same minimum. */
const ITERATIONS_MIN = 4_096
/** More than any broker uses. The limit keeps a malicious server from exhausting the client's CPU. */
const ITERATIONS_MAX = 1_000_000

export interface ScramLogin extends PasswordLogin {
  /** Username and password are the id and the HMAC of a delegation token (KIP-48). */
  readonly isToken?: boolean | undefined
}

/**
 * SASL/SCRAM (RFC 5802): both sides prove that they know the password without revealing it. The salted password is
 * cached, because every connection of a client needs the same one.
 */
export function scramMechanism(mechanism: ScramName, login: ScramLogin, random: Random): SaslMechanism {
  const { username, password } = login
  let known: { readonly key: string; readonly salted: Promise<Uint8Array> } | undefined
  const saltedFor = (challenge: ScramChallenge) => {
    const key = `${challenge.iterations} ${Buffer.from(challenge.salt).toString('base64')}`
    if (known?.key !== key) known = { key, salted: saltPassword(mechanism, password, challenge) }
    return known.salted
  }
  return {
    mechanism,
    advice: login.isToken
      ? 'check the id and the HMAC of the delegation token, and whether it has expired'
      : `check the password, and that user ${username} has a credential for ${mechanism}`,
    async authenticate({ send }) {
      const client = new ScramClient(mechanism, login, Buffer.from(random.bytes(18)).toString('base64'))
      const challenge = client.challenge(textOf(await send(Buffer.from(client.first()))))
      const proof = client.final(await saltedFor(challenge))
      client.verify(textOf(await send(Buffer.from(proof))))
    },
  }
}

export type ScramChallenge = Pick<ScramCredential, 'salt' | 'iterations'>

/** The client side of SCRAM as a synchronous state machine. Any step may throw SASL_AUTHENTICATION_FAILED. */
export class ScramClient {
  readonly #mechanism: ScramName
  readonly #nonce: string
  readonly #firstBare: string
  #serverFirst = ''
  #nonces = ''
  #serverSignature: Uint8Array | undefined

  /** `nonce` must be unique for each login. */
  constructor(mechanism: ScramName, { username, isToken }: Omit<ScramLogin, 'password'>, nonce: string) {
    this.#mechanism = mechanism
    this.#nonce = nonce
    const name = username.replaceAll('=', '=3D').replaceAll(',', '=2C')
    this.#firstBare = `n=${name},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
  }

  first(): string {
    return `n,,${this.#firstBare}`
  }

  /** Parses the server's first message, and returns the salt and iteration count. */
  challenge(serverFirst: string): ScramChallenge {
    const match = /^r=([^,]+),s=([A-Za-z0-9+/]+=*),i=(\d{1,10})(?:,|$)/.exec(serverFirst)
    if (match === null) throw unproven('its challenge cannot be read')
    const [, nonces = '', salt = '', iterationsText] = match
    if (!nonces.startsWith(this.#nonce) || nonces.length === this.#nonce.length) {
      throw unproven('its challenge belongs to another login')
    }
    const iterations = Number(iterationsText)
    if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
      throw unproven(
        `it asks for ${iterations} iterations, but only ${ITERATIONS_MIN} to ${ITERATIONS_MAX} are accepted`,
      )
    }
    this.#serverFirst = serverFirst
    this.#nonces = nonces
    return { salt: Buffer.from(salt, 'base64'), iterations }
  }

  /** Returns the client's final message, which proves that it knows the password. */
  final(saltedPassword: Uint8Array): string {
    const mechanism = this.#mechanism
    // `biws` is the base64 of the GS2 header `n,,`. Including it in the proof protects it from tampering.
    const withoutProof = `c=biws,r=${this.#nonces}`
    const messages = `${this.#firstBare},${this.#serverFirst},${withoutProof}`
    const clientKey = clientKeyOf(mechanism, saltedPassword)
    const proof = exclusiveOr(clientKey, signed(mechanism, storedKeyOf(mechanism, clientKey), messages))
    this.#serverSignature = signed(mechanism, serverKeyOf(mechanism, saltedPassword), messages)
    return `${withoutProof},p=${Buffer.from(proof).toString('base64')}`
  }

  /** Verifies the server's final message, which proves that the server knows the credential too. */
  verify(serverFinal: string): void {
    const signature = Buffer.from(/^v=([A-Za-z0-9+/]+=*)(?:,|$)/.exec(serverFinal)?.[1] ?? '', 'base64')
    const expected = this.#serverSignature
    if (expected === undefined || signature.length !== expected.length || !timingSafeEqual(signature, expected)) {
      throw unproven('its signature is wrong')
    }
  }
}

function unproven(why: string): KafkaError {
  return new KafkaError('SASL_AUTHENTICATION_FAILED', `the broker has not shown that it knows the password: ${why}`)
}

function textOf(message: Uint8Array): string {
  return Buffer.from(message).toString()
}
