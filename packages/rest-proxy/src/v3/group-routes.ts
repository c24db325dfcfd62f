import { type GroupDescription, type GroupMember, succeeded, type TopicPartition } from '@ottla/client'
import { z } from 'zod'
import type { Call } from '../routing/route.ts'
import { found } from '../topics.ts'
import { CLUSTER, clusterRoute, constantOf, link, listRoute, ResourceLocation, resourceShape } from './resources.ts'

export const GROUP = `${CLUSTER}/consumer-groups/{consumer_group_id}`
const CONSUMER = `${GROUP}/consumers/{consumer_id}`

const groupShape = resourceShape('KafkaConsumerGroup', {
  consumer_group_id: z.string(),
  is_simple: z.boolean(),
  partition_assignor: z.string(),
  state: z.string(),
  type: z.string(),
  is_mixed_consumer_group: z.boolean(),
  coordinator: link,
  consumers: link,
  lag_summary: link,
})

const consumerShape = resourceShape('KafkaConsumer', {
  consumer_group_id: z.string(),
  consumer_id: z.string(),
  instance_id: z.string().nullable(),
  client_id: z.string(),
  assignments: link,
})

const assignmentShape = resourceShape('KafkaConsumerAssignment', {
  consumer_group_id: z.string(),
  consumer_id: z.string(),
  topic_name: z.string(),
  partition_id: z.int(),
  partition: link,
  lag: link,
})

export const groupRoutes = [
  listRoute({
    path: `${CLUSTER}/consumer-groups`,
    summary: 'List consumer groups',
    item: groupShape,
    async list(call) {
      const { groups } = call.client.admin
      const listed = (await groups.list()).filter(({ protocolType }) => ['consumer', ''].includes(protocolType))
      const described = await groups.describeAll(listed.map(({ groupId }) => groupId).sort())
      // A caller that may describe the cluster also sees the names of groups that it may not describe.
      const skipped = ['GROUP_ID_NOT_FOUND', 'GROUP_AUTHORIZATION_FAILED']
      const visible = succeeded(described.filter(({ error }) => !skipped.includes(error?.errorName ?? '')))
      return visible.map((group) => groupOf(call, group))
    },
  }),
  clusterRoute({
    method: 'GET',
    path: GROUP,
    summary: 'Get a consumer group',
    result: groupShape,
    handle: async (call) => groupOf(call, await namedGroup(call)),
  }),
  listRoute({
    path: `${GROUP}/consumers`,
    summary: 'List consumers',
    item: consumerShape,
    list: async (call) => (await namedGroup(call)).members.map((member) => consumerOf(call, member)),
  }),
  clusterRoute({
    method: 'GET',
    path: CONSUMER,
    summary: 'Get a consumer',
    result: consumerShape,
    handle: async (call) => consumerOf(call, await namedMember(call)),
  }),
  listRoute({
    path: `${CONSUMER}/assignments`,
    summary: 'List the assignments of a consumer',
    item: assignmentShape,
    list: async (call) => (await namedMember(call)).assignment.map((one) => assignmentOf(call, one)),
  }),
  clusterRoute({
    method: 'GET',
    path: `${CONSUMER}/assignments/{topic_name}/partitions/{partition_id}`,
    summary: 'Get an assignment',
    result: assignmentShape,
    async handle(call) {
      const assigned = (await namedMember(call)).assignment.find((one) => isNamedBy(call, one))
      return assignmentOf(call, found(assigned, 'such assignment of this consumer'))
    },
  }),
]

export async function namedGroup({ client, params }: Call): Promise<GroupDescription> {
  const group = await client.admin.groups.describe(params.consumer_group_id!)
  // Brokers before Kafka 4 describe a missing group as dead.
  return found(group.state === 'Dead' ? undefined : group, `consumer group ${params.consumer_group_id}`)
}

export function isNamedBy({ params }: Call, { topic, partition }: TopicPartition): boolean {
  return topic === params.topic_name && String(partition) === params.partition_id
}

export function groupPlace(call: Call, groupId = call.params.consumer_group_id!): ResourceLocation {
  return ResourceLocation.ofCluster(call).child('consumer-groups', groupId)
}

async function namedMember(call: Call): Promise<GroupMember> {
  const { consumer_id: wanted } = call.params
  const member = (await namedGroup(call)).members.find(({ memberId }) => memberId === wanted)
  return found(member, `consumer ${wanted} in this group`)
}

function groupOf(call: Call, group: GroupDescription): z.output<typeof groupShape> {
  const place = groupPlace(call, group.groupId)
  return {
    ...place.head('KafkaConsumerGroup'),
    consumer_group_id: group.groupId,
    is_simple: group.protocolType === '',
    partition_assignor: group.assignor,
    state: constantOf(group.state),
    type: constantOf(group.type),
    is_mixed_consumer_group: group.type === 'Consumer' && group.members.some(({ isClassic }) => isClassic === true),
    coordinator: ResourceLocation.ofCluster(call).child('brokers', group.coordinatorId).link(),
    consumers: place.link('/consumers'),
    lag_summary: place.link('/lag-summary'),
  }
}

function consumerOf(call: Call, { memberId, instanceId, clientId }: GroupMember): z.output<typeof consumerShape> {
  const place = groupPlace(call).child('consumers', memberId)
  return {
    ...place.head('KafkaConsumer'),
    consumer_group_id: call.params.consumer_group_id!,
    consumer_id: memberId,
    instance_id: instanceId,
    client_id: clientId,
    assignments: place.link('/assignments'),
  }
}

function assignmentOf(call: Call, { topic, partition }: TopicPartition): z.output<typeof assignmentShape> {
  const { consumer_group_id = '', consumer_id = '' } = call.params
  const group = groupPlace(call)
  const place = group.child('consumers', consumer_id).child('assignments', topic).child('partitions', partition)
  return {
    ...place.head('KafkaConsumerAssignment'),
    consumer_group_id,
    consumer_id,
    topic_name: topic,
    partition_id: partition,
    partition: ResourceLocation.ofCluster(call).partition(topic, partition).link(),
    lag: group.child('lags', topic).child('partitions', partition).link(),
  }
}
