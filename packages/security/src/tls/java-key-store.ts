/**
 * The Java KeyStore format (JKS), which was keytool's default until Java 8.
 *
 * ```
 * store       := magic: FEEDFEED, version: int32, count: int32, entry*, digest: 20 bytes
 * entry       := 1, alias, time: int64, key: bytes, count: int32, certificate*      a private key with its chain
 *              | 2, alias, time: int64, certificate                                a trusted certificate
 * certificate := type (from version 2 on), bytes
 * alias, type := length: uint16, text
 * bytes       := length: int32, content
 * ```
 *
 * The digest is the SHA-1 of the password, a fixed phrase and all preceding bytes. Certificates are not encrypted, so a
 * store can be read without a password, unverified, as in Java.
 */

import { createHash, timingSafeEqual } from 'node:crypto'
import { bufferOf } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import type { StoreContent, StoreNames, StorePasswords } from './store-content.ts'

const MAGIC = 0xfeedfeed
const PHRASE = 'Mighty Aphrodite'
const DIGEST_BYTES = 20
const PRIVATE_KEY = 1
const CERTIFICATE = 2

export function isJavaKeyStore(bytes: Uint8Array): boolean {
  return bytes.length >= 4 && bufferOf(bytes).readUInt32BE() === MAGIC
}

export function readJavaKeyStore(
  bytes: Uint8Array,
  { store: password, key: keyPassword = password }: StorePasswords,
  { file, passwordSetting }: StoreNames,
): StoreContent {
  const end = bytes.length - DIGEST_BYTES
  if (end < 12) throw damaged(file)
  if (password !== undefined) {
    const digest = createHash('sha1').update(utf16(password)).update(PHRASE).update(bytes.subarray(0, end)).digest()
    if (!timingSafeEqual(digest, bytes.subarray(end))) {
      throw new SecurityConfigError(`${file} cannot be decrypted with ${passwordSetting}, or it is damaged`)
    }
  }
  try {
    return entriesIn(new StoreReader(bytes.subarray(0, end)), (locked) => {
      if (keyPassword === undefined) {
        throw new SecurityConfigError(`the private key of ${file} is encrypted: ${passwordSetting} is missing`)
      }
      const key = decryptKey(locked, keyPassword)
      if (key !== undefined) return key
      throw new SecurityConfigError(`the private key of ${file} cannot be decrypted with ssl.key.password`)
    })
  } catch (error) {
    if (error instanceof RangeError) throw damaged(file, error)
    throw error
  }
}

function entriesIn(reader: StoreReader, open: (locked: Uint8Array) => Uint8Array): StoreContent {
  const certificates: Uint8Array[] = []
  const keys: Uint8Array[] = []
  reader.int32()
  const version = reader.int32()
  const readCertificate = () => {
    if (version > 1) reader.text()
    certificates.push(reader.bytes())
  }
  for (let count = reader.int32(); count > 0; count--) {
    const kind = reader.int32()
    reader.text()
    reader.skip(8)
    if (kind === PRIVATE_KEY) {
      keys.push(open(reader.bytes()))
      for (let left = reader.int32(); left > 0; left--) readCertificate()
    } else if (kind === CERTIFICATE) readCertificate()
    else throw new RangeError(`an entry of kind ${kind}`)
  }
  return { certificates, keys }
}

/**
 * Decrypts a JKS private key, or returns `undefined` for a wrong password. The key is XORed with a stream of chained
 * SHA-1 digests of the password, starting from a salt. A trailing digest of the password and key verifies the result.
 */
function decryptKey(locked: Uint8Array, password: string): Uint8Array | undefined {
  const protectedKey = contentOf(locked)
  if (protectedKey.length < 2 * DIGEST_BYTES) throw new RangeError('a key without salt')
  const secret = utf16(password)
  const hash = (bytes: Uint8Array) => createHash('sha1').update(secret).update(bytes).digest()
  const key = Uint8Array.from(protectedKey.subarray(DIGEST_BYTES, -DIGEST_BYTES))
  let stream: Uint8Array = protectedKey.subarray(0, DIGEST_BYTES)
  for (let index = 0; index < key.length; index += 1) {
    if (index % DIGEST_BYTES === 0) stream = hash(stream)
    key[index]! ^= stream[index % DIGEST_BYTES]!
  }
  return timingSafeEqual(hash(key), protectedKey.subarray(-DIGEST_BYTES)) ? key : undefined
}

/**
 * Extracts the encrypted key from an EncryptedPrivateKeyInfo, a sequence of the algorithm (JKS has only one) and the
 * key.
 */
function contentOf(der: Uint8Array): Uint8Array {
  const info = elementAt(der, 0)
  const algorithm = elementAt(der, info.from)
  const content = elementAt(der, algorithm.to)
  return der.subarray(content.from, content.to)
}

/** Where the content of a DER element begins and ends. */
function elementAt(der: Uint8Array, position: number): { readonly from: number; readonly to: number } {
  const first = der[position + 1] ?? 0
  const sizeOfLength = first > 0x80 ? first - 0x80 : 0
  const from = position + 2 + sizeOfLength
  let length = sizeOfLength === 0 ? first : 0
  for (const byte of der.subarray(position + 2, from)) length = length * 256 + byte
  if (from + length > der.length) throw new RangeError('a key that ends too soon')
  return { from, to: from + length }
}

/** Reads the fields of a JKS file. Throws a `RangeError` if it reads past the end. */
class StoreReader {
  readonly #bytes: Buffer
  #position = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bufferOf(bytes)
  }

  int32(): number {
    const value = this.#bytes.readInt32BE(this.#position)
    this.#position += 4
    return value
  }

  text(): void {
    const length = this.#bytes.readUInt16BE(this.#position)
    this.skip(2 + length)
  }

  bytes(): Uint8Array {
    const length = this.int32()
    const from = this.#position
    this.skip(length)
    return this.#bytes.subarray(from, this.#position)
  }

  skip(length: number): void {
    if (length < 0 || this.#position + length > this.#bytes.length) throw new RangeError('an entry that ends too soon')
    this.#position += length
  }
}

/** Encodes a string as big-endian UTF-16, like Java's chars. */
function utf16(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}

function damaged(file: string, cause?: unknown): SecurityConfigError {
  return new SecurityConfigError(`${file} is a damaged Java keystore`, { cause })
}
