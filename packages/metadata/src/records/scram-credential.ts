import { createHash, createHmac } from 'node:crypto'
import { type MetadataRecord, metadataRecord } from './record.ts'

/** As records and requests have the mechanisms. */
export const scramMechanisms: ReadonlyMap<number, { readonly name: string; readonly hash: 'sha256' | 'sha512' }> =
  new Map([
    [1, { name: 'SCRAM-SHA-256', hash: 'sha256' }],
    [2, { name: 'SCRAM-SHA-512', hash: 'sha512' }],
  ])

export const SCRAM_ITERATIONS_MIN = 4096
/** More would let each login cost the broker seconds. */
export const SCRAM_ITERATIONS_MAX = 16_384

export interface ScramSecret {
  readonly name: string
  /** One of `scramMechanisms`. */
  readonly mechanism: number
  readonly iterations: number
  readonly salt: Uint8Array
  /** Not the password: what a hash of that many iterations has made of it and the salt. */
  readonly saltedPassword: Uint8Array
}

/** Only keys that are derived from the password are kept (RFC 5802), and no user can log in with those. */
export function scramCredentialRecord({ saltedPassword, ...known }: ScramSecret): MetadataRecord {
  const { hash } = scramMechanisms.get(known.mechanism)!
  const clientKey = createHmac(hash, saltedPassword).update('Client Key').digest()
  return metadataRecord('userScramCredential', 0, {
    ...known,
    storedKey: createHash(hash).update(clientKey).digest(),
    serverKey: createHmac(hash, saltedPassword).update('Server Key').digest(),
  })
}
