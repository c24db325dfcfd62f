import { describeFailure } from '../describe-failure.ts'
import { chooseWorst, createHealth, type Health } from '../health.ts'
import { DeadLetterLimitError } from '../user-code/failure-policy.ts'
import { SLOW_MS } from '../user-code/handler-watch.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { Lifecycle } from './lifecycle.ts'
import type { ConsumerContext, Reading } from './reading.ts'

/** Derives a consumer's health from its current state, so that no report can outlast its cause. */
export function checkHealth(context: ConsumerContext, reading: Reading, lifecycle: Lifecycle): Health {
  return context.parts.watch.withDeadLetters(findWorst(context, reading, lifecycle))
}

function findWorst(context: ConsumerContext, reading: Reading, lifecycle: Lifecycle): Health {
  const { cluster, parts, waiter } = context
  const { failure } = reading
  if (waiter.isEnding) return createHealth('closed', 'the consumer was closed or its signal has aborted')
  if (failure !== undefined) return createHealth('failed', `reading has ended with ${describeFailure(failure.error)}`)
  const found = parts.watch.listObstacles(reading.busySinceMs)
  const nowMs = cluster.clock.monotonicMs()
  const busyMs = Math.round(nowMs - (reading.busySinceMs ?? nowMs))
  const busy = `the application has been busy with its current records for ${busyMs} ms`
  if (busyMs >= parts.config.maxPollIntervalMs)
    found.push(createHealth('hung-handler', `${busy}, which exceeds max.poll.interval.ms`))
  if (!lifecycle.isStarted) found.push(createHealth('starting', 'the consumer has not started reading'))
  const member = parts.group && parts.membership()
  if (member !== undefined && (member.committer === undefined || member.isJoining))
    found.push(createHealth('group', `joining the group ${parts.config.groupId}`))
  const missing = parts.subscribedNames().find((topic) => cluster.metadata.errors.has(topic))
  if (missing !== undefined) found.push(createHealth('topic', `the topic ${missing} is missing or cannot be described`))
  return chooseWorst([...found, ...parts.assignment.partitions.flatMap((one) => checkPartition(context, one) ?? [])])
}

function checkPartition({ cluster, parts }: ConsumerContext, partition: AssignedPartition): Health | undefined {
  const { offset, unmarkedCount } = partition.position
  const { stall, ends, wantedSinceMs = ends.ofSession?.knownMs } = partition.buffer
  if (partition.isPaused) return createHealth('paused', `${partition} is paused`)
  if (offset === undefined) return createHealth('starting', `looking up the position of ${partition}`)
  if (unmarkedCount >= (parts.unmarkedMax ?? Number.POSITIVE_INFINITY))
    return createHealth('marks', `${partition} has reached unmarkedRecordsMax`)
  if (stall !== undefined && offset <= stall.offset) {
    const { cause } = stall.error
    const reason = cause instanceof DeadLetterLimitError ? 'dead-letter-limit' : 'outage'
    return createHealth(reason, `${partition} at offset ${stall.offset}: ${describeFailure(cause)}`)
  }
  if (
    wantedSinceMs !== undefined &&
    cluster.clock.monotonicMs() - wantedSinceMs > SLOW_MS + 2 * parts.config.fetchMaxWaitMs
  )
    return createHealth('broker', `no broker serves ${partition}`)
  return undefined
}
