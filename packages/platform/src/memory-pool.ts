import { assert } from './assert.ts'

/**
 * A pool of large buffers. Allocating them is expensive: the kernel zeroes each page, and takes the pages back after
 * garbage collection.
 *
 * The owner may return a buffer once no view of it is in use. Returning it too early corrupts data, because it is then
 * overwritten or freed. Not returning it only costs time: it is garbage collected.
 */
export class MemoryPool {
  /** The maximum total size of the free buffers that the pool keeps. */
  readonly bytesMax: number
  /** Smaller buffers are not pooled. */
  readonly pieceBytesMin: number
  /** The free buffers. Both collections are ordered by the time of return, oldest first. */
  readonly #free = new Set<ArrayBuffer>()
  readonly #freeBySize = new Map<number, ArrayBuffer[]>()
  #freeBytes = 0
  /** The minimum of `#freeBytes` since the last `trim`. */
  #unusedBytes = 0
  #slab = new ArrayBuffer(0)
  #slabUsedBytes = SLAB_BYTES

  constructor(bytesMax: number, pieceBytesMin = POOLED_BYTES_MIN) {
    this.bytesMax = bytesMax
    this.pieceBytesMin = pieceBytesMin
  }

  get freeBytes(): number {
    return this.#freeBytes
  }

