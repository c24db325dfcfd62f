import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto'
import type { Random } from '@ottla/platform'
import type { KeyEncryptionKey } from './key.ts'

/** The operations of a key management service (KMS) that the registry needs. The service's own keys never leave it. */
export interface KeyService {
  /** Encrypts a data key with a key encryption key. */
  encrypt(kek: KeyEncryptionKey, material: Uint8Array): Promise<Uint8Array>
  /** Decrypts a data key with a key encryption key. */
  decrypt(kek: KeyEncryptionKey, encrypted: Uint8Array): Promise<Uint8Array>
}

const CIPHER = 'aes-128-gcm'
const KEY_BYTES = 16
const VECTOR_BYTES = 12
const TAG_BYTES = 16

/**
 * The `local-kms` provider, which derives its key from a shared secret instead of calling a service. The secret is in
 * the key's `kmsProps`, or is passed to each application. A ciphertext consists of a random IV, the data and a tag.
 */
export class LocalKeyService implements KeyService {
  readonly #random: Random
  readonly #secret: string | undefined

  constructor(random: Random, secret?: string) {
    this.#random = random
    this.#secret = secret
  }

  /** Encrypts a data key with AES-GCM, under a key derived from the secret. */
  async encrypt(kek: KeyEncryptionKey, material: Uint8Array): Promise<Uint8Array> {
    const vector = this.#random.bytes(VECTOR_BYTES)
    const cipher = createCipheriv(CIPHER, this.#keyOf(kek), vector)
    return Buffer.concat([vector, cipher.update(material), cipher.final(), cipher.getAuthTag()])
  }

  /** Decrypts a data key. Rejects if the secret is missing or wrong. */
  async decrypt(kek: KeyEncryptionKey, encrypted: Uint8Array): Promise<Uint8Array> {
    if (encrypted.length < VECTOR_BYTES + TAG_BYTES) throw new Error('the encrypted key is too short')
    const end = encrypted.length - TAG_BYTES
    const decipher = createDecipheriv(CIPHER, this.#keyOf(kek), encrypted.subarray(0, VECTOR_BYTES))
    decipher.setAuthTag(encrypted.subarray(end))
    return Buffer.concat([decipher.update(encrypted.subarray(VECTOR_BYTES, end)), decipher.final()])
  }

  #keyOf({ kmsProps }: KeyEncryptionKey): Uint8Array {
    const secret = kmsProps.secret ?? this.#secret
    if (secret === undefined) throw new Error('"secret" is neither in its kmsProps nor given to the registry')
    return new Uint8Array(hkdfSync('sha256', secret, '', '', KEY_BYTES))
  }
}
