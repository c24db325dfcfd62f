import net from 'node:net'
import { parentPort, workerData } from 'node:worker_threads'
import { assert } from '../../assert.ts'
import { MemoryPool } from '../../memory-pool.ts'
import type { NetworkError, Socket } from '../../network.ts'
import type { TlsServerOptions } from '../../tls.ts'
import { acceptTls } from '../network/accept-tls.ts'
import { NodeNetwork } from '../network/network.ts'
import { networkError } from '../network/network-error.ts'
import { type Handshake, NodeSocket } from '../network/socket.ts'
import { Channel } from './channel.ts'
import {
  BULK_WINDOW_BYTES,
  type Command,
  type ReadReport,
  type Report,
  type SharedState,
  WINDOW_BYTES,
} from './events.ts'
import { canReadLoans } from './loans.ts'
import { type Part, WriteQueue } from './write-queue.ts'

/** The part of a protocol that runs on a network thread. It has no state beyond a partly received frame. */
export interface ThreadProtocol {
  createSplitter(options: { frameBytesMax: number; scratch: Uint8Array; pool: MemoryPool }): Splitter
  /** Returns the length that made a splitter throw, and rethrows any other error. */
  invalidLengthOf(error: unknown): number
  /**
   * Returns the notes on a frame of a socket whose owner has called `expectBulk`. Once `isSliceOver` is true, it may
   * return a function instead, which continues the work in a later turn and returns the same kinds of result.
   */
  inspect(frame: Uint8Array, pool: MemoryPool, isSliceOver: () => boolean): unknown
  /** Returns the notes on a frame of an outgoing connection. */
  inspectResponse?(frame: Uint8Array): unknown
}

interface Splitter {
  readonly memory: Uint8Array
  readonly heldBytes: number
  readonly announcedBytes: number
  push(chunk: Uint8Array): void
  next(): Uint8Array | undefined
  close(): void
}

interface Surroundings {
  readonly protocol: ThreadProtocol
  readonly channel: Channel<Report, Command>
  readonly pool: MemoryPool
  readonly scratch: Uint8Array
  readonly onClosed: (id: number, error: NetworkError | undefined) => void
}

const POOL_BYTES_MAX = 8 * 1024 * 1024
const POOL_PIECE_BYTES_MIN = 4 * 1024
/** Each frame also takes this much of the window, because a tiny frame needs far more memory than its bytes. */
const FRAME_COST_BYTES = 256
const TRIM_INTERVAL_MS = 10_000
/** Nothing on the main thread waits for the flush of fewer bytes. */
const AWAITED_WRITE_BYTES = 256 * 1024

/** How long the frames of one socket are inspected before the other sockets get a turn. */
const SLICE_MS = 5

