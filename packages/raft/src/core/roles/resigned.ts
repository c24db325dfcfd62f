import type { Move, RaftNode, Role } from '../node.ts'
import type { ReplicaKey } from '../replica-key.ts'

/**
 * A former leader that has resigned or restarted. It sends EndQuorumEpoch until each voter acknowledges, and votes in
 * the next election. It must not lead the same epoch again, because it could write different records with the same
 * offset and epoch.
 */
export class Resigned implements Role {
  readonly name = 'resigned'
  readonly hasLiveLeader = false
  readonly electionDeadlineMs: number
  readonly #successors: readonly ReplicaKey[]
  readonly #acknowledgedVoterIds = new Set<number>()

  constructor(electionDeadlineMs: number, successors: readonly ReplicaKey[]) {
    this.electionDeadlineMs = electionDeadlineMs
    this.#successors = successors
  }

  act(node: RaftNode): Move | undefined {
    if (!node.isStopping && node.isDue(this.electionDeadlineMs)) return { to: 'wait', epoch: node.epoch + 1 }
    for (const { voter, peer } of node.otherVoters()) {
      if (this.#acknowledgedVoterIds.has(voter.id)) continue
      node.ask(peer, () => ({
        kind: 'end-quorum-epoch',
        epoch: node.epoch,
        leaderId: node.self.id,
        leaderEndpoints: [],
        successors: this.#successors,
      }))
    }
    return undefined
  }

  /** Records that a voter has acknowledged EndQuorumEpoch. */
  noteAcknowledged(voterId: number): void {
    this.#acknowledgedVoterIds.add(voterId)
  }
}
