/** A JSON number as it was written. A JavaScript number would change 9223372036854775807, and would not distinguish 1.0 from 1. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  /** Whether the number is written without a fraction and without an exponent. */
  get isWhole(): boolean {
    return /^-?\d+$/.test(this.text)
  }
}

/**
 * A JSON object as a Map, which keeps the order of all keys. A JavaScript object would move keys such as "2024" to the
 * front.
 */
export type JsonObject = ReadonlyMap<string, Json>

/** A JSON value that keeps the digits of its numbers and the order of its keys. */
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject

export function isJsonObject(value: Json | undefined): value is JsonObject {
  return value instanceof Map
}
