import { HeldBytes, type SharedMemory, SLICE_BYTES_MAX } from '@ottla/platform'
import { BatchCursor } from '@ottla/protocol/record'

/** The estimated overhead of a cache entry: its objects, array slot and buffer header. */
const OVERHEAD_BYTES = 300
/** The largest cache entry that collects small writes. A read that starts inside an entry scans it from its start. */
const COLLECTING_BYTES_MAX = 8 * 1024

/**
 * The memory budget for recently written batches, shared by the caches of all logs. The oldest cache entry across all
 * logs is evicted first.
 */
export class RecentBytes {
  readonly bytesMax: number
  readonly bytesPerLogMax: number
  heldBytes = 0
  #oldest: RecentChunk | undefined
  #newest: RecentChunk | undefined

  constructor(bytesMax: number, bytesPerLogMax: number) {
    this.bytesMax = bytesMax
    this.bytesPerLogMax = bytesPerLogMax
  }

  add(chunk: RecentChunk): void {
    chunk.older = this.#newest
    if (this.#newest === undefined) this.#oldest = chunk
    else this.#newest.newer = chunk
    this.#newest = chunk
    this.heldBytes += chunk.costBytes
    // The oldest cache entry across all logs is also the oldest in its own log, because each log adds entries in order.
    while (this.heldBytes > this.bytesMax && this.#oldest !== undefined) this.#oldest.owner.dropOldest()
  }

  remove(chunk: RecentChunk): void {
    if (chunk.older === undefined) this.#oldest = chunk.newer
    else chunk.older.newer = chunk.newer
    if (chunk.newer === undefined) this.#newest = chunk.older
    else chunk.newer.older = chunk.older
    chunk.older = undefined
    chunk.newer = undefined
    this.heldBytes -= chunk.costBytes
  }
}

interface RecentChunk {
  readonly owner: RecentBatches
  /** One or more complete batches in the first `sizeBytes`. An entry that collects small writes has room after them. */
  readonly records: HeldBytes
  sizeBytes: number
  readonly costBytes: number
  /** How many bytes the cache had received before this entry, and when it was written. */
  readonly startByte: number
  readonly writtenMs: number
  readonly baseOffset: number
  lastOffset: number
  older: RecentChunk | undefined
  newer: RecentChunk | undefined
}

export interface RecentRead {
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
  /** The offset after the last returned batch, or the requested offset if no batch is returned. */
  readonly nextOffset: number
  /** The shared buffers that contain `chunks`. The reader holds a reference to each and must release it. */
  readonly memory: readonly SharedMemory[]
}

/**
 * The tail cache: a log's most recently written batches. Consumers at the end of the log receive the producer's bytes
 * from here, without a disk read or a copy.
 *
 * A log that nobody reads, such as a follower's, stops caching until its next read. That leaves the budget to other logs,
 * and its request buffers are reused while they are still in the CPU's cache.
 */
export class RecentBatches {
  readonly #budget: RecentBytes
  #chunks: RecentChunk[] = NONE
  #first = 0
  #costBytes = 0
  #addedBytes = 0
  #addedMs = 0
  /** The base offset of the first batch that was added after the last read. */
  #unreadFrom = Number.POSITIVE_INFINITY

  constructor(budget: RecentBytes) {
    this.#budget = budget
  }

  /** The base offset of the first cached batch, or infinity if the cache is empty. */
  get startOffset(): number {
    return this.#chunks[this.#first]?.baseOffset ?? Number.POSITIVE_INFINITY
  }

  /** False once a batch has been evicted that was written after the log's last read. */
  get isCaching(): boolean {
    return this.#unreadFrom >= this.startOffset
  }

  /**
   * Caches newly written batches and releases their memory on eviction, which may be immediate. Each call must continue
   * at the offset where the previous one ended.
   */
  add(records: HeldBytes, baseOffset: number, lastOffset: number, nowMs = Number.NEGATIVE_INFINITY): void {
    this.#addedBytes += records.sizeBytes
    this.#addedMs = nowMs
    if (!this.isCaching) {
      this.#dropAll()
      records.letGo()
      return
    }
    if (baseOffset < this.#unreadFrom) this.#unreadFrom = baseOffset
    if (records.sizeBytes > SLICE_BYTES_MAX) {
      this.#addChunk(records, records.sizeBytes, baseOffset, lastOffset)
      return
    }
    this.#collect(records.bytes, baseOffset, lastOffset)
    records.letGo()
  }

  /**
   * Copies a small write into the room of the newest entry. An entry for each write would leave several long-lived
   * objects per request to the garbage collector. Entries double in size, so a log that is rarely written wastes little.
   */
  #collect(bytes: Uint8Array, baseOffset: number, lastOffset: number): void {
    const newest = this.#chunks[this.#chunks.length - 1]
    if (newest !== undefined && newest.sizeBytes + bytes.length <= newest.records.sizeBytes) {
      newest.records.bytes.set(bytes, newest.sizeBytes)
      newest.sizeBytes += bytes.length
      newest.lastOffset = lastOffset
      return
    }
    const limitBytes = Math.min(COLLECTING_BYTES_MAX, this.#budget.bytesPerLogMax / 16)
    const room = new Uint8Array(Math.max(bytes.length, Math.min(2 * (newest?.records.sizeBytes ?? 0), limitBytes)))
    room.set(bytes)
    this.#addChunk(new HeldBytes(room, undefined), bytes.length, baseOffset, lastOffset)
  }

  #addChunk(records: HeldBytes, sizeBytes: number, baseOffset: number, lastOffset: number): void {
    const costBytes = records.memoryBytes + OVERHEAD_BYTES
    if (costBytes > this.#budget.bytesPerLogMax) {
      // These batches are too large to cache. The cache must have no offset gaps, so evict the older batches too.
      this.clear()
      records.letGo()
      return
    }
    const chunk = {
      owner: this,
      records,
      sizeBytes,
      costBytes,
      startByte: this.#addedBytes - sizeBytes,
      writtenMs: this.#addedMs,
      baseOffset,
      lastOffset,
      older: undefined,
      newer: undefined,
    }
    if (this.#chunks === NONE) this.#chunks = []
    this.#chunks.push(chunk)
    this.#costBytes += costBytes
    while (this.#costBytes > this.#budget.bytesPerLogMax) this.dropOldest()
    this.#budget.add(chunk)
  }

  dropOldest(): void {
    const chunk = this.#chunks[this.#first]!
    this.#first += 1
    this.#costBytes -= chunk.costBytes
    this.#budget.remove(chunk)
    chunk.records.letGo()
    if (this.#first === this.#chunks.length) {
      this.#chunks = NONE
      this.#first = 0
    } else if (this.#first > 64 && this.#first * 2 > this.#chunks.length) {
      this.#chunks.splice(0, this.#first)
      this.#first = 0
    }
  }

  /** Evicts the cache entries that start below `offset`, because they no longer match the segment files. */
  dropBelow(offset: number): void {
    while (this.startOffset < offset) this.dropOldest()
  }

  /** Records that the log has a reader, whether or not its records are cached. */
  noteReader(): void {
    this.#unreadFrom = Number.POSITIVE_INFINITY
  }

  clear(): void {
    this.#dropAll()
    this.#unreadFrom = Number.POSITIVE_INFINITY
  }

  #dropAll(): void {
    while (this.#first < this.#chunks.length) this.dropOldest()
  }

  /**
   * Returns complete batches, starting with the one that contains `offset`, below `endOffset` and within `maxBytes`.
   * With `minOneBatch`, the first batch is returned whatever its size. Returns undefined if `offset` is before the
   * cached range.
   */
  read(offset: number, endOffset: number, maxBytes: number, minOneBatch: boolean): RecentRead | undefined {
    if (offset < this.startOffset) return undefined
    const chunks: Uint8Array[] = []
    const memory: SharedMemory[] = []
    let sizeBytes = 0
    let nextOffset = offset
    for (let index = this.#find(offset); index < this.#chunks.length; index += 1) {
      const chunk = this.#chunks[index]!
      if (chunk.baseOffset >= endOffset) break
      const held = chunk.records.bytes
      const bytes = chunk.sizeBytes === held.length ? held : held.subarray(0, chunk.sizeBytes)
      const isWhole = chunk.baseOffset >= offset && chunk.lastOffset < endOffset
      if (isWhole && sizeBytes + bytes.length <= maxBytes) {
        share(chunk.records, memory)
        chunks.push(bytes)
        sizeBytes += bytes.length
        nextOffset = chunk.lastOffset + 1
        continue
      }
      const isFirst = sizeBytes === 0
      const within = { offset, endOffset, maxBytes: maxBytes - sizeBytes, minOneBatch: minOneBatch && isFirst }
      const part = batchesWithin(bytes, within)
      if (part.sizeBytes === 0) break
      share(chunk.records, memory)
      chunks.push(bytes.subarray(part.position, part.position + part.sizeBytes))
      sizeBytes += part.sizeBytes
      nextOffset = part.nextOffset
      if (part.position + part.sizeBytes < bytes.length) break
    }
    return { chunks, sizeBytes, nextOffset, memory }
  }

  /** Returns the distance in bytes from a read's start to the end of the log, if it was all written since `sinceMs`. */
  distanceToEnd(offset: number, { chunks: [first] }: RecentRead, sinceMs: number): number | undefined {
    const chunk = this.#chunks[this.#find(offset)]
    if (chunk === undefined || first === undefined || chunk.writtenMs < sinceMs) return undefined
    return this.#addedBytes - chunk.startByte - (first.byteOffset - chunk.records.bytes.byteOffset)
  }

  /** Returns the index of the first chunk that ends at or after `offset`. */
  #find(offset: number): number {
    let low = this.#first
    let high = this.#chunks.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#chunks[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

const NONE: RecentChunk[] = []

function share(records: HeldBytes, into: SharedMemory[]): void {
  const memory = records.share()
  if (memory !== undefined) into.push(memory)
}

export interface Within {
  readonly offset: number
  readonly endOffset: number
  readonly maxBytes: number
  readonly minOneBatch: boolean
}

export interface FoundBatches {
  readonly position: number
  readonly sizeBytes: number
  /** The offset after the last matching batch. */
  readonly nextOffset: number
  /** Whether any batch uses linked lz4 blocks, which the Java client cannot read. See `withoutLinkedBlocks`. */
  readonly hasLinkedBlocks: boolean
}

/**
 * Locates the complete batches in `bytes` that start with the one containing `offset`, end below `endOffset` and fit in
 * `maxBytes`. `bytes` may end with a partial batch.
 */
export function batchesWithin(bytes: Uint8Array, within: Within): FoundBatches {
  const cursor = new BatchCursor(bytes)
  const { view } = cursor
  let start = -1
  let end = 0
  let nextOffset = within.offset
  let hasLinkedBlocks = false
  while (cursor.moveNext()) {
    const { lastOffset } = view
    if (start < 0) {
      if (lastOffset < within.offset) continue
      start = view.position
      end = start
    }
    if (lastOffset >= within.endOffset) break
    if (cursor.position - start > within.maxBytes && !(end === start && within.minOneBatch)) break
    end = cursor.position
    nextOffset = lastOffset + 1
    if (view.hasLinkedBlocks) hasLinkedBlocks = true
  }
  return start < 0 ? NOTHING : { position: start, sizeBytes: end - start, nextOffset, hasLinkedBlocks }
}

const NOTHING: FoundBatches = Object.freeze({ position: 0, sizeBytes: 0, nextOffset: -1, hasLinkedBlocks: false })
