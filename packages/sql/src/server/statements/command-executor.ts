import { endsWithin } from '@ottla/platform'
import type { Catalog } from '../../catalog/catalog.ts'
import type { CatalogChange, PersistentQuery } from '../../catalog/command.ts'
import { hasSinkConnector } from '../../catalog/table-connector.ts'
import { type Cluster, ClusterSandbox } from '../../engine/cluster.ts'
import { applyEffects, type Effect } from '../../engine/effects.ts'
import { type CommandStatement, type PreparedCommand, prepareCommand } from '../../engine/prepare.ts'
import { SqlError } from '../../errors.ts'
import { Properties, SOURCE_PROPERTIES } from '../../plan/properties.ts'
import { readTopic } from '../../plan/source-definition.ts'
import { quoteName } from '../../types/sql-type.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { nameLogin, protectsSources } from '../cluster/creators.ts'
import { describeTopic, KafkaCluster } from '../cluster/kafka-cluster.ts'
import { type QueryOrigin, readTopicIds } from '../cluster/query-origin.ts'
import type { CommandStore, LoggedCommand } from '../commands/command-state.ts'
import { SinkConnector } from '../connectors/sink-connector.ts'
import { TableSinks } from '../connectors/table-sinks.ts'
import { checkCacheRoom, measureCache } from '../queries/memory-limits.ts'
import type { PersistentQueries } from '../queries/persistent-queries.ts'
import { findStartOffsets, inputTopicsOf } from '../queries/query-application.ts'
import { buildQuery } from '../queries/query-runner.ts'
import { findLostHistory } from '../rebuild/lost-history.ts'
import { openStaging } from '../rebuild/staging.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'
import type { Entity } from './entity.ts'
import { listQueryWarnings, withFlinkGuarantee } from './flink-guarantee.ts'
import type { Session } from './session.ts'
import { TopicDeletions } from './topic-deletions.ts'
import { viewForCommand } from './visibility.ts'

/** The settings that name a topic to which a query writes the records that it skips. */
const SIDE_TOPICS = [
  ['ksql.streams.errors.dead.letter.queue.topic.name', 'dead-letter topic'],
  ['ksql.streams.late.records.topic.name', 'topic for late records'],
] as const

export interface ExecutorParts {
  readonly context: ServiceContext
  readonly commands: CommandStore
  readonly persistent: PersistentQueries
}

interface Planning {
  readonly session: Session
  readonly catalog: Catalog
  readonly cluster: Cluster
  readonly sequence: number
}

/** Runs the statements that change the catalog. */
export class CommandExecutor {
  readonly #parts: ExecutorParts

  constructor(parts: ExecutorParts) {
    this.#parts = parts
  }

  /** Checks a statement on a sandbox, and returns its message and the catalog that it would leave. */
  async rehearse(
    statement: CommandStatement,
    text: string,
    planning: Planning & { readonly cluster: ClusterSandbox },
  ): Promise<{ readonly catalog: Catalog; readonly message: string } & Pick<PreparedCommand, 'sink'>> {
    const prepared = await this.#prepare(statement, text, planning)
    await applyEffects(prepared, planning.cluster)
    const { command, message, sink } = prepared
    return { sink, catalog: command === undefined ? planning.catalog : planning.catalog.apply(command), message }
  }

