import { createHash, createHmac, pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'

const hashes = {
  'SCRAM-SHA-256': { name: 'sha256', sizeBytes: 32 },
  'SCRAM-SHA-512': { name: 'sha512', sizeBytes: 64 },
} as const

export type ScramName = keyof typeof hashes
export const scramNames = Object.keys(hashes) as readonly ScramName[]

/** The credential that a broker stores for a password. It can verify a login, but cannot be used to log in. */
export interface ScramCredential {
  readonly salt: Uint8Array
  readonly iterations: number
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
}

/** Derives the salted password with PBKDF2, off the calling thread. */
export function saltPassword(
  mechanism: ScramName,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): Promise<Uint8Array> {
  const { name, sizeBytes } = hashes[mechanism]
  return promisify(pbkdf2)(password, salt, iterations, sizeBytes, name)
}

export function clientKeyOf(mechanism: ScramName, saltedPassword: Uint8Array): Uint8Array {
  return signed(mechanism, saltedPassword, 'Client Key')
}

export function serverKeyOf(mechanism: ScramName, saltedPassword: Uint8Array): Uint8Array {
  return signed(mechanism, saltedPassword, 'Server Key')
}

export function storedKeyOf(mechanism: ScramName, clientKey: Uint8Array): Uint8Array {
  return createHash(hashes[mechanism].name).update(clientKey).digest()
}

export function signed(mechanism: ScramName, key: Uint8Array, text: string): Uint8Array {
  return createHmac(hashes[mechanism].name, key).update(text).digest()
}

/** XORs two arrays of equal length. */
export function exclusiveOr(left: Uint8Array, right: Uint8Array): Uint8Array {
  return left.map((byte, index) => byte ^ right[index]!)
}
