/** Writes a subquery in an expression as LEFT JOINs that find at most one row, so that they keep the outer rows. */
import { callOf, type Expression, integerOf } from '../../syntax/expression.ts'
import type { FlinkJoin, FlinkQuery } from '../../syntax/flink/tree.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { Operator, Subquery } from '../../syntax/postgres/parse-expression.ts'
import type { Call } from '../calls.ts'
import { choose, compare, NULL } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import { listConditions, listOuterParts } from './correlation.ts'
import { nameOfItem } from './item-names.ts'
import { clausesOver, columnOf, joinOf, relationOf } from './relations.ts'
import type { FromScope } from './scope.ts'
import type { TranslatedSelect } from './select.ts'
import { hasFloats, pickFromGroup } from './signed-zeros.ts'
import {
  BOOL,
  FALSE,
  isNull,
  not,
  requireEquality,
  TRUE,
  type Translation,
  type Typed,
  toSortable,
  unify,
  warn,
} from './typed.ts'

const INNER = 'inner'
const COUNT_ROWS = callOf('COUNT', integerOf(1))

/** Adds the joins of one subquery to the outer SELECT. */
export class SubqueryJoins {
  readonly #select: TranslatedSelect
  readonly #scope: FromScope
  readonly #joins: FlinkJoin[]
  readonly #translation: Translation

  constructor(
    select: TranslatedSelect,
    outer: { readonly scope: FromScope; readonly joins: FlinkJoin[] },
    translation: Translation,
  ) {
    this.#select = select
    this.#scope = outer.scope
    this.#joins = outer.joins
    this.#translation = translation
  }

  exists(): Typed {
    return { node: not(isNull(this.#lookUp([], [TRUE])[0]!)), type: BOOL }
  }

  value({ position }: Subquery): Typed {
    const select = this.#select
    const [{ node, type }] = unify(select.items, this.#translation) as [Typed]
    const direct = select.joinDirectly?.(this.#scope)
    if (direct !== undefined) {
      this.#joins.push(direct.join)
      return { node: direct.value, type }
    }
    if (select.isUnique(new Set())) {
      const { clauses, correlation } = select
      const alias = this.#scope.addLookup(listOuterParts(correlation))
      this.#joins.push(
        joinOf('LEFT', relationOf(clauses, [node, ...correlation.keys], alias), listConditions(correlation, alias, 1)),
      )
      return { node: columnOf(alias, 0, position), type }
    }
    // A part of a transaction can have several rows although no state of the database has, so that must not fail.
    warn(this.#translation, 'severalRows', position)
    const column = columnOf(INNER, 0)
    const any = hasFloats(type) ? pickFromGroup(column, [column]) : callOf('FLINK.LAST_VALUE', column)
    const only = choose(compare(COUNT_ROWS, '=', integerOf(1)), any)
    return { node: { ...this.#lookUp([node], [only])[0]!, position }, type }
  }

  /** Compares a value with ANY row. If `isFilter` is true, a null may be false. */
  compare(given: Typed, operator: Operator, isFilter: boolean): Typed {
    const translation = this.#translation
    const [operand, value] = unify([given, ...unify(this.#select.items, translation)], translation, true).map((one) =>
      operator !== '=' ? toSortable(one, translation) : requireEquality(one),
    ) as [Expression, Expression]
    const column = columnOf(INNER, 0)
    let matches: Expression
    if (operator === '=') matches = not(isNull(this.#lookUp([value], [TRUE], operand)[0]!))
    else {
      const names = operator === '<>' ? ['MIN', 'MAX'] : [operator.startsWith('<') ? 'MAX' : 'MIN']
      const operands = this.#lookUp(
        [value],
        names.map((name) => callOf(name, column)),
      ).map((one) => compare(operand, operator, one))
      matches = operands.length === 1 ? operands[0]! : { kind: 'logical', operator: 'OR', operands, isStandard: true }
    }
    if (isFilter) return { node: matches, type: BOOL }
    // It is null if the subquery has no rows.
    const [hasNull] = this.#lookUp([value], [compare(COUNT_ROWS, '>', callOf('COUNT', column))]) as [Expression]
    const otherwise = choose(isNull(hasNull), FALSE, choose(allOf([not(hasNull), not(isNull(operand))])!, FALSE, NULL))
    return { node: choose(matches, TRUE, otherwise), type: BOOL }
  }

  /**
   * Groups the subquery's rows for each outer row, and returns the columns that have the `results` of its group. These
   * read the `values` as columns of INNER. With `wanted`, the group has only the rows whose first value equals that.
   */
  #lookUp(values: readonly Expression[], results: readonly Expression[], wanted?: Expression): Expression[] {
    const { clauses, correlation } = this.#select
    const extra = wanted ? [wanted] : []
    const alias = this.#scope.addLookup([...listOuterParts(correlation), ...extra])
    const keys = [
      ...correlation.keys.map((_, index) => columnOf(INNER, values.length + index)),
      ...extra.map(() => columnOf(INNER, 0)),
    ]
    const rows = relationOf(clauses, [...values, ...correlation.keys, TRUE], INNER)
    const groups = relationOf(
      clausesOver(rows, { groupBy: keys.length > 0 ? keys : [TRUE] }),
      [...results, ...keys],
      alias,
    )
    const equalities = extra.map((node) => compare(columnOf(alias, results.length + keys.length - 1), '=', node))
    this.#joins.push(joinOf('LEFT', groups, [...listConditions(correlation, alias, results.length), ...equalities]))
    return results.map((_, index) => columnOf(alias, index))
  }
}

/** Writes `ARRAY(SELECT x ... ORDER BY y)` as the subquery of `array_agg(x ORDER BY y)`, which is empty without rows. */
export function toArrayAggregate({ query, position }: Subquery): FlinkQuery {
  const [select, other] = query.selects
  const [item] = select.items
  const isPlain =
    !other &&
    query.limit === undefined &&
    !query.offset &&
    select.groupBy.length === 0 &&
    !select.having &&
    !select.distinctOn
  if (!isPlain || item?.kind !== 'expression' || select.items.length > 1)
    throw rejectDifference('arraySubquery', position)
  const isItem = (node: Expression) =>
    node.kind === 'number' || (node.kind === 'column' && node.source === undefined && node.name === nameOfItem(item))
  const orderBy = query.orderBy.map((one) => (isItem(one.expression) ? { ...one, expression: item.expression } : one))
  const values: Call = { ...callOf('array_agg', item.expression), isDistinct: select.isDistinct, orderBy }
  const expression = callOf('coalesce', values, { kind: 'string', value: '{}' })
  return { ...query, orderBy: [], selects: [{ ...select, isDistinct: false, items: [{ ...item, expression }] }] }
}
