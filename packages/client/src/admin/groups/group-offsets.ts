import type { KafkaError } from '@ottla/protocol'
import { type OffsetFetchResponse, offsetCommitApi, offsetDeleteApi, offsetFetchApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import { byTopic, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { describeCode } from '../../errors.ts'
import { byPartition, errorAt } from '../results/partition-results.ts'
import { throwIfFailed } from '../results/throw-if-failed.ts'

/** A group's committed offset for one partition, which is the next offset to consume. */
export interface CommittedOffset extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number
  /** `undefined` if the offset was committed without a leader epoch. */
  readonly leaderEpoch: number | undefined
  /** A string that is stored with the offset, for the application's own use. */
  readonly metadata: string
}

/** An offset to commit for a group, which is the next offset to consume. */
export interface OffsetToSet extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number
  /** The leader epoch of the last record that was read, with which a truncated log is detected. */
  readonly leaderEpoch?: number | undefined
  /** A string that is stored with the offset, for the application's own use. */
  readonly metadata?: string | undefined
}

/** Selects a group, and optionally the partitions, whose offsets to fetch. */
export interface WantedOffsets {
  /** The id of the group. */
  readonly groupId: string
  /** Defaults to all partitions for which the group has committed offsets. */
  readonly partitions?: readonly TopicPartition[]
  /** Fails with UNSTABLE_OFFSET_COMMIT while a transaction has pending offsets. It applies to the whole request. */
  readonly requireStable?: boolean
}

/** The last OffsetCommit and OffsetFetch versions that identify topics by name. Later versions use topic ids. */
const COMMIT_BY_NAME = 9
const FETCH_BY_NAME = 9
/** The first OffsetFetch version that accepts several groups in one request. */
const FETCH_MANY_FROM = 8

/** Fetches the committed offsets of groups that share a coordinator, in the order of `wanted`. */
export async function committedOffsets(
  connection: Connection,
  wanted: readonly WantedOffsets[],
): Promise<(CommittedOffset[] | KafkaError | undefined)[]> {
  const topicsOf = ({ partitions }: WantedOffsets) =>
    partitions === undefined
      ? null
      : byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: partitionIndexes }) => ({
          name,
          partitionIndexes,
        }))
  const options = { versionMax: FETCH_BY_NAME }
  const requireStable = wanted.some((one) => one.requireStable)
  if (connection.versionFor(offsetFetchApi, FETCH_BY_NAME) >= FETCH_MANY_FROM) {
    const groups = wanted.map((one) => ({ groupId: one.groupId, topics: topicsOf(one) }))
    const response = await connection.send(offsetFetchApi, { groups, requireStable }, options)
    // Match the groups in the response to those in the request by index, not by group id: a group may appear twice,
    // with different partitions.
    return wanted.map(({ groupId }, index) => {
      const group = response.groups[index]
      return offsetsIn(groupId, group?.groupId === groupId ? group : undefined)
    })
  }
  return Promise.all(
    wanted.map(async (one) => {
      const request = { groupId: one.groupId, topics: topicsOf(one), requireStable }
      return offsetsIn(one.groupId, await connection.send(offsetFetchApi, request, options))
    }),
  )
}

type FetchedGroup = Pick<OffsetFetchResponse, 'errorCode' | 'topics'>

function offsetsIn(groupId: string, group: FetchedGroup | undefined): CommittedOffset[] | KafkaError | undefined {
  if (group === undefined) return undefined
  const error = describeCode(group.errorCode, `offsets of group ${groupId}`)
  if (error !== undefined) return error
  const offsets: CommittedOffset[] = []
  for (const { name: topic, partitions } of group.topics) {
    for (const found of partitions) {
      const { partitionIndex: partition, committedOffset: offset, committedLeaderEpoch } = found
      const problem = describeCode(found.errorCode, `offset of group ${groupId} in ${topic}-${partition}`)
      if (problem !== undefined) return problem
      const leaderEpoch = committedLeaderEpoch < 0 ? undefined : committedLeaderEpoch
      offsets.push({ topic, partition, offset, leaderEpoch, metadata: found.metadata ?? '' })
    }
  }
  return offsets
}

/** Commits offsets for an empty group. Returns each partition's error, in input order. */
export async function setOffsets(
  connection: Connection,
  groupId: string,
  offsets: readonly OffsetToSet[],
): Promise<(KafkaError | undefined)[]> {
  const topics = byTopic(offsets, ({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  }))
  // A coordinator accepts a commit without member id and generation only if the group is empty.
  const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
  const response = await connection.send(offsetCommitApi, request, { versionMax: COMMIT_BY_NAME })
  const resultOf = byPartition(response.topics, ({ name: topic, partitions }) =>
    partitions.map((result) => [{ topic, partition: result.partitionIndex }, result]),
  )
  return offsets.map((one) => {
    const errorCode = resultOf(one)?.errorCode ?? -1
    return describeCode(errorCode, `offset of group ${groupId} in ${one.topic}-${one.partition}`)
  })
}

/** Deletes the offsets of partitions that no member consumes. Throws on a group-level error. */
export async function deleteOffsets(
  connection: Connection,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<(KafkaError | undefined)[]> {
  const topics = byTopic(partitions, ({ partition }) => ({ partitionIndex: partition }))
  const response = await connection.send(offsetDeleteApi, { groupId, topics })
  throwIfFailed(response.errorCode, null, `group ${groupId}`)
  const resultOf = byPartition(response.topics, ({ name: topic, partitions: parts }) =>
    parts.map((result) => [{ topic, partition: result.partitionIndex }, result]),
  )
  return partitions.map((one) => errorAt(one, { errorCode: resultOf(one)?.errorCode ?? -1 }))
}
