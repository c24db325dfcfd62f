import { assert } from '@ottla/platform'
import { formatReplicaKey, isReplica, type ReplicaKey } from './replica-key.ts'
import { majorityOf, type Voter } from './voters.ts'

/** The replication progress of another replica, derived from its fetch requests. */
export interface Replica {
  readonly key: ReplicaKey
  /** The replica's log matches the leader's and is synced below this offset. It is -1 before the first fetch. */
  endOffset: number
  lastFetchMs: number
  /** The last time at which the replica was caught up with the leader's log end offset. */
  lastCaughtUpMs: number
  /** The leader's log end offset at the time of the replica's last fetch. */
  leaderEndOffset: number
}

/**
 * Bounds the leader's memory if a misbehaving node fetches with made-up replica IDs. The limit is enough for the
 * largest clusters.
 */
const OBSERVERS_MAX = 10_000
/** The leader forgets an observer that has not fetched for this long. */
const OBSERVER_SESSION_MS = 300_000
const NEVER_MS = Number.NEGATIVE_INFINITY

/** The leader's view of the progress of the other voters and the observers. */
export class ReplicaProgress {
  readonly #selfId: number
  #voters: readonly Voter[]
  #ofVoters: Map<number, Replica>
  readonly #ofObservers = new Map<string, Replica>()

  constructor(voters: readonly Voter[], selfId: number) {
    this.#selfId = selfId
    this.#voters = voters
    this.#ofVoters = new Map(voters.filter(({ id }) => id !== selfId).map((voter) => [voter.id, newReplica(voter)]))
  }

  /** Replaces the voter set. A replica that changes between voter and observer keeps its progress. */
  setVoters(voters: readonly Voter[]): void {
    const known = this.#ofVoters
    this.#voters = voters
    this.#ofVoters = new Map()
    for (const voter of voters) {
      if (voter.id === this.#selfId) continue
      const last = known.get(voter.id)
      const isSame = last !== undefined && isReplica(last.key, voter)
      const replica = isSame ? last : this.#ofObservers.get(formatReplicaKey(voter))
      this.#ofVoters.set(voter.id, {
        ...(replica ?? newReplica(voter)),
        key: { id: voter.id, directoryId: voter.directoryId },
      })
      if (isSame) known.delete(voter.id)
      this.#ofObservers.delete(formatReplicaKey(voter))
    }
    for (const replica of known.values()) this.#ofObservers.set(formatReplicaKey(replica.key), replica)
  }

  /** The progress of the voters, excluding the leader. */
  get voters(): readonly Replica[] {
    return [...this.#ofVoters.values()]
  }

  find(key: ReplicaKey): Replica | undefined {
    const voter = this.#ofVoters.get(key.id)
    return voter !== undefined && isReplica(voter.key, key) ? voter : this.#ofObservers.get(formatReplicaKey(key))
  }

  observers(nowMs: number): readonly Replica[] {
    for (const [text, { lastFetchMs }] of this.#ofObservers) {
      if (nowMs - lastFetchMs >= OBSERVER_SESSION_MS) this.#ofObservers.delete(text)
    }
    return [...this.#ofObservers.values()]
  }

  /** Records a fetch at `endOffset`, and returns whether it came from a voter. */
  fetched(key: ReplicaKey, { endOffset, leaderEndOffset, nowMs }: Fetched): boolean {
    const voter = this.#ofVoters.get(key.id)
    const isOfVoter = voter !== undefined && isReplica(voter.key, key)
    const replica = isOfVoter ? voter : this.#observer(key)
    if (endOffset >= leaderEndOffset) replica.lastCaughtUpMs = nowMs
    else if (replica.lastFetchMs !== NEVER_MS && endOffset >= replica.leaderEndOffset) {
      replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.lastFetchMs)
    }
    replica.leaderEndOffset = leaderEndOffset
    replica.lastFetchMs = nowMs
    replica.endOffset = endOffset
    return isOfVoter
  }

  /** Returns the highest offset that a majority of voters has reached, counting the leader at `ownOffset`. */
  majorityOffset(ownOffset: number): number {
    const offsets = this.#voters.map(({ id }) => (id === this.#selfId ? ownOffset : this.#ofVoter(id).endOffset))
    offsets.sort((left, right) => right - left)
    const offset = offsets[majorityOf(offsets.length) - 1]
    assert(offset !== undefined, 'raft: a quorum has at least one voter')
    return offset
  }

  /** Returns the given voters that have not fetched since `sinceMs`, excluding the leader. */
  silentSince(voters: readonly Voter[], sinceMs: number): readonly Voter[] {
    return voters.filter(({ id }) => id !== this.#selfId && this.#ofVoter(id).lastFetchMs < sinceMs)
  }

  /** Returns the other voters, ordered by descending log end offset. */
  successors(): readonly ReplicaKey[] {
    const replicas = [...this.#ofVoters.values()].sort((left, right) => right.endOffset - left.endOffset)
    return replicas.map(({ key }) => key)
  }

  #observer(key: ReplicaKey): Replica {
    const text = formatReplicaKey(key)
    const replica = this.#ofObservers.get(text) ?? newReplica(key)
    // Reinsert the observer to keep the map in least-recently-fetched order.
    this.#ofObservers.delete(text)
    this.#ofObservers.set(text, replica)
    if (this.#ofObservers.size > OBSERVERS_MAX) this.#ofObservers.delete(this.#ofObservers.keys().next().value!)
    return replica
  }

  #ofVoter(id: number): Replica {
    const progress = this.#ofVoters.get(id)
    assert(progress !== undefined, 'raft: the leader tracks the progress of every other voter')
    return progress
  }
}

export interface Fetched {
  readonly endOffset: number
  /** The leader's log end offset. */
  readonly leaderEndOffset: number
  readonly nowMs: number
}

function newReplica({ id, directoryId }: ReplicaKey): Replica {
  return {
    key: { id, directoryId },
    endOffset: -1,
    lastFetchMs: NEVER_MS,
    lastCaughtUpMs: NEVER_MS,
    leaderEndOffset: -1,
  }
}
