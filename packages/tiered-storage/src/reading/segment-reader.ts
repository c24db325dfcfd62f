import { type Clock, type Logger, RecentMap, SharedMemory } from '@ottla/platform'
import { DECOMPRESSED_BYTES_MAX } from '@ottla/protocol/compression'
import { BATCH_HEADER_BYTES, BatchView, batches, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'
import type { TimestampedOffset } from '@ottla/storage'
import { corruptObject, hasKind, type RemoteStorageError } from '../errors.ts'
import { formatFileName, INDEX_KINDS, type IndexKind, type Layout } from '../layouts/layout.ts'
import type { RemoteSegment } from '../metadata/remote-segment.ts'
import { type CacheSettings, LoadingCache } from '../objects/loading-cache.ts'
import { BlockReader, type BlockSettings, type SizedLog } from './block-reader.ts'
import { findIndexDamage, findOffsetBefore, findPosition, hasBatchWithin } from './index-search.ts'

export interface ReadBatchesOptions {
  readonly offset: number
  readonly maxBytes: number
  /** Returns the first batch even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  /** Returns the segment after this one. It is called when the prefetch reaches the end of this segment. */
  readonly following?: (() => RemoteSegment | undefined) | undefined
}

export interface RemoteBatches {
  /** Whole batches with valid checksums. */
  readonly bytes: Uint8Array
  /** The buffer of `bytes`. Releasing it is optional, and lets a later read reuse it. */
  readonly memory?: SharedMemory
  /** The offset after the last batch, or the requested offset if there is no batch. */
  readonly nextOffset: number
  /** True if the segment has no batch after these. If `bytes` is empty too, the offset is in a gap at the segment's end. */
  readonly isAtEnd: boolean
}

/** The extra bytes that a read fetches for the batches between an index entry and the requested offset. */
const SEEK_BYTES = 16 * 1024
const SCAN_BYTES = 1024 * 1024
/** The estimated memory of a cache entry itself, so that empty indexes count too. */
const ENTRY_BYTES = 400
/** A batch's size field has no checksum, so a larger size is checked against the index before allocating memory. */
const TRUSTED_BATCH_BYTES = 4 * 1024 * 1024
/** After a read has found corruption twice, it fails for this long without contacting the store. */
const CORRUPT_BACKOFF_MS = 5_000

interface Corruption {
  readonly error: RemoteStorageError
  readonly retryAtMs: number
}

/** Reads batches and indexes of remote segments, and checks them. */
export class SegmentReader {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #layout: Layout
  readonly #blocks: BlockReader
  readonly #indexes: LoadingCache<Uint8Array>
  /** The position at which each recent read ended. A read that continues there needs no index, and starts a prefetch. */
  readonly #resumePositions = new RecentMap<number>({ sizeMax: 4096, idleMsMax: 60_000 })
  readonly #corruptions = new RecentMap<Corruption>({ sizeMax: 1024, idleMsMax: 60_000 })

  constructor(
    { clock, logger }: { clock: Clock; logger: Logger },
    layout: Layout,
    settings: { readonly blocks: BlockSettings; readonly indexes: CacheSettings; readonly isFileSystem: boolean },
  ) {
    this.#clock = clock
    this.#logger = logger
    this.#layout = layout
    this.#blocks = new BlockReader(clock, settings.blocks, settings.isFileSystem)
    this.#indexes = new LoadingCache(clock, settings.indexes)
  }

  get cachedBytes(): number {
    return this.#blocks.cachedBytes + this.#indexes.weight
  }

  read(segment: RemoteSegment, position: number, sizeBytes: number): Promise<Uint8Array> {
    return this.#forgetIfCorrupt(segment, async () =>
      this.#blocks.read(await this.#open(segment), position, Math.min(position + sizeBytes, segment.sizeBytes)),
    )
  }

  fetchIndex(segment: RemoteSegment, kind: IndexKind): Promise<Uint8Array> {
    const load = async (signal: AbortSignal) => {
      const index = await this.#layout.readIndex(segment, kind, signal)
      const damage = findIndexDamage(index, kind, segment)
      if (damage !== undefined) throw corruptObject(this.#indexKeyOf(segment, kind), `the index ${damage}`)
      return index
    }
    const get = () => this.#indexes.get(this.#indexKeyOf(segment, kind), (index) => index.length + ENTRY_BYTES, load)
    return this.#forgetIfCorrupt(segment, get)
  }

  /** A consumer retries a corrupt offset many times a second, and without a backoff each try would download it again. */
  async readBatches(segment: RemoteSegment, options: ReadBatchesOptions): Promise<RemoteBatches> {
    const key = `${segment.id}:${options.offset}`
    const known = this.#corruptions.get(key, this.#clock.monotonicMs())
    if (known !== undefined && this.#clock.monotonicMs() < known.retryAtMs) throw known.error
    try {
      return await this.#forgetIfCorrupt(segment, () => this.#readBatches(segment, options, known === undefined))
    } catch (error) {
      const nowMs = this.#clock.monotonicMs()
      const retryAtMs = known === undefined ? nowMs : nowMs + CORRUPT_BACKOFF_MS
      if (hasKind(error, 'corrupt')) this.#corruptions.set(key, { error, retryAtMs }, nowMs)
      throw error
    }
  }

  async findTimestamp(
    segment: RemoteSegment,
    timestampMs: number,
    fromOffset: number,
  ): Promise<TimestampedOffset | undefined> {
    let offset = Math.max(
      fromOffset,
      findOffsetBefore(await this.fetchIndex(segment, 'timestamp'), segment, timestampMs),
    )
    for (let maxBytes = SEEK_BYTES * 4; ; maxBytes = SCAN_BYTES) {
      const { bytes, nextOffset, isAtEnd } = await this.readBatches(segment, { offset, maxBytes, minOneBatch: true })
      for (const batch of batches(bytes)) {
        if (batch.maxTimestamp < timestampMs) continue
        const records = await batch.decodedRecords(DECOMPRESSED_BYTES_MAX)
        while (records.moveNext()) {
          if (records.offset < fromOffset || records.timestamp < timestampMs) continue
          return { offset: records.offset, timestampMs: records.timestamp, leaderEpoch: batch.partitionLeaderEpoch }
        }
      }
      if (isAtEnd) return undefined
      offset = nextOffset
    }
  }

  forget(segment: RemoteSegment): void {
    for (const key of this.#layout.keysOf(segment)) this.#blocks.forget(key)
    for (const kind of INDEX_KINDS) this.#indexes.delete(this.#indexKeyOf(segment, kind))
    this.#layout.forget(segment)
  }

  async #readBatches(
    segment: RemoteSegment,
    options: ReadBatchesOptions,
    mayPrefetch: boolean,
  ): Promise<RemoteBatches> {
    const { offset, maxBytes, minOneBatch } = options
    const log = await this.#open(segment)
    const resumed = this.#resumePositions.get(`${segment.id}:${offset}`, this.#clock.monotonicMs())
    const isExact = resumed !== undefined || offset <= segment.startOffset
    const from = resumed ?? (isExact ? 0 : findPosition(await this.fetchIndex(segment, 'offset'), segment, offset))
    const read = (position: number, sizeBytes: number) =>
      this.#blocks.read(log, position, Math.min(position + Math.max(sizeBytes, BATCH_HEADER_BYTES), log.sizeBytes))

    let position = from
    const reading = read(position, maxBytes + (isExact ? 0 : SEEK_BYTES))
    if (resumed !== undefined && mayPrefetch) this.#prefetch(log, position, options)
    let bytes = await reading
    let minOffset = resumed === undefined ? segment.startOffset : offset
    // Skip the batches before the offset. Each is checked, because a damaged header could otherwise hide the wanted batch.
    for (;;) {
      if (position === log.sizeBytes) return { bytes: bytes.subarray(0, 0), nextOffset: offset, isAtEnd: true }
      if (bytes.length < BATCH_HEADER_BYTES) bytes = await read(position, maxBytes + SEEK_BYTES)
      const sizeBytes = sizeOfBatch(log, bytes, position)
      const { lastOffset, baseOffset, magic } = new BatchView(bytes)
      if (!isExact && position === from && from > 0 && magic === 2 && baseOffset > offset) {
        throw corruptObject(
          this.#indexKeyOf(segment, 'offset'),
          `its entry for offset ${offset} points to offset ${baseOffset}`,
        )
      }
      if (lastOffset >= offset && sizeBytes > maxBytes && !minOneBatch) {
        return { bytes: bytes.subarray(0, 0), nextOffset: offset, isAtEnd: false }
      }
      if (sizeBytes > Math.max(bytes.length, TRUSTED_BATCH_BYTES)) {
        const index = await this.fetchIndex(segment, 'offset')
        if (hasBatchWithin(index, position, position + sizeBytes))
          throw corruptObject(
            log.key,
            `the batch at byte ${position} claims ${sizeBytes} bytes, which overlap the next batch`,
          )
      }
      if (bytes.length < sizeBytes)
        bytes = await read(position, lastOffset >= offset ? Math.max(sizeBytes, maxBytes) : sizeBytes + maxBytes)
      const damage = findBatchDamage(new BatchView(bytes), segment, minOffset)
      if (damage !== undefined) throw corruptObject(log.key, `the batch at byte ${position} ${damage}`)
      if (lastOffset >= offset) break
      bytes = bytes.subarray(sizeBytes)
      position += sizeBytes
      minOffset = lastOffset + 1
    }
    if (bytes.length < Math.min(maxBytes, log.sizeBytes - position)) bytes = await read(position, maxBytes)

    const { sizeBytes, nextOffset } = takeValidBatches(bytes, segment, maxBytes)
    const end = position + sizeBytes
    this.#blocks.release(log, from, end)
    this.#resumePositions.set(`${segment.id}:${nextOffset}`, end, this.#clock.monotonicMs())
    const memory = new SharedMemory(this.#blocks.pool, bytes, 1)
    return { bytes: bytes.subarray(0, sizeBytes), memory, nextOffset, isAtEnd: end === log.sizeBytes }
  }

  #prefetch(log: SizedLog, position: number, { following }: ReadBatchesOptions): void {
    const beyondBytes = this.#blocks.prefetch(log, position)
    const next = beyondBytes > 0 ? following?.() : undefined
    if (next === undefined) return
    this.#resumePositions.set(`${next.id}:${next.startOffset}`, 0, this.#clock.monotonicMs())
    this.#open(next).then(
      (nextLog) => this.#blocks.prefetch(nextLog, 0, beyondBytes),
      (error) => this.#logger.debug({ segmentId: next.id, error }, 'cannot prefetch a remote segment'),
    )
  }

  async #open(segment: RemoteSegment): Promise<SizedLog> {
    return { ...(await this.#layout.openLog(segment)), sizeBytes: segment.sizeBytes }
  }

  /** Drops the cached bytes of a corrupt segment, so that reads succeed as soon as an operator has repaired the object. */
  async #forgetIfCorrupt<T>(segment: RemoteSegment, read: () => Promise<T>): Promise<T> {
    try {
      return await read()
    } catch (error) {
      if (hasKind(error, 'corrupt')) this.forget(segment)
      throw error
    }
  }

  #indexKeyOf(segment: RemoteSegment, kind: IndexKind): string {
    const { topic, partition } = segment.partition
    return `${topic}-${partition}/${formatFileName(segment)} (${kind} index)`
  }
}

