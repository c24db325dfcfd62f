import { assert } from '@ottla/platform'
import type { DescribeQuorumResponse, FetchRequest } from '../messages.ts'
import type { Move, RaftNode, Role } from '../node.ts'
import { formatReplicaKey, type ReplicaKey } from '../replica-key.ts'
import { ReplicaProgress } from '../replica-progress.ts'
import { VoterChanges } from '../voter-changes.ts'
import { findVoter, majorityOf } from '../voters.ts'

/** Check quorum: the leader resigns if a majority of voters has not fetched within this many fetch timeouts. */
const QUORUM_TIMEOUTS = 1.5
/** The upper limit for a fetch request's maximum wait. */
const FETCH_WAIT_MAX_MS = 30_000
/** The size limit of a fetch response. A single larger batch is still returned. */
const FETCH_BYTES_MAX = 8 * 1024 * 1024

interface WaitingFetch {
  readonly id: number
  readonly request: FetchRequest
  readonly deadlineMs: number
}

/**
 * The voter that appends to the log. Other replicas fetch from it, and each fetch acknowledges all records below the
 * fetch offset.
 */
export class Leader implements Role {
  readonly name = 'leader'
  readonly hasLiveLeader = true
  /**
   * The high watermark, or -1 until a record of this epoch is committed. Before that, the leader cannot know which
   * older records are committed.
   */
  highWatermark = -1
  readonly changes: VoterChanges
  readonly #progress: ReplicaProgress
  readonly #epoch: number
  readonly #epochStartOffset: number
  readonly #fetches = new Map<string, WaitingFetch>()
  readonly #fetchedVoterIds = new Set<number>()
  #quorumDeadlineMs: number
  #beginDueMs: number
  /** Whether the leader forms a majority by itself. */
  #isAlone = false
  #mustResign = false

