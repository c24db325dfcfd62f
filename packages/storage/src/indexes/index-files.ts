import { type Disk, replaceContent } from '@ottla/platform'
import { readInt32 } from '@ottla/protocol/record'
import { readFileIfExists } from '../files/atomic-file.ts'
import { joinPath, type SegmentFileKind, segmentFileName } from '../files/disk-layout.ts'
import type { MaxTimestamp } from './time-entry.ts'
import { TIME_ENTRY_BYTES } from './time-index.ts'

/** Raw access to the index files of one segment. */
export class IndexFiles {
  readonly baseOffset: number
  readonly #disk: Disk
  readonly #folder: string

  constructor(disk: Disk, folder: string, baseOffset: number) {
    this.#disk = disk
    this.#folder = folder
    this.baseOffset = baseOffset
  }

  path(kind: SegmentFileKind): string {
    return joinPath(this.#folder, segmentFileName(this.baseOffset, kind))
  }

  read(kind: SegmentFileKind): Promise<Uint8Array | undefined> {
    return readFileIfExists(this.#disk, this.path(kind))
  }

  /** Reads up to `bytesMax` bytes from the end of a file, along with its total size. */
  async readTail(
    kind: SegmentFileKind,
    bytesMax: number,
  ): Promise<{ bytes: Uint8Array; sizeBytes: number } | undefined> {
    const path = this.path(kind)
    const status = await this.#disk.stat(path)
    if (status === undefined) return undefined
    const { sizeBytes } = status
    const bytes = new Uint8Array(Math.min(bytesMax, sizeBytes))
    if (bytes.length === 0) return { bytes, sizeBytes }
    const file = await this.#disk.open(path, 'read')
    try {
      const read = await file.read(bytes, sizeBytes - bytes.length)
      return read < bytes.length ? undefined : { bytes, sizeBytes }
    } finally {
      await file.close()
    }
  }

  async readLastTimeEntry(): Promise<MaxTimestamp | undefined> {
    const tail = await this.readTail('timeindex', TIME_ENTRY_BYTES)
    if (tail === undefined || tail.sizeBytes % TIME_ENTRY_BYTES !== 0) return undefined
    if (tail.bytes.length < TIME_ENTRY_BYTES) return undefined
    const high = readInt32(tail.bytes, 0)
    const low = readInt32(tail.bytes, 4)
    const relativeOffset = readInt32(tail.bytes, 8)
    // An all-zero entry comes from preallocation, so the real last entry is earlier in the file.
    if (high === 0 && low === 0 && relativeOffset === 0) return undefined
    return { high, low, lastOffset: this.baseOffset + relativeOffset }
  }

  /** Replaces an index file atomically, because a truncated index would look complete. */
  replace(kind: SegmentFileKind, bytes: Uint8Array): Promise<void> {
    return replaceContent(this.#disk, this.path(kind), bytes)
  }

  remove(kind: SegmentFileKind): Promise<void> {
    return this.#disk.remove(this.path(kind))
  }
}
