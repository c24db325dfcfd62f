import { backoffAfter, OUTAGE_BACKOFF } from '@ottla/platform'
import type { Cluster } from '../../cluster.ts'
import { DeadLetterLimitError } from '../../user-code/failure-policy.ts'
import type { DeserializerUnavailableError } from '../records/record-decoder.ts'
import type { AssignedPartition } from './assigned-partition.ts'

/** Delays the next fetch of a partition whose deserializer is waiting for an outage to end. Other partitions continue. */
export function retryLater(
  { clock, random, logger }: Cluster,
  assigned: AssignedPartition,
  error: DeserializerUnavailableError,
): void {
  const { topic, partition } = assigned
  const { stall } = assigned.buffer
  const { offset } = error
  const attemptCount = stall?.offset === offset ? stall.attemptCount + 1 : 1
  assigned.buffer.stall = { offset, attemptCount, error }
  assigned.buffer.retryAtMs = clock.monotonicMs() + backoffAfter(attemptCount, { ...OUTAGE_BACKOFF, random })
  if (error.cause instanceof DeadLetterLimitError) return
  logger?.warn({ topic, partition, offset, attemptCount, error }, 'a deserializer is unavailable; retrying the record')
}
