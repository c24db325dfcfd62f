import { parseDecimal } from '@ottla/java-compat/decimal'
import { isJsonObject, type Json, JsonNumber, type JsonObject } from '@ottla/java-compat/json'
import { formatJson } from '../case.ts'

/**
 * A key or value that a query wrote. A `bigint` is an integer, a `number` is a double that is compared with a tolerance,
 * and a `JsonNumber` is a decimal that is compared with its scale.
 */
export type Decoded = null | boolean | string | bigint | number | JsonNumber | readonly Decoded[] | DecodedObject

export interface DecodedObject extends ReadonlyMap<string, Decoded> {}

const TOLERANCE = 0.000001

export function decodeJson(json: Json, isExact = true): Decoded {
  if (json instanceof JsonNumber) return json.isWhole ? BigInt(json.text) : isExact ? json : Number(json.text)
  if (isJsonObject(json)) return new Map([...json].map(([name, item]) => [name, decodeJson(item, isExact)]))
  return Array.isArray(json) ? json.map((item) => decodeJson(item, isExact)) : (json as Decoded)
}

/** Compares by the rules of ksqlDB's test runner, for which an expected field that is missing counts as null. */
export function matches(expected: Json, actual: Decoded | undefined): boolean {
  if (actual instanceof Map) {
    if (!isJsonObject(expected) || expected.size !== actual.size) return false
    return [...expected].every(([name, item]) =>
      matches(item, actual.get(actual.has(name) ? name : name.toUpperCase()) ?? null),
    )
  }
  if (Array.isArray(actual)) {
    if (!Array.isArray(expected) || expected.length !== actual.length) return false
    return expected.every((item, index) => matches(item, actual[index]))
  }
  if (typeof actual === 'bigint') return expected instanceof JsonNumber && toInteger(expected) === actual
  if (typeof actual === 'number') {
    if (!Number.isFinite(actual)) return expected === String(actual)
    return expected instanceof JsonNumber && Math.abs(Number(expected.text) - actual) < TOLERANCE
  }
  if (!(actual instanceof JsonNumber)) return expected === actual
  const wanted =
    expected instanceof JsonNumber || typeof expected === 'string' ? parseDecimal(toText(expected)) : undefined
  const found = parseDecimal(actual.text)
  // A case may write a number such as 1.0E12 with all its digits.
  if (wanted?.scale === 0 && found !== undefined && found.scale < 0) return wanted.unscaled === toInteger(actual)
  return wanted !== undefined && wanted.unscaled === found?.unscaled && wanted.scale === found.scale
}

export function formatDecoded(value: Decoded): string {
  if (value instanceof JsonNumber) return value.text
  if (Array.isArray(value)) return `[${value.map(formatDecoded).join(',')}]`
  if (!(value instanceof Map)) return typeof value === 'string' ? JSON.stringify(value) : String(value)
  return `{${[...value].map(([name, item]) => `${JSON.stringify(name)}:${formatDecoded(item)}`).join(',')}}`
}

export function toText(json: Json): string {
  return typeof json === 'string' ? json : formatJson(json)
}

/** Converts a number or a numeric string to an exact decimal. */
export function toDecimal(json: Json): { unscaled: bigint; scale: number } {
  const decimal = parseDecimal(toText(json))
  if (decimal === undefined) throw new Error(`the case has ${formatJson(json)} in place of a number`)
  return decimal
}

/** Returns the unscaled value of a number at the given scale. Further digits are cut off. */
export function toInteger(json: Json, targetScale = 0): bigint {
  const { unscaled, scale } = toDecimal(json)
  const shift = targetScale - scale
  return shift >= 0 ? unscaled * 10n ** BigInt(shift) : unscaled / 10n ** BigInt(-shift)
}

/** Returns the value of a record's field, whose name the case may write in any letter case. */
export function findField(json: Json, name: string): Json {
  const object = toObject(json)
  if (object.has(name)) return object.get(name) ?? null
  return [...object].find(([key]) => key.toUpperCase() === name.toUpperCase())?.[1] ?? null
}

export function toObject(json: Json): JsonObject {
  if (isJsonObject(json)) return json
  throw new Error(`the case has ${formatJson(json)} in place of an object`)
}

/** Returns the elements of an array. An object becomes entries with a key and a value, as Connect stores maps. */
export function toElements(json: Json): readonly Json[] {
  if (Array.isArray(json)) return json
  return [...toObject(json)].map(([key, value]) => new Map(Object.entries({ key, value })))
}

/** Converts entries with a key and a value back to an object. */
export function fromEntries(entries: readonly Decoded[]): Decoded {
  return new Map((entries as DecodedObject[]).map((entry) => [String(entry.get('key')), entry.get('value') ?? null]))
}

/** ksqlDB's test runner reports empty bytes as null. */
export function decodeBytes(bytes: Uint8Array): Decoded {
  return bytes.length === 0 ? null : Buffer.from(bytes).toString('base64')
}
