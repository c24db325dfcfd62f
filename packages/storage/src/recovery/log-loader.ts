import { assert, inTurns, type Logger, maxOf, noteIfInterrupted } from '@ottla/platform'
import { finishSwaps, isOfUnfinishedSwap } from '../cleaner/swap-files.ts'
import { inParallel } from '../concurrency/slots.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError } from '../errors.ts'
import { readTextFile } from '../files/atomic-file.ts'
import { parseEpochCheckpoint } from '../files/checkpoint.ts'
import {
  isLeftoverFile,
  joinPath,
  LEADER_EPOCH_CHECKPOINT,
  parseSegmentFileName,
  SET_ASIDE_SUFFIX,
  segmentFileName,
  UNSYNCED_ROLLS_MARK,
} from '../files/disk-layout.ts'
import { hasOnlyZeros, preallocatedBytes } from '../files/preallocation.ts'
import { listSnapshots } from '../files/snapshot-files.ts'
import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import { parseTransactionChecksums, TRANSACTION_CHECKSUMS } from '../indexes/transaction-checksums.ts'
import { noteProducer } from '../producers/producer-batch.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { OFFSET_SPAN_MAX, type Rebuilt, randomJitterMs, Segment } from '../segment/segment.ts'
import { findDamage } from '../segment/segment-check.ts'
import { corruptionError } from './corruption-error.ts'
import { epochsInBatches, RecoveredEpochs, startInEpochs } from './epoch-recovery.ts'
import { type BatchesAfterDamage, findNextValidBatch, hasUnwrittenSector } from './next-valid-batch.ts'
import { abortedInSegment, expireLoadedProducers, loadProducers, type ProducerSource } from './producer-recovery.ts'
import { TruncatedRecords } from './truncated-records.ts'

export interface LoadOptions {
  readonly topic: string
  readonly partition: number
  /** The partition directory. `directory` is the log directory that contains it. */
  readonly path: string
  readonly directory: string
  readonly config: LogConfig
  readonly wasCleanShutdown: boolean
  readonly recoveryPoint: number
  /**
   * Whether the recovery point checkpoint was lost. Gaps between segments are then kept, as in Kafka, because any of
   * them may be from a time when the topic was compacted.
   */
  readonly isRecoveryPointLost?: boolean
  /** The checkpointed log start offset, or 0 if there is no entry. */
  readonly logStartOffset: number
  /** Whether the log start offset checkpoint was lost. The offset is then inferred from the leader epochs. */
  readonly isLogStartLost?: boolean
  /** Whether a release without tiered storage may have written the checkpoint. */
  readonly isLogStartDoubted?: boolean
  /** The checkpointed high watermark. Transactions whose markers are below it are complete. */
  readonly highWatermark: number
  /**
   * Set for the metadata log: only a torn write from a crash is truncated. For any other damage, loading fails and
   * leaves the files unchanged.
   */
  readonly isRotRefused?: boolean
  /** Makes the partition directory durable. See `OpenLogOptions`. */
  readonly syncFolder?: () => Promise<void>
}

export interface LoadedLog {
  readonly segments: readonly Segment[]
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  readonly logStartOffset: number
  /** The first offset that exists only in remote storage. See `LogState`. */
  readonly remoteStartOffset: number | undefined
  /** Whether the leader epochs of the remote part are missing. */
  readonly areRemoteEpochsLost: boolean
  readonly logEndOffset: number
  readonly recoveryPoint: number
  /** The segments below this offset have complete indexes on disk. */
  readonly indexedOffset: number
  /** The offset of the newest producer snapshot, or -1 if there is none. */
  readonly snapshotOffset: number
  /** Whether the `UnsyncedRollsMark` file exists. */
  readonly hasUnsyncedRolls: boolean
  readonly hasFilesAside: boolean
  /** The content of the `transaction-index-checksums` file, or an empty string if there is none. */
  readonly writtenChecksums: string
  /** Whether the last batch follows a gap that one flipped bit would explain. No later batch can confirm that. */
  readonly isEndDoubtful: boolean
  /** Makes the partition directory durable before the first write. Undefined if it already is. */
  readonly syncFolder: (() => Promise<void>) | undefined
}

