import { at, type Comparer, difference } from './comparer.ts'
import type { Difference } from './difference.ts'
import { limitDifferences } from './limits.ts'
import { type ArrayNode, type Rest, resolved, type SchemaNode } from './node.ts'
import { restDifferences } from './rest-comparison.ts'

export function compareArrays(comparer: Comparer, original: ArrayNode, update: ArrayNode): readonly Difference[] {
  return [
    ...limitDifferences('MAX_ITEMS', 'maxItems', original.maxItems, update.maxItems),
    ...limitDifferences('MIN_ITEMS', 'minItems', original.minItems, update.minItems),
    ...uniqueness(original, update),
    ...listedItems(comparer, original, update),
    ...otherItems(comparer, original.rest, update.rest),
    ...limitDifferences('MAX_CONTAINS', 'maxContains', original.maxContains, update.maxContains),
    ...limitDifferences('MIN_CONTAINS', 'minContains', original.minContains, update.minContains),
    ...contained(comparer, original, update),
  ]
}

function uniqueness({ isUnique: before }: ArrayNode, { isUnique: now }: ArrayNode): readonly Difference[] {
  return before === now ? [] : [difference(now ? 'UNIQUE_ITEMS_ADDED' : 'UNIQUE_ITEMS_REMOVED', '/uniqueItems')]
}

/** Where only one of them asks for an item, the least count says so. */
function contained(comparer: Comparer, original: ArrayNode, update: ArrayNode): readonly Difference[] {
  if (original.contains === undefined || update.contains === undefined) return []
  return at('/contains', comparer.compare(original.contains, update.contains))
}

function listedItems(comparer: Comparer, original: ArrayNode, update: ArrayNode): readonly Difference[] {
  const count = Math.max(original.items.length, update.items.length)
  return Array.from({ length: count }, (_, index) => {
    const [before, now] = [original.items[index], update.items[index]]
    const path = `/items/${index}`
    if (before === undefined) return addedItem(comparer, original.rest.node, now!, path)
    if (now === undefined) return removedItem(comparer, before, update.rest.node, path)
    return at(path, comparer.compare(before, now))
  }).flat()
}

function addedItem(comparer: Comparer, others: SchemaNode, item: SchemaNode, path: string): readonly Difference[] {
  switch (resolved(others).kind) {
    case 'never':
      return [difference('ITEM_ADDED_TO_CLOSED_CONTENT_MODEL', path)]
    case 'any': {
      const isFree = resolved(item).kind === 'any'
      const kind = isFree ? 'ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL' : 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'
      return [difference(kind, path)]
    }
    default: {
      const differences = comparer.compare(others, item)
      const verdict = comparer.isCompatible(differences) ? 'IS' : 'NOT'
      return [
        ...at(path, differences),
        difference(`ITEM_ADDED_${verdict}_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path),
      ]
    }
  }
}

function removedItem(comparer: Comparer, item: SchemaNode, others: SchemaNode, path: string): readonly Difference[] {
  switch (resolved(others).kind) {
    case 'any':
      return [difference('ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL', path)]
    case 'never': {
      const isNever = resolved(item).kind === 'never'
      const kind = isNever
        ? 'ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL'
        : 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'
      return [difference(kind, path)]
    }
    default: {
      const differences = comparer.compare(item, others)
      const verdict = comparer.isCompatible(differences) ? 'IS' : 'NOT'
      return [
        ...at(path, differences),
        difference(`ITEM_REMOVED_${verdict}_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path),
      ]
    }
  }
}

/** `items` with one schema for all is told as such; the other keywords are named after what they are for. */
function otherItems(comparer: Comparer, original: Rest, update: Rest): readonly Difference[] {
  const [before, now] = [resolved(original.node).kind, resolved(update.node).kind]
  const isForAll = (rest: Rest) => rest.keyword === 'items' && !['any', 'never'].includes(resolved(rest.node).kind)
  if (before === 'any' && isForAll(update)) return [difference('SCHEMA_ADDED', '/items')]
  if (now === 'any' && isForAll(original)) return [difference('SCHEMA_REMOVED', '/items')]
  if (isForAll(original) && isForAll(update)) return at('/items', comparer.compare(original.node, update.node))
  const keyword = update.keyword ?? original.keyword
  const isUnevaluated = keyword === 'unevaluatedItems'
  return restDifferences(comparer, original.node, update.node, {
    name: isUnevaluated ? 'UNEVALUATED_ITEMS' : 'ADDITIONAL_ITEMS',
    path: isUnevaluated ? '/unevaluatedItems' : '/additionalItems',
  })
}