/** Returns the size of the batch at the start of `bytes`, which is at `position` in the log. */
function sizeOfBatch(log: SizedLog, bytes: Uint8Array, position: number): number {
  try {
    const sizeBytes = batchSizeAt(bytes, 0, bytes.length, log.sizeBytes - position)
    if (sizeBytes !== undefined) return sizeBytes
  } catch (cause) {
    if (!(cause instanceof CorruptBatchError)) throw cause
    throw corruptObject(log.key, `the batch at byte ${position} has an invalid header: ${cause.message}`, cause)
  }
  throw corruptObject(log.key, `the batch at byte ${position} is incomplete`)
}

/** The checksum does not cover a batch's base offset, so the offsets are compared with those of the segment. */
function findBatchDamage(batch: BatchView, segment: RemoteSegment, minOffset: number): string | undefined {
  if (!batch.isCrcValid()) return 'does not match its checksum'
  const firstOffset = batch.magic === 2 ? batch.baseOffset : batch.lastOffset
  if (firstOffset >= minOffset && batch.lastOffset <= segment.endOffset) return undefined
  return `has offset ${firstOffset}, but only ${minOffset} to ${segment.endOffset} can be there`
}

/**
 * Measures the first batch, which the caller has checked, and the valid batches after it that fit into `maxBytes`. A
 * damaged batch ends the result, and the next read reports it.
 */
function takeValidBatches(
  bytes: Uint8Array,
  segment: RemoteSegment,
  maxBytes: number,
): { sizeBytes: number; nextOffset: number } {
  const batch = new BatchView(bytes)
  const end = Math.min(bytes.length, maxBytes)
  let sizeBytes = batch.sizeBytes
  let nextOffset = batch.lastOffset + 1
  try {
    while (sizeBytes + (batchSizeAt(bytes, sizeBytes, end) ?? end + 1) <= end) {
      if (findBatchDamage(batch.moveTo(sizeBytes), segment, nextOffset) !== undefined) break
      sizeBytes += batch.sizeBytes
      nextOffset = batch.lastOffset + 1
    }
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error
  }
  return { sizeBytes, nextOffset }
}
