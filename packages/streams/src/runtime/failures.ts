import { AssertionError, messageOf } from '@ottla/platform'
import { StreamsError, type StreamsErrorKind } from '../errors.ts'
import { isPromise } from '../maybe-promise.ts'
import { ProcessingFailure } from '../operators/processing-failure.ts'
import { notSynchronous } from '../operators/synchronous.ts'
import { toBytes } from '../serde-calls.ts'
import { deadLetterOf } from './dead-letters.ts'
import type { DeadLetter, FailedRecord, FailureHandler } from './settings.ts'
import type { RecordToProcess, RecordToWrite } from './task-host.ts'
import type { TaskWork } from './task-work.ts'

export interface Failure {
  readonly kind: StreamsErrorKind
  readonly step: string
  /** The start of the error message, which says what failed. */
  readonly what: string
  readonly source: RecordToProcess | undefined
  readonly error: unknown
}

/** Calls the exception handler and writes the dead letters. Throws unless the handler skips the record. */
export function handleFailure(task: TaskWork, handler: FailureHandler, failure: Failure): void {
  const { kind, what, source, error } = failure
  // A bug is not the fault of the record, and may have left the stores wrong.
  if (error instanceof AssertionError) throw error
  const { deadLetterTopic } = task.settings
  const place = source === undefined ? '' : ` at ${source.topic}-${source.partition}, offset ${source.offset}`
  const message = `${what}${place}: ${messageOf(error)}`
  const { response, letters } = callHandler(handler, failedRecord(task.id, failure), error, message)
  if (letters !== undefined) for (const letter of letters) task.host.send(letter)
  else if (deadLetterTopic !== undefined && source !== undefined) {
    task.host.send(deadLetterOf(deadLetterTopic, source, error))
  }
  if (response === 'fail') throw new ProcessingFailure(kind, message, { cause: error })
  task.droppedCount++
  task.host.warn(`${what}${place}; skipping the record`, error)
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
