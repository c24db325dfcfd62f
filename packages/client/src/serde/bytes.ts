import type { Serde } from './serde.ts'

export const keepBytes = (value: Uint8Array): Uint8Array => value

/** A serde that passes bytes through unchanged. */
export function bytes(): Serde<Uint8Array> {
  return { serialize: keepBytes, deserialize: keepBytes, isImmediate: true }
}
