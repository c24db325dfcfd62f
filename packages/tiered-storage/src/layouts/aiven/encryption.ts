import {
  constants,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  privateDecrypt,
  publicEncrypt,
  webcrypto,
} from 'node:crypto'
import type { Disk, Random } from '@ottla/platform'
import { RemoteStorageError } from '../../errors.ts'
import { concatenate } from '../../objects/object-store.ts'

const IV_BYTES = 12
const KEY_BYTES = 32
/** Encryption adds the IV and the 16-byte authentication tag to each chunk. */
export const ENCRYPTION_OVERHEAD_BYTES = IV_BYTES + 16
const OAEP = { padding: constants.RSA_PKCS1_OAEP_PADDING, oaepHash: 'sha3-512' }

export interface EncryptionSettings {
  /** The id of the key pair that protects new segments. The other pairs only decrypt older segments. */
  readonly activeId: string
  readonly pairs: ReadonlyMap<string, { readonly publicKeyFile: string; readonly privateKeyFile: string }>
}

/** The `encryption` field of a manifest. */
export interface WrappedKey {
  readonly dataKey: string
  readonly aad: string
}

/** Web Crypto rejects a view of a `SharedArrayBuffer`. */
type Unshared = Uint8Array<ArrayBuffer>

/** The AES-256-GCM key of one segment. It uses Web Crypto, which works on other threads. */
export class SegmentKey {
  readonly #key: webcrypto.CryptoKey
  readonly #aad: Unshared

  private constructor(key: webcrypto.CryptoKey, aad: Unshared) {
    this.#key = key
    this.#aad = aad
  }

  static async from(key: Uint8Array, aad: Uint8Array): Promise<SegmentKey> {
    const imported = await webcrypto.subtle.importKey('raw', key as Unshared, 'AES-GCM', false, ['encrypt', 'decrypt'])
    return new SegmentKey(imported, aad as Unshared)
  }

  async encrypt(bytes: Uint8Array, random: Random): Promise<Uint8Array> {
    const iv = new Uint8Array(random.bytes(IV_BYTES))
    const algorithm = { name: 'AES-GCM', iv, additionalData: this.#aad }
    const sealed = await webcrypto.subtle.encrypt(algorithm, this.#key, bytes as Unshared)
    return concatenate([iv, new Uint8Array(sealed)])
  }

  /** Rejects if the bytes were changed after their encryption. */
  async decrypt(bytes: Uint8Array): Promise<Uint8Array> {
    const algorithm = { name: 'AES-GCM', iv: bytes.subarray(0, IV_BYTES), additionalData: this.#aad }
    return new Uint8Array(await webcrypto.subtle.decrypt(algorithm, this.#key, bytes.subarray(IV_BYTES) as Unshared))
  }
}

/** The RSA key pairs that protect the keys of segments. */
export class KeyRing {
  readonly #activeId: string
  readonly #pairs: ReadonlyMap<string, { publicKey: KeyObject; privateKey: KeyObject }>

  private constructor(activeId: string, pairs: ReadonlyMap<string, { publicKey: KeyObject; privateKey: KeyObject }>) {
    this.#activeId = activeId
    this.#pairs = pairs
  }

  /** Reads the PEM files, and checks that each private key decrypts what its public key encrypts. */
  static async load(disk: Disk, { activeId, pairs }: EncryptionSettings): Promise<KeyRing> {
    const loaded = new Map<string, { publicKey: KeyObject; privateKey: KeyObject }>()
    for (const [id, { publicKeyFile, privateKeyFile }] of pairs) {
      try {
        const publicKey = createPublicKey(Buffer.from(await disk.readFile(publicKeyFile)))
        const privateKey = createPrivateKey(Buffer.from(await disk.readFile(privateKeyFile)))
        if (!createPublicKey(privateKey).equals(publicKey))
          throw new Error('the public key does not match the private key')
        privateDecrypt(
          { key: privateKey, ...OAEP },
          publicEncrypt({ key: publicKey, ...OAEP }, new Uint8Array(KEY_BYTES)),
        )
        loaded.set(id, { publicKey, privateKey })
      } catch (cause) {
        const message =
          `cannot use the encryption key pair ${id} (${publicKeyFile}, ${privateKeyFile}): ${(cause as Error).message}. ` +
          'The files must hold an RSA key pair of at least 2048 bits in PEM format'
        throw new RemoteStorageError('settings', message, { cause })
      }
    }
    return new KeyRing(activeId, loaded)
  }

  async createKey(random: Random): Promise<{ key: SegmentKey; wrapped: WrappedKey }> {
    const secret = new Uint8Array(random.bytes(KEY_BYTES))
    const aad = Buffer.from(random.bytes(KEY_BYTES))
    const sealed = publicEncrypt({ key: this.#pairs.get(this.#activeId)!.publicKey, ...OAEP }, secret)
    const wrapped = { dataKey: `${this.#activeId}:${sealed.toString('base64')}`, aad: aad.toString('base64') }
    return { key: await SegmentKey.from(secret, aad), wrapped }
  }

  /** Decrypts the key in the manifest `objectKey`. */
  async unwrap({ dataKey, aad }: WrappedKey, objectKey: string): Promise<SegmentKey> {
    const colon = dataKey.lastIndexOf(':')
    const id = dataKey.slice(0, Math.max(colon, 0))
    const pair = this.#pairs.get(id)
    if (pair === undefined) {
      const message = `${objectKey} is encrypted with the key pair ${id}. Add that pair to rsm.config.encryption.key.pairs`
      throw new RemoteStorageError('settings', message)
    }
    try {
      const secret = privateDecrypt({ key: pair.privateKey, ...OAEP }, Buffer.from(dataKey.slice(colon + 1), 'base64'))
      return await SegmentKey.from(secret, Buffer.from(aad, 'base64'))
    } catch (cause) {
      const message = `the key pair ${id} does not decrypt ${objectKey}: the pair was replaced, or the object is corrupt`
      throw new RemoteStorageError('corrupt', message, { cause })
    }
  }
}
