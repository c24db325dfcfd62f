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
import type { Tracing } from './tracing/tracing.ts'

export interface ClusterOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger | undefined
  readonly pool: ConnectionPool
  readonly bootstrap: readonly { readonly host: string; readonly port: number }[]
  /** Whether the bootstrap servers are asked again when no known broker can be reached. */
  readonly isRebootstrapping: boolean
  /** The same where known brokers connect, and have told no metadata for so long. */
  readonly rebootstrapAfterMs?: number
  readonly requestTimeoutMs?: number
  readonly retryBackoffMs: number
  readonly retryBackoffMaxMs: number
  readonly metadataMaxAgeMs: number
  readonly codecs?: OwnCodecs | undefined
  /** Makes spans of what producers and consumers do. */
  readonly tracing?: Tracing | undefined
}

export interface WaitOptions {
  readonly signal?: AbortSignal | undefined
}

export interface PersistOptions extends WaitOptions {
  readonly timeoutMs: number
  /** By default whatever `isRetriableError` says of the error. */
  readonly isRetriable?: (error: unknown) => boolean
}

/**
 * The cluster as clients see it: its metadata, connections to its brokers, its coordinators. Producers, consumers and the
 * admin stand on this; one of them is enough for any number of them.
 */
export class Cluster {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger | undefined
  /** Holds the newest snapshot; `metadata` is it. */
  readonly metadataHolder = new ClusterMetadata()
  readonly metrics: ClientMetrics
  readonly tracing: Tracing | undefined
  readonly codecs: OwnCodecs | undefined
  /** `retry.backoff.ms` and `retry.backoff.max.ms`. */
  readonly backoff: BackoffOptions
  readonly requestTimeoutMs: number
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

