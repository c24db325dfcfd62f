import { JavaPattern } from '@ottla/java-compat/regex'
import { FlagValueError } from './flags.ts'

/**
 * Compiles a pattern that matches whole topic names. As in Kafka, commas separate alternatives, and spaces and
 * surrounding quotes are ignored.
 */
export function namePattern(text: string): RegExp {
  const source = text
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+|["']+$/g, '')
  return wholeMatch(source)
}

export function wholeMatch(source: string): RegExp {
  try {
    return new JavaPattern(source).whole
  } catch (cause) {
    throw new FlagValueError(`${source} is not a valid regular expression`, { cause })
  }
}
