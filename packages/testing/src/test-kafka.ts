import type { Client, Topic } from '@ottla/client'
import { MetricRegistry } from '@ottla/platform'
import { NodeDisk, NodeNetwork, NodeRandom, NodeWorkers } from '@ottla/platform/node'
import { untilAllBrokersSee } from './broker-views.ts'
import { advanceHandlers } from './client-waits.ts'
import { closeListeners } from './close-listeners.ts'
import { createPlatform, createServicePlatform, type TestParts } from './create-platform.ts'
import { readResources } from './declared-resources.ts'
import { millisecondsOf } from './duration.ts'
import { Faults } from './faults.ts'
import { LogBook, type LogLine } from './machine/log-book.ts'
import { NodeIncarnation } from './machine/node-incarnation.ts'
import { addressOf } from './machine/node-settings.ts'
import { Nodes } from './machine/nodes.ts'
import { MovableClock, type TestClock } from './machine/test-clock.ts'
import type { TestBroker, TestNode } from './machine/test-node.ts'
import { type ClusterOptions, checkNames, checkOptions, type Settings, type TopicOptions, topicsOf } from './options.ts'
import type { ApiName } from './requests/api-names.ts'
import {
  FILTER_NAMES,
  fits,
  type RecordedRequest,
  RecordedRequests,
  type RequestFilter,
} from './requests/recorded-requests.ts'
import { type SecurityProtocol, type TestCertificates, TestSecurity } from './security.ts'
import { type ConnectOptions, startConnect, startRegistry, type TestConnect, type TestRegistry } from './services.ts'
import { type SqlOptions, startSql, type TestSql } from './sql-service.ts'
import type { TestContext } from './test-context.ts'
import { TestGroup } from './topics/test-group.ts'
import { type NewRecord, TestTopic } from './topics/test-topic.ts'

/** Options of `startPlatform` and `useKafka`. */
export interface PlatformOptions extends ClusterOptions {
  /** The number of brokers. Default: 1. */
  readonly brokers?: number
  /** Starts a schema registry. */
  readonly registry?: boolean
  /** Starts a Connect worker. */
  readonly connect?: boolean | ConnectOptions
  /** Starts a SQL server, which uses the registry and the Connect worker if they are started too. */
  readonly sql?: boolean | SqlOptions
  /** Files or directories for `ottla apply`, which are applied at the start. The servers that they need start too. */
  readonly apply?: string | readonly string[]
  /** The variables of those files, which take precedence over the environment. */
  readonly variables?: Settings
}

/** A running test broker or cluster in this process, with helpers for topics, groups, requests and faults. */
export class TestKafka implements AsyncDisposable {
  /** Makes requests, connections and brokers fail. */
  readonly faults: Faults
  readonly #options: PlatformOptions
  readonly #clock = new MovableClock()
  readonly #requests = new RecordedRequests()
  /** Owns the timers of the helpers' client, so that they are cancelled on close. */
  readonly #helperIncarnation = new NodeIncarnation()
  readonly #logBook: LogBook
  readonly #security: TestSecurity
  readonly #nodes: Nodes
  readonly #context: TestContext
  /** The functions that stop the registry, Connect and SQL. `close` calls them in reverse order. */
  readonly #stops: (() => Promise<void>)[] = []
  #state: 'new' | 'running' | 'closed' = 'new'
  #starting: Promise<void> | undefined
  #closing: Promise<void> | undefined
  #client: Promise<Client> | undefined
  #registry: TestRegistry | undefined
  #connect: TestConnect | undefined
  #sql: TestSql | undefined
  #mistake: { readonly cause: unknown } | undefined

