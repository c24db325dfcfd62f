import { BatchView } from '@ottla/protocol/record'
import { decodeProducerSnapshot, type EpochEntry, inParallel } from '@ottla/storage'
import { hasKind } from '../errors.ts'
import { formatFileName, type SegmentName } from '../layouts/layout.ts'
import { type PartitionInfo, parsePartitionInfo, partitionInfoKey } from '../layouts/partition-info.ts'
import { cutEpochs, findSharedRange, parseEpochs } from '../metadata/lineage.ts'
import { RESTORED_BROKER_ID, type RemoteSegment, type TopicIdPartition } from '../metadata/remote-segment.ts'
import type { RemoteStorage } from '../remote-storage.ts'

const CONCURRENT_READS = 16
const TWO_HISTORIES =
  'contradict each other, so a restore would mix two histories. If the cluster was once restored from a file ' +
  'backup, remove the segments that were stored between that backup and its restore; --allow-gaps accepts the mix'

/** The segments and offsets that a partition will have after a restore. */
export interface RestorePlan {
  readonly partition: TopicIdPartition
  /** The object that the partition's last leader wrote. A store that Kafka wrote has none. */
  readonly info: PartitionInfo | undefined
  readonly startOffset: number
  /** The offset of the next new record. */
  readonly endOffset: number
  readonly epochs: readonly EpochEntry[]
  /** The highest leader epoch that any object mentions, or -1. */
  readonly highestEpoch: number
  /** The segments to record in the metadata topic, by start offset. */
  readonly segments: readonly RemoteSegment[]
  /** The offsets that no segment has. The segment before each gap is extended over it, so that consumers skip it. */
  readonly gaps: readonly { readonly first: number; readonly last: number }[]
  /** The errors of the segments that are left out as corrupt, and the first contradiction between segments. */
  readonly damage: readonly string[]
  /** Whether a transactional producer had written to the partition shortly before its last copy. */
  readonly hadTransactions?: boolean
  /** The first offset of the transactions whose markers were not copied, if there are any. The restore aborts them. */
  readonly firstAbortedOffset?: number
}

/** Works out which of a partition's stored segments form its log. This only reads. */
export async function planRestore(
  storage: RemoteStorage,
  partition: TopicIdPartition,
  names: readonly SegmentName[],
): Promise<RestorePlan> {
  const info = await readPartitionInfo(storage, partition)
  const { stored, damage } = await describeAll(storage, names)
  const lineage = await findLineage(storage, stored)
  const highestEpoch = Math.max(lineage.at(-1)?.epoch ?? -1, info?.leaderEpochs.at(-1)?.epoch ?? -1)
  const savedStartOffset = info?.logStartOffset ?? 0
  const logStartOffset = Math.max(savedStartOffset, lineage[0]?.startOffset ?? 0)
  const matching = stored.flatMap((segment) => {
    const range = findSharedRange(segment, lineage)
    return range === undefined ? [] : [{ segment, ...range }]
  })
  const useful = matching
    .filter(({ last }) => last >= logStartOffset)
    .sort((a, b) => a.first - b.first || a.last - b.last || (a.segment.id < b.segment.id ? -1 : 1))

  // A cluster that is restored from a file backup uses offsets and leader epochs again.
  const lastIn = (segment: RemoteSegment, epochs: readonly EpochEntry[]) => findSharedRange(segment, epochs)?.last ?? -1
  const isOutranked = (segment: RemoteSegment) =>
    lastIn(segment, info?.leaderEpochs ?? []) > Math.max(lastIn(segment, lineage), logStartOffset - 1)
  const contradicted = stored.find(isOutranked) ?? (await findContradicted(storage, useful))
  if (contradicted !== undefined) damage.push(`the segments near offset ${contradicted.startOffset} ${TWO_HISTORIES}`)

  let startOffset = Math.max(logStartOffset, useful[0]?.first ?? 0)
  const segments: RemoteSegment[] = []
  const gaps: { first: number; last: number }[] = []
  let endOffset = startOffset
  for (const { segment, first, last } of useful) {
    // A retried copy or another replica's copy adds nothing, and would count twice against `retention.bytes`.
    if (last < endOffset) continue
    if (first > endOffset) {
      gaps.push({ first: endOffset, last: first - 1 })
      const before = segments.pop()!
      const epochs = cutEpochs(lineage, before.startOffset, first - 1)
      segments.push({ ...before, endOffset: Math.max(before.endOffset, first - 1), epochs })
    }
    segments.push({ ...segment, brokerId: RESTORED_BROKER_ID })
    endOffset = last + 1
  }
  const epochs = segments.length === 0 ? [] : cutEpochs(lineage, startOffset, endOffset - 1)
  // The epochs begin after a leading compaction gap, but a group inside that gap must not be out of range.
  if (
    segments[0] !== undefined &&
    savedStartOffset < startOffset &&
    (await hasNoRecordBefore(storage, segments[0], startOffset))
  ) {
    const gap = matching.find(({ last }) => last + 1 === startOffset)?.segment
    if (gap !== undefined && gap.startOffset < segments[0].startOffset)
      segments.unshift({ ...gap, brokerId: RESTORED_BROKER_ID })
    startOffset = Math.max(savedStartOffset, segments[0].startOffset)
  }
  const transactions = await readTransactions(storage, segments.at(-1))
  return { partition, info, startOffset, endOffset, epochs, highestEpoch, segments, gaps, damage, ...transactions }
}

