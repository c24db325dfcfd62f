import { fetchNext } from '../fetching.ts'
import type { Move, RaftNode, Role } from '../node.ts'

/**
 * A voter that does not know the leader of its epoch. It fetches from other nodes to find the leader, and starts a
 * pre-vote after the election timeout.
 */
export class Unattached implements Role {
  readonly name = 'unattached'
  readonly hasLiveLeader = false
  readonly electionDeadlineMs: number

  constructor(electionDeadlineMs: number) {
    this.electionDeadlineMs = electionDeadlineMs
  }

  act(node: RaftNode): Move | undefined {
    if (node.canStartElection && node.isDue(this.electionDeadlineMs)) return { to: 'probe' }
    fetchNext(node, undefined)
    return undefined
  }
}
