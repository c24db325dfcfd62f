import { DiskError, noteSituation, replaceContent } from '@ottla/platform'
import { StorageError, storageErrorOf } from '../errors.ts'
import { formatEpochCheckpoint } from '../files/checkpoint.ts'
import { joinPath, LEADER_EPOCH_CHECKPOINT } from '../files/disk-layout.ts'
import { encodeProducerSnapshot, syncProducerSnapshot } from '../producers/producer-snapshot.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'

/**
 * Syncs a log to disk and advances its recovery point.
 *
 * Recovery does not reread segments below the recovery point, so everything that it would rebuild, such as the indexes
 * of inactive segments and the leader epochs, must be durable before the point advances. The active segment's indexes
 * are exempt, because recovery rereads the whole segment that contains the recovery point.
 */
export class LogFlusher {
  readonly #state: LogState
  #running: Promise<void> | undefined
  #next: Promise<void> | undefined
  /** Whether the next flush must also sync the active segment. */
  #includesActive = false
  /** Whether the next flush is the final one, after which the log needs no recovery. */
  #isLast = false
  /** The newest segment whose directory entry is known to be durable. */
  #lastNamed: Segment | undefined
  /** The time of the last flush that included the active segment. */
  flushedMs: number

  constructor(state: LogState) {
    this.#state = state
    this.flushedMs = state.environment.clock.now()
  }

  /**
   * Syncs everything written so far. Only one flush runs at a time, and calls made during a flush share one following
   * flush.
   */
  flush(): Promise<void> {
    this.#includesActive = true
    return this.flushFinished()
  }

  /** Syncs only the inactive segments, which does not slow down appends. */
  flushFinished(): Promise<void> {
    if (this.#running === undefined) {
      this.#running = this.#state.fileWork
        .runExclusive(() => this.#run())
        .finally(() => {
          this.#running = undefined
        })
      return this.#running
    }
    const start = () => {
      this.#next = undefined
      return this.flushFinished()
    }
    // The running flush may already have passed the file that the caller just wrote, so queue another.
    this.#next ??= this.#running.then(start, start)
    return this.#next
  }

  /**
   * Makes all records durable, for a compacted log that is about to roll. Appends wait meanwhile, so this usually syncs
   * only the last `.log` file, and does not wait for a running flush. The recovery point does not advance.
   */
  async syncRecords(): Promise<void> {
    const state = this.#state
    const { segments, recoveryPoint, failure, environment, path } = state
    const last = segments.lastCreated
    // Retention and compaction can remove the earlier segments, so only a flush, which excludes both, may sync those.
    for (let index = segments.indexFor(recoveryPoint); index < segments.indexFor(last.baseOffset); index++) {
      if (!segments.get(index).isSynced) return this.flush()
    }
    if (failure !== undefined) throw new StorageError('offline', `${path} is offline`, { cause: failure })
    try {
      await last.syncLog()
      if (this.#lastNamed !== last) await environment.disk.syncDirectory(path)
    } catch (error) {
      throw this.#failureOf(error, 'flush')
    }
  }

  /** Resolves when no flush is running. */
  async idle(): Promise<void> {
    // Ignore failures here: the caller of that flush receives them.
    while (this.#running !== undefined) await this.#running.catch(() => undefined)
  }

  async #run(): Promise<void> {
    const state = this.#state
    const { failure, segments, epochs } = state
    const includesActive = this.#includesActive
    this.#includesActive = false
    const isLast = this.#isLast
    if (failure !== undefined) throw new StorageError('offline', `${state.path} is offline`, { cause: failure })
    const { baseOffset } = segments.lastCreated
    const nowMs = state.environment.clock.now()
    const target = includesActive ? state.logEndOffset : baseOffset
    // A segment may have rolled during the last flush with no append since, so check its indexes separately.
    const isIndexed = baseOffset <= state.indexedOffset
    // Recovery may have found a truncated segment, and cannot know whether the truncation was synced.
    const isSynced = !includesActive || segments.lastCreated.isSynced
    const hasDirtyFiles = state.areNamesDirty || epochs.isDirty || state.unsyncedSnapshots.size > 0
    const isDone = target <= state.recoveryPoint && isIndexed && isSynced && !hasDirtyFiles
    noteSituation('flush-only-for-indexes', target <= state.recoveryPoint && !isIndexed && !state.areNamesDirty)
    const isMarkObsolete = state.unsyncedRolls.isSet && (isLast || state.config.isCompacted)
    if (state.isBlank && !isLast) return includesActive ? this.#syncRemovals() : undefined
    if (isDone && !isMarkObsolete && !isLast) return
    const startedMs = state.environment.clock.monotonicMs()
    try {
      await state.syncFolder()
      await this.#syncSegments(includesActive)
      await this.#syncSnapshots()
      await this.#writeEpochs()
      if (isLast) await this.#complete()
      if (isLast || state.areNamesDirty) await state.writeChecksums()
      await this.#syncNames()
      // The unsynced-rolls marker file tells recovery that a rolled segment may not be synced. Remove it only if no
      // segment roll started during this flush, because such a roll may depend on it.
      if (isMarkObsolete && segments.active.baseOffset === baseOffset) await state.unsyncedRolls.clear()
    } catch (error) {
      // This flush failed, and its callers may now be waiting for the next flush. If this flush had to sync the active
      // segment, the next flush must sync it too.
      this.#includesActive ||= includesActive
      throw this.#failureOf(error, 'flush')
    }
    state.environment.flushTimeMs?.record(state.environment.clock.monotonicMs() - startedMs)
    if (includesActive) this.flushedMs = nowMs
    state.recoveryPoint = Math.max(state.recoveryPoint, target)
    state.indexedOffset = Math.max(state.indexedOffset, isLast ? state.logEndOffset : baseOffset)
  }

  /** Keeps a power loss from bringing back records of a blank log. It writes nothing, so it works on a full disk. */
  async #syncRemovals(): Promise<void> {
    const state = this.#state
    if (!state.mayHaveUnsyncedRemovals) return
    try {
      await state.segments.lastCreated.syncLog()
      await state.environment.disk.syncDirectory(state.path)
    } catch (error) {
      this.#includesActive = true
      throw this.#failureOf(error, 'flush')
    }
    state.mayHaveUnsyncedRemovals = false
  }

  async #syncSegments(includesActive: boolean): Promise<void> {
    const { segments, recoveryPoint, indexedOffset } = this.#state
    // Skip the segments below both the recovery point and `indexedOffset`, because their records and indexes are
    // already durable. A log can have thousands of segments.
    const first = segments.at(segments.indexFor(Math.min(recoveryPoint, indexedOffset)))
    for (let segment = first; segment !== undefined; segment = segments.after(segment)) {
      if (!segment.isCreated) return
      // A segment is inactive only once its successor's file exists. Until then, queued appends may still target it.
      const isLeft = segments.after(segment)?.isCreated === true
      if (isLeft && !segment.areIndexesWritten) {
        await segment.writeIndexes()
        this.#state.areNamesDirty = true
        segment.sealed()
      }
      if (!segment.isSynced && (isLeft || includesActive)) await segment.syncLog()
    }
  }

