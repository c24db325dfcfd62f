import { ConnectError } from '../errors.ts'

/** A part of a pattern: text that stands for itself, or a field such as `yyyy`. */
export type PatternPart = { readonly text: string } | PatternField

export interface PatternField {
  readonly letter: string
  readonly count: number
  /** Whether another number follows at once, so that this one ends after `count` digits. */
  readonly isAbutting: boolean
}

const letters = 'GyMdkHmsSEDFwWahKzZYuXL'
const numericLetters = 'yYdkHmsSDFwWhKu'

/** Takes a pattern of Java's SimpleDateFormat apart, such as `yyyy-MM-dd'T'HH:mm`. */
export function parsePattern(pattern: string): readonly PatternPart[] {
  const tokens = pattern.match(/'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g) ?? []
  const parts = tokens.map((token): PatternPart => {
    if (token === "'") throw illegal(`the quote in ${JSON.stringify(pattern)} has no end`)
    if (token.startsWith("'")) return { text: token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'") }
    const letter = token[0]!
    if (!/[a-zA-Z]/.test(letter)) return { text: token }
    if (letters.includes(letter)) return { letter, count: token.length, isAbutting: false }
    throw illegal(`${JSON.stringify(letter)} in ${JSON.stringify(pattern)} is not a letter of a date`)
  })
  return parts.map((part, index) => ('letter' in part ? { ...part, isAbutting: isNumeric(parts[index + 1]) } : part))
}

function isNumeric(part: PatternPart | undefined): boolean {
  if (part === undefined || 'text' in part) return false
  return numericLetters.includes(part.letter) || ('ML'.includes(part.letter) && part.count <= 2)
}

function illegal(message: string): ConnectError {
  return new ConnectError(message, { javaClass: 'java.lang.IllegalArgumentException' })
}
