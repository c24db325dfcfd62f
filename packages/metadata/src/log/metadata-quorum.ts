import type { AppendEnd, QuorumAppend, QuorumListener } from '@ottla/raft'
import type { SnapshotId } from '@ottla/storage'
import type { MetadataLog } from './metadata-log.ts'

/**
 * One node's interface to the Raft quorum that replicates the metadata log. It deals in batches and offsets, and does
 * not interpret records.
 */
export interface MetadataQuorum {
  /**
   * Joins the quorum and delivers its events to `listener` in order. Records below `heardOffset` are not delivered,
   * because the listener already has them. Only a quorum's sole voter can know at startup that its stored records are
   * committed.
   */
  start(listener: QuorumListener, heardOffset: number): void
  /** The base offset of the next append. Read it, build the batches and append them in one turn of the event loop. */
  readonly nextOffset: number
  /**
   * Appends complete batches in one write, provided that this node leads in `epoch`. An empty append resolves when all
   * earlier records are committed. Only one append may be in flight. It rejects only on a bug.
   */
  append(append: QuorumAppend): Promise<AppendEnd>
  /** The snapshots of committed images. The quorum starts from the newest one and keeps the log after it. */
  readonly snapshots: SnapshotStore
  /**
   * The snapshots that were found corrupt at startup. Log segments are never deleted on the grounds that one of these
   * snapshots covers them.
   */
  readonly damagedSnapshots: readonly SnapshotId[]
}

export type SnapshotStore = Pick<
  MetadataLog,
  'startOffset' | 'sizeBytes' | 'listSnapshots' | 'readSnapshotStart' | 'writeSnapshot' | 'deleteBefore'
>
