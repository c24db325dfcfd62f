import { type Uuid, ZERO_UUID } from '@ottla/protocol'
import {
  type CreateTopicsResponse,
  createPartitionsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
} from '@ottla/protocol/messages'
import { describeMisspeltOptions, warnOfUnknownOptions } from '../config/unknown-options.ts'
import { byTopic, partitionKey, type TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { ClientError, describeCode } from '../errors.ts'
import type { TopicMetadata } from '../metadata.ts'
import type { Router } from '../routing.ts'
import { askEach, atController, atLeaders, checkArray } from './requests/ask-each.ts'
import { retryOutage } from './requests/retry-outage.ts'
import { readValidateOnly } from './requests/validate-only.ts'
import { indexBy } from './results/index-by.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import { type DescribeTopicsOptions, describeTopics, type TopicDescription } from './topic-descriptions.ts'

/** A topic to create. */
export interface TopicToCreate {
  /** The name of the topic. */
  readonly name: string
  /** The number of partitions. Defaults to the broker's `num.partitions`. */
  readonly partitions?: number
  /** The number of replicas. Defaults to the broker's `default.replication.factor`. */
  readonly replicationFactor?: number
  /** The broker ids for each partition. Overrides `partitions` and `replicationFactor`. */
  readonly assignment?: readonly (readonly number[])[]
  /** Topic settings, such as `cleanup.policy` or `retention.ms`. */
  readonly configs?: Readonly<Record<string, string>>
}

/** The id and size of a new topic. */
export interface CreatedTopic {
  /** The topic id; `undefined` with `validateOnly`, or if the broker is too old to report it. */
  readonly id: Uuid | undefined
  /** The partition count; `undefined` if the broker is too old to report it or the caller lacks permission. */
  readonly partitions: number | undefined
  /** The number of replicas of each partition. */
  readonly replicationFactor: number | undefined
}

/** A request to add partitions to a topic. */
export interface MorePartitions {
  /** The name of the topic. */
  readonly topic: string
  /** The new total number of partitions, including the existing ones. */
  readonly count: number
  /** The broker ids for each new partition. By default the controller chooses. */
  readonly assignment?: readonly (readonly number[])[]
}

/** Identifies a topic by name or by id. An id does not match a later topic with the same name. */
export type TopicName =
  | string
  | {
      /** The id of the topic. */
      readonly id: Uuid
    }

/** The options of admin calls that support a dry run. */
export interface CheckOptions {
  /** Only validates the request, without changing anything. */
  readonly validateOnly?: boolean
}

const topicOptionNames = ['name', 'partitions', 'replicationFactor', 'assignment', 'configs']

/** How long the controller may take to complete a topic operation. */
const timeoutMs = 30_000

/**
 * Creates, describes and deletes topics in batches, with one outcome per topic. Available as `client.admin.topics`.
 *
 * @example
 * ```ts
 * import { type Client, succeeded } from '@ottla/client'
 *
 * declare const client: Client
 * const { topics } = client.admin
 * succeeded(await topics.create([{ name: 'prices', partitions: 6, configs: { 'cleanup.policy': 'compact' } }]))
 * for (const { name, partitions } of await topics.list()) console.log(name, partitions.length)
 * ```
 */
export class TopicAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Lists all topics, including internal ones, sorted by name. */
  async list(): Promise<TopicMetadata[]> {
    const topics = await this.#refresh(null)
    return topics.sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Fetches current metadata for the given topics. Throws the error of the first topic that fails. */
  async metadata(names: readonly string[]): Promise<TopicMetadata[]> {
    checkArray(names ?? [])
    return this.#refresh(names)
  }

  /** A misspelt option would silently create the topic with the broker's defaults. */
  #checkTopics(topics: readonly TopicToCreate[]): void {
    if (!Array.isArray(topics) || topics.some((topic) => typeof topic !== 'object' || topic === null)) {
      throw new ClientError('invalid-argument', "topics.create takes an array of objects: [{ name: 'orders' }]")
    }
    for (const topic of topics) {
      const problems = describeMisspeltOptions('topics.create', topic, topicOptionNames)
      if (problems !== undefined) throw new ClientError('invalid-argument', problems)
      warnOfUnknownOptions(this.#router.logger, 'topics.create', topic, topicOptionNames)
    }
  }

  #refresh(names: readonly string[] | null): Promise<TopicMetadata[]> {
    const router = this.#router
    return retryOutage(router, async () => router.metadata.refresh(await router.anyConnection(), names))
  }

  /** Describes topics in detail, including each partition's leader, ISR and eligible leader replicas. */
  async describe(
    names: readonly string[],
    options: DescribeTopicsOptions = {},
  ): Promise<Outcome<{ topic: string }, TopicDescription>[]> {
    return describeTopics(this.#router, names, options)
  }

  /** Creates topics and returns an outcome for each. An existing topic fails with TOPIC_ALREADY_EXISTS. */
  async create(
    topics: readonly TopicToCreate[],
    options: CheckOptions = {},
  ): Promise<Outcome<{ topic: string }, CreatedTopic>[]> {
    const validateOnly = readValidateOnly(options)
    this.#checkTopics(topics)
    const created = await askEach<TopicToCreate, CreatedTopic>(this.#router, topics, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const request = { timeoutMs, validateOnly, topics: asked.map(creatableOf) }
        const response = await connection.send(createTopicsApi, request)
        const results = new Map(response.topics.map((result) => [result.name, result]))
        return asked.map(({ name }) => {
          const result = results.get(name)
          return result && (describeCode(result.errorCode, name, result.errorMessage) ?? createdOf(result))
        })
      },
    })
    return outcomesOf(
      topics.map(({ name }) => ({ topic: name })),
      created,
    )
  }

  /** Deletes topics by name or id, and returns an outcome for each. */
  async delete(topics: readonly TopicName[]): Promise<Outcome<{ topic: TopicName }>[]> {
    const deleted = await askEach<TopicName, object>(this.#router, topics, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const names = asked.filter((topic) => typeof topic === 'string')
        const response = await connection.send(deleteTopicsApi, {
          timeoutMs,
          topics: asked.map((topic) => (typeof topic === 'string' ? { name: topic } : { topicId: topic.id })),
          // Older request versions support only names, so they cannot be used if a topic is given by id.
          ...(names.length === asked.length && { topicNames: names }),
        })
        const byName = indexBy(response.responses, (one) => one.name)
        const byId = indexBy(response.responses, (one) => one.topicId)
        return asked.map((topic) => {
          const [name, id] = typeof topic === 'string' ? [topic] : [undefined, topic.id]
          const result = id === undefined ? byName.get(name ?? null) : byId.get(id)
          const subject = name ?? `topic id ${id}`
          return result && (describeCode(result.errorCode, subject, result.errorMessage) ?? {})
        })
      },
    })
    for (const topic of topics) {
      const name = typeof topic === 'string' ? topic : this.#router.metadata.snapshot.topicById(topic.id)?.name
      if (name !== undefined) this.#router.metadata.forget(name)
    }
    return outcomesOf(
      topics.map((topic) => ({ topic })),
      deleted,
    )
  }

  /** Adds partitions to topics. Existing keys may map to different partitions afterwards. */
  async createPartitions(
    topics: readonly MorePartitions[],
    options: CheckOptions = {},
  ): Promise<Outcome<{ topic: string }>[]> {
    const validateOnly = readValidateOnly(options)
    const created = await askEach<MorePartitions, object>(this.#router, topics, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const wanted = asked.map(({ topic, count, assignment }) => ({
          name: topic,
          count,
          assignments: assignment?.map((brokerIds) => ({ brokerIds: [...brokerIds] })) ?? null,
        }))
        const response = await connection.send(createPartitionsApi, { timeoutMs, validateOnly, topics: wanted })
        const results = new Map(response.results.map((result) => [result.name, result]))
        return asked.map(({ topic }) => {
          const result = results.get(topic)
          return result && (describeCode(result.errorCode, topic, result.errorMessage) ?? {})
        })
      },
    })
    for (const { topic } of topics) this.#router.metadata.forget(topic)
    return outcomesOf(
      topics.map(({ topic }) => ({ topic })),
      created,
    )
  }

  /**
   * Deletes the records before an offset by advancing the log start offset. An offset of -1 means the high watermark.
   */
  async deleteRecords(
    before: readonly (TopicPartition & {
      /** The records before this offset are deleted. -1 means the high watermark. */
      readonly offset: number
    })[],
  ): Promise<Outcome<TopicPartition, { readonly earliest: number }>[]> {
    const deleted = await askEach<(typeof before)[number], { earliest: number }>(this.#router, before, {
      ...atLeaders(this.#router),
      ask: async (connection, asked) => {
        const topics = byTopic(asked, ({ partition, offset }) => ({ partitionIndex: partition, offset }))
        const response = await connection.send(deleteRecordsApi, { timeoutMs, topics })
        const results = new Map(
          response.topics.flatMap(({ name, partitions }) =>
            partitions.map((one) => [partitionKey({ topic: name, partition: one.partitionIndex }), one]),
          ),
        )
        return asked.map((one) => {
          const result = results.get(partitionKey(one))
          const error = describeCode(result?.errorCode ?? 0, `${one.topic}-${one.partition}`)
          return result && (error ?? { earliest: result.lowWatermark })
        })
      },
    })
    return outcomesOf(
      before.map(({ topic, partition }) => ({ topic, partition })),
      deleted,
    )
  }
}

function creatableOf({ name, partitions = -1, replicationFactor = -1, assignment, configs = {} }: TopicToCreate) {
  const isAssigned = assignment !== undefined
  return {
    name,
    numPartitions: isAssigned ? -1 : partitions,
    replicationFactor: isAssigned ? -1 : replicationFactor,
    assignments: (assignment ?? []).map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }
}

function createdOf({
  topicId,
  numPartitions,
  replicationFactor,
}: CreateTopicsResponse['topics'][number]): CreatedTopic {
  const known = (count: number) => (count < 0 ? undefined : count)
  return {
    id: topicId === ZERO_UUID ? undefined : topicId,
    partitions: known(numPartitions),
    replicationFactor: known(replicationFactor),
  }
}
