import { KafkaError } from '@ottla/protocol'
import { compressionById } from '@ottla/protocol/compression'
import type { Client } from '../../client.ts'
import { isRetriableError } from '../../errors.ts'
import type { TopicMetadata } from '../../metadata.ts'
import type { Producer as CoreProducer } from '../../producer/producer.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import { partitionMetadataOf } from '../partition-metadata.ts'
import { asFinal, exceeded, type RetrySettings, totalBackoffMs, withCodeOfCause } from '../retry.ts'
import { withoutNaN } from '../setting-ranges.ts'
import { kafkaJSErrorOf } from '../translate-error.ts'
import type {
  ICustomPartitioner,
  Message,
  ProducerBatch,
  ProducerRecord,
  RecordMetadata,
  TopicMessages,
} from '../types/messages.ts'
import { metadataOf } from './record-metadata.ts'
import { copyMessage, recordToSend } from './record-to-send.ts'

export interface MessageSenderOptions {
  /** Returns the connected client, or throws if messages cannot be sent now. */
  readonly client: () => Client
  readonly partitioner: ReturnType<ICustomPartitioner>
  readonly retry: RetrySettings
  readonly allowAutoTopicCreation: boolean
  /** Whether to reject `acks` other than -1, as idempotent and transactional producers must. */
  readonly demandsAllAcks: boolean
  /** Wraps a send so that it rejects if the cluster becomes unreachable. */
  readonly watched: <T>(sending: Promise<T>) => Promise<T>
  /** Returns the core producer for this `acks` value and timeout. */
  readonly producerFor: (acks: number, timeoutMs: number) => CoreProducer
}

interface Lookup {
  readonly result: Promise<TopicMetadata>
  readonly controller: AbortController
}

/** The minimum wait for a topic that is being auto-created, however short the retry settings are. */
const CREATION_MS = 5_000

/** Implements `send` and `sendBatch` for producers and transactions. */
export class MessageSender {
  readonly #options: MessageSenderOptions
  /** The metadata lookups in flight. Sends to one topic wait for the same lookup, so that they stay in order. */
  readonly #lookups = new Map<string, Lookup>()

  constructor(options: MessageSenderOptions) {
    this.#options = options
  }

  send({ topic, messages, ...settings }: ProducerRecord): Promise<RecordMetadata[]> {
    return this.sendBatch({ ...settings, topicMessages: [{ topic, messages }] })
  }

  async sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]> {
    const { acks: givenAcks = -1, timeout = 30_000, compression = 0, topicMessages = [] } = withoutNaN(batch)
    // Settings often come from environment variables, and KafkaJS accepts the string.
    const acks = /^-?\d$/.test(String(givenAcks)) ? Number(givenAcks) : givenAcks
    if (topicMessages.some(({ topic }) => !topic)) throw new KafkaJSNonRetriableError('Invalid topic')
    if (this.#options.demandsAllAcks && acks !== -1) {
      throw new KafkaJSNonRetriableError(
        "Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees",
      )
    }
    const byTopic = this.#checked(topicMessages)
    const codec = compressionById[compression ?? 0]
    if (codec === undefined) {
      throw new KafkaJSNonRetriableError(
        `Invalid compression ${JSON.stringify(compression)}, expected one of CompressionTypes, such as CompressionTypes.GZIP`,
      )
    }
    const client = this.#options.client()
    const producer = this.#options.producerFor(acks, Number(timeout))
    try {
      const sent = [...byTopic].map(async ([topic, given]) => {
        const found = this.#lookUp(client, topic)
        const messages = 'partitions' in found ? given : given.map(copyMessage)
        // No further `await` may come before the send, because `waitForLookups` resolves right after this one.
        let metadata: TopicMetadata
        try {
          metadata = 'partitions' in found ? found : await found
        } catch (error) {
          throw lookupError(error)
        }
        const partitionMetadata = partitionMetadataOf(metadata)
        const { partitioner } = this.#options
        const records = messages.map((message) =>
          recordToSend(message, partitioner({ topic, partitionMetadata, message })),
        )
        records.sort((one, other) => one.partition! - other.partition!)
        return metadataOf(topic, await producer.sendInBatches(topic, records, { compression: codec, isAtomic: true }))
      })
      const results = (await this.#options.watched(Promise.all(sent))).flat()
      return acks === 0 ? [] : results
    } catch (error) {
      throw this.#failed(error)
    }
  }

  /** Resolves when all earlier sends have reached the core producer or have failed. */
  async waitForLookups(): Promise<void> {
    await Promise.allSettled([...this.#lookups.values()].map(({ result }) => result))
  }

  /** Rejects the sends that are waiting for metadata. `reason` is the start of their error message. */
  cancelLookups(reason: string): void {
    for (const [topic, { controller }] of this.#lookups) {
      controller.abort(new KafkaJSNonRetriableError(`${reason} before the metadata of topic "${topic}" was available`))
    }
  }

  /** Validates messages and merges them by topic, since a topic may appear more than once. */
  #checked(topicMessages: readonly TopicMessages[]): Map<string, readonly Message[]> {
    const byTopic = new Map<string, readonly Message[]>()
    for (const { topic, messages } of topicMessages) {
      if (!Array.isArray(messages)) {
        throw new KafkaJSNonRetriableError(`Invalid messages array [${messages}] for topic "${topic}"`)
      }
      const without = messages.find(({ value }) => value === undefined)
      if (without !== undefined) {
        const text = `Invalid message without value for topic "${topic}": ${JSON.stringify(without)}`
        throw new KafkaJSNonRetriableError(text)
      }
      const before = byTopic.get(topic)
      byTopic.set(topic, before === undefined ? messages : [...before, ...messages])
    }
    return byTopic
  }

  #lookUp({ cluster }: Client, topic: string): TopicMetadata | Promise<TopicMetadata> {
    const running = this.#lookups.get(topic)
    if (running !== undefined) return running.result
    const cached = cluster.metadata.topic(topic)
    if (cached?.partitions.length && !cluster.isOutdated(topic)) return cached
    const { retry, allowAutoTopicCreation } = this.#options
    const timeoutMs = Math.max(totalBackoffMs(retry), CREATION_MS)
    const controller = new AbortController()
    const result = cluster.topic(topic, {
      timeoutMs,
      allowAutoTopicCreation,
      mustBeFresh: true,
      signal: controller.signal,
    })
    this.#lookups.set(topic, { result, controller })
    const forget = () => this.#lookups.delete(topic)
    result.then(forget, forget)
    return result
  }

  /** Converts the error of a send that the core producer has already retried. */
  #failed(cause: unknown): Error {
    const error = kafkaJSErrorOf(cause)
    if ((error as NodeJS.ErrnoException).code === 'ERR_INVALID_ARG_TYPE') return error
    const isRetriable = isRetriableError(cause) || (error as { readonly retriable?: boolean }).retriable === true
    return isRetriable ? exceeded(error, this.#options.retry) : asFinal(error)
  }
}

/** KafkaJS wraps a final error in the metadata of a topic, unlike one in the response to a Produce request. */
function lookupError(cause: unknown): unknown {
  if (!(cause instanceof KafkaError) || cause.retriable) return cause
  const error = kafkaJSErrorOf(cause)
  return withCodeOfCause(new KafkaJSNonRetriableError(error, { cause: error }))
}
