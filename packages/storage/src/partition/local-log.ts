import { assert, Mutex, noteSituation, type SharedMemory } from '@ottla/platform'
import { METADATA_TOPIC_ID, type Uuid } from '@ottla/protocol'
import { BatchView, CorruptBatchError } from '@ottla/protocol/record'
import { type AppendOptions, type AppendResult, failedAppend, failedByDisk } from '../batches/append.ts'
import { type Validated, validateRecords } from '../batches/batch-validator.ts'
import { findCorruption } from '../batches/precheck.ts'
import type { CleanableLog } from '../cleaner/cleanable-log.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import type { EpochEntry } from '../files/checkpoint.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { ProducerEntry } from '../producers/producer-state.ts'
import type { VerifiedProducer } from '../producers/verification-guards.ts'
import type { LoadOptions } from '../recovery/found-log.ts'
import type { TruncatedRecords } from '../recovery/truncated-records.ts'
import { abortedIn } from './aborted-transactions.ts'
import { AppendQueue } from './append-queue.ts'
import { CleanablePartition } from './cleanable-partition.ts'
import { LogFlusher } from './log-flusher.ts'
import { layoutBelow, type SegmentExtent } from './log-layout.ts'
import { LogReader } from './log-reader.ts'
import { deleteOldSegments } from './log-retention.ts'
import type { LogState } from './log-state.ts'
import { LogWriter } from './log-writer.ts'
import type { ReadOptions, ReadResult, TimestampedOffset } from './read.ts'
import { finishRemoval, removeSegmentsBelowStart } from './segment-removal.ts'
import { findMaxTimestamp, findTimestamp } from './time-lookup.ts'
import { DamagedSegmentError, lowerRecoveryPoint, restartAt, truncateTo } from './truncation.ts'

export interface OpenLogOptions extends LoadOptions {
  readonly topicId: Uuid
  /** Whether this is the copy from an unfinished move, which may lack committed records. */
  readonly isIncomplete?: boolean
}

/**
 * The core of a `PartitionLog`. It validates, orders and writes appends, serves reads, and truncates and closes the files.
 *
 * It knows nothing about brokers or replication. The caller decides who may append, what a reader may see, and when the
 * high watermark advances.
 */
export class LocalLog {
  readonly topic: string
  readonly partition: number
  readonly topicId: Uuid
  protected readonly environment: LogEnvironment
  /** The state, writer, flusher and reader are replaced when the log moves to another log directory. */
  protected state: LogState
  #writer: LogWriter
  protected flusher: LogFlusher
  #reader: LogReader
  readonly #appendQueue = new AppendQueue((validated, options, resolve) => this.#admit(validated, options, resolve))
  #closing: Promise<void> | undefined
  #cleanable: CleanableLog | undefined
  /** The number of truncations. If it changes, records that were read earlier may no longer be in the log. */
  cutCount = 0
  /** Settles when the truncation that `cutCount` already includes has ended. Until then, the offsets are in flux. */
  cutting: Promise<void> | undefined
  /**
   * Returns the offset below which all local records are also in remote storage. Tiered storage sets it, and until then
   * retention deletes no segment of a log that is being copied.
   */
  copiedEndOffset: (() => number) | undefined
  readonly #changes = new Mutex()
  /** The served start offset before each move whose checkpoint is still being written, oldest first. */
  readonly #startsBeforeMoves: number[] = []

