import type { Serde } from './serde.ts'

/** A serde that passes bytes through unchanged. */
export function bytes(): Serde<Uint8Array> {
  return { serialize: (value) => value, deserialize: (value) => value, isImmediate: true }
}
