import { type Clock, type Logger, pushAll, type Random } from '@ottla/platform'
import { errorCodes, KafkaError, type MessageInput, newUuid, type Uuid } from '@ottla/protocol'
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse } from '@ottla/protocol/messages'
import type { GroupMeter } from '../../meters.ts'
import type { CoordinatorRecord, Outcome } from '../../shard.ts'
import { Decision } from '../decision.ts'
import type { GroupConfig } from '../group-config.ts'
import type { GroupRequestContext } from '../group-request-context.ts'
import type { GroupTimers } from '../group-timers.ts'
import type { TopicView } from '../topic-view.ts'
import { serverAssignors } from './assignors/index.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import {
  type ConsumerMember,
  haveSameAssignment,
  haveSameMetadata,
  haveSameTopicNames,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  newMember,
  STATIC_LEAVE_EPOCH,
} from './consumer-member.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberRecord,
  memberTombstones,
  partitionMetadataTombstone,
  regexTombstone,
  staticLeaveRecord,
  targetEpochRecord,
  targetRecord,
} from './consumer-records.ts'
import { ConsumerSessions } from './consumer-sessions.ts'
import type { Departure, Downgrade } from './departure.ts'
import { GroupSubscription, type SubscriptionType } from './group-subscription.ts'
import { checkHeartbeat, checkMemberEpoch } from './heartbeat-check.ts'
import { areEpochsEqual, arePartitionsEqual, listed, NO_PARTITIONS, type TopicPartitions } from './partitions.ts'
import { reconcile } from './reconciliation.ts'
import { RegexResolution, TOPICS_INTERVAL_MS } from './regex-resolution.ts'
import { computeTarget } from './target-assignment.ts'
import { TopicHashes } from './topic-hash.ts'

/** The backoff before retrying a target assignment that did not fit into a batch. */
const TARGET_RETRY_MS = 10_000

type HeartbeatResponse = MessageInput<ConsumerGroupHeartbeatResponse>

/** Looks up, creates and downgrades consumer groups. */
export interface ConsumerGroups {
  /** Returns the consumer group, or `undefined` if it does not exist or has another type. */
  find(groupId: string): ConsumerGroup | undefined
  /**
   * Returns the group for a joining member: the existing one, or a new one that its first record will create. Records
   * that remove or convert a previous group are added to `decision`. Throws GROUP_ID_NOT_FOUND if the id belongs to
   * another group type.
   */
  prepare(groupId: string, decision: Decision): ConsumerGroup
  /**
   * Converts the group, without the departing members, to a classic group. Returns `undefined` if it stays a consumer
   * group.
   */
  downgrade(group: ConsumerGroup, departure: Departure, reason: string): Downgrade | undefined
}

export interface ConsumerProtocolOptions {
  readonly groups: ConsumerGroups
  readonly timers: GroupTimers
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
  readonly meter: GroupMeter
}

/**
 * Handles ConsumerGroupHeartbeat. The request carries the member's changes, and the response its new assignment.
 * Each heartbeat runs three steps, whose records are written together:
 *
 *   member     the member is new or changed its subscription    -> bump the group epoch
 *   target     the group epoch is ahead of the assignment epoch -> compute a target assignment for all members
 *   reconcile  the member differs from its target               -> revoke or assign partitions, and advance its epoch
 *
 * The other members learn of a new target through their own heartbeats.
 */
export class ConsumerProtocol {
  readonly sessions: ConsumerSessions
  readonly regexes: RegexResolution
  readonly #hashes: TopicHashes
  readonly #groups: ConsumerGroups
  readonly #clock: Clock
  readonly #random: Random
  readonly #logger: Logger
  readonly #config: () => GroupConfig
  readonly #topics: () => TopicView
  readonly #meter: GroupMeter

