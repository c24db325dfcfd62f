import {
  type MemoryPool,
  NetworkError,
  type NetworkListener,
  type Platform,
  rateLimited,
  type Socket,
  type Timer,
} from '@ottla/platform'
import type { BrokerServices } from '../access/broker-services.ts'
import type { ListenerSecurity } from './authenticator.ts'
import { Connection, type ConnectionSurroundings } from './connection.ts'
import { ConnectionGate, type CreationRates } from './connection-gate.ts'
import { type ConnectionLimitSettings, ConnectionLimits } from './connection-limits.ts'
import type { Request } from './request.ts'
import type { RequestMemory } from './request-memory.ts'
import { ResponseMemory } from './response-memory.ts'
import type { Router } from './router.ts'

/** The limits on connections are read anew for each: they change while the broker runs. */
export interface SocketServerSettings extends ConnectionLimitSettings {
  /** `socket.request.max.bytes` */
  readonly requestBytesMax: number
  /** `connections.max.idle.ms`; Infinity where there is no limit. */
  readonly idleMsMax: number
}

export interface ListenerAddress {
  readonly name: string
  /** Empty: every address of the machine. */
  readonly host: string
  /** 0: any that is free. */
  readonly port: number
}

export interface SocketServerOptions {
  readonly platform: Platform
  readonly settings: SocketServerSettings
  /** Without them, connections come in at any rate. */
  readonly creationRates?: CreationRates
  readonly broker: BrokerServices
  /** `queued.max.request.bytes`: of all requests that are not answered. */
  readonly memory: RequestMemory
  /** By default the server has its own. */
  readonly responses?: ResponseMemory | undefined
  readonly router: Router
  /** Large requests are received into memory from here. */
  readonly pool: MemoryPool
  /** See `ConnectionSurroundings`. */
  readonly endWaits: (connectionId: number) => void
  /** Hears of every connection that has closed. */
  readonly onClosed?: ((connectionId: number) => void) | undefined
  /** Hears of every request that has ended. */
  readonly onRequestEnded: (request: Request) => void
}

/** The listeners of a broker and all connections on them. */
export class SocketServer {
  readonly memory: RequestMemory
  readonly responses: ResponseMemory
  readonly limits: ConnectionLimits
  readonly #options: SocketServerOptions
  readonly #connections = new Set<Connection>()
  readonly #listeners = new Map<string, NetworkListener>()
  readonly #closingTimers = new Set<Timer>()
  readonly #around: ConnectionSurroundings
  readonly #gate: ConnectionGate | undefined
  #nextConnectionId = 1
  #sweepTimer: Timer | undefined
  #isServing = false
  #isStopping = false
  #suspendedBecause: string | undefined
  #onEmpty: (() => void) | undefined

