import type { Logger, Random } from '@ottla/platform'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  LeaveGroupRequest,
  LeaveGroupRequestMemberIdentity,
  SyncGroupRequest,
} from '@ottla/protocol/messages'
import type { Outcome } from '../../shard.ts'
import { Decision } from '../decision.ts'
import type { GroupConfig } from '../group-config.ts'
import { groupMetadataRecord } from '../group-records.ts'
import type { GroupRequestContext } from '../group-request-context.ts'
import type { TopicView } from '../topic-view.ts'
import type { Waiters } from '../waiters.ts'
import type { ClassicGroup } from './classic-group.ts'
import { ClassicMember, type MemberProtocol, NO_ASSIGNMENT } from './classic-member.ts'
import { storedGroup } from './classic-records.ts'
import { validateMember } from './member-check.ts'
import { randomUuid } from './random-uuid.ts'
import { membersForLeader, NEW_MEMBER_TIMEOUT_MS, type Rebalancing } from './rebalancing.ts'
import {
  fitJoin,
  type JoinResponse,
  joinError,
  type LeaveResponse,
  type SyncResponse,
  syncError,
  UNKNOWN_MEMBER_ID,
} from './responses.ts'
import { findRebalanceReason } from './stale-assignment.ts'
import type { ClassicGroupState } from './state.ts'

/** Looks up and creates classic groups. */
export interface ClassicGroups {
  /** Returns the classic group, or `undefined` if it does not exist or has another type. */
  find(groupId: string): ClassicGroup | undefined
  /** Whether the id belongs to an active group of another type. */
  isTaken(groupId: string): boolean
  /** Creates a group, and adds the records for its creation to `decision`. */
  create(groupId: string, decision: Decision): ClassicGroup
}

export interface ClassicProtocolOptions {
  readonly groups: ClassicGroups
  readonly rebalancing: Rebalancing
  readonly waiters: Waiters
  readonly random: Random
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
}

/** The first JoinGroup version in which a new member gets its id before it joins (KIP-394). */
export const TWO_STEP_VERSION = 4
/** The first JoinGroup version in which a rejoining static leader can be told to skip the assignment (KIP-814). */
const SKIP_ASSIGNMENT_VERSION = 9
/** The first SyncGroup version that includes the protocol type and name. */
export const NAMED_PROTOCOL_VERSION = 5
/** The first LeaveGroup version that lists several members. */
export const LEAVE_BATCH_VERSION = 3

const heartbeatAnswers: Record<ClassicGroupState, ErrorName> = {
  Empty: 'UNKNOWN_MEMBER_ID',
  PreparingRebalance: 'REBALANCE_IN_PROGRESS',
  CompletingRebalance: 'NONE',
  Stable: 'NONE',
  Dead: 'COORDINATOR_NOT_AVAILABLE',
}

/** Handles JoinGroup, SyncGroup, Heartbeat and LeaveGroup for classic groups. */
export class ClassicProtocol {
  readonly #groups: ClassicGroups
  readonly #rebalancing: Rebalancing
  readonly #waiters: Waiters
  readonly #random: Random
  readonly #logger: Logger
  readonly #config: () => GroupConfig
  readonly #topics: () => TopicView

  constructor({ groups, rebalancing, waiters, random, logger, config, topics }: ClassicProtocolOptions) {
    this.#groups = groups
    this.#rebalancing = rebalancing
    this.#waiters = waiters
    this.#random = random
    this.#logger = logger
    this.#config = config
    this.#topics = topics
  }

  // ---- JoinGroup ----

  join(request: JoinGroupRequest, context: GroupRequestContext): Outcome<JoinResponse> {
    const decision = new Decision()
    const answer = this.#join({ request, context, decision })
    const fit = (response: JoinResponse) => fitJoin(response, context.apiVersion)
    return decision.outcome(answer instanceof Promise ? answer.then(fit) : fit(answer))
  }

