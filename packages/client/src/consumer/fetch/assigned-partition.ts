import type { RecordIterator } from '@ottla/protocol/record'
import type { RecordDecoder, RecordOrigin } from '../record-decoder.ts'
import type { FetchedChunk, OpenBatch } from './fetched-chunk.ts'
import { Progress } from './progress.ts'

export interface ReadingBatch {
  readonly batch: OpenBatch
  readonly cursor: RecordIterator
  readonly origin: RecordOrigin
  // biome-ignore lint/suspicious/noExplicitAny: the records of each topic have types of their own
  readonly decoder: RecordDecoder<any, any>
}

/** One partition that a consumer reads: how far it is, and what waits to be read. */
export class AssignedPartition {
  readonly topic: string
  readonly partition: number
  /** The offset of the next record to hand over; `undefined` until it is known. */
  position: number | undefined
  /** Where the next fetch begins: after what waits in `chunks`. */
  fetchOffset: number | undefined
  /** The epoch of the last batch before `fetchOffset`, by which a broker sees that the log was truncated (KIP-320). */
  fetchedEpoch = -1
  /** The topic in which `fetchOffset` counts, once records have come from it. */
  fetchedTopicId: string | undefined
  /** The epoch of the record before `position`. */
  positionEpoch = -1
  /** What has been fetched and not been read to its end. The first is being read. */
  readonly chunks: FetchedChunk[] = []
  bufferedBytes = 0
  /** The batch that is being read, of the first chunk. */
  reading: ReadingBatch | undefined
  progress = new Progress()
  /** Changes whenever the position is set from outside: what was fetched and begun before is void. */
  version = 0
  /** The program wants no records of it for now. */
  isPaused = false
  /** It is about to be given up: nothing more is handed over. */
  isLeaving = false
  /** A batch is being decompressed, or a record deserialized. */
  isOpening = false
  /** What was handed over has to be done before more is. */
  isBusy = false
  /** The reader needs its next records before those that fill the memory. */
  isDemanded = false
  highWatermark = -1
  lastStableOffset = -1
  logStartOffset = -1
  /** A follower that the leader has named because it is nearer (KIP-392). */
  preferredReplica: { readonly nodeId: number; readonly untilMs: number } | undefined
  /** No fetch before this time, because the last one was refused. */
  retryAtMs = 0
  failureCount = 0
  /** The record whose deserializer fails for a transient reason, and the number of attempts. */
  stall: { readonly offset: number; readonly attemptCount: number } | undefined
  /** Undecodable records after `position` that were already handled, so that a retry of their batch skips them. */
  skippedOffsets = new Set<number>()
  /** The last offset that was committed from here. */
  committedOffset: number | undefined

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get isReadable(): boolean {
    return this.chunks.length > 0 && !this.isPaused && !this.isLeaving && !this.isOpening && !this.isBusy
  }

  /** The offset before which everything is handled. */
  get handledOffset(): number | undefined {
    return this.position === undefined ? undefined : this.progress.handledUpTo(this.position)
  }

  /** Goes on at an offset, or at none until one is known. */
  moveTo(offset: number | undefined, leaderEpoch = -1): void {
    this.position = offset
    this.positionEpoch = leaderEpoch
    this.fetchOffset = offset
    this.fetchedEpoch = leaderEpoch
    this.fetchedTopicId = undefined
    this.progress = new Progress()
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

  /** The first chunk has been read to its end. */
  shiftChunk(): void {
    const chunk = this.chunks.shift()
    this.bufferedBytes -= chunk?.sizeBytes ?? 0
  }

  toString(): string {
    return `${this.topic}-${this.partition}`
  }
}
