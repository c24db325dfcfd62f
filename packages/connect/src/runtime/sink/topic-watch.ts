import type { Client, Consumer } from '@ottla/client'
import { findCopyEnd } from '@ottla/client/parts'
import type { TopicPartition } from '../../define/connector.ts'
import type { TaskScope } from '../task-scope.ts'
import { loadIncarnations } from './incarnations.ts'
import type { SinkPartition, TopicIdentity } from './sink-partitions.ts'

/** Notices that a sink's topic was deleted or re-created. */
export class TopicWatch {
  readonly #scope: TaskScope
  readonly #client: Client

  constructor(scope: TaskScope, client: Client) {
    this.#scope = scope
    this.#client = client
  }

  async identify(consumer: Consumer, topic: string, needsIncarnation: boolean): Promise<TopicIdentity> {
    const { id } = this.#client.metadata.topic(topic) ?? (await this.#client.admin.topics.metadata([topic]))[0] ?? {}
    const origin = this.#originOf(topic)
    if (id === undefined || !needsIncarnation) return { origin }
    const ids = { clusterId: this.#client.metadata.snapshot.clusterId ?? '', topicId: id }
    return {
      origin,
      incarnationAt: await loadIncarnations(this.#scope, { client: this.#client, consumer, topic }, ids),
    }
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
    const stale: TopicPartition[] = []
    for (const commit of await consumer.committed(states)) {
      const [before, now] = [commit.metadata, this.#originOf(commit.topic) ?? commit.metadata]
      if (!before.startsWith(cluster) || before === now) continue
      // Links can also take the offset of an idle partition to another cluster and back.
      const parse = (origin: string) => ({ topicId: origin.slice(cluster.length) })
      if ((await findCopyEnd(this.#client, commit, parse(before), parse(now))) === undefined) stale.push(commit)
    }
    return stale
  }

  #originOf(topic: string): string | undefined {
    const { metadata } = this.#client
    const id = metadata.topic(topic)?.id
    return id && `${metadata.snapshot.clusterId}/${id}`
  }
}