/**
 * Loads a partition directory, and recovers the log if necessary.
 *
 * After a clean shutdown, the files are trusted and only the end of the last segment is checked. Otherwise all batches
 * from the recovery point are validated, and the log is truncated at the first invalid one. The producer state is
 * always rebuilt from the newest snapshot and the batches after it.
 */
export async function loadLog(environment: LogEnvironment, options: LoadOptions): Promise<LoadedLog> {
  return new LogLoader(environment, options).load()
}

const SLOW_RECOVERY_MS = 1_000
const CONCURRENT_STATS = 32

interface Cut {
  /** The segment's size up to the end of its last valid batch. */
  readonly sizeBytes: number
  readonly endOffset: number
  readonly damage: string
}

class LogLoader {
  readonly #environment: LogEnvironment
  readonly #options: LoadOptions
  readonly #logger: Logger
  readonly #producers = new ProducerState()
  #epochs = new LeaderEpochs()
  /** Whether the leader epoch checkpoint was lost, so that the epochs must be rebuilt from the batches. */
  #areEpochsLost = true
  #segments: Segment[] = []
  /** The offsets of the producer snapshots, in ascending order. */
  #snapshots: number[] = []
  /** The names of leftover files. They are removed only once the log is known to be loadable. */
  #leftovers: string[] = []
  #areNamesDirty = false
  /** The first segment of a new log. Its file stays open, because records usually follow soon. */
  #created: Segment | undefined
  #hasUnsyncedRolls = false
  #hasFilesAside = false
  #isEndDoubtful = false
  #writtenChecksums = ''
  #checksumOf = parseTransactionChecksums()
  /** The segments whose offset index file is missing and not yet rebuilt. */
  readonly #unindexed = new Set<Segment>()

  constructor(environment: LogEnvironment, options: LoadOptions) {
    this.#environment = environment
    this.#options = options
    this.#logger = environment.logger
  }

