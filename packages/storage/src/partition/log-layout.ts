import { StorageError } from '../errors.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'

/** A prefix of a segment: its base offset and a size in bytes. */
export interface SegmentExtent {
  readonly baseOffset: number
  readonly sizeBytes: number
}

/** Returns, for each segment, the size of its batches that end before `endOffset`. */
export async function layoutBelow({ segments }: LogState, endOffset: number): Promise<SegmentExtent[]> {
  const extents: SegmentExtent[] = []
  const last = segments.indexFor(endOffset - 1)
  for (let index = 0; index <= last; index += 1) {
    const segment = segments.get(index)
    const sizeBytes = index < last ? segment.sizeBytes : await sizeBelow(segment, endOffset)
    extents.push({ baseOffset: segment.baseOffset, sizeBytes })
  }
  return extents
}

/** Returns the size of a segment's batches that end before `offset`. */
async function sizeBelow(segment: Segment, offset: number): Promise<number> {
  const from = await segment.withIndexes(() => segment.positionFor(offset))
  let sizeBytes = segment.sizeBytes
  const { damage } = await segment.scan({ from, to: sizeBytes, chunkBytes: 65_536 }, (batch, position) => {
    if (batch.lastOffset < offset) return undefined
    sizeBytes = position
    return false
  })
  if (damage !== undefined) throw new StorageError('corrupt', `${segment.log.path}: ${damage}`)
  return sizeBytes
}
