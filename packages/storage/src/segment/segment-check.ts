import { BatchView, batchSizeAt, CorruptBatchError } from '@ottla/protocol/record'
import type { ScanOptions, ScanResult, scanBatches } from '../files/batch-scan.ts'

/**
 * No checksum covers a batch's base offset and length, so only its neighbours show that they are wrong. A wrong length
 * does not lead to the next batch. A wrong base offset leaves a gap on one side, which compaction does too, and an
 * overlap on the other.
 */

/** The number of bytes at the start of a batch that are needed to get its size and last offset. */
export const HEADER_START_BYTES = 27

interface CheckedSegment {
  readonly baseOffset: number
  readonly log: { readonly path: string }
  scan(options: ScanOptions, visit: Parameters<typeof scanBatches>[2]): Promise<ScanResult>
  withIndexes<T>(use: () => T): Promise<T>
  batchBoundaryUpTo(position: number): number
}

export interface Damage {
  /** The offset after the last batch that is known to be intact. */
  readonly offset: number
  readonly detail: string
}

/** A segment's size, and an offset above all its batches, at one moment. */
export interface Bounds {
  readonly sizeBytes: number
  readonly endOffset: number
}

/** Verifies the batches from position `from` to the first one after position `past`. */
export async function findDamage(
  segment: CheckedSegment,
  {
    sizeBytes,
    endOffset,
    from = 0,
    past = sizeBytes,
    verifyCrc = false,
  }: Bounds & Partial<ScanOptions> & { readonly past?: number },
  visit?: (batch: BatchView, position: number) => void,
): Promise<Damage | undefined> {
  let nextOffset = segment.baseOffset
  let intactOffset = nextOffset
  let disorder: string | undefined
  const range = { from, to: sizeBytes, verifyCrc, chunkBytes: 16_384 }
  const { damage } = await segment.scan(range, (batch, position) => {
    const { baseOffset, lastOffset } = batch
    if (baseOffset < nextOffset || !(lastOffset < endOffset)) {
      disorder = `offsets ${baseOffset} to ${lastOffset} after ${nextOffset - 1} at ${position}`
      return false
    }
    intactOffset = baseOffset === nextOffset ? lastOffset + 1 : nextOffset
    nextOffset = lastOffset + 1
    visit?.(batch, position)
    return position > past ? 'stop' : undefined
  })
  const detail = damage ?? disorder
  return detail === undefined ? undefined : { offset: intactOffset, detail: `${segment.log.path}: ${detail}` }
}

/**
 * Checks the batch headers in `bytes`, which were read at `position` for a reader at `offset`. Returns the size of the
 * intact part if damage follows it. It reads a neighbouring batch only if the first or last batch is beside a gap.
 */
export async function findDamagedHeader(
  segment: CheckedSegment,
  bytes: Uint8Array,
  { position, offset, ...bounds }: Bounds & { readonly position: number; readonly offset: number },
): Promise<number | undefined> {
  const view = new BatchView(bytes)
  let nextOffset = segment.baseOffset
  let last = 0
  let followsGap = false
  let isFirstSkipped = false
  for (let at = 0; at + HEADER_START_BYTES <= bytes.length; at += view.sizeBytes) {
    if (!isHeader(bytes, at, bounds.sizeBytes - position - at)) return at > 0 && view.isCrcValid() ? at : last
    const { baseOffset, lastOffset } = view.moveTo(at)
    if (baseOffset < nextOffset || !(lastOffset < bounds.endOffset)) return followsGap ? last : at
    followsGap = baseOffset > (at === 0 ? offset : nextOffset)
    if (at === 0) isFirstSkipped = lastOffset < offset
    else if (last === 0) isFirstSkipped &&= followsGap
    nextOffset = lastOffset + 1
    last = at
  }
  if (isFirstSkipped && position > 0) {
    const from = await segment.withIndexes(() => segment.batchBoundaryUpTo(position - 1))
    if (await findDamage(segment, { ...bounds, from, past: position - 1 })) return 0
  }
  const from = position + last
  return followsGap && (await findDamage(segment, { ...bounds, from, past: from })) ? last : undefined
}

function isHeader(bytes: Uint8Array, at: number, remainingBytes: number): boolean {
  try {
    return batchSizeAt(bytes, at, bytes.length, remainingBytes) !== undefined
  } catch (error) {
    if (error instanceof CorruptBatchError) return false
    throw error
  }
}
