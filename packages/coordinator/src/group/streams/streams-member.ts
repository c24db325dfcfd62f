import { NO_TASKS, type TaskId, type Tasks } from './tasks.ts'

export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** The metadata that a member reports in its heartbeats. */
export interface MemberMetadata {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topologyEpoch: number
  /** Identifies the application instance. Its threads are separate members that share a state directory. */
  readonly processId: string
  /** The address at which the instance serves interactive queries. */
  readonly userEndpoint: Endpoint | null
  readonly clientTags: { key: string; value: string }[]
}

/**
 * The member states, with Kafka's names. UNRELEASED_TASKS means that the member is at the target epoch and waits for
 * others to revoke tasks.
 */
export type MemberState = 'STABLE' | 'UNREVOKED_TASKS' | 'UNRELEASED_TASKS' | 'UNKNOWN'

/** A member's progress towards its target assignment. */
export interface CurrentAssignment {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assigned: Tasks
  /** The tasks that the member was told to revoke and has not confirmed yet. */
  readonly revoking: Tasks
  /** The member epoch at which each active task, assigned or being revoked, was given to the member. */
  readonly activeSince: ReadonlyMap<TaskId, number>
}

/** A member of a streams group, that is, one stream thread. It is immutable. */
export interface StreamsMember extends MemberMetadata, CurrentAssignment {
  readonly memberId: string
}

export const NO_ASSIGNMENT: CurrentAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: -1,
  state: 'STABLE',
  assigned: NO_TASKS,
  revoking: NO_TASKS,
  activeSince: new Map(),
}

export function newStreamsMember(memberId: string): StreamsMember {
  return {
    ...NO_ASSIGNMENT,
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: [],
  }
}

export function metadataOf(member: MemberMetadata): MemberMetadata {
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, topologyEpoch, processId } = member
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    topologyEpoch,
    processId,
    userEndpoint: member.userEndpoint && { host: member.userEndpoint.host, port: member.userEndpoint.port },
    clientTags: member.clientTags.map(({ key, value }) => ({ key, value })),
  }
}

export function haveSameMetadata(one: MemberMetadata, other: MemberMetadata): boolean {
  return JSON.stringify(metadataOf(one)) === JSON.stringify(metadataOf(other))
}

/** Compares the metadata that an assignment depends on. A static member may change the rest without a rebalance. */
export function haveSamePlacement(
  one: MemberMetadata,
  { processId, rackId, clientTags, topologyEpoch }: MemberMetadata,
): boolean {
  return haveSameMetadata(one, { ...one, processId, rackId, clientTags, topologyEpoch })
}