  #join(joining: Joining): JoinResponse | Promise<JoinResponse> {
    const { request, decision } = joining
    const { groupId, memberId, sessionTimeoutMs } = request
    const { sessionTimeoutMinMs, sessionTimeoutMaxMs } = this.#config()
    if (groupId === '') return joinError('INVALID_GROUP_ID', memberId)
    if (sessionTimeoutMs < sessionTimeoutMinMs || sessionTimeoutMs > sessionTimeoutMaxMs) {
      return joinError('INVALID_SESSION_TIMEOUT', memberId)
    }
    if (this.#groups.isTaken(groupId)) return joinError('INCONSISTENT_GROUP_PROTOCOL')
    let group = this.#groups.find(groupId)
    if (group === undefined) {
      if (memberId !== UNKNOWN_MEMBER_ID) return joinError('UNKNOWN_MEMBER_ID', memberId)
      if (request.protocolType === '' || request.protocols.length === 0) {
        return joinError('INCONSISTENT_GROUP_PROTOCOL')
      }
      group = this.#groups.create(groupId, decision)
    }
    // A restarted static member has no member id, but takes no further room.
    const instanceId = memberId === UNKNOWN_MEMBER_ID ? request.groupInstanceId : null
    const replacedId = instanceId === null ? undefined : group.memberIdOf(instanceId)
    if (!this.#hasRoom(group, replacedId ?? memberId)) {
      const isMember = group.members.has(memberId)
      this.#rebalancing.remove(group, memberId, decision)
      if (isMember) this.#rebalancing.completeIfAllJoined(group, decision)
      return joinError('GROUP_MAX_SIZE_REACHED')
    }
    return memberId === UNKNOWN_MEMBER_ID ? this.#joinAsNew(group, joining) : this.#joinAgain(group, joining)
  }

