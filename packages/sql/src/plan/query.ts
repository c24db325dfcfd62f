import { ONLY_LOOKUPS, requireNoView } from '../catalog/live-view.ts'
import type { Step } from '../catalog/query-plan.ts'
import { formatColumns } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { Query, Select } from '../syntax/query.ts'
import { type Field, isSameType } from '../types/sql-type.ts'
import { planJoin } from './clauses/joins.ts'
import {
  aliasOf,
  type ColumnUse,
  findColumnUse,
  type Input,
  markCopy,
  planStart,
  readInput,
  topicInput,
} from './inputs.ts'
import type { Planning } from './planning.ts'
import type { Relation } from './relation.ts'
import { projectForClient, projectForRecords, type Result } from './result.ts'
import { planSelect } from './select.ts'

/** The destination of a query's rows. */
export type Destination =
  | { readonly kind: 'client' | 'subquery' }
  | { readonly kind: 'topic'; readonly targetColumns?: readonly Field[] | undefined }

/** The subqueries that WITH has named. Each can use only those that were named before it. */
type NamedQueries = ReadonlyMap<string, { readonly query: Query; readonly visible: NamedQueries }>

/** Plans a persistent query, a push query, or a subquery of either. */
export function planQuery(
  query: Query,
  destination: Destination,
  planning: Planning,
  outer: NamedQueries = new Map(),
): Result {
  const { position } = query
  if (query.orderBy.length > 0) {
    throw new SqlError('unsupported', 'ORDER BY needs a finite result, so it is allowed only in a pull query.', {
      position: query.orderBy[0]!.expression.position,
      hint: 'To keep the top rows of a running query, use QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= n.',
    })
  }
  if (query.limit !== undefined && destination.kind !== 'client') {
    throw new SqlError(
      'invalid-limit',
      `LIMIT is not allowed in a ${destination.kind === 'topic' ? 'persistent query' : 'subquery'}.`,
      { position },
    )
  }
  const named = addNamedQueries(query, outer)
  const results = query.selects.map((select) => {
    const options = { isFinal: query.emit === 'FINAL', isForClient: destination.kind === 'client', orderBy: [] }
    const planned = planSelect(select, planFrom(select, named, planning), options, planning)
    if (destination.kind === 'client') return projectForClient(planned, planning)
    const targetColumns = destination.kind === 'topic' ? destination.targetColumns : undefined
    return projectForRecords(planned, { isSubquery: destination.kind === 'subquery', targetColumns }, planning)
  })
  planning.checkTopics()
  return results.length === 1 ? results[0]! : unite(results, query)
}

function addNamedQueries({ with: definitions }: Query, outer: NamedQueries): NamedQueries {
  if (definitions.length > 100)
    throw new SqlError('limit-exceeded', 'WITH may name at most 100 subqueries.', {
      position: definitions[0]!.position,
    })
  let visible = outer
  for (const [index, { name, query, position }] of definitions.entries()) {
    if (definitions.findIndex((other) => other.name === name) < index)
      throw new SqlError('duplicate-name', `WITH names two subqueries ${formatName(name)}.`, { position })
    visible = new Map(visible).set(name, { query, visible })
  }
  return visible
}

function planFrom(select: Select, named: NamedQueries, planning: Planning): Relation {
  const written = [select.from, ...select.joins.map(({ relation }) => relation)]
  const usedColumns = findColumnUse(select)
  const [first, ...others] = written.map((relation, index) => {
    planning.countInput()
    checkRepeated(relation, index, written, named)
    const input = markCopy(planInput(relation, named, planning), aliasOf(relation, index), select)
    // CREATE OR REPLACE may change which columns a query uses, so a stored table keeps all of them. A join keeps only the used ones.
    const isUsed: ColumnUse = input.type === 'TABLE' && written.length === 1 ? () => true : usedColumns
    return readInput(input, aliasOf(relation, index), isUsed, planning)
  })
  return others.reduce((left, right, index) => {
    const laterColumns = others.slice(index + 1).flatMap(({ columns }) => columns)
    return planJoin(select.joins[index]!, left, right, laterColumns, planning)
  }, first!)
}