  async load(): Promise<LoadedLog> {
    try {
      return await this.#load()
    } catch (error) {
      for (const segment of this.#segments) await segment.close()
      throw error
    }
  }

  async #load(): Promise<LoadedLog> {
    const { path, recoveryPoint, isRecoveryPointLost = false, wasCleanShutdown } = this.#options
    await this.#readFolder()
    const checkpointedStart = await this.#findStart()
    this.#producers.advanceHighWatermark(this.#options.highWatermark)
    let logEndOffset = await this.#findEnd()
    await this.#removeLeftovers()
    if (logEndOffset < checkpointedStart) {
      // All remaining records are below the log start offset and count as deleted. This happens if DeleteRecords
      // advanced the log start offset and a crash then lost the end of the log.
      this.#logger.warn({ path, logStartOffset: checkpointedStart, logEndOffset }, 'log ends before its start offset')
      for (const segment of this.#segments) await this.#removeSegment(segment)
      this.#segments = []
      this.#producers.clear()
      logEndOffset = checkpointedStart
    }
    if (this.#segments.length === 0) await this.#createFirst(logEndOffset)
    await this.#checkTransactionIndexes(logEndOffset)
    if (this.#areEpochsLost) await this.#rebuildEpochs()
    this.#epochs.truncateFromEnd(logEndOffset)
    const start = this.#findStarts(checkpointedStart)
    this.#epochs.truncateFromStart(start.remoteStartOffset ?? start.logStartOffset)
    const snapshotOffset = await this.#removeStraySnapshots(logEndOffset)
    // Sync the directory, because a killed process may have left unsynced directory entries. If a power loss removed
    // the first segment but not a later one, the log would appear to start at that later segment.
    const syncFolder = logEndOffset === 0 ? this.#options.syncFolder : undefined
    const areNamesUnsynced = this.#areNamesDirty || !wasCleanShutdown
    if (areNamesUnsynced && syncFolder === undefined) await this.#environment.disk.syncDirectory(path)
    // Most logs stay idle after a start: they need no open file until a client reads or writes.
    for (const segment of this.#segments) if (segment !== this.#created) await segment.log.close()
    expireLoadedProducers(this.#source, this.#producers)
    return {
      segments: this.#segments,
      producers: this.#producers,
      epochs: this.#epochs,
      ...start,
      logEndOffset,
      recoveryPoint: isRecoveryPointLost && wasCleanShutdown ? logEndOffset : Math.min(recoveryPoint, logEndOffset),
      indexedOffset: this.#segments.find((segment) => !segment.areIndexesWritten)?.baseOffset ?? logEndOffset,
      snapshotOffset,
      hasUnsyncedRolls: this.#hasUnsyncedRolls,
      hasFilesAside: this.#hasFilesAside,
      writtenChecksums: this.#writtenChecksums,
      isEndDoubtful: this.#isEndDoubtful,
      syncFolder,
    }
  }

  async #readFolder(): Promise<void> {
    const { disk, clock } = this.#environment
    const { path } = this.#options
    let names = await disk.list(path)
    if (names.some(({ name }) => isOfUnfinishedSwap(name))) {
      await finishSwaps(disk, this.#logger, path)
      names = await disk.list(path)
    }
    this.#hasFilesAside = names.some(({ name }) => name.endsWith(SET_ASIDE_SUFFIX))
    if (names.some(({ name }) => name === TRANSACTION_CHECKSUMS)) {
      this.#writtenChecksums = (await readTextFile(disk, joinPath(path, TRANSACTION_CHECKSUMS))) ?? ''
      this.#checksumOf = parseTransactionChecksums(this.#writtenChecksums)
    }
    if (names.some(({ name }) => name === LEADER_EPOCH_CHECKPOINT)) await this.#readEpochs()
    const bases = new Set<number>()
    const withIndex = new Set<number>()
    const withTransactions = new Set<number>()
    await inTurns(clock, names, ({ name }) => {
      const file = parseSegmentFileName(name)
      if (file?.kind === 'log') bases.add(file.baseOffset)
      else if (file?.kind === 'index') withIndex.add(file.baseOffset)
      else if (file?.kind === 'txnindex') withTransactions.add(file.baseOffset)
      else if (file?.kind === 'snapshot') this.#snapshots.push(file.baseOffset)
    })
    await inTurns(clock, names, ({ name }) => {
      const file = parseSegmentFileName(name)
      const isOrphan = file !== undefined && file.kind !== 'snapshot' && !bases.has(file.baseOffset)
      if (name === UNSYNCED_ROLLS_MARK && !this.#options.wasCleanShutdown) this.#hasUnsyncedRolls = true
      else if (isOrphan || isLeftoverFile(name)) this.#leftovers.push(name)
    })
    const sorted = [...bases].sort((left, right) => left - right)
    this.#snapshots.sort((left, right) => left - right)
    const segments: Segment[] = []
    await inParallel([...sorted.entries()], CONCURRENT_STATS, async ([index, baseOffset]) => {
      const status = await disk.stat(joinPath(path, segmentFileName(baseOffset, 'log')))
      const createdMs = status?.modifiedMs ?? clock.now()
      segments[index] = this.#segment(baseOffset, status?.sizeBytes ?? 0, createdMs, withTransactions.has(baseOffset))
    })
    this.#segments = segments
    for (const segment of this.#segments) if (!withIndex.has(segment.baseOffset)) this.#unindexed.add(segment)
  }

  async #removeLeftovers(): Promise<void> {
    for (const name of this.#leftovers) {
      await this.#environment.disk.remove(joinPath(this.#options.path, name))
      this.#areNamesDirty = true
    }
  }

  #segment(baseOffset: number, sizeBytes: number, createdMs: number, hasTransactionIndex: boolean): Segment {
    const { disk, files, loadedIndexes, random } = this.#environment
    const { path: folder, config } = this.#options
    return new Segment({
      disk,
      files,
      loadedIndexes,
      folder,
      baseOffset,
      sizeBytes,
      createdMs,
      indexIntervalBytes: config.indexIntervalBytes,
      jitterMs: randomJitterMs(random, config),
      hasTransactionIndex,
      transactionsChecksum: this.#checksumOf(baseOffset, sizeBytes),
      logger: this.#logger,
    })
  }

  async #readEpochs(): Promise<void> {
    const path = joinPath(this.#options.path, LEADER_EPOCH_CHECKPOINT)
    const text = await readTextFile(this.#environment.disk, path)
    const entries = text === undefined ? undefined : parseEpochCheckpoint(text)
    this.#areEpochsLost = entries === undefined
    this.#epochs = new LeaderEpochs(entries)
  }

  async #rebuildEpochs(): Promise<void> {
    this.#epochs = await epochsInBatches(this.#segments)
    const { entries } = this.#epochs
    const path = joinPath(this.#options.path, LEADER_EPOCH_CHECKPOINT)
    if (entries.length > 0) this.#logger.warn({ path }, 'leader epochs are missing; rebuilt from the log')
  }

  /** Returns the checkpointed log start offset, or infers it from the leader epochs if the checkpoint was lost. */
  async #findStart(): Promise<number> {
    const { logStartOffset, isLogStartLost, path } = this.#options
    if (isLogStartLost !== true) return logStartOffset
    const found = await startInEpochs(this.#epochs, this.#segments)
    if (found > 0)
      this.#logger.warn({ path, logStartOffset: found }, 'log start offset is missing; taken from the leader epochs')
    else this.#reportUnknownStart()
    return found
  }

  /** Records before the first leader epoch may have been deleted, but Kafka also leaves them after a lost epoch file. */
  #reportUnknownStart(): void {
    const { path, wasCleanShutdown, isRotRefused } = this.#options
    const [first] = this.#segments
    if (first === undefined || first.sizeBytes === 0 || isRotRefused === true) return
    const likelyStartOffset = this.#epochs.entries[0]?.startOffset
    // A new log that crashed has not written either checkpoint yet.
    if (this.#areEpochsLost ? !wasCleanShutdown : (likelyStartOffset ?? 0) <= first.baseOffset) return
    this.#logger.warn(
      { path, likelyStartOffset },
      'log start offset is lost, so deleted records may be visible again; repeat the last DeleteRecords',
    )
  }

  /**
   * Finds the first local offset, and the first offset of a tiered log's records in remote storage. Kafka stores the
   * latter in both the log start offset checkpoint and the leader epoch checkpoint, and either may be out of date.
   *
   * A release without tiered storage takes the local start for the log's start. It drops the earlier epochs and the
   * checkpoint entry, or checkpoints its leader's local start. Nothing was deleted then, so such a start is not trusted.
   */
  #findStarts(checkpointed: number): Pick<LoadedLog, 'logStartOffset' | 'remoteStartOffset' | 'areRemoteEpochsLost'> {
    const { config, path, isLogStartDoubted, isLogStartLost, wasCleanShutdown } = this.#options
    const { baseOffset } = this.#segmentAt(0)
    const localStart = Math.max(checkpointed, baseOffset)
    const onlyLocal = { logStartOffset: localStart, remoteStartOffset: undefined, areRemoteEpochsLost: false }
    if (config.isTiered !== true) return onlyLocal
    const trusted = isLogStartDoubted === true && checkpointed > baseOffset ? 0 : checkpointed
    if (trusted >= localStart) return onlyLocal
    const epochsStart = this.#epochs.entries[0]?.startOffset ?? localStart
    const areRemoteEpochsLost = epochsStart >= localStart || trusted < checkpointed
    const logStartOffset = Math.max(localStart, epochsStart)
    // The epochs also begin late after a compaction gap. Moving the start there would put groups out of range.
    const isCheckpointCurrent = isLogStartLost !== true && (wasCleanShutdown || isLogStartDoubted === false)
    const remoteStartOffset = areRemoteEpochsLost || isCheckpointCurrent ? trusted : Math.max(trusted, epochsStart)
    if (config.tiering === undefined) {
      this.#logger.warn(
        { path, remoteStartOffset, logStartOffset },
        'records in remote storage are kept but not served',
      )
    }
    return { logStartOffset, remoteStartOffset, areRemoteEpochsLost }
  }

  /** Returns the log end offset, after truncating any invalid tail and loading the producer state. */
  async #findEnd(): Promise<number> {
    const active = this.#segments.at(-1)
    if (active === undefined) return 0
    if (this.#options.wasCleanShutdown) {
      const endOffset = await active.openForAppend()
      const { recoveryPoint } = this.#options
      // A clean stop checkpoints the log end offset, so a different one may come from a damaged base offset.
      if (endOffset !== undefined && recoveryPoint > active.baseOffset && endOffset !== recoveryPoint) {
        const bounds = { sizeBytes: active.sizeBytes, endOffset: recoveryPoint }
        if (await findDamage(active, bounds)) return this.#recover()
      }
      if (endOffset !== undefined) {
        await this.#loadProducers(endOffset)
        return endOffset
      }
      this.#logger.warn({ path: this.#options.path }, 'log ends in a partial batch despite a clean stop')
    }
    return this.#recover()
  }

  #segmentAt(index: number): Segment {
    const segment = this.#segments[index]
    assert(segment !== undefined, 'the index of a segment is within the log')
    return segment
  }

  async #recover(): Promise<number> {
    const { recoveryPoint, isRecoveryPointLost = false, wasCleanShutdown, path } = this.#options
    const { clock } = this.#environment
    const isGapDataLoss = !isRecoveryPointLost && (this.#hasUnsyncedRolls || !this.#options.config.isCompacted)
    const startedMs = clock.monotonicMs()
    const activeIndex = this.#segments.length - 1
    const holding = this.#segments.findLastIndex((segment) => segment.baseOffset <= recoveryPoint)
    const first = wasCleanShutdown ? activeIndex : Math.max(holding, 0)
    if (first === 0) this.#areEpochsLost = false
    await this.#loadProducers(this.#segmentAt(first).baseOffset)
    let endOffset = this.#segmentAt(first).baseOffset
    let recoveredBytes = 0
    const epochs = new RecoveredEpochs(this.#epochs)
    for (let index = first; index < this.#segments.length; index += 1) {
      const segment = this.#segmentAt(index)
      if (segment.baseOffset < endOffset) {
        throw new StorageError('corrupt', `${path}: segment ${segment.baseOffset} begins before offset ${endOffset}`)
      }
      // An offset gap between segments can mean that an unsynced segment lost its last records while a later segment
      // survived. Compaction also leaves gaps, even above a stale recovery point, so a compacted log rules out such a
      // loss by syncing each segment before rolling. A gap that is wider than any segment comes from a copied log.
      const mayBeLost = segment.baseOffset > endOffset && segment.baseOffset - endOffset <= OFFSET_SPAN_MAX
      if (index > first && mayBeLost && segment.baseOffset > recoveryPoint && isGapDataLoss) {
        const sizeBytes = this.#segmentAt(index - 1).sizeBytes
        await this.#cut(index - 1, { sizeBytes, endOffset, damage: `offset ${endOffset} is missing` })
        break
      }
      segment.resetTransactions()
      this.#unindexed.delete(segment)
      const found = await segment.rebuild({
        verifyCrc: true,
        visit: (batch) => {
          epochs.add(batch.partitionLeaderEpoch, batch.baseOffset)
          const noted = noteProducer(this.#producers, batch)
          if (noted?.aborted !== undefined) segment.planAborted(noted.aborted)
        },
      })
      if (found.afterGap !== undefined && this.#isLastMisplaced(index, found)) {
        const { position, baseOffset } = found.afterGap
        await this.#cut(index, { sizeBytes: position, endOffset: baseOffset, damage: `wrong offset at ${position}` })
        // The batch is already in the indexes and the producer state.
        this.#producers.clear()
        return this.#recover()
      }
      endOffset = found.nextOffset
      this.#isEndDoubtful =
        found.afterGap !== undefined && Number.isInteger(Math.log2(endOffset - found.afterGap.nextOffset))
      recoveredBytes += found.end
      segment.isDirty = true
      if (found.end === segment.sizeBytes || (await this.#trimmed(index, found))) continue
      const damage = found.damage ?? 'no more batches'
      await this.#cut(index, { sizeBytes: found.end, endOffset, damage })
      break
    }
    epochs.finish()
    const durationMs = Math.round(clock.monotonicMs() - startedMs)
    // Thousands of logs may recover after a crash, so only a slow recovery is logged at info level.
    const level = durationMs >= SLOW_RECOVERY_MS ? 'info' : 'debug'
    this.#logger[level]({ path, logEndOffset: endOffset, recoveredBytes, durationMs }, 'log recovered')
    return endOffset
  }

  /**
   * Whether the gap before a segment's last valid batch comes from a damaged base offset. If that batch stayed, the
   * replica would never fetch the records of the gap.
   */
  #isLastMisplaced(index: number, { afterGap, nextOffset, isOutOfOrder }: Rebuilt): boolean {
    if (isOutOfOrder) return true
    const next = this.#segments[index + 1]
    if (next !== undefined) return next.baseOffset < nextOffset
    return this.#options.wasCleanShutdown && afterGap?.nextOffset === this.#options.recoveryPoint
  }

  /**
   * Trims trailing zeros that come from preallocation. Returns false without trimming if the zeros are where batches
   * should be, or if this is the metadata log, which is never preallocated.
   */
  async #trimmed(index: number, { end, nextOffset }: { end: number; nextOffset: number }): Promise<boolean> {
    const { path, isRotRefused, recoveryPoint, config } = this.#options
    const segment = this.#segmentAt(index)
    const next = this.#segments[index + 1]
    if (isRotRefused === true || (next === undefined ? nextOffset < recoveryPoint : nextOffset !== next.baseOffset)) {
      return false
    }
    const { sizeBytes } = segment
    if (!(await segment.withLog((file) => hasOnlyZeros(file, { end, sizeBytes, config })))) return false
    const cutBytes = sizeBytes - end
    this.#logger.info(
      { path, segment: segment.baseOffset, sizeBytes: end, cutBytes },
      'zeros after the last batch truncated',
    )
    await segment.truncateTo(end)
    return true
  }

  /** Truncates the log after its last valid batch, because later batches may depend on the lost ones. */
  async #cut(index: number, cut: Cut): Promise<void> {
    const { sizeBytes, damage } = cut
    const segment = this.#segmentAt(index)
    const { path, recoveryPoint, wasCleanShutdown } = this.#options
    const behind = await this.#validBatchesAfter(index, cut)
    if (this.#options.isRotRefused === true) await this.#rejectCorruption(index, cut, behind[0])
    const later = this.#segments.splice(index + 1)
    let cutBytes = segment.sizeBytes - sizeBytes
    for (const each of later) cutBytes += each.sizeBytes
    // A power loss can drop unsynced pages in any order. Damage to synced data means disk corruption.
    const wasSynced = wasCleanShutdown || cut.endOffset < recoveryPoint
    const hasRecords = behind.length > 0 || cut.endOffset < recoveryPoint
    const aside = hasRecords ? this.#newAside(wasSynced || cut.endOffset < this.#options.highWatermark) : undefined
    const fields = { path, segment: segment.baseOffset, sizeBytes, cutBytes, damage }
    if (behind.length === 0) this.#logger.warn(fields, 'log truncated at its last valid batch')
    else {
      const wholeBytes = behind.reduce((sum, { bytes }) => sum + bytes, 0)
      const message = 'log truncated at its last valid batch before damage; the valid batches after it are removed too'
      this.#logger[wasSynced ? 'error' : 'warn']({ ...fields, wholeBytes }, message)
    }
    // The valid batches get a file of their own, because an export cannot read past damage.
    const valid = behind[0]?.segment === segment ? behind[0].position : segment.sizeBytes
    await aside?.copyTail(segment, valid, cut.endOffset + (valid > sizeBytes ? 1 : 0))
    await aside?.copyTail({ log: segment.log, sizeBytes: valid }, sizeBytes, cut.endOffset)
    const finish = noteIfInterrupted('truncation-in-recovery-interrupted', later.length > 0)
    // Remove segments from the end and sync each removal. In a compacted log, a gap left by a crash would go unnoticed.
    for (const each of later.reverse()) {
      await this.#removeSegment(each, aside)
      await this.#environment.disk.syncDirectory(path)
    }
    await segment.truncateTo(sizeBytes)
    finish()
    if (aside === undefined) return
    const kept = { path, files: aside.files, lostBytes: aside.lostBytes }
    this.#logger.info(kept, 'the truncated batches were set aside; export them with ottla storage truncated')
  }

  #newAside(isCommitted: boolean): TruncatedRecords | undefined {
    const environment = this.#environment
    const { topic, partition, directory, isRotRefused } = this.#options
    if (isRotRefused === true || (environment.config.truncatedRetentionBytes ?? 0) <= 0) return undefined
    const timeMs = environment.clock.now()
    return new TruncatedRecords({ environment, directory }, { topic, partition, timeMs, isCommitted })
  }

  /** Finds the valid batches after the damage that truncation will discard, by segment. */
  async #validBatchesAfter(
    index: number,
    { sizeBytes, endOffset }: Cut,
  ): Promise<(BatchesAfterDamage & { segment: Segment })[]> {
    const found: (BatchesAfterDamage & { segment: Segment })[] = []
    for (const segment of this.#segments.slice(index)) {
      const from = segment === this.#segments[index] ? sizeBytes : 0
      const range = { from, to: segment.sizeBytes, nextOffset: endOffset }
      const whole = await segment.withLog((file) => findNextValidBatch(file, range))
      if (whole !== undefined) found.push({ ...whole, segment })
    }
    return found
  }

