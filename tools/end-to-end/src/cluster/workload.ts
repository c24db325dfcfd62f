import { type Client, succeeded } from '@ottla/client'
import { type Anomalies, anomaliesOf } from './anomalies.ts'
import { differingReplicas, readFinalLog } from './final-log.ts'
import { History, type Stored } from './history.ts'
import type { LoadedNodes } from './loaded-nodes.ts'
import { GROUP_COORDINATOR, leaderOf, Outages, TRANSACTION_COORDINATOR, writesTo } from './outages.ts'
import { READERS, read } from './reader.ts'
import { connectTo, PARTITIONS, TOPIC, until } from './topic.ts'
import { Watcher } from './watcher.ts'
import { Writer } from './writers.ts'

export interface ClusterReport {
  readonly acknowledgedRecords: number
  readonly records: number
  readonly anomalies: Anomalies
  /** Other failures: failed clients, exited nodes and diverged replicas. */
  readonly failures: readonly string[]
  /** The number of times that producers returned each error that the faults explain. */
  readonly errors: ReadonlyMap<string, number>
  readonly longestOutagesMs: ReadonlyMap<string, number>
}

const SUBJECTS = [...PARTITIONS.map(leaderOf), ...PARTITIONS.map(writesTo), GROUP_COORDINATOR, TRANSACTION_COORDINATOR]

/** Three producers, two consumer groups and a leadership watcher, which keep running through all faults. */
export class Workload {
  readonly history = new History()
  readonly outages = new Outages()
  readonly watcher: Watcher
  readonly #nodes: LoadedNodes
  readonly #clients: Client[] = []
  readonly #writing = new AbortController()
  readonly #reading = new AbortController()
  readonly #producers: Writer[] = []
  readonly #writers: Promise<void>[] = []
  readonly #readers: Promise<void>[] = []

  constructor(nodes: LoadedNodes) {
    this.#nodes = nodes
    this.watcher = new Watcher(nodes, this.history, this.outages)
  }

  /** An admin client, separate from the clients that generate the load. */
  get client(): Client {
    return this.#clients[0]!
  }

  async start(replicationFactor: number): Promise<void> {
    const { admin } = await this.#connect('admin', 30_000)
    await until('all brokers are registered', async () => {
      return (await admin.cluster.describe()).brokers.length === this.#nodes.all.length
    })
    succeeded(await admin.topics.create([{ name: TOPIC, partitions: PARTITIONS.length, replicationFactor }]))
    for (const kind of ['plain', 'idempotent', 'transactional'] as const) {
      const writer = new Writer(kind, await this.#connect(kind), this.history, this.outages)
      this.#producers.push(writer)
      this.#writers.push(this.#guarded(`${kind} producer`, writer.run(this.#writing.signal)))
    }
    for (const options of READERS) {
      const reading = read(await this.#connect(options.groupId), options, this.history, this.#reading.signal)
      this.#readers.push(this.#guarded(options.groupId, reading))
    }
    this.#readers.push(this.#guarded('watcher', this.watcher.run(this.#reading.signal)))
    await this.untilWhole()
    this.outages.takeRecent()
    this.outages.longestMs.clear()
  }

  /**
   * Waits until every replica is in sync, and then until every producer, consumer, partition leader and coordinator has
   * made further progress.
   */
  async untilWhole(): Promise<void> {
    await until('every replica of every topic is in sync', () => this.#isInSync())
    const { writes, readings, failures } = this.history
    const [sinceMs, writeCount] = [performance.now(), writes.length]
    const isServed = (subject: string) => this.outages.silentSince(sinceMs, [subject]).length === 0
    for (const subject of SUBJECTS) await until(`${subject} is back`, () => isServed(subject))
    for (const kind of ['plain', 'idempotent', 'transactional']) {
      const isDone = () =>
        writes.slice(writeCount).some(({ writer, fate }) => writer === kind && fate === 'acknowledged')
      await until(`the ${kind} producer writes again`, () => failures.length > 0 || isDone())
    }
    for (const { reader, records } of readings) {
      const readCount = records.length
      const isDone = () =>
        new Set(records.slice(readCount).map(({ partition }) => partition)).size === PARTITIONS.length
      await until(`${reader} reads every partition again`, () => failures.length > 0 || isDone())
    }
  }

  /** Stops the load on a recovered cluster and compares the clients' history with the log. */
  async finish(): Promise<ClusterReport> {
    const { history } = this
    const longestOutagesMs = new Map(this.outages.longestMs)
    this.#writing.abort()
    await Promise.all(this.#writers)
    const log = await readFinalLog(this.client)
    await this.#guarded(
      'readers',
      until('they have read to the end', () => this.#hasAllBeenRead(log)),
    )
    // A follower may still be fetching the last batch. Replicas that still differ after the wait are reported as
    // failures.
    await until('the replicas are equal', () => differingReplicas(this.#nodes).length === 0).catch(() => undefined)
    await this.dispose()
    return {
      acknowledgedRecords: history.writes.filter(({ fate }) => fate === 'acknowledged').length,
      records: log.length,
      anomalies: anomaliesOf(history, log),
      failures: [...history.failures, ...differingReplicas(this.#nodes)],
      errors: history.errors,
      longestOutagesMs,
    }
  }

  async dispose(): Promise<void> {
    this.#writing.abort()
    this.#reading.abort()
    await Promise.all(this.#readers)
    await Promise.all(this.#producers.map((writer) => writer.giveUp()))
    await Promise.all(this.#clients.splice(0).map((client) => client.close()))
    await Promise.all(this.#writers)
  }

  async #isInSync(): Promise<boolean> {
    const { metadata } = this.client
    const topics = await metadata.refresh(await this.client.anyConnection(), null)
    const partitions = topics.flatMap((topic) => topic.partitions)
    return (
      partitions.length > 0 &&
      partitions.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length)
    )
  }

  #hasAllBeenRead(log: readonly Stored[]): boolean {
    return this.history.readings.every(({ isolation, records }) =>
      PARTITIONS.every((partition) => {
        const last = log.findLast(
          (one) => one.partition === partition && (one.isVisible || isolation !== 'read_committed'),
        )
        return records.findLast((one) => one.partition === partition)?.offset === last?.offset
      }),
    )
  }

  async #connect(clientId: string, requestTimeoutMs?: number): Promise<Client> {
    const client = await connectTo(this.#nodes.bootstrap, { clientId, ...(requestTimeoutMs && { requestTimeoutMs }) })
    this.#clients.push(client)
    return client
  }

  async #guarded(name: string, job: Promise<void>): Promise<void> {
    await job.catch((error: unknown) => this.history.failures.push(`${name} failed: ${error}`))
  }
}
