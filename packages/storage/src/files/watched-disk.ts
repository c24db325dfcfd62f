import type { Disk, DiskFile, OpenMode, Socket } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'
import { WatchedDirectory } from './watched-directory.ts'

/**
 * Wraps a disk to find the log directories whose calls hang. An overdue call is never rejected, because a write can
 * still land. Its log keeps waiting for it, and so cannot truncate or reuse the file.
 */
export class WatchedDisk implements Disk {
  readonly openFilesMax: number | undefined
  readonly replace: Disk['replace']
  readonly overwrite: Disk['overwrite']
  readonly ignoresCase: NonNullable<Disk['ignoresCase']>
  readonly directories: readonly WatchedDirectory[]
  readonly #elsewhere: WatchedDirectory

  /** With `isIsolated`, a directory has its own sync threads, and gets only a part of the other threads. */
  constructor(disk: Disk, paths: readonly string[], isIsolated: boolean) {
    const threads = isIsolated && disk.threadCount !== undefined ? { count: disk.threadCount, usedCount: 0 } : undefined
    this.openFilesMax = disk.openFilesMax
    // The longest path comes first, because one directory may be mounted inside another.
    this.directories = paths
      .toSorted((left, right) => right.length - left.length)
      .map((path) => new WatchedDirectory(path, (isIsolated && disk.withOwnSyncs?.()) || disk, threads))
    this.#elsewhere = new WatchedDirectory('', disk)
    this.ignoresCase = (path) => this.#run(path, async (own) => (await own.ignoresCase?.(path)) === true)
    this.replace = disk.replace && ((path, bytes) => this.#sync(path, (own) => own.replace!(path, bytes)))
    this.overwrite = disk.overwrite && ((path, bytes) => this.#sync(path, (own) => own.overwrite!(path, bytes)))
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    return new WatchedFile(await this.#run(path, (disk) => disk.open(path, mode)), this.#directoryOf(path))
  }

  readFile(path: string): ReturnType<Disk['readFile']> {
    return this.#run(path, (disk) => disk.readFile(path))
  }

  list(path: string): ReturnType<Disk['list']> {
    return this.#run(path, (disk) => disk.list(path))
  }

  makeDirectory(path: string): ReturnType<Disk['makeDirectory']> {
    return this.#run(path, (disk) => disk.makeDirectory(path))
  }

  remove(path: string): ReturnType<Disk['remove']> {
    return this.#run(path, (disk) => disk.remove(path))
  }

  stat(path: string): ReturnType<Disk['stat']> {
    return this.#run(path, (disk) => disk.stat(path))
  }

  space(path: string): ReturnType<Disk['space']> {
    return this.#run(path, (disk) => disk.space(path))
  }

  rename(from: string, to: string): ReturnType<Disk['rename']> {
    return this.#run(from, (disk) => disk.rename(from, to))
  }

  syncDirectory(path: string): ReturnType<Disk['syncDirectory']> {
    return this.#sync(path, (disk) => disk.syncDirectory(path))
  }

  #run<T>(path: string, call: (disk: Disk) => Promise<T>): Promise<T> {
    const directory = this.#directoryOf(path)
    return directory.run(path, () => call(directory.disk))
  }

  #sync<T>(path: string, call: (disk: Disk) => Promise<T>): Promise<T> {
    const directory = this.#directoryOf(path)
    return directory.watch(path, call(directory.disk))
  }

  #directoryOf(path: string): WatchedDirectory {
    return this.directories.find((each) => `${path}/`.startsWith(joinPath(each.path, ''))) ?? this.#elsewhere
  }
}

/** The calls that run on the main thread are declined while the directory is stalled. */
class WatchedFile implements DiskFile {
  readonly path: string
  readonly #file: DiskFile
  readonly #directory: WatchedDirectory

  constructor(file: DiskFile, directory: WatchedDirectory) {
    this.path = file.path
    this.#file = file
    this.#directory = directory
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.#directory.run(this.path, () => this.#file.read(target, position))
  }

  readNow(target: Uint8Array, position: number): number {
    return this.#file.readNow(target, position)
  }

  isCached(position: number, sizeBytes: number): boolean {
    return !this.#directory.isStalled && this.#file.isCached?.(position, sizeBytes) === true
  }

  sendNow(socket: Socket, position: number, sizeBytes: number): number {
    return this.#file.sendNow?.(socket, position, sizeBytes) ?? 0
  }

  write(buffers: readonly Uint8Array[], position: number): Promise<void> {
    return this.#directory.run(this.path, () => this.#file.write(buffers, position))
  }

  writeNow(buffers: readonly Uint8Array[], position: number): boolean {
    return !this.#directory.isStalled && this.#file.writeNow?.(buffers, position) === true
  }

  sync(): Promise<void> {
    return this.#directory.watch(this.path, this.#file.sync())
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#directory.run(this.path, () => this.#file.truncate(sizeBytes))
  }

  sizeBytes(): Promise<number> {
    return this.#directory.run(this.path, () => this.#file.sizeBytes())
  }

  close(): Promise<void> {
    return this.#directory.run(this.path, () => this.#file.close())
  }
}
