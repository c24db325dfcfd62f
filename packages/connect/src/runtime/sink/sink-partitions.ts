import type { ConsumedRecord, Position } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import type { PartitionOffset, TopicPartition } from '../../define/connector.ts'
import type { SinkRecord } from '../../record.ts'

/** Returns the `incarnation` of a record. */
export type IncarnationAt = (partition: number, offset: number) => string | undefined

/** Tells a topic from others with the same name. Old brokers have no topic IDs. */
export type Identity = Pick<Position, 'clusterId' | 'topicId' | 'restoreEpoch'>

/** A sink task's progress in one partition. Each offset is that of the next record. */
export interface SinkPartition extends TopicPartition {
  identity?: Identity
  incarnationAt?: IncarnationAt
  /** Consumed records that wait for their turn. */
  queue: ConsumedRecord[]
  /** The offset after the last record that was queued. */
  admitted: number
  /** The end of the last range of offsets without records. */
  skippedTo: number
  /** The offset up to which such ranges have been checked for lost tombstones. */
  checked: number
  /** The offset up to which records have been consumed and converted. */
  read: number
  /** For a task that tracks positions: no consumed record has a later leader epoch. It is -1 if that is unknown. */
  leaderEpoch: number
  /** The offset up to which `put` has accepted records. */
  taken: number
  /** The offset up to which the task has flushed. Consumption resumes here after a failed flush. */
  flushed: number
  /** A buffered record before this offset is bad. Until then, each `put` is flushed at once. */
  suspectUntil?: number
  /** The offset committed to the consumer group. */
  committed: number | undefined
  /** A requested seek that has not been applied to the consumer yet. */
  seekTo: number | undefined
  isPaused: boolean
  /** Set from an offset reset until the next seek. */
  lost?: (TopicPartition & { readonly truncatedTo: number | undefined }) | undefined
}

/** An open partition, and the offset up to which the consumer has returned its records. */
export interface Fetched {
  readonly state: SinkPartition
  readonly offset: number
  readonly leaderEpoch: number
}

/** The partitions that a sink task has open. */
export class SinkPartitions {
  readonly #topics = new Map<string, Map<number, SinkPartition>>()

  get all(): SinkPartition[] {
    return [...this.#topics.values()].flatMap((partitions) => [...partitions.values()])
  }

  find({ topic, partition }: TopicPartition): SinkPartition | undefined {
    return this.#topics.get(topic)?.get(partition)
  }

  get(wanted: TopicPartition): SinkPartition {
    const found = this.find(wanted)
    if (found === undefined) throw new ConnectError(`${wanted.topic}-${wanted.partition} is not assigned to this task`)
    return found
  }

  add({ topic, partition, offset }: PartitionOffset): SinkPartition {
    const state = { topic, partition, ...startingAt(offset), committed: undefined, isPaused: false }
    this.#topics.set(topic, (this.#topics.get(topic) ?? new Map()).set(partition, state))
    return state
  }

  delete({ topic, partition }: TopicPartition): void {
    this.#topics.get(topic)?.delete(partition)
  }

  addIncarnations(records: readonly SinkRecord[]): void {
    if (this.all.every(({ incarnationAt }) => incarnationAt === undefined)) return
    for (const record of records) {
      const { originalTopic: topic, originalPartition: partition, originalOffset } = record
      const incarnation = this.get({ topic, partition }).incarnationAt?.(partition, originalOffset)
      if (incarnation !== undefined) Object.assign(record, { incarnation })
    }
  }

  /** Queues consumed records. A record is dropped if its partition was lost or has a pending seek. */
  admit(records: readonly ConsumedRecord[]): void {
    for (const record of records) {
      const state = this.find(record)
      if (state === undefined || state.seekTo !== undefined) continue
      if (record.offset > state.admitted) state.skippedTo = record.offset
      state.admitted = record.offset + 1
      state.queue.push(record)
    }
  }
}

export function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}

export const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`

/** Returns the progress of a partition that was opened or moved. */
export function startingAt(offset: number) {
  const offsets = { admitted: offset, checked: offset, read: offset, taken: offset, flushed: offset }
  return { ...offsets, skippedTo: 0, leaderEpoch: -1, seekTo: undefined, lost: undefined, queue: [] }
}

/** Returns the metadata of a committed offset, which names its topic as `CLUSTER_ID/TOPIC_ID`. */
export function formatOrigin({ clusterId, topicId }: Identity = {}): string {
  return topicId === undefined ? '' : `${clusterId}/${topicId}`
}

export function parseOrigin(metadata: string): Identity | undefined {
  const [, clusterId, topicId] = /^([^/]+)\/([\w-]{22})$/.exec(metadata) ?? []
  return topicId === undefined ? undefined : { clusterId, topicId }
}
