import type { Client, Consumer } from '@ottla/client'
import type { TaskScope } from '../task-scope.ts'
import type { SinkPartition, TopicIdentity } from './sink-partitions.ts'

/** Notices that a sink's topic was deleted or re-created. */
export class TopicWatch {
  readonly #scope: TaskScope
  readonly #client: Client

  constructor(scope: TaskScope, client: Client) {
    this.#scope = scope
    this.#client = client
  }

  /** The ID of a connector's first topic of each name is in the worker's offset store, which outlives the topic. */
  async identify(topic: string, needsIncarnation: boolean): Promise<TopicIdentity> {
    const { host } = this.#scope
    const { id } = this.#client.metadata.topic(topic) ?? (await this.#client.admin.topics.metadata([topic]))[0] ?? {}
    const origin = this.#originOf(topic)
    if (id === undefined || !needsIncarnation) return { origin }
    const partition = { kafka_topic: topic }
    const first = await host.readOffset(partition)
    if (first === null) await host.storeOffsets([{ partition, offset: { first_topic_id: id } }])
    return { origin, incarnation: first === null || first.first_topic_id === id ? undefined : id }
  }

  /** The consumer fetches by the ID in this metadata, so a record of a new topic never arrives before the change shows. */
  isReplaced({ topic, origin }: SinkPartition): boolean {
    return origin !== undefined && (this.#originOf(topic) ?? origin) !== origin
  }

  isGone({ topic, origin }: SinkPartition): boolean {
    return origin !== undefined && this.#originOf(topic) !== origin
  }

  /**
   * Returns the partitions whose committed offset belongs to an earlier topic. Offsets are committed by name, so a task
   * can commit one just after its topic was replaced. An offset from another cluster was copied on purpose.
   */
  async findStaleCommits(consumer: Consumer, states: readonly SinkPartition[]) {
    const cluster = `${this.#client.metadata.snapshot.clusterId}/`
    return (await consumer.committed(states)).filter(
      ({ topic, metadata }) => metadata.startsWith(cluster) && metadata !== (this.#originOf(topic) ?? metadata),
    )
  }

  #originOf(topic: string): string | undefined {
    const { metadata } = this.#client
    const id = metadata.topic(topic)?.id
    return id && `${metadata.snapshot.clusterId}/${id}`
  }
}
