import type { SnapshotFile, SnapshotId } from '@ottla/storage'

/** The log `__cluster_metadata-0` and its snapshots, as seen by the code above the Raft layer. */
export interface MetadataLog {
  /** The first offset that can be read. It is above 0 only if a snapshot covers the earlier records. */
  readonly startOffset: number
  /** The offset that the next record will get. */
  readonly endOffset: number
  /** The size of the log, without snapshots. */
  readonly sizeBytes: number
  /** Returns the path of the segment file that holds an offset, for error messages. */
  fileOf(offset: number): string
  /** Reads complete batches from `offset` to the end of the log. The first batch may start before `offset`. */
  read(offset: number): AsyncIterable<Uint8Array>
  /**
   * Reads `bootstrap.checkpoint`, which holds the first records of a new cluster. Returns `undefined` if it does not
   * exist.
   */
  readBootstrap(): Promise<Uint8Array | undefined>
  /** Lists the snapshots, oldest first. */
  listSnapshots(): Promise<readonly SnapshotFile[]>
  readSnapshot(id: SnapshotId): Promise<Uint8Array>
  /** Reads the start of a snapshot, including at least its first batch. */
  readSnapshotStart(id: SnapshotId): Promise<Uint8Array>
  /**
   * Writes a snapshot atomically: it is durable if this resolves, and absent if this rejects. `batches` is consumed
   * lazily.
   */
  writeSnapshot(id: SnapshotId, batches: Iterable<Uint8Array>): Promise<void>
  /** Deletes older snapshots, and the log segments that lie entirely before this snapshot. */
  deleteBefore(id: SnapshotId): Promise<void>
}
