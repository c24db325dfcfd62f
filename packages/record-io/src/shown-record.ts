import type { ConsumedRecord } from '@ottla/client'

/** A record's key and value as JSON, if a schema could decode them. */
export interface JsonTexts {
  readonly keyJson?: string | undefined
  readonly valueJson?: string | undefined
  /** Set if the JSON is Avro in its readable form. Only searches use it. */
  readonly avro?: ReadableAvro | undefined
}

export interface ReadableAvro {
  /**
   * The names of the union branches whose values are shown directly, without the wrapper object that Avro's JSON
   * encoding puts around them.
   */
  readonly branches: readonly string[]
  /** Returns the key or value in Avro's JSON encoding, or `undefined` if it is not Avro. */
  standardJson(part: 'key' | 'value'): string | undefined
}

/** The big-endian formats of Java's IntegerSerializer, LongSerializer, FloatSerializer and DoubleSerializer, and a UUID as 16 bytes. */
export const primitiveTypes = ['int', 'long', 'float', 'double', 'uuid'] as const

export type PrimitiveType = (typeof primitiveTypes)[number]

/** The format of a key or value that was decoded without a schema. */
export interface BuiltInFormats {
  readonly keyFormat?: PrimitiveType | 'json'
  readonly valueFormat?: PrimitiveType | 'json'
}

export type ShownRecord = ConsumedRecord & JsonTexts & BuiltInFormats

/**
 * Tests the decoded JSON of a key or value. Avro is tested in both its readable and standard forms, so that a search
 * matches either.
 */
export function someJson(record: JsonTexts, part: 'key' | 'value', test: (json: string) => boolean): boolean {
  const shown = record[`${part}Json`]
  if (shown !== undefined && test(shown)) return true
  const standard = record.avro?.standardJson(part)
  return standard !== undefined && test(standard)
}
