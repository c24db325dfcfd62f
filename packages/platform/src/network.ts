import type { MemoryPool } from './memory-pool.ts'
import type { TlsClientOptions, TlsServerOptions } from './tls.ts'

/**
 * The network interface: the minimum that a framed protocol needs. Bytes arrive in order through a callback, writes are
 * not copied, and both directions support backpressure.
 */
export interface Network {
  /** Starts a listener. With port 0 it picks a free port, which the returned listener reports. */
  listen(options: ListenOptions): Promise<NetworkListener>
  connect(options: ConnectOptions): Promise<Socket>
  /**
   * Resolves a host name to addresses in the format of `Socket.remote`. Rejects with the kind `unresolved` if the host
   * is unknown.
   */
  lookup(host: string): Promise<readonly string[]>
  /** Rejects if a listener could not use these options. Absent in a network without TLS listeners. */
  validateTls?(options: TlsServerOptions): Promise<void>
}

/** Fixed sizes for the kernel's socket buffers. By default, the kernel adapts them to each connection. */
export interface SocketBuffers {
  sendBufferBytes?: number | undefined
  receiveBufferBytes?: number | undefined
}

/** Allows a network to read a connection on another thread, and to deliver whole frames to `onFrames`. */
export interface Framing {
  readonly frameBytesMax: number
  /** The frames are delivered in memory of this pool. It must be the same for all connections. */
  readonly pool: MemoryPool
}

/** The result of reads on another thread. */
export interface ReceivedFrames {
  /** The complete frames, without their length prefixes. They belong to the receiver. */
  readonly frames: readonly Uint8Array[]
  /** What the thread has found out about each frame, if anything. */
  readonly notes: readonly unknown[]
  /** The received bytes of the next frame. */
  readonly heldBytes: number
  /** The length of the next frame, or -1 if it is not known yet. */
  readonly announcedBytes: number
  /** The next length prefix, if it is outside the limit. Nothing follows it. */
  readonly invalidLength: number | undefined
}

export interface ListenOptions extends SocketBuffers {
  host: string
  port: number
  onConnection: (socket: Socket) => void
  /** The number of connections that may wait to be accepted. */
  backlog?: number | undefined
  /**
   * Enables TLS. The function is called for each handshake. `onConnection` receives the socket before the handshake,
   * which starts once the socket has handlers and is not paused. Write to the socket only after `onSecured`.
   */
  tls?: (() => TlsServerOptions) | undefined
  framing?: Framing | undefined
  /** Returns the number of threads for new connections. All listeners of a network share them. */
  threadCount?: (() => number) | undefined
}

export interface ConnectOptions extends SocketBuffers {
  host: string
  port: number
  timeoutMs: number
  /** Enables TLS. `connect` resolves after the handshake has completed and the server's identity is verified. */
  tls?: TlsClientOptions | undefined
  framing?: Framing | undefined
}

export interface NetworkListener {
  readonly host: string
  readonly port: number
  /** Stops accepting connections. Open sockets are not closed. */
  close(): Promise<void>
}

export interface Endpoint {
  host: string
  port: number
}

/**
 * One connection. Set its handlers once, synchronously on receiving the socket, before any data can arrive. Chunks
 * passed to `onData` belong to the receiver, unless `receiveInto` supplies the buffer. Chunks passed to `write` must
 * not change until `onFlushed`.
 */
