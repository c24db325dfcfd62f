import { errorCodes, KafkaError, ZERO_UUID } from '@ottla/protocol'
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  endTxnApi,
  initProducerIdApi,
  txnOffsetCommitApi,
} from '@ottla/protocol/messages'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection/connection.ts'
import { byTopic } from '../consumer/offsets/topic-partition.ts'
import { describeCode } from '../errors.ts'
import { isOfReplacedTopic } from '../position/position.ts'
import type { Identity } from './identity.ts'

/** A consumer's identity in its group, with which the coordinator rejects offsets from stale members (KIP-447). */
export interface TransactionGroup {
  /** The id of the group. */
  readonly groupId: string
  /** The id that the coordinator has given this member of the group. */
  readonly memberId?: string
  /** The generation of the group, which grows with each rebalance. */
  readonly generationId?: number
  /** The `group.instance.id` of a static member. Other members have none. */
  readonly groupInstanceId?: string | null
  /**
   * Called if the coordinator rejects the generation. A member that kept its partitions through a cooperative rebalance
   * returns its new identity, and the transaction continues.
   */
  readonly renew?: () => Promise<TransactionGroup | undefined>
}

/** A consumer, as `sendOffsets` needs it. */
export interface GroupReader {
  /** The reader's membership in its group, with which the broker rejects the offsets of a former owner. */
  readonly groupMember: TransactionGroup
  /** @internal Converts records to offsets, and throws for a partition that the consumer does not own. */
  resolveOffsets?(offsets: readonly OffsetToSend[]): OffsetToSend[]
  /** @internal Called with the resolved offsets when their transaction has committed. */
  confirmOffsets?(offsets: readonly OffsetToSend[]): void
}

/**
 * An offset to commit in a transaction: the next offset to consume, or a consumed record, which commits its offset plus
 * one.
 */
export interface OffsetToSend {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The offset of the next record to read. */
  readonly offset: number
  /** The leader epoch of the last record that was read, with which a truncated log is detected. */
  readonly leaderEpoch?: number
  /** A string that is stored with the offset, for the application's own use. */
  readonly metadata?: string | null
  /** If `timestampMs` is set, this object is treated as a consumed record, so its offset plus one is committed. */
  readonly timestampMs?: number
  /** @internal The id of the topic from which the offset was read. The commit fails if the name has another id. */
  readonly fetchedTopicId?: string | undefined
}

/** The identity of a transactional producer in requests. */
export interface Transactor extends Identity {
  readonly transactionalId: string
}

/** The highest versions for transaction protocol 1. Newer ones are broker-only or have other semantics (KIP-890). */
const ADD_PARTITIONS_MAX = 3
const OFFSET_COMMIT_MAX_1 = 4
const END_MAX_1 = 4
/** The first TxnOffsetCommit version that carries the member identity. */
const MEMBERS_FROM = 3
/** Later versions split ILLEGAL_GENERATION into these. Applications see the same error from every broker. */
const STALE_MEMBER_CODES: readonly number[] = [errorCodes.STALE_MEMBER_EPOCH, errorCodes.GROUP_ID_NOT_FOUND]
/** The first InitProducerId version that carries the current epoch, so that a fenced producer cannot bump it. */
const OWN_EPOCH_FROM = 3

/**
 * Obtains a producer id and epoch. For a transactional id, this fences older producers and ends their open transaction.
 */
export async function initProducerId(
  connection: Connection,
  asked: {
    readonly transactionalId: string | null
    readonly timeoutMs: number
    readonly current?: Identity | undefined
  },
): Promise<Identity> {
  const { transactionalId, timeoutMs, current } = asked
  const isOwnEpochTold = current !== undefined && connection.versionFor(initProducerIdApi) >= OWN_EPOCH_FROM
  const request = { transactionalId, transactionTimeoutMs: timeoutMs, ...(isOwnEpochTold && current) }
  const { errorCode, producerId, producerEpoch } = await connection.send(initProducerIdApi, request)
  throwIfFailed(
    errorCode,
    transactionalId === null ? 'cannot get a producer id' : `transactional id ${transactionalId}`,
  )
  return { producerId, producerEpoch }
}

