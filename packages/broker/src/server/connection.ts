import type { SecurityProtocol } from '@ottla/broker-config'
import { FrameLengthError, FrameReceiver } from '@ottla/client/connection'
import type { Clock, Endpoint, Logger, MemoryPool, NetworkError, Socket, Timer } from '@ottla/platform'
import type { BrokerServices } from '../access/broker-services.ts'
import { ANONYMOUS, type Authenticator, type ListenerSecurity } from './authenticator.ts'
import { foreignProtocolOf } from './foreign-protocol.ts'
import { Outgoing } from './outgoing.ts'
import { Request, type RequestOwner } from './request.ts'
import type { MemoryUser, RequestMemory } from './request-memory.ts'
import type { ResponseHolder, ResponseMemory } from './response-memory.ts'

/** What all connections of a broker have in common. */
export interface ConnectionSurroundings {
  readonly clock: Clock
  /** Already rate limited: a peer decides how often these lines are written. */
  readonly logger: Logger
  readonly broker: BrokerServices
  readonly memory: RequestMemory
  readonly responses: ResponseMemory
  /** Where bytes come in that no request has a place for yet: one for all, because nothing stays in it. */
  readonly scratch: Uint8Array
  readonly pool: MemoryPool
  /** `socket.request.max.bytes` */
  readonly requestBytesMax: number
  /** False until the broker is ready: requests that come before wait. */
  readonly isServing: () => boolean
  /** No request will come any more on the connection with this id: what its requests wait for is answered as it is. */
  endWaits(connectionId: number): void
  /** The frame belongs to the code that decodes it. */
  route(request: Request, frame: Uint8Array): void
  /** The request has ended; its outcome is set. */
  onRequestEnded(request: Request): void
  onConnectionClosed(connection: Connection): void
}

interface ConnectionOptions {
  readonly socket: Socket
  readonly listenerName: string
  readonly security: ListenerSecurity | undefined
  readonly around: ConnectionSurroundings
}

/**
 * One client connection: bytes in, requests in order, responses in the same order out.
 *
 * One request at a time is worked on, until its handler says `accepted`; then the next may start. Reading
 * pauses when requests pile up here, when responses are not taken, and when the broker's memory for
 * requests is used up; the peer's window then fills and holds it back.
 */
export class Connection implements RequestOwner, MemoryUser, ResponseHolder {
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  readonly remote: Endpoint
  readonly local: Endpoint
  clientSoftwareName = 'unknown'
  clientSoftwareVersion = 'unknown'
  /** When a byte last moved in either direction, on the monotonic clock. */
  lastActiveMs: number
  readonly #socket: Socket
  readonly #around: ConnectionSurroundings
  readonly #assembler: FrameReceiver
  readonly #outgoing: Outgoing
  readonly #authenticator: Authenticator | undefined
  #state: 'open' | 'draining' | 'ending' | 'closed' = 'open'
  #isFirstFrame = true
  #isPaused = false
  #isHeld = false
  #isPumping = false
  #isEvicted = false
  #peer: { readonly principal: string; readonly key: string } | undefined
  #muted: { readonly untilMs: number; readonly timer: Timer } | undefined
  /** Complete requests that have not started, and how many of the front have been taken. */
  #waiting: Uint8Array[] = []
  #waitingTaken = 0
  #waitingBytes = 0
  /** Started requests whose response has not been queued, oldest first. */
  #started: Request[] = []
  #startedBytes = 0
  /** The memory of each queued response, and the value of `#sentBytes` at which it has left. */
  readonly #unsent: { readonly endBytes: number; readonly bytes: number; readonly recordBytes: number }[] = []
  #queuedBytes = 0
  #sentBytes = 0
  /** The request that keeps the next one from starting. */
  #current: Request | undefined

