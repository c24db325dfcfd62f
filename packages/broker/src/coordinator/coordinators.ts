import { type BrokerConfig, groupSessionProblem, groupValuesOutOfLimits } from '@ottla/broker-config'
import type { ConnectionProtection } from '@ottla/client/connection'
import type { Controller } from '@ottla/controller'
import { GroupShard, TransactionShard } from '@ottla/coordinator'
import {
  CONSUMER_OFFSETS,
  ConfigResourceType,
  configKey,
  type ImageChanges,
  type MetadataImage,
  type MetadataPublisher,
  TRANSACTION_STATE,
} from '@ottla/metadata'
import { type Clock, type Logger, type Metrics, type Network, type Random, RecentMap } from '@ottla/platform'
import { type Codecs, threadedCodecs } from '@ottla/storage'
import { AdmissionRoutes } from './admission-routes.ts'
import { CoordinatorHost } from './coordinator-host.ts'
import { groupMeter, observeCoordinators, runtimeMeter, verificationMeter } from './coordinator-metrics.ts'
import { deriveOnce } from './derive-once.ts'
import { groupConfigOf, resolveAssignors } from './group-config.ts'
import { InternalTopics } from './internal-topics.ts'
import { MarkerRoutes } from './marker-routes.ts'
import { OtherBrokers } from './other-brokers.ts'
import { ShareHost, type ShareParts } from './share-host.ts'
import { topicViewOf } from './topic-view.ts'
import { type TransactionAdmission, TransactionCoordinator, transactionConfigOf } from './transaction-coordinator.ts'
import { TransactionMarkerSender } from './transaction-marker-sender.ts'
import { TransactionMarkers } from './transaction-markers.ts'

export interface CoordinatorsOptions extends Pick<ShareParts, 'quotas' | 'schemaTopics' | 'schemaIds'> {
  readonly brokerId: number
  readonly network: Network
  /** TLS and SASL for connections to other nodes. */
  readonly protection?: ConnectionProtection
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  readonly replicas: ShareParts['replicas']
  readonly config: () => BrokerConfig
  /** Compression codecs. The simulator passes synchronous ones. */
  readonly codecs: Codecs | undefined
}

/** The maximum decompressed size of one batch in a coordinator's log. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024
const STALE_OFFSETS = "a group's offsets are older than their recreated topic, so it may skip records; reset them"

/** The group, transaction and share coordinators of one broker. They load no partitions until `start` is called. */
export class Coordinators {
  readonly topics: InternalTopics
  readonly groups: CoordinatorHost<GroupShard>
  readonly transactions: TransactionCoordinator
  readonly #transactionHost: CoordinatorHost<TransactionShard>
  /** Verifies or adds transaction partitions at the coordinator, on whichever broker it runs. */
  readonly admission: TransactionAdmission
  readonly others: OtherBrokers
  readonly shares: ShareHost
  readonly #metadata: MetadataPublisher
  readonly #logger: Logger
  readonly #config: () => BrokerConfig
  /** The image whose changes the groups were last notified of. `metadata.image` follows only after all listeners. */
  #notifiedImage: MetadataImage | undefined
  readonly #clock: Clock
  /** The time at which this broker learned of each recent deletion of a topic. */
  readonly #deletedAtMs = new RecentMap<number>({ sizeMax: 10_000, idleMsMax: 86_400_000 })
  readonly #checkedRuntimes = new WeakSet<object>()
  #unsubscribe: (() => void) | undefined

