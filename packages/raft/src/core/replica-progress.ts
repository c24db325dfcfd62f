import { assert } from '@ottla/platform'
import { isReplica, type ReplicaKey, textOfReplica } from './replica-key.ts'
import { majorityOf, type Voter } from './voters.ts'

/** How far another replica has come, as its fetches tell. */
export interface Replica {
  readonly key: ReplicaKey
  /** All below it is synced there, and equal to ours; -1 before its first fetch. */
  endOffset: number
  lastFetchMs: number
  /** When it last had all that the leader had at that time. */
  lastCaughtUpMs: number
  /** Where our log ended at its last fetch. */
  leaderEndOffset: number
}

/** Enough for the largest clusters. A peer that makes replicas up cannot make a leader remember more. */
const OBSERVERS_MAX = 10_000
/** An observer that has not fetched for so long is gone. */
const OBSERVER_SESSION_MS = 300_000
const NEVER_MS = Number.NEGATIVE_INFINITY

/** The other replicas of a log, as its leader sees them. */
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

  /** The others go on from where they are, voters or not. */
  setVoters(voters: readonly Voter[]): void {
    const known = this.#ofVoters
    this.#voters = voters
    this.#ofVoters = new Map()
    for (const voter of voters) {
      if (voter.id === this.#selfId) continue
      const last = known.get(voter.id)
      const isSame = last !== undefined && isReplica(last.key, voter)
      const replica = isSame ? last : this.#ofObservers.get(textOfReplica(voter))
      this.#ofVoters.set(voter.id, {
        ...(replica ?? newReplica(voter)),
        key: { id: voter.id, directoryId: voter.directoryId },
      })
      if (isSame) known.delete(voter.id)
      this.#ofObservers.delete(textOfReplica(voter))
    }
    for (const replica of known.values()) this.#ofObservers.set(textOfReplica(replica.key), replica)
  }

  /** Without the leader. */
  get voters(): readonly Replica[] {
    return [...this.#ofVoters.values()]
  }

  find(key: ReplicaKey): Replica | undefined {
    const voter = this.#ofVoters.get(key.id)
    return voter !== undefined && isReplica(voter.key, key) ? voter : this.#ofObservers.get(textOfReplica(key))
  }

  observers(nowMs: number): readonly Replica[] {
    for (const [text, { lastFetchMs }] of this.#ofObservers) {
      if (nowMs - lastFetchMs >= OBSERVER_SESSION_MS) this.#ofObservers.delete(text)
    }
    return [...this.#ofObservers.values()]
  }

  /** Notes a fetch from `endOffset` on, and tells whether a voter has made it. */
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

  /** The highest offset that most voters have reached, if the leader itself has reached `ownOffset`. */
  majorityOffset(ownOffset: number): number {
    const offsets = this.#voters.map(({ id }) => (id === this.#selfId ? ownOffset : this.#ofVoter(id).endOffset))
    offsets.sort((left, right) => right - left)
    const offset = offsets[majorityOf(offsets.length) - 1]
    assert(offset !== undefined, 'raft: a quorum has at least one voter')
    return offset
  }

  /** Those of these voters that have not fetched since then. The leader is never among them. */
  silentSince(voters: readonly Voter[], sinceMs: number): readonly Voter[] {
    return voters.filter(({ id }) => id !== this.#selfId && this.#ofVoter(id).lastFetchMs < sinceMs)
  }

  /** The other voters, the one that has most first. */
  successors(): readonly ReplicaKey[] {
    const replicas = [...this.#ofVoters.values()].sort((left, right) => right.endOffset - left.endOffset)
    return replicas.map(({ key }) => key)
  }

  #observer(key: ReplicaKey): Replica {
    const text = textOfReplica(key)
    const replica = this.#ofObservers.get(text) ?? newReplica(key)
    // The one that was silent for longest comes first.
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
  /** Where the leader's log ends. */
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
