import { type Clock, type DirectoryEntry, type Disk, DiskError, type DiskFile, type OpenMode } from '@ottla/platform'

/** After so long without a descriptor a call fails: its caller wants to know, and to do something else. */
const SHORTAGE_MS = 5_000

/**
 * A disk for a process that may have few files open. A call that finds no descriptor has files closed that are idle, and is
 * tried again.
 */
export class DescriptorRetryDisk implements Disk {
  readonly openFilesMax: number | undefined
  readonly replace: Disk['replace']
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #makeRoom: () => Promise<void>

  /** `makeRoom` resolves when there may be a descriptor again, or after a while. */
  constructor(disk: Disk, clock: Clock, makeRoom: () => Promise<void>) {
    this.openFilesMax = disk.openFilesMax
    this.#disk = disk
    this.#clock = clock
    this.#makeRoom = makeRoom
    if (disk.replace !== undefined) this.replace = (path, bytes) => this.#whileShort(() => disk.replace!(path, bytes))
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.#whileShort(() => this.#disk.open(path, mode))
  }

  readFile(path: string): Promise<Uint8Array> {
    return this.#whileShort(() => this.#disk.readFile(path))
  }

  list(path: string): Promise<DirectoryEntry[]> {
    return this.#whileShort(() => this.#disk.list(path))
  }

  makeDirectory(path: string): Promise<void> {
    return this.#disk.makeDirectory(path)
  }

  rename(from: string, to: string): Promise<void> {
    return this.#disk.rename(from, to)
  }

  /** A folder has to be opened to find what is in it. */
  remove(path: string): Promise<void> {
    return this.#whileShort(() => this.#disk.remove(path))
  }

  stat(path: string): ReturnType<Disk['stat']> {
    return this.#disk.stat(path)
  }

  syncDirectory(path: string): Promise<void> {
    return this.#whileShort(() => this.#disk.syncDirectory(path))
  }

  space(path: string): ReturnType<Disk['space']> {
    return this.#disk.space(path)
  }

  async #whileShort<T>(call: () => Promise<T>): Promise<T> {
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
