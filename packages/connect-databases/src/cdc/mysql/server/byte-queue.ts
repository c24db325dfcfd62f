/** Bytes that arrive in chunks and leave in pieces of other sizes. It copies only if a piece spans several chunks. */
export class ByteQueue {
  /** The number of bytes that have not been taken. */
  length = 0
  readonly #chunks: Buffer[] = []
  #buffer: Buffer = Buffer.alloc(0)
  #position = 0

  push(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.length += chunk.length
  }

  /** Whether the next `length` bytes have arrived. If so, `peekUint` and `take` can read them. */
  has(length: number): boolean {
    let available = this.#buffer.length - this.#position
    if (available >= length) return true
    if (this.length < length) return false
    const pieces = available === 0 ? [] : [this.#buffer.subarray(this.#position)]
    while (available < length) {
      const chunk = this.#chunks.shift()!
      pieces.push(chunk)
      available += chunk.length
    }
    this.#buffer = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
    this.#position = 0
    return true
  }

  /** Reads a little-endian integer of `length` bytes at `offset`, without taking it. */
  peekUint(offset: number, length: number): number {
    return this.#buffer.readUIntLE(this.#position + offset, length)
  }

  /** Drops `skipped` bytes, and returns the `length` bytes after them as a view. */
  take(length: number, skipped = 0): Buffer {
    const start = this.#position + skipped
    this.#position = start + length
    this.length -= skipped + length
    return this.#buffer.subarray(start, this.#position)
  }
}
