/**
 * `java` matches exactly like `java.util.regex`, and rejects syntax for which that is not possible. `approximate-java` accepts
 * that syntax with the closest meaning, and keeps ECMA-262's `\s`, `.` and `$`, so that RE2 can run most results.
 */
export type PatternDialect = 'ecma' | 'java' | 'approximate-java'

/** A pattern in the syntax that JavaScript and RE2 share, except that code points are written as `\u{…}`. */
export interface Translation {
  readonly source: string
  /** The flags that JavaScript needs for the source. */
  readonly flags: string
  /** Whether the pattern has nested character classes, which need JavaScript's `v` flag. */
  readonly hasClassSets: boolean
  readonly hasBackReference: boolean
  /**
   * A weighted count of the points in the pattern to which a match can backtrack. It is infinite if a group is
   * repeated.
   */
  readonly choices: number
}

const SPACE = String.raw`\t-\r \u{a0}\u{1680}\u{2000}-\u{200a}\u{2028}\u{2029}\u{202f}\u{205f}\u{3000}\u{feff}`
const HORIZONTAL = String.raw` \t\u{a0}\u{1680}\u{180e}\u{2000}-\u{200a}\u{202f}\u{205f}\u{3000}`
const VERTICAL = String.raw`\n-\r\u{85}\u{2028}\u{2029}`
const LINE_END = String.raw`\n\r\u{85}\u{2028}\u{2029}`
const NOT_IN_CRLF = String.raw`(?!(?<=\r)\n)`
/** Java's `$` also matches before a line terminator at the end of the input. */
const INPUT_END = String.raw`(?=(?:\r\n|[${LINE_END}])?$)${NOT_IN_CRLF}`
/** No character above this one has an upper or lower case. */
const LAST_CASED = 0x1e943
const EVERYTHING = String.raw`\u{0}-\u{10ffff}`

/** The character classes of Java that JavaScript lacks or defines differently. */
const javaClasses: ReadonlyMap<string, string> = new Map(
  Object.entries({
    Lower: 'a-z',
    Upper: 'A-Z',
    ASCII: String.raw`\u{0}-\u{7f}`,
    Alpha: 'a-zA-Z',
    Digit: '0-9',
    Alnum: 'a-zA-Z0-9',
    Punct: String.raw`\u{21}-\u{2f}\u{3a}-\u{40}\u{5b}-\u{60}\u{7b}-\u{7e}`,
    Graph: String.raw`\u{21}-\u{7e}`,
    Print: String.raw`\u{20}-\u{7e}`,
    Blank: String.raw` \t`,
    Cntrl: String.raw`\u{0}-\u{1f}\u{7f}`,
    XDigit: '0-9a-fA-F',
    Space: String.raw` \t-\r`,
    IsDigit: String.raw`\p{Nd}`,
    IsPunctuation: String.raw`\p{P}`,
    javaLowerCase: String.raw`\p{Lowercase}`,
    javaUpperCase: String.raw`\p{Uppercase}`,
    javaLetter: String.raw`\p{L}`,
    javaDigit: String.raw`\p{Nd}`,
    javaLetterOrDigit: String.raw`\p{L}\p{Nd}`,
    javaWhitespace: String.raw`\p{White_Space}`,
    InBasicLatin: String.raw`\u{0}-\u{7f}`,
  }),
)

const controls: Readonly<Record<string, number>> = { t: 9, n: 10, v: 11, f: 12, r: 13, a: 7, e: 27, b: 8, 0: 0 }
const anchors: Readonly<Record<string, string>> = {
  b: String.raw`\b`,
  B: String.raw`\B`,
  A: '^',
  G: '^',
  z: '$',
  Z: String.raw`(?=\r?\n?$)`,
  R: String.raw`(?:\r\n|[${VERTICAL}])`,
}

/** Translates a pattern of ECMA-262 or `java.util.regex`. Throws a `SyntaxError` for syntax that it cannot express. */
export function translatePattern(pattern: string, dialect: PatternDialect): Translation {
  return new Translator(pattern, dialect).translate()
}

