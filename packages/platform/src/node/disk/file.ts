import fs from 'node:fs'
import { DiskError, type DiskFile } from '../../disk/disk.ts'
import type { Socket } from '../../network.ts'
import type { DirectWrites } from './direct-writes.ts'
import { diskError } from './disk-error.ts'
import { pageCache } from './page-cache.ts'
import type { SyncThreads } from './sync-threads.ts'

/** Looking a function up in the large `fs` object on every call is measurably slower. */
const { writeSync, writevSync } = fs

/** The largest number of buffers that `writev` accepts on all supported systems. */
const BUFFERS_PER_WRITE_MAX = 1024

/** Node rejects reads and writes of 2 GiB or more in one call. */
const BYTES_PER_READ_MAX = 2 ** 30

/**
 * An open file. It uses the callback API of `node:fs`, because a FileHandle allocates several promises and objects per
 * read, and this is the data path.
 *
 * The descriptor is closed only after the last operation on it has finished. Otherwise:
 * 1. A read waits for a thread of libuv's pool while `close` releases the descriptor.
 * 2. Another file is opened and gets the same descriptor.
 * 3. The read runs and returns bytes of the wrong file.
 */
export class NodeFile implements DiskFile {
  readonly path: string
  readonly #fd: number
  readonly #syncThreads: SyncThreads
  readonly #directWrites: DirectWrites
  #runningCount = 0
  /** The number of syncs and truncations in flight. They hold locks of the file system that a write may wait for. */
  #lockingCount = 0
  #closed: Promise<void> | undefined
  #onIdle: (() => void) | undefined
  #syncFailure: DiskError | undefined
  /** The error of a failed `writeNow`. The next `write` reports it, because the kernel may report an error only once. */
  #writeFailure: DiskError | undefined

  constructor(path: string, fd: number, syncThreads: SyncThreads, directWrites: DirectWrites) {
    this.path = path
    this.#fd = fd
    this.#syncThreads = syncThreads
    this.#directWrites = directWrites
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      if (!this.#begin('read', reject)) return
      let readBytes = 0
      const onRead = (error: Error | null, count: number) => {
        readBytes += count
        if (error !== null) {
          this.#end()
          reject(diskError('read', this.path, error))
        } else if (count === 0 || readBytes === target.length) {
          this.#end()
          resolve(readBytes)
        } else {
          next()
        }
      }
      const next = () => {
        const length = Math.min(target.length - readBytes, BYTES_PER_READ_MAX)
        fs.read(this.#fd, target, readBytes, length, position + readBytes, onRead)
      }
      next()
    })
  }

