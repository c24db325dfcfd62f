import { type Aggregates, type AggregateWindow, isMergedExactly, type Step } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import { type BoundAggregate, bindAggregate, mapSlots } from '../../expressions/bind.ts'
import type { Scope, Slot } from '../../expressions/scope.ts'
import type { Expression } from '../../syntax/expression.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import type { WindowClause } from '../../syntax/query.ts'
import { BIGINT } from '../../types/sql-type.ts'
import { type Call, distinctCalls, rejectSetFunctions } from '../calls.ts'
import { bindTyped, type Columns, findColumns } from '../columns.ts'
import type { Planning } from '../planning.ts'
import type { Relation, RelationColumn } from '../relation.ts'
import { checkKeyType, hasOptionalKey, isKeyedBy } from '../repartition.ts'
import { storeVolatile } from '../retractions.ts'
import { planWindow } from './windows.ts'

/** The bounds of the window that the query itself defines. They exist only after the aggregation. */
export const WINDOW_BOUNDS: readonly RelationColumn[] = ['WINDOWSTART', 'WINDOWEND'].map((name) => ({
  source: undefined,
  name,
  type: BIGINT,
  role: 'window',
  index: -1,
}))

/** Rejects the bounds of the query's own window in a place where the window is not known. */
export function rejectWindowBounds(place: string, nodes: readonly (Expression | undefined)[], columns: Columns): void {
  const bound = nodes
    .flatMap((node) => (node ? findColumns(node) : []))
    .find((node) => WINDOW_BOUNDS.includes(columns.find(node)))
  if (bound === undefined) return
  throw new SqlError('window-bounds-misplaced', `${bound.name} is not allowed in ${place}.`, {
    position: bound.position,
    hint: 'In the query that defines a window, its bounds are allowed only in the SELECT list, outside aggregates.',
  })
}

export interface Aggregation {
  readonly groupBy: readonly Expression[]
  readonly calls: readonly Call[]
  readonly window: WindowClause | undefined
  readonly isFinal: boolean
}

/** Plans GROUP BY. Returns the aggregated relation, and the scope of the expressions that are evaluated over it. */
export function planAggregation(
  input: Relation,
  columns: Columns,
  aggregation: Aggregation,
  planning: Planning,
): [Relation, Scope] {
  const { functions } = planning.context
  const { groupBy, isFinal } = aggregation
  const calls = distinctCalls(aggregation.calls)
  const parameters = calls.flatMap((call) => [...call.arguments, call.filter])
  rejectSetFunctions('GROUP BY', groupBy, functions)
  rejectSetFunctions('the arguments of an aggregate', parameters, functions)
  rejectWindowBounds('GROUP BY', groupBy, columns)
  rejectWindowBounds('the arguments of an aggregate', parameters, columns)
  const window = aggregation.window && planWindow(aggregation.window, isFinal)
  if (window !== undefined && input.type === 'TABLE') {
    throw new SqlError('invalid-window', 'WINDOW applies only to streams, but this query reads a table.', {
      position: aggregation.window?.position,
    })
  }
  const keys = groupBy.map((node) => bindTyped(node, columns.scope, functions))
  for (const [index, { type }] of keys.entries()) checkKeyType(type, groupBy[index]!)

  const bound = calls.map((call) => bindAggregate(call, columns.scope, functions))
  const stored = storeVolatile(input, [...keys, ...bound.flatMap(({ operands }) => operands)], planning)
  const { fields, aggregates } = narrowAggregates(
    bound.map((call) => ({ ...call, operands: call.operands.map(stored.resolve) })),
  )
  const streamOnly = calls.find((_, index) => !aggregates[index]!.supportsTables)
  if (streamOnly !== undefined && input.type === 'TABLE' && planning.mode !== 'pull') {
    throw new SqlError(
      'invalid-aggregate',
      `${streamOnly.name} cannot aggregate a table, because it cannot retract a row that has changed.`,
      {
        position: streamOnly.position,
        hint: 'Aggregate a stream instead.',
      },
    )
  }

  const staysInPlace =
    planning.mode !== 'pull' &&
    input.type === 'STREAM' &&
    input.isPartitioned &&
    input.keyEncoding.window === undefined &&
    keys.length > 0 &&
    isKeyedBy(input, groupBy) &&
    (!hasOptionalKey(input, groupBy) || groupBy.every(({ kind }) => kind === 'column'))
  const part = staysInPlace ? input.keyEncoding.part : undefined
  const name = planning.nameStep('Aggregate')
  const step: Step = {
    kind: 'aggregate',
    input: stored.step,
    name,
    groupBy: staysInPlace ? undefined : keys.map(stored.resolve),
    guard: staysInPlace && hasOptionalKey(input, groupBy) ? keys : undefined,
    key: { part },
    fields,
    aggregates,
    window,
    isFinal,
    ...(isFinal && canSlice(window!, aggregates, planning) && { isSliced: true }),
  }
  const relation: Relation = {
    ...input,
    step,
    type: 'TABLE',
    width: keys.length + calls.length + WINDOW_BOUNDS.length,
    key: groupBy.map((node, index) => ({
      type: keys[index]!.type,
      equals: [node],
      selectors: [node],
      origin: 'grouping expression',
    })),
    keyEncoding: {
      part,
      window: window && { type: window.type, sizeMs: window.type === 'SESSION' ? undefined : window.sizeMs },
    },
    isPartitioned: true,
  }
  const types = [...keys, ...aggregates].map(({ type }) => type)
  const slots = new Map<string, Slot>(
    [...groupBy, ...calls].map((node, index) => [formatExpression(node), { index, type: types[index]! }]),
  )
  return [relation, groupedScope(slots, types.length, columns)]
}

/** Finds the positions that aggregates read, and makes them read rows that have only those. */
export function narrowAggregates(calls: readonly BoundAggregate[]): Aggregates {
  const fields: number[] = []
  const renumber = (index: number) => (fields.includes(index) ? fields.indexOf(index) : fields.push(index) - 1)
  return { fields, aggregates: calls.map((call) => mapSlots(call, renumber)) }
}

function groupedScope(slots: ReadonlyMap<string, Slot>, windowIndex: number, columns: Columns): Scope {
  return (node) => {
    // A literal stays a literal even if it is also a grouping expression, because some arguments must be literals.
    if (node.kind === 'number' || node.kind === 'string' || node.kind === 'boolean') return undefined
    const slot = slots.get(formatExpression(node))
    if (slot !== undefined || node.kind !== 'column') return slot
    const bound = WINDOW_BOUNDS.indexOf(columns.find(node))
    if (bound >= 0) return { index: windowIndex + bound, type: BIGINT, isTimeColumn: true }
    throw new SqlError('not-grouped', `${columns.describe(node)} is neither in GROUP BY nor inside an aggregate.`, {
      position: node.position,
      hint: 'Add it to GROUP BY, or use an aggregate such as LATEST_BY_OFFSET.',
    })
  }
}

/** A pull query merges the slices of each window that it reads, which would be slow for more. */
const SLICES_MAX = 60

/** A query that may exist already, such as one of a headless server, may have a store without slices. */
function canSlice(window: AggregateWindow, aggregates: readonly BoundAggregate[], { context }: Planning): boolean {
  const hopCount = window.sizeMs / window.advanceMs
  const isSuitable =
    window.type === 'HOPPING' &&
    Number.isInteger(hopCount) &&
    hopCount > 1 &&
    hopCount <= Math.min(SLICES_MAX, window.advanceMs)
  return (
    isSuitable && context.tolerate === undefined && aggregates.every((one) => isMergedExactly(one) && !one.isDistinct)
  )
}
