import { copyBytes, RANGE_LOOP_BYTES_MAX, readInt32, writeInt32 } from '../../bytes.ts'

const CHUNK_BYTES_MIN = 512
const CHUNK_BYTES_MAX = 64 * 1024
/** An address may come from a `Float64Array`, and the remainder of a float is slow. */
const POSITION_MASK = CHUNK_BYTES_MAX - 1
const LENGTH_SIZE = 4

/**
 * Packs values into shared chunks and identifies each by a number. A typed array per value would cost about 200 bytes
 * of heap. Bytes are never overwritten, so a view stays valid.
 */
export class ValueArena {
  /** The total size of all chunks, including released values. */
  allocatedBytes = 0
  liveBytes = 0
  readonly #chunks: Uint8Array[] = []
  /** The chunks' buffers, kept separately because reading `buffer` from a typed array is slow. */
  readonly #buffers: ArrayBuffer[] = []
  #current = -1
  #position = 0
  #capacity = 0

  /** Copies the value and returns its address. */
  add(value: Uint8Array): number {
    const size = LENGTH_SIZE + value.length
    this.liveBytes += size
    if (size > CHUNK_BYTES_MAX / 8) return this.#write(this.#allocate(size), 0, value)
    if (this.#position + size > this.#capacity) {
      this.#capacity = Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, 2 * this.#capacity, size))
      this.#current = this.#allocate(this.#capacity)
      this.#position = 0
    }
    this.#position += size
    return this.#write(this.#current, this.#position - size, value)
  }

  view(address: number): Uint8Array {
    const buffer = this.#buffers[Math.floor(address / CHUNK_BYTES_MAX)]!
    return new Uint8Array(buffer, (address & POSITION_MASK) + LENGTH_SIZE, this.lengthAt(address))
  }

  copy(address: number, target: Uint8Array, at: number): void {
    const length = this.lengthAt(address)
    const chunk = this.#chunks[Math.floor(address / CHUNK_BYTES_MAX)]!
    const start = (address & POSITION_MASK) + LENGTH_SIZE
    if (length > RANGE_LOOP_BYTES_MAX) target.set(this.view(address), at)
    else for (let index = 0; index < length; index++) target[at + index] = chunk[start + index]!
  }

  release(address: number): void {
    this.liveBytes -= LENGTH_SIZE + this.lengthAt(address)
  }

  lengthAt(address: number): number {
    return readInt32(this.#chunks[Math.floor(address / CHUNK_BYTES_MAX)]!, address & POSITION_MASK)
  }

  #allocate(size: number): number {
    const buffer = new ArrayBuffer(size)
    this.allocatedBytes += size
    this.#buffers.push(buffer)
    return this.#chunks.push(new Uint8Array(buffer)) - 1
  }

  #write(index: number, position: number, value: Uint8Array): number {
    const chunk = this.#chunks[index]!
    writeInt32(chunk, position, value.length)
    copyBytes(value, chunk, position + LENGTH_SIZE)
    return index * CHUNK_BYTES_MAX + position
  }
}
