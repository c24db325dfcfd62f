import type { Clock, Random } from '@ottla/platform'
import { joinBytes } from '@ottla/protocol'
import { batches } from '@ottla/protocol/record'
import type { EpochStart, LogEnd, QuorumChange } from '../core/records.ts'
import type { LogStore, SnapshotPart } from '../log-store.ts'
import { quorumChangesIn } from '../quorum-records.ts'
import type { QuorumStore } from '../quorum-store.ts'
import { type BatchMark, markOf } from './batch-mark.ts'
import { CrashableList } from './crashable-list.ts'

export interface StoredBatch extends BatchMark {
  readonly bytes: Uint8Array
  /** The quorum changes in the batch. */
  readonly changes: readonly QuorumChange[]
}

/** A simulated disk. It survives process restarts, and loses unsynced data on a power loss. */
export class MemoryDisk {
  /** The batches of the log. The first may be an empty placeholder that marks the log start offset. */
  readonly log = new CrashableList<StoredBatch>()
  readonly snapshots = new Map<string, StoredSnapshot>()
  quorumState: string | undefined
  /** The probability that a write fails as if the disk were full. */
  failureProbability = 0
}

export interface StoredSnapshot extends LogEnd {
  readonly bytes: Uint8Array
}

export interface MemoryFilesOptions {
  readonly clock: Clock
  readonly random: Random
  readonly latencyMs: readonly [number, number]
  readonly onCommit?: (offset: number) => void
  readonly onSave?: (text: string) => void
}

/** One process's access to a `MemoryDisk`. Operations in flight when the process ends never complete. */
export class MemoryFiles implements LogStore, QuorumStore {
  readonly #disk: MemoryDisk
  readonly #options: MemoryFilesOptions
  /** The received chunks of the snapshot that is being fetched. */
  #parts: Uint8Array[] = []

  constructor(disk: MemoryDisk, options: MemoryFilesOptions) {
    this.#disk = disk
    this.#options = options
  }

  get startOffset(): number {
    return this.#disk.log.items[0]?.baseOffset ?? 0
  }

  get endOffset(): number {
    return this.#disk.log.items.at(-1)?.endOffset ?? 0
  }

  get epochs(): readonly EpochStart[] {
    const epochs: EpochStart[] = []
    for (const { epoch, baseOffset, endOffset } of this.#disk.log.items) {
      if (endOffset > baseOffset && epochs.at(-1)?.epoch !== epoch) epochs.push({ epoch, startOffset: baseOffset })
    }
    return epochs
  }

  async read(offset: number, maxBytes: number): Promise<readonly Uint8Array[]> {
    await this.#wait()
    const chunks: Uint8Array[] = []
    if (offset < this.startOffset) return chunks
    let sizeBytes = 0
    for (const { endOffset, bytes } of this.#disk.log.items) {
      if (endOffset <= offset) continue
      sizeBytes += bytes.length
      if (sizeBytes > maxBytes && chunks.length > 0) break
      chunks.push(bytes)
    }
    return chunks
  }

  async append(bytes: Uint8Array): Promise<void> {
    await this.#wait()
    this.#failSometimes()
    const appended = Array.from(batches(bytes), (batch) => ({
      ...markOf(batch),
      bytes: batch.batchBytes.slice(),
      changes: quorumChangesIn(batch),
    }))
    const { baseOffset } = appended[0]!
    if (baseOffset !== this.endOffset) {
      throw new Error(`append at offset ${baseOffset}, but the log ends at ${this.endOffset}`)
    }
    this.#disk.log.append(appended)
  }

  async flush(): Promise<void> {
    const end = this.#disk.log.beginSync()
    await this.#wait()
    end()
  }

  async truncateTo(offset: number): Promise<void> {
    await this.#wait()
    this.#disk.log.cut(this.#disk.log.items.filter(({ endOffset }) => endOffset <= offset).length)
  }

  async truncateFullyAndStartAt(offset: number): Promise<void> {
    await this.#wait()
    this.#disk.log.replace([beginningAt(offset)])
  }

  async listSnapshots(): Promise<readonly LogEnd[]> {
    const snapshots = [...this.#disk.snapshots.values()].map(({ offset, epoch }) => ({ offset, epoch }))
    return snapshots.sort((left, right) => left.offset - right.offset)
  }

  async readSnapshot(snapshot: LogEnd, position: number, maxBytes: number): Promise<SnapshotPart | undefined> {
    await this.#wait()
    const stored = this.#disk.snapshots.get(keyOf(snapshot))
    if (stored === undefined) return undefined
    return { sizeBytes: stored.bytes.length, bytes: stored.bytes.slice(position, position + maxBytes) }
  }

  async receiveSnapshot(_snapshot: LogEnd, position: number, bytes: Uint8Array): Promise<void> {
    await this.#wait()
    this.#failSometimes()
    if (position === 0) this.#parts = []
    this.#parts.push(bytes)
  }

  async keepSnapshot(snapshot: LogEnd): Promise<void> {
    await this.writeSnapshot(snapshot, joinBytes(this.#parts))
    this.#parts = []
  }

  /** Stores a snapshot that the local application created. */
  async writeSnapshot(snapshot: LogEnd, bytes: Uint8Array): Promise<void> {
    await this.#wait()
    this.#failSometimes()
    this.#disk.snapshots.set(keyOf(snapshot), { ...snapshot, bytes })
  }

  /** Deletes older snapshots and the log before this snapshot's end offset. */
  async deleteBefore({ offset }: LogEnd): Promise<void> {
    await this.#wait()
    const { log, snapshots } = this.#disk
    if (offset > this.startOffset) {
      log.replace([beginningAt(offset), ...log.items.filter(({ baseOffset }) => baseOffset >= offset)])
      // Sync first. Otherwise a crash could restore the old log after its snapshots were deleted.
      await this.flush()
    }
    for (const [key, snapshot] of snapshots) if (snapshot.offset < offset) snapshots.delete(key)
  }

  commit(offset: number): void {
    this.#options.onCommit?.(offset)
  }

  async load(): Promise<string | undefined> {
    return this.#disk.quorumState
  }

  async save(text: string): Promise<void> {
    await this.#wait()
    this.#failSometimes()
    this.#disk.quorumState = text
    this.#options.onSave?.(text)
  }

  #wait(): Promise<void> {
    const { clock, random, latencyMs } = this.#options
    const [least, most] = latencyMs
    return clock.sleep(least + (most - least) * random.float())
  }

  #failSometimes(): void {
    const { failureProbability } = this.#disk
    if (failureProbability > 0 && this.#options.random.float() < failureProbability) {
      throw new Error('no space left on the disk')
    }
  }
}

/** An empty placeholder batch that gives an empty log its offset. */
function beginningAt(offset: number): StoredBatch {
  return { baseOffset: offset, endOffset: offset, epoch: -1, crc: 0, bytes: new Uint8Array(0), changes: [] }
}

function keyOf({ offset, epoch }: LogEnd): string {
  return `${offset} ${epoch}`
}
