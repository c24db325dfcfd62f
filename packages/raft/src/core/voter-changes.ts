import { noteSituation } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import type { Peer } from './effects.ts'
import { isSameAddress } from './exchanges.ts'
import type {
  AddVoterRequest,
  ApiVersionsResponse,
  ChangeResponse,
  RemoveVoterRequest,
  UpgradeRequest,
} from './messages.ts'
import type { RaftNode } from './node.ts'
import { formatReplicaKey, isReplica, NO_DIRECTORY, type ReplicaKey } from './replica-key.ts'
import type { ReplicaProgress } from './replica-progress.ts'
import { isSameVoter, KRAFT_VERSIONS, majorityOf, type Voter } from './voters.ts'

/**
 * An uncommitted change to the voter set. Only one is allowed at a time, so that the old and new majorities overlap.
 */
interface PendingChange {
  readonly kind: 'add-voter' | 'remove-voter'
  /** The ID of the request to respond to, or undefined after the response is sent. */
  requestId: number | undefined
  /** For an addition, the new voter, whose supported versions are checked before the record is written. */
  readonly newcomer: AddVoterRequest | undefined
  /** The end offset of the voters record, once it is written. */
  endOffset: number | undefined
  readonly deadlineMs: number
}

/** A new voter must have been caught up within this time. A lagging voter could block every commit. */
const CAUGHT_UP_MS = 3_600_000

/** Adds, removes and updates voters on the leader (KIP-853). */
export class VoterChanges {
  readonly #progress: ReplicaProgress
  #pending: PendingChange | undefined
  /**
   * The endpoints and supported versions that voters sent in UpdateVoter while `kraft.version` is 0. They are written
   * to the log when `kraft.version` is upgraded.
   */
  readonly #reportedVoters = new Map<number, Voter>()

  /** The address at which each new or moved voter last responded. */
  readonly #reachedPeers = new Map<number, Peer>()

  constructor(progress: ReplicaProgress) {
    this.#progress = progress
  }

  get isPending(): boolean {
    return this.#pending !== undefined
  }

  committed(node: RaftNode, highWatermark: number): void {
    const endOffset = this.#pending?.endOffset
    if (endOffset !== undefined && highWatermark >= endOffset) this.#end(node, 'NONE')
  }

  expire(node: RaftNode): void {
    const pending = this.#pending
    if (pending !== undefined && node.isDue(pending.deadlineMs))
      this.#end(node, 'REQUEST_TIMED_OUT', 'the voter change timed out')
  }

  leave(node: RaftNode): void {
    this.#end(node, 'NOT_LEADER_OR_FOLLOWER', 'this node is no longer the quorum leader')
  }

  add(node: RaftNode, id: number, request: AddVoterRequest, highWatermark: number): void {
    const { voter, endpoints } = request
    const peer = node.peerAt(voter.id, endpoints)
    if (voter.id < 0 || voter.directoryId === NO_DIRECTORY || peer === undefined) {
      const detail = `a voter needs a node ID, a directory ID and an endpoint for the listener ${node.options.listenerName}`
      this.#reply(node, id, 'add-voter', { error: 'INVALID_REQUEST', detail })
      return
    }
    const rejection = this.#rejection(node, highWatermark)
    if (rejection !== undefined) {
      this.#reply(node, id, 'add-voter', rejection)
      return
    }
    if (node.voters.some((known) => known.id === voter.id)) {
      const detail = `node ${voter.id} is a voter already: ${formatReplicaKeys(node.voters)}`
      this.#reply(node, id, 'add-voter', { error: 'DUPLICATE_VOTER', detail })
      return
    }
    const deadlineMs = node.nowMs + node.config.requestTimeoutMs
    this.#pending = { kind: 'add-voter', requestId: id, newcomer: request, endOffset: undefined, deadlineMs }
    node.ask(peer, () => ({ kind: 'api-versions' }))
  }

