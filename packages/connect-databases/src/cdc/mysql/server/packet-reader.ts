import type { Readable } from 'node:stream'
import { messageOf, SqlError } from '../../../sql/sql-error.ts'

const HEADER_BYTES = 4
/** A packet of exactly this length is continued by the next packet. */
const PART_BYTES_MAX = 0xffffff
/** The largest `max_allowed_packet`, with room for the header of a binlog event. */
const PACKET_BYTES_MAX = 2 ** 30 + 2 ** 16
const READ_AHEAD_BYTES = 2 ** 20

/** Splits a socket's bytes into MySQL packets. It pauses the socket when the caller does not keep up. */
export class PacketReader {
  readonly #socket: Readable
  readonly #chunks: Buffer[] = []
  #chunkBytes = 0
  #buffer: Buffer = Buffer.alloc(0)
  #position = 0
  #parts: Buffer[] = []
  #failure: SqlError | undefined
  #wake: (() => void) | undefined

  constructor(socket: Readable) {
    this.#socket = socket
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk)
      this.#chunkBytes += chunk.length
      if (this.#chunkBytes >= READ_AHEAD_BYTES) socket.pause()
      this.#wake?.()
    })
    socket.on('error', (error) => this.#fail(messageOf(error)))
    socket.on('close', () => this.#fail('it was closed'))
  }

  /** Returns the payload of the next packet, or undefined if it has not arrived completely. */
  next(): Buffer | undefined {
    while (this.#has(HEADER_BYTES)) {
      const length = this.#buffer.readUIntLE(this.#position, 3)
      if (!this.#has(HEADER_BYTES + length)) break
      const start = this.#position + HEADER_BYTES
      this.#position = start + length
      const part = this.#buffer.subarray(start, this.#position)
      if (length < PART_BYTES_MAX && this.#parts.length === 0) return part
      if (this.#parts.push(part) * PART_BYTES_MAX > PACKET_BYTES_MAX + PART_BYTES_MAX) {
        throw new SqlError('the server sent a packet of more than 1 GiB', { kind: 'other' })
      }
      if (length < PART_BYTES_MAX) return Buffer.concat(this.#parts.splice(0))
    }
    return undefined
  }

  /**
   * Waits for more bytes, and returns false if none arrive within `timeoutMs`. A timeout of 0 means no limit. Call it
   * only after `next` has returned undefined.
   */
  async wait(timeoutMs: number): Promise<boolean> {
    if (this.#failure !== undefined) throw this.#failure
    this.#socket.resume()
    let timer: NodeJS.Timeout | undefined
    const hasWoken = await new Promise<boolean>((resolve) => {
      this.#wake = () => resolve(true)
      if (timeoutMs > 0) timer = setTimeout(resolve, timeoutMs, false)
    })
    clearTimeout(timer)
    this.#wake = undefined
    return hasWoken
  }

  /** Makes the next `length` bytes contiguous, if they have arrived. */
  #has(length: number): boolean {
    let available = this.#buffer.length - this.#position
    if (available >= length) return true
    if (available + this.#chunkBytes < length) return false
    const pieces = available === 0 ? [] : [this.#buffer.subarray(this.#position)]
    while (available < length) {
      const chunk = this.#chunks.shift()!
      pieces.push(chunk)
      available += chunk.length
      this.#chunkBytes -= chunk.length
    }
    this.#buffer = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
    this.#position = 0
    if (this.#chunkBytes < READ_AHEAD_BYTES / 2) this.#socket.resume()
    return true
  }

  #fail(reason: string): void {
    this.#failure ??= new SqlError(`the connection to the database was lost: ${reason}`, { kind: 'transient' })
    this.#wake?.()
  }
}
