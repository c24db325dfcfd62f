import { noteSituation } from '@ottla/platform'
import { coordinatorRecordType, decodeCoordinatorKey, decodeCoordinatorValue, type Uuid } from '@ottla/protocol'
import type { BatchView } from '@ottla/protocol/record'
import { groupMetadataKey, groupMetadataValue, offsetCommitKey, offsetCommitValue } from '@ottla/protocol/records'
import { demand } from '../violation.ts'
import { ConsumerGroupLog, partitionKey } from './consumer-group-log.ts'
import { subscribedTopics } from './subscribed-topics.ts'

/** The state of a classic group according to the coordinator's log. */
export interface LoggedGroup {
  readonly generation: number
  readonly members: ReadonlyMap<string, LoggedMember>
  readonly stateSinceMs: number
  readonly protocolType: string
}

export interface LoggedMember {
  readonly instanceId: string | null
  readonly topics: readonly string[]
  readonly assignment: Uint8Array
}

/** A committed offset in the log. `by` identifies the committer and comes from the commit's metadata. */
export interface LoggedOffset {
  readonly offset: number
  /** The topic at the time of the commit. It may have been deleted before the record was written. */
  readonly topicId: Uuid
  readonly by: Committer
  readonly commitTimestampMs: number
  /** Whether the member already had a later epoch when the commit was written, which KIP-1251 allows. */
  readonly isLate?: boolean
}

export interface Committer {
  readonly name: string
  readonly memberId: string
  readonly generation: number
  readonly sequence: number
}

export interface OffsetChange {
  readonly atMs: number
  readonly value: LoggedOffset | null
}

/**
 * The deletions and topic changes that explain why offsets or groups disappear. A requested deletion may take effect at
 * any later time.
 */
export interface Orders {
  mayDeleteGroup(groupId: string): boolean
  mayDeleteOffset(groupId: string, topic: string): boolean
  /** Whether the topic was ever deleted, so that commits may refer to a new topic of the same name. */
  wasTopicDeleted(topic: string): boolean
  /** Returns the IDs of all topics that have had this name. */
  topicIdsOf(topic: string): readonly Uuid[]
}

export interface GroupLogOptions {
  readonly orders: Orders
  /** Returns the simulation's virtual time. */
  readonly nowMs: () => number
  /** Returns the time on the coordinator's wall clock. */
  readonly wallMs: () => number
  readonly offsetsRetentionMs: number
}

/** The committer name for commits from outside the group. */
export const OPERATOR = 'operator'

export function writeCommitter({ name, memberId, generation, sequence }: Committer): string {
  return [name, memberId, generation, sequence].join(' ')
}

function readCommitter(metadata: string): Committer {
  const [name = '', memberId = '', generation, sequence] = metadata.split(' ')
  return { name, memberId, generation: Number(generation), sequence: Number(sequence) }
}

/**
 * Follows the records that a group coordinator writes and checks that:
 * - each commit comes from a member of the current generation;
 * - an offset decreases only by an operator's commit, or if one member's requests were reordered;
 * - an offset expires only after the retention time, and only if no member subscribes to its topic;
 * - generations never decrease, and each has one assignment.
 */
export class GroupLog {
  readonly consumers = new ConsumerGroupLog()
  readonly #options: GroupLogOptions
  readonly #groups = new Map<string, LoggedGroup>()
  /** The records written for each generation since the group was last created. */
  readonly #generations = new Map<string, Map<number, LoggedGroup[]>>()
  readonly #offsets = new Map<string, OffsetChange[]>()
  /**
   * The groups that have a tombstone in the current batch, with their member counts. They are checked at the end of the
   * batch, because a conversion between group protocols also writes a tombstone.
   */
  readonly #ended = new Map<string, number>()

  constructor(options: GroupLogOptions) {
    this.#options = options
  }

  group(groupId: string): LoggedGroup | undefined {
    return this.#groups.get(groupId)
  }

  /** Returns the records written for a generation, oldest first. */
  generation(groupId: string, generation: number): readonly LoggedGroup[] {
    return this.#generations.get(groupId)?.get(generation) ?? []
  }

  /** Returns the history of a committed offset, oldest first. */
  changes(groupId: string, topic: string, partition: number): readonly OffsetChange[] {
    return this.#offsets.get(placeOf(groupId, topic, partition)) ?? []
  }

  topicIdsOf(topic: string): readonly Uuid[] {
    return this.#options.orders.topicIdsOf(topic)
  }

