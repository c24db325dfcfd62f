import { StreamsError } from '../errors.ts'
import type { TimestampExtractor } from '../topology/topology-node.ts'

/** Uses the record's timestamp, and fails if it is negative. This is the default extractor. */
export const failOnInvalidTimestamp: TimestampExtractor = ({ timestamp, topic, partition, offset }) => {
  if (timestamp >= 0) return timestamp
  throw new StreamsError(
    'processing',
    `the record at ${topic}-${partition}, offset ${offset}, has no valid timestamp: ${timestamp}`,
  )
}

/** Uses the record's timestamp, and skips records whose timestamp is negative. */
export const logAndSkipOnInvalidTimestamp: TimestampExtractor = ({ timestamp }) => timestamp

/** Uses the record's timestamp or, if that is negative, the largest timestamp of its partition so far. */
export const usePartitionTimeOnInvalidTimestamp: TimestampExtractor = ({ timestamp, topic }, partitionTime) => {
  if (timestamp >= 0) return timestamp
  if (partitionTime >= 0) return partitionTime
  throw new StreamsError('processing', `the first record of ${topic} has no valid timestamp: ${timestamp}`)
}

/** Uses the wall-clock time at which the record is read. */
export const wallclockTimestamp: TimestampExtractor = (_record, _partitionTime, now) => now
