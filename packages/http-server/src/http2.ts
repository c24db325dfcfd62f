import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { constants, createServer, type Http2ServerRequest, type ServerHttp2Session } from 'node:http2'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import type { Clock } from '@ottla/platform'
import type { FastifyInstance } from 'fastify'

/**
 * The first bytes of every HTTP/2 connection. No HTTP/1.1 request starts with them, because the method `PRI` is
 * reserved for this purpose.
 */
const PREFACE = Buffer.from('PRI ')
const FIRST_BYTES_WITHIN_MS = 30_000
/** The same time for which Fastify keeps an idle HTTP/1.1 connection. */
const IDLE_MS = 72_000
const REQUESTS_PER_CONNECTION_MAX = 256

interface Http2Options {
  readonly clock: Clock
  readonly isTls: boolean
  /** The time limit for receiving a complete request, or 0 for none. */
  readonly requestWithinMs: number
}

/**
 * Adds HTTP/2 to the port of an HTTP/1.1 server. With TLS, the client chooses the protocol in the handshake (ALPN).
 * Without TLS, the first bytes of the connection decide. Both protocols use the same routes.
 */
export class Http2Connections {
  readonly #options: Http2Options
  readonly #http2 = createServer({ settings: { maxConcurrentStreams: REQUESTS_PER_CONNECTION_MAX } })
  readonly #sessions = new Set<ServerHttp2Session>()
  /** The connections that have not yet sent enough bytes to identify their protocol. */
  readonly #undecided = new Set<Socket>()

  constructor({ server }: FastifyInstance, options: Http2Options) {
    this.#options = options
    this.#http2.on('session', (session) => this.#track(session))
    this.#http2.on('request', (request, response) => {
      // HTTP/2 has the host name in a pseudo-header, but guards and routes read it from `host`.
      request.headers.host = request.authority
      this.#limitTime(request)
      server.emit('request', request as unknown as IncomingMessage, response as unknown as ServerResponse)
    })
    this.#intercept(server)
  }

  /** Asks the clients to send no more requests. Each connection closes when its requests have ended. */
  close(): void {
    for (const socket of this.#undecided) socket.destroy()
    for (const session of this.#sessions) session.close()
  }

  destroy(): void {
    for (const session of this.#sessions) session.destroy()
  }

  #intercept(server: Server): void {
    const event = this.#options.isTls ? 'secureConnection' : 'connection'
    const listeners = server.listeners(event)
    const serve = (socket: Socket, isHttp2: boolean) => {
      if (isHttp2) {
        // An HTTP/1.1 server keeps half-closed sockets open, but an HTTP/2 session ends only when its socket closes.
        socket.allowHalfOpen = false
        this.#http2.emit('connection', socket)
        return
      }
      for (const listener of listeners) listener.call(server, socket)
      socket.resume()
    }
    server.removeAllListeners(event)
    server.on(event, (socket: Socket) => {
      if (event === 'secureConnection') serve(socket, (socket as TLSSocket).alpnProtocol === 'h2')
      else this.#identify(socket, serve)
    })
  }

  #identify(socket: Socket, serve: (socket: Socket, isHttp2: boolean) => void): void {
    const destroy = () => void socket.destroy()
    const timer = this.#options.clock.setTimer(FIRST_BYTES_WITHIN_MS, destroy)
    let received: Buffer = Buffer.alloc(0)
    const finish = () => {
      timer.cancel()
      this.#undecided.delete(socket)
      socket.off('data', onData).off('end', destroy).off('close', finish)
    }
    const onData = (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      if (received.length < PREFACE.length) return
      finish()
      socket.off('error', destroy).pause().unshift(received)
      serve(socket, PREFACE.equals(received.subarray(0, PREFACE.length)))
    }
    this.#undecided.add(socket)
    socket.on('data', onData).on('error', destroy).on('end', destroy).on('close', finish)
  }

  #track(session: ServerHttp2Session): void {
    let requestCount = 0
    const closeWhenIdle = () => this.#options.clock.setTimer(IDLE_MS, () => session.destroy())
    let timer = closeWhenIdle()
    this.#sessions.add(session)
    session.on('close', () => {
      timer.cancel()
      this.#sessions.delete(session)
    })
    session.on('stream', (stream) => {
      requestCount++
      timer.cancel()
      stream.once('close', () => {
        if (--requestCount === 0 && !session.destroyed) timer = closeWhenIdle()
      })
    })
  }

  #limitTime({ stream }: Http2ServerRequest): void {
    const { clock, requestWithinMs } = this.#options
    if (requestWithinMs === 0 || stream.endAfterHeaders) return
    const timer = clock.setTimer(requestWithinMs, () => {
      if (stream.state.remoteClose !== 1) stream.close(constants.NGHTTP2_CANCEL)
    })
    stream.once('close', () => timer.cancel())
  }
}
