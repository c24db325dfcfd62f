import { type BrokerConfig, findHiddenSettings, withDynamicConfigs } from '@ottla/broker-config'
import { type BrokerLifecycle, DirectoryReporter, startBrokerLifecycle, unlessStopped } from '@ottla/controller'
import {
  ConfigResourceType,
  changesBetween,
  configKey,
  EMPTY_IMAGE,
  hasDirectories,
  hasOtherSettings,
  type ImageChanges,
  linkStateOf,
  type MetadataImage,
  producerIdFloorOf,
} from '@ottla/metadata'
import { once, type Part } from '@ottla/platform'
import { newUuid, type Uuid } from '@ottla/protocol'
import { type LogManager, threadedCodecs } from '@ottla/storage'
import type { BrokerServices } from '../access/broker-services.ts'
import { Coordinators } from '../coordinator/coordinators.ts'
import { ProducerIds } from '../coordinator/producer-ids.ts'
import { ReplicaFetchers } from '../follower/replica-fetchers.ts'
import { handlers } from '../handlers/index.ts'
import { loggingAs } from '../instruments/log-levels.ts'
import { LagWatch } from '../lag/lag-watch.ts'
import type { LinkFetchers } from '../links/copy/link-fetchers.ts'
import { LinkHost } from '../links/link-host.ts'
import { logMetadataChanges } from '../log-metadata-changes.ts'
import { monitorBroker } from '../monitoring/broker-monitor.ts'
import { FetchSessions } from '../replica/fetch-sessions.ts'
import { FirstBatches } from '../replica/first-batches.ts'
import { IsrChanges } from '../replica/isr-changes.ts'
import { LocalReplicas } from '../replica/local-replicas.ts'
import { logConfigOf, storageConfigOf, topicConfigIn } from '../replica/log-config.ts'
import { isWronglyEligible, ReplicaMetadata, topicIdOfReplica } from '../replica/replica-metadata.ts'
import { replicationCounters } from '../replica/replication-metrics.ts'
import { ReplicationQuota } from '../replica/replication-quota.ts'
import { ValidatedTopics } from '../schemas/validated-topics.ts'
import { RequestMemory } from '../server/limits/request-memory.ts'
import { ResponseMemory } from '../server/limits/response-memory.ts'
import { ServedApis } from '../server/served-apis.ts'
import { listenersOf } from '../server/served-listeners.ts'
import { warnOfSettings } from '../setting-warnings.ts'
import type { TieredStorage } from '../tiered/tiered-storage.ts'
import type { Cluster } from './cluster.ts'
import { DynamicListeners } from './dynamic-listeners.ts'
import { type FaultWatch, watchFaults } from './fault-watch.ts'
import { NodeListeners, type OpenListener } from './node-listeners.ts'
import { withFollowerBuffer } from './node-network.ts'
import type { NodeParts } from './node-parts.ts'

