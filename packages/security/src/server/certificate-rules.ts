import { SecurityConfigError } from '../security-config-error.ts'
import { compileRulePattern, inLetterCase } from './rule-pattern.ts'

/**
 * Maps a name, such as a certificate's distinguished name, to a Kafka user name. Returns `undefined` if no mapping rule
 * matches.
 */
export type NameMapping = (name: string) => string | undefined

const SETTING = 'ssl.principal.mapping.rules'

/** Parses `ssl.principal.mapping.rules`: `DEFAULT` and `RULE:pattern/replacement/[LU]`, separated by commas. */
export function certificateMapping(text: string): NameMapping {
  const syntax = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,\s*|$)/y
  const rules: NameMapping[] = []
  while (syntax.lastIndex < text.length) {
    const rest = text.slice(syntax.lastIndex)
    const match = syntax.exec(text)
    if (match === null) {
      throw new SecurityConfigError(`${SETTING}: expected DEFAULT or RULE:pattern/replacement/[LU] at "${rest}"`)
    }
    rules.push(ruleOf(match))
  }
  return firstMatchOf(rules)
}

export function firstMatchOf(rules: readonly NameMapping[]): NameMapping {
  return (name) => {
    for (const rule of rules) {
      const user = rule(name)
      if (user !== undefined) return user
    }
    return undefined
  }
}

function ruleOf([, source, replacement = '', letterCase]: RegExpExecArray): NameMapping {
  if (source === undefined) return (name) => name
  const pattern = compileRulePattern(source, SETTING)
  return (name) =>
    pattern.matches(name)
      ? inLetterCase(pattern.replaceAll(name, replacement, { isLenient: true }), letterCase)
      : undefined
}
