import fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { DirectoryEntry, Disk, DiskFile, FileStatus, OpenMode } from '../../disk/disk.ts'
import { codeOf } from '../system-error.ts'
import { findBlockBytes } from './block-size.ts'
import { DirectWrites } from './direct-writes.ts'
import { diskError } from './disk-error.ts'
import { NodeFile } from './file.ts'
import { openFilesLimit } from './open-files-limit.ts'
import { SyncThreads } from './sync-threads.ts'

export interface NodeDiskOptions {
  /**
   * The number of concurrent fsyncs, which is exceeded only under a large backlog. Each runs on its own lazily started
   * thread.
   */
  syncThreadsMax?: number
}

const { O_CREAT, O_RDONLY, O_RDWR } = fs.constants

/** Logs hold users' data, and the metadata log holds passwords: only the owner may read a new file. */
const FILE_MODE = 0o600

const IS_WINDOWS = process.platform === 'win32'
/** On Windows, a short read or a virus scanner blocks a rename. The attempts take half a second in all. */
const RENAME_ATTEMPTS_MAX = 9

const flagsByMode: Record<OpenMode, number> = {
  read: O_RDONLY,
  'read-write': O_RDWR,
  create: O_RDWR | O_CREAT,
}

/**
 * All disks share these by default, because a disk is never closed and its threads would stay. There are two, so that a
 * short sync of the metadata log does not wait for the sync of a full segment.
 */
const sharedSyncThreads = new SyncThreads(2)

/** The real file system. */
export class NodeDisk implements Disk {
  readonly openFilesMax = openFilesLimit()
  readonly threadCount = Number(process.env.UV_THREADPOOL_SIZE) || 4
  #syncThreads: SyncThreads
  readonly #directWrites = new DirectWrites()

  constructor({ syncThreadsMax }: NodeDiskOptions = {}) {
    this.#syncThreads = syncThreadsMax === undefined ? sharedSyncThreads : new SyncThreads(syncThreadsMax)
  }

  withOwnSyncs(): Disk {
    const disk = new NodeDisk()
    disk.#syncThreads = new SyncThreads(2, 0)
    return disk
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    return new Promise((resolve, reject) => {
      fs.open(path, flagsByMode[mode], FILE_MODE, (error, fd) => {
        if (error === null) resolve(new NodeFile(path, fd, this.#syncThreads, this.#directWrites))
        else reject(diskError('open', path, error))
      })
    })
  }

  readFile(path: string): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      fs.readFile(path, (error, content) => {
        if (error === null) resolve(content)
        else reject(diskError('read', path, error))
      })
    })
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    const found = await new Promise<fs.Dirent[]>((resolve, reject) => {
      fs.readdir(path, { withFileTypes: true }, (error, entries) => {
        if (error === null) resolve(entries)
        else reject(diskError('list', path, error))
      })
    })
    const entries: DirectoryEntry[] = []
    for (const { name, isDirectory } of await Promise.all(found.map((entry) => this.#resolveEntry(path, entry)))) {
      entries.push({ name, kind: isDirectory ? 'directory' : 'file' })
    }
    return entries.sort((left, right) => (left.name < right.name ? -1 : 1))
  }

  makeDirectory(path: string): Promise<void> {
    return new Promise((resolve, reject) => {
      fs.mkdir(path, { recursive: true }, (error) => {
        if (error === null) resolve()
        else reject(diskError('make directory', path, error))
      })
    })
  }

  async rename(from: string, to: string): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      const error = await new Promise<Error | null>((resolve) => fs.rename(from, to, resolve))
      if (error === null) return
      const mayBeOpen = IS_WINDOWS && ['EPERM', 'EBUSY'].includes(codeOf(error) ?? '')
      if (!mayBeOpen || attempt === RENAME_ATTEMPTS_MAX) throw diskError('rename', from, error)
      await new Promise((resolve) => setTimeout(resolve, 2 ** attempt))
    }
  }

  async createExclusively(path: string, bytes: Uint8Array): Promise<void> {
    const draft = `${path}.${crypto.randomUUID()}.tmp`
    try {
      await fs.promises.writeFile(draft, bytes, { flush: true })
      // Unlike a rename, a link never replaces a file.
      await fs.promises.link(draft, path)
    } catch (error) {
      throw diskError('create', path, error)
    } finally {
      await this.remove(draft)
    }
  }

  remove(path: string): Promise<void> {
    return new Promise((resolve, reject) => {
      fs.rm(path, { recursive: true, force: true }, (error) => {
        if (error === null) resolve()
        else reject(diskError('remove', path, error))
      })
    })
  }

  removeEmptyDirectory(path: string): Promise<boolean> {
    return new Promise((resolve, reject) => {
      fs.rmdir(path, (error) => {
        if (error === null) resolve(true)
        else if (['ENOTEMPTY', 'EEXIST', 'ENOENT', 'ENOTDIR', 'EBUSY'].includes(codeOf(error) ?? '')) resolve(false)
        else reject(diskError('remove', path, error))
      })
    })
  }

  stat(path: string): Promise<FileStatus | undefined> {
    return new Promise((resolve, reject) => {
      fs.stat(path, (error, status) => {
        if (error === null) {
          resolve({
            kind: status.isDirectory() ? 'directory' : 'file',
            sizeBytes: status.size,
            modifiedMs: Math.trunc(status.mtimeMs),
          })
        } else if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') {
          resolve(undefined)
        } else {
          reject(diskError('stat', path, error))
        }
      })
    })
  }

  async ignoresCase(path: string): Promise<boolean> {
    return (await this.stat(path.replace(/[^/\\]+$/, (name) => name.toUpperCase()))) !== undefined
  }

  async followLinks(path: string): Promise<string> {
    try {
      // This rejects a cycle of links.
      await fs.promises.stat(path).catch((error) => codeOf(error) === 'ENOENT' || Promise.reject(error))
      let file = path
      while (fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink())
        file = resolve(await fs.promises.realpath(dirname(file)), await fs.promises.readlink(file))
      return file
    } catch (error) {
      throw diskError('stat', path, error)
    }
  }

  syncDirectory(path: string): Promise<void> {
    return this.#syncThreads.syncDirectory(path)
  }

  async replace(path: string, bytes: Uint8Array): Promise<void> {
    if (!IS_WINDOWS) return this.#syncThreads.replaceFile(path, bytes)
    await this.overwrite(`${path}.tmp`, bytes)
    await this.rename(`${path}.tmp`, path)
  }

  overwrite(path: string, bytes: Uint8Array): Promise<void> {
    return this.#syncThreads.overwriteFile(path, bytes)
  }

  space(path: string): Promise<{ totalBytes: number; usableBytes: number }> {
    return new Promise((resolve, reject) => {
      fs.statfs(path, (error, status) => {
        if (error === null) {
          const blockBytes = findBlockBytes(path, status)
          resolve({ totalBytes: status.blocks * blockBytes, usableBytes: status.bavail * blockBytes })
        } else {
          reject(diskError('space', path, error))
        }
      })
    })
  }

  /** A symbolic link has the kind of its target. A dangling link counts as a file. */
  async #resolveEntry(directory: string, entry: fs.Dirent): Promise<{ name: string; isDirectory: boolean }> {
    if (!entry.isSymbolicLink()) return { name: entry.name, isDirectory: entry.isDirectory() }
    const status = await this.stat(`${directory}/${entry.name}`)
    return { name: entry.name, isDirectory: status?.kind === 'directory' }
  }
}
