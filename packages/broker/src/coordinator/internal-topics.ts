import type { BrokerConfig } from '@ottla/broker-config'
import type { Controller } from '@ottla/controller'
import {
  CONSUMER_OFFSETS,
  imageWhere,
  type MetadataImage,
  type MetadataPublisher,
  SHARE_GROUP_STATE,
  TRANSACTION_STATE,
} from '@ottla/metadata'
import { type Clock, type Logger, rateLimited } from '@ottla/platform'
import { coordinatorPartition, errorNameOf, KafkaError, type MessageInput } from '@ottla/protocol'
import { type CreateTopicsRequest, createTopicsRequest } from '@ottla/protocol/messages'

export type CoordinatorTopic = typeof CONSUMER_OFFSETS | typeof TRANSACTION_STATE | typeof SHARE_GROUP_STATE

/** The internal topic partition that stores a group or transactional id, and its leader. */
export interface CoordinatorLocation {
  readonly partition: number
  /** -1 while no broker leads the partition. */
  readonly brokerId: number
}

/** How long the controller may take to create a topic that a request needs. */
const CREATE_TIMEOUT_MS = 30_000
const CREATE_VERSION = 7
/**
 * The minimum interval between log messages about a failure to create an internal topic. Clients retry FindCoordinator
 * several times a second.
 */
const LOG_INTERVAL_MS = 60_000

const replicationSettings: Readonly<Record<CoordinatorTopic, string>> = {
  [CONSUMER_OFFSETS]: 'offsets.topic.replication.factor',
  [TRANSACTION_STATE]: 'transaction.state.log.replication.factor',
  [SHARE_GROUP_STATE]: 'share.coordinator.state.topic.replication.factor',
}

export interface InternalTopicsOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  readonly config: () => BrokerConfig
}

/**
 * Creates the internal topics in which coordinators store their state. Each is created by the first FindCoordinator
 * request that needs it, with the current `offsets.topic.*`, `transaction.state.log.*` or
 * `share.coordinator.state.topic.*` settings.
 */
export class InternalTopics {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #limitedLoggers = new Map<CoordinatorTopic, Logger>()
  readonly #controller: Controller
  readonly #metadata: MetadataPublisher
  readonly #config: () => BrokerConfig
  readonly #creating = new Map<CoordinatorTopic, Promise<void>>()

  constructor(options: InternalTopicsOptions) {
    this.#clock = options.clock
    this.#logger = options.logger
    this.#controller = options.controller
    this.#metadata = options.metadata
    this.#config = options.config
  }

