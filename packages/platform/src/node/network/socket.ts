import fs from 'node:fs'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import type { Endpoint, NetworkError, Socket, SocketHandlers } from '../../network.ts'
import { receive } from '../../receive.ts'
import { networkError } from './network-error.ts'
import { socketCalls } from './socket-calls.ts'
import { decryptIntoSharedBuffer } from './tls-reads.ts'

/**
 * How long an ended connection waits for the peer to close. Closing with unread bytes makes the kernel send a reset,
 * which can discard the last bytes that were sent to the peer.
 */
const LINGER_MS = 5_000

const { writeSync, writevSync } = fs
const EMPTY = new Uint8Array(0)

/** Starts the server's side of TLS on a stream, and returns the encrypted stream. */
export type Handshake = (stream: Duplex, onSecured: (certificate: Uint8Array | undefined) => void) => Duplex

/**
 * A thin wrapper around a `net.Socket` or another duplex stream. A `net.Socket` must be created with `allowHalfOpen`,
 * and must be paused if a server accepted it.
 */
export class NodeSocket implements Socket {
  readonly remote: Endpoint
  readonly local: Endpoint
  #socket: Duplex
  #handlers: SocketHandlers | undefined
  #error: NetworkError | undefined
  #isClosed = false
  #isPaused = false
  #isEnding = false
  #isDestroyedByUs = false
  #hasSentAhead = false
  /** The descriptor of a plain TCP socket, or -1 for any other stream. It is cached, because reading it is a native call. */
  #fd: number | undefined
  #linger: NodeJS.Timeout | undefined
  /** The function that starts the TLS handshake. It is cleared when the handshake starts. */
  #handshake: Handshake | undefined
  #isSecuring: boolean

  readonly #isShared: boolean

