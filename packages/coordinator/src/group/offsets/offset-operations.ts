import type { Clock } from '@ottla/platform'
import { type ErrorName, errorCodes, type MessageInput, type Uuid, ZERO_UUID } from '@ottla/protocol'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchRequestGroup,
  OffsetFetchResponseGroup,
  OffsetFetchResponsePartitions,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '@ottla/protocol/messages'
import type { CoordinatorRecord, Outcome } from '../../shard.ts'
import type { GroupConfig } from '../group-config.ts'
import { offsetRecord, offsetTombstone } from '../group-records.ts'
import type { GroupRequestContext } from '../group-request-context.ts'
import type { TopicView } from '../topic-view.ts'
import type { CommittedOffset, OffsetKey } from './committed-offset.ts'
import { COPIED_OFFSET_EPOCH } from './committed-offset.ts'
import type { CommitAttempt, OffsetRules } from './offset-rules.ts'
import type { OffsetStore } from './offset-store.ts'

export interface OffsetsWanted {
  readonly group: OffsetFetchRequestGroup
  /**
   * Whether the fetch returns UNSTABLE_OFFSET_COMMIT for a partition that has a pending offset in an open transaction.
   */
  readonly requireStable: boolean
}

export interface OffsetOperationsOptions {
  readonly store: OffsetStore
  readonly clock: Clock
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
  /** Returns the offset rules of a group, or `undefined` if it does not exist. */
  readonly rulesOf: (groupId: string) => OffsetRules | undefined
}

/**
 * The first OffsetCommit version that returns GROUP_ID_NOT_FOUND for an unknown group, instead of ILLEGAL_GENERATION.
 */
const GROUP_NOT_FOUND_VERSION = 9
/** The first TxnOffsetCommit version that does not hide an unknown group or a stale epoch behind ILLEGAL_GENERATION. */
const EXACT_ERRORS_VERSION = 6
const NO_OFFSET = -1
const NO_EPOCH = -1
const DEFAULT_RETENTION = -1
const DEFAULT_TIMESTAMP = -1

/** Commits, fetches, deletes and expires the offsets of groups. */
export class OffsetOperations {
  readonly #store: OffsetStore
  readonly #clock: Clock
  readonly #config: () => GroupConfig
  readonly #topics: () => TopicView
  readonly #rulesOf: (groupId: string) => OffsetRules | undefined

  constructor({ store, clock, config, topics, rulesOf }: OffsetOperationsOptions) {
    this.#store = store
    this.#clock = clock
    this.#config = config
    this.#topics = topics
    this.#rulesOf = rulesOf
  }

  // ---- committing ----

  commit(
    request: OffsetCommitRequest,
    { apiVersion }: GroupRequestContext,
  ): Outcome<MessageInput<OffsetCommitResponse>> {
    const { groupId, memberId, groupInstanceId: instanceId, generationIdOrMemberEpoch: generation } = request
    const partitions: { topicId: Uuid; partition: number }[] = []
    for (const topic of request.topics) {
      const topicId = this.#idOf(topic.name, topic.topicId)
      for (const { partitionIndex } of topic.partitions) partitions.push({ topicId, partition: partitionIndex })
    }
    const committer = { memberId, instanceId, generation }
    const rejection = this.#validateCommit(groupId, { committer, isTransactional: false, apiVersion, partitions })
    const nowMs = this.#clock.now()
    const { writesKafka3Offsets } = this.#config()
    const { retentionTimeMs } = request
    const expireTimestampMs = retentionTimeMs === DEFAULT_RETENTION ? undefined : nowMs + retentionTimeMs
    const records: CoordinatorRecord[] = []
    const topics = request.topics.map(({ name: topic, topicId: givenId, partitions }) => {
      const topicId = this.#idOf(topic, givenId)
      const answers = partitions.map((asked) => {
        const place = { groupId, topic, partition: asked.partitionIndex }
        const { commitTimestamp } = asked
        const commitTimestampMs = commitTimestamp === DEFAULT_TIMESTAMP ? nowMs : commitTimestamp
        const errorName = this.#validatePartition(place) ?? rejection ?? this.#validateMetadata(asked.committedMetadata)
        const committed = committedBy(asked, topicId, commitTimestampMs, expireTimestampMs)
        if (errorName === undefined) records.push(offsetRecord(place, committed, writesKafka3Offsets))
        return { partitionIndex: asked.partitionIndex, errorCode: errorCodes[errorName ?? 'NONE'] }
      })
      return { name: topic, topicId: givenId, partitions: answers }
    })
    return commitOutcome(records, topics)
  }

