import { type PartitionDescription, succeeded } from '@ottla/client'
import { z } from 'zod'
import { type Call, route } from '../routing/route.ts'
import { existingTopic, partitionIn } from '../topics.ts'

const partitionShape = z.object({
  partition: z.int(),
  leader: z.int(),
  replicas: z.array(z.object({ broker: z.int(), leader: z.boolean(), in_sync: z.boolean() })),
})

export const topicRoutes = [
  route({
    method: 'GET',
    path: '/',
    summary: 'Check that the proxy is running',
    result: z.object({}),
    handle: async () => ({}),
  }),
  route({
    method: 'GET',
    path: '/brokers',
    summary: 'List brokers',
    result: z.object({ brokers: z.array(z.int()) }),
    handle: async ({ client }) => ({ brokers: (await client.admin.cluster.describe()).brokers.map(({ id }) => id) }),
  }),
  route({
    method: 'GET',
    path: '/topics',
    summary: 'List topics',
    result: z.array(z.string()),
    handle: async ({ client }) => (await client.admin.topics.list()).flatMap((one) => (one.isInternal ? [] : one.name)),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic_name}',
    summary: 'Get a topic',
    result: z.object({
      name: z.string(),
      configs: z.record(z.string(), z.string().nullable()),
      partitions: z.array(partitionShape),
    }),
    async handle({ client, params }) {
      const name = params.topic_name!
      const { partitions } = await existingTopic(client, name)
      const { settings } = succeeded(await client.admin.configs.describe([{ type: 'topic', name }]))[0]!
      const configs = Object.fromEntries(settings.map((one) => [one.name, one.value]))
      return { name, configs, partitions: partitions.map(partitionOf) }
    },
  }),
  route({
    method: 'GET',
    path: '/topics/{topic_name}/partitions',
    summary: 'List partitions',
    result: z.array(partitionShape),
    handle: async ({ client, params }) => (await existingTopic(client, params.topic_name!)).partitions.map(partitionOf),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic_name}/partitions/{partition_id}',
    summary: 'Get a partition',
    result: partitionShape,
    handle: async (call) => partitionOf(await namedPartition(call)),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic_name}/partitions/{partition_id}/offsets',
    summary: 'Get the offsets of a partition',
    result: z.object({ beginning_offset: z.int(), end_offset: z.int() }),
    async handle(call) {
      const wanted = [{ topic: call.params.topic_name!, partition: (await namedPartition(call)).partition }]
      const [beginning] = await call.client.admin.partitions.offsetsAt(wanted, 'earliest')
      const [end] = await call.client.admin.partitions.offsetsAt(wanted, 'latest')
      return { beginning_offset: beginning!, end_offset: end! }
    },
  }),
]

async function namedPartition({ client, params }: Call): Promise<PartitionDescription> {
  return partitionIn(await existingTopic(client, params.topic_name!), params.topic_name!, params.partition_id!)
}

function partitionOf({ partition, leader, replicas, isr }: PartitionDescription): z.output<typeof partitionShape> {
  return {
    partition,
    leader,
    replicas: replicas.map((broker) => ({ broker, leader: broker === leader, in_sync: isr.includes(broker) })),
  }
}
