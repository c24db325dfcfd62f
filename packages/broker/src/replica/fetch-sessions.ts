import type { Clock, Random } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import {
  type FetchCaller,
  FetchSession,
  type FetchTarget,
  keyOf,
  type PartitionSummary,
  SESSION_BYTES,
  SessionPartition,
  sizeOfTarget,
  type TargetKey,
} from './fetch-session.ts'
import type { EndIdleWatch } from './replicas.ts'

/** The session fields of a Fetch request (KIP-227). */
export interface FetchSessionRequest {
  readonly sessionId: number
  /** 0 opens a new session and -1 fetches without one. Any other value continues a session. */
  readonly sessionEpoch: number
  readonly usesTopicIds: boolean
  readonly isFollower: boolean
  /** The partitions to fetch. In an incremental fetch, only new or changed ones. */
  readonly targets: readonly FetchTarget[]
  readonly forgotten: readonly TargetKey[]
  readonly caller?: FetchCaller
}

/** One fetch request, with or without a session. */
export interface FetchContext {
  /** The partitions that are not idle, in read order. Those that returned records last time come last. */
  readonly partitions: readonly SessionPartition[]
  /** Whether this is a full fetch. An incremental response omits unchanged partitions. */
  readonly isFull: boolean
  /** Whether the session has other partitions, which are idle. */
  readonly hasSkipped: boolean
  /** Is called with each of those that changes before the response. */
  listener?: { onWake(partition: SessionPartition): void }
  /**
   * Records the result for a partition, and returns whether it must be in the response. Call it for every partition
   * before `sessionIdOf`. `watchIdle` is called if later fetches may be able to skip the partition.
   */
  mustInclude(
    partition: SessionPartition,
    summary: PartitionSummary,
    watchIdle?: () => EndIdleWatch | undefined,
  ): boolean
  /** Returns the session id for the response. A full fetch opens its session only now, after it has succeeded. */
  sessionIdOf(): number
}

/**
 * The fetch session cache of a broker. It remembers each client's partitions and their last reported offsets, so that
 * requests and responses carry only changes.
 */
export class FetchSessions {
  evictionCount = 0
  readonly #slotCount: number
  readonly #bytesMax: number
  readonly #clock: Clock
  readonly #random: Random
  /** The sessions by id, least recently used first. */
  readonly #sessions = new Map<number, FetchSession>()

  /** The limits are `max.incremental.fetch.session.cache.slots` and `max.incremental.fetch.session.cache.bytes`. */
  constructor(options: { slotCount: number; bytesMax?: number; clock: Clock; random: Random }) {
    this.#slotCount = options.slotCount
    this.#bytesMax = options.bytesMax ?? Number.POSITIVE_INFINITY
    this.#clock = options.clock
    this.#random = options.random
  }

  get count(): number {
    return this.#sessions.size
  }

