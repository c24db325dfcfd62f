import { type BatchView, batches } from '@ottla/protocol/record'

/** The fields that identify a batch. */
export interface BatchMark {
  readonly baseOffset: number
  readonly endOffset: number
  readonly epoch: number
  readonly crc: number
}

export function marksOf(bytes: Uint8Array): readonly BatchMark[] {
  return Array.from(batches(bytes), markOf)
}

export function markOf({ baseOffset, lastOffset, partitionLeaderEpoch, crc }: BatchView): BatchMark {
  return { baseOffset, endOffset: lastOffset + 1, epoch: partitionLeaderEpoch, crc }
}
