import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, type DiskBrokerOptions, startDiskBroker } from '@ottla/broker/testing'
import { SqlServer, type SqlServerOptions, SqlSettings } from '../server/index.ts'

// biome-ignore lint/suspicious/noExplicitAny: each test knows the response that it expects
type Json = any

export const PATIENCE = { timeout: 60_000, interval: 50 }

/** Starts a broker whose groups and transactions are ready at once. */
export function startSqlBroker(options: DiskBrokerOptions = {}): Promise<DiskBroker> {
  const settings = {
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    ...options.settings,
  }
  return startDiskBroker({ ...options, settings })
}

/** A SQL server on a free port, and requests to it. */
export class TestServer {
  readonly server: SqlServer
  readonly url: string
  readonly #stateDir: string

  static async start(
    broker: DiskBroker,
    given: Readonly<Record<string, string>> = {},
    options: Partial<SqlServerOptions> = {},
  ): Promise<TestServer> {
    const stateDir = mkdtempSync(join(tmpdir(), 'ottla-sql-test-'))
    const defaults = {
      'bootstrap.servers': broker.bootstrap,
      'state.dir': stateDir,
      'ksql.connect.url': '',
      'statestore.cache.max.bytes': '0',
      'heartbeat.interval.ms': '200',
      'task.assignor': 'sticky',
      'ksql.query.pull.routing.timeout.ms': '60000',
    }
    try {
      const settings = SqlSettings.parse(Object.entries({ ...defaults, ...given }))
      const listeners = [{ host: '127.0.0.1', port: 0 }]
      return new TestServer(
        await SqlServer.start({ settings, listeners, platform: broker.platform, ...options }),
        stateDir,
      )
    } catch (error) {
      rmSync(stateDir, { recursive: true })
      throw error
    }
  }

  private constructor(server: SqlServer, stateDir: string) {
    this.server = server
    this.url = `http://127.0.0.1:${server.listeners[0]!.port}`
    this.#stateDir = stateDir
  }

  /** Sends a GET, or a POST if there is a body. */
  send(
    path: string,
    body?: object,
    headers: Readonly<Record<string, string>> = {},
    signal?: AbortSignal,
  ): Promise<Response> {
    return fetch(this.url + path, {
      headers,
      signal: signal ?? null,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
  }

  async ask(path: string, body?: object, headers?: Readonly<Record<string, string>>): Promise<Json> {
    return (await this.send(path, body, headers)).json()
  }

  /** Runs statements, and throws if one fails. */
  async execute(ksql: string, streamsProperties: object = {}): Promise<Json[]> {
    const result = await this.ask('/ksql', { ksql, streamsProperties })
    if (!Array.isArray(result)) throw new Error(result.message)
    return result
  }

  /** Runs a query to its end, and returns its rows. */
  async rows(ksql: string, streamsProperties: object = {}): Promise<Json[]> {
    const result = await this.ask('/query', { ksql, streamsProperties })
    if (!Array.isArray(result) || result.at(-1).errorMessage) throw new Error(JSON.stringify(result))
    return result.flatMap(({ row }) => (row === undefined ? [] : [row.columns]))
  }

  async stop(): Promise<void> {
    await this.server.stop()
    rmSync(this.#stateDir, { recursive: true, force: true })
  }
}
