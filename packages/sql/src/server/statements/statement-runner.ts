import { endsWithin, nextTurn } from '@ottla/platform'
import type { Catalog } from '../../catalog/catalog.ts'
import type { Source } from '../../catalog/source.ts'
import { ClusterSandbox } from '../../engine/cluster.ts'
import { isCommandStatement, preparePushQuery } from '../../engine/prepare.ts'
import { SqlError, suggestName } from '../../errors.ts'
import { isBatch } from '../../plan/context.ts'
import { planFlinkPull } from '../../plan/flink/pull.ts'
import { planPullQuery } from '../../plan/pull-query.ts'
import { showTodaysForm } from '../../syntax/older-forms.ts'
import { splitStatements } from '../../syntax/split.ts'
import type { Statement, StatementOf } from '../../syntax/statement.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { KafkaCluster } from '../cluster/kafka-cluster.ts'
import type { CommandStore } from '../commands/command-state.ts'
import type { PersistentQueries, ServerReport } from '../queries/persistent-queries.ts'
import type { PushQueries } from '../queries/push-queries.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError, StatementError, toShownText } from '../service-error.ts'
import { describeIgnored, findFlinkReason } from '../settings/flink-settings.ts'
import { assertSchema, assertTopic } from './assertions.ts'
import { CommandExecutor } from './command-executor.ts'
import { Connectors } from './connectors.ts'
import { Descriptions } from './descriptions.ts'
import type { Entity } from './entity.ts'
import { listQueryWarnings } from './flink-guarantee.ts'
import {
  describeFunction,
  listFunctions,
  listProperties,
  listSources,
  listTopics,
  listTypes,
  listViews,
  sourcesOf,
} from './listings.ts'
import { previewScript } from './preview.ts'
import { previewView } from './preview-view.ts'
import { insertValues, planValues } from './row-inserter.ts'
import { Session, type SqlRequest } from './session.ts'
import { TopicDeletions } from './topic-deletions.ts'
import { hideSuggestion, requireVisible, viewCatalog } from './visibility.ts'

export interface StatementParts {
  readonly context: ServiceContext
  readonly commands: CommandStore
  readonly persistent: PersistentQueries
  readonly push: PushQueries
  /** Returns the states of the queries on this server and then on the others. */
  reportServers(caller: SqlCaller): Promise<ServerReport[]>
}

/** How long a request waits for the latest commands. During an outage of Kafka, it then uses the known ones. */
const CATCH_UP_WITHIN_MS = 2000

/** Runs the statements of one request to `POST /ksql`. */
export class StatementRunner {
  readonly #parts: StatementParts
  readonly #request: SqlRequest
  readonly #session: Session
  readonly #signal: AbortSignal
  readonly #executor: CommandExecutor

  constructor(parts: StatementParts, request: SqlRequest, caller: SqlCaller, signal: AbortSignal) {
    this.#parts = parts
    this.#request = request
    this.#session = new Session(parts.context.settings, caller, request)
    this.#signal = signal
    this.#executor = new CommandExecutor(parts)
  }

