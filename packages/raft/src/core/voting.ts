import type { Ballot } from './ballot.ts'
import { isUpToDate } from './log-view.ts'
import type { VoteRequest } from './messages.ts'
import type { RaftNode } from './node.ts'
import { isReplica } from './replica-key.ts'

/** Sends a vote request to each voter that has not responded, unless the election is already lost. */
export function askForVotes(node: RaftNode, ballot: Ballot, isPreVote: boolean): void {
  if (ballot.isLost) return
  for (const { voter, peer } of node.otherVoters()) {
    if (!ballot.isOpen(voter.id)) continue
    node.ask(peer, () => ({
      kind: 'vote',
      epoch: node.epoch,
      candidate: node.self,
      voter: { id: voter.id, directoryId: voter.directoryId },
      end: node.log.end,
      isPreVote,
    }))
  }
}

/** Whether this node would vote for the candidate. Both must already be in the same epoch. */
export function mayVoteFor({ election, log, role, hasLeader }: RaftNode, request: VoteRequest): boolean {
  const hasAll = isUpToDate(request.end, log.end)
  if (request.isPreVote) return hasAll && !role.hasLiveLeader
  // A node votes once per epoch. The same candidate may ask again if it missed the first response.
  if (election.vote !== undefined) return !hasLeader && isReplica(election.vote, request.candidate)
  return hasAll && !hasLeader
}
