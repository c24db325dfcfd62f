import type { RecordIterator } from '@ottla/protocol/record'
import type { RecordDecoder, RecordOrigin } from '../record-decoder.ts'
import type { FetchedChunk, OpenBatch } from './fetched-chunk.ts'
import { Progress } from './progress.ts'

export interface ReadingBatch {
  readonly batch: OpenBatch
  readonly cursor: RecordIterator
  readonly origin: RecordOrigin
  // biome-ignore lint/suspicious/noExplicitAny: each topic has its own record type
  readonly decoder: RecordDecoder<any, any>
}

/** The state of one assigned partition: its position and its buffered records. */
export class AssignedPartition {
  readonly topic: string
  readonly partition: number
  /** The offset of the next record to deliver; `undefined` until it is known. */
  position: number | undefined
  /** The offset of the next fetch, which follows the records buffered in `chunks`. */
  fetchOffset: number | undefined
  /** The leader epoch of the last batch before `fetchOffset`. The broker uses it to detect truncation (KIP-320). */
  fetchedEpoch = -1
  /** The topic of this name that was read before a reset or a rebalance. The application may still hold its records. */
  replaced: { readonly topicId: string | undefined; readonly endOffset: number } | undefined
  /** The leader epoch of the record before `position`. */
  positionEpoch = -1
  /**
   * The fetched data that has not been fully read, with one entry per Fetch response. The first entry is being read.
   */
  readonly chunks: FetchedChunk[] = []
  bufferedBytes = 0
  /** The record batch that is being read. It belongs to the first entry of `chunks`. */
  reading: ReadingBatch | undefined
  progress = new Progress()
  /** The progress from before a seek, while the application may still be processing its records. */
  superseded: readonly Progress[] = []
  /** Incremented on every seek or rewind, which invalidates fetches and decoding in progress. */
  version = 0
  /** Whether the application has paused the partition. */
  isPaused = false
  /** False between a change of the subscription and the rebalance that revokes the partition. */
  isSubscribed = true
  /** Whether `onAssigned` has not finished yet, and may still choose the position. */
  isArriving = false
  /** Whether the partition is being revoked, so that no more records are delivered. */
  isLeaving = false
  /** Whether the consumer no longer owns the partition. If the partition returns, it gets a new object. */
  isLost = false
  /** Whether a batch is being decompressed or a record is being deserialized asynchronously. */
  isOpening = false
  /** Whether the delivered records must be processed before more are delivered. */
  isBusy = false
  /** Whether the reader needs this partition's next records even though the fetch buffer is full. */
  isDemanded = false
  highWatermark = -1
  lastStableOffset = -1
  logStartOffset = -1
  /** When a broker last reported or confirmed the end offsets, on the monotonic clock. */
  endKnownMs = Number.NEGATIVE_INFINITY
  /** The number of the last Fetch response that had records for this partition. The fetcher numbers its responses. */
  recordsResponse = 0
  /** The number of the last Fetch response that reported or confirmed the end offsets above. */
  endResponse = -1
  /** The number of Fetch responses that had arrived before those end offsets were requested. */
  responsesBeforeEnd = -1
  /** The nearby follower that the leader has chosen for this consumer (KIP-392). */
  preferredReplica: { readonly nodeId: number; readonly untilMs: number } | undefined
  /** The earliest time of the next fetch after a failed one. */
  retryAtMs = 0
  failureCount = 0
  /** The record whose deserializer fails for a transient reason, and the number of attempts. */
  stall: { readonly offset: number; readonly attemptCount: number } | undefined
  /**
   * The offsets of undecodable records after `position` that were already handled. If their batch is read again, these
   * records are skipped.
   */
  skippedOffsets = new Set<number>()
  /** The processed offset that needs no further commit. A seek or a reset clears it. */
  committedOffset: number | undefined
  /** Delivered offsets that may be unprocessed, although the application has requested later ones. `to` is exclusive. */
  unconfirmed: { from: number; readonly to: number } | undefined
  /** The total records in opened batches, for metrics. */
  recordCount = 0

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get fetchedTopicId(): string | undefined {
    return this.progress.topicId
  }

