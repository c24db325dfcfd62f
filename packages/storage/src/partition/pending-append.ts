import { HeldBytes, type MemoryPool, SharedMemory, SLICE_BYTES_MAX, SMALL_WRITE_BYTES_MAX } from '@ottla/platform'
import type { AppendResult } from '../batches/append.ts'
import type { StorageConfig } from '../config.ts'
import type { NotedBatch } from '../producers/producer-batch.ts'
import type { MaxTimestamp, Segment } from '../segment/segment.ts'

/**
 * Adjacent queued batches up to this size are copied into one buffer, which is cheaper than separate `writev` entries.
 */
const SMALL_BYTES = 8 * 1024

export type Resolve = (result: AppendResult) => void

/** An append that has its offsets and position, and is waiting to be written. */
export interface PendingAppend {
  readonly kind: 'append'
  /**
   * The batches to write, or undefined for a duplicate that only waits for its original. `gather` takes ownership of
   * them.
   */
  readonly records: HeldBytes | undefined
  readonly sizeBytes: number
  readonly segment: Segment
  /**
   * The segment size after this write. `endOffset` and `max` are the resulting log end offset and maximum timestamp.
   */
  readonly endPosition: number
  readonly endOffset: number
  readonly max: MaxTimestamp
  readonly undo: readonly NotedBatch[]
  readonly result: AppendResult
  readonly resolve: Resolve
}

/** A buffer of batches that is written to the segment and then added to the cache of recently written batches. */
export interface Gathered {
  readonly records: HeldBytes
  readonly baseOffset: number
  readonly lastOffset: number
}

/**
 * Wraps an append's bytes together with the shared request buffer that contains them. If the bytes are no longer in
 * that buffer, the buffer is released.
 */
export function recordsToWrite(bytes: Uint8Array, memory: SharedMemory | undefined): HeldBytes {
  if (memory === undefined || memory.holds(bytes)) return new HeldBytes(bytes, memory)
  // The batch was rebuilt in a new buffer, so release the request buffer.
  memory.release()
  return new HeldBytes(bytes, undefined)
}

/**
 * Combines the records of the appends in one write into a few buffers. Adjacent small batches are copied into one
 * buffer. A batch that would keep a much larger request buffer alive is copied too if the resulting buffers stay
 * in the cache of recently written batches. That does not apply to the smallest batches, which the cache copies itself.
 */
export function gather(group: readonly PendingAppend[], pool: MemoryPool, isCaching: boolean): Gathered[] {
  const gathered: Gathered[] = []
  let index = 0
  while (index < group.length) {
    const first = group[index]!
    let end = index + 1
    let { sizeBytes } = first
    if (sizeBytes <= SMALL_BYTES) {
      while (end < group.length && group[end]!.sizeBytes <= SMALL_BYTES) {
        sizeBytes += group[end]!.sizeBytes
        end += 1
      }
    }
    if (sizeBytes > 0) {
      const { records, result } = first
      const isAlone = end - index === 1 && records !== undefined
      const isAsItCame = isAlone && (!isCaching || sizeBytes <= SLICE_BYTES_MAX || sizeBytes * 2 >= records.memoryBytes)
      gathered.push(
        isAsItCame
          ? { records, baseOffset: result.baseOffset, lastOffset: result.lastOffset }
          : joined(group.slice(index, end), sizeBytes, pool),
      )
    }
    index = end
  }
  return gathered
}

/**
 * Whether a write that starts with this append may run on the main thread. A large batch of a much larger request may
 * not, because the thread pool can write it while the request's other batches are validated.
 */
export function suitsMainThread(first: PendingAppend, writeBytes: number, config: StorageConfig): boolean {
  const bytesMax = config.directWriteBytesMax ?? 0
  if (writeBytes > bytesMax) return false
  return writeBytes <= SMALL_WRITE_BYTES_MAX || (first.records?.memoryBytes ?? 0) <= bytesMax
}

function joined(group: readonly PendingAppend[], sizeBytes: number, pool: MemoryPool): Gathered {
  const bytes = pool.takeSlice(sizeBytes)
  let baseOffset = -1
  let lastOffset = -1
  let position = 0
  for (const { records, result } of group) {
    // A duplicate that waits for its original.
    if (records === undefined) continue
    bytes.set(records.bytes, position)
    position += records.sizeBytes
    records.letGo()
    if (baseOffset < 0) baseOffset = result.baseOffset
    lastOffset = result.lastOffset
  }
  const memory = sizeBytes > SLICE_BYTES_MAX ? new SharedMemory(pool, bytes, 1) : undefined
  return { records: new HeldBytes(bytes, memory), baseOffset, lastOffset }
}
