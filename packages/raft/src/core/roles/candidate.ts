import { Ballot } from '../ballot.ts'
import type { Move, RaftNode, Role } from '../node.ts'
import { askForVotes } from '../voting.ts'

/** A voter that has started a new epoch, voted for itself, and is requesting votes from the others. */
export class Candidate implements Role {
  readonly name = 'candidate'
  readonly hasLiveLeader = false
  readonly ballot: Ballot
  readonly electionDeadlineMs: number

  constructor(node: RaftNode) {
    this.ballot = new Ballot(node.voters, node.self.id)
    this.electionDeadlineMs = node.randomElectionDeadlineMs()
  }

  act(node: RaftNode): Move | undefined {
    const { ballot } = this
    if (ballot.isWon) return { to: 'lead', grantingVoterIds: ballot.grantingVoterIds }
    // A candidate that has lost also waits for the deadline, to give the winner time to announce itself.
    if (node.isDue(this.electionDeadlineMs)) return { to: 'probe' }
    askForVotes(node, ballot, false)
    return undefined
  }
}