  readNow(target: Uint8Array, position: number): number {
    if (this.#closed !== undefined) throw this.#closedError('read')
    let readBytes = 0
    try {
      while (readBytes < target.length) {
        const length = Math.min(target.length - readBytes, BYTES_PER_READ_MAX)
        const count = fs.readSync(this.#fd, target, readBytes, length, position + readBytes)
        if (count === 0) break
        readBytes += count
      }
    } catch (error) {
      throw diskError('read', this.path, error)
    }
    return readBytes
  }

  isCached(position: number, sizeBytes: number): boolean {
    return this.#closed === undefined && (pageCache()?.holds(this.#fd, position, sizeBytes) ?? false)
  }

  sendNow({ descriptor }: Socket, position: number, sizeBytes: number): number {
    if (descriptor === undefined || this.#closed !== undefined) return 0
    return pageCache()?.send(descriptor, this.#fd, position, sizeBytes) ?? 0
  }

  write(buffers: readonly Uint8Array[], position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#writeFailure !== undefined) {
        reject(this.#writeFailure)
        this.#writeFailure = undefined
        return
      }
      if (!this.#begin('write', reject)) return
      let rest = buffers
      let restBytes = sizeOf(buffers)
      let restPosition = position
      const onWritten = (error: Error | null, count: number) => {
        if (error !== null || (count === 0 && restBytes > 0)) {
          this.#end()
          reject(diskError('write', this.path, error ?? new Error(`${restBytes} bytes were not written`)))
          return
        }
        restBytes -= count
        if (restBytes === 0) {
          this.#end()
          resolve()
          return
        }
        restPosition += count
        rest = withoutFirst(rest, count)
        next()
      }
      const next = () => {
        if (rest.length === 1) fs.write(this.#fd, rest[0]!, 0, undefined, restPosition, onWritten)
        else fs.writev(this.#fd, rest.slice(0, BUFFERS_PER_WRITE_MAX), restPosition, onWritten)
      }
      if (restBytes === 0) onWritten(null, 0)
      else next()
    })
  }

  writeNow(buffers: readonly Uint8Array[], position: number): boolean {
    if (this.#closed !== undefined || this.#lockingCount > 0) return false
    const startMs = performance.now()
    const sizeBytes = sizeOf(buffers)
    if (!this.#directWrites.isAllowed(startMs, sizeBytes)) return false
    try {
      const [first] = buffers
      const writtenBytes =
        first !== undefined && buffers.length === 1
          ? writeSync(this.#fd, first, 0, first.length, position)
          : writevSync(this.#fd, buffers, position)
      return writtenBytes === sizeBytes
    } catch (error) {
      this.#writeFailure = diskError('write', this.path, error)
      return false
    } finally {
      this.#directWrites.record(startMs, performance.now(), sizeBytes)
    }
  }

  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#syncFailure !== undefined) {
        reject(this.#syncFailure)
        return
      }
      if (!this.#begin('sync', reject)) return
      this.#lockingCount += 1
      this.#syncThreads.syncFile(this.#fd, this.path).then(
        () => {
          this.#lockingCount -= 1
          this.#end()
          resolve()
        },
        (error: DiskError) => {
          // Linux marks pages clean even if writing them failed, so a second fsync would falsely succeed. Every later
          // sync of this file fails with the first error instead.
          this.#syncFailure ??= error
          this.#lockingCount -= 1
          this.#end()
          reject(error)
        },
      )
    })
  }

  truncate(sizeBytes: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (!this.#begin('truncate', reject)) return
      this.#lockingCount += 1
      fs.ftruncate(this.#fd, sizeBytes, (error) => {
        this.#lockingCount -= 1
        this.#end()
        if (error === null) resolve()
        else reject(diskError('truncate', this.path, error))
      })
    })
  }

  sizeBytes(): Promise<number> {
    return new Promise((resolve, reject) => {
      if (!this.#begin('stat', reject)) return
      fs.fstat(this.#fd, (error, status) => {
        this.#end()
        if (error === null) resolve(status.size)
        else reject(diskError('stat', this.path, error))
      })
    })
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve, reject) => {
      const close = () => {
        fs.close(this.#fd, (error) => {
          if (error) reject(diskError('close', this.path, error))
          else resolve()
        })
      }
      if (this.#runningCount === 0) close()
      else this.#onIdle = close
    })
    return this.#closed
  }

  #begin(operation: string, reject: (error: DiskError) => void): boolean {
    if (this.#closed !== undefined) {
      reject(this.#closedError(operation))
      return false
    }
    this.#runningCount += 1
    return true
  }

  #end(): void {
    this.#runningCount -= 1
    if (this.#runningCount === 0) this.#onIdle?.()
  }

  #closedError(operation: string): DiskError {
    return new DiskError('closed', { operation, path: this.path })
  }
}

function sizeOf(buffers: readonly Uint8Array[]): number {
  let sizeBytes = 0
  for (const buffer of buffers) sizeBytes += buffer.length
  return sizeBytes
}

/** Returns the buffers without their first `count` bytes. */
function withoutFirst(buffers: readonly Uint8Array[], count: number): Uint8Array[] {
  let index = 0
  let leftBytes = count
  while (leftBytes >= buffers[index]!.length) {
    leftBytes -= buffers[index]!.length
    index += 1
  }
  const rest = buffers.slice(index)
  rest[0] = rest[0]!.subarray(leftBytes)
  return rest
}
