/** The stages that choose among the rows of a SELECT. DISTINCT ON and LIMIT are the engine's top-N, which finds the next row when one leaves. */
import { callOf, type Expression, integerOf, type Over } from '../../syntax/expression.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { isSameExpression } from '../columns.ts'
import { compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import { type Clauses, clausesOver, columnOf, relationOf } from './relations.ts'
import { listFloats, pickFromGroup, valueOfKey } from './signed-zeros.ts'
import { TRUE } from './typed.ts'

const ALIAS = 'ranked'

/** One of the nested SELECTs into which a user's SELECT is translated. */
export interface Stage {
  readonly clauses: Clauses
  /** Rewrites an expression of the user's SELECT so that it uses the columns of this stage. */
  read(value: Expression): Expression
}

/** Like DISTINCT, but by keys that drop the signs of zeros. The result can read only the `carried` values. */
export function keepDistinctRows(
  { clauses, read: readInput }: Stage,
  carried: readonly Expression[],
  keys: readonly Expression[],
): Stage {
  const all = [...keys, ...carried, ...keys.map(valueOfKey)]
  const values = new Map(all.map((value) => [formatExpression(value), value]))
  const texts = [...values.keys()]
  const column = (value: Expression) => columnOf(ALIAS, texts.indexOf(formatExpression(value)))
  const input = relationOf(clauses, [...values.values()].map(readInput), ALIAS)
  const isKey = (value: Expression) => keys.some((key) => isSameExpression(key, value))
  const floats = listFloats(keys).map(column)
  return {
    clauses: clausesOver(input, { groupBy: keys.map(column) }),
    read: (value) => (isKey(value) ? column(value) : pickFromGroup(column(value), floats)),
  }
}

/** Keeps `limit` rows of each partition after the first `offset`. The result can read only the `carried` values. */
export function keepFirstRows(
  { clauses, read: readInput }: Stage,
  carried: readonly Expression[],
  { partitionBy, orderBy }: Omit<Over, 'frame'>,
  limit: number | undefined,
  offset = 0,
): Stage {
  const all = [...carried, ...partitionBy, ...orderBy.map(({ expression }) => expression)]
  const values = new Map(all.map((value) => [formatExpression(value), value]))
  const texts = [...values.keys()]
  const read = (value: Expression) => columnOf(ALIAS, texts.indexOf(formatExpression(value)))
  // The rows are numbered in a SELECT of their own, because that follows DISTINCT and the window functions.
  const input = relationOf(clauses, [...values.values()].map(readInput), ALIAS)
  const order = orderBy.map((one) => ({ ...one, expression: read(one.expression) }))
  const over: Over = {
    partitionBy: partitionBy.map(read),
    orderBy: order.length > 0 ? order : [{ expression: TRUE, isDescending: false, isNullFirst: false }],
    frame: { unit: 'RANGE' },
  }
  const numbered = relationOf(
    clausesOver(input),
    [...[...values.values()].map(read), { ...callOf('ROW_NUMBER'), over }],
    ALIAS,
  )
  const number = columnOf(ALIAS, texts.length)
  const bounds = [
    ...(limit === undefined ? [] : [compare(number, '<=', integerOf(offset + limit))]),
    ...(offset === 0 ? [] : [compare(number, '>', integerOf(offset))]),
  ]
  return { clauses: clausesOver(numbered, { where: allOf(bounds) }), read }
}
