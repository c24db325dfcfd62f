import { KafkaError } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import { type BatchView, batches } from '@ottla/protocol/record'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection/connection.ts'
import { partitionError } from '../partition-error.ts'
import { checkPositions } from '../position/check-positions.ts'
import { identityOf, isReplaced, type Position } from '../position/position.ts'
import { LostPositionError, onVerdict } from '../position/verdict.ts'
import { retryingAtLeader } from '../retry.ts'
import type { Router } from '../routing.ts'
import { AbortedTransactions } from './fetch/aborted-transactions.ts'
import { fetchPartition } from './fetch/fetch-partition.ts'
import { LATEST, timestampOfPosition } from './offsets/list-offsets.ts'
import type { ConsumedRecord, RecordOrigin } from './records/consumed-record.ts'

/** Where to start reading: an offset, `earliest`, `latest`, or the first record at or after a time. */
export type StartPosition =
  | number
  | 'earliest'
  | 'latest'
  | {
      /** Starts at the first record whose timestamp is at or after this time, in milliseconds since 1970. */
      readonly timestampMs: number
    }

/** The options of `client.read`. */
export interface ReadOptions {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** Where to start reading. */
  readonly from: StartPosition
  /** The ID of the topic to which the offset in `from` belongs. By default, that is the topic of the first fetch. */
  readonly topicId?: string | undefined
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
  'topicId',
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

interface Fetched {
  readonly records: ConsumedRecord[]
  readonly next: Position
}

/** The limit on a batch's decompressed size. It is above what any batch within a broker's default limits needs. */
const batchBytesMax = 256 * 1024 * 1024

/**
 * Reads one partition in order, as `client.read` returns it. Iterate over it for single records, or over `batches()`.
 */
export class PartitionReader implements AsyncIterable<ConsumedRecord> {
  readonly #router: Router & { readonly cluster?: Cluster }
  readonly #options: ReadOptions
  #position: Position | undefined

  constructor(router: Router & { readonly cluster?: Cluster }, options: ReadOptions) {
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

  /** The position after the last batch of records, once a fetch has succeeded. Another reader can continue from it. */
  get position(): Position | undefined {
    return this.#position
  }

  async *[Symbol.asyncIterator](): AsyncIterator<ConsumedRecord> {
    for await (const records of this.batches()) yield* records
  }

  /**
   * Yields the records of each fetch response, and resumes after a broker restart. Rejects with a `ConnectionError` if no
   * broker returns in time, or with a `KafkaError`. That is `OFFSET_OUT_OF_RANGE` if the next records were deleted, the
   * log was truncated, or the topic was created again.
   */
  async *batches(): AsyncGenerator<ConsumedRecord[]> {
    const { topic, partition, topicId, from, until, signal } = this.#options
    let position: Position = { topic, partition, topicId, offset: await this.#offsetOf(from) }
    const logEnd = until === 'end' ? await this.#logEnd() : undefined
    let end = typeof until === 'number' ? until : (logEnd?.offset ?? Number.POSITIVE_INFINITY)
    let isAtStart = true
    while (position.offset < end && !signal?.aborted) {
      let fetched: Fetched
      try {
        fetched = await this.#atLeader(() => this.#fetch(position, end))
      } catch (error) {
        if (!(error instanceof KafkaError && error.errorName === 'OFFSET_OUT_OF_RANGE')) throw error
        // Retention or a new topic may have changed the start offset since its lookup.
        const offset: number = isAtStart ? await this.#offsetOf(from) : position.offset
        position = offset === position.offset ? await this.#recover(position, error) : { topic, partition, offset }
        continue
      }
      isAtStart = false
      const { records, next } = fetched
      if (logEnd !== undefined && next.offset === position.offset && !signal?.aborted)
        end = await this.#recheckLogEnd(logEnd)
      position = next
      this.#position = next
      if (records.length > 0) yield records
    }
  }

  /** Returns the position in a topic that has only moved. Throws for any other cause of the error. */
  async #recover(position: Position, error: KafkaError): Promise<Position> {
    const { cluster } = this.#router
    if (cluster === undefined) throw error
    const verdict = (await checkPositions(cluster, [position]))[0]!
    const lose = (): never => {
      throw new LostPositionError(verdict)
    }
    const rethrow = (): never => {
      throw error
    }
    return onVerdict(verdict, {
      moved: ({ next }) => (next.offset === position.offset ? next : lose()),
      recreated: lose,
      truncated: lose,
      overtaken: lose,
      unknown: ({ reason }) => (reason === 'no-id' ? rethrow() : lose()),
      continues: rethrow,
      tombstonesLost: rethrow,
      partitionsAdded: rethrow,
    })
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

  async #fetch(position: Position, end: number): Promise<Fetched> {
    const { topic, partition, isolation, maxWaitMs = 500, maxBytes, signal } = this.#options
    const { offset } = position
    // Check the signal on every retry, because the attempts may keep failing.
    if (signal?.aborted) return { records: [], next: position }
    const leader = await this.#router.leaderOf(topic, partition, 'fetch')
    // Offset 0 means the same in every log.
    if (offset > 0 && isReplaced(this.#router, position))
      throw new KafkaError('OFFSET_OUT_OF_RANGE', `the topic ${topic} has another ID now`)
    const { clusterId, topicId } = identityOf(this.#router, topic)
    const isCommittedOnly = isolation === 'read-committed'
    const wanted = { topic, topicId, partition, offset, maxWaitMs, maxBytes, isCommittedOnly }
    const result = await fetchPartition(leader, wanted)
    this.#throwIfFailed(result.errorCode)
    const aborted = new AbortedTransactions(result.abortedTransactions ?? [])
    const bytes = result.records ?? new Uint8Array(0)
    const { records, nextOffset } = await this.#decode(bytes, { offset, end, aborted, marks: result })
    return { records, next: { topic, partition, clusterId, topicId, offset: nextOffset } }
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