async function readTransactions(storage: RemoteStorage, segment: RemoteSegment | undefined) {
  const snapshot = segment && (await unlessDamaged(storage.fetchIndex(segment, 'producerSnapshot')))
  const producers = (snapshot && decodeProducerSnapshot(snapshot)) ?? []
  const open = producers.map(({ currentTxnFirstOffset }) => currentTxnFirstOffset).filter((offset) => offset >= 0)
  return {
    hadTransactions: open.length > 0 || producers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0),
    ...(open.length > 0 && { firstAbortedOffset: open.reduce((a, b) => Math.min(a, b)) }),
  }
}

/** A damaged or half-deleted copy proves nothing. Readers report it if the restore uses it. */
async function unlessDamaged<Result>(reading: Promise<Result>): Promise<Result | undefined> {
  try {
    return await reading
  } catch (error) {
    if (hasKind(error, 'corrupt') || hasKind(error, 'not-found')) return undefined
    throw error
  }
}

async function readBatchAt(
  storage: RemoteStorage,
  segment: RemoteSegment,
  offset: number,
): Promise<Uint8Array | undefined> {
  return (await unlessDamaged(storage.readBatches(segment, { offset, maxBytes: 1, minOneBatch: true })))?.bytes
}

async function hasNoRecordBefore(storage: RemoteStorage, segment: RemoteSegment, offset: number): Promise<boolean> {
  if (segment.startOffset >= offset) return true
  const bytes = await readBatchAt(storage, segment, segment.startOffset)
  return bytes !== undefined && (bytes.length === 0 || new BatchView(bytes).baseOffset >= offset)
}

/** Compares overlapping segments at their last common offset. `ranges` is sorted by first offset. */
async function findContradicted(
  storage: RemoteStorage,
  ranges: readonly { segment: RemoteSegment; first: number; last: number }[],
): Promise<RemoteSegment | undefined> {
  let furthest: (typeof ranges)[number] | undefined
  for (const range of ranges) {
    if (furthest !== undefined && range.first <= furthest.last) {
      const offset = Math.min(range.last, furthest.last)
      const one = await readBatchAt(storage, furthest.segment, offset)
      const other = one && (await readBatchAt(storage, range.segment, offset))
      if (one && other && Buffer.compare(one, other) !== 0) return range.segment
    }
    if (range.last > (furthest?.last ?? -1)) furthest = range
  }
  return undefined
}

/** Reads the description that a partition's leader has saved, if there is one. */
export async function readPartitionInfo(
  { objects, layout }: RemoteStorage,
  partition: TopicIdPartition,
): Promise<PartitionInfo | undefined> {
  const key = partitionInfoKey(layout.prefix, partition)
  try {
    return parsePartitionInfo(await objects.get(key), partition, key)
  } catch (error) {
    if (hasKind(error, 'not-found')) return undefined
    throw error
  }
}

async function describeAll({ layout }: RemoteStorage, names: readonly SegmentName[]) {
  const stored: RemoteSegment[] = []
  const damage: string[] = []
  const failures: unknown[] = []
  await inParallel(names, CONCURRENT_READS, async (name) => {
    if (failures.length > 0) return
    try {
      stored.push(await layout.describe(name))
    } catch (error) {
      if (hasKind(error, 'corrupt')) damage.push(error.message)
      // A segment that lacks an object was being copied or deleted when the cluster was lost.
      else if (!hasKind(error, 'not-found')) failures.push(error)
    }
  })
  if (failures.length > 0) throw failures[0]
  return { stored, damage: damage.sort() }
}

/**
 * Returns the leader epochs of the newest segment, which decide between segments that contradict each other. If an unclean
 * election truncated that segment and nothing was copied afterwards, the restored log has the records from before the
 * election, because those that replaced them are lost.
 */
async function findLineage(storage: RemoteStorage, stored: readonly RemoteSegment[]): Promise<EpochEntry[]> {
  const lastEpochOf = ({ epochs }: RemoteSegment) => epochs.at(-1)?.epoch ?? -1
  let newest = stored[0]
  if (newest === undefined) return []
  for (const segment of stored) {
    if ((lastEpochOf(segment) - lastEpochOf(newest) || segment.endOffset - newest.endOffset) > 0) newest = segment
  }
  return parseEpochs(await storage.fetchIndex(newest, 'leaderEpoch'), formatFileName(newest))
}
