import type { BackoffOptions, Clock, Logger, Random, Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { abortable } from './abortable.ts'
import type { Connection } from './connection/connection.ts'
import { ConnectionError } from './connection/connection-error.ts'
import type { ConnectionPool, ConnectionPurpose } from './connection/pool.ts'
import { type CoordinatorKind, findCoordinator } from './coordinator.ts'
import { isRetriableError } from './errors.ts'
import { ClusterMetadata, type MetadataListener } from './metadata.ts'
import { MetadataRefresher, type RefreshOptions } from './metadata-refresher.ts'
import type { LeaderHint, MetadataSnapshot, NodeEndpoint, TopicMetadata } from './metadata-snapshot.ts'
import { ClientMetrics } from './metrics/client-metrics.ts'
import type { OwnCodecs } from './own-codecs.ts'
import { retrying } from './retry.ts'
import { SetupWarnings } from './setup-warnings.ts'
import type { Tracing } from './tracing/tracing.ts'

/** The dependencies and settings of a `Cluster`. */
export interface ClusterOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger | undefined
  readonly pool: ConnectionPool
  readonly bootstrap: readonly { readonly host: string; readonly port: number }[]
  /** Whether to return to the bootstrap servers when no known broker can be reached. */
  readonly isRebootstrapping: boolean
  /** Whether each new connection checks that it has reached the intended broker. Needs `isRebootstrapping`. */
  readonly checksCluster?: boolean
  /** Also returns to the bootstrap servers if the known brokers have supplied no metadata for this long. */
  readonly rebootstrapAfterMs?: number
  readonly requestTimeoutMs?: number
  readonly retryBackoffMs: number
  readonly retryBackoffMaxMs: number
  readonly metadataMaxAgeMs: number
  readonly codecs?: OwnCodecs | undefined
  /** Creates tracing spans for producers and consumers. */
  readonly tracing?: Tracing | undefined
}

/** The options of a call that waits: an optional signal that aborts the wait. */
export interface WaitOptions {
  /** Ends the wait when it aborts. */
  readonly signal?: AbortSignal | undefined
}

/** The time limit and error filter of a call that retries. */
export interface PersistOptions extends WaitOptions {
  /** How long to keep retrying, in milliseconds. */
  readonly timeoutMs: number
  /** Decides which errors to retry. Defaults to `isRetriableError`. */
  readonly isRetriable?: (error: unknown) => boolean
}

/** The time allowed for a periodic refresh, so that a topic that is kept fresh does not count as outdated meanwhile. */
const REFRESH_GRACE_MS = 1_000

/**
 * The client's view of a cluster: metadata, broker connections and coordinators. Any number of producers, consumers and
 * admins can share one instance.
 */
export class Cluster {
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** The source of random numbers. A simulation can replace it. */
  readonly random: Random
  /** Receives the log messages. */
  readonly logger: Logger | undefined
  /** Holds the latest snapshot of the cluster metadata. The `metadata` getter returns that snapshot. */
  readonly metadataHolder: ClusterMetadata
  /** @internal */
  readonly metrics: ClientMetrics
  /** @internal */
  readonly tracing: Tracing | undefined
  /** The compression codecs that the application has supplied. */
  readonly codecs: OwnCodecs | undefined
  /** `retry.backoff.ms` and `retry.backoff.max.ms`. */
  readonly backoff: BackoffOptions
  /** How long to wait for a response, in milliseconds. */
  readonly requestTimeoutMs: number
  /** @internal */
  readonly setupWarnings = new SetupWarnings(this)
  readonly #options: ClusterOptions
  readonly #pool: ConnectionPool
  readonly #refresher: MetadataRefresher
  readonly #coordinators = new Map<string, Promise<number>>()
  readonly #kept = new Map<() => 'all' | Iterable<string>, number>()
  #keeping: Timer | undefined
  #isClosed = false