  /** Returns the topic id for an offset to commit. One that only the deleted topic has reached belongs to that topic. */
  topicIdAt(offset: number): string | undefined {
    const { replaced, position = 0 } = this
    return replaced && offset > position && offset <= replaced.endOffset ? replaced.topicId : this.fetchedTopicId
  }

  get isReadable(): boolean {
    return (
      this.chunks.length > 0 &&
      this.isSubscribed &&
      !this.isPaused &&
      !this.isLeaving &&
      !this.isOpening &&
      !this.isBusy
    )
  }

  /** The offset before which all records are processed. */
  get handledOffset(): number | undefined {
    return this.position === undefined ? undefined : this.progress.handledUpTo(this.position)
  }

  /** The offset to commit if the application names none. */
  get committableOffset(): number | undefined {
    const { handledOffset, unconfirmed } = this
    return handledOffset && Math.min(handledOffset, unconfirmed?.from ?? handledOffset)
  }

  /** Keeps `committableOffset` from passing the records that were delivered from this offset on. */
  holdFrom(offset: number): void {
    const from = Math.max(offset, this.progress.confirmedOffset)
    if (from < this.position!)
      this.unconfirmed = { from: Math.min(this.unconfirmed?.from ?? from, from), to: this.position! }
  }

  /** Notes that the application has declared all records before this offset processed. */
  confirm(offset: number): void {
    this.progress.confirmedOffset = offset
    if (this.unconfirmed === undefined) return
    if (offset >= this.unconfirmed.to) this.unconfirmed = undefined
    else this.unconfirmed.from = Math.max(this.unconfirmed.from, offset)
  }

  /** Whether the application is processing a record, including one that was delivered before a seek. */
  get isProcessing(): boolean {
    return this.progress.activeCount > 0 || this.superseded.some(({ activeCount }) => activeCount > 0)
  }

  /** Like `moveTo`, but a rebalance or `close` still waits for the records that are being processed. */
  seek(offset: number, topicId?: string): void {
    const superseded = [...this.superseded, this.progress].filter(({ activeCount }) => activeCount > 0)
    this.moveTo(offset, -1, topicId)
    this.superseded = superseded
    this.committedOffset = undefined
  }

  /**
   * Moves the position and drops buffered data. `undefined` leaves the position to be looked up. With `topicId`, the
   * position is reset if the topic has been created again.
   */
  moveTo(offset: number | undefined, leaderEpoch = -1, topicId?: string): void {
    if (offset === undefined || offset <= (this.unconfirmed?.from ?? -1)) this.unconfirmed = undefined
    this.position = offset
    this.positionEpoch = leaderEpoch
    this.fetchOffset = offset
    this.fetchedEpoch = leaderEpoch
    this.progress = new Progress()
    if (offset !== 0) this.progress.topicId = topicId
    this.superseded = []
    this.skippedOffsets = new Set()
    this.version += 1
    this.failureCount = 0
    this.retryAtMs = 0
    this.dropChunks()
  }

  /** Fetches again from the position. Unlike `moveTo`, it keeps track of the records that are still being handled. */
  rewind(): void {
    this.version += 1
    this.dropChunks()
  }

  dropChunks(): void {
    this.reading = undefined
    this.chunks.length = 0
    this.bufferedBytes = 0
    this.fetchOffset = this.position
    this.fetchedEpoch = this.positionEpoch
  }

  add(chunk: FetchedChunk): void {
    this.chunks.push(chunk)
    this.bufferedBytes += chunk.sizeBytes
  }

  /** Removes the first entry of `chunks` after all its records have been read. */
  shiftChunk(): void {
    const chunk = this.chunks.shift()
    this.bufferedBytes -= chunk?.sizeBytes ?? 0
  }

  toString(): string {
    return `${this.topic}-${this.partition}`
  }
}