  /** `sequence` replaces the number that ends the id of a new query. */
  async execute(statement: CommandStatement, text: string, session: Session, sequence?: number): Promise<Entity> {
    const { context, commands, persistent } = this.#parts
    const { client, settings } = context
    const deletions = new TopicDeletions(context, commands, session.caller)
    const cluster = new KafkaCluster(context, session.caller, deletions.waitFor)
    const commandId = toCommandId(statement)
    const sinks = new TableSinks(context, commands, session.caller)
    const dropped =
      statement.kind === 'dropSource' && !statement.deletesTopic && commands.state.catalog.sources.get(statement.name)
    if (dropped && hasSinkConnector(dropped)) {
      // This can take seconds, so it must not hold up other commands. It needs the checks of the statement first.
      await this.#prepare(statement, text, { session, catalog: commands.state.catalog, cluster, sequence: 0 })
      await sinks.requireDelivered(dropped)
    }
    const { entry, message, offset, before } = await commands.append(async () => {
      const { catalog, lastOffset, isTerminated } = commands.state
      if (isTerminated) throw new ServiceError('stopping', 'The service was terminated.')
      const prepared = await this.#prepare(statement, text, {
        session,
        catalog,
        cluster,
        sequence: sequence ?? lastOffset + 1,
      })
      const { command, message } = prepared
      const origin = command && (await this.#provide(command.change, prepared.effects, { session, catalog, cluster }))
      await sinks.beforeCommand(prepared, catalog)
      const entry: LoggedCommand | undefined = command && {
        ...command,
        commandId,
        message,
        queryId: queryOf(command.change)?.id,
        origin,
        knowsCreators: lastOffset < 0 || undefined,
        deletion: await deletions.announce(prepared.effects),
      }
      const start = (origin && session.saved?.findStart(entry!.queryId!, origin)) ?? origin?.start
      return { ...prepared, entry, start, before: catalog }
    })
    // A query that still wrote to a deleted topic would create it again.
    const endedIds = [...before.queries.keys()].filter((id) => !commands.state.catalog.queries.has(id))
    await endsWithin(
      client.clock,
      settings.get('ksql.server.command.response.timeout.ms'),
      persistent.whenEnded(endedIds),
    )
    if (entry?.deletion !== undefined) await deletions.carryOut(entry.deletion)
    if (entry === undefined && ['createSource', 'createAs', 'flinkTable', 'createView'].includes(statement.kind))
      return { '@type': 'warning_entity', message }
    const commandStatus = { status: 'SUCCESS', message, queryId: entry?.queryId ?? null }
    const query = entry && queryOf(entry.change)
    const warnings = [
      ...listQueryWarnings(query ? [query] : [], settings),
      ...(await sinks.afterCommand(
        entry?.change,
        endedIds.map((id) => before.queries.get(id)!),
      )),
    ]
    return { '@type': 'currentStatus', commandId, commandStatus, commandSequenceNumber: offset, warnings }
  }

  /** Throws unless the user may pause, resume or end the query. */
  authorizeControl(queryId: string, caller: SqlCaller): Promise<void> {
    const change = { kind: 'controlQueries', action: 'RESUME', ids: [queryId] } as const
    return this.#authorize(change, this.#parts.commands.state.catalog, caller, 'allowsOrIsMissing')
  }

  async #prepare(
    statement: CommandStatement,
    text: string,
    { session, catalog, cluster, sequence }: Planning,
  ): Promise<PreparedCommand> {
    const { context } = this.#parts
    if (context.hasLogins) await this.authorizeSchemas(statement, session.caller)
    const findLoss = async (query: PersistentQuery, oldId: string) => {
      // The response names topics and offsets.
      await this.#authorize({ kind: 'putQuery', query }, catalog, session.caller, 'allowsOrIsMissing')
      return findLostHistory(context, catalog, query, oldId)
    }
    const given = {
      ...session.toPlanContext(context, catalog, sequence),
      visible: await viewForCommand(statement, catalog, context, session.caller),
      findLostHistory: session.saved ? undefined : findLoss,
    }
    const planContext = 'select' in statement && statement.select ? await withFlinkGuarantee(given, context) : given
    const prepared = await prepareCommand(statement, session.substitute(text), planContext, cluster)
    if (prepared.sink) await new SinkConnector(context, session.caller, prepared.sink.name!).validate(prepared.sink)
    if (prepared.command === undefined) return prepared
    const { change } = prepared.command
    const query = queryOf(change)
    const limit = context.settings.get('ksql.query.persistent.active.limit') ?? Number.POSITIVE_INFINITY
    if (query !== undefined && !catalog.queries.has(query.id) && catalog.queries.size >= limit) {
      throw new SqlError('limit-exceeded', `The service has reached ksql.query.persistent.active.limit (${limit}).`, {
        hint: 'TERMINATE a query first.',
      })
    }
    if (query !== undefined) {
      const cacheOf = ({ plan, settings }: PersistentQuery) =>
        measureCache(plan.step, context.settings.withStored(settings))
      const others = [...catalog.queries.values()].filter(({ id }) => id !== query.id)
      checkCacheRoom(context.settings, 'persistent', cacheOf(query), others.map(cacheOf))
    }
    const declared = change.kind === 'putSource' ? [change.source.topic] : []
    for (const topic of query === undefined ? declared : inputTopicsOf(query)) {
      await context.permissions.requireNoSecrets(session.caller, topic)
    }
    // The topics that are still missing are checked again when they exist.
    await this.#authorize(change, catalog, session.caller, 'allowsOrIsMissing')
    for (const effect of prepared.effects) {
      if (effect.kind === 'createTopic') context.permissions.checkChangeable(effect.topic.name)
      if (effect.kind === 'deleteTopic')
        await context.permissions.require(session.caller, 'delete', effect.topic, 'allowsOrIsMissing')
    }
    if (change.kind === 'putView' && context.hasLogins) {
      const view = { ...change.view, creator: nameLogin(session.caller) }
      return { ...prepared, command: { ...prepared.command, change: { ...change, view } } }
    }
    if (change.kind !== 'putSource' || !context.hasLogins) return prepared
    const old = catalog.sources.get(change.source.name)
    const source = { ...change.source, creator: old === undefined ? nameLogin(session.caller) : old.creator }
    return { ...prepared, command: { ...prepared.command, change: { ...change, source } } }
  }

  /** Checks the schemas that a statement names before it is planned, because the planner's errors show their fields. */
  async authorizeSchemas(statement: CommandStatement, caller: SqlCaller): Promise<void> {
    const { permissions, registry } = this.#parts.context
    if (statement.kind === 'rebuildTable' && statement.definition)
      return this.authorizeSchemas({ ...statement.definition, position: statement.position }, caller)
    if (statement.kind !== 'createSource' && statement.kind !== 'createAs') return
    const properties = new Properties(statement.properties, SOURCE_PROPERTIES, statement.position)
    // This throws if the user may not describe the topic, whose subjects provide the missing columns.
    if (statement.kind === 'createSource') await describeTopic(caller.client, readTopic(properties))
    for (const id of ['KEY_SCHEMA_ID', 'VALUE_SCHEMA_ID'].flatMap((name) => properties.integer(name, 0) ?? [])) {
      if (await permissions.allowsSchema(caller, registry, id)) continue
      throw new SqlError(
        'schema-not-found',
        `The Schema Registry has no schema with the id ${id} that this user may read.`,
        {
          hint: 'That needs Describe on the topic of one of its subjects.',
        },
      )
    }
  }

  /** Creates the topics and schemas that must exist before any server applies the command, and finds its start offsets. */
  async #provide(
    change: CatalogChange,
    effects: readonly Effect[],
    { session: { caller }, catalog, cluster }: Omit<Planning, 'sequence'>,
  ): Promise<QueryOrigin | undefined> {
    const { context } = this.#parts
    const query = queryOf(change)
    const built = query && buildQuery(context, query)
    for (const [setting, role] of SIDE_TOPICS) {
      const topic = built?.application.settings.get(setting)
      if (topic === undefined) continue
      if ((await describeTopic(context.client, topic)) === undefined)
        throw new SqlError('invalid-topic', `The ${role} ${topic} does not exist.`)
      if (inputTopicsOf(query!).includes(topic)) {
        throw new SqlError('invalid-topic', `The query reads ${topic}, so that cannot be its ${role}.`, {
          hint: 'It would read each bad record again without end.',
        })
      }
    }
    const schemas = effects.filter((effect) => effect.kind === 'registerSchema')
    const topics = effects.filter((effect) => effect.kind === 'createTopic')
    if (topics.length > 0) {
      await applyEffects({ effects: schemas }, new ClusterSandbox(cluster))
      await applyEffects({ effects: topics }, cluster)
    }
    await this.#authorize(change, catalog, caller, 'allows')
    for (const effect of schemas) {
      // A user who may only read a topic can declare a stream on it, but must not decide the schema for its producers.
      if (effect.replaces) await context.permissions.require(caller, 'write', effect.topic)
      if (await context.permissions.allows(caller, 'write', effect.topic))
        await applyEffects({ effects: [effect] }, cluster)
    }
    if (built === undefined || catalog.queries.has(query!.id)) return undefined
    return {
      clusterId: context.client.metadata.clusterId,
      timeMs: context.client.clock.now(),
      topics: topics.map(({ topic }) => topic),
      inputIds: await readTopicIds(context.client, inputTopicsOf(query!)),
      start: query!.rebuild
        ? await openStaging(context, query!)
        : await findStartOffsets(context, built.topology, built.application),
    }
  }

  /**
   * Queries run with the server's login, so a user may start, change or end one only if he could read its sources and
   * write its results himself. He may declare a stream or table if he can read or write its topic, and change that of
   * another user if he can write it.
   */
  async #authorize(
    change: CatalogChange,
    catalog: Catalog,
    caller: SqlCaller,
    checkOfNew: 'allows' | 'allowsOrIsMissing',
  ): Promise<void> {
    const { permissions, settings: serverSettings } = this.#parts.context
    const requireQuery = async (query: PersistentQuery, check: typeof checkOfNew) => {
      const { plan, settings } = query
      for (const topic of inputTopicsOf(query)) await permissions.require(caller, 'read', topic, check)
      if (plan.writesTopic) await permissions.require(caller, 'write', plan.target.topic, check)
      for (const topic of SIDE_TOPICS.flatMap(([setting]) => settings[setting] ?? []))
        await permissions.require(caller, 'write', topic, check)
    }
    const requireTopic = async (topic: string, check: typeof checkOfNew) => {
      if (!(await permissions[check](caller, 'write', topic))) await permissions.require(caller, 'read', topic, check)
    }
    const names = changedNamesOf(change)
    const ids = change.kind === 'controlQueries' ? change.ids : change.kind === 'putQuery' ? [change.query.id] : []
    const oldQueries = [
      ...ids.flatMap((id) => catalog.queries.get(id) ?? []),
      ...names.flatMap((name) => catalog.writersOf(name)),
    ]
    for (const { topic } of names.flatMap((name) => catalog.sources.get(name) ?? []))
      await requireTopic(topic, 'allowsOrIsMissing')
    for (const query of oldQueries) await requireQuery(query, 'allowsOrIsMissing')
    if (protectsSources(serverSettings, this.#parts.commands.state)) {
      // The query of a SOURCE TABLE writes no topic, but ending it breaks the table too.
      for (const { topic, creator } of [...names, ...oldQueries.map(({ sink }) => sink)].flatMap(
        (name) => catalog.sources.get(name) ?? [],
      )) {
        if (
          (creator !== undefined && creator === nameLogin(caller)) ||
          (await permissions.allowsOrIsMissing(caller, 'write', topic))
        )
          continue
        throw new ServiceError(
          'deniedByKafka',
          `Changing a stream or table that somebody else has created needs Write on its topic, ${topic}.`,
        )
      }
    }
    // A view decides what later queries read, so only its creator and those who may write its sources can change it.
    const view = catalog.views.get(
      change.kind === 'putView' ? change.view.name : change.kind === 'dropView' ? change.name : '',
    )
    if (view !== undefined && (view.creator === undefined || view.creator !== nameLogin(caller))) {
      for (const { topic } of view.sources.flatMap((name) => catalog.sources.get(name) ?? []))
        await permissions.require(caller, 'write', topic, 'allowsOrIsMissing')
    }
    if (change.kind === 'putView') {
      for (const { topic } of change.view.sources.flatMap((name) => catalog.sources.get(name) ?? []))
        await requireTopic(topic, 'allowsOrIsMissing')
    }
    if (change.kind === 'putSource') await requireTopic(change.source.topic, checkOfNew)
    const query = queryOf(change)
    if (query !== undefined) await requireQuery(query, checkOfNew)
  }
}

