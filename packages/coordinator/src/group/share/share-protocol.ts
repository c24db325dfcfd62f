import type { Clock, Logger } from '@ottla/platform'
import { errorCodes, KafkaError, type MessageInput, type Uuid } from '@ottla/protocol'
import type {
  ShareGroupDescribeResponseDescribedGroup,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '@ottla/protocol/messages'
import type { GroupMeter } from '../../meters.ts'
import type { CoordinatorRecord, Outcome } from '../../shard.ts'
import { JOIN_EPOCH, LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import { arePartitionsEqual, listed, NO_PARTITIONS, type TopicPartitions } from '../consumer/partitions.ts'
import type { GroupRequestContext } from '../group-request-context.ts'
import type { GroupTimers } from '../group-timers.ts'
import type { TopicView } from '../topic-view.ts'
import { assignFully } from './full-assignor.ts'
import { allPartitions, filtered, unionOf, without } from './partition-sets.ts'
import type { ShareConfig } from './share-config.ts'
import { ShareGroup } from './share-group.ts'
import { type Initialization, ShareGroupStates } from './share-group-states.ts'
import {
  type ShareMember,
  shareAssignmentRecord,
  shareEpochRecord,
  shareMemberRecord,
  shareMemberTombstones,
  shareTargetEpochRecord,
  shareTargetRecord,
} from './share-records.ts'
import { assignSimply, SIMPLE_ASSIGNOR } from './simple-assignor.ts'

export interface ShareProtocolOptions {
  /** All groups of the shard, of every type. */
  readonly groups: ReadonlyMap<string, object>
  readonly timers: GroupTimers
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => ShareConfig
  readonly topics: () => TopicView
  readonly hashOf: (topicNames: Iterable<string>) => bigint
  readonly meter: Pick<GroupMeter, 'shareRebalances'>
}

export interface ShareHeartbeat {
  readonly response: MessageInput<ShareGroupHeartbeatResponse>
  /**
   * The partitions that the caller must initialize through the share coordinator, and then pass to
   * `states.initialized`.
   */
  readonly initialization?: Initialization | undefined
}

/**
 * While the share state of partitions is being initialized, members get the short heartbeat interval `SOON_MS`, for at
 * most `SOON_FOR_MS`.
 */
const SOON_MS = 200
const SOON_FOR_MS = 5_000

/**
 * Handles the membership of share groups. A change of members or topics bumps the group epoch, and a new target
 * assignment follows. A member gets its target immediately, because shared partitions need no revocation.
 */
export class ShareProtocol {
  readonly states: ShareGroupStates
  readonly #options: ShareProtocolOptions

  constructor(options: ShareProtocolOptions) {
    this.#options = options
    this.states = new ShareGroupStates({ ...options, find: (groupId) => this.#find(groupId) })
  }

  /** Handles ShareGroupHeartbeat. Throws a `KafkaError` to reject it. */
  heartbeat(request: ShareGroupHeartbeatRequest, context: GroupRequestContext): Outcome<ShareHeartbeat> {
    checkHeartbeat(request)
    const { groupId, memberId, memberEpoch } = request
    const group = this.#find(groupId) ?? (memberEpoch === JOIN_EPOCH ? new ShareGroup(groupId) : undefined)
    if (group === undefined) throw new KafkaError('GROUP_ID_NOT_FOUND', `Share group ${groupId} not found.`)
    if (memberEpoch === LEAVE_EPOCH) {
      checkMember(group, memberId)
      this.#options.logger.info({ groupId, memberId }, 'member has left')
      return this.#remove(group, memberId, { response: { memberId, memberEpoch } })
    }
    this.#checkRoom(group, memberId)
    if (memberEpoch !== JOIN_EPOCH) checkEpoch(checkMember(group, memberId), memberEpoch)
    return this.#regularHeartbeat(group, request, context)
  }

  describe(groupIds: readonly string[]): Outcome<MessageInput<ShareGroupDescribeResponseDescribedGroup>[]> {
    const response = groupIds.map((groupId) => {
      if (groupId === '') return { groupId, errorCode: errorCodes.INVALID_GROUP_ID }
      const group = this.#options.groups.get(groupId)
      if (group instanceof ShareGroup) return describe(group, this.#options.topics())
      const found = group === undefined ? 'not found' : 'is not a share group'
      return { groupId, errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} ${found}.` }
    })
    return { records: [], response }
  }

  /** Starts the session timers of all members after the shard is loaded. */
  resume(): void {
    for (const group of this.#options.groups.values()) {
      if (!(group instanceof ShareGroup)) continue
      for (const memberId of group.members.keys()) this.#resetSession(group.groupId, memberId)
    }
  }

  /** Finds a share group. Throws if the id belongs to a group of another type. */
  #find(groupId: string): ShareGroup | undefined {
    const group = this.#options.groups.get(groupId)
    if (group === undefined || group instanceof ShareGroup) return group
    throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a share group.`)
  }

  #checkRoom(group: ShareGroup, memberId: string): void {
    const { groupSizeMax } = this.#options.config()
    if (group.members.size < groupSizeMax || group.members.has(memberId)) return
    const detail = `The share group has reached its maximum capacity of ${groupSizeMax} members.`
    throw new KafkaError('GROUP_MAX_SIZE_REACHED', detail)
  }

  #regularHeartbeat(
    group: ShareGroup,
    request: ShareGroupHeartbeatRequest,
    context: GroupRequestContext,
  ): Outcome<ShareHeartbeat> {
    const { groupId, memberId, memberEpoch, subscribedTopicNames } = request
    const records: CoordinatorRecord[] = []
    const before = group.memberOrNew(memberId)
    const updated = applyHeartbeat(before, request, context)
    const hasOtherTopics = !haveSameTopics(before, updated)
    if (hasOtherTopics || !haveSameClient(before, updated)) records.push(shareMemberRecord(groupId, updated))
    if (memberEpoch === JOIN_EPOCH) this.#options.logger.info({ groupId, memberId }, 'member joins')
    const members = new Map(group.members).set(memberId, updated)
    const topicNames = topicNamesOf(members.values())
    const subscribed = this.#partitionsOf(topicNames)
    const { initialized } = group.statePartitions
    const assignable = filtered(subscribed, (topicId, partition) => initialized.get(topicId)?.has(partition) === true)
    const hasUnassigned = without(assignable, unionOf(group.target.values())).size > 0
    const hash = this.#options.hashOf(topicNames)
    let { epoch, assignmentEpoch } = group
    if (hasOtherTopics || hash !== group.metadataHash || hasUnassigned) {
      epoch += 1
      records.push(shareEpochRecord(groupId, epoch, hash))
      this.#options.meter.shareRebalances.add(1)
    }
    // Unassigned partitions are assigned without waiting for the assignment interval.
    const waitMs = hasUnassigned ? 0 : this.#assignmentWaitMs(group)
    let target = group.target.get(memberId) ?? NO_PARTITIONS
    if (epoch > assignmentEpoch && waitMs === 0) {
      target = this.#assign(group, { members, assignable, epoch }, records).get(memberId)!
      assignmentEpoch = epoch
    }
    const after = this.#reconciled(updated, assignmentEpoch, target)
    if (after !== updated) records.push(shareAssignmentRecord(groupId, after))
    const initialization = this.states.beginInitializing(group, subscribed, epoch, records)
    const sendsAssignment =
      memberEpoch !== before.memberEpoch ||
      subscribedTopicNames !== null ||
      !arePartitionsEqual(before.assigned, after.assigned)
    const isWaiting = initialization !== undefined || this.#isInitializing(group)
    const soonMs = isWaiting ? SOON_MS : epoch > assignmentEpoch ? waitMs : Number.POSITIVE_INFINITY
    const response = {
      memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs: Math.min(this.#options.config().ofGroup(groupId).heartbeatIntervalMs, soonMs),
      assignment: sendsAssignment ? { topicPartitions: listed(after.assigned) } : null,
    }
    const committed = () => {
      this.#resetSession(groupId, memberId)
      if (initialization !== undefined) this.states.noteAsked(groupId)
    }
    return { records, response: { response, initialization }, committed }
  }

  #isInitializing({ statePartitions, initializingSinceMs }: ShareGroup): boolean {
    return (
      statePartitions.initializing.size > 0 && this.#options.clock.monotonicMs() - initializingSinceMs < SOON_FOR_MS
    )
  }

  /**
   * Returns the remaining assignment interval. An assignment time in the future comes from another broker's clock, and
   * is ignored.
   */
  #assignmentWaitMs({ groupId, assignedAtMs }: ShareGroup): number {
    const passedMs = this.#options.clock.now() - assignedAtMs
    return passedMs < 0 ? 0 : Math.max(0, this.#options.config().ofGroup(groupId).assignmentIntervalMs - passedMs)
  }

  #assign(
    group: ShareGroup,
    from: { members: ReadonlyMap<string, ShareMember>; assignable: TopicPartitions; epoch: number },
    records: CoordinatorRecord[],
  ): Map<string, TopicPartitions> {
    const { groupId } = group
    const members = Array.from(from.members.values(), (member) => ({
      memberId: member.memberId,
      topicIds: this.#topicIdsOf(member),
      current: group.target.get(member.memberId) ?? NO_PARTITIONS,
    }))
    const { fullAssignmentSizeMax = 0 } = this.#options.config()
    const targets =
      assignFully(members, from.assignable, fullAssignmentSizeMax) ?? assignSimply(members, from.assignable)
    for (const [memberId, target] of targets) {
      const known = group.target.get(memberId)
      if (known !== undefined && arePartitionsEqual(known, target)) continue
      records.push(shareTargetRecord(groupId, memberId, target))
    }
    records.push(shareTargetEpochRecord(groupId, from.epoch, this.#options.clock.now()))
    this.#options.logger.info({ groupId, epoch: from.epoch }, 'group has a new target assignment')
    return targets
  }

  /**
   * Applies the target to a member, without topics that it has unsubscribed from since. Returns the same object if
   * nothing changes.
   */
  #reconciled(member: ShareMember, assignmentEpoch: number, target: TopicPartitions): ShareMember {
    const topicIds = this.#topicIdsOf(member)
    const assigned = filtered(target, (topicId) => topicIds.has(topicId))
    if (member.memberEpoch !== assignmentEpoch) {
      return { ...member, assigned, memberEpoch: assignmentEpoch, previousMemberEpoch: member.memberEpoch }
    }
    return arePartitionsEqual(assigned, member.assigned) ? member : { ...member, assigned }
  }

  #topicIdsOf({ subscribedTopicNames }: ShareMember): Set<Uuid> {
    const topics = this.#options.topics()
    return new Set(subscribedTopicNames.flatMap((name) => topics.byName(name)?.id ?? []))
  }

  #partitionsOf(topicNames: Iterable<string>): TopicPartitions {
    const topics = this.#options.topics()
    const found = [...topicNames].flatMap((name) => topics.byName(name) ?? [])
    return new Map(found.map(({ id, partitionCount }) => [id, allPartitions(partitionCount)]))
  }

  #remove<Response>(group: ShareGroup, memberId: string, response: Response): Outcome<Response> {
    const { groupId } = group
    const others = [...group.members.values()].filter((member) => member.memberId !== memberId)
    const epochRecord = shareEpochRecord(groupId, group.epoch + 1, this.#options.hashOf(topicNamesOf(others)))
    this.#options.timers.cancel(sessionTimerOf(groupId, memberId))
    const records = [...shareMemberTombstones(groupId, memberId), epochRecord]
    if (others.length === 0) records.push(shareTargetEpochRecord(groupId, group.epoch + 1, 0))
    return { records, response }
  }

  #resetSession(groupId: string, memberId: string): void {
    const { timers, config, groups, logger } = this.#options
    timers.set(sessionTimerOf(groupId, memberId), config().ofGroup(groupId).sessionTimeoutMs, () => {
      const group = groups.get(groupId)
      if (!(group instanceof ShareGroup && group.members.has(memberId))) return { records: [], response: undefined }
      logger.info({ groupId, memberId }, 'member is removed: its session has timed out')
      return this.#remove(group, memberId, undefined)
    })
  }
}

function sessionTimerOf(groupId: string, memberId: string): string {
  return `share session ${groupId.length} ${groupId} ${memberId}`
}

function checkHeartbeat({ groupId, memberId, memberEpoch, rackId, subscribedTopicNames }: ShareGroupHeartbeatRequest) {
  const reject = (detail: string) => new KafkaError('INVALID_REQUEST', detail)
  if (memberId.trim() === '') throw reject("MemberId can't be empty.")
  if (groupId.trim() === '') throw reject("GroupId can't be empty.")
  if (rackId?.trim() === '') throw reject("RackId can't be empty.")
  if (memberEpoch < LEAVE_EPOCH) throw reject('MemberEpoch is invalid.')
  if (memberEpoch === JOIN_EPOCH && !subscribedTopicNames?.length) {
    throw reject('SubscribedTopicNames must be set in first request.')
  }
}

function checkMember({ groupId, members }: ShareGroup, memberId: string): ShareMember {
  const member = members.get(memberId)
  if (member !== undefined) return member
  throw new KafkaError('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of group ${groupId}.`)
}

/**
 * Validates a heartbeat's member epoch. The previous epoch is accepted too, because the member may have missed a
 * response.
 */
function checkEpoch({ memberEpoch, previousMemberEpoch }: ShareMember, given: number): void {
  if (given === memberEpoch || (given < memberEpoch && given === previousMemberEpoch)) return
  const detail = `The member has epoch ${given}, but the group knows it at epoch ${memberEpoch}. It must rejoin.`
  throw new KafkaError('FENCED_MEMBER_EPOCH', detail)
}

/** Applies a heartbeat's fields to a member. Omitted fields keep their values. */
function applyHeartbeat(
  before: ShareMember,
  { rackId, subscribedTopicNames: names }: ShareGroupHeartbeatRequest,
  { clientId, clientHost }: GroupRequestContext,
): ShareMember {
  const subscribedTopicNames = names === null ? before.subscribedTopicNames : [...new Set(names)].sort()
  return { ...before, rackId: rackId ?? before.rackId, subscribedTopicNames, clientId, clientHost }
}

function haveSameTopics({ subscribedTopicNames: some }: ShareMember, { subscribedTopicNames: others }: ShareMember) {
  return some.length === others.length && some.every((name, index) => name === others[index])
}

function haveSameClient(one: ShareMember, other: ShareMember): boolean {
  return one.rackId === other.rackId && one.clientId === other.clientId && one.clientHost === other.clientHost
}

function topicNamesOf(members: Iterable<ShareMember>): Set<string> {
  return new Set([...members].flatMap(({ subscribedTopicNames }) => subscribedTopicNames))
}

function describe(group: ShareGroup, topics: TopicView): MessageInput<ShareGroupDescribeResponseDescribedGroup> {
  const { groupId, state: groupState, epoch: groupEpoch, assignmentEpoch } = group
  const members = Array.from(group.members.values(), (member) => {
    const topicPartitions = listed(member.assigned).flatMap((topic) => {
      const topicName = topics.nameOf(topic.topicId)
      return topicName === undefined ? [] : [{ ...topic, topicName }]
    })
    return { ...member, assignment: { topicPartitions } }
  })
  return { groupId, groupState, groupEpoch, assignmentEpoch, assignorName: SIMPLE_ASSIGNOR, members }
}
