import type { SnapshotFile, SnapshotId } from '@ottla/storage'

/** The log `__cluster_metadata-0` as the program above its quorum needs it, with the snapshots that stand beside it. */
export interface MetadataLog {
  /** First offset that can be read; above 0 only behind a snapshot. */
  readonly startOffset: number
  /** Offset of the next record. */
  readonly endOffset: number
  /** Of the log, without snapshots. */
  readonly sizeBytes: number
  /** The file that holds an offset, for an operator who has to look at it. */
  fileOf(offset: number): string
  /** Whole batches from `offset` (the first may begin before it) to the end of the log, in order. */
  read(offset: number): AsyncIterable<Uint8Array>
  /** Content of `bootstrap.checkpoint`, the records that a new cluster begins with; `undefined` where there is none. */
  readBootstrap(): Promise<Uint8Array | undefined>
  /** Oldest first. */
  listSnapshots(): Promise<readonly SnapshotFile[]>
  readSnapshot(id: SnapshotId): Promise<Uint8Array>
  /** Its first bytes, with at least the first batch. */
  readSnapshotStart(id: SnapshotId): Promise<Uint8Array>
  /** On disk, and proof against a crash, when it resolves; there is none where it rejects. Batches are made one by one. */
  writeSnapshot(id: SnapshotId, batches: Iterable<Uint8Array>): Promise<void>
  /** Removes older snapshots, and of the log below this one what fills whole files. */
  deleteBefore(id: SnapshotId): Promise<void>
}
