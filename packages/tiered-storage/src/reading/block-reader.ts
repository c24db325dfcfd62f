import type { Clock } from '@ottla/platform'
import type { RemoteLog } from '../layouts/layout.ts'
import { type CacheSettings, LoadingCache, withDeadline } from '../objects/loading-cache.ts'
import { concatenate } from '../objects/object-store.ts'

/** A block is the unit of caching and prefetching, and costs one request. */
const BLOCK_BYTES = 2 * 1024 * 1024

export interface BlockSettings extends CacheSettings {
  /** How far to read ahead of a sequential reader. */
  readonly prefetchBytes: number
}

/** A remote log file together with its original size. */
export interface SizedLog extends RemoteLog {
  readonly sizeBytes: number
}

/** Reads byte ranges of remote log files through a bounded cache of blocks. */
export class BlockReader {
  readonly #clock: Clock
  readonly #settings: BlockSettings
  readonly #isFileSystem: boolean
  readonly #blocks: LoadingCache<Uint8Array>

  constructor(clock: Clock, settings: BlockSettings, isFileSystem: boolean) {
    this.#clock = clock
    this.#settings = settings
    this.#isFileSystem = isFileSystem
    this.#blocks = new LoadingCache(clock, settings)
  }

  get cachedBytes(): number {
    return this.#blocks.weight
  }

  /** Reads from `position` to `end`. The result may be a view of a cached block, and must not be modified. */
  async read(log: SizedLog, position: number, end: number): Promise<Uint8Array> {
    if (end <= position) return new Uint8Array(0)
    if (this.#bypassesCache(log)) return this.#readDirectly(log, position, end)
    const blockBytes = blockBytesOf(log)
    const pieces: Promise<Uint8Array>[] = []
    for (let start = position - (position % blockBytes); start < end; start += blockBytes) {
      const from = Math.max(position, start)
      const to = Math.min(end, start + blockBytes)
      // If the cache is full of blocks that other readers need, this reader fetches only the bytes that it asked for.
      const isCached = this.#hasRoom(log, start) || log.chunkBytes > 1
      pieces.push(
        isCached
          ? this.#block(log, start).then((block) => block.subarray(from - start, to - start))
          : this.#readDirectly(log, from, to),
      )
    }
    return concatenate(await Promise.all(pieces))
  }

  /** Notes that a reader has consumed the bytes from `position` to `end`, so that their blocks can make room for others. */
  release(log: SizedLog, position: number, end: number): void {
    const blockBytes = blockBytesOf(log)
    for (let start = position - (position % blockBytes); start < end; start += blockBytes) {
      if (Math.min(start + blockBytes, log.sizeBytes) <= end) this.#blocks.release(`${log.key}@${start}`)
    }
  }

  /**
   * Starts to load the blocks after `position`, as far as the cache has room. Returns the part of `aheadBytes` that
   * reaches past the end of the file.
   */
  prefetch(log: SizedLog, position: number, aheadBytes = this.#settings.prefetchBytes): number {
    if (this.#bypassesCache(log) || aheadBytes === 0) return 0
    const blockBytes = blockBytesOf(log)
    const end = Math.min(position + aheadBytes, log.sizeBytes)
    for (let start = Math.ceil(position / blockBytes) * blockBytes; start < end; start += blockBytes) {
      if (!this.#hasRoom(log, start)) return 0
      // The cache drops a failed load. The reader that needs the block then loads it again and gets the error.
      void this.#block(log, start)
    }
    return position + aheadBytes - end
  }

  forget(key: string): void {
    this.#blocks.deletePrefix(`${key}@`)
  }

  #bypassesCache(log: SizedLog): boolean {
    return this.#isFileSystem && log.chunkBytes === 1
  }

  #hasRoom(log: SizedLog, start: number): boolean {
    return (
      this.#blocks.has(`${log.key}@${start}`) ||
      this.#blocks.makeRoom(Math.min(blockBytesOf(log), log.sizeBytes - start))
    )
  }

  #block(log: SizedLog, position: number): Promise<Uint8Array> {
    const sizeBytes = Math.min(blockBytesOf(log), log.sizeBytes - position)
    return this.#blocks.get(`${log.key}@${position}`, sizeBytes, (signal) => log.read({ position, sizeBytes }, signal))
  }

  #readDirectly(log: SizedLog, position: number, end: number): Promise<Uint8Array> {
    const range = { position, sizeBytes: end - position }
    return withDeadline(this.#clock, this.#settings.timeoutMs, log.key, (signal) => log.read(range, signal))
  }
}

function blockBytesOf({ chunkBytes }: RemoteLog): number {
  return chunkBytes * Math.max(1, Math.floor(BLOCK_BYTES / chunkBytes))
}
