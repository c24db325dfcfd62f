import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'
import { type Json, parseJson } from '@ottla/java-compat/json'
import { createLogger, NodeClock, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { type Catalog, planPullQuery, preparePushQuery, SqlError, splitStatements } from '@ottla/sql'
import { SqlServer, SqlSettings } from '@ottla/sql/server'
import { MemoryCluster, StatementRunner } from '@ottla/sql/testing'
import { startBroker, type TestKafka } from '@ottla/testing'
import { type CaseResult, type SqlCase, settingsOf } from './case.ts'
import { compareOutputs } from './compare-outputs.ts'
import { compareResponses, type Response } from './compare-responses.ts'
import { compareErrors } from './error-causes.ts'
import { findSource } from './query-case.ts'
import { RecordCodec } from './records/record-codec.ts'
import { listInitialTopics, registerSchemas } from './set-up-case.ts'

const BROKER_SETTINGS = {
  'auto.create.topics.enable': false,
  'group.initial.rebalance.delay.ms': 0,
  // The records of the cases are from 1970.
  'log.retention.ms': -1,
}

const SERVER_SETTINGS = {
  'ksql.connect.url': '',
  'ksql.query.push.v2.enabled': 'true',
  'ksql.streams.auto.offset.reset': 'earliest',
  'ksql.streams.commit.interval.ms': '10',
  'ksql.streams.statestore.cache.max.bytes': '0',
  'ksql.streams.__emit.interval.ms.kstreams.windowed.aggregation__': '0',
}

const WAIT_MS = 30_000
const PROTOBUF_TYPE = 'application/vnd.ksql.v1+protobuf'

/** The cases of one process share a broker. Each has its own server, service id and registry. */
let sharedBroker: Promise<TestKafka> | undefined
let caseCount = 0

/** The server rejected a request. */
class Rejected extends Error {
  readonly status: number
  readonly body: { readonly '@type'?: string; readonly statementText?: string }

  constructor(status: number, text: string) {
    const body = JSON.parse(text) as Rejected['body'] & { message: string }
    super(body.message)
    this.status = status
    this.body = body
  }
}

/** Runs a case against a SQL server, through its REST API. */
export async function runRestCase(sqlCase: SqlCase): Promise<CaseResult> {
  sharedBroker ??= startBroker({ settings: BROKER_SETTINGS })
  const kafka = await sharedBroker
  const client = await connect({ bootstrapServers: kafka.bootstrapServers })
  const stateDir = mkdtempSync(join(tmpdir(), 'ottla-sql-case-'))
  const run = new RestCaseRun(sqlCase, kafka, client)
  try {
    return await run.run(stateDir)
  } finally {
    await run.stop()
    const names = (await client.admin.topics.list()).map(({ name }) => name)
    // A push query removes its own topics in the background, so a deletion may find its topic gone.
    await client.admin.topics.delete(names.filter((name) => !name.startsWith('__')))
    await client.close()
    rmSync(stateDir, { recursive: true, force: true })
  }
}

class RestCaseRun {
  readonly #case: SqlCase
  readonly #kafka: TestKafka
  readonly #client: Client
  readonly #registry = createMemoryRegistry()
  readonly #codec = new RecordCodec(this.#registry, true)
  readonly #serviceId = `case${caseCount++}_`
  readonly #responses: Response[] = []
  #server: SqlServer | undefined

  constructor(sqlCase: SqlCase, kafka: TestKafka, client: Client) {
    this.#case = sqlCase
    this.#kafka = kafka
    this.#client = client
  }

  async run(stateDir: string): Promise<CaseResult> {
    const sqlCase = this.#case
    const topics = listInitialTopics(sqlCase).map(({ name, partitions }) => ({ name, partitions }))
    if (topics.length > 0) succeeded(await this.#client.admin.topics.create(topics))
    await registerSchemas(sqlCase, this.#registry)
    const own = {
      'bootstrap.servers': this.#kafka.bootstrapServers,
      'ksql.service.id': this.#serviceId,
      'state.dir': stateDir,
    }
    this.#server = await SqlServer.start({
      settings: SqlSettings.parse(Object.entries({ ...SERVER_SETTINGS, ...own })),
      listeners: [{ host: '127.0.0.1', port: 0 }],
      platform: {
        clock: new NodeClock(),
        network: new NodeNetwork(),
        random: new NodeRandom(),
        logger: createLogger({ level: 'error' }),
      },
      registry: this.#registry,
    })
    const { catalog, rejection } = await planLocally(sqlCase)
    try {
      await this.#sendStatements(catalog)
    } catch (error) {
      if (!(error instanceof Rejected)) throw error
      return this.#judgeRejection(error, rejection)
    }
    if (sqlCase.error !== undefined) return compareErrors(sqlCase.error, undefined)
    const detail = compareResponses(sqlCase.responses ?? [], this.#responses)
    if (detail !== undefined) return { outcome: 'differs', detail }
    return (await compareOutputs(sqlCase, (topic) => this.#readTopic(topic, catalog))) ?? { outcome: 'agrees' }
  }

  async stop(): Promise<void> {
    await this.#server?.stop()
  }

  async #sendStatements(catalog: Catalog): Promise<void> {
    const { statements, inputsAfterQueryStarts, alsoAsProtobuf } = this.#case
    const properties = settingsOf(this.#case)
    const firstQuery = statements.findIndex((text) => text.startsWith('SELECT '))
    const commands = firstQuery < 0 ? statements : statements.slice(0, firstQuery)
    const queries = statements.slice(commands.length)
    if (commands.length > 0) {
      const response = await this.#post('/ksql', { ksql: commands.join('\n'), streamsProperties: properties })
      for (const body of parseJson(await response.text()) as Json[]) this.#responses.push({ kind: 'admin', body })
    }
    if (!inputsAfterQueryStarts) await this.#produceInputs(catalog)
    await this.#waitForQueries(catalog)
    for (const ksql of queries) {
      // The server sends the headers of the response once the query has its start offsets.
      const response = await this.#post('/query', { ksql, streamsProperties: properties })
      if (inputsAfterQueryStarts) await this.#produceInputs(catalog)
      this.#responses.push({ kind: 'query', body: parseJson(await response.text()) })
    }
    for (const sql of alsoAsProtobuf ? queries : []) {
      const response = await this.#post('/query-stream', { sql, properties }, PROTOBUF_TYPE)
      this.#responses.push({ kind: 'queryProto', body: parseJson(await response.text()) })
    }
  }

  async #post(path: string, body: object, accept = 'application/vnd.ksql.v1+json') {
    const response = await fetch(`http://127.0.0.1:${this.#server!.listeners[0]!.port}${path}`, {
      method: 'POST',
      headers: { accept },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(WAIT_MS),
    })
    if (!response.ok) throw new Rejected(response.status, await response.text())
    return response
  }

  /** A response has no `SqlErrorCode`, so the code comes from planning the same statements in this process. */
  #judgeRejection({ status, message, body }: Rejected, local: SqlError | undefined): CaseResult {
    const { error: expected, statements } = this.#case
    if (expected === undefined) return { outcome: 'differs', detail: `rejected with ${status}: ${message}` }
    if (status !== (expected.status ?? status))
      return { outcome: 'differs', detail: `the status is ${status}: ${message}` }
    if (
      expected.namesStatement &&
      !(body['@type'] === 'statement_error' && body.statementText?.includes(statements.at(-1)!))
    ) {
      return { outcome: 'differs', detail: `the error does not name the statement: ${JSON.stringify(body)}` }
    }
    return compareErrors(expected, {
      message,
      code: local !== undefined && message.includes(local.problem) ? local.code : undefined,
    })
  }

  async #produceInputs(catalog: Catalog): Promise<void> {
    const { inputs = [] } = this.#case
    for (const topic of new Set(inputs.map((input) => input.topic))) {
      const source = findSource(catalog, topic)
      const records = await Promise.all(
        inputs.filter((input) => input.topic === topic).map((input) => this.#codec.encode(input, source)),
      )
      await this.#client.produce(
        topic,
        records.map(({ key, value, headers, timestamp }) => ({ key, value, headers, timestampMs: timestamp })),
      )
    }
  }

  /** Waits until every persistent query has committed all its input, twice in a row with the same offsets. */
  async #waitForQueries({ queries }: Catalog): Promise<void> {
    const { groups } = this.#client.admin
    const deadline = performance.now() + WAIT_MS
    const readProgress = async (): Promise<string | undefined> => {
      const groupIds = (await groups.list()).map(({ groupId }) => groupId).filter((id) => id.includes(this.#serviceId))
      const ends: unknown[] = []
      for (const groupId of groupIds.sort()) {
        const include = (await groups.describe(groupId)).members.flatMap(({ assignment }) => assignment)
        const lags = await groups.lag(groupId, { include })
        if (include.length === 0 || lags.some(({ lag, endOffset }) => (lag ?? endOffset) !== 0)) return undefined
        ends.push(lags.reduce((sum, { endOffset = 0 }) => sum + endOffset, 0))
      }
      return groupIds.length < queries.size ? undefined : ends.join()
    }
    for (let previous: string | undefined; queries.size > 0;) {
      const progress = await readProgress()
      if (progress !== undefined && progress === previous) return
      if (performance.now() > deadline) throw new Error('the persistent queries do not finish their input')
      if (progress === undefined) await sleep(25)
      previous = progress
    }
  }

  async #readTopic(topic: string, catalog: Catalog) {
    const toBytes = (content: string | Uint8Array | null) =>
      typeof content === 'string' ? Buffer.from(content) : content
    const records = await this.#kafka.topic(topic).records()
    const source = findSource(catalog, topic)
    return Promise.all(
      records
        .toSorted((a, b) => a.timestampMs - b.timestampMs)
        .map(({ key, value, timestampMs }) =>
          this.#codec.decode(
            { topic, key: toBytes(key), value: toBytes(value), timestamp: timestampMs, headers: [] },
            source,
          ),
        ),
    )
  }
}

/** Plans the statements without a server, to learn the formats of the topics and the code of the first error. */
async function planLocally(sqlCase: SqlCase): Promise<{ catalog: Catalog; rejection: SqlError | undefined }> {
  const cluster = new MemoryCluster()
  for (const topic of listInitialTopics(sqlCase)) await cluster.createTopic(topic)
  await registerSchemas(sqlCase, cluster.registry)
  const runner = new StatementRunner(cluster, { settings: settingsOf(sqlCase) })
  try {
    for (const source of splitStatements(sqlCase.statements.join('\n'))) {
      const statement = runner.parse(source)
      if (statement.kind !== 'query') await runner.run(statement, source.text)
      else if (statement.query.emit === undefined) planPullQuery(statement.query, runner.context)
      else await preparePushQuery(statement.query, runner.context, cluster)
    }
    return { catalog: runner.catalog, rejection: undefined }
  } catch (error) {
    if (!(error instanceof SqlError)) throw error
    return { catalog: runner.catalog, rejection: error }
  }
}
