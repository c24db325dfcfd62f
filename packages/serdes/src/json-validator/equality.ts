import { isJsonObject, type Json, JsonNumber } from '@ottla/java-compat/json'
import { isRecord } from './check.ts'

const DEPTH_MAX = 1000

/** A set of values with JSON Schema's equality, which ignores key order. */
export class ValueSet {
  readonly #primitives = new Set<unknown>()
  readonly #composites = new Set<string>()

  has(value: unknown): boolean {
    if (typeof value !== 'object' || value === null) return this.#primitives.has(value)
    return this.#composites.size > 0 && this.#composites.has(canonicalText(value, 0))
  }

  /** Returns whether the value is new. */
  add(value: unknown): boolean {
    const isComposite = typeof value === 'object' && value !== null
    const set: Set<unknown> = isComposite ? this.#composites : this.#primitives
    const { size } = set
    return set.add(isComposite ? canonicalText(value, 0) : value).size > size
  }
}

/** Converts parsed JSON to the value that `JSON.parse` would return. */
export function plainValue(json: Json): unknown {
  if (json instanceof JsonNumber) return Number(json.text)
  if (isJsonObject(json)) return Object.fromEntries([...json].map(([key, one]) => [key, plainValue(one)]))
  return Array.isArray(json) ? json.map(plainValue) : json
}

function canonicalText(value: unknown, depth: number): string {
  if (depth > DEPTH_MAX) throw new RangeError(`the value is nested more than ${DEPTH_MAX} levels deep`)
  if (Array.isArray(value)) return `[${value.map((item) => canonicalText(item, depth + 1))}]`
  if (!isRecord(value)) return JSON.stringify(value)
  const keys = Object.keys(value).sort()
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalText(value[key], depth + 1)}`)}}`
}
