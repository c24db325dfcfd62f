import { Buffer } from 'node:buffer'

const SLAB_BYTES = 16 * 1024

/** Creates a Buffer over existing memory, without the checks that make `Buffer.from` cost more than a small record. */
const BufferView = (Buffer as unknown as { [Symbol.species]: BufferViewConstructor })[Symbol.species]
type BufferViewConstructor = new (memory: ArrayBufferLike, start: number, sizeBytes: number) => Buffer

/** Builds small results in place in a shared buffer, the slab, and returns views of it, like the small Buffers of Node.js. */
export class SlabWriter {
  bytes: Buffer = Buffer.alloc(0)
  /** The slab's memory. It is kept because the getter `buffer` is a native call. */
  #memory = this.bytes.buffer
  view = new DataView(this.#memory)
  position = 0
  /** The position at which the current result starts. */
  #start = 0

  /** Starts a result, and discards one that was not finished. */
  begin(): void {
    this.position = this.#start
  }

  /** Makes room for more bytes. It can move the current result, which changes `bytes`, `view` and `position`. */
  reserve(sizeBytes: number): void {
    if (this.position + sizeBytes > this.bytes.length) this.#move(sizeBytes)
  }

  /** Returns the current result, which is never overwritten. */
  finish(): Buffer {
    const result = new BufferView(this.#memory, this.#start, this.position - this.#start)
    this.#start = this.position
    // Later results must not keep the memory of a large one alive.
    if (this.bytes.length > SLAB_BYTES) this.#move(0)
    return result
  }

  /** Returns the current result as a string with one character for each byte. */
  toLatin1(): string {
    return this.bytes.toString('latin1', this.#start, this.position)
  }

  #move(roomBytes: number): void {
    const writtenBytes = this.position - this.#start
    const bytes = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, 2 * writtenBytes + roomBytes))
    this.bytes.copy(bytes, 0, this.#start, this.position)
    this.bytes = bytes
    this.#memory = bytes.buffer
    this.view = new DataView(this.#memory)
    this.#start = 0
    this.position = writtenBytes
  }
}
