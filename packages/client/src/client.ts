import type { Clock, Logger, Random } from '@ottla/platform'
import type { StreamFactory } from '@ottla/platform/node'
import { type ApiSpec, KafkaError, type MessageInput, type Uuid } from '@ottla/protocol'
import type { SaslOptions } from '@ottla/security'
import { Admin } from './admin/admin.ts'
import { parseBootstrapServers } from './bootstrap-servers.ts'
import { type ClientLogger, completeLogger, silentLogger } from './client-logger.ts'
import type { ClientPlatform } from './client-platform.ts'
import { Cluster } from './cluster.ts'
import { clientSettings, isWithoutEffect } from './config/client-settings.ts'
import { type OptionsOf, parseSettings } from './config/parse-settings.ts'
import { securitySettings } from './config/security-settings.ts'
import { inheritSettings, pickSharedSettings, type SharedSettings } from './config/shared-settings.ts'
import { warnOfUnknownOptions } from './config/unknown-options.ts'
import type { Connection, ConnectionProtection, ExchangeObserver, SendOptions } from './connection/connection.ts'
import { ConnectionError } from './connection/connection-error.ts'
import { ConnectionPool, type ConnectionPurpose } from './connection/pool.ts'
import type { LoginSession } from './connection/session.ts'
import { connectionSecurity } from './connection-security.ts'
import { Consumer } from './consumer/consumer.ts'
import type { ConsumerOptions } from './consumer/consumer-parts.ts'
import { PartitionReader, type ReadOptions, readOptionNames } from './consumer/partition-reader.ts'
import type { RecordOf, TopicSelection } from './consumer/topics.ts'
import { ClientError } from './errors.ts'
import type { ClusterMetadata, TopicMetadata } from './metadata.ts'
import type { ClientMetric } from './metrics/client-metrics.ts'
import type { OwnCodecs } from './own-codecs.ts'
import type { ProducedRecord } from './producer/pending-send.ts'
import type { ProduceOptions, RecordToProduce } from './producer/produce.ts'
import { Producer, type ProducerOptions } from './producer/producer.ts'
import { SimpleProducers } from './producer/simple-producers.ts'
import { isRetriableError, retrying } from './retry.ts'
import type { Router } from './routing.ts'
import { ShareConsumer, type ShareConsumerOptions, type ShareRecordOf } from './share/share-consumer.ts'
import type { ShareTopics } from './share/share-subscription.ts'
import { Telemetry } from './telemetry/telemetry.ts'
import { loadOpenTelemetry, type OpenTelemetryApi } from './tracing/open-telemetry.ts'
import { Tracing } from './tracing/tracing.ts'

const settings = { ...clientSettings, ...securitySettings }

/** Kafka's settings for connections, security and metadata, in camelCase or under Kafka's own names, and what is ours. */
export interface ClientOptions extends OptionsOf<typeof settings> {
  /** `host:port`, several separated by commas or as a list: any broker of the cluster. */
  readonly bootstrapServers?: string | readonly string[] | undefined
  readonly 'bootstrap.servers'?: string | readonly string[] | undefined
  /** The same as `socketConnectionSetupTimeoutMs`. */
  readonly connectTimeoutMs?: number | undefined
  /** How long an operation goes on trying while the broker answers with errors that pass. */
  readonly retryTimeoutMs?: number | undefined
  /** Who logs in, and how: instead of `saslMechanism` and `saslJaasConfig`. */
  readonly sasl?: SaslOptions | undefined
  /** Makes the way to a broker, such as one through a proxy. */
  readonly socketFactory?: StreamFactory | undefined
  /** Runs on each new connection before anything else is sent on it, instead of a login by the settings. */
  readonly authenticate?: ((connection: Connection) => Promise<LoginSession> | Promise<void>) | undefined
  /** Hears of each request and its answer. */
  readonly observer?: ExchangeObserver | undefined
  /**
   * Receives warnings, such as a broker that cannot be reached. `false` silences them. By default, `connect` writes them to
   * stderr; a client with a `platform` of its own uses the logger of that platform.
   */
  readonly logger?: ClientLogger | false | undefined
  /** How long `connect` keeps trying while no broker can be reached, for example because it is starting. 0 tries once. */
  readonly waitForBrokerMs?: number | undefined
  /** Codecs in place of those that the client has. */
  readonly codecs?: OwnCodecs | undefined
  /**
   * `@opentelemetry/api`, or `false` for no spans. Where it is left out, `connect` takes that package if the program has it.
   */
  readonly openTelemetry?: OpenTelemetryApi | false | undefined
  /** The outside world; the real one where it is left out. */
  readonly platform?: ClientPlatform | undefined
}

