import { DataError, type SinkContext, type SinkRecord } from '@ottla/connect'
import { messageOf } from '@ottla/platform'

/** Creates a DataError that adds the record's topic, partition and offset to an error's message. */
export function recordError(record: SinkRecord, error: unknown): DataError {
  const { originalTopic, originalPartition, originalOffset } = record
  return new DataError(`${originalTopic}-${originalPartition} at offset ${originalOffset}: ${messageOf(error)}`)
}

/**
 * Reports a DataError to the worker, which fails the task unless `errors.tolerance` is `all`. Other errors are
 * rethrown.
 */
export function reportBadRecord(context: SinkContext, record: SinkRecord, error: unknown): Promise<void> {
  if (!(error instanceof DataError)) throw error
  return context.reportError(record, recordError(record, error))
}
