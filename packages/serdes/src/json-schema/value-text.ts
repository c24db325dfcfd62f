import { createHash } from 'node:crypto'
import { isJsonObject, type Json, JsonNumber, type JsonObject, quoteJson, stringifyJson } from '@ottla/java-compat/json'
import { isReasonable, plainNumber } from './decimal.ts'

/**
 * Returns a string that is equal for values that JSON Schema considers equal: 1 equals 1.0, and key order is ignored.
 */
export function valueText(value: Json, inner: (value: Json) => string = valueText): string {
  if (value instanceof JsonNumber) return isReasonable(value) ? plainNumber(value) : value.text
  if (isJsonObject(value)) {
    const entries = [...value].sort(([one], [other]) => (one < other ? -1 : 1))
    return `{${entries.map(([key, one]) => `${quoteJson(key)}:${inner(one)}`).join(',')}}`
  }
  return Array.isArray(value) ? `[${value.map((one) => inner(one)).join(',')}]` : stringifyJson(value)
}

/**
 * Like `valueText`, but represents each object by a cached hash, so that nested values are not serialized again at
 * every level.
 */
export class ValueTexts {
  readonly #known = new Map<JsonObject, string>()

  readonly of = (value: Json): string => {
    if (!isJsonObject(value)) return valueText(value, this.of)
    let text = this.#known.get(value)
    if (text === undefined) {
      text = createHash('md5').update(valueText(value, this.of)).digest('base64')
      this.#known.set(value, text)
    }
    return text
  }
}
