import { UNREADABLE } from '@ottla/platform/config'
import { topicSettings } from '../settings/topic.ts'

/** One entry of `topic.policy.configs`. */
export interface ConfigRule {
  /** The name of the topic setting that the rule restricts. */
  readonly name: string
  /** Whether the setting's parsed value satisfies the rule. */
  allows(value: unknown): boolean
}

/** The topic settings in which -1 means "no limit", which is more than any number. */
const UNLIMITED_AT_MINUS_ONE = /^(local\.)?retention\.(ms|bytes)$/

/**
 * Parses `NAME>=NUMBER`, `NAME<=NUMBER` or `NAME=VALUE|VALUE`. Returns `undefined` if the topic setting does not exist
 * or cannot have such a value.
 */
export function parseConfigRule(text: string): ConfigRule | undefined {
  const rule = readRule(text)
  return typeof rule === 'string' ? undefined : rule
}

/** Explains the first rule that is invalid, or that cannot be satisfied together with the other rules. */
export function findConfigRulesProblem(texts: readonly string[]): string | undefined {
  const rules: (ReadRule & { readonly text: string })[] = []
  for (const text of texts) {
    const rule = readRule(text)
    if (typeof rule === 'string') return `topic.policy.configs has the invalid rule ${text}: ${rule}`
    rules.push({ ...rule, text })
    const related = rules.filter(({ name }) => name === rule.name)
    // If any value satisfies all the rules, then so does one of the values that the rules mention.
    const values = related.flatMap(({ operands }) => operands)
    if (!values.some((value) => related.every(({ allows }) => allows(value)))) {
      return `topic.policy.configs has rules that no value satisfies: ${related.map((one) => one.text).join(' and ')}`
    }
  }
  return undefined
}

interface ReadRule extends ConfigRule {
  /** The values that the rule mentions. */
  readonly operands: readonly unknown[]
}

/** Returns the rule, or the reason why it is invalid. */
function readRule(text: string): ReadRule | string {
  const [, name, operator, operand = ''] = /^([^\s<>=]+)\s*(>=|<=|=)(.+)$/.exec(text) ?? []
  if (name === undefined) return 'expected NAME>=NUMBER, NAME<=NUMBER or NAME=VALUE|VALUE'
  if (!Object.hasOwn(topicSettings, name)) return `there is no topic setting ${name}`
  const { type } = topicSettings[name as keyof typeof topicSettings]
  if (operator === '=') {
    const operands: unknown[] = []
    for (const choice of operand.split('|')) {
      const outcome = type.parse(choice)
      if (!('value' in outcome)) return `expected ${outcome.expected}`
      operands.push(outcome.value)
    }
    const allowed = operands.flatMap(elementsOf)
    // A list setting, such as cleanup.policy, satisfies the rule if all its elements are allowed.
    return { name, operands, allows: (value) => elementsOf(value).every((element) => allowed.includes(element)) }
  }
  const bound = type.read(operand)
  if (bound === UNREADABLE || typeof bound !== 'number') {
    return `${operator} needs a numeric setting and a number without a unit`
  }
  const rank = (value: unknown) =>
    value === -1 && UNLIMITED_AT_MINUS_ONE.test(name) ? Number.POSITIVE_INFINITY : Number(value)
  const allows = (value: unknown) => (operator === '>=' ? rank(value) >= rank(bound) : rank(value) <= rank(bound))
  return { name, operands: [bound], allows }
}

/**
 * An empty list counts as one empty element, so that it does not satisfy every rule. An empty `cleanup.policy` keeps
 * records forever.
 */
function elementsOf(value: unknown): unknown[] {
  const elements = [value].flat()
  return elements.length === 0 ? [''] : elements
}