  /** Handles the ApiVersions response of a new or moved voter. `response` is undefined if the request failed. */
  answered(node: RaftNode, peer: Peer, response: ApiVersionsResponse | undefined): void {
    if (response?.error === 'NONE') this.#reachedPeers.set(peer.id, peer)
    const pending = this.#pending
    if (pending?.newcomer?.voter.id !== peer.id || pending.endOffset !== undefined) return
    const { voter, endpoints, isAnsweredWhenCommitted } = pending.newcomer
    const text = formatReplicaKey(voter)
    if (response?.error !== 'NONE') {
      this.#end(node, 'REQUEST_TIMED_OUT', `${text} cannot be reached at its endpoint`)
      return
    }
    const { kraftVersion } = node.history
    const kraftVersions = response.kraftVersions ?? { min: 0, max: 0 }
    if (kraftVersion < kraftVersions.min || kraftVersion > kraftVersions.max) {
      this.#end(node, 'INVALID_REQUEST', `${text} does not support kraft.version ${kraftVersion}`)
      return
    }
    const replica = this.#progress.find(voter)
    if (replica === undefined || node.nowMs - replica.lastCaughtUpMs > CAUGHT_UP_MS) {
      this.#end(node, 'REQUEST_TIMED_OUT', `${text} has not caught up with the log`)
      return
    }
    // The node that responded may have been formatted again. Its old directory could never vote, so a quorum that
    // needs that vote would be lost for good.
    const sinceMs = node.nowMs - node.config.fetchTimeoutMs
    const liveCount = node.voters.length - this.#progress.silentSince(node.voters, sinceMs).length
    const isReplaced = this.#progress
      .observers(node.nowMs)
      .some(({ key, lastFetchMs }) => key.id === voter.id && lastFetchMs > replica.lastFetchMs)
    noteSituation('join-request-of-replaced-directory', isReplaced)
    if ((isReplaced || replica.lastFetchMs < sinceMs) && liveCount < majorityOf(node.voters.length + 1)) {
      this.#end(node, 'REQUEST_TIMED_OUT', `${text} is not fetching; check that the node still has this directory ID`)
      return
    }
    pending.endOffset = this.#write(node, [...node.voters, { ...voter, endpoints, kraftVersions }])
    if (!isAnsweredWhenCommitted) this.#answer(node, pending, 'NONE')
  }

  remove(node: RaftNode, id: number, { voter }: RemoveVoterRequest, highWatermark: number): void {
    const rejection = this.#rejection(node, highWatermark)
    if (rejection !== undefined) {
      this.#reply(node, id, 'remove-voter', rejection)
      return
    }
    const rest = node.voters.filter((known) => known.id !== voter.id || known.directoryId !== voter.directoryId)
    if (rest.length === node.voters.length || rest.length === 0) {
      const reason = rest.length === 0 ? 'the only voter' : 'not a voter'
      const detail = `${formatReplicaKey(voter)} is ${reason}: ${formatReplicaKeys(node.voters)}`
      this.#reply(node, id, 'remove-voter', { error: 'VOTER_NOT_FOUND', detail })
      return
    }
    // Reject the removal unless a majority of the remaining voters is fetching. The new voter set takes effect as soon
    // as it is appended, and if the remaining voters cannot commit it, they cannot elect a leader to undo it either.
    const silent = this.#progress.silentSince(rest, node.nowMs - node.config.fetchTimeoutMs)
    if (rest.length - silent.length < majorityOf(rest.length)) {
      noteSituation('voter-removal-without-majority')
      const detail = `the remaining voters would have no majority, because these are not fetching: ${formatReplicaKeys(silent)}`
      this.#reply(node, id, 'remove-voter', { error: 'REQUEST_TIMED_OUT', detail })
      return
    }
    const deadlineMs = node.nowMs + node.config.requestTimeoutMs
    const endOffset = this.#write(node, rest)
    this.#pending = { kind: 'remove-voter', requestId: id, newcomer: undefined, endOffset, deadlineMs }
  }

  /** Updates a voter's endpoints and supported versions. With `kraft.version` 0, the update is kept only in memory. */
  update(node: RaftNode, voter: Voter, highWatermark: number): ErrorName {
    const { kraftVersion } = node.history
    const known = node.voters.find(({ id }) => id === voter.id)
    const { min, max } = voter.kraftVersions
    const peer = node.peerAt(voter.id, voter.endpoints)
    if (peer === undefined || kraftVersion < min || kraftVersion > max) {
      return 'INVALID_REQUEST'
    }
    if (known === undefined || !isReplica(known, voter)) return 'VOTER_NOT_FOUND'
    // A voter at an unreachable address gets no vote requests, so try a new address first. The response does not wait
    // for that, because the voter does not fetch meanwhile. It repeats its request instead.
    if (
      ![node.peerAt(known.id, known.endpoints), this.#reachedPeers.get(voter.id)].some((one) =>
        isSameAddress(one, peer),
      )
    ) {
      node.ask(peer, () => ({ kind: 'api-versions' }))
      return 'REQUEST_TIMED_OUT'
    }
    if (kraftVersion === 0) {
      this.#reportedVoters.set(voter.id, voter)
      return 'NONE'
    }
    if (isSameVoter(known, voter)) return 'NONE'
    if (this.#rejection(node, highWatermark) !== undefined) return 'REQUEST_TIMED_OUT'
    this.#write(
      node,
      node.voters.map((other) => (other === known ? voter : other)),
    )
    return 'NONE'
  }