  /** Returns an uninitialized buffer of at least `sizeBytes`, with a byte offset of 0. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes < this.pieceBytesMin) return uninitialized(sizeBytes)
    const wanted = roundedUp(sizeBytes)
    // Reuse the most recently returned buffer, which may still be in the CPU cache.
    const memory = this.#freeBySize.get(wanted)?.pop() ?? this.#takeLarger(wanted)
    if (memory === undefined) return uninitialized(wanted)
    this.#free.delete(memory)
    this.#freeBytes -= memory.byteLength
    this.#unusedBytes = Math.min(this.#unusedBytes, this.#freeBytes)
    return new Uint8Array(memory)
  }

  /**
   * Returns exactly `sizeBytes` of uninitialized memory for short use. Up to `SLICE_BYTES_MAX`, it is a slice of a shared
   * slab, because each ArrayBuffer costs a native allocation and work for the garbage collector. A slice keeps its whole
   * slab alive, and `give` ignores it.
   */
  takeSlice(sizeBytes: number): Uint8Array {
    if (sizeBytes > SLICE_BYTES_MAX) return this.take(sizeBytes).subarray(0, sizeBytes)
    if (this.#slabUsedBytes + sizeBytes > SLAB_BYTES) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer
      this.#slabUsedBytes = 0
    }
    const slice = new Uint8Array(this.#slab, sizeBytes === 0 ? 0 : this.#slabUsedBytes, sizeBytes)
    this.#slabUsedBytes += sizeBytes
    return slice
  }

  /** Returns a buffer from `take`, or any view of it, to the pool. Buffers of other sizes are ignored. */
  give(memory: Uint8Array): void {
    const buffer = memory.buffer as ArrayBuffer
    const sizeBytes = buffer.byteLength
    if (sizeBytes < this.pieceBytesMin || sizeBytes !== roundedUp(sizeBytes)) return
    assert(!this.#free.has(buffer), 'a buffer was returned to the pool twice')
    if (sizeBytes > this.bytesMax) {
      letGo(buffer)
      return
    }
    const ofSize = this.#freeBySize.get(sizeBytes)
    if (ofSize === undefined) this.#freeBySize.set(sizeBytes, [buffer])
    else ofSize.push(buffer)
    this.#free.add(buffer)
    this.#freeBytes += sizeBytes
    while (this.#freeBytes > this.bytesMax) this.#dropOldest()
  }

  /** Frees the buffers that were not needed since the last call. Call it periodically. */
  trim(): void {
    let unusedBytes = this.#unusedBytes
    while (unusedBytes > 0 && this.#free.size > 0) unusedBytes -= this.#dropOldest()
    this.#unusedBytes = this.#freeBytes
  }

  /** Only a few very large buffers fit in the pool, so one of them may serve a request for half its size. */
  #takeLarger(wantedBytes: number): ArrayBuffer | undefined {
    if (wantedBytes < VERY_LARGE_BYTES) return undefined
    const bytesMax = Math.min(2 * wantedBytes, this.#freeBytes)
    for (let sizeBytes = roundedUp(wantedBytes + 1); sizeBytes <= bytesMax; sizeBytes = roundedUp(sizeBytes + 1)) {
      const memory = this.#freeBySize.get(sizeBytes)?.pop()
      if (memory !== undefined) return memory
    }
    return undefined
  }

  #dropOldest(): number {
    const buffer: ArrayBuffer = this.#free.values().next().value!
    const { byteLength } = buffer
    this.#free.delete(buffer)
    this.#freeBySize.get(byteLength)!.shift()
    this.#freeBytes -= byteLength
    letGo(buffer)
    return byteLength
  }
}

/**
 * A reference-counted pooled buffer, which returns to its pool when the last reference is released. If a reference is
 * never released, the buffer is garbage collected instead.
 */
export class SharedMemory {
  readonly #pool: MemoryPool
  readonly #memory: Uint8Array
  #holderCount: number

  constructor(pool: MemoryPool, memory: Uint8Array, holderCount: number) {
    this.#pool = pool
    this.#memory = memory
    this.#holderCount = holderCount
  }

  /** Whether `bytes` is a view of this buffer. */
  holds(bytes: Uint8Array): boolean {
    return bytes.buffer === this.#memory.buffer
  }

  /** Adds a reference. */
  share(): this {
    this.#holderCount += 1
    return this
  }

  /** Releases one reference. */
  release(): void {
    assert(this.#holderCount > 0, 'shared memory was released more often than it was shared')
    this.#holderCount -= 1
    if (this.#holderCount === 0) this.#pool.give(this.#memory)
  }
}

/**
 * A byte range with a single owner, who releases it once. The size stays available after the release, but the bytes do
 * not, because their buffer may have been reused or freed.
 */
export class HeldBytes {
  readonly sizeBytes: number
  /** The size of the underlying buffer that these bytes keep alive. */
  readonly memoryBytes: number
  readonly #memory: SharedMemory | undefined
  #bytes: Uint8Array | undefined

  /**
   * If `memory` is given, `bytes` is a view of it and this object owns one reference. Otherwise the buffer is garbage
   * collected.
   */
  constructor(bytes: Uint8Array, memory: SharedMemory | undefined) {
    this.sizeBytes = bytes.length
    this.memoryBytes = bytes.buffer.byteLength
    this.#bytes = bytes
    this.#memory = memory
  }

  get bytes(): Uint8Array {
    assert(this.#bytes !== undefined, 'bytes were accessed after their release')
    return this.#bytes
  }

  /**
   * Adds a reference to the underlying pooled buffer and returns it, or returns `undefined` if the buffer is not
   * pooled.
   */
  share(): SharedMemory | undefined {
    assert(this.#bytes !== undefined, 'bytes were shared after their release')
    return this.#memory?.share()
  }

  letGo(): void {
    assert(this.#bytes !== undefined, 'bytes were released twice')
    this.#bytes = undefined
    this.#memory?.release()
  }
}

/** Below this size, the allocator is fast and does not return memory to the kernel. */
const POOLED_BYTES_MIN = 64 * 1024
const VERY_LARGE_BYTES = 2 * 1024 * 1024

/** The largest result of `MemoryPool.takeSlice` that shares its ArrayBuffer with others. */
export const SLICE_BYTES_MAX = 2 * 1024
/** This size is not a size class, so that a slab never enters the pool. */
const SLAB_BYTES = 8_000

/** Rounds up to a size class. There are eight classes per power of two, so at most an eighth is wasted. */
function roundedUp(sizeBytes: number): number {
  const step = 1 << Math.max(0, 28 - Math.clz32(sizeBytes - 1))
  return Math.ceil(sizeBytes / step) * step
}

/**
 * Frees a buffer immediately by transferring it to a closed message port. Garbage collection runs only on allocation,
 * so an idle process could otherwise keep the memory for hours. Any remaining view of the buffer becomes empty.
 */
export function letGo(buffer: ArrayBuffer): void {
  if (closedPort === undefined) {
    const { port1, port2 } = new MessageChannel()
    port2.close()
    closedPort = port1
  }
  closedPort.postMessage(null, [buffer])
}

/** A port whose other end is closed. */
let closedPort: InstanceType<typeof MessageChannel>['port1'] | undefined

/** Allocates with `allocUnsafeSlow`, which neither zeroes the memory nor slices it from Node's shared pool. */
function uninitialized(sizeBytes: number): Uint8Array {
  const { buffer, byteOffset, length } = Buffer.allocUnsafeSlow(sizeBytes)
  return new Uint8Array(buffer, byteOffset, length)
}
