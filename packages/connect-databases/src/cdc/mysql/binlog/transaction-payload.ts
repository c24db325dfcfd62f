/** Reads the events of a transaction that MySQL has compressed (`binlog_transaction_compression`). */

import { ConnectError } from '@ottla/connect'
import { bufferOf } from '@ottla/platform'
import { Decompress } from 'fzstd'
import { ByteCursor } from '../server/byte-cursor.ts'
import { ByteQueue } from '../server/byte-queue.ts'
import { type BinlogEvent, HEADER_BYTES } from './binlog-events.ts'

const Field = { end: 0, payloadBytes: 1, compression: 2, contentBytes: 3 } as const
const ZSTD = 0
/** A transaction of up to this size is decompressed at once by the native library, which is faster. */
const WHOLE_BYTES = 8 * 2 ** 20
/** The limit for a transaction that cannot be decompressed in pieces. */
const WHOLE_BYTES_MAX = 2 ** 31 - 1
/** The streaming library misreads references over longer distances, which only zstd's levels 21 and 22 use. */
const WINDOW_BYTES_MAX = 2 ** 25
/** Four compressed bytes can expand to 128 KiB, so a slice of this size expands to at most 16 MiB. */
const SLICE_BYTES = 512

interface Payload {
  readonly isZstd: boolean
  readonly payloadBytes: number
  readonly contentBytes: number
  /** The bytes after the payload's header. They may be only its first part, or be followed by the event's checksum. */
  readonly bytes: Buffer
}

/** Whether a transaction is decompressed in pieces. `body` is the body of its event, or the first part of it. */
export function isStreamed(body: Buffer): boolean {
  const { isZstd, contentBytes, bytes } = parsePayload(body)
  // A zstd frame that is not a single segment has the size of its window after the magic number and one byte of flags.
  const hasWindow = isZstd && (bytes[4]! & 0x20) === 0
  return hasWindow && contentBytes > WHOLE_BYTES && 2 ** (10 + (bytes[5]! >> 3)) <= WINDOW_BYTES_MAX
}

/** The events in a transaction payload. A large transaction is decompressed only as far as its events are read. */
export class TransactionPayload {
  readonly #outer: BinlogEvent
  readonly #content = new ByteQueue()
  readonly #decoder = new Decompress((chunk) => this.#add(chunk))
  #input: Buffer = Buffer.alloc(0)
  /** The number of compressed bytes that the decoder has not been given yet, including those in `#input`. */
  #unreadBytes = 0

  /** `body` is the event's body including its checksum, or the first part of it. `push` supplies the other parts. */
  static inPieces(outer: BinlogEvent, body: Buffer): TransactionPayload {
    const { payloadBytes, bytes } = parsePayload(body)
    const payload = new TransactionPayload(outer)
    payload.#unreadBytes = payloadBytes
    payload.push(bytes)
    return payload
  }

  static async atOnce(outer: BinlogEvent): Promise<TransactionPayload> {
    const { isZstd, bytes } = parsePayload(outer.body)
    const payload = new TransactionPayload(outer)
    const { decompress } = await import('@ottla/protocol/compression')
    try {
      payload.#add(isZstd ? await decompress('zstd', bytes, { limitBytes: WHOLE_BYTES_MAX }) : bytes)
    } catch (cause) {
      throw payload.#corrupt(cause)
    }
    return payload
  }

  private constructor(outer: BinlogEvent) {
    this.#outer = outer
  }

  /** Supplies the next part of the event, after `next` has returned undefined. */
  push(part: Buffer): void {
    this.#input = part.subarray(0, this.#unreadBytes)
  }

  /** Returns the next event, null after the last one, or undefined if it needs the next part. */
  next(): BinlogEvent | null | undefined {
    const content = this.#content
    while (!content.has(HEADER_BYTES) || !content.has(content.peekUint(9, 4))) {
      if (this.#input.length > 0) this.#decompressSlice()
      else if (this.#unreadBytes > 0) return undefined
      else if (content.length === 0) return null
      else throw this.#corrupt(new RangeError('its last event is truncated'))
    }
    const size = content.peekUint(9, 4)
    if (size < HEADER_BYTES) throw this.#corrupt(new RangeError(`it has an event of ${size} bytes`))
    const bytes = content.take(size)
    return { ...this.#outer, type: bytes[4]!, body: bytes.subarray(HEADER_BYTES) }
  }

  #decompressSlice(): void {
    const slice = this.#input.subarray(0, SLICE_BYTES)
    this.#input = this.#input.subarray(slice.length)
    this.#unreadBytes -= slice.length
    try {
      this.#decoder.push(slice, this.#unreadBytes === 0)
    } catch (cause) {
      throw this.#corrupt(cause)
    }
  }

  #add(bytes: Uint8Array): void {
    this.#content.push(bufferOf(bytes))
  }

  #corrupt(cause: unknown): ConnectError {
    const message = `the compressed transaction at position ${this.#outer.start} cannot be decompressed`
    return new ConnectError(message, { cause })
  }
}

/** The header of a payload is a list of fields, each with a type and a length. */
function parsePayload(body: Buffer): Payload {
  const cursor = new ByteCursor(body)
  const fields = new Map<number, number>()
  for (let field = cursor.packed(); field !== Field.end; field = cursor.packed())
    fields.set(field, new ByteCursor(cursor.view(cursor.packed())).packed())
  return {
    isZstd: fields.get(Field.compression) === ZSTD,
    payloadBytes: fields.get(Field.payloadBytes) ?? 0,
    contentBytes: fields.get(Field.contentBytes) ?? 0,
    bytes: cursor.rest(),
  }
}
