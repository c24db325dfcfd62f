import type { Clock, Logger, Random } from '@ottla/platform'
import {
  coordinatorRecordType,
  type ErrorName,
  errorCodes,
  KafkaError,
  type MessageInput,
  type Uuid,
} from '@ottla/protocol'
import type {
  ConsumerGroupDescribeResponseDescribedGroup,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  DeleteGroupsResponseDeletableGroupResult,
  DescribeGroupsResponseDescribedGroup,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  ListGroupsResponseListedGroup,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchResponseGroup,
  StreamsGroupHeartbeatRequest,
  SyncGroupRequest,
  SyncGroupResponse,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '@ottla/protocol/messages'
import { groupMetadataKey, legacyOffsetCommitKey, offsetCommitKey } from '@ottla/protocol/records'
import { type GroupMeter, silentGroupMeter } from '../meters.ts'
import type { CoordinatorRecord, Outcome, ReplayedRecord, Shard, TransactionalProducer } from '../shard.ts'
import type { ShardTimers } from '../shard-timers.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { ClassicOffsetRules } from './classic/classic-offset-rules.ts'
import { ClassicProtocol } from './classic/classic-protocol.ts'
import { restoredGroup, storedGroup } from './classic/classic-records.ts'
import { describeClassic, describeMissing } from './classic/describe.ts'
import { Rebalancing } from './classic/rebalancing.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { ConsumerOffsetRules } from './consumer/consumer-offset-rules.ts'
import { ConsumerProtocol } from './consumer/consumer-protocol.ts'
import { consumerGroupIdOf, consumerReplayOf } from './consumer/consumer-replay.ts'
import type { Departure } from './consumer/departure.ts'
import { describeConsumer } from './consumer/describe.ts'
import type { Decision } from './decision.ts'
import type { GroupConfig } from './group-config.ts'
import { type GroupProgress, offsetProgressOf } from './group-progress.ts'
import {
  DecodedOffset,
  groupMetadataRecord,
  groupTombstone,
  readGroupId,
  readGroupMetadata,
  readOffset,
  readOffsetKey,
} from './group-records.ts'
import type { GroupRequestContext } from './group-request-context.ts'
import { ClassicMembers } from './migration/classic-members.ts'
import { GroupMigration } from './migration/group-migration.ts'
import type { CommittedOffset, OffsetKey } from './offsets/committed-offset.ts'
import { OffsetOperations, type OffsetsWanted } from './offsets/offset-operations.ts'
import type { OffsetRules } from './offsets/offset-rules.ts'
import { OffsetStore } from './offsets/offset-store.ts'
import { isShareRecord, ShareGroup } from './share/share-group.ts'
import { ShareProtocol } from './share/share-protocol.ts'
import type { DescribedStreamsGroup } from './streams/describe.ts'
import { StreamsGroup } from './streams/streams-group.ts'
import { StreamsOffsetRules } from './streams/streams-offset-rules.ts'
import { type StreamsHeartbeatResult, StreamsProtocol } from './streams/streams-protocol.ts'
import { isStreamsRecord, replayStreams } from './streams/streams-replay.ts'
import type { DescriptionOutcome, DescriptionUpdate } from './streams/topology-description.ts'
import type { TopicView } from './topic-view.ts'
import { Waiters } from './waiters.ts'

export interface GroupShardOptions {
  readonly timers: ShardTimers<GroupShard>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
  readonly meter?: GroupMeter
}

/** Counts of groups and offsets, for the metrics. */
export interface GroupTally {
  /** The number of groups, by type and then state. */
  readonly groups: Map<string, Map<string, number>>
  /** The number of committed offsets. */
  offsets: number
}

type Group = ClassicGroup | ConsumerGroup | ShareGroup | StreamsGroup

const EXPIRY_TIMER = 'expire offsets'
/** An operation stops after the group with which it reaches this many tombstones, and a timer continues it. */
const TOMBSTONES_PER_STEP = 1_000

/**
 * The state machine for the groups of one `__consumer_offsets` partition. Each method is an operation that
 * `PartitionRuntime` runs. Errors are returned in each API's response, not thrown.
 *
 * Operations change classic groups directly: their record is written when the leader sends its assignment, and replayed
 * only when the partition is loaded. Offsets and the other group types change only by replaying records.
 */
export class GroupShard implements Shard {
  /** The operations on share groups. */
  readonly share: ShareProtocol
  readonly #groups = new Map<string, Group>()
  readonly #store = new OffsetStore()
  readonly #waiters = new Waiters()
  readonly #timers: ShardTimers<GroupShard>
  readonly #clock: Clock
  readonly #config: () => GroupConfig
  readonly #meter: GroupMeter
  readonly #rebalancing: Rebalancing
  readonly #classic: ClassicProtocol
  readonly #consumer: ConsumerProtocol
  readonly #streams: StreamsProtocol
  readonly #classicMembers: ClassicMembers
  readonly #migration: GroupMigration
  readonly #topics: () => TopicView
  readonly #offsets: OffsetOperations
  #isLoaded = false
  #deletionCount = 0

  constructor({ timers, clock, random, logger, config, topics, meter = silentGroupMeter }: GroupShardOptions) {
    this.#timers = timers
    this.#clock = clock
    this.#config = config
    this.#topics = topics
    this.#meter = meter
    this.#rebalancing = new Rebalancing({ timers, clock, logger, config, meter })
    const groups = {
      find: (groupId: string) => this.#classicGroup(groupId),
      isTaken: (groupId: string) => {
        const group = this.#groups.get(groupId)
        if (group instanceof ShareGroup) return true
        return group !== undefined && !(group instanceof ClassicGroup) && !group.isEmpty
      },
      create: (groupId: string, decision: Decision) => this.#create(groupId, decision),
    }
    const parts = { groups, rebalancing: this.#rebalancing, waiters: this.#waiters, random, logger, config, topics }
    this.#classic = new ClassicProtocol(parts)
    const consumerGroups = {
      find: (groupId: string) => this.#consumerGroup(groupId),
      prepare: (groupId: string, decision: Decision) => this.#prepareConsumer(groupId, decision),
      downgrade: (group: ConsumerGroup, departure: Departure, reason: string) =>
        this.#migration.downgrade(group, departure, reason),
    }
    this.#consumer = new ConsumerProtocol({
      groups: consumerGroups,
      timers,
      clock,
      random,
      logger,
      config,
      topics,
      meter,
    })
    const { find } = consumerGroups
    const sides = { rebalancing: this.#rebalancing, consumer: this.#consumer }
    this.#migration = new GroupMigration({ ...sides, clock, logger, config, topics, find })
    this.#classicMembers = new ClassicMembers({
      consumer: this.#consumer,
      migration: this.#migration,
      random,
      logger,
      config,
      topics,
    })
    this.share = new ShareProtocol({
      groups: this.#groups,
      timers,
      clock,
      logger,
      topics,
      meter,
      config: () => config().share,
      hashOf: (names) => this.#consumer.hashOf(names),
    })
    this.#streams = new StreamsProtocol({
      timers,
      clock,
      random,
      logger,
      config,
      topics,
      meter,
      find: (groupId) => this.#groups.get(groupId),
      hashOf: (names) => this.#consumer.hashOf(names),
      makeRoom: (groupId, decision) => this.#makeRoom(groupId, decision),
    })
    const rulesOf = (groupId: string) => this.#offsetRules(groupId)
    this.#offsets = new OffsetOperations({ store: this.#store, clock, config, topics, rulesOf })
  }

  /** The number of JoinGroup and SyncGroup requests that are waiting for other members. */
  get waitingCount(): number {
    return this.#waiters.count
  }

  // ---- members ----

  joinGroup(request: JoinGroupRequest, context: GroupRequestContext): Outcome<MessageInput<JoinGroupResponse>> {
    const group = this.#consumerGroup(request.groupId)
    if (group !== undefined && !group.isEmpty) return this.#classicMembers.join(group, request, context)
    return this.#classic.join(request, context)
  }

  syncGroup(request: SyncGroupRequest, context: GroupRequestContext): Outcome<MessageInput<SyncGroupResponse>> {
    const group = this.#consumerGroup(request.groupId)
    if (group !== undefined) return this.#classicMembers.sync(group, request, context)
    return this.#classic.sync(request, context)
  }

  heartbeat(request: HeartbeatRequest): Outcome<MessageInput<HeartbeatResponse>> {
    const group = this.#consumerGroup(request.groupId)
    const answer =
      group === undefined ? this.#classic.heartbeat(request) : this.#classicMembers.heartbeat(group, request)
    return { records: [], response: { errorCode: errorCodes[answer] } }
  }

  leaveGroup(request: LeaveGroupRequest, context: GroupRequestContext): Outcome<MessageInput<LeaveGroupResponse>> {
    const group = this.#consumerGroup(request.groupId)
    if (group !== undefined) return this.#classicMembers.leave(group, request, context)
    return this.#classic.leave(request, context)
  }

  consumerHeartbeat(
    request: ConsumerGroupHeartbeatRequest,
    context: GroupRequestContext,
  ): Outcome<MessageInput<ConsumerGroupHeartbeatResponse>> {
    return this.#consumer.heartbeat(request, context)
  }

  streamsHeartbeat(
    request: StreamsGroupHeartbeatRequest,
    context: GroupRequestContext,
  ): Outcome<StreamsHeartbeatResult> {
    return this.#streams.heartbeat(request, context)
  }

  updateTopologyDescription(request: DescriptionUpdate): DescriptionOutcome {
    return this.#streams.updateDescription(request)
  }

  /** Notes that topics have changed. Nothing is written now: the members' next heartbeats pick up the change. */
  topicsChanged(names: readonly string[], hasNew: boolean): void {
    const groups = [...this.#groups.values()].filter((group) => group instanceof ConsumerGroup)
    this.#consumer.topicsChanged(names, hasNew, groups)
    this.#streams.topicsChanged()
  }

  // ---- offsets ----

  /** Handles OffsetCommit. The caller has already resolved the topic names and ids, and authorized the request. */
  commitOffsets(
    request: OffsetCommitRequest,
    context: GroupRequestContext,
  ): Outcome<MessageInput<OffsetCommitResponse>> {
    const group = this.#classicGroup(request.groupId)
    const outcome = this.#offsets.commit(request, context)
    const member = group?.members.get(request.memberId)
    this.#meter.offsetCommits.add(outcome.records.length)
    // A commit counts as a heartbeat.
    if (group !== undefined && member !== undefined && outcome.records.length > 0) {
      this.#rebalancing.resetSession(group, member)
    }
    return outcome
  }

  commitTransactionalOffsets(
    request: TxnOffsetCommitRequest,
    apiVersion = 0,
  ): Outcome<MessageInput<TxnOffsetCommitResponse>> {
    const outcome = this.#offsets.commitTransactional(request, apiVersion)
    this.#meter.offsetCommits.add(outcome.records.length)
    return outcome
  }

  /**
   * Handles OffsetFetch for one group; `topics: null` fetches all offsets. The result has topic names, and ids if
   * known, and the caller converts it to the request's version.
   */
  fetchOffsets(wanted: OffsetsWanted): Outcome<MessageInput<OffsetFetchResponseGroup>> {
    return { records: [], response: this.#offsets.fetch(wanted) }
  }

  /** Returns an offset as it is stored, with the mark of a cluster link. */
  storedOffset(place: OffsetKey, topicId: Uuid): CommittedOffset | undefined {
    return this.#offsets.find(place, topicId)
  }

  deleteOffsets(request: OffsetDeleteRequest): Outcome<MessageInput<OffsetDeleteResponse>> {
    const outcome = this.#offsets.delete(request)
    this.#meter.offsetDeletions.add(outcome.records.length)
    return outcome
  }

  /** Writes tombstones for expired offsets, and for empty groups that have no offsets left. */
  expireOffsets(): Outcome<void> {
    const records: CoordinatorRecord[] = []
    for (const [groupId, group] of this.#groups) {
      if (records.length >= TOMBSTONES_PER_STEP) {
        this.#scheduleExpiry(0)
        break
      }
      const { records: expired, isLast } = this.#offsets.expired(groupId)
      for (const record of expired) records.push(record)
      this.#meter.offsetExpirations.add(expired.length)
      if (isLast && isUnused(group)) for (const record of tombstonesOf(group)) records.push(record)
    }
    return { records, isDivisible: true, response: undefined }
  }

  /** Deletes the committed offsets of deleted topics. With `topicIds`, those of a new topic with the same name stay. */
  deleteTopics(topicNames: readonly string[], topicIds?: Pick<ReadonlySet<string>, 'has'>): Outcome<void> {
    const records = this.#offsets.ofTopics(topicNames, topicIds, TOMBSTONES_PER_STEP)
    if (records.length >= TOMBSTONES_PER_STEP) {
      this.#deletionCount += 1
      this.#timers.set(`delete offsets ${this.#deletionCount}`, 0, () => this.deleteTopics(topicNames, topicIds))
    }
    return { records, isDivisible: true, response: undefined }
  }

  /**
   * Deletes the offsets without a topic id whose topic was deleted while this partition had no coordinator. If the topic
   * exists again, only the clocks of two brokers tell its offsets from the old ones, so those are returned instead.
   */
  deleteMissedTopics(
    deletedAtMs: (topic: string) => number | undefined,
  ): Outcome<{ groupId: string; topic: string }[]> {
    const found = this.#offsets.listOlderThanDeletion(deletedAtMs)
    const gone = new Set(found.map(({ topic }) => topic).filter((topic) => this.#topics().byName(topic) === undefined))
    const records = gone.size === 0 ? [] : this.deleteTopics([...gone], new Set()).records
    return { records, isDivisible: true, response: found.filter(({ topic }) => !gone.has(topic)) }
  }

  // ---- groups ----

  /** Handles DeleteGroups. The caller passes only the groups that belong to this partition. */
  deleteGroups(groupIds: readonly string[]): Outcome<MessageInput<DeleteGroupsResponseDeletableGroupResult>[]> {
    const records: CoordinatorRecord[] = []
    const deleted = new Set<string>()
    const response = groupIds.map((groupId) => {
      const group = deleted.has(groupId) ? undefined : this.#groups.get(groupId)
      const rejection = validateGroupDeletion(group)
      if (group !== undefined && rejection === undefined) {
        deleted.add(groupId)
        for (const record of [...this.#offsets.tombstonesOf(groupId), ...tombstonesOf(group)]) records.push(record)
      }
      return { groupId, errorCode: errorCodes[rejection ?? 'NONE'] }
    })
    return { records, isDivisible: true, response }
  }

  describeGroups(
    groupIds: readonly string[],
    { apiVersion }: GroupRequestContext,
  ): Outcome<MessageInput<DescribeGroupsResponseDescribedGroup>[]> {
    const response = groupIds.map((groupId) => {
      const group = this.#groups.get(groupId)
      if (group instanceof ClassicGroup) return describeClassic(group)
      const detail = group === undefined ? `Group ${groupId} not found.` : `Group ${groupId} is not a classic group.`
      return describeMissing(groupId, detail, apiVersion)
    })
    return { records: [], response }
  }

  describeConsumerGroups(
    groupIds: readonly string[],
  ): Outcome<MessageInput<ConsumerGroupDescribeResponseDescribedGroup>[]> {
    const [defaultAssignor = ''] = this.#config().consumer.assignors
    const response = groupIds.map((groupId) => {
      if (groupId === '') return { groupId, errorCode: errorCodes.INVALID_GROUP_ID }
      const group = this.#groups.get(groupId)
      if (group instanceof ConsumerGroup) return describeConsumer(group, this.#topics(), defaultAssignor)
      const found = group === undefined ? 'not found' : 'is not a consumer group'
      return { groupId, errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} ${found}.` }
    })
    return { records: [], response }
  }

  describeStreamsGroups(groupIds: readonly string[], withDescription = false): Outcome<DescribedStreamsGroup[]> {
    return { records: [], response: groupIds.map((groupId) => this.#streams.describe(groupId, withDescription)) }
  }

  listGroups({ statesFilter, typesFilter }: ListGroupsRequest): Outcome<MessageInput<ListGroupsResponseListedGroup>[]> {
    const states = new Set(statesFilter.map((state) => state.toLowerCase()))
    const types = new Set(typesFilter.map((type) => type.toLowerCase()))
    const response: MessageInput<ListGroupsResponseListedGroup>[] = []
    for (const [groupId, group] of this.#groups) {
      const groupType = typeOf(group)
      if (types.size > 0 && !types.has(groupType)) continue
      if (states.size > 0 && !states.has(group.state.toLowerCase())) continue
      const protocolType = group instanceof ClassicGroup ? (group.protocolType ?? '') : groupType
      response.push({ groupId, protocolType, groupState: group.state, groupType })
    }
    return { records: [], response }
  }

  /** Adds this partition's groups and offsets to a broker-wide count. */
  tally(tally: GroupTally): void {
    for (const group of this.#groups.values()) {
      const type = typeOf(group)
      const states = tally.groups.get(type) ?? new Map<string, number>()
      tally.groups.set(type, states.set(group.state, (states.get(group.state) ?? 0) + 1))
    }
    tally.offsets += this.#store.count()
  }

  /** Returns the committed offsets of each group in this partition. */
  progress(): GroupProgress[] {
    return [...this.eachProgress()]
  }

  /** Like `progress`, but reads each group only when it is reached. */
  *eachProgress(): Generator<GroupProgress> {
    for (const [groupId, group] of this.#groups) {
      const isShare = group instanceof ShareGroup
      const memberCount = isShare ? 0 : group.members.size
      const isSubscribed = memberCount === 0 ? undefined : this.#offsetRules(groupId)?.subscription()
      yield { groupId, memberCount, isShare, offsets: offsetProgressOf(this.#store.ofGroup(groupId), isSubscribed) }
    }
  }

  // ---- replay ----

  replay(record: ReplayedRecord): void {
    const { decoded } = record
    if (decoded instanceof DecodedOffset) {
      this.#storeOffset(decoded.key, decoded.at(record.offset), record.transaction)
      return
    }
    const recordType = coordinatorRecordType(record.key)
    if (recordType === offsetCommitKey.apiKey || recordType === legacyOffsetCommitKey.apiKey) {
      this.#replayOffset(record, recordType === legacyOffsetCommitKey.apiKey)
    } else if (recordType === groupMetadataKey.apiKey) {
      this.#replayClassic(record)
    } else if (isShareRecord(recordType)) {
      this.#replayShare(record)
    } else if (consumerReplayOf(recordType) !== undefined) {
      this.#replayConsumer(record, recordType)
    } else if (isStreamsRecord(recordType)) {
      this.#replayStreams(record, recordType)
    }
    // A record of an unknown type comes from a newer release. It is skipped and stays in the log.
  }

  replayTransactionEnd(producer: TransactionalProducer, result: 'COMMIT' | 'ABORT'): void {
    this.#store.endTransaction(producer, result)
  }

  loaded(): void {
    this.#isLoaded = true
    this.share.resume()
    this.#consumer.regexes.topicsCreated(this.#topics().version)
    for (const group of this.#groups.values()) {
      if (group instanceof ClassicGroup) this.#rebalancing.resume(group)
      else if (group instanceof ConsumerGroup) this.#consumer.sessions.resume(group)
      else if (group instanceof StreamsGroup) this.#streams.resume(group)
    }
    this.#scheduleExpiry()
  }

  unloaded(): void {
    this.#waiters.abandonAll()
  }

  #replayOffset({ key, value, offset, transaction }: ReplayedRecord, isLegacy: boolean): void {
    const place = readOffsetKey(key, isLegacy)
    if (value === null) {
      if (transaction === undefined) this.#store.delete(place)
      else this.#store.deletePending(place, transaction.producerId)
      return
    }
    this.#storeOffset(place, readOffset(value, offset), transaction)
  }

  #storeOffset(place: OffsetKey, committed: CommittedOffset, transaction: TransactionalProducer | undefined): void {
    if (transaction === undefined) this.#store.set(place, committed)
    else this.#store.setPending(place, committed, transaction)
    if (!this.#groups.has(place.groupId)) this.#add(new ClassicGroup(place.groupId, 'Empty', this.#clock.now()))
  }

  #replayClassic({ key, value }: ReplayedRecord): void {
    const groupId = readGroupId(key)
    const group = this.#groups.get(groupId)
    const decided = this.#migration.decidedBy(key)
    if (decided !== undefined) {
      this.#add(decided)
    } else if (value === null) {
      if (!(group instanceof ClassicGroup)) return
      this.#rebalancing.forget(group)
      this.#groups.delete(groupId)
    } else if (!this.#isLoaded) {
      this.#add(restoredGroup(groupId, readGroupMetadata(value)))
    }
  }

  #replayShare({ key, value }: ReplayedRecord): void {
    const groupId = consumerGroupIdOf(key)
    let group = this.#groups.get(groupId)
    if (!(group instanceof ShareGroup)) {
      if (value === null) return
      group = new ShareGroup(groupId)
      this.#add(group)
    }
    group.replay(key, value)
    if (group.isGone) this.#groups.delete(groupId)
  }

  #replayConsumer(record: ReplayedRecord, recordType: number): void {
    const groupId = consumerGroupIdOf(record.key)
    let group = this.#consumerGroup(groupId)
    if (group === undefined) {
      if (record.value === null) return
      group = new ConsumerGroup(groupId)
      this.#add(group)
    }
    group.changedMs = record.timestampMs
    const isGone = consumerReplayOf(recordType)!(group, record)
    if (isGone) this.#groups.delete(groupId)
  }

  #replayStreams(record: ReplayedRecord, recordType: number): void {
    const groupId = consumerGroupIdOf(record.key)
    const known = this.#groups.get(groupId)
    if (!(known instanceof StreamsGroup) && record.value === null) return
    const group = known instanceof StreamsGroup ? known : new StreamsGroup(groupId)
    group.changedMs = record.timestampMs
    if (replayStreams(group, recordType, record)) this.#groups.delete(groupId)
    else this.#add(group)
  }

  #add(group: Group): void {
    this.#groups.set(group.groupId, group)
  }

  // ---- lookup and creation ----

  #classicGroup(groupId: string): ClassicGroup | undefined {
    const group = this.#groups.get(groupId)
    return group instanceof ClassicGroup ? group : undefined
  }

  #consumerGroup(groupId: string): ConsumerGroup | undefined {
    const group = this.#groups.get(groupId)
    return group instanceof ConsumerGroup ? group : undefined
  }

  /**
   * Returns the consumer group for a joining member. An empty classic group is replaced, and one with members is
   * upgraded if that is allowed.
   */
  #prepareConsumer(groupId: string, decision: Decision): ConsumerGroup {
    const before = this.#groups.get(groupId)
    if (before instanceof ConsumerGroup) return before
    if (before instanceof ClassicGroup && before.state !== 'Empty') return this.#migration.upgrade(before, decision)
    if (before instanceof ClassicGroup) {
      decision.records.push(groupTombstone(groupId))
    } else if (before !== undefined) {
      throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
    }
    return new ConsumerGroup(groupId)
  }

  /** Frees a group id by deleting an empty classic group, whose offsets are kept. Returns whether the id is free. */
  #makeRoom(groupId: string, decision: Decision): boolean {
    if (this.#classicGroup(groupId)?.state !== 'Empty') return !this.#groups.has(groupId)
    decision.records.push(groupTombstone(groupId))
    return true
  }

  /** Creates a classic group, replacing an empty group of another type. */
  #create(groupId: string, decision: Decision): ClassicGroup {
    const before = this.#groups.get(groupId)
    if (before !== undefined && !(before instanceof ClassicGroup)) {
      for (const record of before.tombstones()) decision.records.push(record)
    }
    const group = new ClassicGroup(groupId, 'Empty', this.#clock.now())
    this.#add(group)
    decision.records.push(groupMetadataRecord(groupId, storedGroup(group)))
    return group
  }

  #offsetRules(groupId: string): OffsetRules | undefined {
    const group = this.#groups.get(groupId)
    if (group instanceof ClassicGroup) return new ClassicOffsetRules(group)
    if (group instanceof StreamsGroup) return new StreamsOffsetRules(group, this.#topics)
    return group instanceof ConsumerGroup ? new ConsumerOffsetRules(group) : group
  }

  #scheduleExpiry(delayMs = this.#config().offsetsRetentionCheckIntervalMs): void {
    this.#timers.set(EXPIRY_TIMER, delayMs, () => {
      this.#scheduleExpiry()
      return this.expireOffsets()
    })
  }
}

function typeOf(group: Group): 'classic' | 'consumer' | 'share' | 'streams' {
  if (group instanceof ClassicGroup) return 'classic'
  return group instanceof ConsumerGroup ? 'consumer' : group.type
}

/** Whether a group may be removed once it has no offsets. A share group never expires, as in Kafka. */
function isUnused(group: Group): boolean {
  if (group instanceof ClassicGroup) return group.state === 'Empty' && group.pendingJoins.size === 0
  return !(group instanceof ShareGroup) && group.isEmpty
}

/** Returns the tombstones that delete a group, but not its offsets. */
function tombstonesOf(group: Group): CoordinatorRecord[] {
  return group instanceof ClassicGroup ? [groupTombstone(group.groupId)] : group.tombstones()
}

function validateGroupDeletion(group: Group | undefined): ErrorName | undefined {
  if (group === undefined) return 'GROUP_ID_NOT_FOUND'
  // DeleteGroups deletes a share group's partition state first, and the group itself afterwards. If the group has
  // partition state again, a member joined and left between the two steps.
  if (group instanceof ShareGroup && group.hasState) return 'NON_EMPTY_GROUP'
  return group.state === 'Empty' ? undefined : 'NON_EMPTY_GROUP'
}
