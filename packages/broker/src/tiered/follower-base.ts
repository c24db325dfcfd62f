import { KafkaError } from '@ottla/protocol'
import { listOffsetsApi, offsetForLeaderEpochApi } from '@ottla/protocol/messages'
import type { RemoteBase } from '@ottla/storage'
import { parseEpochs, type RemoteSegment } from '@ottla/tiered-storage'
import type { OtherBrokers } from '../coordinator/other-brokers.ts'
import { ListOffsetsTimestamp } from '../replica/local-replicas.ts'
import type { Partition } from '../replica/partition.ts'
import { readProducerSnapshot } from './partition-restorer.ts'
import type { RemoteLog } from './remote-log.ts'
import type { TieringContext } from './tiering-context.ts'

const { EARLIEST, EARLIEST_LOCAL, EARLIEST_PENDING_UPLOAD, LATEST } = ListOffsetsTimestamp

/**
 * Finds the state from which a follower continues if its next record is only in remote storage. That is the end of the
 * remote segment that reaches the leader's local start, or with `follower.fetch.last.tiered.offset.enable` and an empty
 * log, the end of the last remote segment (KIP-1023). The segment provides the leader epochs and the producer state.
 */
export async function findFollowerBase(
  context: TieringContext,
  others: Pick<OtherBrokers, 'ask'>,
  remote: RemoteLog,
): Promise<RemoteBase> {
  const { config, metadata, storage } = context
  const leader = new LeaderClient(context.brokerId, others, remote.partition)
  const skipsCopied = config().followerFetchLastTieredOffsetEnable && remote.log.sizeBytes === 0
  const startOffset = await leader.listOffset(EARLIEST)
  for (const timestamp of skipsCopied ? [EARLIEST_PENDING_UPLOAD, EARLIEST_LOCAL] : [EARLIEST_LOCAL]) {
    const offset = await leader.listOffset(timestamp)
    if (offset === startOffset) return { startOffset, endOffset: startOffset, epochs: [] }
    if (offset < 0) continue
    await metadata.refresh(remote.id)
    const segment = await findSegmentBefore(remote, offset, leader)
    if (segment === undefined) continue
    const epochs = parseEpochs(await storage.fetchIndex(segment, 'leaderEpoch'), segment.id)
    const producerSnapshot = await readProducerSnapshot(storage, segment)
    return { startOffset, endOffset: segment.endOffset + 1, epochs, producerSnapshot }
  }
  throw new KafkaError('REPLICA_NOT_AVAILABLE', "no remote segment ends at the leader's local log start offset")
}

/**
 * Finds a segment that has the record before `offset` and wholly belongs to the leader's log. It does if the leader has
 * the segment's last offset in the same epoch.
 */
async function findSegmentBefore(
  remote: RemoteLog,
  offset: number,
  leader: LeaderClient,
): Promise<RemoteSegment | undefined> {
  const candidates: RemoteSegment[] = []
  for (const segment of remote.segments?.segments({ state: 'copy-finished', fromOffset: offset - 1 }) ?? []) {
    if (segment.startOffset >= offset) break
    candidates.push(segment)
  }
  for (const segment of candidates.sort((one, other) => one.endOffset - other.endOffset)) {
    const last = segment.epochs.findLast(({ startOffset }) => startOffset <= segment.endOffset)
    if (last !== undefined && (await leader.findEpochEnd(last.epoch)) > segment.endOffset) return segment
  }
  return undefined
}

/**
 * Whether a leader's start can be trusted although it is inside a copy that ends at `lastOffset`. It can if the leader
 * has tiered storage. An empty log cannot show that, but a copy that reaches beyond the leader's log has lost an unclean
 * election, and the leader has deleted no local records because of it.
 */
export async function mayStartInsideCopy(leader: LeaderClient, lastOffset: number): Promise<boolean> {
  return (await leader.listOffset(EARLIEST_PENDING_UPLOAD)) >= 0 || (await leader.listOffset(LATEST)) <= lastOffset
}

/** A follower's requests to its leader. They reject with a `KafkaError`. */
export class LeaderClient {
  readonly #replicaId: number
  readonly #others: Pick<OtherBrokers, 'ask'>
  readonly #partition: Partition
  readonly #leaderId: number
  readonly #currentLeaderEpoch: number

  constructor(replicaId: number, others: Pick<OtherBrokers, 'ask'>, partition: Partition) {
    this.#replicaId = replicaId
    this.#others = others
    this.#partition = partition
    this.#leaderId = partition.leaderId
    this.#currentLeaderEpoch = partition.leaderEpoch
  }

  /** Returns -1 if the leader has no such offset, or is too old to know the special timestamp. */
  async listOffset(timestamp: number): Promise<number> {
    const { topic: name, partition: partitionIndex } = this.#partition
    const topics = [{ name, partitions: [{ partitionIndex, currentLeaderEpoch: this.#currentLeaderEpoch, timestamp }] }]
    const response = await this.#others.ask(this.#leaderId, listOffsetsApi, { replicaId: this.#replicaId, topics })
    const { errorCode = -1, offset = -1 } = response.topics[0]?.partitions[0] ?? {}
    const error = KafkaError.fromCode(errorCode)
    if (error !== undefined && error.errorName !== 'UNSUPPORTED_VERSION') throw error
    return offset
  }

  /** Returns the offset at which a leader epoch ends in the leader's log, or -1 if the log does not have that epoch. */
  async findEpochEnd(leaderEpoch: number): Promise<number> {
    const { topic, partition } = this.#partition
    const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch: this.#currentLeaderEpoch, leaderEpoch }] }]
    const response = await this.#others.ask(this.#leaderId, offsetForLeaderEpochApi, {
      replicaId: this.#replicaId,
      topics,
    })
    const found = response.topics[0]?.partitions[0]
    const error = KafkaError.fromCode(found?.errorCode ?? -1)
    if (error !== undefined) throw error
    return found?.leaderEpoch === leaderEpoch ? found.endOffset : -1
  }
}