  get partitionCount(): number {
    let count = 0
    for (const session of this.#sessions.values()) count += session.partitions.size
    return count
  }

  /** An estimate of the memory of all sessions. */
  get sizeBytes(): number {
    let sizeBytes = 0
    for (const session of this.#sessions.values()) sizeBytes += session.sizeBytes
    return sizeBytes
  }

  begin(claim: FetchSessionRequest): FetchContext | ErrorName {
    const { sessionId, sessionEpoch, usesTopicIds } = claim
    if (sessionEpoch === FULL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      // A full fetch with a session id closes that session.
      if (sessionId !== NO_SESSION) this.#close(sessionId)
      return new FullFetch(
        claim,
        sessionEpoch === FINAL_EPOCH ? undefined : (partitions) => this.#open(claim, partitions),
      )
    }
    const session = this.#sessions.get(sessionId)
    if (session === undefined) return 'FETCH_SESSION_ID_NOT_FOUND'
    if (session.epoch !== sessionEpoch) return 'INVALID_FETCH_SESSION_EPOCH'
    if (session.usesTopicIds !== usesTopicIds) return 'FETCH_SESSION_TOPIC_ID_ERROR'
    const bytesBefore = session.sizeBytes
    session.update(claim.targets, claim.forgotten, claim.caller)
    if (session.sizeBytes > bytesBefore && !this.#makeRoomForBytes(session.isFollower, session.sizeBytes, session)) {
      // The client falls back to full fetches.
      this.#close(sessionId)
      this.evictionCount += 1
      return 'FETCH_SESSION_ID_NOT_FOUND'
    }
    if (session.partitions.size === 0) {
      this.#close(sessionId)
      return new FullFetch({ ...claim, targets: [] }, undefined)
    }
    session.epoch = sessionEpoch === EPOCH_MAX ? 1 : sessionEpoch + 1
    session.lastUsedMs = this.#clock.monotonicMs()
    this.#sessions.delete(sessionId)
    this.#sessions.set(sessionId, session)
    return new IncrementalFetch(session)
  }

  #close(sessionId: number): void {
    this.#sessions.get(sessionId)?.close()
    this.#sessions.delete(sessionId)
  }

  /** Opens a session and returns its id, or 0 if the cache has no room. */
  #open(claim: FetchSessionRequest, partitions: ReadonlyMap<string, SessionPartition>): number {
    const nowMs = this.#clock.monotonicMs()
    let sizeBytes = SESSION_BYTES
    for (const { target } of partitions.values()) sizeBytes += sizeOfTarget(target)
    if (!this.#makeRoomForBytes(claim.isFollower, sizeBytes)) return NO_SESSION
    if (!this.#makeRoom(claim.isFollower, partitions.size, nowMs)) return NO_SESSION
    let id = NO_SESSION
    while (id === NO_SESSION || this.#sessions.has(id)) id = this.#random.integer(2 ** 31)
    const { usesTopicIds, isFollower } = claim
    const session = new FetchSession({
      id,
      usesTopicIds,
      isFollower,
      createdMs: nowMs,
      partitions: new Map(partitions),
    })
    this.#sessions.set(id, session)
    return id
  }

  /**
   * Returns whether a session of this size fits, for which it evicts abandoned sessions and far larger ones. Followers may
   * use twice the limit, so that consumers cannot force replication into full fetches.
   */
  #makeRoomForBytes(isFollower: boolean, sizeBytes: number, growing?: FetchSession): boolean {
    const limitBytes = isFollower ? 2 * this.#bytesMax : this.#bytesMax
    if (sizeBytes > limitBytes) return false
    const nowMs = this.#clock.monotonicMs()
    let excessBytes = this.sizeBytes + (growing === undefined ? sizeBytes : 0) - limitBytes
    for (const session of this.#sessions.values()) {
      if (excessBytes <= 0) break
      const isLarge = session.sizeBytes > Math.max(2 * sizeBytes, this.#bytesMax / 10)
      const mayEvict = nowMs - session.lastUsedMs > EVICTION_MS || (isLarge && (isFollower || !session.isFollower))
      if (session === growing || !mayEvict) continue
      excessBytes -= session.sizeBytes
      this.#close(session.id)
      this.evictionCount += 1
    }
    return excessBytes <= 0
  }

  /**
   * Frees a slot in the session cache if needed, and returns whether a slot is free. A session that has been idle for
   * long is evicted first. Otherwise, a consumer's session is evicted for a follower's, and a session past the minimum
   * age is evicted for one with more partitions.
   */
  #makeRoom(isFollower: boolean, partitionCount: number, nowMs: number): boolean {
    if (this.#slotCount <= 0) return false
    if (this.#sessions.size < this.#slotCount) return true
    const [oldest] = this.#sessions.values()
    if (oldest !== undefined && nowMs - oldest.lastUsedMs > EVICTION_MS) {
      this.#close(oldest.id)
      this.evictionCount += 1
      return true
    }
    let least: FetchSession | undefined
    for (const session of this.#sessions.values()) {
      if (session.isFollower && !isFollower) continue
      const savesLess = (!session.isFollower && isFollower) || session.partitions.size < partitionCount
      const isOldEnough = nowMs - session.createdMs > EVICTION_MS || (!session.isFollower && isFollower)
      if (!savesLess || !isOldEnough) continue
      if (least === undefined || session.partitions.size < least.partitions.size) least = session
    }
    if (least === undefined) return false
    this.#close(least.id)
    this.evictionCount += 1
    return true
  }
}

/** A fetch whose response has every requested partition. It may open a new session. */
class FullFetch implements FetchContext {
  readonly isFull = true
  readonly hasSkipped = false
  readonly partitions: readonly SessionPartition[]
  readonly #byKey = new Map<string, SessionPartition>()
  readonly #open: ((partitions: ReadonlyMap<string, SessionPartition>) => number) | undefined

  constructor(
    claim: FetchSessionRequest,
    open: ((partitions: ReadonlyMap<string, SessionPartition>) => number) | undefined,
  ) {
    this.#open = open
    // A duplicate partition is read once, using its last entry.
    for (const target of claim.targets) this.#byKey.set(keyOf(target), new SessionPartition(target))
    this.partitions = [...this.#byKey.values()]
  }

  mustInclude(partition: SessionPartition, summary: PartitionSummary): boolean {
    partition.note(summary)
    return true
  }

  sessionIdOf(): number {
    return this.#open?.(this.#byKey) ?? NO_SESSION
  }
}

class IncrementalFetch implements FetchContext {
  readonly isFull = false
  readonly partitions: readonly SessionPartition[]
  readonly #session: FetchSession
  readonly hasSkipped: boolean
  listener?: { onWake(partition: SessionPartition): void }

  constructor(session: FetchSession) {
    this.#session = session
    this.partitions = session.listReady()
    this.hasSkipped = this.partitions.length < session.partitions.size
    session.fetch = this
  }

  onWake(partition: SessionPartition): void {
    this.listener?.onWake(partition)
  }

  mustInclude(
    partition: SessionPartition,
    summary: PartitionSummary,
    watchIdle?: () => EndIdleWatch | undefined,
  ): boolean {
    const session = this.#session
    const hasChanged = partition.note(summary)
    // Move a partition that returned records to the end, or one busy partition would fill every response.
    if (summary.hasRecords) session.moveToEnd(partition)
    // A later fetch of the session has overtaken this one, and may have other parameters.
    if (session.fetch !== this) partition.wake()
    else if (!summary.hasRecords && !summary.hasError && !summary.isDiverging) {
      const endWatch = watchIdle?.()
      if (endWatch !== undefined) session.skip(partition, endWatch)
    }
    return hasChanged
  }

  sessionIdOf(): number {
    if (this.#session.fetch === this) this.#session.fetch = undefined
    return this.#session.id
  }
}

const NO_SESSION = 0
const FULL_EPOCH = 0
const FINAL_EPOCH = -1
const EPOCH_MAX = 0x7fffffff
const EVICTION_MS = 120_000
