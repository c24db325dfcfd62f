import { assert } from '../assert.ts'
import { letGo, MemoryPool } from '../memory-pool.ts'

/** The byte with which a `SpoilingPool` fills its buffers. */
export const SPOILED = 0xdd

/**
 * A pool that exposes use-after-free bugs. It overwrites and detaches every returned buffer, including small ones, so a
 * pending write sends garbage and a later access finds an empty buffer.
 */
export class SpoilingPool extends MemoryPool {
  readonly #given = new WeakSet<ArrayBufferLike>()

  constructor() {
    super(0)
  }

  override take(sizeBytes: number): Uint8Array {
    return new Uint8Array(sizeBytes).fill(SPOILED)
  }

  override takeSlice(sizeBytes: number): Uint8Array {
    return this.take(sizeBytes)
  }

  override give(memory: Uint8Array): void {
    const buffer = memory.buffer as ArrayBuffer
    assert(!this.#given.has(buffer), 'a buffer was returned to the pool twice')
    this.#given.add(buffer)
    new Uint8Array(buffer).fill(SPOILED)
    letGo(buffer)
  }
}
