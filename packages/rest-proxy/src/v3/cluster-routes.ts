import type { DescribedBroker } from '@ottla/client'
import { z } from 'zod'
import type { Call } from '../routing/route.ts'
import { found } from '../topics.ts'
import { CLUSTER, clusterRoute, link, listRoute, ResourceLocation, resourceShape } from './resources.ts'

const clusterShape = resourceShape('KafkaCluster', {
  controller: link.optional(),
  acls: link,
  brokers: link,
  broker_configs: link,
  consumer_groups: link,
  topics: link,
  partition_reassignments: link,
})

const brokerShape = resourceShape('KafkaBroker', {
  broker_id: z.int(),
  host: z.string(),
  port: z.int(),
  rack: z.string().optional(),
  configs: link,
  partition_replicas: link,
})

export const clusterRoutes = [
  listRoute({
    path: '/v3/clusters',
    summary: 'List clusters',
    item: clusterShape,
    list: async (call) => [await clusterOf(call)],
  }),
  clusterRoute({ method: 'GET', path: CLUSTER, summary: 'Get a cluster', result: clusterShape, handle: clusterOf }),
  listRoute({
    path: `${CLUSTER}/brokers`,
    summary: 'List brokers',
    item: brokerShape,
    list: async (call) => (await brokersOf(call)).map((broker) => brokerOf(call, broker)),
  }),
  clusterRoute({
    method: 'GET',
    path: `${CLUSTER}/brokers/{broker_id}`,
    summary: 'Get a broker',
    result: brokerShape,
    handle: async (call) => brokerOf(call, await namedBroker(call)),
  }),
]

export async function brokersOf({ client }: Call): Promise<DescribedBroker[]> {
  return (await client.admin.cluster.describe()).brokers.toSorted((a, b) => a.id - b.id)
}

export async function namedBroker(call: Call): Promise<DescribedBroker> {
  const { broker_id: wanted } = call.params
  const broker = (await brokersOf(call)).find(({ id }) => String(id) === wanted)
  return found(broker, `broker ${wanted}`)
}

async function clusterOf(call: Call): Promise<z.output<typeof clusterShape>> {
  const { controllerId } = await call.client.admin.cluster.describe()
  const cluster = ResourceLocation.ofCluster(call)
  return {
    ...cluster.head('KafkaCluster'),
    controller: controllerId < 0 ? undefined : cluster.child('brokers', controllerId).link(),
    acls: cluster.link('/acls'),
    brokers: cluster.link('/brokers'),
    broker_configs: cluster.link('/broker-configs'),
    consumer_groups: cluster.link('/consumer-groups'),
    topics: cluster.link('/topics'),
    partition_reassignments: cluster.link('/topics/-/partitions/-/reassignment'),
  }
}

function brokerOf(call: Call, { id, host, port, rack }: DescribedBroker): z.output<typeof brokerShape> {
  const place = ResourceLocation.ofCluster(call).child('brokers', id)
  return {
    ...place.head('KafkaBroker'),
    broker_id: id,
    host,
    port,
    rack: rack ?? undefined,
    configs: place.link('/configs'),
    partition_replicas: place.link('/partition-replicas'),
  }
}
