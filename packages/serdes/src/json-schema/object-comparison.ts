import { at, type Comparer, difference } from './comparer.ts'
import type { Difference } from './difference.ts'
import { limitDifferences } from './limits.ts'
import { NamePatterns } from './name-patterns.ts'
import { type ObjectNode, resolved, type SchemaNode } from './node.ts'
import { restDifferences } from './rest-comparison.ts'

export function compareObjects(comparer: Comparer, original: ObjectNode, update: ObjectNode): readonly Difference[] {
  const isUnevaluated = (update.rest.keyword ?? original.rest.keyword) === 'unevaluatedProperties'
  return [
    ...propertyDifferences(comparer, original, update),
    ...patternDifferences(comparer, original, update),
    ...dependencyDifferences(comparer, original, update),
    ...restDifferences(comparer, original.rest.node, update.rest.node, {
      name: isUnevaluated ? 'UNEVALUATED_PROPERTIES' : 'ADDITIONAL_PROPERTIES',
      path: isUnevaluated ? '/unevaluatedProperties' : '/additionalProperties',
    }),
    ...comparer.compareOptional(original.propertyNames, update.propertyNames, '/propertyNames'),
    ...limitDifferences('MAX_PROPERTIES', 'maxProperties', original.maxProperties, update.maxProperties),
    ...limitDifferences('MIN_PROPERTIES', 'minProperties', original.minProperties, update.minProperties),
  ]
}

function propertyDifferences(comparer: Comparer, original: ObjectNode, update: ObjectNode): readonly Difference[] {
  const differences: Difference[] = []
  const patterns = new NamePatterns()
  for (const [name, now] of update.properties) {
    const path = `/properties/${name}`
    const before = original.properties.get(name)
    if (before === undefined) {
      const others = schemaOfOthers(original, name, patterns, comparer)
      differences.push(...addedProperty(comparer, others, { name, node: now, owner: update, path }))
      continue
    }
    differences.push(...at(path, comparer.compare(before, now)))
    const [was, is] = [original.required.has(name), update.required.has(name)]
    const required = `/required/${name}`
    if (was && !is) differences.push(difference('REQUIRED_ATTRIBUTE_REMOVED', required))
    if (!was && is) {
      const kind = hasDefault(now) ? 'REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED' : 'REQUIRED_ATTRIBUTE_ADDED'
      differences.push(difference(kind, required))
    }
  }
  for (const [name, before] of original.properties) {
    if (update.properties.has(name)) continue
    const others = schemaOfOthers(update, name, patterns, comparer)
    differences.push(...removedProperty(comparer, before, others, `/properties/${name}`))
  }
  return differences
}

/** The schema that a property has which has none under its name. */
function schemaOfOthers(owner: ObjectNode, name: string, patterns: NamePatterns, comparer: Comparer): SchemaNode {
  for (const [pattern, node] of owner.patternProperties) if (patterns.matches(pattern, name, comparer)) return node
  return owner.rest.node
}