  async #rejectCorruption(
    index: number,
    cut: Cut,
    whole: (BatchesAfterDamage & { segment: Segment }) | undefined,
  ): Promise<void> {
    const segment = this.#segmentAt(index)
    const { sizeBytes, endOffset, damage } = cut
    const reason = await this.#whyNotTornWrite(segment, cut, whole)
    if (reason === undefined) return
    throw corruptionError({ file: segment.log.path, position: sizeBytes, offset: endOffset, damage }, reason)
  }

  /** Returns the reason why the damage cannot be a torn write from a crash, if there is one. */
  async #whyNotTornWrite(
    segment: Segment,
    { sizeBytes, endOffset }: Cut,
    whole: (BatchesAfterDamage & { segment: Segment }) | undefined,
  ): Promise<string | undefined> {
    const { path, wasCleanShutdown } = this.#options
    if (wasCleanShutdown) return 'the last shutdown was clean'
    const newest = Math.max(0, maxOf((await listSnapshots(this.#environment.disk, path)).map(({ offset }) => offset)))
    if (endOffset < newest) return `a snapshot shows that it had records up to offset ${newest}`
    if (whole === undefined) return undefined
    // A torn write is confined to the last segment, because an append does not span segments and is synced before the
    // next append.
    if (whole.segment === segment && segment === this.#segments.at(-1)) {
      const range = { from: sizeBytes, to: segment.sizeBytes, nextOffset: endOffset }
      if (await segment.withLog((file) => hasUnwrittenSector(file, range, whole.position))) return undefined
    }
    return `whole batches follow, from offset ${whole.offset} at position ${whole.position} of ${whole.segment.log.path}`
  }

  async #removeSegment(segment: Segment, aside?: TruncatedRecords): Promise<void> {
    await segment.close()
    await aside?.takeSegment(segment)
    for (const kind of ['log', 'index', 'timeindex', 'txnindex'] as const) {
      await this.#environment.disk.remove(joinPath(this.#options.path, segmentFileName(segment.baseOffset, kind)))
    }
    this.#areNamesDirty = true
  }

  async #createFirst(baseOffset: number): Promise<void> {
    const segment = this.#segment(baseOffset, 0, this.#environment.clock.now(), false)
    const { config, syncFolder } = this.#options
    // Make the topic ID durable before preallocating the segment file, because the next startup assumes that a
    // non-empty segment has records.
    if (config.isPreallocated) await syncFolder?.()
    await segment.create(preallocatedBytes(config))
    segment.startEmpty()
    this.#segments = [segment]
    this.#created = segment
    this.#areNamesDirty = true
  }

  // ---- producers ----

  get #source(): ProducerSource {
    return {
      environment: this.#environment,
      path: this.#options.path,
      config: this.#options.config,
      segments: this.#segments,
      snapshots: this.#snapshots,
    }
  }

  async #loadProducers(offset: number): Promise<void> {
    const known = this.#snapshots.length
    await loadProducers(this.#source, this.#producers, offset)
    if (this.#snapshots.length < known) this.#areNamesDirty = true
  }

  /**
   * Validates the transaction indexes that recovery did not rebuild, because a wrong one would expose aborted records.
   */
  async #checkTransactionIndexes(logEndOffset: number): Promise<void> {
    const { path } = this.#options
    for (const [index, segment] of this.#segments.entries()) {
      const endOffset = this.#segments[index + 1]?.baseOffset ?? logEndOffset
      // Operators delete indexes to force a rebuild. Rebuild the transaction index too, or its entries would be
      // silently lost.
      const isRemoved = this.#unindexed.has(segment) && segment.sizeBytes > 0 && !segment.hasTransactions
      const damage = isRemoved ? 'the other indexes are missing too' : await segment.damageOfTransactions(endOffset)
      if (damage === undefined) continue
      const aborted = await abortedInSegment(this.#source, segment)
      if (isRemoved && aborted.length === 0) continue
      this.#logger.warn({ path, segment: segment.baseOffset, damage }, 'transaction index rebuilt')
      await segment.replaceTransactions(aborted)
      this.#areNamesDirty = true
    }
  }

  /**
   * Deletes producer snapshots except those at segment boundaries and the newest one within the log. Returns the newest
   * one's offset.
   */
  async #removeStraySnapshots(logEndOffset: number): Promise<number> {
    const bases = new Set(this.#segments.map((segment) => segment.baseOffset))
    const newest = this.#snapshots.findLast((offset) => offset <= logEndOffset) ?? -1
    for (let index = this.#snapshots.length - 1; index >= 0; index -= 1) {
      const offset = this.#snapshots[index]!
      if (offset !== newest && (!bases.has(offset) || offset > logEndOffset)) await this.#removeSnapshot(index)
    }
    return newest
  }

  async #removeSnapshot(index: number): Promise<void> {
    const [offset] = this.#snapshots.splice(index, 1)
    await this.#environment.disk.remove(joinPath(this.#options.path, segmentFileName(offset!, 'snapshot')))
    this.#areNamesDirty = true
  }
}
