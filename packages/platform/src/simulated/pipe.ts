import { allocate } from './allocate.ts'
import type { Link } from './link.ts'
import type { SeededRandom } from './random.ts'
import type { Scheduler } from './scheduler.ts'

/** A unit of data or a control signal in one direction of a connection. */
export type Segment = { kind: 'data'; bytes: Uint8Array } | { kind: 'end' } | { kind: 'reset' }

export interface PipeEvents {
  /** A segment has reached the receiving host. Call `pipe.consumed` when the process has read its bytes. */
  onSegment(segment: Segment): void
  /** The FIN has been sent, after all written bytes. */
  onEndSent(): void
  /** A middlebox has reset the connection on both sides. */
  onBroken(): void
  /** The sender timed out waiting for an acknowledgement. */
  onTimeout(): void
  /**
   * Called when the simulated kernel has accepted bytes from the sending process. `callbacks` are the callbacks of the
   * writes that are now complete.
   */
  onTaken(callbacks: (() => void)[]): void
  /** Whether the receiving host is up. Segments to a host that is down are retransmitted. */
  isReceiverUp(): boolean
  isSenderUp(): boolean
  /** Whether the path drops the segments of a write of this size. */
  isDropped?(writeBytes: number): boolean
  /**
   * Called when delivery is blocked by a cut link or a host that is down. Call `recheck` when the link or host changes
   * state.
   */
  onHeld(): void
}

export interface PipeOptions {
  /** The combined size of the sender's and receiver's kernel buffers. */
  windowBytes: number
  /** How long the sender retransmits before the connection times out. */
  giveUpMs: number
}

interface QueuedWrite {
  chunks: readonly Uint8Array[]
  chunkIndex: number
  chunkPosition: number
  sizeBytes: number
  leftBytes: number
  onFlushed: (() => void) | undefined
}

const SEGMENT_BYTES_MAX = 65_536

/**
 * One direction of a simulated TCP connection. Bytes arrive intact and in order, in chunks that are independent of the
 * writes. A cut link or packet loss delays them, until the connection times out. `pendingBytes` counts the bytes still
 * queued in the sending process.
 */
export class Pipe {
  readonly #label: string
  readonly #scheduler: Scheduler
  readonly #random: SeededRandom
  readonly #forward: Link
  readonly #back: Link
  readonly #options: PipeOptions
  readonly #events: PipeEvents
  #writes: QueuedWrite[] = []
  #pendingBytes = 0
  /** The number of bytes that were sent and that the receiving process has not yet acknowledged as read. */
  #windowBytesUsed = 0
  /** The in-flight segments, with non-decreasing arrival times. */
  #inFlight: { segment: Segment; arrivalMs: number; writeBytes: number }[] = []
  #lastArrivalMs = 0
  #isArrivalDue = false
  /** Bytes that the receiver has read but not acknowledged, because the reverse link is cut. */
  #unacknowledgedBytes = 0
  #heldSinceMs: number | undefined
  #isEndQueued = false
  #isEndSent = false
  #isOpen = false
  #isResetSent = false

