import { assert, noteSituation } from '@ottla/platform'
import { BatchCursor, BatchView } from '@ottla/protocol/record'
import { RecentBytes } from '../batches/recent-batches.ts'
import type { Throttle } from '../concurrency/throttle.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { writePartitionMetadata } from '../files/identity-files.ts'
import { PartitionLog } from '../partition/partition-log.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { syncedEndOf } from '../recovery/recovery-plan.ts'
import type { LogDirectoryState } from './log-directory.ts'

const CHUNK_BYTES = 1024 * 1024
const NO_BYTES = new Uint8Array(0)

/**
 * A future replica: the copy of an online log that is moving to another log directory. The copy is a separate log in a
 * `-future` directory, with the same batches and segment boundaries. The source must not be compacted between `settle`
 * and the last `copyAll`. Otherwise the copy could keep a record whose tombstone or abort marker was removed before it
 * was copied.
 */
export class LogCopy {
  readonly path: string
  readonly #environment: LogEnvironment
  readonly #log: PartitionLog
  readonly #target: LogDirectoryState
  #future: PartitionLog | undefined
  /**
   * The source's truncation count when copying started. After a truncation, copied records may no longer be in the
   * source.
   */
  #cutCount: number
  /**
   * The source log's end offset when this object was created. A future replica left by the previous run of the broker
   * cannot be trusted beyond this offset.
   */
  readonly #endWhenFound: number

  constructor(environment: LogEnvironment, log: PartitionLog, target: LogDirectoryState, path: string) {
    this.path = path
    // Disable the cache of recently written batches, because the future replica has no consumers.
    this.#environment = { ...environment, recentBytes: new RecentBytes(0, 0) }
    this.#log = log
    this.#target = target
    this.#cutCount = log.cutCount
    this.#endWhenFound = log.logEndOffset
  }

  get sizeBytes(): number {
    return this.#future?.sizeBytes ?? 0
  }

  get logEndOffset(): number {
    return this.#future?.logEndOffset ?? this.#log.logStartOffset
  }

  /** Creates an empty future replica. */
  async create(): Promise<void> {
    const { disk } = this.#environment
    const { topic, topicId, partition } = this.#log
    try {
      // Checkpoint entries of an earlier log with this name must not apply to this one.
      await this.#target.forgetInCheckpoints(topic, partition)
      await disk.makeDirectory(this.path)
      await writePartitionMetadata(disk, this.path, topicId)
      await this.#open({ wasCleanShutdown: true, recoveryPoint: 0 })
      await this.#target.syncNames()
    } catch (error) {
      throw this.#failureOf(error, `create ${this.path}`)
    }
    await this.#restart()
  }

