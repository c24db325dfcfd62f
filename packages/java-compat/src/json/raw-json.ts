import { isUtf8 } from 'node:buffer'
import { COLON, COMMA, QUOTE, SPACE } from './json-bytes.ts'
import { endOfString, endOfValue } from './value-bounds.ts'

/**
 * Splits JSON losslessly: numbers keep their digits, and duplicate names and invalid UTF-8 are preserved.
 *
 * All strings here have one character per byte (`latin1`), so that they can hold any bytes. They must already be valid JSON.
 * `JSON.parse` can check that, because all JSON syntax is ASCII.
 */

export { BracketMatcher, endOfString, endOfValue } from './value-bounds.ts'

export interface JsonMember {
  readonly name: string
  /** The source text of the value. */
  readonly text: string
}

/** The members of an object, in order. */
export function membersOf(object: string): JsonMember[] {
  const members: JsonMember[] = []
  for (let at = object.indexOf('"'); object[at] === '"';) {
    const nameEnd = endOfString(object, at)
    const start = skipSeparators(object, nameEnd)
    const end = endOfValue(object, start)
    members.push({ name: nameOf(object.slice(at, nameEnd)), text: object.slice(start, end) })
    at = skipSeparators(object, end)
  }
  return members
}

function nameOf(string: string): string {
  return /[\\\x80-\xff]/.test(string) ? bytesOfString(string).toString() : string.slice(1, -1)
}

/** The source text of each array element. */
export function elementsOf(array: string): string[] {
  const elements: string[] = []
  for (let at = skipSeparators(array, 1 + skipSeparators(array, 0)); ;) {
    const end = endOfValue(array, at)
    if (end <= at) return elements
    elements.push(array.slice(at, end))
    at = skipSeparators(array, end)
  }
}

/**
 * Removes white space and unnecessary escapes from a JSON value, so that equal values from different writers have equal
 * bytes.
 */
export function compactOf(value: string): string {
  return removeSpace(value, /\\[u/]/.test(value) ? withFewestEscapes : undefined)
}

/** Removes the white space between tokens. The strings stay as they are, unless `rewrite` changes them. */
export function removeSpace(value: string, rewrite?: (string: string) => string): string {
  let compact = ''
  let copied = 0
  for (let position = 0; position < value.length;) {
    const code = value.charCodeAt(position)
    const end = code === QUOTE ? endOfString(value, position) : position + 1
    if (code <= SPACE || (code === QUOTE && rewrite)) {
      compact += value.slice(copied, position) + (code === QUOTE && rewrite ? rewrite(value.slice(position, end)) : '')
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

/**
 * Replaces the matches of a global pattern in JSON. The pattern must also match `"`, which skips that string. A pattern
 * for a whole string would overflow the stack on millions of escapes.
 */
export function replaceOutsideStrings(
  json: string,
  pattern: RegExp,
  replace: (match: RegExpExecArray) => string,
): string {
  let result = ''
  let copiedTo = 0
  pattern.lastIndex = 0
  for (let match = pattern.exec(json); match !== null; match = pattern.exec(json)) {
    if (match[0] === '"') pattern.lastIndex = endOfString(json, match.index)
    else {
      result += json.slice(copiedTo, match.index) + replace(match)
      copiedTo = pattern.lastIndex
    }
  }
  return result + json.slice(copiedTo)
}

/** Puts each member and element of single-line JSON on a line of its own. */
export function indentJson(json: string): string {
  let depth = 0
  const newLine = () => `\n${'  '.repeat(depth)}`
  return replaceOutsideStrings(json, /"|\{\}|\[\]|[{}[\],]/g, ([token]) => {
    if (token.length > 1) return token
    const isEnd = token === '}' || token === ']'
    if (token !== ',') depth += isEnd ? -1 : 1
    return isEnd ? newLine() + token : token + newLine()
  })
}

function skipSeparators(text: string, start: number): number {
  let at = start
  for (let code = text.charCodeAt(at); code <= SPACE || code === COMMA || code === COLON;) code = text.charCodeAt(++at)
  return at
}
