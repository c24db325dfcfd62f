/** Verifies signatures with jose. This module is imported when the first key set is loaded. */
import { createPublicKey } from 'node:crypto'
import { JOSEError, JWKSMultipleMatchingKeys, JWKSNoMatchingKey } from 'jose/errors'
import { createLocalJWKSet } from 'jose/jwks/local'
import { compactVerify } from 'jose/jws/compact/verify'

const KEYS_MAX = 100

export type SignatureResult = 'valid' | 'invalid' | 'unknown-key' | 'short-key'

/** Parses a JSON Web Key Set, and returns a function that checks the signature of a token against it. */
export function parseKeySet(json: string): (token: string) => Promise<SignatureResult> {
  const { keys } = JSON.parse(json) ?? {}
  if (!Array.isArray(keys)) throw new Error('the response is not a JSON Web Key Set')
  const publicKeys = keys.slice(0, KEYS_MAX).flatMap((key) => {
    try {
      // Providers also publish null members and plain base64, which jose rejects.
      const material = createPublicKey({ key, format: 'jwk' }).export({ format: 'jwk' })
      return [{ ...material, kid: key.kid, alg: key.alg ?? undefined, use: key.use ?? 'sig' }]
    } catch {
      // Skip a secret, or a key type that this Node version does not support.
      return []
    }
  })
  const keySet = createLocalJWKSet({ keys: publicKeys })
  return async (token) => {
    try {
      await compactVerify(token, keySet)
      return 'valid'
    } catch (error) {
      if (error instanceof JWKSNoMatchingKey) return 'unknown-key'
      if (error instanceof TypeError && error.message.includes('modulusLength')) return 'short-key'
      if (!(error instanceof JWKSMultipleMatchingKeys)) return toInvalid(error)
      for await (const key of error)
        if ((await compactVerify(token, key).catch(toInvalid)) !== 'invalid') return 'valid'
      return 'invalid'
    }
  }
}

/** jose throws a TypeError for an RSA key of fewer than 2048 bits. */
function toInvalid(error: unknown): 'invalid' {
  if (error instanceof JOSEError || error instanceof TypeError) return 'invalid'
  throw error
}
