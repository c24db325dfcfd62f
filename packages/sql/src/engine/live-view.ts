/** APPLY VIEW starts the query of a new or edited live view. Like a rebuild, it serves only when it has caught up. */

import { messageOf } from '@ottla/platform'
import { requireNoView, type ViewRequest } from '../catalog/live-view.ts'
import { SqlError } from '../errors.ts'
import type { Outcome } from '../plan/catalog-changes.ts'
import type { PlanContext } from '../plan/context.ts'
import { type PlannedView, planLiveView, toSqlName } from '../plan/postgres/live-view.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { Statement, StatementOf } from '../syntax/statement.ts'
import type { Cluster } from './cluster.ts'
import type { Effect } from './effects.ts'
import { rejectDuringRebuild } from './rebuild.ts'

type ViewStatement = StatementOf<'applyView' | 'previewView'>

/** A read of the view has all of its rows in one order, and must not be compacted. */
const TOPIC_SETTINGS = { 'cleanup.policy': 'delete' }

/** Parses the statement's argument, and checks the parts whose types the planner relies on. */
function parseViewRequest({ name: sqlName, request: json }: ViewStatement): ViewRequest {
  try {
    const request = JSON.parse(json) as ViewRequest
    const { name, sync, query, placeholder, key = [], database, tables, views = [] } = request
    const texts = [
      ...[name, sync, query, placeholder, database.timeZone, ...key, ...database.searchPath, ...database.enums],
      ...tables.flatMap((table) => [table.schema, table.name, table.topic, ...table.key]),
      ...views.flatMap((view) => [view.schema, view.name, view.definition]),
      ...tables.flatMap(({ columns }) =>
        columns.flatMap((column) => [column.name, column.type, column.labels ?? []].flat()),
      ),
    ]
    if (texts.some((text) => typeof text !== 'string')) throw new TypeError('a name or a text is not a string')
    if (!/^[a-z_][a-z\d_]{0,49}$/.test(name) || toSqlName(name) !== sqlName)
      throw new TypeError('the name is not valid')
    if (!/^[a-z][a-z\d_-]{0,39}$/.test(sync)) throw new TypeError('the name of the sync is not valid')
    if (tables.some(({ start = 0 }) => !Number.isSafeInteger(start) || start < 0))
      throw new TypeError('a start is not an offset')
    return request
  } catch (cause) {
    throw new SqlError('invalid-literal', `APPLY VIEW needs a view with the tables of its sync: ${messageOf(cause)}.`)
  }
}

/** Plans a view, and checks that its name is free or that of a live view. */
export function planNamedView(statement: ViewStatement, context: PlanContext): PlannedView {
  const { name } = statement
  const { sources, views } = context.catalog
  const old = sources.get(name)
  if (views.has(name) || (old !== undefined && old.view === undefined))
    throw new SqlError('already-exists', `A stream, table or view named ${formatName(name)} exists already.`, {
      hint: 'Drop it first, or choose another name.',
    })
  const request = parseViewRequest(statement)
  // Its topic has the name of the sync.
  if (old !== undefined && old.view!.sync !== request.sync)
    throw new SqlError('unsupported', `The view ${request.name} exists for another sync, and cannot move.`, {
      hint: 'Remove it first, or choose another name.',
    })
  return planLiveView(request, context)
}

export async function prepareLiveView(
  statement: ViewStatement,
  context: PlanContext,
  cluster: Cluster,
): Promise<Outcome & { effects: Effect[] }> {
  if (context.findLostHistory === undefined)
    throw new SqlError('unsupported', 'A live view needs a server with a command topic.')
  const planned = planNamedView(statement, context).query
  const { target: source } = planned.plan
  const [old, running] = [context.catalog.creatorOf(source.name), context.catalog.rebuilderOf(source.name)]
  if (running !== undefined) throw rejectDuringRebuild(running)
  const topic = await cluster.describeTopic(source.topic)
  if (topic !== undefined && topic.partitions !== 1)
    throw new SqlError(
      'invalid-topic',
      `The topic ${source.topic} has ${topic.partitions} partitions, but that of a view needs one.`,
      {
        hint: 'Delete it, or give the view another name.',
      },
    )
  const query = { ...planned, rebuild: { phase: 'building', replacedId: old?.id ?? '' } } as const
  const created = { name: source.topic, partitions: 1, replicas: undefined, configs: TOPIC_SETTINGS }
  return {
    change: old === undefined ? { kind: 'putSource', source, query } : { kind: 'putQuery', query },
    message: `Created query with ID ${query.id}, which serves the view when it has caught up`,
    effects: topic === undefined ? [{ kind: 'createTopic', topic: created }] : [],
  }
}

/** Only APPLY VIEW and DROP TABLE apply to a live view, because its columns and rows come from its query alone. */
export function rejectChangeOfView(statement: Statement, { catalog }: PlanContext): void {
  const { kind } = statement
  const isChange =
    kind === 'rebuildTable' || kind === 'alterSource' || ('orReplace' in statement && statement.orReplace)
  const names = kind === 'swapSources' ? [statement.name, statement.otherName] : isChange ? [statement.name] : []
  for (const source of names.flatMap((name) => catalog.sources.get(name) ?? []))
    requireNoView(source, 'Edit its file, and run ottla apply.')
}