function checkRepeated(
  relation: Select['from'],
  index: number,
  all: readonly Select['from'][],
  named: NamedQueries,
): void {
  const { position } = relation
  const earlier = all.slice(0, index)
  if (
    relation.kind === 'source' &&
    !named.has(relation.name) &&
    earlier.some((other) => other.kind === 'source' && other.name === relation.name)
  ) {
    const name = formatName(relation.name)
    throw new SqlError('invalid-join', `The query joins ${name} twice.`, {
      position,
      hint: `Write one side as a subquery: (SELECT * FROM ${name}) alias.`,
    })
  }
  const alias = aliasOf(relation, index)
  if (earlier.some((other, otherIndex) => aliasOf(other, otherIndex) === alias)) {
    throw new SqlError('duplicate-name', `Two sources of the query are named ${formatName(alias)}.`, {
      position,
      hint: 'Give one another alias.',
    })
  }
}

function planInput(relation: Select['from'], named: NamedQueries, planning: Planning): Input {
  const { position } = relation
  if (relation.kind === 'subquery') return planSubquery(relation.query, named, planning)
  const definition = named.get(relation.name)
  if (definition !== undefined) {
    if (relation.start === undefined) return planSubquery(definition.query, definition.visible, planning)
    throw new SqlError('unsupported', 'STARTING AT applies only to a stream, not to a subquery.', {
      position,
      hint: 'Move it into the subquery.',
    })
  }
  const source = planning.context.catalog.requireSource(relation.name, position)
  if (source.type === 'TABLE' && source.window !== undefined && planning.mode === 'persistent') {
    throw new SqlError(
      'wrong-source-type',
      `A persistent query cannot read the windowed table ${formatName(source.name)}.`,
      {
        position,
        hint: 'Declare its topic as a stream with WINDOW_TYPE, and read that.',
      },
    )
  }
  requireNoView(source, ONLY_LOOKUPS)
  planning.sources.set(source.name, source)
  return topicInput(
    source,
    relation.start && planStart(relation.start, source, planning),
    planning.context.scatteredTopics,
  )
}

function planSubquery(query: Query, named: NamedQueries, planning: Planning): Input {
  const result = planQuery(query, { kind: 'subquery' }, planning, named)
  const { window } = result.keyEncoding
  const step: Step = result.type === 'TABLE' ? { kind: 'toStream', input: result.step } : result.step
  // The final results of windows never change, so they form a stream.
  const type = window !== undefined && query.emit === 'FINAL' ? 'STREAM' : result.type
  if (type === 'TABLE' && window !== undefined && planning.mode === 'persistent') {
    throw new SqlError('wrong-source-type', 'A windowed subquery of a persistent query must end with EMIT FINAL.', {
      position: query.position,
    })
  }
  return { ...result, step, type, source: { columns: result.columns, window } }
}

/** Merges the branches of UNION ALL. The first branch names the columns. */
function unite(results: readonly Result[], { selects }: Query): Result {
  const first = results[0]!
  for (const [index, { type, columns, keyEncoding }] of results.entries()) {
    const { position } = selects[index]!
    if (type === 'TABLE')
      throw new SqlError('wrong-source-type', 'UNION ALL merges streams, but this SELECT produces a table.', {
        position,
      })
    const isAlike =
      columns.length === first.columns.length &&
      columns.every(
        (column, at) => column.role === first.columns[at]!.role && isSameType(column.type, first.columns[at]!.type),
      ) &&
      JSON.stringify(keyEncoding.window) === JSON.stringify(first.keyEncoding.window)
    if (isAlike) continue
    throw new SqlError(
      'schema-mismatch',
      `The branches of UNION ALL differ. The first has ${formatColumns(first.columns)}, and this one has ${formatColumns(columns)}.`,
      {
        position,
        hint: 'All branches need the same types, key columns and windows.',
      },
    )
  }
  const step: Step = { kind: 'union', inputs: results.map((result) => result.step) }
  return { ...first, step, keyEncoding: { window: first.keyEncoding.window }, isPartitioned: false }
}
