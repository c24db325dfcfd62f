/** Plans the window functions of a live view, whose rows can change at any position of their order. */
import type { Step, WindowCall, WindowFunction } from '../../catalog/query-plan.ts'
import { bindAggregate } from '../../expressions/bind.ts'
import { formatOver } from '../../syntax/format-expression.ts'
import { BIGINT, DOUBLE, type SqlType } from '../../types/sql-type.ts'
import type { Call } from '../calls.ts'
import { bindSortKey } from '../clauses/ranking.ts'
import { Columns } from '../columns.ts'
import type { Planning } from '../planning.ts'
import { bindKeys } from './groups.ts'
import { AS_KEYLESS_TABLE, bindOver, type Rows, resultColumn } from './rows.ts'

/** A function without a type of its own has that of its first argument. */
const RESULT_TYPES: Readonly<Record<WindowFunction, SqlType | undefined>> = {
  ROW_NUMBER: BIGINT,
  RANK: BIGINT,
  DENSE_RANK: BIGINT,
  NTILE: BIGINT,
  PERCENT_RANK: DOUBLE,
  CUME_DIST: DOUBLE,
  LAG: undefined,
  FIRST_VALUE: undefined,
  LAST_VALUE: undefined,
}

/** Appends the results of calls with OVER. Those with the same partitions and order share a step. */
export function planTableWindows(input: Rows, calls: readonly Call[], planning: Planning): Rows {
  const orders = calls.map(({ over }) => formatOver({ ...over!, frame: { unit: 'RANGE' } }))
  return [...new Set(orders)].reduce(
    (rows, order) =>
      planWindow(
        rows,
        calls.filter((_, index) => orders[index] === order),
        planning,
      ),
    input,
  )
}

function planWindow(rows: Rows, calls: readonly Call[], planning: Planning): Rows {
  const { scope } = new Columns(rows.columns)
  const bound = calls.map((call): readonly [WindowCall, SqlType] => {
    const [name, { frame }] = [call.name as WindowFunction, call.over!]
    if (!Object.hasOwn(RESULT_TYPES, name)) {
      const aggregate = bindAggregate(call, scope, planning.context.functions)
      return [{ aggregate, frame }, aggregate.type]
    }
    const operands = bindOver(rows, call.arguments, planning)
    return [{ name, operands, frame }, RESULT_TYPES[name] ?? operands[0]!.type]
  })
  const { partitionBy, orderBy } = calls[0]!.over!
  const step: Step = {
    kind: 'window',
    input: rows.step,
    name: planning.nameStep('Window'),
    partitionBy: bindKeys(rows, partitionBy, planning),
    orderBy: orderBy.map((ordering) => ({ ...bindSortKey(ordering, scope, planning), locale: ordering.locale })),
    calls: bound.map(([call]) => call),
    width: rows.width,
  }
  const results = calls.map((call, index) => resultColumn(call, bound[index]![1], rows.width + index))
  return {
    ...rows,
    ...AS_KEYLESS_TABLE,
    step,
    columns: [...rows.columns, ...results],
    width: rows.width + calls.length,
  }
}
