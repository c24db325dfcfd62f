import { DiskError, type DiskErrorKind } from '../disk/disk.ts'
import type { SeededRandom } from './random.ts'
import { type Stored, StoredDirectory } from './stored-directory.ts'
import { StoredFile } from './stored-file.ts'

/**
 * The rules that a volume follows. Those of macOS and Windows ignore the case of names. Windows also rejects some renames
 * of open files, and its journal keeps one name of a renamed file in a crash.
 */
export type FileSystem = 'linux' | 'macos' | 'windows'

/** The stored content of one node's disk, without latency or injected faults. */
export class Volume {
  readonly fileSystem: FileSystem
  /** The handles that the running process has not closed. */
  readonly handles = new Set<{ readonly stored: StoredFile }>()
  readonly #root: StoredDirectory
  readonly #partsByPath = new Map<string, readonly string[]>()
  #sequence = 0
  #capacityBytes = Number.POSITIVE_INFINITY
  readonly #wallMs: () => number

  constructor(wallMs: () => number, fileSystem: FileSystem = 'linux') {
    this.fileSystem = fileSystem
    this.#wallMs = wallMs
    this.#root = new StoredDirectory(wallMs())
  }

  /** Writes beyond this many bytes fail as on a full disk. */
  setCapacity(capacityBytes: number): void {
    this.#capacityBytes = capacityBytes
  }

