import { assert } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { EndIdleWatch, IdleWatcher } from './replicas.ts'

/**
 * Identifies a partition in a Fetch: by topic name before version 13, and by topic id from then on. Whichever of the
 * two fields is unused is empty.
 */
export interface TargetKey {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
}

/** The fetch parameters of one partition. */
export interface FetchTarget extends TargetKey {
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly partitionMaxBytes: number
}

/** The response fields that decide whether a partition is included in an incremental fetch response. */
export interface PartitionSummary {
  readonly hasRecords: boolean
  readonly hasError: boolean
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly isDiverging: boolean
}

export function keyOf({ topic, topicId, partition }: TargetKey): string {
  return topic === '' ? `${topicId}/${partition}` : `${topic}/${partition}`
}

/**
 * Estimates the heap that a partition takes in a session. The topic's name is in its target and its key, and
 * a client chooses its length.
 */
export function sizeOfTarget({ topic }: TargetKey): number {
  return PARTITION_BYTES + 4 * topic.length
}

/** A partition in a fetch session: its fetch parameters, and the offsets in the last response. */
export class SessionPartition implements IdleWatcher {
  target: FetchTarget
  /** The last known name of the partition's topic. It is kept after the topic is deleted. */
  topicName: string | undefined
  /** Set while the partition is in a session. */
  session: FetchSession | undefined
  /** The position in the session's read order. */
  order = 0
  /** Set while the partition is idle, that is, not on the session's ready list. */
  endWatch: EndIdleWatch | undefined
  #highWatermark = NOT_ANSWERED
  #logStartOffset = NOT_ANSWERED

  constructor(target: FetchTarget) {
    this.target = target
  }

  wake(): void {
    this.session?.wake(this)
  }

  /**
   * Records this partition's result in a fetch response. Returns true if the result has records, an error or changed
   * offsets, and so must be sent.
   */
  note(summary: PartitionSummary): boolean {
    const hasChanged =
      summary.hasRecords ||
      summary.hasError ||
      summary.isDiverging ||
      summary.highWatermark !== this.#highWatermark ||
      summary.logStartOffset !== this.#logStartOffset
    // The client ignores the high watermark after an error or a divergence, so the next successful response is sent
    // even if nothing changed.
    this.#highWatermark = summary.hasError || summary.isDiverging ? NOT_ANSWERED : summary.highWatermark
    this.#logStartOffset = summary.logStartOffset
    return hasChanged
  }
}

/** The sender of a fetch. A session id is not bound to a connection, so each fetch may have another. */
export interface FetchCaller {
  /** Differs between two fetches if the same partition could give them different results. */
  readonly key: string
  /** Absent without an authorizer. */
  readonly mayRead?: ((topic: string) => boolean) | undefined
  /** While it stays the same, so do the results of `mayRead`. Without it, they may change at any time. */
  readonly permissionsKey?: string | undefined
}

/**
 * The partitions of one client's fetches. A fetch visits only the ready list. A partition with nothing to report leaves
 * that list, and puts itself back at its next change.
 */
export class FetchSession {
  readonly id: number
  readonly usesTopicIds: boolean
  readonly isFollower: boolean
  readonly createdMs: number
  readonly partitions: Map<string, SessionPartition>
  lastUsedMs: number
  /** The epoch that the next fetch must have. */
  epoch = 1
  /** The latest fetch, until it has its response. */
  fetch: { onWake(partition: SessionPartition): void } | undefined
  /** The partitions that are not idle. It may also hold removed, idle and duplicate entries, which `listReady` drops. */
  #ready: SessionPartition[] = []
  /** The topics for which the caller was authorized when their partitions became idle. */
  readonly #idleTopics = new Map<string, { count: number }>()
  #callerKey: string | undefined
  #permissionsKey: string | undefined
  #nextOrder = 0
  #partitionBytes = 0

