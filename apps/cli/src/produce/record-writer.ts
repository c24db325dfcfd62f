import { type Client, PartialSendError, type Producer, type ProducerOptions, type RecordToProduce } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { pushAll } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Entry } from '@ottla/record-io'
import type { LastWarning } from '../connection/last-warning.ts'
import type { Outage } from '../connection/outage.ts'
import { UsageError } from '../errors/report.ts'
import { WrittenTopic } from './written-topic.ts'

export type { Entry }

export interface WriterOptions {
  readonly acks: '0' | '1' | 'all'
  readonly compression: NonNullable<ProducerOptions['compressionType']>
  /** The number of records passed to the producer in one call. */
  readonly batchSize: number
  readonly outage: Outage
  /** Holds the reason for the client's most recent retry. */
  readonly warnings: LastWarning
}

/** The maximum size of the records in flight. */
const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024
/** Added to each record's size, so that empty records cannot accumulate without bound. */
const RECORD_OVERHEAD_BYTES = 100
/**
 * The producer's record size limit. It is larger than any broker accepts, so that an oversized record is rejected by
 * the broker, with the broker's error.
 */
export const RECORD_BYTES_MAX = 256 * 1024 * 1024
/** If no record is acknowledged for this long, the cause of the delay is reported to the user. */
const SILENCE_MS = 5_000

/**
 * Writes records to one topic in input order. Records are sent without lingering, and nothing is sent after a failure.
 */
export class RecordWriter {
  writtenCount = 0
  readonly #name: string
  readonly #client: Client
  readonly #topic: WrittenTopic
  readonly #producer: Producer
  readonly #options: WriterOptions
  readonly #failed = new AbortController()
  /** The sends in flight. */
  readonly #sends = new Map<readonly Entry[], Promise<void>>()
  #inFlightBytes = 0
  /** Entries that failed or were never sent. */
  readonly #left: Entry[] = []
  #silence: NodeJS.Timeout | undefined
  #isSilent = false

  constructor(client: Client, topic: string, options: WriterOptions) {
    this.#client = client
    this.#name = topic
    this.#topic = new WrittenTopic(client, topic)
    this.#options = options
    this.#producer = client.producer({
      acks: options.acks,
      compressionType: options.compression,
      lingerMs: 0,
      maxRequestSize: RECORD_BYTES_MAX,
      bufferMemory: 2 * RECORD_BYTES_MAX,
    })
  }

  /** Aborted, with the reason, when a record could not be written. */
  get failed(): AbortSignal {
    return this.#failed.signal
  }

  /** The sorted numbers of the lines that were read but are not known to be written. */
  get waitingLines(): number[] {
    const entries = [...this.#sends.keys(), this.#left].flat()
    return entries.map(({ line }) => line).sort((one, other) => one - other)
  }

  /** Sends the entries, and resolves when there is room for more. */
  async write(entries: readonly Entry[]): Promise<void> {
    const { count, problem } = await this.#sendable(entries)
    let next = 0
    while (next < count && !this.failed.aborted) {
      const batch = entries.slice(next, Math.min(next + this.#options.batchSize, count))
      this.#send(batch)
      next += batch.length
      while (this.#inFlightBytes > IN_FLIGHT_BYTES_MAX) await this.#sends.values().next().value
    }
    pushAll(this.#left, entries.slice(next))
    if (problem !== undefined) this.#failed.abort(problem)
  }

  /** Resolves when all records are written, or rejects with the first failure. */
  async flush(): Promise<void> {
    await Promise.all(this.#sends.values())
    this.failed.throwIfAborted()
  }

  /** Returns how many leading entries can be sent, and the problem with the next one. */
  async #sendable(entries: readonly Entry[]): Promise<{ readonly count: number; readonly problem?: unknown }> {
    try {
      let partitionCount = await this.#partitionCount()
      const isOutside = ({ record }: Entry) => (record.partition ?? 0) >= partitionCount
      if (entries.some(isOutside)) {
        // Partitions may have been added since the metadata was fetched.
        this.#client.metadata.forget(this.#name)
        partitionCount = await this.#partitionCount()
      }
      const count = entries.findIndex(isOutside)
      if (count < 0) return { count: entries.length }
      const { record, line } = entries[count]!
      const there = partitionCount === 1 ? 'partition 0 alone' : `partitions 0 to ${partitionCount - 1}`
      const text = `line ${line}: ${this.#name} has ${there}, not ${record.partition} (--repartition places records by their keys)`
      return { count, problem: new UsageError(text) }
    } catch (problem) {
      return { count: 0, problem }
    }
  }

  async #partitionCount(): Promise<number> {
    const find = () => this.#client.retrying(() => this.#topic.metadata())
    return (await this.#options.outage.retry(find)).partitions.length
  }

  #send(batch: readonly Entry[]): void {
    const records = batch.map(({ record }) => record)
    const bytes = records.reduce((sum, record) => sum + sizeOf(record) + RECORD_OVERHEAD_BYTES, 0)
    this.#inFlightBytes += bytes
    const sending = this.#producer
      .send(this.#name, records)
      .then(
        () => this.#onWritten(batch.length),
        (error: unknown) => this.#onFailed(batch, error),
      )
      .finally(() => {
        this.#inFlightBytes -= bytes
        this.#sends.delete(batch)
        if (this.#sends.size === 0) clearTimeout(this.#silence)
      })
    if (this.#sends.size === 0) this.#silence = setTimeout(() => this.#onSilence(), SILENCE_MS)
    this.#sends.set(batch, sending)
  }

  #onWritten(count: number): void {
    this.writtenCount += count
    this.#options.warnings.reason = undefined
    this.#silence?.refresh()
    if (this.#isSilent) this.#options.outage.end()
    this.#isSilent = false
  }

  #onFailed(batch: readonly Entry[], error: unknown): void {
    const outcomes = error instanceof PartialSendError ? error.outcomes : []
    const failed = batch.filter((_, index) => outcomes[index] === undefined || 'error' in outcomes[index])
    this.writtenCount += batch.length - failed.length
    pushAll(this.#left, failed)
    const reason = error instanceof PartialSendError ? error.cause : error
    const isTooLarge = reason instanceof KafkaError && reason.errorName === 'MESSAGE_TOO_LARGE'
    this.#failed.abort(isTooLarge ? tooLarge(failed[0]!, this.#name, reason) : reason)
  }

  #onSilence(): void {
    this.#isSilent = true
    const unknown = new ConnectionError('timeout', `no record was acknowledged for ${SILENCE_MS / 1_000} seconds`)
    this.#options.outage.begin(this.#options.warnings.reason ?? unknown)
  }
}

/** Returns the combined size of the key and value. */
export function sizeOf({ key, value }: RecordToProduce): number {
  return (key?.length ?? 0) + (value?.length ?? 0)
}

function tooLarge({ record, line }: Entry, topic: string, cause: KafkaError): KafkaError {
  const text = `line ${line} has ${sizeOf(record)} bytes, more than max.message.bytes of ${topic} allows`
  return new KafkaError('MESSAGE_TOO_LARGE', text, { cause })
}
