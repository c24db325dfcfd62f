/** The saved description of a local development cluster. */
export interface DevCluster {
  readonly clusterId: string
  readonly brokerCount: number
  /** How many of the first brokers are also controllers. Never changes, because the quorum is static. */
  readonly controllerCount: number
  /** The first broker's port. The other brokers use consecutive ports. */
  readonly port: number
  /** The values of `--with`. */
  readonly companions?: readonly string[]
}

const CONTROLLERS_MAX = 3
/** The number that is added to a broker's port to get the port of its controller listener. */
const CONTROLLER_PORTS = 100
export const BROKERS_MAX = CONTROLLER_PORTS

/** Returns one or three controllers. Two would be less available than one, since a majority needs both. */
export function controllersFor(brokerCount: number): number {
  return brokerCount < CONTROLLERS_MAX ? 1 : CONTROLLERS_MAX
}

export function brokerIds({ brokerCount }: DevCluster): number[] {
  return Array.from({ length: brokerCount }, (_, index) => index + 1)
}

/** All ports that the cluster listens on. */
export function portsOf(cluster: DevCluster): number[] {
  const controllers = brokerIds(cluster).slice(0, cluster.controllerCount)
  return [
    ...brokerIds(cluster).map((id) => brokerPort(cluster, id)),
    ...controllers.map((id) => controllerPort(cluster, id)),
  ]
}

export function bootstrapOf(cluster: DevCluster): string {
  return brokerIds(cluster)
    .map((id) => `${HOST}:${brokerPort(cluster, id)}`)
    .join()
}

/** Renders one broker's server.properties. Topics get three replicas, or one per broker in a smaller cluster. */
export function propertiesOf(cluster: DevCluster, id: number, dataFolder: string): string {
  const { brokerCount, controllerCount } = cluster
  const isController = id <= controllerCount
  const copies = String(Math.min(3, brokerCount))
  const inSync = String(Math.min(2, brokerCount))
  const voters = brokerIds(cluster).slice(0, controllerCount)
  const listeners = [
    `PLAINTEXT://${HOST}:${brokerPort(cluster, id)}`,
    ...(isController ? [`CONTROLLER://${HOST}:${controllerPort(cluster, id)}`] : []),
  ]
  const settings = {
    'process.roles': isController ? 'broker,controller' : 'broker',
    'node.id': id,
    listeners: listeners.join(),
    'allow.insecure.listeners': false,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters.map((voter) => `${voter}@${HOST}:${controllerPort(cluster, voter)}`).join(),
    'log.dirs': dataFolder,
    'default.replication.factor': copies,
    'offsets.topic.replication.factor': copies,
    'transaction.state.log.replication.factor': copies,
    'transaction.state.log.min.isr': inSync,
    'share.coordinator.state.topic.replication.factor': copies,
    'share.coordinator.state.topic.min.isr': inSync,
    // Short timeouts, so that a killed broker is fenced within seconds and can then register again.
    'broker.session.timeout.ms': 3_000,
    'broker.heartbeat.interval.ms': 500,
  }
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('')
}

const HOST = '127.0.0.1'

function brokerPort({ port }: DevCluster, id: number): number {
  return port + id - 1
}

function controllerPort(cluster: DevCluster, id: number): number {
  return brokerPort(cluster, id) + CONTROLLER_PORTS
}
