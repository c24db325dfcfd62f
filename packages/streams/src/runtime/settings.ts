import type { RecordHeader } from '@ottla/protocol/record'
import type { TimestampExtractor } from '../topology/topology-node.ts'
import { failOnInvalidTimestamp } from './timestamps.ts'

/** Whether a failed record stops the thread (`fail`) or is skipped (`continue`). */
export type FailureResponse = 'fail' | 'continue'

/** Describes a failure to an exception handler. In a punctuation, the fields of the input record are undefined. */
export interface FailedRecord {
  /** The topic of the input record. */
  readonly topic: string | undefined
  /** The partition of the input record. */
  readonly partition: number | undefined
  /** The offset of the input record. */
  readonly offset: number | undefined
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number | undefined
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
  /**
   * The serialized key of the input record. Key and value are null for an update that `suppress` has restored from its
   * changelog.
   */
  readonly key: Uint8Array | null
  /** The serialized value, or null for a tombstone. */
  readonly value: Uint8Array | null
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly taskId: string
  /** The name of the topology node that failed. */
  readonly step: string
}

/** A dead letter record that an exception handler returns. */
export interface DeadLetter {
  /** The topic to which the dead letter is written. */
  readonly topic: string
  /** The key. A string is written as UTF-8. Default: null. */
  readonly key?: Uint8Array | string | null | undefined
  /** The value, or null for a tombstone. A string is written as UTF-8. */
  readonly value: Uint8Array | string | null
  /** The headers of the record. Default: none. */
  readonly headers?: readonly RecordHeader[] | undefined
}

/** A handler's response with its own dead letters, which replace the default one for `deadLetterTopic`. */
export interface FailureDecision {
  /** Whether to continue with the next record, or to fail. */
  readonly response: FailureResponse
  /** The records to write as dead letters. */
  readonly deadLetters: readonly DeadLetter[]
}

/** Decides what happens after a record has failed. It must be synchronous. */
export type FailureHandler = (failed: FailedRecord, error: unknown) => FailureResponse | FailureDecision

/** A record that was skipped because of its timestamp. */
export interface UntimelyRecord {
  /** `late` if its window had closed, and `ahead` if it is more than `maxTimestampAheadMs` in the future. */
  readonly reason: 'late' | 'ahead'
  /** A description of why the record was skipped. */
  readonly message: string
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly taskId: string
  /** The name of the topology node that skipped the record. Key and value are as that node received them. */
  readonly step: string
  /** The key of the record. */
  readonly key: unknown
  /** The value of the record. */
  readonly value: unknown
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number
}

/** Settings for record processing, shared by `KafkaStreams` and `TopologyTestDriver`. */
export interface TaskSettings {
  /** The total size of the record caches of all stores. 0 disables caching. Default: 10 MiB. */
  readonly cacheMaxBytes: number
  /** Returns the event time of a record whose source has no `timestamps`. Default: `failOnInvalidTimestamp`. */
  readonly defaultTimestampExtractor: TimestampExtractor
  /** Called for input records that cannot be deserialized. Default: `fail`. */
  readonly deserializationExceptionHandler: FailureHandler
  /**
   * Called when a user function or processor throws. A skipped record is dropped only downstream of that node. Default:
   * `fail`.
   */
  readonly processingExceptionHandler: FailureHandler
  /** Called for results that cannot be serialized, or that the producer or a broker rejects. Default: `fail`. */
  readonly productionExceptionHandler: FailureHandler
  /** The topic that receives the input records of failures. */
  readonly deadLetterTopic?: string | undefined
  /**
   * What becomes of the writes that a record has made before it became a dead letter. With `discard`, it leaves none in
   * its task, or its dead letter says that it must not be replayed. Default: `keep`, as in Kafka Streams.
   */
  readonly failedRecordEffects?: 'keep' | 'discard' | undefined
  /** Whether `json()` rejects a value that JSON cannot hold, in stores and topics. */
  readonly strictJson?: boolean | undefined
  /** Whether a registry serde without its own `defaults` rejects a value that it would cut or misread. */
  readonly strictSchemas?: boolean | undefined
  /** Whether a task waits if an asynchronous function fails because of an outage. */
  readonly waitsForOutages?: boolean | undefined
  /** Recognizes further errors of asynchronous functions as outages. */
  readonly isTransient?: ((error: unknown) => boolean) | undefined
  /** The most dead letters that the asynchronous functions of a task may cause without a success in between. */
  readonly consecutiveDeadLettersMax?: number | undefined
  /** Input records with a timestamp further ahead of the wall clock are skipped. By default there is no limit. */
  readonly maxTimestampAheadMs?: number | undefined
  /** The topic that receives the input records that were late or too far ahead. */
  readonly lateRecordTopic?: string | undefined
  /** Called for each such record. If it returns a string, `lateRecordTopic` gets that value instead of the input record. */
  readonly untimelyRecordHandler?: ((record: UntimelyRecord) => string | undefined) | undefined
  /** Called for each record that a table, aggregate or join drops because its key or value is null. */
  readonly droppedRecordHandler?:
    | ((
        record: DroppedRecord & {
          /** The value of the record. */
          readonly value: unknown
        },
      ) => void)
    | undefined
  /** How often, in wall-clock time, operators scan for closed windows and unmatched join records. Default: 1000. */
  readonly emitIntervalMs: number
}

/** A record that a step could not use. The position is that of the input record, unless a punctuation produced it. */
export interface DroppedRecord {
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly taskId: string
  /** The name of the step that has dropped the record. */
  readonly step: string
  /** Which part of the record was null. */
  readonly missing: 'key' | 'value'
  /** The topic of the input record. */
  readonly topic: string | undefined
  /** The partition of the input record. */
  readonly partition: number | undefined
  /** The offset of the input record. */
  readonly offset: number | undefined
}

/** The exception handler that fails the thread. This is the default. */
export const fail: FailureHandler = () => 'fail'
/** The exception handler that logs a warning and skips the record. */
export const logAndContinue: FailureHandler = () => 'continue'

export const optionalTaskSettings = [
  'deadLetterTopic',
  'lateRecordTopic',
  'untimelyRecordHandler',
  'droppedRecordHandler',
]

export const defaultTaskSettings: TaskSettings = {
  cacheMaxBytes: 10 * 1024 * 1024,
  defaultTimestampExtractor: failOnInvalidTimestamp,
  deserializationExceptionHandler: fail,
  processingExceptionHandler: fail,
  productionExceptionHandler: fail,
  emitIntervalMs: 1000,
}

/** Returns whether a result that is rejected may be skipped, for which it must be kept until it is acknowledged. */
export function handlesRejections({ productionExceptionHandler, deadLetterTopic }: TaskSettings): boolean {
  return productionExceptionHandler !== fail || deadLetterTopic !== undefined
}
