import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'

/** A minimal SCRAM client, independent of Ottla's, that replays a recorded exchange with the broker's new nonce. */
export class ScramReplay {
  readonly #hash: 'sha256' | 'sha512'
  #firstBare = ''
  #challenge = ''
  #recordedNonce = ''
  #signature = ''

  constructor(mechanism: string) {
    this.#hash = mechanism.endsWith('256') ? 'sha256' : 'sha512'
  }

  get user(): string {
    return (/^n=([^,]*)/.exec(this.#firstBare)?.[1] ?? '').replaceAll('=2C', ',').replaceAll('=3D', '=')
  }

  /** Returns the recorded client message with the nonce and proof of the current exchange. */
  send(recorded: string, password: string): string {
    if (!recorded.startsWith('c=')) {
      this.#firstBare = recorded.split(',').slice(2).join()
      return recorded
    }
    const [, nonce = '', salt = '', iterations] = /^r=([^,]*),s=([^,]*),i=(\d+)/.exec(this.#challenge) ?? []
    const message = recorded.replace(this.#recordedNonce, () => nonce)
    const withoutProof = /^(.*),p=[\w+/=]+$/.exec(message)?.[1]
    if (withoutProof === undefined) return message
    const sign = (key: Uint8Array, text: string) => createHmac(this.#hash, key).update(text).digest()
    const sizeBytes = this.#hash === 'sha256' ? 32 : 64
    const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), sizeBytes, this.#hash)
    const signed = [this.#firstBare, this.#challenge, withoutProof].join()
    const clientKey = sign(salted, 'Client Key')
    const mask = sign(createHash(this.#hash).update(clientKey).digest(), signed)
    this.#signature = `v=${sign(sign(salted, 'Server Key'), signed).toString('base64')}`
    return `${withoutProof},p=${Buffer.from(clientKey.map((byte, index) => byte ^ mask[index]!)).toString('base64')}`
  }

  /**
   * Masks the random parts of the actual and the recorded server message. An invalid signature is left unmasked, so
   * that it shows as a difference.
   */
  receive(seen: string, recorded: string): [seen: string, recorded: string] {
    if (seen.startsWith('r=')) this.#challenge = seen
    if (recorded.startsWith('r=')) this.#recordedNonce = recorded.slice('r='.length).split(',')[0]!
    const masked = (text: string) => text.replace(/^r=[^,]+,s=[^,]+/, 'nonce and salt')
    return [
      seen === this.#signature && seen !== '' ? 'v=right' : masked(seen),
      masked(recorded).replace(/^v=.*/, 'v=right'),
    ]
  }
}

/**
 * The maximum duration of the recording. A JWT whose issue time is further from the first JWT's was misdated on
 * purpose.
 */
const RECORDING_SECONDS = 300

/**
 * Shifts the times in a recorded unsigned JWT to the present. `beganAt` is the issue time of the recording's first JWT.
 */
export function withTimesOfNow(message: string, beganAt: number): string {
  return message.replace(/(?<=\.)eyJ[\w-]+/, (part) => {
    const claims = claimsIn(part)
    const then = claims.iat !== undefined && Math.abs(claims.iat - beganAt) < RECORDING_SECONDS ? claims.iat : beganAt
    for (const name of ['iat', 'exp'] as const) {
      if (claims[name] !== undefined) claims[name] += Math.floor(Date.now() / 1000) - then
    }
    return Buffer.from(JSON.stringify(claims)).toString('base64url')
  })
}

export function claimsIn(part: string): { iat?: number; exp?: number } {
  return JSON.parse(Buffer.from(part, 'base64url').toString())
}
