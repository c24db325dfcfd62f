import type { Connection } from '@ottla/client/connection'
import type { World } from '@ottla/platform/simulated'
import { SimulatedBroker, type SimulatedBrokerOptions } from './simulated-broker.ts'

export interface SimulatedClusterOptions extends Pick<SimulatedBrokerOptions, 'objects' | 'clusterId'> {
  /** The start of the machines' names, which must differ between the clusters of one world. */
  readonly prefix?: string
  readonly controllerIds: readonly number[]
  readonly brokerIds?: readonly number[]
  /** Settings for all nodes, by Kafka property name. */
  readonly settings?: Readonly<Record<string, string>>
  /** Feature levels, if they differ from those of the newest release. */
  readonly features?: ReadonlyMap<string, number>
  /** Returns additional settings for one node. */
  readonly settingsOf?: (id: number) => Readonly<Record<string, string>>
}

/** The controller port. Every node has its own simulated machine, so all use the same port. */
const CONTROLLER_PORT = 9093
const BROKER_PORT = 9092

/** A simulated cluster of several nodes. A node whose id is in both lists is a combined broker and controller. */
export class SimulatedCluster {
  readonly nodes: ReadonlyMap<number, SimulatedBroker>
  readonly #world: World

  static async prepare(world: World, options: SimulatedClusterOptions): Promise<SimulatedCluster> {
    const { controllerIds, brokerIds = [], settings, settingsOf } = options
    const nameOf = (id: number) => `${options.prefix ?? 'node'}-${id}`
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
        objects: options.objects,
        clusterId: options.clusterId,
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

  /** Starts the nodes concurrently, because none can finish starting without the others. */
  async start(ids: Iterable<number> = this.nodes.keys()): Promise<void> {
    await Promise.all([...ids].map((id) => this.node(id).start()))
  }

  async stop(ids: Iterable<number> = this.nodes.keys()): Promise<void> {
    await Promise.all([...ids].map((id) => this.node(id).stop()))
  }

  /** Connects to a node's client port, or to the controller port of a controller-only node. */
  connect(id: number): Promise<Connection> {
    return this.node(id).connect()
  }

  /** Runs the simulation until the condition holds, for at most one simulated minute. */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let waitedMs = 0; waitedMs < 60_000; waitedMs += 50) {
      if (await holds()) return
      await this.#world.sleep(50)
    }
    throw new Error(`timed out after a minute waiting until ${what}`)
  }
}
