import { type Clock, endsWithin, type Logger, type Random, type Timer } from '@ottla/platform'
import type { StreamFactory, TextServer } from '@ottla/platform/node'
import { type ApiSpec, KafkaError, type MessageInput, type Uuid } from '@ottla/protocol'
import type { SaslOptions } from '@ottla/security'
import { Admin } from './admin/admin.ts'
import { parseBootstrapServers } from './bootstrap-servers.ts'
import { adaptPino, type ClientLogger, completeLogger, silentLogger } from './client-logger.ts'
import type { ClientPlatform } from './client-platform.ts'
import { Cluster } from './cluster.ts'
import { clientDefaults, clientSettings, isWithoutEffect } from './config/client-settings.ts'
import { applyDefaults } from './config/other-defaults.ts'
import { parseSettings } from './config/parse-settings.ts'
import { producerDefaults } from './config/producer-settings.ts'
import { securitySettings } from './config/security-settings.ts'
import { inheritSettings, pickSharedSettings, type SharedSettings } from './config/shared-settings.ts'
import { warnOfCloseOptions, warnOfUnknownOptions } from './config/unknown-options.ts'
import type { Connection, ConnectionProtection, ExchangeObserver, SendOptions } from './connection/connection.ts'
import { ConnectionError } from './connection/connection-error.ts'
import { ConnectionPool, type ConnectionPurpose } from './connection/pool.ts'
import type { LoginSession } from './connection/session.ts'
import { connectionSecurity } from './connection-security.ts'
import type { ConsumerCloseOptions } from './consumer/callbacks/close-wait.ts'
import { Consumer } from './consumer/consumer.ts'
import type { ConsumerOptions } from './consumer/consumer-options.ts'
import { consumerDefaults } from './consumer/consumer-settings.ts'
import { PartitionReader, type ReadOptions, readOptionNames } from './consumer/partition-reader.ts'
import type { SendRecord } from './consumer/records/dead-letters.ts'
import type { RecordOf, TopicSelection } from './consumer/topics.ts'
import { ClientError, describeError } from './errors.ts'
import type { ClientSettingOptions } from './generated/options.ts'
import { chooseWorst, createHealth, type Health } from './health.ts'
import type { ClusterMetadata, TopicMetadata } from './metadata.ts'
import type { ClientMetric } from './metrics/client-metrics.ts'
import type { PrometheusOptions } from './metrics/metrics-server.ts'
import { joinRegistry, type PrometheusRegistry } from './metrics/prom-client.ts'
import { formatPrometheus } from './metrics/prometheus.ts'
import type { OwnCodecs } from './own-codecs.ts'
import type { ProduceOptions, RecordToProduce } from './producer/produce.ts'
import type { ProducedRecord } from './producer/produced-record.ts'
import { Producer, type ProducerOptions } from './producer/producer.ts'
import { SimpleProducers } from './producer/simple-producers.ts'
import { isRetriableError, retrying } from './retry.ts'
import type { Router } from './routing.ts'
import { ShareConsumer, type ShareConsumerOptions, type ShareRecordOf } from './share/share-consumer.ts'
import { shareConsumerDefaults } from './share/share-settings.ts'
import type { ShareTopics } from './share/share-subscription.ts'
import { Telemetry } from './telemetry/telemetry.ts'
import { loadOpenTelemetry, type OpenTelemetryApi } from './tracing/open-telemetry.ts'
import { Tracing } from './tracing/tracing.ts'

const settings = { ...clientSettings, ...securitySettings }

/**
 * The options of `connect`: Kafka's connection, security and metadata settings, in camelCase or under their dotted
 * names, and the options below.
 */
