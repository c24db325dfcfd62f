import type { RecordHeader } from '@ottla/protocol/record'
import type { ConsumedRecord } from '../consumer/consumed-record.ts'
import { ClientError } from '../errors.ts'
import { parseRetryArguments } from './retry-policy.ts'

/** What the program decides about a record. */
export type Verdict = 'accept' | 'release' | 'reject'

export interface RetryRecordOptions {
  /** Waits this long instead of the consumer's backoff, for example as a `Retry-After` header says. */
  readonly delayMs?: number | undefined
}

/** Why records are released or rejected. */
export interface Failure extends RetryRecordOptions {
  readonly error: unknown
}

/** Keeps the verdicts on records that came together, by their index. A release with a failure waits for the backoff. */
export interface Verdicts {
  /** Gives the verdict that stands, which is the first one. */
  settle(index: number, verdict: Verdict, failure?: Failure): Verdict
  /** Settles the records of the range that have no verdict yet. */
  settleRange(start: number, end: number, verdict: Verdict, failure?: Failure): void
  renew(): void
}

const pastTense = { accept: 'accepted', release: 'released', reject: 'rejected' } as const

/**
 * A record that is locked for this member of a share group. Its methods return at once, and the consumer sends the
 * acknowledgements in the background. `await consumer.commit()` waits for the broker's answer.
 */
export class ShareRecord<K = Uint8Array, V = Uint8Array> implements ConsumedRecord<K, V> {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: 'create' | 'append'
  readonly key: K | null
  readonly value: V | null
  readonly headers: readonly RecordHeader[]
  /** 1 when the group gets the record for the first time. */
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

  /** Marks the record as done. The group does not get it again. */
  accept(): void {
    this.#settle('accept')
  }

  /** Gives the record back at once, which uses up one of its attempts. After a failure, prefer `retry`. */
  release(): void {
    this.#settle('release')
  }

  /**
   * Releases the record after a backoff, while the consumer goes on with other records. If this was its last attempt, the error goes
   * into its dead letter.
   *
   * @example
   * for await (const mail of worker) await deliver(mail.value).catch((error) => mail.retry(error))
   */
  retry(error?: unknown, options?: RetryRecordOptions): void {
    this.#settle('release', parseRetryArguments(error, options))
  }

  /** Marks the record as one that cannot be processed. The group does not get it again. The error goes into its dead letter. */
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

/** Records of one partition that were acquired together, in the order of their offsets. Never empty. */
export class ShareBatch<K = Uint8Array, V = Uint8Array> implements Iterable<ShareRecord<K, V>> {
  readonly topic: string
  readonly partition: number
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
