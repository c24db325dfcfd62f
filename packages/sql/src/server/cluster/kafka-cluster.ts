import { type Client, succeeded, type TopicDescription, type TopicToCreate } from '@ottla/client'
import { toRetriableIfFenced } from '@ottla/client/parts'
import { KafkaError } from '@ottla/protocol'
import type { RegistryClient } from '@ottla/serdes'
import type { Cluster, LogBounds, NewTopic, SampledKey, TopicState } from '../../engine/cluster.ts'
import { ServiceError } from '../service-error.ts'
import type { SqlCaller } from './caller.ts'

/** A sample takes this many offsets from each end of a partition. */
const SAMPLE_OFFSETS = 100
const SAMPLE_PARTITIONS_MAX = 16
const SAMPLE_FETCH = { maxBytes: 65_536, maxWaitMs: 0 }

/** The topics of the cluster as one user sees them. The brokers apply that user's ACLs to every change. */
export class KafkaCluster implements Cluster {
  readonly registry: RegistryClient | undefined
  readonly #own: Client
  readonly #client: Client
  readonly #waitForDeletion: ((topic: string) => Promise<void>) | undefined

  /** `waitForDeletion` is awaited before a topic is described, so that a topic that is being deleted counts as missing. */
  constructor(
    { client, registry }: { readonly client: Client; readonly registry?: RegistryClient | undefined },
    caller: SqlCaller,
    waitForDeletion?: (topic: string) => Promise<void>,
  ) {
    this.#waitForDeletion = waitForDeletion
    this.registry = registry
    this.#own = client
    this.#client = caller.client
  }

  async describeTopic(name: string): Promise<TopicState | undefined> {
    await this.#waitForDeletion?.(name)
    const partitions = (await describeTopic(this.#client, name))?.partitions
    if (partitions === undefined) return undefined
    const size = { partitions: partitions.length, replicas: partitions[0]?.replicas.length ?? 1 }
    for (const client of [this.#own, this.#client]) {
      // One broker may not yet know a topic that another has listed.
      const described = await client.retrying(async () => {
        const outcomes = await client.admin.configs.describe([{ type: 'topic', name }], { names: ['retention.ms'] })
        return outcomes[0]?.error?.errorName === 'TOPIC_AUTHORIZATION_FAILED' ? undefined : succeeded(outcomes)[0]
      })
      if (described === undefined) continue
      const retention = described.settings[0]?.value
      return {
        ...size,
        retentionMs: retention == null ? undefined : Math.min(Number(retention), Number.MAX_SAFE_INTEGER),
      }
    }
    return { ...size, hiddenRetentionOf: name }
  }

  async sampleKeys(topic: string, partitionCount: number): Promise<SampledKey[]> {
    const client = this.#client
    const keys: SampledKey[] = []
    const read = async (partition: number, from: number, until: number) => {
      try {
        for await (const { key } of client.read({ ...SAMPLE_FETCH, topic, partition, from, until }))
          if (key !== null) keys.push({ partition, bytes: Buffer.from(key) })
      } catch (error) {
        // Retention may have deleted the range, and a statement checks its user's permissions after it is planned.
        if (
          !(
            error instanceof KafkaError &&
            ['OFFSET_OUT_OF_RANGE', 'TOPIC_AUTHORIZATION_FAILED'].includes(error.errorName)
          )
        )
          throw error
      }
    }
    const sampled = (await fetchLogBounds(client, topic, partitionCount))
      .filter(({ start, end }) => start < end)
      .slice(0, SAMPLE_PARTITIONS_MAX)
    await Promise.all(
      sampled.map(async ({ partition, start, end }) => {
        const middle = Math.min(end, start + SAMPLE_OFFSETS)
        await read(partition, start, middle)
        if (middle < end) await read(partition, Math.max(middle, end - SAMPLE_OFFSETS), end)
      }),
    )
    return keys
  }

  /** Uses the server's login, because the user need not have access to the sources of earlier queries. */
  async listLogBounds(topic: string): Promise<LogBounds[]> {
    const partitionCount = (await describeTopic(this.#own, topic))?.partitions.length ?? 0
    return fetchLogBounds(this.#own, topic, partitionCount)
  }

  async createTopic({ name, partitions, replicas = -1, configs }: NewTopic): Promise<void> {
    await ensureTopic(this.#client, { name, partitions, replicationFactor: replicas, configs })
  }

  deleteTopic(name: string): Promise<void> {
    return deleteTopic(this.#client, name)
  }
}

async function fetchLogBounds({ admin }: Client, topic: string, partitionCount: number) {
  const places = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }))
  const starts = await admin.partitions.offsetsAt(places, 'earliest')
  const ends = await admin.partitions.offsetsAt(places, 'latest')
  return starts.map((start, partition) => ({ partition, start, end: ends[partition]! }))
}

/** Returns undefined if the topic does not exist. */
export async function describeTopic(client: Client, name: string): Promise<TopicDescription | undefined> {
  const outcomes = await client.admin.topics.describe([name])
  const errorName = outcomes[0]?.error?.errorName
  if (errorName === 'TOPIC_AUTHORIZATION_FAILED')
    throw new ServiceError('deniedByKafka', `The brokers' ACLs do not allow access to the topic ${name}.`, {
      cause: outcomes[0]?.error,
    })
  return errorName === 'UNKNOWN_TOPIC_OR_PARTITION' ? undefined : succeeded(outcomes)[0]
}

/** Creates a topic unless it exists, and waits until the brokers know it. An existing topic needs no permission to create. */
export async function ensureTopic(client: Client, topic: TopicToCreate): Promise<TopicDescription> {
  const existing = await client.retrying(() => describeTopic(client, topic.name))
  if (existing !== undefined) return existing
  await client.retrying(async () => {
    const error = (await client.admin.topics.create([topic]))[0]?.error
    if (error !== undefined && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw toRetriableIfFenced(error)
  })
  return client.retrying(async () => {
    const described = await describeTopic(client, topic.name)
    if (described === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', topic.name)
    return described
  })
}

export async function deleteTopic(client: Client, topic: string | { readonly id: string }): Promise<void> {
  const [deleted] = await client.admin.topics.delete([topic])
  const error = deleted?.error
  if (error !== undefined && !['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'].includes(error.errorName)) throw error
}
