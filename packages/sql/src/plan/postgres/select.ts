/** Translates the clauses of one SELECT that follow FROM and WHERE. */
import { type Position, SqlError } from '../../errors.ts'
import { type Expression, findParts, mapChildren, type Ordering } from '../../syntax/expression.ts'
import type { FlinkJoin, FlinkQuery, FlinkSelect } from '../../syntax/flink/tree.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { findColumns, isSameExpression } from '../columns.ts'
import { hasAggregate, isAggregate } from './aggregates.ts'
import { alignCollections, listCollections } from './collections.ts'
import { type Correlation, decorrelate, type SelectedRows } from './correlation.ts'
import type { ExpressionTranslator } from './expressions.ts'
import { keepDistinctRows, keepFirstRows, type Stage } from './first-rows.ts'
import { nameOfItem, UNNAMED } from './item-names.ts'
import { type Clauses, clausesOver } from './relations.ts'
import type { FromScope, Item, Relation } from './scope.ts'
import { hasFloats, listFloats, pickFromGroup, valueOfKey } from './signed-zeros.ts'
import {
  BOOL,
  requireEquality,
  TRUE,
  type Translation,
  type Typed,
  toSortKey,
  unify,
  valueOfSortKey,
  warn,
} from './typed.ts'
import { canLeaveOut, type IsUsed } from './used-columns.ts'
import { WholeAggregate } from './whole-aggregate.ts'
import { findWindowCalls, separatesPeers } from './windows.ts'

/** A table has no order, so only DISTINCT ON, LIMIT and OFFSET need the values of ORDER BY. */
export type RowLimits = Pick<FlinkQuery, 'orderBy' | 'limit' | 'offset'>

interface SelectContext {
  /** Each subquery of an expression adds to its joins. */
  readonly rows: SelectedRows
  /** Set if the SELECT can use the columns of an outer row. */
  readonly outer: SelectedRows | undefined
  /** Chooses the columns that `*` stands for. */
  readonly isKept: IsUsed
  readonly expressions: ExpressionTranslator
  readonly translation: Translation
}

/** In a subquery, `isUnique` concerns the rows for one outer row. */
export interface TranslatedSelect extends Pick<Relation, 'isUnique'> {
  readonly clauses: Clauses
  readonly items: readonly Item[]
  readonly correlation: Correlation
  /** The positions of the items that it groups by. */
  readonly grouped: readonly number[]
  readonly isOrdered: boolean
  /** Returns a cheaper join for the first item, which some aggregates without GROUP BY have. */
  joinDirectly?(outer: FromScope): { readonly join: FlinkJoin; readonly value: Expression } | undefined
}

/** The translated expressions of a SELECT, which can still use the outer row. */
interface Parts {
  readonly items: readonly Item[]
  readonly groupBy: readonly Expression[]
  readonly having: Expression | undefined
  readonly distinctOn: readonly Expression[] | undefined
  readonly orderBy: readonly Ordering[]
  /** The expressions that are computed from the groups. */
  readonly outputs: readonly Expression[]
  readonly isWhole: boolean
  readonly isDistinct: boolean
}

