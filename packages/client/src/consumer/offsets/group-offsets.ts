import { type ErrorName, errorNameOf, type Uuid, ZERO_UUID } from '@ottla/protocol'
import { offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { describeCode } from '../../errors.ts'
import type { CoordinatorLink } from '../group/group-protocol.ts'
import { byTopic, partitionKey, type TopicPartition } from './topic-partition.ts'

/** A committed offset: the next offset to consume, the leader epoch of the previous record, and custom metadata. */
export interface GroupOffset {
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
}

/** The member identity of a commit, with which the coordinator rejects commits from stale members. */
export interface Committer {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The generation of a classic group, or the member epoch in a consumer-protocol group. */
  readonly generationId: number
  /** The `group.instance.id` of a static member. Other members have none. */
  readonly groupInstanceId: string | null
}

/** The last OffsetFetch and OffsetCommit version that identifies topics by name. */
const NAMES_UP_TO = 9
/** The first OffsetFetch version that takes a list of groups. */
const GROUPS_FROM = 8

/** The commit identity of a consumer with a manual assignment, which is not a group member. */
export const outsider: Committer = { memberId: '', generationId: -1, groupInstanceId: null }

/** Fetches a group's committed offsets, keyed by `partitionKey`. Omits partitions without a commit. */
export async function fetchGroupOffsets(
  link: CoordinatorLink,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, GroupOffset>> {
  const topics = byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: partitionIndexes }) => ({
    name,
    partitionIndexes,
  }))
  const response = await link.send(
    offsetFetchApi,
    // Wait for pending transactional commits, or records could be consumed twice or not at all (KIP-447).
    (version) =>
      version >= GROUPS_FROM
        ? { groups: [{ groupId, topics }], requireStable: true }
        : { groupId, topics, requireStable: version >= 7 },
    { versionMax: NAMES_UP_TO, isUrgent: true },
  )
  const answer = response.groups[0] ?? response
  // The coordinator may have moved, and a consumer without heartbeats would never learn of it.
  if (answer.errorCode !== 0) link.forget()
  throwIfFailed(answer.errorCode, `offsets of group ${groupId}`)
  const found = new Map<string, GroupOffset>()
  for (const { name: topic, partitions: results } of answer.topics) {
    for (const { partitionIndex: partition, errorCode, committedOffset, committedLeaderEpoch, metadata } of results) {
      throwIfFailed(errorCode, `offset of group ${groupId} in ${topic}-${partition}`)
      if (committedOffset < 0) continue
      const offset = { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata: metadata ?? '' }
      found.set(partitionKey({ topic, partition }), offset)
    }
  }
  return found
}

/**
 * Commits offsets and returns the errors of failed partitions, keyed by `partitionKey`. If all offsets have a topic id,
 * they cannot land in a topic that was created again with the same name.
 */
export async function commitGroupOffsets<Offset extends TopicPartition & GroupOffset>(
  link: CoordinatorLink,
  groupId: string,
  {
    offsets,
    committer,
    topicIdOf = () => undefined,
  }: {
    readonly offsets: readonly Offset[]
    readonly committer: Committer
    readonly topicIdOf?: (offset: Offset) => Uuid | undefined
  },
): Promise<ReadonlyMap<string, ErrorName>> {
  // Some partitions of a name may still be at the deleted topic, while others have moved on to the new one.
  const topics = byTopic(offsets, (one) => one).flatMap(({ name, partitions }) =>
    Array.from(new Set(partitions.map(topicIdOf)), (id) => ({
      name,
      topicId: id ?? ZERO_UUID,
      partitions: partitions.filter((one) => topicIdOf(one) === id).map(toRequestPartition),
    })),
  )
  const hasIds = topics.length > 0 && topics.every(({ topicId }) => topicId !== ZERO_UUID)
  const response = await link.send(
    offsetCommitApi,
    () => ({
      groupId,
      memberId: committer.memberId,
      generationIdOrMemberEpoch: committer.generationId,
      groupInstanceId: committer.groupInstanceId,
      topics,
    }),
    { versionMax: hasIds ? offsetCommitApi.latestStable : NAMES_UP_TO, isUrgent: true },
  )
  const failures = new Map<string, ErrorName>()
  const names = new Map(topics.map(({ topicId, name }) => [topicId, name]))
  for (const { name, topicId, partitions } of response.topics) {
    const topic = name || names.get(topicId)!
    for (const { partitionIndex: partition, errorCode } of partitions) {
      if (errorCode !== 0) failures.set(partitionKey({ topic, partition }), errorNameOf(errorCode))
    }
  }
  return failures
}

function toRequestPartition({ partition, offset, leaderEpoch, metadata }: TopicPartition & GroupOffset) {
  return {
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  }
}

function throwIfFailed(errorCode: number, what: string): void {
  const error = describeCode(errorCode, what)
  if (error !== undefined) throw error
}
