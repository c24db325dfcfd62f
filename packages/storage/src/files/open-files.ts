import type { Clock, Disk, DiskFile, OpenMode } from '@ottla/platform'
import { DescriptorRetryDisk } from './descriptor-retry-disk.ts'

/** So long an open waits for another file to be idle, when all are in use: some are held for long. */
const IDLE_WAIT_MS = 100

/**
 * Keeps at most so many files open over all logs, and closes those that were not used for the longest time.
 * A log may have thousands of segments and a node thousands of logs, nearly all of them idle. Where all are in use, one
 * more waits a moment for its turn: sockets want descriptors too.
 */
export class OpenFiles {
  /** For all who open files beside these: where there are no descriptors left, files from here are closed for them. */
  readonly disk: Disk
  readonly #clock: Clock
  readonly #openMax: number
  /** Open files, the least recently used first. */
  readonly #open = new Set<LazyFile>()
  #openingCount = 0
  /** Who waits for a file that is idle, to have it closed. */
  readonly #waiting = new Set<() => void>()

  constructor(disk: Disk, openMax: number, clock: Clock) {
    this.disk = new DescriptorRetryDisk(disk, clock, () => this.#closeIdle() ?? this.#nextClosed())
    this.#openMax = openMax
    this.#clock = clock
  }

  get openCount(): number {
    return this.#open.size
  }

  openFiles(): readonly LazyFile[] {
    return [...this.#open]
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const isFull = this.#open.size + this.#openingCount >= this.#openMax
    if (isFull && this.#closeIdle() === undefined) await this.#nextClosed()
    this.#openingCount += 1
    try {
      return await this.disk.open(path, mode)
    } finally {
      this.#openingCount -= 1
    }
  }

  /** Notes that a file is in use and closes others where there are too many. */
  touch(file: LazyFile): void {
    // The Set keeps the order of insertion, so this moves the file to the end.
    this.#open.delete(file)
    this.#open.add(file)
    if (this.#open.size <= this.#openMax) return
    for (const oldest of this.#open) {
      if (oldest.isInUse) continue
      void this.#close(oldest)
      if (this.#open.size <= this.#openMax) return
    }
  }

  forget(file: LazyFile): void {
    this.#open.delete(file)
  }

  /** Hears of a file that is in use no longer. */
  onIdle(file: LazyFile): void {
    if (this.#waiting.size === 0 || !this.#open.has(file)) return
    const [first] = this.#waiting
    this.#waiting.delete(first!)
    void this.#close(file).then(first)
  }

  /** Closes the one that was not used for the longest time; `undefined` where all are in use. */
  #closeIdle(): Promise<void> | undefined {
    for (const file of this.#open) if (!file.isInUse) return this.#close(file)
    return undefined
  }

  #close(file: LazyFile): Promise<void> {
    this.#open.delete(file)
    return file.drop()
  }

  /** Resolves when the next file that is idle has been closed, or after a while. */
  #nextClosed(): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        this.#waiting.delete(end)
        timer.cancel()
        resolve()
      }
      const timer = this.#clock.setTimer(IDLE_WAIT_MS, end)
      this.#waiting.add(end)
    })
  }
}

/**
 * A file that is opened when it is first needed, and again after it was closed for others.
 *
 *   try {
 *     const opened = lazy.acquire()
 *     const file = opened instanceof Promise ? await opened : opened
 *     ...
 *   } finally {
 *     lazy.release()
 *   }
 */
export class LazyFile {
  readonly path: string
  readonly #files: OpenFiles
  readonly #mode: OpenMode
  #file: DiskFile | undefined
  #opening: Promise<DiskFile> | undefined
  /** The first failure to close: bytes of ours may not have reached the disk. */
  #closing: Promise<void> | undefined
  #useCount = 0

  constructor(files: OpenFiles, path: string, mode: OpenMode) {
    this.#files = files
    this.path = path
    this.#mode = mode
  }

  get isInUse(): boolean {
    return this.#useCount > 0
  }

  /** The file if it is open, for use within this turn. */
  get ifOpen(): DiskFile | undefined {
    if (this.#file !== undefined) this.#files.touch(this)
    return this.#file
  }

  /** The open file; a promise only where it has to be opened. It stays open until `release`, due in any case. */
  acquire(): DiskFile | Promise<DiskFile> {
    this.#useCount += 1
    if (this.#file !== undefined) {
      this.#files.touch(this)
      return this.#file
    }
    this.#opening ??= this.#reopen()
    return this.#opening
  }

  release(): void {
    this.#useCount -= 1
    if (this.#useCount === 0) this.#files.onIdle(this)
  }

  /** Closes the file, which must not be in use. Resolves when that is over, and never rejects. */
  async drop(): Promise<void> {
    const file = this.#file
    this.#file = undefined
    // Kept, so that the next caller that opens or closes this file learns of a failure.
    if (file !== undefined) this.#closing = Promise.all([this.#closing, file.close()]).then(() => undefined)
    await this.#closing?.catch(() => undefined)
  }

  /** Closes; the file may be acquired again afterwards. */
  async close(): Promise<void> {
    if (this.#file === undefined && this.#opening === undefined && this.#closing === undefined) return
    if (this.#opening !== undefined) await this.#opening
    this.#files.forget(this)
    void this.drop()
    const closing = this.#closing
    this.#closing = undefined
    await closing
  }

  async #reopen(): Promise<DiskFile> {
    try {
      const closing = this.#closing
      this.#closing = undefined
      await closing
      const file = await this.#files.open(this.path, this.#mode)
      this.#file = file
      this.#files.touch(this)
      return file
    } finally {
      this.#opening = undefined
    }
  }
}
