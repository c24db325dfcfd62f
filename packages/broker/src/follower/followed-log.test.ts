import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { acceptableBatches, truncationOffset } from './followed-log.ts'

/** Creates a log that ends at `logEndOffset` and has the given leader epochs with their end offsets. */
function logOf(logEndOffset: number, ends: readonly (readonly [epoch: number, endOffset: number])[]) {
  return {
    logEndOffset,
    endOffsetForEpoch(epoch: number) {
      const found = ends.findLast(([known]) => known <= epoch)
      return found && { epoch: found[0], endOffset: found[1] }
    },
  }
}

describe('the truncation offset of a follower', () => {
  it("is the leader's end offset if the logs diverge within one epoch", () => {
    expect(truncationOffset(logOf(7, [[0, 7]]), { epoch: 0, endOffset: 3 })).toBe(3)
  })

  it("is the follower's end of the common epoch if the leader has more of that epoch", () => {
    const log = logOf(12, [
      [1, 5],
      [3, 12],
    ])
    expect(truncationOffset(log, { epoch: 1, endOffset: 9 })).toBe(5)
  })

  it("is the end of the previous epoch if the follower has no records in the leader's epoch", () => {
    // Two leaders in a row failed before any follower had replicated from them (KIP-279).
    const log = logOf(21, [
      [1, 10],
      [4, 21],
    ])
    expect(truncationOffset(log, { epoch: 2, endOffset: 15 })).toBe(10)
  })

  it('is the log end offset if the leader has more records', () => {
    expect(truncationOffset(logOf(7, []), { epoch: 2, endOffset: 9 })).toBe(7)
  })
})

describe('the batches that a follower accepts from a fetch response', () => {
  const batchOf = (epoch: number) => {
    const builder = new RecordBatchBuilder()
    builder.append(1_000, null, Buffer.from('v'))
    const batch = builder.buildSync()
    new BatchView(batch).setPartitionLeaderEpoch(epoch)
    return batch
  }
  const first = batchOf(4)

  it('include every complete batch, unchanged', () => {
    const both = Buffer.concat([first, batchOf(5)])
    both.writeBigInt64BE(1n, first.length)
    expect(acceptableBatches(both, 5)).toBe(both)
    expect(acceptableBatches(both.subarray(0, both.length - 1), 5)).toHaveLength(first.length)
  })

  it('stop at a batch from a later leader epoch', () => {
    expect(acceptableBatches(Buffer.concat([first, batchOf(6), batchOf(5)]), 5)).toHaveLength(first.length)
  })
})
