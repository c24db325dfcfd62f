import { DataError } from '@ottla/connect'
import { BracketMatcher } from '@ottla/java-compat/raw-json'
import { ROW_LENGTH_MAX } from './file-format.ts'

export interface JsonText {
  readonly text: string
  /** The line on which the value begins. */
  readonly line: number
}

/**
 * Splits a text stream into JSON values, which may be one per line, span several lines, or be wrapped in one array. It
 * only finds their boundaries and does not validate them.
 */
export class JsonSplitter {
  readonly #brackets = new BracketMatcher()
  #line = 1
  #startLine = 0
  /** The start of the current value, carried over from earlier chunks. */
  #held = ''
  #isInValue = false
  #isFirst = true
  #isInArray = false
  #isWrapped = false
  /** The line number of a JSON value that comes after the end of the top-level array. Such a value is an error. */
  #strayLine: number | undefined

  push(piece: string): JsonText[] {
    if (this.#held.length > ROW_LENGTH_MAX)
      throw new DataError(`line ${this.#startLine}: the value is longer than ${ROW_LENGTH_MAX} characters`)
    const texts: JsonText[] = []
    for (let start = 0, end = 0; start < piece.length; start = end) {
      const char = piece[start]!
      end = start + 1
      if (this.#isInValue || this.#begins(char)) {
        end = this.#findEnd(piece, start)
        const part = piece.slice(start, end)
        for (let at = part.indexOf('\n'); at >= 0; at = part.indexOf('\n', at + 1)) this.#line += 1
        this.#held += part
        if (this.#isInValue) break
        texts.push({ text: this.#held, line: this.#startLine })
        this.#held = ''
      } else if (char === '\n') this.#line += 1
    }
    return texts
  }

  /** Checks that the input is complete. Push a final line ending before calling it. */
  end(): void {
    if (this.#strayLine !== undefined)
      throw new DataError(`line ${this.#strayLine}: a value follows the array that the file begins with`)
    if (this.#isInValue) throw new DataError(`line ${this.#startLine}: the JSON value that begins here is incomplete`)
    if (this.#isInArray) throw new DataError(`line ${this.#line - 1}: the array around the values is never closed`)
  }

  #begins(char: string): boolean {
    if (char === '\n' || char === ' ' || char === '\t' || char === ',') return false
    const isBracket = this.#isFirst ? char === '[' : this.#isInArray && char === ']'
    this.#isFirst = false
    if (isBracket) {
      this.#isInArray = char === '['
      this.#isWrapped = true
      return false
    }
    if (this.#isWrapped && !this.#isInArray) {
      this.#strayLine ??= this.#line
      return false
    }
    this.#isInValue = true
    this.#startLine = this.#line
    return true
  }

  #findEnd(piece: string, start: number): number {
    for (let at = start; at < piece.length; at++) {
      const char = piece[at]!
      if (this.#brackets.isOpen || char === '"' || char === '{' || char === '[') {
        const end = this.#brackets.findEnd(piece, at)
        this.#isInValue = this.#brackets.isOpen
        return end
      }
      // A number or a literal such as `true` is terminated by the character after it.
      this.#isInValue = char !== '\n' && !(this.#isInArray && (char === ',' || char === ']'))
      if (!this.#isInValue) return at
    }
    return piece.length
  }
}
