import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, type RecordToProduce } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { toHttpError } from '../server/http/error-body.ts'
import { type QuerySink, type SqlRequest, SqlService, type SqlServiceOptions, SqlSettings } from '../server/index.ts'

// biome-ignore lint/suspicious/noExplicitAny: each test knows the response that it expects
type Json = any
type Strings = Readonly<Record<string, string>>

/** Returns the `error_code` and the message that a client would get. */
function describeError(error: unknown): string {
  const { errorCode, message } = toHttpError(error) ?? { errorCode: 'bug', message: String(error) }
  return `${errorCode} ${message}`
}

/** A SQL service on a simulated broker, with the stream `S (K STRING KEY, N INT)`. All waiting is in virtual time. */
export class SimulatedService {
  readonly world = new World('sql')
  readonly registry = createMemoryRegistry()
  readonly servers = new Map<string, SqlService>()
  broker!: SimulatedBroker
  client!: Client

  static async run(
    body: (sql: SimulatedService) => Promise<void>,
    settings: Strings = {},
    options: Partial<SqlServiceOptions> = {},
  ): Promise<void> {
    const sql = new SimulatedService()
    sql.broker = await SimulatedBroker.prepare(sql.world, {
      settings: {
        'offsets.topic.num.partitions': '1',
        'transaction.state.log.num.partitions': '1',
        'group.initial.rebalance.delay.ms': '0',
        'auto.create.topics.enable': 'false',
      },
    })
    await sql.world.run(async () => {
      await sql.broker.start()
      sql.client = new Client({ bootstrapServers: 'broker:9092', platform: sql.broker.clientPlatform })
      await sql.start('one', settings, options)
      await sql.execute(
        "CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', PARTITIONS=1);",
      )
      await body(sql)
    })
  }

  /** The server that receives all requests. */
  get service(): SqlService {
    return this.servers.get('one')!
  }

  /** Starts a server on a machine, after killing the one that runs there, if any. */
  async start(
    host: string,
    given: Strings = {},
    options: Partial<SqlServiceOptions> = {},
    headless?: { statements: string },
  ): Promise<void> {
    const platform = this.world.node(host).restart()
    const settings = SqlSettings.parse(
      Object.entries({ 'commit.interval.ms': '500', 'fetch.max.wait.ms': '1000', ...given }),
    )
    const peers: SqlServiceOptions['peers'] = {
      readTable: ({ host }, read, caller) => this.servers.get(host)!.readLocalTable(read, caller),
      fetchStatus: async ({ host }, caller) => this.servers.get(host)!.reportQueries(caller),
    }
    const client = new Client({
      bootstrapServers: 'broker:9092',
      platform,
      ...(options.logger && { logger: options.logger }),
    })
    const { disk, logger } = platform
    this.servers.set(
      host,
      await SqlService.start(
        { client, settings, disk, logger, peers, host: { host, port: 1 }, registry: this.registry, ...options },
        headless,
      ),
    )
  }

  /** Runs statements, and returns the last result. */
  async execute(text: string, request: Omit<SqlRequest, 'text'> = {}): Promise<Json> {
    return (await this.service.runStatements({ text, ...request }, this.service.ownCaller)).at(-1)
  }

  /** Writes records with JSON values, and leaves the queries time to process them. */
  async write(
    topic: string,
    records: readonly (Omit<RecordToProduce, 'value'> & { value: object | null })[],
  ): Promise<void> {
    await this.client.produce(
      topic,
      records.map((record) => ({ ...record, value: record.value && JSON.stringify(record.value) })),
    )
    await this.world.sleep(3000)
  }

  /** Returns the description of the newest persistent query. */
  async describeLastQuery(): Promise<Json> {
    return (await this.execute('SHOW QUERIES EXTENDED;')).queryDescriptions.at(-1)
  }

  /** Like `execute`, but returns an error as `CODE MESSAGE`. */
  attempt(text: string, request?: Omit<SqlRequest, 'text'>): Promise<Json> {
    return this.execute(text, request).catch(describeError)
  }

  /** Runs a query, and returns its rows or lines. Its last message or its error follows them, if it has one. */
  async query(text: string): Promise<string[]> {
    const lines: string[] = []
    const sink: QuerySink = {
      signal: new AbortController().signal,
      start() {},
      writeRow: (row, isTombstone) => void lines.push(`${isTombstone ? 'deleted ' : ''}${row.join()}`),
      writeLine: (line) => void lines.push(line),
    }
    const ending = await this.service.runQuery({ text }, this.service.ownCaller, sink).catch(describeError)
    return lines.concat(ending ?? [])
  }
}