  constructor(options: SocketServerOptions) {
    const { platform, settings, broker, router, pool } = options
    this.#options = options
    this.memory = options.memory
    this.responses = options.responses ?? new ResponseMemory()
    this.limits = new ConnectionLimits(settings)
    this.#gate = options.creationRates && new ConnectionGate(options.creationRates, platform)
    this.#around = {
      clock: platform.clock,
      logger: rateLimited(platform.logger, platform.clock, LOG_INTERVAL_MS),
      broker,
      memory: this.memory,
      responses: this.responses,
      scratch: new Uint8Array(SCRATCH_BYTES),
      pool,
      requestBytesMax: settings.requestBytesMax,
      isServing: () => this.#isServing,
      endWaits: options.endWaits,
      route: (request, frame) => router.route(request, frame),
      onRequestEnded: options.onRequestEnded,
      onConnectionClosed: (connection) => this.#onClosed(connection),
    }
  }

  get connections(): Iterable<Connection> {
    return this.#connections
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  /** Starts the requests that came meanwhile and all later ones. Listening comes first, to know the ports. */
  serve(): void {
    this.#isServing = true
    for (const connection of this.#connections) connection.onServing()
  }

  /** Closes all connections and rejects new ones until `resume`. The ports stay bound. */
  suspend(reason: string): void {
    this.#suspendedBecause = reason
    for (const connection of this.#connections) connection.close(undefined)
  }

  resume(): void {
    this.#suspendedBecause = undefined
  }

  /** Gives the port that the listener got. */
  async listen({ name, host, port }: ListenerAddress, security?: ListenerSecurity): Promise<number> {
    const onConnection = (socket: Socket) => this.#onConnection(name, socket, security)
    try {
      const listener = await this.#options.platform.network.listen({ host, port, onConnection, tls: security?.tls })
      if (this.#isStopping) await listener.close()
      else this.#listeners.set(name, listener)
      return listener.port
    } catch (error) {
      if (error instanceof NetworkError) throw new ListenError(name, host, port, error)
      throw error
    }
  }

  /** Closes one listener. Its connections have `graceMs` for their last responses, one of which may be to this very change. */
  async closeListener(name: string, graceMs: number): Promise<void> {
    const listener = this.#listeners.get(name)
    this.#listeners.delete(name)
    await listener?.close()
    if (this.#isStopping) return
    const own = [...this.#connections].filter(({ listenerName }) => listenerName === name)
    for (const connection of own) connection.drain()
    const timer = this.#around.clock.setTimer(graceMs, () => {
      this.#closingTimers.delete(timer)
      for (const connection of own) connection.close(undefined)
    })
    this.#closingTimers.add(timer)
  }

  /**
   * Takes no new connections and no new requests; gives the started ones up to `graceMs` to be answered and
   * their responses to be taken.
   */
  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true
    await Promise.all([...this.#listeners.values()].map((listener) => listener.close()))
    for (const timer of this.#closingTimers) timer.cancel()
    for (const connection of this.#connections) connection.drain()
    if (this.#connections.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#around.clock.setTimer(graceMs, resolve)
        this.#onEmpty = () => {
          timer.cancel()
          resolve()
        }
      })
    }
    for (const connection of this.#connections) connection.close(undefined)
    this.#sweepTimer?.cancel()
    this.#sweepTimer = undefined
  }

  #onConnection(listenerName: string, socket: Socket, security: ListenerSecurity | undefined): void {
    const { host, port } = socket.remote
    const refusedBy = this.#isStopping
      ? 'the broker stops'
      : (this.#suspendedBecause ?? security?.limitReachedBy(host) ?? this.limits.enter(listenerName, host))
    if (refusedBy !== undefined) {
      socket.setHandlers({ onData: () => {}, onClose: () => {} })
      socket.destroy()
      const fields = { listener: listenerName, remoteHost: host, remotePort: port, reason: refusedBy }
      if (!this.#isStopping) this.#around.logger.warn(fields, 'refused a connection')
      return
    }
    const connection = new Connection(this.#nextConnectionId, { socket, listenerName, security, around: this.#around })
    this.#nextConnectionId += 1
    this.#connections.add(connection)
    this.#scheduleSweep()
    this.#gate?.enter(connection)
  }

  #onClosed(connection: Connection): void {
    this.#connections.delete(connection)
    this.#options.onClosed?.(connection.id)
    this.#gate?.leave(connection)
    this.limits.leave(connection.listenerName, connection.remote.host)
    if (this.#connections.size === 0) this.#onEmpty?.()
  }

  #scheduleSweep(): void {
    if (this.#sweepTimer !== undefined || this.#connections.size === 0) return
    const intervalMs = Math.min(SWEEP_INTERVAL_MS, Math.max(1, this.#options.settings.idleMsMax / 2))
    this.#sweepTimer = this.#around.clock.setTimer(intervalMs, () => {
      this.#sweepTimer = undefined
      this.#sweep()
      this.#scheduleSweep()
    })
  }

  #sweep(): void {
    const nowMs = this.#around.clock.monotonicMs()
    const { idleMsMax } = this.#options.settings
    const stalled: Connection[] = []
    for (const connection of this.#connections) {
      const silentMs = nowMs - connection.lastActiveMs
      const { unsentBytes, isWorking } = connection
      if (silentMs >= idleMsMax && (!isWorking || unsentBytes > 0)) {
        connection.close(idleReason(connection, idleMsMax))
      } else if (
        silentMs >= UNREAD_MS &&
        this.responses.isShort &&
        unsentBytes > 0 &&
        this.responses.heldBy(connection) >= HOLDER_BYTES_MIN
      ) {
        connection.close(
          `${stateOf(connection)}; nothing moved for ${UNREAD_MS} ms while memory for responses was short`,
        )
      } else if (silentMs >= STALL_MS && holdsMemory(connection)) {
        stalled.push(connection)
      }
    }
    if (!this.memory.isShort) return
    // Memory is used up and these hold some of it without moving: they give way, the longest silent first.
    stalled.sort((left, right) => left.lastActiveMs - right.lastActiveMs)
    for (const connection of stalled) {
      if (!this.memory.isShort) return
      connection.close(`${stateOf(connection)}; nothing moved for ${STALL_MS} ms while memory for requests was short`)
    }
  }
}

/** A listener that cannot be opened. The message says what happened; what to do is the program's to say. */
export class ListenError extends Error {
  readonly listenerName: string
  readonly host: string
  readonly port: number
  readonly kind: NetworkError['kind']

  constructor(listenerName: string, host: string, port: number, cause: NetworkError) {
    super(`listener ${listenerName} cannot listen on ${host === '' ? '*' : host}:${port}: ${cause.kind}`, { cause })
    this.name = 'ListenError'
    this.listenerName = listenerName
    this.host = host
    this.port = port
    this.kind = cause.kind
  }
}

/** An idle connection without anything half done is closed without a line in the log, as every pool does. */
function idleReason(connection: Connection, idleMsMax: number): string | undefined {
  if (connection.unsentBytes === 0 && !connection.isInsideRequest) return undefined
  return `${stateOf(connection)}; nothing moved for ${idleMsMax} ms`
}

/** Of the memory for requests. The few small requests that a slow consumer has sent ahead do not count. */
function holdsMemory(connection: Connection): boolean {
  const { unsentBytes, unstartedBytes, isInsideRequest, isReading, isMutedWithRequests } = connection
  return (
    (unsentBytes > 0 && unstartedBytes >= HOLDER_BYTES_MIN) || (isInsideRequest && isReading) || isMutedWithRequests
  )
}

function stateOf(connection: Connection): string {
  if (connection.isMutedWithRequests) return 'the client is over a quota and has sent further requests'
  if (connection.unsentBytes > 0) return `the peer does not read its responses (${connection.unsentBytes} bytes unsent)`
  return 'the peer sent part of a request and went silent'
}

/** What one read brings at the most where no large request has begun. */
const SCRATCH_BYTES = 64 * 1024
const SWEEP_INTERVAL_MS = 1_000
const LOG_INTERVAL_MS = 1_000
/** While memory is short, a peer that neither sends nor takes a byte for this long loses its connection. */
const STALL_MS = 5_000
/**
 * The same for a peer that takes no responses. The kernel reports progress only when a third of its send buffer of several
 * megabytes is free again, so a slow reader looks silent for a long time. Clients give a request up after half of this.
 */
const UNREAD_MS = 60_000
/** Closing a connection that holds less gains nothing. */
const HOLDER_BYTES_MIN = 16 * 1024
