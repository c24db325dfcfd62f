import type { Uuid } from '@ottla/protocol'
import type { MetadataSnapshot } from '../../metadata-snapshot.ts'
import { type PartitionerOptions, TopicPartitioner } from '../partitioner.ts'
import type { QueuedSend } from '../queued-send.ts'
import { PartitionQueue } from './partition-queue.ts'

/** The producer's state for one topic. */
export class TopicQueues {
  readonly name: string
  /** One queue per partition; empty until the topic's metadata is known. */
  readonly queues: PartitionQueue[] = []
  readonly partitioner: TopicPartitioner
  /** Sends that wait for metadata, memory or a serializer, in order. Later sends queue behind them. */
  readonly blocked: QueuedSend[] = []
  isLearning = false
  /** Why the last request for the topic's metadata failed. */
  metadataError: Error | undefined
  #id: Uuid | undefined
  /** The queues from before the topic was forgotten, until its metadata is known again. */
  #formerQueues: readonly PartitionQueue[]
  lastUsedMs = 0
  /** The moving average of compressed size divided by uncompressed size. */
  compressionRatio = 1

  constructor(name: string, options: PartitionerOptions, formerQueues: readonly PartitionQueue[] = []) {
    this.#formerQueues = formerQueues
    this.name = name
    this.partitioner = new TopicPartitioner(this.queues, options)
  }

  /** Returns the queues that must be passed to the constructor if the topic is used again. */
  retire(): readonly PartitionQueue[] {
    // Without its connection, a queue sends its next batch alone, in case the broker has forgotten the producer.
    for (const queue of this.queues) queue.connection = undefined
    return this.queues.length > 0 ? this.queues : this.#formerQueues
  }

  /** Updates the partition count and the available partitions from the metadata. */
  updatePartitions(metadata: MetadataSnapshot): void {
    const topic = metadata.topic(this.name)
    if (topic === undefined) return
    if (this.#id !== topic.id) {
      // A recreated topic has no state for this producer, and may have fewer partitions.
      for (const queue of this.queues) queue.distrust()
      this.queues.splice(topic.partitions.length)
      this.#id = topic.id
    }
    for (let partition = this.queues.length; partition < topic.partitions.length; partition += 1) {
      this.queues.push(this.#formerQueues[partition] ?? new PartitionQueue(this.name, partition))
    }
    if (this.queues.length > 0) this.#formerQueues = []
    this.partitioner.setAvailable(
      topic.partitions.flatMap(({ partition, leader }) => (leader < 0 ? [] : [partition])),
      (partition) => metadata.brokers.get(topic.partitions[partition]!.leader)?.rack,
    )
  }
}
