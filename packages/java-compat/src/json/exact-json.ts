/** Plain JSON in which 64-bit integers stay exact. Offsets hold them: log sequence numbers, ids, nanoseconds. */
import { isPlainObject } from '../values/struct.ts'
import { int64 } from '../values/typed-number.ts'
import { isObject, type JsonNode, Numeral } from './json-node.ts'
import { parseWholeJson } from './json-reader.ts'

/** The sign and the digits of the longest int64. */
const INT64_CHARACTERS_MAX = 20

/** Like JSON.parse, with a bigint for an integer beyond 2^53. */
export function parseExactJson(text: string): unknown {
  const parsed: unknown = JSON.parse(text)
  return /\d{16}/.test(text) ? exactValue(parseWholeJson(text, 'every digit') ?? null) : parsed
}

function exactValue(node: JsonNode): unknown {
  if (node instanceof Numeral) {
    return node.isWhole && node.text.length <= INT64_CHARACTERS_MAX ? int64(BigInt(node.text)) : node.toNumber()
  }
  if (Array.isArray(node)) return node.map(exactValue)
  if (!isObject(node)) return node
  return Object.fromEntries(Object.entries(node).map(([name, value]) => [name, exactValue(value)]))
}

/** Like JSON.stringify, and it takes bigints. With `isSorted`, equal values give equal texts. */
export function exactJson(value: unknown, options: { readonly isSorted?: boolean } = {}): string {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map((item) => exactJson(item, options)).join(',')}]`
  if (!isPlainObject(value)) return JSON.stringify(value ?? null)
  const names = Object.keys(value).filter((name) => value[name] !== undefined)
  if (options.isSorted) names.sort()
  return `{${names.map((name) => `${JSON.stringify(name)}:${exactJson(value[name], options)}`).join(',')}}`
}
