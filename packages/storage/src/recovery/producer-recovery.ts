import { assert } from '@ottla/platform'
import type { LogEnvironment } from '../environment.ts'
import { StorageError } from '../errors.ts'
import { joinPath, segmentFileName } from '../files/disk-layout.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { noteProducer } from '../producers/producer-batch.ts'
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { isExpired, ProducerState } from '../producers/producer-state.ts'
import type { Segment } from '../segment/segment.ts'

/** The files from which a log's producer state can be rebuilt. */
export interface ProducerSource {
  readonly environment: LogEnvironment
  /** The partition directory. */
  readonly path: string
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

/** Rebuilds a segment's transaction index entries from its batches. */
export async function abortedInSegment(source: ProducerSource, segment: Segment): Promise<AbortedTransaction[]> {
  const producers = new ProducerState()
  await loadProducers(source, producers, segment.baseOffset)
  const found: AbortedTransaction[] = []
  await segment.scan({ from: 0, to: segment.sizeBytes }, (batch) => {
    const noted = noteProducer(producers, batch)
    if (noted?.aborted !== undefined) found.push(noted.aborted)
    return undefined
  })
  return found
}

/** Loads the newest usable snapshot, and returns the offset from which batches must be replayed. */
async function loadSnapshot(source: ProducerSource, producers: ProducerState, offset: number): Promise<number> {
  const { environment, path: folder, snapshots, segments } = source
  const { disk, clock, config, logger } = environment
  const [first] = segments
  assert(first !== undefined, 'a log has at least one segment')
  for (let index = snapshots.length - 1; index >= 0; index -= 1) {
    const snapshotOffset = snapshots[index]!
    if (snapshotOffset > offset) continue
    // A snapshot before the first segment is unusable, because the markers of its open transactions may have been
    // deleted.
    if (snapshotOffset < first.baseOffset) break
    const path = joinPath(folder, segmentFileName(snapshotOffset, 'snapshot'))
    const entries = decodeProducerSnapshot(await disk.readFile(path))
    if (entries !== undefined) {
      const nowMs = clock.now()
      producers.load(entries.filter((entry) => !isExpired(entry, nowMs, config.producerIdExpirationMs)))
      return snapshotOffset
    }
    logger.warn({ path }, 'producer snapshot is damaged')
    await disk.remove(path)
    snapshots.splice(index, 1)
  }
  return first.baseOffset
}

async function replay({ segments }: ProducerSource, producers: ProducerState, from: number, to: number): Promise<void> {
  if (from >= to) return
  const first = segments.findLastIndex((segment) => segment.baseOffset <= from)
  for (const segment of segments.slice(Math.max(first, 0))) {
    if (segment.baseOffset >= to) return
    if (segment.sizeBytes === 0) continue
    const start = await segment.withIndexes(() => segment.positionFor(from))
    const { damage } = await segment.scan({ from: start, to: segment.sizeBytes }, (batch) => {
      if (batch.baseOffset >= to) return false
      if (batch.lastOffset >= from) noteProducer(producers, batch)
      return undefined
    })
    if (damage !== undefined) throw new StorageError('corrupt', `${segment.log.path}: ${damage}`)
  }
}
