import { type RuleSet, ruleLists } from '@ottla/serdes/schemas'
import type { Change, SchemaVersion } from './records.ts'
import { mergeRuleSets, parseRuleSet } from './rule-set.ts'
import { findVersion, register } from './schemas.ts'
import type { RegistryState } from './state.ts'
import { retagged } from './tags.ts'

/** Registers a new version based on an existing one, with changed tags, metadata or rules. */
export function tagVersion(
  state: RegistryState,
  subject: string,
  { version, body }: { readonly version: string; readonly body: Readonly<Record<string, unknown>> },
): Change<SchemaVersion> {
  const found = findVersion(state, subject, { version, deleted: false })
  const { newVersion, tagsToAdd, tagsToRemove, metadata = found.metadata, ruleSet = found.ruleSet } = body
  const request = {
    schema: found.schema,
    schemaType: found.schemaType,
    references: found.references,
    metadata,
    ruleSet: changedRules(ruleSet, body),
    schemaTagsToAdd: tagsToAdd,
    schemaTagsToRemove: tagsToRemove,
  }
  return register(state, subject, { ...retagged(state, subject, request), version: newVersion ?? undefined })
}

function changedRules(given: unknown, body: Readonly<Record<string, unknown>>): RuleSet | undefined {
  const { rulesToMerge, rulesToRemove } = body
  const names = new Set(Array.isArray(rulesToRemove) ? rulesToRemove : [])
  const old = (given ?? null) === null ? undefined : parseRuleSet(given)
  const kept = old && {
    ...old,
    ...Object.fromEntries(ruleLists.map((list) => [list, (old[list] ?? []).filter(({ name }) => !names.has(name))])),
  }
  const merged = mergeRuleSets(kept, (rulesToMerge ?? null) === null ? undefined : parseRuleSet(rulesToMerge))
  return merged === undefined ? undefined : parseRuleSet(merged)
}
