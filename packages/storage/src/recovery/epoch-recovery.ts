import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import type { Segment } from '../segment/segment.ts'

/** Where a batch begins, and in which leader epoch it was written. */
interface EpochPlace {
  readonly epoch: number
  readonly offset: number
}

/**
 * Makes the leader epochs of a log again out of its batches. Epochs only rise, so that of a segment which begins in the
 * same one as the next no more than the first batch is read.
 */
export async function epochsInBatches(segments: readonly Segment[]): Promise<LeaderEpochs> {
  const epochs = new LeaderEpochs()
  const written = segments.filter(({ sizeBytes }) => sizeBytes > 0)
  const firsts = await Promise.all(written.map((segment) => firstIn(segment)))
  for (const [index, segment] of written.entries()) {
    const first = firsts[index]
    if (first !== undefined) epochs.assign(first.epoch, first.offset)
    if (first !== undefined && first.epoch === firsts[index + 1]?.epoch) continue
    await segment.scan({ from: 0, to: segment.sizeBytes }, (batch) => {
      epochs.assign(batch.partitionLeaderEpoch, batch.baseOffset)
      return undefined
    })
  }
  return epochs
}

/**
 * Where a log begins of which only the leader epochs say it: they are cut off at its start, so the first one seems to begin
 * behind a record that was written in it. 0 where they say nothing.
 */
export async function startInEpochs({ entries }: LeaderEpochs, segments: readonly Segment[]): Promise<number> {
  const first = entries[0]
  const holding = segments.findLast(({ baseOffset }) => baseOffset < (first?.startOffset ?? 0))
  if (first === undefined || holding === undefined || holding.sizeBytes === 0) return 0
  const before = first.startOffset - 1
  let found: number | undefined
  // The indexes may be those of a log that was not stopped.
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
