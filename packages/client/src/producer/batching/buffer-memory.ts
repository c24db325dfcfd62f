/** The most free memory to keep for reuse. It spares a busy producer the page faults of new allocations. */
const KEPT_BYTES_MAX = 16 * 1024 * 1024

/**
 * Accounts for the memory of unacknowledged records (`buffer.memory`) and pools the buffers. A buffer is reused only
 * when no socket can still read it. Otherwise a batch that expired while being written could change in flight.
 */
export class BufferMemory {
  /** The free buffers by size. */
  readonly #free = new Map<number, Buffer[]>()
  #freeBytes = 0
  #availableBytes: number

  constructor(totalBytes: number) {
    this.#availableBytes = totalBytes
  }

  /**
   * Returns a buffer of this size, rounded up by at most a quarter so that sizes repeat. Returns `undefined` if not
   * enough memory is available.
   */
  take(sizeBytes: number): Buffer | undefined {
    const rounded = roundedUp(sizeBytes)
    const size = rounded <= this.#availableBytes ? rounded : sizeBytes
    if (size > this.#availableBytes) return undefined
    this.#availableBytes -= size
    const piece = this.#free.get(size)?.pop()
    if (piece === undefined) return Buffer.allocUnsafeSlow(size)
    this.#freeBytes -= size
    return piece
  }

  /** Drops the pooled buffers when the producer is idle. */
  trim(): void {
    this.#free.clear()
    this.#freeBytes = 0
  }

  /** Returns memory to the budget. A `reusable` buffer may be overwritten immediately. */
  release(sizeBytes: number, reusable?: Buffer): void {
    this.#availableBytes += sizeBytes
    if (reusable === undefined || this.#freeBytes + reusable.length > KEPT_BYTES_MAX) return
    this.#freeBytes += reusable.length
    const pieces = this.#free.get(reusable.length)
    if (pieces === undefined) this.#free.set(reusable.length, [reusable])
    else pieces.push(reusable)
  }
}

/** Rounds up to one of four sizes per power of two. */
function roundedUp(sizeBytes: number): number {
  if (sizeBytes <= 256) return 256
  const step = 2 ** (29 - Math.clz32(sizeBytes - 1))
  return Math.ceil(sizeBytes / step) * step
}
