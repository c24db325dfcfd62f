import { KafkaError, ZERO_UUID } from '@ottla/protocol'
import { fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { type BatchView, batches } from '@ottla/protocol/record'
import type { Connection } from '../connection/connection.ts'
import { partitionError } from '../partition-error.ts'
import { retryingAtLeader } from '../retry.ts'
import type { Router } from '../routing.ts'
import type { ConsumedRecord, RecordOrigin } from './consumed-record.ts'
import { AbortedTransactions } from './fetch/aborted-transactions.ts'
import { LATEST, timestampOfPosition } from './offsets/list-offsets.ts'

/** Where to start reading: an offset, `earliest`, `latest`, or the first record at or after a time. */
export type StartPosition = number | 'earliest' | 'latest' | { readonly timestampMs: number }

/** The options of `client.read`. */
export interface ReadOptions {
  readonly topic: string
  readonly partition: number
  /** Where to start reading. */
  readonly from: StartPosition
  /**
   * Stops before this offset. 'end' is the high watermark when reading began, or the new end if the log has shrunk
   * since. By default, reading never ends.
   */
  readonly until?: number | 'end'
  /** `read-committed` skips aborted transactions and stops at open ones. Defaults to `read-uncommitted`. */
  readonly isolation?: 'read-uncommitted' | 'read-committed'
  /** Also returns control records such as transaction markers, with `isControl` set. */
  readonly includeControl?: boolean
  /** Adds an `origin` to each record, with the producer and codec of its batch and the partition's watermarks. */
  readonly includeOrigin?: boolean
  /** How long the broker may wait for new records in each fetch. Defaults to 500. */
  readonly maxWaitMs?: number
  /** The maximum bytes per fetch. Defaults to 1 MiB. */
  readonly maxBytes?: number
  /** Aborting it ends the iteration after the request in flight. */
  readonly signal?: AbortSignal
}

export const readOptionNames: readonly (keyof ReadOptions)[] = [
  'topic',
  'partition',
  'from',
  'until',
  'isolation',
  'includeControl',
  'includeOrigin',
  'maxWaitMs',
  'maxBytes',
  'signal',
]

/** A log's end offset, with the topic id and leader epoch that were known at the lookup. */
interface LogEnd {
  readonly offset: number
  readonly topicId: string | undefined
  readonly leaderEpoch: number
}

/** The limit on a batch's decompressed size. It is above what any batch within a broker's default limits needs. */
const batchBytesMax = 256 * 1024 * 1024

/**
 * Reads one partition in order, as `client.read` returns it. Iterate over it for single records, or over `batches()`.
 */
export class PartitionReader implements AsyncIterable<ConsumedRecord> {
  readonly #router: Router
  readonly #options: ReadOptions

  constructor(router: Router, options: ReadOptions) {
    const { topic, partition } = options
    // JavaScript callers may omit these, and would otherwise wait forever for partition `undefined`.
    if (typeof topic !== 'string') throw new TypeError(`read: topic is ${topic}: expected a topic name`)
    if (!Number.isInteger(partition) || partition < 0) {
      throw new TypeError(
        `read: partition of ${topic} is ${partition}, not a non-negative integer; read each partition separately`,
      )
    }
    this.#router = router
    this.#options = options
  }

  async *[Symbol.asyncIterator](): AsyncIterator<ConsumedRecord> {
    for await (const records of this.batches()) yield* records
  }

  /**
   * Yields the records of each fetch response, and resumes after a broker restart. Rejects with a `KafkaError` such as
   * `OFFSET_OUT_OF_RANGE`, or with a `ConnectionError` if no broker returns in time.
   */
  async *batches(): AsyncGenerator<ConsumedRecord[]> {
    const { until, signal } = this.#options
    let offset = await this.#offsetOf(this.#options.from)
    const logEnd = until === 'end' ? await this.#logEnd() : undefined
    let end = typeof until === 'number' ? until : (logEnd?.offset ?? Number.POSITIVE_INFINITY)
    let isAtStart = true
    while (offset < end && !signal?.aborted) {
      let fetched: { records: ConsumedRecord[]; nextOffset: number }
      try {
        fetched = await this.#atLeader(() => this.#fetch(offset, end))
      } catch (error) {
        if (!isAtStart) throw error
        offset = await this.#startAfter(error, offset)
        continue
      }
      isAtStart = false
      const { records, nextOffset } = fetched
      if (logEnd !== undefined && nextOffset === offset && !signal?.aborted) end = await this.#recheckLogEnd(logEnd)
      offset = nextOffset
      if (records.length > 0) yield records
    }
  }

  /**
   * Looks up the start offset again if the first fetch finds it out of range, because of retention or a deleted topic.
   */
  async #startAfter(error: unknown, rejectedOffset: number): Promise<number> {
    if (!(error instanceof KafkaError && error.errorName === 'OFFSET_OUT_OF_RANGE')) throw error
    const offset = await this.#offsetOf(this.#options.from)
    if (offset === rejectedOffset) throw error
    return offset
  }

  #logEnd(): Promise<LogEnd> {
    const { topic, partition } = this.#options
    return this.#atLeader(async () => {
      const leader = await this.#router.leaderOf(topic, partition, 'fetch')
      const known = this.#router.metadata.topic(topic)
      const offset = await this.#listOffset(leader, LATEST)
      return { offset, topicId: known?.id, leaderEpoch: known?.partitions[partition]?.leaderEpoch ?? -1 }
    })
  }

  /**
   * Checks the end offset again. The original one may never be reached if an unclean election truncated the log or the
   * topic was recreated. ListOffsets has no topic id, so a lagging broker may have responded for the deleted topic.
   */
  async #recheckLogEnd(first: LogEnd): Promise<number> {
    const now = await this.#logEnd()
    const isOfEarlierLeader = now.topicId === first.topicId && now.leaderEpoch < first.leaderEpoch
    return isOfEarlierLeader ? first.offset : Math.min(first.offset, now.offset)
  }

  async #offsetOf(position: StartPosition): Promise<number> {
    if (typeof position === 'number') return position
    const timestamp = timestampOfPosition(position)
    const { topic, partition } = this.#options
    const offset = await this.#atLeader(async () =>
      this.#listOffset(await this.#router.leaderOf(topic, partition, 'fetch'), timestamp),
    )
    // No record is that recent, so start at the end.
    return offset < 0 && typeof position === 'object' ? this.#offsetOf('latest') : offset
  }

  #atLeader<T>(attempt: () => Promise<T>): Promise<T> {
    return retryingAtLeader(this.#router, this.#options.topic, attempt)
  }

  async #listOffset(leader: Connection, timestamp: number): Promise<number> {
    const { topic, partition, isolation } = this.#options
    const response = await leader.send(listOffsetsApi, {
      replicaId: -1,
      isolationLevel: isolation === 'read-committed' ? 1 : 0,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }],
    })
    const result = response.topics[0]?.partitions[0]
    this.#throwIfFailed(result?.errorCode)
    return result?.offset ?? result?.oldStyleOffsets[0] ?? -1
  }

  async #fetch(offset: number, end: number): Promise<{ records: ConsumedRecord[]; nextOffset: number }> {
    const { topic, partition, isolation, signal } = this.#options
    // Check the signal on every retry, because the attempts may keep failing.
    if (signal?.aborted) return { records: [], nextOffset: offset }
    const maxBytes = this.#options.maxBytes ?? 1024 * 1024
    const connection = await this.#router.leaderOf(topic, partition, 'fetch')
    const id = this.#router.metadata.topic(topic)?.id
    const request = {
      replicaId: -1,
      maxWaitMs: this.#options.maxWaitMs ?? 500,
      minBytes: 1,
      maxBytes,
      isolationLevel: isolation === 'read-committed' ? 1 : 0,
      topics: [
        {
          topic,
          topicId: id ?? ZERO_UUID,
          partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }],
        },
      ],
    }
    const versionMax = id === undefined ? 12 : fetchApi.latestStable
    const response = await connection.send(fetchApi, request, { versionMax })
    this.#throwIfFailed(response.errorCode)
    const result = response.responses[0]?.partitions[0]
    this.#throwIfFailed(result?.errorCode)
    const aborted = new AbortedTransactions(result?.abortedTransactions ?? [])
    return this.#decode(result?.records ?? new Uint8Array(0), { offset, end, aborted, marks: result! })
  }

  async #decode(
    bytes: Uint8Array,
    { offset, end, aborted, marks }: { offset: number; end: number; aborted: AbortedTransactions; marks: Watermarks },
  ) {
    const { topic, partition } = this.#options
    const records: ConsumedRecord[] = []
    let nextOffset = offset
    for (const batch of batches(bytes)) {
      nextOffset = Math.max(nextOffset, batch.lastOffset + 1)
      const isAborted = aborted.hold(batch)
      if (batch.isControl ? !this.#options.includeControl : isAborted) continue
      const timestampType = batch.timestampType
      const decoded = await batch.decodedRecords(batchBytesMax)
      const origin = this.#options.includeOrigin ? originOf(batch, marks) : undefined
      for (const record of decoded) {
        // The broker returns the whole batch that contains the requested offset.
        if (record.offset < offset || record.offset >= end) continue
        const read = {
          topic,
          partition,
          offset: record.offset,
          timestampMs: timestampType === 'append' ? batch.maxTimestamp : record.timestamp,
          timestampType,
          key: record.key,
          value: record.value,
          headers: record.headers,
        }
        const whole = origin === undefined ? read : { ...read, origin }
        records.push(batch.isControl ? { ...whole, isControl: true } : whole)
      }
    }
    return { records, nextOffset }
  }

  #throwIfFailed(errorCode: number | undefined): void {
    const { topic, partition } = this.#options
    if (errorCode === undefined) throw new KafkaError('UNKNOWN_SERVER_ERROR', `no response for ${topic}-${partition}`)
    if (errorCode !== 0) throw partitionError(errorCode, topic, partition)
  }
}

type Watermarks = Pick<RecordOrigin, 'logStartOffset' | 'lastStableOffset' | 'highWatermark'>

/** Builds a record's `origin`. The batch has been decoded, so its codec is known. */
function originOf(batch: BatchView, { logStartOffset, lastStableOffset, highWatermark }: Watermarks): RecordOrigin {
  const { partitionLeaderEpoch: leaderEpoch, producerId, producerEpoch, isTransactional } = batch
  const ofBatch = { leaderEpoch, producerId, producerEpoch, isTransactional, compression: batch.compression! }
  return { ...ofBatch, logStartOffset, lastStableOffset, highWatermark }
}