function changedNamesOf(change: CatalogChange): readonly string[] {
  if (change.kind === 'putQuery' && change.query.rebuild) return [change.query.sink]
  if (change.kind === 'swapSources') return change.names
  return change.kind === 'putSource' ? [change.source.name] : change.kind === 'dropSource' ? [change.name] : []
}

function queryOf(change: CatalogChange): PersistentQuery | undefined {
  return change.kind === 'putSource' || change.kind === 'putQuery' ? change.query : undefined
}

/** Returns the id under which `GET /status` reports a statement, in ksqlDB's spelling. */
function toCommandId(statement: CommandStatement): string {
  switch (statement.kind) {
    case 'createSource':
    case 'createAs':
      return `${statement.type.toLowerCase()}/${quoteName(statement.name)}/create`
    case 'applyView':
    case 'rebuildTable':
      return `table/${quoteName(statement.name)}/rebuild`
    case 'flinkTable':
      return `table/${quoteName(statement.name)}/create`
    case 'createView':
    case 'dropView':
      return `view/${quoteName(statement.name)}/${statement.kind === 'dropView' ? 'drop' : 'create'}`
    case 'flinkInsert':
    case 'insertInto':
      return `stream/${quoteName(statement.target)}/create`
    case 'dropSource':
    case 'alterSource':
    case 'swapSources':
      return `${statement.type.toLowerCase()}/${statement.name}/${statement.kind === 'dropSource' ? 'drop' : 'alter'}`
    case 'createType':
    case 'dropType':
      return `type/${statement.name}/${statement.kind === 'dropType' ? 'drop' : 'create'}`
    case 'alterQuery':
      return `query/${statement.queryId}/alter`
    case 'controlQuery':
      return `${statement.action.toLowerCase()}/${statement.queryId ?? 'ALL'}/execute`
  }
}
