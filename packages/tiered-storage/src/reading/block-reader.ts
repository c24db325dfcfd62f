import { type Clock, MemoryPool, type Timer } from '@ottla/platform'
import type { RemoteLog } from '../layouts/layout.ts'
import { type CacheSettings, LoadingCache, withDeadline } from '../objects/loading-cache.ts'

/** A block is the unit of caching and prefetching, and costs one request. */
const BLOCK_BYTES = 2 * 1024 * 1024

const POOL_BYTES_MAX = 16 * 1024 * 1024
const POOL_TRIM_INTERVAL_MS = 10_000

/** `memory` is the pooled buffer that holds the bytes, if there is one. */
interface Block {
  readonly bytes: Uint8Array
  readonly memory: Uint8Array | undefined
}

export interface BlockSettings extends CacheSettings {
  /** How far to read ahead of a sequential reader. */
  readonly prefetchBytes: number
}

/** A remote log file together with its original size. */
export interface SizedLog extends RemoteLog {
  readonly sizeBytes: number
}

/**
 * Reads byte ranges of remote log files through a bounded cache of blocks. Blocks and results use pooled buffers, because a
 * fast reader would otherwise leave garbage of several times the cache's size, and pay a page fault for every 4 KiB.
 */
export class BlockReader {
  readonly pool = new MemoryPool(POOL_BYTES_MAX)
  readonly #clock: Clock
  readonly #settings: BlockSettings
  readonly #isFileSystem: boolean
  readonly #blocks: LoadingCache<Block>
  #trimTimer: Timer | undefined

  constructor(clock: Clock, settings: BlockSettings, isFileSystem: boolean) {
    this.#clock = clock
    this.#settings = settings
    this.#isFileSystem = isFileSystem
    this.#blocks = new LoadingCache(clock, settings, ({ memory }) => {
      if (memory !== undefined) this.pool.give(memory)
      this.#scheduleTrim()
    })
  }

  get cachedBytes(): number {
    return this.#blocks.weight
  }

  /** Reads from `position` to `end` into a buffer from `pool`. The caller may give that buffer back. */
  async read(log: SizedLog, position: number, end: number): Promise<Uint8Array> {
    if (end <= position) return new Uint8Array(0)
    this.#scheduleTrim()
    const result = this.pool.take(end - position).subarray(0, end - position)
    if (this.#bypassesCache(log)) {
      await this.#readDirectly(log, position, result)
      return result
    }
    const blockBytes = blockBytesOf(log)
    const copies: Promise<void>[] = []
    for (let start = position - (position % blockBytes); start < end; start += blockBytes) {
      const from = Math.max(position, start)
      const target = result.subarray(from - position, Math.min(end, start + blockBytes) - position)
      // If the cache is full of blocks that other readers need, this reader fetches only the bytes that it asked for.
      const isCached = this.#hasRoom(log, start) || log.chunkBytes > 1
      const copy = ({ bytes }: Block) => target.set(bytes.subarray(from - start, from - start + target.length))
      copies.push(isCached ? this.#block(log, start).then(copy) : this.#readDirectly(log, from, target))
    }
    await Promise.all(copies)
    return result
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

  /** Reads have many sizes, so the pool would otherwise fill with buffers that no read needs again. */
  #scheduleTrim(): void {
    this.#trimTimer ??= this.#clock.setTimer(POOL_TRIM_INTERVAL_MS, () => {
      this.#trimTimer = undefined
      this.pool.trim()
      if (this.pool.freeBytes > 0) this.#scheduleTrim()
    })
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

  #block(log: SizedLog, position: number): Promise<Block> {
    const sizeBytes = Math.min(blockBytesOf(log), log.sizeBytes - position)
    return this.#blocks.get(`${log.key}@${position}`, sizeBytes, async (signal) => {
      // Decompression and decryption allocate their own output.
      const memory = log.chunkBytes === 1 ? this.pool.take(sizeBytes) : undefined
      const range = { position, sizeBytes, ...(memory && { target: memory.subarray(0, sizeBytes) }) }
      return { bytes: await log.read(range, signal), memory }
    })
  }

  async #readDirectly(log: SizedLog, position: number, target: Uint8Array): Promise<void> {
    const range = { position, sizeBytes: target.length, target }
    const bytes = await withDeadline(this.#clock, this.#settings.timeoutMs, log.key, (signal) =>
      log.read(range, signal),
    )
    if (bytes.buffer !== target.buffer) target.set(bytes)
  }
}

function blockBytesOf({ chunkBytes }: RemoteLog): number {
  return chunkBytes * Math.max(1, Math.floor(BLOCK_BYTES / chunkBytes))
}