  constructor(
    label: string,
    parts: { scheduler: Scheduler; random: SeededRandom; forward: Link; back: Link },
    options: PipeOptions,
    events: PipeEvents,
  ) {
    this.#label = label
    this.#scheduler = parts.scheduler
    this.#random = parts.random
    this.#forward = parts.forward
    this.#back = parts.back
    this.#options = options
    this.#events = events
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  get hasSentEnd(): boolean {
    return this.#isEndSent
  }

  /** Starts delivering segments, once the receiving socket exists. */
  open(): void {
    this.#isOpen = true
    this.#planArrival()
  }

  write(chunks: readonly Uint8Array[], onFlushed: (() => void) | undefined): void {
    let sizeBytes = 0
    for (const chunk of chunks) sizeBytes += chunk.length
    this.#writes.push({ chunks, chunkIndex: 0, chunkPosition: 0, sizeBytes, leftBytes: sizeBytes, onFlushed })
    this.#pendingBytes += sizeBytes
    this.#pump()
  }

  /** Queues a FIN after all written bytes. */
  end(): void {
    this.#isEndQueued = true
    this.#pump()
  }

  /** Drops the writes that the kernel has not accepted, and sends a FIN after the rest. */
  cutShort(): void {
    this.#dropWrites()
    this.end()
  }

  /** Drops queued writes and sends a reset after the in-flight segments. */
  reset(): void {
    this.#dropWrites()
    this.#isEndQueued = true
    this.#isEndSent = true
    if (!this.#isResetSent) this.#send({ kind: 'reset' })
    this.#isResetSent = true
  }

  /** Drops all queued and in-flight data. */
  dropAll(): void {
    this.#dropWrites()
    this.#inFlight = []
  }

  /** Simulates the sender's power loss: bytes that were not yet on the wire are silently lost. */
  vanish(): void {
    this.#dropWrites()
    this.#inFlight.length = this.#random.integer(this.#inFlight.length + 1)
    this.#isEndQueued = true
    this.#isEndSent = true
  }

  /** Records that the receiving process has read `sizeBytes`. */
  consumed(sizeBytes: number): void {
    this.#unacknowledgedBytes += sizeBytes
    this.#acknowledge()
  }

  /** Retries delivery after a link or host has changed state. */
  recheck(): void {
    if (!this.#back.isCut && this.#isForwardUp) this.#heldSinceMs = undefined
    this.#acknowledge()
    this.#planArrival(this.#forward.retransmitMs())
  }

  get #isForwardUp(): boolean {
    return !this.#forward.isCut && this.#events.isReceiverUp()
  }

  #pump(): void {
    const flushed: (() => void)[] = []
    while (this.#writes.length > 0) {
      const write = this.#writes[0]!
      if (write.leftBytes === 0) {
        this.#writes.shift()
        if (write.onFlushed !== undefined) flushed.push(write.onFlushed)
        continue
      }
      const roomBytes = this.#options.windowBytes - this.#windowBytesUsed
      if (roomBytes <= 0) break
      this.#sendData(Math.min(roomBytes, this.#segmentBytes()))
    }
    if (flushed.length > 0) this.#events.onTaken(flushed)
    if (this.#isEndQueued && !this.#isEndSent && this.#writes.length === 0) {
      this.#isEndSent = true
      this.#send({ kind: 'end' })
      this.#events.onEndSent()
    }
  }

  #dropWrites(): void {
    this.#writes = []
    this.#pendingBytes = 0
  }

