import { type DirectoryEntry, type Disk, DiskError, type DiskFile } from '@ottla/platform'
import { missingObject, RemoteStorageError } from '../errors.ts'
import {
  allocate,
  type ByteRange,
  type ObjectContent,
  type ObjectEntry,
  type ObjectStore,
  piecesOf,
} from './object-store.ts'

const PARTIAL_SUFFIX = '.partial'
/** A long write is synced in steps, because one large flush would delay the appends to logs on the same device. */
const SYNC_BYTES = 16 * 1024 * 1024
const CREATE_ATTEMPTS = 5

/** An object store in a directory, such as a network file system. A key is a path relative to the directory. */
export class DirectoryObjectStore implements ObjectStore {
  readonly location: string
  readonly isFileSystem = true
  readonly #disk: Disk

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.location = directory.replace(/(?<=.)\/+$/, '')
  }

  async put(key: string, content: ObjectContent, signal?: AbortSignal): Promise<void> {
    const path = this.#pathOf(key)
    const parents = this.#parentsOf(key)
    // Wrap only the store's errors. An error from reading the local log must reach the caller unchanged.
    const guard = <T>(work: Promise<T>) => work.catch((error) => Promise.reject(translate(error, 'write', key)))
    const file = await guard(this.#create(path + PARTIAL_SUFFIX, parents[0] ?? this.location))
    try {
      await guard(file.truncate(0))
      let position = 0
      let syncedPosition = 0
      for await (const piece of piecesOf(content)) {
        signal?.throwIfAborted()
        if (piece.length > 0) await guard(file.write([piece], position))
        position += piece.length
        if (position - syncedPosition < SYNC_BYTES) continue
        await guard(file.sync())
        syncedPosition = position
      }
      await guard(file.sync())
    } catch (error) {
      // If the clean-up fails too, `delete` removes the partial file later.
      await Promise.allSettled([file.close().then(() => this.#disk.remove(path + PARTIAL_SUFFIX))])
      throw error
    }
    await guard(file.close())
    await guard(this.#disk.rename(path + PARTIAL_SUFFIX, path))
    for (const directory of [...parents, this.location]) await guard(this.#disk.syncDirectory(directory))
  }

  async create(key: string, bytes: Uint8Array): Promise<boolean> {
    const disk = this.#disk
    if (!disk.createExclusively)
      throw new RemoteStorageError('settings', `${this.location} cannot create files atomically`)
    const directories = [...this.#parentsOf(key), this.location]
    try {
      await disk.makeDirectory(directories[0]!)
      await disk.createExclusively(this.#pathOf(key), bytes)
      for (const directory of directories) await disk.syncDirectory(directory)
      return true
    } catch (error) {
      if (error instanceof DiskError && error.kind === 'exists' && error.operation === 'create') return false
      throw translate(error, 'write', key)
    }
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array> {
    try {
      const file = await this.#disk.open(this.#pathOf(key), 'read')
      try {
        const target = range?.target ?? allocate(range?.sizeBytes ?? (await file.sizeBytes()))
        return target.subarray(0, await file.read(target, range?.position ?? 0))
      } finally {
        await file.close()
      }
    } catch (error) {
      throw isNotFound(error) ? missingObject(key, error) : translate(error, 'read', key)
    }
  }

  async delete(key: string): Promise<void> {
    const path = this.#pathOf(key)
    try {
      await this.#disk.remove(path + PARTIAL_SUFFIX)
      await this.#disk.remove(path)
      for (const directory of [...this.#parentsOf(key), this.location]) {
        if (directory !== this.location && (await this.#disk.removeEmptyDirectory?.(directory))) continue
        if (await this.#syncIfExists(directory)) return
      }
    } catch (error) {
      throw translate(error, 'delete', key)
    }
  }

  async *list(prefix: string): AsyncGenerator<ObjectEntry> {
    try {
      yield* this.#walk(prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix)
    } catch (error) {
      throw translate(error, 'list', prefix)
    }
  }

  async *#walk(directory: string, prefix: string): AsyncGenerator<ObjectEntry> {
    const entries: DirectoryEntry[] = await this.#disk.list(this.#pathOf(directory)).catch((error) => {
      if (isNotFound(error)) return []
      throw error
    })
    for (const { name, kind } of entries) {
      const key = directory + name
      if (!key.startsWith(prefix)) continue
      if (kind === 'directory') {
        yield* this.#walk(`${key}/`, prefix)
        continue
      }
      const status = await this.#disk.stat(this.#pathOf(key))
      if (status !== undefined) yield { key, sizeBytes: status.sizeBytes, modifiedMs: status.modifiedMs }
    }
  }

  async #create(path: string, directory: string): Promise<DiskFile> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#disk.makeDirectory(directory)
        return await this.#disk.open(path, 'create')
      } catch (error) {
        // A concurrent `delete` can remove the directory while it is still empty.
        if (!isNotFound(error) || attempt === CREATE_ATTEMPTS) throw error
      }
    }
  }

  async #syncIfExists(directory: string): Promise<boolean> {
    try {
      await this.#disk.syncDirectory(directory)
      return true
    } catch (error) {
      if (isNotFound(error)) return false
      throw error
    }
  }

  #pathOf(key: string): string {
    // Keys contain names from the metadata topic, to which clients can write.
    if (key.split(/[/\\]/).includes('..') || key.includes('\0')) {
      throw new RemoteStorageError('denied', `the key ${JSON.stringify(key)} is not a path inside ${this.location}`)
    }
    return [this.location, ...key.split('/').filter((part) => part !== '')].join('/')
  }

  /** Returns the directories between the object and the store's own directory, innermost first. */
  #parentsOf(key: string): string[] {
    const parts = key.split('/').filter((part) => part !== '' && part !== '.')
    return parts.slice(1).map((_, index) => this.#pathOf(parts.slice(0, -1 - index).join('/')))
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof DiskError && error.kind === 'not-found'
}

function translate(error: unknown, action: string, key: string): unknown {
  if (!(error instanceof DiskError)) return error
  const reason = error.cause instanceof Error ? error.cause.message : error.message
  const isWrongPath = error.kind === 'exists' || error.kind === 'not-directory'
  const kind = error.kind === 'denied' ? 'denied' : isWrongPath ? 'settings' : 'unavailable'
  return new RemoteStorageError(kind, `cannot ${action} ${key}: ${reason}`, { cause: error })
}
