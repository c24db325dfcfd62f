import type { PersistentQuery } from '../catalog/command.ts'
import { requireNoView } from '../catalog/live-view.ts'
import type { SortKey, StartPosition, Step } from '../catalog/query-plan.ts'
import type { Source } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import type { BoundExpression } from '../expressions/bind.ts'
import type { Expression } from '../syntax/expression.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { Query, Select } from '../syntax/query.ts'
import type { Field } from '../types/sql-type.ts'
import { bindSortKey } from './clauses/ranking.ts'
import { findColumns, splitConjunction } from './columns.ts'
import { type PlanContext, readFlag } from './context.ts'
import { aliasOf, planStart, readInput, topicInput } from './inputs.ts'
import { Planning } from './planning.ts'
import { type ColumnBound, findColumnBounds, findKeyLookups, toComparisons } from './pull-bounds.ts'
import { projectForClient } from './result.ts'
import { type PlannedSelect, planSelect } from './select.ts'

/** The plan of a query with a finite result. `PullEvaluator` runs it over the full rows of `source`. */
export interface PullPlan {
  readonly source: Source
  /** The query whose store holds the table. Without one, the rows are read from the topic. */
  readonly owner: PersistentQuery | undefined
  /** The selected columns. `isKey` marks key columns and window bounds, as ksqlDB's response header does. */
  readonly columns: readonly (Field & { readonly isKey: boolean })[]
  /** The steps before the final projection. */
  readonly step: Step
  readonly expressions: readonly BoundExpression[]
  readonly orderBy: readonly SortKey[]
  readonly limit: number | undefined
  /** The only keys of the table that can match. If it is undefined, the table must be scanned. */
  readonly lookups: readonly (readonly BoundExpression[])[] | undefined
  readonly bounds: readonly ColumnBound[]
  readonly start: StartPosition | undefined
}

const PUSH_HINT = 'Add EMIT CHANGES to run it as a push query.'

export function planPullQuery(query: Query, context: PlanContext): PullPlan {
  const [select] = query.selects
  const from = checkClauses(query)
  const source = context.catalog.requireSource(from.name, from.position)
  const owner = findOwner(source, from, context)
  checkEnabled(query, owner, context)
  const planning = new Planning(context, 'pull')
  const start = from.start && planStart(from.start, source, planning)
  const input = readInput(topicInput(source, start), aliasOf(from, 0), () => true, planning)
  const planned = planSelect(select, input, { isFinal: false, isForClient: true, orderBy: query.orderBy }, planning)
  if (source.type === 'TABLE') rejectRecordColumns(planned)
  const { step, columns, keyIndexes } = projectForClient(planned, planning)

  const key = source.columns.filter(({ role }) => role === 'key')
  const lookups =
    source.type === 'TABLE' && select.where ? findKeyLookups(select.where, key, context.functions) : undefined
  if (source.type === 'TABLE' && lookups === undefined) checkScan(source, key, select.where, context)
  // A topic can be searched only by the timestamps of its records, not by a TIMESTAMP column.
  const bounded =
    source.type === 'TABLE'
      ? ['WINDOWSTART', 'WINDOWEND']
      : ['ROWPARTITION', 'ROWOFFSET', ...(source.timestamp ? [] : ['ROWTIME'])]
  return {
    source,
    owner,
    columns: columns.map(({ name, type }, index) => ({
      name,
      type,
      isKey: keyIndexes[index]! >= 0,
    })),
    step: owner && lookups && isOnlyLookup(select.where!, source, key) ? withoutWhere(step.input) : step.input,
    expressions: step.expressions,
    orderBy: planned.orderBy.map((ordering) => bindSortKey(ordering, planned.scope, planning)),
    limit: query.limit,
    lookups,
    bounds: findColumnBounds(select.where, bounded, context.functions),
    start,
  }
}

export function checkEnabled(
  query: Pick<Query, 'limit' | 'position'>,
  owner: PullPlan['owner'],
  context: PlanContext,
): void {
  if (owner === undefined && readFlag(context.settings, 'ksql.query.pull.stream.enabled') === false) {
    throw new SqlError(
      'invalid-pull-query',
      'Pull queries on streams are disabled by ksql.query.pull.stream.enabled.',
      { hint: PUSH_HINT },
    )
  }
  if (query.limit !== undefined && readFlag(context.settings, 'ksql.query.pull.limit.clause.enabled') === false) {
    throw new SqlError('invalid-limit', 'LIMIT in a pull query is disabled by ksql.query.pull.limit.clause.enabled.', {
      position: query.position,
    })
  }
}