/** The broker role of a node: its replicas, coordinators, client listeners and registration with the controller. */
export class BrokerRole {
  readonly #parts: NodeParts
  readonly #logs: LogManager
  readonly #cluster: Cluster
  readonly #responses: ResponseMemory
  readonly #fetchSessions: FetchSessions
  readonly #replicas: LocalReplicas
  readonly #fetchers: ReplicaFetchers
  readonly #isrChanges: IsrChanges
  readonly #faults: FaultWatch
  readonly #schemaTopics = new ValidatedTopics()
  readonly #links: LinkHost = new LinkHost(() => ({
    platform: loggingAs('kafka.server.ClusterLink', this.#parts.options.platform),
    brokerId: this.#config.nodeId,
    clusterId: this.#logs.clusterId,
    brokerEpoch: () => this.brokerEpoch,
    config: () => this.#config,
    metadata: this.#cluster.metadata,
    controller: this.#cluster.controller,
    coordinators: this.#coordinators,
    registries: this.#parts.options.linkRegistries,
    status: (link) => this.#linkFetchers?.status(link) ?? [],
  }))
  #config: BrokerConfig
  #monitored!: ReturnType<NodeParts['monitor']['brokerServices']>
  #coordinators!: Coordinators
  #lag!: LagWatch
  #listeners: NodeListeners | undefined
  #dynamicListeners!: DynamicListeners
  #registration: BrokerLifecycle | undefined
  #directoryReporter: DirectoryReporter | undefined
  #linkFetchers: LinkFetchers | undefined
  #areReplicasStopped = false
  #tiered: TieredStorage | undefined
  #unsubscribe = () => {}

  constructor(parts: NodeParts, cluster: Cluster) {
    const { options, logs, pool } = parts
    const { clock, random, logger, network } = options.platform
    this.#parts = parts
    this.#logs = logs
    this.#cluster = cluster
    this.#config = options.config
    this.#responses = ResponseMemory.beside(options.config.queuedMaxRequestBytes)
    const leaderQuota = new ReplicationQuota(
      () => clock.monotonicMs(),
      () => this.#config.leaderReplicationThrottledRate,
    )
    const counters = replicationCounters(options.platform.metrics)
    this.#replicas = new LocalReplicas({
      clock,
      logs,
      memory: this.#responses,
      pool,
      leaderQuota,
      counters,
      meter: parts.monitor.topics,
    })
    const image = () => cluster.metadata.image
    const brokerEpoch = () => this.brokerEpoch
    const config = () => this.#config
    this.#fetchers = new ReplicaFetchers({
      network: withFollowerBuffer(network, this.#config),
      protection: parts.security.toBrokers,
      clock,
      logger: logger.child({ logger: 'kafka.server.ReplicaFetcher' }),
      pool,
      config,
      image,
      brokerEpoch,
      counters,
      remote: () => this.#tiered,
    })
    this.#isrChanges = new IsrChanges({
      controller: { alterPartition: (request, context) => cluster.controller.alterPartition(request, context) },
      image,
      clock,
      logger,
      brokerId: options.config.nodeId,
      brokerEpoch,
      lagMaxMs: options.config.replicaLagTimeMaxMs,
      counters,
      partitions: () => this.#replicas.partitions(),
    })
    this.#faults = watchFaults(parts, cluster, {
      replicas: this.#replicas,
      fetchers: this.#fetchers,
      isrChanges: this.#isrChanges,
      others: () => this.#coordinators.others,
      currentConfig: config,
      server: () => this.server,
      registration: () => this.#registration!,
    })
    const slotCount = options.config.maxIncrementalFetchSessionCacheSlots
    const bytesMax = options.config.maxIncrementalFetchSessionCacheBytes
    this.#fetchSessions = new FetchSessions({ slotCount, bytesMax, clock, random })
  }

  /** The client listeners, with their bound ports. */
  get listeners(): readonly OpenListener[] {
    return this.#listeners?.open ?? []
  }

  get topics(): Pick<Coordinators['topics'], 'create'> {
    return this.#coordinators.topics
  }

  get server() {
    return this.#listeners!.server
  }

  get replicas(): Pick<LocalReplicas, 'partitions' | 'offlineCount' | 'damagedCount' | 'producerCount'> {
    return this.#replicas
  }

  get followers(): Pick<ReplicaFetchers, 'maxLag'> {
    return this.#fetchers
  }

  get fetchSessions(): FetchSessions {
    return this.#fetchSessions
  }

  /** The number of fetch requests that are waiting for records. */
  get waitingFetchCount(): number {
    return this.#replicas.waitCount
  }

  /** The broker epoch, which is stored in the clean shutdown file. -1 if this broker has not registered. */
  get brokerEpoch(): number {
    return this.#registration?.brokerEpoch ?? -1
  }

  /**
   * The components of the broker role, in the order in which they start. Requests are not handled until `serve` is
   * called.
   */
  get lifecycle(): readonly Part[] {
    return [
      {
        name: 'remote storage',
        start: () => this.#openTieredStorage(),
        stop: async () => this.#tiered?.close(),
      },
      {
        name: 'listeners',
        start: () => this.#listen(),
        stop: async () => this.#listeners?.stop(),
      },
      {
        // Register with the controller before opening replicas, so that they become leaders or followers based on
        // metadata that is at least as new as what this broker saw in its previous run.
        name: 'registration',
        start: () => this.#register(),
        stop: async () => this.#registration?.stop(),
      },
      {
        name: 'replicas',
        start: () => this.#openReplicas(),
        stop: async () => {
          // Stop applying metadata, because any log created from now on would have to be closed immediately.
          this.#unsubscribe()
          this.#areReplicasStopped = true
          this.#linkFetchers?.close()
          this.#isrChanges.stop()
          await this.#fetchers.close()
          this.#replicas.endAllWaits()
        },
      },
      {
        name: 'coordinators',
        start: async () => this.#coordinators.start(),
        stop: () => this.#coordinators.stop(),
      },
      {
        name: 'leadership',
        start: () => this.#unfence(),
        stop: async () => this.#registration?.shutdown(),
      },
      {
        name: 'tiering',
        start: async () => this.#tiered?.start(),
        stop: async () => this.#tiered?.stop(),
      },
      this.#links.part,
      this.#faults,
      ...(this.#parts.audit?.topicParts(() => ({
        controller: this.#cluster.controller,
        metadata: this.#cluster.metadata,
        replicas: this.#replicas,
        others: this.#coordinators.others,
      })) ?? []),
    ]
  }

  /**
   * Registers partition and group metrics, and returns the component that measures consumer lag. Call it after the
   * components in `lifecycle` have started.
   */
  monitoring(): Part {
    if (this.#parts.monitor.isDetailed) {
      monitorBroker(this.#parts.options.platform, {
        image: () => this.#cluster.metadata.image,
        config: () => this.#config,
        replicas: this.#replicas,
        followers: this.#fetchers,
        fetchSessions: this.#fetchSessions,
        coordinators: this.#coordinators,
        lag: this.#lag,
      })
    }
    return this.#lag.part
  }

  serve(): void {
    this.#parts.authorization.completeLoad()
    this.server.serve()
  }

  /** Stops following the replicas of a failed log directory, and reports the directory to the controller. */
  directoryFailed(id: Uuid): void {
    this.#fetchers.leaveOffline()
    this.#registration?.tellOfDirectories(id)
  }

  /** Fails the requests that wait for a stalled log directory, and moves the leadership of its partitions away. */
  directoryStalled(): void {
    for (const partition of this.#replicas.partitions()) if (partition.log.isStalled) partition.onStalled()
  }

  /** Reports a log's new directory to the controller after a move. */
  logMoved(): void {
    this.#directoryReporter?.check(this.#cluster.metadata.image)
  }

  async #openTieredStorage(): Promise<void> {
    if (!this.#config.remoteLogStorageSystemEnable) return
    const { platform, codecs = threadedCodecs, objects, s3ThreadModule } = this.#parts.options
    const { TieredStorage } = await loadTieredStorage()
    this.#tiered = await TieredStorage.open({
      platform: loggingAs('kafka.log.remote', platform),
      protection: this.#parts.security.toBrokers,
      config: () => this.#config,
      image: () => this.#cluster.metadata.image,
      controller: this.#cluster.controller,
      brokerEpoch: () => this.brokerEpoch,
      replicas: this.#replicas,
      logs: this.#logs,
      memory: this.#responses,
      codecs,
      objects,
      s3ThreadModule,
      clusterId: this.#logs.clusterId,
      shares: () => this.#coordinators.shares,
      readGroups: (partition) =>
        this.#coordinators.groups.runtimeAt(partition).run((shard) => ({ records: [], response: shard.progress() })),
    })
    this.#replicas.remote = this.#tiered
  }

  async #openReplicas(): Promise<void> {
    const { clock, logger } = this.#parts.options.platform
    const { metadata } = this.#cluster
    const { image } = metadata
    await this.#applyDynamicConfig(image)
    this.#logs.isFullyReplicated = ({ topic, partition }) => {
      const known = metadata.image.topicsByName.get(topic)?.partitions[partition]
      return known !== undefined && known.isr.length === known.replicas.length
    }
    this.#logs.onDamage = () => {
      this.#isrChanges.checkFollowers()
      this.#fetchers.reportDamage()
    }
    await this.#logs.openLogs(
      (topic) => logConfigOf(topicConfigIn(image, this.#config, topic), topic, this.#config),
      (folder) => topicIdOfReplica(image, { ...folder, brokerId: this.#config.nodeId, ownIds: this.#directoryIds() }),
      (topicId, number) => {
        const partition = image.topicsById.get(topicId)?.partitions[number]
        return partition?.directories[partition.replicas.indexOf(this.#config.nodeId)]
      },
    )
    if (isWronglyEligible(image, this.#logs, this.#config.nodeId)) {
      logger.warn({}, 'a log has lost records since the clean shutdown; registering again as after a crash')
      await this.#registration?.shutdown()
      await this.#register(-1)
    }
    const replicaMetadata = new ReplicaMetadata({
      replicas: this.#replicas,
      logs: this.#logs,
      clock,
      logger: logger.child({ logger: 'state.change.logger' }),
      brokerId: this.#config.nodeId,
      config: () => this.#config,
      followers: this.#fetchers,
      inSync: this.#isrChanges,
    })
    this.#isrChanges.start()
    await replicaMetadata.applyImage(image)
    if (linkStateOf(image).links.size > 0) await this.#startLinkFetchers(image)
    warnOfSettings(logger, image, EMPTY_IMAGE, image.configs.keys())
    const apply = (next: MetadataImage, changes: ImageChanges) => this.#apply(next, changes, replicaMetadata)
    // Catch up with the metadata that was published while the logs were opening.
    for (let last = image; metadata.image !== last;) {
      const next = metadata.image
      await apply(next, changesBetween(last, next))
      last = next
    }
    const unsubscribe = metadata.subscribe(apply)
    const stopWatching = this.#watchBrokers()
    this.#unsubscribe = () => {
      unsubscribe()
      stopWatching()
      replicaMetadata.stop()
    }
  }

  /**
   * Makes partition leaders stop waiting for a follower as soon as its broker is fenced. This needs its own metadata
   * listener, because leaders read broker states from the published image, which changes only after `#apply` has
   * finished. Returns the function that removes the listener.
   */
  #watchBrokers(): () => void {
    const { metadata } = this.#cluster
    let known = metadata.image.brokers
    return metadata.onMoved(({ brokers }) => {
      if (brokers !== known) this.#isrChanges.checkFollowers()
      known = brokers
    })
  }

  async #apply(next: MetadataImage, changes: ImageChanges, replicaMetadata: ReplicaMetadata): Promise<void> {
    const { logger } = this.#parts.options.platform
    logMetadataChanges(logger, next, changes)
    if (changes.changedConfigs.size > 0) warnOfSettings(logger, next, changes.base, changes.changedConfigs)
    if (hasOtherSettings(changes, this.#config.nodeId)) {
      await this.#applyDynamicConfig(next)
      await this.#fetchers.spread()
    }
    await replicaMetadata.applyDelta(next, changes)
    this.#fetchers.closeUnused()
    this.#tiered?.apply(next, changes)
    if (this.#linkFetchers !== undefined) this.#linkFetchers.apply(next, changes)
    else if (linkStateOf(next).links.size > 0) await this.#startLinkFetchers(next)
    // Report the log directories of new replicas only if this broker has several directories: with one, the controller
    // can assign it without a report. A report is also needed when directory ids are first enabled.
    const isNew = hasDirectories(next.features) && !hasDirectories(changes.base.features)
    const isUnknown = this.#logs.directories.length > 1 && changes.changedPartitions.size > 0
    if (isNew || isUnknown) this.#directoryReporter?.check(next)
  }

  async #startLinkFetchers(image: MetadataImage): Promise<void> {
    const { LinkFetchers } = await loadLinkFetchers()
    if (this.#areReplicasStopped) return
    const { clock, logger, metrics } = loggingAs('kafka.server.ClusterLink', this.#parts.options.platform)
    this.#linkFetchers = new LinkFetchers({ clock, logger, metrics, control: this.#links, replicas: this.#replicas })
    this.#linkFetchers.apply(image)
  }

  async #listen(): Promise<void> {
    this.#monitored = this.#parts.monitor.brokerServices(this.#cluster.metadata)
    this.#coordinators = this.#makeCoordinators()
    this.#lag = new LagWatch({
      platform: this.#parts.options.platform,
      config: () => this.#config,
      image: () => this.#cluster.metadata.image,
      replicas: this.#replicas,
      coordinators: this.#coordinators,
      logs: this.#logs,
      hasMetrics: this.#parts.monitor.isDetailed,
      keepsHistoryByDefault: this.#parts.options.lagHistoryByDefault ?? true,
    })
    const apis = new ServedApis(handlers, {
      listener: 'broker',
      isUnstableEnabled: this.#config.unstableApiVersionsEnable,
      unlistedKeys: this.#parts.monitor.unlistedApiKeys,
    })
    const listeners = new NodeListeners({
      parts: this.#parts,
      config: () => this.#config,
      memory: new RequestMemory(this.#config.queuedMaxRequestBytes),
      responses: this.#responses,
      services: this.#services(apis),
      apis,
      endWaits: (connectionId) => {
        this.#coordinators.shares.service?.endWaits(connectionId)
        this.#replicas.endWaits(connectionId)
      },
      onClosed: (connectionId) => this.#coordinators.shares.service?.connectionClosed(connectionId),
    })
    await listeners.listen(listenersOf(this.#config).forClients)
    this.#listeners = listeners
    this.#dynamicListeners = new DynamicListeners(this.#parts, listeners)
  }

  async #register(previousBrokerEpoch = this.#logs.previousBrokerEpoch ?? -1): Promise<void> {
    const { clock, random, logger } = this.#parts.options.platform
    const { controller, metadata } = this.#cluster
    const registering = startBrokerLifecycle({
      controller,
      metadata,
      clock,
      logger,
      brokerId: this.#config.nodeId,
      clusterId: this.#logs.clusterId,
      incarnationId: newUuid(random),
      endpoints: this.#dynamicListeners.endpoints,
      rack: this.#config.brokerRack ?? null,
      directoryIds: this.#directoryIds(),
      offlineDirectoryIds: () => this.#offlineDirectoryIds(),
      cordonedDirectoryIds: () => this.#cordonedDirectoryIds(),
      describeDirectories: async () =>
        (await this.#logs.describe()).filter(({ path }) => this.#config.logDirs.includes(path)),
      findLog: (topicId, partition) => this.#logs.get(topicId, partition),
      directoryFailureTimeoutMs: this.#config.logDirFailureTimeoutMs,
      onDirectoryUnheard: (id) => this.#onDirectoryReportTimeout(id),
      previousBrokerEpoch,
      registrationTimeoutMs: this.#config.initialBrokerRegistrationTimeoutMs,
      heartbeatIntervalMs: this.#config.brokerHeartbeatIntervalMs,
      controlledShutdownTimeoutMs: CONTROLLED_SHUTDOWN_MS,
    })
    try {
      this.#registration = await unlessStopped(registering, this.#parts.options.stopSignal)
    } catch (error) {
      // The start was aborted, but the registration request may still succeed later. If it does, stop the
      // registration's heartbeats.
      registering.then(
        (late) => late.stop(),
        () => undefined,
      )
      throw error
    }
  }

  async #unfence(): Promise<void> {
    const { logger } = this.#parts.options.platform
    const { controller, metadata } = this.#cluster
    await unlessStopped(this.#registration!.unfence(), this.#parts.options.stopSignal)
    this.#directoryReporter = new DirectoryReporter({
      controller,
      logger,
      brokerId: this.#config.nodeId,
      brokerEpoch: () => this.brokerEpoch,
      retryLater: (retry) => this.#logs.later(DIRECTORY_REPORT_RETRY_MS, async () => retry(metadata.image)),
      directoryOf: (topicId, partition) => {
        const log = this.#logs.get(topicId, partition)
        return log === undefined ? undefined : this.#logs.directoryOf(log).id
      },
      isLost: (topicId, partition) =>
        this.#replicas.isOffline(topicId, partition) && this.#offlineDirectoryIds().length > 0,
    })
    this.#directoryReporter.check(metadata.image)
    // Finish reporting directories before clients get any metadata.
    await this.#directoryReporter.idle()
  }

  #makeCoordinators(): Coordinators {
    const { platform, codecs, expiryClock } = this.#parts.options
    const { network, clock, random, logger, metrics } = loggingAs('kafka.coordinator', platform)
    const { controller, metadata } = this.#cluster
    return new Coordinators({
      protection: this.#parts.security.toBrokers,
      network,
      clock: expiryClock ?? clock,
      random,
      logger,
      metrics,
      controller,
      metadata,
      codecs,
      quotas: this.#monitored.quotas,
      schemaTopics: this.#schemaTopics,
      schemaIds: this.#parts.options.schemaIds,
      brokerId: this.#config.nodeId,
      replicas: this.#replicas,
      config: () => this.#config,
    })
  }

  #services(apis: ServedApis): BrokerServices {
    const { platform, admission, schemaIds } = this.#parts.options
    const { clock, random, logger } = loggingAs('kafka.server.KafkaApis', platform)
    const { controller, metadata } = this.#cluster
    const { groups, transactions, admission: routes, topics } = this.#coordinators
    const brokerId = this.#config.nodeId
    const currentConfig = () => this.#config
    return {
      brokerId,
      clusterId: this.#logs.clusterId,
      authorizer: this.#parts.authorization.authorizer,
      get config() {
        return currentConfig()
      },
      clock,
      random,
      logger,
      metadata,
      controller,
      quorum: undefined,
      links: this.#links,
      faults: this.#faults,
      replicas: this.#replicas,
      groups,
      shares: this.#coordinators.shares,
      lag: this.#lag,
      settingTimes: once(async () => {
        const { SettingTimes } = await loadSettingTimes()
        return new SettingTimes({ log: this.#cluster.log, metadata, clock, logger })
      }),
      transactions,
      admission: admission?.(transactions) ?? routes,
      coordinatorTopics: topics,
      fetchSessions: this.#fetchSessions,
      firstBatches: new FirstBatches(clock),
      ...this.#monitored,
      schemaIds,
      validateListeners: (dynamicBroker) =>
        this.#dynamicListeners.validate({ ...this.#config.layers, dynamicBroker }, metadata.image),
      schemaTopics: this.#schemaTopics,
      producerIds: new ProducerIds({
        clock,
        logger,
        controller,
        brokerId,
        brokerEpoch: () => this.brokerEpoch,
        floor: () => producerIdFloorOf(metadata.image),
      }),
      apis,
    }
  }

  /** Returns the ids of the online directories for replicas. A directory used only for the metadata log is excluded. */
  #directoryIds(): Uuid[] {
    const { logDirs } = this.#config
    return this.#logs.directories
      .filter(({ path, failure }) => logDirs.includes(path) && failure === undefined)
      .map(({ id }) => id)
  }

  #cordonedDirectoryIds(): Uuid[] {
    const own = this.#directoryIds()
    return this.#logs.directories.filter(({ id, isCordoned }) => isCordoned && own.includes(id)).map(({ id }) => id)
  }

  #offlineDirectoryIds(): Uuid[] {
    return this.#logs.directories.filter(({ failure }) => failure !== undefined).map(({ id }) => id)
  }

  /**
   * Stops the node if a failed log directory cannot be reported to the controller. Otherwise the directory's partitions
   * would keep a leader that cannot serve them.
   */
  #onDirectoryReportTimeout(id: Uuid): void {
    const path = this.#logs.directories.find((directory) => directory.id === id)?.path
    const { logDirFailureTimeoutMs } = this.#config
    const message = `the controller could not be notified within ${logDirFailureTimeoutMs} ms that ${path} has failed`
    this.#parts.options.onFatal?.(new Error(message))
  }

  #setCordoned(paths: readonly string[]): void {
    const before = this.#cordonedDirectoryIds().join()
    this.#logs.setCordoned(paths)
    if (this.#cordonedDirectoryIds().join() !== before) this.#registration?.tellOfDirectories()
  }

  async #applyDynamicConfig(image: MetadataImage): Promise<void> {
    const textsOf = (name: string) => image.configs.get(configKey(ConfigResourceType.BROKER, name)) ?? new Map()
    const { config, problems } = withDynamicConfigs(this.#config, {
      allBrokers: textsOf(''),
      thisBroker: textsOf(String(this.#config.nodeId)),
    })
    this.#config = config
    const { cleaner, moveBytesPerSecondMax } = storageConfigOf(config)
    if (cleaner !== undefined) this.#logs.setCleanerConfig(cleaner)
    this.#logs.setProducerIdExpiration(config.producerIdExpirationMs)
    this.#logs.setMoveRate(moveBytesPerSecondMax)
    this.#setCordoned(config.cordonedLogDirs)
    this.#listeners?.limitAddresses()
    if (problems.length > 0)
      this.#parts.options.platform.logger.warn({ problems }, 'settings in the metadata log are unreadable')
    const hidden = findHiddenSettings(config)
    if (hidden.length > 0) this.#parts.options.platform.logger.warn({ hidden }, HIDDEN_SETTINGS_WARNING)
    if (await this.#dynamicListeners.apply(config, image))
      this.#registration?.advertise(this.#dynamicListeners.endpoints)
  }
}

const HIDDEN_SETTINGS_WARNING =
  'settings of the file have no effect, because the cluster stores other values; change those with ottla configs set'
const CONTROLLED_SHUTDOWN_MS = 10_000
const DIRECTORY_REPORT_RETRY_MS = 1_000

/** Loads the code for tiered storage, if it is turned on. */
export const loadTieredStorage = once(() => import('../tiered/tiered-storage.ts'))

/** Loads the code that copies linked topics, when the first cluster link appears. */
export const loadLinkFetchers = once(() => import('../links/copy/link-fetchers.ts'))

/** Loads the code for config change times, when a client first asks for them. */
export const loadSettingTimes = once(() => import('../setting-times.ts'))
