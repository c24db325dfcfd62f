import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../maybe-promise.ts'
import type { StoreHost } from '../state/store-builder.ts'

/** A record as it comes from, or goes to, a broker. */
export interface BareRecord {
  readonly topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: RecordHeader[]
}

export interface RecordToProcess extends BareRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
}

export interface RecordToWrite extends BareRecord {
  /** Undefined leaves it to the producer. */
  readonly partition: number | undefined
  readonly timestamp: number | undefined
}

export type Serialized = Uint8Array | string | null

/** A topic that one sink of a task writes to. */
export interface SinkTopic {
  readonly topic: string
  readonly step: string
  recordCount: number
  /** Of keys and values; text counts one byte for each character. */
  byteCount: number
  /** Asks the production exception handler. Throws unless the task continues without the record. */
  onRefused(source: RecordToProcess | undefined, error: unknown): void
}

/** A result in the form that the producer takes, which encodes text straight into its batch. */
export interface SinkRecord {
  readonly target: SinkTopic
  readonly key: Serialized
  readonly value: Serialized
  readonly headers: RecordHeader[]
  readonly timestampMs: number
  readonly partition: number | undefined
  readonly source: RecordToProcess | undefined
}

/** What a task needs of the world around it. */
export interface TaskHost extends StoreHost {
  readonly applicationId: string
  now(): number
  readonly monotonicMs?: () => number
  /** Keeps the order of the calls for each partition. */
  send(record: RecordToWrite): void
  /** Takes the results of sinks in place of `send`, without a copy. */
  sendResult?(record: SinkRecord): void
  partitionCount(topic: string): MaybePromise<number>
  /** Waits before the next attempt during an outage, and returns how long. Undefined means that the task must give up. */
  waitForRetry?(waitedMs: number, error: unknown, failureCount: number): Promise<number | undefined>
  /** Tells of records that were dropped or skipped, and why. */
  warn(message: string, error?: unknown): void
}
