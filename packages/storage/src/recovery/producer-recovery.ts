import { assert, noteSituation, paced } from '@ottla/platform'
import type { BatchView } from '@ottla/protocol/record'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError } from '../errors.ts'
import type { ScanOptions } from '../files/batch-scan.ts'
import { joinPath, segmentFileName } from '../files/disk-layout.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { noteProducer } from '../producers/producer-batch.ts'
import { decodeProducersInTurns } from '../producers/producer-snapshot.ts'
import { isLateWrite, type ProducerEntry, ProducerState } from '../producers/producer-state.ts'
import type { Segment } from '../segment/segment.ts'

/** The files from which a log's producer state can be rebuilt. */
export interface ProducerSource {
  readonly environment: LogEnvironment
  /** The partition directory. */
  readonly path: string
  readonly config: Pick<LogConfig, 'isTiered'>
  readonly segments: readonly Segment[]
  /** The offsets of the producer snapshots, ascending. A corrupt snapshot is deleted and removed from this list. */
  readonly snapshots: number[]
}

/**
 * Rebuilds the producer state at `offset` from the newest valid snapshot at or below it and the batches after that.
 * `producers` must be empty.
 */
export async function loadProducers(source: ProducerSource, producers: ProducerState, offset: number): Promise<void> {
  const from = await loadSnapshot(source, producers, offset)
  await replay(source, producers, from, offset)
}

/** Recovery also finds producers that had already expired, and those must not fill the memory. */
const LATE_PRODUCERS_MAX = 100

/**
 * Removes the expired producers of a log that was just opened. No file has the time at which a batch was written, so
 * the last producers with old timestamps get the modification time of their segment.
 */
export function expireLoadedProducers({ environment, segments }: ProducerSource, producers: ProducerState): void {
  const nowMs = environment.clock.now()
  const expirationMs = environment.config.producerIdExpirationMs
  const lastOffsetOf = ({ batches }: ProducerEntry) => batches.at(-1)?.lastOffset ?? -1
  const old = [...producers.entries()].filter(({ lastTimestamp }) => isLateWrite(lastTimestamp, nowMs, expirationMs))
  for (const entry of old.sort((left, right) => lastOffsetOf(left) - lastOffsetOf(right)).slice(-LATE_PRODUCERS_MAX)) {
    if (entry.batches.length === 0) continue
    // Retention deletes old records at once. The segment after them was created later than they were written.
    const segment = segments.findLast(({ baseOffset }) => baseOffset <= lastOffsetOf(entry)) ?? segments[0]
    const writtenMs = Math.min(segment?.createdMs ?? nowMs, nowMs)
    if (isLateWrite(entry.lastTimestamp, writtenMs, expirationMs)) producers.noteLateWrite(entry.producerId, writtenMs)
  }
  producers.removeExpired(nowMs, expirationMs)
}

/** Rebuilds a segment's transaction index entries from its batches. */
export async function abortedInSegment(source: ProducerSource, segment: Segment): Promise<AbortedTransaction[]> {
  const producers = new ProducerState()
  // The index does not depend on replication, so ended transactions need not be kept.
  producers.advanceHighWatermark(Number.POSITIVE_INFINITY)
  await loadProducers(source, producers, segment.baseOffset)
  const found: AbortedTransaction[] = []
  const { damage } = await segment.scan({ from: 0, to: segment.sizeBytes }, (batch) => {
    const noted = noteProducer(producers, batch)
    if (noted?.aborted !== undefined) found.push(noted.aborted)
    return undefined
  })
  // A partial index would present the aborted records after the damage as committed.
  const hasTransactions = segment.hasTransactions || found.length > 0 || Number.isFinite(producers.firstOpenOffset)
  if (damage !== undefined && hasTransactions) throw new StorageError('corrupt', `${segment.log.path}: ${damage}`)
  return found
}

