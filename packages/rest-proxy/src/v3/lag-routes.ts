import { z } from 'zod'
import type { Call } from '../routing/route.ts'
import { found } from '../topics.ts'
import { GROUP, groupPlace, isNamedBy, namedGroup } from './group-routes.ts'
import { clusterRoute, link, listRoute, ResourceLocation, resourceShape } from './resources.ts'

const lagShape = resourceShape('KafkaConsumerLag', {
  consumer_group_id: z.string(),
  topic_name: z.string(),
  partition_id: z.int(),
  consumer_id: z.string().describe('Empty if no member has the partition'),
  instance_id: z.string().nullable(),
  client_id: z.string(),
  current_offset: z.int(),
  log_end_offset: z.int(),
  lag: z.int(),
})

const summaryShape = resourceShape('KafkaConsumerGroupLagSummary', {
  consumer_group_id: z.string(),
  max_lag_consumer_id: z.string(),
  max_lag_instance_id: z.string().nullable(),
  max_lag_client_id: z.string(),
  max_lag_topic_name: z.string(),
  max_lag_partition_id: z.int(),
  max_lag: z.int(),
  total_lag: z.int(),
  max_lag_consumer: link,
  max_lag_partition: link,
})

export const lagRoutes = [
  listRoute({ path: `${GROUP}/lags`, summary: 'List consumer lags', item: lagShape, list: lagsOf }),
  clusterRoute({
    method: 'GET',
    path: `${GROUP}/lags/{topic_name}/partitions/{partition_id}`,
    summary: 'Get a consumer lag',
    result: lagShape,
    async handle(call) {
      const lag = (await lagsOf(call)).find((one) =>
        isNamedBy(call, { topic: one.topic_name, partition: one.partition_id }),
      )
      return found(lag, 'committed offset of this group for this partition')
    },
  }),
  clusterRoute({
    method: 'GET',
    path: `${GROUP}/lag-summary`,
    summary: 'Get the lag summary of a group',
    result: summaryShape,
    async handle(call) {
      const lags = await lagsOf(call)
      const worst = found(lags[0], 'committed offset of this group')
      const group = groupPlace(call)
      return {
        ...group.part('lag-summary').head('KafkaConsumerGroupLagSummary'),
        consumer_group_id: worst.consumer_group_id,
        max_lag_consumer_id: worst.consumer_id,
        max_lag_instance_id: worst.instance_id,
        max_lag_client_id: worst.client_id,
        max_lag_topic_name: worst.topic_name,
        max_lag_partition_id: worst.partition_id,
        max_lag: worst.lag,
        total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
        max_lag_consumer: group.child('consumers', worst.consumer_id).link(),
        max_lag_partition: ResourceLocation.ofCluster(call).partition(worst.topic_name, worst.partition_id).link(),
      }
    },
  }),
]

/** Returns the lag of each partition with a committed offset, largest first, even if the group has no members. */
async function lagsOf(call: Call): Promise<z.output<typeof lagShape>[]> {
  const { admin } = call.client
  const { groupId, members } = await namedGroup(call)
  const owners = new Map(
    members.flatMap((member) => member.assignment.map(({ topic, partition }) => [`${topic}-${partition}`, member])),
  )
  const lags = (await admin.groups.lag(groupId)).flatMap(({ topic, partition, committed, endOffset, lag }) => {
    if (committed === undefined || endOffset === undefined || lag === undefined) return []
    const member = owners.get(`${topic}-${partition}`)
    return {
      ...groupPlace(call).child('lags', topic).child('partitions', partition).head('KafkaConsumerLag'),
      consumer_group_id: groupId,
      topic_name: topic,
      partition_id: partition,
      consumer_id: member?.memberId ?? '',
      instance_id: member?.instanceId ?? null,
      client_id: member?.clientId ?? '',
      current_offset: committed.offset,
      log_end_offset: endOffset,
      lag,
    }
  })
  return lags.sort((a, b) => b.lag - a.lag)
}
