import type { Rule } from '../../data-contract.ts'
import type { Field } from './field.ts'
import { fieldsOf, type RulePlace, type RuleRun } from './rule-context.ts'

/** Applies a rule to each field that has one of its tags, or to all fields if it has no tags. */
export function forFields(rule: Rule, place: RulePlace, change: (value: unknown, field: Field) => unknown): RuleRun {
  const wanted = rule.tags ?? []
  const map = fieldsOf(place)
  return (value) =>
    map(value, (one, field) =>
      wanted.length === 0 || wanted.some((tag) => field.tags.has(tag)) ? change(one, field) : one,
    )
}
