import type { Metadata, SchemaExtras } from '@ottla/serdes/schemas'
import { RegistryError } from './registry-error.ts'
import { mergeRuleSets, parseRuleSet } from './rule-set.ts'

/** Parses metadata and rules from a request or record into canonical form, with names sorted and deduplicated. */
export function parseExtras({ metadata, ruleSet }: Readonly<Record<string, unknown>>): SchemaExtras {
  return {
    ...((metadata ?? null) !== null && { metadata: parseMetadata(metadata) }),
    ...((ruleSet ?? null) !== null && { ruleSet: parseRuleSet(ruleSet) }),
  }
}

/** Merges metadata and rules by name. `next` takes precedence over `old`. */
export function mergeExtras(old: SchemaExtras, next: SchemaExtras): SchemaExtras {
  const metadata = mergeMetadata(old.metadata, next.metadata)
  const ruleSet = mergeRuleSets(old.ruleSet, next.ruleSet)
  return { ...(metadata !== undefined && { metadata }), ...(ruleSet !== undefined && { ruleSet }) }
}

function mergeMetadata(old: Metadata | undefined, next: Metadata | undefined): Metadata | undefined {
  if (old === undefined || next === undefined) return next ?? old
  return parseMetadata({
    tags: { ...old.tags, ...next.tags },
    properties: { ...old.properties, ...next.properties },
    sensitive: [...(old.sensitive ?? []), ...(next.sensitive ?? [])],
  })
}

function parseMetadata(given: unknown): Metadata {
  const { tags, properties, sensitive } = objectOf(given, 'metadata')
  const sortedTags = sorted(tags, 'metadata.tags', (value, name) => sortedNames(value, name))
  const sortedProperties = sorted(properties, 'metadata.properties', textOf)
  const names = sortedNames(sensitive ?? [], 'metadata.sensitive')
  return {
    ...(sortedTags !== undefined && { tags: sortedTags }),
    ...(sortedProperties !== undefined && { properties: sortedProperties }),
    ...(names.length > 0 && { sensitive: names }),
  }
}

function sorted<Value>(
  given: unknown,
  name: string,
  parse: (value: unknown, name: string) => Value,
): Readonly<Record<string, Value>> | undefined {
  const entries = Object.entries(objectOf(given ?? {}, name)).sort(([one], [other]) => (one < other ? -1 : 1))
  if (entries.length === 0) return undefined
  return Object.fromEntries(entries.map(([key, value]) => [key, parse(value, `${name}.${key}`)]))
}

function sortedNames(given: unknown, name: string): readonly string[] {
  if (!Array.isArray(given)) throw invalid(`"${name}" has to be a list of strings`)
  return [...new Set(given.map((one) => textOf(one, name)))].sort()
}

function textOf(given: unknown, name: string): string {
  if (typeof given === 'string') return given
  throw invalid(`"${name}" has to be a string`)
}

function objectOf(given: unknown, name: string): Readonly<Record<string, unknown>> {
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) return given as Record<string, unknown>
  throw invalid(`"${name}" has to be an object`)
}

function invalid(text: string): RegistryError {
  return new RegistryError('invalidSchema', `Invalid metadata: ${text}`)
}