  constructor(options: ClusterOptions) {
    this.#options = options
    this.clock = options.clock
    this.metadataHolder = new ClusterMetadata(options.clock, options.logger)
    this.metadataHolder.listen((metadata) => this.setupWarnings.onMetadata(metadata))
    this.random = options.random
    this.logger = options.logger
    this.backoff = {
      backoffMs: options.retryBackoffMs,
      backoffMaxMs: Math.max(options.retryBackoffMaxMs, options.retryBackoffMs),
      random: options.random,
    }
    this.requestTimeoutMs = options.requestTimeoutMs ?? 30_000
    this.#pool = options.pool
    this.tracing = options.tracing
    this.codecs = options.codecs
    this.metrics = new ClientMetrics({
      clock: options.clock,
      connectedCount: () => options.pool.connectedCount,
      nodeIdOf: (host, port) => this.#nodeIdOf(host, port),
    })
    this.#refresher = new MetadataRefresher(this.metadataHolder, {
      clock: options.clock,
      backoffMs: options.retryBackoffMs,
      connection: () => this.connection('any', 'control'),
      ...(options.isRebootstrapping &&
        options.rebootstrapAfterMs !== undefined && { rebootstrapAfterMs: options.rebootstrapAfterMs }),
    })
  }

  /** The latest metadata snapshot. It is immutable, so read this property again after an `await`. */
  get metadata(): MetadataSnapshot {
    return this.metadataHolder.snapshot
  }

  /** Whether the client has been closed. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Fetches metadata and returns the updated snapshot. Calls made while a request is in flight share the next request,
   * which is sent after a backoff. Topic errors are reported in the snapshot's `errors`; the call rejects only if no
   * broker responds. With `allowAutoTopicCreation`, the broker may create missing topics.
   */
  async refresh(options: RefreshOptions & WaitOptions): Promise<MetadataSnapshot> {
    await abortable(this.#refresher.refresh(options), options.signal)
    return this.metadata
  }

  /** Calls `listener` synchronously with each new snapshot. Returns a function that unsubscribes. */
  onMetadata(listener: MetadataListener): () => void {
    return this.metadataHolder.listen(listener)
  }

  /**
   * Refreshes the metadata of the topics that `topics` returns, every `metadata.max.age.ms` or every `maxAgeMs` if that
   * is shorter. Returns a function that stops the refreshes.
   */
  keepFresh(topics: () => 'all' | Iterable<string>, maxAgeMs = Number.POSITIVE_INFINITY): () => void {
    if (maxAgeMs < this.#refreshIntervalMs) {
      this.#keeping?.cancel()
      this.#keeping = undefined
    }
    this.#kept.set(topics, maxAgeMs)
    this.#keepFreshLater()
    return () => {
      this.#kept.delete(topics)
      if (this.#kept.size > 0) return
      this.#keeping?.cancel()
      this.#keeping = undefined
    }
  }

  /** Whether a topic's metadata is older than `metadata.max.age.ms`, as happens when nothing keeps it fresh. */
  isOutdated(topic: string): boolean {
    return this.metadataHolder.ageMsOf(topic) > this.#options.metadataMaxAgeMs + REFRESH_GRACE_MS
  }

  /**
   * Returns a topic's metadata, and retries for up to `timeoutMs` until the topic has partitions. Rejects with the
   * topic's `KafkaError`. With `mustBeFresh`, outdated metadata is fetched again.
   */
  async topic(
    name: string,
    options: PersistOptions & {
      /** Whether the broker may create a topic that does not exist. */
      readonly allowAutoTopicCreation?: boolean
      /** Asks a broker, even if the metadata is cached. */
      readonly mustBeFresh?: boolean
    },
  ): Promise<TopicMetadata> {
    const known = options.mustBeFresh && this.isOutdated(name) ? undefined : this.metadata.topic(name)
    if (known !== undefined && known.partitions.length > 0) return known
    const { allowAutoTopicCreation = false, signal } = options
    return this.retrying(async () => {
      const snapshot = await this.refresh({ topics: [name], allowAutoTopicCreation, signal })
      const topic = snapshot.topic(name)
      if (topic !== undefined && topic.partitions.length > 0) return topic
      throw snapshot.errors.get(name) ?? new KafkaError('LEADER_NOT_AVAILABLE', `topic ${name} has no partitions yet`)
    }, options)
  }

  /** Applies the leader hints of a Produce or Fetch response (KIP-951) if they are newer than the cached metadata. */
  learnLeaders(hints: readonly LeaderHint[], endpoints: readonly NodeEndpoint[] = []): void {
    this.metadataHolder.replace(this.metadata.withLeaders(hints, endpoints))
  }

  /**
   * Returns an open connection to one broker, or to any. Rejects with a `ConnectionError`, also if the id is not in the
   * metadata, because a leader or coordinator may drop out of the metadata and return later.
   */
  connection(nodeId: number | 'any', purpose: ConnectionPurpose, { signal }: WaitOptions = {}): Promise<Connection> {
    return abortable(nodeId === 'any' ? this.#anyConnection(purpose) : this.#connectionTo(nodeId, purpose), signal)
  }

  /** Returns a connection to an address that the metadata need not list, such as that of a fenced broker. */
  connectionAt(host: string, port: number, purpose: ConnectionPurpose): Promise<Connection> {
    return this.#pool.get(host, port, purpose)
  }

  /** The number of connections that have been opened so far. */
  get connectedCount(): number {
    return this.#pool.connectedCount
  }

  /** Synchronously returns the connection to a broker if one is already open. */
  openedConnection(nodeId: number, purpose: ConnectionPurpose): Connection | undefined {
    const broker = this.metadata.brokers.get(nodeId)
    return broker === undefined ? undefined : this.#pool.opened(broker.host, broker.port, purpose)
  }

  /**
   * Closes all pooled connections that were opened with this `purpose` label. Use it only for a label that belongs to a
   * single consumer, such as `fetch:2`.
   */
  closeConnections(purpose: ConnectionPurpose): void {
    this.#pool.closePurpose(purpose)
  }

  /**
   * Finds the coordinator of a group or transactional id, and caches it until `forgetCoordinator` is called. Rejects
   * with the retriable `COORDINATOR_NOT_AVAILABLE` if there is currently none.
   */
  async coordinator(
    kind: CoordinatorKind,
    key: string,
    options: WaitOptions & {
      /** Which of the connections to that broker to use. */
      readonly purpose?: ConnectionPurpose
    } = {},
  ): Promise<{ readonly nodeId: number; readonly connection: Connection }> {
    const { purpose = 'coordinator', signal } = options
    const name = `${kind} ${key}`
    let finding = this.#coordinators.get(name)
    if (finding === undefined) {
      finding = this.#findCoordinator(kind, key)
      this.#coordinators.set(name, finding)
      finding.catch(() => this.forgetCoordinator(kind, key))
    }
    const nodeId = await abortable(finding, signal)
    try {
      return { nodeId, connection: await this.connection(nodeId, purpose, { signal }) }
    } catch (error) {
      // If the coordinator is down, another broker takes over, so the next call must look it up again.
      if (this.#coordinators.get(name) === finding) this.forgetCoordinator(kind, key)
      throw error
    }
  }

  /** Drops a cached coordinator. Call this if it is unreachable or responds with NOT_COORDINATOR. */
  forgetCoordinator(kind: CoordinatorKind, key: string): void {
    this.#coordinators.delete(`${kind} ${key}`)
  }

  /**
   * Asks another broker whether `nodeId` has been replaced as a coordinator, which `nodeId` may not know yet. If so, caches
   * its successor. Returns false if that broker does not respond.
   *
   * @internal
   */
  async isCoordinatorReplaced(kind: CoordinatorKind, key: string, nodeId: number): Promise<boolean> {
    const others = this.#shuffled([...this.metadata.brokers].filter(([id]) => id !== nodeId))
    const [witnessId] = others.find(([, { host, port }]) => !this.#pool.isSuspect(host, port)) ?? []
    if (witnessId === undefined) return false
    try {
      const found = await findCoordinator(await this.connection(witnessId, 'control'), kind, key)
      if (found.nodeId === nodeId) return false
      if (this.metadata.brokers.has(found.nodeId))
        this.#coordinators.set(`${kind} ${key}`, Promise.resolve(found.nodeId))
      else this.forgetCoordinator(kind, key)
      return true
    } catch (error) {
      if (error instanceof ConnectionError || error instanceof KafkaError) return false
      throw error
    }
  }

  /** Runs `attempt` and retries it after retriable errors, with exponential backoff, until the timeout. */
  retrying<T>(attempt: () => Promise<T>, options: PersistOptions): Promise<T> {
    return retrying(
      {
        clock: this.clock,
        ...this.backoff,
        timeoutMs: options.timeoutMs,
        signal: options.signal,
        isRetriable: (error) => !this.#isClosed && (options.isRetriable ?? isRetriableError)(error),
      },
      attempt,
    )
  }

  /** Starts full metrics collection. Until then, only counters that cost nothing are kept. */
  measure(): void {
    if (this.metrics.isMeasuring) return
    this.metrics.begin()
    this.#pool.observe(this.metrics)
  }

  /** Closes all connections and rejects the requests in flight. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.setupWarnings.stop()
    this.#keeping?.cancel()
    await this.#pool.close()
  }

  async #connectionTo(nodeId: number, purpose: ConnectionPurpose): Promise<Connection> {
    this.#throwIfClosed()
    const broker = this.metadata.brokers.get(nodeId)
    if (broker === undefined)
      throw new ConnectionError('unreachable', `broker ${nodeId} is not in the cluster at the moment`)
    return this.#connect(broker, purpose)
  }

  /** If another node has taken a broker's address, none of the known addresses can be trusted any more. */
  async #connect(
    { host, port, id }: { host: string; port: number; id?: number },
    purpose: ConnectionPurpose,
  ): Promise<Connection> {
    const { clusterId } = this.metadata
    const isChecked =
      this.#options.checksCluster && this.#options.isRebootstrapping && id !== undefined && clusterId !== null
    try {
      const connection = await this.#pool.get(host, port, purpose, isChecked ? { clusterId, nodeId: id } : undefined)
      if (id !== undefined) this.setupWarnings.onAdvertised({ host, port }, true)
      return connection
    } catch (error) {
      const isBootstrap = this.#options.bootstrap.some((one) => one.host === host && one.port === port)
      if (id !== undefined && !isBootstrap && error instanceof ConnectionError && error.kind === 'unreachable')
        this.setupWarnings.onAdvertised({ host, port }, false)
      if (isMisrouted(error) && this.metadata.brokers.size > 0) {
        this.logger?.warn({ error }, 'reached the wrong broker; returning to the bootstrap servers')
        this.metadataHolder.replace(this.metadata.withoutBrokers())
      }
      throw error
    }
  }

  /**
   * Prefers an open connection, then a known broker, then a bootstrap server. Brokers that failed recently come last,
   * because connections to a machine that lost power still look open and each would cost a full timeout.
   */
  async #anyConnection(purpose: ConnectionPurpose): Promise<Connection> {
    this.#throwIfClosed()
    const known = this.#shuffled([...this.metadata.brokers.values()])
    for (const { host, port } of known) {
      const connection = this.#pool.opened(host, port, purpose)
      if (connection !== undefined && !this.#pool.isSuspect(host, port)) return connection
    }
    const { bootstrap, isRebootstrapping } = this.#options
    const rankOf = ({ host, port }: { host: string; port: number }) =>
      Number(this.#pool.isSuspect(host, port)) + Number(this.#pool.isBackingOff(host, port))
    const addresses = [...known, ...(isRebootstrapping || known.length === 0 ? bootstrap : [])]
    const failures: ConnectionError[] = []
    const tried = new Set<string>()
    for (const address of addresses.sort((one, other) => rankOf(one) - rankOf(other))) {
      const { host, port } = address
      if (tried.has(`${host}:${port}`)) continue
      tried.add(`${host}:${port}`)
      try {
        return await this.#connect(address, purpose)
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error
        if (isMisrouted(error) && known.length > 0) return this.#anyConnection(purpose)
        failures.push(error)
        this.#throwIfClosed()
      }
    }
    if (failures.length === 1) throw failures[0]
    // A TLS or authentication failure is more informative than an unreachable broker.
    const cause = failures.find(({ kind }) => kind !== 'unreachable') ?? failures[0]
    const reason = cause === undefined || cause.kind === 'unreachable' ? '' : `: ${cause.message}`
    const list = [...tried].join(', ')
    throw new ConnectionError('unreachable', `no broker can be reached at ${list}${reason}`, { cause })
  }

  async #findCoordinator(kind: CoordinatorKind, key: string): Promise<number> {
    const found = await findCoordinator(await this.connection('any', 'control'), kind, key)
    const known = this.metadata.brokers.get(found.nodeId)
    // An unreachable coordinator may have returned at another address.
    if (known === undefined || this.#pool.isSuspect(known.host, known.port)) await this.refresh({ topics: [] })
    return found.nodeId
  }

  #nodeIdOf(host: string, port: number): number | undefined {
    for (const [id, broker] of this.metadata.brokers) {
      if (broker.host === host && broker.port === port) return id
    }
    return undefined
  }

  get #refreshIntervalMs(): number {
    return [...this.#kept.values()].reduce((a, b) => Math.min(a, b), this.#options.metadataMaxAgeMs)
  }

  #keepFreshLater(): void {
    if (this.#keeping !== undefined || this.#isClosed) return
    this.#keeping = this.clock.setTimer(Math.max(this.#refreshIntervalMs, 1), () => {
      this.#keeping = undefined
      const wanted = [...this.#kept.keys()].map((topics) => topics())
      const topics = wanted.includes('all') ? 'all' : new Set(wanted.flatMap((names) => [...names]))
      this.refresh({ topics })
        .catch((error: unknown) => {
          if (!this.#isClosed) this.logger?.warn({ error }, 'could not refresh metadata')
        })
        .finally(() => this.#kept.size > 0 && this.#keepFreshLater())
    })
  }

  #shuffled<Item>(items: Item[]): Item[] {
    for (let index = items.length - 1; index > 0; index -= 1) {
      const other = this.random.integer(index + 1)
      const item = items[index]!
      items[index] = items[other]!
      items[other] = item
    }
    return items
  }

  #throwIfClosed(): void {
    if (this.#isClosed) throw new ConnectionError('closed', 'the client was closed')
  }
}

function isMisrouted(error: unknown): boolean {
  return (
    error instanceof ConnectionError &&
    error.cause instanceof KafkaError &&
    error.cause.errorName === 'REBOOTSTRAP_REQUIRED'
  )
}
