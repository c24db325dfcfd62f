/** A cluster for one laptop: what has to be remembered of it, besides its data. */
export interface DevCluster {
  readonly clusterId: string
  readonly brokerCount: number
  /** The first brokers are controllers as well. Their number never changes: it is that of the quorum. */
  readonly controllerCount: number
  /** Of the first broker; the others follow. */
  readonly port: number
  /** The values of `--with`. */
  readonly companions?: readonly string[]
}

const CONTROLLERS_MAX = 3
/** From a broker's port to that of its controller. */
const CONTROLLER_PORTS = 100
export const BROKERS_MAX = CONTROLLER_PORTS

/** Two controllers would be worse than one: both have to run. */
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

/** The server.properties of one broker. Internal topics and new ones have copies on three, where there are three. */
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
    // One that is killed is missed after seconds, and may be back as soon.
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