  commitTransactional(request: TxnOffsetCommitRequest, apiVersion = 0): Outcome<MessageInput<TxnOffsetCommitResponse>> {
    const { groupId, memberId, groupInstanceId: instanceId, generationId, producerId, producerEpoch } = request
    const committer = { memberId, instanceId, generation: generationId }
    const partitions = request.topics.flatMap(({ name, topicId: givenId, partitions }) => {
      const topicId = this.#idOf(name, givenId)
      return partitions.map(({ partitionIndex }) => ({ topicId, partition: partitionIndex }))
    })
    const attempt = { committer, isTransactional: true, apiVersion, partitions }
    const rejection = this.#validateTransactionalCommit(groupId, attempt)
    const { writesKafka3Offsets } = this.#config()
    const nowMs = this.#clock.now()
    const records: CoordinatorRecord[] = []
    const topics = request.topics.map(({ name: topic, topicId: givenId, partitions }) => {
      const topicId = this.#idOf(topic, givenId)
      const answers = partitions.map((asked) => {
        const place = { groupId, topic, partition: asked.partitionIndex }
        const errorName = this.#validatePartition(place) ?? rejection ?? this.#validateMetadata(asked.committedMetadata)
        const committed = committedBy(asked, topicId, nowMs, undefined)
        if (errorName === undefined) records.push(offsetRecord(place, committed, writesKafka3Offsets))
        return { partitionIndex: asked.partitionIndex, errorCode: errorCodes[errorName ?? 'NONE'] }
      })
      return { name: topic, topicId: givenId, partitions: answers }
    })
    return { ...commitOutcome(records, topics), transaction: { producerId, producerEpoch } }
  }

