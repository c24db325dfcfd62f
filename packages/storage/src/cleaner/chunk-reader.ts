import { BatchCursor, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'
import type { CleanableSegment } from './cleanable-log.ts'

/** Complete batches stored at the start of a buffer. */
export interface Chunk {
  readonly memory: ArrayBuffer
  readonly sizeBytes: number
  /** The offsets after the previous chunk and after this one. */
  readonly fromOffset: number
  readonly nextOffset: number
}

/** A pool of buffers that are reused for reading, cleaning and writing chunks. */
export class ChunkMemory {
  readonly chunkBytes: number
  readonly #free: ArrayBuffer[] = []

  constructor(chunkBytes: number) {
    this.chunkBytes = chunkBytes
  }

  take(): ArrayBuffer {
    return this.#free.pop() ?? new ArrayBuffer(this.chunkBytes)
  }

  /** Returns a buffer to the pool, unless it was enlarged for an oversized batch. */
  give(memory: ArrayBuffer): void {
    if (memory.byteLength === this.chunkBytes) this.#free.push(memory)
  }
}

/**
 * Reads a segment sequentially in chunks of complete batches. The next chunk is prefetched while the caller processes
 * the current one.
 */
export class ChunkReader {
  readonly #segment: CleanableSegment
  readonly #memory: ChunkMemory
  #position = 0
  #nextOffset: number
  #ahead: Promise<Chunk | undefined> | undefined

  constructor(segment: CleanableSegment, memory: ChunkMemory) {
    this.#segment = segment
    this.#nextOffset = segment.baseOffset
    this.#memory = memory
  }

  /** Returns the next chunk, or undefined at the end of the segment. */
  async next(): Promise<Chunk | undefined> {
    const chunk = await (this.#ahead ?? this.#read())
    this.#ahead = chunk === undefined ? undefined : this.#read()
    // A failed prefetch is reported by the next call to `next`. Until then, its rejection must not count as unhandled.
    this.#ahead?.catch(() => undefined)
    return chunk
  }

  /** Waits for the prefetch in flight and discards its result. */
  async close(): Promise<void> {
    if (this.#ahead !== undefined) await Promise.allSettled([this.#ahead])
  }

  async #read(): Promise<Chunk | undefined> {
    const { sizeBytes } = this.#segment
    const leftBytes = sizeBytes - this.#position
    if (leftBytes === 0) return undefined
    const fromOffset = this.#nextOffset
    let memory = this.#memory.take()
    for (;;) {
      const wanted = Math.min(memory.byteLength, leftBytes)
      const bytes = new Uint8Array(memory, 0, wanted)
      const read = await this.#segment.read(bytes, this.#position)
      const cursor = new BatchCursor(bytes, { end: read })
      while (cursor.moveNext()) {
        // No checksum covers a base offset. With a wrong one, an old value could replace a newer one.
        const { baseOffset, lastOffset, position } = cursor.view
        if (baseOffset < this.#nextOffset)
          throw new CorruptBatchError('bad-length', this.#position + position, 'Offsets are out of order')
        this.#nextOffset = lastOffset + 1
      }
      if (cursor.position > 0) {
        this.#position += cursor.position
        return { memory, sizeBytes: cursor.position, fromOffset, nextOffset: this.#nextOffset }
      }
      const size = batchSizeAt(bytes, 0, read)
      if (read < wanted || size === undefined || size > leftBytes) {
        throw new CorruptBatchError('truncated', this.#position, 'Segment ends inside a batch')
      }
      this.#memory.give(memory)
      memory = new ArrayBuffer(size)
    }
  }
}
