import { at, type Comparer } from './comparer.ts'
import type { Difference } from './difference.ts'
import { noteDifferences } from './limits.ts'
import type { Branch, CombinedNode, ResolvedNode } from './node.ts'

/** Compares where at least one side combines schemas. */
export function compareCombined(
  comparer: Comparer,
  original: ResolvedNode,
  update: ResolvedNode,
): readonly Difference[] {
  if (original.kind !== 'combined') return intoCombined(comparer, original, update as CombinedNode)
  if (update.kind !== 'combined') return fromCombined(comparer, original, update)
  const notes = noteDifferences(original.notes, update.notes)
  const criterion = criterionDifferences(original, update)
  if (criterion[0]?.kind === 'COMBINED_TYPE_CHANGED') return [...notes, ...criterion]
  const branches = matchedDifferences(comparer, original.branches, update.branches)
  const rest: readonly Difference[] = branches ?? [{ kind: 'COMBINED_TYPE_SUBSCHEMAS_CHANGED', path: '' }]
  return [...notes, ...criterion, ...sizeDifferences(original, update), ...rest]
}

/** A schema that stands alone, and now others stand beside it. */
function intoCombined(comparer: Comparer, original: ResolvedNode, update: CombinedNode): readonly Difference[] {
  const [first, ...others] = update.branches.map(({ node }) => comparer.compare(original, node))
  if (first === undefined || others.length === 0) return first ?? []
  if (update.criterion === 'allOf') return [first, ...others].flat()
  const taken = [first, ...others].filter((differences) => comparer.isCompatible(differences))
  const best = taken.find((differences) => differences.length === 0) ?? taken[0]
  if (best !== undefined) return [...best, { kind: 'SUM_TYPE_EXTENDED', path: '' }]
  return [{ kind: 'TYPE_CHANGED', path: '', subject: `nothing in "${update.criterion}" takes them` }]
}

/** Schemas that were combined, and now one decides alone. */
function fromCombined(comparer: Comparer, original: CombinedNode, update: ResolvedNode): readonly Difference[] {
  const all = original.branches.map(({ node }) => comparer.compare(node, update))
  const [first, ...others] = all
  if (first === undefined || others.length === 0) return first ?? []
  if (original.criterion !== 'allOf') {
    if (all.every((differences) => comparer.isCompatible(differences))) return all.flat()
    return [{ kind: 'SUM_TYPE_NARROWED', path: '' }]
  }
  const taken = all.filter((differences) => comparer.isCompatible(differences))
  const best = taken.find((differences) => differences.length === 0) ?? taken[0]
  if (best !== undefined) return [...best, { kind: 'PRODUCT_TYPE_NARROWED', path: '' }]
  // Of the same type, something is to be told of what became of it.
  return all.find((differences) => differences.every(({ kind }) => kind !== 'TYPE_CHANGED')) ?? first
}

function criterionDifferences(original: CombinedNode, update: CombinedNode): readonly Difference[] {
  const [before, now] = [original.criterion, update.criterion]
  if (before === now) return []
  const [{ length: countBefore }, { length: countNow }] = [original.branches, update.branches]
  // One schema alone means the same whatever combines it.
  const isExtended =
    now === 'anyOf' ||
    (countBefore === 1 && (now === 'oneOf' || countNow === 1)) ||
    (before === 'allOf' && countNow === 1)
  if (isExtended) return [{ kind: 'COMBINED_TYPE_EXTENDED', path: '' }]
  return [{ kind: 'COMBINED_TYPE_CHANGED', path: '', subject: `"${before}" became "${now}"` }]
}

function sizeDifferences(original: CombinedNode, update: CombinedNode): readonly Difference[] {
  const more = update.branches.length - original.branches.length
  if (more === 0) return []
  const { criterion } = more > 0 ? update : original
  const name = criterion === 'allOf' ? 'PRODUCT_TYPE' : 'SUM_TYPE'
  return [{ kind: `${name}_${more > 0 ? 'EXTENDED' : 'NARROWED'}`, path: '' }]
}

/**
 * Finds a partner for each schema of the shorter list, which no other has, by augmenting paths. `undefined` where there is none
 * for some of them.
 */
function matchedDifferences(
  comparer: Comparer,
  originals: readonly Branch[],
  updates: readonly Branch[],
): readonly Difference[] | undefined {
  // Each with each is where comparisons grow beyond the size of the schemas.
  comparer.countStep(originals.length * updates.length)
  const edges = originals.map(({ node }) => updates.map((update) => comparer.compare(node, update.node)))
  const partners = new Map<number, number>()
  const isMatched = (index: number, tried: Set<number>): boolean => {
    const candidates = edges[index]!.map((differences, at) => ({ differences, at })).filter(
      ({ differences, at }) => !tried.has(at) && comparer.isCompatible(differences),
    )
    // What has not changed at all belongs together.
    candidates.sort((one, other) => one.differences.length - other.differences.length)
    for (const { at } of candidates) {
      if (tried.has(at)) continue
      tried.add(at)
      const partner = partners.get(at)
      if (partner !== undefined && !isMatched(partner, tried)) continue
      partners.set(at, index)
      return true
    }
    return false
  }
  for (const index of originals.keys()) {
    comparer.countStep(updates.length)
    isMatched(index, new Set())
  }
  if (partners.size < Math.min(originals.length, updates.length)) return undefined
  const pairs = [...partners]
    .map(([update, original]) => [original, update] as const)
    .sort(([one], [other]) => one - other)
  return pairs.flatMap(([original, update]) => at(originals[original]!.path, edges[original]![update]!))
}
