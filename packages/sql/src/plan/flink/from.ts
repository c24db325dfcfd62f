import type { Step } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import { bindTableFunction } from '../../expressions/bind.ts'
import { callOf, type Expression, integerOf, type Ordering } from '../../syntax/expression.ts'
import type { FlinkQuery, FlinkRelation, FlinkSelect, Unnest } from '../../syntax/flink/tree.ts'
import { formatName } from '../../syntax/format-expression.ts'
import type { Field } from '../../types/sql-type.ts'
import { MAX_RANK } from '../clauses/ranking.ts'
import { Columns, findColumns } from '../columns.ts'
import type { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { choose, compare, NULL, plainCast } from './casts.ts'
import { planFlinkJoin, splitCondition } from './joins.ts'
import { Lowering } from './lowering.ts'
import { bindOver, type Rows, renameRows, requireStream, toColumn } from './rows.ts'
import { planSource } from './sources.ts'
import { assignWindows, copySlots, requireWindowColumns, type WindowedRows } from './windows.ts'

/** Returns the largest value that an enclosing query accepts in a column, if it has a limit. */
export type RankLimits = (column: string) => number | undefined

type PlanSubquery = (query: FlinkQuery, rankLimits: RankLimits) => Rows

/** Plans a FROM clause. Also returns the conditions of WHERE that remain to be applied. */
export function planFrom(
  select: FlinkSelect,
  orderBy: readonly Ordering[],
  planSubquery: PlanSubquery,
  planning: Planning,
): [WindowedRows, Expression[]] {
  const where = splitCondition(select.where)
  const applied = new Set<Expression>()
  const aliases = new Set<string>()
  const isUsed = findUsedNames(select, orderBy)

  const planRelation = (relation: FlinkRelation, alias: string, conditions: readonly Expression[]): WindowedRows => {
    planning.countInput()
    if (relation.kind === 'windows') {
      const input = planRelation(relation.input, alias, [])
      requireWindowColumns(input)
      return assignWindows(input, relation.windows, alias, planning)
    }
    const { columnNames, position } = relation
    const rankLimits: RankLimits = (name) => {
      const limits = (columnNames ? [] : conditions).flatMap((node) => findLimit(node, alias, name) ?? [])
      const [tightest] = limits.sort((a, b) => a.count - b.count)
      // A live view can also number all rows.
      if (planning.context.isLowered && tightest !== undefined && tightest.count > MAX_RANK) return undefined
      if (tightest?.isImplied && select.joins.length === 0) applied.add(tightest.node)
      return tightest?.count
    }
    const rows =
      relation.kind === 'source'
        ? planSource(relation, columnNames ? () => true : isUsed, planning)
        : planSubquery(relation.query, rankLimits)
    checkNames(columnNames, rows.columns, position)
    return { ...renameRows(rows, alias, columnNames), assignment: undefined }
  }
  const chooseAlias = ({ alias = `EXPR$${aliases.size}`, position }: FlinkRelation | Unnest) => {
    if (aliases.has(alias))
      throw new SqlError('duplicate-name', `Two sources of the query are named ${formatName(alias)}.`, {
        position,
        hint: 'Give one another alias.',
      })
    aliases.add(alias)
    return alias
  }

  let rows = planRelation(select.from, chooseAlias(select.from), where)
  for (const [index, join] of select.joins.entries()) {
    requireWindowColumns(rows)
    if (join.kind === 'unnest') rows = planUnnest(rows, join, chooseAlias(join), planning)
    else {
      const on = join.type === 'INNER' || join.type === 'LEFT' ? splitCondition(join.on) : []
      const right = planRelation(join.relation, chooseAlias(join.relation), [...where, ...on])
      requireWindowColumns(right)
      const isPaddedLater = select.joins
        .slice(index + 1)
        .some((one) => one.kind === 'join' && /RIGHT|FULL/.test(one.type))
      rows = planFlinkJoin(join, rows, right, where, isPaddedLater, planning)
    }
    rows = { ...rows, assignment: undefined }
  }
  return [rows, where.filter((node) => !applied.has(node))]
}

function checkNames(
  names: readonly string[] | undefined,
  columns: readonly Field[],
  position: Expression['position'],
): void {
  if (names === undefined || (names.length === columns.length && new Set(names).size === names.length)) return
  throw new SqlError('invalid-column', `The list must have ${columns.length} different names, one for each column.`, {
    position,
  })
}

/** Reads a condition such as `rownum <= 3`. It is implied if it holds for every row of that top-N. */
function findLimit(node: Expression, alias: string, name: string) {
  if (node.kind !== 'comparison') return undefined
  // A live view casts each integer to a BIGINT.
  const [left, right] = [node.left, node.right].map((one) =>
    one.kind === 'cast' && one.type.kind === 'BIGINT' && one.operand.kind === 'number' ? one.operand : one,
  ) as [Expression, Expression]
  const isReversed = left.kind === 'number'
  const [column, limit] = isReversed ? [right, left] : [left, right]
  const operator = isReversed ? node.operator.replace(/[<>]/, (sign) => (sign === '<' ? '>' : '<')) : node.operator
  const isColumn = column.kind === 'column' && column.name === name && (column.source ?? alias) === alias
  if (!isColumn || limit.kind !== 'number' || limit.form !== 'integer' || !/^(<=?|=)$/.test(operator)) return undefined
  const count = Number(limit.text) - (operator === '<' ? 1 : 0)
  return count < 1 ? undefined : { node, count, isImplied: operator !== '=' || count === 1 }
}

/** Finds the columns that a SELECT may use from their names alone, so that the others need not be read. */
function findUsedNames(select: FlinkSelect, orderBy: readonly Ordering[]): (name: string) => boolean {
  const { items, from, joins, where, groupBy, having } = select
  if (items.some(({ kind }) => kind === 'allColumns')) return () => true
  const ofRelation = (relation: FlinkRelation): Expression[] =>
    relation.kind === 'windows'
      ? [relation.windows.time, ...(relation.windows.partitionBy ?? []), ...ofRelation(relation.input)]
      : []
  const ofJoin = (join: FlinkSelect['joins'][number]) =>
    join.kind === 'unnest'
      ? [join.collection]
      : [
          join.on,
          join.asOf,
          ...ofRelation(join.relation),
          ...join.using.map((name): Expression => ({ kind: 'column', name })),
        ]
  const nodes = [
    ...[...items, ...orderBy].map((item) => ('expression' in item ? item.expression : undefined)),
    ...[where, having, ...groupBy, ...ofRelation(from), ...joins.flatMap(ofJoin)],
  ]
  const columns = nodes.flatMap((node) => (node ? findColumns(node) : []))
  const names = new Set(columns.flatMap(({ source = '', name }) => [source.toUpperCase(), name.toUpperCase()]))
  return (name) => names.has(name.toUpperCase())
}

/** The fields of a struct become columns, and so do the key and the value of a map. */
function planUnnest(
  rows: Rows,
  { collection, isLeft, columnNames, position }: Unnest,
  alias: string,
  planning: Planning,
): Rows {
  requireStream(rows, 'UNNEST', position)
  const { lower, typeOf } = new Lowering(rows.columns, planning)
  const lowered = lower(collection)
  const type = typeOf(lowered)
  const arrays = type?.kind === 'MAP' ? [callOf('MAP_KEYS', lowered), callOf('MAP_VALUES', lowered)] : [lowered]
  const { scope } = new Columns(rows.columns)
  const functions = arrays.map((array) => {
    const own = typeOf(array)
    const isFilled = compare(callOf('FLINK.CARDINALITY', array), '>', integerOf(0))
    const padded =
      isLeft && own?.kind === 'ARRAY'
        ? choose(isFilled, array, { kind: 'array', elements: [plainCast(NULL, own.element)] })
        : array
    return bindTableFunction(callOf('EXPLODE', padded), scope, planning.context.functions)
  })
  const elements = functions.map((call, index) => toColumn(`f${index}`, call.type, rows.width + index, alias))
  const [first] = elements
  const fields = type?.kind === 'ARRAY' && type.element.kind === 'STRUCT' ? type.element.fields : undefined
  const added = fields ?? elements
  checkNames(columnNames, added, position)
  const nodes =
    fields?.map(({ name }): Expression => ({ kind: 'field', base: referenceTo(first!), name })) ??
    elements.map(referenceTo)
  const expressions = [...copySlots(rows.width), ...bindOver({ columns: elements }, nodes, planning)]
  const step: Step = { kind: 'project', input: { kind: 'flatten', input: rows.step, functions }, expressions }
  const nameOf = ({ name }: Field, index: number) =>
    columnNames?.[index] ?? (added.length === 1 && !fields ? alias : name)
  const columns = added.map((field, index) => toColumn(nameOf(field, index), field.type, rows.width + index, alias))
  return { ...rows, step, columns: [...rows.columns, ...columns], width: expressions.length }
}
