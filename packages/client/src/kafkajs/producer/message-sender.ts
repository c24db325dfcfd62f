import { KafkaError } from '@ottla/protocol'
import { compressionById } from '@ottla/protocol/compression'
import type { Client } from '../../client.ts'
import { isRetriableError } from '../../errors.ts'
import type { TopicMetadata } from '../../metadata.ts'
import type { Producer as CoreProducer } from '../../producer/producer.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import { partitionMetadataOf } from '../partition-metadata.ts'
import { asFinal, exceeded, type RetrySettings, totalBackoffMs } from '../retry.ts'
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
import { recordToSend } from './record-to-send.ts'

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

/** The minimum wait for a topic that is being auto-created, however short the retry settings are. */
const CREATION_MS = 5_000

/** Implements `send` and `sendBatch` for producers and transactions. */
export class MessageSender {
  readonly #options: MessageSenderOptions
  /** The metadata lookups in flight. Sends to one topic wait for the same lookup, so that they stay in order. */
  readonly #lookups = new Map<string, Promise<TopicMetadata>>()

  constructor(options: MessageSenderOptions) {
    this.#options = options
  }

  send({ topic, messages, ...settings }: ProducerRecord): Promise<RecordMetadata[]> {
    return this.sendBatch({ ...settings, topicMessages: [{ topic, messages }] })
  }

  async sendBatch({
    acks: givenAcks = -1,
    timeout = 30_000,
    compression = 0,
    topicMessages = [],
  }: ProducerBatch): Promise<RecordMetadata[]> {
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
    if (codec === undefined) throw new KafkaJSNonRetriableError(`${compression} is not a compression type`)
    const client = this.#options.client()
    const producer = this.#options.producerFor(acks, Number(timeout))
    try {
      const sent = [...byTopic].map(async ([topic, messages]) => {
        const records = await this.#placed(client, topic, messages)
        return metadataOf(topic, await producer.sendInBatches(topic, records, { compression: codec }))
      })
      const results = (await this.#options.watched(Promise.all(sent))).flat()
      return acks === 0 ? [] : results
    } catch (error) {
      throw this.#failed(error)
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

  async #placed({ cluster }: Client, topic: string, messages: readonly Message[]) {
    const { partitioner, retry, allowAutoTopicCreation } = this.#options
    let metadata = cluster.metadata.topic(topic)
    let lookup = this.#lookups.get(topic)
    if (lookup !== undefined || !metadata?.partitions.length || cluster.isOutdated(topic)) {
      const timeoutMs = Math.max(totalBackoffMs(retry), CREATION_MS)
      lookup ??= cluster.topic(topic, { timeoutMs, allowAutoTopicCreation, mustBeFresh: true })
      this.#lookups.set(topic, lookup)
      try {
        metadata = await lookup
      } finally {
        this.#lookups.delete(topic)
      }
    }
    const partitionMetadata = partitionMetadataOf(metadata)
    return messages.map((message) => recordToSend(message, partitioner({ topic, partitionMetadata, message })))
  }

  /** Converts the error of a send that the core producer has already retried. */
  #failed(cause: unknown): Error {
    const error = kafkaJSErrorOf(cause)
    if ((error as NodeJS.ErrnoException).code === 'ERR_INVALID_ARG_TYPE') return error
    if (cause instanceof KafkaError && cause.errorName === 'INVALID_TOPIC_EXCEPTION') {
      return new KafkaJSNonRetriableError(error, { cause: error })
    }
    const isRetriable = isRetriableError(cause) || (error as { readonly retriable?: boolean }).retriable === true
    return isRetriable ? exceeded(error, this.#options.retry) : asFinal(error)
  }
}
