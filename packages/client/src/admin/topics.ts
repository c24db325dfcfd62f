import { KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import {
  type CreateTopicsResponse,
  createPartitionsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
} from '@ottla/protocol/messages'
import { byTopic, placeOf, type TopicPartition } from '../consumer/offsets/topic-partition.ts'
import type { TopicMetadata } from '../metadata.ts'
import type { Router } from '../routing.ts'
import { askEach, atController, atLeaders } from './ask-each.ts'
import { indexBy } from './index-by.ts'
import { type Outcome, outcomesOf } from './outcome.ts'
import { type DescribeTopicsOptions, describeTopics, type TopicDescription } from './topic-descriptions.ts'
import { readValidateOnly } from './validate-only.ts'

export interface TopicToCreate {
  readonly name: string
  /** The broker's `num.partitions` where it is left out. */
  readonly partitions?: number
  /** The broker's `default.replication.factor` where it is left out. */
  readonly replicationFactor?: number
  /** Broker ids by partition, instead of the two numbers. */
  readonly assignment?: readonly (readonly number[])[]
  readonly configs?: Readonly<Record<string, string>>
}

export interface CreatedTopic {
  /** `undefined` where the broker is too old to tell, or the topic was only checked. */
  readonly id: Uuid | undefined
  /** `undefined` where the broker is too old to tell, or the caller may not know. */
  readonly partitions: number | undefined
  readonly replicationFactor: number | undefined
}

export interface MorePartitions {
  readonly topic: string
  /** How many there shall be, with those that there are. */
  readonly count: number
  /** Broker ids of each new partition; the controller chooses where it is left out. */
  readonly assignment?: readonly (readonly number[])[]
}

/** A topic by its name, or by its id, which a topic of the same name that is made later does not have. */
export type TopicName = string | { readonly id: Uuid }

export interface CheckOptions {
  /** Changes nothing, and says whether it could be done. */
  readonly validateOnly?: boolean
}

/** How long the controller may take until all brokers know. */
const timeoutMs = 30_000

/** Creates, describes and deletes topics, many at once. Each has an outcome of its own. */
export class TopicAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** All topics, internal ones too, by name. */
  async list(): Promise<TopicMetadata[]> {
    const topics = await this.#router.metadata.refresh(await this.#router.anyConnection(), null)
    return topics.sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Fresh metadata of these topics, in the form of `list`. Throws the error of the first topic that has one. */
  async metadata(names: readonly string[]): Promise<TopicMetadata[]> {
    return this.#router.metadata.refresh(await this.#router.anyConnection(), names)
  }

  /** Topics with all that brokers tell of their partitions. */
  async describe(
    names: readonly string[],
    options: DescribeTopicsOptions = {},
  ): Promise<Outcome<{ topic: string }, TopicDescription>[]> {
    return describeTopics(this.#router, names, options)
  }

  async create(
    topics: readonly TopicToCreate[],
    options: CheckOptions = {},
  ): Promise<Outcome<{ topic: string }, CreatedTopic>[]> {
    const validateOnly = readValidateOnly(options)
    const created = await askEach<TopicToCreate, CreatedTopic>(this.#router, topics, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const request = { timeoutMs, validateOnly, topics: asked.map(creatableOf) }
        const response = await connection.send(createTopicsApi, request)
        const results = new Map(response.topics.map((result) => [result.name, result]))
        return asked.map(({ name }) => {
          const result = results.get(name)
          return result && (KafkaError.fromCode(result.errorCode, result.errorMessage ?? name) ?? createdOf(result))
        })
      },
    })
    return outcomesOf(
      topics.map(({ name }) => ({ topic: name })),
      created,
    )
  }

  async delete(topics: readonly TopicName[]): Promise<Outcome<{ topic: TopicName }>[]> {
    const deleted = await askEach<TopicName, object>(this.#router, topics, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const names = asked.filter((topic) => typeof topic === 'string')
        const response = await connection.send(deleteTopicsApi, {
          timeoutMs,
          topics: asked.map((topic) => (typeof topic === 'string' ? { name: topic } : { topicId: topic.id })),
          // Older versions know names only, and are not used where there is an id.
          ...(names.length === asked.length && { topicNames: names }),
        })
        const byName = indexBy(response.responses, (one) => one.name)
        const byId = indexBy(response.responses, (one) => one.topicId)
        return asked.map((topic) => {
          const [name, id] = typeof topic === 'string' ? [topic] : [undefined, topic.id]
          const result = id === undefined ? byName.get(name ?? null) : byId.get(id)
          const detail = result?.errorMessage ?? name ?? `topic id ${id}`
          return result && (KafkaError.fromCode(result.errorCode, detail) ?? {})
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

  /** Adds partitions. Keys may get to others from then on. */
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
          return result && (KafkaError.fromCode(result.errorCode, result.errorMessage ?? topic) ?? {})
        })
      },
    })
    for (const { topic } of topics) this.#router.metadata.forget(topic)
    return outcomesOf(
      topics.map(({ topic }) => ({ topic })),
      created,
    )
  }

  /** Has partitions begin at an offset; -1 is the end of what is replicated. What is before may be removed from the disk. */
  async deleteRecords(
    before: readonly (TopicPartition & { readonly offset: number })[],
  ): Promise<Outcome<TopicPartition, { readonly earliest: number }>[]> {
    const deleted = await askEach<(typeof before)[number], { earliest: number }>(this.#router, before, {
      place: atLeaders(this.#router),
      ask: async (connection, asked) => {
        const topics = byTopic(asked, ({ partition, offset }) => ({ partitionIndex: partition, offset }))
        const response = await connection.send(deleteRecordsApi, { timeoutMs, topics })
        const results = new Map(
          response.topics.flatMap(({ name, partitions }) =>
            partitions.map((one) => [placeOf({ topic: name, partition: one.partitionIndex }), one]),
          ),
        )
        return asked.map((one) => {
          const result = results.get(placeOf(one))
          const error = KafkaError.fromCode(result?.errorCode ?? 0, `${one.topic}-${one.partition}`)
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
