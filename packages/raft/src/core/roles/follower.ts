import { noteSituation } from '@ottla/platform'
import type { Peer } from '../effects.ts'
import { fetchNext } from '../fetching.ts'
import type { Move, RaftNode, Role } from '../node.ts'
import { isSameVoter } from '../voters.ts'

/**
 * The maximum jitter, as a fraction of the fetch timeout. Without jitter, all followers of a failed leader would start
 * elections at once.
 */
const JITTER = 0.1

/** A voter that replicates the leader's log, and starts a pre-vote if the fetch timeout expires. */
export class Follower implements Role {
  readonly name = 'follower'
  readonly leader: Peer
  hasLiveLeader = false
  /** Whether the leader has received this voter's endpoints through UpdateVoter. */
  hasUpdatedLeader = false
  #fetchDeadlineMs: number
  #updateDueMs: number

  constructor(node: RaftNode, leader: Peer) {
    this.leader = leader
    this.#fetchDeadlineMs = deadlineOf(node)
    this.#updateDueMs = node.nowMs + node.config.fetchTimeoutMs
  }

  act(node: RaftNode): Move | undefined {
    if (node.canStartElection && node.isDue(this.#fetchDeadlineMs)) return { to: 'probe' }
    this.#sendUpdateVoter(node)
    fetchNext(node, this.leader)
    return undefined
  }

  /** Resets the fetch timeout after a successful fetch from the leader. */
  heard(node: RaftNode): void {
    this.hasLiveLeader = true
    this.#fetchDeadlineMs = deadlineOf(node)
  }

  /** Handles the leader's resignation: this node may start an election after `delayMs`. */
  onLeaderResigned(node: RaftNode, delayMs: number): void {
    this.hasLiveLeader = false
    this.#fetchDeadlineMs = node.nowMs + delayMs
  }

  /**
   * Sends UpdateVoter if the leader lacks this voter's current endpoints. With `kraft.version` 0 they are not stored in
   * the log, so each new leader needs them.
   */
  #sendUpdateVoter(node: RaftNode): void {
    if (!node.isDue(this.#updateDueMs)) return
    const { asVoter, epoch, voters, history } = node
    const isKnown =
      history.kraftVersion === 0 ? this.hasUpdatedLeader : voters.some((voter) => isSameVoter(voter, asVoter))
    if (isKnown || node.ask(this.leader, () => ({ kind: 'update-voter', epoch, voter: asVoter }))) {
      noteSituation('voter-update-during-snapshot-download', !isKnown && node.snapshotFetch !== undefined)
      this.#updateDueMs = node.nowMs + node.config.fetchTimeoutMs
      node.isDue(this.#updateDueMs)
    }
  }
}

function deadlineOf({ nowMs, config, options }: RaftNode): number {
  return nowMs + config.fetchTimeoutMs * (1 + JITTER * options.random.float())
}