function addedProperty(
  comparer: Comparer,
  others: SchemaNode,
  property: { readonly name: string; readonly node: SchemaNode; readonly owner: ObjectNode; readonly path: string },
): readonly Difference[] {
  const { name, node, owner, path } = property
  const kindOfOthers = resolved(others).kind
  const isRequired = owner.required.has(name)
  const needed = isRequired
    ? hasDefault(node)
      ? 'REQUIRED_PROPERTY_WITH_DEFAULT'
      : 'REQUIRED_PROPERTY'
    : 'OPTIONAL_PROPERTY'
  if (kindOfOthers === 'any') {
    const isFree = resolved(node).kind === 'any' && needed !== 'REQUIRED_PROPERTY'
    if (isFree) return [difference('PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL', path)]
    return [difference(`${needed}_ADDED_TO_OPEN_CONTENT_MODEL`, path)]
  }
  const added = difference(`${needed}_ADDED_TO_UNOPEN_CONTENT_MODEL`, path)
  if (kindOfOthers === 'never') return [added]
  const differences = comparer.compare(others, node)
  const verdict = comparer.isCompatible(differences) ? 'IS' : 'NOT'
  const covered = difference(`PROPERTY_ADDED_${verdict}_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path)
  return [...at(path, differences), covered, added]
}

function removedProperty(
  comparer: Comparer,
  node: SchemaNode,
  others: SchemaNode,
  path: string,
): readonly Difference[] {
  const kindOfOthers = resolved(others).kind
  if (kindOfOthers === 'any') return [difference('PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL', path)]
  if (kindOfOthers === 'never') {
    const wasNever = resolved(node).kind === 'never'
    const name = wasNever ? 'PROPERTY_WITH_FALSE' : 'PROPERTY'
    return [difference(`${name}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, path)]
  }
  const differences = comparer.compare(node, others)
  const verdict = comparer.isCompatible(differences) ? 'IS' : 'NOT'
  const covered = difference(`PROPERTY_REMOVED_${verdict}_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path)
  return [...at(path, differences), covered]
}

/** Properties by pattern count as one property under the pattern, and are told of only where data may break on them. */
function patternDifferences(comparer: Comparer, original: ObjectNode, update: ObjectNode): readonly Difference[] {
  const differences: Difference[] = []
  for (const [pattern, now] of update.patternProperties) {
    const path = `/patternProperties/${pattern}`
    const before = original.patternProperties.get(pattern)
    if (before !== undefined) differences.push(...at(path, comparer.compare(before, now)))
    else {
      const property = { name: '', node: now, owner: { ...update, required: new Set<string>() }, path }
      const added = addedProperty(comparer, original.rest.node, property)
      if (!comparer.isCompatible(added)) differences.push(...added)
    }
  }
  for (const [pattern, before] of original.patternProperties) {
    if (update.patternProperties.has(pattern)) continue
    const removed = removedProperty(comparer, before, update.rest.node, `/patternProperties/${pattern}`)
    if (!comparer.isCompatible(removed)) differences.push(...removed)
  }
  return differences
}

function dependencyDifferences(comparer: Comparer, original: ObjectNode, update: ObjectNode): readonly Difference[] {
  const differences: Difference[] = []
  for (const [name, now] of update.dependentRequired) {
    const before = original.dependentRequired.get(name)
    const kind = before === undefined ? 'ADDED' : listChange(before, now)
    if (kind !== undefined) differences.push(difference(`DEPENDENCY_ARRAY_${kind}`, `/dependencies/${name}`))
  }
  for (const name of original.dependentRequired.keys()) {
    if (!update.dependentRequired.has(name)) {
      differences.push(difference('DEPENDENCY_ARRAY_REMOVED', `/dependencies/${name}`))
    }
  }
  for (const [name, now] of update.dependentSchemas) {
    const before = original.dependentSchemas.get(name)
    if (before === undefined) differences.push(difference('DEPENDENCY_SCHEMA_ADDED', `/dependencies/${name}`))
    else differences.push(...at(`/dependencies/${name}`, comparer.compare(before, now)))
  }
  for (const name of original.dependentSchemas.keys()) {
    if (!update.dependentSchemas.has(name)) {
      differences.push(difference('DEPENDENCY_SCHEMA_REMOVED', `/dependencies/${name}`))
    }
  }
  return differences
}

function listChange(
  before: readonly string[],
  now: readonly string[],
): 'EXTENDED' | 'NARROWED' | 'CHANGED' | undefined {
  const [old, next] = [new Set(before), new Set(now)]
  const isGone = before.some((name) => !next.has(name))
  const isNew = now.some((name) => !old.has(name))
  if (isGone && isNew) return 'CHANGED'
  if (isNew) return 'EXTENDED'
  return isGone ? 'NARROWED' : undefined
}

function hasDefault(node: SchemaNode): boolean {
  return resolved(node).notes.defaultValue !== undefined
}
