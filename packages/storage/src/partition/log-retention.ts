import { assert } from '@ottla/platform'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'
import { findBreach, type RetainedSegment } from './retention.ts'
import { isRemovable, removeFirst } from './segment-removal.ts'

/** The log operations that retention needs. */
export interface RetentionActions {
  /** Rolls a new segment after all queued appends. Resolves when its file exists. */
  readonly roll: () => Promise<void>
  /** Syncs all inactive segments. */
  readonly flushFinished: () => Promise<void>
}

/** Deletes the segments that breach the retention settings, and returns how many it deleted. */
export async function deleteOldSegments(state: LogState, actions: RetentionActions): Promise<number> {
  const { config, logStartOffset, highWatermark, environment } = state
  const list = [...state.segments].filter((segment) => segment.isCreated)
  const segments = list.map((segment, index) => retained(state, segment, list[index + 1]))
  const nowMs = environment.clock.now()
  const breach = await findBreach(segments, { config, logStartOffset, highWatermark, nowMs })
  if (breach === undefined) return 0
  const last = segments[breach.count - 1]
  assert(last !== undefined, 'a retention breach covers at least one segment of the log')
  if (last.isActive) await actions.roll()
  await actions.flushFinished()
  const removed = await state.fileWork.runExclusive(() => remove(state, list.slice(0, breach.count)))
  if (removed > 0) {
    const { path } = state
    environment.logger.info(
      { path, segments: removed, reason: breach.reason, logStartOffset: state.logStartOffset },
      'old segments deleted',
    )
  }
  return removed
}

/**
 * Checkpoints the new log start offset and then deletes the segments. Segments that changed since they were selected
 * wait for the next check.
 */
async function remove(state: LogState, found: readonly Segment[]): Promise<number> {
  const { segments } = state
  // The log may have moved to another log directory meanwhile.
  if (state.failure !== undefined) return 0
  let count = 0
  while (count < found.length && segments.at(count) === found[count]) {
    const next = segments.at(count + 1)
    if (next?.isCreated !== true || next.baseOffset > state.highWatermark) break
    count += 1
  }
  if (count === 0) return 0
  state.moveStart(segments.get(count).baseOffset)
  await state.environment.onLogStartMoved(state.directory)
  let removed = 0
  while (removed < count && isRemovable(state)) {
    await removeFirst(state)
    removed += 1
  }
  return removed
}

function retained(state: LogState, segment: Segment, next: Segment | undefined): RetainedSegment {
  return {
    baseOffset: segment.baseOffset,
    endOffset: next?.baseOffset ?? state.logEndOffset,
    sizeBytes: segment.sizeBytes,
    isActive: next === undefined,
    largestTimestampMs: async () => {
      const { high, low } = await segment.maxTimestamp()
      if (high >= 0) return high * 2 ** 32 + (low >>> 0)
      const status = await state.environment.disk.stat(segment.log.path)
      return status?.modifiedMs ?? segment.createdMs
    },
  }
}
