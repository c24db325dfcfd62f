import { assert } from '../assert.ts'
import {
  type DirectoryEntry,
  type Disk,
  DiskError,
  type DiskErrorKind,
  type DiskFile,
  type FileStatus,
  type OpenMode,
} from '../disk/disk.ts'
import { type DiskDevice, firstOf, type PendingWrite } from './disk-device.ts'
import type { DiskOperation } from './disk-faults.ts'
import type { Incarnation } from './incarnation.ts'
import { StoredFile } from './stored-file.ts'

/** The real disk makes as many attempts on Windows, where a short read blocks a rename. */
const RENAME_ATTEMPTS_MAX = 9

/** The disk as one process sees it. */
export class SimulatedDisk implements Disk {
  readonly #incarnation: Incarnation
  readonly #device: DiskDevice

  constructor(incarnation: Incarnation, device: DiskDevice) {
    this.#incarnation = incarnation
    this.#device = device
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.#perform('open', path, () => {
      const stored = this.#device.volume.open(path, mode === 'create')
      return new SimulatedFile({
        path,
        stored,
        isWritable: mode !== 'read',
        incarnation: this.#incarnation,
        device: this.#device,
      })
    })
  }

  readFile(path: string): Promise<Uint8Array> {
    return this.#perform('read', path, () => this.#device.volume.content(path))
  }

  list(path: string): Promise<DirectoryEntry[]> {
    return this.#perform('list', path, () =>
      this.#device.volume
        .directory(path, 'list')
        .entries()
        .map(([name, { kind }]) => ({ name, kind })),
    )
  }

  makeDirectory(path: string): Promise<void> {
    return this.#perform('make directory', path, () => this.#device.volume.makeDirectory(path))
  }

  rename(from: string, to: string): Promise<void> {
    const { volume } = this.#device
    const rename = () => this.#perform('rename', from, () => volume.rename(from, to))
    return volume.fileSystem === 'windows' ? this.#retryWhileOpen(rename) : rename()
  }

  remove(path: string): Promise<void> {
    return this.#perform('remove', path, () => this.#device.volume.remove(path))
  }

  stat(path: string): Promise<FileStatus | undefined> {
    return this.#perform('stat', path, () => {
      const stored = this.#device.volume.find(path)
      if (stored === undefined) return undefined
      const sizeBytes = stored instanceof StoredFile ? stored.sizeBytes : 0
      return { kind: stored.kind, sizeBytes, modifiedMs: stored.modifiedMs }
    })
  }

  async ignoresCase(): Promise<boolean> {
    return this.#device.volume.fileSystem !== 'linux'
  }

  syncDirectory(path: string): Promise<void> {
    const { volume } = this.#device
    const { syncPoint } = volume
    return this.#perform('sync directory', path, () => {
      volume.directory(path, 'sync directory').makeSafe(syncPoint)
    })
  }

  space(path: string): Promise<{ totalBytes: number; usableBytes: number }> {
    return this.#perform('space', path, () => {
      const { volume } = this.#device
      if (volume.find(path) === undefined) throw new DiskError('not-found', { operation: 'space', path })
      return { totalBytes: volume.totalBytes, usableBytes: volume.usableBytes }
    })
  }

  async #retryWhileOpen(rename: () => Promise<void>): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await rename()
      } catch (error) {
        if (!(error instanceof DiskError) || error.kind !== 'denied' || attempt === RENAME_ATTEMPTS_MAX) throw error
      }
      await this.#incarnation.perform(2 ** attempt, 'disk rename waits', () => undefined)
    }
  }

  #perform<Result>(operation: DiskOperation, path: string, perform: () => Result): Promise<Result> {
    if (this.#incarnation.isOver) return new Promise(() => undefined)
    const start = () =>
      this.#incarnation.perform(this.#device.delayOf(operation), `disk ${operation}`, () => {
        const kind = this.#device.faults.strike(operation, path)
        if (kind !== undefined) throw injected(kind, operation, path)
        return perform()
      })
    return this.#device.faults.afterHang(operation, path, start)
  }
}

interface FileParts {
  path: string
  stored: StoredFile
  isWritable: boolean
  incarnation: Incarnation
  device: DiskDevice
}

class SimulatedFile implements DiskFile {
  readonly path: string
  readonly stored: StoredFile
  readonly #isWritable: boolean
  readonly #incarnation: Incarnation
  readonly #device: DiskDevice
  #runningCount = 0
  #closed: Promise<void> | undefined
  #onIdle: (() => void) | undefined
  #syncFailure: DiskError | undefined

