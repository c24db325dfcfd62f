import { InvalidSchemaError } from '../schema.ts'

export interface Token {
  readonly kind: 'word' | 'number' | 'text' | 'symbol' | 'end'
  /** The token's text. For a string literal, this is the unescaped content. */
  readonly text: string
  readonly at: number
}

const skipped = /(?:\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\/)+/y
const word = /[A-Za-z_][\w]*/y
const number = /(?:0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)/y
const quote = /"(?:[^"\\\n]|\\[\s\S])*"|'(?:[^'\\\n]|\\[\s\S])*'/y

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}

/** Splits a .proto file into tokens, with one token of lookahead. */
export class Lexer {
  readonly #text: string
  #at = 0
  #next: Token

  constructor(text: string) {
    this.#text = text
    this.#next = this.#read()
  }

  get next(): Token {
    return this.#next
  }

  take(): Token {
    const token = this.#next
    if (token.kind !== 'end') this.#next = this.#read()
    return token
  }

  /** Consumes the next token if it is this symbol or word. */
  takeIf(text: string): boolean {
    const { kind } = this.#next
    if (this.#next.text !== text || kind === 'text' || kind === 'end') return false
    this.take()
    return true
  }

  expect(text: string): void {
    if (!this.takeIf(text)) throw this.error(`expected ${text}, got ${this.#named()}`)
  }

  takeWord(what: string): string {
    if (this.#next.kind !== 'word') throw this.error(`expected ${what}, got ${this.#named()}`)
    return this.take().text
  }

  /** Consumes a name such as `shop.Order`, or the fully qualified `.shop.Order`. */
  takeDottedName(): string {
    let name = this.takeIf('.') ? '.' : ''
    name += this.takeWord('a name')
    while (this.takeIf('.')) name += `.${this.takeWord('a name')}`
    return name
  }

  /** Consumes a string literal. Adjacent literals are concatenated. */
  takeText(what: string): string {
    if (this.#next.kind !== 'text') throw this.error(`expected ${what} in quotes, got ${this.#named()}`)
    const parts: string[] = []
    while (this.#next.kind === 'text') parts.push(this.take().text)
    return parts.join('')
  }

  takeInteger(what: string): number {
    const sign = this.takeIf('-') ? -1 : 1
    const { kind, text } = this.#next
    const value = /^0[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number(text)
    if (kind !== 'number' || !Number.isInteger(value) || value > 0xffff_ffff) {
      throw this.error(`${what} has to be an integer, not ${this.#named()}`)
    }
    this.take()
    return value === 0 ? 0 : sign * value
  }

  /** Matches a sticky pattern against the source after the next token, where comments are still visible. */
  matchAfterNext(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    return pattern.exec(this.#text)
  }

  error(problem: string, at = this.#next.at): InvalidSchemaError {
    const lines = this.#text.slice(0, at).split('\n')
    return new InvalidSchemaError(`line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${problem}`)
  }

  #named(): string {
    const { kind, text } = this.#next
    if (kind === 'end') return 'the end of the schema'
    return kind === 'text' ? JSON.stringify(text.slice(0, 50)) : text.slice(0, 50)
  }

  #read(): Token {
    this.#match(skipped)
    const at = this.#at
    const text = this.#text
    if (at >= text.length) return { kind: 'end', text: '', at }
    const found = this.#match(word)
    if (found !== undefined) return { kind: 'word', text: found, at }
    const digits = this.#match(number)
    if (digits !== undefined) return { kind: 'number', text: digits, at }
    const quoted = this.#match(quote)
    if (quoted !== undefined) return { kind: 'text', text: unescaped(quoted.slice(1, -1)), at }
    if (text[at] === '"' || text[at] === "'") throw this.error('unterminated string', at)
    if (text.startsWith('/*', at)) throw this.error('unterminated comment', at)
    this.#at++
    return { kind: 'symbol', text: text[at]!, at }
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0]
    if (found !== undefined) this.#at += found.length
    return found
  }
}

function unescaped(text: string): string {
  if (!text.includes('\\')) return text
  return text.replace(/\\(?:[xX]([\da-fA-F]{1,2})|([0-7]{1,3})|([\s\S]))/g, (_whole, hex, octal, other) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16))
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8))
    return escapes[other] ?? other
  })
}
