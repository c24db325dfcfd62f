import type { Clock, Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type MetadataResponse, metadataApi } from '@ottla/protocol/messages'
import type { Connection } from './connection/connection.ts'
import { describeCode } from './errors.ts'
import { type Broker, MetadataSnapshot, type TopicMetadata } from './metadata-snapshot.ts'

export type { Broker, PartitionMetadata, TopicMetadata } from './metadata-snapshot.ts'

export type MetadataListener = (now: MetadataSnapshot, before: MetadataSnapshot) => void

const OUTDATED_MS = 30_000

/** Holds the latest metadata snapshot of a cluster and notifies listeners of each new one. */
export class ClusterMetadata {
  #snapshot = MetadataSnapshot.empty
  readonly #listeners = new Set<MetadataListener>()
  readonly #clock: Clock | undefined
  /** When a broker last described each topic, on the monotonic clock. */
  readonly #describedAtMs = new Map<string, number>()

  readonly #logger: Logger | undefined
  /** Since when every response has had an older leader epoch for each topic than the snapshot. */
  readonly #outdatedSinceMs = new Map<string, number>()

  /** Without a clock, metadata does not age. */
  constructor(clock?: Clock, logger?: Logger) {
    this.#logger = logger
    this.#clock = clock
  }

  /** The current metadata, which later updates do not change. */
  get snapshot(): MetadataSnapshot {
    return this.#snapshot
  }

  /** The brokers of the cluster, by their ids. */
  get brokers(): ReadonlyMap<number, Broker> {
    return this.#snapshot.brokers
  }

  /** The id of the cluster. */
  get clusterId(): string | null {
    return this.#snapshot.clusterId
  }

  /** The id of the broker to which requests for the controller are sent, or -1 if there is none. */
  get controllerId(): number {
    return this.#snapshot.controllerId
  }

  /** Returns a topic from the latest snapshot, if it is known. */
  topic(name: string): TopicMetadata | undefined {
    return this.#snapshot.topic(name)
  }

  /** Returns the time since a broker last described the topic, or 0 if none has. */
  ageMsOf(topic: string): number {
    const nowMs = this.#clock?.monotonicMs() ?? 0
    return nowMs - (this.#describedAtMs.get(topic) ?? nowMs)
  }

  /** Drops a topic, so that its metadata is fetched again on next use. */
  forget(topic: string): void {
    this.#describedAtMs.delete(topic)
    this.#outdatedSinceMs.delete(topic)
    this.replace(this.#snapshot.without(topic))
  }

  /** Replaces the snapshot, and calls the listeners synchronously in registration order. */
  replace(snapshot: MetadataSnapshot): void {
    const before = this.#snapshot
    if (snapshot === before) return
    this.#snapshot = snapshot
    for (const listener of [...this.#listeners]) listener(snapshot, before)
  }

  /** Adds a listener and returns a function that removes it. */
  listen(listener: MetadataListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Requests metadata for the given topics, or for all with `null`. Updates the snapshot and returns the raw response.
   * With `areIds`, the topics are given by their ids.
   */
  async ask(
    connection: Connection,
    topics: readonly string[] | null,
    options: {
      /** Whether the broker may create a topic that does not exist. */
      allowAutoTopicCreation?: boolean
      /** Whether `topics` has topic ids instead of names. */
      areIds?: boolean
    } = {},
  ): Promise<MetadataResponse> {
    const response = await connection.send(metadataApi, {
      topics:
        topics === null
          ? null
          : topics.map((topic) => (options.areIds ? { name: null, topicId: topic } : { name: topic })),
      allowAutoTopicCreation: options.allowAutoTopicCreation ?? false,
    })
    const error = KafkaError.fromCode(response.errorCode)
    if (error !== undefined) throw error
    const nowMs = this.#clock?.monotonicMs() ?? 0
    if (topics === null) this.#describedAtMs.clear()
    for (const { name } of response.topics) if (name !== null) this.#describedAtMs.set(name, nowMs)
    this.replace(this.#snapshot.with(response, { isWhole: topics === null }))
    this.#warnOfOlderEpochs(response, nowMs)
    return response
  }

  /** A lagging broker catches up soon. The brokers of a restored cluster never do, and reject the client's epochs. */
  #warnOfOlderEpochs({ topics }: MetadataResponse, nowMs: number): void {
    for (const { name: topic, partitions } of topics) {
      if (topic === null) continue
      const known = this.#snapshot.topic(topic)?.partitions
      const sinceMs = this.#outdatedSinceMs.get(topic) ?? nowMs
      const isDue = nowMs - sinceMs >= OUTDATED_MS
      if (
        !partitions.some(
          (one) => one.leaderEpoch >= 0 && one.leaderEpoch < (known?.[one.partitionIndex]?.leaderEpoch ?? -1),
        )
      ) {
        this.#outdatedSinceMs.delete(topic)
        continue
      }
      this.#outdatedSinceMs.set(topic, isDue ? nowMs : sinceMs)
      if (isDue)
        this.#logger?.warn(
          { topic },
          'the brokers keep reporting older leader epochs than this client has seen, so it cannot use the topic; if the cluster was restored, restart the application',
        )
    }
  }

  /**
   * Requests metadata for the given topics, or for all with `null`, and returns the topics. Throws the `KafkaError` of
   * the first named topic that has one.
   */
  async refresh(
    connection: Connection,
    topics: readonly string[] | null,
    options: {
      /** Whether the broker may create a topic that does not exist. */
      allowAutoTopicCreation?: boolean
    } = {},
  ): Promise<TopicMetadata[]> {
    const response = await this.ask(connection, topics, options)
    const found: TopicMetadata[] = []
    for (const { name, errorCode } of response.topics) {
      if (name === null) continue
      const error = describeCode(errorCode, name)
      const topic = this.#snapshot.topic(name)
      if (error !== undefined && topics !== null) throw error
      if (error === undefined && topic !== undefined) found.push(topic)
    }
    return found
  }
}
