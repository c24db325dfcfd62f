import { createPartitionsApi, createTopicsApi, deleteRecordsApi, deleteTopicsApi } from '@ottla/protocol/messages'
import type { Client } from '../../client.ts'
import { offsetOf } from '../consumer/offsets-to-commit.ts'
import {
  KafkaJSAggregateError,
  KafkaJSBrokerNotFound,
  KafkaJSCreateTopicError,
  KafkaJSDeleteTopicRecordsError,
  type KafkaJSDeleteTopicRecordsErrorPartition,
  KafkaJSNonRetriableError,
} from '../errors.ts'
import { partitionMetadataOf } from '../partition-metadata.ts'
import { clampSetting, withoutNaN } from '../setting-ranges.ts'
import { kafkaJSErrorOf, protocolErrorOf } from '../translate-error.ts'
import type { Admin, ITopicConfig } from '../types/admin.ts'
import { type AdminContext, checkArgument, checkEach, checkTopics } from './admin-context.ts'

type TopicMethods = Pick<
  Admin,
  'listTopics' | 'fetchTopicMetadata' | 'createTopics' | 'createPartitions' | 'deleteTopics' | 'deleteTopicRecords'
>

const TIMEOUT_MS = 5_000
const RECORDS_TIMEOUT_MS = 30_000

export function topicMethods(context: AdminContext): TopicMethods {
  return {
    listTopics: () =>
      context.retrying(async (client) => [...(await client.cluster.refresh({ topics: 'all' })).topics.keys()]),

    async fetchTopicMetadata(options) {
      const topics = options?.topics || []
      checkArgument(Array.isArray(topics), `Invalid topics array ${topics}`)
      checkEach(
        topics,
        (topic) => typeof topic === 'string' && topic !== '',
        (topic) => `Invalid topic ${topic}`,
      )
      return context.retrying(async ({ cluster }) => {
        const metadata = await cluster.refresh({ topics: topics.length === 0 ? 'all' : topics })
        const found = topics.length === 0 ? [...metadata.topics.keys()] : topics
        return {
          topics: found.map((name) => {
            const topic = metadata.topic(name)
            if (topic === undefined)
              throw metadata.errors.get(name) ?? new Error(`The broker returned no metadata for topic ${name}`)
            return { name, partitions: partitionMetadataOf(topic) }
          }),
        }
      })
    },

    async createTopics(options) {
      const { topics, validateOnly = false, waitForLeaders = true, timeout: given = TIMEOUT_MS } = withoutNaN(options)
      const timeout = clampSetting(given)
      checkTopics(topics)
      for (const topic of topics) checkConfigEntries(topic)
      return context.atController(async (controller, { cluster }) => {
        const request = {
          topics: topics.map((topic) => topicToCreate(withoutNaN(topic))),
          validateOnly,
          timeoutMs: timeout,
        }
        const { topics: results } = await controller.send(createTopicsApi, request)
        const errors = results.flatMap(({ name, errorCode, errorMessage }) => {
          const error = protocolErrorOf(errorCode, errorMessage ?? undefined)
          return error === undefined ? [] : [new KafkaJSCreateTopicError(error, name)]
        })
        const [first] = errors
        if (first !== undefined) {
          if (errors.every(({ type }) => type === 'TOPIC_ALREADY_EXISTS')) return false
          if (first.type === 'NOT_CONTROLLER') throw first
          throw new KafkaJSAggregateError('Topic creation errors', errors)
        }
        if (!waitForLeaders || validateOnly) return true
        await Promise.all(topics.map(({ topic }) => cluster.topic(topic, { timeoutMs: timeout })))
        return true
      })
    },

    async createPartitions({ topicPartitions, validateOnly = false, timeout = TIMEOUT_MS }) {
      checkTopics(topicPartitions, 'topic partitions')
      checkArgument(topicPartitions.length > 0, 'Empty topic partitions array')
      return context.atController(async (controller, { metadata }) => {
        const topics = topicPartitions.map(({ topic: name, count, assignments }) => ({
          name,
          count,
          assignments: assignments?.length ? assignments.map((brokerIds) => ({ brokerIds })) : null,
        }))
        const { results } = await controller.send(createPartitionsApi, { topics, validateOnly, timeoutMs: timeout })
        throwFirst(results)
        for (const { name } of topics) metadata.forget(name)
        return true
      })
    },

    async deleteTopics({ topics, timeout = TIMEOUT_MS }) {
      checkArgument(Array.isArray(topics), `Invalid topics array ${topics}`)
      checkArgument(
        topics.every((topic) => typeof topic === 'string'),
        'Invalid topics array, the names must be a valid string',
      )
      await context
        .atController(async (controller, { metadata }) => {
          const named = { topicNames: topics, topics: topics.map((name) => ({ name })) }
          const { responses } = await controller.send(deleteTopicsApi, { ...named, timeoutMs: timeout })
          for (const name of topics) metadata.forget(name)
          throwFirst(responses)
        })
        .catch((error: Error) => {
          // A retry could delete a topic that someone has just created.
          throw context.withoutAwaitingTopic(error)
        })
    },

    async deleteTopicRecords({ topic, partitions }) {
      checkArgument(typeof topic === 'string' && topic !== '', `Invalid topic "${topic}"`)
      checkArgument(Array.isArray(partitions) && partitions.length > 0, 'Invalid partitions')
      for (const { offset } of partitions) offsetOf(offset)
      let missing = partitions
      await context.awaitingTopic(async (client) => {
        const { partitions: known } = await client.topic(topic)
        const unknown = missing.filter(({ partition }) => known[partition] === undefined)
        if (unknown.length > 0) {
          const error = new KafkaJSBrokerNotFound('Could not find the leader for the partition', { retriable: false })
          throw new KafkaJSDeleteTopicRecordsError({ partitions: unknown.map((one) => ({ ...one, error })) })
        }
        const outcomes = await Promise.all(missing.map((one) => deleteRecords(client, topic, one)))
        const errors = outcomes.flat()
        if (errors.length === 0) return
        // Retry only the partitions that failed.
        missing = errors
        client.metadata.forget(topic)
        const error = new KafkaJSDeleteTopicRecordsError({ partitions: errors })
        throw error.retriable ? error : new KafkaJSNonRetriableError(error, { cause: error })
      })
    },
  }
}

