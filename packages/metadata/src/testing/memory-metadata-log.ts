import { joinBytes } from '@ottla/protocol'
import { batches } from '@ottla/protocol/record'
import type { SnapshotFile, SnapshotId } from '@ottla/storage'
import type { MetadataLog } from '../log/metadata-log.ts'

/** An in-memory metadata log for tests. It can lose unflushed appends and inject failures. */
export class MemoryMetadataLog implements MetadataLog {
  startOffset = 0
  /** The bytes of each append, in order. */
  readonly appended: Uint8Array[] = []
  bootstrap: Uint8Array | undefined
  readonly snapshots: (SnapshotId & { readonly bytes: Uint8Array })[] = []
  /** Errors for the next snapshot writes to throw, one each. */
  readonly snapshotFailures: Error[] = []
  flushCount = 0
  /** Errors for the next appends and flushes to throw, one each. */
  readonly appendFailures: Error[] = []
  readonly flushFailures: Error[] = []
  /** If set, flushes wait for this promise, to simulate a slow disk. */
  flushGate: Promise<void> | undefined
  #flushedCount = 0

  get endOffset(): number {
    let end = 0
    for (const bytes of this.appended) for (const batch of batches(bytes)) end = batch.lastOffset + 1
    return end
  }

  get lastEpoch(): number {
    let epoch = 0
    for (const bytes of this.appended) for (const batch of batches(bytes)) epoch = batch.partitionLeaderEpoch
    return epoch
  }

  get bytes(): Uint8Array {
    return this.appended.length === 0 ? new Uint8Array(0) : joinBytes(this.appended)
  }

  fileOf(): string {
    return 'memory'
  }

  async *read(offset: number): AsyncIterable<Uint8Array> {
    for (const bytes of this.appended) {
      let last = -1
      for (const batch of batches(bytes)) last = batch.lastOffset
      if (last >= offset) yield bytes
    }
  }

  async append(bytes: Uint8Array): Promise<void> {
    const failure = this.appendFailures.shift()
    if (failure !== undefined) throw failure
    const [first] = batches(bytes)
    if (first?.baseOffset !== this.endOffset) {
      throw new RangeError(`append at ${first?.baseOffset} to a log that ends at ${this.endOffset}`)
    }
    this.appended.push(bytes)
  }

  async flush(): Promise<void> {
    const count = this.appended.length
    this.flushCount++
    await this.flushGate
    const failure = this.flushFailures.shift()
    if (failure !== undefined) throw failure
    this.#flushedCount = Math.max(this.#flushedCount, count)
  }

  async readBootstrap(): Promise<Uint8Array | undefined> {
    return this.bootstrap
  }

  get sizeBytes(): number {
    return this.bytes.length
  }

  async listSnapshots(): Promise<SnapshotFile[]> {
    return this.snapshots.map(({ offset, epoch, bytes }) => ({ offset, epoch, sizeBytes: bytes.length }))
  }

  async readSnapshot(id: SnapshotId): Promise<Uint8Array> {
    const found = this.snapshots.find(({ offset, epoch }) => offset === id.offset && epoch === id.epoch)
    if (found === undefined) throw new RangeError(`no snapshot at ${id.offset}`)
    return found.bytes
  }

  readSnapshotStart(id: SnapshotId): Promise<Uint8Array> {
    return this.readSnapshot(id)
  }

  async writeSnapshot(id: SnapshotId, parts: Iterable<Uint8Array>): Promise<void> {
    const written: Uint8Array[] = []
    for (const part of parts) {
      written.push(part)
      await undefined
    }
    const failure = this.snapshotFailures.shift()
    if (failure !== undefined) throw failure
    this.snapshots.push({ ...id, bytes: joinBytes(written) })
  }

  async deleteBefore(id: SnapshotId): Promise<void> {
    this.startOffset = id.offset
    this.snapshots.splice(
      0,
      this.snapshots.findIndex(({ offset }) => offset === id.offset),
    )
  }

  /** Returns the log as it would be after a power failure, without its unflushed appends. */
  crashed(): MemoryMetadataLog {
    const log = new MemoryMetadataLog()
    log.appended.push(...this.appended.slice(0, this.#flushedCount))
    log.bootstrap = this.bootstrap
    log.snapshots.push(...this.snapshots)
    log.startOffset = this.startOffset
    return log
  }
}