export async function addPartitions(
  connection: Connection,
  { transactionalId, producerId, producerEpoch }: Transactor,
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): Promise<void> {
  const topics = byTopic(partitions, ({ partition }) => partition)
  const request = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: topics,
  }
  const response = await connection.send(addPartitionsToTxnApi, request, { versionMax: ADD_PARTITIONS_MAX })
  const failures = response.resultsByTopicV3AndBelow.flatMap(({ name, resultsByPartition }) =>
    resultsByPartition.flatMap(({ partitionIndex, partitionErrorCode }) => {
      const error = describeCode(partitionErrorCode, `adding ${name}-${partitionIndex} to the transaction`)
      return error === undefined ? [] : [error]
    }),
  )
  // Report the real error, not the OPERATION_NOT_ATTEMPTED of the other partitions.
  const failure = failures.find(({ errorName }) => errorName !== 'OPERATION_NOT_ATTEMPTED') ?? failures[0]
  if (failure !== undefined) throw failure
}

export async function addOffsets(connection: Connection, transactor: Transactor, groupId: string): Promise<void> {
  const { errorCode } = await connection.send(addOffsetsToTxnApi, { ...transactor, groupId })
  throwIfFailed(errorCode, `adding offsets of group ${groupId} to the transaction`)
}

export async function commitOffsets(
  connection: Connection,
  transactor: Transactor,
  {
    group,
    offsets,
    isV2,
  }: { readonly group: TransactionGroup; readonly offsets: readonly OffsetToSend[]; readonly isV2: boolean },
  cluster: Cluster,
): Promise<void> {
  const { groupId, memberId = '', generationId = -1, groupInstanceId = null } = group
  // The consumer may have another client, with newer metadata.
  const unsure = offsets.filter(({ topic, fetchedTopicId: id }) => id && id !== cluster.metadata.topic(topic)?.id)
  if (unsure.length > 0) await cluster.refresh({ topics: unsure.map(({ topic }) => topic) })
  const stale = offsets.find((one) => isOfReplacedTopic(cluster, one))
  if (stale !== undefined)
    throw new KafkaError('TRANSACTION_ABORTABLE', `the topic ${stale.topic} was created again after it was read`)
  const topics = byTopic(offsets, ({ partition, offset, leaderEpoch = -1, metadata = '', timestampMs }) => ({
    partitionIndex: partition,
    committedOffset: timestampMs === undefined ? offset : offset + 1,
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  })).map((topic) => ({ ...topic, topicId: cluster.metadata.topic(topic.name)?.id ?? ZERO_UUID }))
  const options = isV2 ? {} : { versionMax: OFFSET_COMMIT_MAX_1 }
  const hasMembers = connection.versionFor(txnOffsetCommitApi, options.versionMax) >= MEMBERS_FROM
  const request = { ...transactor, groupId, topics, ...(hasMembers && { memberId, generationId, groupInstanceId }) }
  const response = await connection.send(txnOffsetCommitApi, request, options)
  for (const topic of response.topics) {
    for (const { partitionIndex, errorCode } of topic.partitions) {
      if (errorCode === 0) continue
      const name = topic.name || topics.find(({ topicId }) => topicId === topic.topicId)?.name
      // The retry needs the present ids, and nothing else may be refreshing them.
      if (errorCode === errorCodes.UNKNOWN_TOPIC_ID) await cluster.refresh({ topics: topics.map(({ name }) => name) })
      throwIfFailed(
        STALE_MEMBER_CODES.includes(errorCode) ? errorCodes.ILLEGAL_GENERATION : errorCode,
        `offset of group ${groupId} in ${name}-${partitionIndex}`,
      )
    }
  }
}

/** Sends EndTxn. Returns the identity for the next transaction if the broker has bumped the epoch. */
export async function endTransaction(
  connection: Connection,
  transactor: Transactor,
  { committed, isV2 }: { readonly committed: boolean; readonly isV2: boolean },
): Promise<Identity | undefined> {
  const options = isV2 ? {} : { versionMax: END_MAX_1 }
  const response = await connection.send(endTxnApi, { ...transactor, committed }, options)
  throwIfFailed(response.errorCode, `${committed ? 'commit' : 'abort'} of ${transactor.transactionalId}`)
  const { producerId, producerEpoch } = response
  return producerId < 0 ? undefined : { producerId, producerEpoch }
}

function throwIfFailed(errorCode: number, what: string): void {
  const error = describeCode(errorCode, what)
  if (error !== undefined) throw error
}
