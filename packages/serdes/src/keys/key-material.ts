import type { Random } from '@ottla/platform'
import type { Algorithm } from './key.ts'

/**
 * The key formats of Google Tink, which all Confluent clients read. Each key is a Protobuf message whose version, 0, is
 * omitted. `field` is the tag of the only remaining field, which holds the key's bytes.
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
