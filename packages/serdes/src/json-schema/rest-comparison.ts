import { at, type Comparer, difference } from './comparer.ts'
import type { Difference } from './difference.ts'
import { resolved, type SchemaNode } from './node.ts'

/** What became of the schema for all that has none of its own. */
export function restDifferences(
  comparer: Comparer,
  original: SchemaNode,
  update: SchemaNode,
  {
    name,
    path,
  }: {
    readonly name: `${'ADDITIONAL' | 'UNEVALUATED'}_${'ITEMS' | 'PROPERTIES'}`
    readonly path: string
  },
): readonly Difference[] {
  const [before, now] = [resolved(original).kind, resolved(update).kind]
  if (before === now && (before === 'any' || before === 'never')) return []
  if (before === 'never') return [difference(`${name}_ADDED`, path)]
  if (now === 'never') return [difference(`${name}_REMOVED`, path)]
  if (before === 'any') return [difference(`${name}_NARROWED`, path)]
  if (now === 'any') return [difference(`${name}_EXTENDED`, path)]
  return at(path, comparer.compare(original, update))
}
