import type { StreamsGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { JOIN_EPOCH } from '../consumer/consumer-member.ts'
import { partitionsByEndpoint } from './endpoints.ts'
import type { Round } from './round.ts'
import { type Status, status } from './status.ts'
import type { StreamsMember } from './streams-member.ts'
import type { TaskOffsets } from './task-offsets.ts'
import { areTasksEqual, type Tasks, taskLists } from './tasks.ts'

interface Result {
  readonly before: StreamsMember
  readonly after: StreamsMember
  readonly owned: Tasks | undefined
  readonly delay: Status | undefined
  readonly report: TaskOffsets | undefined
}

/**
 * Builds a heartbeat response. Tasks and endpoints are included only if the member may not have them yet. Bumps the
 * endpoint information epoch if the endpoints change.
 */
export function responseTo(request: StreamsGroupHeartbeatRequest, { group, plan, settings }: Round, result: Result) {
  const { before, after, report } = result
  const isJoining = request.memberEpoch === JOIN_EPOCH
  const hasOtherTasks = isJoining || !areTasksEqual(before.assigned, after.assigned)
  const hasMoved = JSON.stringify(before.userEndpoint) !== JSON.stringify(after.userEndpoint)
  const hasOtherEndpoints = hasMoved || (hasOtherTasks && after.userEndpoint !== null)
  if (hasOtherEndpoints && !group.isEmpty) group.endpointsChanged()
  const needsEndpoints = hasOtherEndpoints || request.endpointInformationEpoch !== group.endpointsEpoch
  // A member whose reported tasks differ from its assignment may have missed the response that carried them.
  const isBehind = result.owned !== undefined && !areTasksEqual(result.owned, after.assigned)
  const stopper = group.shutdownRequestedBy ?? (request.shutdownApplication ? after.memberId : undefined)
  const shutdown =
    stopper === undefined
      ? undefined
      : status('SHUTDOWN_APPLICATION', `Member ${stopper.slice(0, 255)} has asked the application to shut down.`)
  return {
    ...(hasOtherTasks || isBehind ? taskLists(after.assigned) : undefined),
    memberId: after.memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: settings.heartbeatIntervalMs,
    acceptableRecoveryLag: report === undefined ? 0 : settings.acceptableRecoveryLag,
    taskOffsetIntervalMs: report === undefined ? 0 : settings.heartbeatIntervalMs,
    status: [result.delay, plan.obstacle, shutdown].filter((one) => one !== undefined),
    endpointInformationEpoch: group.endpointsEpoch,
    partitionsByUserEndpoint: needsEndpoints ? partitionsByEndpoint(group.membersWith(after), plan) : null,
  }
}