  constructor(node: RaftNode) {
    this.#progress = new ReplicaProgress(node.voters, node.self.id)
    this.changes = new VoterChanges(this.#progress)
    this.#epoch = node.epoch
    this.#epochStartOffset = node.log.endOffset
    this.#beginDueMs = node.nowMs
    this.#quorumDeadlineMs = node.nowMs + node.config.fetchTimeoutMs * QUORUM_TIMEOUTS
  }

  /** Whether the leader has committed a record in its epoch, after which the application may append. */
  get isEstablished(): boolean {
    return this.highWatermark !== -1
  }

  act(node: RaftNode): Move | undefined {
    if (node.isStopping || this.#mustResign || this.#hasLostQuorum(node)) {
      return { to: 'resign', successors: this.#progress.successors() }
    }
    this.#advance(node)
    if (this.#mustResign) return { to: 'resign', successors: this.#progress.successors() }
    this.changes.expire(node)
    this.#announce(node)
    this.#answer(node)
    return undefined
  }

  leave(node: RaftNode): void {
    for (const { id, request } of this.#fetches.values()) {
      node.reply(id, {
        kind: 'fetch',
        ...node.leaderInfo,
        error: node.epoch > request.epoch ? 'FENCED_LEADER_EPOCH' : 'NOT_LEADER_OR_FOLLOWER',
        highWatermark: -1,
        logStartOffset: node.log.startOffset,
        diverging: undefined,
        snapshot: undefined,
        records: undefined,
      })
    }
    this.changes.leave(node)
    if (this.isEstablished) node.emit({ kind: 'resign', epoch: this.#epoch })
  }

  describe(node: RaftNode): DescribeQuorumResponse {
    const { log, nowMs, self } = node
    // Prefer the key from the voter set, in which a static voter has no directory ID.
    const { id, directoryId } = findVoter(node.voters, self) ?? self
    const own = { key: { id, directoryId }, endOffset: log.endOffset, lastFetchMs: nowMs, lastCaughtUpMs: nowMs }
    const observers = this.#progress.observers(nowMs)
    return {
      kind: 'describe-quorum',
      ...node.leaderInfo,
      error: 'NONE',
      highWatermark: this.highWatermark,
      voters: node.isVoter ? [own, ...this.#progress.voters] : this.#progress.voters,
      observers: node.isVoter ? observers : [own, ...observers],
      nodes: node.voters.map(({ id, endpoints }) => ({ id, endpoints })),
    }
  }

  observerCountAt(nowMs: number): number {
    return this.#progress.observers(nowMs).length
  }

  requestResignation(): void {
    this.#mustResign = true
  }

  /**
   * Resigns after a failed write, because another voter may have a healthy disk. A sole voter stays leader if its epoch
   * already has a record and no voter change is pending: no other node has seen the lost records, and the next append
   * tries the disk again.
   */
  writeFailed(node: RaftNode): void {
    const hasBegun = node.log.endOffset > this.#epochStartOffset
    if (!node.isOnlyVoter || !hasBegun || this.changes.isPending) this.#mustResign = true
  }

  /** Handles a fetch request, delaying the response until there are new records, a new high watermark or a timeout. */
  handleFetch(node: RaftNode, id: number, request: FetchRequest): void {
    const { log, nowMs } = node
    if (log.compare(request.end).kind !== 'matches') {
      this.#reply(node, { id, request })
      return
    }
    const noted = { endOffset: request.end.offset, leaderEndOffset: log.endOffset, nowMs }
    if (this.#progress.fetched(request.replica, noted)) this.#noteVoterAlive(node, request.replica.id)
    const key = formatReplicaKey(request.replica)
    // A replica has only one fetch in flight, so it has abandoned any earlier fetch.
    const earlier = this.#fetches.get(key)
    if (earlier !== undefined) this.#reply(node, earlier)
    const deadlineMs = nowMs + Math.min(request.maxWaitMs, FETCH_WAIT_MAX_MS)
    this.#fetches.set(key, { id, request, deadlineMs })
  }

  /**
   * Records that a voter sent a request other than Fetch, for example FetchSnapshot. Such a voter still counts as
   * reachable when the leader checks that it is in contact with a majority (check quorum).
   */
  noteAlive(node: RaftNode, replica: ReplicaKey): void {
    if (findVoter(node.voters, replica) !== undefined) this.#noteVoterAlive(node, replica.id)
  }

  #noteVoterAlive(node: RaftNode, voterId: number): void {
    this.#fetchedVoterIds.add(voterId)
    const fetched = node.voters.filter(({ id }) => this.#fetchedVoterIds.has(id))
    if (fetched.length < this.#neededVoterCount(node)) return
    this.#fetchedVoterIds.clear()
    this.#quorumDeadlineMs = node.nowMs + node.config.fetchTimeoutMs * QUORUM_TIMEOUTS
  }

  /** The number of other voters that the leader needs for a majority. */
  #neededVoterCount(node: RaftNode): number {
    return majorityOf(node.voters.length) - (node.isVoter ? 1 : 0)
  }

  #hasLostQuorum(node: RaftNode): boolean {
    const wasAlone = this.#isAlone
    this.#isAlone = this.#neededVoterCount(node) === 0
    if (this.#isAlone) return false
    // The leader was the only voter until now, so give the new voter a full timeout to fetch.
    if (wasAlone) this.#quorumDeadlineMs = node.nowMs + node.config.fetchTimeoutMs * QUORUM_TIMEOUTS
    return node.isDue(this.#quorumDeadlineMs)
  }

  #advance(node: RaftNode): void {
    const { log } = node
    // Like a follower's log, the leader's own log counts only up to its synced offset.
    const offset = this.#progress.majorityOffset(log.syncedOffset)
    if (offset <= this.highWatermark || offset <= this.#epochStartOffset) return
    // Records of older epochs are committed only by committing a later record of this epoch, never by counting
    // replicas. Otherwise a voter that lacks them but has a later epoch could still be elected and truncate them.
    assert(
      log.epochAt(offset - 1) === node.epoch,
      `raft: the record at ${offset - 1} is of epoch ${log.epochAt(offset - 1)} and cannot be committed in ${node.epoch}`,
    )
    const wasEstablished = this.isEstablished
    this.highWatermark = offset
    node.commit(offset)
    this.changes.committed(node, offset)
    // A leader that was removed from the voter set resigns once its removal is committed.
    if (!node.isVoter && (node.history.votersOffset ?? 0) < offset) this.#mustResign = true
    if (!wasEstablished) node.emit({ kind: 'lead', epoch: node.epoch })
  }

  /** Sends BeginQuorumEpoch to voters that have not fetched recently. At the start of an epoch, that is all of them. */
  #announce(node: RaftNode): void {
    if (node.isOnlyVoter || !node.isDue(this.#beginDueMs)) return
    const intervalMs = node.config.fetchTimeoutMs / 2
    this.#beginDueMs = node.nowMs + intervalMs
    node.isDue(this.#beginDueMs)
    const silent = new Set(
      this.#progress.voters
        .filter(({ lastFetchMs }) => node.nowMs - lastFetchMs >= intervalMs)
        .map(({ key }) => key.id),
    )
    for (const { voter, peer } of node.otherVoters()) {
      if (!silent.has(voter.id)) continue
      node.ask(peer, () => ({
        kind: 'begin-quorum-epoch',
        epoch: node.epoch,
        leaderId: node.self.id,
        leaderEndpoints: node.options.endpoints,
        voter: { id: voter.id, directoryId: voter.directoryId },
      }))
    }
  }

  #answer(node: RaftNode): void {
    for (const [key, fetch] of this.#fetches) {
      const { end, highWatermark } = fetch.request
      const hasNews = node.log.endOffset > end.offset || this.highWatermark > highWatermark
      if (!hasNews && !node.isDue(fetch.deadlineMs)) continue
      this.#fetches.delete(key)
      this.#reply(node, fetch)
    }
  }

  #reply(node: RaftNode, { id, request }: Pick<WaitingFetch, 'id' | 'request'>): void {
    const { offset } = request.end
    // Compare the follower's log end with the leader's log again: while the fetch was waiting, a snapshot may have
    // replaced the requested records.
    const verdict = node.log.compare(request.end)
    const hasRecords = verdict.kind === 'matches' && node.log.endOffset > offset
    const read = { offset, maxBytes: Math.min(request.maxBytes, FETCH_BYTES_MAX) }
    const response = {
      kind: 'fetch',
      ...node.leaderInfo,
      error: 'NONE',
      highWatermark: this.highWatermark,
      logStartOffset: node.log.startOffset,
      diverging: verdict.kind === 'diverges' ? verdict.end : undefined,
      snapshot: verdict.kind === 'needs-snapshot' ? verdict.snapshot : undefined,
      records: undefined,
    } as const
    node.reply(id, response, hasRecords ? read : undefined)
  }
}
