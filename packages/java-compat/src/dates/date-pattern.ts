import { JavaFormatError } from '../format-error.ts'

/** A part of a pattern: literal text, or a field such as `yyyy`. */
export type PatternPart = { readonly text: string } | PatternField

/** A field of a date pattern: a letter and how often it is repeated, such as `y` four times in `yyyy`. */
export interface PatternField {
  readonly letter: string
  readonly count: number
  /**
   * Whether another numeric field follows directly, as in `yyyyMM`, so that parsing this field stops after `count`
   * digits.
   */
  readonly isAbutting: boolean
}

const SIMPLE_DATE_LETTERS = 'GyMdkHmsSEDFwWahKzZYuXL'
const numericLetters = 'yYdkHmsSDFwWhKu'

/**
 * Splits a pattern such as `yyyy-MM-dd'T'HH:mm` into literals and fields. All Java date libraries share this syntax.
 * @param letters The valid field letters, by default those of `SimpleDateFormat`.
 * @throws JavaFormatError for any other letter and for an unclosed quote.
 */
export function parseDatePattern(pattern: string, letters = SIMPLE_DATE_LETTERS): readonly PatternPart[] {
  const tokens = pattern.match(/'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g) ?? []
  const parts = tokens.map((token): PatternPart => {
    if (token === "'") throw new JavaFormatError(`a quote in ${JSON.stringify(pattern)} is never closed`)
    if (token.startsWith("'")) return { text: token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'") }
    const letter = token[0]!
    if (!/[a-zA-Z]/.test(letter)) return { text: token }
    if (letters.includes(letter)) return { letter, count: token.length, isAbutting: false }
    throw new JavaFormatError(
      `the letter ${letter} in ${JSON.stringify(pattern)} is not supported; put literal text in quotes`,
    )
  })
  return parts.map((part, index) => ('letter' in part ? { ...part, isAbutting: isNumeric(parts[index + 1]) } : part))
}

function isNumeric(part: PatternPart | undefined): boolean {
  if (part === undefined || 'text' in part) return false
  return numericLetters.includes(part.letter) || ('ML'.includes(part.letter) && part.count <= 2)
}
