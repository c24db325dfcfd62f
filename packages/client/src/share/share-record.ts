import type { RecordHeader } from '@ottla/protocol/record'
import type { ConsumedRecord } from '../consumer/records/consumed-record.ts'
import { ClientError } from '../errors.ts'
import { parseRetryArguments } from './retry-policy.ts'

/** The acknowledgement that the application chooses for a record. */
export type Verdict = 'accept' | 'release' | 'reject'

/** The options of `record.retry` and `batch.retryAll`. */
export interface RetryRecordOptions {
  /** Overrides the consumer's backoff, for example with the value of a `Retry-After` header. */
  readonly delayMs?: number | undefined
}

/** The reason that records are released or rejected. */
export interface Failure extends RetryRecordOptions {
  readonly error: unknown
}

/**
 * Stores whether the application accepted, released or rejected each record, by its index in a `Delivery`. A record
 * that is released because of a failure first waits for the retry backoff.
 */
export interface Verdicts {
  /**
   * Accepts, releases or rejects one record, and returns the `Verdict` that is in effect. If the record already has a
   * `Verdict`, that one is kept.
   */
  settle(index: number, verdict: Verdict, failure?: Failure): Verdict
  /** Applies `verdict` to the records from `start` up to `end` that are not yet accepted, released or rejected. */
  settleRange(start: number, end: number, verdict: Verdict, failure?: Failure): void
  renew(): void
}

const pastTense = { accept: 'accepted', release: 'released', reject: 'rejected' } as const

/**
 * A record that is locked for this member of a share group. Its methods return immediately, and the consumer sends the
 * acknowledgements in the background; `await consumer.commit()` waits for the broker's response. A record cannot change
 * its acknowledgement: trying to throws a `ClientError`.
 */
export class ShareRecord<K = Uint8Array, V = Uint8Array> implements ConsumedRecord<K, V> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestampMs: number
  /** `create` if the producer has set the timestamp, and `append` if the broker has. */
  readonly timestampType: 'create' | 'append'
  /** The key, or null if the record has none. */
  readonly key: K | null
  /** The value, or null for a tombstone. */
  readonly value: V | null
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
  /** How many times the group has received this record, starting at 1. */
  readonly deliveryCount: number
  readonly #verdicts: Verdicts
  readonly #index: number

  constructor(record: ConsumedRecord<K, V>, deliveryCount: number, verdicts: Verdicts, index: number) {
    this.topic = record.topic
    this.partition = record.partition
    this.offset = record.offset
    this.timestampMs = record.timestampMs
    this.timestampType = record.timestampType
    this.key = record.key
    this.value = record.value
    this.headers = record.headers
    this.deliveryCount = deliveryCount
    this.#verdicts = verdicts
    this.#index = index
  }

  /** Marks the record as processed. It is not delivered to the group again. */
  accept(): void {
    this.#settle('accept')
  }

  /**
   * Releases the record for immediate redelivery, which uses up one of its attempts. After a failure, prefer `retry`.
   */
  release(): void {
    this.#settle('release')
  }

  /**
   * Releases the record after a backoff, while the consumer continues with other records. If this was its last attempt,
   * the error goes into its dead letter.
   */
  retry(error?: unknown, options?: RetryRecordOptions): void {
    this.#settle('release', parseRetryArguments(error, options))
  }

  /**
   * Marks the record as unprocessable. It is not delivered to the group again, and the error goes into its dead letter.
   */
  reject(error?: unknown): void {
    this.#settle('reject', { error })
  }

  /** Restarts the lock of this record, and of the unacknowledged records that were acquired with it. */
  renew(): void {
    this.#verdicts.renew()
  }

  #settle(verdict: Verdict, failure?: Failure): void {
    const standing = this.#verdicts.settle(this.#index, verdict, failure)
    if (standing === verdict) return
    const place = `${this.topic}-${this.partition} at offset ${this.offset}`
    throw new ClientError('invalid-state', `cannot ${verdict} ${place}: it is already ${pastTense[standing]}`)
  }
}

/** Records of one partition that were acquired together, in offset order. Never empty. */
export class ShareBatch<K = Uint8Array, V = Uint8Array> implements Iterable<ShareRecord<K, V>> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The records, in the order of their delivery. */
  readonly records: readonly ShareRecord<K, V>[]
  readonly #verdicts: Verdicts
  readonly #start: number
  readonly #end: number

  constructor(records: readonly ShareRecord<K, V>[], verdicts: Verdicts, start: number) {
    this.topic = records[0]!.topic
    this.partition = records[0]!.partition
    this.records = records
    this.#verdicts = verdicts
    this.#start = start
    this.#end = start + records.length
  }

  /** The number of records. */
  get recordCount(): number {
    return this.records.length
  }

  /** Accepts the records that are not acknowledged yet. */
  acceptAll(): void {
    this.#verdicts.settleRange(this.#start, this.#end, 'accept')
  }

  /** Releases the records that are not acknowledged yet. */
  releaseAll(): void {
    this.#verdicts.settleRange(this.#start, this.#end, 'release')
  }

  /** Releases the records that are not acknowledged yet after a backoff, like `ShareRecord.retry`. */
  retryAll(error?: unknown, options?: RetryRecordOptions): void {
    this.#verdicts.settleRange(this.#start, this.#end, 'release', parseRetryArguments(error, options))
  }

  /** Rejects the records that are not acknowledged yet. The error goes into their dead letters. */
  rejectAll(error?: unknown): void {
    this.#verdicts.settleRange(this.#start, this.#end, 'reject', { error })
  }

  /** Restarts the locks of the records that are not acknowledged yet. */
  renewAll(): void {
    this.#verdicts.renew()
  }

  [Symbol.iterator](): IterableIterator<ShareRecord<K, V>> {
    return this.records[Symbol.iterator]()
  }
}
