import type { SimulatedCluster } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'

/** Between two attempts to start a node, as a supervisor of processes has it. */
const RESTART_MS = 100

/** Which nodes run, and how they end and come back. */
export class ClusterMachines {
  readonly #world: World
  readonly #cluster: SimulatedCluster
  readonly #up: Set<number>
  readonly #starting = new Map<number, Promise<void>>()
  /** Nodes with a new disk, which an operator formats before the next start. */
  readonly unformatted = new Set<number>()
  /** Why the last start of a node has failed. */
  readonly #failures = new Map<number, unknown>()

  constructor(world: World, cluster: SimulatedCluster) {
    this.#world = world
    this.#cluster = cluster
    this.#up = new Set(cluster.nodes.keys())
  }

  /** A process may also have ended by itself. */
  isUp(id: number): boolean {
    return this.#up.has(id) && this.#cluster.node(id).node.isRunning
  }

  /** The nodes that do not run, each with the reason where it is known. */
  get down(): string {
    return this.#idsDown()
      .map((id) => `node ${id} (${this.#failures.get(id) ?? 'it has not come to an end'})`)
      .join(', ')
  }

  kill(id: number): void {
    this.#up.delete(id)
    this.#cluster.node(id).kill()
  }

  /** What was not synced is lost. */
  crash(id: number): void {
    this.#up.delete(id)
    this.#cluster.node(id).crash()
  }

  /** Stops a node cleanly and starts it again. */
  restart(id: number, whileDown?: () => void): Promise<void> {
    this.#up.delete(id)
    const restarting = this.#cluster
      .node(id)
      .stop()
      // It may end by itself, for a full disk.
      .catch((error: unknown) => this.#failures.set(id, error))
      .then(whileDown)
      .then(() => this.#start(id, 0))
    // Another start must not cut the stop short.
    this.#starting.set(id, restarting)
    return restarting
  }

  start(id: number, delayMs: number): Promise<void> {
    let starting = this.#starting.get(id)
    if (starting === undefined) {
      starting = this.#start(id, delayMs)
      this.#starting.set(id, starting)
    }
    return starting
  }

  /** Resolves when all nodes run, except those that are to stay down. */
  async startAll(staysDown: (id: number) => boolean = () => false): Promise<void> {
    const ids = this.#idsDown().filter((id) => !staysDown(id))
    await Promise.all(ids.map((id) => this.start(id, 0)))
  }

  #idsDown(): number[] {
    return [...this.#cluster.nodes.keys()].filter((id) => !this.isUp(id))
  }

  async #start(id: number, delayMs: number): Promise<void> {
    await this.#world.sleep(delayMs)
    if (this.unformatted.delete(id)) await this.#cluster.node(id).format()
    for (;;) {
      this.#failures.delete(id)
      try {
        await this.#cluster.node(id).start()
        break
      } catch (error) {
        // It could not reach the controllers in time, or it will never run: then the run ends with this reason.
        this.#failures.set(id, error)
        this.#cluster.node(id).kill()
        await this.#world.sleep(RESTART_MS)
      }
    }
    this.#up.add(id)
    this.#starting.delete(id)
  }
}
