import type { Duplex } from 'node:stream'
import { assert } from '../../assert.ts'
import type { NetworkError, Socket, SocketHandlers } from '../../network.ts'
import { NodeSocket } from '../network/socket.ts'
import type { ThreadSocket } from './thread-socket.ts'

type StartReader = (descriptor: number, socket: Socket) => ThreadSocket | undefined

/**
 * A connection without TLS. It stays on the main thread while its requests are small, because a hop to another thread
 * would cost more than they do. From `expectBulk` to `endBulk`, a network thread reads it. Writes remain here, and keep
 * `sendfile`.
 */
export class SplitSocket extends NodeSocket {
  readonly #startReader: StartReader
  #handlers: SocketHandlers | undefined
  #reader: ThreadSocket | undefined
  #readError: NetworkError | undefined
  #isPaused = false
  #isReturning = false

  constructor(stream: Duplex, startReader: StartReader) {
    super(stream)
    this.#startReader = startReader
  }

  override setHandlers(handlers: SocketHandlers): void {
    this.#handlers = handlers
    super.setHandlers({
      ...handlers,
      onData: (chunk) => {
        assert(this.#reader === undefined, 'only one thread reads a socket')
        handlers.onData(chunk)
      },
      onClose: (error) => {
        this.#reader?.destroy()
        handlers.onClose(error ?? this.#readError)
      },
    })
  }

  expectBulk(): void {
    const handlers = this.#handlers
    if (this.#reader !== undefined || this.#isPaused || handlers === undefined || this.descriptor === undefined) return
    this.#reader = this.#startReader(this.descriptor, this)
    if (this.#reader === undefined) return
    super.pause()
    this.#reader.setHandlers({
      ...handlers,
      onEnd: handlers.onEnd ?? (() => this.end()),
      onClose: (error) => {
        this.#readError = error
        if (error !== undefined) this.destroy()
        else if (this.#isReturning) this.#takeBack()
      },
    })
    this.#reader.expectBulk()
  }

  endBulk(): void {
    if (this.#reader === undefined || this.#isReturning) return
    this.#isReturning = true
    this.#reader.release()
  }

  #takeBack(): void {
    this.#reader = undefined
    this.#isReturning = false
    if (!this.#isPaused) super.resume()
  }

  override pause(): void {
    this.#isPaused = true
    if (this.#reader === undefined) super.pause()
    else this.#reader.pause()
  }

  override resume(): void {
    this.#isPaused = false
    if (this.#reader === undefined) super.resume()
    else this.#reader.resume()
  }

  override end(): void {
    this.#reader?.destroy()
    super.end()
  }

  override destroy(): void {
    this.#reader?.destroy()
    super.destroy()
  }
}