export function translateSelect(select: FlinkSelect, limits: RowLimits, context: SelectContext): TranslatedSelect {
  const { rows, outer, translation } = context
  const { limit, offset = 0 } = limits
  const isLimited = limit !== undefined || offset > 0
  const parts = translateParts(select, limits.orderBy, isLimited, context)
  const { items, groupBy, having, distinctOn, orderBy, outputs } = parts
  const isUniqueBy = (values: readonly Expression[]) => findsOneGroup(parts, values, rows)
  const isUniqueAfter = (values: readonly Expression[]) =>
    (parts.isDistinct &&
      includesAll(
        values,
        items.map(({ node }) => node),
      )) ||
    (distinctOn !== undefined && includesAll(values, distinctOn)) ||
    isUniqueBy(values)
  checkOrders(parts, isUniqueBy, context)

  const texts = items.map(({ node }) => formatExpression(node))
  const placeOf = (key: Expression) => texts.indexOf(formatExpression(valueOfKey(key)))
  const align = alignCollections(outputs)
  const aligned = outputs.map(align)
  const { keys, show } = planGroups(groupBy, outputs, rows.scope)
  // In the order of the columns, the groups have the key that a lookup needs.
  keys.sort((a, b) => placeOf(a) - placeOf(b))
  const whole = parts.isWhole ? new WholeAggregate(rows, aligned, outer) : undefined
  const { correlation, ...base } = whole?.toStage() ?? selectRows(keys, aligned, context)
  const read = (node: Expression) => partitionWindows(base.read(show(align(node))), correlation.keys)
  const condition = having && read(having)
  const mergesZeros = parts.isDistinct && items.some(({ type }) => hasFloats(type))
  const clauses = {
    ...base.clauses,
    position: select.position,
    isDistinct: parts.isDistinct && !mergesZeros,
    ...(whole ? { where: condition } : { having: condition }),
  }

  let stage: Stage = { clauses, read }
  const typed =
    isLimited || distinctOn || mergesZeros
      ? items.map((item) => ({ ...item, ...unify([item], translation)[0]! }))
      : items
  const sorted = orderBy.map(({ expression }) => expression)
  const carried = [...typed.map(({ node }) => node), ...correlation.keys, ...sorted]
  if (mergesZeros) stage = keepDistinctRows(stage, carried, [...typed.map(requireEquality), ...correlation.keys])
  const checkTies = (isBroken: boolean, position: Position | undefined) => {
    if (isBroken) return
    if (orderBy.length === 0 && rows.scope.isOrdered) throw rejectDifference('unordered', position)
    warn(translation, orderBy.length === 0 ? 'unorderedValues' : 'ties', position)
  }
  const sortedValues = sorted.map(valueOfSortKey)
  const varying = items.flatMap(({ node }) =>
    findColumns(node).length > 0 || hasAggregate(node) || findWindowCalls(node).length > 0 ? node : [],
  )
  const showsOnly = (values: readonly Expression[]) => includesAll(values, varying)
  if (distinctOn !== undefined) {
    const known = [...distinctOn, ...sortedValues]
    checkTies(showsOnly(known) || isUniqueBy(known), select.distinctOn![0]!.position)
    stage = keepFirstRows(stage, carried, { partitionBy: [...correlation.keys, ...distinctOn], orderBy }, 1)
  }
  if (isLimited) {
    checkTies(
      showsOnly(sortedValues) || isUniqueAfter(sortedValues),
      limits.orderBy[0]?.expression.position ?? select.position,
    )
    stage = keepFirstRows(stage, carried, { partitionBy: correlation.keys, orderBy }, limit, offset)
  }
  const isPlainWhole = whole !== undefined && !having && !isLimited && outputs.flatMap(findWindowCalls).length === 0
  return {
    clauses: stage.clauses,
    items: typed.map((item) => ({ ...item, node: stage.read(item.node) })),
    correlation: { ...correlation, keys: correlation.keys.map(stage.read) },
    isUnique: (indexes) =>
      (limit !== undefined && limit <= 1) || isUniqueAfter([...indexes].map((index) => items[index]!.node)),
    grouped: [
      ...new Set((distinctOn ?? (parts.isDistinct ? items.map(({ node }) => node) : groupBy)).map(placeOf)),
    ].filter((index) => index >= 0),
    isOrdered: rows.scope.isOrdered,
    joinDirectly(scope) {
      const direct = isPlainWhole ? whole.joinWith(scope) : undefined
      return direct && { join: direct.join, value: direct.read(align(typed[0]!.node)) }
    },
  }
}

function translateParts(
  select: FlinkSelect,
  orderings: readonly Ordering[],
  isLimited: boolean,
  context: SelectContext,
): Parts {
  const {
    rows: { scope },
    expressions: { translate, condition },
    translation,
  } = context
  const items = select.items.flatMap((item): Item[] =>
    item.kind === 'expression'
      ? [{ ...translate(item.expression), name: nameOfItem(item) }]
      : scope.expand(item.source, item.position, context.isKept),
  )
  // The engine's rows need a column, even if they are only counted.
  if (items.length === 0) items.push({ node: TRUE, type: BOOL, name: UNNAMED })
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
    return unify([item ?? translate(node)], translation)[0]!
  }
  const keys = select.groupBy.map((node) => readKey(node, false))
  // A column that a grouped primary key determines needs no comparison of its own.
  const nodes = keys.map(({ node }) => node)
  const isImplied = ({ node, type }: Typed) =>
    type.kind === 'opaque' && node.kind === 'column' && scope.dependsOnKey(node, nodes)
  const groupBy = keys.map((key) => (isImplied(key) ? key.node : requireEquality(key)))
  const distinctOn = select.distinctOn?.map((node) => requireEquality(readKey(node, true)))
  const isSorted = isLimited || distinctOn !== undefined
  const orderBy = (isSorted ? orderings : []).flatMap((one) => {
    const value = readKey(one.expression, true)
    try {
      return !isLimited && includesAll(distinctOn!, [value.node]) ? [] : { ...one, ...toSortKey(value, translation) }
    } catch (error) {
      throw error instanceof SqlError ? error.at(one.expression.position) : error
    }
  })
  const isDistinct = select.isDistinct && distinctOn === undefined
  if (isDistinct) for (const item of items) requireEquality(item)
  const outputs = [
    ...items.map(({ node }) => node),
    ...(having ? [having] : []),
    ...(distinctOn ?? []),
    ...orderBy.map(({ expression }) => expression),
  ]
  // No row needs the values of these, but they can decide how many rows there are.
  const unused = [...(isSorted ? [] : orderings.map(({ expression }) => expression)), ...(select.windowKeys ?? [])]
  const all = [...outputs, ...unused.flatMap((node) => (canLeaveOut(node, select) ? [] : translate(node).node))]
  // PostgreSQL computes such an aggregate over the outer rows.
  const foreign = all
    .flatMap((node) => findParts(node, isAggregate))
    .find((node) => findColumns(node).length > 0 && !findColumns(node).some((one) => scope.owns(one)))
  if (foreign !== undefined) throw rejectDifference('other', foreign.position, 'An aggregate of only the outer row')
  const isWhole = groupBy.length === 0 && (having !== undefined || all.some(hasAggregate))
  return { items, groupBy, having, distinctOn, orderBy, outputs, isWhole, isDistinct }
}

