/** Resolves the names of a live view's query as PostgreSQL does, and writes it as one that Flink's planner takes as it is. */
import type { DatabaseTable } from '../../catalog/live-view.ts'
import { type Position, SqlError, suggestName } from '../../errors.ts'
import { type Expression, findParts } from '../../syntax/expression.ts'
import type { FlinkJoin, FlinkQuery, FlinkRelation, FlinkSelect } from '../../syntax/flink/tree.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { formatPostgresType, type PostgresType, parsePostgresType } from '../../types/postgres-type.ts'
import { compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import type { Planning } from '../planning.ts'
import { ExpressionTranslator } from './expressions.ts'
import { columnName, FromScope, type Relation } from './scope.ts'
import { requireEquality, type Translation, type Typed, unify } from './typed.ts'

type Item = Typed & { readonly name: string }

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

const ENGINE_AGGREGATES = ['COUNT', 'SUM', 'MIN', 'MAX']
const isAggregate = (node: Expression): node is Expression =>
  node.kind === 'call' && ENGINE_AGGREGATES.includes(node.name)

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

  /** A table has no order, so ORDER BY is left out. */
  translate({ selects, distinctCount, limit, position }: FlinkQuery): TranslatedQuery {
    if (limit !== undefined) throw rejectDifference('limit', position, 'LIMIT')
    const branches = selects.map((select) => this.#select(select))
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

  #select(select: FlinkSelect): TranslatedSelect {
    const { position, isDistinct } = select
    const scope = new FromScope()
    const planning = this.#planning
    const { translate, condition } = new ExpressionTranslator(scope.resolve, this.#translation, (node) =>
      planning.countExpressions([node]),
    )
    const from = this.#addRelation(select.from, scope)
    const joins = select.joins.map((join, index): FlinkJoin => {
      if (join.kind !== 'join' || join.asOf !== undefined) throw rejectDifference('other', join.position, 'This join')
      const isCross = (one: FlinkSelect['joins'][number]) => one.kind === 'join' && !one.on && one.using.length === 0
      if (/RIGHT|FULL/.test(join.type) && select.joins.slice(0, index).some(isCross))
        throw rejectDifference('outerAfterCross', join.position)
      const relation = this.#addRelation(join.relation, scope)
      const on = join.on ? condition(join.on) : this.#using(join, scope)
      scope.noteJoin(join.type, on)
      return { ...join, relation, on, using: [] }
    })
    const where = select.where && condition(select.where)
    const items = select.items.flatMap((item): Item[] =>
      item.kind === 'expression'
        ? [{ ...translate(item.expression), name: item.alias ?? nameOf(item.expression) ?? '?column?' }]
        : scope.expand(item.source, item.position),
    )
    const having = select.having && condition(select.having)
    const written = select.groupBy.map((node) => {
      const isAlias = node.kind === 'column' && node.source === undefined && !scope.has(node.name)
      const item =
        node.kind === 'number'
          ? items[Number(node.text) - 1]
          : isAlias
            ? items.find(({ name }) => name === node.name)
            : undefined
      if (node.kind === 'number' && item === undefined)
        throw new SqlError('unknown-column', `The query has no column at position ${node.text}.`, node)
      return requireEquality(unify([item ?? translate(node)], this.#translation)[0]!)
    })
    const outputs = [...items.map(({ node }) => node), ...(having ? [having] : [])]
    if (written.length === 0 && (having || outputs.some((node) => findParts(node, isAggregate).length > 0)))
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
    return { select: { position, isDistinct, from, joins, where, groupBy, having }, items, isUnique, grouped }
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

/** Returns the name that PostgreSQL gives a column without an alias. */
function nameOf(node: Expression): string | undefined {
  if (node.kind === 'column') return node.name
  if (node.kind === 'case') return (node.otherwise && nameOf(node.otherwise)) ?? 'case'
  if (node.kind !== 'call') return undefined
  if (node.name === '::' || node.name === 'COLLATE') return nameOf(node.arguments[0]!)
  return node.name === 'AT TIME ZONE' ? 'timezone' : /^[a-z]/.test(node.name) ? node.name : undefined
}
