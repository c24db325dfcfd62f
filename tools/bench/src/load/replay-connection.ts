import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { BrokerTarget } from '@ottla/rig'

export interface ReplayTarget extends BrokerTarget {
  /** The CA certificate to trust. If set, the connection uses TLS. */
  readonly authority?: string
}

const receiveBytes = 1024 * 1024

/**
 * A minimal-overhead connection, so that the broker is the bottleneck. Requests are prebuilt and responses share one
 * buffer. `onFrame` gets each response without its length prefix, valid only during the call.
 */
export class ReplayConnection {
  readonly socket: Socket
  readonly failed: Promise<never>
  readonly #onFrame: (frame: Uint8Array) => void
  #fail: (error: Error) => void = () => {}
  #memory = Buffer.allocUnsafe(receiveBytes)
  /** The size of the incomplete response at the start of the buffer. */
  #heldBytes = 0

  static async open(target: ReplayTarget, onFrame: (frame: Uint8Array) => void): Promise<ReplayConnection> {
    const connection = new ReplayConnection(target, onFrame)
    await Promise.race([once(connection.socket, 'connect'), connection.failed])
    return connection
  }

  private constructor({ host, port, authority }: ReplayTarget, onFrame: (frame: Uint8Array) => void) {
    this.#onFrame = onFrame
    this.failed = new Promise((_, reject) => {
      this.#fail = reject
    })
    // Avoid an unhandled rejection when no caller is waiting on this connection.
    this.failed.catch(() => undefined)
    const options = {
      host,
      port,
      noDelay: true,
      onread: {
        buffer: () => this.#memory.subarray(this.#heldBytes),
        callback: (sizeBytes: number) => {
          this.#receive(sizeBytes)
          return true
        },
      },
    }
    this.socket = authority === undefined ? connect(options) : connectTls({ ...options, ca: authority }).setNoDelay()
    this.socket.once('error', (error) => this.#fail(error))
    this.socket.once('close', () => this.#fail(new Error(`${host}:${port} closed the connection`)))
  }

  send(chunks: readonly Uint8Array[]): void {
    this.socket.cork()
    for (const chunk of chunks) this.socket.write(chunk)
    this.socket.uncork()
  }

  close(): void {
    this.socket.destroy()
  }

  #receive(sizeBytes: number): void {
    const memory = this.#memory
    const end = this.#heldBytes + sizeBytes
    let start = 0
    let neededBytes = 4
    while (end - start >= 4) {
      neededBytes = 4 + memory.readInt32BE(start)
      if (end - start < neededBytes) break
      this.#onFrame(memory.subarray(start + 4, start + neededBytes))
      start += neededBytes
    }
    if (neededBytes > memory.length) this.#memory = Buffer.allocUnsafe(2 * neededBytes)
    if (start > 0 || this.#memory !== memory) memory.copy(this.#memory, 0, start, end)
    this.#heldBytes = end - start
  }
}
