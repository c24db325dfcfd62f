import type { ConsumedRecord } from '@ottla/client'

/** Key and value as JSON, where a schema says what they are. */
export interface JsonTexts {
  readonly keyJson?: string | undefined
  readonly valueJson?: string | undefined
  /** Set if the JSON is Avro in its readable form: the union branches that it shows without their wrapper. Only filters use it. */
  readonly avroBranches?: readonly string[] | undefined
}

/** The big-endian formats of Java's IntegerSerializer, LongSerializer, FloatSerializer and DoubleSerializer, and a UUID as 16 bytes. */
export const primitiveTypes = ['int', 'long', 'float', 'double', 'uuid'] as const

export type PrimitiveType = (typeof primitiveTypes)[number]

/** Set for a part whose JSON does not come from a schema. */
export interface BuiltInFormats {
  readonly keyFormat?: PrimitiveType | 'json'
  readonly valueFormat?: PrimitiveType | 'json'
}

export type ShownRecord = ConsumedRecord & JsonTexts & BuiltInFormats

/** A view of the same bytes, not a copy. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
