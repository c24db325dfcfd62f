/** Resolves the names of a live view's query as PostgreSQL does, and writes it as one that Flink's planner takes as it is. */
import type { DatabaseView } from '../../catalog/live-view.ts'
import { type Position, SqlError } from '../../errors.ts'
import { callOf, type Expression, integerOf } from '../../syntax/expression.ts'
import {
  DATE_ZONE_OPTION,
  type FlinkJoin,
  type FlinkQuery,
  type FlinkRelation,
  type FlinkSelect,
  ONE_ROW,
} from '../../syntax/flink/tree.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { Subquery } from '../../syntax/postgres/parse-expression.ts'
import { parsePostgresQuery, queryOf, selectFrom } from '../../syntax/postgres/parse-query.ts'
import type { PostgresType } from '../../types/postgres-type.ts'
import { findColumns } from '../columns.ts'
import { choose, compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import type { Planning } from '../planning.ts'
import { hasAggregate } from './aggregates.ts'
import { listConditions, type SelectedRows } from './correlation.ts'
import { ExpressionTranslator } from './expressions.ts'
import { columnOf, joinOf, relationOf, selectGroups, selectOf } from './relations.ts'
import { FromScope, type Relation, withNames } from './scope.ts'
import { type RowLimits, type TranslatedSelect, translateSelect } from './select.ts'
import { hasFloats } from './signed-zeros.ts'
import { labelOf, type SourceTables } from './source-tables.ts'
import { SubqueryJoins, toArrayAggregate } from './subqueries.ts'
import { checkZone, FALSE, not, requireEquality, TRUE, type Translation, type Typed, unify, warn } from './typed.ts'
import {
  canLeaveOut,
  findKeptColumns,
  findUsedColumns,
  type IsUsed,
  USES_ALL,
  withoutUnusedItems,
} from './used-columns.ts'
import { findWindowCalls } from './windows.ts'

export interface TranslatedQuery extends Relation, Pick<TranslatedSelect, 'grouped'> {
  readonly query: FlinkQuery
}

/** The rows of a SELECT while it is translated. Each of its subqueries adds to `joins`. */
type OpenRows = SelectedRows & { readonly joins: FlinkJoin[] }

const ALL_ROWS: RowLimits = { orderBy: [], limit: undefined }
const ONE_ROW_RELATION: Relation = { names: [], typeAt: () => ({ kind: 'unknown' }), isUnique: () => true }

export class QueryTranslator {
  readonly #tables: SourceTables
  readonly #translation: Translation
  readonly #planning: Planning

  constructor(tables: SourceTables, translation: Translation, planning: Planning) {
    this.#tables = tables
    this.#translation = translation
    this.#planning = planning
  }

  /** `enclosing` has the names that PostgreSQL would also find here, but a view does not. */
  translate(given: FlinkQuery, isUsed = USES_ALL, enclosing?: FromScope): TranslatedQuery {
    const query = given.limit === undefined && !given.offset ? given : asOneSelect(given)
    const { selects, distinctCount, operator, position } = query
    const branches = selects.map((select) =>
      selects.length === 1
        ? this.#select(select, query, isUsed, new FromScope(enclosing, false))
        : this.#select(select, ALL_ROWS, USES_ALL, new FromScope(enclosing, false)),
    )
    const first = branches[0]!
    if (branches.some(({ items }) => items.length !== first.items.length))
      throw new SqlError(
        'schema-mismatch',
        `The branches of ${operator ?? 'UNION'} have different numbers of columns.`,
        { position },
      )
    const columns = first.items.map((_, index) =>
      unify(
        branches.map(({ items }) => items[index]!),
        this.#translation,
      ),
    )
    if (distinctCount > 0) for (const [value] of columns) requireEquality(value!)
    const translated = branches.map(({ clauses }, branch) =>
      selectOf(clauses, [
        ...columns.map((values) => values[branch]!.node),
        ...(operator ? [branch === 0 ? TRUE : FALSE] : []),
      ]),
    )
    const union: FlinkQuery = {
      ...queryOf(translated[0]!),
      selects: translated as [FlinkSelect],
      distinctCount: operator ? 0 : distinctCount,
    }
    const isDistinct = distinctCount === selects.length
    const types = columns.map(([value]) => value!.type)
    return {
      query: operator ? combine(union, operator, types) : mergeZeros(union, types),
      names: first.items.map(({ name }) => name),
      typeAt: (index) => types[index]!,
      isUnique: (indexes) =>
        selects.length === 1 ? first.isUnique(indexes) : isDistinct && indexes.size === columns.length,
      grouped: selects.length === 1 ? first.grouped : isDistinct ? [...columns.keys()] : [],
      isOrdered: query.orderBy.length > 0 || (selects.length === 1 && first.isOrdered),
    }
  }

  #correlated(query: FlinkQuery, outer: SelectedRows, isUsed = USES_ALL): TranslatedSelect {
    const whole = asOneSelect(query)
    return this.#select(whole.selects[0], whole, isUsed, new FromScope(outer.scope), outer)
  }

  #select(
    written: FlinkSelect,
    limits: RowLimits,
    isUsed: IsUsed,
    scope: FromScope,
    outer?: SelectedRows,
  ): TranslatedSelect {
    const isKept = findKeptColumns(written, limits, isUsed)
    const select = withoutUnusedItems(written, isKept)
    const usedOf = (relation: FlinkRelation) => findUsedColumns(select, limits, isKept, relation)
    const filters = listFilters(select.where)
    let today: Expression | undefined
    const expressions: ExpressionTranslator = new ExpressionTranslator({
      scope,
      translation: this.#translation,
      hasGroups: select.groupBy.length > 0,
      countNodes: (node) => this.#planning.countExpressions([node]),
      today: (position) => {
        today ??= this.#joinToday(rows)
        return { ...today, position }
      },
      translateSubquery: (node) =>
        this.#subquery(node, node.arguments.map(expressions.translate), rows, filters.includes(node)),
    })
    const rows: OpenRows = {
      scope,
      from: this.#addRelation(select.from, usedOf(select.from), scope),
      joins: [],
      where: undefined,
    }
    for (const [index, join] of select.joins.entries()) {
      if (join.kind !== 'join' || join.asOf !== undefined) throw rejectDifference('fromFunction', join.position)
      const isCross = (one: FlinkSelect['joins'][number]) => one.kind === 'join' && !one.on && one.using.length === 0
      if (/RIGHT|FULL/.test(join.type) && select.joins.slice(0, index).some(isCross))
        throw rejectDifference('outerAfterCross', join.position)
      const used = usedOf(join.relation)
      const [relation, links] = this.#addLateral(join, used, rows) ?? [
        this.#addRelation(join.relation, used, scope),
        [],
      ]
      if (join.relation.isAfterComma) scope.noteComma()
      const on = scope.withinJoin(() => (join.on ? expressions.condition(join.on) : this.#using(join, scope)))
      // The subqueries of ON have been joined with the left side.
      const early = rows.joins
        .flatMap((one) => (one.on ? findColumns(one.on) : []))
        .find(({ source }) => source === relation.alias)
      if (early !== undefined) throw rejectDifference('subquery', early.position ?? join.position)
      if (/RIGHT|FULL/.test(join.type)) today = undefined
      scope.noteJoin(join.type, on)
      rows.joins.push({ ...join, relation, on: allOf([...links, ...(on ? [on] : [])]), using: [] })
    }
    const where = select.where && expressions.condition(select.where)
    return translateSelect(select, limits, {
      rows: { ...rows, where },
      outer,
      isKept,
      expressions,
      translation: this.#translation,
    })
  }

  #joinToday({ scope, joins, from: { position } }: OpenRows): Expression {
    const alias = scope.addLookup([])
    const options = [{ name: DATE_ZONE_OPTION, value: checkZone(this.#translation.database.timeZone), position }]
    joins.push(joinOf('LEFT', { kind: 'source', name: ONE_ROW, options, alias, position }, []))
    return columnOf(alias, 0)
  }

  #subquery(node: Subquery, [operand]: readonly Typed[], outer: OpenRows, isFilter: boolean): Typed {
    const { name, position } = node
    const select = this.#correlated(
      name === 'EXISTS' ? forExistence(node.query) : name === 'ARRAY' ? toArrayAggregate(node) : node.query,
      outer,
    )
    const joins = new SubqueryJoins(select, outer, this.#translation)
    if (name === 'EXISTS') return joins.exists()
    if (select.items.length !== 1)
      throw new SqlError('schema-mismatch', 'This subquery must have one column.', { position })
    if (operand === undefined) return joins.value(node)
    if (hasAggregate(operand.node) || findWindowCalls(operand.node).length > 0)
      throw rejectDifference('subquery', position)
    return joins.compare(operand, node.operator!, isFilter)
  }

  #using({ using, type, position }: FlinkJoin, scope: FromScope): Expression | undefined {
    const pairs = scope.share(using, position)
    // The shared column would then have other values, or another type, than the left one.
    if (pairs.some(([a, b]) => /RIGHT|FULL/.test(type) || a.type.kind !== b.type.kind))
      throw new SqlError('unsupported', 'This USING is not supported in a live view.', { position, hint: 'Write ON.' })
    const equalities = pairs.map((pair) => unify(pair, this.#translation, true).map(requireEquality))
    return allOf(equalities.map(([a, b]) => compare(a!, '=', b!)))
  }

  /** Returns the relation of a join with LATERAL, and the conditions by which the earlier rows find theirs. */
  #addLateral(
    { relation: written, type }: FlinkJoin,
    isUsed: IsUsed,
    outer: SelectedRows,
  ): [FlinkRelation, Expression[]] | undefined {
    if (written.kind !== 'subquery' || !written.isLateral || /RIGHT|FULL/.test(type)) return undefined
    this.#planning.countInput()
    const { clauses, correlation, items, isUnique, isOrdered } = this.#correlated(written.query, outer, isUsed)
    const values = items.map((item) => unify([item], this.#translation)[0]!)
    const relation: Relation = {
      names: items.map(({ name }) => name),
      typeAt: (index) => values[index]!.type,
      isUnique,
      isOrdered: isOrdered || (written.query.orderBy.length > 0 && written.query.limit !== 1),
      isLateral: true,
    }
    const alias = outer.scope.add(written.alias, withNames(relation, written.columnNames), written.position)
    return [
      relationOf(clauses, [...values.map(({ node }) => node), ...correlation.keys], alias),
      listConditions(correlation, alias, values.length),
    ]
  }

  #addRelation(written: FlinkRelation, isUsed: IsUsed, scope: FromScope): FlinkRelation {
    const { alias, columnNames, position } = written
    this.#planning.countInput()
    const add = (relation: Relation) => scope.add(alias, withNames(relation, columnNames), position)
    const addQuery = (relation: TranslatedQuery): FlinkRelation => ({
      kind: 'subquery',
      query: relation.query,
      alias: add(relation),
      position,
    })
    if (written.kind === 'windows') throw rejectDifference('fromFunction', position)
    if (written.kind === 'subquery') return addQuery(this.translate(written.query, isUsed, scope.outer))
    if (written.name === ONE_ROW) return { ...written, alias: add(ONE_ROW_RELATION) }
    const table = this.#tables.find(written.name, position)
    if ('definition' in table) return addQuery(this.#translateView(table, isUsed, position))
    return { kind: 'source', name: labelOf(table), options: [], alias: add(this.#tables.use(table)), position }
  }

  /** The positions in a definition mean nothing to the user, so its errors and warnings get that of the view's name. */
  #translateView(view: DatabaseView, isUsed: IsUsed, position: Position): TranslatedQuery {
    const { warnings } = this.#translation
    const relocate = ({ code, problem, hint }: SqlError) =>
      new SqlError(code, `In the view ${view.name}: ${problem}`, { position, hint })
    const count = warnings.length
    try {
      const translated = this.translate(parsePostgresQuery(view.definition).query, isUsed)
      for (const warning of warnings.splice(count)) warnings.push(relocate(warning))
      warn(this.#translation, 'sourceView', position)
      return translated
    } catch (error) {
      throw error instanceof SqlError ? relocate(error) : error
    }
  }
}

/** Moves a UNION into FROM, so that one SELECT has its ORDER BY and LIMIT. */
function asOneSelect(query: FlinkQuery): FlinkQuery {
  if (query.selects.length === 1) return query
  const { orderBy, limit, offset } = query
  return { ...queryOf(selectFrom({ ...query, ...ALL_ROWS, offset: undefined })), orderBy, limit, offset }
}

/** Leaves out the parts that cannot change whether a query has a row. */
function forExistence(query: FlinkQuery): FlinkQuery {
  const [select, other] = query.selects
  if (query.offset || query.limit === 0) return query
  const orderBy = query.orderBy.filter(({ expression }) => !canLeaveOut(expression, select))
  const unlimited = { ...query, orderBy, limit: undefined }
  if (other !== undefined || select.distinctOn || select.groupBy.length > 0) return unlimited
  const items = select.items.filter(({ kind }) => kind === 'expression')
  return { ...unlimited, selects: [{ ...select, isDistinct: false, items }] }
}

/** The engine's UNION would keep both 0 and -0. */
function mergeZeros(union: FlinkQuery, types: readonly PostgresType[]): FlinkQuery {
  const { selects, distinctCount, position } = union
  if (distinctCount === 0 || !types.some(hasFloats)) return union
  const query = { ...union, selects: selects.slice(0, distinctCount) as [FlinkSelect], distinctCount: 0 }
  const merged = selectGroups({ kind: 'subquery', query, alias: 'all', position }, types)
  return { ...query, selects: [merged, ...selects.slice(distinctCount)] }
}

/** The last column of `union` says whether a row is from its first branch. */
function combine(union: FlinkQuery, operator: 'INTERSECT' | 'EXCEPT', types: readonly PostgresType[]): FlinkQuery {
  const alias = 'both'
  const countOf = (isOwn: Expression) => callOf('COUNT', choose(isOwn, integerOf(1)))
  const isFirst = columnOf(alias, types.length)
  const having = allOf([
    compare(countOf(isFirst), '>', integerOf(0)),
    compare(countOf(not(isFirst)), operator === 'EXCEPT' ? '=' : '>', integerOf(0)),
  ])
  return queryOf(selectGroups({ kind: 'subquery', query: union, alias, position: union.position }, types, having))
}

/** Returns the conditions of WHERE that only AND and OR combine. There, a null is the same as false. */
function listFilters(node: Expression | undefined): Expression[] {
  return node?.kind === 'logical' ? node.operands.flatMap(listFilters) : node ? [node] : []
}
