/** Finds where JSON values end without checking them, so that an invalid record can be cut out and reported alone. */
import * as Byte from './json-bytes.ts'

/** Matches the quotes and brackets of a string, an array or an object, which may arrive in chunks. */
export class BracketMatcher {
  readonly #countsArrays: boolean
  #depth = 0
  #isInString = false
  #isEscaped = false

  /** Without `countsArrays`, an object ends at its closing brace even if an array in it is not closed. */
  constructor(countsArrays = true) {
    this.#countsArrays = countsArrays
  }

  /** Whether a value has begun and has not ended. */
  get isOpen(): boolean {
    return this.#depth > 0 || this.#isInString
  }

  /** Returns the position after the value that begins or continues at `start`, or else the length of the chunk. */
  findEnd(chunk: string, start: number): number {
    let at = start
    while (at < chunk.length) {
      if (this.#isInString) {
        if (this.#isEscaped) at++
        const quote = findClosingQuote(chunk, at)
        this.#isInString = quote < 0
        this.#isEscaped = quote < 0 && isEscaped(chunk, at, chunk.length)
        at = quote < 0 ? chunk.length : quote + 1
        if (this.#depth === 0) break
        continue
      }
      const code = chunk.charCodeAt(at++)
      if (code === Byte.QUOTE) this.#isInString = true
      else if (code === Byte.OPENING_BRACE || (code === Byte.OPENING_BRACKET && this.#countsArrays)) this.#depth++
      else if (
        (code === Byte.CLOSING_BRACE || (code === Byte.CLOSING_BRACKET && this.#countsArrays)) &&
        --this.#depth === 0
      )
        break
    }
    return at
  }
}

/** Returns the position after the value that begins at `start`. */
export function endOfValue(text: string, start: number): number {
  const first = text.charCodeAt(start)
  if (first === Byte.QUOTE) return endOfString(text, start)
  if (first === Byte.OPENING_BRACE || first === Byte.OPENING_BRACKET) return new BracketMatcher().findEnd(text, start)
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === Byte.COMMA || code === Byte.CLOSING_BRACE || code === Byte.CLOSING_BRACKET || code <= Byte.SPACE)
      return at
  }
  return text.length
}

/** Returns the position after a string's closing quote, or the length of the text if it has none. */
export function endOfString(text: string, start: number): number {
  return findClosingQuote(text, start + 1) + 1 || text.length
}

export function findClosingQuote(text: string, start: number): number {
  let quote = text.indexOf('"', start)
  while (quote > start && isEscaped(text, start, quote)) quote = text.indexOf('"', quote + 1)
  return quote
}

function isEscaped(text: string, start: number, position: number): boolean {
  let at = position
  while (at > start && text.charCodeAt(at - 1) === Byte.BACKSLASH) at--
  return (position - at) % 2 === 1
}
