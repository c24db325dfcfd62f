import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { Logger } from '../../logger.ts'
import type { ConnectOptions, Framing, ListenOptions, Socket } from '../../network.ts'
import type { TlsServerOptions } from '../../tls.ts'
import { NodeNetwork } from '../network/network.ts'
import { type Handshake, NodeSocket } from '../network/socket.ts'
import { socketCalls } from '../network/socket-calls.ts'
import type { TaskScript } from '../workers.ts'
import { NetworkThread } from './network-thread.ts'
import { SplitSocket } from './split-socket.ts'
import type { ThreadSocket } from './thread-socket.ts'

export interface ThreadedNetworkOptions {
  readonly logger: Logger
  /** The program of each thread, which calls `serveSockets`. */
  readonly script: TaskScript
  /** Limits `ListenOptions.threadCount`. */
  readonly threadsMax: number
}

/** After a thread has died, none starts for this long. Without any thread, new connections use the main thread. */
const RESTART_AFTER_MS = 10_000
const TICKET_KEYS_BYTES = 48

/** A network that serves connections with `framing` on worker threads (docs/internals/network-threads.md). */
export class ThreadedNetwork extends NodeNetwork {
  readonly #options: ThreadedNetworkOptions
  readonly #listenerIds = new Map<ListenOptions, number>()
  #threads: NetworkThread[] = []
  #threadCount = () => 1
  #startsAfterMs = 0
  #hasWarned = false
  #deathCount = 0

  constructor(options: ThreadedNetworkOptions) {
    super({ logger: options.logger })
    this.#options = options
  }

  /** The most threads that new connections may use. */
  get threadsMax(): number {
    return Math.min(this.#threadCount(), this.#options.threadsMax)
  }

  /** The threads that are running. */
  get threads(): readonly Pick<NetworkThread, 'socketCount' | 'busyMs'>[] {
    return this.#threads
  }

  /** The number of threads that have died or could not start. */
  get deathCount(): number {
    return this.#deathCount
  }

  override listen(given: ListenOptions): ReturnType<NodeNetwork['listen']> {
    const options = { ...given, tls: given.tls && withTicketKeys(given.tls) }
    this.#threadCount = options.threadCount ?? this.#threadCount
    this.#listenerIds.set(options, this.#listenerIds.size)
    return super.listen(options)
  }

  override connect({ framing, ...options }: ConnectOptions): Promise<Socket> {
    return (framing && this.#chooseThread(framing)?.connect(options, framing.frameBytesMax)) ?? super.connect(options)
  }

  /** Ends the threads, and with them their connections. */
  async close(): Promise<void> {
    await Promise.all(this.#threads.splice(0).map((thread) => thread.close()))
  }

  protected override accept(stream: Duplex, options: ListenOptions, handshake: Handshake | undefined): Socket {
    const { framing, tls } = options
    if (framing === undefined) return super.accept(stream, options, handshake)
    if (tls === undefined)
      return new SplitSocket(stream, (descriptor, socket) => this.#handOver(descriptor, socket, framing, options))
    const plain = new NodeSocket(stream)
    const socket = this.#handOver(plain.descriptor ?? -1, plain, framing, options)
    if (socket === undefined) return super.accept(stream, options, handshake)
    plain.destroy()
    return socket
  }

  /** Gives a thread a descriptor of its own for a socket. Returns `undefined` if the main thread must serve it. */
  #handOver(descriptor: number, socket: Socket, framing: Framing, listener: ListenOptions): ThreadSocket | undefined {
    const calls = socketCalls()
    const thread = calls && this.#chooseThread(framing)
    const copy = thread && calls?.duplicate(descriptor)
    if (thread === undefined || copy === undefined) {
      const reason = calls === undefined ? 'koffi cannot be loaded' : 'no thread or file descriptor is available'
      if (!this.#hasWarned) this.#options.logger.warn({ reason }, 'a connection cannot use a network thread')
      this.#hasWarned = true
      return undefined
    }
    this.#hasWarned = false
    if (listener.tls === undefined) return thread.adopt(copy, socket, framing.frameBytesMax)
    const listenerId = this.#listenerIds.get(listener)!
    thread.setTls(listenerId, listener.tls())
    return thread.adopt(copy, socket, framing.frameBytesMax, listenerId)
  }

  /** Returns the thread with the fewest sockets. A thread starts only if the others are in use. */
  #chooseThread({ pool }: Framing): NetworkThread | undefined {
    const { script, logger } = this.#options
    const count = this.threadsMax
    const [least] = this.#threads.slice(0, count).sort((left, right) => left.socketCount - right.socketCount)
    if (least?.socketCount === 0 || this.#threads.length >= count || performance.now() < this.#startsAfterMs)
      return least
    const onFailed = (error: unknown) => {
      this.#startsAfterMs = performance.now() + RESTART_AFTER_MS
      this.#deathCount += 1
      logger.error({ error }, 'a network thread has failed; its clients will connect again')
    }
    try {
      const thread: NetworkThread = new NetworkThread(script, pool, (error) => {
        if (this.#threads.includes(thread)) onFailed(error)
        this.#threads = this.#threads.filter((other) => other !== thread)
      })
      this.#threads.push(thread)
      return thread
    } catch (error) {
      onFailed(error)
      return least
    }
  }
}

/** Gives all threads the same keys, so that a TLS session can resume on any of them. New options get new keys. */
function withTicketKeys(current: () => TlsServerOptions): () => TlsServerOptions {
  let last: { readonly given: TlsServerOptions; readonly options: TlsServerOptions } | undefined
  return () => {
    const given = current()
    if (last?.given !== given) last = { given, options: { ...given, ticketKeys: randomBytes(TICKET_KEYS_BYTES) } }
    return last.options
  }
}
