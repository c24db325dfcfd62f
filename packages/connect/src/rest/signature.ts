/** Requests between workers are signed with the session key of the config topic (KIP-507). */
import { createHmac } from 'node:crypto'

export const SIGNATURE_HEADER = 'x-connect-authorization'
export const ALGORITHM_HEADER = 'x-connect-request-signature-algorithm'

/** Computes a request signature. `key` is base64-encoded, and `algorithm` is a Java name such as `HmacSHA256`. */
export function sign(body: string, { key, algorithm }: { readonly key: string; readonly algorithm: string }): Buffer {
  return createHmac(algorithm.toLowerCase().replace(/^hmac/, ''), Buffer.from(key, 'base64')).update(body).digest()
}
