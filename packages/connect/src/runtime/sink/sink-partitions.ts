import type { ConsumedRecord } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import type { PartitionOffset, TopicPartition } from '../../define/connector.ts'

/** A sink task's progress in one partition. Each offset is that of the next record. */
export interface SinkPartition extends TopicPartition {
  /** The offset up to which records have been consumed and converted. */
  read: number
  /** The offset up to which `put` has accepted records. */
  taken: number
  /** The offset up to which the task has flushed. Consumption resumes here after a failed flush. */
  flushed: number
  /** The offset committed to the consumer group. */
  committed: number | undefined
  /** A requested seek that has not been applied to the consumer yet. */
  seekTo: number | undefined
  isPaused: boolean
  /** Set from an offset reset until the next seek. */
  lost?: (TopicPartition & { readonly truncatedTo: number | undefined }) | undefined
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

  add({ topic, partition, offset }: PartitionOffset): void {
    const partitions = this.#topics.get(topic) ?? new Map<number, SinkPartition>()
    const progress = { read: offset, taken: offset, flushed: offset, committed: undefined, seekTo: undefined }
    this.#topics.set(topic, partitions.set(partition, { topic, partition, ...progress, isPaused: false }))
  }

  delete({ topic, partition }: TopicPartition): void {
    this.#topics.get(topic)?.delete(partition)
  }

  /**
   * Advances each partition's read offset past these records and returns them. A record is dropped if its partition was
   * lost or has a pending seek.
   */
  admit(records: readonly ConsumedRecord[]): ConsumedRecord[] {
    return records.filter((record) => {
      const state = this.find(record)
      if (state === undefined || state.seekTo !== undefined) return false
      state.read = record.offset + 1
      return true
    })
  }
}

export function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}
