import type { Clock, Disk, DiskFile, OpenMode } from '@ottla/platform'
import { DescriptorRetryDisk } from './descriptor-retry-disk.ts'

/**
 * How long an open waits for an idle file when all are in use. The wait is bounded because some files are held for a
 * long time.
 */
const IDLE_WAIT_MS = 100

/**
 * An LRU cache that limits open files across all logs. A node can have thousands of logs and segments, most of them
 * idle. If all cached files are in use, a new open waits briefly, because sockets need descriptors too.
 */
export class OpenFiles {
  /** The disk for opening other files. If descriptors run out, it closes idle cached files and retries. */
  readonly disk: Disk
  readonly clock: Clock
  readonly #openMax: number
  /** Open files, the least recently used first. */
  readonly #open = new Set<LazyFile>()
  #openingCount = 0
  /** The callers that are waiting for a file to become idle and be closed. */
  readonly #waiting = new Set<() => void>()

  constructor(disk: Disk, openMax: number, clock: Clock) {
    this.disk = new DescriptorRetryDisk(disk, clock, () => this.#closeIdle() ?? this.#nextClosed())
    this.#openMax = openMax
    this.clock = clock
  }

  get openCount(): number {
    return this.#open.size
  }

  /** Whether one more file can stay open without closing another. */
  get hasRoom(): boolean {
    return this.#open.size + this.#openingCount < this.#openMax
  }

  openFiles(): readonly LazyFile[] {
    return [...this.#open]
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    if (!this.hasRoom && this.#closeIdle() === undefined) await this.#nextClosed()
    this.#openingCount += 1
    try {
      return await this.disk.open(path, mode)
    } finally {
      this.#openingCount -= 1
    }
  }

  /** Marks a file as most recently used, and closes idle files above the limit. */
  touch(file: LazyFile): void {
    // The order matters only near the limit, and keeping it costs time on every read and write.
    if (this.#open.size * 2 <= this.#openMax && this.#open.has(file)) return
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

  /** Called when a file is released. Closes it if a caller is waiting for a descriptor. */
  onIdle(file: LazyFile): void {
    if (this.#waiting.size === 0 || !this.#open.has(file)) return
    const [first] = this.#waiting
    this.#waiting.delete(first!)
    void this.#close(file).then(first)
  }

  /** Closes the least recently used idle file. Returns undefined if all files are in use. */
  #closeIdle(): Promise<void> | undefined {
    for (const file of this.#open) if (!file.isInUse) return this.#close(file)
    return undefined
  }

  #close(file: LazyFile): Promise<void> {
    this.#open.delete(file)
    return file.drop()
  }

  /** Resolves when an idle file has been closed, or after a timeout. */
  #nextClosed(): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        this.#waiting.delete(end)
        timer.cancel()
        resolve()
      }
      const timer = this.clock.setTimer(IDLE_WAIT_MS, end)
      this.#waiting.add(end)
    })
  }
}

/**
 * A file that is opened on first use, and reopened if `OpenFiles` has closed it.
 *
 * ```ts
 * try {
 *   const opened = lazy.acquire()
 *   const file = opened instanceof Promise ? await opened : opened
 *   // use the file
 * } finally {
 *   lazy.release()
 * }
 * ```
 */
export class LazyFile {
  readonly path: string
  readonly #files: OpenFiles
  readonly #mode: OpenMode
  #file: DiskFile | undefined
  #opening: Promise<DiskFile> | undefined
  /** The pending or failed close. A failure means that written bytes may not have reached the disk. */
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

  /**
   * The file handle, if the file is open. Do not keep it across an `await`: it is valid only in the current event loop
   * turn.
   */
  get ifOpen(): DiskFile | undefined {
    if (this.#file !== undefined) this.#files.touch(this)
    return this.#file
  }

  /**
   * Returns the open file, or a promise if it must be opened first. Always call `release` afterwards, even if opening
   * fails.
   */
  acquire(): DiskFile | Promise<DiskFile> {
    this.#useCount += 1
    if (this.#file !== undefined) {
      this.#files.touch(this)
      return this.#file
    }
    this.#opening ??= this.#reopen()
    return this.#opening
  }

  /** Takes over a handle of this file, which saves opening it again. Returns false if the caller must close it instead. */
  adopt(file: DiskFile): boolean {
    if (this.#file !== undefined || this.#opening !== undefined || !this.#files.hasRoom) return false
    this.#file = file
    this.#files.touch(this)
    return true
  }

  release(): void {
    this.#useCount -= 1
    if (this.#useCount === 0) this.#files.onIdle(this)
  }

  /** Closes the file, which must not be in use. Never rejects. */
  async drop(): Promise<void> {
    const file = this.#file
    this.#file = undefined
    // Keep the promise of the close, so that the next caller that opens or closes this file learns if it failed.
    if (file !== undefined) this.#closing = Promise.all([this.#closing, file.close()]).then(() => undefined)
    await this.#closing?.catch(() => undefined)
  }

  /** Closes the file and reports any close failure. The file may be acquired again afterwards. */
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
