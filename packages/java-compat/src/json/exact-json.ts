/** Ordinary JavaScript values as JSON, with bigints for 64-bit integers such as ids and log sequence numbers. */
import { JsonReader } from './json-reader.ts'

/** Matches an integer of at most 20 characters, which is the length of the longest int64 including its sign. */
const INT64 = /^(?=.{1,20}$)-?\d+$/

/**
 * Like `JSON.parse`, but an integer beyond 2^53 that has at most 20 characters becomes a bigint.
 *
 * @example
 * parseExactJson('{"id":9223372036854775807}') // { id: 9223372036854775807n }
 */
export function parseExactJson(text: string): unknown {
  const parsed: unknown = JSON.parse(text)
  if (!/\d{16}/.test(text)) return parsed
  return new JsonReader(text).readPlain((number) => (INT64.test(number) ? BigInt(number) : Number(number) + 0))
}

/** Like `JSON.stringify`, but writes a bigint as a number. With `isSorted`, equal values result in equal strings. */
export function stringifyExactJson(value: unknown, options: { readonly isSorted?: boolean } = {}): string {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map((item) => stringifyExactJson(item, options)).join(',')}]`
  if (!hasOnlyFields(value)) return JSON.stringify(value ?? null)
  const names = Object.keys(value).filter((name) => value[name] !== undefined)
  if (options.isSorted) names.sort()
  return `{${names.map((name) => `${JSON.stringify(name)}:${stringifyExactJson(value[name], options)}`).join(',')}}`
}

function hasOnlyFields(value: unknown): value is Readonly<Record<string, unknown>> {
  const isObject = Object.prototype.toString.call(value) === '[object Object]'
  return isObject && typeof (value as { toJSON?: unknown }).toJSON !== 'function'
}
