import type { Readable } from 'node:stream'
import { messageOf, SqlError } from '../../../sql/sql-error.ts'
import { ByteQueue } from './byte-queue.ts'

const HEADER_BYTES = 4
/** A packet of exactly this length is continued by the next packet. */
const PART_BYTES_MAX = 0xffffff
/** The largest `max_allowed_packet`, with room for the header of a binlog event. */
const PACKET_BYTES_MAX = 2 ** 30 + 2 ** 16
const READ_AHEAD_BYTES = 2 ** 20

/** Splits a socket's bytes into MySQL packets. It pauses the socket when the caller does not keep up. */
export class PacketReader {
  /** Whether the last result of `next` was a part of a packet whose other parts follow. */
  hasMoreParts = false
  readonly #socket: Readable
  readonly #bytes = new ByteQueue()
  #parts: Buffer[] = []
  #failure: SqlError | undefined
  #wake: (() => void) | undefined

  constructor(socket: Readable) {
    this.#socket = socket
    socket.on('data', (chunk: Buffer) => {
      this.#bytes.push(chunk)
      if (this.#bytes.length >= READ_AHEAD_BYTES) socket.pause()
      this.#wake?.()
    })
    socket.on('error', (error) => this.#fail(messageOf(error)))
    socket.on('close', () => this.#fail('it was closed'))
  }

  /**
   * Returns the payload of the next packet, or undefined if it has not arrived completely. A packet of 16 MiB or more
   * arrives in parts. If `isReadInParts` accepts its first part, each call returns one part instead of the whole.
   */
  next(isReadInParts?: (firstPart: Buffer) => boolean): Buffer | undefined {
    const bytes = this.#bytes
    while (bytes.has(HEADER_BYTES)) {
      const length = bytes.peekUint(0, 3)
      if (!bytes.has(HEADER_BYTES + length)) break
      const part = bytes.take(length, HEADER_BYTES)
      if (bytes.length < READ_AHEAD_BYTES / 2 && this.#socket.isPaused()) this.#socket.resume()
      if (this.#parts.length === 0 && (length < PART_BYTES_MAX || this.hasMoreParts || isReadInParts?.(part))) {
        this.hasMoreParts = length === PART_BYTES_MAX
        return part
      }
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

  #fail(reason: string): void {
    this.#failure ??= new SqlError(`the connection to the database was lost: ${reason}`, { kind: 'transient' })
    this.#wake?.()
  }
}
