import { type coordinatorLink, isRetriableError, type TopicPartition } from '@ottla/client'
import { type Committer, commitGroupOffsets, fetchGroupOffsets, isOfReplacedTopic } from '@ottla/client/parts'
import { KafkaError } from '@ottla/protocol'
import type { Instance } from '../instance.ts'
import type { InputOffset } from './task-group.ts'

export type GroupLink = ReturnType<typeof coordinatorLink>

/** Fetches and commits the application's offsets, under either group protocol. */
export class GroupOffsets {
  readonly #instance: Instance
  readonly #link: GroupLink

  constructor(instance: Instance, link: GroupLink) {
    this.#instance = instance
    this.#link = link
  }

  fetch(partitions: readonly TopicPartition[], signal?: AbortSignal) {
    const { client, settings } = this.#instance
    const fetch = () =>
      fetchGroupOffsets(this.#link, settings.applicationId, partitions).catch((error: unknown) => {
        if (!(error instanceof KafkaError && error.errorName === 'UNSTABLE_OFFSET_COMMIT')) this.#link.forget()
        throw error
      })
    return client.cluster.retrying(fetch, { signal, timeoutMs: settings.consumer.defaultApiTimeoutMs })
  }

  /** Commits offsets. Returns false after a retriable error, or an error that `isRebalance` accepts. */
  async commit(
    reached: readonly InputOffset[],
    committer: Committer,
    isRebalance: (error: unknown) => boolean,
  ): Promise<boolean> {
    const { client, settings, logger } = this.#instance
    const groupId = settings.applicationId
    // In a topic that was created again, such an offset would skip records. Older brokers cannot check the id themselves.
    const offsets = reached.filter((one) => !isOfReplacedTopic(client, one))
    const topicIdOf = ({ topic, fetchedTopicId }: InputOffset) => fetchedTopicId ?? client.metadata.topic(topic)?.id
    try {
      const [errorName] = (await commitGroupOffsets(this.#link, groupId, { offsets, committer, topicIdOf })).values()
      if (errorName === undefined) return true
      if (errorName === 'UNKNOWN_TOPIC_ID') await client.cluster.refresh({ topics: offsets.map(({ topic }) => topic) })
      throw new KafkaError(errorName, `commit in group ${groupId}: ${errorName}`)
    } catch (error) {
      if (isRebalance(error)) return false
      if (!isRetriableError(error)) throw error
      logger.warn({ error }, 'could not commit offsets; retrying')
      this.#link.forget()
      return false
    }
  }
}
