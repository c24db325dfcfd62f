import { noteIfInterrupted, noteSituation, overwriteContent, replaceContent } from '@ottla/platform'
import { StorageError, storageErrorOf } from '../errors.ts'
import { type EpochEntry, formatEpochCheckpoint } from '../files/checkpoint.ts'
import { joinPath, LEADER_EPOCH_CHECKPOINT, parseSegmentFileName, segmentFileName } from '../files/disk-layout.ts'
import { preallocatedBytes } from '../files/preallocation.ts'
import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import { decodeProducerSnapshot, syncProducerSnapshot } from '../producers/producer-snapshot.ts'
import { createSegment } from '../recovery/found-log.ts'
import { abortedInSegment, loadProducers } from '../recovery/producer-recovery.ts'
import type { TruncatedRecords } from '../recovery/truncated-records.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'
import { removeFiles } from './segment-removal.ts'

/**
 * Log truncation, for a follower that has diverged from its leader. `truncateTo` and `restartAt` run within
 * `LogState.fileWork` while appends are held. Segments are removed from the end, so a crash never leaves a gap.
 *
 * The recovery point is lowered first, so that records rewritten at the same offsets are checked after a crash. A
 * lowered log start offset is checkpointed before any append, because a log that ends below its start counts as empty.
 * It is checkpointed only after the truncation, or a failure could restore deleted records.
 */

/**
 * Lowers and checkpoints the recovery point before a truncation. If it rejects, nothing has changed and the caller
 * may retry.
 */
export async function lowerRecoveryPoint(state: LogState, offset: number): Promise<void> {
  const { recoveryPoint, indexedOffset, segments } = state
  state.recoveryPoint = Math.min(recoveryPoint, offset)
  state.indexedOffset = Math.min(indexedOffset, segments.containing(offset).baseOffset)
  try {
    await state.environment.onRecoveryPointMoved(state.directory)
  } catch (error) {
    noteSituation('lowering-recovery-point-fails', offset < recoveryPoint)
    Object.assign(state, { recoveryPoint, indexedOffset })
    throw error
  }
}

/** Takes the records that a truncation removes. */
export type Aside = Pick<TruncatedRecords, 'takeSegment'> & Partial<Pick<TruncatedRecords, 'copyTail'>>

/** A truncation was rejected before it changed anything, because the segment that would remain last is damaged. */
export class DamagedSegmentError extends StorageError {}

/**
 * Removes the records at and after `offset`. A batch that contains `offset` is removed entirely. The segment at `index`
 * becomes the active one.
 */
export async function truncateTo(
  state: LogState,
  offset: number,
  aside?: Aside,
  index = state.segments.indexFor(offset),
): Promise<void> {
  const { segments, producers, environment, epochs } = state
  const holding = segments.get(index)
  const hasTransactions = holding.hasTransactions
  let sizeBytes = holding.sizeBytes
  // The indexes and the producer state are rebuilt from this segment, so all of it must be intact.
  const damage = await state.damage.verify(holding, (batch, position) => {
    if (batch.lastOffset >= offset) sizeBytes = Math.min(sizeBytes, position)
  })
  if (damage !== undefined) throw new DamagedSegmentError('corrupt', damage.detail)
  await aside?.copyTail?.(holding, sizeBytes, offset)
  const isStartLowered = offset < state.logStartOffset
  if (isStartLowered) state.keepStart(state.logStartOffset)
  setEnd(state, offset)
  epochs.truncateFromEnd(offset)
  for (const segment of segments.removeFrom(index + 1).reverse()) await removeSegment(state, segment, aside)
  await holding.truncateTo(sizeBytes)
  for (const kind of ['index', 'timeindex', 'txnindex'] as const) {
    await environment.disk.remove(joinPath(state.path, segmentFileName(holding.baseOffset, kind)))
  }
  const snapshots = await removeSnapshotsAbove(state, offset)
  const replacement = newSegment(state, holding.baseOffset, sizeBytes)
  if ((await replacement.openForAppend({ hasIndexFiles: false })) === undefined) {
    throw new StorageError('corrupt', `${replacement.log.path} was damaged during a truncation`)
  }
  const { path, config } = state
  const source = { environment, path, config, segments: [...segments].slice(0, -1).concat(replacement), snapshots }
  if (hasTransactions) {
    // The index of an active segment stays in memory, and recovery rebuilds it, so its file can wait for room.
    await replacement.replaceTransactions(await abortedInSegment(source, replacement)).catch((error: unknown) => {
      if (storageErrorOf(error, `truncate ${path}`).kind !== 'full') throw error
    })
  }
  segments.replaceActive(replacement)
  holding.leave()
  await holding.close()
  producers.clear()
  await loadProducers(source, producers, offset)
  producers.advanceHighWatermark(state.highWatermark)
  if (isStartLowered) await startIsLowered(state)
}

