import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto'
import type { Random } from '@ottla/platform'
import type { KeyEncryptionKey } from './key.ts'

/** A key management service, as far as the registry needs one: it uses keys that never leave it. */
export interface KeyService {
  encrypt(kek: KeyEncryptionKey, material: Uint8Array): Promise<Uint8Array>
  decrypt(kek: KeyEncryptionKey, encrypted: Uint8Array): Promise<Uint8Array>
}

const CIPHER = 'aes-128-gcm'
const KEY_BYTES = 16
const VECTOR_BYTES = 12
const TAG_BYTES = 16

/**
 * `local-kms`: no service, but a secret that all who use the key know. It is in the `kmsProps` of the key, or given to each program.
 * What it encrypts is a random vector, the data, and a tag.
 */
export class LocalKeyService implements KeyService {
  readonly #random: Random
  readonly #secret: string | undefined

  constructor(random: Random, secret?: string) {
    this.#random = random
    this.#secret = secret
  }

  async encrypt(kek: KeyEncryptionKey, material: Uint8Array): Promise<Uint8Array> {
    const vector = this.#random.bytes(VECTOR_BYTES)
    const cipher = createCipheriv(CIPHER, this.#keyOf(kek), vector)
    return Buffer.concat([vector, cipher.update(material), cipher.final(), cipher.getAuthTag()])
  }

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
