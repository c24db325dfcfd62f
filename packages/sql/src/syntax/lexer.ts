import { type Position, SqlError, suggestName } from '../errors.ts'
import { MAX_STATEMENT_LENGTH } from './limits.ts'

export type TokenKind = 'word' | 'quoted' | 'string' | 'integer' | 'decimal' | 'double' | 'symbol' | 'end'

export interface Token {
  readonly kind: TokenKind
  /** The token without its quotes and escapes. A word is in upper case. */
  readonly value: string
  /** The token as it was written, with its variables replaced. */
  readonly text: string
  readonly position: Position
  readonly startOffset: number
  readonly endOffset: number
}

const SPACE_OR_LINE_COMMENT = /\s+|--[^\r\n]*/y
const NUMBER = /(?:\d+\.\d*|\.\d+|\d+)(?:[eE][+-]?\d+)?/y
const WORD_CHARACTERS = /[A-Za-z0-9_@]+/y
const SYMBOL = /->|=>|:=|<>|!=|<=|>=|\|\||[-+*/%=<>(),.;[\]]/y
/** Another dialect has its own. */
const PATTERNS = { words: WORD_CHARACTERS, symbols: SYMBOL }
const LINE_CONTINUATION = /\\[ \t]*[\r\n]/y
const VARIABLE = /\$\{[A-Za-z0-9_@]+\}/y
const VARIABLES = /(\$?)\$\{([A-Za-z0-9_@]+)\}/g

/** Tracks the line and column while a text is read from its start to its end. */
export class PositionTracker {
  readonly #text: string
  #offset = 0
  #line: number
  #column: number

  constructor(text: string, start: Position) {
    this.#text = text
    this.#line = start.line
    this.#column = start.column
  }

