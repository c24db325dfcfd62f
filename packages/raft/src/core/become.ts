import { assert, noteSituation } from '@ottla/platform'
import { type Election, NO_LEADER } from './election.ts'
import type { Move, RaftNode, Role } from './node.ts'
import type { ControlRecord } from './records.ts'
import { Candidate } from './roles/candidate.ts'
import { Follower } from './roles/follower.ts'
import { Leader } from './roles/leader.ts'
import { Observer } from './roles/observer.ts'
import { Prospective } from './roles/prospective.ts'
import { Resigned } from './roles/resigned.ts'
import { Unattached } from './roles/unattached.ts'
import { BEFORE_LOG } from './voter-history.ts'
import { type Endpoint, isSameVoter } from './voters.ts'

/** Changes the node's role. Responses to requests sent in the previous role are ignored. */
export function become(node: RaftNode, move: Move): void {
  const last = node.role
  node.exchanges.clear()
  node.leadersHighWatermark = -1
  // Abandon a partly fetched snapshot: another leader's copy of the same snapshot can have different bytes.
  if (!node.isInstalling) node.snapshotFetch = undefined
  node.role = roleAfter(node, move)
  if (move.to === 'lead') {
    // A new leader cannot commit anything until the log has a record of its own epoch.
    const voterIds = node.voters.map(({ id }) => id)
    const { grantingVoterIds } = move
    const change = { kind: 'leader-change', leaderId: node.self.id, voterIds, grantingVoterIds } as const
    node.writeControl([change, ...votersToWrite(node)])
  }
  last.leave?.(node)
}

/**
 * Returns the control records for the voter set, if the log does not contain it yet or this node's voter entry has
 * changed.
 */
function votersToWrite(node: RaftNode): readonly ControlRecord[] {
  const { history, voters, self, asVoter } = node
  const { kraftVersion } = history
  const known = voters.find(({ id }) => id === self.id)
  if (kraftVersion === 0 || known === undefined) return []
  if (history.votersOffset !== BEFORE_LOG && isSameVoter(known, asVoter)) return []
  const updated = voters.map((voter) => (voter === known ? asVoter : voter))
  return [
    { kind: 'kraft-version', kraftVersion },
    { kind: 'voters', voters: updated },
  ]
}

function roleAfter(node: RaftNode, move: Move): Role {
  const { election } = node
  switch (move.to) {
    case 'wait': {
      node.elect({ epoch: move.epoch, leaderId: NO_LEADER, vote: undefined })
      // Keep the current election deadline, because the candidate that started the new epoch may not win it.
      return waiting(node, node.role.electionDeadlineMs)
    }
    case 'follow':
      return following(node, { epoch: move.epoch, leaderId: move.leaderId }, move.endpoints)
    case 'give-up':
      return node.hasLeader ? following(node, election, node.leaderEndpoints) : waiting(node, move.deadlineMs)
    case 'probe':
      assert(node.mayLead, `raft: node ${node.self.id} started a pre-vote but is not a voter`)
      return new Prospective(node)
    case 'campaign':
      assert(node.mayLead, `raft: node ${node.self.id} started an election but is not a voter`)
      node.elect({ epoch: election.epoch + 1, leaderId: NO_LEADER, vote: node.self })
      return new Candidate(node)
    case 'lead':
      assert(election.vote?.id === node.self.id, 'raft: a node leads only an epoch in which it voted for itself')
      node.elect({ ...election, leaderId: node.self.id }, node.options.endpoints)
      noteSituation('removed-voter-wins-election', !node.isVoter)
      return new Leader(node)
    case 'resign':
      return new Resigned(node.randomElectionDeadlineMs(), move.successors)
  }
}

function waiting(node: RaftNode, deadlineMs = node.randomElectionDeadlineMs()): Role {
  return node.mayLead ? new Unattached(deadlineMs) : new Observer(node, undefined)
}

function following(
  node: RaftNode,
  { epoch, leaderId }: Pick<Election, 'epoch' | 'leaderId'>,
  endpoints: readonly Endpoint[],
): Role {
  const vote = epoch === node.epoch ? node.election.vote : undefined
  node.elect({ epoch, leaderId, vote }, endpoints)
  const leader = node.peerAt(leaderId, endpoints)
  // The leader's endpoint is unknown. Another node may be able to provide it.
  if (leader === undefined) return waiting(node)
  return node.mayLead ? new Follower(node, leader) : new Observer(node, leader)
}