  /**
   * Upgrades from static voters to voters stored in the log. Every voter must first have sent its directory ID, which
   * identifies the replica.
   */
  upgrade(node: RaftNode, id: number, { kraftVersion, isDryRun }: UpgradeRequest, highWatermark: number): void {
    const voters = node.voters.map((voter) =>
      voter.id === node.self.id ? node.asVoter : this.#reportedVoters.get(voter.id),
    )
    const lacking = node.voters.filter((_, index) => (voters[index]?.kraftVersions.max ?? 0) < kraftVersion)
    const detail = this.#upgradeRejection(node, kraftVersion, lacking, highWatermark)
    if (detail === undefined && !isDryRun && kraftVersion > node.history.kraftVersion) {
      node.writeControl([
        { kind: 'kraft-version', kraftVersion },
        { kind: 'voters', voters: voters as Voter[] },
      ])
      this.#progress.setVoters(node.voters)
    }
    this.#reply(node, id, 'upgrade', { error: detail === undefined ? 'NONE' : 'INVALID_UPDATE_VERSION', detail })
  }

  #upgradeRejection(
    { history }: RaftNode,
    kraftVersion: number,
    lacking: readonly Voter[],
    highWatermark: number,
  ): string | undefined {
    const from = history.kraftVersion
    if (kraftVersion === from) return undefined
    if (kraftVersion < from) return `kraft.version is ${from} and cannot be lowered`
    if (kraftVersion > KRAFT_VERSIONS.max) return `kraft.version ${kraftVersion} is not supported by this node`
    if (highWatermark === -1) return 'the leader has not yet committed a record in its epoch'
    return lacking.length > 0
      ? `these voters have not reported support for kraft.version ${kraftVersion}: ${formatReplicaKeys(lacking)}`
      : undefined
  }

  /** Returns the reason why the voter set cannot change now, if there is one. */
  #rejection({ history }: RaftNode, highWatermark: number): Rejection | undefined {
    if (history.kraftVersion === 0) {
      return {
        error: 'UNSUPPORTED_VERSION',
        detail: 'the voters are fixed by the settings as long as kraft.version is 0',
      }
    }
    if (highWatermark === -1)
      return { error: 'REQUEST_TIMED_OUT', detail: 'the leader has not yet committed a record in its epoch' }
    if (this.#pending !== undefined || (history.votersOffset ?? 0) >= highWatermark) {
      return { error: 'REQUEST_TIMED_OUT', detail: 'another change of the voters is not committed yet' }
    }
    return undefined
  }

  #write(node: RaftNode, voters: readonly Voter[]): number {
    const endOffset = node.writeControl([{ kind: 'voters', voters }])
    this.#progress.setVoters(voters)
    return endOffset
  }

  #end(node: RaftNode, error: ErrorName, detail?: string): void {
    const pending = this.#pending
    this.#pending = undefined
    if (pending !== undefined) this.#answer(node, pending, error, detail)
  }

  #answer(node: RaftNode, pending: PendingChange, error: ErrorName, detail?: string): void {
    const { requestId, kind } = pending
    pending.requestId = undefined
    if (requestId !== undefined) this.#reply(node, requestId, kind, { error, detail })
  }

  #reply(node: RaftNode, id: number, kind: ChangeResponse['kind'], rejection: Rejection): void {
    node.reply(id, { kind, ...rejection })
  }
}

interface Rejection {
  readonly error: ErrorName
  readonly detail: string | undefined
}

function formatReplicaKeys(replicas: readonly ReplicaKey[]): string {
  return replicas.map(formatReplicaKey).join(', ')
}
