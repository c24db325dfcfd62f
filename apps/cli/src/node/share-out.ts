import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { type BrokerConfig, formatListener, type ListenerAddress } from '@ottla/broker'

/** What the processes of a node have in common, and how many there are. */
export interface Shares {
  /** The settings of the first process: what the operator has written. */
  readonly config: BrokerConfig
  readonly count: number
  /** How much memory all of them may have. */
  readonly memoryBytes: number
}

/** Settings of one process that go before those of the file. */
export interface Share {
  readonly id: number
  readonly overrides: ReadonlyMap<string, string>
  readonly heapMb: number
}

export class ShareError extends Error {}

/** Broker 1 of a node is followed by 1001, 2001, ...: other nodes need not know how many there are. */
export const ID_STEP = 1_000
const PORT_STEP = 100
const PORT_MAX = 65_535
/** Below it a broker would collect garbage more than anything else. */
const HEAP_MB_MIN = 128
/** The rest is for buffers, which are not on the heap, and for the system's cache of files. */
const HEAP_SHARE = 0.4
const MB = 1024 * 1024

/**
 * Shares a node out to several brokers. The first is what the file says, with the folders and ports that it always had. The others are
 * brokers alone, have ids and ports at fixed distances, and a folder beside each of the first: `data` and `data-1001`.
 */
export function shareOut({ config, count, memoryBytes }: Shares): Share[] {
  const { nodeId, processRoles } = config
  if (!processRoles.includes('broker')) {
    throw new ShareError('process.roles=controller: a controller is one process; start it with ottla broker start')
  }
  if (nodeId >= ID_STEP) {
    throw new ShareError(
      `node.id=${nodeId}: a node of several brokers has an id below ${ID_STEP}, and they have others above`,
    )
  }
  const heapMb = Math.floor((memoryBytes * HEAP_SHARE) / count / MB)
  if (heapMb < HEAP_MB_MIN) {
    const fitting = Math.max(1, Math.floor((memoryBytes * HEAP_SHARE) / HEAP_MB_MIN / MB))
    throw new ShareError(
      `${count} brokers do not fit into ${Math.floor(memoryBytes / MB)} MB of memory: --brokers ${fitting} do`,
    )
  }
  const common = memoryOverrides(config, count)
  const shares = Array.from({ length: count }, (_, index) => {
    const id = nodeId + index * ID_STEP
    const own = index === 0 ? [] : brokerOverrides(config, id, index)
    return { id, heapMb, overrides: new Map([...common, ...own]) }
  })
  refuseSharedPorts(config, count)
  return shares
}

/** What the file gives to compaction and to requests is for all of them together. */
function memoryOverrides(
  { logCleanerDedupeBufferSize, queuedMaxRequestBytes, socketRequestMaxBytes }: BrokerConfig,
  count: number,
) {
  if (count === 1) return []
  const queued = Math.max(socketRequestMaxBytes, Math.floor(queuedMaxRequestBytes / count))
  return [
    ['log.cleaner.dedupe.buffer.size', String(Math.floor(logCleanerDedupeBufferSize / count))],
    ['queued.max.request.bytes', String(queued)],
  ] as const
}

function brokerOverrides(config: BrokerConfig, id: number, index: number): [string, string][] {
  const listeners = clientListeners(config, config.listeners)
  const overrides: [string, string][] = [
    ['process.roles', 'broker'],
    ['node.id', String(id)],
    ['broker.id', String(id)],
    ['listeners', listeners.map((listener) => shifted(listener, index)).join()],
    ['log.dirs', config.logDirs.map((folder) => folderOf(folder, id)).join()],
    ['metadata.log.dir', folderOf(config.metadataLogDir, id)],
  ]
  if (config.layers.static.has('advertised.listeners')) {
    const advertised = config.advertisedListeners.map((listener) => shifted(listener, index)).join()
    overrides.push(['advertised.listeners', advertised])
  }
  if (config.controllerQuorumVoters.length === 0 && config.controllerQuorumBootstrapServers.length === 0) {
    overrides.push(['controller.quorum.bootstrap.servers', ownController(config)])
  }
  return overrides
}

function clientListeners({ controllerListenerNames }: BrokerConfig, listeners: readonly ListenerAddress[]) {
  return listeners.filter(({ name }) => !controllerListenerNames.includes(name))
}

function shifted(listener: ListenerAddress, index: number): string {
  const { port } = listener
  return formatListener({ ...listener, port: port === 0 ? 0 : port + index * PORT_STEP })
}

export function folderOf(folder: string, id: number): string {
  return `${folder}-${id}`
}

/** The first process is the whole quorum: the others find it on this machine. */
function ownController({ listeners, controllerListenerNames }: BrokerConfig): string {
  const found = listeners.find(({ name }) => controllerListenerNames.includes(name))
  if (found === undefined || found.port === 0) {
    throw new ShareError('the controller has to listen on a port of its own choice, where the other brokers find it')
  }
  return reachableAddressOf(found)
}

/** Two listeners of the file may be as far apart as two brokers are. */
function refuseSharedPorts(config: BrokerConfig, count: number): void {
  const taken = new Map<number, string>()
  const take = (port: number, name: string) => {
    const other = taken.get(port)
    if (port > PORT_MAX)
      throw new ShareError(`${name} would have port ${port}: choose a lower one for the first broker`)
    if (other !== undefined && port !== 0) {
      throw new ShareError(
        `${other} and ${name} would both have port ${port}: brokers of a node are ${PORT_STEP} ports apart`,
      )
    }
    taken.set(port, name)
  }
  for (const { name, port } of config.listeners) take(port, `${name} of broker ${config.nodeId}`)
  for (let index = 1; index < count; index++) {
    for (const { name, port } of clientListeners(config, config.listeners)) {
      const id = config.nodeId + index * ID_STEP
      take(port === 0 ? 0 : port + index * PORT_STEP, `${name} of broker ${id}`)
    }
  }
}
