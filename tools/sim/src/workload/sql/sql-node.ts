import { Client } from '@ottla/client'
import type { SimulatedNode, World } from '@ottla/platform/simulated'
import type { Row } from '@ottla/sql'
import { type Entity, type Peers, type SqlRequest, SqlService, SqlSettings } from '@ottla/sql/server'
import { QueryError } from '@ottla/streams'
import type { Instance } from '../actors/instance-faults.ts'
import type { SqlPlan } from './sql-plan.ts'

const STATE_DIR = '/state'
const PEER_TIMEOUT_MS = 3_000
const REQUEST_TIMEOUT_MS = 90_000

/** The server was not running, ended during the request, or did not respond in time. */
export class NoResponse extends Error {}

export interface ServerParts {
  readonly world: World
  readonly plan: SqlPlan
  readonly bootstrapServers: string
  /** All servers of the service, by the names of their machines. */
  readonly servers: ReadonlyMap<string, SqlNode>
}

interface Process {
  readonly client: Client
  /** The functions that reject the requests in flight. */
  readonly pending: Set<(error: Error) => void>
  service?: SqlService
}

/** A simulated machine with one restartable SQL server. Calls of its methods replace HTTP. */
export class SqlNode implements Instance {
  readonly node: SimulatedNode
  readonly #parts: ServerParts
  #process: Process | undefined

  constructor(name: string, parts: ServerParts) {
    this.node = parts.world.node(name)
    this.#parts = parts
  }

  get isReady(): boolean {
    return this.node.isRunning && this.#process?.service !== undefined
  }

  /** Starts or restarts the server without waiting for its startup, so that faults can also occur during startup. */
  start(): void {
    const { plan, bootstrapServers, servers } = this.#parts
    const platform = this.node.restart()
    const { logger, disk, clock } = platform
    for (const reject of this.#process?.pending ?? []) reject(new NoResponse(`${this.node.name} has restarted`))
    const process: Process = { client: new Client({ bootstrapServers, platform }), pending: new Set() }
    this.#process = process
    const settings = SqlSettings.parse(
      Object.entries({ ...plan.settings, 'state.dir': STATE_DIR }).map(([name, value]) => [name, String(value)]),
    )
    const host = { host: this.node.name, port: 8088 }
    SqlService.start({ client: process.client, settings, logger, disk, host, peers: createPeers(servers) }).then(
      (service) => {
        process.service = service
      },
      (error: unknown) => {
        // A real server exits if Kafka is unreachable at its start, and its supervisor starts it again.
        logger.warn({ error }, 'the server could not start')
        clock.setTimer(1_000, () => this.start())
      },
    )
  }

  async close(): Promise<void> {
    if (this.isReady) {
      await this.call((service) => service.stop(), Number.POSITIVE_INFINITY).catch((error: unknown) => {
        if (!(error instanceof NoResponse)) throw error
      })
    }
    this.node.kill()
  }

  loseDisk(): void {
    this.node.kill()
    this.node.disk.volume.remove(STATE_DIR)
  }

  runStatements(request: SqlRequest): Promise<Entity[]> {
    return this.call((service) => service.runStatements(request, service.ownCaller))
  }

  /** Runs a query until it ends or the signal aborts, and returns its rows. */
  async runQuery(request: SqlRequest, signal: AbortSignal = new AbortController().signal): Promise<Row[]> {
    const rows: Row[] = []
    const sink = { signal, start: () => {}, writeRow: (row: Row) => void rows.push(row), writeLine: () => undefined }
    await this.call((service) => service.runQuery(request, service.ownCaller, sink))
    return rows
  }

  /** Runs a request in the server's process. A frozen server starts it when it resumes, even after the timeout. */
  call<T>(work: (service: SqlService) => Promise<T>, timeoutMs = REQUEST_TIMEOUT_MS): Promise<T> {
    if (!this.isReady) return Promise.reject(new NoResponse(`${this.node.name} is not ready`))
    const { client, service, pending } = this.#process!
    return new Promise((resolve, reject) => {
      pending.add(reject)
      if (Number.isFinite(timeoutMs))
        void this.#parts.world.sleep(timeoutMs).then(() => reject(new NoResponse(`${this.node.name} has timed out`)))
      client.clock
        .sleep(1)
        .then(() => work(service!))
        .then(resolve, reject)
        .finally(() => pending.delete(reject))
    })
  }
}

function createPeers(servers: ReadonlyMap<string, SqlNode>): Peers {
  return {
    async *readTable({ host }, read, { client }) {
      const readAll = async (service: SqlService) => {
        const rows: Row[] = []
        for await (const batch of await service.readLocalTable(read, service.ownCaller)) rows.push(...batch)
        return rows
      }
      const [result] = await Promise.allSettled([servers.get(host)!.call(readAll, PEER_TIMEOUT_MS)])
      // The timer keeps a caller that was killed or frozen in the meantime from continuing.
      await client.clock.sleep(1)
      if (result.status === 'rejected') throw new QueryError('migrated', `${host} did not deliver: ${result.reason}`)
      yield result.value
    },
    fetchStatus: ({ host }, { client }) =>
      servers
        .get(host)!
        .call((service) => service.reportQueries(service.ownCaller), PEER_TIMEOUT_MS)
        .finally(() => client.clock.sleep(1)),
  }
}