  /** Runs the statements in order. If validation shows that any of them would fail, no statement runs. */
  async run(): Promise<Entity[]> {
    const { settings, client } = this.#parts.context
    const texts = splitStatements(this.#request.text)
    const countMax = settings.get('ksql.server.request.max.statements')
    if (texts.length > countMax)
      throw new SqlError(
        'limit-exceeded',
        `The request has more than ksql.server.request.max.statements (${countMax}).`,
      )
    await catchUpBriefly(this.#parts)
    if (texts.length > 1) await this.#tryAll()
    const entities: Entity[] = []
    for (const source of texts) {
      try {
        const statement = this.#session.parse(source, this.#catalog)
        const entity = this.#session.apply(statement) ? undefined : await this.#execute(statement, source.text)
        const warnings = [...this.#session.ignored].map((name) => ({ message: describeIgnored(name) }))
        if (entity !== undefined)
          entities.push({
            '@type': entity['@type'],
            statementText: toShownText(source.text),
            ...(entity as object),
            warnings: warnings.concat((entity.warnings as typeof warnings | undefined) ?? []),
          })
      } catch (error) {
        throw new StatementError(
          showTodaysForm(hideSuggestion(error, this.#parts.context), source),
          source.text,
          entities,
        )
      }
      if (texts.length > 1) await nextTurn(client.clock)
    }
    // A shell sends each SET by itself, and the SELECT after it has no place for a warning.
    const message = [...this.#session.ignored].filter(findFlinkReason).map(describeIgnored).join(' ')
    if (entities.length > 0 || message === '') return entities
    return [{ '@type': 'warning_entity', statementText: '', message, warnings: [] }]
  }

  get #catalog(): Catalog {
    return this.#parts.commands.state.catalog
  }

  /** Tries the statements on a copy of the catalog, without changing the cluster. */
  async #tryAll(): Promise<void> {
    const { context, commands } = this.#parts
    const session = new Session(context.settings, this.#session.caller, this.#request)
    const { waitFor } = new TopicDeletions(context, commands, session.caller)
    const cluster = new ClusterSandbox(new KafkaCluster(context, session.caller, waitFor))
    let { catalog, lastOffset: sequence } = commands.state
    // A connector may create the topics of later statements, and ASSERT may wait for them, so these can only be parsed.
    let isForeseeable = true
    for (const source of splitStatements(this.#request.text)) {
      try {
        const statement = session.parse(source, catalog)
        rejectQuery(statement)
        if (['createConnector', 'assertTopic', 'assertSchema'].includes(statement.kind)) isForeseeable = false
        const endsPush = this.#findTerminatedPush(statement) !== undefined
        if (session.apply(statement) || endsPush || (!isForeseeable && statement.kind !== 'createType')) continue
        await requireVisible(statement, catalog, context, session.caller)
        if (statement.kind === 'insertValues' || statement.kind === 'flinkValues')
          planValues(statement, { context, catalog, session })
        if (isCommandStatement(statement))
          catalog = (
            await this.#executor.rehearse(statement, source.text, { session, catalog, cluster, sequence: ++sequence })
          ).catalog
      } catch (error) {
        throw new StatementError(showTodaysForm(hideSuggestion(error, this.#parts.context), source), source.text)
      }
      await nextTurn(context.client.clock)
    }
  }

  async #execute(statement: Statement, text: string): Promise<Entity | undefined> {
    const { context, push } = this.#parts
    const session = this.#session
    const connectors = () => new Connectors(context.connect, session.caller)
    rejectQuery(statement)
    await requireVisible(statement, this.#catalog, context, session.caller)
    const pushId = this.#findTerminatedPush(statement)
    if (pushId !== undefined && push.close(pushId, session.caller)) {
      const commandStatus = { status: 'SUCCESS', message: 'Query terminated.', queryId: null }
      return {
        '@type': 'currentStatus',
        commandId: `terminate/${pushId}/execute`,
        commandStatus,
        commandSequenceNumber: -1,
      }
    }
    if (isCommandStatement(statement)) return this.#executor.execute(statement, text, session)
    switch (statement.kind) {
      case 'showViews':
        return listViews(await this.#view())
      case 'flinkValues':
      case 'insertValues':
        await insertValues(statement, { context, catalog: this.#catalog, session })
        return undefined
      case 'showSources':
        if (!statement.isExtended) return listSources(await this.#view(), statement.type)
        return this.#describeSources((catalog) => sourcesOf(catalog, statement.type), true)
      case 'describeSources':
        return this.#describeSources((catalog) => sourcesOf(catalog, statement.type), statement.isExtended)
      case 'describeSource': {
        const descriptions = await this.#describe()
        const source = descriptions.catalog.requireSource(statement.name, statement.position)
        return {
          '@type': 'sourceDescription',
          sourceDescription: await descriptions.describeSource(source, statement.isExtended),
        }
      }
      case 'showQueries':
        return this.#listQueries(statement.isExtended)
      case 'preview':
        return previewScript(statement.request, this.#parts, session.caller)
      case 'previewView':
        return previewView(statement, this.#parts, session)
      case 'explainQuery':
        return { '@type': 'queryDescription', queryDescription: await this.#explainQuery(statement) }
      case 'explainStatement':
        return { '@type': 'queryDescription', queryDescription: await this.#explainStatement(statement) }
      case 'showTopics':
        return listTopics(statement, session)
      case 'describeFunction':
        return describeFunction(context.functions, statement.name)
      case 'show':
        if (statement.subject === 'FUNCTIONS') return listFunctions(context.functions)
        if (statement.subject === 'TYPES') return listTypes(this.#catalog)
        if (statement.subject === 'PROPERTIES') return listProperties(session)
        if (statement.subject === 'VARIABLES')
          return { '@type': 'variables', variables: [...session.variables.values()] }
        return connectors().listPlugins()
      case 'showConnectors':
        return connectors().list(statement.type)
      case 'createConnector':
        return connectors().create(statement)
      case 'dropConnector':
        return connectors().drop(statement.name, statement.ifExists)
      case 'describeConnector':
        return connectors().describe(statement.name, async (topics) => {
          const select = ({ sources }: Catalog) => [...sources.values()].filter(({ topic }) => topics.includes(topic))
          return (await this.#describeSources(select, false)).sourceDescriptions
        })
      case 'assertTopic':
        return assertTopic(statement, session, this.#signal)
      case 'assertSchema':
        return assertSchema(statement, session, context, this.#signal)
      default:
        throw new SqlError('unsupported', 'ALTER SYSTEM belongs to the hosted service of ksqlDB.', {
          hint: "Use SET, or change the server's settings.",
        })
    }
  }

  #view(): Promise<Catalog> {
    return viewCatalog(this.#catalog, this.#parts.context, this.#session.caller)
  }

  async #describe(): Promise<Descriptions> {
    const { caller } = this.#session
    const servers = await this.#parts.reportServers(caller)
    return new Descriptions(this.#parts.context, await this.#view(), caller, servers)
  }

  async #describeSources(select: (catalog: Catalog) => readonly Source[], isExtended: boolean) {
    const descriptions = await this.#describe()
    const sourceDescriptions = await Promise.all(
      select(descriptions.catalog).map((source) => descriptions.describeSource(source, isExtended)),
    )
    return { '@type': 'source_descriptions', sourceDescriptions }
  }

  /** The statement of a push query may contain its user's data, so only that user sees it. */
  get #ownPushQueries() {
    return [...this.#parts.push.running.values()].filter(({ session }) => session.caller === this.#session.caller)
  }

  /** Returns the id of the push query that a statement ends. The parser turns an id without quotes into upper case. */
  #findTerminatedPush(statement: Statement): string | undefined {
    if (statement.kind !== 'controlQuery' || statement.action !== 'TERMINATE') return undefined
    return this.#ownPushQueries.find(({ id }) => id.toUpperCase() === statement.queryId?.toUpperCase())?.id
  }

  async #listQueries(isExtended: boolean): Promise<Entity> {
    const descriptions = await this.#describe()
    const persistent = [...descriptions.catalog.queries.values()]
    const warnings = [
      ...listQueryWarnings(persistent, this.#parts.context.settings),
      ...descriptions.listConnectorFailures(),
    ]
    if (!isExtended) {
      const queries = [
        ...persistent.map((query) => descriptions.summarizeQuery(query)),
        ...this.#ownPushQueries.map((push) => descriptions.summarizePush(push)),
      ]
      return { '@type': 'queries', queries, warnings }
    }
    const queryDescriptions = [
      ...persistent.map((query) => descriptions.describeQuery(query)),
      ...this.#ownPushQueries.map((push) => descriptions.describePush(push, push.plan)),
    ]
    return { '@type': 'query_descriptions', queryDescriptions, warnings }
  }

  async #explainQuery({ queryId, position }: StatementOf<'explainQuery'>): Promise<object> {
    const descriptions = await this.#describe()
    const isWanted = ({ id }: { readonly id: string }) => id.toUpperCase() === queryId.toUpperCase()
    const { queries } = descriptions.catalog
    const query = queries.get(queryId) ?? [...queries.values()].find(isWanted)
    if (query !== undefined) return descriptions.describeQuery(query)
    const push = this.#ownPushQueries.find(isWanted)
    if (push !== undefined) return descriptions.describePush(push, push.plan)
    const hint = suggestName(queryId, queries.keys()) ?? 'SHOW QUERIES lists the running ones.'
    throw new SqlError('unknown-query', `There is no query ${queryId}.`, { position, hint })
  }

  async #explainStatement({ statement, text }: StatementOf<'explainStatement'>): Promise<object> {
    const { context, commands } = this.#parts
    const session = this.#session
    const descriptions = await this.#describe()
    const catalog = this.#catalog
    const cluster = new ClusterSandbox(new KafkaCluster(context, session.caller))
    if (statement.kind === 'query' || statement.kind === 'flinkQuery') {
      const planContext = session.toPlanContext(context, catalog)
      const running = { id: '', statement: text, session, plan: undefined }
      const query = statement.kind === 'query' ? statement.query : statement.select
      if ('emit' in query ? query.emit !== undefined : !isBatch(planContext))
        return descriptions.describePush(running, await preparePushQuery(query, planContext, cluster))
      const plan = 'emit' in query ? planPullQuery(query, planContext) : planFlinkPull(query, planContext)
      const step = { kind: 'project', input: plan.step, expressions: plan.expressions } as const
      return {
        ...descriptions.describePush(running, { step, columns: plan.columns, sources: [plan.source] }),
        queryType: 'PULL',
      }
    }
    if (
      statement.kind === 'createAs' ||
      statement.kind === 'insertInto' ||
      statement.kind === 'flinkInsert' ||
      statement.kind === 'flinkTable'
    ) {
      const { catalog: after } = await this.#executor.rehearse(statement, text, {
        session,
        catalog,
        cluster,
        sequence: commands.state.lastOffset + 1,
      })
      const query = [...after.queries.values()].find((one) => catalog.queries.get(one.id) !== one)
      if (query !== undefined) return descriptions.describeQuery(query)
    }
    throw new SqlError('unsupported', 'The statement starts no query, so EXPLAIN has nothing to show.', {
      position: statement.position,
    })
  }
}

/** Lets a request see what its client has just done through another server. */
export async function catchUpBriefly({
  context: { client, logger },
  commands,
}: Pick<StatementParts, 'context' | 'commands'>): Promise<void> {
  const catchingUp = commands
    .catchUp()
    .catch((error: unknown) => logger.warn({ error }, 'could not read the latest commands'))
  await endsWithin(client.clock, CATCH_UP_WITHIN_MS, catchingUp)
}

function rejectQuery({ kind }: Statement): void {
  if (kind !== 'query' && kind !== 'flinkQuery' && kind !== 'print') return
  throw new ServiceError(
    'queryEndpoint',
    `Send ${kind === 'print' ? 'PRINT' : 'SELECT'} to /query, /query-stream or /ws/query, not to /ksql.`,
  )
}
