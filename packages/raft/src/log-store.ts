import type { EpochStart, LogEnd } from './core/records.ts'

/** A chunk of a snapshot file. It may start or end in the middle of a batch. */
export interface SnapshotPart {
  /** The total size of the snapshot. */
  readonly sizeBytes: number
  readonly bytes: Uint8Array
}

/** The storage interface for the metadata log. Calls never overlap, except for reads and flushes. */
export interface LogStore {
  /** The first readable offset. It is above 0 only if a snapshot covers the earlier records. */
  readonly startOffset: number
  /** The offset of the next record. */
  readonly endOffset: number
  /** The start offset of each leader epoch, in order. */
  readonly epochs: readonly EpochStart[]
  /**
   * Reads about `maxBytes` of complete batches from `offset`, and at least one batch. Returns nothing at the log end or
   * below the log start.
   */
  read(offset: number, maxBytes: number): Promise<readonly Uint8Array[]>
  /**
   * Atomically appends batches that start at `endOffset`, keeping their offsets and epochs. They are readable when the
   * promise resolves, and durable after the next `flush`.
   */
  append(batches: Uint8Array): Promise<void>
  /** Makes all earlier appends and truncations durable. If it rejects, the on-disk state is unknown. */
  flush(): Promise<void>
  /** Removes the records at and after `offset`. */
  truncateTo(offset: number): Promise<void>
  /** Removes all records and restarts the log at `offset`. */
  truncateFullyAndStartAt(offset: number): Promise<void>
  /** Returns the IDs of the complete snapshots, oldest first. */
  listSnapshots(): Promise<readonly LogEnd[]>
  /** Reads at most `maxBytes` of a snapshot from `position`. Returns undefined if the snapshot does not exist. */
  readSnapshot(snapshot: LogEnd, position: number, maxBytes: number): Promise<SnapshotPart | undefined>
  /** Writes a chunk of a fetched snapshot. A chunk at position 0 restarts the file. */
  receiveSnapshot(snapshot: LogEnd, position: number, bytes: Uint8Array): Promise<void>
  /**
   * Completes a fetched snapshot. When the promise resolves, the snapshot is durable and `listSnapshots` includes it.
   */
  keepSnapshot(snapshot: LogEnd): Promise<void>
  /** Tells the log that everything below `offset` is committed. */
  commit(offset: number): void
}