/** Returns whether a WHERE clause has nothing but one equality or IN list for each key column. */
function isOnlyLookup(where: Expression, source: Source, key: readonly Field[]): boolean {
  const parts = splitConjunction(where)
  return (
    source.window === undefined &&
    parts.length === key.length &&
    parts.every(({ kind }) => kind === 'comparison' || kind === 'in')
  )
}

function withoutWhere(step: Step): Step {
  if (!('input' in step) || step.kind === 'read') return step
  return step.kind === 'filter' && step.input.kind === 'read'
    ? step.input
    : { ...step, input: withoutWhere(step.input) }
}

function checkClauses(query: Query): Extract<Select['from'], { kind: 'source' }> {
  const [{ from, joins, window, partitionBy }, second] = query.selects
  // Before ksqlDB 0.6, every SELECT was a push query.
  const rewrite = (rest: string) => rest.replace(/(\s+LIMIT\s+\d+)?\s*;?$/i, ' EMIT CHANGES$&')
  const reject = (clause: string, position: Expression['position']) =>
    new SqlError('invalid-pull-query', `A pull query cannot have ${clause}.`, { position, hint: PUSH_HINT, rewrite })
  if (query.with.length > 0) throw reject('WITH', query.position)
  if (second !== undefined) throw reject('UNION ALL', second.position)
  if (from.kind === 'subquery') throw reject('a subquery', from.position)
  if (joins.length > 0) throw reject('a JOIN', joins[0]!.position)
  if (window !== undefined) throw reject('a WINDOW', window.position)
  if (partitionBy.length > 0) throw reject('PARTITION BY', partitionBy[0]!.position)
  return from
}

/** A table of Flink's dialect can have many writers, so only its topic has all rows, unless it has asked for a store. */
export function findOwner(
  source: Source,
  { position }: Pick<Select['from'], 'position'>,
  { catalog }: PlanContext,
): PersistentQuery | undefined {
  if (source.type === 'STREAM') return undefined
  const owner = catalog.creatorOf(source.name)
  if (source.view?.key.length === 0)
    requireNoView(source, 'It has no key, so it cannot be looked up. Declare one in its file.')
  if (owner === undefined) requireNoView(source, 'It cannot be looked up until ottla apply has computed it.')
  if (owner !== undefined || (source.declaration !== undefined && source.keyFormat.name !== 'NONE')) return owner
  const name = formatName(source.name)
  throw new SqlError(
    'not-queryable',
    `No running query keeps the rows of the table ${name}, so a pull query cannot read them.`,
    {
      position,
      hint: `Query a copy from CREATE TABLE ... AS SELECT * FROM ${name}, or declare the table with CREATE SOURCE TABLE. ${PUSH_HINT}`,
    },
  )
}

function rejectRecordColumns({ items, orderBy, select }: PlannedSelect): void {
  const nodes = [
    ...[...items, ...orderBy].map(({ expression }) => expression),
    ...select.groupBy,
    select.where,
    select.having,
  ]
  const column = nodes
    .flatMap((node) => (node ? findColumns(node) : []))
    .find(({ name }) => name === 'ROWPARTITION' || name === 'ROWOFFSET')
  if (column === undefined) return
  throw new SqlError(
    'invalid-pull-query',
    `A pull query on a table cannot use ${column.name}, because the table does not keep it.`,
    { position: column.position },
  )
}

export function checkScan(
  source: Source,
  key: readonly Field[],
  where: Expression | undefined,
  { settings }: PlanContext,
): void {
  if (readFlag(settings, 'ksql.query.pull.table.scan.enabled') !== false) return
  // ksqlDB counts one range over the only key column as a range scan, which has a setting of its own.
  const ranges = (where ? splitConjunction(where) : [])
    .flatMap(toComparisons)
    .filter(({ column }) => column === key[0]!.name)
  const isRangeScan =
    key.length === 1 && source.window === undefined && ranges.length === 1 && ranges[0]!.operator !== '='
  if (isRangeScan && readFlag(settings, 'ksql.query.pull.range.scan.enabled') !== false) return
  throw new SqlError(
    'table-scan-disabled',
    `The query must scan ${formatName(source.name)}, but ksql.query.pull.table.scan.enabled is false.`,
    {
      position: where?.position,
      hint: `Compare ${key.map(({ name }) => formatName(name)).join(' and ')} with constants, using = or IN.`,
    },
  )
}
