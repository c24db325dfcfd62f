import type { Uuid } from '@ottla/protocol'
import type { MetadataSnapshot } from '../metadata-snapshot.ts'
import { PartitionQueue } from './partition-queue.ts'
import { type PartitionerOptions, TopicPartitioner } from './partitioner.ts'
import type { QueuedSend } from './queued-send.ts'

/** The producer's state for one topic. */
export class TopicQueues {
  readonly name: string
  /** One queue per partition; empty until the topic's metadata is known. */
  readonly queues: PartitionQueue[] = []
  readonly partitioner: TopicPartitioner
  /** Sends that wait for metadata, memory or a serializer, in order. Later sends queue behind them. */
  readonly blocked: QueuedSend[] = []
  isLearning = false
  #id: Uuid | undefined
  lastUsedMs = 0
  /** The moving average of compressed size divided by uncompressed size. */
  compressionRatio = 1

  constructor(name: string, options: PartitionerOptions) {
    this.name = name
    this.partitioner = new TopicPartitioner(this.queues, options)
  }

  /** Updates the partition count and the available partitions from the metadata. */
  learn(metadata: MetadataSnapshot): void {
    const topic = metadata.topic(this.name)
    if (topic === undefined) return
    if (this.#id !== topic.id) {
      // A recreated topic has no state for this producer, and may have fewer partitions.
      for (const queue of this.queues) queue.distrust()
      this.queues.splice(topic.partitions.length)
      this.#id = topic.id
    }
    for (let partition = this.queues.length; partition < topic.partitions.length; partition += 1) {
      this.queues.push(new PartitionQueue(this.name, partition))
    }
    this.partitioner.setAvailable(topic.partitions.flatMap(({ partition, leader }) => (leader < 0 ? [] : [partition])))
  }
}
