import type { Clock, Socket } from '@ottla/platform'
import { joinBytes, sizeOfBytes } from '@ottla/protocol'
import type { FileRange } from '@ottla/storage'
import type { ResponsePart } from './file-ranges.ts'

export interface OutgoingHandlers {
  /** Called when the operating system has accepted these bytes. */
  onSent(sizeBytes: number): void
  /** Called when a response cannot be completed because one of its file ranges is no longer readable. */
  onBroken(error: Error): void
}

/**
 * The send queue of a connection. Responses queued in one event loop turn are sent in one write, because the system
 * call costs as much as all other work for a small request. Large responses are sent in slices, so that a slow reader
 * can be told from one that has stopped reading.
 */
export class Outgoing {
  readonly #socket: Socket
  readonly #clock: Clock
  readonly #handlers: OutgoingHandlers
  #parts: ResponsePart[] = []
  /** The bytes already sent of the file range at the front of the queue. */
  #rangeStart = 0
  #isCopying = false
  #queuedBytes = 0
  #writingBytes = 0
  /** Bytes that the running flush has sent past the socket's stream. The callback of its next write reports them. */
  #directBytes = 0
  /**
   * Running totals of queued and sent bytes. A response has been sent in full once `#sentBytes` reaches the value that
   * `#pushedBytes` had just after the response was queued.
   */
  #pushedBytes = 0
  #sentBytes = 0
  #leaving: { readonly endBytes: number; readonly onSent: () => void }[] = []
  #isFlushScheduled = false
  #isClosed = false

  constructor(socket: Socket, clock: Clock, handlers: OutgoingHandlers) {
    this.#socket = socket
    this.#clock = clock
    this.#handlers = handlers
  }

  /** The bytes that the operating system has not accepted yet. */
  get unsentBytes(): number {
    return this.#queuedBytes + this.#writingBytes
  }

  /**
   * Queues a response. `onSent` is called when its last byte has been accepted, and not at all if the connection closes
   * first.
   */
  push(parts: readonly ResponsePart[], sizeBytes: number, onSent?: () => void): void {
    for (const part of parts) this.#parts.push(part)
    this.#queuedBytes += sizeBytes
    this.#pushedBytes += sizeBytes
    if (onSent !== undefined) this.#leaving.push({ endBytes: this.#pushedBytes, onSent })
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    this.#clock.afterTurn(() => {
      this.#isFlushScheduled = false
      this.#flush()
    })
  }

  /** Sends a small response immediately if nothing is queued before it, and returns whether it did. */
  sendNow(parts: readonly ResponsePart[], sizeBytes: number): boolean {
    if (sizeBytes > PIECE_BYTES || this.unsentBytes > 0 || !parts.every(isInMemory)) return false
    return this.#socket.writeNow?.(parts) === true
  }

  /** Drops the queued responses. */
  close(): void {
    this.#isClosed = true
    this.#parts = []
    this.#leaving = []
    this.#queuedBytes = 0
    this.#writingBytes = 0
  }

  #flush(): void {
    while (this.#maySend()) {
      const first = this.#parts[0]!
      if (first instanceof Uint8Array) {
        this.#sendSlice(this.#takeSlice())
      } else if (this.#socket.pendingWriteBytes === 0) {
        this.#sendRange(first)
      } else {
        // A write is still pending, and the file range must not overtake it. This method is called again when the write
        // completes.
        break
      }
    }
    // The callback of an empty write runs on a later event loop turn, so other connections run before the next bytes.
    if (this.#directBytes > 0) this.#write([], 0)
  }

  #maySend(): boolean {
    if (this.#isClosed || this.#isCopying || this.#queuedBytes === this.#directBytes) return false
    return this.#writingBytes < (this.#socket.writeAheadBytes ?? SLICE_BYTES) && this.#directBytes < DIRECT_BYTES_MAX
  }

  #sendSlice(chunks: readonly Uint8Array[]): void {
    const sizeBytes = sizeOfBytes(chunks)
    const next = this.#parts[0]
    if (next === undefined || next instanceof Uint8Array || sizeBytes > PIECE_BYTES) {
      this.#write(chunks, sizeBytes)
      return
    }
    const head = joinBytes(chunks)
    const sentBytes = this.#socket.sendAhead?.(head) ?? 0
    this.#directBytes += sentBytes
    if (sentBytes < sizeBytes) this.#write([head.subarray(sentBytes)], sizeBytes - sentBytes)
  }

  #write(chunks: readonly Uint8Array[], chunkBytes: number): void {
    const sizeBytes = this.#directBytes + chunkBytes
    this.#directBytes = 0
    this.#queuedBytes -= sizeBytes
    this.#writingBytes += sizeBytes
    this.#socket.write(chunks, () => {
      if (this.#isClosed) return
      this.#writingBytes -= sizeBytes
      this.#sentBytes += sizeBytes
      while (this.#leaving.length > 0 && this.#leaving[0]!.endBytes <= this.#sentBytes) this.#leaving.shift()!.onSent()
      this.#handlers.onSent(sizeBytes)
      this.#flush()
    })
  }

  #sendRange(range: FileRange): void {
    const wantedBytes = Math.min(range.length - this.#rangeStart, DIRECT_BYTES_MAX - this.#directBytes)
    const sentBytes = range.sendNow(this.#socket, this.#rangeStart, wantedBytes)
    this.#advance(range, sentBytes)
    this.#directBytes += sentBytes
    if (sentBytes < wantedBytes) this.#copyPiece(range)
  }

  /**
   * Sends a small piece of a file range with a normal socket write. This is needed when the socket buffer is full,
   * because Node signals that it has room again only by completing a write.
   */
  #copyPiece(range: FileRange): void {
    const sizeBytes = Math.min(range.length - this.#rangeStart, PIECE_BYTES)
    const write = (bytes: Uint8Array) => {
      this.#isCopying = false
      if (this.#isClosed) return
      this.#advance(range, sizeBytes)
      this.#write([bytes], sizeBytes)
    }
    const cached = range.readNow(this.#rangeStart, sizeBytes)
    if (cached !== undefined) {
      write(cached)
      return
    }
    this.#isCopying = true
    range.read(this.#rangeStart, sizeBytes).then(write, (error: Error) => this.#handlers.onBroken(error))
  }

  #advance(range: FileRange, sizeBytes: number): void {
    this.#rangeStart += sizeBytes
    if (this.#rangeStart < range.length) return
    this.#rangeStart = 0
    this.#parts.shift()
  }

  /**
   * Dequeues the bytes for the next socket write, stopping at the size limit of one write or at the next file range.
   */
  #takeSlice(): Uint8Array[] {
    const parts = this.#parts
    const slice: Uint8Array[] = []
    let roomBytes = SLICE_BYTES
    let count = 0
    for (const part of parts) {
      if (!(part instanceof Uint8Array)) break
      if (part.length > roomBytes) {
        if (roomBytes > 0) slice.push(part.subarray(0, roomBytes))
        parts[count] = part.subarray(roomBytes)
        break
      }
      slice.push(part)
      roomBytes -= part.length
      count += 1
    }
    if (count === parts.length) this.#parts = []
    else parts.splice(0, count)
    return slice
  }
}

function isInMemory(part: ResponsePart): part is Uint8Array {
  return part instanceof Uint8Array
}

const SLICE_BYTES = 1024 * 1024
/** A flush ends after this many bytes from files, which take about as long as copying one slice. */
const DIRECT_BYTES_MAX = 4 * 1024 * 1024
const PIECE_BYTES = 32 * 1024