  /**
   * Syncs the producer snapshots. Once earlier segments are deleted, a snapshot is the only record of their producers'
   * state.
   */
  async #syncSnapshots(): Promise<void> {
    const { unsyncedSnapshots, environment, path } = this.#state
    for (const offset of [...unsyncedSnapshots]) {
      await syncProducerSnapshot(environment.disk, path, offset)
      unsyncedSnapshots.delete(offset)
    }
  }

  /**
   * Performs the final flush before closing, which also writes the active segment's indexes and a producer snapshot.
   */
  async finish(): Promise<void> {
    const { isBlank, config, segments, unsyncedRolls } = this.#state
    if (isBlank) await this.#syncRemovals()
    try {
      if (isBlank && !config.isPreallocated && !unsyncedRolls.isSet) return await segments.active.createEmptyIndexes()
      await segments.active.trim()
    } catch (error) {
      throw this.#failureOf(error, 'close')
    }
    this.#isLast = true
    await this.flush()
  }

  async #complete(): Promise<void> {
    const state = this.#state
    const { producers, logEndOffset, segments } = state
    if (!segments.active.areIndexesWritten) {
      await segments.active.writeIndexes()
      state.areNamesDirty = true
    }
    if (logEndOffset > Math.max(state.snapshotOffset, 0)) {
      await state.writeSnapshot(logEndOffset, encodeProducerSnapshot(producers.entries(), producers.size))
    }
  }

  async #writeEpochs(): Promise<void> {
    const { epochs, environment, path } = this.#state
    if (!epochs.isDirty) return
    epochs.isDirty = false
    try {
      const text = formatEpochCheckpoint(epochs.entries)
      await replaceContent(environment.disk, joinPath(path, LEADER_EPOCH_CHECKPOINT), new TextEncoder().encode(text))
      this.#state.areNamesDirty = true
    } catch (error) {
      epochs.isDirty = true
      throw error
    }
  }

  async #syncNames(): Promise<void> {
    const state = this.#state
    if (!state.areNamesDirty) return
    state.areNamesDirty = false
    const { lastCreated } = state.segments
    await state.environment.disk.syncDirectory(state.path)
    this.#lastNamed = lastCreated
  }

  /**
   * Wraps a flush error. A full disk is transient and only leaves the recovery point unchanged. A failed fsync always
   * takes the log offline, because pages may be lost and a retry could falsely succeed.
   */
  #failureOf(error: unknown, what: string): StorageError {
    const state = this.#state
    const failure = storageErrorOf(error, `${what} ${state.path}`)
    const isSync = error instanceof DiskError && error.operation.startsWith('sync')
    if (!failure.isTransient || isSync) state.fail(failure)
    return failure
  }
}