export interface ClientOptions extends ClientSettingOptions {
  /** One or more brokers of the cluster as `host:port`, in an array or separated by commas. */
  readonly bootstrapServers?: string | readonly string[] | undefined
  /** @deprecated In code, prefer `bootstrapServers`. Kafka's name stays supported. */
  readonly 'bootstrap.servers'?: string | readonly string[] | undefined
  /**
   * The table of default values for this client, its producers and its consumers. With `safe-v1` or `safe-v2`, no record is
   * skipped or changed unless it is set aside. An explicit option wins.
   */
  readonly defaults?: 'compatible' | 'safe-v1' | 'safe-v2' | undefined
  /** An alias of `socketConnectionSetupTimeoutMs`. */
  readonly connectTimeoutMs?: number | undefined
  /** How long admin calls, `produce` and `read` keep retrying after retriable errors. Defaults to 30 seconds. */
  readonly retryTimeoutMs?: number | undefined
  /** The SASL mechanism and credentials. An alternative to `saslMechanism` and `saslJaasConfig`. */
  readonly sasl?: SaslOptions | undefined
  /** Opens the stream to a broker, for example through a proxy. */
  readonly socketFactory?: StreamFactory | undefined
  /**
   * Custom authentication that replaces the SASL settings. Runs on each new connection before any caller can use it.
   */
  readonly authenticate?: ((connection: Connection) => Promise<LoginSession> | Promise<void>) | undefined
  /** Is notified of every request and response. */
  readonly observer?: ExchangeObserver | undefined
  /**
   * Receives warnings, such as an unreachable broker. `false` silences them. By default `connect` writes them to
   * stderr, and a client with a custom `platform` uses that platform's logger.
   */
  readonly logger?: ClientLogger | false | undefined
  /** How long `connect` keeps trying while no broker can be reached, for example because it is starting. 0 tries once. */
  readonly waitForBrokerMs?: number | undefined
  /** Compression codecs that replace the built-in ones. */
  readonly codecs?: OwnCodecs | undefined
  /**
   * The `@opentelemetry/api` module, or `false` to disable tracing. By default `connect` loads that package if it is
   * installed.
   */
  readonly openTelemetry?: OpenTelemetryApi | false | undefined
  /** The clock, network and randomness to use. Defaults to Node's. */
  readonly platform?: ClientPlatform | undefined
}

const ownOptions = [
  ...['bootstrapServers', 'bootstrap.servers', 'connectTimeoutMs', 'retryTimeoutMs', 'waitForBrokerMs', 'defaults'],
  ...['sasl', 'socketFactory', 'authenticate', 'observer', 'logger', 'platform', 'openTelemetry', 'codecs'],
]

/** The part of the timeout of `close` that record handlers may use. The rest is for commits and pending sends. */
const HANDLER_SHARE = 0.8

/**
 * A client of one cluster. It owns the connections and metadata that its producers, consumers and admin share. Create
 * one with {@link connect}.
 *
 * @example
 * ```ts
 * import { connect, succeeded } from '@ottla/client'
 *
 * const client = await connect({ bootstrapServers: 'localhost:9092' })
 * succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 3 }]))
 * await client.produce('orders', [{ key: 'a', value: 'b' }])
 * await client.close()
 * ```
 */
export class Client implements Router {
  /** The admin client. */
  readonly admin: Admin
  /** The low-level access to metadata, connections and coordinators that producers and consumers use. */
  readonly cluster: Cluster
  /** Whether warnings go to stderr because the application has not chosen a logger. */
  readonly hasDefaultLogger: boolean
  readonly #retryTimeoutMs: number
  readonly #defaults: ClientOptions['defaults']
  /** The settings that the application set on the client. The client's producers inherit them. */
  readonly #inherited: SharedSettings
  readonly #producers = new Set<Producer>()
  readonly #consumers = new Set<{ close(options: ConsumerCloseOptions): Promise<void>; health(): Health }>()
  readonly #simpleProducers: SimpleProducers
  readonly #telemetry: Telemetry | undefined
  readonly #clientId: string
  readonly #leaveRegistries: (() => void)[] = []
  #metricsServer: TextServer | undefined
  #isClosing = false
  #areProducersClosed = false

