import { pushAll } from '@ottla/platform'
import { type BatchView, batches, CorruptBatchError } from '@ottla/protocol/record'
import type { EpochStart, QuorumChange, Records } from './core/records.ts'
import { quorumChangesIn } from './quorum-records.ts'

/**
 * Extracts the offsets, epochs and quorum changes of the batches in `bytes`, or returns undefined if there is no
 * complete batch. A trailing partial batch, which a fetch response may contain, is dropped. Unless `isTrusted` is set,
 * throws a `CorruptBatchError` for corrupt or non-consecutive batches.
 */
export function recordsIn(bytes: Uint8Array, options: { readonly isTrusted?: boolean } = {}): Records | undefined {
  const epochs: EpochStart[] = []
  const changes: QuorumChange[] = []
  let baseOffset: number | undefined
  let endOffset = 0
  let sizeBytes = 0
  for (const batch of batches(bytes)) {
    if (options.isTrusted !== true) check(batch, baseOffset === undefined ? batch.baseOffset : endOffset)
    baseOffset ??= batch.baseOffset
    const epoch = batch.partitionLeaderEpoch
    if (epochs.at(-1)?.epoch !== epoch) epochs.push({ epoch, startOffset: batch.baseOffset })
    if (batch.isControl) pushAll(changes, quorumChangesIn(batch))
    endOffset = batch.lastOffset + 1
    sizeBytes = batch.position + batch.sizeBytes
  }
  if (baseOffset === undefined) return undefined
  return { bytes: bytes.subarray(0, sizeBytes), baseOffset, endOffset, epochs, changes }
}

function check(batch: BatchView, expectedOffset: number): void {
  const { baseOffset, magic, position } = batch
  if (magic !== 2)
    throw new CorruptBatchError('bad-magic', position, `The batch at offset ${baseOffset} has magic ${magic}`)
  if (baseOffset !== expectedOffset || batch.lastOffset < baseOffset) {
    throw new CorruptBatchError(
      'bad-record',
      position,
      `Expected a batch at offset ${expectedOffset}, but found offset ${baseOffset}`,
    )
  }
  if (!batch.isCrcValid())
    throw new CorruptBatchError('bad-crc', position, `The batch at offset ${baseOffset} is damaged`)
}

/** Returns the batches in `bytes` that lie within the offset range from `from` (inclusive) to `to` (exclusive). */
export function batchesBetween(bytes: Uint8Array, from: number, to: number): Uint8Array {
  let start = bytes.length
  let end = 0
  for (const { baseOffset, lastOffset, position, sizeBytes } of batches(bytes)) {
    if (lastOffset >= to) break
    if (baseOffset >= from) start = Math.min(start, position)
    end = position + sizeBytes
  }
  return bytes.subarray(Math.min(start, end), end)
}
