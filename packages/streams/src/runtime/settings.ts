import type { RecordHeader } from '@ottla/protocol/record'
import type { TimestampExtractor } from '../topology/topology-node.ts'
import { failOnInvalidTimestamp } from './timestamps.ts'

/** What becomes of a record that could not be worked on. */
export type FailureResponse = 'fail' | 'continue'

/** The fields of the input record are undefined in a punctuation. */
export interface FailedRecord {
  readonly topic: string | undefined
  readonly partition: number | undefined
  readonly offset: number | undefined
  readonly timestamp: number | undefined
  readonly headers: readonly RecordHeader[]
  /** The bytes of the input record. They are null for a change that `suppress` has restored from its changelog. */
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly taskId: string
  /** The step of the topology. */
  readonly step: string
}

/** A record that a handler writes about a failure. */
export interface DeadLetter {
  readonly topic: string
  readonly key?: Uint8Array | string | null | undefined
  readonly value: Uint8Array | string | null
  readonly headers?: readonly RecordHeader[] | undefined
}

/** A response with the handler's own dead letters. They replace the one for `deadLetterTopic`. */
export interface FailureDecision {
  readonly response: FailureResponse
  readonly deadLetters: readonly DeadLetter[]
}

export type FailureHandler = (failed: FailedRecord, error: unknown) => FailureResponse | FailureDecision

/** Settings that decide what a task makes of its records, the same in a test and in an application. */
export interface TaskSettings {
  /** Bytes that caches of all stores may hold back until the next commit. */
  readonly cacheMaxBytes: number
  readonly defaultTimestampExtractor: TimestampExtractor
  /** Asked about records whose bytes are not what the serde reads. */
  readonly deserializationExceptionHandler: FailureHandler
  /** Asked when a function or processor throws. Only what stands behind that step does without the record. */
  readonly processingExceptionHandler: FailureHandler
  /** Asked about results that have no bytes, and about those that brokers refuse. */
  readonly productionExceptionHandler: FailureHandler
  /** Where the source records of failures go. */
  readonly deadLetterTopic?: string | undefined
  /** How often windows are looked through that emit when they close, and joins for records without a match. */
  readonly emitIntervalMs: number
}

export const fail: FailureHandler = () => 'fail'
export const logAndContinue: FailureHandler = () => 'continue'

export const defaultTaskSettings: TaskSettings = {
  cacheMaxBytes: 10 * 1024 * 1024,
  defaultTimestampExtractor: failOnInvalidTimestamp,
  deserializationExceptionHandler: fail,
  processingExceptionHandler: fail,
  productionExceptionHandler: fail,
  emitIntervalMs: 1000,
}
