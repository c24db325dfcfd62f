import { setTimeout as delay } from 'node:timers/promises'
import { BrokerProcess, freePorts, type LaunchOptions, ottlaNode } from '@ottla/rig'
import { withClient } from '../load/with-client.ts'

const CLUSTER_ID = 'ZW5kLXRvLWVuZC1xdW9ydQ'
export const CONTROLLER_IDS = [1, 2, 3]
export const BROKER_IDS = [4, 5, 6]
const SETTINGS = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  // Use more threads, because each broker closes hundreds of logs on shutdown and opens them on startup.
  'num.recovery.threads.per.data.dir': '16',
}
/** The time within which every node must learn of an acknowledged change. */
const KNOWN_WITHIN_MS = 60_000

/** A cluster of processes: controllers 1 to 3 and brokers 4 to 6. */
export class Cluster {
  /** The nodes launched so far, even if others failed to launch. */
  readonly nodes = new Map<number, BrokerProcess>()
  readonly #settings: Readonly<Record<string, string>>
  #controllerPorts: ReadonlyMap<number, number> = new Map()

  constructor(settings: Readonly<Record<string, string>> = {}) {
    this.#settings = { ...SETTINGS, ...settings }
  }

  get brokers(): BrokerProcess[] {
    return BROKER_IDS.map((id) => this.nodes.get(id)!)
  }

  get bootstrap(): string {
    return this.brokers.map(({ bootstrap }) => bootstrap).join()
  }

  /** Each node's last lines of output, for error messages. */
  get lastWords(): string {
    const words = [...this.nodes.values()].map(({ name, output }) => `${name}: ${output}`)
    return `the last output of all processes:\n${words.join('\n')}`
  }

  /** Launches all nodes. `folders` gives the data directories of nodes that have their own disk. */
  async launch(folders: ReadonlyMap<number, string> = new Map()): Promise<void> {
    const ports = await freePorts(CONTROLLER_IDS.length)
    this.#controllerPorts = new Map(CONTROLLER_IDS.map((id, index) => [id, ports[index]!]))
    const launch = (id: number) => {
      const [port, folder] = [this.#controllerPorts.get(id), folders.get(id)]
      return this.#launch(id, {
        ...(port === undefined ? {} : { ports: [port] }),
        ...(folder === undefined ? {} : { folder }),
      })
    }
    await Promise.all(CONTROLLER_IDS.map(launch))
    await Promise.all(BROKER_IDS.map(launch))
  }

  /** Replaces a node with one that has the same ID and address but an empty disk. */
  async replace(id: number): Promise<void> {
    const gone = this.nodes.get(id)!
    await gone.dispose()
    await this.#launch(id, { ports: [gone.port] })
  }

  /** Waits until every broker knows the topics and every controller has reached the quorum's high watermark. */
  async untilAllKnow(topics: readonly string[]): Promise<void> {
    for (const broker of this.brokers) await checkKnown(broker, topics)
    const deadlineMs = performance.now() + KNOWN_WITHIN_MS
    const { highWatermark } = await this.#quorum()
    for (;;) {
      const late = (await this.#quorum()).voters.find(({ logEndOffset }) => logEndOffset < highWatermark)
      if (late === undefined) return
      if (performance.now() >= deadlineMs) {
        throw new Error(
          `controller ${late.id} is at ${late.logEndOffset} a minute after ${highWatermark} was committed`,
        )
      }
      await delay(100)
    }
  }

  async leaderId(): Promise<number> {
    return (await this.#quorum()).leaderId
  }

  async dispose(): Promise<void> {
    await Promise.allSettled([...this.nodes.values()].map((node) => node.dispose()))
  }

  #quorum() {
    return withClient(this.bootstrap, (client) => client.admin.quorum.describe())
  }

  async #launch(id: number, place: LaunchOptions): Promise<void> {
    const role = CONTROLLER_IDS.includes(id) ? 'controller' : 'broker'
    const program = ottlaNode({ id, role, clusterId: CLUSTER_ID, controllerPorts: this.#controllerPorts })
    this.nodes.set(id, await BrokerProcess.launch(program, { settings: this.#settings, ...place }))
  }
}

async function checkKnown(broker: BrokerProcess, names: readonly string[]): Promise<void> {
  const deadlineMs = performance.now() + KNOWN_WITHIN_MS
  for (;;) {
    // A broker that was frozen and fenced may close its ports until its metadata is current again.
    const topics = await withClient(broker.bootstrap, (client) => client.admin.topics.list(), KNOWN_WITHIN_MS)
    const known = new Set(topics.map(({ name }) => name))
    const missing = names.filter((name) => !known.has(name))
    if (missing.length === 0) return
    if (performance.now() >= deadlineMs) {
      throw new Error(
        `${broker.name} does not know ${missing.length} topics that were answered: ${missing.slice(0, 5)}`,
      )
    }
    await delay(100)
  }
}
