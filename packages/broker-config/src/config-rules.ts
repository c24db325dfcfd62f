import { UNREADABLE } from '@ottla/platform/config'
import { topicSettings } from './settings/topic.ts'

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
  const [, name = '', operator, operand = ''] = /^([a-z0-9.]+)\s*(>=|<=|=)(.+)$/.exec(text) ?? []
  if (!Object.hasOwn(topicSettings, name)) return undefined
  const { type } = topicSettings[name as keyof typeof topicSettings]
  if (operator === '=') {
    const outcomes = operand.split('|').map((choice) => type.parse(choice))
    if (!outcomes.every((outcome) => 'value' in outcome)) return undefined
    const allowed: unknown[] = outcomes.flatMap(({ value }): unknown => value)
    // A list setting, such as cleanup.policy, satisfies the rule if all its elements are allowed.
    return { name, allows: (value) => [value].flat().every((element) => allowed.includes(element)) }
  }
  const bound = type.read(operand)
  if (bound === UNREADABLE || typeof bound !== 'number') return undefined
  const rank = (value: unknown) =>
    value === -1 && UNLIMITED_AT_MINUS_ONE.test(name) ? Number.POSITIVE_INFINITY : Number(value)
  return { name, allows: (value) => (operator === '>=' ? rank(value) >= rank(bound) : rank(value) <= rank(bound)) }
}