export interface Socket {
  readonly remote: Endpoint
  readonly local: Endpoint
  setHandlers(handlers: SocketHandlers): void
  /**
   * Queues chunks for writing, using as few system calls as possible. Never blocks or throws: errors are reported to
   * `onClose`. `onFlushed` runs when the operating system has accepted the bytes.
   */
  write(chunks: readonly Uint8Array[], onFlushed?: () => void): void
  /** The number of queued bytes that the operating system has not accepted yet. */
  readonly pendingWriteBytes: number
  /** Set if the socket works best with this many queued bytes, because `onFlushed` comes from another thread. */
  readonly writeAheadBytes?: number
  /**
   * The socket's file descriptor, to pass to `DiskFile.sendNow`. It is valid only until the caller yields to the event
   * loop. Absent if the socket is encrypted, is closing or has bytes queued.
   */
  readonly descriptor?: number | undefined
  /**
   * Sends the bytes that come directly before the file data of a `DiskFile.sendNow` call, so that the receiver is woken
   * only once for both. Returns the number of bytes accepted, which may be 0 for any reason. The caller passes the rest
   * to `write`.
   */
  sendAhead?(bytes: Uint8Array): number
  /**
   * Sends a short message without the cost of a queued write, and returns whether it did. The caller may then reuse the
   * chunks' memory at once. If it returns false, for any reason, nothing was sent and the caller uses `write`.
   */
  writeNow?(chunks: readonly Uint8Array[]): boolean
  /**
   * Declares that the peer has logged in and sends large frames, which are worth reading and inspecting on another thread.
   * Call it from `onFrames`, or from `onData` if no frame is partly received.
   */
  expectBulk?(): void
  /**
   * Takes back `expectBulk`. After a later frame, `onData` gets the bytes again. A socket that cannot change its thread,
   * as with TLS, lacks this method.
   */
  endBulk?(): void
  /** Stops reading until `resume`, so that TCP flow control slows the peer down. */
  pause(): void
  resume(): void
  /**
   * Flushes queued bytes and closes the connection, discarding further input. Waits at most a few seconds for the peer
   * to close its side.
   */
  end(): void
  /** Closes immediately and discards queued bytes. Idempotent. */
  destroy(): void
}

export interface SocketHandlers {
  onData(chunk: Uint8Array): void
  /** Required with `framing`. Once it has been called, `onData` is not called again. A few calls may follow a `pause`. */
  onFrames?(received: ReceivedFrames): void
  /**
   * Returns the non-empty buffer for the next read. It is called before the first read and after each `onData`, whose
   * chunk is a prefix of that buffer. Sockets may share one buffer, because nothing runs between filling it and calling
   * `onData`.
   */
  receiveInto?(): Uint8Array
  /**
   * Called on a TLS listener when the handshake has succeeded, before any data. Receives the client's verified
   * certificate in DER.
   */
  onSecured?(certificate: Uint8Array | undefined): void
  /** Called when the peer has finished sending. Without this handler, the socket calls `end`. */
  onEnd?(): void
  /** Called exactly once, whichever side closed. `error` is set if the close was not clean. */
  onClose(error?: NetworkError): void
}

export type NetworkErrorKind =
  | 'refused'
  | 'reset'
  | 'timeout'
  | 'address-in-use'
  | 'address-not-available'
  | 'unreachable'
  | 'unresolved'
  | 'denied'
  /** The peer's certificate is invalid: unknown authority, wrong host name, or expired. */
  | 'untrusted'
  /** The peer rejected this side's certificate, or requires one. */
  | 'certificate-refused'
  /** The peer sent data that is not TLS. */
  | 'not-tls'
  /**
   * The two sides have no TLS version or cipher in common. Some servers also report this for a missing client
   * certificate.
   */
  | 'no-common-tls'
  | 'other'

export class NetworkError extends Error {
  readonly kind: NetworkErrorKind
  readonly host: string
  readonly port: number

  constructor(kind: NetworkErrorKind, details: { operation: string; host: string; port: number; cause?: unknown }) {
    super(`${details.operation} ${details.host}:${details.port}: ${kind}`, { cause: details.cause })
    this.name = 'NetworkError'
    this.kind = kind
    this.host = details.host
    this.port = details.port
  }
}

/** Whether `host` is a loopback name or address. An empty host means all interfaces, so it is not. */
export function isLoopback(host: string): boolean {
  const name = host.toLowerCase().replace(/^\[|\]$/g, '')
  return name === 'localhost' || name === '::1' || name === '0:0:0:0:0:0:0:1' || /^127(\.\d{1,3}){3}$/.test(name)
}
