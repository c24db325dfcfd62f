import type { LogEnvironment } from '../environment.ts'
import { storageErrorOf } from '../errors.ts'
import { loadLog } from '../recovery/log-loader.ts'
import { syncedEndOf } from '../recovery/recovery-plan.ts'
import { TruncatedRecords } from '../recovery/truncated-records.ts'
import { cutAt, type OpenLogOptions } from './local-log.ts'
import { LogState } from './log-state.ts'
import { copyAside } from './set-aside.ts'
import { TieredLog } from './tiered-log.ts'
import { DamagedSegmentError, restartAfterRemote, truncateTo } from './truncation.ts'

export type { OpenLogOptions }

/**
 * The log of one partition on disk. Appends, reads and the life of the files are in `LocalLog`, and tiered storage is in
 * `TieredLog`. This class adds what a replica needs if its log is damaged, or has diverged from its leader's.
 */
export class PartitionLog extends TieredLog {
  /** Whether the log lacked synced records when it was opened, or may have. */
  readonly hasLostRecords: boolean
  /** After a crash, the records below this offset may be committed although the high watermark is lower. */
  #uncertainEndOffset: number

  static async open(environment: LogEnvironment, options: OpenLogOptions): Promise<PartitionLog> {
    try {
      const loaded = await loadLog(environment, options)
      const log = new PartitionLog(environment, options, new LogState(environment, options, loaded))
      // Persist the indexes that recovery rebuilt, so that another crash does not repeat the work.
      if (!options.wasCleanShutdown) log.flushInBackground()
      // The next checkpoint must be above the gaps that recovery has kept.
      if (options.recoveryPoint === 'lost' && !options.wasCleanShutdown && !log.state.isBlank) {
        log.flushInBackground(log.flusher.flush())
        await log.flusher.idle()
      }
      return log
    } catch (error) {
      throw storageErrorOf(error, `open ${options.path}`)
    }
  }

  private constructor(environment: LogEnvironment, options: OpenLogOptions, state: LogState) {
    super(environment, options, state)
    this.#uncertainEndOffset = options.wasCleanShutdown ? 0 : state.logEndOffset
    this.hasLostRecords = options.isIncomplete === true || state.logEndOffset < syncedEndOf(options)
    // Recovery has removed synced records, which the other replicas may have compacted since.
    if (this.hasLostRecords) this.markOutdated()
  }

  /**
   * Truncates a follower's log to the offset at which it differs from its leader's, and sets the removed records aside
   * if they were committed, or may have been. Rejects like `truncateTo`.
   */
  async truncateDiverged(offset: number): Promise<void> {
    const { clock, logger, config, onTruncated } = this.environment
    const { topic, partition, servedStartOffset, highWatermark, logEndOffset } = this
    const firstRemoved = Math.max(offset, servedStartOffset)
    const isCommitted = firstRemoved < highWatermark
    const isWanted =
      (isCommitted || firstRemoved < this.#uncertainEndOffset) && (config.truncatedRetentionBytes ?? 0) > 0
    // The producer state at an offset in remote storage cannot be rebuilt locally. Such a follower starts again from
    // nothing, and its leader then directs it to a remote segment that has the state.
    const mayBeRemote = offset < highWatermark && this.config.tiering !== undefined
    const lower = Math.min(offset, servedStartOffset)
    let aside: TruncatedRecords | undefined
    let hasBegun = false
    await this.truncate(mayBeRemote ? lower : offset, (state) => {
      // Local retention may have passed the offset while this truncation waited for its turn.
      const isRemote = mayBeRemote && Math.max(offset, state.servedStartOffset) < state.logStartOffset
      hasBegun = true
      aside = isWanted ? new TruncatedRecords(state, { topic, partition, timeMs: clock.now(), isCommitted }) : undefined
      const base = { startOffset: lower, endOffset: lower, epochs: [] }
      return isRemote ? restartAfterRemote(state, base, aside) : cutAt(state, offset, aside)
    }).catch((error: unknown) => {
      // If the log is still online, the records are gone and only the flush after that has failed. The next flush writes
      // the leader epochs, and until then recovery takes them from the batches.
      if (!hasBegun || error instanceof DamagedSegmentError || this.failure !== undefined) throw error
    })
    this.#uncertainEndOffset = Math.min(this.#uncertainEndOffset, offset)
    if (aside !== undefined) {
      const { directory } = this
      const facts = {
        topic,
        partition,
        offset,
        logEndOffset,
        directory,
        files: aside.files,
        lostBytes: aside.lostBytes,
      }
      if (isCommitted) logger.warn(facts, 'committed records were set aside; export them with ottla storage truncated')
      else logger.info(facts, 'records that may have been committed before a crash were set aside')
    }
    if (isCommitted || isWanted) await onTruncated?.(this.directory, isCommitted)
  }

  /**
   * Sets a copy of the records between two offsets aside, for a leader that hands over without them. Rejects with a
   * `StorageError` unless all of them are on the disk.
   */
  async setAside(fromOffset: number, toOffset: number): Promise<void> {
    const { topic, partition, directory, environment } = this
    const files = [await copyAside(environment, this, fromOffset, toOffset)]
    const facts = { topic, partition, offset: fromOffset, endOffset: toOffset, directory, files }
    environment.logger.warn(facts, 'unreplicated records were set aside; export them with ottla storage truncated')
    await environment.onTruncated?.(directory, true)
  }

  /** Verifies the segment that contains an offset, in the background. */
  checkForDamage(offset: number): void {
    void this.state.damage.check([this.state.segments.containing(offset)])
  }

  /** The first offset that damage makes unreadable, or -1 if none is known. */
  get damagedOffset(): number {
    return this.state.damage.offset
  }

  /** Whether this log, as a follower, must call `restartCopy` once it cannot be elected. */
  get needsCopy(): boolean {
    return this.state.damage.needsCopy
  }

  /** Whether `restartCopy` was called, and `finishCopy` was not. */
  get isCopying(): boolean {
    return this.state.damage.hasFilesAside
  }

  /** Notes that the other replicas may have been compacted without waiting for this one. */
  markOutdated(): void {
    this.state.damage.isDoubtful ||= this.config.isCompacted && this.logEndOffset > this.logStartOffset
  }

  /**
   * Sets the damaged segment and all later ones aside, so that a follower fetches them again. A compacted log sets all
   * segments aside, because its leader may have removed the tombstones for earlier ones. Rejects like `truncateTo`.
   * Without `keepsFiles`, a log that restarts from its beginning deletes its segments instead.
   */
  restartCopy({ keepsFiles = true }: { readonly keepsFiles?: boolean } = {}): Promise<void> {
    const damagedBase = this.state.damage.segment?.baseOffset ?? 0
    const offset = this.config.isCompacted || damagedBase <= this.logStartOffset ? 0 : damagedBase
    // The segment before the damaged one becomes active again, so it must no longer count as indexed.
    return this.truncate(Math.max(offset - 1, 0), async (state) => {
      const { damage, segments, retainedStartOffset: start } = state
      const aside = keepsFiles ? damage : undefined
      if (offset > state.logStartOffset) await truncateTo(state, offset, damage, segments.indexFor(offset - 1))
      else await restartAfterRemote(state, { startOffset: start, endOffset: start, epochs: [] }, aside)
      damage.isDoubtful = false
    })
  }

  /** Syncs the new copy in the background, and then deletes the files that `restartCopy` has set aside. */
  finishCopy(): void {
    const { damage } = this.state
    damage.hasFilesAside = false
    this.environment.later(0, () => this.flush().then(() => damage.removeFilesAside()))
  }
}
