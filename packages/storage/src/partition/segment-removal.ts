import { assert, DiskError } from '@ottla/platform'
import { joinPath, REMOVED_SUFFIX, segmentFileName } from '../files/disk-layout.ts'
import type { LogState } from './log-state.ts'

/** The `.log` file is removed first, because the next startup deletes orphaned indexes. */
const KINDS = ['log', 'index', 'timeindex', 'txnindex', 'snapshot'] as const

/**
 * Removes the segments that are entirely below the log start offset, and returns how many. The active segment and
 * unsynced segments are kept. Call it within `LogState.fileWork`.
 */
export async function removeSegmentsBelowStart(state: LogState): Promise<number> {
  let removed = 0
  while (isBelowStart(state)) {
    await removeFirst(state)
    removed += 1
  }
  return removed
}

function isBelowStart(state: LogState): boolean {
  const second = state.segments.at(1)
  return second !== undefined && second.baseOffset <= state.logStartOffset && isRemovable(state)
}

/** Whether the first segment can be removed: it must be inactive and fully synced, and the log must be online. */
export function isRemovable({ segments, failure }: LogState): boolean {
  const { first } = segments
  if (failure !== undefined) return false
  return segments.at(1)?.isCreated === true && !first.isDirty && first.areIndexesWritten
}

/**
 * Renames the oldest segment's files to `.deleted`, and deletes them after `file.delete.delay.ms`. Each segment's
 * rename is made durable before the next starts. Otherwise a crash could restore an older segment and leave a gap in
 * the log.
 */
export async function removeFirst(state: LogState): Promise<void> {
  assert(isRemovable(state), `the first segment of ${state.path} may be removed`)
  const startOffset = Math.max(state.logStartOffset, state.retainedStartOffset)
  assert(state.segments.get(1).baseOffset <= startOffset, 'only segments below the log start offset are removed')
  if (state.leavingSegment !== undefined) await finishRemoval(state)
  state.leavingSegment = state.segments.removeFirst()
  state.leavingSegment.leave()
  await finishRemoval(state)
}

/** Removes the files of `LogState.leavingSegment`, if there is one. Call it within `LogState.fileWork`. */
export async function finishRemoval(state: LogState): Promise<void> {
  const segment = state.leavingSegment
  if (segment === undefined) return
  if (state.failure !== undefined) throw state.failure
  await segment.close()
  await removeFiles(state, segment.baseOffset)
  state.leavingSegment = undefined
}

/** Renames a segment's files to `.deleted` and schedules their deletion. */
export async function removeFiles(state: LogState, baseOffset: number): Promise<void> {
  const { disk, later } = state.environment
  const renamed: string[] = []
  try {
    for (const kind of KINDS) {
      const path = joinPath(state.path, segmentFileName(baseOffset, kind))
      if (await renameIfThere(state, path)) renamed.push(path + REMOVED_SUFFIX)
      if (kind === 'log') await disk.syncDirectory(state.path)
    }
  } finally {
    later(state.config.fileDeleteDelayMs, async () => {
      for (const path of renamed) await disk.remove(path)
    })
  }
}

async function renameIfThere(state: LogState, path: string): Promise<boolean> {
  try {
    await state.environment.disk.rename(path, path + REMOVED_SUFFIX)
    return true
  } catch (error) {
    if (error instanceof DiskError && error.kind === 'not-found') return false
    throw error
  }
}
