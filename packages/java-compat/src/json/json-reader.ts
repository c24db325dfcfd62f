import * as Byte from './json-bytes.ts'
import { type Json, JsonNumber } from './json-tree.ts'
import { findClosingQuote } from './value-bounds.ts'

/** Thrown for invalid JSON. The message starts with the line and the column of the problem. */
export class InvalidJsonError extends Error {}

export interface JsonReaderOptions {
  /** The limit on nested arrays and objects, which protects the stack of code that walks the result. The default is 1,000. */
  readonly maxDepth?: number
  /** Skips line and block comments, as Avro's schema parser does. */
  readonly allowsComments?: boolean
  /** Accepts numbers such as `007`, as Connect's `JsonConverter` does. */
  readonly allowsLeadingZeros?: boolean
  /** Rejects a key that occurs twice in an object. By default the last value wins. */
  readonly rejectsDuplicates?: boolean
}

/** The result of `JSON.parse`, except that every number other than a safe integer is an `N`. */
export type PlainJson<N> =
  null | boolean | number | string | N | readonly PlainJson<N>[] | { readonly [name: string]: PlainJson<N> }

/**
 * Parses exactly one value, and keeps the digits of its numbers and the order of its keys.
 *
 * @throws InvalidJsonError
 * @example
 * parseJson('{"price":1.50}') // Map { 'price' => JsonNumber { text: '1.50' } }
 */
export function parseJson(text: string, options?: JsonReaderOptions): Json {
  const reader = new JsonReader(text, options)
  const value = reader.readTree()
  reader.expectEnd()
  return value
}

const END = -1

