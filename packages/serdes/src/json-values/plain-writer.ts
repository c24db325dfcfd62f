import { Buffer } from 'node:buffer'
import {
  BACKSLASH,
  CLOSING_BRACE,
  CLOSING_BRACKET,
  COLON,
  COMMA,
  OPENING_BRACE,
  OPENING_BRACKET,
  QUOTE,
} from './json-bytes.ts'

const NOT_PLAIN = -1
/** A deeper value may be circular, which `JSON.stringify` reports. */
const DEPTH_MAX = 64
/** For a longer string, calls into Node are faster than a loop. */
const SHORT_LENGTH_MAX = 96

/**
 * Writes the bytes of `JSON.stringify(value)`, and returns the position after them, even if that is beyond the buffer.
 * Returns -1 unless the value survives serialization unchanged, which a Date, `undefined` or NaN do not.
 */
export function writePlainJson(buffer: Buffer, position: number, value: unknown, depth = 0): number {
  if (typeof value === 'string') return writeString(buffer, position, value)
  if (typeof value === 'number') return Number.isFinite(value) ? writeAscii(buffer, position, `${value}`) : NOT_PLAIN
  if (typeof value === 'boolean') return writeAscii(buffer, position, value ? 'true' : 'false')
  if (value === null) return writeAscii(buffer, position, 'null')
  if (typeof value !== 'object' || depth === DEPTH_MAX || (value as { toJSON?: unknown }).toJSON) return NOT_PLAIN
  return Array.isArray(value) ? writeArray(buffer, position, value, depth) : writeObject(buffer, position, value, depth)
}

function writeArray(buffer: Buffer, start: number, items: readonly unknown[], depth: number): number {
  let at = start
  buffer[at++] = OPENING_BRACKET
  for (let index = 0; index < items.length; index++) {
    if (index > 0) buffer[at++] = COMMA
    at = writePlainJson(buffer, at, items[index], depth + 1)
    if (at < 0) return NOT_PLAIN
  }
  buffer[at] = CLOSING_BRACKET
  return at + 1
}

function writeObject(buffer: Buffer, start: number, object: object, depth: number): number {
  const prototype = Object.getPrototypeOf(object)
  if (prototype !== Object.prototype && (prototype !== null || 'rawJSON' in object)) return NOT_PLAIN
  let at = start
  buffer[at++] = OPENING_BRACE
  for (const name in object) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes this call from a for-in loop, but not `Object.hasOwn`.
    if (!Object.prototype.hasOwnProperty.call(object, name)) return NOT_PLAIN
    if (at > start + 1) buffer[at++] = COMMA
    at = writeString(buffer, at, name)
    buffer[at] = COLON
    at = writePlainJson(buffer, at + 1, (object as Record<string, unknown>)[name], depth + 1)
    if (at < 0) return NOT_PLAIN
  }
  buffer[at] = CLOSING_BRACE
  return at + 1
}

function writeString(buffer: Buffer, start: number, text: string): number {
  const { length } = text
  if (length > SHORT_LENGTH_MAX) return writeAnyString(buffer, start, text)
  let at = start
  buffer[at++] = QUOTE
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index)
    if (code < 0x20 || code === QUOTE || code === BACKSLASH || code >= 0xd800)
      return writeAnyString(buffer, start, text)
    if (code < 0x80) buffer[at++] = code
    else at = writeCharacter(buffer, at, code)
  }
  buffer[at] = QUOTE
  return at + 1
}

/** Writes a character that takes two or three bytes in UTF-8. */
function writeCharacter(buffer: Buffer, start: number, code: number): number {
  let at = start
  if (code >= 0x800) buffer[at++] = 0xe0 | (code >> 12)
  buffer[at] = (code >= 0x800 ? 0x80 : 0xc0) | ((code >> 6) & 0x3f)
  buffer[at + 1] = 0x80 | (code & 0x3f)
  return at + 2
}

function writeAnyString(buffer: Buffer, at: number, text: string): number {
  const quoted = JSON.stringify(text)
  const fits = at + 3 * quoted.length <= buffer.length || at + Buffer.byteLength(quoted) <= buffer.length
  return at + (fits ? buffer.write(quoted, at) : Buffer.byteLength(quoted))
}

function writeAscii(buffer: Buffer, at: number, text: string): number {
  const { length } = text
  for (let index = 0; index < length; index++) buffer[at + index] = text.charCodeAt(index)
  return at + length
}