  /**
   * Whether the member is currently in the group with this generation (classic) or member epoch (consumer protocol).
   */
  isCurrent(groupId: string, { memberId, generation }: { memberId: string; generation: number }): boolean {
    const consumers = this.consumers.group(groupId)
    if (consumers !== undefined) return consumers.current.get(memberId)?.memberEpoch === generation
    const group = this.#groups.get(groupId)
    return group?.generation === generation && group.members.has(memberId)
  }

  wasTopicDeleted(topic: string): boolean {
    return this.#options.orders.wasTopicDeleted(topic)
  }

  /** Whether the group has an offset in the log. */
  hasOffsets(groupId: string): boolean {
    for (const [place, changes] of this.#offsets) {
      if (place.startsWith(`${groupId}/`) && changes.at(-1)!.value !== null) return true
    }
    return false
  }

  landed(batch: BatchView): void {
    for (const { key, value } of batch.decodedRecordsSync(RECORDS_BYTES_MAX)) {
      switch (coordinatorRecordType(key!)) {
        case groupMetadataKey.apiKey:
          this.#groupLanded(decodeCoordinatorKey(groupMetadataKey, key!).group, value)
          break
        case offsetCommitKey.apiKey:
          this.#offsetLanded(key!, value)
          break
        default:
          this.consumers.landed(key!, value, (groupId) => this.#ended.set(groupId, this.#ended.get(groupId) ?? 0))
      }
    }
    this.consumers.batchEnded()
    for (const [groupId, memberCount] of this.#ended) this.#demandReasonToEnd(groupId, memberCount)
    this.#ended.clear()
  }

  #groupLanded(groupId: string, value: Uint8Array | null): void {
    const before = this.#groups.get(groupId)
    if (value === null) {
      this.#ended.set(groupId, before?.members.size ?? 0)
      this.#groups.delete(groupId)
      this.#generations.delete(groupId)
      return
    }
    const group = readGroup(value)
    demand(
      group.generation >= (before?.generation ?? 0),
      () => `${groupId} went back from generation ${before?.generation} to ${group.generation}`,
    )
    this.#groups.set(groupId, group)
    const generations = this.#generations.get(groupId) ?? new Map<number, LoggedGroup[]>()
    this.#generations.set(groupId, generations)
    const written = generations.get(group.generation) ?? []
    const [first = group] = written
    demand(
      assignmentsOf(first) === assignmentsOf(group),
      () => `${groupId} has two assignments in generation ${group.generation}`,
    )
    generations.set(group.generation, [...written, group])
  }

  /** Checks that a deleted group had no members, and had no offsets unless an operator deleted it. */
  #demandReasonToEnd(groupId: string, memberCount: number): void {
    if (this.#groups.has(groupId) || this.consumers.group(groupId) !== undefined) return
    demand(memberCount === 0, () => `${groupId} was deleted with ${memberCount} members`)
    const isOrdered = this.#options.orders.mayDeleteGroup(groupId)
    demand(isOrdered || !this.hasOffsets(groupId), () => `${groupId} was deleted but still has offsets`)
  }

  #offsetLanded(key: Uint8Array, value: Uint8Array | null): void {
    const { group: groupId, topic, partition } = decodeCoordinatorKey(offsetCommitKey, key)
    const place = placeOf(groupId, topic, partition)
    const changes = this.#offsets.get(place) ?? []
    this.#offsets.set(place, changes)
    const before = changes.at(-1)?.value ?? null
    const committed = value === null ? null : this.#withLateness(groupId, readOffset(value))
    if (committed === null) {
      if (before !== null) this.#demandReasonToGo({ groupId, topic, place }, before)
    } else {
      this.#demandMember({ groupId, topic, partition, place }, committed)
      const isOther = this.#options.orders.wasTopicDeleted(topic)
      if (before !== null && !isOther) demandForward(place, before, committed)
    }
    changes.push({ atMs: this.#options.nowMs(), value: committed })
  }

  #withLateness(groupId: string, committed: LoggedOffset): LoggedOffset {
    const { memberId, generation } = committed.by
    const member = this.consumers.group(groupId)?.current.get(memberId)
    return { ...committed, isLate: member !== undefined && generation < member.memberEpoch }
  }

  #demandMember(
    at: { groupId: string; topic: string; partition: number; place: string },
    committed: LoggedOffset,
  ): void {
    const { groupId, place } = at
    const { by, offset } = committed
    const group = this.#groups.get(groupId)
    const consumers = this.consumers.group(groupId)
    if (consumers !== undefined && by.name !== OPERATOR) {
      this.#demandConsumer(at, committed)
      return
    }
    if (by.name === OPERATOR) {
      const isEmpty = (group?.members.size ?? 0) + (consumers?.members.size ?? 0) === 0
      demand(isEmpty, () => `${place}: a non-member committed ${offset} to a group of ${group?.members.size}`)
      return
    }
    demand(
      group?.generation === by.generation && group.members.has(by.memberId),
      () =>
        `${place}: ${offset} by ${by.name} in generation ${by.generation}, and the group is in ${group?.generation}` +
        ` with ${[...(group?.members.keys() ?? [])].join(' ')}`,
    )
  }

