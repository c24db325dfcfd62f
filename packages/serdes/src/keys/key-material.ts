import type { Random } from '@ottla/platform'
import type { Algorithm } from './key.ts'

/**
 * The bytes of a key as Google's Tink writes them, which all clients of Confluent's registry read: a Protobuf message whose version,
 * 0, is left out. `field` is the tag of its one field, the key itself.
 */
const forms: Readonly<Record<Algorithm, { readonly size: number; readonly field: number }>> = {
  AES128_GCM: { size: 16, field: 0x1a },
  AES256_GCM: { size: 32, field: 0x1a },
  /** One half for the synthetic vector, and one for the data. */
  AES256_SIV: { size: 64, field: 0x12 },
}

export function newKeyMaterial(algorithm: Algorithm, random: Random): Buffer {
  const { size, field } = forms[algorithm]
  return Buffer.concat([Uint8Array.of(field, size), random.bytes(size)])
}