class Translator {
  readonly #text: string
  readonly #isJava: boolean
  readonly #isExact: boolean
  #at = 0
  /** Java's inline flags, such as `(?i)`. They last until the end of the enclosing group. */
  #flags = ''
  readonly #outerFlags: string[] = []
  #hasClassSets = false
  #hasBackReference = false
  #needsIgnoreCase = false
  #choices = 0

  constructor(pattern: string, dialect: PatternDialect) {
    const isJava = dialect !== 'ecma'
    const unquote = (all: string, quoted?: string) =>
      quoted === undefined ? all : [...quoted].map(escapeChar).join('')
    this.#text = isJava ? pattern.replace(/\\Q([\s\S]*?)(?:\\E|$)|\\[\s\S]/g, unquote) : pattern
    this.#isJava = isJava
    this.#isExact = dialect === 'java'
  }

  translate(): Translation {
    let source = ''
    let last = ''
    while (this.#at < this.#text.length) {
      if (this.#flags.includes('x') && this.#take(/\s+|#.*/y)) continue
      // A possessive quantifier becomes a greedy one.
      const [written, quantifier] = this.#take(/((?:[*+?]|\{\d+(?:,\d*)?\})\??)\+?/y) ?? []
      if (written !== quantifier) this.#approximate(`the possessive quantifier ${written}`)
      if (quantifier !== undefined) this.#countChoice(quantifier, last)
      // Java allows a quantifier after an anchor, as in `^?`.
      if (quantifier !== undefined && /^(?:[$^]|\\[bB])$/.test(last)) {
        source = `${source.slice(0, -last.length)}(?:${last})`
      }
      last = quantifier ?? this.#term()
      source += last
    }
    return {
      source,
      flags: (this.#hasClassSets ? 'v' : 'u') + (this.#needsIgnoreCase ? 'i' : ''),
      hasClassSets: this.#hasClassSets,
      hasBackReference: this.#hasBackReference,
      choices: this.#choices,
    }
  }

  #approximate(syntax: string): void {
    if (this.#isExact) throw new SyntaxError(`${syntax} is not supported`)
  }

  #countChoice(quantifier: string, repeated: string): void {
    // An optional element (`?`) counts as only a quarter of a backtracking point, because trying its two alternatives
    // costs much less than backtracking through a repetition of any length.
    if (quantifier.startsWith('?')) this.#choices += 0.25
    else if (repeated.endsWith(')')) this.#choices = Number.POSITIVE_INFINITY
    else if (!/^\{\d+\}/.test(quantifier)) this.#choices++
  }

  #term(): string {
    const [, on, off = '', end] = this.#take(/\(\?([idmsuxU]*)(?:-([idmsuxU]*))?([:)])/y) ?? []
    if (on !== undefined) {
      if (/[dU]/.test(on)) this.#approximate(`the flag in (?${on})`)
      if (end === ':') this.#outerFlags.push(this.#flags)
      this.#flags = [...new Set(this.#flags + on)].filter((flag) => !off.includes(flag)).join('')
      return end === ':' ? '(?:' : ''
    }
    const [opening] = this.#take(/\((?:\?(?:[=!>]|<[=!]|<[^>]+>))?/y) ?? []
    if (opening !== undefined) {
      this.#outerFlags.push(this.#flags)
      if (opening === '(?>') this.#approximate('an atomic group')
      return opening === '(?>' ? '(?:' : opening
    }
    const [reference] = this.#take(/\\(?:[1-9]\d*|k<[^>]+>)/y) ?? []
    if (reference !== undefined) {
      this.#hasBackReference = true
      if (this.#isExact && this.#flags.includes('i')) {
        // JavaScript can match a backreference case-insensitively only if the whole pattern has the `i` flag.
        this.#needsIgnoreCase = /^\^?\(\?\w*i\w*\)(?!.*\(\?\w*-)/s.test(this.#text)
        if (!this.#needsIgnoreCase) this.#approximate('a back reference in a case-insensitive part')
      }
      return reference
    }
    const [, anchor] = this.#take(/\\([bBAGzZR])/y) ?? []
    if (anchor === undefined) return this.#simpleTerm()
    if (anchor === 'G') this.#approximate('\\G')
    return anchor === 'Z' && this.#isExact ? `(?:${INPUT_END})` : anchors[anchor]!
  }

  /**
   * Translates `.`, `^` or `$` to its exact meaning in Java, if that differs from the meaning in the `approximate-java`
   * dialect.
   */
  #lineTerm(symbol: string | undefined): string | undefined {
    const isMultiline = this.#flags.includes('m')
    if (symbol === '.' && !this.#flags.includes('s')) return `[^${LINE_END}]`
    if (symbol === '^' && isMultiline) return `(?:(?<![^${LINE_END}])${NOT_IN_CRLF}(?!$))`
    if (symbol === '$') return isMultiline ? `(?:(?![^${LINE_END}])${NOT_IN_CRLF})` : `(?:${INPUT_END})`
    return undefined
  }

  #simpleTerm(): string {
    const [symbol] = this.#take(/[)|.^$[]/y) ?? []
    if (symbol === '[') return this.#characterClass(0)
    if (symbol === ')') this.#flags = this.#outerFlags.pop() ?? ''
    if (symbol === '|') this.#choices += 0.25
    const lineTerm = this.#isExact ? this.#lineTerm(symbol) : undefined
    if (lineTerm !== undefined) return lineTerm
    if (symbol === '.') return this.#flags.includes('s') ? `[${EVERYTHING}]` : String.raw`[^\n\r\u{2028}\u{2029}]`
    if (symbol === '^' && this.#flags.includes('m')) return `(?<![^${VERTICAL}])`
    if (symbol === '$' && this.#flags.includes('m')) return `(?![^${VERTICAL}])`
    if (symbol !== undefined) return symbol
    const set = this.#namedSet()
    if (set !== undefined) return `[${set.isNegated ? '^' : ''}${set.members}]`
    if (this.#isExact && this.#take(/\{/y)) throw new SyntaxError('a repetition is malformed')
    const code = this.#character()
    return `[${this.#range(code, code)}]`
  }

  #characterClass(depth: number): string {
    if (depth > 100) throw new SyntaxError('character classes are nested too deeply')
    const negation = this.#take(/\^/y) ? '^' : ''
    if (!this.#isJava && this.#take(/\]/y)) return `[${negation === '' ? '^' : ''}${EVERYTHING}]`
    const operands = [this.#classMember(depth)]
    while (!this.#take(/\]/y)) {
      if (this.#isJava && this.#take(/&&/y)) operands.push('')
      else operands[operands.length - 1] += this.#classMember(depth)
    }
    if (operands.length === 1) return `[${negation}${operands[0]}]`
    this.#hasClassSets = true
    return `[${negation}${operands.map((operand) => `[${operand}]`).join('&&')}]`
  }

  #classMember(depth: number): string {
    if (this.#isJava && this.#take(/\[/y)) {
      this.#hasClassSets = true
      return this.#characterClass(depth + 1)
    }
    const set = this.#namedSet()
    if (set !== undefined) {
      this.#hasClassSets ||= set.isNegated
      return set.isNegated ? `[^${set.members}]` : set.members
    }
    const from = this.#character()
    const isRange = this.#take(this.#isJava ? /-(?![[\]]|\\[dDwWsShHpP])/y : /-(?!\])/y)
    return this.#range(from, isRange ? this.#character() : from)
  }

  /** Reads a named character class such as `\d` or `\p{Alpha}`. */
  #namedSet(): { readonly members: string; readonly isNegated: boolean } | undefined {
    const [, letter] = this.#take(this.#isJava ? /\\([dwshv])/iy : /\\([dws])/iy) ?? []
    if (letter !== undefined) {
      const s = this.#isExact ? javaClasses.get('Space') : SPACE
      const members = { d: '0-9', w: 'a-zA-Z0-9_', s, h: HORIZONTAL, v: VERTICAL }[letter.toLowerCase()]!
      return { members, isNegated: letter < 'a' }
    }
    const [, sign, long, short] = this.#take(/\\([pP])(?:\{([^}]+)\}|(\w))/y) ?? []
    const name = long ?? short
    if (name === undefined) return undefined
    if (/^In(?!BasicLatin$)[A-Z]/.test(name)) this.#approximate(`the Unicode block ${name}`)
    const members = this.#isJava ? javaProperty(name) : `\\p{${name}}`
    const ignoresCase = this.#isExact && this.#flags.includes('i')
    return { members: ignoresCase ? inBothCases(members) : members, isNegated: sign === 'P' }
  }

  #character(): number {
    const [, high, low] = this.#take(/\\u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})/iy) ?? []
    if (high !== undefined) return String.fromCharCode(Number(`0x${high}`), Number(`0x${low}`)).codePointAt(0)!
    const hex = this.#take(/\\(?:[ux]\{([\da-fA-F]{1,8})\}|u([\da-fA-F]{4})|x([\da-fA-F]{2}))/y)
    if (hex !== null) return Number(`0x${hex[1] ?? hex[2] ?? hex[3]}`)
    const [, octal, control] = this.#take(/\\(?:0([0-3]?[0-7]{1,2})|c([A-Za-z]))/y) ?? []
    if (octal !== undefined) return Number.parseInt(octal, 8)
    if (control !== undefined) return control.charCodeAt(0) % 32
    const [, backslash, character] = this.#take(/(\\?)(.)/suy) ?? []
    if (character === undefined || (character === '\\' && backslash === '')) throw new SyntaxError('it ends too early')
    if (backslash === '' || !/[a-z\d]/i.test(character)) return character.codePointAt(0)!
    const code = controls[character]
    if (code === undefined) throw new SyntaxError(`the escape \\${character} is not supported`)
    return code
  }

  /** With `(?i)`, Java ignores the case of ASCII letters only, and with `(?iu)` that of all letters. */
  #range(from: number, to: number): string {
    const text = (low: number, high: number) =>
      low === high ? escapeCode(low) : `${escapeCode(low)}-${escapeCode(high)}`
    if (!this.#flags.includes('i')) return text(from, to)
    const otherCase = (first: number, shift: number) => {
      const [low, high] = [Math.max(from, first), Math.min(to, first + 25)]
      return low > high ? '' : text(low + shift, high + shift)
    }
    const beyondAscii = this.#isExact && this.#flags.includes('u') ? unicodeCases(from, to) : ''
    return text(from, to) + otherCase(65, 32) + otherCase(97, -32) + beyondAscii
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)
    if (found !== null) this.#at = pattern.lastIndex
    return found
  }
}

function inBothCases(members: string): string {
  if (members === 'a-z' || members === 'A-Z') return 'a-zA-Z'
  return members.replace(/^\\p\{L[lut]\}$/, '\\p{LC}').replace(/^\\p\{(?:Low|Upp)ercase\}$/, '\\p{Cased}')
}

/** Returns the upper-case and lower-case counterparts of the non-ASCII characters in a range. */
function unicodeCases(from: number, to: number): string {
  let members = ''
  for (let code = Math.max(from, 0x80); code <= Math.min(to, LAST_CASED); code++) {
    const character = String.fromCodePoint(code)
    for (const other of [character.toLowerCase(), character.toUpperCase()]) {
      if (other !== character && other.length === character.length) members += escapeChar(other)
    }
  }
  return members
}

/**
 * Translates the name in Java's `\p{...}`. Java writes categories, binary properties and scripts alike as `IsName`. A
 * Unicode block, written `InName`, is treated as the script of that name.
 */
function javaProperty(name: string): string {
  const known = javaClasses.get(name)
  if (known !== undefined) return known
  const bare = name.replace(/^I[sn](?=[A-Z])/, '').replace(/^script=/, 'Script=')
  const found = [`\\p{${bare}}`, `\\p{Script=${bare}}`].find(isEcmaPattern)
  if (found === undefined) throw new SyntaxError(`the character class ${name} is not supported`)
  return found
}

/** Whether JavaScript accepts a pattern with the `u` flag. */
export function isEcmaPattern(source: string): boolean {
  try {
    return new RegExp(source, 'u').unicode
  } catch (error) {
    if (error instanceof SyntaxError) return false
    throw error
  }
}

function escapeChar(character: string): string {
  return escapeCode(character.codePointAt(0)!)
}

function escapeCode(code: number): string {
  return `\\u{${code.toString(16)}}`
}
