import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { InterceptedRequest } from '@ottla/broker'
import { type Disk, MemoryDisk, parseProperties } from '@ottla/platform'
import { FolderLock } from '@ottla/platform/folder-lock'
import { NodeDisk, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { newUuid } from '@ottla/storage/format'
import type { ClusterOptions, Settings } from '../options.ts'
import type { TestSecurity } from '../security.ts'
import { HeldPort } from './held-port.ts'
import type { LogBook } from './log-book.ts'
import { CLIENT_LISTENER, configOf, LOOPBACK, type NodeLayout } from './node-settings.ts'
import { QuickFailover } from './quick-failover.ts'
import type { MovableClock } from './test-clock.ts'
import { TestNode } from './test-node.ts'

/** The node id of a cluster's dedicated controller, which lets a test kill any number of brokers. */
const CONTROLLER_ID = 1_000

export interface NodesParts {
  readonly options: ClusterOptions
  readonly security: TestSecurity
  readonly clock: MovableClock
  readonly logBook: LogBook
  /** Intercepts the requests of clients. */
  readonly onRequest: (request: InterceptedRequest, brokerId: number) => unknown
}

/** The nodes of a test, with their ports and data directories. */
export class Nodes {
  readonly brokers: TestNode[] = []
  /** The listener addresses that bypass request recording and faults. */
  readonly internalAddresses: string[] = []
  clusterId = ''
  readonly #parts: NodesParts
  readonly #network = new NodeNetwork()
  readonly #ports: HeldPort[] = []
  readonly #folder: string | undefined
  #controller: TestNode | undefined
  #failover: QuickFailover | undefined
  #lock: FolderLock | undefined
  #settings: Settings = {}
  #isStarted = false

  constructor(parts: NodesParts) {
    const { directory } = parts.options
    this.#parts = parts
    this.#folder = directory === undefined ? undefined : resolve(directory)
  }

  async start(): Promise<void> {
    const { options, security } = this.#parts
    const { brokers: brokerCount = 1, port = 0, host = LOOPBACK, advertisedHost = host } = options
    this.#settings = { ...(await security.settings()), ...options.settings }
    if (this.#folder !== undefined) this.#lock = FolderLock.take(this.#folder, { excludesSelf: true })
    const reason = this.#lock?.fallbackReason
    if (reason !== undefined)
      this.#parts.logBook.logger().warn({ reason }, 'the directory is locked by a lease, not by the kernel')
    const isAlone = brokerCount === 1
    const folderOf = (id: number) => join(this.#folder ?? '/data', isAlone ? '' : `node-${id}`)
    const controllerId = isAlone ? 1 : CONTROLLER_ID
    this.clusterId = (this.#folder && (await clusterIdIn(folderOf(controllerId)))) ?? newUuid(new NodeRandom())
    // Bind the fixed ports first, so that the OS cannot hand one out as an ephemeral port.
    const clientPorts: HeldPort[] = []
    for (let index = 0; index < brokerCount; index++)
      clientPorts.push(await this.#hold(host, port && port + index, Boolean(options.tls)))
    const controllerPort = await this.#hold(LOOPBACK, 0)
    if (!isAlone) this.#failover = new QuickFailover(this.#network, controllerPort.port)
    const layoutOf = (id: number): NodeLayout => ({
      id,
      directory: folderOf(id),
      brokerCount,
      controller: { id: controllerId, port: controllerPort.port },
    })
    for (const [index, forClients] of clientPorts.entries()) {
      const internal = await this.#hold(LOOPBACK, 0)
      const broker = { host, advertisedHost, port: forClients.port, internalPort: internal.port }
      this.brokers.push(this.#node({ ...layoutOf(index + 1), broker }, [forClients, internal, controllerPort]))
      this.internalAddresses.push(`${LOOPBACK}:${internal.port}`)
    }
    if (!isAlone) this.#controller = this.#node(layoutOf(CONTROLLER_ID), [controllerPort])
    await this.#controller?.start()
    await Promise.all(this.brokers.map((broker) => broker.start()))
    this.#isStarted = true
  }

  /** Stops all nodes: cleanly if their data is on disk, and otherwise by killing them, which is faster. */
  async close(): Promise<void> {
    try {
      if (this.#folder !== undefined && this.#isStarted) {
        for (const broker of this.brokers) broker.disconnectClients()
        await Promise.all(this.brokers.map((broker) => broker.stop()))
        await this.#controller?.stop()
      }
    } finally {
      await Promise.all([...this.brokers, this.#controller].map((node) => node?.close()))
      for (const port of this.#ports) port.release()
      this.#lock?.release()
    }
  }

  async #hold(host: string, port: number, isTls = false): Promise<HeldPort> {
    const held = await HeldPort.open(this.#network, host, port, isTls)
    this.#ports.push(held)
    return held
  }

  #node(layout: NodeLayout, ports: readonly HeldPort[]): TestNode {
    const { security, clock, logBook, onRequest } = this.#parts
    const disk: Disk = this.#folder === undefined ? new MemoryDisk(clock) : new NodeDisk()
    return new TestNode({
      config: configOf(layout, this.#settings),
      authentication: security.authentication,
      clusterId: this.clusterId,
      host: layout.broker?.advertisedHost ?? LOOPBACK,
      ports,
      clock,
      disk,
      network: this.#network,
      logger: logBook.logger({ nodeId: layout.id }),
      intercept: (request) => {
        if (request.listenerName === CLIENT_LISTENER) return onRequest(request, layout.id)
        return this.#failover === undefined ? request.handle() : this.#failover.handle(request)
      },
      onDown: () => this.#failover?.fence(layout.id),
    })
  }
}

async function clusterIdIn(folder: string): Promise<string | undefined> {
  try {
    return parseProperties(await readFile(join(folder, 'meta.properties'), 'latin1')).entries.get('cluster.id')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
