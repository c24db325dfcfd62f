import { type Clock, pushAll, type Socket, type Timer } from '@ottla/platform'
import { Reader } from '@ottla/protocol'

/** The request types that this client sends. */
export const opcodes = { create: 1, getData: 4, getChildren: 8, sync: 9, auth: 100, sasl: 102, close: -11 } as const

/** A field of a request: an int32, a boolean, or bytes with their length in front. */
export type Field = number | boolean | string | Uint8Array

export interface Response {
  /** ZooKeeper's error code, or 0. */
  readonly code: number
  readonly body: Reader
}

/** ZooKeeper requires this request id for `auth`. */
const AUTH_XID = -4
const NOTIFICATION_XID = -1
/** The largest response. ZooKeeper's own default is 1 MiB, which large Kafka clusters raise. */
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
const IN_FLIGHT_MAX = 64

interface Exchange {
  readonly frame: Uint8Array
  resolve(frame: Buffer): void
  reject(error: Error): void
}

/**
 * One ZooKeeper session on one connection. ZooKeeper responds in request order. The session sends no pings and does
 * not reconnect, so use it without pauses and then close it.
 */
export class Session {
  readonly #socket: Socket
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #inFlight: Exchange[] = []
  #waiting: Exchange[] = []
  #nextWaiting = 0
  #received: Buffer = Buffer.alloc(0)
  #nextXid = 1
  #timer: Timer | undefined
  #failure: Error | undefined

  constructor(socket: Socket, clock: Clock, timeoutMs: number) {
    this.#socket = socket
    this.#clock = clock
    this.#timeoutMs = timeoutMs
    socket.setHandlers({
      onData: (chunk) => this.#receive(chunk),
      onClose: (error) => this.#fail(error ?? new Error('the server closed the connection')),
    })
  }

  async open(): Promise<void> {
    // The fields are the protocol version, the last zxid (int64), the timeout, the session id (int64), its password, and
    // whether a read-only server will do. A read-only server has lost its quorum and may have stale data.
    const response = await this.#exchange(encodeFrame([0, 0, 0, this.#timeoutMs, 0, 0, new Uint8Array(16), false]))
    if (response.length < 8 || response.readInt32BE(4) <= 0) throw new Error('the server did not open a session')
  }

  async request(opcode: number, ...fields: Field[]): Promise<Response> {
    const xid = opcode === opcodes.auth ? AUTH_XID : this.#nextXid++
    const frame = await this.#exchange(encodeFrame([xid, opcode, ...fields]))
    // The response header has the request id, a zxid (int64) and the error code.
    if (frame.length < 16 || frame.readInt32BE(0) !== xid) throw new Error('the response does not match the request')
    return { code: frame.readInt32BE(12), body: new Reader(frame.subarray(16)) }
  }

  /** Ends the session. A failure does not matter, because the server then lets the session expire. */
  async close(): Promise<void> {
    await Promise.allSettled([this.request(opcodes.close)])
    this.destroy()
  }

  destroy(): void {
    this.#fail(new Error('the session is closed'))
  }

  #exchange(frame: Uint8Array): Promise<Buffer> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    return new Promise((resolve, reject) => {
      this.#waiting.push({ frame, resolve, reject })
      this.#send()
    })
  }

  #send(): void {
    const batch = this.#waiting.slice(this.#nextWaiting, this.#nextWaiting + IN_FLIGHT_MAX - this.#inFlight.length)
    this.#nextWaiting += batch.length
    if (this.#nextWaiting === this.#waiting.length) [this.#waiting, this.#nextWaiting] = [[], 0]
    pushAll(this.#inFlight, batch)
    if (batch.length > 0) this.#socket.write(batch.map(({ frame }) => frame))
    if (this.#inFlight.length === 0 || this.#timer !== undefined) return
    this.#timer = this.#clock.setTimer(this.#timeoutMs, () =>
      this.#fail(new Error(`no response within ${this.#timeoutMs} ms`)),
    )
  }

  #receive(chunk: Uint8Array): void {
    this.#received = Buffer.concat([this.#received, chunk])
    while (this.#received.length >= 4) {
      const sizeBytes = this.#received.readUInt32BE(0)
      if (sizeBytes > RESPONSE_BYTES_MAX) {
        this.#fail(new Error(`a response of ${sizeBytes} bytes is too large; check that this is ZooKeeper's port`))
        return
      }
      if (this.#received.length < 4 + sizeBytes) break
      const frame = this.#received.subarray(4, 4 + sizeBytes)
      this.#received = this.#received.subarray(4 + sizeBytes)
      if (sizeBytes >= 4 && frame.readInt32BE(0) === NOTIFICATION_XID) continue
      this.#timer?.cancel()
      this.#timer = undefined
      this.#inFlight.shift()?.resolve(frame)
    }
    if (this.#failure === undefined) this.#send()
  }

  #fail(error: Error): void {
    if (this.#failure !== undefined) return
    this.#failure = error
    this.#timer?.cancel()
    this.#socket.destroy()
    for (const { reject } of [...this.#inFlight.splice(0), ...this.#waiting.splice(this.#nextWaiting)]) reject(error)
  }
}

/** Encodes fields in Jute, ZooKeeper's serialization format, after the length of the frame. */
export function encodeFrame(fields: readonly Field[]): Uint8Array {
  const int32 = (value: number) => Uint8Array.of(value >> 24, value >> 16, value >> 8, value)
  const body = Buffer.concat(
    fields.flatMap((field) => {
      if (typeof field === 'number') return [int32(field)]
      if (typeof field === 'boolean') return [Uint8Array.of(Number(field))]
      const bytes = typeof field === 'string' ? Buffer.from(field) : field
      return [int32(bytes.length), bytes]
    }),
  )
  return Buffer.concat([int32(body.length), body])
}

/** Reads bytes that have their length in front. ZooKeeper's null becomes an empty buffer. */
export function readBuffer(reader: Reader): Buffer {
  return Buffer.from(reader.nullableBytes() ?? [])
}
