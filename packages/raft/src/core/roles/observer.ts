import type { Peer } from '../effects.ts'
import { fetchNext } from '../fetching.ts'
import type { Request } from '../messages.ts'
import type { Move, RaftNode, Role } from '../node.ts'

/** A replica that follows the leader without voting: a broker, or a controller that is not in the voter set. */
export class Observer implements Role {
  readonly name = 'observer'
  readonly leader: Peer | undefined
  hasLiveLeader = false
  #joinDueMs: number

  constructor(node: RaftNode, leader: Peer | undefined) {
    this.leader = leader
    this.#joinDueMs = node.nowMs + node.config.fetchTimeoutMs
  }

  act(node: RaftNode): Move | undefined {
    this.#join(node)
    fetchNext(node, this.leader)
    return undefined
  }

  /** Records a successful fetch from the leader. */
  heard(): void {
    this.hasLiveLeader = true
  }

  /** Asks the leader to add this controller as a voter, if auto-join is enabled (KIP-1186). */
  #join(node: RaftNode): void {
    const { options, config, history, isStopping } = node
    if (this.leader === undefined || !options.canVote || !config.autoJoin || history.kraftVersion === 0) return
    if (isStopping || !node.isDue(this.#joinDueMs)) return
    if (!node.ask(this.leader, () => joinRequest(node))) return
    this.#joinDueMs = node.nowMs + config.fetchTimeoutMs
    node.isDue(this.#joinDueMs)
  }
}

function joinRequest({ voters, self, options, config }: RaftNode): Request {
  // A voter with this node ID and another directory ID is this node before it lost its disk. Remove that voter first.
  const former = voters.find(({ id }) => id === self.id)
  if (former !== undefined) {
    return { kind: 'remove-voter', voter: { id: former.id, directoryId: former.directoryId } }
  }
  return {
    kind: 'add-voter',
    voter: self,
    endpoints: options.endpoints,
    isAnsweredWhenCommitted: false,
    timeoutMs: config.requestTimeoutMs,
  }
}