  constructor(options: CoordinatorsOptions) {
    const { brokerId, clock, random, logger, metadata, replicas, config, metrics, codecs = threadedCodecs } = options
    const meter = groupMeter(metrics)
    this.#metadata = metadata
    this.#logger = logger
    this.#clock = clock
    this.#config = config
    this.topics = new InternalTopics(options)
    const image = () => metadata.image
    const groupConfig = deriveOnce(config, image, groupConfigOf)
    const topicView = deriveOnce(
      config,
      () => this.#notifiedImage ?? image(),
      (_config, current) => topicViewOf(current),
    )
    const transactionConfig = deriveOnce(config, image, transactionConfigOf)
    const decode: ShareParts['decode'] = (batch) => codecs.decode(batch, BATCH_BYTES_MAX)
    const host = { brokerId, clock, logger, replicas, config, image, decode }
    this.groups = new CoordinatorHost<GroupShard>({
      topic: CONSUMER_OFFSETS,
      ...host,
      appendTimeoutMs: () => config().offsetsCommitTimeoutMs,
      meter: runtimeMeter(metrics, 'group'),
      makeShard: (_partition, timers) =>
        new GroupShard({ timers, clock, random, logger, meter, config: groupConfig, topics: topicView }),
    })
    const markers = new TransactionMarkers({
      clock,
      replicas,
      image,
      timeoutMs: () => config().requestTimeoutMs,
      coordinatorPartition: (topic, partition) =>
        topic === CONSUMER_OFFSETS ? this.groups.runtimeAt(partition) : this.#transactionHost.runtimeAt(partition),
    })
    this.others = new OtherBrokers({ ...options, image })
    const routes = new MarkerRoutes({ brokerId, image, here: markers, others: this.others, clock })
    this.#transactionHost = new CoordinatorHost<TransactionShard>({
      topic: TRANSACTION_STATE,
      ...host,
      appendTimeoutMs: () => config().requestTimeoutMs,
      meter: runtimeMeter(metrics, 'transaction'),
      makeShard: (partition, timers, leaderEpoch) =>
        new TransactionShard({
          timers,
          clock,
          logger,
          config: transactionConfig,
          effects: new TransactionMarkerSender({
            clock,
            logger,
            markers: routes,
            image,
            coordinatorEpoch: leaderEpoch,
            complete: (end) => this.transactions.complete(partition, end),
          }),
        }),
    })
    this.transactions = new TransactionCoordinator({ host: this.#transactionHost, markers, clock, config })
    this.admission = new AdmissionRoutes({
      brokerId,
      image,
      here: this.transactions,
      config,
      others: this.others,
      clock,
      meter: verificationMeter(metrics),
    })
    const { groups, topics, others } = this
    this.shares = new ShareHost({ ...options, image, decode, groups, topics, others })
    observeCoordinators(metrics, clock, {
      group: groups,
      transaction: this.#transactionHost,
      share: this.shares.states,
    })
  }

  start(): void {
    const resolved = resolveAssignors(this.#config())
    if (resolved.unknown.length > 0)
      this.#logger.warn(resolved, 'group.consumer.assignors has unknown assignors, which are ignored')
    this.groups.apply(this.#metadata.image)
    this.#transactionHost.apply(this.#metadata.image)
    this.shares.states.apply(this.#metadata.image)
    this.#checkNewGroupPartitions()
    this.#unsubscribe = this.#metadata.subscribe((image, delta) => this.#onMetadata(image, delta))
  }

  /** Completes all waiting requests, and stops using the logs and other brokers. */
  async stop(): Promise<void> {
    this.#unsubscribe?.()
    // Stop the transaction coordinator first, so that it sends no more markers to the group coordinator.
    this.#transactionHost.stop()
    this.shares.stop()
    this.groups.stop()
    await this.others.close()
  }

  #onMetadata(image: MetadataImage, delta: ImageChanges): void {
    this.#notifiedImage = image
    this.others.apply(image)
    this.groups.apply(image)
    this.#transactionHost.apply(image)
    this.shares.onMetadata(image, delta)
    this.#warnOfGroupLimits(image, delta)
    this.#notifyTopicChanges(image, delta)
    this.#checkNewGroupPartitions()
    if (delta.removedTopics.size === 0) return
    const names = [...delta.removedTopics.values()].map(({ name }) => name)
    for (const name of names) this.#deletedAtMs.set(name, this.#clock.now(), this.#clock.monotonicMs())
    // Offsets without a topic id would apply to a new topic of that name, so a loading partition must delete them too.
    // If that topic exists already, they may be its own, committed at the previous coordinator.
    const isRecreated = names.some((name) => image.topicsByName.has(name))
    // Delete the committed offsets of the removed topics in the background, so that metadata publishing does not wait.
    // Any offsets that this misses are removed when they expire.
    this.groups
      .runOnAll((shard) => shard.deleteTopics(names, delta.removedTopics), isRecreated ? 'run' : 'runWhenLoaded')
      .catch((error: unknown) => {
        this.#logger.warn(
          { topics: names, error },
          'failed to remove the offsets of deleted topics; they remain until they expire',
        )
      })
  }

  /** Handles the deletions of topics that the previous coordinator has missed, because it was dead. */
  #checkNewGroupPartitions(): void {
    for (const runtime of this.groups.runtimes()) {
      if (this.#checkedRuntimes.has(runtime)) continue
      this.#checkedRuntimes.add(runtime)
      const takenMs = this.#clock.now()
      const deletedAtMs = (topic: string) => {
        const atMs = this.#deletedAtMs.get(topic, this.#clock.monotonicMs())
        // `#onMetadata` handles the deletions during the load.
        return atMs !== undefined && atMs < takenMs ? atMs : undefined
      }
      runtime
        .runWhenLoaded((shard) => shard.deleteMissedTopics(deletedAtMs))
        .then((stale) => {
          for (const fields of stale) this.#logger.warn(fields, STALE_OFFSETS)
        })
        .catch((error: unknown) => this.#logger.debug({ error }, 'the offsets of deleted topics were not checked'))
    }
  }

  /**
   * Warns about changed group configs that are outside the broker's limits. Nothing has to be applied here, because
   * groups read their configs at each heartbeat.
   */
  #warnOfGroupLimits(image: MetadataImage, delta: ImageChanges): void {
    for (const key of delta.changedConfigs) {
      const own = image.configs.get(key)
      if (own === undefined || !key.startsWith(GROUP_KEYS)) continue
      const settings = groupValuesOutOfLimits(this.#config(), own)
      const groupId = key.slice(GROUP_KEYS.length)
      if (settings.length > 0)
        this.#logger.warn({ groupId, settings }, 'group settings are beyond the limits of this broker')
      const problem = groupSessionProblem(this.#config(), own)
      if (problem !== undefined) this.#logger.warn({ groupId, problem }, 'members of the group would time out')
    }
  }

  /**
   * Notifies the groups of created, changed and deleted topics. A partition that is still loading sees the current
   * topics when it finishes.
   */
  #notifyTopicChanges(image: MetadataImage, delta: ImageChanges): void {
    const names: string[] = []
    let hasNew = false
    for (const topicId of delta.changedPartitions.keys()) {
      const topic = image.topicsById.get(topicId)
      if (topic === undefined) continue
      const before = delta.base.topicsById.get(topicId)
      if (before === undefined) hasNew = true
      names.push(topic.name)
    }
    for (const { name } of delta.removedTopics.values()) names.push(name)
    if (names.length === 0) return
    for (const runtime of this.groups.runtimes()) runtime.peek((shard) => shard.topicsChanged(names, hasNew))
  }
}

const GROUP_KEYS = configKey(ConfigResourceType.GROUP, '')
