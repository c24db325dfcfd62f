import { StorageError } from '../errors.ts'
import { readFileIfExists } from '../files/atomic-file.ts'
import { type EpochEntry, formatEpochCheckpoint } from '../files/checkpoint.ts'
import { joinPath, parseSegmentFileName, segmentFileName } from '../files/disk-layout.ts'
import { IndexFiles } from '../indexes/index-files.ts'
import { type AbortedTransaction, encodeTransactionsInTurns } from '../indexes/transaction-index.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { SeenAborts, unlistedAbortError } from '../producers/seen-aborts.ts'
import { loadProducers } from '../recovery/producer-recovery.ts'
import type { Segment } from '../segment/segment.ts'
import { findDamage } from '../segment/segment-check.ts'
import { SegmentIndexes } from '../segment/segment-indexes.ts'
import type { LogState } from './log-state.ts'

/** A segment that takes no more appends. */
export interface ClosedSegment {
  readonly baseOffset: number
  /** The next segment's base offset. */
  readonly endOffset: number
  readonly sizeBytes: number
}

/** Everything that tiered storage keeps of a closed segment. The byte arrays have the formats of the local files. */
export interface SegmentContents extends ClosedSegment {
  /** The maximum record timestamp, or the file's modification time if no record has one. */
  readonly maxTimestampMs: number
  /** Whether compaction has removed the last offsets of the segment, or all of them. */
  readonly endsInGap: boolean
  /** The leader epochs within the segment. The first starts at the segment's base, or at the log start if later. */
  readonly epochs: readonly EpochEntry[]
  /** Reads the `.log` file. Rejects once the segment has left the log. */
  readonly log: { read(target: Uint8Array, position: number): Promise<number> }
  readonly offsetIndex: Uint8Array
  readonly timeIndex: Uint8Array
  /** Undefined if no transaction was aborted in the segment. */
  readonly transactionIndex: Uint8Array | undefined
  /** The producer state at `endOffset`. */
  readonly producerSnapshot: Uint8Array
  /** The leader epoch checkpoint from the log start up to `endOffset`. */
  readonly leaderEpochs: Uint8Array
}

/** Lists the closed segments that have records at or after `offset`. */
export function closedSegmentsFrom({ segments }: LogState, offset: number): ClosedSegment[] {
  const closed: ClosedSegment[] = []
  for (let index = segments.indexFor(offset); segments.at(index + 1)?.isCreated; index += 1) {
    const { baseOffset, sizeBytes } = segments.get(index)
    closed.push({ baseOffset, endOffset: segments.get(index + 1).baseOffset, sizeBytes })
  }
  return closed
}

/** Whether a segment is still too recent for remote storage. As in Kafka, a timestamp in the future delays nothing. */
export async function isWithinCopyLag(state: LogState, { baseOffset }: ClosedSegment): Promise<boolean> {
  const { lagMs = 0, lagBytes = 0 } = state.config.tiering?.copyLag ?? {}
  let newerBytes = 0
  for (const other of state.segments) if (other.baseOffset > baseOffset) newerBytes += other.sizeBytes
  if (newerBytes >= lagBytes) return false
  const segment = state.segments.containing(baseOffset)
  const { high, low } = await segment.maxTimestamp()
  const ageMs = state.environment.clock.now() - (high < 0 ? segment.createdMs : high * 2 ** 32 + (low >>> 0))
  return ageMs < 0 ? lagMs === Number.POSITIVE_INFINITY : ageMs < lagMs
}

/**
 * Collects a closed segment for upload. The other replicas delete their copies once the upload is recorded, so this
 * verifies every checksum, and builds the offset and time indexes from the batches instead of trusting their files.
 */
export async function readContents(state: LogState, closed: ClosedSegment): Promise<SegmentContents> {
  const { baseOffset, endOffset, sizeBytes } = closed
  const { disk, clock } = state.environment
  const segment = state.segments.containing(baseOffset)
  if (segment.baseOffset !== baseOffset || segment.sizeBytes !== sizeBytes) {
    throw new StorageError('offline', `segment ${baseOffset} of ${state.path} has changed`)
  }
  const indexes = new SegmentIndexes(
    new IndexFiles(disk, state.path, baseOffset),
    segment.indexIntervalBytes,
    undefined,
  )
  indexes.startEmpty()
  let maxTimestampMs = -1
  let nextOffset = baseOffset
  const seen = new SeenAborts()
  const damage = await findDamage(segment, { sizeBytes, endOffset, verifyCrc: true }, (batch, position) => {
    indexes.plan(batch, position)
    seen.add(batch)
    nextOffset = batch.lastOffset + 1
    maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp)
  })
  if (damage !== undefined) throw state.damage.suspect(segment, damage.detail)
  if (maxTimestampMs < 0) maxTimestampMs = (await disk.stat(segment.log.path))?.modifiedMs ?? segment.createdMs
  const aborted = await abortedIn(segment)
  const unlisted = seen.findUnlisted(aborted)
  if (unlisted !== undefined) throw unlistedAbortError(unlisted)
  const producerSnapshot = await readProducerSnapshot(state, endOffset)
  const lineage = state.epochs.entries.filter(({ startOffset }) => startOffset < endOffset)
  const first = lineage.findLastIndex(({ startOffset }) => startOffset <= baseOffset)
  return {
    ...closed,
    endsInGap: nextOffset < endOffset,
    maxTimestampMs: Math.min(Math.floor(maxTimestampMs), Number.MAX_SAFE_INTEGER),
    epochs: lineage
      .slice(Math.max(first, 0))
      .map(({ epoch, startOffset }) => ({ epoch, startOffset: Math.max(startOffset, baseOffset) })),
    log: { read: (target, position) => segment.withLog((file) => file.read(target, position)) },
    ...indexes.encode(),
    transactionIndex: aborted.length === 0 ? undefined : await encodeTransactionsInTurns(clock, aborted),
    producerSnapshot,
    leaderEpochs: new TextEncoder().encode(formatEpochCheckpoint(lineage)),
  }
}

/** Reads the producer snapshot at a segment boundary, or rebuilds it from the log if it is missing or damaged. */
export async function readProducerSnapshot(state: LogState, offset: number): Promise<Uint8Array> {
  const { environment, path } = state
  const stored = await readFileIfExists(environment.disk, joinPath(path, segmentFileName(offset, 'snapshot')))
  if (stored !== undefined && decodeProducerSnapshot(stored) !== undefined) return stored
  const snapshots = (await environment.disk.list(path))
    .flatMap(({ name }) => {
      const file = parseSegmentFileName(name)
      return file?.kind === 'snapshot' && file.baseOffset < offset ? [file.baseOffset] : []
    })
    .sort((left, right) => left - right)
  const producers = new ProducerState()
  await loadProducers(
    { environment, path, config: state.config, segments: [...state.segments], snapshots },
    producers,
    offset,
  )
  return encodeProducerSnapshot(producers.entries(), producers.size)
}

async function abortedIn(segment: Segment): Promise<AbortedTransaction[]> {
  const aborted: AbortedTransaction[] = []
  if (!segment.hasTransactions) return aborted
  // The index can be evicted again before this function resumes.
  for (let loading = segment.loadTransactions(); loading !== undefined; loading = segment.loadTransactions()) {
    await loading
  }
  segment.collectAborted(0, Number.POSITIVE_INFINITY, aborted)
  return aborted
}
