import type { Serde } from './serde.ts'

/** A serde for booleans as one byte, compatible with Kafka's BooleanSerializer. */
export function boolean(): Serde<boolean> {
  return {
    isImmediate: true,
    serialize: (value) => Uint8Array.of(value ? 1 : 0),
    deserialize: (bytes) => {
      if (bytes.length === 1 && bytes[0]! <= 1) return bytes[0] === 1
      throw new RangeError(`${Buffer.from(bytes).toString('hex')} is not true (01) or false (00)`)
    },
  }
}