  constructor(options: ClientOptions & { readonly platform: ClientPlatform }) {
    const { clock, network, random } = options.platform
    const logger = chooseLogger(options.logger, options.platform)
    const config = configOf(options)
    this.hasDefaultLogger = typeof options.logger === 'object' && defaultLoggers.has(options.logger)
    this.#defaults = options.defaults
    this.#clientId = config.clientId
    this.#inherited = pickSharedSettings(options, config)
    this.#retryTimeoutMs = options.retryTimeoutMs ?? 30_000
    const pool = new ConnectionPool({
      network,
      clock,
      random,
      clientId: config.clientId,
      requestTimeoutMs: config.requestTimeoutMs,
      connectTimeoutMs: options.connectTimeoutMs ?? config.socketConnectionSetupTimeoutMs,
      probesAfterSilence: options.platform.mayFreeze,
      isEncrypted: options.platform.isEncrypted,
      obeysThrottling: true,
      reconnectBackoffMs: config.reconnectBackoffMs,
      reconnectBackoffMaxMs: config.reconnectBackoffMaxMs,
      ...(logger !== undefined && { logger }),
      // Outages are logged only if the application passed `logger`. Ottla's servers and the KafkaJS API supply their
      // logger through the platform, and report outages themselves.
      ...(options.logger !== undefined && { outageLogger: logger }),
      ...(config.connectionsMaxIdleMs >= 0 && { idleMsMax: config.connectionsMaxIdleMs }),
      ...connectionSecurity(config, options, { ...options.platform, ...(logger !== undefined && { logger }) }),
      ...(options.observer !== undefined && { observer: options.observer }),
    })
    const bootstrap = parseBootstrapServers((options.bootstrapServers ?? options['bootstrap.servers'])!)
    for (const { host } of bootstrap) {
      if (/[^\p{L}\w.:%-]/u.test(host)) logger?.warn({ host }, 'a bootstrap server has an invalid host name')
    }
    this.cluster = new Cluster({
      clock,
      random,
      logger,
      pool,
      bootstrap,
      isRebootstrapping: config.metadataRecoveryStrategy === 'rebootstrap',
      checksCluster: config.metadataClusterCheckEnable,
      rebootstrapAfterMs: config.metadataRecoveryRebootstrapTriggerMs,
      requestTimeoutMs: config.requestTimeoutMs,
      retryBackoffMs: config.retryBackoffMs,
      retryBackoffMaxMs: config.retryBackoffMaxMs,
      metadataMaxAgeMs: config.metadataMaxAgeMs,
      codecs: options.codecs,
      ...(options.openTelemetry && { tracing: new Tracing(options.openTelemetry, config.clientId) }),
    })
    this.#telemetry = config.enableMetricsPush ? new Telemetry(this.cluster) : undefined
    this.#simpleProducers = new SimpleProducers(this.cluster, this.#retryTimeoutMs)
    this.admin = new Admin(this)
  }

  /** The source of the time and of timers. A simulation can replace it. */
  get clock(): Clock {
    return this.cluster.clock
  }

  /** Receives the log messages. */
  get logger(): Logger | undefined {
    return this.cluster.logger
  }

  /** The source of random numbers. A simulation can replace it. */
  get random(): Random {
    return this.cluster.random
  }

  /**
   * Returns the client's metrics under the Java clients' names. Measuring starts with the first call, so most values of
   * that call are still empty.
   */
  metrics(): ClientMetric[] {
    this.cluster.measure()
    return this.cluster.metrics.read()
  }

  /** Returns `metrics()` in Prometheus's text format, with names such as `kafka_producer_metrics_record_send_total`. */
  prometheusMetrics(): string {
    return formatPrometheus('kafka', this.metrics())
  }

  /** Adds `metrics()` to a registry of `prom-client`, with the label `client_id`, until the client closes. */
  registerMetrics(registry: PrometheusRegistry): void {
    this.#leaveRegistries.push(joinRegistry(registry, this.#clientId, () => this.metrics()))
    this.cluster.measure()
  }

