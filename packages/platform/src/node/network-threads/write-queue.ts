import type { MemoryPool } from '../../memory-pool.ts'
import type { Socket } from '../../network.ts'
import { type Loan, readLoan } from './loans.ts'

/** Pooled bytes of this thread, or lent bytes of the main thread. */
export type Part = Uint8Array | Loan

/** TLS encrypts a whole write before it sends any of it. A piece of this size stays in the CPU's cache meanwhile. */
const PIECE_BYTES = 256 * 1024

/** Passes the writes of the main thread to a socket, one piece at a time. */
export class WriteQueue {
  readonly #socket: Socket
  readonly #pool: MemoryPool
  readonly #onFlushed: (sizeBytes: number, isIdle: boolean) => void
  readonly #parts: Part[] = []
  /** The bytes of the first part that are in earlier pieces. */
  #start = 0
  #queuedBytes = 0
  #state: 'open' | 'ending' | 'closed' = 'open'

  constructor(socket: Socket, pool: MemoryPool, onFlushed: (sizeBytes: number, isIdle: boolean) => void) {
    this.#socket = socket
    this.#pool = pool
    this.#onFlushed = onFlushed
  }

  push(parts: readonly Part[]): void {
    const isIdle = this.#queuedBytes === 0
    for (const part of parts) {
      this.#parts.push(part)
      this.#queuedBytes += sizeOf(part)
    }
    if (this.#queuedBytes === 0) this.#onFlushed(0, true)
    else if (isIdle) this.#writePiece()
  }

  /** Ends the socket after the queued writes. */
  end(): void {
    this.#state = 'ending'
    if (this.#queuedBytes === 0) this.#socket.end()
  }

  /** Ends all loans. */
  close(): void {
    this.#state = 'closed'
  }

  #writePiece(): void {
    const piece = this.#takePiece()
    const { length } = piece
    this.#socket.write([piece], () => {
      if (this.#state === 'closed') return
      this.#pool.give(piece)
      this.#queuedBytes -= length
      this.#onFlushed(length, this.#queuedBytes === 0)
      if (this.#queuedBytes > 0) this.#writePiece()
      else if (this.#state === 'ending') this.#socket.end()
    })
  }

  #takePiece(): Uint8Array {
    const parts = this.#parts
    if (parts.length === 1 && this.#start === 0 && !Array.isArray(parts[0])) return parts.pop() as Uint8Array
    const piece = this.#pool.takeSlice(Math.min(this.#queuedBytes, PIECE_BYTES))
    let at = 0
    let wholeCount = 0
    for (const part of parts) {
      const target = piece.subarray(at, at + sizeOf(part) - this.#start)
      if (Array.isArray(part)) readLoan(part, this.#start, target)
      else target.set(part.subarray(this.#start, this.#start + target.length))
      at += target.length
      this.#start += target.length
      if (this.#start < sizeOf(part)) break
      if (!Array.isArray(part)) this.#pool.give(part)
      this.#start = 0
      wholeCount += 1
    }
    parts.splice(0, wholeCount)
    return piece
  }
}

function sizeOf(part: Part): number {
  return Array.isArray(part) ? part[1] : part.length
}
