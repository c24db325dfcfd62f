import type { SecurityProtocol } from '@ottla/broker-config'
import { FrameLengthError, FrameReceiver } from '@ottla/client/connection'
import type { Clock, Endpoint, Logger, MemoryPool, NetworkError, ReceivedFrames, Socket, Timer } from '@ottla/platform'
import type { BrokerServices } from '../access/broker-services.ts'
import { ANONYMOUS, type Authenticator, type ListenerSecurity } from './authenticator.ts'
import { foreignProtocolOf } from './foreign-protocol.ts'
import type { MemoryUser, RequestMemory } from './limits/request-memory.ts'
import type { ResponseHolder, ResponseMemory } from './limits/response-memory.ts'
import { Outgoing } from './outgoing.ts'
import { ReadBalance } from './read-balance.ts'
import { Request, type RequestOwner } from './request.ts'

/** The services and limits that all connections of a server share. */
export interface ConnectionEnvironment {
  readonly clock: Clock
  /** A rate-limited logger, because clients control how often these lines are written. */
  readonly logger: Logger
  readonly broker: BrokerServices
  readonly memory: RequestMemory
  readonly responses: ResponseMemory
  /**
   * The buffer that socket reads use when a request does not have its own buffer yet. All connections share it, because
   * it holds no data between reads.
   */
  readonly scratch: Uint8Array
  readonly pool: MemoryPool
  /** `socket.request.max.bytes` */
  readonly requestBytesMax: number
  /** Returns false until the broker is ready. Requests that arrive before then wait. */
  readonly isServing: () => boolean
  /** Completes the waiting requests of a connection that will send no more requests. */
  endWaits(connectionId: number): void
  /** Routes a request. The callee takes ownership of the frame. */
  route(request: Request, frame: Uint8Array): void
  /** Called when a request has its outcome. */
  onRequestEnded(request: Request): void
  onConnectionClosed(connection: Connection): void
}

interface ConnectionOptions {
  readonly socket: Socket
  readonly listenerName: string
  readonly security: ListenerSecurity | undefined
  readonly around: ConnectionEnvironment
}

/**
 * One client connection. It handles requests in order and sends the responses in the same order.
 *
 * Only one request runs at a time, until it completes or its handler calls `accepted`. Reading pauses when requests
 * queue up, when the client does not read its responses, or when the broker's request memory is exhausted. TCP flow
 * control then slows the client down.
 */
export class Connection implements RequestOwner, MemoryUser, ResponseHolder {
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  readonly remote: Endpoint
  readonly local: Endpoint
  clientSoftwareName = 'unknown'
  clientSoftwareVersion = 'unknown'
  /** When a byte was last received or sent, on the monotonic clock. */
  lastActiveMs: number
  readonly #socket: Socket
  readonly #environment: ConnectionEnvironment
  readonly #assembler: FrameReceiver
  readonly #outgoing: Outgoing
  readonly #authenticator: Authenticator | undefined
  /** Exists if the socket can move to a network thread and back. */
  readonly #readBalance: ReadBalance | undefined
  #state: 'open' | 'draining' | 'ending' | 'closed' = 'open'
  #isFirstFrame = true
  #hasLargeRequests = false
  #isBroker = false
  #isPaused = false
  #isHeld = false
  #isPumping = false
  #isEvicted = false
  #peer: { readonly principal: string; readonly key: string } | undefined
  #muted: { readonly untilMs: number; readonly timer: Timer } | undefined
  /** Complete requests that have not started. The first `#waitingTaken` entries are already consumed. */
  #waiting: Uint8Array[] = []
  #waitingTaken = 0
  /** A network thread's notes on each entry of `#waiting`. */
  #notes: unknown[] = []
  #waitingBytes = 0
  /** Started requests whose response has not been queued, oldest first. */
  #started: Request[] = []
  #startedBytes = 0
  /** For each queued response, the memory that it holds and the value of `#sentBytes` at which it is fully sent. */
  readonly #unsent: { readonly endBytes: number; readonly bytes: number; readonly recordBytes: number }[] = []
  #queuedBytes = 0
  #sentBytes = 0
  /** The running request. The next request cannot start until this one completes or its handler calls `accepted`. */
  #current: Request | undefined

