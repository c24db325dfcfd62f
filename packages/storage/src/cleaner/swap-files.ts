import { type Disk, DiskError, type Logger, noteSituation } from '@ottla/platform'
import { scanBatches } from '../files/batch-scan.ts'
import {
  joinPath,
  parseSegmentFileName,
  REMOVED_SUFFIX,
  type SegmentFileKind,
  segmentFileName,
} from '../files/disk-layout.ts'

/**
 * Replaces a group of segments with a cleaned one, so that a crash leaves either the old segments or the new one. X is
 * the base offset of the first old segment.
 *
 * ```text
 * write    X.log.cleaned and its indexes, all synced            the old segments are valid
 * promote  .cleaned -> .swap: the indexes, then the log         the new one is valid once X.log.swap exists
 * settle   .swap -> final name: .index and .timeindex, then the log, replacing the old X
 * retire   the other old segments -> .deleted
 * end      X.txnindex.swap -> final name
 * ```
 *
 * The directory is synced after each step and before each rename of the log, so earlier steps are complete whichever
 * renames a crash loses. Nothing is removed until its replacement is durable under its final name, because an unsynced
 * rename can lose both names.
 *
 * Every new segment has an `X.txnindex.swap`, possibly empty, which marks the swap as unfinished until the last step.
 * Recovery then retires the later segments that overlap the offsets of `X.log`.
 *
 * If the output for X is split, the later parts are promoted and settled first. Recovery removes them again as long as
 * the old X overlaps them.
 *
 * The suffixes mean the same as in Kafka, so each can finish the other's swap. Kafka renames in a different order, and
 * recovery handles those states too.
 */
export const CLEANED_SUFFIX = '.cleaned'
export const SWAP_SUFFIX = '.swap'

/** The indexes that can be rebuilt from the log if they are in doubt. */
const OFFSET_KINDS = ['index', 'timeindex'] as const
const INDEX_KINDS = ['txnindex', ...OFFSET_KINDS] as const
const ALL_KINDS = ['log', ...INDEX_KINDS, 'snapshot'] as const

export function cleanedPath(folder: string, baseOffset: number, kind: SegmentFileKind): string {
  return joinPath(folder, segmentFileName(baseOffset, kind) + CLEANED_SUFFIX)
}

export function deletedPath(folder: string, baseOffset: number, kind: SegmentFileKind): string {
  return joinPath(folder, segmentFileName(baseOffset, kind) + REMOVED_SUFFIX)
}

/** Removes the `.cleaned` files of an abandoned attempt. */
export async function removeCleaned(disk: Disk, folder: string, baseOffset: number): Promise<void> {
  for (const kind of ALL_KINDS) await disk.remove(cleanedPath(folder, baseOffset, kind))
}

/** Commits the swap by renaming the `.cleaned` files to `.swap`. The files must already be synced. */
export async function promote(disk: Disk, folder: string, baseOffset: number): Promise<void> {
  await disk.syncDirectory(folder)
  for (const kind of INDEX_KINDS) {
    await move(disk, folder, { baseOffset, kind, from: CLEANED_SUFFIX, to: SWAP_SUFFIX })
  }
  await disk.syncDirectory(folder)
  await move(disk, folder, { baseOffset, kind: 'log', from: CLEANED_SUFFIX, to: SWAP_SUFFIX })
  await disk.syncDirectory(folder)
}

export async function settle(disk: Disk, folder: string, baseOffset: number): Promise<void> {
  for (const kind of OFFSET_KINDS) await move(disk, folder, { baseOffset, kind, from: SWAP_SUFFIX, to: '' })
  await disk.syncDirectory(folder)
  await move(disk, folder, { baseOffset, kind: 'log', from: SWAP_SUFFIX, to: '' })
  await disk.syncDirectory(folder)
}

/**
 * Renames the segments that a cleaned segment replaces to `.deleted`, so that reads in flight can still finish.
 * `baseOffsets` excludes the first segment, which the cleaned segment has overwritten.
 */
export async function retire(disk: Disk, folder: string, baseOffsets: readonly number[]): Promise<void> {
  if (baseOffsets.length === 0) return
  for (const baseOffset of baseOffsets) {
    for (const kind of ALL_KINDS) await move(disk, folder, { baseOffset, kind, from: '', to: REMOVED_SUFFIX })
  }
  await disk.syncDirectory(folder)
}

export async function endSwap(disk: Disk, folder: string, baseOffset: number): Promise<void> {
  await move(disk, folder, { baseOffset, kind: 'txnindex', from: SWAP_SUFFIX, to: '' })
  await disk.syncDirectory(folder)
  const path = joinPath(folder, segmentFileName(baseOffset, 'txnindex'))
  if ((await disk.stat(path))?.sizeBytes === 0) await disk.remove(path)
}

/**
 * Deletes the files of the segments that a cleaned segment replaced. This is the final step, once no reader needs them.
 */
export async function removeRetired(disk: Disk, folder: string, baseOffsets: readonly number[]): Promise<void> {
  for (const baseOffset of baseOffsets) {
    for (const kind of ALL_KINDS) await disk.remove(deletedPath(folder, baseOffset, kind))
  }
}

/**
 * Whether a file name shows that the replacement of segments by a cleaned segment was interrupted. `finishSwaps` must
 * then be called.
 */
export function isOfUnfinishedSwap(name: string): boolean {
  return name.endsWith(CLEANED_SUFFIX) || name.endsWith(SWAP_SUFFIX)
}

/**
 * Completes or discards the swaps that a crash interrupted, leaving no `.cleaned` or `.swap` files. Call it before
 * anything else reads the partition directory.
 */
