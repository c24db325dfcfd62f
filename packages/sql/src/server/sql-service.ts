import type { Producer } from '@ottla/client'
import { endsWithin } from '@ottla/platform'
import type { GapListing } from '@ottla/platform/gaps'
import { type WorkStatus, worstStatus } from '@ottla/platform/internal/work-status'
import { KafkaStreams, Topology } from '@ottla/streams'
import type { Catalog } from '../catalog/catalog.ts'
import type { PersistentQuery } from '../catalog/command.ts'
import { SqlError } from '../errors.ts'
import { FunctionCatalog } from '../functions/catalog.ts'
import type { Row } from '../types/value.ts'
import { Permissions, type SqlCaller } from './cluster/caller.ts'
import { PROTECTION_SETTING, protectsSources } from './cluster/creators.ts'
import { formatHost, type QueryStatus, type TableRead } from './cluster/peers.ts'
import { type CommandStatus, type CommandStore, LocalCommands } from './commands/command-state.ts'
import { CommandTopic } from './commands/command-topic.ts'
import { findSinkFailure, withConnectorFailure } from './connectors/connector-health.ts'
import { Generators } from './connectors/generators.ts'
import { observeService } from './metrics.ts'
import { LeftoverSweeper } from './queries/leftovers.ts'
import { PersistentQueries, type ServerReport } from './queries/persistent-queries.ts'
import { ProcessingLogs } from './queries/processing-logs.ts'
import { type LookupResult, PullQueries } from './queries/pull-queries.ts'
import { PushQueries } from './queries/push-queries.ts'
import { inputTopicsOf, toStreamsOptions } from './queries/query-application.ts'
import { QueryGaps } from './queries/query-gaps.ts'
import type { QueryEnding, QuerySink } from './queries/query-sink.ts'
import { Rebuilds } from './rebuild/rebuilds.ts'
import type { ServiceContext, SqlServiceOptions } from './service-context.ts'
import { ServiceError } from './service-error.ts'
import type { SqlSettings } from './settings/sql-settings.ts'
import { CommandExecutor } from './statements/command-executor.ts'
import type { Entity } from './statements/entity.ts'
import { QueryDispatcher } from './statements/query-dispatcher.ts'
import { findInsertTarget, RowInserter } from './statements/row-inserter.ts'
import { Session, type SqlRequest } from './statements/session.ts'
import { createLogStream, runHeadless } from './statements/start-up.ts'
import { catchUpBriefly, type StatementParts, StatementRunner } from './statements/statement-runner.ts'
import { terminateService } from './statements/terminate-service.ts'
import { viewCatalog } from './statements/visibility.ts'

/** The result of `GET /healthcheck`. */
export interface Health {
  readonly isHealthy: boolean
  readonly details: Readonly<Record<'metastore' | 'kafka' | 'commandRunner', { readonly isHealthy: boolean }>>
  readonly serverState: 'READY' | 'TERMINATING' | 'TERMINATED'
}

const STORE_GAPS_WITHIN_MS = 5000
const HEALTH_CHECK_WITHIN_MS = 2000

/**
 * One server of a SQL service, without HTTP: the commands that the servers share, the queries that run on this one, and
 * the statements of its users. It reaches the outside world only through its options.
 */
export class SqlService {
  /** The caller that has the server's own login. */
  readonly ownCaller: SqlCaller
  readonly #context: ServiceContext
  readonly #persistent: PersistentQueries
  readonly #pull: PullQueries
  readonly #push: PushQueries
  readonly #generators: Generators
  readonly #stopping = new AbortController()
  #parts!: StatementParts
  #dispatcher!: QueryDispatcher
  #sweeper: LeftoverSweeper | undefined
  #rebuilds: Rebuilds | undefined
  #producer: Producer | undefined
  #kafkaCheck: Promise<boolean> | undefined

