import type { MessagePort, Worker } from 'node:worker_threads'
import { assert } from '../../assert.ts'
import type { MemoryPool } from '../../memory-pool.ts'

/** Bytes in a message: the length of the next part of `packed`, or a pooled buffer that has moved with the message. */
export type Payload = number | Uint8Array

type Message<Event> = readonly [events: Event[], packed: Uint8Array, spare: ArrayBuffer[]]

type Port = MessagePort | Worker

/** Fewer bytes are cheaper to copy than to move. */
const MOVED_BYTES_MIN = 32 * 1024
const PACKED_BYTES_MIN = 128 * 1024
const CLONED_BYTES_MAX = 4 * 1024
const LAZY_MS = 10
const NO_BYTES = new Uint8Array(0)

/**
 * One end of the link between the main thread and a network thread. The events of one event loop turn share a message.
 *
 * Bytes are copied, or their buffer is transferred, which takes it away from the sender. For each
 * buffer that arrives, a free one goes back, so that neither side has to allocate.
 */
export class Channel<Sent, Received> {
  readonly #port: Port
  readonly #pool: MemoryPool
  #events: Sent[] = []
  #moved: ArrayBuffer[] = []
  #spare: ArrayBuffer[] = []
  #packed: Uint8Array = NO_BYTES
  #packedBytes = 0
  #received: Uint8Array = NO_BYTES
  #receivedAt = 0
  #isDue = false
  #lazyTimer: NodeJS.Timeout | undefined

  constructor(port: Port, pool: MemoryPool, onEvent: (event: Received) => void) {
    this.#port = port
    this.#pool = pool
    port.on('message', ([events, packed, spare]: Message<Received>) => {
      for (const buffer of spare) pool.give(new Uint8Array(buffer))
      this.#received = packed
      this.#receivedAt = 0
      for (const event of events) onEvent(event)
      assert(this.#receivedAt === packed.length, 'every payload of a message is unpacked')
      if (packed.length > CLONED_BYTES_MAX) this.#spare.push(packed.buffer as ArrayBuffer)
    })
  }

  /** Queues an event. A lazy one waits briefly for another, because waking a thread costs more than handling the event. */
  send(event: Sent, isLazy = false): void {
    this.#events.push(event)
    if (!isLazy) this.hurry()
    else {
      this.#lazyTimer ??= setTimeout(() => {
        this.#lazyTimer = undefined
        this.#flush()
      }, LAZY_MS).unref()
    }
  }

  /** Sends the queued events at the end of this turn. */
  hurry(): void {
    if (!this.#isDue) setImmediate(this.#flush)
    this.#isDue = true
  }

  /** Whether this event has not left yet, and is the last one. */
  isLast(event: Sent): boolean {
    return this.#events.at(-1) === event
  }

  /** Copies bytes for the next event. */
  copy(chunks: readonly Uint8Array[]): Payload {
    let sizeBytes = 0
    for (const chunk of chunks) sizeBytes += chunk.length
    const isMoved = sizeBytes >= MOVED_BYTES_MIN
    if (!isMoved) this.#reserve(sizeBytes)
    const target = isMoved ? this.#pool.takeSlice(sizeBytes) : this.#packed
    let at = isMoved ? 0 : this.#packedBytes
    for (const chunk of chunks) {
      target.set(chunk, at)
      at += chunk.length
    }
    if (isMoved) return this.move(target)
    this.#packedBytes = at
    return sizeBytes
  }

  /** Takes over bytes from the pool for the next event. */
  move(bytes: Uint8Array): Payload {
    if (bytes.length >= MOVED_BYTES_MIN) {
      this.#moved.push(bytes.buffer as ArrayBuffer)
      return bytes
    }
    const payload = this.copy([bytes])
    this.#pool.give(bytes)
    return payload
  }

  /** Returns a payload as bytes from the pool. Call it for every payload, in order. */
  unpack(payload: Payload): Uint8Array {
    if (typeof payload !== 'number') {
      const { byteLength } = payload.buffer
      if (this.#pool.freeBytes >= byteLength) this.#spare.push(this.#pool.take(byteLength).buffer as ArrayBuffer)
      return payload
    }
    const bytes = this.#pool.takeSlice(payload)
    bytes.set(this.#received.subarray(this.#receivedAt, this.#receivedAt + payload))
    this.#receivedAt += payload
    return bytes
  }

  #reserve(sizeBytes: number): void {
    const old = this.#packed
    if (this.#packedBytes + sizeBytes <= old.length) return
    this.#packed = this.#pool.take(Math.max(PACKED_BYTES_MIN, 4 * old.length))
    this.#packed.set(old.subarray(0, this.#packedBytes))
    this.#pool.give(old)
  }

  readonly #flush = (): void => {
    this.#isDue = false
    if (this.#events.length === 0) return
    const isCloned = this.#packedBytes <= CLONED_BYTES_MAX
    const packed = isCloned ? this.#packed.slice(0, this.#packedBytes) : this.#packed.subarray(0, this.#packedBytes)
    if (!isCloned) {
      this.#moved.push(packed.buffer as ArrayBuffer)
      this.#packed = NO_BYTES
    }
    this.#port.postMessage([this.#events, packed, this.#spare] satisfies Message<Sent>, this.#moved.concat(this.#spare))
    this.#events = []
    this.#moved = []
    this.#spare = []
    this.#packedBytes = 0
  }
}
