import { assert, DiskError, noteSituation, type SharedMemory } from '@ottla/platform'
import { BatchView } from '@ottla/protocol/record'
import {
  type AppendOptions,
  type AppendResult,
  failedAppend,
  failedByDisk,
  NO_RECORD_ERRORS,
} from '../batches/append.ts'
import type { Accepted } from '../batches/batch-validator.ts'
import { type StorageError, storageErrorOf } from '../errors.ts'
import { preallocatedBytes } from '../files/preallocation.ts'
import { markerOf, type NotedBatch, noteProducer } from '../producers/producer-batch.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import type { ProducerBatch, ProducerVerdict } from '../producers/producer-state.ts'
import { isLateWrite } from '../producers/producer-state.ts'
import { promotionMarkerOf } from '../producers/promotion-marker.ts'
import { OFFSET_SPAN_MAX, randomJitterMs, Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'
import { gather, type PendingAppend, type Resolve, recordsToWrite, suitsMainThread } from './pending-append.ts'

/** The maximum number of buffers and bytes in one write call. */
const BUFFERS_PER_WRITE_MAX = 512
const BYTES_PER_WRITE_MAX = 8 * 1024 * 1024
/** A compacted log starts a background sync after this many bytes, to shorten the fsync that blocks its next roll. */
const SYNC_AHEAD_BYTES = 16 * 1024 * 1024

interface PendingRoll {
  readonly kind: 'roll'
  readonly segment: Segment
  /** The encoded producer state at the new segment's base offset. */
  readonly snapshot: Uint8Array
  /** Set if the roll was requested explicitly instead of being caused by an append. */
  readonly resolve?: () => void
  readonly reject?: (error: StorageError) => void
}

/** The log operations that the writer needs. */
export interface WriterActions {
  /** Called when a roll has made a segment inactive. */
  readonly onSegmentLeft: () => void
  /** Starts a background sync of everything written so far. */
  readonly flushAhead: () => void
  /** Syncs everything written so far. */
  readonly flush: () => Promise<void>
  /** Syncs the records written so far, without the indexes and other files that recovery can rebuild. */
  readonly syncRecords: () => Promise<void>
}

const NO_UNDO: readonly NotedBatch[] = Object.freeze([])
const NO_APPENDS: readonly PendingAppend[] = Object.freeze([])
const EARLY_PRODUCERS_MAX = 10_000
/** How long a producer's later batches wait for the retry of one that a new log has rejected. */
const EARLY_RETRY_MS = 60_000
/** Every producer retries this error. Some give up after a sequence error for their oldest batch. */
const RETRY_IN_ORDER: ProducerVerdict = {
  kind: 'rejected',
  errorName: 'NOT_LEADER_OR_FOLLOWER',
  detail: "the partition is new, and may still get the producer's earlier batches",
}
const NO_BYTES = new Uint8Array(0)

/**
 * Appends batches to the log in arrival order.
 *
 * `append` synchronously assigns a batch its offsets, segment and position, and updates the producer state. Writes and
 * rolls then wait in one queue with a single write in flight, and appends that arrive meanwhile share the next write.
 * If a write fails, all queued appends are rolled back and fail, and the file is truncated to its last complete batch.
 */
export class LogWriter {
  readonly #state: LogState
  readonly #actions: WriterActions
  readonly #view = new BatchView(NO_BYTES)
  #queue: (PendingAppend | PendingRoll)[] = []
  #queuedBytes = 0
  /** Whether a write or a roll is in flight. */
  #isWorking = false
  #isTurnAwaited = false
  #lastWriteBytes = 0
  readonly #idleWaiters: (() => void)[] = []
  /** Whether a failed write may have left extra bytes at the end of the active segment's file. */
  #hasPartialWrite = false
  /** The lowest sequence with which each producer was rejected while the log was new, and its deadline. */
  #earlySequences: Map<number, { readonly sequence: number; readonly untilMs: number }> | undefined
  #earlyUntilMs = 0
  #mustSyncFirst = false
  /** The log end offset covered by the most recently started flush. */
  #flushingTo = 0
  /** The offset of the latest promotion marker that was queued. */
  #promotionOffset = -1

  constructor(state: LogState, actions: WriterActions) {
    this.#state = state
    this.#actions = actions
  }

  get queuedBytes(): number {
    return this.#queuedBytes
  }

  /** Whether the append that was queued last must wait for an earlier write, a roll or an fsync. */
  get isDelayed(): boolean {
    const { segments, config } = this.#state
    if (this.#isWorking && this.#queue.length > 1) return true
    return !segments.active.isCreated || this.#mustSyncFirst || config.flushMessages < Number.POSITIVE_INFINITY
  }

  /** Resolves when the queue is empty and no write is in flight. */
  async idle(): Promise<void> {
    while (this.#isWorking || this.#queue.length > 0) {
      await new Promise<void>((resolve) => {
        this.#idleWaiters.push(resolve)
      })
    }
  }

  /**
   * Makes the next write of a recovered log sync first. The process may have been killed after a truncation but before
   * its sync. A power loss would then restore the truncated records, at offsets that newer records use.
   */
  syncBeforeNextWrite(): void {
    this.#mustSyncFirst = true
  }

  /** Truncates the bytes left by a failed write, if that has not succeeded yet. */
  async truncatePartialWrite(): Promise<void> {
    if (!this.#hasPartialWrite) return
    await this.#state.segments.lastCreated.cutFile()
    this.#hasPartialWrite = false
  }

  /** Starts a leader epoch at the end of the log, before any record is written in it (KIP-101). */
  beginEpoch(leaderEpoch: number): void {
    this.#state.epochs.assign(leaderEpoch, this.#state.nextOffset)
  }

  append({ bytes, logAppendTimeMs }: Accepted, options: AppendOptions, resolve: Resolve): void {
    const state = this.#state
    if (state.failure !== undefined) {
      resolve(failedByDisk(state.failure))
      return
    }
    const view = this.#view
    view.bytes = bytes
    view.position = 0
    if (bytes.length === 0) {
      resolve(success({ baseOffset: -1, lastOffset: -1, logAppendTimeMs, logStartOffset: state.servedStartOffset }))
      return
    }
    const verdict = this.#checkProducerState(view, options)
    if (verdict?.kind === 'duplicate') {
      this.#completeDuplicate(verdict.batch, resolve)
      return
    }
    if (verdict?.kind === 'rejected') {
      resolve(failedAppend(verdict.errorName, verdict.detail, state.servedStartOffset))
      return
    }
    const baseOffset = state.nextOffset
    const maxTimestamp = this.#assignOffsets(view, options.leaderEpoch)
    const logStartOffset = state.servedStartOffset
    const lastOffset = state.nextOffset - 1
    const result = success({ baseOffset, lastOffset, logAppendTimeMs, logStartOffset })
    this.#enqueueBatches(bytes, maxTimestamp, { memory: options.memory, result, resolve })
    // Coordinators combine their records and markers before they append, so a second wait would only add latency.
    if (options.origin === 'coordinator' && !this.#isWorking) void this.#work()
  }

  /** Checks the batches against the producer state. Returns undefined if there is nothing to reject or deduplicate. */
  #checkProducerState(view: BatchView, options: AppendOptions): ProducerVerdict | undefined {
    const { origin, guard, raisesEpoch, startsAtZero } = options
    const { producers } = this.#state
    // A client's append is always a single batch.
    if (origin === 'client') {
      if (view.producerId < 0) return undefined
      const verdict = producers.check(view, guard, startsAtZero)
      if (verdict.kind === 'accepted' && view.isTransactional) this.#reportLostMarker(view)
      return verdict.kind === 'accepted' && this.#mayOvertakeFirst(view) ? RETRY_IN_ORDER : verdict
    }
    const { length } = view.bytes
    for (view.position = 0; view.position < length; view.position += view.sizeBytes) {
      const { producerId, producerEpoch } = view
      if (producerId < 0) continue
      const marker = view.isControl ? markerOf(view) : undefined
      if (view.isControl && marker === undefined) continue
      const verdict =
        marker === undefined
          ? producers.checkEpoch(view)
          : producers.checkMarker({ producerId, producerEpoch, ...marker }, raisesEpoch === true)
      if (verdict.kind === 'rejected') return verdict
      if (marker === undefined) this.#reportLostMarker(view)
      else if (raisesEpoch === false) producers.noteUnraisedMarker(producerId, producerEpoch)
    }
    view.position = 0
    return undefined
  }

  /**
   * A producer gets a new epoch only after its transaction has ended. The batch is still accepted, because rejecting it
   * would abort the old records, and most lost markers are commits.
   */
  #reportLostMarker({ producerId, producerEpoch }: BatchView): void {
    const { producers, environment, path, nextOffset } = this.#state
    const entry = producers.get(producerId)
    if (entry === undefined || entry.currentTxnFirstOffset < 0 || entry.producerEpoch === producerEpoch) return
    environment.logger.warn(
      { path, producerId, firstOffset: entry.currentTxnFirstOffset, nextOffset },
      "a transaction has lost its marker, and now shares the outcome of its producer's next one; check its records",
    )
  }

  /**
   * Whether a batch for a log that has never had a record may be ahead of its producer's first one (KAFKA-15591). A
   * producer retries its oldest batch first. If it repeats this one, its earlier batches were for a deleted topic.
   */
  #mayOvertakeFirst(view: BatchView): boolean {
    const { nextOffset, producers, environment } = this.#state
    if ((nextOffset > 0 && this.#earlySequences === undefined) || view.baseSequence === 0) return false
    const { producerId, baseSequence } = view
    const nowMs = environment.clock.monotonicMs()
    if (nextOffset > 0) {
      // Another producer can write between a rejection and its retry, while later batches are still in flight.
      if (nowMs >= this.#earlyUntilMs) this.#earlySequences = undefined
      const awaited = this.#earlySequences?.get(producerId)?.sequence ?? baseSequence
      return baseSequence > awaited && producers.get(producerId) === undefined
    }
    this.#earlyUntilMs = nowMs + EARLY_RETRY_MS
    if (this.#earlySequences === undefined || this.#earlySequences.size > EARLY_PRODUCERS_MAX)
      this.#earlySequences = new Map()
    const lowest = this.#earlySequences.get(producerId)
    if (lowest === undefined || baseSequence < lowest.sequence || nowMs >= lowest.untilMs)
      this.#earlySequences.set(producerId, { sequence: baseSequence, untilMs: this.#earlyUntilMs })
    return lowest?.sequence !== baseSequence
  }

  /** Appends replicated batches, keeping the offsets and leader epochs that the leader assigned. */
  appendAsFollower(bytes: Uint8Array, resolve: Resolve, memory?: SharedMemory): void {
    const state = this.#state
    if (state.failure !== undefined) {
      resolve(failedByDisk(state.failure))
      return
    }
    const view = this.#view
    view.bytes = bytes
    let maxTimestamp = -1
    let endOffset = state.nextOffset
    for (view.position = 0; view.position < bytes.length; view.position += view.sizeBytes) {
      if (view.baseOffset < endOffset) {
        resolve(failedAppend('OFFSET_OUT_OF_RANGE', `offset ${view.baseOffset} comes after ${endOffset - 1}`))
        return
      }
      if (promotionMarkerOf(view) !== undefined) this.#promotionOffset = view.baseOffset
      endOffset = view.lastOffset + 1
      maxTimestamp = Math.max(maxTimestamp, view.maxTimestamp)
    }
    view.position = 0
    const logStartOffset = state.servedStartOffset
    const baseOffset = bytes.length === 0 ? -1 : view.baseOffset
    const result = success({ baseOffset, lastOffset: endOffset - 1, logAppendTimeMs: -1, logStartOffset })
    if (bytes.length === 0) {
      resolve(result)
      return
    }
    // A formerly compacted topic has gaps. Keep them inside a segment, or recovery would mistake them for lost records.
    const mustAdjoin = !state.config.isCompacted && endOffset - state.nextOffset <= OFFSET_SPAN_MAX
    const rollOffset = mustAdjoin ? state.nextOffset : baseOffset
    state.nextOffset = endOffset
    this.#enqueueBatches(bytes, maxTimestamp, { memory: memory?.share(), result, resolve }, rollOffset)
  }

  /** Assigns offsets and the leader epoch in place, and returns the batches' maximum timestamp. */
  #assignOffsets(view: BatchView, leaderEpoch: number): number {
    const state = this.#state
    const { length } = view.bytes
    let maxTimestamp = -1
    for (view.position = 0; view.position < length; view.position += view.sizeBytes) {
      view.setBaseOffset(state.nextOffset)
      view.setPartitionLeaderEpoch(leaderEpoch)
      state.nextOffset = view.lastOffset + 1
      maxTimestamp = Math.max(maxTimestamp, view.maxTimestamp)
    }
    return maxTimestamp
  }

  /** Assigns a segment and position to batches that already have offsets, and queues them for writing. */
  #enqueueBatches(
    bytes: Uint8Array,
    maxTimestampMs: number,
    { memory, result, resolve }: Pick<PendingAppend, 'result' | 'resolve'> & Pick<AppendOptions, 'memory'>,
    rollOffset = result.baseOffset,
  ): void {
    const { segments, config, environment, producers, epochs } = this.#state
    const { lastOffset } = result
    let segment = segments.active
    const nowMs = environment.clock.now()
    if (segment.isFullFor(bytes.length, lastOffset, maxTimestampMs, nowMs, config)) {
      segment = this.#planRoll(rollOffset)
    }
    let undo: NotedBatch[] | undefined
    const view = this.#view
    for (view.position = 0; view.position < bytes.length; view.position += view.sizeBytes) {
      segment.plan(view)
      epochs.assign(view.partitionLeaderEpoch, view.baseOffset)
      const noted = noteProducer(producers, view)
      if (noted !== undefined) {
        if (undo === undefined) undo = [noted]
        else undo.push(noted)
        if (noted.aborted !== undefined) segment.planAborted(noted.aborted)
        if (isLateWrite(view.maxTimestamp, nowMs, environment.config.producerIdExpirationMs) && !view.isControl) {
          producers.noteLateWrite(noted.producerId, nowMs)
        }
      }
    }
    view.bytes = NO_BYTES
    this.#enqueue({
      kind: 'append',
      records: recordsToWrite(bytes, memory),
      sizeBytes: bytes.length,
      segment,
      endPosition: segment.plannedBytes,
      endOffset: lastOffset + 1,
      max: segment.plannedMax,
      undo: undo ?? NO_UNDO,
      result,
      resolve,
    })
  }

  /** Rolls a new segment, unless the active segment is empty. */
  roll(): Promise<void> {
    const { failure, segments, nextOffset } = this.#state
    if (failure !== undefined) return Promise.reject(failure)
    if (segments.active.plannedBytes === 0) return Promise.resolve()
    return new Promise((resolve, reject) => {
      this.#planRoll(nextOffset, { resolve, reject })
    })
  }

  /** Advances the log end offset to `offset` by rolling a new segment there. The caller must not append meanwhile. */
  async skipTo(offset: number): Promise<void> {
    const state = this.#state
    if (state.failure !== undefined) throw state.failure
    await new Promise<void>((resolve, reject) => {
      state.nextOffset = offset
      this.#planRoll(offset, { resolve, reject })
    })
    state.logEndOffset = offset
    state.onChange?.()
  }

  #planRoll(baseOffset: number, waiting?: Required<Pick<PendingRoll, 'resolve' | 'reject'>>): Segment {
    const { environment, segments, producers, path, config } = this.#state
    const segment = new Segment({
      disk: environment.disk,
      files: environment.files,
      loadedIndexes: environment.loadedIndexes,
      folder: path,
      baseOffset,
      sizeBytes: 0,
      createdMs: environment.clock.now(),
      indexIntervalBytes: config.indexIntervalBytes,
      jitterMs: randomJitterMs(environment.random, config),
      logger: environment.logger,
    })
    segment.isCreated = false
    segment.startEmpty()
    segments.add(segment)
    const snapshot = encodeProducerSnapshot(producers.entries(), producers.size)
    this.#enqueue({ kind: 'roll', segment, snapshot, ...waiting })
    return segment
  }

  /** Completes a duplicate append. If the original is still queued, the duplicate waits for it. */
  #completeDuplicate(batch: ProducerBatch, resolve: Resolve): void {
    const { servedStartOffset: logStartOffset, logEndOffset, recoveryPoint, segments } = this.#state
    const { lastOffset } = batch
    const baseOffset = lastOffset - batch.offsetDelta
    const result = {
      ...success({ baseOffset, lastOffset, logAppendTimeMs: batch.timestamp, logStartOffset }),
      isDuplicate: true,
    }
    if (lastOffset < logEndOffset) {
      if (lastOffset >= recoveryPoint && this.#isFlushDue()) this.#completeAfterFlush([{ result, resolve }])
      else resolve(result)
      return
    }
    const segment = segments.active
    this.#enqueue({
      kind: 'append',
      records: undefined,
      sizeBytes: 0,
      segment,
      endPosition: segment.plannedBytes,
      endOffset: this.#state.nextOffset,
      max: segment.plannedMax,
      undo: NO_UNDO,
      result,
      resolve,
    })
  }

  // ---- the queue ----

  #enqueue(pending: PendingAppend | PendingRoll): void {
    this.#queue.push(pending)
    if (pending.kind === 'append') this.#queuedBytes += pending.sizeBytes
    if (this.#isWorking) return
    if (this.#shouldWriteNow()) void this.#work()
    else this.#workAfterTurn()
  }

  /**
   * Whether enough bytes are queued to write immediately: at least `writeAtOnceBytes`, and at least half the size of
   * the previous write. The second condition splits the appends of pipelining producers into two groups, so that one
   * group is validated while the other is written. Always false if `flush.messages` is set, because two groups would
   * double the number of fsyncs.
   */
  #shouldWriteNow(): boolean {
    if (this.#state.config.flushMessages < Number.POSITIVE_INFINITY) return false
    return this.#queuedBytes >= Math.max(this.#state.environment.config.writeAtOnceBytes, this.#lastWriteBytes / 2)
  }

  /**
   * Defers the write to the end of the event loop turn so that other appends can share it. For a typical batch, the
   * overhead of the system call is larger than the cost of writing the bytes.
   */
  #workAfterTurn(): void {
    if (this.#isTurnAwaited) return
    this.#isTurnAwaited = true
    this.#state.environment.clock.afterTurn(() => {
      this.#isTurnAwaited = false
      if (!this.#isWorking && this.#queue.length > 0) void this.#work()
    })
  }

  /** Processes the queue. If the next write can start, it starts before the previous write's appends are completed. */
  async #work(): Promise<void> {
    this.#isWorking = true
    let step = this.#step()
    while (this.#isWorking) {
      const written = await step
      if (this.#queue[0]?.kind === 'roll' || this.#shouldWriteNow()) step = this.#step()
      else this.#isWorking = false
      if (written.length > 0) this.#complete(written)
    }
    if (this.#queue.length > 0) this.#workAfterTurn()
    else if (this.#idleWaiters.length > 0) for (const resolve of this.#idleWaiters.splice(0)) resolve()
  }

  /** Performs the roll or the group of appends at the head of the queue, and returns the appends that it wrote. */
  async #step(): Promise<readonly PendingAppend[]> {
    try {
      if (!this.#state.isFolderSynced) await this.#state.syncFolder()
      if (this.#mustSyncFirst) await this.#actions.syncRecords()
      this.#mustSyncFirst = false
      if (this.#hasPartialWrite) await this.truncatePartialWrite()
      const head = this.#queue[0]
      assert(head !== undefined, 'the write queue is not emptied during a step')
      if (head.kind === 'append') return await this.#writeGroup()
      await this.#roll(head)
    } catch (error) {
      await this.#rollBack(storageErrorOf(error, `append to ${this.#state.path}`))
    }
    return NO_APPENDS
  }

  async #writeGroup(): Promise<readonly PendingAppend[]> {
    const group = this.#group()
    const first = group[0]
    const last = group.at(-1)
    assert(first !== undefined && last !== undefined, 'a write has at least one append')
    const { segment } = first
    assert(last.segment === segment && segment.isCreated, 'a write goes to one segment, whose file exists')
    const state = this.#state
    const gathered = gather(group, state.environment.pool, state.recent.isCaching)
    if (gathered.length > 0) {
      const position = segment.sizeBytes
      try {
        const opened = segment.log.acquire()
        const file = opened instanceof Promise ? await opened : opened
        const buffers = gathered.map(({ records }) => records.bytes)
        const isDirect = suitsMainThread(first, last.endPosition - position, state.environment.config)
        if (!(isDirect && file.writeNow?.(buffers, position))) await file.write(buffers, position)
      } finally {
        segment.log.release()
      }
      // A promotion marker is synced before it can be committed, because nothing writes it again after a power loss.
      if (this.#promotionOffset >= state.logEndOffset && this.#promotionOffset < last.endOffset) {
        segment.isDirty = true
        await this.#actions.syncRecords()
      }
    }
    if (gathered.length > 0) {
      segment.commit(last.endPosition, last.max)
      const nowMs = state.environment.clock.monotonicMs()
      for (const { records, baseOffset, lastOffset } of gathered)
        state.recent.add(records, baseOffset, lastOffset, nowMs)
      state.logEndOffset = last.endOffset
      state.onChange?.()
    }
    if (group.length === 1) this.#queue.shift()
    else this.#queue.splice(0, group.length)
    this.#lastWriteBytes = 0
    for (const { sizeBytes } of group) this.#lastWriteBytes += sizeBytes
    this.#queuedBytes -= this.#lastWriteBytes
    // Start a background sync if this write crossed a multiple of `SYNC_AHEAD_BYTES`.
    if (state.config.isCompacted && segment.sizeBytes % SYNC_AHEAD_BYTES < this.#lastWriteBytes)
      this.#actions.flushAhead()
    return group
  }

  #complete(group: readonly PendingAppend[]): void {
    if (this.#isFlushDue()) this.#completeAfterFlush(group)
    else for (const { resolve, result } of group) resolve(result)
  }

  /**
   * Resets the flush position after a truncation, because earlier flushes do not cover the records that reuse those
   * offsets.
   */
  forgetFlushes(): void {
    noteSituation('truncation-of-flushed-records', this.#flushingTo > this.#state.recoveryPoint)
    this.#flushingTo = 0
  }

  /** Whether the number of unflushed records has reached `flush.messages`. */
  #isFlushDue(): boolean {
    const { logEndOffset, recoveryPoint, config } = this.#state
    return logEndOffset - Math.max(recoveryPoint, this.#flushingTo) >= config.flushMessages
  }

  /**
   * Completes the appends after a flush. Writing continues meanwhile, and all writes that finish during one fsync share
   * the next fsync.
   */
  #completeAfterFlush(group: readonly Pick<PendingAppend, 'resolve' | 'result'>[]): void {
    // With `flush.messages=1`, every append must wait for a flush that starts after its write.
    if (this.#state.config.flushMessages > 1) this.#flushingTo = this.#state.logEndOffset
    this.#actions.flush().then(
      () => {
        for (const { resolve, result } of group) resolve(result)
      },
      (error: unknown) => {
        const failure = storageErrorOf(error, `flush ${this.#state.path}`)
        const failed = failedByDisk(failure)
        for (const { resolve } of group) resolve(failed)
      },
    )
  }

  /** Selects the appends for one write: consecutive appends to one segment, within the size limits. */
  #group(): PendingAppend[] {
    const head = this.#queue[0]
    if (this.#queue.length === 1 && head?.kind === 'append') return [head]
    const group: PendingAppend[] = []
    let sizeBytes = 0
    for (const pending of this.#queue) {
      if (pending.kind !== 'append' || group.length === BUFFERS_PER_WRITE_MAX) break
      if (group.length > 0 && sizeBytes + pending.sizeBytes > BYTES_PER_WRITE_MAX) break
      sizeBytes += pending.sizeBytes
      group.push(pending)
    }
    return group
  }

  async #roll(pending: PendingRoll): Promise<void> {
    const state = this.#state
    const { segment, snapshot } = pending
    await state.writeSnapshot(segment.baseOffset, snapshot)
    const before = state.segments.before(segment)
    // Trim preallocated space before creating the successor, because zeros in the middle of a log would look like lost
    // data.
    await before?.trim()
    await this.#guardAgainstGap()
    await segment.create(preallocatedBytes(state.config))
    state.areNamesDirty = true
    before?.left()
    this.#queue.shift()
    this.#actions.onSegmentLeft()
    pending.resolve?.()
  }

  /**
   * Before a segment roll, either syncs the earlier records, or creates the unsynced-rolls marker file, which makes
   * recovery treat an offset gap between segments as lost data.
   */
  async #guardAgainstGap(): Promise<void> {
    const { config, fileWork, unsyncedRolls, recoveryPoint, logEndOffset } = this.#state
    if (config.isCompacted) {
      // Gaps between segments are normal in a compacted log, so recovery could not detect lost records. Sync them
      // first.
      if (!unsyncedRolls.isSet) return this.#actions.syncRecords()
      await this.#actions.flush()
      await fileWork.runExclusive(() => unsyncedRolls.clear())
    } else if (!unsyncedRolls.isSet && recoveryPoint < logEndOffset) {
      await fileWork.runExclusive(() => unsyncedRolls.set())
    }
  }

  /** Rolls back and fails all queued appends and rolls after a failed write. */
  async #rollBack(error: StorageError): Promise<void> {
    const state = this.#state
    const failed = this.#queue
    this.#queue = []
    this.#queuedBytes = 0
    state.nextOffset = state.logEndOffset
    for (let index = failed.length - 1; index >= 0; index -= 1) {
      const pending = failed[index]!
      if (pending.kind === 'roll') {
        const removed = state.segments.removeActive()
        assert(removed === pending.segment, 'segments are taken back in reverse order')
      } else {
        for (const { producerId, previous } of [...pending.undo].reverse()) {
          state.producers.restore(producerId, previous)
        }
      }
    }
    const { active } = state.segments
    active.revert(state.logEndOffset)
    // A follower of a compacted log may have rolled after an offset gap. New offsets must not be below that segment's
    // base offset.
    state.nextOffset = Math.max(state.logEndOffset, active.baseOffset)
    // Keep an epoch that starts at the log end offset, because it is the current leader's.
    state.epochs.truncateFromEnd(state.logEndOffset + 1)
    this.#report(error, failed.length)
    this.#hasPartialWrite = true
    if (error.isTransient) await this.#cutFiles(failed)
    else state.fail(error)
    const result = failedByDisk(error)
    for (const pending of failed) {
      if (pending.kind === 'append') pending.resolve(result)
      else pending.reject?.(error)
    }
  }

  #report(error: StorageError, appends: number): void {
    const { environment, path } = this.#state
    const logger = error.isTransient ? environment.shortageLogger : environment.logger
    logger.warn({ path, kind: error.kind, error, appends }, 'write failed')
  }

  /** Removes the bytes and files left by a failed write or roll. */
  async #cutFiles(failed: readonly (PendingAppend | PendingRoll)[]): Promise<void> {
    const state = this.#state
    try {
      for (const pending of failed) {
        if (pending.kind !== 'roll') continue
        await pending.segment.close()
        await state.environment.disk.remove(pending.segment.log.path)
      }
      await this.truncatePartialWrite()
    } catch (error) {
      const failure = storageErrorOf(error, `truncate ${state.path} after a failed write`)
      // If the file could not be opened for lack of descriptors, the next append retries the truncation.
      const isOpen = error instanceof DiskError && error.operation === 'open'
      if (!failure.isTransient || !isOpen) state.fail(failure)
    }
  }
}

function success(
  fields: Pick<AppendResult, 'baseOffset' | 'lastOffset' | 'logAppendTimeMs' | 'logStartOffset'>,
): AppendResult {
  // The fields are listed, because spreading them costs several times as much and this runs for every append.
  return {
    errorName: 'NONE',
    errorMessage: null,
    recordErrors: NO_RECORD_ERRORS,
    isDuplicate: false,
    baseOffset: fields.baseOffset,
    lastOffset: fields.lastOffset,
    logAppendTimeMs: fields.logAppendTimeMs,
    logStartOffset: fields.logStartOffset,
  }
}