  /** Returns the position of an offset, which must not be smaller than that of the previous call. */
  positionAt(offset: number): Position {
    for (; this.#offset < offset; this.#offset++) {
      const character = this.#text[this.#offset]
      const isLineEnd = character === '\n' || (character === '\r' && this.#text[this.#offset + 1] !== '\n')
      this.#line += isLineEnd ? 1 : 0
      this.#column = isLineEnd ? 1 : this.#column + 1
    }
    return { line: this.#line, column: this.#column }
  }
}

/** Returns the offset after the spaces and comments that start at `offset`. It stops at a comment that never ends. */
export function skipSpace(text: string, offset: number): number {
  for (;;) {
    const end = matchEnd(SPACE_OR_LINE_COMMENT, text, offset)
    const commentEnd = text.startsWith('/*', offset) ? text.indexOf('*/', offset + 2) : -1
    if (end === offset && commentEnd < 0) return offset
    offset = end > offset ? end : commentEnd + 2
  }
}

/** Returns the offset after the string or quoted name that starts at `offset`, or -1 if its closing quote is missing. */
export function findQuoteEnd(text: string, offset: number): number {
  const quote = text[offset]!
  for (let end = text.indexOf(quote, offset + 1); end >= 0; end = text.indexOf(quote, end + 2)) {
    if (text[end + 1] !== quote) return end + 1
  }
  return -1
}

export function isQuote(character: string | undefined): boolean {
  return character === "'" || character === '`' || character === '"'
}

/**
 * Splits a statement into tokens, of which the last has the kind `end`. A variable can only become one token or a part
 * of one, so that its value cannot change the structure of the statement.
 */
export function tokenize(
  text: string,
  start: Position,
  variables?: ReadonlyMap<string, string>,
  patterns = PATTERNS,
): Token[] {
  const tracker = new PositionTracker(text, start)
  const tokens: Token[] = []
  let length = text.length
  const checkLength = (position: Position) => {
    if (length <= MAX_STATEMENT_LENGTH) return
    throw new SqlError('limit-exceeded', `The statement is longer than ${MAX_STATEMENT_LENGTH} characters.`, {
      position,
    })
  }
  const substitute = (part: string, position: Position) =>
    part.replace(VARIABLES, (whole, isEscaped: string, name: string) => {
      if (isEscaped) return whole.slice(1)
      const value = findVariable(variables, name)
      // An undefined variable stays in a string, because connector settings use the same syntax.
      if (value === undefined) return whole
      length += value.length
      checkLength(position)
      return value
    })
  checkLength(start)
  for (let offset = skipSpace(text, 0); offset < text.length;) {
    const position = tracker.positionAt(offset)
    const [kind, end] = scanToken(text, offset, position, patterns)
    const written = text.slice(offset, end)
    const range = { position, startOffset: offset, endOffset: end }
    if (kind === 'variable') {
      for (const token of scanVariable(substitute(written, position), written, position, variables))
        tokens.push({ ...token, ...range })
    } else {
      const value = toValue(kind, written)
      tokens.push({ kind, value: value.includes('${') ? substitute(value, position) : value, text: written, ...range })
    }
    offset = skipSpace(text, end)
  }
  const position = tracker.positionAt(text.length)
  tokens.push({ kind: 'end', value: '', text: '', position, startOffset: text.length, endOffset: text.length })
  return tokens
}

/** Returns a valid statement with the values in place of its variables. It keeps the spacing and the comments. */
export function substituteVariables(text: string, variables: ReadonlyMap<string, string>): string {
  let result = ''
  let offset = 0
  for (const token of tokenize(text, { line: 1, column: 1 }, variables)) {
    const written = text.slice(token.startOffset, token.endOffset)
    if (!written.includes('${')) continue
    const quote = written[0]!
    const isQuoted = isQuote(quote)
    // A negative number becomes two tokens with the same offsets. The space keeps its sign from starting a comment.
    result += text.slice(offset, token.startOffset)
    if (result.endsWith('-') && token.text === '-') result += ' '
    result += isQuoted ? quote + token.value.replaceAll(quote, quote + quote) + quote : token.text
    offset = token.endOffset
  }
  return result + text.slice(offset)
}

function findVariable(variables: ReadonlyMap<string, string> | undefined, name: string): string | undefined {
  const upper = name.toUpperCase()
  const exact = variables?.get(name) ?? variables?.get(upper)
  if (exact !== undefined) return exact
  for (const [candidate, value] of variables ?? []) if (candidate.toUpperCase() === upper) return value
  return undefined
}

function scanVariable(
  text: string,
  written: string,
  position: Position,
  variables: ReadonlyMap<string, string> | undefined,
): Token[] {
  const missing = [...written.matchAll(VARIABLES)].find(
    ([, , name]) => findVariable(variables, name!) === undefined,
  )?.[2]
  if (missing !== undefined) {
    const hint = suggestName(missing, variables?.keys() ?? []) ?? `Define it with DEFINE ${missing} = 'value';`
    throw new SqlError('syntax', `The variable ${missing} is not defined.`, { position, hint })
  }
  const body = text.replace(/^-(?=[\d.])/, '')
  const [kind, end] = /^['`"\w@.]/.test(body) ? scanToken(body, 0, position) : ['symbol' as const, 0]
  if (kind === 'symbol' || kind === 'variable' || end !== body.length) {
    throw new SqlError('syntax', `The value of ${written} is not a single name or literal.`, {
      position,
      hint: `To use it as a string, write '${written}'.`,
    })
  }
  const range = { position, startOffset: 0, endOffset: 0 }
  const token: Token = { kind, value: toValue(kind, body), text: body, ...range }
  return body === text ? [token] : [{ kind: 'symbol', value: '-', text: '-', ...range }, token]
}

function scanToken(
  text: string,
  offset: number,
  position: Position,
  { words, symbols } = PATTERNS,
): [TokenKind | 'variable', number] {
  const first = text[offset]!
  if (isQuote(first)) {
    const end = findQuoteEnd(text, offset)
    if (end >= 0) return [first === "'" ? 'string' : 'quoted', end]
    throw new SqlError('syntax', `The ${first === "'" ? 'string' : 'name'} that starts here has no closing ${first}.`, {
      position,
    })
  }
  if (text.startsWith('/*', offset))
    throw new SqlError('syntax', 'The comment that starts here has no closing */.', { position })
  const wordEnd = matchEnd(words, text, offset)
  let end = wordEnd
  for (let next = matchEnd(VARIABLE, text, end); next > end; next = matchEnd(VARIABLE, text, end)) {
    end = matchEnd(WORD_CHARACTERS, text, next)
  }
  if (end > wordEnd) return ['variable', end]
  // A name may start with a digit, so the longer match wins. In `source.1st`, the dot does not start a number.
  const numberEnd = first === '.' && /[\w@`"]/.test(text[offset - 1] ?? '') ? offset : matchEnd(NUMBER, text, offset)
  if (numberEnd > offset && numberEnd >= wordEnd) {
    const number = text.slice(offset, numberEnd)
    return [/e/i.test(number) ? 'double' : number.includes('.') ? 'decimal' : 'integer', numberEnd]
  }
  if (wordEnd > offset) return ['word', wordEnd]
  const symbolEnd = matchEnd(symbols, text, offset)
  if (symbolEnd > offset) return ['symbol', symbolEnd]
  if (matchEnd(LINE_CONTINUATION, text, offset) > offset) {
    throw new SqlError('syntax', 'A line needs no backslash to continue, because a statement ends only at ";".', {
      position,
      rewrite: (rest) => rest.replace(/('[^']*'|`[^`]*`|"[^"]*"|--.*|\/\*[\s\S]*?\*\/)|\\(?=[ \t]*[\r\n])/g, '$1'),
    })
  }
  const character = String.fromCodePoint(text.codePointAt(offset)!)
  throw new SqlError('syntax', `The character ${JSON.stringify(character)} is not allowed here.`, {
    position,
    hint: /[‘’“”]/.test(character)
      ? 'Use straight quotes.'
      : /\bMATCH_RECOGNIZE\b/i.test(text)
        ? 'MATCH_RECOGNIZE is not supported. To compare a row with earlier ones, use LAG, or a join with a BETWEEN on time.'
        : 'Put strings in single quotes, and unusual names in backticks.',
  })
}

function toValue(kind: TokenKind, text: string): string {
  if (kind === 'word') return text.toUpperCase()
  if (kind !== 'string' && kind !== 'quoted') return text
  const quote = text[0]!
  return text.slice(1, -1).replaceAll(quote + quote, quote)
}

function matchEnd(pattern: RegExp, text: string, offset: number): number {
  pattern.lastIndex = offset
  return pattern.test(text) ? pattern.lastIndex : offset
}
