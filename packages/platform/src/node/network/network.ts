import { lookup } from 'node:dns/promises'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import type { Logger } from '../../logger.ts'
import {
  type ConnectOptions,
  type ListenOptions,
  type Network,
  NetworkError,
  type NetworkListener,
  type Socket,
  type SocketBuffers,
} from '../../network.ts'
import type { TlsServerOptions } from '../../tls.ts'
import { networkError } from './network-error.ts'
import { KEEP_ALIVE, openStream, openTcp, type StreamFactory } from './open-stream.ts'
import { type Handshake, NodeSocket } from './socket.ts'
import { socketCalls } from './socket-calls.ts'

export interface NodeNetworkOptions {
  /** Logs connections that could not be accepted, for example because of too many open files. */
  logger?: Logger
  /** Opens outgoing connections. Defaults to a direct TCP connection. */
  openStream?: StreamFactory | undefined
}

/** The kernel's queue of connections that wait for `accept`. */
const BACKLOG = 1024

/** The real network: TCP, optionally with TLS. */
export class NodeNetwork implements Network {
  readonly #options: NodeNetworkOptions
  readonly #factory: StreamFactory
  #hasWarnedOfBuffers = false

  constructor(options: NodeNetworkOptions = {}) {
    this.#options = options
    this.#factory = options.openStream ?? openTcp
  }

  async listen(options: ListenOptions): Promise<NetworkListener> {
    const { host, port, onConnection, tls, backlog = BACKLOG } = options
    const handshake = tls && (await handshakeWith(tls))
    return new Promise((resolve, reject) => {
      const server = net.createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true, ...KEEP_ALIVE })
      const onRejected = (error: Error) => reject(networkError('listen', { host, port }, error))
      server.once('error', onRejected)
      server.on('connection', (socket) => onConnection(this.accept(socket, options, handshake)))
      // Without a host, Node listens on every address of the machine, IPv6 or not. Java does the same for 0.0.0.0.
      server.listen({ port, backlog, ...(host === '' || host === '0.0.0.0' ? {} : { host }) }, () => {
        server.off('error', onRejected)
        server.on('error', (error) => {
          this.#options.logger?.warn({ host, port, error }, 'could not accept a connection')
        })
        // Accepted connections inherit the buffer sizes of their listener.
        this.#setBuffers(server, options)
        resolve(new NodeListener(server, host))
      })
    })
  }

  async connect(options: ConnectOptions): Promise<Socket> {
    const { host, port, timeoutMs, tls } = options
    const attempt = new AbortController()
    const onTimeout = () => attempt.abort(new NetworkError('timeout', { operation: 'connect', host, port }))
    const timeout = setTimeout(onTimeout, timeoutMs)
    try {
      const stream = await openStream(this.#factory, { host, port, signal: attempt.signal })
      this.#setBuffers(stream, options)
      if (tls === undefined) return new NodeSocket(stream, undefined, this.#factory !== openTcp)
      // Imported lazily, because the TLS module is large and many processes never use it.
      const { secureStream } = await import('./secure-stream.ts')
      return new NodeSocket(await secureStream(stream, host, tls, attempt.signal))
    } catch (error) {
      throw error instanceof NetworkError ? error : networkError('connect', { host, port }, error)
    } finally {
      clearTimeout(timeout)
    }
  }

  protected accept(stream: Duplex, _options: ListenOptions, handshake: Handshake | undefined): Socket {
    return new NodeSocket(stream, handshake)
  }

  #setBuffers(socket: object, { sendBufferBytes, receiveBufferBytes }: SocketBuffers): void {
    if (sendBufferBytes === undefined && receiveBufferBytes === undefined) return
    const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1
    if (socketCalls()?.setBuffers(descriptor, sendBufferBytes, receiveBufferBytes) || this.#hasWarnedOfBuffers) return
    this.#hasWarnedOfBuffers = true
    this.#options.logger?.warn(
      { sendBufferBytes, receiveBufferBytes },
      'socket buffer sizes are not applied, because that needs Linux and the optional package koffi',
    )
  }

  async validateTls(options: TlsServerOptions): Promise<void> {
    const { serverContextOf } = await import('./accept-tls.ts')
    serverContextOf(options)
  }

  async lookup(host: string): Promise<readonly string[]> {
    try {
      return (await lookup(host, { all: true })).map(({ address }) => address)
    } catch (error) {
      throw networkError('lookup', { host, port: 0 }, error)
    }
  }
}

async function handshakeWith(options: () => TlsServerOptions): Promise<Handshake> {
  const { acceptTls } = await import('./accept-tls.ts')
  return (stream, onSecured) => acceptTls(stream, options(), onSecured)
}

class NodeListener implements NetworkListener {
  readonly host: string
  readonly port: number
  readonly #server: net.Server
  #closed: Promise<void> | undefined

  constructor(server: net.Server, host: string) {
    this.#server = server
    this.host = host
    this.port = (server.address() as net.AddressInfo).port
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      // Do not wait for the callback of `server.close`, which Node calls only after the last connection has closed. The
      // port is released immediately.
      this.#server.close()
      setImmediate(resolve)
    })
    return this.#closed
  }
}
