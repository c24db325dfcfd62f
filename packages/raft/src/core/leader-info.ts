import { become } from './become.ts'
import { NO_LEADER } from './election.ts'
import type { LeaderInfo } from './messages.ts'
import type { RaftNode } from './node.ts'

/** Adopts the epoch and leader reported by another node if they are new. Returns whether this node's state changed. */
export function learn(node: RaftNode, { epoch, leaderId, leaderEndpoints }: LeaderInfo): boolean {
  if (epoch < node.epoch) return false
  if (leaderId === node.self.id) return learnOfOwnEpoch(node, epoch)
  if (leaderId === NO_LEADER) {
    if (epoch === node.epoch) return false
    become(node, { to: 'wait', epoch })
    return true
  }
  if (epoch === node.epoch && node.hasLeader) {
    // An epoch has only one leader, so ignore a message that names a different one. The only new information that it
    // can carry is the endpoints of the known leader.
    const isNews =
      leaderId === node.election.leaderId && node.leaderEndpoints.length === 0 && leaderEndpoints.length > 0
    if (!isNews) return false
  }
  const endpoints =
    leaderEndpoints.length > 0 ? leaderEndpoints : (node.voters.find(({ id }) => id === leaderId)?.endpoints ?? [])
  if (epoch === node.epoch && endpoints.length === 0) return false
  become(node, { to: 'follow', epoch, leaderId, endpoints })
  return true
}

/**
 * Handles a message in which another node names this node as the leader of an epoch. If this node does not remember
 * leading that epoch, it has lost state and must not vote in that epoch.
 */
function learnOfOwnEpoch(node: RaftNode, epoch: number): boolean {
  if (node.election.leaderId === node.self.id && epoch === node.epoch) return false
  become(node, { to: 'wait', epoch: epoch + 1 })
  return true
}