  #validateCommit(groupId: string, attempt: CommitAttempt): ErrorName | undefined {
    const rules = this.#rulesOf(groupId)
    if (rules !== undefined) return rules.validateCommit(attempt)
    // Non-members may commit to a group that does not exist. The first offset creates a simple group.
    if (attempt.committer.generation < 0) return undefined
    return attempt.apiVersion >= GROUP_NOT_FOUND_VERSION ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
  }

  #validateTransactionalCommit(groupId: string, attempt: CommitAttempt): ErrorName | undefined {
    if (groupId === '') return 'INVALID_GROUP_ID'
    const rules = this.#rulesOf(groupId)
    const isExact = attempt.apiVersion >= EXACT_ERRORS_VERSION
    const notFound = isExact ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
    if (rules === undefined) return attempt.committer.generation < 0 ? undefined : notFound
    const rejection = rules.validateCommit(attempt)
    return rejection === 'STALE_MEMBER_EPOCH' && !isExact ? 'ILLEGAL_GENERATION' : rejection
  }

  #validateMetadata(metadata: string | null): ErrorName | undefined {
    return (metadata?.length ?? 0) > this.#config().offsetMetadataMax ? 'OFFSET_METADATA_TOO_LARGE' : undefined
  }

  /**
   * Checks that a partition exists. An unknown topic is accepted, because the caller has validated it against newer
   * metadata.
   */
  #validatePartition({ topic, partition }: OffsetKey): ErrorName | undefined {
    const partitionCount = this.#topics().byName(topic)?.partitionCount ?? Number.POSITIVE_INFINITY
    return partition >= 0 && partition < partitionCount ? undefined : 'UNKNOWN_TOPIC_OR_PARTITION'
  }

  #idOf(topic: string, given: Uuid): Uuid {
    return given === ZERO_UUID ? (this.#topics().byName(topic)?.id ?? ZERO_UUID) : given
  }

  // ---- reading ----

  fetch({ group, requireStable }: OffsetsWanted): MessageInput<OffsetFetchResponseGroup> {
    const { groupId, memberId, memberEpoch } = group
    const rules = this.#rulesOf(groupId)
    const rejection = rules?.validateFetch(memberId, memberEpoch)
    if (rejection !== undefined) return { groupId, topics: [], errorCode: errorCodes[rejection] }
    const read = (topic: string, topicId: Uuid, partition: number): OffsetFetchResponsePartitions => {
      const place = { groupId, topic, partition }
      if (rules === undefined) return noOffset(partition)
      if (requireStable && this.#store.hasPendingAt(place)) return noOffset(partition, 'UNSTABLE_OFFSET_COMMIT')
      const found = this.find(place, topicId)
      return found === undefined ? noOffset(partition) : asFetched(partition, found)
    }
    const asked = group.topics ?? this.#allOf(groupId)
    const topics = asked.map(({ name, topicId, partitionIndexes }) => ({
      name,
      topicId: this.#idOf(name, topicId),
      partitions: partitionIndexes.map((partition) => read(name, this.#idOf(name, topicId), partition)),
    }))
    return { groupId, topics, errorCode: errorCodes.NONE }
  }

  find(place: OffsetKey, topicId: Uuid): CommittedOffset | undefined {
    const found = this.#store.get(place)
    // An offset does not apply to a recreated topic with the same name.
    return found === undefined || areDifferent(found.topicId, topicId) ? undefined : found
  }

  #allOf(groupId: string): { name: string; topicId: Uuid; partitionIndexes: number[] }[] {
    return [...(this.#store.ofGroup(groupId) ?? [])].map(([name, partitions]) => ({
      name,
      topicId: ZERO_UUID,
      partitionIndexes: [...partitions.keys()],
    }))
  }

  // ---- deleting ----

  delete(request: OffsetDeleteRequest): Outcome<MessageInput<OffsetDeleteResponse>> {
    const { groupId } = request
    const rules = this.#rulesOf(groupId)
    const rejection =
      groupId === '' ? 'INVALID_GROUP_ID' : rules === undefined ? 'GROUP_ID_NOT_FOUND' : rules.validateDelete()
    if (rules === undefined || rejection !== undefined) {
      return { records: [], response: { errorCode: errorCodes[rejection ?? 'NONE'] } }
    }
    const isSubscribed = rules.subscription()
    const records: CoordinatorRecord[] = []
    const topics = request.topics.map(({ name: topic, partitions }) => ({
      name: topic,
      partitions: partitions.map(({ partitionIndex }) => {
        const place = { groupId, topic, partition: partitionIndex }
        const errorName =
          this.#validatePartition(place) ?? (isSubscribed(topic) ? 'GROUP_SUBSCRIBED_TO_TOPIC' : undefined)
        if (errorName !== undefined) return { partitionIndex, errorCode: errorCodes[errorName] }
        if (this.#store.get(place) !== undefined || this.#store.hasPendingAt(place)) {
          records.push(offsetTombstone(place))
        }
        return { partitionIndex, errorCode: errorCodes.NONE }
      }),
    }))
    return { records, isDivisible: true, response: { errorCode: errorCodes.NONE, topics } }
  }

  /** Returns tombstones for all offsets of a group, including pending transactional ones. */
  tombstonesOf(groupId: string): CoordinatorRecord[] {
    return this.#store.keysOf(groupId).map(offsetTombstone)
  }

  /**
   * Returns tombstones for a group's expired offsets. `isLast` is true if no committed or pending offset remains
   * afterwards.
   */
  expired(groupId: string): { records: CoordinatorRecord[]; isLast: boolean } {
    const topics = this.#store.ofGroup(groupId)
    const hasPending = this.#store.hasPending(groupId)
    if (topics === undefined) return { records: [], isLast: !hasPending }
    const rules = this.#rulesOf(groupId)
    const base = rules?.retentionBase()
    if (rules === undefined || base === undefined) return { records: [], isLast: false }
    const nowMs = this.#clock.now()
    const { offsetsRetentionMs } = this.#config()
    const isSubscribed = rules.subscription()
    const records: CoordinatorRecord[] = []
    let isLast = !hasPending
    for (const [topic, partitions] of topics) {
      for (const [partition, offset] of partitions) {
        const place = { groupId, topic, partition }
        const { expireTimestampMs } = offset
        const isDue =
          expireTimestampMs === undefined ? nowMs - base(offset) >= offsetsRetentionMs : nowMs >= expireTimestampMs
        if (isDue && !isSubscribed(topic) && !this.#store.hasPendingAt(place)) records.push(offsetTombstone(place))
        else isLast = false
      }
    }
    return { records, isLast }
  }

  /** Lists the groups and topics that have an offset without a topic id from before the topic's deletion. */
  listOlderThanDeletion(deletedAtMs: (topic: string) => number | undefined): { groupId: string; topic: string }[] {
    const found: { groupId: string; topic: string }[] = []
    const topics = this.#topics()
    for (const groupId of this.#store.groupIds()) {
      for (const [topic, partitions] of this.#store.ofGroup(groupId) ?? []) {
        const endMs = topics.byName(topic) === undefined ? Number.POSITIVE_INFINITY : deletedAtMs(topic)
        if (endMs === undefined) continue
        const isOlder = (each: CommittedOffset) => each.topicId === ZERO_UUID && each.commitTimestampMs < endMs
        if ([...partitions.values()].some(isOlder)) found.push({ groupId, topic })
      }
    }
    return found
  }

  /** Returns tombstones for all groups' offsets of the given deleted topics. */
  ofTopics(
    topicNames: readonly string[],
    topicIds?: Pick<ReadonlySet<Uuid>, 'has'>,
    enough = Number.POSITIVE_INFINITY,
  ): CoordinatorRecord[] {
    const gone = new Set(topicNames)
    const records: CoordinatorRecord[] = []
    for (const groupId of this.#store.groupIds()) {
      if (records.length >= enough) break
      const topics = [...(this.#store.ofGroup(groupId)?.keys() ?? [])]
      if (!this.#store.hasPending(groupId) && !topics.some((topic) => gone.has(topic))) continue
      for (const place of this.#store.keysOf(groupId)) {
        if (!gone.has(place.topic)) continue
        const topicId = this.#store.get(place)?.topicId ?? ZERO_UUID
        if (topicId === ZERO_UUID || topicIds?.has(topicId) !== false) records.push(offsetTombstone(place))
      }
    }
    return records
  }
}

function committedBy(
  asked: { committedOffset: number; committedLeaderEpoch: number; committedMetadata: string | null },
  topicId: Uuid,
  commitTimestampMs: number,
  expireTimestampMs: number | undefined,
): CommittedOffset {
  const { committedOffset: offset, committedLeaderEpoch, committedMetadata } = asked
  const leaderEpoch = committedLeaderEpoch === NO_EPOCH ? undefined : committedLeaderEpoch
  const metadata = committedMetadata ?? ''
  return { offset, leaderEpoch, metadata, topicId, recordOffset: -1, commitTimestampMs, expireTimestampMs }
}

/**
 * Builds the outcome of a commit. Its records are written as one batch, because clients expect a commit to be atomic.
 */
function commitOutcome<Topic extends { partitions: { partitionIndex: number; errorCode: number }[] }>(
  records: CoordinatorRecord[],
  topics: Topic[],
): Outcome<{ topics: Topic[] }> {
  const tooLarge = () =>
    topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: errorCodes.INVALID_COMMIT_OFFSET_SIZE,
      })),
    }))
  return { records, response: { topics }, insteadIfTooLarge: () => ({ records: [], response: { topics: tooLarge() } }) }
}

function noOffset(partitionIndex: number, errorName: ErrorName = 'NONE'): OffsetFetchResponsePartitions {
  return {
    partitionIndex,
    committedOffset: NO_OFFSET,
    committedLeaderEpoch: NO_EPOCH,
    metadata: '',
    errorCode: errorCodes[errorName],
  }
}

function asFetched(partitionIndex: number, found: CommittedOffset): OffsetFetchResponsePartitions {
  const { offset, leaderEpoch, metadata } = found
  return {
    partitionIndex,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch === COPIED_OFFSET_EPOCH ? NO_EPOCH : (leaderEpoch ?? NO_EPOCH),
    metadata,
    errorCode: errorCodes.NONE,
  }
}

function areDifferent(one: Uuid, other: Uuid): boolean {
  return one !== ZERO_UUID && other !== ZERO_UUID && one !== other
}
