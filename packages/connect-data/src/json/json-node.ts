import { JsonNumber, type PlainJson } from '@ottla/java-compat/json'
import { Decimal } from '../values/decimal.ts'

/**
 * A parsed JSON value. It is like the result of JSON.parse, except that a number is a Numeral if a JavaScript number
 * would lose information: digits, or the difference between `1.0` and `1`.
 */
export type JsonNode = PlainJson<Numeral>

/** A JSON number that keeps its original digits. */
export class Numeral extends JsonNumber {
  /** Converts to a JavaScript number. Negative zero becomes zero, because Java parses -0.0 as a BigDecimal first. */
  toNumber(): number {
    return Number(this.text) + 0
  }

  /** Converts to an exact Decimal. */
  toDecimal(): Decimal | undefined {
    return Decimal.parse(this.text)
  }

  /** Returns the lowest 64 bits of the integer part, as Java's conversion to long does. */
  toInt64(): bigint {
    return this.toDecimal()?.lowBits(64) ?? 0n
  }
}

/** Whether a parsed JSON value is an object. */
export function isObject(node: JsonNode | undefined): node is { readonly [name: string]: JsonNode } {
  return typeof node === 'object' && node !== null && !Array.isArray(node) && !(node instanceof Numeral)
}

/** Formats a node as compact JSON, in which numbers keep their digits. */
export function formatNode(node: JsonNode | undefined): string {
  if (node instanceof Numeral) return node.text
  if (Array.isArray(node)) return `[${node.map(formatNode).join(',')}]`
  if (!isObject(node)) return JSON.stringify(node ?? null)
  return `{${Object.entries(node)
    .map(([name, item]) => `${JSON.stringify(name)}:${formatNode(item)}`)
    .join(',')}}`
}

export function kindOf(node: JsonNode | undefined): string {
  if (node === undefined) return 'nothing'
  if (node === null) return 'null'
  if (Array.isArray(node)) return 'an array'
  if (node instanceof Numeral || typeof node === 'number') return 'a number'
  return typeof node === 'object' ? 'an object' : `a ${typeof node}`
}
