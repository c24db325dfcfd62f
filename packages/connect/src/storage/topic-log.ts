import { type Client, type Producer, succeeded, type TopicToCreate } from '@ottla/client'
import { RESTORED_HEADER } from '@ottla/client/internal'
import { CompactedTopicReader } from '@ottla/client/parts'
import { ConfigError, ConnectError } from '@ottla/connect-data'
import type { Logger } from '@ottla/platform'
import { ensureCompactedTopic } from './ensure-topic.ts'
import { KeyLocations } from './key-locations.ts'
import type { ApplyRecord, RecordLog, TextRecord } from './record-log.ts'

export interface TopicLogOptions {
  /** The client to use. It is closed when the log stops. */
  readonly client: Client
  readonly topic: TopicToCreate
  /** Whether to reject a topic with several partitions, because all records must be totally ordered. */
  readonly isOrdered?: boolean
  /** Whether to create the topic if it is missing. Defaults to true. */
  readonly mayCreate?: boolean | undefined
  readonly logger: Logger
}

const CLOSE_MS = 2_000
/** Producer settings that retry through any outage, because a dropped status or offset would stay wrong. */
export const NEVER_GIVE_UP = { 'delivery.timeout.ms': '2147483647', 'max.block.ms': '2147483647' } as const

const decoder = new TextDecoder()

/** A RecordLog backed by a compacted topic, which is read from the beginning and then followed. */
export class TopicLog implements RecordLog {
  readonly #options: TopicLogOptions
  readonly #apply: ApplyRecord
  readonly #producer: Producer
  readonly #keys: KeyLocations
  #reader: CompactedTopicReader | undefined
  #isStopped = false

  constructor(options: TopicLogOptions, apply: ApplyRecord) {
    this.#options = options
    this.#apply = apply
    this.#keys = new KeyLocations(options.client.clock)
    this.#producer = options.client.producer({ lingerMs: 0, ...NEVER_GIVE_UP })
  }

  async start(): Promise<void> {
    const { client, topic, isOrdered, mayCreate = true, logger } = this.#options
    const [described] = mayCreate ? [] : await client.admin.topics.describe([topic.name])
    if (described?.error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') {
      throw new ConfigError(
        `the topic ${topic.name} is missing, and internal.topics.automatic.creation.enable is false. Create it with cleanup.policy=compact; connect-internal-topics creates a worker's three topics`,
      )
    }
    const isNew = mayCreate && (await ensureCompactedTopic(client, topic))
    const { partitions } = await client.retrying(() => client.topic(topic.name, { fresh: true }))
    if (!isNew) await this.#checkCompacted()
    if (isOrdered && partitions.length > 1) {
      throw new ConfigError(`the topic ${topic.name} has ${partitions.length} partitions, but it must have one`)
    }
    if (this.#isStopped) return
    this.#reader = new CompactedTopicReader(client, {
      topic: topic.name,
      partitionCount: partitions.length,
      followsNewPartitions: !isOrdered,
      isolationLevel: 'read_committed',
      logger,
      apply: (record) => {
        const { value, offset } = record
        const key = record.key === null ? '' : decoder.decode(record.key)
        if (!this.#keys.accept(key, record)) return
        const isRestored = record.headers.some((header) => header.key === RESTORED_HEADER)
        this.#apply({ key, value: value && decoder.decode(value), ...(isRestored && { isRestored }) }, offset)
      },
    })
  }

  async readToEnd(): Promise<void> {
    if (this.#reader === undefined) throw new ConnectError(`the reader of ${this.#options.topic.name} has not started`)
    await this.#reader.readToEnd()
  }

  /** Sends a known key to every partition that holds it, so that no old value survives when the topic grows. */
  route(records: readonly TextRecord[]): TextRecord[] {
    const { client, topic, isOrdered } = this.#options
    // The topic may have been created again with fewer partitions.
    const count = client.metadata.topic(topic.name)?.partitions.length ?? Number.POSITIVE_INFINITY
    return records.flatMap((record) => {
      const partitions = isOrdered ? [0] : this.#keys.partitionsOf(record.key).filter((partition) => partition < count)
      return partitions.length === 0 ? [record] : partitions.map((partition) => ({ ...record, partition }))
    })
  }

  async write(records: readonly TextRecord[]): Promise<void> {
    if (records.length > 0) await this.#producer.send(this.#options.topic.name, this.route(records))
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#reader?.close()
    await this.#producer.close({ timeoutMs: CLOSE_MS })
    await this.#options.client.close()
  }

  async #checkCompacted(): Promise<void> {
    const { client, topic, logger } = this.#options
    const resource = { type: 'topic', name: topic.name } as const
    const policy = await client.admin.configs
      .describe([resource], { names: ['cleanup.policy'] })
      .then((described) => succeeded(described)[0]!.settings[0])
      .catch((error: unknown) => {
        logger.info({ topic: topic.name, error }, 'could not check that an internal topic is compacted')
        return undefined
      })
    if (policy === undefined || policy.value === 'compact') return
    throw new ConfigError(
      `the topic ${topic.name} has cleanup.policy=${policy.value}, which loses records; it must be compact`,
    )
  }
}
