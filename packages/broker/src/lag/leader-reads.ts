import type { Clock, Logger } from '@ottla/platform'
import { errorCodes, joinBytes, KafkaError } from '@ottla/protocol'
import { fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { BatchCursor } from '@ottla/protocol/record'
import type { OtherBrokers } from '../coordinator/other-brokers.ts'
import { ListOffsetsTimestamp, type LocalReplicas } from '../replica/local-replicas.ts'
import type { PartitionId } from '../replica/replicas.ts'

export interface LedPartition extends PartitionId {
  readonly topic: string
  readonly leader: number
}

/** The next record that a consumer at a given offset would receive. */
export interface NextRecord {
  /** The offset after skipping transaction markers. */
  readonly offset: number
  /** The timestamp of the record's batch. Undefined if no record was found or it has no timestamp. */
  readonly timestampMs: number | undefined
}

export interface LeaderReadsOptions {
  readonly brokerId: number
  readonly replicas: Pick<LocalReplicas, 'get'>
  readonly others: Pick<OtherBrokers, 'ask'>
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * How many bytes to read when looking for the next record: enough to skip a few dozen transaction markers. A larger
 * first batch is still returned in full.
 */
const READ_BYTES = 4_096
const AS_CONSUMER = -1
/**
 * How long a topic is skipped after its leader denied this broker access. The backoff is long because the leader logs
 * each denial.
 */
const REJECTED_PAUSE_MS = 300_000

/**
 * Reads offsets and records from partition leaders, local or remote. A result is undefined if the leader cannot provide
 * it now.
 */
export class LeaderReads {
  readonly #options: LeaderReadsOptions
  /** Topics that other brokers did not authorize this broker to describe. All are retried at the same time. */
  readonly #rejected = new Set<string>()
  #rejectedUntilMs = 0

  constructor(options: LeaderReadsOptions) {
    this.#options = options
  }

  /** Returns the high watermarks or log start offsets of partitions that have the same leader, in input order. */
  async offsets(
    leader: number,
    partitions: readonly LedPartition[],
    at: 'LATEST' | 'EARLIEST',
  ): Promise<(number | undefined)[]> {
    if (leader === this.#options.brokerId) {
      const field = at === 'LATEST' ? 'highWatermark' : 'servedStartOffset'
      return partitions.map((partition) => this.#ledHere(partition)?.log[field])
    }
    const topics = new Map<string, { name: string; partitions: { partitionIndex: number; timestamp: number }[] }>()
    if (this.#options.clock.monotonicMs() >= this.#rejectedUntilMs) this.#rejected.clear()
    for (const { topic: name, partition } of partitions) {
      if (this.#rejected.has(name)) continue
      const topic = topics.get(name) ?? { name, partitions: [] }
      topics.set(name, topic)
      topic.partitions.push({ partitionIndex: partition, timestamp: ListOffsetsTimestamp[at] })
    }
    if (topics.size === 0) return partitions.map(() => undefined)
    const request = { replicaId: AS_CONSUMER, topics: [...topics.values()] }
    const response = await unlessUnreachable(this.#options.others.ask(leader, listOffsetsApi, request))
    const found = new Map<string, number>()
    for (const topic of response?.topics ?? []) {
      for (const { partitionIndex, errorCode, offset } of topic.partitions) {
        if (errorCode === 0) found.set(`${topic.name}-${partitionIndex}`, offset)
        else if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) this.#noteRejected(topic.name)
      }
    }
    return partitions.map(({ topic, partition }) => found.get(`${topic}-${partition}`))
  }

  nextRecord(partition: LedPartition, offset: number): Promise<NextRecord | undefined> {
    return partition.leader === this.#options.brokerId
      ? this.#readHere(partition, offset)
      : this.#readElsewhere(partition, offset)
  }

  #noteRejected(topic: string): void {
    const { clock, logger } = this.#options
    if (this.#rejected.size === 0) {
      this.#rejectedUntilMs = clock.monotonicMs() + REJECTED_PAUSE_MS
      logger.warn({ topic }, 'lag is not measured in topics of other brokers that this broker may not describe')
    }
    this.#rejected.add(topic)
  }

  #ledHere({ topicId, partition }: PartitionId) {
    const replica = this.#options.replicas.get(topicId, partition)
    return replica?.isOnlineLeader && !replica.hasStaleHighWatermark ? replica : undefined
  }

  async #readHere(partition: LedPartition, offset: number): Promise<NextRecord | undefined> {
    const read = await this.#ledHere(partition)?.read({
      offset,
      maxBytes: READ_BYTES,
      minOneBatch: true,
      upTo: 'high-watermark',
    })
    if (read === undefined) return undefined
    if (read.errorName !== 'NONE') return { offset, timestampMs: undefined }
    try {
      return nextRecordIn(joinBytes(read.chunks), offset)
    } finally {
      read.release()
    }
  }

  async #readElsewhere(
    { topic, topicId, partition, leader }: LedPartition,
    offset: number,
  ): Promise<NextRecord | undefined> {
    const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: READ_BYTES }]
    const request = { maxWaitMs: 0, maxBytes: READ_BYTES, topics: [{ topic, topicId, partitions }] }
    const response = await unlessUnreachable(this.#options.others.ask(leader, fetchApi, request))
    const found = response?.responses[0]?.partitions[0]
    return found && nextRecordIn(found.records ?? new Uint8Array(), offset)
  }
}

function nextRecordIn(batches: Uint8Array, startOffset: number): NextRecord {
  let offset = startOffset
  const cursor = new BatchCursor(batches)
  while (cursor.moveNext()) {
    const { isControl, lastOffset, maxTimestamp } = cursor.view
    if (!isControl) return { offset, timestampMs: maxTimestamp > 0 ? maxTimestamp : undefined }
    offset = lastOffset + 1
  }
  return { offset, timestampMs: undefined }
}

/**
 * Returns `undefined` if the request fails. The failure is not logged, because a metric counts the affected partitions.
 */
async function unlessUnreachable<Response>(answer: Promise<Response>): Promise<Response | undefined> {
  try {
    return await answer
  } catch (error) {
    if (error instanceof KafkaError) return undefined
    throw error
  }
}
