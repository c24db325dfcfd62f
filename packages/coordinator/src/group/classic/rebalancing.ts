import { assert, type Clock, type Logger } from '@ottla/platform'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import type { GroupMeter } from '../../meters.ts'
import type { Outcome } from '../../shard.ts'
import { Decision } from '../decision.ts'
import type { GroupConfig } from '../group-config.ts'
import { groupMetadataRecord } from '../group-records.ts'
import type { GroupTimers } from '../group-timers.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { type JoinResponse, joinError, syncError } from './responses.ts'

export interface RebalancingOptions {
  readonly timers: GroupTimers
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly meter: GroupMeter
}

/**
 * The timeout of a new member's first JoinGroup. Such a member has no id to send heartbeats or leave with, so after
 * this time it is assumed to have given up.
 */
export const NEW_MEMBER_TIMEOUT_MS = 5 * 60_000

/**
 * Runs the rebalances of classic groups: all members join, the leader computes the assignment, and all members fetch
 * it with SyncGroup. A member that misses a deadline is removed.
 *
 *   prepare ---- all have joined, or timeout ----> completeJoin ---- leader's SyncGroup ----> Stable
 *
 * The methods change the group immediately, but respond to waiting members only after the records are committed.
 */
export class Rebalancing {
  readonly #timers: GroupTimers
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #config: () => GroupConfig
  readonly #meter: GroupMeter

  constructor({ timers, clock, logger, config, meter }: RebalancingOptions) {
    this.#timers = timers
    this.#clock = clock
    this.#logger = logger
    this.#config = config
    this.#meter = meter
  }