  /**
   * Returns the internal topic partition that stores a coordinator key, such as a group id, and that partition's
   * leader. Rejects with a `KafkaError` if the topic cannot be created.
   */
  async placeOf(topic: CoordinatorTopic, key: string): Promise<CoordinatorLocation> {
    const image = await this.#ensure(topic).catch((error: unknown) => {
      if (error instanceof KafkaError) this.#logFailure(topic, error)
      throw error
    })
    const { partitions } = image.topicsByName.get(topic)!
    const partition = coordinatorPartition(key, partitions.length)
    return { partition, brokerId: partitions[partition]!.leader }
  }

  #describe(topic: CoordinatorTopic) {
    const config = this.#config()
    return topic === SHARE_GROUP_STATE
      ? shareStateTopic(config, this.#metadata.image.brokers.size)
      : topicFor(topic, config)
  }

  #logFailure(topic: CoordinatorTopic, { errorName, message }: KafkaError): void {
    const logger = this.#limitedLoggers.get(topic) ?? rateLimited(this.#logger, this.#clock, LOG_INTERVAL_MS)
    this.#limitedLoggers.set(topic, logger)
    const setting = `${replicationSettings[topic]}=${this.#describe(topic).replicationFactor}`
    const advice = errorName === 'INVALID_REPLICATION_FACTOR' && { remedy: `start more brokers, or lower ${setting}` }
    logger.warn({ topic, errorName, reason: message, ...advice }, 'creating the topic of a coordinator failed')
  }

  async #ensure(topic: CoordinatorTopic): Promise<MetadataImage> {
    if (!this.#metadata.image.topicsByName.has(topic)) {
      const creating =
        this.#creating.get(topic) ?? this.create(this.#describe(topic)).finally(() => this.#creating.delete(topic))
      this.#creating.set(topic, creating)
      await creating
    }
    // A remote controller's response can arrive before the metadata that contains the topic.
    const wait = { metadata: this.#metadata, clock: this.#clock, timeoutMs: CREATE_TIMEOUT_MS }
    const image = await imageWhere(wait, ({ topicsByName }) => topicsByName.has(topic))
    if (image === undefined)
      throw new KafkaError(
        'COORDINATOR_NOT_AVAILABLE',
        `${topic} was created but has not appeared in this broker's metadata`,
      )
    return image
  }

  /** Creates a topic in the broker's own name, unless it exists. It may appear in the metadata only later. */
  async create(wanted: MessageInput<CreateTopicsRequest['topics'][number]>): Promise<void> {
    const request = createTopicsRequest.create({ timeoutMs: CREATE_TIMEOUT_MS, topics: [wanted] })
    const response = await this.#controller.createTopics(request, {
      apiVersion: CREATE_VERSION,
      principal: BROKER_PRINCIPAL,
    })
    const { errorCode, errorMessage } = response.topics[0]!
    const errorName = errorNameOf(errorCode)
    if (errorName !== 'NONE' && errorName !== 'TOPIC_ALREADY_EXISTS') {
      throw new KafkaError(errorName, errorMessage ?? undefined)
    }
  }
}

const BROKER_PRINCIPAL = 'User:ANONYMOUS'

function topicFor(topic: CoordinatorTopic, config: BrokerConfig) {
  const isOffsets = topic === CONSUMER_OFFSETS
  const configs = isOffsets
    ? { 'compression.type': 'producer', 'cleanup.policy': 'compact', 'segment.bytes': config.offsetsTopicSegmentBytes }
    : {
        'compression.type': 'uncompressed',
        'cleanup.policy': 'compact',
        'segment.bytes': config.transactionStateLogSegmentBytes,
        'min.insync.replicas': config.transactionStateLogMinIsr,
        'unclean.leader.election.enable': false,
      }
  return {
    name: topic,
    numPartitions: isOffsets ? config.offsetsTopicNumPartitions : config.transactionStateLogNumPartitions,
    replicationFactor: isOffsets ? config.offsetsTopicReplicationFactor : config.transactionStateLogReplicationFactor,
    configs: listOf(configs),
  }
}

/**
 * Describes the share state topic. It is not compacted: successive updates of a share partition have the same key, so
 * compaction would drop updates that are still needed. Instead, the share coordinator deletes the records that a
 * snapshot replaces.
 */
export function shareStateTopic(config: BrokerConfig, brokerCount: number) {
  // The files of small clusters lower the offsets topic's factor, but many are older than share groups.
  const wanted = config.shareCoordinatorStateTopicReplicationFactor
  const isSet = Object.values(config.layers).some((texts) => texts.has(replicationSettings[SHARE_GROUP_STATE]))
  const isLowered = !isSet && brokerCount < wanted && config.offsetsTopicReplicationFactor < wanted
  const replicationFactor = isLowered ? config.offsetsTopicReplicationFactor : wanted
  const minIsr = config.shareCoordinatorStateTopicMinIsr
  return {
    name: SHARE_GROUP_STATE,
    numPartitions: config.shareCoordinatorStateTopicNumPartitions,
    replicationFactor,
    configs: listOf({
      'compression.type': 'producer',
      'cleanup.policy': 'delete',
      'segment.bytes': config.shareCoordinatorStateTopicSegmentBytes,
      'min.insync.replicas': isLowered ? Math.min(minIsr, replicationFactor) : minIsr,
      'retention.ms': -1,
    }),
  }
}

function listOf(configs: object) {
  return Object.entries(configs).map(([name, value]) => ({ name, value: String(value) }))
}
