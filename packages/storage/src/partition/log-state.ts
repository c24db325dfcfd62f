import { Mutex, replaceContent } from '@ottla/platform'
import { RecentBatches } from '../batches/recent-batches.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { StorageError } from '../errors.ts'
import { joinPath } from '../files/disk-layout.ts'
import type { LeaderEpochs } from '../indexes/leader-epochs.ts'
import {
  type ChecksummedSegment,
  formatTransactionChecksums,
  TRANSACTION_CHECKSUMS,
} from '../indexes/transaction-checksums.ts'
import { writeProducerSnapshot } from '../producers/producer-snapshot.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { LoadedLog } from '../recovery/log-loader.ts'
import type { Segment } from '../segment/segment.ts'
import { SegmentList } from '../segment/segment-list.ts'
import { LogDamage } from './log-damage.ts'
import { UnsyncedRollsMark } from './unsynced-rolls.ts'

/**
 * The state shared by one log's writer, flusher and reader. Its invariants are:
 *
 * ```text
 * recoveryPoint <= logEndOffset <= nextOffset
 * logStartOffset <= highWatermark <= logEndOffset
 * ```
 */
export class LogState {
  readonly environment: LogEnvironment
  /** The partition directory. `directory` is the log directory that contains it. */
  readonly path: string
  readonly directory: string
  readonly segments: SegmentList
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  readonly recent: RecentBatches
  readonly unsyncedRolls: UnsyncedRollsMark
  readonly damage: LogDamage
  /**
   * Serializes changes to the log's files: flushes, index writes, segment deletion, compaction swaps, truncation and
   * moves. Work in this queue must never wait for the log writer: the writer of a compacted log waits for a flush when
   * it rolls, so the two could deadlock. Reads do not use this queue.
   */
  readonly fileWork = new Mutex()
  config: LogConfig
  /** The first offset that can be read from the local segments. Kafka calls it the local log start offset. */
  logStartOffset: number
  /**
   * The first offset that exists only in remote storage, below `logStartOffset`, or undefined if there is none. A
   * leader deletes remote segments that the leader epochs or the log start offset do not cover, so the leader epoch
   * checkpoint and the log start offset checkpoint both extend back to this offset.
   */
  remoteStartOffset: number | undefined
  /**
   * Whether the leader epochs do not reach back to `remoteStartOffset`, because their checkpoint was lost or a broker
   * without tiered storage has dropped them. They must be restored from a remote segment.
   */
  areRemoteEpochsLost: boolean
  highWatermark: number
  /** Records below this offset survive a machine crash. */
  recoveryPoint: number
  /** The segments below this offset have complete indexes on disk. It is a segment boundary or the log end offset. */
  indexedOffset: number
  /** The offset after the last record whose write has completed. */
  logEndOffset: number
  /** The log end offset when the log was opened. The transaction indexes are exact for the markers from there on. */
  readonly inheritedEndOffset: number
  /** The next offset to assign. It includes appends that are still queued. */
  nextOffset: number
  /** The offsets of producer snapshots that are not synced yet. */
  readonly unsyncedSnapshots: Set<number>
  /** See `LoadedLog`. */
  mayHaveUnsyncedRemovals: boolean
  /** Offset of the newest producer snapshot on disk. */
  snapshotOffset: number
  writtenChecksums: LoadedLog['writtenChecksums']
  /** Whether files were created or removed since the partition directory was last synced. */
  areNamesDirty = false
  /**
   * A former first segment whose files may still exist, because their removal is in flight or has failed. They must be
   * gone before those of any other segment, or recovery would find a gap and truncate the log there.
   */
  leavingSegment: Segment | undefined
  /** The log start offset to checkpoint during a truncation, while the segment files do not reflect it. */
  #keptStart: number | undefined
  failure: StorageError | undefined
  /** See `LocalLog.onChange`. */
  onChange: (() => void) | undefined
  #syncFolder: LoadedLog['syncFolder']
  #folderSyncing: Promise<void> | undefined
  #isFolderSyncedEarly = false

  constructor(
    environment: LogEnvironment,
    options: { path: string; directory: string; config: LogConfig },
    log: LoadedLog,
  ) {
    this.environment = environment
    this.path = options.path
    this.directory = options.directory
    this.config = options.config
    this.segments = new SegmentList(log.segments)
    this.producers = log.producers
    this.epochs = log.epochs
    this.recent = new RecentBatches(environment.recentBytes)
    this.unsyncedRolls = new UnsyncedRollsMark(environment, options.path, log.hasUnsyncedRolls)
    this.damage = new LogDamage(this, log.hasFilesAside)
    this.damage.isDoubtful = log.isEndDoubtful
    this.logStartOffset = log.logStartOffset
    this.remoteStartOffset = log.remoteStartOffset
    this.areRemoteEpochsLost = log.areRemoteEpochsLost
    this.highWatermark = log.logStartOffset
    this.recoveryPoint = log.recoveryPoint
    this.indexedOffset = log.indexedOffset
    this.logEndOffset = log.logEndOffset
    this.inheritedEndOffset = log.logEndOffset
    this.nextOffset = log.logEndOffset
    this.snapshotOffset = log.snapshotOffset
    this.writtenChecksums = log.writtenChecksums
    this.#syncFolder = log.syncFolder
    this.mayHaveUnsyncedRemovals = log.mayHaveUnsyncedRemovals
    this.unsyncedSnapshots = new Set(log.unsyncedSnapshots)
  }

