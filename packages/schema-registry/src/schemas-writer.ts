import { type Client, isRetriableError } from '@ottla/client'
import { type Clock, messageOf } from '@ottla/platform'
import { KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { initProducerIdApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import type { TopicRecord } from './registry/records.ts'
import { RegistryError } from './registry/registry-error.ts'

export interface SchemasWriterOptions {
  readonly client: Client
  readonly topic: string
  /** The topic ID, or undefined if the brokers are too old to support topic IDs. */
  readonly topicId: Uuid | undefined
  readonly clock: Clock
}

/** Thrown when this writer has been fenced by another node. None of the change was written. */
export class ReplacedError extends Error {}

const WRITE_WITHIN_MS = 10_000
const UNKNOWN_TOPIC_ATTEMPTS_MAX = 5
/** InitProducerId requires a transaction timeout, but it has no effect because no transaction is ever opened. */
const TRANSACTION_MS = 60_000
/** The first Produce version that identifies topics by ID. */
const BY_ID_FROM = 13
const replaced: ReadonlySet<string> = new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'])

/**
 * Writes to the topic as its only writer. All nodes share the producer ID of one transactional ID, and each new leader
 * bumps the producer epoch. After the first batch of a new epoch, the partition rejects older epochs, which fences a
 * leader that was paused while another took over. No transaction is ever opened, because its markers would cost every
 * write two round trips.
 */
export class SchemasWriter {
  readonly #options: SchemasWriterOptions
  readonly #transactionalId: string
  #identity: { readonly producerId: number; readonly producerEpoch: number } | undefined
  #sequence = 0

  constructor(options: SchemasWriterOptions) {
    this.#options = options
    this.#transactionalId = `schema-registry-${options.topic}`
  }

  /**
   * Starts a new producer epoch. If `isOwn` is true, the leader is renewing its own epoch, which fails if another node
   * has taken over. If it is false, this writer fences any previous writer.
   */
  async begin({ isOwn }: { readonly isOwn: boolean }): Promise<void> {
    const { cluster } = this.#options.client
    const current = isOwn ? this.#identity : undefined
    const attempt = async () => {
      try {
        const { connection } = await cluster.coordinator('transaction', this.#transactionalId)
        const request = { transactionalId: this.#transactionalId, transactionTimeoutMs: TRANSACTION_MS, ...current }
        const { errorCode, producerId, producerEpoch } = await connection.send(initProducerIdApi, request)
        if (errorCode !== 0) throw KafkaError.fromCode(errorCode)
        return { producerId, producerEpoch }
      } catch (error) {
        cluster.forgetCoordinator('transaction', this.#transactionalId)
        throw error
      }
    }
    this.#identity = await cluster.retrying(attempt, { timeoutMs: WRITE_WITHIN_MS }).catch((error: unknown) => {
      throw this.#toWriteError(error, { isFirst: true })
    })
    this.#sequence = 0
  }

  /** Appends records, and resolves to the last record's offset once all in-sync replicas have them. */
  async append(records: readonly TopicRecord[]): Promise<number> {
    const { client, topic, clock } = this.#options
    const batch = new RecordBatchBuilder({ ...this.#identity, baseSequence: this.#sequence })
    const now = clock.now()
    for (const { key, value } of records) {
      batch.append(now, encoder.encode(key), value === null ? null : encoder.encode(value))
    }
    const bytes = batch.buildSync()
    let attemptCount = 0
    const attempt = async () => {
      attemptCount += 1
      try {
        return await this.#send(bytes)
      } catch (error) {
        client.metadata.forget(topic)
        throw error
      }
    }
    // A broker may learn of a new topic late, so retry unknown-topic errors a few times before treating the topic as
    // deleted.
    const isRetriable = (error: unknown) =>
      isRetriableError(error) && (attemptCount < UNKNOWN_TOPIC_ATTEMPTS_MAX || !isUnknownTopic(error))
    const persistence = { timeoutMs: WRITE_WITHIN_MS, isRetriable }
    const offset = await client.cluster.retrying(attempt, persistence).catch((error: unknown) => {
      throw this.#toWriteError(error, { isFirst: attemptCount === 1 })
    })
    this.#sequence += records.length
    return offset + records.length - 1
  }

  async #send(records: Uint8Array): Promise<number> {
    const { client, topic, topicId } = this.#options
    const connection = await client.leaderOf(topic, 0, 'produce')
    const partitionData = [{ index: 0, records }]
    // The topic ID keeps this write from going to a recreated topic of the same name.
    const request = {
      acks: -1,
      timeoutMs: WRITE_WITHIN_MS,
      topicData: [{ name: topic, topicId: topicId ?? ZERO_UUID, partitionData }],
    }
    const versionMax = topicId === undefined ? BY_ID_FROM - 1 : produceApi.latestStable
    const { responses } = await connection.send(produceApi, request, { versionMax })
    const result = responses[0]?.partitionResponses[0]
    if (result === undefined) throw new KafkaError('UNKNOWN_SERVER_ERROR', `the broker sent no response for ${topic}`)
    if (result.errorCode !== 0) throw KafkaError.fromCode(result.errorCode)
    return result.baseOffset
  }

  /**
   * Converts a write failure to the error to throw. `isFirst` means that no earlier attempt can have reached the topic.
   */
  #toWriteError(cause: unknown, { isFirst }: { readonly isFirst: boolean }): Error {
    const { topic } = this.#options
    const message = messageOf(cause)
    if (cause instanceof KafkaError && replaced.has(cause.errorName) && isFirst)
      return new ReplacedError(message, { cause })
    if (
      cause instanceof KafkaError &&
      (cause.errorName === 'MESSAGE_TOO_LARGE' || cause.errorName === 'RECORD_LIST_TOO_LARGE')
    ) {
      return new RegistryError('tooLarge', `The topic ${topic} does not accept a schema of this size: ${message}`, {
        cause,
      })
    }
    return new RegistryError('storeFailed', `The topic ${topic} could not be written: ${message}`, { cause })
  }
}

const encoder = new TextEncoder()

function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.errorName.startsWith('UNKNOWN_TOPIC')
}
