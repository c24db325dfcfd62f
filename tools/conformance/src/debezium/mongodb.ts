/**
 * Replays the scenarios of MongoDB. Each watches the whole server, so they run one after another, and the connector, its
 * transforms and converters run in this process.
 */
import { readFileSync } from 'node:fs'
import {
  ConnectError,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { mongodbCdc } from '@ottla/connect-databases'
import {
  type BsonDocument,
  type MongodbServer,
  parseDocument,
  runRawCommand,
  startMongodb,
  toDriverDocument,
} from '@ottla/connect-databases/testing'
import { mongodbCorrections, normalizeMongodb } from './mongodb-corrections.ts'
import { createPipeline } from './pipeline.ts'
import { type Comparison, judge, type Scenario, type TextRecord } from './records.ts'

/** The numbers of empty polls after which the connector has caught up, with and without all recorded records. */
const EMPTY_POLLS = { complete: 3, incomplete: 40 }

export async function replayMongodb(
  files: readonly string[],
  isWanted: (name: string) => boolean,
): Promise<Map<string, Comparison>> {
  const results = new Map<string, Comparison>()
  const lines = files
    .flatMap((file) => readFileSync(file, 'utf8').trim().split('\n'))
    .filter((line) => isWanted(JSON.parse(line).name))
  if (lines.length === 0) return results
  const server = await startMongodb({ oplogMb: 1 })
  await using _server = { [Symbol.asyncDispose]: server.stop }
  for (const line of lines) results.set(`mongodb ${JSON.parse(line).name}`, await replayMongodbScenario(server, line))
  return results
}

/** Drops the server's databases, and replays one line of a recording. */
export async function replayMongodbScenario(server: MongodbServer, line: string): Promise<Comparison> {
  for (const { name } of (await server.client.db().admin().listDatabases({ nameOnly: true })).databases)
    if (!['admin', 'config', 'local'].includes(name)) await server.client.db(name).dropDatabase()
  const scenario = JSON.parse(line)
  if (scenario.name in mongodbCorrections) scenario.doNotCopy ??= 'see its correction'
  const run = new ScenarioRun(server, scenario)
  await run.play(parseDocument(line))
  return judge(run, { corrections: mongodbCorrections, normalize: normalizeMongodb })
}

class ScenarioRun {
  readonly scenario: Scenario
  readonly records: TextRecord[] = []
  failure: string | undefined
  readonly #server: MongodbServer
  #task: SourceTask | undefined
  #offset: SourcePosition | null = null

  constructor(server: MongodbServer, scenario: Scenario) {
    this.#server = server
    this.scenario = scenario
  }

  /** `exact` is the scenario with the BSON types of its commands. */
  async play(exact: BsonDocument): Promise<void> {
    for (const step of exact.get('setup') as BsonDocument[]) await this.#run(step)
    try {
      const encode = createPipeline(this.scenario.config)
      await this.#start()
      for (const [index, steps] of [[], ...(exact.get('steps') as BsonDocument[][])].entries()) {
        for (const step of steps) await this.#run(step)
        await this.#catchUp(encode, this.scenario.counts?.[index] ?? 0)
      }
    } catch (error) {
      if (!(error instanceof ConnectError)) throw error
      this.failure = `the connector fails: ${error.message}`
    } finally {
      await this.#task?.stop?.()
    }
  }

  async #start(): Promise<void> {
    const properties = {
      'cursor.max.await.time.ms': '20',
      // Debezium continues after a drop.
      'collection.drop.handling.mode': 'warn',
      ...this.scenario.config,
      'mongodb.connection.string': this.#server.url,
    }
    this.#task = await mongodbCdc.startTask(
      properties,
      sourceContext({ properties, offsetOf: async () => this.#offset }),
    )
  }

  async #catchUp(encode: (record: SourceRecord) => TextRecord[], count: number): Promise<void> {
    for (let empty = 0; this.#task && empty < EMPTY_POLLS[this.records.length < count ? 'incomplete' : 'complete'];) {
      const polled = await this.#task.poll()
      for (const record of polled) this.records.push(...encode(sourceRecord(record)))
      this.#offset = this.#task.currentOffsets?.()[0]?.offset ?? this.#offset
      empty = polled.every(({ valueSchema }) => valueSchema?.name?.endsWith('.Heartbeat')) ? empty + 1 : 0
    }
  }

  async #run(step: BsonDocument): Promise<void> {
    const { client, driver } = this.#server
    const databaseOf = (one: BsonDocument) => String(one.get('onDatabase') ?? `d_${this.scenario.name}`)
    const commandOf = (one: BsonDocument) => (one.get('command') ?? one) as BsonDocument
    if (step.has('oplog')) return this.#server.overflowOplog()
    if (step.has('connector')) {
      await this.#task?.stop?.()
      this.#task = undefined
      return step.get('connector') === 'resume' ? this.#start() : undefined
    }
    if (!step.has('transaction')) return runRawCommand(this.#server, databaseOf(step), commandOf(step))
    await client.withSession((session) =>
      session.withTransaction(async () => {
        for (const one of step.get('transaction') as BsonDocument[])
          await client
            .db(databaseOf(one))
            .command(Object.fromEntries(toDriverDocument(driver, commandOf(one)).entries()), { session })
        if (step.get('abort')) await session.abortTransaction()
      }),
    )
  }
}
