import type { BrokerConfig, TopicConfig } from '@ottla/broker-config'
import {
  ConfigResourceType,
  configKey,
  hasOtherSettings,
  type ImageChanges,
  type MetadataImage,
  type PartitionImage,
} from '@ottla/metadata'
import { type Clock, type Logger, rateLimited } from '@ottla/platform'
import { METADATA_TOPIC_ID, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { type LogManager, partitionKey, StorageError } from '@ottla/storage'
import type { Followers } from './followers.ts'
import type { LocalReplicas } from './local-replicas.ts'
import { logConfigOf, topicConfigIn } from './log-config.ts'
import { type InSyncReplicas, Partition } from './partition.ts'

const RETRY_LOG_INTERVAL_MS = 60_000

export interface ReplicaMetadataOptions {
  readonly replicas: LocalReplicas
  readonly logs: LogManager
  readonly clock: Clock
  readonly logger: Logger
  readonly brokerId: number
  /** The broker's settings as of now. */
  readonly config: () => BrokerConfig
  readonly followers: Followers
  readonly inSync: InSyncReplicas
}

/**
 * Makes the replicas of this broker what published metadata says: which there are, who leads them, and with
 * which settings. Metadata is the only cause of any of that.
 */
export class ReplicaMetadata {
  readonly #options: ReplicaMetadataOptions
  /** For errors that pass, such as a full disk: each partition tries again every `RETRY_MS`. */
  readonly #retryLogger: Logger
  #image: MetadataImage | undefined
  /** Replicas that were made before this start and whose logs have not been found. */
  readonly #known = new Set<string>()
  /** For replicas without a log: the partition epoch in which this broker last asked to resign. */
  readonly #resignedEpochs = new Map<string, number>()
  #isStopped = false

  constructor(options: ReplicaMetadataOptions) {
    this.#options = options
    this.#retryLogger = rateLimited(options.logger, options.clock, RETRY_LOG_INTERVAL_MS)
  }

  /** At a start, when the logs in the folders are open: the whole image at once. */
  async applyImage(image: MetadataImage): Promise<void> {
    this.#image = image
    await this.#setStraysAside(image)
    const work: Promise<void>[] = []
    for (const topic of image.topicsById.values()) {
      const config = this.#topicConfig(image, topic.name)
      for (const [number, partition] of topic.partitions.entries()) {
        if (partition.replicas.includes(this.#options.brokerId)) this.#known.add(partitionKey(topic.id, number))
        work.push(this.#applyPartition(topic, number, partition, config))
      }
    }
    await Promise.all(work)
    this.#forgetFound()
  }

  /** The broker stops. Logs that are still waiting to be created are refused, and the next start creates them. */
  stop(): void {
    this.#isStopped = true
  }

  /** Only those that are not there have to be remembered as such that were made before. */
  #forgetFound(): void {
    for (const partition of this.#options.replicas.partitions()) {
      this.#known.delete(partitionKey(partition.topicId, partition.partition))
    }
  }

  /** What changed from the image before. */
  async applyDelta(image: MetadataImage, delta: ImageChanges): Promise<void> {
    this.#image = image
    const work: Promise<void>[] = []
    for (const topic of delta.removedTopics.values()) {
      for (const number of topic.partitions.keys()) work.push(this.#removeReplica(topic.id, number))
    }
    // A topic that was deleted and made anew within one delta has its folder name back only after this.
    await Promise.all(work.splice(0))
    for (const [topicId, numbers] of delta.changedPartitions) {
      const topic = image.topicsById.get(topicId)
      if (topic === undefined) continue
      const config = this.#topicConfig(image, topic.name)
      for (const number of numbers) {
        const partition = topic.partitions[number]
        if (partition !== undefined) work.push(this.#applyPartition(topic, number, partition, config))
      }
    }
    await Promise.all(work)
    this.#applyConfigs(image, delta)
  }

  #applyConfigs(image: MetadataImage, delta: ImageChanges): void {
    if (delta.changedConfigs.size === 0) return
    const { replicas, brokerId } = this.#options
    const areDefaultsChanged = hasOtherSettings(delta, brokerId)
    for (const partition of replicas.partitions()) {
      if (!areDefaultsChanged && !delta.changedConfigs.has(configKey(ConfigResourceType.TOPIC, partition.topic)))
        continue
      const config = this.#topicConfig(image, partition.topic)
      partition.log.setConfig(logConfigOf(config))
      partition.setSettings(config)
    }
  }

  async #applyPartition(
    topic: { readonly name: string; readonly id: Uuid },
    number: number,
    image: PartitionImage,
    config: TopicConfig,
  ): Promise<void> {
    const { replicas, logs, clock, logger, brokerId, followers, inSync } = this.#options
    const replicaIndex = image.replicas.indexOf(brokerId)
    if (replicaIndex === -1) return this.#removeReplica(topic.id, number)
    const existing = replicas.get(topic.id, number)
    if (existing !== undefined) {
      if (image.leaderEpoch === existing.leaderEpoch) {
        existing.update(image)
        return
      }
      const ended = followers.leave(existing)
      if (ended !== undefined) await ended
      existing.update(image)
      followers.follow(existing)
      return
    }
    const directoryId = image.directories[replicaIndex] ?? ZERO_UUID
    const hasDirectory = isRealDirectory(directoryId) && logs.directories.some(({ id }) => id === directoryId)
    try {
      const log = await logs.createLog({
        topic: topic.name,
        topicId: topic.id,
        partition: number,
        config: logConfigOf(config),
        ...(hasDirectory ? { directoryId } : {}),
        isKnown: this.#known.has(partitionKey(topic.id, number)),
      })
      replicas.removeOffline(topic.id, number)
      this.#resignedEpochs.delete(partitionKey(topic.id, number))
      const partition = new Partition({ log, brokerId, clock, image, settings: config, inSync })
      replicas.add(partition)
      followers.follow(partition)
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      // The others are served on; requests for this one are answered as if its disk were gone, which it is.
      replicas.addOffline(topic.id, number)
      if (this.#isStopped) return
      this.#resignWithoutLog(topic, number, image, config)
      if (error.isPassing) logs.later(RETRY_MS, () => this.#tryAgain(topic.id, number))
      const fields = { topic: topic.name, partition: number, error }
      if (error.isPassing) this.#retryLogger.error(fields, 'log cannot be opened')
      else logger.error(fields, 'log cannot be opened')
    }
  }

  /** A leader whose log cannot be created lets another in-sync replica lead, if enough of them remain for acks=all. */
  #resignWithoutLog(
    { name: topic, id: topicId }: { readonly name: string; readonly id: Uuid },
    partition: number,
    { leader, leaderEpoch, partitionEpoch, isr }: PartitionImage,
    { minInsyncReplicas }: TopicConfig,
  ): void {
    const { brokerId, inSync } = this.#options
    const others = isr.filter((id) => id !== brokerId)
    if (leader !== brokerId || others.length < minInsyncReplicas) return
    const key = partitionKey(topicId, partition)
    if (this.#resignedEpochs.get(key) === partitionEpoch) return
    this.#resignedEpochs.set(key, partitionEpoch)
    const isOpen = () => this.#image?.topicsById.get(topicId)?.partitions[partition]?.partitionEpoch === partitionEpoch
    const members = others.map((id) => ({ brokerId: id, brokerEpoch: inSync.epochOf(id) }))
    // Kafka's controllers reject a resignation, and it is not repeated within a partition epoch.
    const proposer = { topic, topicId, partition, isOpen, refused() {} }
    inSync.propose(proposer, { leaderEpoch, partitionEpoch, isr: members, isShrink: true })
  }

  /** Room on the disk and file descriptors come back: what wanted for them is made in the end, if it is still wanted. */
  async #tryAgain(topicId: Uuid, number: number): Promise<void> {
    const image = this.#image
    const topic = image?.topicsById.get(topicId)
    const partition = topic?.partitions[number]
    if (image === undefined || topic === undefined || partition === undefined) return
    await this.#applyPartition(topic, number, partition, this.#topicConfig(image, topic.name))
  }

  async #removeReplica(topicId: Uuid, number: number): Promise<void> {
    const { replicas, logs, logger, followers } = this.#options
    const partition = replicas.get(topicId, number)
    if (partition !== undefined) await followers.leave(partition)
    replicas.remove(topicId, number)
    this.#known.delete(partitionKey(topicId, number))
    this.#resignedEpochs.delete(partitionKey(topicId, number))
    try {
      await logs.deleteLog(topicId, number)
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      // When its folder can be read again it is one that the metadata does not know, and is set aside.
      logger.error({ topicId, partition: number, error }, 'log of a deleted partition stays where it is')
    }
  }

  /**
   * Logs that the metadata does not know. A crash may have come between the record that deleted their topic and the
   * end of the log; or the metadata log was lost, and then they are all that there is. So none is deleted.
   */
  async #setStraysAside(image: MetadataImage): Promise<void> {
    const { logs, brokerId } = this.#options
    for (const { topicId, partition } of [...logs.logs()]) {
      if (topicId === METADATA_TOPIC_ID) continue
      const known = image.topicsById.get(topicId)?.partitions[partition]
      if (known?.replicas.includes(brokerId)) continue
      await logs.setAside(topicId, partition)
    }
  }

  #topicConfig(image: MetadataImage, topic: string): TopicConfig {
    return topicConfigIn(image, this.#options.config(), topic)
  }
}

/**
 * The topic of a folder that has lost its `partition.metadata`. None where the cluster's metadata has the replica in
 * another directory of this broker: the folder may be left from a deleted topic of the same name.
 */
export function topicIdOfReplica(
  image: MetadataImage,
  folder: {
    readonly topic: string
    readonly partition: number
    readonly directoryId: Uuid
    readonly brokerId: number
    readonly ownIds: readonly Uuid[]
  },
): Uuid | undefined {
  const topic = image.topicsByName.get(folder.topic)
  const partition = topic?.partitions[folder.partition]
  if (topic === undefined || partition === undefined) return undefined
  const index = partition.replicas.indexOf(folder.brokerId)
  if (index === -1) return undefined
  const known = partition.directories[index]
  const isElsewhere = known !== undefined && known !== folder.directoryId && folder.ownIds.includes(known)
  return isElsewhere ? undefined : topic.id
}

/** How long after a failure for want of room the log is tried again. */
const RETRY_MS = 1_000

/** Ids up to 99 have meanings of their own: unassigned, lost, migrating. */
function isRealDirectory(id: Uuid): boolean {
  return !RESERVED_DIRECTORY.test(id)
}

const RESERVED_DIRECTORY = /^A{20}/