  constructor({ path, stored, isWritable, incarnation, device }: FileParts) {
    this.path = path
    this.stored = stored
    this.#isWritable = isWritable
    this.#incarnation = incarnation
    this.#device = device
    device.volume.handles.add(this)
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.#run('read', () => this.stored.read(target, position))
  }

  readNow(target: Uint8Array, position: number): number {
    if (this.#closed !== undefined) throw this.#failure('closed', 'read')
    const kind = this.#device.faults.strike('read', this.path)
    if (kind !== undefined) throw injected(kind, 'read', this.path)
    return this.stored.read(target, position)
  }

  write(buffers: readonly Uint8Array[], position: number): Promise<void> {
    const write: PendingWrite = { file: this.stored, buffers, position }
    // Track in-flight writes, because a kill can leave them partly done.
    if (this.#closed === undefined && !this.#incarnation.isOver) this.#device.pendingWrites.add(write)
    return this.#run(
      'write',
      () => {
        this.#device.pendingWrites.delete(write)
        if (!this.#isWritable) throw this.#failure('denied', 'write')
        this.#writeUpToCapacity(write)
      },
      () => this.#device.pendingWrites.delete(write),
    )
  }

  writeNow(buffers: readonly Uint8Array[], position: number): boolean {
    if (this.#closed !== undefined || this.#incarnation.isOver || !this.#isWritable) return false
    const sizeBytes = buffers.reduce((sum, buffer) => sum + buffer.length, 0)
    if (sizeBytes > this.#device.volume.usableBytes || !this.#device.acceptsDirectWrite()) return false
    this.#device.write({ file: this.stored, buffers, position })
    return true
  }

  sync(): Promise<void> {
    if (this.#syncFailure !== undefined) return Promise.reject(this.#syncFailure)
    // Writes that complete while this sync is in flight are not guaranteed to be durable.
    const { syncPoint } = this.stored
    return this.#run(
      'sync',
      () => this.stored.makeSafe(syncPoint),
      (error) => {
        this.#syncFailure ??= error
        this.stored.forgetToMakeSafe(syncPoint)
      },
    )
  }

  truncate(sizeBytes: number): Promise<void> {
    assert(Number.isSafeInteger(sizeBytes) && sizeBytes >= 0, `no file has ${sizeBytes} bytes`)
    return this.#run('truncate', () => {
      if (!this.#isWritable) throw this.#failure('denied', 'truncate')
      this.stored.truncate(sizeBytes)
      this.#device.touch(this.stored)
    })
  }

  sizeBytes(): Promise<number> {
    return this.#run('stat', () => this.stored.sizeBytes)
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      const close = () =>
        this.#incarnation.schedule(this.#device.delayOf('open'), 'disk close', () => {
          this.#device.volume.handles.delete(this)
          resolve()
        })
      if (this.#runningCount === 0) close()
      else this.#onIdle = close
    })
    return this.#closed
  }

  /** Runs a file operation after its latency. `onFault` sees an injected error before the caller does. */
  #run<Result>(operation: DiskOperation, perform: () => Result, onFault?: (error: DiskError) => void): Promise<Result> {
    if (this.#incarnation.isOver) return new Promise(() => undefined)
    if (this.#closed !== undefined) return Promise.reject(this.#failure('closed', operation))
    this.#runningCount += 1
    const start = () =>
      this.#incarnation.perform(this.#device.delayOf(operation), `disk ${operation}`, () => {
        this.#runningCount -= 1
        if (this.#runningCount === 0) this.#onIdle?.()
        const kind = this.#device.faults.strike(operation, this.path)
        if (kind !== undefined) {
          const error = injected(kind, operation, this.path)
          onFault?.(error)
          throw error
        }
        return perform()
      })
    return this.#device.faults.afterHang(operation, this.path, start)
  }

  /** Performs a write. If the disk is full, writes the part that fits and throws. */
  #writeUpToCapacity(write: PendingWrite): void {
    const sizeBytes = write.buffers.reduce((sum, buffer) => sum + buffer.length, 0)
    const takenBytes = this.stored.fittingBytes(write.position, sizeBytes, this.#device.volume.usableBytes)
    if (takenBytes === sizeBytes) {
      this.#device.write(write)
      return
    }
    this.#device.write({ ...write, buffers: firstOf(write.buffers, takenBytes) })
    throw this.#failure('full', 'write')
  }

  #failure(kind: DiskErrorKind, operation: string): DiskError {
    return new DiskError(kind, { operation, path: this.path })
  }
}

function injected(kind: DiskErrorKind, operation: string, path: string): DiskError {
  return new DiskError(kind, { operation, path, cause: new Error('injected by the simulated world') })
}