  #hasRoom(group: ClassicGroup, memberId: string): boolean {
    const { groupSizeMax } = this.#config()
    switch (group.state) {
      case 'Empty':
      case 'Dead':
        return true
      case 'PreparingRebalance':
        // Count only the members that have rejoined, so that a group can shrink after `group.max.size` is lowered.
        return group.members.get(memberId)?.joining !== undefined || group.joiningCount < groupSizeMax
      case 'CompletingRebalance':
      case 'Stable':
        return group.members.has(memberId) || group.members.size < groupSizeMax
    }
  }

  #joinAsNew(group: ClassicGroup, joining: Joining): JoinResponse | Promise<JoinResponse> {
    const { request, context } = joining
    const { groupInstanceId } = request
    if (!group.accepts(request.protocolType, request.protocols)) return joinError('INCONSISTENT_GROUP_PROTOCOL')
    const newId = `${groupInstanceId ?? context.clientId}-${randomUuid(this.#random)}`
    if (groupInstanceId !== null) {
      const knownId = group.memberIdOf(groupInstanceId)
      return knownId === undefined
        ? this.#addMember(group, newId, joining)
        : this.#replaceStatic(group, { knownId, newId }, joining)
    }
    if (context.apiVersion < TWO_STEP_VERSION) return this.#addMember(group, newId, joining)
    this.#rebalancing.holdId(group, newId, request.sessionTimeoutMs)
    return joinError('MEMBER_ID_REQUIRED', newId)
  }

  #joinAgain(group: ClassicGroup, joining: Joining): JoinResponse | Promise<JoinResponse> {
    const { request } = joining
    const { memberId, groupInstanceId, protocols } = request
    if (!group.accepts(request.protocolType, protocols)) return joinError('INCONSISTENT_GROUP_PROTOCOL', memberId)
    if (group.pendingJoins.has(memberId)) {
      // Only dynamic members get a pending member id.
      if (groupInstanceId !== null) return joinError('UNKNOWN_MEMBER_ID', memberId)
      return this.#addMember(group, memberId, joining)
    }
    const rejection = validateMember(group, memberId, groupInstanceId)
    if (rejection !== undefined) return joinError(rejection, memberId)
    const member = group.members.get(memberId)!
    switch (group.state) {
      case 'PreparingRebalance':
        return this.#updateMember(group, member, joining)
      case 'CompletingRebalance':
        // The member most likely missed its JoinGroup response, so send it again.
        if (member.hasSameProtocols(protocols)) return currentGeneration(group, memberId, group.leaderId === memberId)
        return this.#updateMember(group, member, joining)
      case 'Stable':
        // A rejoining leader always triggers a rebalance: it may know of changes that are not in its metadata, such as
        // new partitions.
        if (group.leaderId === memberId || !member.hasSameProtocols(protocols)) {
          return this.#updateMember(group, member, joining)
        }
        return currentGeneration(group, memberId, false)
      case 'Empty':
      case 'Dead':
        return joinError('UNKNOWN_MEMBER_ID', memberId)
    }
  }

  #addMember(group: ClassicGroup, memberId: string, joining: Joining): Promise<JoinResponse> {
    const { request, context, decision } = joining
    const { groupInstanceId: instanceId } = request
    const { clientId, clientHost } = context
    const member = new ClassicMember({ memberId, instanceId, clientId, clientHost }, memberSettingsOf(joining))
    member.isNew = true
    if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.hasNewMembers = true
    group.add(member, request.protocolType)
    const response = this.#wait(group, member, joining)
    // A new member gets a separate timeout instead of its session timeout, because it does not know its member id yet
    // and cannot send heartbeats.
    this.#rebalancing.resetSession(group, member, NEW_MEMBER_TIMEOUT_MS)
    const reason = `new member ${memberId} joins: ${request.reason ?? NO_REASON}`
    this.#rebalancing.prepareOrComplete(group, reason, decision)
    return response
  }

  #updateMember(group: ClassicGroup, member: ClassicMember, joining: Joining): Promise<JoinResponse> {
    group.change(member, memberSettingsOf(joining))
    const response = this.#wait(group, member, joining)
    const reason = `member ${member.memberId} joins again: ${joining.request.reason ?? NO_REASON}`
    this.#rebalancing.prepareOrComplete(group, reason, joining.decision)
    return response
  }

  #replaceStatic(
    group: ClassicGroup,
    ids: { knownId: string; newId: string },
    joining: Joining,
  ): JoinResponse | Promise<JoinResponse> {
    const { request, context, decision } = joining
    const old = group.members.get(ids.knownId)!
    const leaderBefore = group.leaderId
    const { clientId, clientHost } = old
    const by = new ClassicMember(
      { memberId: ids.newId, instanceId: request.groupInstanceId, clientId, clientHost },
      memberSettingsOf(joining),
    )
    by.assignment = old.assignment
    this.#rebalancing.replace(group, old, by, decision)
    this.#logger.info(
      { groupId: group.groupId, instanceId: by.instanceId, memberId: by.memberId, before: old.memberId },
      'static member rejoined',
    )
    if (group.state !== 'Stable') {
      const response = this.#wait(group, by, joining)
      this.#rebalancing.prepareOrComplete(group, `static member ${by.memberId} has rejoined`, decision)
      return response
    }
    const reason = findRebalanceReason(group, old, by, this.#topics())
    if (reason !== undefined) {
      const response = this.#wait(group, by, joining)
      this.#rebalancing.prepare(group, `static member ${by.memberId} ${reason}`, decision)
      return response
    }
    // Only the member id changes, so no rebalance is needed.
    const waiter = this.#waiters.add<JoinResponse>(joinError('NOT_COORDINATOR', by.memberId))
    const response = staticRejoinResponse(group, by.memberId, { leaderBefore, version: context.apiVersion })
    decision.records.push(groupMetadataRecord(group.groupId, storedGroup(group)))
    decision.afterCommit(() => waiter.settle(response))
    decision.insteadIfTooLarge(() => {
      const other = new Decision()
      this.#rebalancing.prepareOrComplete(group, 'a static member rejoined and could not be stored', other)
      other.afterCommit(() => waiter.settle(joinError('UNKNOWN_SERVER_ERROR')))
      return other
    })
    return waiter.response
  }

  #wait(group: ClassicGroup, member: ClassicMember, { decision }: Joining): Promise<JoinResponse> {
    const waiter = this.#waiters.add<JoinResponse>(joinError('NOT_COORDINATOR', member.memberId))
    const before = group.awaitJoin(member, waiter)
    if (before !== undefined) {
      decision.afterCommit(() => before.settle(joinError('REBALANCE_IN_PROGRESS', member.memberId)))
    }
    return waiter.response
  }

  // ---- SyncGroup ----

  sync(request: SyncGroupRequest, context: GroupRequestContext): Outcome<SyncResponse> {
    const decision = new Decision()
    const response = this.#sync(request, context, decision)
    return decision.outcome(response)
  }

  #sync(
    request: SyncGroupRequest,
    context: GroupRequestContext,
    decision: Decision,
  ): SyncResponse | Promise<SyncResponse> {
    const { groupId, memberId, groupInstanceId, protocolType, protocolName } = request
    if (groupId === '') return syncError('INVALID_GROUP_ID')
    if (context.apiVersion >= NAMED_PROTOCOL_VERSION && (protocolType === null || protocolName === null)) {
      return syncError('INCONSISTENT_GROUP_PROTOCOL')
    }
    const group = this.#groups.find(groupId)
    if (group === undefined) return syncError('UNKNOWN_MEMBER_ID')
    const rejection = validateMember(group, memberId, groupInstanceId)
    if (rejection !== undefined) return syncError(rejection)
    if (request.generationId !== group.generation) return syncError('ILLEGAL_GENERATION')
    if (differ(protocolType, group.protocolType) || differ(protocolName, group.protocolName)) {
      return syncError('INCONSISTENT_GROUP_PROTOCOL')
    }
    const member = group.members.get(memberId)!
    switch (group.state) {
      case 'PreparingRebalance':
        return syncError('REBALANCE_IN_PROGRESS')
      case 'CompletingRebalance':
        return this.#awaitAssignment(group, member, request, decision)
      case 'Stable': {
        this.#rebalancing.synced(group, memberId)
        this.#rebalancing.resetSession(group, member)
        const { protocolType, protocolName } = group
        return { errorCode: errorCodes.NONE, protocolType, protocolName, assignment: member.assignment }
      }
      case 'Empty':
      case 'Dead':
        return syncError('UNKNOWN_MEMBER_ID')
    }
  }

  #awaitAssignment(
    group: ClassicGroup,
    member: ClassicMember,
    request: SyncGroupRequest,
    decision: Decision,
  ): Promise<SyncResponse> {
    const waiter = this.#waiters.add<SyncResponse>(syncError('NOT_COORDINATOR'))
    const before = member.syncing
    if (before !== undefined) decision.afterCommit(() => before.settle(syncError('REBALANCE_IN_PROGRESS')))
    member.syncing = waiter
    this.#rebalancing.synced(group, member.memberId)
    if (group.leaderId === member.memberId && !group.isStoringAssignment) {
      this.#storeAssignment(group, request.assignments, decision)
    }
    return waiter.response
  }

  #storeAssignment(group: ClassicGroup, given: SyncGroupRequest['assignments'], decision: Decision): void {
    const { groupId, generation } = group
    const assignments = new Map<string, Uint8Array>()
    for (const memberId of group.members.keys()) assignments.set(memberId, NO_ASSIGNMENT)
    // Copy the assignments, because they are views of the request buffer.
    for (const { memberId, assignment } of given) {
      if (assignments.has(memberId)) assignments.set(memberId, assignment.slice())
    }
    const isCurrent = () => group.state === 'CompletingRebalance' && group.generation === generation
    decision.records.push(groupMetadataRecord(groupId, storedGroup(group, assignments)))
    decision.afterCommit(() => {
      if (isCurrent()) this.#rebalancing.handOutAssignments(group, assignments)
    })
    decision.insteadIfTooLarge(() => {
      const other = new Decision()
      this.#logger.warn({ groupId, generation }, 'group is too large to be stored')
      this.#rebalancing.assignmentFailed(group, 'UNKNOWN_SERVER_ERROR', other)
      return other
    })
    group.isStoringAssignment = true
  }

  // ---- Heartbeat, LeaveGroup ----

  heartbeat(request: HeartbeatRequest): ErrorName {
    const { groupId, memberId, groupInstanceId, generationId } = request
    if (groupId === '') return 'INVALID_GROUP_ID'
    const group = this.#groups.find(groupId)
    if (group === undefined) return 'UNKNOWN_MEMBER_ID'
    const rejection = validateMember(group, memberId, groupInstanceId)
    if (rejection !== undefined) return rejection
    if (generationId !== group.generation) return 'ILLEGAL_GENERATION'
    this.#rebalancing.resetSession(group, group.members.get(memberId)!)
    return heartbeatAnswers[group.state]
  }

  leave(request: LeaveGroupRequest, context: GroupRequestContext): Outcome<LeaveResponse> {
    const decision = new Decision()
    const isBatch = context.apiVersion >= LEAVE_BATCH_VERSION
    const leaving = isBatch ? request.members : [{ memberId: request.memberId, groupInstanceId: null, reason: null }]
    const group = this.#groups.find(request.groupId)
    if (request.groupId === '') return decision.outcome({ errorCode: errorCodes.INVALID_GROUP_ID })
    const answers = leaving.map(
      (identity): ErrorName => (group === undefined ? 'UNKNOWN_MEMBER_ID' : this.#leave(group, identity, decision)),
    )
    const left = answers.filter((errorName) => errorName === 'NONE').length
    if (group !== undefined && left > 0 && group.state !== 'Empty') {
      this.#rebalancing.prepareOrComplete(group, `${left} members have left`, decision)
    }
    if (!isBatch) return decision.outcome({ errorCode: errorCodes[answers[0]!] })
    const members = leaving.map(({ memberId, groupInstanceId }, index) => ({
      memberId,
      groupInstanceId,
      errorCode: errorCodes[answers[index]!],
    }))
    return decision.outcome({ errorCode: errorCodes.NONE, members })
  }

  #leave(group: ClassicGroup, identity: LeaveGroupRequestMemberIdentity, decision: Decision): ErrorName {
    const { memberId, groupInstanceId, reason } = identity
    let leavingId = memberId
    if (memberId === UNKNOWN_MEMBER_ID) {
      // An admin client removes a static member by instance id, without knowing its member id.
      const staticId = groupInstanceId === null ? undefined : group.memberIdOf(groupInstanceId)
      if (staticId === undefined) return 'UNKNOWN_MEMBER_ID'
      leavingId = staticId
    } else if (!group.pendingJoins.has(memberId)) {
      const rejection = validateMember(group, memberId, groupInstanceId)
      if (rejection !== undefined) return rejection
    }
    this.#rebalancing.remove(group, leavingId, decision)
    this.#logger.info(
      {
        groupId: group.groupId,
        memberId: leavingId,
        instanceId: groupInstanceId,
        reason: reasonForLog(reason),
      },
      'member has left',
    )
    return 'NONE'
  }
}