export async function finishSwaps(disk: Disk, logger: Logger, folder: string): Promise<void> {
  const names = (await disk.list(folder)).map(({ name }) => name)
  // A killed process may have left unsynced renames. Make them durable before acting on them.
  await disk.syncDirectory(folder)
  const bases = new Set<number>()
  for (const name of names) {
    const file = name.endsWith(SWAP_SUFFIX) && parseSegmentFileName(name.slice(0, -SWAP_SUFFIX.length))
    if (file) bases.add(file.baseOffset)
  }
  for (const baseOffset of [...bases].sort((left, right) => left - right)) {
    await finishSwap(disk, logger, folder, { baseOffset, names })
  }
  for (const { name } of await disk.list(folder)) {
    if (!isOfUnfinishedSwap(name)) continue
    logger.info({ path: folder, name }, 'removed a file of an unfinished compaction')
    await disk.remove(joinPath(folder, name))
  }
  await disk.syncDirectory(folder)
}

async function finishSwap(
  disk: Disk,
  logger: Logger,
  folder: string,
  { baseOffset, names }: { readonly baseOffset: number; readonly names: readonly string[] },
): Promise<void> {
  const logName = segmentFileName(baseOffset, 'log')
  const isPromoted = names.includes(logName + SWAP_SUFFIX)
  const before = (await logsIn(disk, folder)).findLast((base) => base < baseOffset)
  const beforeEnd = before === undefined ? 0 : await endOffsetOf(disk, folder, before)
  // This is a later part of a split segment, and the original is still valid.
  if (beforeEnd > baseOffset) {
    if (!isPromoted && !names.includes(logName + CLEANED_SUFFIX)) await retire(disk, folder, [baseOffset])
    return removeRetired(disk, folder, [baseOffset])
  }
  if (isPromoted) {
    for (const kind of OFFSET_KINDS) {
      // Kafka renames the log to `.swap` before the indexes.
      await move(disk, folder, { baseOffset, kind, from: CLEANED_SUFFIX, to: SWAP_SUFFIX })
      // If the index has no `.swap` file, a crash may have lost its rename, and the file under the final name could
      // still be the old segment's index. Delete that file so that the index is rebuilt.
      const path = joinPath(folder, segmentFileName(baseOffset, kind))
      if ((await disk.stat(path + SWAP_SUFFIX)) === undefined) await disk.remove(path)
    }
    await makeMarker(disk, folder, baseOffset)
    await settle(disk, folder, baseOffset)
  } else if (names.includes(logName + CLEANED_SUFFIX) || !names.includes(logName)) {
    return
  } else {
    // The file names do not show whether the `.log` file is the original or the cleaned one, nor which of the two the
    // indexes describe. Delete the indexes so that they are rebuilt.
    for (const kind of OFFSET_KINDS) await disk.remove(joinPath(folder, segmentFileName(baseOffset, kind)))
  }
  const endOffset = await endOffsetOf(disk, folder, baseOffset)
  const replaced = (await logsIn(disk, folder)).filter((base) => base > baseOffset && base < endOffset)
  logger.info(
    { path: folder, baseOffset, endOffset, replaced: replaced.length },
    'completed an interrupted segment swap',
  )
  await retire(disk, folder, replaced)
  await endSwap(disk, folder, baseOffset)
  await removeRetired(disk, folder, replaced)
}

/** Ensures that `X.txnindex.swap` exists to mark the unfinished swap. Kafka omits an empty transaction index. */
async function makeMarker(disk: Disk, folder: string, baseOffset: number): Promise<void> {
  await move(disk, folder, { baseOffset, kind: 'txnindex', from: CLEANED_SUFFIX, to: SWAP_SUFFIX })
  const file = await disk.open(joinPath(folder, segmentFileName(baseOffset, 'txnindex') + SWAP_SUFFIX), 'create')
  await file.close()
  await disk.syncDirectory(folder)
}

/** Renames a segment file if it exists. The segment may not have that file, or it was renamed before a crash. */
async function move(
  disk: Disk,
  folder: string,
  step: { readonly baseOffset: number; readonly kind: SegmentFileKind; readonly from: string; readonly to: string },
): Promise<void> {
  const path = joinPath(folder, segmentFileName(step.baseOffset, step.kind))
  if ((await disk.stat(path + step.from)) === undefined) return
  try {
    await disk.rename(path + step.from, path + step.to)
  } catch (error) {
    if (!(error instanceof DiskError) || error.kind !== 'denied' || step.to !== '') throw error
    // Windows cannot replace a file that readers have open, but can rename it. Its journal never loses both names.
    noteSituation('open-segment-cannot-be-replaced')
    await disk.rename(path, path + REMOVED_SUFFIX)
    await disk.rename(path + step.from, path)
    await disk.remove(path + REMOVED_SUFFIX)
  }
}

/** Returns the base offsets of the `.log` files, in ascending order. */
async function logsIn(disk: Disk, folder: string): Promise<number[]> {
  const bases: number[] = []
  for (const { name } of await disk.list(folder)) {
    const file = parseSegmentFileName(name)
    if (file?.kind === 'log') bases.push(file.baseOffset)
  }
  return bases.sort((left, right) => left - right)
}

/** Returns the offset after the last complete batch in a segment. */
async function endOffsetOf(disk: Disk, folder: string, baseOffset: number): Promise<number> {
  const file = await disk.open(joinPath(folder, segmentFileName(baseOffset, 'log')), 'read')
  try {
    let endOffset = baseOffset
    const to = await file.sizeBytes()
    await scanBatches(file, { from: 0, to }, (batch) => {
      endOffset = batch.lastOffset + 1
      return undefined
    })
    return endOffset
  } finally {
    await file.close()
  }
}
