import { type Operation, succeeded, type TopicToCreate } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { HttpResponse } from '@ottla/http-server/api'
import { z } from 'zod'
import { count, flag, name } from '../routing/input.ts'
import type { Call } from '../routing/route.ts'
import { describeTopic } from '../topics.ts'
import { settingValue } from './config-routes.ts'
import {
  CLUSTER,
  clusterRoute,
  constantOf,
  link,
  listRoute,
  ResourceLocation,
  resourceShape,
  TOPIC,
} from './resources.ts'

const topicShape = resourceShape('KafkaTopic', {
  topic_name: z.string(),
  is_internal: z.boolean(),
  replication_factor: z.int(),
  partitions_count: z.int(),
  partitions: link,
  configs: link,
  partition_reassignments: link,
  authorized_operations: z.array(z.string()),
})

/** A count, or -1 for the broker's default. */
const countOrDefault = z.union([count, z.literal(-1)]).nullish()

/** Replica assignments: an object from partition to brokers, as in Confluent's API, or a list. */
const assignments = z.union(
  [
    z
      .record(z.string().regex(/^\d{1,9}$/), z.array(count))
      .transform((byId) => Object.entries(byId).map(([id, broker_ids]) => ({ partition_id: Number(id), broker_ids }))),
    z.array(z.object({ partition_id: count, broker_ids: z.array(count) })),
  ],
  'expected an object from partition numbers to lists of broker ids',
)

const newTopic = z.strictObject({
  topic_name: name,
  partitions_count: countOrDefault,
  replication_factor: countOrDefault.refine((factor) => (factor ?? 0) < 2 ** 15, 'expected at most 32767'),
  replicas_assignments: assignments.nullish(),
  configs: z.array(z.object({ name, value: settingValue })).nullish(),
  validate_only: flag.nullish(),
})

const query = z.object({ include_authorized_operations: flag.optional() })

interface TopicFacts {
  readonly name: string
  readonly isInternal: boolean
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly operations?: readonly Operation[] | undefined
}

export const topicRoutes = [
  listRoute({
    path: `${CLUSTER}/topics`,
    summary: 'List topics',
    item: topicShape,
    // Confluent's endpoint for listing topics spells this parameter in camelCase.
    query: query.extend({ includeAuthorizedOperations: flag.optional() }),
    async list(call) {
      const topics = (await call.client.admin.topics.list()).filter(({ isInternal }) => !isInternal)
      const isAsked = call.query.include_authorized_operations ?? call.query.includeAuthorizedOperations
      if (!isAsked) return topics.map((one) => topicOf(call, factsOf(one.name, one)))
      const names = topics.map((one) => one.name)
      const described = await call.client.admin.topics.describe(names, { includeAuthorizedOperations: true })
      // A topic may have been deleted between the two requests.
      const present = described.filter(({ error }) => error?.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION')
      return succeeded(present).map((one) =>
        topicOf(call, { ...factsOf(one.topic, one), operations: one.authorizedOperations }),
      )
    },
  }),
  clusterRoute({
    method: 'POST',
    path: `${CLUSTER}/topics`,
    summary: 'Create a topic',
    body: newTopic,
    result: topicShape,
    status: 201,
    async handle(call) {
      const { body, client, response } = call
      const validateOnly = body.validate_only === true
      const [created] = succeeded(await client.admin.topics.create([topicToCreate(body)], { validateOnly }))
      const topic = topicOf(call, {
        name: body.topic_name,
        isInternal: false,
        partitionCount: created!.partitions ?? body.partitions_count ?? 0,
        replicationFactor: created!.replicationFactor ?? body.replication_factor ?? 0,
      })
      if (validateOnly) return new HttpResponse(200, JSON.stringify(topic))
      response.setHeader('location', topic.metadata.self)
      return topic
    },
  }),
  clusterRoute({
    method: 'GET',
    path: TOPIC,
    summary: 'Get a topic',
    query,
    result: topicShape,
    async handle(call) {
      const name = call.params.topic_name!
      const described = await describeTopic(call.client, name)
      const operations = call.query.include_authorized_operations ? described.authorizedOperations : []
      return topicOf(call, { ...factsOf(name, described), operations })
    },
  }),
  clusterRoute({
    method: 'PATCH',
    path: TOPIC,
    summary: 'Add partitions',
    body: z.object({ partitions_count: count }),
    result: topicShape,
    async handle(call) {
      const [topic, partitionCount] = [call.params.topic_name!, call.body.partitions_count]
      const before = await describeTopic(call.client, topic)
      succeeded(await call.client.admin.topics.createPartitions([{ topic, count: partitionCount }]))
      return topicOf(call, { ...factsOf(topic, before), partitionCount })
    },
  }),
  clusterRoute({
    method: 'DELETE',
    path: TOPIC,
    summary: 'Delete a topic',
    handle: async ({ client, params }) => {
      succeeded(await client.admin.topics.delete([params.topic_name!]))
    },
  }),
]

function topicToCreate(body: z.output<typeof newTopic>): TopicToCreate {
  const assigned = body.replicas_assignments?.toSorted((a, b) => a.partition_id - b.partition_id) ?? []
  if (assigned.some(({ partition_id }, index) => partition_id !== index)) {
    throw new HttpError(400, 'replicas_assignments has to name each partition once, from 0 on')
  }
  const configs = (body.configs ?? []).flatMap(({ name, value }) => (typeof value === 'string' ? [[name, value]] : []))
  return {
    name: body.topic_name,
    partitions: body.partitions_count ?? -1,
    replicationFactor: body.replication_factor ?? -1,
    configs: Object.fromEntries(configs),
    ...(assigned.length > 0 && { assignment: assigned.map((one) => one.broker_ids) }),
  }
}

function factsOf(
  name: string,
  { isInternal, partitions }: { isInternal: boolean; partitions: readonly { replicas: readonly number[] }[] },
): TopicFacts {
  return { name, isInternal, partitionCount: partitions.length, replicationFactor: partitions[0]?.replicas.length ?? 0 }
}

function topicOf(call: Call, facts: TopicFacts): z.output<typeof topicShape> {
  const place = ResourceLocation.ofCluster(call).child('topics', facts.name)
  return {
    ...place.head('KafkaTopic'),
    topic_name: facts.name,
    is_internal: facts.isInternal,
    replication_factor: facts.replicationFactor,
    partitions_count: facts.partitionCount,
    partitions: place.link('/partitions'),
    configs: place.link('/configs'),
    partition_reassignments: place.link('/partitions/-/reassignment'),
    authorized_operations: (facts.operations ?? []).map(constantOf),
  }
}
