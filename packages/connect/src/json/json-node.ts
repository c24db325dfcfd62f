import { JsonNumber, type PlainJson } from '@ottla/java-compat/json'
import { Decimal } from '../values/decimal.ts'

/**
 * JSON as converters read it: what JSON.parse gives, but that a number may be a Numeral. It is one wherever a number of JavaScript
 * would lose something: digits, or that the producer wrote `1.0` and not `1`.
 */
export type JsonNode = PlainJson<Numeral>

export class Numeral extends JsonNumber {
  /** Zero has no sign here: Java reads -0.0 as an exact number first. */
  toNumber(): number {
    return Number(this.text) + 0
  }

  toDecimal(): Decimal | undefined {
    return Decimal.parse(this.text)
  }

  /** The whole part as Java makes an int64 of it: its lowest 64 bits. */
  toInt64(): bigint {
    return this.toDecimal()?.lowBits(64) ?? 0n
  }
}

export function isObject(node: JsonNode | undefined): node is { readonly [name: string]: JsonNode } {
  return typeof node === 'object' && node !== null && !Array.isArray(node) && !(node instanceof Numeral)
}

export function kindOf(node: JsonNode | undefined): string {
  if (node === undefined) return 'nothing'
  if (node === null) return 'null'
  if (Array.isArray(node)) return 'an array'
  if (node instanceof Numeral || typeof node === 'number') return 'a number'
  return typeof node === 'object' ? 'an object' : `a ${typeof node}`
}
