import type { MemoryPool, ReceivedFrames } from '@ottla/platform'
import { FrameLengthError } from './frame-assembler.ts'

/**
 * Splits the bytes of a connection into frames, each an int32 length followed by that many bytes.
 *
 * The socket reads into `memory`. Between frames this is a scratch buffer that all connections share, and small frames
 * are copied out of it. If a frame does not fit in the scratch buffer, the rest of it is read directly into the frame's
 * own buffer.
 *
 * The length prefix alone allocates nothing: a frame's buffer is at most a fixed multiple of the bytes received so far.
 * A peer that sends one byte at a time costs only those bytes, not an object per byte.
 */
export class FrameReceiver {
  readonly #frameBytesMax: number
  readonly #scratch: Uint8Array
  readonly #pool: MemoryPool
  readonly #roomBytesMin: number
  #chunk: Uint8Array = NOTHING
  #position = 0
  /** The length of the current frame, or -1 while its prefix is incomplete. */
  #frameBytes = -1
  #prefix = 0
  #prefixBytes = 0
  /** The buffer in which a partial frame is assembled. */
  #room: Uint8Array | undefined
  #roomBytes = 0
  /** The latest result of a network thread, if one splits this connection's frames. `#position` is then an index. */
  #received: ReceivedFrames | undefined

  /** No other code may keep data in `scratch`, because the next read on any connection overwrites it. */
  constructor(options: {
    readonly frameBytesMax: number
    readonly scratch: Uint8Array
    readonly pool: MemoryPool
    /**
     * How many bytes may be allocated for a frame as soon as its length prefix arrives, before any of its content. A
     * larger value saves copies, but use it only if the other end of the connection is trusted.
     */
    readonly trustedBytes?: number
  }) {
    this.#frameBytesMax = options.frameBytesMax
    this.#scratch = options.scratch
    this.#pool = options.pool
    this.#roomBytesMin = options.trustedBytes ?? ROOM_BYTES_MIN
  }

  /** The bytes received of the current partial frame, including its prefix. */
  get heldBytes(): number {
    return this.#received?.heldBytes ?? this.#roomBytes + (this.#frameBytes === -1 ? this.#prefixBytes : 4)
  }

  /** Whether a frame has been partly received. */
  get isInsideFrame(): boolean {
    return this.heldBytes > 0
  }

  /** The announced length of the current frame, or -1 if it is not known yet. */
  get announcedBytes(): number {
    return this.#received?.announcedBytes ?? this.#frameBytes
  }

  /** What a network thread has found out about the frame that `next` has just returned. */
  get notes(): unknown {
    return this.#received?.notes[this.#position - 1]
  }

  /** The buffer that the socket must read into next. `push` expects the bytes at its start. */
  get memory(): Uint8Array {
    return this.#room?.subarray(this.#roomBytes, this.#frameBytes) ?? this.#scratch
  }

  /** Accepts the next bytes. Call `next` until it returns `undefined` before reading `memory` again. */
  push(chunk: Uint8Array | ReceivedFrames): void {
    if (!ArrayBuffer.isView(chunk)) {
      this.#received = chunk
      this.#position = 0
    } else if (this.#room === undefined) {
      this.#received = undefined
      this.#chunk = chunk
      this.#position = 0
    } else {
      this.#roomBytes += chunk.length
    }
  }

  /** Returns the next complete frame without its prefix. Throws `FrameLengthError` for an invalid length. */
  next(): Uint8Array | undefined {
    if (this.#received !== undefined) return this.#nextReceived(this.#received)
    if (this.#room !== undefined) return this.#grown(this.#room)
    if (this.#frameBytes === -1 && !this.#readPrefix()) return undefined
    const chunk = this.#chunk
    const start = this.#position
    const end = start + this.#frameBytes
    if (end > chunk.length) {
      if (start < chunk.length) this.#begin(chunk.subarray(start))
      this.#chunk = NOTHING
      this.#position = 0
      return undefined
    }
    this.#position = end
    this.#frameBytes = -1
    const frame = this.#pool.takeSlice(end - start)
    frame.set(chunk.subarray(start, end))
    return frame
  }

  /**
   * Drops the partial frame. Call this only after the socket is closed, when the kernel can no longer write to
   * `memory`.
   */
  close(): void {
    this.#received = undefined
    if (this.#room !== undefined) this.#pool.give(this.#room)
    this.#room = undefined
    this.#roomBytes = 0
    this.#frameBytes = -1
    this.#prefixBytes = 0
    this.#chunk = NOTHING
    this.#position = 0
  }

  /**
   * Returns the frame that is being assembled in the buffer `room`, if it is complete. Otherwise grows that buffer if
   * it is full.
   */
  #grown(room: Uint8Array): Uint8Array | undefined {
    const frameBytes = this.#frameBytes
    if (this.#roomBytes === frameBytes) {
      this.#frameBytes = -1
      this.#room = undefined
      this.#roomBytes = 0
      return room.length === frameBytes ? room : room.subarray(0, frameBytes)
    }
    if (this.#roomBytes >= room.length) {
      this.#begin(room)
      this.#pool.give(room)
    }
    return undefined
  }

  #nextReceived({ frames, heldBytes, announcedBytes, invalidLength }: ReceivedFrames): Uint8Array | undefined {
    if (this.#position < frames.length) return frames[this.#position++]
    // An idle connection must not keep its last frames alive.
    this.#received = { frames: [], notes: [], heldBytes, announcedBytes, invalidLength }
    if (invalidLength !== undefined) throw new FrameLengthError(invalidLength, this.#frameBytesMax)
    return undefined
  }

  #begin(part: Uint8Array): void {
    const allowedBytes = Math.max(this.#roomBytesMin, part.length * ROOM_FACTOR)
    // The sizes are counted down from the frame's size. Counted up, the last but one could be nearly as large as the
    // frame, and all of it would be copied.
    let roomBytes = this.#frameBytes
    while (roomBytes > allowedBytes) roomBytes = Math.ceil(roomBytes / ROOM_FACTOR)
    const room = this.#pool.take(roomBytes)
    room.set(part)
    this.#room = room
    this.#roomBytes = part.length
  }

  #readPrefix(): boolean {
    const chunk = this.#chunk
    while (this.#prefixBytes < 4) {
      if (this.#position === chunk.length) {
        this.#chunk = NOTHING
        this.#position = 0
        return false
      }
      this.#prefix = (this.#prefix << 8) | chunk[this.#position]!
      this.#position += 1
      this.#prefixBytes += 1
    }
    const length = this.#prefix
    this.#prefix = 0
    this.#prefixBytes = 0
    if (length < 0 || length > this.#frameBytesMax) throw new FrameLengthError(length, this.#frameBytesMax)
    this.#frameBytes = length
    return true
  }
}

const NOTHING = new Uint8Array(0)
/**
 * A frame's buffer may have `ROOM_BYTES_MIN`, or up to `ROOM_FACTOR` times the bytes received so far. The
 * unused part costs little, because untouched memory is not resident.
 */
const ROOM_BYTES_MIN = 4 * 1024
const ROOM_FACTOR = 16
