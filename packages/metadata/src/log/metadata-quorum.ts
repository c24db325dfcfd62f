import type { AppendEnd, QuorumAppend, QuorumListener } from '@ottla/raft'
import type { SnapshotId } from '@ottla/storage'
import type { MetadataLog } from './metadata-log.ts'

/**
 * The nodes that agree on the metadata log, as one of them sees it. It knows batches and offsets, and nothing of what the
 * records say.
 */
export interface MetadataQuorum {
  /**
   * Begins to take part. From now on the listener hears what happens, in order. It knows everything below `heardOffset`, which only
   * an only voter can know to be committed.
   */
  start(listener: QuorumListener, heardOffset: number): void
  /** Where the next append begins. Read it, make the batches, and append them, all in one turn of the event loop. */
  readonly nextOffset: number
  /**
   * Appends whole batches while this node leads in `epoch`. They are written together. Without any bytes it resolves when
   * what came before is committed. One append at a time; it rejects for a bug only.
   */
  append(append: QuorumAppend): Promise<AppendEnd>
  /** Of committed images. The quorum begins with the newest one, and keeps the log behind it. */
  readonly snapshots: SnapshotStore
  /** Snapshots that the start has found damaged. Nothing is removed on their account. */
  readonly damagedSnapshots: readonly SnapshotId[]
}

export type SnapshotStore = Pick<
  MetadataLog,
  'startOffset' | 'sizeBytes' | 'listSnapshots' | 'readSnapshotStart' | 'writeSnapshot' | 'deleteBefore'
>
