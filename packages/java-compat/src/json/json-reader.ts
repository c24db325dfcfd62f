import { DataError } from '../errors.ts'
import { setOwn } from '../values/value.ts'
import { type JsonNode, Numeral } from './json-node.ts'

/** Deeper values are refused: the code that handles them would need a stack as deep. */
const DEPTH_MAX = 1000

const QUOTE = 0x22
const COMMA = 0x2c
const COLON = 0x3a
const OPENING_BRACKET = 0x5b
const BACKSLASH = 0x5c
const CLOSING_BRACKET = 0x5d
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d

const numeral = /-?\d+(\.\d+)?([eE][+-]?\d+)?/y
/** What a text is written without: it is the same between the quotes and in memory. */
const needsParsing = /[^ !#-[\]-\uffff]/

/**
 * Reads JSON with nothing lost, and as Java's converters read it: what comes behind the first value does not count, and numbers may
 * begin with zeros. It is slower than JSON.parse, and meant for what that one cannot do.
 */
export class JsonParser {
  readonly #text: string
  #position = 0
  #depth = 0

  constructor(text: string) {
    this.#text = text
  }

  /** `undefined` where there is nothing but white space. */
  parse(): JsonNode | undefined {
    this.#skipSpace()
    if (this.#position === this.#text.length) return undefined
    const value = this.#value()
    if (typeof value !== 'object' || value === null || value instanceof Numeral) this.#endOfToken()
    return value
  }

  /** `undefined` where something follows the value. */
  parseWhole(): JsonNode | undefined {
    const value = this.parse()
    this.#skipSpace()
    return this.#position === this.#text.length ? value : undefined
  }

  #value(): JsonNode {
    switch (this.#text.charCodeAt(this.#position)) {
      case OPENING_BRACE:
        return this.#object()
      case OPENING_BRACKET:
        return this.#array()
      case QUOTE:
        return this.#string()
      case 0x74:
        return this.#word('true', true)
      case 0x66:
        return this.#word('false', false)
      case 0x6e:
        return this.#word('null', null)
      default:
        return this.#number()
    }
  }

  #object(): JsonNode {
    this.#open()
    const object = {}
    if (!this.#take(CLOSING_BRACE)) {
      do {
        this.#skipSpace()
        if (this.#text.charCodeAt(this.#position) !== QUOTE) this.#fail('the name of a field in double quotes')
        const name = this.#string()
        if (!this.#take(COLON)) this.#fail('a colon')
        this.#skipSpace()
        setOwn(object, name, this.#value() as never)
      } while (this.#take(COMMA))
      if (!this.#take(CLOSING_BRACE)) this.#fail('a comma or }')
    }
    this.#depth--
    return object
  }

  #array(): JsonNode {
    this.#open()
    const items: JsonNode[] = []
    if (!this.#take(CLOSING_BRACKET)) {
      do {
        this.#skipSpace()
        items.push(this.#value())
      } while (this.#take(COMMA))
      if (!this.#take(CLOSING_BRACKET)) this.#fail('a comma or ]')
    }
    this.#depth--
    return items
  }

  #open(): void {
    if (++this.#depth > DEPTH_MAX) throw new DataError(`the JSON is nested more than ${DEPTH_MAX} levels deep`)
    this.#position++
  }

  #string(): string {
    const start = this.#position
    let end = this.#text.indexOf('"', start + 1)
    while (end > 0 && this.#isEscaped(end)) end = this.#text.indexOf('"', end + 1)
    if (end < 0) throw new DataError(`the data are not valid JSON: the text at position ${start} has no end`)
    this.#position = end + 1
    const text = this.#text.slice(start + 1, end)
    if (!needsParsing.test(text)) return text
    try {
      return JSON.parse(this.#text.slice(start, this.#position)) as string
    } catch (cause) {
      throw new DataError(`the text at position ${start} is not valid JSON: ${(cause as Error).message}`, { cause })
    }
  }

  #isEscaped(position: number): boolean {
    let start = position
    while (this.#text.charCodeAt(start - 1) === BACKSLASH) start--
    return (position - start) % 2 === 1
  }

  #number(): JsonNode {
    numeral.lastIndex = this.#position
    const match = numeral.exec(this.#text)
    if (match === null) this.#fail('a value')
    const [text, fraction, exponent] = match
    this.#position = numeral.lastIndex
    const value = Number(text)
    const isPlain = fraction === undefined && exponent === undefined && Number.isSafeInteger(value)
    return isPlain ? value + 0 : new Numeral(text)
  }

  #word<T>(word: string, value: T): T {
    if (!this.#text.startsWith(word, this.#position)) this.#fail('a value')
    this.#position += word.length
    this.#endOfToken()
    return value
  }

  #endOfToken(): void {
    if (/[\w$.+-]/.test(this.#text[this.#position] ?? ' ')) this.#fail('the end of a value')
  }

  /** Skips white space, and then the character if it stands there. */
  #take(code: number): boolean {
    this.#skipSpace()
    if (this.#text.charCodeAt(this.#position) !== code) return false
    this.#position++
    return true
  }

  #skipSpace(): void {
    for (;;) {
      const code = this.#text.charCodeAt(this.#position)
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return
      this.#position++
    }
  }

  #fail(wanted: string): never {
    const rest = this.#text.slice(this.#position, this.#position + 20)
    const found = rest === '' ? 'the end' : JSON.stringify(rest)
    throw new DataError(`the data are not valid JSON: at position ${this.#position} stands ${found}, not ${wanted}`)
  }
}
