import {
  type Clock,
  type Disk,
  DiskError,
  type DiskFile,
  type Network,
  type Socket,
  sleepOn,
  type Timer,
} from '@ottla/platform'
import { type HeldPort, reset } from './held-port.ts'

const never = () => new Promise<never>(() => {})

/**
 * One incarnation of a node. It wraps the node's timers, sockets and files, so that `end` acts like kill -9: they are
 * all closed, and none of the node's callbacks or promises runs again.
 */
export class NodeIncarnation {
  readonly #timers = new Set<Timer>()
  readonly #sockets = new Set<Socket>()
  readonly #ports = new Set<HeldPort>()
  readonly #files = new Set<DiskFile>()
  readonly #diskWork = new Set<Promise<unknown>>()
  #isOver = false

  /** Kills the node. Resolves when its pending disk operations have finished and its files are closed. */
  async end(): Promise<void> {
    this.#isOver = true
    for (const timer of this.#timers) timer.cancel()
    for (const port of this.#ports) port.onConnection = undefined
    this.disconnect()
    await Promise.allSettled(this.#diskWork)
    await Promise.allSettled([...this.#files].map((file) => file.close()))
  }

  /** Closes the connections accepted on a port, or all connections. */
  disconnect(localPort?: number): void {
    for (const socket of this.#sockets) {
      if (localPort === undefined || socket.local.port === localPort) socket.destroy()
    }
  }

  clock(clock: Clock): Clock {
    const setTimer: Clock['setTimer'] = (delayMs, callback, options) => {
      if (this.#isOver) return { cancel() {} }
      const cancel = () => {
        this.#timers.delete(timer)
        timer.cancel()
      }
      const ring = () => {
        this.#timers.delete(timer)
        callback()
      }
      const timer = clock.setTimer(delayMs, ring, options)
      this.#timers.add(timer)
      return { cancel }
    }
    return {
      now: () => clock.now(),
      monotonicMs: () => clock.monotonicMs(),
      setTimer,
      afterTurn: (callback) => clock.afterTurn(this.#whileAlive(callback)),
      sleep: (delayMs, signal) =>
        sleepOn({ setTimer: (ms, ring) => setTimer(ms, ring, { holdsProcess: true }) }, delayMs, signal),
    }
  }

  network(network: Network, ports: readonly HeldPort[]): Network {
    return {
      lookup: (host) => network.lookup(host),
      validateTls: async (options) => network.validateTls?.(options),
      connect: async (options) => {
        if (this.#isOver) return never()
        const socket = await network.connect(options).catch((error) => (this.#isOver ? never() : Promise.reject(error)))
        if (!this.#isOver) return this.#socket(socket)
        reset(socket)
        return never()
      },
      listen: async ({ host, port, onConnection, tls }) => {
        if (this.#isOver) return never()
        const held = ports.find((one) => one.port === port)
        if (held === undefined) throw new Error(`a test broker cannot listen on ${host}:${port}`)
        held.tls = tls
        held.onConnection = (socket) => onConnection(this.#socket(socket))
        this.#ports.add(held)
        const close = async () => {
          if (this.#ports.delete(held)) held.onConnection = undefined
        }
        return { host, port, close }
      },
    }
  }

  /** Wraps a disk. While `isFull` returns true, writes fail. */
  disk(disk: Disk, isFull: () => boolean): Disk {
    return {
      open: (path, mode) => this.#onDisk(async () => this.#file(await disk.open(path, mode), isFull)),
      readFile: (path) => this.#onDisk(() => disk.readFile(path)),
      list: (path) => this.#onDisk(() => disk.list(path)),
      makeDirectory: (path) => this.#onDisk(() => disk.makeDirectory(path)),
      rename: (from, to) => this.#onDisk(() => disk.rename(from, to)),
      remove: (path) => this.#onDisk(() => disk.remove(path)),
      stat: (path) => this.#onDisk(() => disk.stat(path)),
      ignoresCase: (path) => this.#onDisk(async () => (await disk.ignoresCase?.(path)) === true),
      syncDirectory: (path) => this.#onDisk(() => disk.syncDirectory(path)),
      space: (path) =>
        this.#onDisk(async () => {
          const space = await disk.space(path)
          return isFull() ? { ...space, usableBytes: 0 } : space
        }),
    }
  }

  #file(file: DiskFile, isFull: () => boolean): DiskFile {
    const { path } = file
    this.#files.add(file)
    return {
      path,
      read: (target, position) => this.#onDisk(() => file.read(target, position)),
      readNow: (target, position) => file.readNow(target, position),
      write: (buffers, position) =>
        this.#onDisk(() =>
          // Writes to the metadata log succeed even when the disk is full, because a node that cannot write that log
          // would exit.
          isFull() && !path.includes('__cluster_metadata')
            ? Promise.reject(new DiskError('full', { operation: 'write', path }))
            : file.write(buffers, position),
        ),
      sync: () => this.#onDisk(() => file.sync()),
      truncate: (sizeBytes) => this.#onDisk(() => file.truncate(sizeBytes)),
      sizeBytes: () => this.#onDisk(() => file.sizeBytes()),
      close: () =>
        this.#onDisk(() => {
          this.#files.delete(file)
          return file.close()
        }),
    }
  }

  #onDisk<Result>(operation: () => Promise<Result>): Promise<Result> {
    if (this.#isOver) return never()
    const work = operation()
    this.#diskWork.add(work)
    return new Promise((resolve, reject) => {
      void work.then(this.#whileAlive(resolve), this.#whileAlive(reject)).then(() => this.#diskWork.delete(work))
    })
  }

  #socket(socket: Socket): Socket {
    this.#sockets.add(socket)
    return {
      remote: socket.remote,
      local: socket.local,
      get pendingWriteBytes() {
        return socket.pendingWriteBytes
      },
      setHandlers: (handlers) =>
        socket.setHandlers({
          ...handlers,
          onData: this.#whileAlive(handlers.onData),
          onClose: (error) => {
            this.#sockets.delete(socket)
            if (!this.#isOver) handlers.onClose(error)
          },
        }),
      write: (chunks, onFlushed) => socket.write(chunks, onFlushed && this.#whileAlive(onFlushed)),
      pause: () => socket.pause(),
      resume: () => socket.resume(),
      end: () => socket.end(),
      destroy: () => socket.destroy(),
    }
  }

  #whileAlive<Args extends unknown[]>(callback: (...args: Args) => void): (...args: Args) => void {
    return (...args) => {
      if (!this.#isOver) callback(...args)
    }
  }
}
