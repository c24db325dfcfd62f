import { createCipheriv, createDecipheriv } from 'node:crypto'
import { HttpError } from '@ottla/http-server'
import type { Platform } from '@ottla/platform'

export const TOKEN_VALID_MS = 3_600_000
const MARK = 'ottla_'
const NONCE_BYTES = 12
const TAG_BYTES = 16

/**
 * OAuth2 tokens for engines that cannot send a password with each request. A token is the encrypted login, so the
 * brokers still verify it, and the server keeps nothing. The key lasts as long as the process.
 */
export class LoginTokens {
  readonly #platform: Pick<Platform, 'clock' | 'random'>
  readonly #key: Uint8Array

  constructor(platform: Pick<Platform, 'clock' | 'random'>) {
    this.#platform = platform
    this.#key = platform.random.bytes(32)
  }

  issue(authorization: string): string {
    const nonce = this.#platform.random.bytes(NONCE_BYTES)
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce)
    const content = JSON.stringify([authorization, this.#platform.clock.now() + TOKEN_VALID_MS])
    return (
      MARK + Buffer.concat([nonce, cipher.update(content), cipher.final(), cipher.getAuthTag()]).toString('base64url')
    )
  }

  /** Returns the login for which the header's token was issued. Any other header is returned as it is. */
  resolve(header: string | undefined): string | undefined {
    if (!header?.toLowerCase().startsWith(`bearer ${MARK}`)) return header
    const bytes = Buffer.from(header.slice(`bearer ${MARK}`.length), 'base64url')
    try {
      const cipher = createDecipheriv('aes-256-gcm', this.#key, bytes.subarray(0, NONCE_BYTES), {
        authTagLength: TAG_BYTES,
      })
      cipher.setAuthTag(bytes.subarray(-TAG_BYTES))
      const content = Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])
      const [authorization, expiresMs] = JSON.parse(content.toString())
      if (this.#platform.clock.now() < expiresMs) return authorization
    } catch (cause) {
      throw new HttpError(401, 'the token is not from this run of the server; log in again', { cause })
    }
    throw new HttpError(401, 'the token has expired; log in again')
  }
}