  /** Immutable: keep it as long as one decision takes, and take it again after an `await`. */
  get metadata(): MetadataSnapshot {
    return this.metadataHolder.snapshot
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Asks a broker and gives the snapshot that has its answer. Calls that come while one is under way share the next, and
   * between two there is a pause. What is wrong with a topic is in `errors` of the snapshot; rejects only where no broker
   * answers. A topic that is not there is created where the broker may do so, if `allowAutoTopicCreation` is set.
   */
  async refresh(options: RefreshOptions & WaitOptions): Promise<MetadataSnapshot> {
    await abortable(this.#refresher.refresh(options), options.signal)
    return this.metadata
  }

  /** Calls `listener` with each new snapshot, at once. Gives a function that ends it. */
  onMetadata(listener: MetadataListener): () => void {
    return this.metadataHolder.listen(listener)
  }

  /**
   * Refreshes the topics that `topics` returns every `metadata.max.age.ms`, or every `maxAgeMs` if that is shorter. Returns a
   * function that stops it.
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

  /**
   * Metadata of one topic in which every partition can be found; asks until it is there, for at most `timeoutMs`. Rejects
   * with the `KafkaError` of the topic.
   */
  async topic(
    name: string,
    options: PersistOptions & { readonly allowAutoTopicCreation?: boolean },
  ): Promise<TopicMetadata> {
    const known = this.metadata.topic(name)
    if (known !== undefined && known.partitions.length > 0) return known
    const { allowAutoTopicCreation = false, signal } = options
    return this.retrying(async () => {
      const snapshot = await this.refresh({ topics: [name], allowAutoTopicCreation, signal })
      const topic = snapshot.topic(name)
      if (topic !== undefined && topic.partitions.length > 0) return topic
      throw snapshot.errors.get(name) ?? new KafkaError('LEADER_NOT_AVAILABLE', `topic ${name} has no partitions yet`)
    }, options)
  }

  /** Takes over the leaders that an answer to Produce or Fetch has told (KIP-951), where they are newer. */
  learnLeaders(hints: readonly LeaderHint[], endpoints: readonly NodeEndpoint[] = []): void {
    this.metadataHolder.replace(this.metadata.withLeaders(hints, endpoints))
  }

  /**
   * An open connection to one broker, or to any. Rejects with `ConnectionError`, also for an id that the metadata does not have: a
   * broker that has led or coordinated something may be gone from there, and be back later.
   */
  connection(nodeId: number | 'any', purpose: ConnectionPurpose, { signal }: WaitOptions = {}): Promise<Connection> {
    return abortable(nodeId === 'any' ? this.#anyConnection(purpose) : this.#connectionTo(nodeId, purpose), signal)
  }

  /** The connection to a broker that is open already, without a promise. */
  openedConnection(nodeId: number, purpose: ConnectionPurpose): Connection | undefined {
    const broker = this.metadata.brokers.get(nodeId)
    return broker === undefined ? undefined : this.#pool.opened(broker.host, broker.port, purpose)
  }

  /** Closes the connections of one purpose, where it was that of one consumer alone. */
  closeConnections(purpose: ConnectionPurpose): void {
    this.#pool.closePurpose(purpose)
  }

  /**
   * The broker that coordinates a group or a transactional id, asked for once and then remembered until
   * `forgetCoordinator`. Rejects with the retriable `COORDINATOR_NOT_AVAILABLE` where there is none at the moment.
   */
  async coordinator(
    kind: CoordinatorKind,
    key: string,
    options: WaitOptions & { readonly purpose?: ConnectionPurpose } = {},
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
      // Another broker takes over from one that is gone.
      if (this.#coordinators.get(name) === finding) this.forgetCoordinator(kind, key)
      throw error
    }
  }

  /** To be called when the coordinator cannot be reached or says that it is not the one. */
  forgetCoordinator(kind: CoordinatorKind, key: string): void {
    this.#coordinators.delete(`${kind} ${key}`)
  }

  /** Runs `attempt` again while it fails with errors that pass, with growing pauses, until the time is up. */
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

  /** Begins to measure, where that has not begun: until then only what costs nothing is counted. */
  measure(): void {
    if (this.metrics.isMeasuring) return
    this.metrics.begin()
    this.#pool.observe(this.metrics)
  }

  /** Closes all connections. Requests that are under way are rejected. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#keeping?.cancel()
    await this.#pool.close()
  }

  async #connectionTo(nodeId: number, purpose: ConnectionPurpose): Promise<Connection> {
    this.#throwIfClosed()
    const broker = this.metadata.brokers.get(nodeId)
    if (broker === undefined)
      throw new ConnectionError('unreachable', `broker ${nodeId} is not in the cluster at the moment`)
    return this.#pool.get(broker.host, broker.port, purpose)
  }

  /**
   * One that is open, or else a known broker, or else a bootstrap server. Brokers that have just failed come last: connections to a
   * machine that has lost power look open, and each would cost a time-out of its own.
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
    for (const { host, port } of addresses.sort((one, other) => rankOf(one) - rankOf(other))) {
      if (tried.has(`${host}:${port}`)) continue
      tried.add(`${host}:${port}`)
      try {
        return await this.#pool.get(host, port, purpose)
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error
        failures.push(error)
        this.#throwIfClosed()
      }
    }
    if (failures.length === 1) throw failures[0]
    // A failed TLS handshake or login says more than a broker that is down.
    const cause = failures.find(({ kind }) => kind !== 'unreachable') ?? failures[0]
    const reason = cause === undefined || cause.kind === 'unreachable' ? '' : `: ${cause.message}`
    const list = [...tried].join(', ')
    throw new ConnectionError('unreachable', `no broker can be reached at ${list}${reason}`, { cause })
  }

  async #findCoordinator(kind: CoordinatorKind, key: string): Promise<number> {
    const found = await findCoordinator(await this.connection('any', 'control'), kind, key)
    if (!this.metadata.brokers.has(found.nodeId)) await this.refresh({ topics: [] })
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
