import { HeldBytes, type MemoryPool, SharedMemory } from '@ottla/platform'
import type { AppendResult } from '../batches/append.ts'
import type { NotedBatch } from '../producers/producer-batch.ts'
import type { MaxTimestamp, Segment } from '../segment/segment.ts'

/** Batches up to this size that wait together are copied into one buffer: cheaper than a place in the vector. */
const SMALL_BYTES = 8 * 1024

export type Resolve = (result: AppendResult) => void

/** An append that has its place in the log and waits to be written. */
export interface PendingAppend {
  readonly kind: 'append'
  /** Nothing for a duplicate, which only waits for the original. They are let go on their way to the file. */
  readonly records: HeldBytes | undefined
  readonly sizeBytes: number
  readonly segment: Segment
  /** The end of the segment's file, the log and the timestamps once this is written. */
  readonly endPosition: number
  readonly endOffset: number
  readonly max: MaxTimestamp
  readonly undo: readonly NotedBatch[]
  readonly result: AppendResult
  readonly resolve: Resolve
}

/** Bytes on their way to the file, and to readers after that. */
export interface Gathered {
  readonly records: HeldBytes
  readonly baseOffset: number
  readonly lastOffset: number
}

/** What is to be written of an append whose records came in `memory`. */
export function recordsToWrite(bytes: Uint8Array, memory: SharedMemory | undefined): HeldBytes {
  if (memory === undefined || memory.holds(bytes)) return new HeldBytes(bytes, memory)
  // The batch was rebuilt, and nothing is left to do for what it was built from.
  memory.release()
  return new HeldBytes(bytes, undefined)
}

/**
 * Takes the records of a group, in as few buffers as it makes sense to have. Small batches that stand next to each other are
 * copied together, and one that holds a much larger buffer alive is copied too: these buffers will stay in memory
 * for readers.
 */
export function gather(group: readonly PendingAppend[], pool: MemoryPool): Gathered[] {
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
      const isAsItCame = end - index === 1 && records !== undefined && sizeBytes * 2 >= records.memoryBytes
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

function joined(group: readonly PendingAppend[], sizeBytes: number, pool: MemoryPool): Gathered {
  const bytes = pool.take(sizeBytes).subarray(0, sizeBytes)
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
  return { records: new HeldBytes(bytes, new SharedMemory(pool, bytes, 1)), baseOffset, lastOffset }
}