/** Runs a network thread of a `ThreadedNetwork`. The thread's script calls it once. */
export function serveSockets(protocol: ThreadProtocol): void {
  assert(parentPort !== null, 'sockets are served on a worker thread')
  const { lastAdoptedId, canBorrow } = workerData as SharedState
  // An upgrade may remove the program's files at any time, so nothing is loaded after this point.
  canBorrow[0] = Number(canReadLoans())
  const network = new NodeNetwork()
  const pool = new MemoryPool(POOL_BYTES_MAX, POOL_PIECE_BYTES_MIN)
  const sockets = new Map<number, ServedSocket>()
  const tlsByListener = new Map<number, TlsServerOptions>()
  const channel = new Channel<Report, Command>(parentPort, pool, run)
  const around = { protocol, channel, pool, scratch: new Uint8Array(WINDOW_BYTES), onClosed }
  setInterval(() => pool.trim(), TRIM_INTERVAL_MS)

  function onClosed(id: number, error: NetworkError | undefined): void {
    sockets.delete(id)
    const { message = '', code } = (error?.cause ?? error ?? {}) as NodeJS.ErrnoException
    channel.send(['closed', id, error && { kind: error.kind, message, code }])
  }

  function adopt(id: number, frameBytesMax: number, fd: number, listenerId: number | undefined): void {
    const handshake: Handshake | undefined =
      listenerId === undefined
        ? undefined
        : (stream, onSecured) => acceptTls(stream, tlsByListener.get(listenerId)!, onSecured)
    const options = { fd, allowHalfOpen: true, pauseOnCreate: true }
    lastAdoptedId[0] = id
    try {
      sockets.set(id, new ServedSocket(id, new NodeSocket(new net.Socket(options), handshake), frameBytesMax, around))
    } catch (error) {
      onClosed(id, networkError('connection', { host: '', port: 0 }, error))
    }
  }

  function run(command: Command): void {
    const id = command[1]
    if (command[0] === 'write') {
      const parts = command[2].map((part) => (Array.isArray(part) ? part : channel.unpack(part)))
      sockets.get(id)?.write(parts)
    } else if (command[0] === 'credit') sockets.get(id)?.credit(command[2])
    else if (command[0] === 'tls') tlsByListener.set(id, command[2])
    else if (command[0] === 'adopt') adopt(id, command[2], command[3], command[4])
    else if (command[0] === 'connect') {
      network.connect(command[3]).then(
        (socket) => {
          channel.send(['connected', id, socket.remote, socket.local])
          const served = new ServedSocket(id, socket, command[2], around)
          sockets.set(id, served)
          served.bulk((frame) => protocol.inspectResponse?.(frame))
        },
        (error: NetworkError) => onClosed(id, error),
      )
    } else sockets.get(id)?.[command[0]]()
  }
}

/** The network thread's side of a `ThreadSocket`. */
class ServedSocket {
  readonly #id: number
  readonly #socket: Socket
  readonly #around: Surroundings
  readonly #splitter: Splitter
  readonly #writes: WriteQueue
  /** The whole frames that are not reported yet. There are some only while an inspection is unfinished. */
  readonly #frames: Uint8Array[] = []
  /** Continues the inspection of the first frame. */
  #unfinished: (() => unknown) | undefined
  #sliceEndMs = 0
  #invalidLength: number | undefined
  #windowBytes = WINDOW_BYTES
  #uncreditedBytes = 0
  #lazilyFlushedBytes = 0
  #lastFlush: Extract<Report, { 0: 'flushed' }> | undefined
  #lastRead: ReadReport | undefined
  #inspect: ThreadProtocol['inspect'] | undefined
  #isPaused = false
  #isStopped = false
  #isEnding = false
  #isReleased = false

  constructor(id: number, socket: Socket, frameBytesMax: number, around: Surroundings) {
    const { protocol, channel, scratch, pool, onClosed } = around
    this.#id = id
    this.#socket = socket
    this.#around = around
    this.#writes = new WriteQueue(socket, pool, (sizeBytes, isIdle) => this.#onFlushed(sizeBytes, isIdle))
    this.#splitter = protocol.createSplitter({ frameBytesMax, scratch, pool })
    socket.setHandlers({
      receiveInto: () => this.#splitter.memory,
      onData: (chunk) => this.#onData(chunk),
      onSecured: (certificate) => channel.send(['secured', id, certificate && new Uint8Array(certificate)]),
      onEnd: () => {
        this.#skipInspection()
        channel.send(['ended', id])
      },
      onClose: (error) => {
        this.#skipInspection()
        this.#splitter.close()
        this.#writes.close()
        onClosed(id, error)
      },
    })
  }

  write(parts: readonly Part[]): void {
    this.#writes.push(parts)
  }

  credit(sizeBytes: number): void {
    this.#uncreditedBytes -= sizeBytes
    this.#updateReading()
  }

  bulk(inspect = this.#around.protocol.inspect): void {
    this.#inspect = inspect
    this.#windowBytes = BULK_WINDOW_BYTES
    this.#updateReading()
  }

  release(): void {
    this.#isReleased = true
  }

  pause(): void {
    this.#isPaused = true
    this.#updateReading()
  }

  resume(): void {
    this.#isPaused = false
    this.#updateReading()
  }

