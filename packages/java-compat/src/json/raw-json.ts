import { isUtf8 } from 'node:buffer'

/**
 * Splits JSON losslessly: numbers keep their digits, and duplicate names and invalid UTF-8 are preserved.
 *
 * All strings here have one character per byte (`latin1`), so that they can hold any bytes. They must already be valid JSON.
 * `JSON.parse` can check that, because all JSON syntax is ASCII.
 */

const SPACE = 0x20
const QUOTE = 0x22
const COMMA = 0x2c
const OPENING_BRACKET = 0x5b
const CLOSING_BRACKET = 0x5d
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d

export interface JsonMember {
  readonly name: string
  /** The source text of the value. */
  readonly text: string
}

/** The members of an object, in order. */
export function membersOf(object: string): JsonMember[] {
  const members: JsonMember[] = []
  let position = skipSpace(object, 1 + skipSpace(object, 0))
  while (object[position] !== '}') {
    const nameEnd = endOfValue(object, position)
    const start = skipSpace(object, skipSpace(object, nameEnd) + 1)
    const end = endOfValue(object, start)
    members.push({ name: nameOf(object.slice(position, nameEnd)), text: object.slice(start, end) })
    position = skipComma(object, end)
  }
  return members
}

function nameOf(string: string): string {
  return /[\\\x80-\xff]/.test(string) ? bytesOfString(string).toString() : string.slice(1, -1)
}

/** The source text of each array element. */
export function elementsOf(array: string): string[] {
  const elements: string[] = []
  let position = skipSpace(array, 1 + skipSpace(array, 0))
  while (array[position] !== ']') {
    const end = endOfValue(array, position)
    elements.push(array.slice(position, end))
    position = skipComma(array, end)
  }
  return elements
}

/**
 * Removes white space and unnecessary escapes from a JSON value, so that equal values from different writers have equal
 * bytes.
 */
export function compactOf(value: string): string {
  const hasEscapes = /\\[u/]/.test(value)
  let compact = ''
  let copied = 0
  for (let position = 0; position < value.length; ) {
    const code = value.charCodeAt(position)
    const end = code === QUOTE ? endOfString(value, position) : position + 1
    if (code <= SPACE || (code === QUOTE && hasEscapes)) {
      compact += value.slice(copied, position) + (code === QUOTE ? withFewestEscapes(value.slice(position, end)) : '')
      copied = end
    }
    position = end
  }
  return compact + value.slice(copied)
}

function withFewestEscapes(string: string): string {
  const bytes = Buffer.from(string, 'latin1')
  return isUtf8(bytes) ? Buffer.from(JSON.stringify(JSON.parse(bytes.toString()))).toString('latin1') : string
}

/** Decodes a quoted JSON string. Throws `HalfCharacterError` for a lone surrogate, which UTF-8 cannot encode. */
export function bytesOfString(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1')
  if (!text.includes('\\')) return bytes.subarray(1, -1)
  if (isUtf8(bytes)) return Buffer.from(charactersOf(bytes.toString()))
  // A character beyond U+FFFF is written as two `\u` escapes, a surrogate pair, which must be matched together.
  const escapes = /\\u[dD][89abAB]..\\u[dD][c-fC-F]..|\\u....|\\./g
  const plain = text.replace(escapes, (written) => Buffer.from(charactersOf(`"${written}"`)).toString('latin1'))
  return Buffer.from(plain, 'latin1').subarray(1, -1)
}

function charactersOf(text: string): string {
  const characters: string = JSON.parse(text)
  const half = text.includes('\\u') && /\p{Surrogate}/u.exec(characters)
  if (half) throw new HalfCharacterError(half[0])
  return characters
}

/** Thrown for a lone surrogate, which remains, for example, when a string is cut in the middle of an emoji. */
export class HalfCharacterError extends Error {
  constructor(half: string) {
    super(`\\u${half.charCodeAt(0).toString(16)} is an unpaired surrogate, which UTF-8 cannot encode`)
  }
}

function endOfValue(text: string, start: number): number {
  let depth = 0
  for (let position = start; position < text.length; ) {
    const code = text.charCodeAt(position)
    const isClosing = code === CLOSING_BRACE || code === CLOSING_BRACKET
    if (depth === 0 && (isClosing || code === COMMA || code <= SPACE)) return position
    position = code === QUOTE ? endOfString(text, position) : position + 1
    if (code === OPENING_BRACE || code === OPENING_BRACKET) depth += 1
    else if (isClosing) depth -= 1
    if (depth === 0 && (isClosing || code === QUOTE)) return position
  }
  return text.length
}

/** Returns the position after a string's closing quote, which follows an even number of backslashes. */
export function endOfString(text: string, start: number): number {
  for (let quote = text.indexOf('"', start + 1); ; quote = text.indexOf('"', quote + 1)) {
    let backslashes = 0
    while (text[quote - 1 - backslashes] === '\\') backslashes += 1
    if (backslashes % 2 === 0) return quote + 1
  }
}

function skipSpace(text: string, start: number): number {
  let position = start
  while (text.charCodeAt(position) <= SPACE) position += 1
  return position
}

function skipComma(text: string, start: number): number {
  const position = skipSpace(text, start)
  return text[position] === ',' ? skipSpace(text, position + 1) : position
}
