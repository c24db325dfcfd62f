import { type Endpoint, NetworkError, type Socket, type SocketHandlers } from '../../network.ts'
import type { Channel, Payload } from './channel.ts'
import {
  BULK_WINDOW_BYTES,
  type Command,
  type ReadReport,
  type Report,
  type SharedState,
  WINDOW_BYTES,
} from './events.ts'
import { type Loan, lend } from './loans.ts'

/** Above this backlog `writeNow` declines, so that the owner notices a peer that does not read. */
const WRITE_NOW_PENDING_BYTES_MAX = 64 * 1024

interface Write {
  readonly sizeBytes: number
  /** Keeps the lent chunks alive, also after `destroy`: a socket is reachable until its thread has closed it. */
  readonly lent: readonly Uint8Array[]
  readonly onFlushed: (() => void) | undefined
}

/** The main thread's side of a socket that a network thread serves. Its owner must handle `onFrames`. */
export class ThreadSocket implements Socket {
  remote: Endpoint
  local: Endpoint
  pendingWriteBytes = 0
  readonly writeAheadBytes = 8 * 1024 * 1024
  readonly #id: number
  readonly #channel: Channel<Command, Report>
  readonly #canBorrow: Uint8Array
  readonly #writes: Write[] = []
  /** The reports that arrive together with the connection itself, before its owner has set the handlers. */
  readonly #early: (() => void)[] = []
  #handlers: SocketHandlers | undefined
  #connecting: { resolve(socket: Socket): void; reject(error: unknown): void } | undefined
  #windowBytes = WINDOW_BYTES
  #uncreditedBytes = 0
  /** The flushed bytes of the oldest write. */
  #flushedBytes = 0
  #state: 'open' | 'ending' | 'destroying' | 'closed' = 'open'

  constructor(
    id: number,
    channel: Channel<Command, Report>,
    { canBorrow }: SharedState,
    { remote, local }: Pick<Socket, 'remote' | 'local'>,
  ) {
    this.#canBorrow = canBorrow
    this.#id = id
    this.#channel = channel
    this.remote = remote
    this.local = local
  }

  whenConnected(): Promise<Socket> {
    this.#windowBytes = BULK_WINDOW_BYTES
    return new Promise((resolve, reject) => {
      this.#connecting = { resolve, reject }
    })
  }

  setHandlers(handlers: SocketHandlers): void {
    this.#handlers = handlers
    for (const deliver of this.#early.splice(0)) process.nextTick(deliver)
  }

  write(chunks: readonly Uint8Array[], onFlushed?: () => void): void {
    if (this.#state === 'open') this.#write(chunks, this.#canBorrow[0] === 1, onFlushed)
  }

  writeNow(chunks: readonly Uint8Array[]): boolean {
    if (this.#state !== 'open' || this.pendingWriteBytes > WRITE_NOW_PENDING_BYTES_MAX) return false
    this.#write(chunks, false)
    return true
  }

  expectBulk(): void {
    if (this.#windowBytes === BULK_WINDOW_BYTES) return
    this.#windowBytes = BULK_WINDOW_BYTES
    this.#channel.send(['bulk', this.#id])
  }

  /** Asks the thread to close its descriptor between two frames, so that the holder of another one can read on. */
  release(): void {
    if (this.#state === 'open') this.#channel.send(['release', this.#id])
  }

  pause(): void {
    if (this.#state === 'open') this.#channel.send(['pause', this.#id])
  }

  resume(): void {
    if (this.#state === 'open') this.#channel.send(['resume', this.#id])
  }

  end(): void {
    if (this.#state !== 'open') return
    this.#state = 'ending'
    this.#channel.send(['end', this.#id])
  }

  destroy(): void {
    if (this.#state === 'closed' || this.#state === 'destroying') return
    this.#channel.send(['destroy', this.#id])
    // The owner may reuse its chunks after `onClose`, so that waits until the thread has stopped reading them.
    this.#state = this.#writes.some(({ lent }) => lent.length > 0) ? 'destroying' : 'closed'
    if (this.#state === 'closed') setImmediate(() => this.#handlers?.onClose())
  }

  /** Handles a report of the network thread. `frames` are its unpacked payloads. */
  receive(report: Report, frames: readonly Uint8Array[]): void {
    const handlers = this.#handlers
    if (this.#state === 'closed') return
    if (this.#state === 'destroying') {
      if (report[0] === 'closed') this.#onClosed(undefined)
    } else if (report[0] === 'connected') {
      this.remote = report[2]
      this.local = report[3]
      this.#connecting?.resolve(this)
      this.#connecting = undefined
    } else if (handlers === undefined && this.#connecting === undefined)
      this.#early.push(() => this.receive(report, frames))
    else if (report[0] === 'closed') this.#onClosed(report[2])
    else if (report[0] === 'flushed') this.#onFlushed(report[2])
    else if (this.#state === 'ending') return
    else if (report[0] === 'read') this.#onRead(report, frames)
    else if (report[0] === 'secured') handlers?.onSecured?.(report[2])
    else if (handlers?.onEnd === undefined) this.end()
    else handlers.onEnd()
  }

  #write(chunks: readonly Uint8Array[], mayLend: boolean, onFlushed?: () => void): void {
    const parts: (Payload | Loan)[] = []
    const lent: Uint8Array[] = []
    let sizeBytes = 0
    let copyFrom = 0
    for (const [index, chunk] of chunks.entries()) {
      sizeBytes += chunk.length
      const loan = mayLend ? lend(chunk) : undefined
      if (loan === undefined) continue
      if (copyFrom < index) parts.push(this.#channel.copy(chunks.slice(copyFrom, index)))
      copyFrom = index + 1
      parts.push(loan)
      lent.push(chunk)
    }
    if (copyFrom < chunks.length) parts.push(this.#channel.copy(chunks.slice(copyFrom)))
    this.pendingWriteBytes += sizeBytes
    this.#writes.push({ sizeBytes, lent, onFlushed })
    this.#channel.send(['write', this.#id, parts])
  }

  #onRead(
    [, , , notes, readBytes, heldBytes, announcedBytes, invalidLength]: ReadReport,
    frames: readonly Uint8Array[],
  ): void {
    this.#handlers?.onFrames?.({ frames, notes, heldBytes, announcedBytes, invalidLength })
    // The credit follows any pause that these frames have caused.
    this.#uncreditedBytes += readBytes
    if (2 * this.#uncreditedBytes < this.#windowBytes) return
    this.#channel.send(['credit', this.#id, this.#uncreditedBytes])
    this.#uncreditedBytes = 0
  }

  #onFlushed(sizeBytes: number): void {
    this.#flushedBytes += sizeBytes
    for (let write = this.#writes[0]; write && write.sizeBytes <= this.#flushedBytes; write = this.#writes[0]) {
      this.#writes.shift()
      this.#flushedBytes -= write.sizeBytes
      this.pendingWriteBytes -= write.sizeBytes
      write.onFlushed?.()
    }
  }

  #onClosed(failure: Extract<Report, { 0: 'closed' }>[2]): void {
    this.#state = 'closed'
    const operation = this.#connecting === undefined ? 'connection' : 'connect'
    const cause = failure && Object.assign(new Error(failure.message), { code: failure.code })
    const error = failure && new NetworkError(failure.kind, { operation, ...this.remote, cause })
    this.#connecting?.reject(error)
    this.#handlers?.onClose(error)
  }
}
