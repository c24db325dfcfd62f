import { type ErrorName, errorText, KafkaError } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import type { MetadataSnapshot } from '../metadata-snapshot.ts'

export interface TopicLookupOptions {
  readonly cluster: Cluster
  /**
   * Returns the topics that the application subscribed to by name. Patterns need no check, because they never match a
   * topic that the user may not describe.
   */
  readonly topics: () => Iterable<string>
  readonly allowAutoTopicCreation: boolean
  readonly onRejected: (error: unknown) => void
}

/** Metadata errors that waiting does not resolve, unlike a topic that does not exist yet. */
const rejections: ReadonlySet<ErrorName> = new Set(['TOPIC_AUTHORIZATION_FAILED', 'INVALID_TOPIC_EXCEPTION'])

/** Requests metadata for a consumer's topics, and reports authorization errors and invalid topic names. */
export class TopicLookup {
  readonly #options: TopicLookupOptions
  #stopListening: (() => void) | undefined
  #isConfirming = false

  constructor(options: TopicLookupOptions) {
    this.#options = options
  }

  /** Requests metadata for the unknown topics in `names`, and checks all later metadata updates. */
  start(names: readonly string[]): void {
    const { cluster } = this.#options
    this.#stopListening ??= cluster.onMetadata((now, before) => this.#check(now, before))
    const topics = names.filter((topic) => cluster.metadata.topic(topic) === undefined)
    if (topics.length > 0) void this.#lookUp(topics)
    for (const topic of topics)
      cluster.setupWarnings.awaitTopic(
        topic,
        () => this.#stopListening !== undefined && [...this.#options.topics()].includes(topic),
      )
  }

  stop(): void {
    this.#stopListening?.()
    this.#stopListening = undefined
  }

  /** Returns whether a broker responded. */
  async #lookUp(topics: readonly string[]): Promise<boolean> {
    const { cluster, allowAutoTopicCreation } = this.#options
    try {
      await cluster.refresh({ topics, allowAutoTopicCreation })
      return true
    } catch (error) {
      cluster.logger?.debug({ error, topics }, 'could not look up topics')
      return false
    }
  }

  #check(now: MetadataSnapshot, before: MetadataSnapshot): void {
    if (now.errors.size === 0 || this.#isConfirming) return
    // Consider only errors that are new in this snapshot. An unchanged error object comes from an old response, and the
    // permission may have been granted since.
    const rejected = [...this.#options.topics()].filter(
      (topic) => isRejection(now.errors.get(topic)) && now.errors.get(topic) !== before.errors.get(topic),
    )
    if (rejected.length === 0) return
    if (this.#options.allowAutoTopicCreation) this.#options.onRejected(now.errors.get(rejected[0]!))
    else void this.#confirm([...new Set(rejected)])
  }

  /**
   * Repeats the lookup without auto-creation. The error may come from a producer of this client that may not create the
   * topic.
   */
  async #confirm(topics: readonly string[]): Promise<void> {
    this.#isConfirming = true
    const isAnswered = await this.#lookUp(topics)
    this.#isConfirming = false
    if (!isAnswered || this.#stopListening === undefined) return
    const { errors } = this.#options.cluster.metadata
    const rejection = [...this.#options.topics()].map((topic) => errors.get(topic)).find(isRejection)
    if (rejection !== undefined) this.#options.onRejected(rejection)
  }
}

function isRejection(error: KafkaError | undefined): boolean {
  return error !== undefined && rejections.has(error.errorName)
}

/** The error for a heartbeat whose subscription is not authorized. The coordinator does not say which topic it was. */
export function rejectedSubscription(topics: readonly string[]): KafkaError {
  const subject = `${topics.length === 1 ? 'topic' : 'one of the topics'} ${topics.join(', ')}`
  return new KafkaError('TOPIC_AUTHORIZATION_FAILED', `${subject}: ${errorText('TOPIC_AUTHORIZATION_FAILED')}`)
}
