import type { SimulatedCluster } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'

/** The delay between attempts to start a node, as under a process supervisor. */
const RESTART_MS = 100

/** Tracks which nodes are running, and stops and restarts them. */
export class ClusterMachines {
  readonly #world: World
  readonly #cluster: SimulatedCluster
  readonly #up: Set<number>
  readonly #starting = new Map<number, Promise<void>>()
  /** Nodes with a new disk, which must be formatted before the next start. */
  readonly unformatted = new Set<number>()
  /** Each node's latest startup error. */
  readonly #failures = new Map<number, unknown>()

  constructor(world: World, cluster: SimulatedCluster) {
    this.#world = world
    this.#cluster = cluster
    this.#up = new Set(cluster.nodes.keys())
  }

  /** Whether the node was started and has not exited. */
  isUp(id: number): boolean {
    return this.#up.has(id) && this.#cluster.node(id).node.isRunning
  }

  /** Describes the nodes that are down, with the reason if it is known. */
  get down(): string {
    return this.#idsDown()
      .map((id) => `node ${id} (${this.#failures.get(id) ?? 'it has not come to an end'})`)
      .join(', ')
  }

  kill(id: number): void {
    this.#up.delete(id)
    this.#cluster.node(id).kill()
  }

  /** Cuts a node's power, which loses its unflushed data. */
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
      // The node may exit by itself if its disk is full.
      .catch((error: unknown) => this.#failures.set(id, error))
      .then(whileDown)
      .then(() => this.#start(id, 0))
    // Register the restart, so that a concurrent start does not interrupt the shutdown.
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

  /** Starts all stopped nodes except those for which `staysDown` returns true, and resolves when they are running. */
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
        // The node may have timed out waiting for the controllers. If it never starts, the run fails with this error.
        this.#failures.set(id, error)
        this.#cluster.node(id).kill()
        await this.#world.sleep(RESTART_MS)
      }
    }
    this.#up.add(id)
    this.#starting.delete(id)
  }
}
