import type { OngoingMove, PartitionMetadata } from '@ottla/client'
import { z } from 'zod'
import type { Call } from '../routing/route.ts'
import { describeTopic, found, partitionIn } from '../topics.ts'
import { namedBroker } from './cluster-routes.ts'
import { CLUSTER, clusterRoute, link, listRoute, ResourceLocation, resourceShape, TOPIC } from './resources.ts'

const PARTITION = `${TOPIC}/partitions/{partition_id}`

const ofPartition = { topic_name: z.string(), partition_id: z.int() }

const partitionShape = resourceShape('KafkaPartition', {
  ...ofPartition,
  leader: link.optional(),
  replicas: link,
  reassignment: link,
})

const offsetsShape = resourceShape('KafkaPartitionWithOffsets', {
  ...ofPartition,
  earliest_offset: z.int(),
  latest_offset: z.int(),
})

const replicaShape = resourceShape('KafkaReplica', {
  ...ofPartition,
  broker_id: z.int(),
  is_leader: z.boolean(),
  is_in_sync: z.boolean(),
  broker: link,
})

const reassignmentShape = resourceShape('KafkaReassignment', {
  ...ofPartition,
  adding_replicas: z.array(z.int()),
  removing_replicas: z.array(z.int()),
  replicas: link,
})

type Partition = PartitionMetadata & { readonly topic: string }

export const partitionRoutes = [
  listRoute({
    path: `${TOPIC}/partitions`,
    summary: 'List partitions',
    item: partitionShape,
    list: async (call) => (await partitionsOf(call)).map((one) => partitionOf(call, one)),
  }),
  clusterRoute({
    method: 'GET',
    path: PARTITION,
    summary: 'Get a partition',
    result: partitionShape,
    handle: async (call) => partitionOf(call, await namedPartition(call)),
  }),
  clusterRoute({
    method: 'GET',
    path: `${PARTITION}/offset`,
    summary: 'Get the earliest and the latest offset of a partition',
    result: offsetsShape,
    async handle(call) {
      const { topic, partition } = await namedPartition(call)
      const { earliest, latest } = await call.client.admin.partitions.bounds({ topic, partition })
      return {
        ...ResourceLocation.ofCluster(call)
          .partition(topic, partition)
          .part('offset')
          .head('KafkaPartitionWithOffsets'),
        topic_name: topic,
        partition_id: partition,
        earliest_offset: earliest,
        latest_offset: latest,
      }
    },
  }),
  listRoute({
    path: `${PARTITION}/replicas`,
    summary: 'List replicas',
    item: replicaShape,
    list: async (call) => replicasOf(call, await namedPartition(call)),
  }),
  clusterRoute({
    method: 'GET',
    path: `${PARTITION}/replicas/{broker_id}`,
    summary: 'Get a replica',
    result: replicaShape,
    async handle(call) {
      const { broker_id: wanted } = call.params
      const replica = replicasOf(call, await namedPartition(call)).find((one) => String(one.broker_id) === wanted)
      return found(replica, `replica on broker ${wanted}`)
    },
  }),
  listRoute({
    path: `${CLUSTER}/brokers/{broker_id}/partition-replicas`,
    summary: 'List the replicas of a broker',
    item: replicaShape,
    async list(call) {
      const { id } = await namedBroker(call)
      return (await call.client.admin.topics.list())
        .flatMap(({ name, partitions }) => partitions.map((one) => ({ ...one, topic: name })))
        .filter(({ replicas }) => replicas.includes(id))
        .flatMap((one) => replicasOf(call, { ...one, replicas: [id] }))
    },
  }),
  listRoute({
    path: `${CLUSTER}/topics/-/partitions/-/reassignment`,
    summary: 'List all reassignments',
    item: reassignmentShape,
    list: async (call) => (await call.client.admin.partitions.moves()).map((move) => reassignmentOf(call, move)),
  }),
  listRoute({
    path: `${TOPIC}/partitions/-/reassignment`,
    summary: 'List the reassignments of a topic',
    item: reassignmentShape,
    async list(call) {
      const moves = await call.client.admin.partitions.moves(await partitionsOf(call))
      return moves.map((move) => reassignmentOf(call, move))
    },
  }),
  clusterRoute({
    method: 'GET',
    path: `${PARTITION}/reassignment`,
    summary: 'Get the reassignment of a partition',
    result: reassignmentShape,
    async handle(call) {
      const [move] = await call.client.admin.partitions.moves([await namedPartition(call)])
      return reassignmentOf(call, found(move, 'reassignment of this partition'))
    },
  }),
]

async function partitionsOf({ client, params }: Call): Promise<Partition[]> {
  const topic = params.topic_name!
  return (await describeTopic(client, topic)).partitions.map((one) => ({ ...one, topic }))
}

async function namedPartition(call: Call): Promise<Partition> {
  return partitionIn({ partitions: await partitionsOf(call) }, call.params.topic_name!, call.params.partition_id!)
}

function partitionOf(call: Call, { topic, partition, leader }: Partition): z.output<typeof partitionShape> {
  const place = ResourceLocation.ofCluster(call).partition(topic, partition)
  return {
    ...place.head('KafkaPartition'),
    topic_name: topic,
    partition_id: partition,
    leader: leader < 0 ? undefined : place.child('replicas', leader).link(),
    replicas: place.link('/replicas'),
    reassignment: place.link('/reassignment'),
  }
}

function replicasOf(
  call: Call,
  { topic, partition, leader, replicas, isr }: Partition,
): z.output<typeof replicaShape>[] {
  const cluster = ResourceLocation.ofCluster(call)
  return replicas.map((broker) => ({
    ...cluster.partition(topic, partition).child('replicas', broker).head('KafkaReplica'),
    topic_name: topic,
    partition_id: partition,
    broker_id: broker,
    is_leader: broker === leader,
    is_in_sync: isr.includes(broker),
    broker: cluster.child('brokers', broker).link(),
  }))
}

function reassignmentOf(
  call: Call,
  { topic, partition, adding, removing }: OngoingMove,
): z.output<typeof reassignmentShape> {
  const place = ResourceLocation.ofCluster(call).partition(topic, partition)
  return {
    ...place.part('reassignment').head('KafkaReassignment'),
    topic_name: topic,
    partition_id: partition,
    adding_replicas: [...adding],
    removing_replicas: [...removing],
    replicas: place.link('/replicas'),
  }
}
