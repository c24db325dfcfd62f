import { pushAll } from '../long-lists.ts'
import { type Endpoint, NetworkError, type NetworkErrorKind, type Socket, type SocketHandlers } from '../network.ts'
import { receive } from '../receive.ts'
import type { Incarnation } from './incarnation.ts'
import type { Pipe, Segment } from './pipe.ts'
import type { ScheduledEvent } from './scheduler.ts'

/** How long a socket waits after `end` for the other side to close, as in the real network. */
const LINGER_MS = 5_000

/** One end of a simulated connection, including its kernel state. */
export class SimulatedSocket implements Socket {
  readonly remote: Endpoint
  readonly local: Endpoint
  readonly incarnation: Incarnation
  readonly #onGone: (socket: SimulatedSocket) => void
  #outgoing!: Pipe
  #incoming!: Pipe
  #handlers: SocketHandlers | undefined
  #isPaused = false
  /** Segments in the kernel's receive buffer that the process has not read. */
  #unread: Segment[] = []
  #isReadDue = false
  #flushed: (() => void)[] = []
  #isEnding = false
  #hasPeerEnded = false
  #isClosed = false
  #isCloseNotified = false
  #error: NetworkError | undefined
  #linger: ScheduledEvent | undefined

  constructor(parts: {
    local: Endpoint
    remote: Endpoint
    incarnation: Incarnation
    onGone: (socket: SimulatedSocket) => void
  }) {
    this.local = parts.local
    this.remote = parts.remote
    this.incarnation = parts.incarnation
    this.#onGone = parts.onGone
  }

  /** Attaches the socket's two pipes. Must be called before any other method. */
  connectTo(outgoing: Pipe, incoming: Pipe): void {
    this.#outgoing = outgoing
    this.#incoming = incoming
  }

  get pendingWriteBytes(): number {
    return this.#outgoing.pendingBytes
  }

  setHandlers(handlers: SocketHandlers): void {
    this.#handlers = handlers
    if (this.#isClosed) this.#notifyClosed()
    else this.#planRead()
  }

  write(chunks: readonly Uint8Array[], onFlushed?: () => void): void {
    if (this.#isDead || this.#isEnding) return
    this.#outgoing.write(chunks, onFlushed)
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#planRead()
  }

  end(): void {
    if (this.#isDead || this.#isEnding) return
    this.#isEnding = true
    for (const segment of this.#unread.splice(0)) this.#drop(segment)
    this.#outgoing.end()
  }

  destroy(): void {
    if (this.#isDead) return
    this.#isClosed = true
    this.#closeKernel()
    this.#close(undefined)
  }

  // The methods below are for `SimulatedNetwork`, not for the process.

  /** Closes the socket as the kernel does when its process is killed. */
  abandon(isReset: boolean): void {
    if (this.#isClosed) return
    this.#isClosed = true
    if (isReset) this.#outgoing.reset()
    else this.#closeKernel()
    this.#markClosed()
  }

  /** Closes the socket without notifying the peer, as on a power loss. */
  vanish(): void {
    this.#outgoing.vanish()
    this.#markClosed()
  }

  onSegment(segment: Segment): void {
    if (this.#isClosed) {
      // Data for a closed socket causes a reset.
      if (segment.kind === 'data') this.#outgoing.reset()
      return
    }
    if (segment.kind === 'reset') this.fail('reset')
    else if (this.#isEnding) this.#drop(segment)
    else if (this.#canRead && this.#unread.length === 0 && !this.incarnation.isPaused) this.#take(segment)
    else {
      this.#unread.push(segment)
      if (this.incarnation.isPaused) this.#planRead()
    }
  }

  onTaken(callbacks: (() => void)[]): void {
    if (this.#flushed.length === 0) {
      this.incarnation.schedule(0, 'socket flushed', () => {
        for (const callback of this.#flushed.splice(0)) {
          // An earlier callback may have closed the socket, which discards the remaining writes.
          if (!this.#isClosed) callback()
        }
      })
    }
    pushAll(this.#flushed, callbacks)
  }

  onEndSent(): void {
    if (this.#isClosed) return
    if (this.#hasPeerEnded) this.#close(undefined)
    else this.#linger = this.incarnation.schedule(LINGER_MS, 'socket linger', () => this.destroy())
  }

  /** Closes the socket with an error. */
  fail(kind: NetworkErrorKind): void {
    if (this.#isClosed) return
    this.#outgoing.dropAll()
    this.#close(new NetworkError(kind, { operation: 'connection', ...this.remote }))
  }

  get #isDead(): boolean {
    return this.#isClosed || this.incarnation.isOver
  }

  get #canRead(): boolean {
    return this.#handlers !== undefined && !this.#isPaused
  }

  #planRead(): void {
    if (this.#isReadDue || this.#unread.length === 0 || !this.#canRead) return
    this.#isReadDue = true
    this.incarnation.schedule(0, 'socket read', () => {
      this.#isReadDue = false
      while (this.#canRead && !this.#isClosed) {
        const segment = this.#unread.shift()
        if (segment === undefined) break
        this.#take(segment)
      }
    })
  }

  #take(segment: Segment): void {
    if (segment.kind === 'data') {
      this.#incoming.consumed(segment.bytes.length)
      receive(this.#handlers!, segment.bytes)
      return
    }
    this.#hasPeerEnded = true
    const onEnd = this.#handlers!.onEnd
    if (onEnd === undefined) this.end()
    else onEnd.call(this.#handlers)
  }

  #drop(segment: Segment): void {
    if (segment.kind === 'data') {
      this.#incoming.consumed(segment.bytes.length)
      return
    }
    this.#hasPeerEnded = true
    if (this.#outgoing.hasSentEnd) this.#close(undefined)
  }

  /** Sends a reset if received data is unread, as TCP does, and a FIN otherwise. */
  #closeKernel(): void {
    if (this.#unread.some((segment) => segment.kind === 'data')) this.#outgoing.reset()
    else this.#outgoing.cutShort()
  }

  #close(error: NetworkError | undefined): void {
    this.#error = error
    this.#markClosed()
    this.#notifyClosed()
  }

  #markClosed(): void {
    this.#isClosed = true
    this.#unread = []
    this.#linger?.cancel()
    this.#onGone(this)
  }

  #notifyClosed(): void {
    if (this.#handlers === undefined || this.#isCloseNotified) return
    this.#isCloseNotified = true
    this.incarnation.schedule(0, 'socket closed', () => this.#handlers?.onClose(this.#error))
  }
}
