import { ConnectError } from '@ottla/connect'
import type { SqlMode } from './sql-mode.ts'

export class DdlError extends ConnectError {}

export interface Token {
  /** A `name` is in backticks, or in double quotes if the SQL mode has ANSI_QUOTES. */
  readonly type: 'word' | 'number' | 'name' | 'string' | 'symbol' | 'end'
  /** The token as it was written. */
  readonly text: string
  /** A word in upper case, or a symbol. It is empty for other tokens, so that no quoted name matches a keyword. */
  readonly key: string
  readonly start: number
  /** Whether the token is in a comment that the server executes, which starts with `/*!`. */
  readonly isConditional: boolean
}

const SPACE = /\s+|(?:--(?=\s|$)|#)[^\n]*/y
const CONDITIONAL_START = /\/\*M?!\d{0,6}/y
const NUMBER = /(?:\d+\.?\d*|(?<![\w$`"])\.\d+)(?:e[+-]?\d+)?(?![\w$\u0080-\uffff])/iy
const WORD = /[\w$\u0080-\uffff]+/y
const ESCAPES: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\x1a',
  '%': '\\%',
  _: '\\_',
}

/** Returns the content of a quoted string or name. */
export function unquote(text: string, hasEscapes = true): string {
  const quote = text[0]!
  const special = new RegExp(hasEscapes ? `\\\\.|${quote}{2}` : `${quote}{2}`, 'gs')
  return text.slice(1, -1).replace(special, (pair) => ESCAPES[pair[1]!] ?? pair[1]!)
}

/** Reads the tokens of one statement on demand, so that the body of a procedure or a long INSERT is never scanned. */
export class Tokens {
  readonly sql: string
  readonly mode: SqlMode
  readonly hasBackslashEscapes: boolean
  readonly #tokens: Token[] = []
  #index = 0
  #scanned = 0
  #isConditional = false

  constructor(sql: string, mode: SqlMode = []) {
    this.sql = sql
    this.mode = mode
    this.hasBackslashEscapes = !mode.includes('NO_BACKSLASH_ESCAPES')
  }

  peek(ahead = 0): Token {
    while (this.#tokens.length <= this.#index + ahead) this.#tokens.push(this.#scan())
    return this.#tokens[this.#index + ahead]!
  }

  next(): Token {
    const token = this.peek()
    if (token.type === 'end') throw this.unexpected()
    this.#index += 1
    return token
  }

  /** Whether the next token is one of these keywords or symbols. */
  isAt(...keys: string[]): boolean {
    return keys.includes(this.peek().key)
  }

  get isAtEnd(): boolean {
    return this.peek().type === 'end' || this.isAt(';')
  }

  /** Whether the current item of a list, or the statement, ends here. */
  get isAtItemEnd(): boolean {
    return this.isAtEnd || this.isAt(',', ')')
  }

  /** Consumes a sequence of keywords or symbols if all of them are next. */
  accept(...keys: string[]): boolean {
    if (!keys.every((key, ahead) => this.peek(ahead).key === key)) return false
    this.#index += keys.length
    return true
  }

  /** Consumes the next token if it is one of these keywords. */
  acceptAny(...keys: string[]): boolean {
    return keys.some((key) => this.accept(key))
  }

  expect(key: string): void {
    if (!this.accept(key)) throw this.unexpected()
  }

  name(): string {
    const { type, text } = this.peek()
    if (type === 'symbol') throw this.unexpected()
    this.next()
    return type === 'name' || type === 'string' ? unquote(text, type === 'string' && this.hasBackslashEscapes) : text
  }

  /** Skips one token, or everything up to the matching parenthesis. */
  skip(): void {
    let depth = 0
    do {
      const { key } = this.next()
      if (key === '(') depth += 1
      else if (key === ')') depth -= 1
    } while (depth > 0)
  }

  skipItem(): void {
    while (!this.isAtItemEnd) this.skip()
  }

  /** Returns the SQL from `first` to the last consumed token. */
  textFrom(first: Token): string {
    const last = this.#tokens[this.#index - 1]!
    return this.sql.slice(first.start, last.start + last.text.length)
  }

  /**
   * Consumes the statement and returns it without the comments around it, as Debezium records it. Debezium also drops
   * executed comments at the end. They are kept here unless they only define partitions, because they may add columns.
   */
  statement(): string {
    while (!this.isAtEnd) this.next()
    const tokens = this.#tokens.slice(0, this.#index)
    const lastPlain = tokens.findLastIndex(({ isConditional }) => !isConditional)
    const trailing = tokens[lastPlain + 1]
    if (tokens[0]?.isConditional !== false || (trailing !== undefined && trailing.key !== 'PARTITION')) return this.sql
    return this.sql.slice(tokens[0].start, tokens[lastPlain]!.start + tokens[lastPlain]!.text.length)
  }

  unexpected(): DdlError {
    const { type, text, start } = this.peek()
    return new DdlError(type === 'end' ? 'the statement ends too early' : `${text} is unexpected at position ${start}`)
  }

  #scan(): Token {
    this.#skipSpace()
    const start = this.#scanned
    const first = this.sql[start]
    let type: Token['type'] = 'symbol'
    if (first === undefined) type = 'end'
    else if (first === '`' || first === "'" || first === '"') type = this.#scanQuoted(first)
    else if (this.#match(NUMBER)) type = 'number'
    else if (this.#match(WORD)) type = 'word'
    else this.#scanned += 1
    const text = this.sql.slice(start, this.#scanned)
    const key = type === 'word' || type === 'symbol' ? text.toUpperCase() : ''
    return { type, text, key, start, isConditional: this.#isConditional }
  }

  #skipSpace(): void {
    for (;;) {
      if (this.#match(CONDITIONAL_START)) {
        this.#isConditional = true
      } else if (this.#isConditional && this.sql.startsWith('*/', this.#scanned)) {
        this.#isConditional = false
        this.#scanned += 2
      } else if (this.sql.startsWith('/*', this.#scanned)) {
        const end = this.sql.indexOf('*/', this.#scanned + 2)
        this.#scanned = end < 0 ? this.sql.length : end + 2
      } else if (!this.#match(SPACE)) {
        return
      }
    }
  }

  #scanQuoted(quote: string): Token['type'] {
    const isName = quote === '`' || (quote === '"' && this.mode.includes('ANSI_QUOTES'))
    for (let at = this.#scanned + 1; at < this.sql.length; at += 1) {
      const character = this.sql[at]
      if (character === '\\' && !isName && this.hasBackslashEscapes) at += 1
      else if (character === quote && this.sql[at + 1] === quote) at += 1
      else if (character === quote) {
        this.#scanned = at + 1
        return isName ? 'name' : 'string'
      }
    }
    throw new DdlError(`the quote at position ${this.#scanned} is not closed`)
  }

  #match(pattern: RegExp): boolean {
    pattern.lastIndex = this.#scanned
    if (!pattern.test(this.sql)) return false
    this.#scanned = pattern.lastIndex
    return true
  }
}