  get totalBytes(): number {
    return Math.min(this.#capacityBytes, 2 ** 40)
  }

  /** The free space. Usage is counted only if a capacity is set. */
  get usableBytes(): number {
    if (this.#capacityBytes === Number.POSITIVE_INFINITY) return 2 ** 40
    let usedBytes = 0
    for (const { file } of this.files()) usedBytes += file.allocatedBytes
    return Math.max(0, this.#capacityBytes - usedBytes)
  }

  /** Every file with its path, sorted. */
  *files(directory = this.#root, prefix = ''): IterableIterator<{ path: string; file: StoredFile }> {
    for (const [name, stored] of directory.entries()) {
      const path = `${prefix}/${name}`
      if (stored instanceof StoredFile) yield { path, file: stored }
      else yield* this.files(stored, path)
    }
  }

  /** Returns the current content of a file, for assertions in tests. */
  content(path: string): Uint8Array {
    const file = this.file(path, 'read')
    const content = new Uint8Array(file.sizeBytes)
    file.read(content, 0)
    return content
  }

  /** Flips one bit of a file on the drive. */
  flipBit(path: string, position: number, bit: number): void {
    this.file(path, 'rot').flipBit(position, bit)
  }

  /** Makes all changes durable, as a clean shutdown of the machine does. */
  settle(): void {
    for (const { file } of this.files()) file.makeSafe(file.syncPoint)
    for (const directory of this.#directories()) directory.makeSafe(this.syncPoint)
  }

  /** Simulates a power loss: unsynced changes are randomly lost, kept or torn. */
  crash(random: SeededRandom): void {
    this.#root.crash(random, new Map(), this.fileSystem === 'windows')
  }

  open(path: string, isCreating: boolean): StoredFile {
    const { directory, name } = this.#parentOf(path, 'open')
    const stored = directory.get(name)
    if (stored instanceof StoredFile) return stored
    if (stored !== undefined) throw failure('is-directory', 'open', path)
    if (!isCreating) throw failure('not-found', 'open', path)
    const file = new StoredFile(this.#wallMs())
    this.#link(directory, name, file)
    return file
  }

  file(path: string, operation: string): StoredFile {
    const stored = this.#resolve(path, operation)
    if (stored instanceof StoredFile) return stored
    throw failure('is-directory', operation, path)
  }

  directory(path: string, operation: string): StoredDirectory {
    const stored = this.#resolve(path, operation)
    if (stored instanceof StoredDirectory) return stored
    throw failure('not-directory', operation, path)
  }

  find(path: string): Stored | undefined {
    let stored: Stored | undefined = this.#root
    for (const name of this.#partsOf(path)) {
      if (!(stored instanceof StoredDirectory)) return undefined
      stored = stored.get(this.#spellingIn(stored, name))
    }
    return stored
  }

  makeDirectory(path: string): void {
    let directory = this.#root
    const names = partsOf(path)
    for (const [index, name] of names.entries()) {
      let next = directory.get(this.#spellingIn(directory, name))
      if (next === undefined) {
        next = new StoredDirectory(this.#wallMs())
        this.#link(directory, name, next)
      }
      if (next instanceof StoredFile) {
        throw failure(index === names.length - 1 ? 'exists' : 'not-directory', 'make directory', path)
      }
      directory = next
    }
  }

  rename(from: string, to: string): void {
    const source = this.#parentOf(from, 'rename')
    const stored = source.directory.get(source.name)
    if (stored === undefined) throw failure('not-found', 'rename', from)
    const target = this.#parentOf(to, 'rename')
    const replaced = target.directory.get(target.name)
    if (replaced === stored) return
    if (replaced instanceof StoredFile && stored instanceof StoredDirectory) {
      throw failure('not-directory', 'rename', from)
    }
    if (replaced instanceof StoredDirectory) {
      if (stored instanceof StoredFile) throw failure('is-directory', 'rename', from)
      if (!replaced.isEmpty) throw failure('exists', 'rename', from)
    }
    if (`${normalized(to)}/`.startsWith(`${normalized(from)}/`)) throw failure('io', 'rename', from)
    if (this.fileSystem === 'windows' && this.#hasOpenFile(stored instanceof StoredDirectory ? stored : replaced)) {
      throw failure('denied', 'rename', from)
    }
    this.#link(source.directory, source.name, undefined)
    this.#link(target.directory, target.name, stored)
  }

  remove(path: string): void {
    const stored = this.find(path)
    if (stored === undefined) return
    const { directory, name } = this.#parentOf(path, 'remove')
    if (stored instanceof StoredDirectory) {
      for (const [child] of stored.entries()) this.remove(`${path}/${child}`)
    }
    this.#link(directory, name, undefined)
  }

  /** A marker for all directory changes so far, to pass to `StoredDirectory.makeSafe`. */
  get syncPoint(): number {
    return this.#sequence
  }

  *#directories(directory = this.#root): IterableIterator<StoredDirectory> {
    yield directory
    for (const [, stored] of directory.entries()) {
      if (stored instanceof StoredDirectory) yield* this.#directories(stored)
    }
  }

  #link(directory: StoredDirectory, name: string, stored: Stored | undefined): void {
    this.#sequence += 1
    directory.modifiedMs = this.#wallMs()
    directory.set(name, stored, this.#sequence)
  }

  #partsOf(path: string): readonly string[] {
    let parts = this.#partsByPath.get(path)
    if (parts === undefined) {
      parts = partsOf(path)
      this.#partsByPath.set(path, parts)
    }
    return parts
  }

  #resolve(path: string, operation: string): Stored {
    const names = this.#partsOf(path)
    if (names.length === 0) return this.#root
    const { directory, name } = this.#parentOf(path, operation)
    const stored = directory.get(name)
    if (stored === undefined) throw failure('not-found', operation, path)
    return stored
  }

  #parentOf(path: string, operation: string): { directory: StoredDirectory; name: string } {
    const names = this.#partsOf(path)
    const name = names.at(-1)
    if (name === undefined) throw failure('is-directory', operation, path)
    let directory = this.#root
    for (const part of names.slice(0, -1)) {
      const next = directory.get(this.#spellingIn(directory, part))
      if (next === undefined) throw failure('not-found', operation, path)
      if (next instanceof StoredFile) throw failure('not-directory', operation, path)
      directory = next
    }
    return { directory, name: this.#spellingIn(directory, name) }
  }

  /** Returns the name of the entry that a name refers to, or the name itself if there is no such entry. */
  #spellingIn(directory: StoredDirectory, name: string): string {
    if (this.fileSystem === 'linux' || directory.get(name) !== undefined) return name
    return directory.entries().find(([other]) => other.toLowerCase() === name.toLowerCase())?.[0] ?? name
  }

  #hasOpenFile(stored: Stored | undefined): boolean {
    if (stored instanceof StoredDirectory) return stored.entries().some(([, child]) => this.#hasOpenFile(child))
    return [...this.handles].some((handle) => handle.stored === stored)
  }
}

function partsOf(path: string): string[] {
  const parts: string[] = []
  for (const part of path.split('/')) {
    if (part === '..') parts.pop()
    else if (part !== '' && part !== '.') parts.push(part)
  }
  return parts
}

function normalized(path: string): string {
  return partsOf(path).join('/')
}

function failure(kind: DiskErrorKind, operation: string, path: string): DiskError {
  return new DiskError(kind, { operation, path })
}
