import type { Clock } from '../clock.ts'
import { SparseBytes } from '../simulated/sparse-bytes.ts'
import {
  type DirectoryEntry,
  type Disk,
  DiskError,
  type DiskErrorKind,
  type DiskFile,
  type FileStatus,
  type OpenMode,
} from './disk.ts'

interface File {
  readonly kind: 'file'
  readonly content: SparseBytes
  modifiedMs: number
}

interface Folder {
  readonly kind: 'directory'
  readonly entries: Map<string, File | Folder>
  modifiedMs: number
}

const TOTAL_BYTES = 2 ** 40

/** An in-memory disk. Unlike the simulated disk, it has no latency, stores each byte once and never crashes. */
export class MemoryDisk implements Disk {
  readonly #clock: Pick<Clock, 'now'>
  readonly #root: Folder

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
    this.#root = this.#newFolder()
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const { folder, name } = this.#parentOf(path, 'open')
    if (mode === 'create' && !folder.entries.has(name)) {
      folder.entries.set(name, { kind: 'file', content: new SparseBytes(), modifiedMs: this.#clock.now() })
    }
    return new MemoryFile(path, this.#file(path, 'open'), mode, this.#clock)
  }

  async readFile(path: string): Promise<Uint8Array> {
    const { content } = this.#file(path, 'read')
    const bytes = new Uint8Array(content.sizeBytes)
    content.read(bytes, 0)
    return bytes
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    const { entries } = this.#folder(namesOf(path), 'list', path)
    return [...entries.keys()].sort().map((name) => ({ name, kind: entries.get(name)!.kind }))
  }

  async makeDirectory(path: string): Promise<void> {
    const names = namesOf(path)
    let folder = this.#root
    for (const [index, name] of names.entries()) {
      const next = folder.entries.get(name) ?? this.#newFolder()
      if (next.kind === 'file') fail(index === names.length - 1 ? 'exists' : 'not-directory', 'make directory', path)
      folder.entries.set(name, next)
      folder = next
    }
  }

  async rename(from: string, to: string): Promise<void> {
    const source = this.#parentOf(from, 'rename')
    const target = this.#parentOf(to, 'rename')
    const moved = source.folder.entries.get(source.name) ?? fail('not-found', 'rename', from)
    const replaced = target.folder.entries.get(target.name)
    if (replaced === moved) return
    if (replaced !== undefined && replaced.kind !== moved.kind) {
      fail(moved.kind === 'file' ? 'is-directory' : 'not-directory', 'rename', from)
    }
    if (replaced?.kind === 'directory' && replaced.entries.size > 0) fail('exists', 'rename', from)
    if (namesOf(from).every((name, index) => namesOf(to)[index] === name)) fail('io', 'rename', from)
    source.folder.entries.delete(source.name)
    target.folder.entries.set(target.name, moved)
  }

  async remove(path: string): Promise<void> {
    if (this.#find(path) === undefined) return
    const { folder, name } = this.#parentOf(path, 'remove')
    folder.entries.delete(name)
  }

  async stat(path: string): Promise<FileStatus | undefined> {
    const found = this.#find(path)
    if (found === undefined) return undefined
    const { kind, modifiedMs } = found
    return { kind, modifiedMs, sizeBytes: kind === 'file' ? found.content.sizeBytes : 0 }
  }

  async syncDirectory(path: string): Promise<void> {
    this.#folder(namesOf(path), 'sync directory', path)
  }

  async space(path: string): Promise<{ totalBytes: number; usableBytes: number }> {
    if (this.#find(path) === undefined) fail('not-found', 'space', path)
    return { totalBytes: TOTAL_BYTES, usableBytes: TOTAL_BYTES }
  }

  #newFolder(): Folder {
    return { kind: 'directory', entries: new Map(), modifiedMs: this.#clock.now() }
  }

  #find(path: string): File | Folder | undefined {
    let found: File | Folder | undefined = this.#root
    for (const name of namesOf(path)) found = found?.kind === 'directory' ? found.entries.get(name) : undefined
    return found
  }

  #file(path: string, operation: string): File {
    const { folder, name } = this.#parentOf(path, operation)
    const found = folder.entries.get(name) ?? fail('not-found', operation, path)
    return found.kind === 'file' ? found : fail('is-directory', operation, path)
  }

  #folder(names: readonly string[], operation: string, path: string): Folder {
    let folder = this.#root
    for (const name of names) {
      const next = folder.entries.get(name) ?? fail('not-found', operation, path)
      folder = next.kind === 'directory' ? next : fail('not-directory', operation, path)
    }
    return folder
  }

  #parentOf(path: string, operation: string): { folder: Folder; name: string } {
    const names = namesOf(path)
    const name = names.pop() ?? fail('is-directory', operation, path)
    return { folder: this.#folder(names, operation, path), name }
  }
}

class MemoryFile implements DiskFile {
  readonly path: string
  readonly #file: File
  readonly #mode: OpenMode
  readonly #clock: Pick<Clock, 'now'>
  #isClosed = false

  constructor(path: string, file: File, mode: OpenMode, clock: Pick<Clock, 'now'>) {
    this.path = path
    this.#file = file
    this.#mode = mode
    this.#clock = clock
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    return this.readNow(target, position)
  }

  readNow(target: Uint8Array, position: number): number {
    return this.#content('read').read(target, position)
  }

  async write(buffers: readonly Uint8Array[], position: number): Promise<void> {
    const content = this.#contentToChange('write')
    let next = position
    for (const buffer of buffers) {
      content.write(buffer, next)
      next += buffer.length
    }
  }

  async sync(): Promise<void> {
    this.#content('sync')
  }

  async truncate(sizeBytes: number): Promise<void> {
    this.#contentToChange('truncate').truncate(sizeBytes)
  }

  async sizeBytes(): Promise<number> {
    return this.#content('stat').sizeBytes
  }

  async close(): Promise<void> {
    this.#isClosed = true
  }

  #content(operation: string): SparseBytes {
    return this.#isClosed ? fail('closed', operation, this.path) : this.#file.content
  }

  #contentToChange(operation: string): SparseBytes {
    const content = this.#content(operation)
    if (this.#mode === 'read') fail('denied', operation, this.path)
    this.#file.modifiedMs = this.#clock.now()
    return content
  }
}

function namesOf(path: string): string[] {
  return path.split('/').filter((name) => name !== '' && name !== '.')
}

function fail(kind: DiskErrorKind, operation: string, path: string): never {
  throw new DiskError(kind, { operation, path })
}
