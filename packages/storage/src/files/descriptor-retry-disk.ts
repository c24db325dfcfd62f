import { type Clock, type DirectoryEntry, type Disk, DiskError, type DiskFile, type OpenMode } from '@ottla/platform'

/** A call fails after waiting this long for a file descriptor. */
const SHORTAGE_MS = 5_000

/** Wraps a disk so that a call that runs out of file descriptors closes idle files and retries. */
export class DescriptorRetryDisk implements Disk {
  readonly openFilesMax: number | undefined
  readonly replace: Disk['replace']
  readonly overwrite: Disk['overwrite']
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #makeRoom: () => Promise<void>

  /** `makeRoom` resolves when a descriptor may be available, or after a timeout. */
  constructor(disk: Disk, clock: Clock, makeRoom: () => Promise<void>) {
    this.openFilesMax = disk.openFilesMax
    this.#disk = disk
    this.#clock = clock
    this.#makeRoom = makeRoom
    if (disk.replace !== undefined)
      this.replace = (path, bytes) => this.#retryOnShortage(() => disk.replace!(path, bytes))
    if (disk.overwrite !== undefined)
      this.overwrite = (path, bytes) => this.#retryOnShortage(() => disk.overwrite!(path, bytes))
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.#retryOnShortage(() => this.#disk.open(path, mode))
  }

  readFile(path: string): Promise<Uint8Array> {
    return this.#retryOnShortage(() => this.#disk.readFile(path))
  }

  list(path: string): Promise<DirectoryEntry[]> {
    return this.#retryOnShortage(() => this.#disk.list(path))
  }

  makeDirectory(path: string): Promise<void> {
    return this.#disk.makeDirectory(path)
  }

  rename(from: string, to: string): Promise<void> {
    return this.#disk.rename(from, to)
  }

  /** Removing a directory needs a descriptor to list its contents. */
  remove(path: string): Promise<void> {
    return this.#retryOnShortage(() => this.#disk.remove(path))
  }

  stat(path: string): ReturnType<Disk['stat']> {
    return this.#disk.stat(path)
  }

  syncDirectory(path: string): Promise<void> {
    return this.#retryOnShortage(() => this.#disk.syncDirectory(path))
  }

  space(path: string): ReturnType<Disk['space']> {
    return this.#disk.space(path)
  }

  async #retryOnShortage<T>(call: () => Promise<T>): Promise<T> {
    let endMs: number | undefined
    for (;;) {
      try {
        return await call()
      } catch (error) {
        if (!(error instanceof DiskError) || error.kind !== 'too-many-files') throw error
        const nowMs = this.#clock.monotonicMs()
        endMs ??= nowMs + SHORTAGE_MS
        if (nowMs >= endMs) throw error
        await this.#makeRoom()
      }
    }
  }
}
