import type { Connection } from '@ottla/client/connection'
import type { World } from '@ottla/platform/simulated'
import { SimulatedBroker } from './simulated-broker.ts'

export interface SimulatedClusterOptions {
  readonly controllerIds: readonly number[]
  readonly brokerIds?: readonly number[]
  /** Kafka property names, for all nodes. */
  readonly settings?: Readonly<Record<string, string>>
  /** Finalised levels that differ from those of the newest release. */
  readonly features?: ReadonlyMap<string, number>
  /** For one of them. */
  readonly settingsOf?: (id: number) => Readonly<Record<string, string>>
}

/** Where controllers listen, each on a machine of its own. */
const CONTROLLER_PORT = 9093
const BROKER_PORT = 9092

/** A cluster of several nodes in a simulated world. A node whose id is among both kinds is broker and controller. */
export class SimulatedCluster {
  readonly nodes: ReadonlyMap<number, SimulatedBroker>
  readonly #world: World

  static async prepare(world: World, options: SimulatedClusterOptions): Promise<SimulatedCluster> {
    const { controllerIds, brokerIds = [], settings, settingsOf } = options
    const nodes = new Map<number, SimulatedBroker>()
    for (const id of new Set([...controllerIds, ...brokerIds])) {
      const name = nameOf(id)
      const roles = [
        ...(brokerIds.includes(id) ? [{ role: 'broker', listener: `PLAINTEXT://${name}:${BROKER_PORT}` }] : []),
        ...(controllerIds.includes(id)
          ? [{ role: 'controller', listener: `CONTROLLER://${name}:${CONTROLLER_PORT}` }]
          : []),
      ]
      const node = await SimulatedBroker.prepare(world, {
        name,
        port: brokerIds.includes(id) ? BROKER_PORT : CONTROLLER_PORT,
        features: options.features ?? new Map(),
        settings: {
          'process.roles': roles.map(({ role }) => role).join(),
          'node.id': String(id),
          listeners: roles.map(({ listener }) => listener).join(),
          'controller.quorum.voters': controllerIds
            .map((voter) => `${voter}@${nameOf(voter)}:${CONTROLLER_PORT}`)
            .join(),
          ...settings,
          ...settingsOf?.(id),
        },
      })
      nodes.set(id, node)
    }
    return new SimulatedCluster(world, nodes)
  }

  private constructor(world: World, nodes: ReadonlyMap<number, SimulatedBroker>) {
    this.#world = world
    this.nodes = nodes
  }

  node(id: number): SimulatedBroker {
    const node = this.nodes.get(id)
    if (node === undefined) throw new Error(`there is no node ${id}`)
    return node
  }

  /** All of them at once, as none can do without the others. */
  async start(ids: Iterable<number> = this.nodes.keys()): Promise<void> {
    await Promise.all([...ids].map((id) => this.node(id).start()))
  }

  async stop(ids: Iterable<number> = this.nodes.keys()): Promise<void> {
    await Promise.all([...ids].map((id) => this.node(id).stop()))
  }

  /** On the port for clients, or, of a controller alone, on its own. */
  connect(id: number): Promise<Connection> {
    return this.node(id).connect()
  }

  /** Time goes on until it holds. */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let waitedMs = 0; waitedMs < 60_000; waitedMs += 50) {
      if (await holds()) return
      await this.#world.sleep(50)
    }
    throw new Error(`it did not come to be within a minute that ${what}`)
  }
}

function nameOf(id: number): string {
  return `node-${id}`
}
