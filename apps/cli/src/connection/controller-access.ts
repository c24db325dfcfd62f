import { Admin, ClusterMetadata, connectionProtection, QuorumAdmin } from '@ottla/client'
import { Connection, ConnectionError } from '@ottla/client/connection'
import { NodeClock, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { describeClusterApi } from '@ottla/protocol/messages'
import { InputError, UsageError } from '../errors/report.ts'
import { type ClusterAccess, connectionSettings, withClient } from './cluster-access.ts'

export interface QuorumAccess extends ClusterAccess {
  readonly bootstrapController?: string
}

export interface Quorum {
  readonly clusterId: string
  readonly admin: QuorumAdmin
}

/**
 * Runs `work` with a quorum admin that is connected to the brokers, or to a controller with `--bootstrap-controller`.
 */
export async function withQuorum(access: QuorumAccess, work: (quorum: Quorum) => Promise<void>): Promise<void> {
  const { bootstrapController, bootstrapServer } = access
  if (bootstrapController === undefined) {
    await withClient(access, async (client) => {
      const { clusterId } = await client.admin.cluster.describe()
      await work({ clusterId: clusterId ?? '', admin: client.admin.quorum })
    })
    return
  }
  if (bootstrapServer !== null) {
    throw new UsageError('quorum: give --bootstrap-server or --bootstrap-controller, not both')
  }
  const { connection, clusterId } = await connectToLeader(bootstrapController, access)
  const admin = new QuorumAdmin({
    metadata: { clusterId },
    send: (api, request, options) => connection.send(api, request, options),
    retrying: (attempt) => attempt(),
  })
  try {
    await work({ clusterId, admin })
  } finally {
    connection.close()
  }
}

/**
 * Runs `work` with an admin client that is connected to the brokers, or to the active controller with
 * `--bootstrap-controller`.
 */
export async function withAnyAdmin(access: QuorumAccess, work: (admin: Admin) => Promise<void>): Promise<void> {
  if (access.bootstrapController === undefined) return withClient(access, ({ admin }) => work(admin))
  if (access.bootstrapServer !== null)
    throw new UsageError('give --bootstrap-server or --bootstrap-controller, not both')
  const { connection } = await connectToLeader(access.bootstrapController, access)
  const admin = new Admin({
    clock: new NodeClock(),
    random: new NodeRandom(),
    metadata: new ClusterMetadata(),
    anyConnection: async () => connection,
    connectionTo: async () => connection,
    leaderOf: async () => connection,
    send: (api, request, options) => connection.send(api, request, options),
    topic: () => Promise.reject(new InputError('a controller cannot look up partition leaders; connect to a broker')),
    retrying: (attempt) => attempt(),
  })
  try {
    await work(admin)
  } finally {
    connection.close()
  }
}

const CONTROLLERS = 2

/** Fetches the cluster id and the list of controllers from the active controller. */
export async function controllersOf(addresses: string, access: ClusterAccess) {
  const { connection, clusterId } = await connectToLeader(addresses, access)
  try {
    const { brokers } = await connection.send(describeClusterApi, { endpointType: CONTROLLERS })
    return { clusterId, controllers: brokers.map(({ brokerId, ...node }) => ({ id: brokerId, ...node })) }
  } finally {
    connection.close()
  }
}

/**
 * Connects to the quorum leader, which alone knows the replication progress of the others. Any controller can name the
 * leader.
 */
async function connectToLeader(
  addresses: string,
  access: ClusterAccess,
): Promise<{ connection: Connection; clusterId: string }> {
  let failure: ConnectionError | undefined
  for (const address of addresses.split(',')) {
    const { host, port } = parsed(address.trim())
    try {
      const connection = await connectToController({ host, port }, access)
      const described = await connection.send(describeClusterApi, { endpointType: CONTROLLERS })
      const { clusterId, controllerId, brokers, errorCode, errorMessage } = described
      const leader = brokers.find(({ brokerId }) => brokerId === controllerId)
      if (leader?.host === host && leader.port === port) return { connection, clusterId }
      connection.close()
      const rejection = KafkaError.fromCode(errorCode, errorMessage ?? address)
      if (leader === undefined) throw rejection ?? new InputError(`${address} knows of no active controller; try again`)
      return { connection: await connectToController(leader, access), clusterId }
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      failure = error
    }
  }
  throw failure!
}

export async function connectToController(
  { host, port }: { host: string; port: number },
  { commandConfig }: ClusterAccess,
): Promise<Connection> {
  const protection = await connectionProtection(commandConfig === undefined ? {} : connectionSettings(commandConfig))
  return Connection.open({
    network: new NodeNetwork(),
    clock: new NodeClock(),
    host,
    port,
    clientId: 'ottla-cli',
    ...protection,
  })
}

function parsed(address: string): { host: string; port: number } {
  const match = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(address)
  if (match === null) throw new UsageError(`--bootstrap-controller: '${address}' is not HOST:PORT`)
  return { host: (match[1] ?? match[2])!, port: Number(match[3]) }
}