  constructor(options: {
    id: number
    usesTopicIds: boolean
    isFollower: boolean
    createdMs: number
    partitions: Map<string, SessionPartition>
  }) {
    this.id = options.id
    this.usesTopicIds = options.usesTopicIds
    this.isFollower = options.isFollower
    this.createdMs = options.createdMs
    this.lastUsedMs = options.createdMs
    this.partitions = options.partitions
    for (const partition of this.partitions.values()) this.#add(partition)
  }

  /** An estimate of the session's memory. */
  get sizeBytes(): number {
    return SESSION_BYTES + this.#partitionBytes + 2 * (this.#callerKey?.length ?? 0)
  }

  /** Applies a request. `lastUsedMs` must still be the time of the previous one. */
  update(targets: readonly FetchTarget[], forgotten: readonly TargetKey[], caller?: FetchCaller): void {
    this.fetch = undefined
    for (const target of targets) {
      const key = keyOf(target)
      const known = this.partitions.get(key)
      if (known === undefined) this.partitions.set(key, this.#add(new SessionPartition(target)))
      else {
        known.target = target
        this.wake(known)
      }
    }
    for (const key of forgotten.map(keyOf)) {
      const known = this.partitions.get(key)
      if (known !== undefined) this.#remove(known)
      this.partitions.delete(key)
    }
    if (!this.#isSameCaller(caller)) for (const partition of this.partitions.values()) this.wake(partition)
    this.#callerKey = caller?.key
    this.#permissionsKey = caller?.permissionsKey
  }

  /** Returns the partitions that a fetch must visit, in read order. */
  listReady(): SessionPartition[] {
    this.#ready = this.#ready
      .filter(({ session, endWatch }) => session === this && endWatch === undefined)
      .sort((one, other) => one.order - other.order)
      .filter((partition, index, sorted) => index === 0 || partition !== sorted[index - 1])
    return [...this.#ready]
  }

  /** Takes a partition off the ready list until it wakes. */
  skip(partition: SessionPartition, endWatch: EndIdleWatch): void {
    partition.endWatch = endWatch
    this.#countIdle(partition, 1)
  }

  wake(partition: SessionPartition): void {
    const { endWatch } = partition
    if (endWatch === undefined) return
    partition.endWatch = undefined
    endWatch(this.lastUsedMs)
    this.#countIdle(partition, -1)
    this.#ready.push(partition)
    this.fetch?.onWake(partition)
  }

  moveToEnd(partition: SessionPartition): void {
    partition.order = this.#nextOrder
    this.#nextOrder += 1
  }

  close(): void {
    // A waiting fetch takes over the watch of each partition.
    for (const partition of this.partitions.values()) this.#remove(partition)
    this.fetch = undefined
  }

  #isSameCaller(caller: FetchCaller | undefined): boolean {
    if (caller?.key !== this.#callerKey) return false
    if (caller?.mayRead === undefined) return true
    if (caller.permissionsKey !== undefined && caller.permissionsKey === this.#permissionsKey) return true
    for (const topic of this.#idleTopics.keys()) if (!caller.mayRead(topic)) return false
    return true
  }

  #countIdle({ topicName }: SessionPartition, change: number): void {
    assert(topicName !== undefined, 'an idle partition has a known topic')
    const known = this.#idleTopics.get(topicName)
    if (known === undefined) this.#idleTopics.set(topicName, { count: change })
    else if (known.count + change === 0) this.#idleTopics.delete(topicName)
    else known.count += change
  }

  #add(partition: SessionPartition): SessionPartition {
    partition.session = this
    this.#partitionBytes += sizeOfTarget(partition.target)
    this.moveToEnd(partition)
    this.#ready.push(partition)
    return partition
  }

  #remove(partition: SessionPartition): void {
    this.wake(partition)
    partition.session = undefined
    this.#partitionBytes -= sizeOfTarget(partition.target)
  }
}

const NOT_ANSWERED = -2
export const SESSION_BYTES = 1024
/** Includes the watch that an idle partition leaves with its replica. */
const PARTITION_BYTES = 640
