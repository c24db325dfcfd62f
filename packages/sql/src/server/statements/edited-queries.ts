import { listSteps, type QueryPlan } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import { checkQueryReplacement } from '../../plan/replace.ts'
import { ensureTopic } from '../cluster/kafka-cluster.ts'
import { servicePrefixOf } from '../queries/query-application.ts'
import type { StatementParts } from './statement-runner.ts'

const STATEFUL_STEPS = ['aggregate', 'join', 'rank', 'deduplicate']

/** Reports the queries of a headless server that have changed since its last start, and may not fit their state. */
export async function reportEditedQueries({ context, commands }: StatementParts): Promise<void> {
  const { client, settings, logger } = context
  const queries = [...commands.state.catalog.queries.values()].filter(({ plan }) =>
    listSteps(plan.step).some(({ kind }) => STATEFUL_STEPS.includes(kind)),
  )
  if (queries.length === 0) return
  const topic = `${servicePrefixOf(settings)}_plans`
  await ensureTopic(client, {
    name: topic,
    partitions: 1,
    replicationFactor: -1,
    configs: { 'cleanup.policy': 'compact' },
  })
  const saved = new Map<string, { statement: string; plan: QueryPlan }>()
  for await (const { key, value } of client.read({ topic, partition: 0, from: 'earliest', until: 'end' }))
    if (key !== null && value !== null)
      saved.set(Buffer.from(key).toString(), JSON.parse(Buffer.from(value).toString()))
  for (const { id, statement, plan } of queries) {
    const old = saved.get(id)
    if (old?.statement === statement) continue
    try {
      if (old !== undefined) checkQueryReplacement(old.plan, plan, { line: 1, column: 1 })
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      logger.error(
        { queryId: id, earlierStatement: old?.statement },
        'an edited query continues with the state of its earlier version, so its results can be wrong; to rebuild it, rename its sink and set auto.offset.reset to earliest',
      )
    }
    await client.produce(topic, [{ key: id, partition: 0, value: JSON.stringify({ statement, plan }) }])
  }
}
