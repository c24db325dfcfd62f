/** Writes DISTINCT ON as the engine's top-N, which finds the next row when the first one leaves. */
import { callOf, type Expression, integerOf, type Over } from '../../syntax/expression.ts'
import { selectAll } from '../../syntax/flink/parse-query.ts'
import type { FlinkSelect } from '../../syntax/flink/tree.ts'
import { compare } from '../flink/casts.ts'
import { columnName } from './scope.ts'
import { relationOf } from './subqueries.ts'

const ALIAS = 'ranked'

/** Returns the SELECT of the first rows, and the expression of each of its columns. */
export function keepFirstRows(
  select: Omit<FlinkSelect, 'items'>,
  values: readonly Expression[],
  order: Omit<Over, 'frame'>,
): { readonly select: FlinkSelect; columnAt(index: number): Expression } {
  const number = { ...callOf('ROW_NUMBER'), over: { ...order, frame: { unit: 'RANGE' } } } as const
  const columnAt = (index: number): Expression => ({ kind: 'column', source: ALIAS, name: columnName(index) })
  const ranked = selectAll(relationOf(select, [...values, number], ALIAS))
  return { select: { ...ranked, where: compare(columnAt(values.length), '<=', integerOf(1)) }, columnAt }
}
