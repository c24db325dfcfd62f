import { Lifecycle, MemoryPool, type Timer } from '@ottla/platform'
import type { Permissions } from '@ottla/security/acl'
import type { PartitionLog } from '@ottla/storage'
import { NodeSecurity } from './authentication/node-security.ts'
import type { Health } from './monitoring/health.ts'
import type { BrokerOptions } from './node/broker-options.ts'
import { BrokerRole } from './node/broker-role.ts'
import { ControllerRole } from './node/controller-role.ts'
import { watchDisks } from './node/disk-watch.ts'
import { watchLaterMetadata } from './node/later-metadata.ts'
import { abortStartWithoutStorage, probeForRoom } from './node/metadata-storage-guards.ts'
import { NodeAuthorization } from './node/node-authorization.ts'
import { NodeDenials } from './node/node-denials.ts'
import { type OpenFolders, openFolders } from './node/node-folders.ts'
import type { OpenListener } from './node/node-listeners.ts'
import { NodeMonitor } from './node/node-monitor.ts'
import { withSocketSettings } from './node/node-network.ts'
import type { NodeParts } from './node/node-parts.ts'
import { ObserverRole } from './node/observer-role.ts'
import { observeFetchSessions, observeNode, observeReplicas } from './node-gauges.ts'
import { replicationMetrics } from './replica/replication-metrics.ts'
import type { AuthorizableRequest } from './security/authorizer.ts'
import type { SocketServer } from './server/socket-server.ts'

/**
 * One node of a cluster: its log directories, plus the controller role, the broker role or both, as `process.roles`
 * says. The log directories are opened first, then the controller starts, then the broker. They stop in reverse order.
 * Nodes in the same process share no state.
 */
export class Broker {
  readonly #options: BrokerOptions
  readonly #lifecycle = new Lifecycle()
  readonly #pool: MemoryPool
  readonly #monitor: NodeMonitor
  #folders!: OpenFolders
  #authorization!: NodeAuthorization
  #controller: ControllerRole | undefined
  #broker: BrokerRole | undefined
  #trimTimer: Timer | undefined

