import { aclOperations, resourceTypes } from '@ottla/security/acl'

/** The fields of an audit event that rules can match. */
export interface AuditFacts {
  readonly event: 'authentication' | 'authorization' | 'change'
  /**
   * An authorization is `allowed` or `denied`. A change is `denied` if a permission is missing, and `failed` on any
   * other error.
   */
  readonly outcome: 'succeeded' | 'failed' | 'allowed' | 'denied'
  /** Undefined if authentication failed. */
  readonly principal: string | undefined
  readonly clientHost: string
  readonly listener: string
  readonly api?: string | undefined
  readonly operation?: string | undefined
  readonly resourceType?: string | undefined
  readonly resourceName?: string | undefined
}

/** The values that an audit rule may give for each field. `undefined` allows any string. */
const FIELDS: Readonly<Record<keyof AuditFacts, readonly string[] | undefined>> = {
  event: ['authentication', 'authorization', 'change'],
  outcome: ['succeeded', 'failed', 'allowed', 'denied'],
  principal: undefined,
  clientHost: undefined,
  listener: undefined,
  api: undefined,
  operation: Object.keys(aclOperations),
  resourceType: Object.keys(resourceTypes),
  resourceName: undefined,
}

export const RULE_SYNTAX = `rules such as "skip principal=User:a; record event=change outcome=denied,failed", with the fields ${Object.entries(
  FIELDS,
)
  .map(([field, values]) => (values === undefined ? field : `${field} (${values.join('|')})`))
  .join(', ')}`

/** Returns whether an event is written to the audit log. */
export type AuditRules = (facts: AuditFacts) => boolean

interface Rule {
  readonly isRecording: boolean
  readonly conditions: readonly AuditRules[]
}

/**
 * Parses audit rules. Returns undefined if the syntax is invalid.
 *
 * ```
 * rules := rule (";" rule)*
 * rule  := ("record" | "skip") (field "=" value ("," value)*)*
 * ```
 *
 * A value that ends with `*` is a prefix. Double quotes keep spaces, commas and semicolons in a value.
 */
export function parseAuditRules(text: string): AuditRules | undefined {
  if (text.split('"').length % 2 === 0) return undefined
  const rules = split(text, ';')
    .filter((rule) => rule.trim() !== '')
    .map(ruleOf)
  if (rules.length === 0 || !rules.every((rule) => rule !== undefined)) return undefined
  return (facts) => rules.find(({ conditions }) => conditions.every((holds) => holds(facts)))?.isRecording ?? false
}

function ruleOf(text: string): Rule | undefined {
  const [verb, ...words] = split(text, '\\s')
  const conditions = words.map(conditionOf)
  if ((verb !== 'record' && verb !== 'skip') || !conditions.every((each) => each !== undefined)) return undefined
  return { isRecording: verb === 'record', conditions }
}

function conditionOf(word: string): AuditRules | undefined {
  const [, name = '', list = ''] = /^(\w+)=(.+)$/s.exec(word) ?? []
  if (!Object.hasOwn(FIELDS, name)) return undefined
  const field = name as keyof AuditFacts
  const choices = FIELDS[field]
  const values = split(list, ',')
    .map((value) => value.replaceAll('"', ''))
    .map((value) => (choices ? choices.find((choice) => choice.toLowerCase() === value.toLowerCase()) : value))
  if (values.length === 0 || !values.every((value) => value !== undefined)) return undefined
  const prefixes = values.filter((value) => value.endsWith('*')).map((value) => value.slice(0, -1))
  return (facts) => {
    const value = facts[field]
    return value !== undefined && (values.includes(value) || prefixes.some((prefix) => value.startsWith(prefix)))
  }
}

/** Splits a string at separators that are outside double quotes. */
function split(text: string, separator: string): string[] {
  return text.match(new RegExp(`(?:"[^"]*"|[^"${separator}])+`, 'g')) ?? []
}
