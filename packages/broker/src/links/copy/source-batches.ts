import { KafkaError } from '@ottla/protocol'
import { BatchCursor, BatchView } from '@ottla/protocol/record'
import { OFFSET_SPAN_MAX, type PartitionLog } from '@ottla/storage'

/** A reason why a copy cannot continue, however often it is retried. */
export class BrokenCopyError extends Error {
  override readonly name = 'BrokenCopyError'
}

/** Identifies a batch in both clusters, although either of them may have compacted it. */
export interface BatchIdentity {
  /** The header fields that compaction keeps. */
  readonly header: string
  /** The checksum, unless compaction has rewritten the batch or would do so. */
  readonly crc: number | undefined
  readonly lastOffset: number
  readonly maxTimestamp: number
  readonly isEmpty: boolean
}

export function identityOf(batch: BatchView): BatchIdentity {
  const { baseOffset, lastOffset, producerId, producerEpoch, baseSequence, isControl, maxTimestamp } = batch
  const isOriginal = isComplete(batch) && batch.deleteHorizonMs === undefined && !batch.hasLinkedBlocks
  const header = [baseOffset, lastOffset, producerId, producerEpoch, baseSequence, isControl].join()
  return { header, crc: isOriginal ? batch.crc : undefined, lastOffset, maxTimestamp, isEmpty: batch.recordCount === 0 }
}

function isSameBatch(one: BatchIdentity, other: BatchIdentity): boolean {
  return one.header === other.header && (one.crc === undefined || other.crc === undefined || one.crc === other.crc)
}

function isComplete(batch: BatchView): boolean {
  return batch.recordCount > batch.lastOffsetDelta
}

/** Applies `inspect` to a log's last batch. Returns undefined if the log has no local records. */
export async function inspectLastBatch<Result>(
  log: PartitionLog,
  inspect: (batch: BatchView) => Result,
): Promise<Result | undefined> {
  if (log.logEndOffset <= log.logStartOffset) return undefined
  const read = await log.read({ offset: log.logEndOffset - 1, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
  if (read.errorName !== 'NONE') throw new KafkaError(read.errorName, 'cannot read the last batch of the copy')
  const [chunk] = read.chunks
  const result = chunk && inspect(new BatchView(chunk))
  read.release()
  return result
}

export interface CopyEnd {
  readonly endOffset: number
  /** The copy's last batch, if the source was asked for it again. */
  readonly lastBatch: BatchIdentity | undefined
  readonly leaderEpoch: number
}

export interface SourceBatches {
  /** The batches to append, as a view of the response. */
  readonly batches: Uint8Array
  /** The source's leader epoch of the last batch. */
  readonly sourceEpoch: number
  /** Whether compaction has removed records from these batches, or before one of them. */
  readonly hasGaps: boolean
  /** Whether the response began with the copy's last batch. */
  readonly hasLastBatch: boolean
}

/**
 * Checks that fetched records continue a copy, and replaces their leader epoch, which the checksum does not cover.
 * Returns undefined if they have no complete batch. Throws a `BrokenCopyError` or a `CorruptBatchError`.
 */
export function prepareBatches(records: Uint8Array, copy: CopyEnd): SourceBatches | undefined {
  const cursor = new BatchCursor(records)
  let nextOffset = copy.endOffset
  let start = 0
  let end = 0
  let sourceEpoch = -1
  let hasGaps = false
  while (cursor.moveNext()) {
    const batch = cursor.view
    checkFormat(batch)
    const { baseOffset, lastOffset } = batch
    if (baseOffset < nextOffset) {
      if (end > 0 || copy.lastBatch === undefined || !isSameBatch(copy.lastBatch, identityOf(batch))) {
        throw new BrokenCopyError(`the source was truncated, and now has other records at offset ${baseOffset}`)
      }
      start = cursor.position
    } else {
      // One append must fit into the offset range of one segment.
      if (end > start && lastOffset - copy.endOffset > OFFSET_SPAN_MAX) break
      hasGaps ||= baseOffset > nextOffset || !isComplete(batch)
    }
    sourceEpoch = batch.partitionLeaderEpoch
    batch.setPartitionLeaderEpoch(copy.leaderEpoch)
    nextOffset = lastOffset + 1
    end = cursor.position
  }
  return end === 0
    ? undefined
    : { batches: records.subarray(start, end), sourceEpoch, hasGaps, hasLastBatch: start > 0 }
}

function checkFormat(batch: BatchView): void {
  const { magic, baseOffset } = batch
  if (magic !== 2) {
    throw new BrokenCopyError(`offset ${baseOffset} has the message format v${magic}, and a link copies only v2`)
  }
  if (batch.lastOffsetDelta < 0 || !Number.isSafeInteger(batch.lastOffset + 1)) {
    throw new BrokenCopyError(`the source sent a batch with the invalid offsets ${baseOffset} to ${batch.lastOffset}`)
  }
  if (batch.isControl && batch.compression !== 'none') {
    throw new BrokenCopyError(`the source sent a compressed control batch at offset ${baseOffset}`)
  }
}
