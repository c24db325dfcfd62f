/** Plans the queries of Flink's dialect. Their rows have all columns, unlike those of ksqlDB, which keeps keys apart. */

import type { Step } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import { type Expression, findParts, type Ordering } from '../../syntax/expression.ts'
import { toWindows } from '../../syntax/flink/parse-query.ts'
import { unsupported } from '../../syntax/flink/tokens.ts'
import type { FlinkQuery, FlinkSelect } from '../../syntax/flink/tree.ts'
import { MAX_COLUMNS } from '../../syntax/limits.ts'
import { formatType, type SqlType, STRING } from '../../types/sql-type.ts'
import { findWiderType } from '../../types/widening.ts'
import { type Call, distinctCalls } from '../calls.ts'
import { Columns } from '../columns.ts'
import type { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { lowerCast, plainCast } from './casts.ts'
import { planFrom, type RankLimits } from './from.ts'
import { afterGroups, bindKeys, planGroups } from './groups.ts'
import { GROUP_WINDOW, Lowering } from './lowering.ts'
import { planOrderBy, planOver, planTopN } from './over.ts'
import {
  AS_KEYLESS_TABLE,
  allOf,
  filterRows,
  findWindow,
  type Item,
  projectRows,
  type Rows,
  requireStream,
  substitute,
} from './rows.ts'
import { readTtlMs } from './state-ttl.ts'
import { planTableWindows } from './table-windows.ts'
import { assignWindows, requireWindowColumns } from './windows.ts'
import { readZone } from './zones.ts'

export interface QueryOptions {
  /** True for the query of a statement, rather than a subquery. */
  readonly isOutermost?: boolean
  /** True if the client stops reading at the LIMIT. */
  readonly isForClient?: boolean
  readonly rankLimits?: RankLimits
  /** The types that NULL has at each position of the SELECT list. */
  readonly types?: readonly SqlType[]
}

export function planFlinkQuery(query: FlinkQuery, options: QueryOptions, planning: Planning): Rows {
  const { selects, distinctCount, orderBy, limit, position } = query
  if (limit !== undefined && orderBy.length === 0 && !options.isForClient)
    throw new SqlError('invalid-limit', 'LIMIT needs an ORDER BY here.', { position })
  if (selects.length === 1) return planSelect(selects[0], query, options, planning)
  if (orderBy.length > 0) throw unsupported('ORDER BY cannot follow a UNION.', position, 'Put the UNION in a subquery.')
  const branches: Rows[] = []
  for (const select of selects) {
    const types = options.types ?? branches[0]?.columns.map(({ type }) => type)
    const rows = planSelect(select, { orderBy, limit }, { ...(types && { types }) }, planning)
    branches.push(rows)
  }
  if (distinctCount === 0) return unite(branches, query, planning)
  const distinct = removeDuplicates(unite(branches.slice(0, distinctCount), query, planning), planning)
  return unite([distinct, ...branches.slice(distinctCount)], query, planning)
}

function planSelect(
  select: FlinkSelect,
  query: Pick<FlinkQuery, 'orderBy' | 'limit'>,
  options: QueryOptions,
  planning: Planning,
): Rows {
  const { functions } = planning.context
  const planSubquery = (subquery: FlinkQuery, rankLimits: RankLimits) =>
    planFlinkQuery(subquery, { rankLimits }, planning)
  const [from, conditions] = planFrom(select, query.orderBy, planSubquery, planning)
  const groupWindow = select.groupBy.find(
    (key): key is Call => key.kind === 'call' && /^(TUMBLE|HOP|SESSION)$/.test(key.name),
  )
  if (groupWindow !== undefined) requireWindowColumns(from)
  const input = groupWindow
    ? assignWindows(
        from,
        toWindows(groupWindow.name as 'HOP', groupWindow.arguments, groupWindow.position!),
        GROUP_WINDOW,
        planning,
      )
    : from
  const visible = input.columns.map((column) =>
    column.source === GROUP_WINDOW ? { ...column, isHidden: true } : column,
  )
  const { lower } = new Lowering(visible, planning, groupWindow, input.assignment?.flag !== undefined)
  const where = allOf(conditions.map(lower))
  const keys = select.groupBy.flatMap((key) =>
    key === groupWindow ? input.assignment!.columns.map(referenceTo) : lower(key),
  )
  let items = expandItems(select, visible, lower, options.types)
  let having = select.having && lower(select.having)
  let orderBy = query.orderBy.map(
    (one): Ordering => ({ ...one, expression: findItem(one.expression, items) ?? lower(one.expression) }),
  )
  const listOutputs = () => [...items, ...orderBy].map(({ expression }) => expression).concat(having ?? [])
  const rewrite = (map: (node: Expression) => Expression) => {
    items = items.map((item) => ({ ...item, expression: map(item.expression) }))
    orderBy = orderBy.map((one) => ({ ...one, expression: map(one.expression) }))
    having &&= map(having)
  }
  planning.countExpressions([...listOutputs(), where, ...keys])
  const findCalls = (matches: (call: Call) => boolean) =>
    distinctCalls(
      listOutputs().flatMap((node) => findParts(node, (part): part is Call => part.kind === 'call' && matches(part))),
    )
  const findOverCalls = () => findCalls(({ over }) => over !== undefined)

  let rows: Rows
  const calls = findCalls(({ name, over }) => over === undefined && functions.kindOf(name) === 'aggregate')
  if (calls.length + keys.length > 0 || having !== undefined) {
    const isLast = options.isOutermost === true && orderBy.length + findOverCalls().length === 0 && !select.isDistinct
    const groups = planGroups(input, { where, keys, calls, isLast }, planning)
    rewrite((node) => afterGroups(node, groups, input))
    rows = filterRows(groups, 'HAVING', having, planning)
  } else {
    requireWindowColumns(input)
    rows = filterRows(input, 'WHERE', where, planning)
  }
  for (const { name, expression } of items) {
    const isNumber = expression.kind === 'call' && expression.name === 'ROW_NUMBER' && fitsTopN(expression, planning)
    const count =
      isNumber && query.limit === undefined && findOverCalls().length === 1 ? options.rankLimits?.(name) : undefined
    if (count === undefined) continue
    rows = planTopN(rows, expression as Call, count, planning)
    rewrite((node) => substitute(node, rows))
    break
  }
  if (findOverCalls().length > 0) {
    rows = (planning.context.isLowered ? planTableWindows : planOver)(rows, findOverCalls(), planning)
    rewrite((node) => substitute(node, rows))
  }
  if (orderBy.length > 0 && select.isDistinct)
    throw unsupported('ORDER BY cannot follow SELECT DISTINCT.', select.position, 'Put it in a subquery.')
  if (orderBy.length > 0) rows = planOrderBy(rows, orderBy, query.limit, planning)
  const projected = projectRows(rows, items, planning)
  return select.isDistinct ? removeDuplicates(projected, planning) : projected
}

/** A top-N has its order in the bytes of a store. A live view can also number rows in a locale, or in no order. */
function fitsTopN({ over }: Call, { context }: Planning): boolean {
  return !context.isLowered || (over!.orderBy.length > 0 && !over!.orderBy.some(({ locale }) => locale))
}

function expandItems(
  select: FlinkSelect,
  columns: Rows['columns'],
  lower: Lowering['lower'],
  types: readonly SqlType[] = [],
): Item[] {
  const items: Item[] = []
  const taken = new Set<string>()
  const add = (wanted: string, expression: Expression) => {
    let name = wanted
    for (let suffix = 0; taken.has(name); suffix++) name = `${wanted}${suffix}`
    taken.add(name)
    if (items.push({ name, expression }) > MAX_COLUMNS)
      throw new SqlError('limit-exceeded', `A query may select at most ${MAX_COLUMNS} columns.`, select)
  }
  for (const item of select.items) {
    const { position } = item
    if (item.kind === 'expression') {
      const { expression, alias } = item
      const lowered =
        expression.kind === 'null' ? plainCast(expression, types[items.length] ?? STRING) : lower(expression)
      add(
        alias ??
          (expression.kind === 'column' || expression.kind === 'field' ? expression.name : `EXPR$${items.length}`),
        lowered,
      )
      continue
    }
    if (item.source !== undefined) new Columns(columns).requireSource(item.source, position)
    for (const column of columns)
      if (item.source === undefined ? !column.isHidden : column.source === item.source)
        add(column.name, { ...referenceTo(column), position })
  }
  return items
}

/** Returns the expression that a name or a position in ORDER BY stands for. */
function findItem(node: Expression, items: readonly Item[]): Expression | undefined {
  if (node.kind === 'number') return items[Number(node.text) - 1]?.expression
  return node.kind === 'column' && node.source === undefined
    ? items.find(({ name }) => name === node.name)?.expression
    : undefined
}

function removeDuplicates(rows: Rows, planning: Planning): Rows {
  const keys = rows.columns.map(referenceTo)
  if (rows.type === 'STREAM' && findWindow(rows, keys) === undefined) {
    const by = bindKeys(rows, keys, planning)
    const [name, ttlMs] = [planning.nameStep('Deduplicate'), readTtlMs(planning.context)]
    return {
      ...rows,
      step: { kind: 'deduplicate', input: rows.step, name, by, ...(ttlMs && { ttlMs, isRenewed: true }) },
    }
  }
  const groups = planGroups(rows, { where: undefined, keys, calls: [], isLast: false }, planning)
  const items = rows.columns.map(({ name }, index) => ({ name, expression: substitute(keys[index]!, groups) }))
  return projectRows(groups, items, planning)
}

function unite(branches: readonly Rows[], { position }: FlinkQuery, planning: Planning): Rows {
  const first = branches[0]!
  const isTable = branches.every(({ type }) => type === 'TABLE')
  if (!isTable) for (const rows of branches) requireStream(rows, 'A UNION with a stream', position)
  const types = first.columns.map((column, index) => {
    const found = branches.map(({ columns }) =>
      columns.length === first.columns.length ? columns[index]!.type : undefined,
    )
    const type = found.reduce((a, b) => a && b && (a.kind === 'STRUCT' ? a : findWiderType(a, b)))
    if (type !== undefined) return type
    const problem = found.includes(undefined)
      ? 'The branches of UNION have different numbers of columns.'
      : `The branches of UNION have the types ${found.map((one) => formatType(one!)).join(', ')} for ${column.name}.`
    throw new SqlError('schema-mismatch', problem, { position })
  })
  const inputs = branches.map((rows): Step => {
    const items = rows.columns.map((column, index) => ({
      name: column.name,
      expression: lowerCast(referenceTo(column), column.type, types[index]!, readZone(planning.context)),
    }))
    return projectRows(rows, items, planning).step
  })
  const columns = first.columns.map((column, index) => {
    const time = branches
      .map(({ columns: own }) => own[index]!.time)
      .reduce((a, b) => {
        if (typeof a !== 'object' || typeof b !== 'object') return a === b ? a : undefined
        return {
          delayMs: Math.max(a.delayMs, b.delayMs),
          stampOffsetMs: a.stampOffsetMs === b.stampOffsetMs ? a.stampOffsetMs : undefined,
        }
      })
    return { ...column, type: types[index]!, time, bound: undefined }
  })
  if (isTable) return { ...first, ...AS_KEYLESS_TABLE, step: { kind: 'union', inputs, isTable }, columns }
  return { ...first, step: inputs.length === 1 ? inputs[0]! : { kind: 'union', inputs }, columns }
}
