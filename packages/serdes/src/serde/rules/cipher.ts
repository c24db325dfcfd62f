import { createCipheriv, createDecipheriv } from 'node:crypto'
import type { Random } from '@ottla/platform'
import type { Algorithm } from '../../keys/key.ts'
import { loadAesSiv } from './optional-libraries.ts'

type AesSiv = Awaited<ReturnType<typeof loadAesSiv>>

const VECTOR_BYTES = 12
const TAG_BYTES = 16
/**
 * The empty associated data for AES-SIV. Tink passes it as one empty component, which gives a different result than
 * passing no component.
 */
const NOTHING = new Uint8Array(0)

/**
 * Encrypts with a data encryption key in Tink's format. For GCM, that is a random IV, the ciphertext and a tag. For
 * SIV, the IV is derived from the data, so equal plaintexts give equal ciphertexts.
 */
export class DataCipher {
  readonly #name: 'aes-128-gcm' | 'aes-256-gcm'
  readonly #key: Uint8Array
  /** The implementation of AES256_SIV, which Node lacks. Undefined for GCM. */
  readonly #siv: AesSiv | undefined

  /** Creates a cipher. `material` is Tink's Protobuf key message: its version, which is 0, and the key. */
  static async create(algorithm: Algorithm, material: Uint8Array): Promise<DataCipher> {
    return new DataCipher(algorithm, material, algorithm === 'AES256_SIV' ? await loadAesSiv() : undefined)
  }

  private constructor(algorithm: Algorithm, material: Uint8Array, siv: AesSiv | undefined) {
    const start = material[0] === 0x08 ? 2 : 0
    const size = material[start + 1] ?? 0
    this.#siv = siv
    this.#name = algorithm === 'AES128_GCM' ? 'aes-128-gcm' : 'aes-256-gcm'
    this.#key = Uint8Array.from(material.subarray(start + 2, start + 2 + size))
    const wanted = { AES128_GCM: 16, AES256_GCM: 32, AES256_SIV: 64 }[algorithm]
    if (size !== wanted || this.#key.length !== wanted) {
      throw new TypeError(`the key has ${this.#key.length} bytes, and ${algorithm} takes ${wanted}`)
    }
  }

  encrypt(data: Uint8Array, random: Random): Buffer {
    if (this.#siv) return Buffer.from(this.#siv(this.#key, NOTHING).encrypt(Uint8Array.from(data)))
    const vector = random.bytes(VECTOR_BYTES)
    const cipher = createCipheriv(this.#name, this.#key, vector)
    return Buffer.concat([vector, cipher.update(data), cipher.final(), cipher.getAuthTag()])
  }

  decrypt(encrypted: Uint8Array): Buffer {
    if (this.#siv) return Buffer.from(this.#siv(this.#key, NOTHING).decrypt(Uint8Array.from(encrypted)))
    const end = encrypted.length - TAG_BYTES
    if (end < VECTOR_BYTES) throw new TypeError(`${encrypted.length} bytes are too few for a ciphertext`)
    const decipher = createDecipheriv(this.#name, this.#key, encrypted.subarray(0, VECTOR_BYTES))
    decipher.setAuthTag(encrypted.subarray(end))
    return Buffer.concat([decipher.update(encrypted.subarray(VECTOR_BYTES, end)), decipher.final()])
  }
}
