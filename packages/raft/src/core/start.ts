import { type Election, FIRST_ELECTION, NO_LEADER } from './election.ts'
import { type LogFound, LogView } from './log-view.ts'
import { type NodeOptions, RaftNode } from './node.ts'
import type { QuorumChange } from './records.ts'
import { isReplica } from './replica-key.ts'
import { Follower } from './roles/follower.ts'
import { Observer } from './roles/observer.ts'
import { Resigned } from './roles/resigned.ts'
import { Unattached } from './roles/unattached.ts'
import { VoterHistory } from './voter-history.ts'
import type { Voter } from './voters.ts'

/** The state read from disk at startup. */
export interface Found {
  /** The election state, or undefined if `quorum-state` is missing or unreadable. */
  readonly election: Election | undefined
  readonly log: LogFound
  /** The voters from `controller.quorum.voters`, which apply until the log contains a voter set. */
  readonly staticVoters: readonly Voter[]
  /** The quorum changes in the newest snapshot and in the log after it. */
  readonly changes: readonly QuorumChange[]
  /** The end offset of the newest snapshot. All records below it are committed. */
  readonly committedOffset: number
}

/** Restores a node from its state on disk. The caller should call `step` immediately afterwards. */
export function startNode(options: NodeOptions, found: Found, nowMs: number): RaftNode {
  const log = new LogView(found.log)
  const election = electionAfter(found.election ?? FIRST_ELECTION, log.lastEpoch, options)
  const { staticVoters, changes } = found
  const history = new VoterHistory(staticVoters, changes)
  const isOnlyVoter = history.voters.length === 1 && isReplica(history.voters[0]!, options.self)
  // A sole voter's whole log is committed, whatever its epochs, because no other node could have been elected.
  const committedOffset = isOnlyVoter ? log.endOffset : found.committedOffset
  const node = new RaftNode(options, { election, log, history, committedOffset, role: new Unattached(nowMs) })
  node.nowMs = nowMs
  node.needsSnapshot = found.log.needsSnapshot === true
  if (found.election === undefined) node.saveElection()
  chooseRole(node)
  return node
}

function electionAfter(last: Election, lastEpoch: number, { self }: NodeOptions): Election {
  // The log has a newer epoch than `quorum-state`, so this node may have voted in that epoch and lost the vote. Store a
  // vote for itself, which prevents a second vote in the epoch without starting a new epoch.
  if (last.epoch < lastEpoch) return { epoch: lastEpoch, leaderId: NO_LEADER, vote: self }
  return last.leaderId === self.id ? { ...last, vote: self } : last
}

function chooseRole(node: RaftNode): void {
  const { election, voters, nowMs } = node
  const deadlineMs = node.randomElectionDeadlineMs()
  if (node.isOnlyVoter) {
    // A sole voter can start its election immediately.
    node.role = new Unattached(nowMs)
  } else if (election.leaderId === node.self.id) {
    node.role = new Resigned(deadlineMs, [])
  } else {
    const endpoints = voters.find(({ id }) => id === election.leaderId)?.endpoints ?? []
    const leader = node.peerAt(election.leaderId, endpoints)
    if (leader !== undefined) node.leaderEndpoints = endpoints
    if (!node.mayLead) node.role = new Observer(node, leader)
    else node.role = leader === undefined ? new Unattached(deadlineMs) : new Follower(node, leader)
  }
}
