import { topicsOf } from '../catalog/catalog.ts'
import { isShadow, type PersistentQuery } from '../catalog/command.ts'
import { REPARTITION_SETTING } from '../catalog/key-placement.ts'
import { SqlError } from '../errors.ts'
import type { Outcome } from '../plan/catalog-changes.ts'
import type { PlanContext } from '../plan/context.ts'
import type { PlannedQuery } from '../plan/persistent-query.ts'
import { checkSourceReplacement, describeSwap, isRebuildable } from '../plan/replace.ts'
import { formatName } from '../syntax/format-expression.ts'
import { parseStatement } from '../syntax/parse-statement.ts'
import type { StatementOf } from '../syntax/statement.ts'

type CreateAs = StatementOf<'createAs'>

/** Plans the query that computes a table again, beside the query that it will replace. */
export async function planRebuild(
  { name, isPartial, definition, definitionOffset, position }: StatementOf<'rebuildTable'>,
  written: string,
  context: PlanContext,
  plan: (statement: CreateAs, text: string, context: PlanContext) => Promise<PlannedQuery>,
): Promise<Outcome> {
  const { catalog, findLostHistory } = context
  const [source, old, running] = [catalog.requireSource(name), catalog.creatorOf(name), catalog.rebuilderOf(name)]
  const reject = (problem: string, hint = `Instead, ${describeSwap(source)}`) =>
    new SqlError('invalid-replace', `${formatName(name)} cannot be rebuilt, because ${problem}.`, { hint })
  if (findLostHistory === undefined) throw reject('that needs a server with a command topic')
  if (old === undefined || source.type !== 'TABLE' || !source.isDerived)
    throw reject('no CREATE TABLE ... AS SELECT computes it')
  const text = definition ? `CREATE ${written.slice(definitionOffset)}` : old.statement
  if (running?.statement === text) return { message: `The query ${running.id} is rebuilding the table already.` }
  if (running !== undefined) throw rejectDuringRebuild(running)
  const other = [...catalog.queries.values()].find(
    (one) => one !== old && one.plan.writesTopic && one.plan.target.topic === source.topic,
  )
  if (other !== undefined) throw reject('another query writes to its topic, whose rows would be deleted')

  const statement =
    definition ?? (parseStatement({ text, position }, { types: (type) => catalog.types.get(type) }) as CreateAs)
  const overrides = { ...old.settings, ...context.overrides }
  const settings = {
    ...context.settings,
    ...overrides,
    'ksql.streams.auto.offset.reset': 'earliest',
    // A sample can miss the keys that added partitions have moved.
    [REPARTITION_SETTING]: context.overrides?.[REPARTITION_SETTING] ?? 'always',
  }
  const { query } = await plan({ ...statement, name, position }, text, { ...context, settings, overrides })
  if (!isRebuildable(query.plan)) throw reject('its final results would be repeated')
  if (definition === undefined && topicsOf(query).join() !== topicsOf(old).join())
    throw reject('a source of its statement has been swapped', 'Add the query: REBUILD TABLE ... AS SELECT ...')
  checkSourceReplacement(source, query.plan.target, context, position)
  const loss = await findLostHistory(query, old.id)
  if (loss !== undefined && !isPartial)
    throw reject(loss, 'REBUILD PARTIAL TABLE computes it from the remaining records, and deletes its other rows.')
  return {
    change: { kind: 'putQuery', query: { ...query, rebuild: { phase: 'building', replacedId: old.id } } },
    message: `Created query with ID ${query.id}, which replaces ${old.id} when it has caught up${loss ? `. Warning: ${loss}` : ''}`,
  }
}

export function rejectDuringRebuild(query: PersistentQuery): SqlError {
  return new SqlError('in-use', `The query ${query.id} is rebuilding ${formatName(query.sink)}.`, {
    hint: `Wait until it has finished${isShadow(query) ? `, or cancel it: TERMINATE ${query.id};` : '.'}`,
  })
}
