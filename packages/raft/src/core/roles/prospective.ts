import { Ballot } from '../ballot.ts'
import type { Move, RaftNode, Role } from '../node.ts'
import { askForVotes } from '../voting.ts'

/**
 * A voter that is running a pre-vote (KIP-996). A pre-vote does not increment the epoch, so a node that was partitioned
 * cannot disrupt a healthy leader.
 */
export class Prospective implements Role {
  readonly name = 'prospective'
  readonly hasLiveLeader = false
  readonly ballot: Ballot
  readonly electionDeadlineMs: number
  /** Whether some voter does not support Pre-Vote. */
  isPreVoteUnsupported = false

  constructor(node: RaftNode) {
    this.ballot = new Ballot(node.voters, node.self.id)
    this.electionDeadlineMs = node.randomElectionDeadlineMs()
  }

  act(node: RaftNode): Move | undefined {
    if (this.ballot.isWon || this.isPreVoteUnsupported) return { to: 'campaign' }
    if (this.ballot.isLost) return { to: 'give-up', deadlineMs: node.randomElectionDeadlineMs() }
    if (node.isDue(this.electionDeadlineMs)) return { to: 'give-up', deadlineMs: node.nowMs }
    askForVotes(node, this.ballot, true)
    return undefined
  }
}
