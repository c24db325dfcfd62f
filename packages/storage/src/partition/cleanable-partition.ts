import { noteSituation } from '@ottla/platform'
import {
  type CleanableLog,
  type CleanableSegment,
  type CleanedSegment,
  type CompactionConfig,
  SegmentsGoneError,
} from '../cleaner/cleanable-log.ts'
import { type LastRecord, NO_DATA, UNKNOWN } from '../cleaner/last-records.ts'
import { endSwap, promote, removeRetired, retire, SWAP_SUFFIX, settle } from '../cleaner/swap-files.ts'
import { type StorageError, storageErrorOf } from '../errors.ts'
import { joinPath, segmentFileName } from '../files/disk-layout.ts'
import { type AbortedTransaction, encodeTransactionsInTurns } from '../indexes/transaction-index.ts'
import { findEndings } from '../producers/abort-audit.ts'
import { unlistedAbortError } from '../producers/seen-aborts.ts'
import { Segment } from '../segment/segment.ts'
import { abortedIn, scanInherited } from './aborted-transactions.ts'
import type { LogState } from './log-state.ts'

/** Adapts a partition's log to the interface that the cleaner uses. */
export class CleanablePartition implements CleanableLog {
  readonly topic: string
  readonly partition: number
  readonly flush: () => Promise<void>
  readonly #state: LogState
  /** Caches the first timestamp of each inactive segment, which never changes. */
  readonly #firstTimestamps = new WeakMap<Segment, number>()

  constructor(topic: string, partition: number, state: LogState, flush: () => Promise<void>) {
    this.flush = flush
    this.topic = topic
    this.partition = partition
    this.#state = state
  }

  get path(): string {
    return this.#state.path
  }

  get directory(): string {
    return this.#state.directory
  }

  get config(): CompactionConfig {
    return this.#state.config
  }

  get logStartOffset(): number {
    return this.#state.logStartOffset
  }

  get logEndOffset(): number {
    return this.#state.logEndOffset
  }

  get lastStableOffset(): number {
    return this.#state.lastStableOffset
  }

  get recoveryPoint(): number {
    // Recovery rebuilds the producer state from the segment that holds the checkpointed value, so that segment must
    // keep all its batches and markers.
    return this.#state.lastingRecoveryPoint
  }

  get isOffline(): boolean {
    return this.#state.failure !== undefined
  }