  /** `isShared` means that the application holds the socket too. All I/O then goes through it, so that its events fire. */
  constructor(socket: Duplex, handshake?: Handshake, isShared = false) {
    this.#isShared = isShared
    if (isShared) this.#fd = -1
    this.#handshake = handshake
    this.#isSecuring = handshake !== undefined
    this.#socket = socket
    // Read the addresses now, because a closed socket no longer reports them.
    const { remoteAddress, remotePort, localAddress, localPort } = socket as Partial<net.Socket>
    this.remote = { host: remoteAddress ?? '', port: remotePort ?? 0 }
    this.local = { host: localAddress ?? '', port: localPort ?? 0 }
    socket.on('error', this.#onError)
    socket.on('close', this.#onClose)
  }

  get pendingWriteBytes(): number {
    return this.#socket.writableLength
  }

  get descriptor(): number | undefined {
    const socket = this.#socket
    if (this.#isSecuring || this.#isEnding || socket.destroyed || socket.writableLength > 0) return undefined
    this.#fd ??= (socket as WithHandle).encrypted ? -1 : ((socket as WithHandle)._handle?.fd ?? -1)
    return this.#fd >= 0 ? this.#fd : undefined
  }

  writeNow(chunks: readonly Uint8Array[]): boolean {
    const { descriptor } = this
    const [first] = chunks
    if (descriptor === undefined || first === undefined) return false
    let sentBytes: number
    try {
      sentBytes = chunks.length === 1 ? writeSync(descriptor, first, 0, first.length) : writevSync(descriptor, chunks)
    } catch {
      // The socket's buffer is full, or the connection is broken. The caller's `write` waits or reports the error.
      return false
    }
    let sizeBytes = 0
    for (const chunk of chunks) sizeBytes += chunk.length
    if (sentBytes < sizeBytes) this.#socket.write(Buffer.concat(chunks).subarray(sentBytes))
    return true
  }

  sendAhead(bytes: Uint8Array): number {
    const { descriptor } = this
    if (descriptor === undefined) return 0
    const calls = socketCalls()
    // Disables TCP pacing at the first zero-copy send on a same-host connection. It is not done earlier, because only
    // now are the native bindings loaded and the connection known to carry bulk data.
    if (!this.#hasSentAhead && this.remote.host === this.local.host) calls?.stopPacing(descriptor)
    this.#hasSentAhead = true
    return calls?.sendAhead(descriptor, bytes) ?? 0
  }

  setHandlers(handlers: SocketHandlers): void {
    this.#handlers = handlers
    if (this.#isClosed) {
      process.nextTick(() => handlers.onClose(this.#error))
      return
    }
    // Defers the TLS handshake, because the socket's owner may still pause the socket in this tick.
    if (this.#isSecuring) process.nextTick(() => this.#secure())
    else this.#read(handlers)
  }

  #secure(): void {
    const handshake = this.#handshake
    const handlers = this.#handlers
    if (handshake === undefined || handlers === undefined || this.#isPaused || this.#socket.destroyed) return
    this.#handshake = undefined
    const secured = handshake(this.#socket, (certificate) => {
      this.#isSecuring = false
      handlers.onSecured?.(certificate)
      this.#read(handlers)
    })
    this.#continueOn(secured)
  }

  #continueOn(socket: Duplex): void {
    this.#socket.off('close', this.#onClose)
    this.#socket = socket
    socket.on('error', this.#onError)
    socket.on('close', this.#onClose)
  }

  #read(handlers: SocketHandlers): void {
    if (!this.#readInto(handlers)) {
      const onData = (chunk: Uint8Array) => {
        if (!this.#isEnding) receive(handlers, chunk)
      }
      this.#socket.on('data', onData)
      // With `receiveInto`, each chunk is copied before `onData` returns.
      if (handlers.receiveInto !== undefined) decryptIntoSharedBuffer(this.#socket, onData)
    }
    if (this.#isPaused) this.#socket.pause()
    else this.#socket.resume()
    this.#socket.on('end', () => {
      // Do not call `onEnd` after a local `end`.
      if (!this.#isEnding && handlers.onEnd !== undefined) handlers.onEnd()
      else this.end()
    })
  }

  /** Makes the kernel read directly into the receiver's buffer. Returns false if that is not possible. */
  #readInto(handlers: SocketHandlers): boolean {
    if (handlers.receiveInto === undefined || this.#isShared) return false
    const handle = takeHandle(this.#socket)
    if (handle === undefined) return false
    const onread: net.OnReadOpts = {
      buffer: () => handlers.receiveInto!(),
      callback: (sizeBytes, memory) => {
        if (!this.#isEnding) handlers.onData(memory.subarray(0, sizeBytes))
        return true
      },
    }
    const options = { handle: handle as net.BoundSocket, onread, allowHalfOpen: true }
    this.#continueOn(new net.Socket(options))
    return true
  }

  write(chunks: readonly Uint8Array[], onFlushed?: () => void): void {
    const socket = this.#socket
    if (this.#isEnding || socket.destroyed) return
    const onWritten = onFlushed && ((error?: Error | null) => (error ? undefined : onFlushed()))
    const lastIndex = chunks.length - 1
    if (lastIndex <= 0) {
      const chunk = chunks[0]
      if (chunk !== undefined) socket.write(chunk, onWritten)
      // There is nothing to write. Call `onFlushed` after the queued bytes, or else asynchronously, so that a caller
      // that writes again from `onFlushed` cannot starve the event loop.
      else if (socket.writableLength > 0) socket.write(EMPTY, onWritten)
      else if (onFlushed !== undefined) setImmediate(onFlushed)
      return
    }
    // Corked chunks leave in one `writev` when uncorked.
    socket.cork()
    for (let index = 0; index < lastIndex; index += 1) socket.write(chunks[index]!)
    socket.write(chunks[lastIndex]!, onWritten)
    socket.uncork()
  }

  pause(): void {
    this.#isPaused = true
    this.#socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#isSecuring) this.#secure()
    else this.#socket.resume()
  }

  end(): void {
    if (this.#isSecuring) this.destroy()
    if (this.#isEnding || this.#socket.destroyed) return
    this.#isEnding = true
    // The socket must keep reading to see the peer's FIN.
    this.#socket.resume()
    this.#socket.end(() => {
      if (this.#socket.destroyed) return
      this.#linger = setTimeout(() => this.destroy(), LINGER_MS).unref()
    })
  }

  destroy(): void {
    this.#isDestroyedByUs = true
    this.#isEnding = true
    this.#socket.destroy()
  }

  readonly #onError = (error: Error): void => {
    // Ignore errors after a local `destroy`.
    if (!this.#isDestroyedByUs) this.#error ??= networkError('connection', this.remote, error)
  }

  readonly #onClose = (): void => {
    this.#isClosed = true
    clearTimeout(this.#linger)
    this.#handlers?.onClose(this.#error)
  }
}

/** A `net.Socket` with its internal fields. */
interface WithHandle {
  readonly bytesRead?: number
  readonly encrypted?: boolean
  _handle?: { useUserBuffer?: unknown; fd?: number } | null
}

/**
 * Detaches and returns the internal handle of a socket that has not read yet, or returns `undefined` if that is not
 * possible.
 *
 * Node supports `onread` only when a socket is constructed, which rules out accepted sockets. Moving the handle into a
 * new socket enables it. That saves an allocation and a system call per 64 KB, and a copy of each large request.
 */
function takeHandle(socket: Duplex): object | undefined {
  const owner = socket as WithHandle
  const handle = owner._handle
  if (typeof handle?.useUserBuffer !== 'function' || owner.bytesRead !== 0) return undefined
  // TLS data must be decrypted first, so it cannot be read directly.
  if (owner.encrypted) return undefined
  owner._handle = null
  return handle
}