  end(): void {
    this.#isEnding = true
    this.#socket.resume()
    this.#writes.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #onFlushed(sizeBytes: number, isIdle: boolean): void {
    const { channel } = this.#around
    if (this.#lastFlush === undefined || !channel.isLast(this.#lastFlush)) {
      this.#lastFlush = ['flushed', this.#id, 0]
      channel.send(this.#lastFlush, true)
    }
    this.#lastFlush[2] += sizeBytes
    this.#lazilyFlushedBytes += sizeBytes
    if (!isIdle || (!this.#isPaused && this.#lazilyFlushedBytes < AWAITED_WRITE_BYTES)) return
    this.#lazilyFlushedBytes = 0
    channel.hurry()
  }

  #onData(chunk: Uint8Array): void {
    if (this.#invalidLength !== undefined || this.#isEnding) return
    const splitter = this.#splitter
    let costBytes = chunk.length
    try {
      splitter.push(chunk)
      for (let frame = splitter.next(); frame !== undefined; frame = splitter.next()) {
        this.#frames.push(frame)
        costBytes += FRAME_COST_BYTES
      }
    } catch (error) {
      this.#invalidLength = this.#around.protocol.invalidLengthOf(error)
    }
    this.#report(costBytes, this.#unfinished === undefined)
    // The frames are reported before the close, and all later bytes are still in the kernel.
    if (this.#isReleased && splitter.heldBytes === 0 && this.#invalidLength === undefined) this.destroy()
  }

  /** Reports the bytes that were read, and the frames that one slice of inspection finishes. */
  #report(costBytes: number, startsSlice: boolean): void {
    const { channel } = this.#around
    // TLS delivers 16 KB at a time, so consecutive reads share a report.
    if (this.#lastRead === undefined || !channel.isLast(this.#lastRead)) {
      this.#lastRead = ['read', this.#id, [], [], 0, 0, -1, undefined]
      channel.send(this.#lastRead, true)
    }
    const report = this.#lastRead
    if (startsSlice && this.#frames.length > 0) this.#inspectFrames(report)
    const [waiting] = this.#frames
    report[4] += costBytes
    report[5] = this.#frames.reduce(addLength, this.#splitter.heldBytes)
    report[6] = waiting?.length ?? this.#splitter.announcedBytes
    if (waiting === undefined) report[7] = this.#invalidLength
    this.#uncreditedBytes += costBytes
    this.#updateReading()
    if (report[2].length > 0 || this.#isStopped) channel.hurry()
  }

  #inspectFrames([, , frames, notes]: ReadReport): void {
    const { channel, pool } = this.#around
    this.#sliceEndMs = performance.now() + SLICE_MS
    let count = 0
    for (const frame of this.#frames) {
      const result = this.#unfinished ? this.#unfinished() : this.#inspect?.(frame, pool, this.#isSliceOver)
      this.#unfinished = typeof result === 'function' ? (result as () => unknown) : undefined
      if (this.#unfinished !== undefined) {
        setImmediate(() => this.#unfinished && this.#report(0, true))
        break
      }
      if (result !== undefined) notes[frames.length] = result
      frames.push(channel.move(frame))
      count += 1
    }
    this.#frames.splice(0, count)
  }

  readonly #isSliceOver = (): boolean => performance.now() >= this.#sliceEndMs

  /** Reports the waiting frames without notes, because they must arrive before the end of their connection. */
  #skipInspection(): void {
    if (this.#unfinished === undefined) return
    this.#unfinished = undefined
    this.#inspect = undefined
    this.#report(0, true)
  }

  #updateReading(): void {
    const isBusy = this.#unfinished !== undefined || this.#uncreditedBytes >= this.#windowBytes
    const isStopped = this.#isPaused || this.#invalidLength !== undefined || isBusy
    // An ending socket must keep reading to see the peer close.
    if (isStopped === this.#isStopped || this.#isEnding) return
    this.#isStopped = isStopped
    if (isStopped) this.#socket.pause()
    else this.#socket.resume()
  }
}

function addLength(sum: number, { length }: Uint8Array): number {
  return sum + length
}
