import { JavaFormatError } from '../format-error.ts'
import { translatePattern } from './pattern-syntax.ts'

export interface JavaPatternOptions {
  /** Whether to ignore case, like Java's flags `CASE_INSENSITIVE | UNICODE_CASE`. */
  readonly ignoresCase?: boolean
}

export interface ReplaceOptions {
  /** Copies a `$` that refers to no group, and a final backslash, to the result instead of throwing. */
  readonly isLenient?: boolean
}

/**
 * A `java.util.regex.Pattern`, translated to a JavaScript regular expression. Syntax that would change its meaning is rejected:
 * possessive quantifiers, atomic groups, the flags `d` and `U`, `\G`, `\X` and Unicode blocks.
 *
 * Matching backtracks, as in Java. Use `@ottla/java-compat/linear-regex` for patterns from untrusted peers.
 *
 * @example
 * new JavaPattern('(?i)(\\w+)-dev').replaceFirst('Orders-DEV', '$1') // 'Orders'
 */
export class JavaPattern {
  /** Matches only a whole string. */
  readonly whole: RegExp
  readonly #all: RegExp

  /** @throws JavaFormatError if the pattern is not valid or not supported. */
  constructor(pattern: string, { ignoresCase = false }: JavaPatternOptions = {}) {
    try {
      const { source, flags } = translatePattern(ignoresCase ? `(?iu)${pattern}` : pattern, 'java')
      // Compile the pattern on its own first. The whole-string form wraps it in a group, which could balance a stray
      // parenthesis and hide the syntax error.
      this.#all = new RegExp(source, `${flags}g`)
      this.whole = new RegExp(`^(?:${source})$`, flags)
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause
      const message = `${JSON.stringify(pattern)} is not a valid pattern: ${cause.message.split(': ').at(-1)}`
      throw new JavaFormatError(message, { cause, javaClass: 'java.util.regex.PatternSyntaxException' })
    }
  }

  /** Whether the whole string matches, like `Matcher.matches`. */
  matches(text: string): boolean {
    return this.whole.test(text)
  }

  /** Iterates over the matches in a string, like repeated calls of `Matcher.find`. */
  findAll(text: string): IterableIterator<RegExpExecArray> {
    this.#all.lastIndex = 0
    return text.matchAll(this.#all)
  }

  /**
   * Replaces the first match. In the replacement, `$1` and `${name}` refer to groups, and a backslash quotes the next character.
   * @throws JavaFormatError if there is a match and the replacement is not valid.
   */
  replaceFirst(text: string, replacement: string, options: ReplaceOptions = {}): string {
    this.#all.lastIndex = 0
    const match = this.#all.exec(text)
    if (match === null) return text
    return (
      text.slice(0, match.index) +
      expandReplacement(replacement, match, options) +
      text.slice(match.index + match[0].length)
    )
  }

  /** Like {@link replaceFirst}, for all matches. */
  replaceAll(text: string, replacement: string, options: ReplaceOptions = {}): string {
    let result = ''
    let position = 0
    for (const match of this.findAll(text)) {
      result += text.slice(position, match.index) + expandReplacement(replacement, match, options)
      position = match.index + match[0].length
    }
    return result + text.slice(position)
  }
}

/** A match and its groups, in the shape that `RegExp.exec` returns. */
export interface PatternMatch extends ReadonlyArray<string | undefined> {
  readonly 0: string
  readonly index: number
  readonly groups?: Readonly<Record<string, string | undefined>> | undefined
}

/** Inserts the groups of a match into a replacement string, like `Matcher.appendReplacement`. */
export function expandReplacement(
  replacement: string,
  match: PatternMatch,
  { isLenient }: ReplaceOptions = {},
): string {
  const reference = /\\(.?)|\$(?:(\d+)|\{([a-zA-Z]\w*)\})?/gs
  return replacement.replace(reference, (token, quoted?: string, digits?: string, name?: string) => {
    if (quoted) return quoted
    if (name !== undefined && name in (match.groups ?? {})) return match.groups![name] ?? ''
    if (digits !== undefined && Number(digits[0]) < match.length) {
      // `$12` is group 1 followed by a 2 if the pattern has fewer than 12 groups.
      let size = 1
      while (size < digits.length && Number(digits.slice(0, size + 1)) < match.length) size++
      return (match[Number(digits.slice(0, size))] ?? '') + digits.slice(size)
    }
    if (isLenient) return token
    if (digits !== undefined) {
      const javaClass = 'java.lang.IndexOutOfBoundsException'
      throw new JavaFormatError(`the pattern has no group ${digits[0]}`, { javaClass })
    }
    if (name !== undefined) throw new JavaFormatError(`the pattern has no group named ${name}`)
    throw new JavaFormatError(
      `the replacement has a ${token} with nothing valid after it; write \\${token} for the character`,
    )
  })
}
