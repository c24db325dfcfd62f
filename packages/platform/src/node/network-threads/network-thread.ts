import { closeSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import type { MemoryPool } from '../../memory-pool.ts'
import type { ConnectOptions, Socket } from '../../network.ts'
import type { TlsServerOptions } from '../../tls.ts'
import { LOAD_SCRIPT_SOURCE, type TaskScript } from '../workers.ts'
import { Channel } from './channel.ts'
import type { Command, Report, SharedState } from './events.ts'
import { ThreadSocket } from './thread-socket.ts'

/** The name lets `top -H` and benchmarks tell the threads apart. A sandbox may forbid setting it, which does no harm. */
const threadSource = `${LOAD_SCRIPT_SOURCE}
try { require('node:fs').writeFileSync('/proc/thread-self/comm', 'ottla-network') } catch {}
load(require('node:worker_threads').workerData.script)`

const NO_FRAMES: readonly Uint8Array[] = []

/** A worker thread with the sockets that it serves. If it dies, they close. */
export class NetworkThread {
  readonly #worker: Worker
  readonly #channel: Channel<Command, Report>
  readonly #sockets = new Map<number, { readonly socket: ThreadSocket; readonly descriptor?: number }>()
  readonly #sentTls = new Map<number, TlsServerOptions>()
  readonly #shared: SharedState = {
    lastAdoptedId: new Float64Array(new SharedArrayBuffer(8)),
    canBorrow: new Uint8Array(new SharedArrayBuffer(1)),
  }
  #lastId = 0

  constructor(script: TaskScript, pool: MemoryPool, onLost: (error: Error) => void) {
    let failure = new Error('the network thread has ended')
    this.#worker = new Worker(threadSource, {
      eval: true,
      execArgv: [],
      workerData: { script, ...this.#shared },
      resourceLimits: { maxYoungGenerationSizeMb: 3 },
    })
    this.#channel = new Channel(this.#worker, pool, (report) => this.#receive(report))
    this.#worker.on('error', (error: Error) => {
      failure = error
    })
    this.#worker.on('exit', () => {
      onLost(failure)
      for (const [id, { descriptor }] of this.#sockets) {
        if (descriptor !== undefined && id > this.#shared.lastAdoptedId[0]!) closeSync(descriptor)
        this.#receive(['closed', id, { kind: 'reset', message: failure.message, code: undefined }])
      }
    })
  }

  get socketCount(): number {
    return this.#sockets.size
  }

  /** The time that the thread's event loop was not idle. */
  get busyMs(): number {
    return this.#worker.performance.eventLoopUtilization().active
  }

  /** Makes the thread use these options for a listener's next handshakes. */
  setTls(listenerId: number, options: TlsServerOptions): void {
    if (this.#sentTls.get(listenerId) !== options) this.#channel.send(['tls', listenerId, options])
    this.#sentTls.set(listenerId, options)
  }

  /** Takes over a descriptor. */
  adopt(
    descriptor: number,
    addresses: Pick<Socket, 'remote' | 'local'>,
    frameBytesMax: number,
    tlsListenerId?: number,
  ): ThreadSocket {
    const id = ++this.#lastId
    const socket = new ThreadSocket(id, this.#channel, this.#shared, addresses)
    this.#sockets.set(id, { socket, descriptor })
    this.#channel.send(['adopt', id, frameBytesMax, descriptor, tlsListenerId])
    return socket
  }

  connect(options: ConnectOptions, frameBytesMax: number): Promise<Socket> {
    const id = ++this.#lastId
    const remote = { host: options.host, port: options.port }
    const socket = new ThreadSocket(id, this.#channel, this.#shared, { remote, local: remote })
    this.#sockets.set(id, { socket })
    this.#channel.send(['connect', id, frameBytesMax, options])
    return socket.whenConnected()
  }

  async close(): Promise<void> {
    await this.#worker.terminate()
  }

  #receive(report: Report): void {
    const frames = report[0] === 'read' ? report[2].map((payload) => this.#channel.unpack(payload)) : NO_FRAMES
    const socket = this.#sockets.get(report[1])?.socket
    if (report[0] === 'closed') this.#sockets.delete(report[1])
    socket?.receive(report, frames)
  }
}