/** Removes all records and restarts the log at any `offset`. */
export async function restartAt(state: LogState, offset: number, aside?: Aside): Promise<void> {
  const { segments, producers, environment, epochs } = state
  const old = [...segments]
  const isStartLowered = offset < state.logStartOffset
  const replacement = newSegment(state, offset, 0)
  await replacement.openForAppend()
  // Recovery takes a log with an end offset above 0 as one whose directory and topic ID are durable.
  await state.syncFolder()
  state.indexedOffset = offset
  // Checkpoint the new log start offset first. After a crash, recovery then finds a log that ends before its start
  // offset, and finishes emptying it. A tiered log that is truncated inside its remote part keeps the earlier remote
  // records.
  const keepsRemotePart = offset > state.retainedStartOffset && offset <= state.logStartOffset
  if (!keepsRemotePart) state.moveStart(offset)
  state.keepStart(state.logStartOffset)
  await environment.onLogStartMoved(state.directory)
  const finish = noteIfInterrupted('log-reset-interrupted', offset > 0)
  state.highWatermark = offset
  segments.reset(replacement)
  setEnd(state, offset)
  epochs.truncateFromEnd(keepsRemotePart ? offset : 0)
  if (!keepsRemotePart) state.remoteStartOffset = undefined
  for (const segment of old.reverse()) await removeSegment(state, segment, aside)
  await removeSnapshotsAbove(state, -1)
  await replacement.create(preallocatedBytes(state.config))
  finish()
  producers.clear()
  producers.advanceHighWatermark(offset)
  state.areNamesDirty = true
  if (isStartLowered) await startIsLowered(state)
  else state.releaseStart()
}

const ROOM_PROBE = 'room.tmp'
/** The leader epochs, and the partly filled blocks of the new files. */
const ROOM_MARGIN_BYTES = 16 * 1024

/** The state of a log at the end of its remote part. */
export interface RemoteBase {
  /** The log start offset. It equals `endOffset` if no record is remote. */
  readonly startOffset: number
  /** The offset at which the local log begins. */
  readonly endOffset: number
  /** The leader epochs of the remote records. If there are none, they count as lost and are restored later. */
  readonly epochs: readonly EpochEntry[]
  /** A valid producer snapshot at `endOffset`. */
  readonly producerSnapshot?: Uint8Array | undefined
}

/**
 * Rejects if the disk has no room for the files that `restartAfterRemote` writes. A full disk is a common reason for a
 * follower to fall that far behind, and a restart that fails halfway takes the log offline.
 */
export async function requireRoomFor({ environment: { disk }, path }: LogState, base: RemoteBase): Promise<void> {
  const probe = joinPath(path, ROOM_PROBE)
  try {
    await overwriteContent(disk, probe, new Uint8Array((base.producerSnapshot?.length ?? 0) + ROOM_MARGIN_BYTES))
  } catch (error) {
    noteSituation('log-restart-waits-for-room')
    throw error
  } finally {
    await disk.remove(probe)
  }
}

