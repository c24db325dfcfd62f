import type { Cluster } from '../../cluster.ts'
import type { CoreLink } from '../core-link.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import { mayRetry } from '../retry.ts'
import type { ConsumerSubscribeTopic, ConsumerSubscribeTopics } from '../types/consumer.ts'

type Subscription = ConsumerSubscribeTopics | ConsumerSubscribeTopic

/** The topics that a consumer has subscribed to. */
export class Topics {
  /** For each topic, whether to start at the earliest offset if the group has no commit. */
  readonly fromBeginning = new Map<string, boolean>()
  readonly #pending = new Set<Promise<void>>()

  get names(): string[] {
    return [...this.fromBeginning.keys()]
  }

  /** Resolves when every subscription so far has succeeded or failed. Applications may call `run` without awaiting them. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#pending)
  }

  async subscribe(subscription: Subscription, link: CoreLink, allowsCreation: boolean): Promise<void> {
    wantedOf(subscription)
    const isTransient = (error: Error & { readonly type?: string }) =>
      mayRetry(error) && (allowsCreation || error.type !== 'UNKNOWN_TOPIC_OR_PARTITION')
    const adding = link.retrying(({ cluster }) => this.#add(subscription, { cluster, allowsCreation }), isTransient)
    this.#pending.add(adding)
    try {
      await adding
    } finally {
      this.#pending.delete(adding)
    }
  }

  /** Expands patterns to the topics that exist now, and auto-creates named topics if the broker allows it. */
  async #add(
    subscription: Subscription,
    { cluster, allowsCreation }: { readonly cluster: Cluster; readonly allowsCreation: boolean },
  ): Promise<void> {
    const { fromBeginning = false } = subscription
    const wanted = wantedOf(subscription)
    const names = wanted.filter((one) => typeof one === 'string')
    const patterns = wanted.filter((one) => one instanceof RegExp)
    if (patterns.length > 0) {
      const { topics } = await cluster.refresh({ topics: 'all' })
      for (const name of topics.keys()) if (patterns.some((pattern) => name.search(pattern) >= 0)) names.push(name)
    }
    // As in KafkaJS, the subscription stays if the lookup fails, so an application can create the topic and call `run`.
    for (const name of names) this.fromBeginning.set(name, fromBeginning)
    const missing = names.filter((name) => cluster.metadata.topic(name) === undefined)
    if (missing.length > 0) {
      const { errors } = await cluster.refresh({ topics: missing, allowAutoTopicCreation: allowsCreation })
      // KafkaJS reads the other topics despite a forbidden or invalid one, at which the core consumer would fail.
      for (const name of missing) if (errors.get(name)?.retriable === false) this.fromBeginning.delete(name)
      const [error] = missing.flatMap((name) => errors.get(name) ?? [])
      if (error !== undefined) throw error
    }
  }
}

function wantedOf(subscription: Subscription): (string | RegExp)[] {
  const { topic, topics } = subscription as Partial<ConsumerSubscribeTopics & ConsumerSubscribeTopic>
  if (!topic && !topics) throw new KafkaJSNonRetriableError('Missing required argument "topics"')
  const wanted = topics ?? [topic!]
  if (!Array.isArray(wanted)) throw new KafkaJSNonRetriableError('Argument "topics" must be an array')
  for (const one of wanted) {
    if (typeof one === 'string' || one instanceof RegExp) continue
    throw new KafkaJSNonRetriableError(
      `Invalid topic ${one} (${typeof one}), the topic name has to be a String or a RegExp`,
    )
  }
  return wanted
}