  protected constructor(environment: LogEnvironment, options: OpenLogOptions, state: LogState) {
    this.topic = options.topic
    this.partition = options.partition
    this.topicId = options.topicId
    this.environment = environment
    this.state = state
    this.flusher = new LogFlusher(state)
    this.#reader = new LogReader(state)
    this.#writer = new LogWriter(state, {
      onSegmentLeft: () => this.flushInBackground(),
      flushAhead: () => this.flushInBackground(this.flusher.flush()),
      flush: () => this.flusher.flush(),
      syncRecords: () => this.flusher.syncRecords(),
    })
    if (!options.wasCleanShutdown) this.#writer.syncBeforeNextWrite()
    this.advanceHighWatermark(options.highWatermark)
    // Pass the effective high watermark, because the checkpointed one may have been beyond the recovered log end.
    state.producers.advanceHighWatermark(state.highWatermark)
  }

  /** The partition directory. `directory` is the log directory that contains it. */
  get path(): string {
    return this.state.path
  }

  get directory(): string {
    return this.state.directory
  }

  /** Returns the path of the segment file that contains an offset, for operator messages. */
  fileOf(offset: number): string {
    const { segments } = this.state
    return segments.containing(offset).log.path
  }

  /** The first offset that can be read from the local segments. */
  get logStartOffset(): number {
    return this.state.logStartOffset
  }

  /**
   * The log start offset to report to other replicas. It is below `logStartOffset` if records are only in remote
   * storage.
   */
  get retainedStartOffset(): number {
    return this.state.retainedStartOffset
  }

  /** The log start offset to report to clients. It includes the remote records only if this broker can read them. */
  get servedStartOffset(): number {
    return this.state.servedStartOffset
  }

  /** Like `servedStartOffset`, but it follows `incrementLogStartOffset` only once the checkpoint's write has ended. */
  get storedStartOffset(): number {
    return Math.min(this.servedStartOffset, this.#startsBeforeMoves[0] ?? Number.POSITIVE_INFINITY)
  }

  /** The offset after the last record whose write has completed. */
  get logEndOffset(): number {
    return this.state.logEndOffset
  }

  get highWatermark(): number {
    return this.state.highWatermark
  }

  get lastStableOffset(): number {
    return this.state.lastStableOffset
  }

  /** Records below this offset survive a machine crash. */
  get recoveryPoint(): number {
    return this.state.recoveryPoint
  }

  /** The recovery point to write to the checkpoint file. See `LogState`. */
  get lastingRecoveryPoint(): number {
    return this.state.lastingRecoveryPoint
  }

  get lastingLogStart(): number | undefined {
    return this.state.lastingLogStart
  }

  /** The latest leader epoch in the log, or -1 if there is none. */
  get leaderEpoch(): number {
    return this.state.epochs.latestEpoch
  }

  get epochs(): readonly EpochEntry[] {
    return this.state.epochs.entries
  }

  get sizeBytes(): number {
    return this.state.segments.sizeBytes
  }

  /** The first segment's base offset. The log start offset needs a checkpoint entry only if it is higher. */
  get firstSegmentOffset(): number {
    return this.state.segments.first.baseOffset
  }

  /** Returns the base offset of the segment that contains an offset, and the base offset of the next segment. */
  segmentAt(offset: number): { baseOffset: number; endOffset: number } {
    const { segments } = this.state
    const index = segments.indexFor(offset)
    const endOffset = segments.at(index + 1)?.baseOffset ?? Number.POSITIVE_INFINITY
    return { baseOffset: segments.get(index).baseOffset, endOffset }
  }

  get segmentCount(): number {
    return this.state.segments.count
  }

  get producerCount(): number {
    return this.state.producers.size
  }

  /** The size of the appends that have offsets but are not written yet. */
  get queuedBytes(): number {
    return this.#writer.queuedBytes
  }

  /** Whether the latest append must wait for more than its own write. */
  get isAppendDelayed(): boolean {
    return this.#appendQueue.isHeld || this.#writer.isDelayed
  }

  /**
   * Sets the one listener that is called when an offset or the settings of this log change, or when it fails. It is called
   * in the middle of the change, and must not use the log.
   */
  onChange(listener: () => void): void {
    this.state.onChange = listener
  }

  /** The error that took this log offline, or undefined while it is online. */
  get failure(): StorageError | undefined {
    return this.state.failure
  }

  /** Whether a disk call in this log's directory is overdue. Unlike `failure`, this ends when the call returns. */
  get isStalled(): boolean {
    const stalled = this.environment.stalledDirectories
    return stalled !== undefined && stalled.size > 0 && stalled.has(this.directory)
  }

  get config(): LogConfig {
    return this.state.config
  }

  /** The cleaner's view of this log. */
  get cleanable(): CleanableLog {
    this.#cleanable ??= new CleanablePartition(this.topic, this.partition, this.state, () => this.flush())
    return this.#cleanable
  }

  /** Applies new topic settings to subsequent appends. */
  setConfig(config: LogConfig): void {
    const wasTiered = this.state.config.isTiered === true
    this.state.config = config
    this.state.onChange?.()
    // Turning tiering off discards the remote records.
    if (wasTiered && config.isTiered !== true) this.incrementLogStartOffset(this.logStartOffset)
    // Without a checkpoint entry, the next start would look for the records below the local log in remote storage.
    if (!wasTiered && config.isTiered === true && this.logStartOffset > 0) void this.checkpointLogStart()
    // Flush to remove the unsynced-rolls marker file, which makes recovery treat offset gaps as lost data. The marker
    // must be gone before the cleaner creates such gaps.
    if (config.isCompacted && this.state.unsyncedRolls.isSet) this.flushInBackground()
  }

  /**
   * Validates records, assigns their offsets in place, and writes them in call order. Resolves when the write has
   * returned, which does not imply an fsync. Errors that have a Kafka error code are returned in the result. The log
   * takes ownership of `records`, so the caller must not modify them.
   */
  append(records: Uint8Array, options: AppendOptions): Promise<AppendResult> {
    return this.#append(records, options, this.state.config)
  }

  /**
   * Starts verifying a transactional batch with the transaction coordinator, and returns the verification guard to pass
   * to `append`. The append fails with TRANSACTION_ABORTABLE if a transaction marker was written in between. The return
   * value `IN_OPEN_TRANSACTION` means that no verification is needed.
   */
  beginVerification(producer: VerifiedProducer): number {
    return this.state.producers.beginVerification(producer, this.environment.clock.now())
  }

  /** Starts a leader epoch after all earlier appends. The epoch may remain without records. */
  beginLeaderEpoch(leaderEpoch: number): void {
    // The other replicas follow this log from now on.
    this.state.damage.isDoubtful = false
    noteSituation('epoch-begins-while-appends-are-held', this.#appendQueue.isHeld)
    this.#appendQueue.inTurn(() => this.#writer.beginEpoch(leaderEpoch))
  }

  /**
   * Appends batches from another log unchanged, including offsets and leader epochs. An offset gap is accepted, but an
   * offset below the log end is rejected. If the batches are in pooled `memory`, the log takes its own reference, and
   * the caller must keep its reference until the append has completed. `isPrechecked` says that a network thread has
   * already run `findCorruption`.
   */
  appendAsFollower(records: Uint8Array, memory?: SharedMemory, isPrechecked = false): Promise<AppendResult> {
    if (this.#appendQueue.isHeld) return this.#appendQueue.afterHold(() => this.appendAsFollower(records, memory))
    const damage = isPrechecked ? undefined : findCorruption(records)
    if (damage !== undefined) return Promise.resolve(failedAppend('CORRUPT_MESSAGE', damage))
    return new Promise((resolve) => this.#writer.appendAsFollower(records, resolve, memory))
  }

  /**
   * Appends batches that have their offsets and this leader's epoch, like `appendAsFollower`. If the epoch's first batch
   * follows a gap, the epoch starts at that batch, as it does on the followers. Tiered storage needs them to agree.
   */
  async appendCopy(records: Uint8Array, memory?: SharedMemory): Promise<AppendResult> {
    if (this.#appendQueue.isHeld) return this.#appendQueue.afterHold(() => this.appendCopy(records, memory))
    const { epochs, nextOffset } = this.state
    const { latestEpoch, entries } = epochs
    const movesEpoch = entries.length > 1 && new BatchView(records).baseOffset > nextOffset
    if (movesEpoch) epochs.truncateFromEnd(nextOffset)
    const result = await this.appendAsFollower(records, memory)
    // A failed append has not started the epoch again.
    if (movesEpoch && this.leaderEpoch < latestEpoch) this.#writer.beginEpoch(latestEpoch)
    return result
  }

  /** Resolves when all earlier appends have been written or have failed. */
  async whenWritten(): Promise<void> {
    await new Promise<void>((resolve) => this.#appendQueue.inTurn(resolve))
    await this.#writer.idle()
  }

  async read(options: ReadOptions): Promise<ReadResult> {
    const reader = this.#reader
    const result = await reader.read(options)
    // Retry if the read failed because the log moved to another log directory.
    return result.errorName === 'KAFKA_STORAGE_ERROR' && reader !== this.#reader ? this.read(options) : result
  }

  /** Reads synchronously, or returns undefined if the read needs the disk. */
  readFromMemory(options: ReadOptions): ReadResult | undefined {
    return this.#reader.readFromMemory(options)
  }

  /** The first record whose timestamp is at or after `timestampMs`. */
  offsetForTimestamp(timestampMs: number): Promise<TimestampedOffset | undefined> {
    return this.lookUp(() => findTimestamp(this.state, timestampMs))
  }

  /** Finds the first record with the log's maximum timestamp. */
  offsetForMaxTimestamp(): Promise<TimestampedOffset | undefined> {
    return this.lookUp(() => findMaxTimestamp(this.state))
  }

  /** Returns the end offset of a leader epoch (KIP-101), or undefined if the epoch is unknown. */
  endOffsetForEpoch(epoch: number): { epoch: number; endOffset: number } | undefined {
    return this.state.epochs.endOffsetFor(epoch, this.state.logEndOffset)
  }

  /**
   * Returns the aborted transactions that overlap the range from `fromOffset` (inclusive) to `toOffset` (exclusive).
   */
  abortedIn(fromOffset: number, toOffset: number): Promise<readonly AbortedTransaction[]> {
    return this.lookUp(() => abortedIn(this.state, fromOffset, toOffset))
  }

  /** Returns, for each segment, the size of its batches that end before `endOffset`. */
  layoutBelow(endOffset: number): Promise<readonly SegmentExtent[]> {
    return this.lookUp(() => layoutBelow(this.state, endOffset))
  }

  /** Returns the producer state, including batches that are still queued for writing. */
  producers(): readonly ProducerEntry[] {
    return [...this.state.producers.entries()]
  }

  /** Returns the leader epoch of the record at `offset`, or -1 if it is unknown. */
  epochAt(offset: number): number {
    return this.state.epochs.epochAt(offset)
  }

  /** Advances the high watermark, at most to the log end offset. Returns whether it moved. */
  advanceHighWatermark(offset: number): boolean {
    const state = this.state
    const next = Math.min(offset, state.logEndOffset)
    if (next <= state.highWatermark) return false
    state.highWatermark = next
    state.producers.advanceHighWatermark(next)
    state.onChange?.()
    return true
  }

  /** Advances the log start offset for DeleteRecords. Returns false if `offset` is above the high watermark. */
  incrementLogStartOffset(offset: number): boolean {
    const state = this.state
    if (offset > state.highWatermark) return false
    if (offset <= state.retainedStartOffset) return true
    this.#startsBeforeMoves.push(state.servedStartOffset)
    state.moveStart(offset)
    // A failed write is logged, and counts too. Otherwise a full disk would block the DeleteRecords that frees it.
    void this.environment.onLogStartMoved(state.directory).then(() => this.#startsBeforeMoves.shift())
    return true
  }

  /** Writes the log start offset to the checkpoint file, and returns whether that has succeeded. Never rejects. */
  async checkpointLogStart(): Promise<boolean> {
    let isStored = true
    await this.environment.onLogStartMoved(this.state.directory, () => {
      isStored = false
    })
    return isStored
  }

  /** Deletes the segments that are entirely below the log start offset. */
  async removeHead(): Promise<void> {
    try {
      await this.flush()
      const state = this.state
      const hasMoved = await state.fileWork.runExclusive(async () => {
        if (state !== this.state) return true
        await removeSegmentsBelowStart(state)
        return false
      })
      if (hasMoved) await this.removeHead()
    } catch (error) {
      throw this.#removalFailure(this.state, error)
    }
  }

  /**
   * Removes the records at and after `offset`, for a follower that has diverged from its leader (KIP-101). Appends wait
   * meanwhile. On failure it rejects with a `StorageError` and the log goes offline, unless a transient shortage
   * occurred before anything changed; then the call can be retried.
   */
  truncateTo(offset: number): Promise<void> {
    return this.truncate(offset, (state) => cutAt(state, offset))
  }

  /** Removes all records and restarts the log at `offset`, typically the leader's log start offset. */
  truncateFullyAndStartAt(offset: number): Promise<void> {
    return this.truncate(offset, (state) => restartAt(state, offset))
  }

  /** Rolls a new segment, unless the active segment is empty. Rejects with a `StorageError`. */
  roll(): Promise<void> {
    return this.#canRoll ? this.#writer.roll() : Promise.reject(this.#busyError())
  }

  /** Advances the log end offset across a gap, for a copy of a log whose last records were compacted away. */
  skipTo(offset: number): Promise<void> {
    return this.#canRoll ? this.#writer.skipTo(offset) : Promise.reject(this.#busyError())
  }

  /**
   * Deletes the segments that breach the retention settings, and returns how many it deleted. Rejects with a
   * `StorageError`.
   */
  async deleteOldSegments(): Promise<number> {
    const state = this.state
    if (state.failure !== undefined || this.#closing !== undefined) return 0
    noteSituation('retention-checks-log-with-records', state.logEndOffset > 0)
    try {
      return await deleteOldSegments(state, {
        // `roll` rejects once closing has started, because the new segment would lack the indexes that a clean shutdown
        // guarantees.
        roll: () => this.roll(),
        flushFinished: () => this.flusher.flushFinished(),
        copiedEndOffset: () => this.copiedEndOffset?.() ?? 0,
      })
    } catch (error) {
      throw this.#removalFailure(state, error)
    }
  }

  /** Flushes the log if `flush.ms` has elapsed. Rejects like `flush`. */
  async flushIfDue(): Promise<void> {
    const { failure, config, logEndOffset, recoveryPoint } = this.state
    if (failure !== undefined || this.#closing !== undefined || logEndOffset <= recoveryPoint) return
    if (this.environment.clock.now() - this.flusher.flushedMs >= config.flushMs) await this.flush()
  }

  /** Forgets producers that have not written for `producer.id.expiration.ms`. */
  removeExpiredProducers(): void {
    const { clock, config } = this.environment
    this.state.producers.removeExpired(clock.now(), config.producerIdExpirationMs)
  }

  /** Makes an empty log survive a power loss. The first write does this automatically. */
  async syncFolder(): Promise<void> {
    await this.state.syncFolder()
  }

  /** Runs `syncFolder` ahead of the first write. Does nothing if the log has been closed, deleted or moved. */
  syncFolderEarly(): Promise<void> {
    const state = this.state
    // A deletion waits for this queue. Otherwise the topic ID could be written into the directory of a later topic
    // with the same name.
    return state.fileWork.runExclusive(async () => {
      if (state.failure === undefined) await state.syncFolderEarly()
    })
  }

  /**
   * Syncs everything written before the call. Rejects with a `StorageError`; unless that is a transient shortage, the
   * log is then offline.
   */
  async flush(): Promise<void> {
    const flusher = this.flusher
    try {
      await flusher.flush()
    } catch (error) {
      if (flusher === this.flusher) throw error
      // The log moved to another log directory meanwhile, and the old files no longer matter. Flush the new ones.
      await this.flush()
    }
  }

  /**
   * Writes the queued appends, syncs the log and closes its files. Later calls fail. Rejects if the log is or goes
   * offline.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  /** Takes the log offline after a disk failure, so that every later call fails. */
  takeOffline(error: StorageError): void {
    this.state.fail(error)
  }

  /** Closes the files without flushing, for a log that will be deleted. Disk errors are logged instead of thrown. */
  async discard(): Promise<void> {
    this.#closing ??= this.#release()
    try {
      await this.#closing
    } catch (error) {
      const { path } = this.state
      this.environment.logger.warn(
        { path, error: storageErrorOf(error, `close ${path}`) },
        'log abandoned without a clean close',
      )
    }
  }

  async #close(): Promise<void> {
    try {
      noteSituation('close-during-truncation-or-move', this.#changes.isBusy)
      // Wait for a running truncation, or the shutdown would be marked clean in the middle of it.
      await this.#changes.idle()
      await this.#writer.idle()
      if (this.state.failure !== undefined) throw this.state.failure
      await this.#writer.truncatePartialWrite()
      await this.flusher.finish()
    } finally {
      await this.#release()
    }
  }

  async #release(): Promise<void> {
    const state = this.state
    state.failure ??= new StorageError('offline', `${state.path} is closed`)
    await this.#writer.idle()
    await this.flusher.idle()
    // Wait for file operations in flight, because the partition directory may be renamed next.
    await this.#changes.idle()
    noteSituation('log-released-during-file-work', state.fileWork.isBusy)
    await state.fileWork.idle()
    state.recent.clear()
    await closeSegments(state)
  }

  // ---- truncation, deletion and moves ----

  /**
   * Takes the log offline on an I/O error. Otherwise a segment that could not be deleted would reappear after a clean
   * shutdown.
   */
  #removalFailure(state: LogState, error: unknown): StorageError {
    // If the log was deleted or moved meanwhile, missing files do not indicate a disk failure.
    const failure = state.failure ?? storageErrorOf(error, `remove segments of ${state.path}`)
    noteSituation('segment-removal-fails', failure.kind === 'io' && state.failure === undefined)
    if (failure.kind === 'io') state.fail(failure)
    return failure
  }

  /** Runs one truncation at a time. Queued appends are written first, and new appends wait. `check` must change nothing. */
  protected truncate(
    offset: number,
    work: (state: LogState) => Promise<void>,
    check?: (state: LogState) => Promise<void>,
  ): Promise<void> {
    return this.#changes.runExclusive(async () => {
      const state = this.state
      if (this.#closing !== undefined || state.failure !== undefined) throw state.failure ?? this.#busyError()
      let hasBegun = false
      try {
        const cut = async () => {
          await finishRemoval(state)
          if (check !== undefined) await check(state)
          await lowerRecoveryPoint(state, offset)
          hasBegun = true
          assert(this.#writer.queuedBytes === 0, 'no append is queued during a truncation')
          this.cutCount += 1
          this.#writer.forgetFlushes()
          this.cutting = work(state).finally(() => {
            this.cutting = undefined
          })
          return this.cutting
        }
        // Abort any compaction of this log before entering the `fileWork` queue, because the compaction may be using
        // that queue.
        await this.environment.whileCut(this.cleanable, offset, () => this.#withAppendsHeld(cut))
      } catch (error) {
        const failure = storageErrorOf(error, `truncate ${state.path}`)
        // Damage in a partition concerns only that log, but a node cannot run without its metadata log.
        const isOwn = failure.isTransient || (failure.kind === 'corrupt' && this.topicId !== METADATA_TOPIC_ID)
        // A truncation that has started leaves the files inconsistent, so even a transient error takes the log offline.
        if (!isOwn) state.fail(failure)
        else if (hasBegun && !(failure instanceof DamagedSegmentError)) state.giveUp(failure)
        throw failure
      }
      await this.flush()
    })
  }

  /**
   * Switches this log to the files of the log that `prepare` returns, while appends are held. `onSwitched` is called
   * synchronously at the switch, with a promise for the closing of the old files, and appends wait for both. If `prepare`
   * rejects, the log is unchanged.
   */
  handOver(prepare: () => Promise<LocalLog>, onSwitched: (closed: Promise<void>) => Promise<void>): Promise<void> {
    return this.#changes.runExclusive(async () => {
      const old = this.state
      if (this.#closing !== undefined || old.failure !== undefined) throw old.failure ?? this.#busyError()
      const switchFiles = async () => {
        const other = await prepare()
        if (this.#closing !== undefined) {
          await other.discard()
          throw this.#busyError()
        }
        const { highWatermark, config } = old
        // Carry over the producer state, the leader epochs and the log start offset to the moved log. The future
        // replica knows only the last batch of each producer whose records it has, and lacks the epochs that have no
        // records. The log start offset may also have advanced during the move.
        other.state.producers.takeOver(old.producers)
        other.state.epochs.takeOver(old.epochs)
        other.state.areRemoteEpochsLost = old.areRemoteEpochsLost
        other.state.damage.isDoubtful = old.damage.isDoubtful
        other.state.moveStart(old.retainedStartOffset)
        other.state.onChange = old.onChange
        this.state = other.state
        this.#writer = other.#writer
        this.flusher = other.flusher
        this.#reader = other.#reader
        this.#cleanable = undefined
        this.setConfig(config)
        this.advanceHighWatermark(highWatermark)
        // Mark the `LogState` from before the move as failed first, so that errors in the old files no longer take a
        // log directory offline.
        old.failure = new StorageError('offline', `${old.path} has moved`)
        old.recent.clear()
        const closed = closeSegments(old)
        await Promise.all([closed, onSwitched(closed)])
      }
      // Flush first, so that appends waiting for an fsync of the old files complete.
      await this.#withAppendsHeld(switchFiles, () => this.flush())
    })
  }

  #withAppendsHeld<T>(work: () => Promise<T>, prepare?: () => Promise<void>): Promise<T> {
    return this.#appendQueue.hold(async () => {
      await this.#writer.idle()
      await prepare?.()
      return this.state.fileWork.runExclusive(work)
    })
  }

  /** An append uses the settings from when it arrived, even if it has to wait. */
  #append(records: Uint8Array, options: AppendOptions, config: LogConfig): Promise<AppendResult> {
    if (this.#appendQueue.isHeld) return this.#appendQueue.afterHold(() => this.#append(records, options, config))
    noteSituation('settings-change-while-append-waits', config !== this.state.config)
    const { codecs, clock, pool } = this.environment
    return this.#appendQueue.enter(
      validateRecords(records, { options, config, nowMs: clock.now(), clock, codecs, pool }),
      options,
    )
  }

  get #canRoll(): boolean {
    return !this.#appendQueue.isHeld && this.#closing === undefined
  }

  #busyError(): StorageError {
    return new StorageError('offline', `${this.state.path} is closed or being changed`)
  }

  #admit(validated: Validated, options: AppendOptions, resolve: (result: AppendResult) => void): void {
    if (this.#closing !== undefined) {
      resolve(failedByDisk(this.#busyError()))
    } else if (validated.isValid) {
      this.#writer.append(validated, options, resolve)
    } else {
      const logStartOffset = validated.includesLogStart ? this.state.servedStartOffset : -1
      resolve(failedAppend(validated.errorName, validated.message, logStartOffset, validated.recordErrors))
    }
  }

  protected flushInBackground(flushing = this.flusher.flushFinished()): void {
    // No caller awaits this flush. A disk failure has already been logged and has taken the log offline.
    flushing.catch((error: unknown) => {
      if (error instanceof StorageError) return
      noteSituation('unexpected-error-in-background')
      this.state.giveUp(new StorageError('corrupt', `${this.path} cannot be flushed`, { cause: error }))
    })
  }

  protected async lookUp<T>(look: () => Promise<T>): Promise<T> {
    for (;;) {
      const { failure, segments } = this.state
      if (failure !== undefined) throw failure
      const { version } = segments
      const isSame = () => this.state.segments === segments && segments.version === version
      try {
        const found = await look()
        if (isSame()) return found
      } catch (error) {
        if (isSame()) throw this.lookUpFailure(error)
      }
      // Segments were deleted or replaced during the lookup, which could have skipped records, so retry.
    }
  }

  protected lookUpFailure(error: unknown): StorageError {
    if (error instanceof CorruptBatchError) {
      return new StorageError('corrupt', `${this.state.path}: ${error.message}`, { cause: error })
    }
    return storageErrorOf(error, `look up in ${this.state.path}`)
  }
}

/** Closes the files for good. Windows cannot rename their directory if a read in flight opens one again. */
async function closeSegments({ segments }: LogState): Promise<void> {
  for (const segment of segments) segment.leave()
  for (const segment of segments) await segment.close()
}

export async function cutAt(state: LogState, offset: number, aside?: TruncatedRecords): Promise<void> {
  assert(state.recoveryPoint <= offset, 'the recovery point is lowered before a truncation')
  if (offset >= state.logEndOffset) state.epochs.truncateFromEnd(offset)
  else if (offset < state.segments.first.baseOffset) await restartAt(state, offset, aside)
  else await truncateTo(state, offset, aside)
}
