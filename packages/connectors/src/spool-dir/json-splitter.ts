import { DataError } from '@ottla/connect'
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
  #line = 1
  #startLine = 0
  /** The start of the current value, carried over from earlier chunks. */
  #held = ''
  #depth = 0
  #isInValue = false
  #isInString = false
  #isEscaped = false
  #isFirst = true
  #isInArray = false
  #isWrapped = false
  /** The line number of a JSON value that comes after the end of the top-level array. Such a value is an error. */
  #strayLine: number | undefined

  push(piece: string): JsonText[] {
    if (this.#held.length > ROW_LENGTH_MAX)
      throw new DataError(`line ${this.#startLine}: the value is longer than ${ROW_LENGTH_MAX} characters`)
    const texts: JsonText[] = []
    let start = 0
    for (let index = 0; index < piece.length; index += 1) {
      const char = piece[index]!
      if (!this.#isInValue && this.#begins(char)) start = index
      if (this.#isInValue && this.#endsWith(char)) {
        // A number or a literal such as `true` is terminated by the character after it.
        const isBare = this.#depth === 0 && char !== '"'
        texts.push({ text: this.#held + piece.slice(start, isBare ? index : index + 1), line: this.#startLine })
        if (isBare && char === ']') this.#isInArray = false
        this.#held = ''
        this.#isInValue = false
      }
      if (char === '\n') this.#line += 1
    }
    if (this.#isInValue) this.#held += piece.slice(start)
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
    this.#depth = 0
    return true
  }

  #endsWith(char: string): boolean {
    if (this.#isInString) {
      this.#isInString = this.#isEscaped || char !== '"'
      this.#isEscaped = !this.#isEscaped && char === '\\'
      return !this.#isInString && this.#depth === 0
    }
    if (char === '"') this.#isInString = true
    else if (char === '{' || char === '[') this.#depth += 1
    else if (this.#depth === 0) return char === '\n' || (this.#isInArray && (char === ',' || char === ']'))
    else if (char === '}' || char === ']') {
      if (this.#depth === 1) return true
      this.#depth -= 1
    }
    return false
  }
}
