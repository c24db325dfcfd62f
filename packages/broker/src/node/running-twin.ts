import type { ServerAddress } from '@ottla/broker-config'
import { Connection, ConnectionError } from '@ottla/client/connection'
import { ConfigResourceType, MetadataError } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import { describeClusterApi, describeConfigsApi } from '@ottla/protocol/messages'
import type { NodeParts } from './node-parts.ts'

const CONTROLLER_ENDPOINTS = 2

/**
 * Rejects if a controller with this node's id and cluster id responds at `address`, where the quorum expects this node.
 * The log directories are then a copy, which would vote under the original's name and could take its place.
 * `own` are addresses at which no other process can be listening.
 */
export async function rejectRunningTwin(
  parts: NodeParts,
  address: ServerAddress | undefined,
  own: readonly ServerAddress[],
): Promise<void> {
  if (address === undefined || own.some(({ host, port }) => host === address.host && port === address.port)) return
  if (!(await respondsAsThisNode(parts, address))) return
  throw new MetadataError(
    'inconsistent',
    `node ${parts.options.config.nodeId} of this cluster is already running at ${address.host}:${address.port}. ` +
      'To read a backup, use ottla backup open. To replace that node, stop it first',
  )
}

async function respondsAsThisNode({ options, security, logs }: NodeParts, { host, port }: ServerAddress) {
  const { network, clock, logger } = options.platform
  const { nodeId, controllerQuorumRequestTimeoutMs: timeoutMs } = options.config
  const settings = { clientId: `raft-client-${nodeId}`, connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs }
  let connection: Connection | undefined
  try {
    connection = await Connection.open({ ...security.toControllers, ...settings, network, clock, host, port })
    const { clusterId } = await connection.send(describeClusterApi, { endpointType: CONTROLLER_ENDPOINTS })
    // The address may have passed to another controller, and a node describes only its own settings.
    const resource = {
      resourceType: ConfigResourceType.BROKER,
      resourceName: `${nodeId}`,
      configurationKeys: ['node.id'],
    }
    const { results } = await connection.send(describeConfigsApi, { resources: [resource] })
    return clusterId === logs.clusterId && results[0]?.errorCode === 0
  } catch (error) {
    if (!(error instanceof ConnectionError || error instanceof KafkaError)) throw error
    logger.debug({ host, port, error }, "no other process responds at this node's address")
    return false
  } finally {
    connection?.close()
  }
}
