import { succeeded } from '@ottla/client'
import type { Catalog } from '../../catalog/catalog.ts'
import type { PersistentQuery } from '../../catalog/command.ts'
import { isTableStep, listSteps } from '../../catalog/query-plan.ts'
import { describeTopic } from '../cluster/kafka-cluster.ts'
import { readTopicIds } from '../cluster/query-origin.ts'
import { inputTopicsOf } from '../queries/query-application.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'
import { listNewWriters, startsAtEnd } from './new-writers.ts'
import { listOffsets } from './staging.ts'

/** Returns why the sources of a query lack records that its result depends on, or undefined if they have them all. */
export async function findLostHistory(
  context: ServiceContext,
  catalog: Catalog,
  query: PersistentQuery,
  oldId: string,
): Promise<string | undefined> {
  const loss = await findLostInput(context, query, oldId)
  if (loss !== undefined) return loss
  // These reasons name nothing, because the caller may not be allowed to see the writers' sources.
  for (const writer of listNewWriters(catalog, query, oldId)) {
    const starts = context.originOf?.(writer.id)?.start?.offsets
    if (startsAtEnd(context, writer) && (starts?.some(({ offset }) => offset > 0) ?? true))
      return 'a new source comes from a query that starts at the end of its input'
    if ((await findLostInput(context, writer, writer.id)) !== undefined)
      return 'a new source comes from a query whose input may have lost records'
  }
  return undefined
}

async function findLostInput(
  { client, originOf }: ServiceContext,
  query: PersistentQuery,
  oldId: string,
): Promise<string | undefined> {
  const steps = listSteps(query.plan.step)
  const origin = originOf?.(oldId)
  const earlierIds = origin?.clusterId === client.metadata.clusterId ? origin?.inputIds : undefined
  // A stream joins the version that a table had at its time.
  const versioned = steps.flatMap((step) => (step.kind === 'join' && !isTableStep(step) ? listSteps(step.right) : []))
  const ids = await readTopicIds(client, inputTopicsOf(query))
  for (const step of steps) {
    if (step.kind !== 'source') continue
    const { topic, type } = step.source
    // An earlier statement of the same script may still have to create the topic.
    if ((await describeTopic(client, topic)) === undefined) continue
    if ((earlierIds?.[topic] ?? ids[topic]) !== ids[topic]) return `the topic ${topic} was deleted and created again`
    const starts = await listOffsets(client, topic, 'earliest')
    const partition = starts.findIndex((offset) => offset > 0)
    if (partition >= 0)
      return `the records before offset ${starts[partition]} of ${topic}-${partition} have been deleted`
    if (type === 'TABLE' && !versioned.includes(step)) continue
    const outcomes = await client.admin.configs.describe([{ type: 'topic', name: topic }], {
      names: ['cleanup.policy'],
    })
    if (outcomes[0]?.error?.errorName === 'TOPIC_AUTHORIZATION_FAILED')
      throw new ServiceError(
        'deniedByKafka',
        `The SQL server's login needs DescribeConfigs on the topic ${topic}, to check that it is not compacted.`,
      )
    const [configs] = succeeded(outcomes)
    if (configs?.settings[0]?.value?.includes('compact'))
      return `compaction may have removed records of ${topic} that the query needs`
  }
  return undefined
}
