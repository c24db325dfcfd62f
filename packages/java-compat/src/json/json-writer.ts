import { formatDouble } from '../numbers.ts'
import { isJsonObject, type Json, JsonNumber } from './json-tree.ts'

/**
 * Writes a value without spaces, as Jackson does. Integers keep their digits. Other numbers are written as doubles unless
 * `formatFraction` writes them differently.
 *
 * @example
 * stringifyJson(parseJson('{ "a": 1e3 }')) // '{"a":1000.0}'
 * stringifyJson(parseJson('1.50'), ({ text }) => text) // '1.50'
 */
export function stringifyJson(value: Json, formatFraction: (number: JsonNumber) => string = asDouble): string {
  if (value === null || typeof value === 'boolean') return String(value)
  if (typeof value === 'string') return quoteJson(value)
  if (value instanceof JsonNumber) return value.text === '-0' ? '0' : value.isWhole ? value.text : formatFraction(value)
  if (!isJsonObject(value)) return `[${value.map((item) => stringifyJson(item, formatFraction)).join(',')}]`
  return `{${[...value].map(([key, item]) => `${quoteJson(key)}:${stringifyJson(item, formatFraction)}`).join(',')}}`
}

function asDouble({ text }: JsonNumber): string {
  return formatJsonDouble(Number(text))
}

/** Writes a double as Jackson does: NaN and the infinities become strings. */
export function formatJsonDouble(value: number): string {
  return Number.isFinite(value) ? formatDouble(value) : `"${value}"`
}

/**
 * Matches the characters that may need escaping in a JSON string: control characters, the quote, the backslash and
 * surrogates.
 */
const SPECIAL = /[^ !#-[\]-\ud7ff\ue000-\uffff]/
const ALL_SPECIAL = /[^ !#-[\]-\ud7ff\ue000-\uffff]/g
/** Without these characters, the much faster `JSON.stringify` agrees with Jackson. */
const NEEDS_HEX_ESCAPE = /[^\t\n\r -\ud7ff\ue000-\uffff]/
const CONTROL_OR_QUOTING = /[^ !#-[\]-\uffff]/g

/**
 * Quotes a string as Jackson does when its output is a Java string. An unpaired surrogate is escaped, because UTF-8
 * cannot encode it.
 */
export function quoteJson(text: string): string {
  if (!SPECIAL.test(text)) return `"${text}"`
  const escaped = text.replace(CONTROL_OR_QUOTING, escapeCharacter)
  return `"${escaped.replace(/\p{Surrogate}/gu, (half) => `\\u${half.charCodeAt(0).toString(16)}`)}"`
}

/**
 * Quotes a string as Jackson does when its output is UTF-8 bytes: characters beyond U+FFFF, such as emoji, are escaped
 * too.
 */
export function quoteJsonUtf8(text: string): string {
  if (!SPECIAL.test(text)) return `"${text}"`
  return NEEDS_HEX_ESCAPE.test(text) ? `"${text.replace(ALL_SPECIAL, escapeCharacter)}"` : JSON.stringify(text)
}

const shortEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
}

function escapeCharacter(character: string): string {
  return shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}