  constructor({ groups, timers, clock, random, logger, config, topics, meter }: ConsumerProtocolOptions) {
    this.#groups = groups
    this.#clock = clock
    this.#random = random
    this.#logger = logger
    this.#config = config
    this.#topics = topics
    this.#meter = meter
    this.#hashes = new TopicHashes(topics)
    const find = (groupId: string) => groups.find(groupId)
    const fence = (group: ConsumerGroup, member: ConsumerMember) => this.removed(group, [member], undefined)
    this.sessions = new ConsumerSessions({ timers, logger, config, find, fence })
    this.regexes = new RegexResolution({ timers, clock, logger, config, topics, find, meter, hashes: this.#hashes })
  }

  /** Invalidates cached topic metadata after topics were created, deleted or given more partitions. */
  topicsChanged(names: readonly string[], hasNew: boolean, groups: Iterable<ConsumerGroup>): void {
    this.#hashes.forget(names)
    if (hasNew) this.regexes.topicsCreated(this.#topics().version)
    for (const group of groups) {
      const isConcerned = names.some((name) => group.subscription.has(name))
      if (isConcerned) group.topicsDue = { atMs: Number.NEGATIVE_INFINITY, epoch: 0 }
    }
  }

  /** Returns the metadata hash of the given topics, which identifies the input of an assignment. */
  hashOf(topics: Iterable<string>): bigint {
    return this.#hashes.ofAll(topics)
  }

  heartbeat(request: ConsumerGroupHeartbeatRequest, context: GroupRequestContext): Outcome<HeartbeatResponse> {
    try {
      checkHeartbeat(request, context.apiVersion, this.#config().consumer.assignors)
      const { memberEpoch } = request
      const isLeaving = memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH
      return isLeaving ? this.#leave(request) : this.#regularHeartbeat(request, context)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { records: [], response: { errorCode: error.code, errorMessage: error.message } }
    }
  }

  // ---- regular heartbeats ----

  #regularHeartbeat(request: ConsumerGroupHeartbeatRequest, context: GroupRequestContext): Outcome<HeartbeatResponse> {
    const { groupId, memberEpoch } = request
    const decision = new Decision()
    const group = memberEpoch === JOIN_EPOCH ? this.#groups.prepare(groupId, decision) : this.#existing(groupId)
    this.checkRoom(group, request.memberId, request.instanceId)
    const memberId = request.memberId === '' ? newUuid(this.#random) : request.memberId
    const before = this.#memberOf(group, { ...request, memberId }, decision)
    const updated = applyHeartbeat(before, request, context)
    const after = this.updateMember(group, { before, updated, owned: request.topicPartitions, context }, decision)
    decision.afterCommit(() => {
      if (before.classic !== undefined) this.sessions.leftClassic(groupId, memberId)
      this.sessions.resetSession(groupId, memberId)
    })
    const { heartbeatIntervalMs } = this.#config().consumer.ofGroup(groupId)
    const isFullRequest =
      request.rebalanceTimeoutMs !== -1 &&
      (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
      request.topicPartitions !== null
    const sendsAssignment =
      memberEpoch === JOIN_EPOCH || isFullRequest || !areEpochsEqual(before.assigned, after.assigned)
    const response = {
      memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs,
      assignment: sendsAssignment ? { topicPartitions: listed(after.assigned) } : null,
    }
    return { ...decision.outcome(response), insteadIfTooLarge: () => this.#withoutTarget(group, request, context) }
  }

  /**
   * Retries a heartbeat whose records were too large for one batch. The retry computes no new target assignment,
   * because that assignment is the likely cause. Members keep the previous target until the group shrinks or the batch
   * size limit is raised. A backoff avoids recomputing the assignment on every heartbeat.
   */
  #withoutTarget(
    group: ConsumerGroup,
    request: ConsumerGroupHeartbeatRequest,
    context: GroupRequestContext,
  ): Outcome<HeartbeatResponse> {
    const { groupId, targetTooLargeMs } = group
    group.targetTooLargeMs = this.#clock.now()
    const tooLarge = () => {
      group.targetTooLargeMs = targetTooLargeMs
      return this.#tooLarge(groupId)
    }
    const outcome = this.#regularHeartbeat(request, context)
    return { ...outcome, insteadIfTooLarge: tooLarge }
  }

  #tooLarge(groupId: string): Outcome<HeartbeatResponse> {
    this.#logger.warn({ groupId }, 'group is too large to be stored')
    return { records: [], response: { errorCode: errorCodes.UNKNOWN_SERVER_ERROR } }
  }

  #existing(groupId: string): ConsumerGroup {
    const group = this.#groups.find(groupId)
    if (group === undefined) throw new KafkaError('GROUP_ID_NOT_FOUND', `Consumer group ${groupId} not found.`)
    return group
  }

  checkRoom(group: ConsumerGroup, memberId: string, instanceId: string | null): void {
    // A restarted static member has a new member id, but takes no further room.
    if (instanceId !== null && group.staticMember(instanceId) !== undefined) return
    const { groupSizeMax } = this.#config().consumer
    if (group.members.size < groupSizeMax || group.members.has(memberId)) return
    throw new KafkaError(
      'GROUP_MAX_SIZE_REACHED',
      `The consumer group has reached its maximum capacity of ${groupSizeMax} members.`,
    )
  }

  // ---- member lookup ----

  /**
   * Returns the member that sent a heartbeat, or a new member if it is joining. Throws if the id or epoch is invalid.
   */
  #memberOf(group: ConsumerGroup, request: ConsumerGroupHeartbeatRequest, decision: Decision): ConsumerMember {
    const { memberId, instanceId, memberEpoch, topicPartitions } = request
    const isJoining = memberEpoch === JOIN_EPOCH
    if (instanceId !== null) return this.#staticMemberOf(group, { ...request, instanceId }, decision)
    const member = group.members.get(memberId)
    if (member === undefined && !isJoining) throw unknownMember(group, memberId)
    if (member !== undefined) checkMemberEpoch(member, memberEpoch, topicPartitions)
    if (isJoining) this.#logger.info({ groupId: group.groupId, memberId }, 'member joins')
    return member ?? newMember(memberId)
  }

  #staticMemberOf(
    group: ConsumerGroup,
    request: ConsumerGroupHeartbeatRequest & { readonly instanceId: string },
    decision: Decision,
  ): ConsumerMember {
    const { groupId } = group
    const { memberId, instanceId, memberEpoch, topicPartitions } = request
    const known = group.staticMember(instanceId)
    if (memberEpoch !== JOIN_EPOCH) {
      const member = this.checkStatic(known, memberId, instanceId)
      checkMemberEpoch(member, memberEpoch, topicPartitions)
      return member
    }
    this.#logger.info({ groupId, memberId, instanceId, before: known?.memberId ?? null }, 'static member joins')
    if (known === undefined) return group.members.get(memberId) ?? newMember(memberId)
    if (known.classic === undefined && known.memberEpoch !== STATIC_LEAVE_EPOCH) {
      // The owner itself joins again if it was fenced, or if it missed the response to its first join.
      if (known.memberId === memberId) return known
      throw new KafkaError(
        'UNRELEASED_INSTANCE_ID',
        `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is ` +
          `owned by ${known.memberId} member.`,
      )
    }
    return this.replaceStaticMember(group, known, memberId, decision)
  }

  /** Moves a static member's state and assignment to its new member id. */
  replaceStaticMember(
    group: ConsumerGroup,
    known: ConsumerMember,
    memberId: string,
    decision: Decision,
  ): ConsumerMember {
    const { groupId } = group
    const member = { ...known, memberId, memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH }
    pushAll(decision.records, [
      ...memberTombstones(groupId, known.memberId),
      memberRecord(groupId, member),
      targetRecord(groupId, memberId, group.targetOf(known)),
      currentAssignmentRecord(groupId, member),
    ])
    // Cancel the timers of the old member id, which no longer belongs to a member.
    decision.afterCommit(() => {
      if (known.memberId !== memberId) this.sessions.forget(groupId, known.memberId)
    })
    return member
  }

  checkStatic(known: ConsumerMember | undefined, memberId: string, instanceId: string): ConsumerMember {
    if (known === undefined) throw new KafkaError('UNKNOWN_MEMBER_ID', `Instance id ${instanceId} is unknown.`)
    if (known.memberId === memberId) return known
    throw new KafkaError(
      'FENCED_INSTANCE_ID',
      `Static member ${memberId} with instance id ${instanceId} was fenced by member ${known.memberId}.`,
    )
  }

  // ---- group epoch, target assignment, reconciliation ----

  updateMember(group: ConsumerGroup, change: Change, decision: Decision): ConsumerMember {
    const { before, updated, owned } = change
    const { groupId } = group
    const hasChanged = !haveSameMetadata(before, updated)
    if (hasChanged) decision.records.push(memberRecord(groupId, updated))
    const hasOtherNames = hasChanged && !haveSameTopicNames(before, updated)
    const regexChange = this.regexes.update(group, { before, after: updated, context: change.context }, decision)
    const hasOtherAssignor =
      hasChanged &&
      updated.classic === undefined &&
      this.#assignorFor(group, before, updated) !== this.#assignorFor(group, before, before)
    const isEpochDue = hasOtherNames || hasOtherAssignor || regexChange === 'changed to one that is resolved'
    let { epoch } = group
    let subscriptionType: SubscriptionType | undefined
    if (isEpochDue || group.areTopicsDue(this.#clock.now())) {
      const looked = this.#updateGroupEpoch(group, { before, updated, isEpochDue }, decision)
      epoch = looked.epoch
      subscriptionType = looked.subscriptionType
    }
    const { targetEpoch, target } = this.#targetAt(group, { epoch, subscriptionType, before, updated }, decision)
    const after = reconcile({
      member: updated,
      targetEpoch,
      target,
      owned,
      hasSubscriptionChanged: hasOtherNames || regexChange !== 'none',
      isSubscribedTo: (topicId: Uuid) => {
        const name = this.#topics().nameOf(topicId)
        return name !== undefined && group.subscription.isSubscribed(updated, name)
      },
      hasOwner: (topicId: Uuid, partition: number) => group.hasOwner(topicId, partition),
    })
    if (!haveSameAssignment(updated, after)) {
      decision.records.push(currentAssignmentRecord(groupId, after))
      decision.afterCommit(() => {
        // Classic members have join and sync timeouts instead of a revocation timeout.
        const mustRevoke = after.state === 'UNREVOKED_PARTITIONS' && after.classic === undefined
        if (mustRevoke) this.sessions.awaitRevocation(groupId, after)
        else this.sessions.hasRevoked(groupId, after.memberId)
      })
    }
    return after
  }

  /** Bumps the group epoch if the member's subscription or the metadata of the subscribed topics has changed. */
  #updateGroupEpoch(
    group: ConsumerGroup,
    { before, updated, isEpochDue }: { before: ConsumerMember; updated: ConsumerMember; isEpochDue: boolean },
    decision: Decision,
  ): { readonly epoch: number; readonly subscriptionType: SubscriptionType } {
    const { groupId } = group
    const subscription = group.subscription.with(before, updated)
    const hash = this.#hashes.ofAll(subscription.topics())
    const isKnown = group.members.has(updated.memberId) || isStaticMemberOf(group, updated)
    const subscriptionType = subscription.type(group.members.size + (isKnown ? 0 : 1))
    let { epoch } = group
    if (isEpochDue || hash !== group.metadataHash) {
      epoch += 1
      decision.records.push(groupEpochRecord(groupId, epoch, hash))
      this.#meter.consumerRebalances.add(1)
      this.#logger.info({ groupId, epoch, memberId: updated.memberId }, 'group has a new epoch')
    }
    group.topicsDue = { atMs: this.#clock.now() + TOPICS_INTERVAL_MS, epoch }
    if (group.hasPartitionMetadata) decision.records.push(partitionMetadataTombstone(groupId))
    return { epoch, subscriptionType }
  }

  #targetAt(
    group: ConsumerGroup,
    wanted: {
      epoch: number
      subscriptionType: SubscriptionType | undefined
      before: ConsumerMember
      updated: ConsumerMember
    },
    decision: Decision,
  ): { readonly targetEpoch: number; readonly target: TopicPartitions } {
    const { epoch, before, updated } = wanted
    const { groupId } = group
    const nowMs = this.#clock.now()
    if (epoch <= group.assignmentEpoch || this.#isTooSoon(group)) {
      return { targetEpoch: group.assignmentEpoch, target: group.targetOf(updated) }
    }
    const assignor = this.#assignorFor(group, before, updated)
    const subscriptionType = wanted.subscriptionType ?? group.subscription.type(group.members.size)
    const assignment = computeTarget({ group, member: updated, subscriptionType, assignor, topics: this.#topics() })
    for (const memberId of membersWith(group, updated)) {
      const target = assignment.get(memberId) ?? NO_PARTITIONS
      const known = group.target.get(memberId)
      if (known !== undefined && arePartitionsEqual(known, target)) continue
      decision.records.push(targetRecord(groupId, memberId, target))
    }
    decision.records.push(targetEpochRecord(groupId, epoch, nowMs))
    this.#logger.info({ groupId, epoch, assignor: assignor.name }, 'group has a new target assignment')
    return { targetEpoch: epoch, target: assignment.get(updated.memberId) ?? NO_PARTITIONS }
  }

  /** Whether the next request of a member will compute a new target assignment. */
  isAssignmentDue(group: ConsumerGroup): boolean {
    return group.epoch > group.assignmentEpoch && !this.#isTooSoon(group)
  }

  #isTooSoon({ groupId, assignedAtMs, targetTooLargeMs }: ConsumerGroup): boolean {
    const { assignmentIntervalMs } = this.#config().consumer.ofGroup(groupId)
    const isJustAssigned = assignedAtMs !== 0 && this.#isWithin(assignmentIntervalMs, assignedAtMs)
    return isJustAssigned || this.#isWithin(TARGET_RETRY_MS, targetTooLargeMs)
  }

  /**
   * Whether less than `intervalMs` has passed since `sinceMs`. A time in the future, from another broker's clock or a
   * clock adjustment, is ignored.
   */
  #isWithin(intervalMs: number, sinceMs: number): boolean {
    const passedMs = this.#clock.now() - sinceMs
    return passedMs >= 0 && passedMs < intervalMs
  }

  #assignorFor(group: ConsumerGroup, before: ConsumerMember, updated: ConsumerMember) {
    const [firstName] = this.#config().consumer.assignors
    const preferred = group.preferredAssignor(before, updated)
    const assignor = serverAssignors.get(preferred ?? '') ?? serverAssignors.get(firstName ?? '')
    if (assignor === undefined) throw new KafkaError('UNKNOWN_SERVER_ERROR', `there is no assignor ${firstName}`)
    return assignor
  }