  /** The port of the server that the `prometheus` option of `connect` has started. */
  get prometheusPort(): number | undefined {
    return this.#metricsServer?.port
  }

  /** @internal Starts measuring, and serves the metrics until the client closes. */
  async serveMetrics(options: PrometheusOptions): Promise<void> {
    this.cluster.measure()
    this.#metricsServer = await (await import('./metrics/metrics-server.ts')).startMetricsServer(this, options)
  }

  /**
   * A readiness check: whether the client is open and a broker responds within `timeoutMs`. It does not retry, and logs
   * the reason for a failure instead of rejecting.
   */
  async isReady({
    timeoutMs = 2_000,
  }: {
    /** How long to wait for a broker, in milliseconds. Default: 2,000. */
    readonly timeoutMs?: number
  } = {}): Promise<boolean> {
    if (this.#isClosing) return false
    try {
      const asking = this.anyConnection().then((connection) => this.metadata.refresh(connection, []))
      return (await endsWithin(this.clock, timeoutMs, asking)) && this.metadata.brokers.size > 0
    } catch (error) {
      this.logger?.debug({ error }, 'the readiness check could not reach a broker')
      return false
    }
  }

  /** Returns the worst `health()` of the client's consumers. The client is also `waiting` while no broker responds. */
  async health(): Promise<Health> {
    const isReady = await this.isReady()
    if (this.#isClosing) return createHealth('closed', 'the client was closed')
    const consumers = this.consumersHealth()
    if (isReady || consumers.reason === 'broker') return consumers
    return chooseWorst([createHealth('broker', 'no broker responds'), consumers])
  }

  /** @internal */
  consumersHealth(): Health {
    return chooseWorst([...this.#consumers].map((consumer) => consumer.health()))
  }

  /** The id under which the client pushes metrics (KIP-714); `undefined` if no broker collects them. */
  get clientInstanceId(): Uuid | undefined {
    return this.#telemetry?.clientInstanceId
  }

  /** The cached brokers, topics and leaders. */
  get metadata(): ClusterMetadata {
    return this.cluster.metadataHolder
  }

  /**
   * Returns a connection to any broker: an open one if possible, otherwise a new one to a known broker or bootstrap
   * server.
   */
  anyConnection(): Promise<Connection> {
    return this.cluster.connection('any', 'control')
  }

  /** Returns a connection to one broker. Throws `BROKER_NOT_AVAILABLE` if the id is not in the metadata. */
  async connectionTo(brokerId: number, purpose: ConnectionPurpose = 'control'): Promise<Connection> {
    if (!this.metadata.brokers.has(brokerId)) {
      throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} is not known`)
    }
    return this.cluster.connection(brokerId, purpose)
  }

  /** Sends a request that any broker can serve. */
  async send<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    options?: SendOptions,
  ): Promise<Response> {
    const connection = await this.anyConnection()
    return connection.send(api, request, options)
  }

  /** Runs `attempt` and retries it after retriable errors for up to `retryTimeoutMs`. */
  retrying<T>(attempt: () => Promise<T>): Promise<T> {
    const isRetriable = (error: unknown) => !this.cluster.isClosed && isRetriableError(error)
    return retrying(
      { ...this.cluster.backoff, clock: this.clock, timeoutMs: this.#retryTimeoutMs, isRetriable },
      attempt,
    )
  }

  /** Returns a topic's metadata, and fetches it if it is not cached or `fresh` is set. */
  async topic(
    name: string,
    options: {
      /** Whether the broker may create a topic that does not exist. */
      allowAutoTopicCreation?: boolean
      /** Asks a broker, even if the metadata is cached. */
      fresh?: boolean
    } = {},
  ): Promise<TopicMetadata> {
    const known = options.fresh ? undefined : this.metadata.topic(name)
    if (known !== undefined) return known
    const [topic] = await this.metadata.refresh(await this.anyConnection(), [name], options)
    if (topic === undefined) throw describeError('UNKNOWN_TOPIC_OR_PARTITION', name)
    return topic
  }

  /** Returns a connection to a partition's leader. Refreshes the metadata if no leader is cached. */
  async leaderOf(topic: string, partition: number, purpose?: ConnectionPurpose): Promise<Connection> {
    const find = (metadata: TopicMetadata) => metadata.partitions.find((one) => one.partition === partition)
    let found = find(await this.topic(topic))
    if (found === undefined || found.leader < 0) found = find(await this.topic(topic, { fresh: true }))
    if (found === undefined) throw describeError('UNKNOWN_TOPIC_OR_PARTITION', `${topic}-${partition}`)
    if (found.leader < 0) throw describeError('LEADER_NOT_AVAILABLE', `${topic}-${partition}`)
    return this.cluster.connection(found.leader, purpose ?? 'control')
  }

  /** Creates a producer that shares this client's metadata and connections. It can be closed separately. */
  producer(options?: ProducerOptions): Producer {
    const settings = inheritSettings(applyDefaults(producerDefaults, this.#defaults, options ?? {}), this.#inherited)
    const producer = new Producer(this.cluster, settings, () => this.#producers.delete(producer))
    this.#producers.add(producer)
    // Nothing else would close it, and its sends would wait for a connection until they time out.
    if (this.#areProducersClosed) void producer.close()
    return producer
  }

  /**
   * Writes records to a topic without an explicit producer, and resolves when all of them are acknowledged. Concurrent
   * calls with the same options reach the producer in the order of the calls.
   */
  produce(topic: string, records: readonly RecordToProduce[], options?: ProduceOptions): Promise<ProducedRecord[]> {
    warnOfUnknownOptions(this.cluster.logger, 'produce', options ?? {}, ['acks', 'compression', 'timeoutMs'])
    return this.#simpleProducers.produce(topic, records, options ?? {})
  }

  /**
   * Reads one partition from an offset or a timestamp, without a consumer group.
   *
   * @example
   * ```ts
   * import type { Client } from '@ottla/client'
   *
   * declare const client: Client
   * for await (const record of client.read({ topic: 'orders', partition: 0, from: 'earliest' })) console.log(record.offset)
   * ```
   */
  read(options: ReadOptions): PartitionReader {
    warnOfUnknownOptions(this.cluster.logger, 'read', options, readOptionNames)
    return new PartitionReader(this, options)
  }

  /**
   * Creates a consumer, which joins a group if `groupId` is set. Its records take their types from the topics.
   *
   * @example
   * ```ts
   * import { type Client, json, topic } from '@ottla/client'
   *
   * declare const client: Client
   * const orders = topic('orders', { value: json<{ total: number }>() })
   * for await (const record of client.consumer({ groupId: 'billing', topics: [orders] })) console.log(record.value)
   * ```
   */
  consumer<const Selection extends TopicSelection = TopicSelection, K = Uint8Array, V = Uint8Array>(
    options: ConsumerOptions<K, V> & {
      /** The topics to subscribe to. */
      readonly topics?: Selection | undefined
    } = {},
  ): Consumer<RecordOf<Selection, K, V>> {
    const settings = applyDefaults(consumerDefaults, this.#defaults, options)
    const consumer = new Consumer<RecordOf<Selection, K, V>>(this.cluster, settings, {
      defaults: this.#defaults,
      send: this.#forward,
      onClosed: () => this.#consumers.delete(consumer),
    })
    this.#consumers.add(consumer)
    return consumer
  }

  /** Writes a failed record to a retry or dead letter topic. */
  readonly #forward: SendRecord = (topic, record) => {
    const forward = () =>
      this.produce(topic, [record]).catch((error: unknown) => {
        if (!(error instanceof KafkaError) || error.errorName !== 'MESSAGE_TOO_LARGE') throw error
        // The record may have fitted into its own topic only because its producer had compressed it.
        return this.produce(topic, [record], { compression: 'gzip' })
      })
    // A failed record must not get the trace of the request that has started the consumer.
    return this.cluster.tracing?.runIn(undefined, forward) ?? forward()
  }

  /**
   * Creates a member of a share group, which consumes topics as a queue. Its records take their types from the topics.
   * See {@link ShareConsumer} for an example.
   */
  shareConsumer<const Selection extends ShareTopics = ShareTopics, K = Uint8Array, V = Uint8Array>(
    options: ShareConsumerOptions<K, V> & {
      /** The topics to subscribe to. */
      readonly topics?: Selection | undefined
    },
  ): ShareConsumer<ShareRecordOf<RecordOf<Selection, K, V>>> {
    const onClosed = () => void this.#consumers.delete(consumer)
    const consumer: ShareConsumer<ShareRecordOf<RecordOf<Selection, K, V>>> = new ShareConsumer(
      this.cluster,
      applyDefaults(shareConsumerDefaults, this.#defaults, options),
      onClosed,
      { defaults: this.#defaults, send: this.#forward, admin: this.admin },
    )
    this.#consumers.add(consumer)
    return consumer
  }

  /**
   * Closes the client. First the consumers finish their current records and commit, then the producers flush, and then
   * all connections close. It is safe to await this inside a record handler or a consumer loop.
   *
   * `timeoutMs` limits the whole call. When it expires, pending sends are rejected and the connections are closed.
   */
  async close(options?: {
    /**
     * The limit for the whole call, in milliseconds. Without it, running handlers get 30 seconds, and sends their
     * `delivery.timeout.ms`.
     */
    readonly timeoutMs?: number | undefined
  }): Promise<void> {
    warnOfCloseOptions(this.cluster.logger, options)
    const timeoutMs = options?.timeoutMs
    if (timeoutMs === undefined) return await this.#closeInOrder({})
    if (!Number.isFinite(timeoutMs) || timeoutMs < 0) {
      throw new ClientError('invalid-argument', `timeoutMs=${timeoutMs}: expected a finite number of at least 0`)
    }
    let timer: Timer | undefined
    const expired = new Promise<'expired'>((resolve) => {
      timer = this.clock.setTimer(timeoutMs, () => resolve('expired'), { holdsProcess: true })
    })
    try {
      // `endsWithin` would cut the async stack trace, in which a consumer finds a handler that is awaiting this call.
      const outcome = await Promise.race([this.#closeInOrder({ waitMsMax: timeoutMs * HANDLER_SHARE }), expired])
      if (outcome !== 'expired') return
    } finally {
      timer?.cancel()
    }
    this.cluster.logger?.warn({ timeoutMs }, 'closing timed out; pending sends and commits are abandoned')
    const error = new ClientError(
      'closed',
      `the record was not acknowledged within the ${timeoutMs} ms of client.close`,
    )
    void this.#closeProducers()
    for (const producer of [this.#simpleProducers, ...this.#producers]) producer.giveUp(error)
    this.#stopServingMetrics()
    await this.cluster.close()
  }

  async #closeInOrder(options: ConsumerCloseOptions): Promise<void> {
    this.#isClosing = true
    await Promise.all([...this.#consumers].map((consumer) => consumer.close(options)))
    await this.#closeProducers()
    this.#stopServingMetrics()
    await this.#telemetry?.close()
    await this.cluster.close()
  }

  #stopServingMetrics(): void {
    this.#metricsServer?.close()
    for (const leave of this.#leaveRegistries.splice(0)) leave()
  }

  #closeProducers(): Promise<unknown> {
    this.#areProducersClosed = true
    return Promise.all([this.#simpleProducers, ...this.#producers].map((producer) => producer.close()))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/**
 * Creates a client and connects it to the cluster. Rejects with a `ClientError` if an option is invalid, or with a
 * `ConnectionError` if no bootstrap server can be reached.
 *
 * @example
 * ```ts
 * import { connect } from '@ottla/client'
 *
 * const client = await connect({
 *   bootstrapServers: 'kafka-1:9093,kafka-2:9093',
 *   securityProtocol: 'SASL_SSL',
 *   sasl: { mechanism: 'SCRAM-SHA-512', username: 'shop', password: 'secret' },
 * })
 * await client.produce('greetings', [{ value: 'hello' }])
 * await client.close()
 * ```
 */
export async function connect(
  options: ClientOptions & {
    /** Serves `/metrics` for Prometheus, and `/health`, `/live` and `/ready` for probes. */
    readonly prometheus?: PrometheusOptions | undefined
  },
): Promise<Client> {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw new ClientError('invalid-config', "connect takes an object: connect({ bootstrapServers: 'host:port' })")
  }
  const { waitForBrokerMs = 0 } = applyDefaults(clientDefaults, options.defaults, options)
  if (typeof waitForBrokerMs !== 'number' || !(waitForBrokerMs >= 0)) {
    throw new ClientError('invalid-config', `waitForBrokerMs=${waitForBrokerMs}: expected a number of at least 0`)
  }
  const platform = options.platform ?? (await realPlatform(options))
  const { prometheus, ...others } = options
  const client = new Client({
    ...others,
    platform,
    logger: options.logger ?? (options.platform === undefined ? await defaultLogger(platform.clock) : undefined),
    openTelemetry: options.openTelemetry ?? loadOpenTelemetry(),
  })
  try {
    if (prometheus !== undefined) await client.serveMetrics(prometheus)
    if (waitForBrokerMs > 0) await waitForBroker(client, waitForBrokerMs)
    else await client.metadata.refresh(await client.anyConnection(), [])
    return client
  } catch (error) {
    await client.close()
    throw error
  }
}

/** A broker that is starting may refuse connections, close them, or respond before it has registered. */
async function waitForBroker(client: Client, timeoutMs: number): Promise<void> {
  const attempt = async () => {
    await client.metadata.refresh(await client.anyConnection(), [])
    if (client.metadata.brokers.size === 0) throw new KafkaError('BROKER_NOT_AVAILABLE', 'no broker has registered yet')
  }
  const isRetriable = (error: unknown) =>
    isRetriableError(error) || (error instanceof KafkaError && error.errorName === 'BROKER_NOT_AVAILABLE')
  try {
    await client.cluster.retrying(attempt, { timeoutMs, isRetriable })
  } catch (error) {
    if (!isRetriable(error)) throw error
    const text = `no broker was ready within ${timeoutMs} ms (waitForBrokerMs): ${(error as Error).message}`
    throw new ConnectionError('unreachable', text, { cause: error })
  }
}

function chooseLogger(given: ClientOptions['logger'], platform: ClientPlatform): Logger | undefined {
  if (given === undefined) return platform.logger
  if (given === false) return silentLogger
  if (typeof given?.warn === 'function') return completeLogger(adaptPino(given))
  throw new ClientError('invalid-config', 'logger: expected false, or an object with error, warn, info and debug')
}

const defaultLoggers = new WeakSet<ClientLogger>()

async function defaultLogger(clock: Clock): Promise<ClientLogger> {
  const logger = (await import('./node-platform.ts')).createStderrLogger(clock)
  defaultLoggers.add(logger)
  return logger
}

/**
 * Resolves the TLS and SASL options for a `Connection` that the application opens itself, for example to a controller.
 */
export async function connectionProtection(options: ClientOptions): Promise<ConnectionProtection> {
  return connectionSecurity(configOf(options), options, options.platform ?? (await realPlatform(options)))
}

function configOf(options: ClientOptions) {
  return parseSettings(settings, options, {
    owner: 'client',
    others: ownOptions,
    withoutEffect: isWithoutEffect,
  })
}

/** Loads Node's platform lazily, so that an application with a custom platform never imports it. */
async function realPlatform({ socketFactory }: ClientOptions): Promise<ClientPlatform> {
  const { nodeClientPlatform } = await import('./node-platform.ts')
  return nodeClientPlatform(socketFactory)
}