  /** Recovers a future replica left by the previous run, and recreates it if it is corrupt. */
  async reopen(): Promise<void> {
    const { disk, logger } = this.#environment
    const { topic, partition } = this.#log
    const recoveryPoint = syncedEndOf(this.#target.checkpointed(topic, partition))
    try {
      await this.#open({ wasCleanShutdown: false, recoveryPoint })
      return
    } catch (error) {
      const failure = this.#failureOf(error, `open ${this.path}`)
      if (failure.kind !== 'corrupt') throw failure
      logger.warn({ path: this.path, error: failure }, 'copy of a log is unusable; copying again')
    }
    try {
      await disk.remove(this.path)
    } catch (error) {
      throw this.#failureOf(error, `remove ${this.path}`)
    }
    await this.create()
  }

  /**
   * Reconciles a future replica left by the previous run of the broker with its source log. Keeps the leading part that
   * has the same records and segments, or else starts copying again from the beginning.
   */
  async settle(): Promise<void> {
    const future = this.#openFuture
    const log = this.#log
    const endOffset = this.#agreedEnd()
    const mayAgree = log.cutCount === this.#cutCount && endOffset > log.logStartOffset
    if (!mayAgree || future.logStartOffset > log.logStartOffset) {
      await this.#restart()
      return
    }
    if (endOffset < future.logEndOffset) await future.truncateTo(endOffset)
    const { topic, partition } = log
    const { logger } = this.#environment
    if (await this.#agreesBelow(endOffset)) {
      logger.info({ topic, partition, path: this.path, offset: endOffset }, 'copy of a log resumed')
    } else {
      logger.info({ topic, partition, path: this.path }, 'log changed; its copy restarts')
      await this.#restart()
    }
  }

  /** Copies until the future replica has caught up, limited by `throttle` if one is given. */
  async copyAll(signal: AbortSignal, throttle?: Throttle): Promise<void> {
    const log = this.#log
    for (;;) {
      if (signal.aborted) throw new StorageError('offline', `the move to ${this.path} was cancelled`)
      if (log.cutCount !== this.#cutCount) await this.#restart()
      const future = this.#openFuture
      const copied = future.logEndOffset
      const { logEndOffset } = log
      if (copied === logEndOffset) return
      const result = await log.read({ offset: copied, maxBytes: CHUNK_BYTES, minOneBatch: true, upTo: 'log-end' })
      const bytes = this.#ofOneSegment(joined(result.chunks))
      result.release()
      if (log.cutCount !== this.#cutCount) continue
      if (result.errorName === 'OFFSET_OUT_OF_RANGE') {
        await this.#restart()
        continue
      }
      if (result.errorName !== 'NONE') throw new StorageError('offline', `${log.path} cannot be read`)
      if (bytes.length === 0) {
        noteSituation('moved-log-ends-with-gap')
        // Compaction or truncation has left a gap at the end of the source log.
        await future.skipTo(logEndOffset)
        continue
      }
      await this.#append(bytes, copied)
      await throttle?.spend(bytes.length, signal)
    }
  }

  /** Copies the leader epochs of records in remote storage. Call it after copying and before the final rename. */
  keepRemotePart(): void {
    if (this.#log.retainedStartOffset < this.#log.logStartOffset) this.#openFuture.copyEpochsOf(this.#log)
  }

  /** Checkpoints the source's log start offset in the target, if the copy has deleted records. Call it before the rename. */
  async keepStart(): Promise<void> {
    if (this.#log.retainedStartOffset <= this.#openFuture.logStartOffset) return
    this.#target.arriving.add(this.#log)
    try {
      await this.#target.logStartOffsets.write()
    } catch (error) {
      throw this.#failureOf(error, `checkpoint the start of ${this.path}`)
    }
  }

  /** Flushes the future replica and closes its files. */
  async close(): Promise<void> {
    await this.#future?.close()
  }

  /** Closes the future replica's files without flushing. */
  async discard(): Promise<void> {
    await this.#future?.discard()
  }

  /** Removes the future replica from the target directory's checkpointed logs. */
  forget(): void {
    this.#target.arriving.delete(this.#log)
    if (this.#future !== undefined) this.#target.copies.delete(this.#future)
  }

  /** Deletes the future replica. Never rejects; the next startup handles a leftover directory. */
  async remove(): Promise<void> {
    const { disk, logger } = this.#environment
    this.forget()
    if (this.#target.failure !== undefined) return
    try {
      await disk.remove(this.path)
      // Sync the removal. Otherwise a power loss could bring the future replica back, and the next startup would resume
      // an abandoned move.
      await this.#target.syncNames()
    } catch (error) {
      logger.warn(
        { path: this.path, error: storageErrorOf(error, `remove ${this.path}`) },
        'copy of a log could not be removed',
      )
    }
  }

  async #open(found: { wasCleanShutdown: boolean; recoveryPoint: number }): Promise<void> {
    const { topic, topicId, partition, config } = this.#log
    noteSituation('preallocated-log-moves', config.isPreallocated === true)
    const unlimited = Number.POSITIVE_INFINITY
    this.#future = await PartitionLog.open(this.#environment, {
      topic,
      topicId,
      partition,
      path: this.path,
      directory: this.#target.path,
      // The future replica must roll exactly where its source log does, so disable rolling by size and time. Skip
      // preallocation, because the final segment sizes are unknown.
      config: {
        ...config,
        flushMessages: unlimited,
        segmentSizeBytes: unlimited,
        segmentMs: unlimited,
        isPreallocated: false,
      },
      ...found,
      logStartOffset: 0,
      logStartWriter: 'unknown',
      highWatermark: 0,
    })
    this.#target.copies.add(this.#future)
  }

  /** Empties the copy and restarts it at the source's log start offset. */
  async #restart(): Promise<void> {
    const future = this.#openFuture
    // In the middle of a truncation, the source still serves records that it is about to drop, or starts after its end.
    while (this.#log.cutting !== undefined) await this.#log.cutting
    const { logStartOffset, cutCount } = this.#log
    this.#cutCount = cutCount
    // A transaction can begin in remote storage and be aborted in a local segment. The copy needs the producer state at
    // its start to write the right transaction index.
    const base = await this.#log.readRemoteBase()
    if (base !== undefined) await future.restartAfterRemote(base)
    else if (future.logStartOffset !== logStartOffset || future.logEndOffset !== logStartOffset) {
      await future.truncateFullyAndStartAt(logStartOffset)
    }
  }

  async #append(bytes: Uint8Array, copied: number): Promise<void> {
    const future = this.#openFuture
    const { baseOffset } = new BatchView(bytes)
    // The source's log start offset is in the middle of its first batch.
    if (baseOffset < copied) await future.truncateFullyAndStartAt(baseOffset)
    else if (this.#log.segmentAt(baseOffset).baseOffset >= copied) await future.roll()
    if (future.sizeBytes === 0) await this.#carryOpenTransactions()
    const appended = await future.appendAsFollower(bytes)
    if (appended.errorName !== 'NONE') {
      throw new StorageError('offline', `${this.path}: ${appended.errorMessage ?? appended.errorName}`)
    }
  }

  /**
   * Initializes an empty future replica with the open transactions that began in deleted records. The last stable
   * offsets in its transaction indexes and its producer snapshots depend on them. A remote part comes with its own
   * producer state.
   */
  async #carryOpenTransactions(): Promise<void> {
    const future = this.#openFuture
    const { retainedStartOffset: startOffset, logStartOffset: endOffset } = future
    const open = this.#log
      .producers()
      .filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0 && currentTxnFirstOffset < endOffset)
      .map((entry) => {
        const batches = entry.batches.filter(({ lastOffset }) => lastOffset < endOffset)
        // A producer without an epoch may continue at any sequence number.
        return { ...entry, batches, producerEpoch: batches.length === 0 ? -1 : entry.producerEpoch }
      })
    if (open.length === 0 || startOffset < endOffset) return
    const producerSnapshot = encodeProducerSnapshot(open, open.length)
    await future.restartAfterRemote({ startOffset, endOffset, epochs: [], producerSnapshot })
  }

  /**
   * Keeps only the batches that are in the same source segment as the first batch. A read from the cache of recently
   * written batches can span segments.
   */
  #ofOneSegment(bytes: Uint8Array): Uint8Array {
    const cursor = new BatchCursor(bytes)
    if (!cursor.moveNext()) return NO_BYTES
    const { endOffset } = this.#log.segmentAt(cursor.view.baseOffset)
    while (cursor.moveNext()) if (cursor.view.baseOffset >= endOffset) return bytes.subarray(0, cursor.view.position)
    return bytes
  }

  /**
   * Returns the offset up to which the copy and the source can match, based on their end offsets and leader epochs
   * (KIP-101).
   */
  #agreedEnd(): number {
    const future = this.#openFuture
    const endOffset = Math.min(future.logEndOffset, this.#endWhenFound, this.#log.logEndOffset)
    if (future.leaderEpoch < 0) return endOffset
    const theirs = this.#log.endOffsetForEpoch(future.leaderEpoch)
    if (theirs === undefined) return -1
    const ours = future.endOffsetForEpoch(theirs.epoch)
    return Math.min(endOffset, theirs.endOffset, ours?.endOffset ?? -1)
  }

  /**
   * Whether the copy and the source have the same segments and last batch below `endOffset`. Compaction while the move
   * was suspended would have shrunk or merged segments.
   */
  async #agreesBelow(endOffset: number): Promise<boolean> {
    const future = this.#openFuture
    const log = this.#log
    const [ours, theirs] = await Promise.all([future.layoutBelow(endOffset), log.layoutBelow(endOffset)])
    const sizes = new Map(theirs.map(({ baseOffset, sizeBytes }) => [baseOffset, sizeBytes]))
    // A power loss may have removed a whole segment from the middle of the future replica. In a compacted log, offset
    // gaps are normal, so the loss can be detected only by comparing segments with the source log.
    const bases = new Set(ours.map(({ baseOffset }) => baseOffset))
    const isMissing = theirs.some(({ baseOffset, sizeBytes }) => {
      return sizeBytes > 0 && baseOffset > (ours[0]?.baseOffset ?? 0) && !bases.has(baseOffset)
    })
    noteSituation('copy-lacks-middle-segment', isMissing)
    if (isMissing) return false
    for (const [index, { baseOffset, sizeBytes }] of ours.entries()) {
      const nextBase = ours[index + 1]?.baseOffset
      // The source has deleted this segment, so it no longer matters.
      if (nextBase !== undefined && nextBase <= log.firstSegmentOffset) continue
      // The copy started in the middle of a source segment.
      if (index === 0 && !sizes.has(baseOffset) && !log.config.isCompacted) continue
      if (sizes.get(baseOffset) !== sizeBytes) return false
    }
    const read = { offset: endOffset - 1, maxBytes: 1, minOneBatch: true, upTo: 'log-end' } as const
    const [own, wanted] = await Promise.all([future.read(read), log.read(read)])
    const isSame = areEqual(joined(own.chunks), joined(wanted.chunks))
    own.release()
    wanted.release()
    return isSame
  }

  /**
   * Converts a disk error to a `StorageError`. An I/O error also takes the move's target log directory offline. Errors
   * from an open `PartitionLog` do not need this, because the log reports them itself.
   */
  #failureOf(error: unknown, what: string): StorageError {
    const failure = storageErrorOf(error, what)
    if (failure.kind === 'io') this.#environment.onFailure(this.#target.path, failure)
    return failure
  }

  get #openFuture(): PartitionLog {
    assert(this.#future !== undefined, 'the future log is opened before it is used')
    return this.#future
  }
}

function areEqual(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.length > 0 && left.every((byte, index) => byte === right[index])
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const chunk of chunks) {
    bytes.set(chunk, at)
    at += chunk.length
  }
  return bytes
}