interface Joining {
  readonly request: JoinGroupRequest
  readonly context: GroupRequestContext
  readonly decision: Decision
}

const NO_REASON = 'not provided'
const REASON_LENGTH_MAX = 255

/** Returns a client's join or leave reason, truncated for the log. */
export function reasonForLog(reason: string | null): string {
  return (reason ?? NO_REASON).slice(0, REASON_LENGTH_MAX)
}

function memberSettingsOf({ request, context }: Joining) {
  const { sessionTimeoutMs, protocols } = request
  return {
    sessionTimeoutMs,
    rebalanceTimeoutMs: context.apiVersion === 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs,
    protocols: copyProtocols(protocols),
  }
}

/** Copies the protocols out of the request buffer. Drops duplicate names, which would be counted twice. */
export function copyProtocols(protocols: JoinGroupRequest['protocols']): MemberProtocol[] {
  const kept = new Map<string, MemberProtocol>()
  for (const { name, metadata } of protocols) {
    if (!kept.has(name)) kept.set(name, { name, metadata: metadata.slice() })
  }
  return [...kept.values()]
}

function currentGeneration(group: ClassicGroup, memberId: string, withMembers: boolean): JoinResponse {
  const { generation, protocolType, protocolName, leaderId } = group
  return {
    errorCode: errorCodes.NONE,
    memberId,
    generationId: generation,
    protocolType,
    protocolName,
    leader: leaderId ?? '',
    members: withMembers ? membersForLeader(group) : [],
  }
}

function staticRejoinResponse(
  group: ClassicGroup,
  memberId: string,
  { leaderBefore, version }: { leaderBefore: string | null; version: number },
): JoinResponse {
  const response = currentGeneration(group, memberId, false)
  // A client whose JoinGroup version has no `skipAssignment` is sent the previous leader's member id, so that it does
  // not act as the leader and compute an assignment.
  if (version < SKIP_ASSIGNMENT_VERSION) return { ...response, leader: leaderBefore ?? '' }
  const isLeader = group.leaderId === memberId
  return { ...response, members: isLeader ? membersForLeader(group) : [], skipAssignment: isLeader }
}

function differ(asked: string | null, found: string | null): boolean {
  return asked !== null && found !== null && asked !== found
}
