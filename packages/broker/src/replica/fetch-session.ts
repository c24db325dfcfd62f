import type { Uuid } from '@ottla/protocol'
import type { IdlePartitions } from './idle-partitions.ts'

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

/** A partition in a fetch session: its fetch parameters, and the offsets in the last response. */
export class SessionPartition {
  target: FetchTarget
  /**
   * The last known name of the partition's topic, which the fetch identifies by id. It is kept after the topic is
   * deleted.
   */
  topicName: string | undefined
  #highWatermark = NOT_ANSWERED
  #logStartOffset = NOT_ANSWERED

  constructor(target: FetchTarget) {
    this.target = target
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

export class FetchSession {
  readonly id: number
  readonly usesTopicIds: boolean
  readonly isFollower: boolean
  readonly createdMs: number
  /** The session's partitions, in read order. */
  readonly partitions: Map<string, SessionPartition>
  lastUsedMs: number
  /** The epoch that the next fetch must have. */
  epoch = 1
  /** Set once the session of a follower is large. */
  idle: IdlePartitions<SessionPartition> | undefined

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
  }

  update(targets: readonly FetchTarget[], forgotten: readonly TargetKey[]): void {
    for (const target of targets) {
      const key = keyOf(target)
      const known = this.partitions.get(key)
      const partition = known ?? new SessionPartition(target)
      if (known === undefined) this.partitions.set(key, partition)
      else known.target = target
      this.idle?.activate(partition)
    }
    for (const key of forgotten.map(keyOf)) {
      const known = this.partitions.get(key)
      if (known !== undefined) this.idle?.remove(known)
      this.partitions.delete(key)
    }
  }

  moveToEnd(partition: SessionPartition): void {
    const key = keyOf(partition.target)
    // A later fetch in the same session may have removed the partition while this fetch was waiting.
    if (this.partitions.get(key) !== partition) return
    this.partitions.delete(key)
    this.partitions.set(key, partition)
    this.idle?.activate(partition)
  }

  close(): void {
    this.idle?.clear()
    this.idle = undefined
  }
}

const NOT_ANSWERED = -2
