import { messageOf } from '@ottla/platform'
import { StreamsError, type StreamsErrorKind } from '../errors.ts'
import { isPromise } from '../maybe-promise.ts'
import { ProcessingFailure } from '../operators/processing-failure.ts'
import { notSynchronous } from '../operators/synchronous.ts'
import { toBytes } from '../serde-calls.ts'
import { deadLetterOf, withSteps } from './dead-letters.ts'
import type { Skip } from './setbacks.ts'
import type { DeadLetter, FailedRecord, FailureHandler, TaskSettings } from './settings.ts'
import type { RecordToProcess, RecordToWrite, TaskHost } from './task-host.ts'

export interface FailingTask {
  readonly id: string
  readonly host: TaskHost
  readonly settings: TaskSettings
}

export interface Failure {
  readonly kind: StreamsErrorKind
  readonly step: string
  /** The start of the error message, which says what failed. */
  readonly what: string
  /** The end of the warning, which says what follows if the handler continues. By default, a record is skipped. */
  readonly consequence?: string | undefined
  readonly source: RecordToProcess | undefined
  readonly error: unknown
}

/** Calls the exception handler, and returns its decision to skip the record. Otherwise writes the dead letters and throws. */
export function decideFailure(task: FailingTask, handler: FailureHandler, failure: Failure): Skip {
  const { kind, step, what, consequence = 'skipping the record', source, error } = failure
  const { deadLetterTopic, failedRecordEffects } = task.settings
  const place = source === undefined ? '' : ` at ${source.topic}-${source.partition}, offset ${source.offset}`
  const message = `${what}${place}: ${messageOf(error)}`
  const { response, letters: own } = callHandler(handler, failedRecord(task.id, failure), error, message)
  // Kafka Streams writes no dead letter for a failure without an input record.
  const hasLetter = deadLetterTopic !== undefined && (source !== undefined || failedRecordEffects === 'discard')
  const standard = hasLetter ? [deadLetterOf(deadLetterTopic, source, error)] : []
  // Without an input record, only the step tells where the error comes from.
  const letters = own ?? (source === undefined ? standard.map((letter) => withSteps(letter, [step])) : standard)
  if (response === 'continue') return { letters, warning: `${what}${place}; ${consequence}`, error }
  for (const letter of letters) task.host.send(letter)
  throw new ProcessingFailure(kind, message, { cause: error })
}

/**
 * Calls the handler. If the handler itself fails, the task ends, so that upstream nodes do not treat that error as
 * their own.
 */
function callHandler(handler: FailureHandler, failed: FailedRecord, error: unknown, message: string) {
  try {
    const answer = handler(failed, error)
    if (isPromise(answer)) {
      const cause = notSynchronous('the exception handler', answer)
      throw new StreamsError('config', "it must return 'fail' or 'continue' at once, not a promise", { cause })
    }
    const { response, deadLetters } = typeof answer === 'object' ? answer : { response: answer, deadLetters: undefined }
    if (response !== 'fail' && response !== 'continue') {
      throw new StreamsError('config', `it must return 'fail' or 'continue' at once, not ${String(response ?? answer)}`)
    }
    return { response, letters: deadLetters?.map((letter) => toWrite(letter, failed.timestamp)) }
  } catch (cause) {
    throw new ProcessingFailure('processing', `${message}; then its handler failed: ${messageOf(cause)}`, { cause })
  }
}

function toWrite({ topic, key = null, value, headers = [] }: DeadLetter, timestamp: number | undefined): RecordToWrite {
  const bytesOf = (data: Uint8Array | string | null) => (data === null ? null : toBytes(data))
  return { topic, timestamp, partition: undefined, key: bytesOf(key), value: bytesOf(value), headers: [...headers] }
}

function failedRecord(taskId: string, { step, source }: Failure): FailedRecord {
  const { topic, partition, offset, timestamp, headers = [], key = null, value = null } = source ?? {}
  return { topic, partition, offset, timestamp, headers, key, value, taskId, step }
}
