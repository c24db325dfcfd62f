import { SharedMemory, SLICE_BYTES_MAX } from '@ottla/platform'
import { SpoilingPool } from '@ottla/platform/testing'

/** A buffer pool that counts outstanding buffers and overwrites released ones, to expose use after release. */
export class WatchedPool extends SpoilingPool {
  outstanding = 0

  override take(sizeBytes: number): Uint8Array {
    this.outstanding += 1
    return super.take(sizeBytes)
  }

  /** Small slices are not counted, because they belong to the garbage collector and are never returned. */
  override takeSlice(sizeBytes: number): Uint8Array {
    return sizeBytes > SLICE_BYTES_MAX ? this.take(sizeBytes) : super.take(sizeBytes)
  }

  override give(memory: Uint8Array): void {
    this.outstanding -= 1
    super.give(memory)
  }

  /** Copies bytes into shared memory with one reference, like the records of a request. */
  lend(bytes: Uint8Array): SharedMemory {
    this.outstanding += 1
    return new SharedMemory(this, bytes, 1)
  }

  /** Stops counting the memory of a rejected append, which is left to the garbage collector. */
  forget(memory: SharedMemory | undefined): void {
    if (memory !== undefined) this.outstanding -= 1
  }
}