const ownOptions = [
  ...['bootstrapServers', 'bootstrap.servers', 'connectTimeoutMs', 'retryTimeoutMs', 'waitForBrokerMs'],
  ...['sasl', 'socketFactory', 'authenticate', 'observer', 'logger', 'platform', 'openTelemetry', 'codecs'],
]

/**
 * A client of one cluster: owns the connections and the metadata, and makes producers, consumers and the admin.
 *
 *     const client = await connect({ bootstrapServers: '127.0.0.1:9092' })
 *     succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 3 }]))
 *     await client.produce('orders', [{ key: 'a', value: 'b' }])
 *     for await (const record of client.read({ topic: 'orders', partition: 0, from: 'earliest' })) ...
 *     await client.close()
 */
export class Client implements Router {
  readonly admin: Admin
  /** Metadata, connections and coordinators: what producers and consumers stand on. */
  readonly cluster: Cluster
  /** Whether warnings go to stderr because the application has not chosen a logger. */
  readonly hasDefaultLogger: boolean
  readonly #retryTimeoutMs: number
  /** Settings that producers have too, if the application has set them for the client. */
  readonly #inherited: SharedSettings
  readonly #producers = new Set<Producer>()
  readonly #consumers = new Set<{ close(): Promise<void> }>()
  readonly #simpleProducers: SimpleProducers
  readonly #telemetry: Telemetry | undefined