/** Loads the newest usable snapshot, and returns the offset from which batches must be replayed. */
async function loadSnapshot(source: ProducerSource, producers: ProducerState, offset: number): Promise<number> {
  const { environment, path: folder, snapshots, segments } = source
  const { disk, clock, logger } = environment
  const [first] = segments
  assert(first !== undefined, 'a log has at least one segment')
  for (let index = snapshots.length - 1; index >= 0; index -= 1) {
    const snapshotOffset = snapshots[index]!
    if (snapshotOffset > offset) continue
    noteSituation('producer-snapshot-before-first-segment', snapshotOffset < first.baseOffset)
    // A snapshot before the first segment is unusable, because the markers of its open transactions may have been
    // deleted.
    if (snapshotOffset < first.baseOffset) break
    const path = joinPath(folder, segmentFileName(snapshotOffset, 'snapshot'))
    const bytes = await disk.readFile(path)
    const entries = await decodeProducersInTurns(clock, bytes)
    if (entries !== undefined) {
      const ended = await findCompactedTransactions(source, entries, { snapshotOffset, offset })
      await paced(clock, () => {
        const current = entries.map((entry) => (ended.has(entry) ? { ...entry, currentTxnFirstOffset: -1 } : entry))
        producers.load(current)
      })
      return snapshotOffset
    }
    logger.warn({ path }, 'producer snapshot is damaged')
    await disk.remove(path)
    snapshots.splice(index, 1)
  }
  return first.baseOffset
}

/**
 * Finds the transactions that are open in a snapshot, but whose batches below the snapshot have since been compacted
 * away. The marker of such a transaction may be gone too, and a replay would then leave it open forever. Compaction
 * never passes an open transaction, so any trace of it before the producer's next batch proves that it has ended.
 */
async function findCompactedTransactions(
  { segments, config }: ProducerSource,
  entries: readonly ProducerEntry[],
  { snapshotOffset, offset }: { readonly snapshotOffset: number; readonly offset: number },
): Promise<Set<ProducerEntry>> {
  const ended = new Set<ProducerEntry>()
  // A tiered log is not compacted, and the batches that it lacks are in remote storage.
  if (config.isTiered === true) return ended
  for (const entry of entries) {
    if (entry.currentTxnFirstOffset < 0) continue
    let nextOffset = Math.max(entry.currentTxnFirstOffset, segments[0]!.baseOffset)
    let isCompacted = false
    let ownOffset: number | undefined
    // The scan usually ends at its first batch, which begins the transaction.
    const damage = await scanFrom(segments, nextOffset, (batch) => {
      isCompacted ||= batch.baseOffset > nextOffset && batch.magic === 2
      nextOffset = batch.lastOffset + 1
      if (batch.producerId !== entry.producerId) return undefined
      isCompacted ||= batch.recordCount === 0
      ownOffset = batch.baseOffset
      return false
    })
    // Damage may hide the transaction's batches. It is reported by recovery, or by the read that meets it.
    if (damage !== undefined && nextOffset < snapshotOffset) continue
    if (ownOffset === undefined) isCompacted ||= nextOffset < offset
    if (isCompacted && (ownOffset ?? snapshotOffset) >= snapshotOffset) ended.add(entry)
  }
  return ended
}

async function replay({ segments }: ProducerSource, producers: ProducerState, from: number, to: number): Promise<void> {
  if (from >= to) return
  const below = segments.filter(({ baseOffset }) => baseOffset < to)
  const damage = await scanFrom(below, from, (batch) => {
    if (batch.baseOffset >= to) return false
    noteProducer(producers, batch)
    return undefined
  })
  if (damage !== undefined) throw new StorageError('corrupt', damage)
}

/** Visits the batches from an offset until `visit` returns false. Returns the damage that ended the scan, if any. */
export async function scanFrom(
  segments: readonly Segment[],
  from: number,
  visit: (batch: BatchView) => false | undefined,
  options: Pick<ScanOptions, 'chunkBytes'> = {},
): Promise<string | undefined> {
  const first = segments.findLastIndex((segment) => segment.baseOffset <= from)
  let isStopped = false
  for (const segment of segments.slice(Math.max(first, 0))) {
    if (isStopped) break
    if (segment.sizeBytes === 0) continue
    const start = from <= segment.baseOffset ? 0 : await segment.withIndexes(() => segment.positionFor(from))
    const { damage } = await segment.scan({ ...options, from: start, to: segment.sizeBytes }, (batch) => {
      isStopped = batch.lastOffset >= from && visit(batch) === false
      return isStopped ? false : undefined
    })
    if (damage !== undefined) return `${segment.log.path}: ${damage}`
  }
  return undefined
}