  segments(): readonly CleanableSegment[] {
    // Hide from the cleaner a new segment whose file does not exist yet, because the segment before it is still being
    // written.
    const created = [...this.#state.segments].filter((segment) => segment.isCreated)
    noteSituation('cleaner-meets-segment-without-file', created.length < this.#state.segments.count)
    return created.map((segment) => this.#cleanable(segment))
  }

  checkForDamage(): void {
    void this.#state.damage.check([...this.#state.segments])
  }

  *lastRecords(): IterableIterator<LastRecord> {
    const { producers, logEndOffset } = this.#state
    for (const { producerId, producerEpoch, batches } of producers.entries()) {
      // Ignore the producer's batches that are not written yet. A failed write would roll them back, and an earlier
      // batch would then be the producer's last batch.
      const written = batches.findLast((batch) => batch.lastOffset < logEndOffset)
      const none = batches.length === 0 ? NO_DATA : UNKNOWN
      yield { producerId, producerEpoch, lastOffset: written?.lastOffset ?? none }
    }
  }

  abortedIn(fromOffset: number, toOffset: number): Promise<readonly AbortedTransaction[]> {
    return abortedIn(this.#state, fromOffset, toOffset)
  }

  async requireListedAborts(producerIds: ReadonlySet<number>, offset: number): Promise<void> {
    const { version } = this.#state.segments
    const endings = await findEndings(producerIds, offset, scanInherited(this.#state)).catch((error: unknown) => {
      throw this.#state.segments.version === version ? error : new SegmentsGoneError(this.path)
    })
    const abort = endings.find(({ isAbort }) => isAbort)
    if (abort !== undefined) throw unlistedAbortError(abort.lastOffset)
  }

  encodeAborted(transactions: readonly AbortedTransaction[]): Promise<Uint8Array> {
    return encodeTransactionsInTurns(this.#state.environment.clock, transactions)
  }

  replace(
    segments: readonly CleanableSegment[],
    cleaned: CleanedSegment,
    overflow: readonly CleanedSegment[] = [],
  ): Promise<boolean> {
    const old = segments.map((segment) => (segment as PartitionSegment).segment)
    return this.#state.fileWork.runExclusive(() => this.#replace(old, [cleaned, ...overflow]))
  }

  async #replace(old: readonly Segment[], parts: readonly CleanedSegment[]): Promise<boolean> {
    const state = this.#state
    const { disk, files, loadedIndexes } = state.environment
    if (state.failure !== undefined || !state.config.isCompacted || !state.segments.holds(old)) return false
    const last = parts.at(-1)!
    const retired = old.slice(1).map((segment) => segment.baseOffset)
    // A crash can leave either the old segments or the new ones, so the file has the checksums of both.
    await state.writeChecksums(parts)
    await detachAll(old)
    try {
      await promote(disk, state.path, last.baseOffset)
    } catch (error) {
      await this.#rollBack(old, last.baseOffset, storageErrorOf(error, `compact ${state.path}`))
      throw error
    }
    try {
      for (const { baseOffset } of parts.toReversed()) {
        if (baseOffset !== last.baseOffset) await promote(disk, state.path, baseOffset)
        await settle(disk, state.path, baseOffset)
      }
      await retire(disk, state.path, retired)
      for (const { baseOffset } of parts) await endSwap(disk, state.path, baseOffset)
    } catch (error) {
      // The replacement of the old segments by the cleaned one is half done. Keep the log offline until the next
      // startup completes it.
      const failure = storageErrorOf(error, `compact ${state.path}`)
      state.fail(failure)
      throw failure
    }
    const replacements = parts.map(
      (cleaned) =>
        new Segment({
          disk,
          files,
          loadedIndexes,
          folder: state.path,
          baseOffset: cleaned.baseOffset,
          sizeBytes: cleaned.sizeBytes,
          hasTransactionIndex: cleaned.hasTransactionIndex,
          transactionsChecksum: cleaned.transactionsChecksum,
          createdMs: cleaned.modifiedMs,
          indexIntervalBytes: this.config.indexIntervalBytes,
          jitterMs: 0,
        }),
    )
    state.segments.replace(old, replacements)
    // The cache of recently written batches could still return aborted records that the cleaned segment's transaction
    // index no longer lists.
    state.recent.dropBelow(state.segments.after(replacements.at(-1)!)!.baseOffset)
    // A read in flight finishes on the open file. A reader that finds a segment closed retries with the new segment
    // list.
    for (const segment of old) await segment.close()
    if (retired.length > 0) {
      state.environment.later(state.config.fileDeleteDelayMs, () => removeRetired(disk, state.path, retired))
    }
    return true
  }

  /**
   * Handles a failure to replace segments with a cleaned one. Rolls back if the `.log.swap` file was not created and
   * the error is transient. Otherwise takes the log offline.
   */
  async #rollBack(old: readonly Segment[], baseOffset: number, error: StorageError): Promise<void> {
    const state = this.#state
    const { disk } = state.environment
    const path = joinPath(state.path, segmentFileName(baseOffset, 'log') + SWAP_SUFFIX)
    const isPromoted = (await disk.stat(path)) !== undefined
    if (isPromoted || !error.isTransient) {
      state.fail(error)
      return
    }
    for (const segment of old) segment.attach()
    for (const kind of ['txnindex', 'index', 'timeindex'] as const) {
      await disk.remove(joinPath(state.path, segmentFileName(baseOffset, kind) + SWAP_SUFFIX))
    }
  }

  #cleanable(segment: Segment): PartitionSegment {
    // Retention can delete a segment during a read. Its missing files do not indicate a disk failure.
    const rethrow = (error: unknown): never => {
      throw this.#state.segments.holds([segment]) ? error : new SegmentsGoneError(this.path)
    }
    return {
      segment,
      baseOffset: segment.baseOffset,
      sizeBytes: segment.sizeBytes,
      modifiedMs: segment.createdMs,
      read: (target, position) => segment.withLog((file) => file.read(target, position)).catch(rethrow),
      maxTimestampMs: async () => {
        if (segment.sizeBytes === 0) return -1
        const { high, low } = await segment.maxTimestamp().catch(rethrow)
        return high * 2 ** 32 + (low >>> 0)
      },
      firstTimestampMs: () => this.#firstTimestamp(segment).catch(rethrow),
    }
  }

  async #firstTimestamp(segment: Segment): Promise<number> {
    const known = this.#firstTimestamps.get(segment)
    if (known !== undefined) return known
    let timestampMs = -1
    await segment.scan({ from: 0, to: segment.sizeBytes, chunkBytes: 512 }, (batch) => {
      timestampMs = batch.maxTimestamp
      return false
    })
    this.#firstTimestamps.set(segment, timestampMs)
    return timestampMs
  }
}

/** Calls `Segment.detach` on every segment. If one call fails, the earlier ones are undone. */
async function detachAll(segments: readonly Segment[]): Promise<void> {
  const detached: Segment[] = []
  try {
    for (const segment of segments) {
      await segment.detach()
      detached.push(segment)
    }
  } catch (error) {
    for (const segment of detached) segment.attach()
    throw error
  }
}

interface PartitionSegment extends CleanableSegment {
  readonly segment: Segment
}