  constructor(id: number, options: ConnectionOptions) {
    this.id = id
    this.listenerName = options.listenerName
    this.#socket = options.socket
    this.#around = options.around
    this.remote = options.socket.remote
    this.local = options.socket.local
    this.lastActiveMs = options.around.clock.monotonicMs()
    const { requestBytesMax, scratch, pool } = options.around
    this.#assembler = new FrameReceiver({ frameBytesMax: requestBytesMax, scratch, pool })
    this.#outgoing = new Outgoing(options.socket, options.around.clock, {
      onSent: (sizeBytes) => this.#onSent(sizeBytes),
      onBroken: (error) => this.close(`the rest of a response cannot be read: ${error.message}`),
    })
    this.securityProtocol = options.security?.protocol ?? 'PLAINTEXT'
    this.#authenticator = options.security?.authenticatorFor(this)
    options.socket.setHandlers({
      onSecured: (certificate) => this.#authenticator?.onSecured(certificate),
      receiveInto: () => this.#assembler.memory,
      onData: (chunk) => this.#onData(chunk),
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
    return this.#around.responses.recordBytesFor(this)
  }

  /** Bytes of requests that were read, whole or in part, and have not started. */
  get unstartedBytes(): number {
    return this.#waitingBytes + this.#assembler.heldBytes
  }

  get isTokenAuthenticated(): boolean {
    return this.#authenticator?.isTokenAuthenticated ?? false
  }

  /** No request will come any more: a handler answers at once rather than wait for something to happen. */
  get isClosing(): boolean {
    return this.#state !== 'open'
  }

  /** Bytes of responses that the peer has not taken. */
  get unsentBytes(): number {
    return this.#outgoing.unsentBytes
  }

  /** Requests that were read and have not started. */
  get waitingCount(): number {
    return this.#waiting.length - this.#waitingTaken
  }

  /** Whether it holds memory that it will not release before its throttle time is over. */
  get isMutedWithRequests(): boolean {
    return this.#muted !== undefined && (this.isInsideRequest || this.waitingCount > 0)
  }

  get isInsideRequest(): boolean {
    return this.#assembler.isInsideFrame
  }

  /** Whether the peer waits for an outcome; silence is not idleness then. */
  get isWorking(): boolean {
    return this.#started.length > 0
  }

  /** Whether we read what the peer sends, so that its silence is its own. */
  get isReading(): boolean {
    return !this.#isPaused && this.#state === 'open'
  }

  /** Nothing is read of it before `letIn`. */
  hold(): void {
    this.#isHeld = true
    this.#pauseReading()
  }

  letIn(): void {
    this.#isHeld = false
    this.lastActiveMs = this.#around.clock.monotonicMs()
    this.#updateReading()
  }

  mute(durationMs: number): void {
    const { clock } = this.#around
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

  /** Takes no further request, answers those that were started, and closes. */
  drain(): void {
    this.#dropWaiting()
    this.#stopReading()
  }

  /** Closes at once; silently where there is no reason that an operator would want to know. */
  close(reason: string | undefined): void {
    if (this.#state === 'closed') return
    if (reason !== undefined) this.#report(reason)
    this.#socket.destroy()
  }

  evict(reason: string): void {
    this.#isEvicted = true
    this.close(reason)
  }

  /** The broker is ready: what has waited for it starts. */
  onServing(): void {
    this.#pump()
  }

  onMemory(): void {
    this.lastActiveMs = this.#around.clock.monotonicMs()
    this.#updateReading()
  }

  onAccepted(request: Request): void {
    if (this.#current !== request) return
    this.#current = undefined
    this.#pump()
  }

  onAnswered(request: Request): void {
    this.#startedBytes -= request.sizeBytes
    if (request.heldBytes > 0 && this.#state !== 'closed' && !this.#isEvicted) {
      this.#around.responses.take(this, request.heldBytes, request.heldRecordBytes)
    }
    this.#around.memory.releaseWhole(request.sizeBytes)
    this.#around.onRequestEnded(request)
    if (request.unread !== undefined) this.#around.pool.give(request.unread)
    if (this.#current === request) this.#current = undefined
    this.#sendAnswered()
    this.#pump()
  }

  route(request: Request, frame: Uint8Array): void {
    this.#around.route(request, frame)
  }

  #onData(chunk: Uint8Array): void {
    if (this.#state !== 'open') return
    this.lastActiveMs = this.#around.clock.monotonicMs()
    const { memory } = this.#around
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
      // What came before these bytes was a request and is answered.
      this.#stopReading()
    }
    this.#pump()
  }

  #pump(): void {
    // A request that ends at once, or is accepted while it is routed, comes back here: the loop goes on instead.
    if (this.#isPumping) return
    this.#isPumping = true
    try {
      while (this.#mayStart()) {
        const frame = this.#waiting[this.#waitingTaken]!
        this.#waitingTaken += 1
        this.#waitingBytes -= frame.length
        this.#start(frame)
      }
    } finally {
      this.#isPumping = false
    }
    if (this.#waitingTaken === this.#waiting.length) {
      this.#waiting = []
      this.#waitingTaken = 0
    } else if (this.#waitingTaken > WAITING_COUNT_MAX) {
      this.#waiting.splice(0, this.#waitingTaken)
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
      this.#around.isServing() &&
      this.#started.length < STARTED_COUNT_MAX &&
      this.#startedBytes < STARTED_BYTES_MAX &&
      this.#outgoing.unsentBytes < UNSENT_BYTES_MAX &&
      // Responses that wait behind an earlier request are not in `#outgoing` yet.
      this.#around.responses.heldBy(this) < HELD_BYTES_MAX &&
      !this.#isEvicted
    )
  }

  #start(frame: Uint8Array): void {
    const { broker } = this.#around
    const request = new Request({ sizeBytes: frame.length, connection: this, broker, receivedMs: this.lastActiveMs })
    this.#started.push(request)
    this.#startedBytes += request.sizeBytes
    this.#current = request
    if (this.#authenticator === undefined || this.#authenticator.admit(request, frame)) this.route(request, frame)
  }

  /** Queues the responses of all requests at the front that have one. */
  #sendAnswered(): void {
    let count = 0
    for (const { outcome, heldBytes: bytes, heldRecordBytes: recordBytes } of this.#started) {
      if (outcome === undefined) break
      count += 1
      if (outcome.kind === 'silence') continue
      if (this.#state === 'closed' || this.#state === 'ending') {
        this.#around.responses.release(this, bytes, recordBytes)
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
    this.lastActiveMs = this.#around.clock.monotonicMs()
    this.#sentBytes += sizeBytes
    while (this.#unsent[0] !== undefined && this.#unsent[0].endBytes <= this.#sentBytes) {
      const { bytes, recordBytes } = this.#unsent.shift()!
      this.#around.responses.release(this, bytes, recordBytes)
    }
    this.#pump()
  }

  #onEnd(): void {
    // The peer may only have closed its half, and still wait for what it asked.
    this.#stopReading()
  }

  #onClose(error: NetworkError | undefined): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#muted?.timer.cancel()
    this.#authenticator?.onClose(error)
    if (error !== undefined) {
      this.#around.logger.debug({ ...this.#fields(), error }, 'connection broke')
    }
    this.#dropWaiting()
    const { memory } = this.#around
    this.#outgoing.close()
    this.#around.responses.leave(this)
    memory.receive(this, -this.#assembler.heldBytes, 0, 0)
    this.#assembler.close()
    memory.leave(this)
    this.#around.endWaits(this.id)
    this.#around.onConnectionClosed(this)
  }

  /** Answers what has come and closes then. */
  #stopReading(): void {
    if (this.#state !== 'open') return
    this.#state = 'draining'
    this.#pauseReading()
    this.#around.endWaits(this.id)
    this.#endIfDone()
  }

  #dropWaiting(): void {
    this.#around.memory.releaseWhole(this.#waitingBytes)
    // No handler has seen these.
    for (const frame of this.#waiting.slice(this.#waitingTaken)) this.#around.pool.give(frame)
    this.#waiting = []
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
    const isHeldBack = this.#isBarred(waitingCount) || this.#isHeld || this.#muted !== undefined
    if (isHeldBack || isPiledUp || !this.#around.memory.mayRead(this)) {
      this.#pauseReading()
    } else if (this.#isPaused) {
      this.#isPaused = false
      this.#socket.resume()
    }
  }

  /** Smaller limits apply before authentication. */
  #isBarred(waitingCount: number): boolean {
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
    this.#around.logger.warn({ ...this.#fields(), reason }, 'closed a connection')
  }

  #fields() {
    const { host, port } = this.remote
    return { listener: this.listenerName, connectionId: this.id, remoteHost: host, remotePort: port }
  }
}

/** What these four bytes are the beginning of, if not a length. */
function foreignProtocolAt(lengthBytes: number): string | undefined {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(lengthBytes)
  const protocol = foreignProtocolOf(bytes)
  return protocol === undefined ? undefined : `${protocol} on a plaintext Kafka listener`
}

/** Requests at work for one connection at most, by count and by bytes, so that one cannot take all the memory. */
const STARTED_COUNT_MAX = 1024
const STARTED_BYTES_MAX = 16 * 1024 * 1024
/** Complete requests that wait for their turn; above, reading pauses. */
const WAITING_COUNT_MAX = 64
const WAITING_BYTES_MAX = 1024 * 1024
/** Unsent bytes above which no further request of the connection starts. */
const UNSENT_BYTES_MAX = 1024 * 1024
/** The same for the memory of all its responses, including those that wait for an earlier one. */
const HELD_BYTES_MAX = 16 * 1024 * 1024