export function throwFirst(
  results: readonly { readonly errorCode: number; readonly errorMessage?: string | null }[],
): void {
  for (const { errorCode, errorMessage } of results) {
    const error = protocolErrorOf(errorCode, errorMessage ?? undefined)
    if (error !== undefined) throw error
  }
}

function checkConfigEntries({ topic, configEntries }: ITopicConfig): void {
  const invalid = `Invalid configEntries for topic "${topic}"`
  const entries = configEntries ?? []
  checkArgument(Array.isArray(entries), `${invalid}, must be an array`)
  for (const [index, entry] of entries.entries()) {
    checkArgument(typeof entry === 'object' && entry !== null, `${invalid}. Entry ${index} must be an object`)
    for (const field of ['name', 'value'] as const) {
      checkArgument(
        typeof entry[field] === 'string',
        `${invalid}. Entry ${index} must have a valid "${field}" property`,
      )
    }
  }
}

function topicToCreate({
  topic,
  numPartitions,
  replicationFactor,
  replicaAssignment = [],
  configEntries,
}: ITopicConfig) {
  const isAssigned = replicaAssignment.length > 0
  return {
    name: topic,
    // -1 selects the broker's default.
    numPartitions: isAssigned ? -1 : (numPartitions ?? -1),
    replicationFactor: isAssigned ? -1 : (replicationFactor ?? -1),
    assignments: replicaAssignment.map(({ partition, replicas }) => ({
      partitionIndex: partition,
      brokerIds: replicas,
    })),
    configs: configEntries ?? [],
  }
}

/** Deletes a partition's records, and returns the error, if any. */
async function deleteRecords(
  client: Client,
  topic: string,
  { partition, offset }: { partition: number; offset: string },
): Promise<KafkaJSDeleteTopicRecordsErrorPartition[]> {
  try {
    const leader = await client.leaderOf(topic, partition)
    const wanted = { name: topic, partitions: [{ partitionIndex: partition, offset: Number(offset) }] }
    const request = { topics: [wanted], timeoutMs: RECORDS_TIMEOUT_MS }
    const { topics } = await leader.send(deleteRecordsApi, request)
    throwFirst(topics.flatMap(({ partitions }) => partitions))
    return []
  } catch (error) {
    return [{ partition, offset, error: kafkaJSErrorOf(error) as KafkaJSDeleteTopicRecordsErrorPartition['error'] }]
  }
}