  /** @internal */
  constructor(options: PlatformOptions) {
    checkOptions(options, ['registry', 'connect', 'sql', 'apply', 'variables'])
    this.#options = options
    this.#security = new TestSecurity(options)
    this.#logBook = new LogBook(options.log)
    this.#context = {
      timeout: options.timeout ?? '4s',
      client: () => this.#helperClient(),
      brokers: () => this.#nodes.brokers,
      broker: (id) => this.#broker(id),
    }
    this.faults = new Faults(this.#context, (cause) => {
      this.#mistake ??= { cause }
    })
    this.#nodes = new Nodes({
      options,
      security: this.#security,
      clock: this.#clock,
      logBook: this.#logBook,
      onRequest: (request, id) => this.faults.apply(request, this.#requests.add(request, id, this.#clock.now())),
    })
  }

  /** The brokers' addresses as a comma-separated string, for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.brokers.join()
  }

  /** The brokers' addresses as an array, for the `brokers` option of KafkaJS. */
  get brokers(): string[] {
    return this.#running().brokers.map(({ host, port }) => addressOf(host, port))
  }

  /** The id of the cluster. */
  get clusterId(): string {
    return this.#running().clusterId
  }

  /** The `security.protocol` for clients, as determined by the options `tls` and `users`. */
  get securityProtocol(): SecurityProtocol {
    return this.#security.protocol
  }

  /** Returns a client's TLS options: the CA and, if a user is given, a new certificate for that user. */
  certificates(user?: string): TestCertificates {
    this.#running()
    return this.#security.certificates(user)
  }

  /** The brokers' clock, which a test can advance. */
  readonly clock: TestClock = {
    now: () => this.#clock.now(),
    advance: async (duration) => {
      const durationMs = millisecondsOf(duration)
      const retrying = this.#state === 'running' ? advanceHandlers(this.clusterId, durationMs) : undefined
      if (retrying !== undefined) await retrying
      await this.#clock.advance(durationMs)
    },
  }

  /** The last 1,000 warnings and errors of the brokers. */
  get logs(): readonly LogLine[] {
    return this.#logBook.lines
  }

  /** The schema registry. Throws if it was not started. */
  get registry(): TestRegistry {
    this.#running()
    if (this.#registry === undefined) throw new Error('no schema registry runs: use startPlatform({ registry: true })')
    return this.#registry
  }

  /** The Connect worker. Throws if it was not started. */
  get connect(): TestConnect {
    this.#running()
    if (this.#connect === undefined) throw new Error('no Connect worker runs: use startPlatform({ connect: true })')
    return this.#connect
  }

  /** The SQL server. Throws if it was not started. */
  get sql(): TestSql {
    if (this.#sql === undefined) throw new Error('no SQL server runs: use startPlatform({ sql: true })')
    return this.#sql
  }

  /** Returns a broker by its id. Ids start at 1. */
  broker(id = 1): TestBroker {
    return this.#broker(id)
  }

  /** Returns a helper for a topic whose keys and values are strings, bytes or JSON. */
  topic(name: string, options?: TopicOptions): TestTopic
  /** Returns a helper for a typed topic of `@ottla/client`, using its serdes. */
  topic<K, V>(topic: Topic<K, V>, options?: TopicOptions): TestTopic<K, V, NewRecord<K, V>>
  topic(topic: string | Topic<unknown, unknown>, options: TopicOptions = {}): TestTopic<unknown, unknown> {
    return new TestTopic(this.#context, topic, options)
  }

  /** Returns a helper for a consumer group or share group, which need not exist yet. */
  group(id: string): TestGroup {
    return new TestGroup(this.#context, id)
  }

  /**
   * Returns the requests that clients have sent, oldest first, for one API or all. Requests of the `topic` and `group`
   * helpers are excluded.
   */
  requests<Name extends ApiName = ApiName>(api?: Name, filter: RequestFilter<Name> = {}): RecordedRequest<Name>[] {
    checkNames('a request filter', filter, FILTER_NAMES)
    return this.#requests.of(api).filter((request) => fits(request, filter))
  }

  /** Forgets the requests recorded so far. */
  clearRequests(): void {
    this.#requests.clear()
  }

  /** Stops everything. The method is bound, so `afterAll(kafka.close)` works. A second call does nothing. */
  readonly close = (): Promise<void> => {
    this.#closing ??= this.#close()
    return this.#closing
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** @internal */
  get timeout() {
    return this.#context.timeout
  }

  /** @internal */
  async start(): Promise<this> {
    this.#starting ??= this.#start()
    try {
      await this.#starting
    } catch (error) {
      await this.close()
      throw error
    }
    return this
  }

  async #start(): Promise<void> {
    const { apply, variables } = this.#options
    const resources = apply === undefined ? undefined : await readResources(apply, variables)
    const needs = (service: string) => resources?.needs.includes(service)
    const { registry = needs('registry'), connect = needs('connect'), sql = needs('sql') } = this.#options
    await this.#nodes.start()
    this.#state = 'running'
    const { length } = this.#nodes.brokers
    if (length > 1) {
      await untilAllBrokersSee(this.#context, 'all brokers to join', [], ({ brokers }) => brokers.length === length)
    }
    await this.#security.store(this.#context)
    await Promise.all(topicsOf(this.#options).map(([name, options]) => this.topic(name, options).create()))
    if (registry) {
      const platform = await createServicePlatform(this.#clientPartsOf('registry'))
      const { stop, ...started } = await startRegistry(this.#nodes.internalAddresses, platform)
      this.#stops.push(stop)
      this.#registry = started
    }
    if (connect) {
      const { stop, ...started } = await startConnect(connect === true ? {} : connect, {
        bootstrap: this.#nodes.internalAddresses.join(),
        platform: await createServicePlatform(this.#partsOf('connect')),
        registryUrl: this.#registry?.url,
      })
      this.#stops.push(stop)
      this.#connect = started
    }
    if (sql) {
      const { stop, ...started } = await startSql(sql === true ? {} : sql, {
        bootstrap: this.#nodes.internalAddresses.join(),
        platform: await createServicePlatform(this.#partsOf('sql')),
        registryUrl: this.#registry?.url,
        connectUrl: this.#connect?.url,
      })
      this.#stops.push(stop)
      this.#sql = started
    }
    if (resources !== undefined) await this.#apply(resources)
  }

  async #apply({ apply, topics }: Awaited<ReturnType<typeof readResources>>): Promise<void> {
    const platform = await createServicePlatform(this.#clientPartsOf('apply'))
    const warnings = await apply({
      bootstrapServers: this.#nodes.internalAddresses,
      platform,
      registryUrl: this.#registry?.url,
      connectUrl: this.#connect?.url,
      sql: this.#sql,
    })
    for (const warning of warnings) platform.logger.warn({ warning }, 'a part of the applied files needs attention')
    await untilAllBrokersSee(this.#context, 'the applied topics', topics, (view) =>
      view.topics.every(({ errorCode }) => errorCode === 0),
    )
  }

  async #close(): Promise<void> {
    // `start` reports its own failure.
    await Promise.allSettled([this.#starting])
    const hasStarted = this.#state === 'running'
    this.faults.clear()
    try {
      // Restart stopped brokers first, because stopping the registry or a worker would wait for them.
      if (this.#stops.length > 0) await Promise.all(this.#nodes.brokers.map((broker) => broker.start()))
      for (const stop of this.#stops.reverse()) await stop()
    } finally {
      this.#state = 'closed'
      // Close without flushing, so that writes which a test has not awaited cannot delay its end.
      await (await this.#client)?.cluster.close()
      await this.#helperIncarnation.end()
      await this.#nodes.close()
    }
    if (hasStarted) for (const listener of closeListeners) listener()
    if (this.#mistake !== undefined) {
      throw new Error(
        `a callback or a response function of a fault failed: ${String(this.#mistake.cause)}`,
        this.#mistake,
      )
    }
  }

  #running(): Nodes {
    if (this.#state === 'running') return this.#nodes
    if (this.#state === 'closed') throw new Error('this Kafka is closed')
    throw new Error('this Kafka has not started yet: use it inside a test or a later hook')
  }

  #broker(id: number): TestNode {
    const { brokers } = this.#running()
    const broker = brokers.find((one) => one.id === id)
    if (broker === undefined) throw new Error(`there is no broker ${id}: the ids are 1 to ${brokers.length}`)
    return broker
  }

  async #helperClient(): Promise<Client> {
    const { brokers, internalAddresses } = this.#running()
    if (!brokers.some(({ isRunning }) => isRunning)) throw new Error('no broker runs: call broker().start() first')
    const classes = { MetricRegistry, NodeDisk, NodeNetwork, NodeRandom, NodeWorkers }
    this.#client ??= import('./helper-client.ts').then(({ helperClient }) =>
      helperClient(internalAddresses, createPlatform(classes, this.#clientPartsOf('helper'))),
    )
    return this.#client
  }

  #partsOf(part: string): TestParts {
    return { clock: this.#clock.steady, logger: this.#logBook.logger({ part }) }
  }

  /** Like `#partsOf`, but with a clock whose timers are cancelled on close. */
  #clientPartsOf(part: string): TestParts {
    return { ...this.#partsOf(part), clock: this.#helperIncarnation.clock(this.#clock.steady) }
  }
}