  /** Starts the session timers of a group that was loaded from the log. */
  resume(group: ClassicGroup): void {
    for (const member of group.members.values()) this.resetSession(group, member)
    if (group.members.size <= this.#config().groupSizeMax) return
    // `group.max.size` was probably lowered. Rebalance, so that the excess members are rejected.
    this.#timers.set(joinTimer(group), 0, () => {
      const decision = new Decision()
      if (canRebalance(group)) this.prepare(group, 'more members than group.max.size', decision)
      return decision.outcome(undefined)
    })
  }

  /**
   * Starts the session timers of a group that was downgraded from the consumer protocol. Starts a rebalance if `reason`
   * is given.
   */
  takeOver(group: ClassicGroup, reason: string | undefined): void {
    if (group.state === 'Dead') return
    for (const member of group.members.values()) this.resetSession(group, member)
    // A member may have joined since the downgrade, and already started the rebalance.
    if (reason === undefined || group.state !== 'Stable') return
    const decision = new Decision()
    this.prepare(group, reason, decision)
    assert(decision.records.length === 0, 'a rebalance completed before any member had rejoined')
  }

  /** Fails the pending requests of a group that was upgraded to the consumer protocol, so that its members rejoin. */
  rejectWaiters(group: ClassicGroup): void {
    for (const member of group.members.values()) {
      group.takeJoin(member)?.settle(joinError('REBALANCE_IN_PROGRESS', member.memberId))
      member.syncing?.settle(syncError('REBALANCE_IN_PROGRESS'))
      member.syncing = undefined
    }
  }

  // ---- the join phase ----

  /**
   * Starts a rebalance after a membership change or, if one is in progress, completes its join phase when all members
   * have joined.
   */
  prepareOrComplete(group: ClassicGroup, reason: string, decision: Decision): void {
    if (canRebalance(group)) this.prepare(group, reason, decision)
    else this.completeIfAllJoined(group, decision)
  }

  prepare(group: ClassicGroup, reason: string, decision: Decision): void {
    if (group.state === 'CompletingRebalance') this.#rejectSyncs(group, 'REBALANCE_IN_PROGRESS', decision)
    this.#timers.cancel(syncTimer(group))
    const isInitial = group.state === 'Empty'
    const { groupId, generation } = group
    this.#logger.info(
      { groupId, generation, state: group.state, reason: reason.slice(0, 255) },
      'group rebalance started',
    )
    group.transition('rebalance begins', this.#clock.now())
    if (isInitial) {
      // The members of a new group usually start together. The initial delay avoids one rebalance for each of them.
      const delayMs = this.#config().initialRebalanceDelayMs
      group.hasNewMembers = false
      this.#waitForMore(group, delayMs, Math.max(group.rebalanceTimeoutMs - delayMs, 0))
    } else if (group.haveAllJoined) {
      this.completeJoin(group, decision)
    } else {
      this.#timers.set(joinTimer(group), group.rebalanceTimeoutMs, () => this.#onJoinTimeout(group))
    }
  }

  completeIfAllJoined(group: ClassicGroup, decision: Decision): void {
    // The first rebalance of an empty group always waits for the initial delay.
    if (group.state !== 'PreparingRebalance' || group.previousState === 'Empty' || !group.haveAllJoined) return
    this.completeJoin(group, decision)
  }

  completeJoin(group: ClassicGroup, decision: Decision): void {
    this.#timers.cancel(joinTimer(group))
    for (const member of [...group.members.values()]) {
      // A static member that has not rejoined stays in the group until its session expires.
      if (member.joining === undefined && !member.isStatic) this.#drop(group, member)
    }
    if (group.members.size > 0 && !group.electLeader()) {
      this.#timers.set(joinTimer(group), group.rebalanceTimeoutMs, () => this.#onJoinTimeout(group))
      return
    }
    const nowMs = this.#clock.now()
    group.beginGeneration(nowMs)
    const { groupId, generation, leaderId, protocolType, protocolName, members } = group
    this.#logger.info({ groupId, generation, members: members.size, leaderId }, 'group has a new generation')
    if (group.state === 'Empty') {
      const value = { protocolType: protocolType ?? '', generation, protocol: null, leader: null, members: [] }
      decision.records.push(groupMetadataRecord(groupId, { ...value, currentStateTimestamp: nowMs }))
      return
    }
    assert(leaderId !== null && members.has(leaderId), 'the leader of a generation is one of its members')
    const profiles = membersForLeader(group)
    for (const member of members.values()) {
      this.#answerJoin(group, member, decision, {
        errorCode: errorCodes.NONE,
        memberId: member.memberId,
        generationId: generation,
        protocolType,
        protocolName,
        leader: leaderId,
        members: member.memberId === leaderId ? profiles : [],
      })
      this.resetSession(group, member)
      member.isNew = false
      group.pendingSyncs.add(member.memberId)
    }
    this.#timers.set(syncTimer(group), group.rebalanceTimeoutMs, () => this.#onSyncTimeout(group, generation))
  }

  #waitForMore(group: ClassicGroup, delayMs: number, remainingMs: number): void {
    this.#timers.set(joinTimer(group), delayMs, () => {
      if (group.state !== 'PreparingRebalance') return new Decision().outcome(undefined)
      if (!group.hasNewMembers || remainingMs === 0) return this.#onJoinTimeout(group)
      group.hasNewMembers = false
      const nextMs = Math.min(this.#config().initialRebalanceDelayMs, remainingMs)
      this.#waitForMore(group, nextMs, Math.max(remainingMs - nextMs, 0))
      return new Decision().outcome(undefined)
    })
  }

  #onJoinTimeout(group: ClassicGroup): Outcome<void> {
    const decision = new Decision()
    if (group.state === 'PreparingRebalance') this.completeJoin(group, decision)
    return decision.outcome(undefined)
  }

  #onSyncTimeout(group: ClassicGroup, generation: number): Outcome<void> {
    const decision = new Decision()
    const isWaiting = group.state === 'CompletingRebalance' || group.state === 'Stable'
    if (isWaiting && group.generation === generation && group.pendingSyncs.size > 0) {
      const late = [...group.pendingSyncs]
      for (const memberId of late) this.remove(group, memberId, decision)
      this.prepare(group, `${late.length} members did not send SyncGroup in time`, decision)
    }
    return decision.outcome(undefined)
  }

  // ---- assignments ----

  /** Records that a member has sent its SyncGroup request. */
  synced(group: ClassicGroup, memberId: string): void {
    group.pendingSyncs.delete(memberId)
    if (group.pendingSyncs.size === 0) this.#timers.cancel(syncTimer(group))
  }

  handOutAssignments(group: ClassicGroup, assignments: ReadonlyMap<string, Uint8Array>): void {
    group.transition('assignment stored', this.#clock.now())
    this.#meter.classicRebalances.add(1)
    const { protocolType, protocolName } = group
    for (const member of group.members.values()) {
      member.assignment = assignments.get(member.memberId) ?? member.assignment
      const waiter = member.syncing
      if (waiter === undefined) continue
      member.syncing = undefined
      // The time that the member waited for its assignment does not count against its session.
      this.resetSession(group, member)
      const { assignment } = member
      waiter.settle({ errorCode: errorCodes.NONE, protocolType, protocolName, assignment })
    }
  }

  /** Fails the pending SyncGroup requests and rebalances, because the leader's assignment could not be written. */
  assignmentFailed(group: ClassicGroup, errorName: ErrorName, decision: Decision): void {
    this.#rejectSyncs(group, errorName, decision)
    this.prepareOrComplete(group, `the assignment could not be stored: ${errorName}`, decision)
  }

  #rejectSyncs(group: ClassicGroup, errorName: ErrorName, decision: Decision): void {
    group.dropAssignments()
    for (const member of group.members.values()) {
      if (this.#answerSync(member, errorName, decision)) this.resetSession(group, member)
    }
  }

  // ---- members ----

  resetSession(group: ClassicGroup, member: ClassicMember, timeoutMs = member.sessionTimeoutMs): void {
    member.sessionTimerName ??= sessionTimer(group, member.memberId)
    this.#timers.set(member.sessionTimerName, timeoutMs, () => this.#onSessionTimeout(group, member))
  }

  /** Reserves a member id that was issued with MEMBER_ID_REQUIRED for `timeoutMs`. */
  holdId(group: ClassicGroup, memberId: string, timeoutMs: number): void {
    group.pendingJoins.add(memberId)
    this.#timers.set(sessionTimer(group, memberId), timeoutMs, () => {
      const decision = new Decision()
      if (group.pendingJoins.delete(memberId)) {
        this.#logger.info({ groupId: group.groupId, memberId }, 'member did not rejoin with the id it was given')
        this.completeIfAllJoined(group, decision)
      }
      return decision.outcome(undefined)
    })
  }

  /** Removes a member and fails its pending requests with UNKNOWN_MEMBER_ID. The caller starts any rebalance. */
  remove(group: ClassicGroup, memberId: string, decision: Decision): void {
    const member = group.members.get(memberId)
    if (member === undefined) {
      this.#timers.cancel(sessionTimer(group, memberId))
      group.remove(memberId)
      return
    }
    this.#answerJoin(group, member, decision, joinError('UNKNOWN_MEMBER_ID'))
    this.#answerSync(member, 'UNKNOWN_MEMBER_ID', decision)
    this.#drop(group, member)
  }

  /** Fences a static member and replaces it with a new process that has the same instance id. */
  replace(group: ClassicGroup, old: ClassicMember, by: ClassicMember, decision: Decision): void {
    this.#answerJoin(group, old, decision, joinError('FENCED_INSTANCE_ID', old.memberId))
    this.#answerSync(old, 'FENCED_INSTANCE_ID', decision)
    this.#timers.cancel(sessionTimer(group, old.memberId))
    group.replace(old, by)
    this.resetSession(group, by)
  }

  /** Marks a deleted group as Dead and cancels its timers. */
  forget(group: ClassicGroup): void {
    group.transition('deleted', this.#clock.now())
    for (const memberId of group.pendingJoins) this.#timers.cancel(sessionTimer(group, memberId))
    for (const memberId of group.members.keys()) this.#timers.cancel(sessionTimer(group, memberId))
    this.#timers.cancel(joinTimer(group))
    this.#timers.cancel(syncTimer(group))
  }

  #onSessionTimeout(group: ClassicGroup, member: ClassicMember): Outcome<void> {
    const decision = new Decision()
    const isMember = group.members.get(member.memberId) === member
    if (isMember && !member.isExcusedFromHeartbeats) {
      const { groupId, generation } = group
      const { memberId, instanceId } = member
      this.#logger.info({ groupId, generation, memberId, instanceId }, 'member session timed out')
      this.remove(group, memberId, decision)
      this.prepareOrComplete(group, `the session of ${memberId} has expired`, decision)
    }
    return decision.outcome(undefined)
  }

  #drop(group: ClassicGroup, member: ClassicMember): void {
    group.remove(member.memberId)
    this.#timers.cancel(sessionTimer(group, member.memberId))
  }

  #answerJoin(group: ClassicGroup, member: ClassicMember, decision: Decision, response: JoinResponse): void {
    const waiter = group.takeJoin(member)
    if (waiter !== undefined) decision.afterCommit(() => waiter.settle(response))
  }

  #answerSync(member: ClassicMember, errorName: ErrorName, decision: Decision): boolean {
    const waiter = member.syncing
    if (waiter === undefined) return false
    member.syncing = undefined
    decision.afterCommit(() => waiter.settle(syncError(errorName)))
    return true
  }
}

function canRebalance({ state }: ClassicGroup): boolean {
  return state === 'Stable' || state === 'CompletingRebalance' || state === 'Empty'
}

/** Lists the members and their metadata for the leader's JoinGroup response. */
export function membersForLeader(group: ClassicGroup): NonNullable<JoinResponse['members']> {
  return [...group.members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    metadata: member.metadataFor(group.protocolName),
  }))
}

const joinTimer = ({ groupId }: ClassicGroup) => `join ${groupId}`
const syncTimer = ({ groupId }: ClassicGroup) => `sync ${groupId}`
/** The key of a session timer. It includes the length of the group id, because both ids may contain any character. */
const sessionTimer = ({ groupId }: ClassicGroup, memberId: string) => `session ${groupId.length} ${groupId} ${memberId}`