  /** A member may commit with an older epoch only for partitions that it has owned since that epoch. */
  #demandConsumer(
    at: { groupId: string; topic: string; partition: number; place: string },
    { by, offset, topicId }: LoggedOffset,
  ) {
    const current = this.consumers.group(at.groupId)?.current.get(by.memberId)
    const key = partitionKey(topicId, at.partition)
    const sinceEpoch = current?.assigned.get(key) ?? current?.revoking.get(key) ?? Number.POSITIVE_INFINITY
    const isAllowed =
      current !== undefined &&
      (by.generation === current.memberEpoch || (by.generation < current.memberEpoch && by.generation >= sinceEpoch))
    demand(
      isAllowed,
      () =>
        `${at.place}: ${offset} by ${by.name} at epoch ${by.generation}, which is at ${current?.memberEpoch}` +
        ` and has the partition since ${sinceEpoch}`,
    )
  }

  #demandReasonToGo({ groupId, topic, place }: { groupId: string; topic: string; place: string }, gone: LoggedOffset) {
    const { orders, wallMs, offsetsRetentionMs } = this.#options
    if (orders.mayDeleteGroup(groupId) || orders.mayDeleteOffset(groupId, topic)) return
    if (orders.wasTopicDeleted(topic)) return
    const group = this.#groups.get(groupId)
    const isRead = this.consumers.isRead(groupId, topic)
    demand(!isRead, () => `${place} has expired while members read ${topic}`)
    const isEmpty = group === undefined || group.members.size === 0
    const sinceMs = isEmpty && group?.protocolType === 'consumer' ? group.stateSinceMs : gone.commitTimestampMs
    const ageMs = wallMs() - sinceMs
    demand(ageMs >= offsetsRetentionMs, () => `${place} has expired after ${ageMs} ms`)
    const readers = [...(group?.members.values() ?? [])].filter(({ topics }) => topics.includes(topic))
    demand(readers.length === 0, () => `${place} has expired while ${readers.length} members read ${topic}`)
  }
}

const RECORDS_BYTES_MAX = 16 * 1024 * 1024

function demandForward(place: string, before: LoggedOffset, after: LoggedOffset): void {
  if (after.offset >= before.offset || after.by.name === OPERATOR) return
  const isSameMember = before.by.memberId === after.by.memberId
  // An eager member fetches its offsets again when it rejoins. Its delayed commit may be written after that fetch.
  const wasUnseen = isSameMember && before.isLate === true && before.by.generation < after.by.generation
  noteSituation('commit-lands-after-its-member-has-rejoined', wasUnseen)
  demand(
    wasUnseen || (isSameMember && before.by.sequence > after.by.sequence),
    () =>
      `${place} went back from ${before.offset} (${writeCommitter(before.by)}) to ${after.offset} (${writeCommitter(after.by)})`,
  )
}

/** Serializes the assignments without member IDs, because a static member can rejoin a generation with a new ID. */
function assignmentsOf({ members }: LoggedGroup): string {
  return [...members.values()]
    .map(({ assignment }) => Buffer.from(assignment).toString('latin1'))
    .sort()
    .join('|')
}

function readGroup(value: Uint8Array): LoggedGroup {
  const read = decodeCoordinatorValue(groupMetadataValue, value).value
  const { generation, currentStateTimestamp: stateSinceMs, protocolType } = read
  const members = new Map(
    read.members.map(({ memberId, groupInstanceId: instanceId, subscription, assignment }) => [
      memberId,
      { instanceId, topics: subscribedTopics(subscription), assignment: assignment.slice() },
    ]),
  )
  return { generation, members, stateSinceMs, protocolType }
}

function readOffset(value: Uint8Array): LoggedOffset {
  const { offset, topicId, metadata, commitTimestamp } = decodeCoordinatorValue(offsetCommitValue, value).value
  return { offset, topicId, by: readCommitter(metadata), commitTimestampMs: commitTimestamp }
}

function placeOf(groupId: string, topic: string, partition: number): string {
  return `${groupId}/${topic}/${partition}`
}