  // ---- leaving ----

  #leave(request: ConsumerGroupHeartbeatRequest): Outcome<HeartbeatResponse> {
    const { groupId, memberId, instanceId, memberEpoch } = request
    const group = this.#groups.find(groupId)
    if (group === undefined) throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} not found.`)
    const response = { memberId, memberEpoch }
    if (instanceId === null) {
      const member = group.members.get(memberId)
      if (member === undefined) throw unknownMember(group, memberId)
      this.#logger.info({ groupId, memberId }, 'member has left')
      return this.removed(group, [member], response)
    }
    const member = this.checkStatic(group.staticMember(instanceId), memberId, instanceId)
    this.#logger.info({ groupId, memberId, instanceId, isForGood: memberEpoch === LEAVE_EPOCH }, 'static member leaves')
    return memberEpoch === LEAVE_EPOCH
      ? this.removed(group, [member], response)
      : { records: [staticLeaveRecord(groupId, member)], response }
  }

  /**
   * Removes members from a group; the next heartbeat of another member computes a new assignment. If no member of the
   * consumer protocol remains, the group is downgraded to a classic group.
   */
  removed<Response>(group: ConsumerGroup, members: readonly ConsumerMember[], response: Response): Outcome<Response> {
    const downgrade = this.#groups.downgrade(
      group,
      { leaving: members },
      'the last member that uses the consumer protocol has left',
    )
    if (downgrade === undefined) return this.#withoutMembers(group, members, response)
    return {
      records: downgrade.records,
      response,
      committed: downgrade.settled,
      insteadIfTooLarge: () => this.#withoutMembers(group, members, response),
    }
  }

  #withoutMembers<Response>(
    group: ConsumerGroup,
    members: readonly ConsumerMember[],
    response: Response,
  ): Outcome<Response> {
    const { groupId } = group
    const subscription = new GroupSubscription(group.subscription)
    const records: CoordinatorRecord[] = []
    for (const member of members) {
      for (const record of memberTombstones(groupId, member.memberId)) records.push(record)
      const { subscribedTopicRegex: regex } = member
      subscription.replace(member, undefined)
      if (regex !== '' && subscription.membersOf(regex) === 0) records.push(regexTombstone(groupId, regex))
    }
    records.push(groupEpochRecord(groupId, group.epoch + 1, this.#hashes.ofAll(subscription.topics())))
    // An empty group has nothing to assign. With timestamp 0, its next member skips the assignment interval.
    if (members.length === group.members.size) records.push(targetEpochRecord(groupId, group.epoch + 1, 0))
    const committed = () => {
      for (const { memberId } of members) this.sessions.forget(groupId, memberId)
    }
    return { records, response, committed }
  }
}

/** A change to one member. */
export interface Change {
  readonly before: ConsumerMember
  /** The member with the fields of its request applied. */
  readonly updated: ConsumerMember
  readonly owned: ConsumerGroupHeartbeatRequest['topicPartitions']
  readonly context: GroupRequestContext
}

/** Applies a heartbeat's fields to a member. Omitted fields keep their values. */
function applyHeartbeat(
  before: ConsumerMember,
  request: ConsumerGroupHeartbeatRequest,
  { clientId, clientHost }: GroupRequestContext,
): ConsumerMember {
  const { rebalanceTimeoutMs, subscribedTopicNames } = request
  return {
    ...before,
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? before.serverAssignor,
    subscribedTopicNames: subscribedTopicNames === null ? before.subscribedTopicNames : new Set(subscribedTopicNames),
    subscribedTopicRegex: request.subscribedTopicRegex ?? before.subscribedTopicRegex,
    clientId,
    clientHost,
    classic: undefined,
  }
}

function unknownMember({ groupId }: ConsumerGroup, memberId: string): KafkaError {
  return new KafkaError('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of group ${groupId}.`)
}

function isStaticMemberOf(group: ConsumerGroup, { instanceId }: ConsumerMember): boolean {
  return instanceId !== null && group.staticMember(instanceId) !== undefined
}

/** Returns the group's member ids including `member`, which replaces any static member with the same instance id. */
function membersWith(group: ConsumerGroup, member: ConsumerMember): Set<string> {
  const memberIds = new Set(group.members.keys())
  const replaced = member.instanceId === null ? undefined : group.staticMember(member.instanceId)
  if (replaced !== undefined) memberIds.delete(replaced.memberId)
  return memberIds.add(member.memberId)
}