  constructor(options: ClientOptions & { readonly platform: ClientPlatform }) {
    const { clock, network, random } = options.platform
    const logger = chooseLogger(options.logger, options.platform)
    const config = configOf(options)
    this.hasDefaultLogger = typeof options.logger === 'object' && defaultLoggers.has(options.logger)
    this.#inherited = pickSharedSettings(options, config)
    this.#retryTimeoutMs = options.retryTimeoutMs ?? 30_000
    const pool = new ConnectionPool({
      network,
      clock,
      random,
      clientId: config.clientId,
      requestTimeoutMs: config.requestTimeoutMs,
      connectTimeoutMs: options.connectTimeoutMs ?? config.socketConnectionSetupTimeoutMs,
      reconnectBackoffMs: config.reconnectBackoffMs,
      reconnectBackoffMaxMs: config.reconnectBackoffMaxMs,
      ...(logger !== undefined && { logger }),
      // Servers and the KafkaJS API bring a platform with a logger, and report outages in their own way.
      ...(options.logger !== undefined && { outageLogger: logger }),
      ...(config.connectionsMaxIdleMs >= 0 && { idleMsMax: config.connectionsMaxIdleMs }),
      ...connectionSecurity(config, options, { ...options.platform, ...(logger !== undefined && { logger }) }),
      ...(options.observer !== undefined && { observer: options.observer }),
    })
    this.cluster = new Cluster({
      clock,
      random,
      logger,
      pool,
      bootstrap: parseBootstrapServers((options.bootstrapServers ?? options['bootstrap.servers'])!),
      isRebootstrapping: config.metadataRecoveryStrategy === 'rebootstrap',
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

  get clock(): Clock {
    return this.cluster.clock
  }

  get random(): Random {
    return this.cluster.random
  }

  /**
   * What the client has measured of itself, under the names that Java's clients have. The first call begins the measuring, so that it
   * tells little yet.
   */
  metrics(): ClientMetric[] {
    this.cluster.measure()
    return this.cluster.metrics.read()
  }

  /** The name that brokers know the client by in its metrics; `undefined` where no broker wants any. */
  get clientInstanceId(): Uuid | undefined {
    return this.#telemetry?.clientInstanceId
  }

  get metadata(): ClusterMetadata {
    return this.cluster.metadataHolder
  }

  /** A connection to some broker: a known one that is open, or the first bootstrap server that answers. */
  anyConnection(): Promise<Connection> {
    return this.cluster.connection('any', 'control')
  }

  /** A connection to one broker; throws `BROKER_NOT_AVAILABLE` for an id that the metadata does not have. */
  async connectionTo(brokerId: number, purpose: ConnectionPurpose = 'control'): Promise<Connection> {
    if (!this.metadata.brokers.has(brokerId)) {
      throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} is not known`)
    }
    return this.cluster.connection(brokerId, purpose)
  }

  /** Sends a request that any broker can answer. */
  async send<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    options?: SendOptions,
  ): Promise<Response> {
    const connection = await this.anyConnection()
    return connection.send(api, request, options)
  }

  /** Runs an attempt again while it fails with errors that pass, for as long as the client's settings say. */
  retrying<T>(attempt: () => Promise<T>): Promise<T> {
    const isRetriable = (error: unknown) => !this.cluster.isClosed && isRetriableError(error)
    return retrying(
      { ...this.cluster.backoff, clock: this.clock, timeoutMs: this.#retryTimeoutMs, isRetriable },
      attempt,
    )
  }

  /** Metadata of one topic, asked for where it is not known. */
  async topic(
    name: string,
    options: { allowAutoTopicCreation?: boolean; fresh?: boolean } = {},
  ): Promise<TopicMetadata> {
    const known = options.fresh ? undefined : this.metadata.topic(name)
    if (known !== undefined) return known
    const [topic] = await this.metadata.refresh(await this.anyConnection(), [name], options)
    if (topic === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', name)
    return topic
  }

  /** A connection to the leader of a partition, from fresh metadata where the known one has none. */
  async leaderOf(topic: string, partition: number, purpose?: ConnectionPurpose): Promise<Connection> {
    const find = (metadata: TopicMetadata) => metadata.partitions.find((one) => one.partition === partition)
    let found = find(await this.topic(topic))
    if (found === undefined || found.leader < 0) found = find(await this.topic(topic, { fresh: true }))
    if (found === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `${topic}-${partition}`)
    if (found.leader < 0) throw new KafkaError('LEADER_NOT_AVAILABLE', `${topic}-${partition}`)
    return this.cluster.connection(found.leader, purpose ?? 'control')
  }

  /** Makes a producer. It shares metadata and connections with the rest of the client, and is closed by itself. */
  producer(options?: ProducerOptions): Producer {
    const settings = inheritSettings(options ?? {}, this.#inherited)
    const producer = new Producer(this.cluster, settings, () => this.#producers.delete(producer))
    this.#producers.add(producer)
    return producer
  }

  /** Writes records to a topic, by key where they have one; resolves when the broker has them all. */
  produce(topic: string, records: readonly RecordToProduce[], options?: ProduceOptions): Promise<ProducedRecord[]> {
    warnOfUnknownOptions(this.cluster.logger, 'produce', options ?? {}, ['acks', 'compression', 'timeoutMs'])
    return this.#simpleProducers.produce(topic, records, options)
  }

  /** Reads one partition from an offset or a time on, without a group. */
  read(options: ReadOptions): PartitionReader {
    warnOfUnknownOptions(this.cluster.logger, 'read', options, readOptionNames)
    return new PartitionReader(this, options)
  }

  /**
   * Reads topics, alone or as a member of a group. The records have the types of the topics.
   *
   *     for await (const record of client.consumer({ groupId: 'billing', topics: [orders] })) await bill(record.value)
   */
  consumer<const Selection extends TopicSelection = TopicSelection, K = Uint8Array, V = Uint8Array>(
    options: ConsumerOptions<K, V> & { readonly topics?: Selection | undefined } = {},
  ): Consumer<RecordOf<Selection, K, V>> {
    const consumer = new Consumer<RecordOf<Selection, K, V>>(this.cluster, options, {
      send: (topic, record) => this.produce(topic, [record]),
      onClosed: () => this.#consumers.delete(consumer),
    })
    this.#consumers.add(consumer)
    return consumer
  }

  /**
   * Reads topics as a queue, as a member of a share group. The records have the types of the topics.
   *
   *     for await (const mail of client.shareConsumer({ groupId: 'mailers', topics: [mails] })) await deliver(mail.value)
   */
  shareConsumer<const Selection extends ShareTopics = ShareTopics, K = Uint8Array, V = Uint8Array>(
    options: ShareConsumerOptions<K, V> & { readonly topics?: Selection | undefined },
  ): ShareConsumer<ShareRecordOf<RecordOf<Selection, K, V>>> {
    const onClosed = () => void this.#consumers.delete(consumer)
    const consumer: ShareConsumer<ShareRecordOf<RecordOf<Selection, K, V>>> = new ShareConsumer(
      this.cluster,
      options,
      onClosed,
    )
    this.#consumers.add(consumer)
    return consumer
  }

  /**
   * Closes the consumers, which finish the records that they are handling and commit; then the producers, which send what is
   * left; and then all connections. A handler or a loop body may await it.
   */
  async close(): Promise<void> {
    await Promise.all([...this.#consumers].map((consumer) => consumer.close()))
    await Promise.all([this.#simpleProducers, ...this.#producers].map((producer) => producer.close()))
    await this.#telemetry?.close()
    await this.cluster.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** A client on the real network, with the first bootstrap server that answers already connected. */
export async function connect(options: ClientOptions): Promise<Client> {
  const { waitForBrokerMs = 0 } = options
  if (typeof waitForBrokerMs !== 'number' || !(waitForBrokerMs >= 0)) {
    throw new ClientError('invalid-config', `waitForBrokerMs=${waitForBrokerMs}: expected a number of at least 0`)
  }
  const platform = options.platform ?? (await realPlatform(options))
  const client = new Client({
    ...options,
    platform,
    logger: options.logger ?? (options.platform === undefined ? await defaultLogger(platform.clock) : undefined),
    openTelemetry: options.openTelemetry ?? loadOpenTelemetry(),
  })
  try {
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
  if (typeof given?.warn === 'function') return completeLogger(given)
  throw new ClientError('invalid-config', 'logger: expected false, or an object with error, warn, info and debug')
}

const defaultLoggers = new WeakSet<ClientLogger>()

async function defaultLogger(clock: Clock): Promise<ClientLogger> {
  const logger = (await import('./node-platform.ts')).createStderrLogger(clock)
  defaultLoggers.add(logger)
  return logger
}

/** The TLS and the login of these options, for a `Connection` that a program opens itself, such as one to a controller. */
export async function connectionProtection(options: ClientOptions): Promise<ConnectionProtection> {
  return connectionSecurity(configOf(options), options, options.platform ?? (await realPlatform(options)))
}

function configOf(options: ClientOptions) {
  return parseSettings(settings, options, {
    owner: 'client',
    others: ownOptions,
    elsewhere: { brokers: 'bootstrapServers', bootstrapBrokers: 'bootstrapServers' },
    withoutEffect: isWithoutEffect,
  })
}

/** Loaded only when needed, so that a program which brings its own world does not load Node's. */
async function realPlatform({ socketFactory }: ClientOptions): Promise<ClientPlatform> {
  const { nodeClientPlatform } = await import('./node-platform.ts')
  return nodeClientPlatform(socketFactory)
}
