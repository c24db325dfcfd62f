import { apiVersionsApi } from '@ottla/protocol/messages'
import type { Cluster } from '../../cluster.ts'
import type { Connection } from '../../connection/connection.ts'
import { ClientError } from '../../errors.ts'
import type { CoordinatorLink } from './group-protocol.ts'

/**
 * How often to check that the coordinator is alive while a join is waiting. Most rebalances finish sooner, and so need
 * no check.
 */
const PROBE_INTERVAL_MS = 5_000

/**
 * Creates the `CoordinatorLink` that sends a member's requests to its group coordinator. Requests that wait for other
 * members use a connection private to this member; `name` distinguishes the members of one client.
 */
export function coordinatorLink(cluster: Cluster, groupId: string, name: string): CoordinatorLink & { close(): void } {
  const waiting = `coordinator:${name}` as const
  return {
    async send(api, request, { isUrgent = false, timeoutMs, versionMax } = {}) {
      // Throw a non-retriable error, so that retry loops end when the client closes.
      if (cluster.isClosed) throw new ClientError('closed', 'the client was closed')
      const purpose = isUrgent ? 'coordinator' : waiting
      const { nodeId, connection } = await cluster.coordinator('group', groupId, { purpose })
      const version = connection.versionFor(api, versionMax)
      const answer = connection.send(api, request(version), {
        versionMax: version,
        ...(timeoutMs !== undefined && { timeoutMs }),
      })
      return isUrgent ? answer : answer.finally(probeWhileWaiting(cluster, nodeId, connection))
    },
    forget: () => cluster.forgetCoordinator('group', groupId),
    close: () => cluster.closeConnections(waiting),
  }
}

/**
 * Detects a dead coordinator while a join is waiting. A join may legitimately wait for minutes, and a machine that
 * loses power closes no connections. So this function probes the broker on another connection, and closes the waiting
 * connection if the probe fails. Returns a function that stops probing.
 */
function probeWhileWaiting(cluster: Cluster, nodeId: number, waiting: Connection): () => void {
  let isOver = false
  const probeLater = () => cluster.clock.setTimer(PROBE_INTERVAL_MS, () => void probe())
  let timer = probeLater()
  async function probe(): Promise<void> {
    try {
      const connection = await cluster.connection(nodeId, 'coordinator')
      // Version 0 needs no client software name.
      await connection.send(apiVersionsApi, {}, { versionMax: 0 })
      if (!isOver) timer = probeLater()
    } catch (error) {
      if (isOver) return
      cluster.logger?.warn({ nodeId, error }, 'the coordinator does not respond; looking for it again')
      waiting.close()
    }
  }
  return () => {
    isOver = true
    timer.cancel()
  }
}