  /** Starts a node. Resolves when it serves requests. */
  static async start(options: BrokerOptions): Promise<Broker> {
    const start = new AbortController()
    const stopSignal = options.stopSignal ? AbortSignal.any([options.stopSignal, start.signal]) : start.signal
    const platform = { ...options.platform, network: withSocketSettings(options.platform.network, options.config) }
    const broker = new Broker({ ...options, platform, stopSignal })
    const endWatch = abortStartWithoutStorage(broker.#monitor.metadataStorage, start)
    await broker.#start().finally(endWatch)
    return broker
  }

  private constructor(options: BrokerOptions) {
    this.#monitor = new NodeMonitor(options)
    this.#options = this.#monitor.optionsLoggingAs('kafka.server')
    this.#pool = options.pool ?? new MemoryPool(POOL_BYTES_MAX, POOL_PIECE_BYTES_MIN)
  }

  get clusterId(): string {
    return this.#folders.logs.clusterId
  }

  get nodeId(): number {
    return this.#options.config.nodeId
  }

  /** The client listeners, with their bound ports. Empty if the node is not a broker. */
  get listeners(): readonly OpenListener[] {
    return this.#broker?.listeners ?? []
  }

  /** The controller listeners, for admin tools and other nodes. Empty if the node is not a controller. */
  get controllerListeners(): readonly OpenListener[] {
    return this.#controller?.listeners ?? []
  }

  /** Whether the log directories were formatted during this start. */
  get isNewlyFormatted(): boolean {
    return this.#folders.isNewlyFormatted
  }

  get logDirectories(): readonly string[] {
    return this.#folders.logs.directories.map(({ path }) => path)
  }

  /** The number of fetch requests that are waiting for records. */
  get waitingFetchCount(): number {
    return this.#broker?.waitingFetchCount ?? 0
  }

  /** Whether this node is ready for clients, for a readiness probe. */
  get health(): Health {
    return this.#monitor.health
  }

  /** Whether this node is ready and has caught up with the others, so that a rolling restart may stop the next node. */
  get syncHealth(): Health {
    return this.#monitor.syncHealth
  }

  /**
   * Returns a user's permissions according to this node's authorizer. Other servers that run in the same process use
   * this.
   */
  permissionsOf(user: Pick<AuthorizableRequest, 'principal' | 'clientHost'>): Permissions {
    return this.#authorization.permissionsOf(user)
  }

  /**
   * Creates a topic in the broker's own name, unless it exists.
   * @internal
   */
  async createTopic(topic: Parameters<BrokerRole['topics']['create']>[0]): Promise<void> {
    if (this.#broker === undefined) throw new Error('a node without the broker role cannot create topics')
    await this.#broker.topics.create(topic)
  }

  /**
   * Shuts down cleanly: hands over leadership, completes pending requests, and closes the logs so that they need no
   * recovery. Idempotent.
   */
  stop(): Promise<void> {
    this.#trimTimer?.cancel()
    return this.#lifecycle.stop()
  }

  /** Syncs all logs to disk, so that the records written so far survive a power loss. */
  async flush(): Promise<void> {
    await Promise.all([...this.#folders.logs.logs()].map((log) => this.#flushLog(log)))
  }

  async #flushLog(log: PartitionLog): Promise<void> {
    try {
      await log.flush()
    } catch (error) {
      // Ignore the error if the topic was deleted during the flush.
      if (this.#folders.logs.get(log.topicId, log.partition) === log) throw error
    }
  }

  async #start(): Promise<void> {
    const { platform, config } = this.#options
    const isAudited = (config.auditLogDir ?? config.auditLogTopic) !== undefined
    const audit = isAudited ? new (await import('./audit/audit-log.ts')).AuditLog(platform, config) : undefined
    const security = new NodeSecurity(
      platform,
      config,
      audit?.hooksAround(this.#options.authentication) ?? this.#options.authentication,
    )
    await this.#lifecycle.start([
      ...(audit?.fileParts() ?? []),
      // Security starts before storage, so that a bad certificate or login fails the start before a log directory is
      // changed.
      { name: 'security', start: () => security.start(), stop: () => security.stop() },
      {
        name: 'folders',
        start: () => this.#openFolders(),
        stop: () => this.#folders.logs.shutdown({ brokerEpoch: this.#broker?.brokerEpoch ?? -1 }),
      },
    ])
    const stalls = { metadata: this.#monitor.metadataStorage, onStalled: () => this.#broker?.directoryStalled() }
    await this.#lifecycle.start([watchDisks(this.#options, this.#folders, stalls)])
    const denials = new NodeDenials(platform, () => security.controllerPrincipal)
    const authorization = new NodeAuthorization(this.#options, audit, denials)
    this.#authorization = authorization
    const parts: NodeParts = {
      options: this.#options,
      authorization,
      denials,
      audit,
      security,
      logs: this.#folders.logs,
      pool: this.#pool,
      monitor: this.#monitor,
    }
    const servers: SocketServer[] = []
    const cluster = config.processRoles.includes('controller')
      ? new ControllerRole({ ...parts, options: this.#monitor.optionsLoggingAs('org.apache.kafka.controller') })
      : new ObserverRole({ ...parts, options: this.#monitor.optionsLoggingAs('org.apache.kafka.raft') })
    await this.#lifecycle.start([{ name: 'metadata', start: () => cluster.start(), stop: () => cluster.stop() }])
    watchLaterMetadata(cluster.metadata, platform.logger, (error) => this.#options.onFatal?.(error))
    await security.follow(cluster.metadata)
    if (cluster instanceof ControllerRole) {
      this.#controller = cluster
      servers.push(cluster.server)
    }
    if (config.processRoles.includes('broker')) {
      const broker = new BrokerRole(parts, cluster)
      this.#broker = broker
      await this.#lifecycle.start(broker.lifecycle).catch((error: unknown) => {
        throw denials.explain(error)
      })
      servers.push(broker.server)
      observeFetchSessions(platform.metrics, broker.fetchSessions)
      observeReplicas(platform.metrics, broker.replicas, broker.followers)
      platform.metrics.observe(replicationMetrics.damagedReplicas, () => broker.replicas.damagedCount)
      broker.serve()
      await this.#lifecycle.start([broker.monitoring()])
    }
    observeNode(platform.metrics, { nodeId: config.nodeId, servers, metadata: cluster.metadata, logs: parts.logs })
    await this.#lifecycle.start([
      probeForRoom(this.#monitor.metadataStorage, parts.logs, () => cluster.isOnlyVoter),
      ...this.#monitor.watch({ cluster, servers, logs: parts.logs }),
    ])
    this.#trimPool()
  }

  async #openFolders(): Promise<void> {
    this.#folders = await openFolders(this.#monitor.optionsLoggingAs('kafka.log'), this.#pool, {
      onFailure: ({ id }) => this.#broker?.directoryFailed(id),
      onLogMoved: () => this.#broker?.logMoved(),
    })
  }

  /** Periodically frees pooled memory that no request has used recently. */
  #trimPool(): void {
    this.#pool.trim()
    this.#trimTimer = this.#options.platform.clock.setTimer(POOL_TRIM_INTERVAL_MS, () => this.#trimPool())
  }
}

/** The maximum memory that is kept for reuse by large requests and reads. */
const POOL_BYTES_MAX = 32 * 1024 * 1024
/**
 * The smallest buffer size that the buffer pool serves, just below a producer's default batch size of 16 KB. Produced
 * batches are long-lived, because they stay cached for readers. Without pooling, only a full garbage collection would
 * free them.
 */
const POOL_PIECE_BYTES_MIN = 12 * 1024
const POOL_TRIM_INTERVAL_MS = 10_000
