import { noteSituation } from '@ottla/platform'
import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import type { Segment } from '../segment/segment.ts'

/** The base offset and leader epoch of a batch. */
interface EpochPlace {
  readonly epoch: number
  readonly offset: number
}

/**
 * Rebuilds a log's leader epochs from its batches. Epochs only increase, so if a segment starts in the same epoch as
 * the next one, only its first batch is read. The batches from `endOffset` on are left out.
 */
export async function epochsInBatches(
  segments: readonly Segment[],
  endOffset = Number.POSITIVE_INFINITY,
): Promise<LeaderEpochs> {
  const epochs = new LeaderEpochs()
  const written = segments.filter(({ baseOffset, sizeBytes }) => sizeBytes > 0 && baseOffset < endOffset)
  const firsts = await Promise.all(written.map((segment) => firstIn(segment)))
  for (const [index, segment] of written.entries()) {
    const first = firsts[index]
    if (first !== undefined && first.offset >= endOffset) break
    if (first !== undefined) epochs.assign(first.epoch, first.offset)
    if (first !== undefined && first.epoch === firsts[index + 1]?.epoch) continue
    await segment.scan({ from: 0, to: segment.sizeBytes }, (batch) => {
      if (batch.baseOffset >= endOffset) return 'stop'
      epochs.assign(batch.partitionLeaderEpoch, batch.baseOffset)
      return undefined
    })
  }
  return epochs
}

/**
 * Restores the epochs of the records before the first checkpointed epoch. Advancing the log start offset drops them,
 * but the records return at the next startup unless that offset was stored too, and the metadata log never stores it.
 * Without their epochs, a log whose records are all in that range would appear to be behind every other log.
 */
export async function restoreEarlierEpochs(
  epochs: LeaderEpochs,
  segments: readonly Segment[],
  { startOffset, endOffset }: { readonly startOffset: number; readonly endOffset: number },
): Promise<void> {
  const knownOffset = epochs.entries[0]?.startOffset ?? endOffset
  if (knownOffset <= startOffset) return
  const retained = segments.filter((_, index) => (segments[index + 1]?.baseOffset ?? endOffset) > startOffset)
  const first = retained[0] && (await firstIn(retained[0]))
  // Old message formats have no epochs, and every startup would scan them in vain.
  if (first !== undefined && first.epoch < 0) return
  const earlier = await epochsInBatches(retained, knownOffset)
  earlier.truncateFromStart(startOffset)
  noteSituation('checkpoint-lacks-all-epochs', knownOffset === endOffset && earlier.latestEpoch >= 0)
  epochs.takeOver(new LeaderEpochs([...earlier.entries, ...epochs.entries]))
}

/**
 * Infers a lost log start offset from the leader epoch checkpoint, or returns 0. When the log start offset advances,
 * the checkpoint's first entry is moved to that offset, which is often in the middle of an epoch. So if the record just
 * before the first entry has the same epoch as the entry, the entry's offset is the log start offset.
 */
export async function startInEpochs({ entries }: LeaderEpochs, segments: readonly Segment[]): Promise<number> {
  const first = entries[0]
  const holding = segments.findLast(({ baseOffset }) => baseOffset < (first?.startOffset ?? 0))
  if (first === undefined || holding === undefined || holding.sizeBytes === 0) return 0
  const before = first.startOffset - 1
  let found: number | undefined
  // Scan from the start, because the indexes may be stale after an unclean shutdown.
  await holding.scan({ from: 0, to: holding.sizeBytes }, (batch) => {
    if (batch.baseOffset > before) return false
    found = batch.partitionLeaderEpoch
    return batch.lastOffset >= before ? 'stop' : undefined
  })
  return found === first.epoch ? first.startOffset : 0
}

async function firstIn(segment: Segment): Promise<EpochPlace | undefined> {
  let first: EpochPlace | undefined
  await segment.scan({ from: 0, to: segment.sizeBytes, chunkBytes: FIRST_BYTES }, (batch) => {
    first = { epoch: batch.partitionLeaderEpoch, offset: batch.baseOffset }
    return 'stop'
  })
  return first
}

const FIRST_BYTES = 512

/**
 * Brings the leader epochs in line with the batches that recovery reads. No checksum covers a batch's epoch, so one that
 * is out of order between its neighbours is ignored. Each batch therefore counts only once the next is known.
 */
export class RecoveredEpochs {
  readonly #epochs: LeaderEpochs
  #previousEpoch = -1
  #epoch = -1
  #offset = -1

  constructor(epochs: LeaderEpochs) {
    this.#epochs = epochs
  }

  add(epoch: number, offset: number): void {
    const isStray = this.#previousEpoch <= epoch && (this.#epoch < this.#previousEpoch || this.#epoch > epoch)
    if (!isStray || epoch < 0) this.finish()
    this.#epoch = epoch
    this.#offset = offset
  }

  /** Applies the last batch. */
  finish(): void {
    // A checkpointed epoch that agrees with the batch is kept, because it has the exact start offset. If they disagree,
    // the checkpoint is stale or describes lost records.
    if (this.#epochs.epochAt(this.#offset) !== this.#epoch) this.#epochs.assign(this.#epoch, this.#offset)
    this.#previousEpoch = this.#epoch
  }
}
