import { ClientError, PartialSendError, type Producer, type RecordToSend, type TopicPartition } from '@ottla/client'
import { parseProducerOptions, placeOf } from '@ottla/client/parts'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from '../../errors.ts'
import { fail } from '../../runtime/settings.ts'
import type { RecordToWrite, SinkRecord } from '../../runtime/task-host.ts'
import type { Instance } from '../instance.ts'
import { isRecoverable } from './recoverable.ts'

/** Changelog records and dead letters have no sink, and no handler may drop them. */
type Outgoing = SinkRecord | (RecordToSend & { readonly headers: RecordHeader[]; readonly target?: undefined })

interface Chunk {
  readonly records: Outgoing[]
  sizeBytes: number
}

/** Records go to the producer in chunks of about this size, with one promise for each. */
const CHUNK_BYTES = 64 * 1024
const RECORD_OVERHEAD_BYTES = 32
/** Above the three bytes that one character can take, to leave room for the batch header. */
const ENCODING_FACTOR = 4
/** `#refuse` decides whether a record that the producer rejects fails the transaction. */
const SKIPPABLE = { isSkippable: true }
/** Errors that concern one record. All others would hit the next records too. */
const recordErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
])

/** A thread's producer, and what its tasks have written since the last commit. After a failure the thread needs a new one. */
export class Output {
  readonly producer: Producer
  hasUncommitted = false
  readonly #isExactlyOnce: boolean
  readonly #handlesRefusals: boolean
  readonly #onProgress: () => void
  readonly #unacknowledgedBytesMax: number
  readonly #safeRecordBytes: number
  readonly #chunks = new Map<string, Chunk>()
  readonly #sending = new Set<Promise<void>>()
  readonly #writtenEnds = new Map<string, number>()
  #unacknowledgedBytes = 0
  #failure: { readonly error: unknown } | undefined

  constructor({ client, settings, processId }: Instance, threadIndex: number, onProgress: () => void) {
    const { applicationId, isExactlyOnce } = settings
    // The id survives a restart, so the new producer aborts what the old one has left open.
    const transactionalId = `${applicationId}-${processId}-${threadIndex}`
    const { bufferMemory, maxRequestSize } = parseProducerOptions(settings.producer)
    this.producer = client.producer({ ...settings.producer, ...(isExactlyOnce && { transactionalId }) })
    this.#isExactlyOnce = isExactlyOnce
    this.#handlesRefusals =
      settings.task.productionExceptionHandler !== fail || settings.task.deadLetterTopic !== undefined
    this.#onProgress = onProgress
    this.#unacknowledgedBytesMax = bufferMemory / ENCODING_FACTOR
    this.#safeRecordBytes = Math.min(maxRequestSize, bufferMemory) / ENCODING_FACTOR
  }

  /** Tasks have to wait for the brokers. */
  get isFull(): boolean {
    return this.#unacknowledgedBytes > this.#unacknowledgedBytesMax
  }

  send({ topic, partition, key, value, timestamp, headers }: RecordToWrite): void {
    this.#add(topic, { key, value, headers, partition, timestampMs: timestamp })
  }

  sendResult(record: SinkRecord): void {
    this.#add(record.target.topic, record)
  }

  /** The offset after the last acknowledged record since the last commit. */
  writtenEndOf(partition: TopicPartition): number | undefined {
    return this.#writtenEnds.get(placeOf(partition))
  }

  /** Starts the next unit of work. A transaction reaches the brokers only with its first record. */
  async begin(): Promise<void> {
    this.hasUncommitted = false
    this.#writtenEnds.clear()
    if (this.#isExactlyOnce) await this.producer.begin()
  }

  /** Hands all collected records to the producer. Throws if an earlier write has failed. */
  push(): void {
    if (this.#failure !== undefined) throw this.#failure.error
    for (const topic of this.#chunks.keys()) this.#sendChunk(topic)
  }

  /** Resolves when the brokers have every record, including the dead letters of those that they refused. */
  async settle(): Promise<void> {
    for (this.push(); this.#sending.size > 0; this.push()) {
      await Promise.all([this.producer.flush(), ...this.#sending])
    }
  }

  /** Aborts an open transaction. Without transactions, collected records get `timeoutMs` to reach the brokers. */
  async close(timeoutMs: number): Promise<void> {
    this.#failure ??= { error: new StreamsError('production', 'the output of the thread is closed') }
    if (timeoutMs > 0 && !this.#isExactlyOnce) for (const topic of this.#chunks.keys()) this.#sendChunk(topic)
    await this.producer.close({ timeoutMs })
  }

  #add(topic: string, record: Outgoing): void {
    let sizeBytes = RECORD_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)
    for (const { key, value } of record.headers) sizeBytes += key.length + (value?.length ?? 0) + 1
    // The producer rejects a whole call for one record that is too large, so such a record goes alone.
    const goesAlone = sizeBytes > this.#safeRecordBytes
    if (goesAlone) this.#sendChunk(topic)
    let chunk = this.#chunks.get(topic)
    if (chunk === undefined) {
      chunk = { records: [], sizeBytes: 0 }
      this.#chunks.set(topic, chunk)
    }
    chunk.records.push(record)
    chunk.sizeBytes += sizeBytes
    this.hasUncommitted = true
    if (goesAlone || chunk.sizeBytes >= CHUNK_BYTES) this.#sendChunk(topic)
  }

  #sendChunk(topic: string): void {
    const chunk = this.#chunks.get(topic)
    if (chunk === undefined) return
    this.#chunks.delete(topic)
    const { records, sizeBytes } = chunk
    this.#unacknowledgedBytes += sizeBytes
    // Records that wait for the brokers survive garbage collections, so they are kept only if a refusal needs them.
    const kept = this.#handlesRefusals || records.length === 1 ? records : undefined
    const sending = this.#write(topic, this.producer.sendInBatches(topic, records, SKIPPABLE), kept)
      .catch((error: unknown) => {
        this.#failure ??= { error }
      })
      .finally(() => {
        if (this.isFull || this.#failure !== undefined) this.#onProgress()
        this.#unacknowledgedBytes -= sizeBytes
        this.#sending.delete(sending)
      })
    this.#sending.add(sending)
  }

  async #write(
    topic: string,
    sent: ReturnType<Producer['sendInBatches']>,
    records: readonly Outgoing[] | undefined,
  ): Promise<void> {
    try {
      for (const { partition, offset, recordCount } of await sent) {
        const place = placeOf({ topic, partition })
        if (offset >= (this.#writtenEnds.get(place) ?? 0)) this.#writtenEnds.set(place, offset + recordCount)
      }
    } catch (error) {
      const outcomes =
        error instanceof PartialSendError ? error.outcomes : (records ?? [undefined]).map(() => ({ error }))
      for (const [index, outcome] of outcomes.entries()) {
        if ('error' in outcome) this.#refuse(topic, records?.[index], outcome.error)
      }
    }
  }

  #refuse(topic: string, record: Outgoing | undefined, error: unknown): void {
    if (isRecoverable(error) || this.#failure !== undefined) throw error
    const isTooLarge = error instanceof ClientError && error.kind === 'record-too-large'
    // A record that a broker refuses dooms its transaction, whatever the handler says.
    const isRefused = error instanceof KafkaError && recordErrors.has(error.errorName) && !this.#isExactlyOnce
    if (record?.target === undefined || !(isTooLarge || isRefused)) {
      const reason = error instanceof Error ? error.message : String(error)
      throw new StreamsError('production', `could not write to ${topic}: ${reason}`, { cause: error })
    }
    record.target.onRefused(record.source, error)
  }
}
