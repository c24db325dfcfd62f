import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { type BrokerConfig, formatListener, type ListenerAddress } from '@ottla/broker'

/** The settings and resources to divide among the broker processes that run on one machine. */
export interface Shares {
  /** The first broker's settings, as the operator wrote them. */
  readonly config: BrokerConfig
  readonly count: number
  /** The memory available to all brokers together. */
  readonly memoryBytes: number
}

/** The id and heap size of one broker process, and its overrides of the settings file. */
export interface Share {
  readonly id: number
  readonly overrides: ReadonlyMap<string, string>
  readonly heapMb: number
}

export class ShareError extends Error {}

/**
 * The gap between the ids of the brokers that one node (machine) runs. Node 1 runs brokers 1, 1001, 2001 and so on, so
 * nodes need not coordinate their broker counts.
 */
export const ID_STEP = 1_000
const PORT_STEP = 100
const PORT_MAX = 65_535
/** The minimum heap size of a broker. With a smaller heap, it would spend most of its time on garbage collection. */
const HEAP_MB_MIN = 128
/** The fraction of memory used for heaps. The rest is for off-heap buffers and the page cache. */
const HEAP_SHARE = 0.4
const MB = 1024 * 1024

/**
 * Divides one machine among several broker processes. The first broker keeps the log directories and ports from the
 * settings file. The others have only the broker role. Their ids and ports increase in fixed steps, and their log
 * directories are siblings of the first broker's, such as `data-1001` next to `data`.
 */
export function divideNode({ config, count, memoryBytes }: Shares): Share[] {
  const { nodeId, processRoles } = config
  if (!processRoles.includes('broker')) {
    throw new ShareError('process.roles=controller: a controller is one process; start it with ottla broker start')
  }
  if (nodeId >= ID_STEP) {
    throw new ShareError(
      `node.id=${nodeId}: a node with several brokers needs an id below ${ID_STEP}, because higher ids are used for its other brokers`,
    )
  }
  const heapMb = Math.floor((memoryBytes * HEAP_SHARE) / count / MB)
  if (heapMb < HEAP_MB_MIN) {
    const fitting = Math.max(1, Math.floor((memoryBytes * HEAP_SHARE) / HEAP_MB_MIN / MB))
    throw new ShareError(
      `${count} brokers do not fit into ${Math.floor(memoryBytes / MB)} MB of memory: use --brokers ${fitting}`,
    )
  }
  const common = memoryOverrides(config, count)
  const shares = Array.from({ length: count }, (_, index) => {
    const id = nodeId + index * ID_STEP
    const own = index === 0 ? [] : brokerOverrides(config, id, index)
    return { id, heapMb, overrides: new Map([...common, ...own]) }
  })
  rejectSharedPorts(config, count)
  return shares
}

/** Divides the memory limits for compaction and queued requests among the brokers. */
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

/**
 * Returns the local address of the controller in the first broker process. It is used when that controller is the
 * quorum's only voter.
 */
function ownController({ listeners, controllerListenerNames }: BrokerConfig): string {
  const found = listeners.find(({ name }) => controllerListenerNames.includes(name))
  if (found === undefined || found.port === 0) {
    throw new ShareError('the controller needs a fixed port, so that the other brokers can find it')
  }
  return reachableAddressOf(found)
}

/** Rejects port collisions, which occur if two listeners in the file are a multiple of `PORT_STEP` apart. */
function rejectSharedPorts(config: BrokerConfig, count: number): void {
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
