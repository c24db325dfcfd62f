import { SecurityConfigError } from '../security-config-error.ts'
import { firstMatchOf, type NameMapping } from './certificate-rules.ts'
import { compileRulePattern, inLetterCase } from './rule-pattern.ts'

const SETTING = 'sasl.kerberos.principal.to.local.rules'
const RULE = /^RULE:\[([12]):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?\/?([LU])?$/
/**
 * Matches a Kerberos principal. A name with an escaped `/` or `@` does not match, so that it cannot be mistaken for
 * another principal.
 */
const PRINCIPAL = /^([^/@\\]+)(?:\/([^/@\\]+))?@([^/@\\]+)$/

/**
 * Parses `DEFAULT` and `RULE:[components:format](pattern)s/from/to/g/L`. A result that still contains `/` or `@` is
 * rejected.
 */
export function kerberosMapping(rules: readonly string[], defaultRealm: () => string): NameMapping {
  const mapping = firstMatchOf(rules.map((rule) => (rule === 'DEFAULT' ? ofRealm(defaultRealm()) : ruleOf(rule))))
  return (principal) => {
    const user = mapping(principal)
    return user && !/[/@]/.test(user) ? user : undefined
  }
}

/**
 * Splits a principal into its realm (`$0` in a rule's format) and its components. Returns an empty list for an invalid
 * name.
 */
function partsOf(principal: string): string[] {
  const [, first, second, realm] = PRINCIPAL.exec(principal) ?? []
  return [realm, first, second].filter((part) => part !== undefined)
}

function ofRealm(realm: string): NameMapping {
  return (principal) => {
    const [own, first] = partsOf(principal)
    return own === realm ? first : undefined
  }
}

function ruleOf(text: string): NameMapping {
  const [, count, format = '', source, from, to = '', isGlobal, letterCase] = RULE.exec(text) ?? []
  const indexes = [...format.matchAll(/\$(\d*)/g)].map(([, index]) => (index ? Number(index) : Number.NaN))
  if (count === undefined || !indexes.every((index) => index <= Number(count))) {
    throw new SecurityConfigError(`${SETTING}: expected DEFAULT or RULE:[1:$1@$0](pattern)s/from/to/ at "${text}"`)
  }
  const [condition, replaced] = [source, from].map((each) =>
    each === undefined ? undefined : compileRulePattern(each, SETTING),
  )
  return (principal) => {
    const parts = partsOf(principal)
    if (parts.length !== Number(count) + 1) return undefined
    const base = format.replace(/\$(\d+)/g, (_match, index: string) => parts[Number(index)]!)
    if (condition !== undefined && !condition.matches(base)) return undefined
    const user = replaced?.[isGlobal ? 'replaceAll' : 'replaceFirst'](base, to, { isLenient: true })
    return inLetterCase(user ?? base, letterCase)
  }
}
