import type { Random } from '@ottla/platform'
import type { Algorithm } from './key.ts'

/**
 * The size and encoding of each algorithm's key in Google Tink's format, which all Confluent clients read. A key is a
 * Protobuf message with a version, omitted because it is 0, and the key's bytes. `field` is the Protobuf tag of the
 * field that holds the bytes.
 */
const forms: Readonly<Record<Algorithm, { readonly size: number; readonly field: number }>> = {
  AES128_GCM: { size: 16, field: 0x1a },
  AES256_GCM: { size: 32, field: 0x1a },
  /** One half of the key is for the synthetic IV, and one for the data. */
  AES256_SIV: { size: 64, field: 0x12 },
}

/** Generates a random data key in Tink's format. */
export function newKeyMaterial(algorithm: Algorithm, random: Random): Buffer {
  const { size, field } = forms[algorithm]
  return Buffer.concat([Uint8Array.of(field, size), random.bytes(size)])
}
