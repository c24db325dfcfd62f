import { type Json, JsonNumber } from './json-tree.ts'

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

const QUOTE = 0x22
const COMMA = 0x2c
const MINUS = 0x2d
const SLASH = 0x2f
const ZERO = 0x30
const COLON = 0x3a
const OPENING_BRACKET = 0x5b
const BACKSLASH = 0x5c
const CLOSING_BRACKET = 0x5d
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d
const END = -1

const WORD = /[-+.\w$]*/y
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
    switch (this.#peek()) {
      case OPENING_BRACE:
        return this.#object()
      case OPENING_BRACKET:
        return this.#array()
      case QUOTE:
        return this.#string()
      case 0x74:
        return this.#literal('true', true)
      case 0x66:
        return this.#literal('false', false)
      case 0x6e:
        return this.#literal('null', null)
      default:
        return this.#number()
    }
  }

  #object(): unknown {
    const map = this.#createNumber === undefined ? new Map<string, unknown>() : undefined
    const object: Record<string, unknown> = {}
    for (let hasMore = this.#open(CLOSING_BRACE); hasMore; hasMore = this.#continues(CLOSING_BRACE)) {
      if (this.#peek() !== QUOTE) this.#fail('expected a key in double quotes')
      const key = this.#string()
      if (this.#options.rejectsDuplicates && (map?.has(key) ?? Object.hasOwn(object, key))) {
        this.#fail(`the key ${JSON.stringify(key)} occurs twice`)
      }
      if (this.#peek() !== COLON) this.#fail(`a colon has to follow the key ${JSON.stringify(key)}`)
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
    for (let hasMore = this.#open(CLOSING_BRACKET); hasMore; hasMore = this.#continues(CLOSING_BRACKET)) {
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
    if (code !== COMMA && code !== closing) this.#fail(`expected a comma or ${String.fromCharCode(closing)}`)
    this.#position++
    return code === COMMA
  }

  #string(): string {
    const text = this.#text
    const start = this.#position
    UNESCAPED.lastIndex = start + 1
    UNESCAPED.test(text)
    let end = UNESCAPED.lastIndex
    if (codeAt(text, end) === QUOTE) {
      this.#position = end + 1
      return text.slice(start + 1, end)
    }
    end = text.indexOf('"', end)
    while (end > 0 && isEscaped(text, end)) end = text.indexOf('"', end + 1)
    if (end < 0) this.#fail('this string has no closing quote')
    try {
      const value = JSON.parse(text.slice(start, end + 1)) as string
      this.#position = end + 1
      return value
    } catch {
      return this.#fail('this string has a line break or an invalid escape')
    }
  }

  #number(): unknown {
    const text = this.#text
    const start = this.#position
    const first = codeAt(text, start) === MINUS ? start + 1 : start
    const integerEnd = this.#skipDigits(first)
    if (integerEnd > first + 1 && text.charCodeAt(first) === ZERO && !this.#options.allowsLeadingZeros) this.#failWord()
    let end = codeAt(text, integerEnd) === 0x2e ? this.#skipDigits(integerEnd + 1) : integerEnd
    if ((codeAt(text, end) | 0x20) === 0x65) {
      const sign = codeAt(text, end + 1)
      end = this.#skipDigits(sign === MINUS || sign === 0x2b ? end + 2 : end + 1)
    }
    this.#endWord(end)
    const number = text.slice(start, end)
    if (this.#createNumber === undefined) return new JsonNumber(number)
    const integer = end === integerEnd ? Number(number) : Number.NaN
    return Number.isSafeInteger(integer) ? integer + 0 : this.#createNumber(number)
  }

  /** Returns the position after one or more digits. */
  #skipDigits(start: number): number {
    let end = start
    for (let code = codeAt(this.#text, end); code >= ZERO && code <= 0x39; code = codeAt(this.#text, end)) end++
    if (end === start) this.#failWord()
    return end
  }

  #literal<T>(word: string, value: T): T {
    if (!this.#text.startsWith(word, this.#position)) this.#failWord()
    this.#endWord(this.#position + word.length)
    return value
  }

  /** Moves to the end of a number or a literal. It must not be the start of a longer word, as in `1x`. */
  #endWord(end: number): void {
    const code = codeAt(this.#text, end)
    const isDelimiter = code === COMMA || code === CLOSING_BRACE || code === CLOSING_BRACKET || code <= 0x20
    if (!isDelimiter && this.#wordAt(end) !== '') this.#failWord()
    this.#position = end
  }

  #wordAt(position: number): string {
    WORD.lastIndex = position
    return WORD.exec(this.#text)?.[0] ?? ''
  }

  /** Skips white space and comments, and returns the code of the next character. */
  #peek(): number {
    for (;;) {
      const code = codeAt(this.#text, this.#position)
      if (code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09) this.#position++
      else if (code !== SLASH || !this.#skipComment()) return code
    }
  }

  #skipComment(): boolean {
    COMMENT.lastIndex = this.#position
    if (!this.#options.allowsComments || !COMMENT.test(this.#text)) return false
    this.#position = COMMENT.lastIndex
    return true
  }

  #failWord(): never {
    const word = this.#wordAt(this.#position).slice(0, 100)
    this.#fail(word === '' ? 'expected a value' : `'${word}' is not JSON`)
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

function isEscaped(text: string, position: number): boolean {
  let start = position
  while (text.charCodeAt(start - 1) === BACKSLASH) start--
  return (position - start) % 2 === 1
}