  /**
   * Replays the command topic and starts the persistent queries. With `headless`, it runs those statements instead, and
   * needs no command topic.
   */
  static async start(options: SqlServiceOptions, headless?: { readonly statements: string }): Promise<SqlService> {
    const service = new SqlService(options)
    try {
      await service.#open(headless?.statements)
      return service
    } catch (error) {
      await service.stop()
      throw error
    }
  }

  private constructor(options: SqlServiceOptions) {
    const { client, settings, logger, hasLogins = false, functions = new FunctionCatalog() } = options
    this.#context = {
      ...options,
      functions,
      registry: options.registry,
      permissions: new Permissions(settings, hasLogins),
      logs: new ProcessingLogs(options),
      gaps: new QueryGaps({ client, logger, commands: () => this.#parts.commands, onChange: () => this.#reconcile() }),
      isWrittenTopic: (topic) => this.#parts.commands.state.catalog.writtenTopics.has(topic),
      catchUp: () => this.#parts.commands.catchUp(),
      originOf: (queryId) => this.#parts.commands.state.origins.get(queryId),
    }
    this.#persistent = new PersistentQueries(this.#context)
    this.#pull = new PullQueries(this.#context, this.#persistent)
    this.#push = new PushQueries(this.#context, this.#persistent)
    this.#generators = new Generators(this.#context, (topic) => this.#isRead(topic))
    this.ownCaller = {
      client,
      authorization: undefined,
      withProducer: (work) => {
        this.#producer ??= client.producer({ 'linger.ms': 0, ...settings.kafka.producer })
        return work(this.#producer)
      },
    }
  }

  get settings(): SqlSettings {
    return this.#context.settings
  }

  get serviceId(): string {
    return this.settings.get('ksql.service.id')
  }

  get kafkaClusterId(): string | null {
    return this.#context.client.metadata.clusterId ?? null
  }

  /** `DEGRADED` means that the server has stopped applying commands. `problem` then says why. */
  get status(): 'RUNNING' | 'DEGRADED' {
    return this.problem === undefined ? 'RUNNING' : 'DEGRADED'
  }

  get problem(): string | undefined {
    return this.#parts.commands.state.problem
  }

  get commandStatuses(): ReadonlyMap<string, CommandStatus> {
    return this.#parts.commands.state.statuses
  }

  /** Returns the statuses of the commands whose topics the user may describe. */
  async listCommandStatuses(caller: SqlCaller): Promise<ReadonlyMap<string, CommandStatus>> {
    const { statuses, statusTopics } = this.#parts.commands.state
    const allowed = await this.#context.permissions.filterDescribable(caller, [...statusTopics.values()].flat())
    return new Map([...statuses].filter(([id]) => statusTopics.get(id)!.every((topic) => allowed.has(topic))))
  }

  /** Runs the statements of a request other than SELECT and PRINT. Rejects with a `StatementError` if one fails. */
  async runStatements(
    request: SqlRequest,
    caller: SqlCaller,
    signal: AbortSignal = this.#stopping.signal,
  ): Promise<Entity[]> {
    await this.#admit(request)
    return new StatementRunner(this.#parts, request, caller, signal).run()
  }

  /** Runs one SELECT or PRINT until it ends, or until the sink's signal aborts. */
  async runQuery(request: SqlRequest, caller: SqlCaller, sink: QuerySink): Promise<QueryEnding> {
    const waiting = this.#admit(request)
    if (waiting !== undefined) await waiting
    return this.#dispatcher.run(request, caller, sink)
  }

  /**
   * Returns the result of a key lookup that has been planned before and needs no waiting. Returns undefined for any other
   * request, which must go to `runQuery`.
   */
  lookUpAtOnce(request: SqlRequest, caller: SqlCaller): LookupResult | undefined {
    const { isTerminated, lastOffset } = this.#parts.commands.state
    if (isTerminated || this.#stopping.signal.aborted || (request.commandSequenceNumber ?? -1) > lastOffset)
      return undefined
    return this.#dispatcher.lookUpAtOnce(request, caller)
  }

  /** Ends a push query of this user. Returns false if there is none with this id on this server. */
  closePushQuery(queryId: string, caller: SqlCaller): boolean {
    return this.#push.close(queryId, caller)
  }

  /** Prepares to write rows to a stream or table. `target` is a name as a statement would write it. */
  async openInserter(target: string, request: Omit<SqlRequest, 'text'>, caller: SqlCaller): Promise<RowInserter> {
    await this.#admit(request)
    await catchUpBriefly(this.#parts)
    return RowInserter.open(findInsertTarget(target, await this.#view(caller)), {
      context: this.#context,
      session: new Session(this.settings, caller, request),
    })
  }

  /** Serves the part of a pull query that another server has routed to this one. */
  readLocalTable(read: TableRead, caller: SqlCaller): AsyncIterable<readonly Row[]> {
    return this.#pull.serve(read, caller)
  }

  /** Returns the states of the persistent queries on this server. */
  async reportQueries(caller: SqlCaller): Promise<QueryStatus[]> {
    const { queries } = await this.#view(caller)
    const statuses = await this.#persistent.report((query) => this.#mayRead(caller, query))
    return statuses.filter(({ id }) => !this.#context.hasLogins || queries.has(id))
  }

  /** Says for each query that the user may see whether it works on all servers that respond. */
  async listQueryHealth(caller: SqlCaller): Promise<{ readonly id: string; readonly health: WorkStatus }[]> {
    const [servers, { details }] = await Promise.all([this.#reportServers(caller), this.checkHealth()])
    const common: WorkStatus = details.kafka?.isHealthy
      ? { state: 'working' }
      : { state: 'waiting', reason: 'the server cannot reach the Kafka brokers', sinceMs: null }
    const worst = new Map<string, WorkStatus>()
    for (const { id, health = common } of servers.flatMap(({ statuses }) => statuses ?? []))
      worst.set(id, worstStatus([worst.get(id) ?? common, health]))
    return Array.from(worst, ([id, health]) => ({ id, health }))
  }

  /** Returns the open gaps of the queries whose sources the user may read. */
  async listGaps(caller: SqlCaller): Promise<(GapListing & { readonly query: string })[]> {
    await catchUpBriefly(this.#parts)
    const lists = [...(await this.#view(caller)).queries.values()].map(async (query) => {
      const gaps = this.#context.gaps.list(query.id)
      return gaps.length > 0 && (await this.#mayRead(caller, query))
        ? gaps.map((gap) => ({ query: query.id, ...gap }))
        : []
    })
    return (await Promise.all(lists)).flat()
  }

  /** Acknowledges a gap, which lets a stopped query pass it. It needs the permissions for RESUME. */
  async acknowledgeGap(queryId: string, id: string, caller: SqlCaller): Promise<void> {
    await this.#admit({})
    await catchUpBriefly(this.#parts)
    const query = (await this.#view(caller)).queries.get(queryId)
    if (query !== undefined && (await this.#mayRead(caller, query))) {
      await new CommandExecutor(this.#parts).authorizeControl(queryId, caller)
      if (await this.#context.gaps.acknowledge(queryId, id)) return
    }
    throw new ServiceError('notFound', `There is no gap ${id} of a query ${queryId}.`)
  }

  /** Describes the servers of the service in the shape of `GET /clusterStatus`. */
  async describeServers(caller: SqlCaller): Promise<object> {
    const describeTasks = ({ id, tasks }: QueryStatus) => {
      const storesOf = (isActive: boolean) => [
        ...new Set(tasks.filter((task) => task.isActive === isActive).flatMap(({ stores }) => stores)),
      ]
      const partitionsOf = (isActive: boolean) =>
        tasks
          .filter((task) => task.isActive === isActive)
          .flatMap(({ topicOffsets }) => topicOffsets.map((one) => one.topicPartitionEntity))
      return [
        id,
        {
          activeStores: storesOf(true),
          activePartitions: partitionsOf(true),
          standByStores: storesOf(false),
          standByPartitions: partitionsOf(false),
        },
      ]
    }
    const entries = (await this.#reportServers(caller)).map(({ address, statuses, lastSeenMs }) => [
      address,
      {
        hostAlive: statuses !== undefined,
        lastStatusUpdateMs: lastSeenMs,
        activeStandbyPerQuery: Object.fromEntries(statuses?.map(describeTasks) ?? []),
        hostStoreLags: {
          stateStoreLags: Object.fromEntries((statuses ?? []).flatMap(({ storeLags }) => Object.entries(storeLags))),
          updateTimeMs: lastSeenMs,
        },
      },
    ])
    return Object.fromEntries(entries)
  }

  async checkHealth(): Promise<Health> {
    // The check needs no login, so concurrent requests share one request to Kafka.
    this.#kafkaCheck ??= this.#checkKafka().finally(() => {
      this.#kafkaCheck = undefined
    })
    const kafka = { isHealthy: await this.#kafkaCheck }
    const commandRunner = { isHealthy: this.problem === undefined }
    const serverState = this.#parts.commands.state.isTerminated
      ? 'TERMINATED'
      : this.#stopping.signal.aborted
        ? 'TERMINATING'
        : 'READY'
    const isHealthy = kafka.isHealthy && commandRunner.isHealthy && serverState === 'READY'
    return { isHealthy, details: { metastore: { isHealthy: true }, kafka, commandRunner }, serverState }
  }

  /** Ends the service on all servers, and deletes its command topic and the sink topics that match the patterns. */
  terminate(topicPatterns: readonly string[], caller: SqlCaller): Promise<Entity> {
    return terminateService(this.#parts, topicPatterns, caller)
  }

  /** Ends the push queries, and commits and stops the persistent ones. */
  async stop(): Promise<void> {
    const reason = new ServiceError('stopping', 'The server is stopping.')
    this.#stopping.abort(reason)
    this.#rebuilds?.reconcile([])
    this.#generators.reconcile([])
    await Promise.all([
      this.#push.stop(reason),
      this.#persistent.stop(),
      endsWithin(this.#context.client.clock, STORE_GAPS_WITHIN_MS, this.#context.gaps.stored).then(() =>
        this.#parts?.commands.close(),
      ),
      this.#sweeper?.stop(),
    ])
    await Promise.all([this.#context.logs.close(), this.#producer?.close()])
  }

  async #open(statements: string | undefined): Promise<void> {
    const context = this.#context
    const { client, settings, logger, logs, metrics } = context
    checkStreamsSettings(context)
    let isReplayed = false
    const onChange = () => isReplayed && this.#reconcile()
    const commands: CommandStore =
      statements === undefined
        ? await CommandTopic.open({ client, settings, logger, onChange })
        : new LocalCommands(client)
    this.#parts = {
      context,
      commands,
      persistent: this.#persistent,
      push: this.#push,
      reportServers: (caller) => this.#reportServers(caller),
    }
    this.#dispatcher = new QueryDispatcher(this.#parts, this.#pull)
    await logs.start()
    await createLogStream(this.#parts, this.ownCaller)
    if (statements !== undefined) await runHeadless(this.#parts, statements, this.ownCaller)
    if (context.hasLogins && !protectsSources(settings, commands.state))
      logger.warn(
        { setting: PROTECTION_SETTING },
        "a user with only Read can drop or alter other users' streams and tables; turn this setting on",
      )
    // Start queries only after the replay, so that a query never runs if a later command replaces or terminates it.
    isReplayed = true
    this.#rebuilds = new Rebuilds(this.#parts)
    this.#reconcile()
    this.#sweeper = new LeftoverSweeper(context, commands, (id) => this.#push.running.has(id))
    this.#sweeper.start(() => this.#persistent.learnServers())
    if (metrics !== undefined) observeService(metrics, { ...this.#parts, pull: this.#pull })
  }

  #view(caller: SqlCaller): Promise<Catalog> {
    return viewCatalog(this.#parts.commands.state.catalog, this.#context, caller)
  }

  async #mayRead(caller: SqlCaller, query: PersistentQuery): Promise<boolean> {
    const { permissions } = this.#context
    const allowed = inputTopicsOf(query).map((topic) => permissions.allowsOrIsMissing(caller, 'read', topic))
    return !(await Promise.all(allowed)).includes(false)
  }

  #isRead(topic: string): boolean {
    return (
      [...this.#persistent.runners.values()].some(
        ({ query }) => !query.isPaused && inputTopicsOf(query).includes(topic),
      ) || [...this.#push.running.values()].some(({ plan }) => plan?.sources.some((source) => source.topic === topic))
    )
  }

  async #reportWithConnectors(caller: SqlCaller): Promise<QueryStatus[]> {
    const reports = (await this.reportQueries(caller)).map(async (status) => {
      const query = this.#persistent.runners.get(status.id)?.query
      if (query === undefined) return status
      const [ofInput] = inputTopicsOf(query).flatMap((topic) => this.#generators.failureOf(topic) ?? [])
      const failure = ofInput ?? (await findSinkFailure(query, this.#context, caller))
      return withConnectorFailure(status, failure, this.#context.client.clock.now())
    })
    return Promise.all(reports)
  }

  #reconcile(): void {
    const { catalog, isTerminated } = this.#parts.commands.state
    this.#persistent.reconcile(isTerminated ? new Map() : catalog.queries, catalog.writtenTopics)
    this.#rebuilds?.reconcile(isTerminated || this.#stopping.signal.aborted ? [] : catalog.queries.values())
    this.#generators.reconcile(isTerminated || this.#stopping.signal.aborted ? [] : [...catalog.sources.values()])
    this.#push.endOrphans((name) => !isTerminated && catalog.sources.has(name))
  }

  /** Throws if the server takes no requests. Returns a promise if the request must wait for a command. */
  #admit({ commandSequenceNumber: offset = -1 }: Pick<SqlRequest, 'commandSequenceNumber'>): Promise<void> | undefined {
    const { commands } = this.#parts
    this.#stopping.signal.throwIfAborted()
    if (commands.state.isTerminated) throw new ServiceError('stopping', 'The service was terminated.')
    if (offset <= commands.state.lastOffset) return undefined
    return commands.waitFor(offset, this.settings.get('ksql.server.command.response.timeout.ms')).then((isApplied) => {
      if (!isApplied)
        throw new ServiceError(
          'behindOnCommands',
          `The server has not applied command ${offset} yet. ${this.problem ?? 'Try again.'}`,
        )
    })
  }

  async #reportServers(caller: SqlCaller): Promise<ServerReport[]> {
    const { host, client } = this.#context
    const [statuses, others] = await Promise.all([
      this.#reportWithConnectors(caller),
      this.#persistent.askOtherServers(caller),
    ])
    return [
      { address: host === undefined ? 'localhost' : formatHost(host), statuses, lastSeenMs: client.clock.now() },
      ...others,
    ]
  }

  async #checkKafka(): Promise<boolean> {
    const { client, logger } = this.#context
    try {
      // Admin calls retry, and a health check must report an outage at once.
      const asking = client.anyConnection().then((connection) => client.metadata.refresh(connection, []))
      return await endsWithin(client.clock, HEALTH_CHECK_WITHIN_MS, asking)
    } catch (error) {
      logger.debug({ error }, 'the health check could not reach Kafka')
      return false
    }
  }
}

/** Rejects an invalid setting of Streams or its clients at the start, rather than in every query. */
function checkStreamsSettings(context: ServiceContext): void {
  const application = {
    applicationId: 'settings',
    settings: context.settings,
    log: context.logs.open('settings'),
    isPersistent: true,
  }
  try {
    new KafkaStreams(new Topology(), toStreamsOptions(context, application))
  } catch (cause) {
    throw new SqlError('invalid-property', `A setting of Streams is not valid: ${(cause as Error).message}`, { cause })
  }
}