  constructor(id: number, options: ConnectionOptions) {
    this.id = id
    this.listenerName = options.listenerName
    this.#socket = options.socket
    this.#environment = options.around
    this.remote = options.socket.remote
    this.local = options.socket.local
    this.lastActiveMs = options.around.clock.monotonicMs()
    const { requestBytesMax, scratch, pool } = options.around
    this.#assembler = new FrameReceiver({ frameBytesMax: requestBytesMax, scratch, pool })
    this.#outgoing = new Outgoing(options.socket, options.around.clock, {
      onSent: (sizeBytes) => this.#onSent(sizeBytes),
      onBroken: (error) => this.close(`the rest of a response cannot be read: ${error.message}`),
    })
    this.#readBalance = options.socket.endBulk && new ReadBalance()
    this.securityProtocol = options.security?.protocol ?? 'PLAINTEXT'
    this.#authenticator = options.security?.authenticatorFor(this)
    options.socket.setHandlers({
      onSecured: (certificate) => this.#authenticator?.onSecured(certificate),
      receiveInto: () => this.#assembler.memory,
      onData: (chunk) => this.#onData(chunk),
      onFrames: (frames) => this.#onData(frames),
      onEnd: () => this.#onEnd(),
      onClose: (error) => this.#onClose(error),
    })
  }

  get principal(): string {
    return this.#authenticator?.principal ?? ANONYMOUS
  }

  get peer(): string {
    const { principal } = this
    if (this.#peer?.principal !== principal) this.#peer = { principal, key: `${this.remote.host} ${principal}` }
    return this.#peer.key
  }

  get recordBytesMax(): number {
    return this.#environment.responses.recordBytesFor(this)
  }

  /** The bytes of complete and partial requests that have not started. */
  get unstartedBytes(): number {
    return this.#waitingBytes + this.#assembler.heldBytes
  }

  /** The bytes of complete requests that have no response yet. */
  get wholeBytes(): number {
    return this.#waitingBytes + this.#startedBytes
  }

  get partialBytes(): number {
    return this.#assembler.heldBytes
  }

  get isTokenAuthenticated(): boolean {
    return this.#authenticator?.isTokenAuthenticated ?? false
  }

  /** Whether the connection will send no more requests. Handlers should then respond without waiting. */
  get isClosing(): boolean {
    return this.#state !== 'open'
  }

  /** The response bytes that are not yet written to the socket. */
  get unsentBytes(): number {
    return this.#outgoing.unsentBytes
  }

  /** The number of requests that were read and have not started. */
  get waitingCount(): number {
    return this.#waiting.length - this.#waitingTaken
  }

  /** Whether the connection holds request memory that it cannot release until its throttle time is over. */
  get isMutedWithRequests(): boolean {
    return this.#muted !== undefined && (this.isInsideRequest || this.waitingCount > 0)
  }

  get isInsideRequest(): boolean {
    return this.#assembler.isInsideFrame
  }

  /**
   * Whether the client is waiting for a response. A client that sends nothing while it waits does not count as idle.
   */
  get isWorking(): boolean {
    return this.#started.length > 0
  }

  /**
   * Whether the broker is reading from the socket. If it is and no bytes arrive, the client has stopped sending, rather
   * than being paused by the broker.
   */
  get isReading(): boolean {
    return !this.#isPaused && this.#state === 'open'
  }

  markAsBroker(): void {
    if (this.#isBroker || this.#state !== 'open') return
    this.#isBroker = true
    this.#environment.memory.addBroker(this)
  }

  /** Stops reading until `letIn` is called. */
  hold(): void {
    this.#isHeld = true
    this.#pauseReading()
  }

  letIn(): void {
    this.#isHeld = false
    this.lastActiveMs = this.#environment.clock.monotonicMs()
    this.#updateReading()
  }

  mute(durationMs: number): void {
    const { clock } = this.#environment
    const untilMs = clock.monotonicMs() + durationMs
    if (this.#state === 'closed' || (this.#muted !== undefined && untilMs <= this.#muted.untilMs)) return
    this.#muted?.timer.cancel()
    const timer = clock.setTimer(durationMs, () => {
      this.#muted = undefined
      this.lastActiveMs = clock.monotonicMs()
      this.#pump()
    })
    this.#muted = { untilMs, timer }
    this.#updateReading()
  }

  /** Accepts no further requests, completes those that have started, and closes. */
  drain(): void {
    this.#dropWaiting()
    this.#stopReading()
  }

  /** Closes the connection immediately, and logs the reason if there is one. */
  close(reason: string | undefined): void {
    if (this.#state === 'closed') return
    if (reason !== undefined) this.#report(reason)
    this.#socket.destroy()
  }

  evict(reason: string): void {
    this.#isEvicted = true
    this.close(reason)
  }

  /** Starts the requests that were waiting for the broker to be ready. */
  onServing(): void {
    this.#pump()
  }

  onMemory(): void {
    this.lastActiveMs = this.#environment.clock.monotonicMs()
    this.#updateReading()
  }

  onAccepted(request: Request): void {
    if (this.#current !== request) return
    this.#current = undefined
    this.#pump()
  }

  onAnswered(request: Request): void {
    this.#startedBytes -= request.sizeBytes
    this.#readBalance?.add(request.sizeBytes, request.compressedBytes)
    const isSent = this.#sendAtOnce(request)
    if (!isSent && request.heldBytes > 0 && this.#state !== 'closed' && !this.#isEvicted) {
      this.#environment.responses.take(this, request.heldBytes, request.heldRecordBytes)
    }
    this.#environment.memory.releaseWhole(request.sizeBytes)
    this.#environment.onRequestEnded(request)
    if (request.unread !== undefined) this.#environment.pool.give(request.unread)
    if (this.#current === request) this.#current = undefined
    if (isSent) this.#onSentAtOnce(request)
    else this.#sendAnswered()
    this.#pump()
  }

  route(request: Request, frame: Uint8Array): void {
    this.#environment.route(request, frame)
  }

  #onData(chunk: Uint8Array | ReceivedFrames): void {
    if (this.#state !== 'open') return
    this.lastActiveMs = this.#environment.clock.monotonicMs()
    const { memory } = this.#environment
    const assembler = this.#assembler
    const heldBefore = assembler.heldBytes
    let wholeBytes = 0
    let failure: string | undefined
    try {
      assembler.push(chunk)
      for (let frame = assembler.next(); frame !== undefined; frame = assembler.next()) {
        this.#isFirstFrame = false
        wholeBytes += frame.length
        this.#waiting.push(frame)
        this.#notes.push(assembler.notes)
        if (frame.length >= LARGE_REQUEST_BYTES) this.#hasLargeRequests = true
      }
    } catch (error) {
      if (!(error instanceof FrameLengthError)) throw error
      failure = (this.#isFirstFrame && foreignProtocolAt(error.length)) || error.message
    }
    if (this.#isFirstFrame && assembler.announcedBytes !== -1) failure ??= foreignProtocolAt(assembler.announcedBytes)
    this.#waitingBytes += wholeBytes
    memory.receive(this, assembler.heldBytes - heldBefore, assembler.heldBytes, wholeBytes)
    if (failure !== undefined && this.#authenticator?.isPending) {
      this.#authenticator.onInvalidFrame(failure)
    } else if (failure !== undefined) {
      this.#report(failure)
      // Stop reading after an invalid frame, but do not close yet: the valid requests before it still get their
      // responses.
      this.#stopReading()
    } else if (this.#hasLargeRequests && !this.#authenticator?.isPending) {
      if (this.#readBalance?.favorsThread === false) this.#socket.endBulk?.()
      else if (!(assembler.isInsideFrame && chunk instanceof Uint8Array)) this.#socket.expectBulk?.()
    }
    this.#pump()
  }

  #pump(): void {
    // Guard against reentry: a request that completes or is accepted synchronously calls this again, and the running
    // loop continues instead.
    if (this.#isPumping) return
    this.#isPumping = true
    try {
      while (this.#mayStart()) {
        const frame = this.#waiting[this.#waitingTaken]!
        this.#waitingTaken += 1
        this.#waitingBytes -= frame.length
        this.#start(frame, this.#notes[this.#waitingTaken - 1])
      }
    } finally {
      this.#isPumping = false
    }
    if (this.#waitingTaken === this.#waiting.length) {
      // Popping keeps the array's memory for the next request.
      while (this.#waiting.pop() !== undefined) this.#notes.pop()
      this.#waitingTaken = 0
    } else if (this.#waitingTaken > WAITING_COUNT_MAX) {
      this.#waiting.splice(0, this.#waitingTaken)
      this.#notes.splice(0, this.#waitingTaken)
      this.#waitingTaken = 0
    }
    this.#updateReading()
    this.#endIfDone()
  }

  #mayStart(): boolean {
    return (
      this.#current === undefined &&
      this.#muted === undefined &&
      (this.#state === 'open' || this.#state === 'draining') &&
      this.#waitingTaken < this.#waiting.length &&
      this.#environment.isServing() &&
      this.#started.length < STARTED_COUNT_MAX &&
      this.#startedBytes < STARTED_BYTES_MAX &&
      this.#outgoing.unsentBytes < UNSENT_BYTES_MAX &&
      // `heldBy` also counts responses that are ready but must wait for an earlier request's response. Those are not in
      // `#outgoing` yet.
      this.#environment.responses.heldBy(this) < HELD_BYTES_MAX &&
      !this.#isEvicted
    )
  }

  #start(frame: Uint8Array, notes: unknown): void {
    const { broker } = this.#environment
    const request = new Request({ sizeBytes: frame.length, connection: this, broker, receivedMs: this.lastActiveMs })
    request.prechecks = notes as Request['prechecks']
    this.#started.push(request)
    this.#startedBytes += request.sizeBytes
    this.#current = request
    if (this.#authenticator === undefined || this.#authenticator.admit(request, frame)) this.route(request, frame)
  }

  /**
   * Sends a response directly if the connection has no other request, and returns whether it did. No other response could
   * share the write then, so the send queue would only add cost and latency.
   */
  #sendAtOnce({ outcome }: Request): boolean {
    const isAlone = this.#started.length === 1 && this.#waitingTaken === this.#waiting.length
    if (!isAlone || this.#state !== 'open' || outcome?.kind !== 'response' || outcome.isLast) return false
    return this.#outgoing.sendNow(outcome.chunks, outcome.sizeBytes)
  }

  #onSentAtOnce({ outcome }: Request): void {
    this.#started.pop()
    this.lastActiveMs = this.#environment.clock.monotonicMs()
    if (outcome?.kind === 'response') outcome.onSent?.()
  }

  /** Moves responses to the send queue in request order, stopping at the first request that has not completed. */
  #sendAnswered(): void {
    let count = 0
    for (const { outcome, heldBytes: bytes, heldRecordBytes: recordBytes } of this.#started) {
      if (outcome === undefined) break
      count += 1
      if (outcome.kind === 'silence') continue
      if (this.#state === 'closed' || this.#state === 'ending') {
        this.#environment.responses.release(this, bytes, recordBytes)
      } else if (outcome.kind === 'close') {
        this.#report(outcome.reason)
        this.#end()
      } else {
        this.#queuedBytes += outcome.sizeBytes
        this.#unsent.push({ endBytes: this.#queuedBytes, bytes, recordBytes })
        this.#outgoing.push(outcome.chunks, outcome.sizeBytes, outcome.onSent)
        if (outcome.isLast) this.#end()
      }
    }
    if (count === this.#started.length) this.#started = []
    else if (count > 0) this.#started.splice(0, count)
  }

  #onSent(sizeBytes: number): void {
    this.lastActiveMs = this.#environment.clock.monotonicMs()
    this.#sentBytes += sizeBytes
    while (this.#unsent[0] !== undefined && this.#unsent[0].endBytes <= this.#sentBytes) {
      const { bytes, recordBytes } = this.#unsent.shift()!
      this.#environment.responses.release(this, bytes, recordBytes)
    }
    this.#pump()
  }

  #onEnd(): void {
    // The client may have only half-closed the connection, and still expect its responses.
    this.#stopReading()
  }

  #onClose(error: NetworkError | undefined): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#muted?.timer.cancel()
    this.#authenticator?.onClose(error)
    if (error !== undefined) {
      this.#environment.logger.debug({ ...this.#fields(), error }, 'connection broke')
    }
    this.#dropWaiting()
    const { memory } = this.#environment
    this.#outgoing.close()
    this.#environment.responses.leave(this)
    memory.receive(this, -this.#assembler.heldBytes, 0, 0)
    this.#assembler.close()
    memory.leave(this)
    this.#environment.endWaits(this.id)
    this.#environment.onConnectionClosed(this)
  }

  /** Stops reading, completes the requests already received, and then closes. */
  #stopReading(): void {
    if (this.#state !== 'open') return
    this.#state = 'draining'
    this.#pauseReading()
    this.#environment.endWaits(this.id)
    this.#endIfDone()
  }

  #dropWaiting(): void {
    this.#environment.memory.releaseWhole(this.#waitingBytes)
    // No handler has seen these frames, so their buffers can be reused.
    for (const frame of this.#waiting.slice(this.#waitingTaken)) this.#environment.pool.give(frame)
    this.#waiting = []
    this.#notes = []
    this.#waitingTaken = 0
    this.#waitingBytes = 0
  }

  #end(): void {
    this.#state = 'ending'
    this.#dropWaiting()
  }

  #endIfDone(): void {
    const hasRequests = this.#started.length > 0 || this.#waitingTaken < this.#waiting.length
    if (this.#state === 'draining' && !hasRequests) this.#state = 'ending'
    if (this.#state === 'ending' && this.#outgoing.unsentBytes === 0) this.#socket.end()
  }

  #updateReading(): void {
    if (this.#state !== 'open') return
    const waitingCount = this.#waiting.length - this.#waitingTaken
    const isPiledUp =
      waitingCount >= WAITING_COUNT_MAX ||
      this.#waitingBytes >= WAITING_BYTES_MAX ||
      this.#outgoing.unsentBytes >= UNSENT_BYTES_MAX
    const isHeldBack = this.#isOverLoginLimits(waitingCount) || this.#isHeld || this.#muted !== undefined
    if (isHeldBack || isPiledUp || !this.#environment.memory.mayRead(this)) {
      this.#pauseReading()
    } else if (this.#isPaused) {
      this.#isPaused = false
      this.#socket.resume()
    }
  }

  /** Whether the stricter limits for unauthenticated connections forbid reading. */
  #isOverLoginLimits(waitingCount: number): boolean {
    if (!this.#authenticator?.isPending) return false
    const { announcedBytes } = this.#assembler
    const heldBytes = this.#assembler.heldBytes + this.#waitingBytes + this.#startedBytes
    return !this.#authenticator.mayRead({ announcedBytes, heldBytes, hasRequests: waitingCount > 0 || this.isWorking })
  }

  #pauseReading(): void {
    if (this.#isPaused) return
    this.#isPaused = true
    this.#socket.pause()
  }

  #report(reason: string): void {
    this.#environment.logger.warn({ ...this.#fields(), reason }, 'closed a connection')
  }

  #fields() {
    const { host, port } = this.remote
    return { listener: this.listenerName, connectionId: this.id, remoteHost: host, remotePort: port }
  }
}

/**
 * Returns a description for the log if a frame's four length bytes are really the start of a TLS, HTTP or SSH
 * connection.
 */
function foreignProtocolAt(lengthBytes: number): string | undefined {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(lengthBytes)
  const protocol = foreignProtocolOf(bytes)
  return protocol === undefined ? undefined : `${protocol} on a plaintext Kafka listener`
}

/**
 * The most requests in progress per connection, by count and by bytes, so that one connection cannot take all the
 * memory.
 */
const STARTED_COUNT_MAX = 1024
const STARTED_BYTES_MAX = 16 * 1024 * 1024
/** The most complete requests that may wait to start, by count and by bytes, before reading pauses. */
const WAITING_COUNT_MAX = 64
const WAITING_BYTES_MAX = 1024 * 1024
/** A request of this size shows that a connection carries enough records for a network thread. */
const LARGE_REQUEST_BYTES = 8 * 1024
/** The unsent bytes above which the connection starts no further request. */
const UNSENT_BYTES_MAX = 1024 * 1024
/**
 * The response memory above which the connection starts no further request, including responses that wait for an
 * earlier one.
 */
const HELD_BYTES_MAX = 16 * 1024 * 1024