  get isFolderSynced(): boolean {
    return this.#syncFolder === undefined
  }

  /** Whether the log was opened empty and not written since, so that a power loss cannot lose anything. */
  get isBlank(): boolean {
    return !this.isFolderSynced && this.logEndOffset === 0
  }

  /**
   * Makes the partition directory and its topic ID durable. This must precede the first write, or records without a
   * topic ID could be attributed to a later topic with the same name.
   */
  async syncFolder(): Promise<void> {
    if (this.#syncFolder === undefined) return
    // A truncation after an early sync may have replaced the segment file.
    if (!this.#isFolderSyncedEarly || this.areNamesDirty) await this.#syncFolderOnce()
    this.#syncFolder = undefined
  }

  /** Does the work of `syncFolder` before it is needed. The log stays blank, so that closing it needs no sync. */
  async syncFolderEarly(): Promise<void> {
    await this.#syncFolderOnce()
    this.#isFolderSyncedEarly = true
  }

  #syncFolderOnce(): Promise<void> | undefined {
    this.#folderSyncing ??= this.#syncFolder?.().finally(() => {
      this.#folderSyncing = undefined
    })
    return this.#folderSyncing
  }

  /** The offset below which all transactions are complete and committed to the ISR. */
  get lastStableOffset(): number {
    const { firstUnstableOffset } = this.producers
    // An open transaction may have started before the log start offset.
    return firstUnstableOffset < this.highWatermark
      ? Math.max(firstUnstableOffset, this.servedStartOffset)
      : this.highWatermark
  }

  /**
   * The recovery point to write to the checkpoint file. Recovery trusts all segments before the one that contains the
   * recovery point, including their indexes. If the indexes on disk do not reach the recovery point yet, this value is
   * the recovery point minus one. Otherwise a later roll could start a segment exactly at the recovery point, and
   * recovery would trust the previous segment's unwritten indexes.
   */
  get lastingRecoveryPoint(): number {
    const { recoveryPoint, indexedOffset } = this
    return recoveryPoint <= indexedOffset ? recoveryPoint : recoveryPoint - 1
  }

  /** The first offset that has not been deleted, locally or in remote storage. */
  get retainedStartOffset(): number {
    return this.remoteStartOffset ?? this.logStartOffset
  }

  /** The first offset that this broker can serve, locally or from remote storage. */
  get servedStartOffset(): number {
    return this.config.tiering === undefined ? this.logStartOffset : this.retainedStartOffset
  }

  /** The log start offset to checkpoint, or undefined if the first segment's base offset implies it. */
  get lastingLogStart(): number | undefined {
    if (this.#keptStart !== undefined) return this.#keptStart
    // Kafka does not infer a tiered log's start offset from its first segment.
    if (this.config.isTiered === true) return this.retainedStartOffset
    const firstOnDisk = this.leavingSegment ?? this.segments.first
    return this.logStartOffset > firstOnDisk.baseOffset ? this.logStartOffset : undefined
  }

  /**
   * Pins the checkpointed log start offset until `releaseStart`, while the first segment may be temporarily missing.
   */
  keepStart(offset: number): void {
    this.#keptStart = offset
  }

  releaseStart(): void {
    this.#keptStart = undefined
  }

  /** Advances the log start offset. The caller must checkpoint it. */
  moveStart(offset: number): void {
    if (offset <= this.retainedStartOffset) return
    this.remoteStartOffset = offset < this.logStartOffset ? offset : undefined
    this.areRemoteEpochsLost &&= this.remoteStartOffset !== undefined
    this.logStartOffset = Math.max(this.logStartOffset, offset)
    this.epochs.truncateFromStart(offset)
    this.onChange?.()
  }

  /** Advances only the local start, because the records below `offset` are in remote storage. */
  moveLocalStart(offset: number): void {
    if (offset <= this.logStartOffset) return
    this.remoteStartOffset = this.retainedStartOffset
    this.logStartOffset = offset
    this.onChange?.()
  }

  /** Stores the checksums of the transaction indexes, also for segments that are about to join the log. */
  async writeChecksums(joining: readonly ChecksummedSegment[] = []): Promise<void> {
    const text = formatTransactionChecksums([...this.segments, ...joining])
    if (text === this.writtenChecksums) return
    await replaceContent(
      this.environment.disk,
      joinPath(this.path, TRANSACTION_CHECKSUMS),
      new TextEncoder().encode(text),
    )
    this.writtenChecksums = text
    this.areNamesDirty = true
  }

  /** Writes a snapshot of the producer state for the records below `offset`. */
  async writeSnapshot(offset: number, bytes: Uint8Array): Promise<void> {
    await writeProducerSnapshot(this.environment.disk, this.path, offset, bytes)
    this.unsyncedSnapshots.add(offset)
    this.areNamesDirty = true
    this.snapshotOffset = offset
  }

  /**
   * Takes only this log offline, for example after a full disk interrupted a truncation. Its log directory stays
   * online.
   */
  giveUp(error: StorageError): void {
    if (this.failure !== undefined) return
    this.failure = error
    this.onChange?.()
    this.recent.clear()
    this.environment.logger.error({ path: this.path, kind: error.kind, error }, 'log is offline')
  }

  /** Takes this log and its log directory offline after a disk failure. Only the first failure is recorded. */
  fail(error: StorageError): void {
    if (this.failure !== undefined) return
    this.giveUp(error)
    this.environment.onFailure(this.directory, error)
  }
}
