import { bufferOf } from '@ottla/platform'
import { errorCodes } from '@ottla/protocol'
import { offsetForLeaderEpochApi } from '@ottla/protocol/messages'
import { type BatchView, batches, readInt64 } from '@ottla/protocol/record'
import type { Cluster } from '../cluster.ts'
import { fetchPartition } from '../consumer/fetch/fetch-partition.ts'
import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { describeError } from '../errors.ts'
import { partitionError } from '../partition-error.ts'

/** `docs/internals/link-copying.md` has the format of the promotion marker. */
const MARKER = { key: Buffer.from([0, 0, 0x4f, 0x54]), copiedOffsetAt: 2, topicIdAt: 18, sizeBytes: 34 }
const FIRST_SEARCH_OFFSETS = 1000

export interface LogBounds extends TopicPartition {
  readonly topicId: string | undefined
  readonly startOffset: number
  readonly endOffset: number
}

/** Looks for evidence in one partition. It reads only the headers of batches, and retries nothing. */
export class PartitionLog {
  readonly bounds: LogBounds
  readonly #cluster: Cluster

  constructor(cluster: Cluster, bounds: LogBounds) {
    this.#cluster = cluster
    this.bounds = bounds
  }

  /**
   * Returns the offset at which a link's records end and the topic's own begin. It searches outwards from the reader's
   * offset, so that the cost follows the lag of the reader or the link.
   */
  async findPromotion(offset: number): Promise<number | undefined> {
    const { startOffset, endOffset } = this.bounds
    const middle = Math.max(startOffset, Math.min(offset, endOffset))
    for (let near = 0, far = FIRST_SEARCH_OFFSETS; near < endOffset - startOffset; near = far, far *= 2) {
      const found =
        (await this.#findMarker(middle + near, Math.min(middle + far, endOffset))) ??
        (await this.#findMarker(Math.max(middle - far, startOffset), middle - near))
      if (found !== undefined) return found
    }
    return undefined
  }

  /** Returns the offset after the records of this leader epoch and earlier ones, or -1 if the leader does not know it. */
  async findEpochEnd(leaderEpoch: number): Promise<number> {
    const { topic, partition } = this.bounds
    const request = { topics: [{ topic, partitions: [{ partition, leaderEpoch }] }] }
    const { topics } = await (await this.#leader()).send(offsetForLeaderEpochApi, request)
    const { errorCode, endOffset } = topics[0]!.partitions[0]!
    if (errorCode !== 0) throw partitionError(errorCode, topic, partition)
    return endOffset
  }

  /** Whether compaction has removed any record from this offset on. */
  async lacksRecordsFrom(offset: number): Promise<boolean> {
    let next = offset
    for await (const { baseOffset, lastOffset, recordCount } of this.#batches(offset, this.bounds.endOffset)) {
      if (baseOffset > next || recordCount <= lastOffset - baseOffset) return true
      next = lastOffset + 1
    }
    return next < this.bounds.endOffset
  }

  /** Returns the time of the first record, if that is before the offset. */
  async findFirstTime(before: number): Promise<number | undefined> {
    for await (const batch of this.#batches(this.bounds.startOffset, Math.min(before, this.bounds.endOffset)))
      if (!batch.isControl && batch.recordCount > 0) return batch.maxTimestamp
    return undefined
  }

  async #findMarker(from: number, until: number): Promise<number | undefined> {
    for await (const batch of this.#batches(from, until))
      for (const { key, value } of batch.isControl ? batch.records() : []) {
        if (key === null || value === null || !MARKER.key.equals(key)) continue
        if (bufferOf(value).toString('base64url', MARKER.topicIdAt, MARKER.sizeBytes) === this.bounds.topicId)
          return readInt64(value, MARKER.copiedOffsetAt)
      }
    return undefined
  }

  async *#batches(from: number, until: number): AsyncGenerator<BatchView> {
    const { topic, partition, topicId } = this.bounds
    for (let offset = from, before = -1; offset < until && offset > before;) {
      const wanted = { topic, topicId, partition, offset, maxWaitMs: 0 }
      const { errorCode, records } = await fetchPartition(await this.#leader(), wanted)
      // The bounds are outdated, so the caller's next attempt must look them up again.
      if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE)
        throw describeError('OFFSET_NOT_AVAILABLE', `${topic}-${partition}`)
      if (errorCode !== 0) throw partitionError(errorCode, topic, partition)
      before = offset
      for (const batch of batches(records ?? new Uint8Array(0))) {
        if (batch.baseOffset >= until) return
        offset = Math.max(offset, batch.lastOffset + 1)
        yield batch
      }
    }
  }

  #leader() {
    const { topic, partition } = this.bounds
    return this.#cluster.connection(this.#cluster.metadata.partition(topic, partition)?.leader ?? -1, 'control')
  }
}
