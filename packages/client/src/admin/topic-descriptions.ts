import { type KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { type DescribeTopicPartitionsResponse, describeTopicPartitionsApi, metadataApi } from '@ottla/protocol/messages'
import type { Connection } from '../connection/connection.ts'
import { describeCode, describeError } from '../errors.ts'
import type { Router } from '../routing.ts'
import { type Operation, operationsIn } from './authorized-operations.ts'
import { askEach, atAny } from './requests/ask-each.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'

/** A topic as `admin.topics.describe` returns it. */
export interface TopicDescription {
  /** The topic id; `undefined` if the broker is too old to have topic ids. */
  readonly id: Uuid | undefined
  /** Whether the topic is one of the brokers' own, such as `__consumer_offsets`. */
  readonly isInternal: boolean
  /** The operations that the caller may perform on the topic, if `includeAuthorizedOperations` was set. */
  readonly authorizedOperations: readonly Operation[] | undefined
  /** The partitions of the topic. */
  readonly partitions: readonly PartitionDescription[]
}

/** The leader and replicas of one partition. */
export interface PartitionDescription {
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The leader's broker id, or -1 if the partition has no leader. */
  readonly leader: number
  /** A counter that grows with each new leader of the partition. */
  readonly leaderEpoch: number
  /** The ids of the brokers that have a replica. The first one is the preferred leader. */
  readonly replicas: readonly number[]
  /** The ids of the brokers whose replicas are in sync. */
  readonly isr: readonly number[]
  /** The ids of the brokers whose replicas are offline. */
  readonly offlineReplicas: readonly number[]
  /**
   * Replicas outside the ISR that can become leader without data loss (KIP-966); `undefined` if the broker does not
   * report them.
   */
  readonly eligibleLeaders: readonly number[] | undefined
  /** The ids of the brokers that were last known to be eligible as leader. */
  readonly lastKnownEligibleLeaders: readonly number[] | undefined
}

/** The options of `admin.topics.describe`. */
export interface DescribeTopicsOptions {
  /** Also reports the operations that the caller may perform on each topic. */
  readonly includeAuthorizedOperations?: boolean
}

type Description = TopicDescription | KafkaError
type PagedTopic = DescribeTopicPartitionsResponse['topics'][number]

/** The first Metadata version that can report authorized operations. */
const OPERATIONS_FROM = 8

export async function describeTopics(
  router: Router,
  names: readonly string[],
  options: DescribeTopicsOptions,
): Promise<Outcome<{ topic: string }, TopicDescription>[]> {
  const described = await askEach<string, TopicDescription>(router, names, {
    place: atAny,
    ask: async (connection, asked) => {
      const isPaged = connection.versionsOf(describeTopicPartitionsApi.key) !== undefined
      const found = await (isPaged ? byPages(connection, asked) : atOnce(connection, asked, options))
      return asked.map((name) => withOperations(found.get(name) ?? unknownTopic(name), options))
    },
  })
  return outcomesOf(
    names.map((topic) => ({ topic })),
    described,
  )
}

function withOperations(
  found: Description,
  { includeAuthorizedOperations = false }: DescribeTopicsOptions,
): Description {
  return found instanceof Error || includeAuthorizedOperations ? found : { ...found, authorizedOperations: undefined }
}

/**
 * Describes topics with DescribeTopicPartitions, whose responses are paginated. A response may end in the middle of a
 * topic, and the next response then continues that topic.
 */
async function byPages(connection: Connection, names: readonly string[]): Promise<Map<string, Description>> {
  const found = new Map<string, Description>()
  // The broker responds in name order and omits everything before the cursor.
  const topics = [...new Set(names)].sort().map((name) => ({ name }))
  let cursor: DescribeTopicPartitionsResponse['nextCursor'] = null
  do {
    const page: DescribeTopicPartitionsResponse = await connection.send(describeTopicPartitionsApi, { topics, cursor })
    for (const topic of page.topics) {
      const name = topic.name ?? ''
      const before = found.get(name)
      const partitions = before === undefined || before instanceof Error ? [] : before.partitions
      found.set(name, describeCode(topic.errorCode, name) ?? pagedTopic(topic, partitions))
    }
    cursor = page.nextCursor
  } while (cursor !== null)
  return found
}

function pagedTopic(topic: PagedTopic, before: readonly PartitionDescription[]): TopicDescription {
  const partitions = topic.partitions.map((one) => ({
    partition: one.partitionIndex,
    leader: one.leaderId,
    leaderEpoch: one.leaderEpoch,
    replicas: one.replicaNodes,
    isr: one.isrNodes,
    offlineReplicas: one.offlineReplicas,
    eligibleLeaders: one.eligibleLeaderReplicas ?? undefined,
    lastKnownEligibleLeaders: one.lastKnownElr ?? undefined,
  }))
  return {
    id: topic.topicId,
    isInternal: topic.isInternal,
    partitions: [...before, ...partitions],
    authorizedOperations: operationsIn(topic.topicAuthorizedOperations),
  }
}

async function atOnce(
  connection: Connection,
  names: readonly string[],
  { includeAuthorizedOperations = false }: DescribeTopicsOptions,
): Promise<Map<string, Description>> {
  const canTell = connection.versionFor(metadataApi) >= OPERATIONS_FROM
  const response = await connection.send(metadataApi, {
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: false,
    ...(canTell && { includeTopicAuthorizedOperations: includeAuthorizedOperations }),
  })
  return new Map(
    response.topics.map((topic) => {
      const name = topic.name ?? ''
      const partitions = topic.partitions.map((one) => ({
        partition: one.partitionIndex,
        leader: one.leaderId,
        leaderEpoch: one.leaderEpoch,
        replicas: one.replicaNodes,
        isr: one.isrNodes,
        offlineReplicas: one.offlineReplicas,
        eligibleLeaders: undefined,
        lastKnownEligibleLeaders: undefined,
      }))
      const description = {
        id: topic.topicId === ZERO_UUID ? undefined : topic.topicId,
        isInternal: topic.isInternal,
        authorizedOperations: operationsIn(topic.topicAuthorizedOperations),
        partitions: partitions.sort((left, right) => left.partition - right.partition),
      }
      return [name, describeCode(topic.errorCode, name) ?? description]
    }),
  )
}

function unknownTopic(name: string): KafkaError {
  return describeError('UNKNOWN_TOPIC_OR_PARTITION', name)
}