/**
 * Removes all local records, and restarts the log after records that are in remote storage.
 *
 * The new segment is created last, after the old ones are gone and the leader epochs and the producer snapshot are
 * durable. After a crash before that, the log is a prefix of the old one, or is empty at the log start offset. It never
 * starts at `endOffset` without its remote part, which it would delete if it became the leader.
 */
export async function restartAfterRemote(state: LogState, base: RemoteBase, aside?: Aside): Promise<void> {
  const { segments, producers, environment, epochs, path } = state
  const { startOffset, endOffset, producerSnapshot } = base
  const old = [...segments]
  const replacement = newSegment(state, endOffset, 0)
  await replacement.openForAppend()
  await state.syncFolder()
  segments.reset(replacement)
  state.logStartOffset = endOffset
  state.remoteStartOffset = startOffset < endOffset ? startOffset : undefined
  state.highWatermark = endOffset
  state.indexedOffset = endOffset
  setEnd(state, endOffset)
  state.areRemoteEpochsLost = startOffset < endOffset && base.epochs.length === 0
  epochs.takeOver(new LeaderEpochs(base.epochs))
  epochs.truncateFromEnd(endOffset)
  epochs.truncateFromStart(startOffset)
  if (startOffset === endOffset) epochs.truncateFromEnd(0)
  producers.clear()
  producers.load((producerSnapshot && decodeProducerSnapshot(producerSnapshot)) ?? [])
  producers.advanceHighWatermark(endOffset)
  for (const segment of old.reverse()) await removeSegment(state, segment, aside)
  await removeSnapshotsAbove(state, -1)
  await environment.onLogStartMoved(state.directory)
  if (producerSnapshot !== undefined) {
    await state.writeSnapshot(endOffset, producerSnapshot)
    await syncProducerSnapshot(environment.disk, path, endOffset)
  }
  const checkpoint = new TextEncoder().encode(formatEpochCheckpoint(epochs.entries))
  await replaceContent(environment.disk, joinPath(path, LEADER_EPOCH_CHECKPOINT), checkpoint)
  await environment.disk.syncDirectory(path)
  await replacement.create(preallocatedBytes(state.config))
  state.areNamesDirty = true
}

async function startIsLowered(state: LogState): Promise<void> {
  state.releaseStart()
  await state.environment.onLogStartMoved(state.directory)
}

function setEnd(state: LogState, offset: number): void {
  state.logEndOffset = offset
  state.nextOffset = offset
  state.highWatermark = Math.min(state.highWatermark, offset)
  state.logStartOffset = Math.min(state.logStartOffset, offset)
  state.recent.clear()
  state.onChange?.()
}

async function removeSegment(state: LogState, segment: Segment, aside?: Aside): Promise<void> {
  segment.leave()
  await segment.close()
  await aside?.takeSegment(segment)
  await removeFiles(state, segment.baseOffset)
}

/**
 * Deletes the producer snapshots above `offset`, which describe truncated records. Returns the offsets of the remaining
 * snapshots.
 */
async function removeSnapshotsAbove(state: LogState, offset: number): Promise<number[]> {
  const { disk } = state.environment
  const kept: number[] = []
  for (const { name } of await disk.list(state.path)) {
    const file = parseSegmentFileName(name)
    if (file?.kind !== 'snapshot') continue
    if (file.baseOffset > offset) await disk.remove(joinPath(state.path, name))
    else kept.push(file.baseOffset)
  }
  await disk.syncDirectory(state.path)
  kept.sort((left, right) => left - right)
  state.snapshotOffset = kept.at(-1) ?? -1
  return kept
}

function newSegment(state: LogState, baseOffset: number, sizeBytes: number): Segment {
  return createSegment(state.environment, state, { baseOffset, sizeBytes, createdMs: state.environment.clock.now() })
}
