import type { SortKey } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import type { Scope } from '../../expressions/scope.ts'
import type { Expression } from '../../syntax/expression.ts'
import type { Ordering, Qualify } from '../../syntax/query.ts'
import { comparatorFor } from '../../types/compare.ts'
import { BIGINT, formatType } from '../../types/sql-type.ts'
import { bindTyped } from '../columns.ts'
import type { Planning } from '../planning.ts'
import type { KeyColumn, Relation } from '../relation.ts'
import { checkKeyType } from '../repartition.ts'
import { appendVolatile } from '../retractions.ts'

/** An update can change the rank of every row that is kept, and each of them is written again. */
export const MAX_RANK = 1000

const ROW_NUMBER: Expression = { kind: 'call', name: 'ROW_NUMBER', arguments: [] }

export function bindSortKey(
  { expression: node, isDescending, isNullFirst }: Ordering,
  scope: Scope,
  { context }: Planning,
): SortKey {
  const expression = bindTyped(node, scope, context.functions)
  const { type } = expression
  if (type.kind === 'BOOLEAN' || comparatorFor(type) !== undefined)
    return { expression, type, isDescending, isNullFirst }
  throw new SqlError('type-mismatch', `Values of the type ${formatType(type)} have no order.`, {
    position: node.position,
  })
}

/** Plans QUALIFY. Without ORDER BY it removes duplicates from a stream, and with ORDER BY it makes a table of the top rows. */
export function planRanking(input: Relation, scope: Scope, qualify: Qualify, planning: Planning): [Relation, Scope] {
  const { count, withinMs, position } = qualify
  const reject = (problem: string, hint?: string) => new SqlError('unsupported', problem, { position, hint })
  if (planning.mode === 'pull')
    throw reject('QUALIFY is not supported in a pull query.', 'Use ORDER BY with LIMIT, or add EMIT CHANGES.')
  const partitionBy = qualify.partitionBy.map((node) => bindTyped(node, scope, planning.context.functions))
  for (const [index, { type }] of partitionBy.entries()) checkKeyType(type, qualify.partitionBy[index]!)
  if (qualify.orderBy.length === 0) {
    if (count > 1 || input.type === 'TABLE')
      throw reject(`ROW_NUMBER() needs an ORDER BY to ${count > 1 ? 'keep several rows' : 'rank a table'}.`)
    if (withinMs === 0) throw reject('The duration after WITHIN must be greater than zero.')
    const step = {
      kind: 'deduplicate',
      input: input.step,
      name: planning.nameStep('Deduplicate'),
      by: partitionBy,
      withinMs,
    } as const
    const withoutRank: Scope = (node) => {
      if (isRowNumber(node))
        throw reject('Without ORDER BY, ROW_NUMBER() is always 1.', 'Remove it from the SELECT list.')
      return scope(node)
    }
    return [{ ...input, step, isPartitioned: false }, withoutRank]
  }
  if (withinMs !== undefined) throw reject('WITHIN applies only to a ROW_NUMBER() without ORDER BY.')
  if (count > MAX_RANK)
    throw new SqlError('limit-exceeded', `QUALIFY may keep at most ${MAX_RANK} rows of each partition.`, { position })
  const orderBy = qualify.orderBy.map((ordering) => bindSortKey(ordering, scope, planning))
  const key = qualify.partitionBy.map(
    (node, index): KeyColumn => ({
      type: partitionBy[index]!.type,
      equals: [node],
      selectors: [node],
      origin: 'partitioning expression',
    }),
  )
  if (count > 1 || key.length === 0)
    key.push({ type: BIGINT, equals: [ROW_NUMBER], selectors: [ROW_NUMBER], origin: 'rank' })
  // The ranking stores the rows of a table itself.
  const { step, width, resolve } = appendVolatile(
    input,
    [...partitionBy, ...orderBy.map((one) => one.expression)],
    planning,
  )
  const relation: Relation = {
    ...input,
    step: {
      kind: 'rank',
      input: step,
      name: planning.nameStep('Rank'),
      partitionBy: partitionBy.map(resolve),
      orderBy: orderBy.map((one) => ({ ...one, expression: resolve(one.expression) })),
      count,
    },
    type: 'TABLE',
    width: width + 1,
    key,
    keyEncoding: {},
    isPartitioned: true,
  }
  return [relation, (node) => (isRowNumber(node) ? { index: width, type: BIGINT } : scope(node))]
}

function isRowNumber(node: Expression): boolean {
  return node.kind === 'call' && node.name === 'ROW_NUMBER'
}
