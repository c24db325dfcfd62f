import { rmSync } from 'node:fs'
import { BrokerProcess, type LaunchOptions } from './broker-process.ts'
import type { BrokerProgram } from './broker-program.ts'
import type { ClusterNodeOptions } from './cluster-node.ts'
import { freePorts } from './free-port.ts'

export const NODE_IDS: readonly number[] = [1, 2, 3]
const CLUSTER_ID = 'dGhyZWUtbm9kZXMtb2YtMQ'
/** The timeout is generous because three processes may share a busy CPU. */
const READY_WITHIN_MS = 180_000

export interface ThreeNodesOptions extends Pick<LaunchOptions, 'tls'> {
  readonly programOf: (options: ClusterNodeOptions) => BrokerProgram | Promise<BrokerProgram>
  readonly settings: Readonly<Record<string, string>>
  readonly hostOf?: (id: number) => string
  /** Returns a node's data directory. Defaults to a temporary directory. */
  readonly folderOf?: (id: number) => string | undefined
}

/** A cluster of three combined nodes (broker and controller), the smallest that survives the loss of one. */
export class ThreeNodes {
  readonly ids = NODE_IDS
  readonly #nodes = new Map<number, BrokerProcess>()
  readonly #ports = new Map<number, readonly number[]>()
  readonly #temporaryFolders: string[] = []
  /** Cleans up after Ctrl-C, which leaves no time for `dispose`. */
  readonly #removeFolders = () => {
    for (const folder of this.#temporaryFolders) rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
  }

  static async launch(options: ThreeNodesOptions): Promise<ThreeNodes> {
    const cluster = new ThreeNodes()
    for (const id of NODE_IDS) cluster.#ports.set(id, await freePorts(2))
    // Start the nodes concurrently, because a broker is not ready until a majority of the controllers is up.
    const launches = await Promise.allSettled(NODE_IDS.map((id) => cluster.#launch(id, options)))
    // Register the cleanup hook after launching, so that it runs after the exit hook that kills the processes.
    process.on('exit', cluster.#removeFolders)
    const failure = launches.find((launch) => launch.status === 'rejected')
    if (failure === undefined) return cluster
    await cluster.dispose()
    throw failure.reason
  }

  get all(): BrokerProcess[] {
    return NODE_IDS.map((id) => this.node(id))
  }

  get bootstrap(): string {
    return this.all.map(({ bootstrap }) => bootstrap).join()
  }

  /** Each node's last lines of output, for error messages. */
  get output(): string {
    return this.all.map(({ name, output }) => `${name}:\n${output}`).join('\n')
  }

  node(id: number): BrokerProcess {
    const node = this.#nodes.get(id)
    if (node === undefined) throw new Error(`the cluster has no node ${id}`)
    return node
  }

  /** The ports of a node's broker and of its controller. */
  portsOf(id: number): readonly number[] {
    return this.#ports.get(id)!
  }

  /** Starts the nodes that are not running. */
  async startAll(): Promise<void> {
    await Promise.all(this.all.filter(({ isRunning }) => !isRunning).map((node) => node.start()))
  }

  async dispose(): Promise<void> {
    process.off('exit', this.#removeFolders)
    await Promise.all([...this.#nodes.values()].map((node) => node.dispose()))
  }

  async #launch(id: number, { programOf, settings, hostOf, folderOf, tls }: ThreeNodesOptions): Promise<void> {
    const controllerPorts = new Map(NODE_IDS.map((voter) => [voter, this.portsOf(voter)[1]!]))
    const node = { id, role: 'broker,controller', clusterId: CLUSTER_ID, controllerPorts } as const
    const program = await programOf({ ...node, ...(hostOf !== undefined && { hostOf }) })
    const folder = folderOf?.(id)
    const launch: LaunchOptions = {
      settings,
      tls,
      ports: this.portsOf(id),
      readyWithinMs: READY_WITHIN_MS,
      ...(hostOf !== undefined && { host: hostOf(id) }),
      ...(folder !== undefined && { folder }),
    }
    this.#nodes.set(id, await BrokerProcess.launch(program, launch))
    if (folder === undefined) this.#temporaryFolders.push(this.node(id).folder)
  }
}
