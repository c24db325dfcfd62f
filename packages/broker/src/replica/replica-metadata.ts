import type { BrokerConfig, TopicConfig } from '@ottla/broker-config'
import {
  ConfigResourceType,
  configKey,
  hasOtherSettings,
  type ImageChanges,
  LINK_STATE,
  linkedTopicOf,
  type MetadataImage,
  type PartitionImage,
} from '@ottla/metadata'
import { type Clock, endsWithin, inTurns, type Logger, paced, rateLimited } from '@ottla/platform'
import { METADATA_TOPIC_ID, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { type LogManager, partitionKey, StorageError } from '@ottla/storage'
import type { Followers } from './followers.ts'
import type { LocalReplicas } from './local-replicas.ts'
import { logConfigOf, topicConfigIn } from './log-config.ts'
import { type InSyncReplicas, Partition } from './partition.ts'

const STALL_CHECK_MS = 1_000
const RETRY_LOG_INTERVAL_MS = 60_000
const ONLY_REPLICA_LOST =
  'the only replica of a partition was lost with its disk, and starts empty; reset the offsets of its groups, or they may skip new records'
const OLD_METADATA =
  'a log is newer than the metadata, so leader epochs are used twice; if the metadata was restored from ' +
  'a backup, stop the controller and run "ottla quorum recover"'
const UNCLEAN_LEADER =
  'this replica leads after an unclean election; a group past its log end may skip new records, and an open ' +
  'transaction may have lost its marker. Check "ottla groups describe" and "ottla transactions find-hanging --max-transaction-timeout 0"'

export interface ReplicaMetadataOptions {
  readonly replicas: LocalReplicas
  readonly logs: LogManager
  readonly clock: Clock
  readonly logger: Logger
  readonly brokerId: number
  /** Returns the current broker config. */
  readonly config: () => BrokerConfig
  readonly followers: Followers
  readonly inSync: InSyncReplicas
}

/**
 * Applies the metadata to this broker's replicas: creates and removes them, and sets their roles and configs. Only
 * metadata causes such changes.
 */
export class ReplicaMetadata {
  readonly #options: ReplicaMetadataOptions
  /** A rate-limited logger for transient errors, such as a full disk, which each partition retries every `RETRY_MS`. */
  readonly #retryLogger: Logger
  #image: MetadataImage | undefined
  /** Replicas that existed before this start but whose logs have not been found. */
  readonly #known = new Set<string>()
  /** For replicas without a log: the partition epoch in which this broker last asked to resign. */
  readonly #resignedEpochs = new Map<string, number>()
  /** The replicas with a change in flight. A change outlasts its image only while a log directory is stalled. */
  readonly #changing = new Map<string, { readonly topicId: Uuid; readonly number: number }>()
  #isStopped = false

  constructor(options: ReplicaMetadataOptions) {
    this.#options = options
    this.#retryLogger = rateLimited(options.logger, options.clock, RETRY_LOG_INTERVAL_MS)
  }

  /** Applies the whole image at startup, once the existing logs are open. */
  async applyImage(image: MetadataImage): Promise<void> {
    this.#image = image
    await this.#setStraysAside(image)
    const work: Promise<void>[] = []
    for (const topic of image.topicsById.values()) {
      const config = this.#topicConfig(image, topic.name)
      await inTurns(this.#options.clock, topic.partitions.entries(), ([number, partition]) => {
        if (partition.replicas.includes(this.#options.brokerId)) this.#known.add(partitionKey(topic.id, number))
        work.push(this.#applyPartition(topic, number, partition, config))
      })
    }
    await Promise.all(work)
    this.#forgetFound()
  }

  /** Called at shutdown. Log creations that are still queued then fail silently, and the next start repeats them. */
  stop(): void {
    this.#isStopped = true
  }

  /**
   * Stops tracking the replicas whose logs have been found. The broker needs to remember that a replica existed before
   * this start only while its log is missing.
   */
  #forgetFound(): void {
    for (const partition of this.#options.replicas.partitions()) {
      this.#known.delete(partitionKey(partition.topicId, partition.partition))
    }
  }

  /** Applies the changes since the previous image. */
  async applyDelta(image: MetadataImage, delta: ImageChanges): Promise<void> {
    this.#image = image
    // This comes first, so that a new leader never copies into a partition that an earlier leader has sealed.
    if (delta.changedConfigs.has(LINK_STATE.key)) {
      for (const partition of this.#options.replicas.partitions()) {
        if (!delta.removedTopics.has(partition.topicId)) partition.linked = linkedTopicOf(image, partition.topicId)
      }
    }
    const work: Promise<void>[] = []
    for (const topic of delta.removedTopics.values()) {
      await inTurns(this.#options.clock, topic.partitions.keys(), (number) => work.push(this.#change(topic.id, number)))
    }
    // Finish deletions first, because a topic that is deleted and recreated in one delta reuses its directory name.
    await this.#waitFor(work.splice(0))
    for (const [topicId, numbers] of delta.changedPartitions) {
      const topic = image.topicsById.get(topicId)
      if (topic === undefined) continue
      const config = this.#topicConfig(image, topic.name)
      await inTurns(this.#options.clock, numbers, (number) => work.push(this.#change(topicId, number, config)))
    }
    await this.#waitFor(work)
    if (this.#options.logs.stalledDirectories.size > 0) this.#resignChanging(image)
    this.#applyConfigs(image, delta)
  }

  /** Waits for changes, unless a disk hangs. All later metadata, even for other disks, would wait too. */
  async #waitFor(work: readonly Promise<void>[]): Promise<void> {
    if (work.length === 0) return
    const { clock, logs } = this.#options
    const done = Promise.all(work)
    while (!(await endsWithin(clock, STALL_CHECK_MS, done))) if (logs.stalledDirectories.size > 0) return
  }

  /** Brings one replica up to date with the newest image. `config` is its topic's config in that image, if known. */
  async #change(topicId: Uuid, number: number, config?: TopicConfig): Promise<void> {
    const image = this.#image
    const topic = image?.topicsById.get(topicId)
    const partition = topic?.partitions[number]
    const key = partitionKey(topicId, number)
    if (this.#changing.has(key)) return
    this.#changing.set(key, { topicId, number })
    try {
      if (!image || !topic || !partition) await this.#removeReplica(topicId, number)
      else await this.#applyPartition(topic, number, partition, config ?? this.#topicConfig(image, topic.name))
    } finally {
      this.#changing.delete(key)
    }
    if (this.#image === image || this.#isStopped) return
    await this.#change(topicId, number)
    const replica = this.#options.replicas.get(topicId, number)
    if (replica !== undefined) this.#configure(this.#image!, replica)
  }

  /** Gives up the leadership of the replicas that cannot take their role, because their disk hangs. */
  #resignChanging(image: MetadataImage): void {
    for (const { topicId, number } of this.#changing.values()) {
      const topic = image.topicsById.get(topicId)
      const partition = topic?.partitions[number]
      if (topic && partition) this.#resignWithoutLog(topic, number, partition, { minInsyncReplicas: 1 })
    }
  }

  #applyConfigs(image: MetadataImage, delta: ImageChanges): void {
    if (delta.changedConfigs.size === 0) return
    const { replicas, brokerId } = this.#options
    const areDefaultsChanged = hasOtherSettings(delta, brokerId)
    for (const partition of replicas.partitions()) {
      if (!areDefaultsChanged && !delta.changedConfigs.has(configKey(ConfigResourceType.TOPIC, partition.topic)))
        continue
      this.#configure(image, partition)
    }
  }

  #configure(image: MetadataImage, partition: Partition): void {
    const config = this.#topicConfig(image, partition.topic)
    partition.log.setConfig(logConfigOf(config, partition.topic, this.#options.config()))
    partition.setSettings(config)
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
      this.#reportUncleanLeader(existing)
      followers.follow(existing)
      return
    }
    const directoryId = image.directories[replicaIndex] ?? ZERO_UUID
    const hasDirectory = isRealDirectory(directoryId) && logs.directories.some(({ id }) => id === directoryId)
    const isOnLostDisk = isRealDirectory(directoryId) && !hasDirectory && logs.get(topic.id, number) === undefined
    try {
      const log = await logs.createLog({
        topic: topic.name,
        topicId: topic.id,
        partition: number,
        config: logConfigOf(config, topic.name, this.#options.config()),
        ...(hasDirectory ? { directoryId } : {}),
        isKnown: this.#known.has(partitionKey(topic.id, number)),
      })
      const fields = { topic: topic.name, partition: number, leaderEpoch: image.leaderEpoch }
      if (isOnLostDisk && image.replicas.length === 1) logger.error(fields, ONLY_REPLICA_LOST)
      if (log.leaderEpoch > image.leaderEpoch) logger.error({ ...fields, logEpoch: log.leaderEpoch }, OLD_METADATA)
      replicas.removeOffline(topic.id, number)
      this.#resignedEpochs.delete(partitionKey(topic.id, number))
      // A log from before this start may be left from an earlier assignment, for which no tombstones were kept.
      // Removing a replica bumps the leader epoch, so a log with the current epoch is from this assignment.
      const isCatchingUp = image.addingReplicas.includes(brokerId) && !image.isr.includes(brokerId)
      if (isCatchingUp && log.leaderEpoch !== image.leaderEpoch) log.markOutdated()
      const partition = new Partition({ log, brokerId, clock, image, settings: config, inSync })
      partition.linked = this.#image && linkedTopicOf(this.#image, topic.id)
      replicas.add(partition)
      this.#reportUncleanLeader(partition)
      followers.follow(partition)
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      // Keep serving the other partitions. Requests for this one get a storage error.
      replicas.addOffline(topic.id, number)
      if (this.#isStopped) return
      this.#resignWithoutLog(topic, number, image, config)
      if (error.isTransient) logs.later(RETRY_MS, () => this.#change(topic.id, number))
      const fields = { topic: topic.name, partition: number, error }
      if (error.isTransient) this.#retryLogger.error(fields, 'log cannot be opened')
      else logger.error(fields, 'log cannot be opened')
    }
  }

  #reportUncleanLeader({ topic, partition, image, isLeader, log }: Partition): void {
    if (!isLeader || image.leaderRecoveryState === 0) return
    const transactionOffsets = log
      .producers()
      .map((each) => each.currentTxnFirstOffset)
      .filter((offset) => offset >= 0)
    // An only replica is elected in this way after every crash.
    if (image.replicas.length === 1 && transactionOffsets.length === 0) return
    this.#options.logger.warn({ topic, partition, logEndOffset: log.logEndOffset, transactionOffsets }, UNCLEAN_LEADER)
  }

  /** Gives up leadership of a partition whose log cannot be created, if enough in-sync replicas remain for acks=all. */
  #resignWithoutLog(
    { name: topic, id: topicId }: { readonly name: string; readonly id: Uuid },
    partition: number,
    { leader, leaderEpoch, partitionEpoch, isr }: PartitionImage,
    { minInsyncReplicas }: Pick<TopicConfig, 'minInsyncReplicas'>,
  ): void {
    const { brokerId, inSync } = this.#options
    const others = isr.filter((id) => id !== brokerId)
    if (leader !== brokerId || others.length < minInsyncReplicas) return
    const key = partitionKey(topicId, partition)
    if (this.#resignedEpochs.get(key) === partitionEpoch) return
    this.#resignedEpochs.set(key, partitionEpoch)
    const isOpen = () => this.#image?.topicsById.get(topicId)?.partitions[partition]?.partitionEpoch === partitionEpoch
    const members = others.map((id) => ({ brokerId: id, brokerEpoch: inSync.epochOf(id) }))
    // Ignore a rejection: Apache Kafka's controllers always reject a leader's proposal to leave the ISR. The
    // resignation is not repeated within a partition epoch.
    const proposer = { topic, topicId, partition, isOpen, onProposalRejected() {} }
    inSync.propose(proposer, { leaderEpoch, partitionEpoch, isr: members, isShrink: true })
  }

  async #removeReplica(topicId: Uuid, number: number): Promise<void> {
    const { replicas, logs, clock, logger, followers } = this.#options
    const partition = replicas.get(topicId, number)
    if (partition !== undefined) await followers.leave(partition)
    replicas.remove(topicId, number)
    this.#known.delete(partitionKey(topicId, number))
    this.#resignedEpochs.delete(partitionKey(topicId, number))
    try {
      await paced(clock, () => logs.deleteLog(topicId, number))
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      // Only log the failure. When the directory is readable again, the log is found to be missing from the metadata
      // and is set aside as a stray log.
      logger.error({ topicId, partition: number, error }, 'cannot remove the log of a deleted partition')
    }
  }

  /**
   * Sets aside the logs that are not in the metadata, without deleting them. A crash may have interrupted their
   * deletion. But it is also possible that the metadata log was lost, and then these logs are the only copy of their
   * records.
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
 * Infers the topic id of a partition directory that has lost its `partition.metadata`. Returns `undefined` if the
 * metadata assigns the replica to another log directory of this broker, since the partition directory may then be left
 * over from a deleted topic of the same name.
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

/**
 * Whether a broker is in the ELR of a partition whose log is missing or has lost records. If it were elected, the intact
 * replicas would truncate those records too.
 */
export function isWronglyEligible(image: MetadataImage, logs: LogManager, brokerId: number): boolean {
  // A missing log may be in an offline directory, and is then not created again.
  const online = logs.directories.filter(({ failure }) => failure === undefined)
  const isCreatedAgain = (directoryId: Uuid | undefined) =>
    online.length === logs.directories.length || online.some(({ id }) => id === directoryId)
  return [...image.topicsById.values()].some(({ id, partitions }) =>
    partitions.some(
      ({ replicas, directories, eligibleLeaderReplicas }, number) =>
        replicas.length > 1 &&
        eligibleLeaderReplicas.includes(brokerId) &&
        (logs.get(id, number)?.hasLostRecords ?? isCreatedAgain(directories[replicas.indexOf(brokerId)])),
    ),
  )
}

/** The backoff before retrying a log creation that failed for lack of space. */
const RETRY_MS = 1_000

/** Whether a directory id is a real one. Ids up to 99 are reserved, for example for unassigned, lost and migrating. */
function isRealDirectory(id: Uuid): boolean {
  return !RESERVED_DIRECTORY.test(id)
}

const RESERVED_DIRECTORY = /^A{20}/
