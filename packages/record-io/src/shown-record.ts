import type { ConsumedRecord } from '@ottla/client'

/** Key and value as JSON, where a schema says what they are. */
export interface JsonTexts {
  readonly keyJson?: string | undefined
  readonly valueJson?: string | undefined
  /** Set if the JSON is Avro in its readable form. Only searches use it. */
  readonly avro?: ReadableAvro | undefined
}

export interface ReadableAvro {
  /** The union branches that are shown without their wrapper. */
  readonly branches: readonly string[]
  /** Returns a part in Avro's JSON encoding, or `undefined` if that part is not Avro. */
  standardJson(part: 'key' | 'value'): string | undefined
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

/** Tests the decoded JSON of a part. Avro is tested in both forms, so that a search finds what a user has seen in either. */
export function someJson(record: JsonTexts, part: 'key' | 'value', test: (json: string) => boolean): boolean {
  const shown = record[`${part}Json`]
  if (shown !== undefined && test(shown)) return true
  const standard = record.avro?.standardJson(part)
  return standard !== undefined && test(standard)
}