  /** Picks a random segment size, occasionally a tiny one, because receivers must handle any split. */
  #segmentBytes(): number {
    return this.#random.chance(0.1) ? 1 + this.#random.integer(64) : 1 + this.#random.integer(SEGMENT_BYTES_MAX)
  }

  #sendData(bytesMax: number): void {
    const bytes = allocate(Math.min(bytesMax, this.#pendingBytes))
    let filled = 0
    let writeBytes = 0
    for (const write of this.#writes) {
      writeBytes = Math.max(writeBytes, write.sizeBytes)
      filled += copyInto(bytes, filled, write)
      if (filled === bytes.length) break
    }
    this.#pendingBytes -= filled
    this.#windowBytesUsed += filled
    this.#send({ kind: 'data', bytes }, writeBytes)
  }

  #send(segment: Segment, writeBytes = 0): void {
    const sizeBytes = segment.kind === 'data' ? segment.bytes.length : 0
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, this.#forward.arrivalMs(this.#scheduler.nowMs, sizeBytes))
    this.#inFlight.push({ segment, arrivalMs: this.#lastArrivalMs, writeBytes })
    this.#planArrival()
  }

  #planArrival(extraMs = 0): void {
    const next = this.#inFlight[0]
    if (next === undefined || this.#isArrivalDue || !this.#isOpen) return
    this.#isArrivalDue = true
    this.#scheduler.schedule(next.arrivalMs - this.#scheduler.nowMs + extraMs, this.#label, () => this.#arrive())
  }

  #arrive(): void {
    this.#isArrivalDue = false
    if (this.#inFlight.length === 0) return
    if (!this.#isForwardUp || this.#events.isDropped?.(this.#inFlight[0]!.writeBytes)) {
      this.#hold()
      return
    }
    if (this.#back.isCut) this.#hold()
    else this.#heldSinceMs = undefined
    const { segment } = this.#inFlight.shift()!
    if (segment.kind === 'data') this.#deliver(this.#coalesce(segment.bytes))
    else this.#events.onSegment(segment)
    this.#planArrival()
  }

  #deliver(bytes: Uint8Array): void {
    this.#scheduler.note(bytes.length)
    if (this.#forward.resets()) this.#events.onBroken()
    else this.#events.onSegment({ kind: 'data', bytes })
  }

  /** Merges the segments that have already arrived into one chunk, up to the size of one read. */
  #coalesce(first: Uint8Array): Uint8Array {
    if (this.#inFlight.length === 0) return first
    const parts = [first]
    let sizeBytes = first.length
    for (;;) {
      const next = this.#inFlight[0]
      if (next === undefined || next.segment.kind !== 'data' || next.arrivalMs > this.#scheduler.nowMs) break
      if (sizeBytes + next.segment.bytes.length > SEGMENT_BYTES_MAX || this.#events.isDropped?.(next.writeBytes)) break
      parts.push(next.segment.bytes)
      sizeBytes += next.segment.bytes.length
      this.#inFlight.shift()
    }
    if (parts.length === 1) return first
    const bytes = new Uint8Array(sizeBytes)
    let filled = 0
    for (const part of parts) {
      bytes.set(part, filled)
      filled += part.length
    }
    return bytes
  }

  /** Starts the connection timeout, because the sender receives no acknowledgements. */
  #hold(): void {
    this.#events.onHeld()
    if (this.#heldSinceMs !== undefined) return
    const sinceMs = this.#scheduler.nowMs
    this.#heldSinceMs = sinceMs
    this.#scheduler.schedule(this.#options.giveUpMs, `${this.#label} gives up`, () => {
      if (this.#heldSinceMs !== sinceMs || !this.#events.isSenderUp()) return
      this.#heldSinceMs = undefined
      this.dropAll()
      this.#events.onTimeout()
    })
  }

  #acknowledge(): void {
    if (this.#unacknowledgedBytes === 0) return
    if (this.#back.isCut) {
      this.#events.onHeld()
      return
    }
    const sizeBytes = this.#unacknowledgedBytes
    this.#unacknowledgedBytes = 0
    this.#heldSinceMs = undefined
    if (this.#writes.length === 0) {
      this.#windowBytesUsed -= sizeBytes
      return
    }
    // A write is waiting for window space, which opens when the acknowledgement arrives.
    this.#scheduler.schedule(this.#back.latencyMs(), `${this.#label} window`, () => {
      this.#windowBytesUsed -= sizeBytes
      if (this.#events.isSenderUp()) this.#pump()
    })
  }
}

/** Copies the next bytes of a write into `target` at `position`, and returns their number. */
function copyInto(target: Uint8Array, position: number, write: QueuedWrite): number {
  let filled = position
  while (filled < target.length && write.chunkIndex < write.chunks.length) {
    const chunk = write.chunks[write.chunkIndex]!
    const end = write.chunkPosition + target.length - filled
    const part = write.chunkPosition === 0 && end >= chunk.length ? chunk : chunk.subarray(write.chunkPosition, end)
    target.set(part, filled)
    filled += part.length
    write.chunkPosition += part.length
    if (write.chunkPosition === chunk.length) {
      write.chunkIndex += 1
      write.chunkPosition = 0
    }
  }
  write.leftBytes -= filled - position
  return filled - position
}
