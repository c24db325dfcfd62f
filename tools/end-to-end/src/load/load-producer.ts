import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import { initProducerIdApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { loadValue } from './load-record.ts'

export interface LoadProducerOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly partition: number
  readonly isIdempotent: boolean
  readonly acks: 1 | -1
  /** The pause between bursts of batches. */
  readonly pauseMs?: number
  /** The number of records after which the producer stops. */
  readonly recordsMax?: number
}

/** The acknowledgement of one batch: its record numbers and offset. */
export interface Acknowledgement {
  readonly firstNumber: number
  readonly count: number
  readonly offset: number
}

interface Batch {
  readonly firstNumber: number
  readonly count: number
  readonly bytes: Uint8Array
}

const RECORDS_PER_BATCH = 25
/** The number of batches in flight, within the limit for an idempotent producer. */
const WINDOW = 4

/**
 * Continuously produces numbered records to one partition and keeps the acknowledgements. An idempotent producer
 * retries until a batch is acknowledged. A plain producer never retries, so its unacknowledged batches may or may not
 * be in the log.
 */
export class LoadProducer {
  readonly name: string
  readonly options: LoadProducerOptions
  readonly acknowledged: Acknowledgement[] = []
  /** Counts of the broker's error responses. */
  readonly errors = new Map<ErrorName, number>()
  /** The number of records created so far, which is also the next record number. */
  sentCount = 0
  #client: Promise<Client> | undefined
  #producer: { producerId: number; producerEpoch: number } | undefined
  #isStopped = false
  #running: Promise<void> = Promise.resolve()

  constructor(name: string, options: LoadProducerOptions) {
    this.name = name
    this.options = options
  }

  start(): void {
    this.#isStopped = false
    this.#running = this.#run()
    // Avoid an unhandled rejection. The error is thrown when the producer is stopped.
    this.#running.catch(() => undefined)
  }

  /** Waits until the producer has written `recordsMax` records. */
  async finished(): Promise<void> {
    await this.#running
    await this.#disconnect()
  }

  /** Stops the producer after its batches in flight complete. Rejects with any error since the start. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.finished()
  }

  async #run(): Promise<void> {
    let waiting: Batch[] = []
    while (this.#mayWriteMore || waiting.length > 0) {
      while (waiting.length < WINDOW && this.#mayWriteMore) waiting.push(await this.#nextBatch())
      const outcomes = await Promise.all(waiting.map((batch, index) => this.#send(batch, index === 0)))
      if (this.options.isIdempotent) waiting = waiting.filter((_, index) => outcomes[index] !== 'acknowledged')
      else waiting = []
      if (outcomes.some((outcome) => outcome !== 'acknowledged')) await delay(5)
      if (this.options.pauseMs !== undefined) await delay(this.options.pauseMs)
    }
  }

  get #mayWriteMore(): boolean {
    return !this.#isStopped && this.sentCount < (this.options.recordsMax ?? Number.POSITIVE_INFINITY)
  }

  async #nextBatch(): Promise<Batch> {
    const firstNumber = this.sentCount
    const producer = this.options.isIdempotent ? { ...(await this.#producerId()), baseSequence: firstNumber } : {}
    const builder = new RecordBatchBuilder(producer)
    const now = Date.now()
    for (let index = 0; index < RECORDS_PER_BATCH; index += 1) {
      builder.append(now, null, Buffer.from(loadValue(this.name, firstNumber + index)))
    }
    this.sentCount += RECORDS_PER_BATCH
    return { firstNumber, count: RECORDS_PER_BATCH, bytes: await builder.build() }
  }

  async #send(batch: Batch, isFirst: boolean): Promise<'acknowledged' | 'refused' | 'unknown'> {
    const { topic, partition, acks } = this.options
    try {
      const client = await this.#connected()
      const connection = await client.leaderOf(topic, partition)
      const { id } = await client.topic(topic)
      const partitionData = [{ index: partition, records: batch.bytes }]
      const request = { acks, timeoutMs: 20_000, topicData: [{ name: topic, topicId: id!, partitionData }] }
      const answer = await connection.send(produceApi, request)
      const { errorCode, baseOffset } = answer.responses[0]!.partitionResponses[0]!
      const error = KafkaError.fromCode(errorCode)
      if (error !== undefined) return this.#rejected(error, isFirst)
      this.acknowledged.push({ firstNumber: batch.firstNumber, count: batch.count, offset: baseOffset })
      return 'acknowledged'
    } catch (error) {
      if (error instanceof KafkaError) return this.#rejected(error, isFirst)
      if (!isTransient(error)) throw error
      await this.#disconnect()
      return 'unknown'
    }
  }

  #rejected(error: KafkaError, isFirst: boolean): 'refused' {
    // A sequence error is expected if the previous batch was rejected.
    if (error.errorName === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && !isFirst) return 'refused'
    this.errors.set(error.errorName, (this.errors.get(error.errorName) ?? 0) + 1)
    if (!error.retriable) throw new Error(`${this.name} was rejected`, { cause: error })
    return 'refused'
  }

  async #producerId(): Promise<{ producerId: number; producerEpoch: number }> {
    while (this.#producer === undefined) {
      try {
        const client = await this.#connected()
        const answer = await client.send(initProducerIdApi, { transactionalId: null, transactionTimeoutMs: 60_000 })
        const error = KafkaError.fromCode(answer.errorCode)
        if (error !== undefined) throw error
        this.#producer = { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
      } catch (error) {
        if (!isTransient(error)) throw error
        await this.#disconnect()
        await delay(5)
      }
    }
    return this.#producer
  }

  /** Returns the producer's shared client, so that its batches use one connection and arrive in order. */
  #connected(): Promise<Client> {
    this.#client ??= connect({ logger: false, bootstrapServers: this.options.bootstrap, retryTimeoutMs: 1_000 })
    return this.#client
  }

  async #disconnect(): Promise<void> {
    const connecting = this.#client
    this.#client = undefined
    const client = await connecting?.catch(() => undefined)
    await client?.close()
  }
}

/** Whether the error is transient, because the broker is down or not ready. */
function isTransient(error: unknown): boolean {
  return error instanceof ConnectionError || (error instanceof KafkaError && error.retriable)
}