/** A number or a literal. It must not be the start of a longer word, as in `1x`. */
const LENIENT_WORD = /(?:-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|true|false|null)(?![-+.\w$])/y
const VALID_WORD = new RegExp(`(?!-?0\\d)${LENIENT_WORD.source}`, 'y')
const COMMENT = /\/\/[^\n]*|\/\*[\s\S]*?\*\//y
/** The contents of a string up to its closing quote, a backslash or a control character. */
const UNESCAPED = /[ !#-[\]-\uffff]*/y

/** Reads JSON values one by one. Like Jackson, it does not look at what follows a value. Errors are `InvalidJsonError`s. */
export class JsonReader {
  readonly #text: string
  readonly #options: JsonReaderOptions
  #position = 0
  #depth = 0
  /** The number conversion that was passed to `readPlain`, or undefined after a call of `readTree`. */
  #createNumber: ((text: string) => unknown) | undefined

  constructor(text: string, options: JsonReaderOptions = {}) {
    this.#text = text
    this.#options = options
  }

  /** Reads the next value with Maps and `JsonNumber`s. */
  readTree(): Json {
    this.#createNumber = undefined
    return this.#value() as Json
  }

  /** Reads the next value with plain objects. `createNumber` converts every number other than a safe integer. */
  readPlain<N>(createNumber: (text: string) => N): PlainJson<N> {
    this.#createNumber = createNumber
    return this.#value() as PlainJson<N>
  }

  /** Whether only white space is left. */
  isAtEnd(): boolean {
    return this.#peek() === END
  }

  expectEnd(): void {
    if (!this.isAtEnd()) this.#fail('unexpected text after the value')
  }

  #value(): unknown {
    const first = this.#peek()
    if (first === Byte.QUOTE) return this.#string()
    if (first === Byte.OPENING_BRACE) return this.#object()
    return first === Byte.OPENING_BRACKET ? this.#array() : this.#word(first)
  }

  #object(): unknown {
    const map = this.#createNumber === undefined ? new Map<string, unknown>() : undefined
    const object: Record<string, unknown> = {}
    for (let hasMore = this.#open(Byte.CLOSING_BRACE); hasMore; hasMore = this.#continues(Byte.CLOSING_BRACE)) {
      if (this.#peek() !== Byte.QUOTE) this.#fail('expected a key in double quotes')
      const key = this.#string()
      if (this.#options.rejectsDuplicates && (map?.has(key) ?? Object.hasOwn(object, key))) {
        this.#fail(`the key ${JSON.stringify(key)} occurs twice`)
      }
      if (this.#peek() !== Byte.COLON) this.#fail(`a colon has to follow the key ${JSON.stringify(key)}`)
      this.#position++
      const value = this.#value()
      if (map !== undefined) map.set(key, value)
      else if (key !== '__proto__') object[key] = value
      else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
    }
    this.#depth--
    return map ?? object
  }

  #array(): unknown[] {
    const items: unknown[] = []
    for (let hasMore = this.#open(Byte.CLOSING_BRACKET); hasMore; hasMore = this.#continues(Byte.CLOSING_BRACKET)) {
      items.push(this.#value())
    }
    this.#depth--
    return items
  }

  /** Enters an array or an object, and returns whether it has a member. */
  #open(closing: number): boolean {
    const { maxDepth = 1000 } = this.#options
    this.#position++
    if (++this.#depth > maxDepth) this.#fail(`more than ${maxDepth} levels of nesting`)
    if (this.#peek() !== closing) return true
    this.#position++
    return false
  }

  #continues(closing: number): boolean {
    const code = this.#peek()
    if (code !== Byte.COMMA && code !== closing) this.#fail(`expected a comma or ${String.fromCharCode(closing)}`)
    this.#position++
    return code === Byte.COMMA
  }

  #string(): string {
    const text = this.#text
    const start = this.#position
    UNESCAPED.lastIndex = start + 1
    UNESCAPED.test(text)
    let end = UNESCAPED.lastIndex
    if (codeAt(text, end) === Byte.QUOTE) {
      this.#position = end + 1
      return text.slice(start + 1, end)
    }
    end = findClosingQuote(text, end)
    if (end < 0) this.#fail('this string has no closing quote')
    try {
      const value = JSON.parse(text.slice(start, end + 1)) as string
      this.#position = end + 1
      return value
    } catch {
      return this.#fail('this string has a line break or an invalid escape')
    }
  }

  #word(first: number): unknown {
    const start = this.#position
    const pattern = this.#options.allowsLeadingZeros ? LENIENT_WORD : VALID_WORD
    pattern.lastIndex = start
    if (!pattern.test(this.#text)) this.#failWord()
    this.#position = pattern.lastIndex
    if (first > Byte.NINE) return this.#text[start] === 'n' ? null : this.#text[start] === 't'
    const text = this.#text.slice(start, this.#position)
    if (this.#createNumber === undefined) return new JsonNumber(text)
    const integer = /[.eE]/.test(text) ? Number.NaN : Number(text)
    return Number.isSafeInteger(integer) ? integer + 0 : this.#createNumber(text)
  }

  /** Skips white space and comments, and returns the code of the next character. */
  #peek(): number {
    for (;;) {
      const code = codeAt(this.#text, this.#position)
      if (code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09) this.#position++
      else if (code !== Byte.SLASH || !this.#skipComment()) return code
    }
  }

  #skipComment(): boolean {
    COMMENT.lastIndex = this.#position
    if (!this.#options.allowsComments || !COMMENT.test(this.#text)) return false
    this.#position = COMMENT.lastIndex
    return true
  }

  #failWord(): never {
    const word = /^[-+.\w$]{1,100}/.exec(this.#text.slice(this.#position))?.[0]
    this.#fail(word === undefined ? 'expected a value' : `'${word}' is not JSON`)
  }

  #fail(problem: string): never {
    const lines = this.#text.slice(0, this.#position).split('\n')
    throw new InvalidJsonError(`line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${problem}`)
  }
}

/**
 * Returns the character code at a position, with a bounds check. Reading past the end of a string would make V8 discard
 * the optimized code.
 */
function codeAt(text: string, position: number): number {
  return position < text.length ? text.charCodeAt(position) : END
}