function selectRows(
  keys: readonly Expression[],
  outputs: readonly Expression[],
  { rows, outer }: SelectContext,
): Stage & { readonly correlation: Correlation } {
  const {
    rows: { from, joins, where },
    correlation,
    localize,
  } = decorrelate(rows, [...keys, ...outputs], outer)
  const groupBy = keys.length === 0 ? [] : [...keys.map(localize), ...correlation.keys]
  return { clauses: clausesOver(from, { joins, where, groupBy }), read: localize, correlation }
}

/** Gives each outer row partitions of its own. */
function partitionWindows(node: Expression, keys: readonly Expression[]): Expression {
  if (keys.length === 0) return node
  if (node.kind !== 'call' || node.over === undefined)
    return mapChildren(node, (child) => partitionWindows(child, keys))
  return { ...node, over: { ...node.over, partitionBy: [...keys, ...node.over.partitionBy] } }
}

function includesAll(values: readonly Expression[], wanted: readonly Expression[]): boolean {
  return wanted.every((node) => values.some((value) => isSameExpression(valueOfKey(value), valueOfKey(node))))
}

/** Returns true only if no two groups, or rows if there are no groups, are equal in some values. */
function findsOneGroup(
  { groupBy, isWhole }: Parts,
  values: readonly Expression[],
  { scope, where }: SelectedRows,
): boolean {
  const others = groupBy.filter((key) => !includesAll(values, [key]))
  if (isWhole || (groupBy.length > 0 && others.length === 0)) return true
  const known = scope.follow(values, where)
  return groupBy.length > 0 ? others.every(known.covers) : known.isOneRow
}

/** Warns of each window function and collecting aggregate whose result depends on an order that the query leaves open. */
function checkOrders(
  { outputs, groupBy }: Parts,
  isUniqueBy: (values: readonly Expression[]) => boolean,
  { rows, translation }: SelectContext,
): void {
  const { scope, where } = rows
  const report = (isUnordered: boolean, position: Position | undefined) => {
    if (isUnordered && scope.isOrdered) throw rejectDifference('unordered', position)
    warn(translation, isUnordered ? 'unorderedValues' : 'ties', position)
  }
  for (const { over, position } of outputs.flatMap(findWindowCalls).filter(separatesPeers)) {
    const { partitionBy, orderBy } = over!
    if (!isUniqueBy([...partitionBy, ...orderBy.map(({ expression }) => valueOfSortKey(expression))]))
      report(orderBy.length === 0, position)
  }
  for (const { call, value, keys } of listCollections(outputs))
    if (!includesAll(keys, [value]) && !scope.follow([...groupBy, ...keys], where).covers(value))
      report(keys.length === 0, call.position)
}

/** Returns the keys of the engine's groups, and a function that rewrites an output so that it can be computed from those. */
function planGroups(groupBy: readonly Expression[], outputs: readonly Expression[], scope: FromScope) {
  const [floats, implied] = [listFloats(groupBy), findImpliedColumns(groupBy, outputs, scope)]
  if (floats.length === 0) return { keys: [...groupBy, ...implied], show: (node: Expression) => node }
  // An implied column can be the result of a subquery that depends on the sign of a zero.
  const picked = new Set([...floats, ...implied].map(formatExpression))
  const texts = new Set(groupBy.map(formatExpression))
  const show = (node: Expression): Expression => {
    const text = formatExpression(node)
    if (isAggregate(node) || texts.has(text)) return node
    return picked.has(text) ? pickFromGroup(node, floats) : mapChildren(node, show)
  }
  return { keys: [...groupBy], show }
}

/** Returns the columns that a query may select because it groups by the primary key of their table. */
function findImpliedColumns(
  keys: readonly Expression[],
  outputs: readonly Expression[],
  scope: FromScope,
): Expression[] {
  const texts = new Set(keys.map(valueOfKey).map(formatExpression))
  const isWhole = (node: Expression): node is Expression =>
    node.kind === 'column' || isAggregate(node) || texts.has(formatExpression(node))
  const others = (keys.length === 0 ? [] : outputs)
    .flatMap((node) => findParts(node, isWhole))
    .flatMap((node) => (node.kind === 'column' && !texts.has(formatExpression(node)) ? node : []))
  const stray = others.find((column) => !scope.dependsOnKey(column, keys))
  if (stray === undefined) return others
  throw new SqlError('not-grouped', 'This column is neither in GROUP BY nor inside an aggregate.', stray)
}
