/** Resolves the names of a live view's query as PostgreSQL does, and writes it as one that Flink's planner takes as it is. */

import type { DatabaseTable } from '../../catalog/live-view.ts'
import { type Position, SqlError, suggestName } from '../../errors.ts'
import { type Expression, findParts, type Ordering, type Over } from '../../syntax/expression.ts'
import { selectAll } from '../../syntax/flink/parse-query.ts'
import type { FlinkJoin, FlinkQuery, FlinkRelation, FlinkSelect } from '../../syntax/flink/tree.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { isSubquery, type Subquery } from '../../syntax/postgres/parse-expression.ts'
import { formatPostgresType, type PostgresType, parsePostgresType } from '../../types/postgres-type.ts'
import { compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import type { Planning } from '../planning.ts'
import { keepFirstRows } from './distinct-on.ts'
import { ExpressionTranslator } from './expressions.ts'
import { columnName, FromScope, type Relation } from './scope.ts'
import { hasAggregate, isAggregate, joinSubquery, type SelectedRows } from './subqueries.ts'
import { requireEquality, type Translation, type Typed, toSortable, unify } from './typed.ts'

type Item = Typed & { readonly name: string }

type TranslatedRows = SelectedRows & { readonly expressions: ExpressionTranslator }

interface TranslatedSelect extends Pick<Relation, 'isUnique'> {
  readonly select: Omit<FlinkSelect, 'items'>
  readonly items: readonly Item[]
  /** The positions of the items that it groups by. */
  readonly grouped: readonly number[]
}

export interface TranslatedQuery extends Relation, Pick<TranslatedSelect, 'grouped'> {
  readonly query: FlinkQuery
}

/** What a query uses of one table. */
export interface TableUse {
  /** The types of its columns, by their positions in the table. */
  readonly columns: Map<number, PostgresType>
  reliesOnKey: boolean
}

export const labelOf = ({ schema, name }: DatabaseTable) => `${schema}.${name}`

export class QueryTranslator {
  readonly uses = new Map<DatabaseTable, TableUse>()
  readonly #tables: readonly DatabaseTable[]
  readonly #translation: Translation
  readonly #planning: Planning

  constructor(tables: readonly DatabaseTable[], translation: Translation, planning: Planning) {
    this.#tables = tables
    this.#translation = translation
    this.#planning = planning
  }

  /** A table has no order, so ORDER BY matters only to DISTINCT ON. */
  translate({ selects, distinctCount, orderBy, limit, position }: FlinkQuery): TranslatedQuery {
    if (limit !== undefined) throw rejectDifference('limit', position, 'LIMIT')
    const branches = selects.map((select) => this.#select(select, selects.length === 1 ? orderBy : []))
    const first = branches[0]!
    if (branches.some(({ items }) => items.length !== first.items.length))
      throw new SqlError('schema-mismatch', 'The branches of UNION have different numbers of columns.', { position })
    const columns = first.items.map((_, index) =>
      unify(
        branches.map(({ items }) => items[index]!),
        this.#translation,
      ),
    )
    if (distinctCount > 0) for (const [value] of columns) requireEquality(value!)
    const translated = branches.map(
      ({ select }, branch): FlinkSelect => ({
        ...select,
        items: columns.map((values, index) => ({
          kind: 'expression',
          expression: values[branch]!.node,
          alias: columnName(index),
          position,
        })),
      }),
    )
    const isDistinct = distinctCount === selects.length
    return {
      query: { position, selects: translated as [FlinkSelect], distinctCount, orderBy: [], limit: undefined },
      names: first.items.map(({ name }) => name),
      typeAt: (index) => columns[index]![0]!.type,
      isUnique: (indexes) =>
        selects.length === 1 ? first.isUnique(indexes) : isDistinct && indexes.size === columns.length,
      grouped: selects.length === 1 ? first.grouped : isDistinct ? [...columns.keys()] : [],
      isTable: false,
    }
  }

  /** Translates FROM and WHERE. Each subquery of an expression adds to `joins`, also if it is translated later. */
  #rows(select: FlinkSelect, outer?: FromScope): TranslatedRows {
    const scope = new FromScope(outer)
    const filters = new Set(select.where ? listAlternatives(select.where) : [])
    let isJoined = false
    const expressions: ExpressionTranslator = new ExpressionTranslator(
      scope.resolve,
      this.#translation,
      (node) => this.#planning.countExpressions([node]),
      (node) => {
        if (!isJoined) throw rejectDifference('subquery', node.position)
        // Only there, a null is the same as false.
        if (node.name === 'IN' && !filters.has(node)) throw rejectDifference('subqueryIn', node.position)
        const { join, result } = this.#subquery(node, node.arguments.map(expressions.translate)[0], scope)
        joins.push(join)
        return result
      },
    )
    const { condition } = expressions
    const from = this.#addRelation(select.from, scope)
    const joins: FlinkJoin[] = select.joins.map((join, index): FlinkJoin => {
      if (join.kind !== 'join' || join.asOf !== undefined) throw rejectDifference('other', join.position, 'This join')
      const isCross = (one: FlinkSelect['joins'][number]) => one.kind === 'join' && !one.on && one.using.length === 0
      if (/RIGHT|FULL/.test(join.type) && select.joins.slice(0, index).some(isCross))
        throw rejectDifference('outerAfterCross', join.position)
      const relation = this.#addRelation(join.relation, scope)
      const on = join.on ? condition(join.on) : this.#using(join, scope)
      scope.noteJoin(join.type, on)
      return { ...join, relation, on, using: [] }
    })
    isJoined = true
    const where = select.where && condition(select.where)
    return { scope, expressions, from, joins, where }
  }

  #subquery(node: Subquery, operand: Typed | undefined, outer: FromScope): ReturnType<typeof joinSubquery> {
    const { name, query, position } = node
    const [first, ...others] = query.selects
    const isPlain = others.length === 0 && first.groupBy.length === 0 && !first.having && !first.distinctOn
    if (query.limit !== undefined && (name !== 'EXISTS' || query.limit === 0))
      throw rejectDifference('limit', position, 'LIMIT')
    if (!isPlain && name !== 'IN') throw rejectDifference('subquery', position)
    const select = isPlain ? first : selectAll({ kind: 'subquery', query, alias: undefined, position: query.position })
    const rows = this.#rows(select, outer)
    const items = select.items.flatMap((item) =>
      item.kind === 'expression'
        ? [rows.expressions.translate(item.expression)]
        : name === 'EXISTS'
          ? []
          : rows.scope.expand(item.source, item.position),
    )
    if (name !== 'SELECT' && items.some((item) => hasAggregate(item.node)))
      throw rejectDifference('wholeAggregate', position)
    if (name === 'EXISTS') return joinSubquery(node, rows, undefined, outer)
    if (items.length !== 1) throw new SqlError('schema-mismatch', 'This subquery must have one column.', { position })
    const value = unify(items, this.#translation)[0]!
    if (operand === undefined) return joinSubquery(node, rows, value, outer)
    const where = allOf([...(rows.where ? [rows.where] : []), rows.expressions.equal(operand, value)])
    return joinSubquery(node, { ...rows, where }, undefined, outer)
  }

  #select(select: FlinkSelect, orderBy: readonly Ordering[]): TranslatedSelect {
    const { position, distinctOn } = select
    const isDistinct = select.isDistinct && !distinctOn
    const { scope, expressions, from, joins, where } = this.#rows(select)
    const { translate, condition } = expressions
    const items = select.items.flatMap((item): Item[] =>
      item.kind === 'expression'
        ? [{ ...translate(item.expression), name: item.alias ?? nameOf(item.expression) ?? '?column?' }]
        : scope.expand(item.source, item.position),
    )
    const having = select.having && condition(select.having)
    /** GROUP BY prefers a column of FROM to an item of the same name, and ORDER BY prefers the item. */
    const readKey = (node: Expression, prefersItem: boolean): Typed => {
      const isAlias = node.kind === 'column' && node.source === undefined && (prefersItem || !scope.has(node.name))
      const item =
        node.kind === 'number'
          ? items[Number(node.text) - 1]
          : isAlias
            ? items.find(({ name }) => name === node.name)
            : undefined
      if (node.kind === 'number' && item === undefined)
        throw new SqlError('unknown-column', `The query has no column at position ${node.text}.`, node)
      return unify([item ?? translate(node)], this.#translation)[0]!
    }
    const written = select.groupBy.map((node) => requireEquality(readKey(node, false)))
    const order = distinctOn && this.#order(distinctOn, orderBy, (node) => readKey(node, true))
    const outputs = [
      ...items.map(({ node }) => node),
      ...(having ? [having] : []),
      ...(order ? [...order.partitionBy, ...order.orderBy.map(({ expression }) => expression)] : []),
    ]
    if (written.length === 0 && (having || outputs.some(hasAggregate)))
      throw rejectDifference('wholeAggregate', position)
    if (isDistinct) for (const item of items) requireEquality(item)

    const texts = items.map(({ node }) => formatExpression(node))
    const placeOf = (key: Expression) => texts.indexOf(formatExpression(key))
    // In the order of the columns, the groups have the key that a lookup needs.
    const groupBy = completeKeys(written, outputs, scope).sort((a, b) => placeOf(a) - placeOf(b))
    const isUnique = (indexes: ReadonlySet<number>) => {
      if (isDistinct && indexes.size === items.length) return true
      const others = written.filter((key) => ![...indexes].some((index) => texts[index] === formatExpression(key)))
      if (written.length > 0 && others.length === 0) return true
      const known = scope.follow(
        [...indexes].map((index) => items[index]!.node),
        where,
      )
      return written.length > 0 ? others.every(known.covers) : known.isOneRow
    }
    const grouped = isDistinct ? [...items.keys()] : [...new Set(written.map(placeOf))].filter((index) => index >= 0)
    const translated = { position, isDistinct, from, joins, where, groupBy, having }
    if (order === undefined) return { select: translated, items, isUnique, grouped }
    const typed = items.map((item) => ({ ...item, ...unify([item], this.#translation)[0]! }))
    const first = keepFirstRows(
      translated,
      typed.map(({ node }) => node),
      order,
    )
    const places = order.partitionBy.map(placeOf)
    return {
      select: first.select,
      items: typed.map((item, index) => ({ ...item, node: first.columnAt(index) })),
      isUnique: (indexes) => places.every((index) => indexes.has(index)) || isUnique(indexes),
      grouped: places.filter((index) => index >= 0),
    }
  }

  #order(
    distinctOn: readonly Expression[],
    written: readonly Ordering[],
    read: (node: Expression) => Typed,
  ): Omit<Over, 'frame'> {
    const partitionBy = distinctOn.map((node) => requireEquality(read(node)))
    const keys = partitionBy.map((node) => formatExpression(node))
    const orderBy = written.flatMap((one) => {
      const value = read(one.expression)
      if (keys.includes(formatExpression(value.node))) return []
      return { ...one, expression: value.type.kind === 'boolean' ? value.node : toSortable(value, this.#translation) }
    })
    if (orderBy.length === 0) throw rejectDifference('unordered', distinctOn[0]!.position)
    return { partitionBy, orderBy }
  }

  #using({ using, type, position }: FlinkJoin, scope: FromScope): Expression | undefined {
    const pairs = scope.share(using, position)
    // The shared column would then have other values, or another type, than the left one.
    if (pairs.some(([a, b]) => /RIGHT|FULL/.test(type) || a.type.kind !== b.type.kind))
      throw new SqlError('unsupported', 'This USING is not supported in a live view.', { position, hint: 'Write ON.' })
    const equalities = pairs.map((pair) => unify(pair, this.#translation, true).map(requireEquality))
    return allOf(equalities.map(([a, b]) => compare(a!, '=', b!)))
  }

  #addRelation(written: FlinkRelation, scope: FromScope): FlinkRelation {
    const { alias, columnNames = [], position } = written
    this.#planning.countInput()
    const add = (relation: Relation) =>
      scope.add(
        alias,
        { ...relation, names: relation.names.map((name, index) => columnNames[index] ?? name) },
        position,
      )
    if (written.kind === 'windows') throw rejectDifference('other', position, 'A function in FROM')
    if (written.kind === 'subquery') {
      const relation = this.translate(written.query)
      return { kind: 'subquery', query: relation.query, alias: add(relation), position }
    }
    const table = this.#findTable(written.name, position)
    return { kind: 'source', name: labelOf(table), options: [], alias: add(this.#use(table)), position }
  }

  #findTable(name: string, position: Position): DatabaseTable {
    const labels = [name, ...this.#translation.database.searchPath.map((schema) => `${schema}.${name}`)]
    const [table] = labels.flatMap((label) => this.#tables.find((one) => labelOf(one) === label) ?? [])
    if (table === undefined) {
      const other = this.#tables.find((one) => one.name.toLowerCase() === name.toLowerCase())
      const hint = other
        ? `Did you mean "${other.schema}"."${other.name}"?`
        : suggestName(
            name,
            this.#tables.map((one) => one.name),
          )
      throw new SqlError('unknown-source', `The source has no table ${name}.`, { position, hint })
    }
    if (table.problem === undefined) return table
    throw new SqlError('unsupported', `A live view cannot read ${labelOf(table)}, because ${table.problem}.`, {
      position,
    })
  }

  #use(table: DatabaseTable): Relation {
    const use = this.uses.get(table) ?? { columns: new Map(), reliesOnKey: false }
    this.uses.set(table, use)
    const names = table.columns.map(({ name }) => name)
    return {
      names,
      isTable: true,
      typeAt(index) {
        const { name, type: declared, collation } = table.columns[index]!
        const parsed = parsePostgresType(declared)
        if (parsed === undefined)
          throw rejectDifference('other', undefined, `The type ${declared} of ${table.name}.${name}`)
        const type = formatPostgresType(parsed) === 'text' ? ({ kind: 'text', collation } as const) : parsed
        use.columns.set(index, type)
        return type
      },
      isUnique(indexes) {
        const hasKey = table.key.length > 0 && table.key.every((name) => indexes.has(names.indexOf(name)))
        use.reliesOnKey ||= hasKey
        return hasKey
      },
    }
  }
}

/** Adds the columns that a query may select because it groups by the primary key of their table. */
function completeKeys(keys: readonly Expression[], outputs: readonly Expression[], scope: FromScope): Expression[] {
  const texts = new Set(keys.map(formatExpression))
  const isWhole = (node: Expression): node is Expression =>
    node.kind === 'column' || isAggregate(node) || texts.has(formatExpression(node))
  const others = (keys.length === 0 ? [] : outputs)
    .flatMap((node) => findParts(node, isWhole))
    .flatMap((node) => (node.kind === 'column' && !texts.has(formatExpression(node)) ? node : []))
  const stray = others.find((column) => !scope.dependsOnKey(column, keys))
  if (stray === undefined) return [...keys, ...others]
  throw new SqlError('not-grouped', 'This column is neither in GROUP BY nor inside an aggregate.', stray)
}

/** Returns the conditions that only AND and OR combine. */
function listAlternatives(node: Expression): Expression[] {
  return node.kind === 'logical' ? node.operands.flatMap(listAlternatives) : [node]
}

/** Returns the name that PostgreSQL gives a column without an alias. */
function nameOf(node: Expression): string | undefined {
  if (node.kind === 'column') return node.name
  if (node.kind === 'case') return (node.otherwise && nameOf(node.otherwise)) ?? 'case'
  if (node.kind !== 'call') return undefined
  if (isSubquery(node)) {
    const item = node.query.selects[0].items[0]!
    if (node.name !== 'SELECT') return node.name === 'EXISTS' ? 'exists' : undefined
    return item.kind === 'expression' ? (item.alias ?? nameOf(item.expression)) : undefined
  }
  if (node.name === '::' || node.name === 'COLLATE') return nameOf(node.arguments[0]!)
  return node.name === 'AT TIME ZONE' ? 'timezone' : /^[a-z]/.test(node.name) ? node.name : undefined
}
