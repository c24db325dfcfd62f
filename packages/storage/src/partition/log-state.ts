import { Lane } from '@ottla/platform'
import { RecentBatches } from '../batches/recent-batches.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { StorageError } from '../errors.ts'
import type { LeaderEpochs } from '../indexes/leader-epochs.ts'
import { writeProducerSnapshot } from '../producers/producer-snapshot.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { LoadedLog } from '../recovery/log-loader.ts'
import { SegmentList } from '../segment/segment-list.ts'
import { UnsyncedRollsMark } from './unsynced-rolls.ts'

/**
 * What the parts of one log (writer, flusher, reader) share. It belongs to that log alone.
 *
 *   logStartOffset <= recoveryPoint <= logEndOffset <= nextOffset      (recoveryPoint may be below the start)
 *   logStartOffset <= highWatermark <= logEndOffset
 */
export class LogState {
  readonly environment: LogEnvironment
  /** The folder of the partition, and the log directory that it stands in. */
  readonly path: string
  readonly directory: string
  readonly segments: SegmentList
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  readonly recent: RecentBatches
  readonly unsyncedRolls: UnsyncedRollsMark
  /**
   * On it the work on its files takes turns: what writes the indexes of finished segments, removes segments, puts cleaned
   * ones in place, truncates the log or moves it. A flush takes a turn too. The roll of a compacted log waits for a
   * flush, so work on this lane must never wait for the writer. Reads do not come here.
   */
  readonly fileWork = new Lane()
  config: LogConfig
  logStartOffset: number
  /**
   * Where the part of a tiered log begins that is only in Kafka's remote storage, below `logStartOffset`; `undefined` if there is
   * none. It cannot be read here. Kafka deletes remote segments that its leader epochs or its log start do not cover, so both
   * reach back to this offset on disk.
   */
  remoteStartOffset: number | undefined
  highWatermark: number
  /** Below it everything survives a crash of the machine. */
  recoveryPoint: number
  /** A segment boundary, or the end: the indexes of the segments below it are on the disk, whole. */
  indexedOffset: number
  /** One past the last offset that a write call has returned for. */
  logEndOffset: number
  /** One past the last offset that has its place. */
  nextOffset: number
  /** Offsets of producer snapshots that a crash of the machine may take along. */
  readonly unsyncedSnapshots = new Set<number>()
  /** Offset of the newest producer snapshot on disk. */
  snapshotOffset: number
  /** Files were made or removed since the folder was last synced. */
  areNamesDirty = false
  /** What to write down as the log start during a truncation: the files do not say it, or not yet. */
  #keptStart: number | undefined
  failure: StorageError | undefined
  #syncFolder: LoadedLog['syncFolder']
  #folderSyncing: Promise<void> | undefined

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
    this.logStartOffset = log.logStartOffset
    this.remoteStartOffset = log.remoteStartOffset
    this.highWatermark = log.logStartOffset
    this.recoveryPoint = log.recoveryPoint
    this.indexedOffset = log.indexedOffset
    this.logEndOffset = log.logEndOffset
    this.nextOffset = log.logEndOffset
    this.snapshotOffset = log.snapshotOffset
    this.#syncFolder = log.syncFolder
  }

  get isFolderSynced(): boolean {
    return this.#syncFolder === undefined
  }

  /** Nothing has been written since the log was opened empty, so a loss of power has nothing to take. */
  get isBlank(): boolean {
    return !this.isFolderSynced && this.logEndOffset === 0
  }

  /**
   * Must come before the first write. Records in a folder that has lost its topic id could be taken for those of a later topic with
   * the same name.
   */
  async syncFolder(): Promise<void> {
    if (this.#syncFolder === undefined) return
    this.#folderSyncing ??= this.#syncFolder().finally(() => {
      this.#folderSyncing = undefined
    })
    await this.#folderSyncing
    this.#syncFolder = undefined
  }

  /** Up to there every transaction has ended for good. */
  get lastStableOffset(): number {
    const { firstUnstableOffset } = this.producers
    // A transaction may have begun before the records that are left.
    return firstUnstableOffset < this.highWatermark
      ? Math.max(firstUnstableOffset, this.logStartOffset)
      : this.highWatermark
  }

  /**
   * The recovery point as it is to be written down. Recovery trusts everything in the segments before the one that
   * holds it, indexes too. A segment may begin there later, as after a truncation, and those of the segment before
   * need not be on the disk: so it is one less, and that segment will be read again.
   */
  get lastingRecoveryPoint(): number {
    const { recoveryPoint, indexedOffset } = this
    return recoveryPoint <= indexedOffset ? recoveryPoint : recoveryPoint - 1
  }

  /** The first offset that has not been deleted, in remote storage or here. */
  get retainedStartOffset(): number {
    return this.remoteStartOffset ?? this.logStartOffset
  }

  /** The log start as it is to be written down; `undefined` where the first segment says it. */
  get lastingLogStart(): number | undefined {
    if (this.#keptStart !== undefined) return this.#keptStart
    // For a tiered log Kafka does not look at the first segment.
    if (this.config.isTiered === true) return this.retainedStartOffset
    return this.logStartOffset > this.segments.first.baseOffset ? this.logStartOffset : undefined
  }

  /** Until `releaseStart` this is the log start that is written down. The segment that says it may be gone for a moment. */
  keepStart(offset: number): void {
    this.#keptStart = offset
  }

  releaseStart(): void {
    this.#keptStart = undefined
  }

  /** Readers find nothing below any more. The caller has it written down. */
  moveStart(offset: number): void {
    if (offset <= this.retainedStartOffset) return
    this.remoteStartOffset = offset < this.logStartOffset ? offset : undefined
    this.logStartOffset = Math.max(this.logStartOffset, offset)
    this.epochs.truncateFromStart(offset)
  }

  /** Writes the producers as they stood before `offset`. */
  async writeSnapshot(offset: number, bytes: Uint8Array): Promise<void> {
    await writeProducerSnapshot(this.environment.disk, this.path, offset, bytes)
    this.unsyncedSnapshots.add(offset)
    this.areNamesDirty = true
    this.snapshotOffset = offset
  }

  /** The log is between the old and the new for want of room. Its directory is none the worse for that. */
  giveUp(error: StorageError): void {
    if (this.failure !== undefined) return
    this.failure = error
    this.recent.clear()
    this.environment.logger.error({ path: this.path, kind: error.kind, error }, 'log is offline')
  }

  /** The disk can no longer be trusted with this log. The first failure is the one that counts. */
  fail(error: StorageError): void {
    if (this.failure !== undefined) return
    this.giveUp(error)
    this.environment.onFailure(this.directory, error)
  }
}
