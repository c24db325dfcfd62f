import type { OffsetRange } from '@ottla/coordinator'
import { joinBytes } from '@ottla/protocol'
import {
  ATTRIBUTES_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  BatchView,
  CODEC_BITS,
  LENGTH_AT,
  RECORD_COUNT_AT,
  writeInt32,
} from '@ottla/protocol/record'

/**
 * A share fetch strips the records that the consumer did not acquire from a batch only if the batch has at least
 * `BATCH_BYTES_MIN` bytes, and at most one in `RECORDS_PER_WANTED_MIN` of its records was acquired. Otherwise the copy
 * costs more than it saves.
 */
const BATCH_BYTES_MIN = 4096
const RECORDS_PER_WANTED_MIN = 8

/**
 * Returns a copy of the batch with only the records in the offset ranges `runs`, as compaction would leave it. A
 * consumer that acquires one record of a thousand then does not have to receive and skip the rest. Returns the original
 * batch if it is small or compressed, or if too many of its records are wanted.
 */
export function thinBatch(bytes: Uint8Array, runs: readonly OffsetRange[]): Uint8Array {
  const batch = new BatchView(bytes)
  if (bytes.length < BATCH_BYTES_MIN || batch.magic !== 2 || batch.compression !== 'none') return bytes
  const wantedCount = runs.reduce((sum, { first, last }) => sum + last - first + 1, 0)
  // Return a corrupt batch unchanged, because a recomputed checksum would hide the corruption from the consumer.
  if (wantedCount * RECORDS_PER_WANTED_MIN > batch.recordCount || !batch.isCrcValid()) return bytes
  const parts = [bytes.subarray(0, BATCH_HEADER_BYTES)]
  const records = batch.recordCursor()
  let hasRecord = records.moveNext()
  for (const { first, last } of runs) {
    for (; hasRecord && records.offset <= last; hasRecord = records.moveNext()) {
      if (records.offset >= first) parts.push(bytes.subarray(records.position - records.sizeBytes, records.position))
    }
  }
  if (parts.length === 1) return bytes
  const thin = joinBytes(parts)
  seal(thin, parts.length - 1)
  return thin
}

/** A single decompressed record, separated from its batch. */
export interface LoneRecord {
  readonly offset: number
  /** The header of the record's original batch. */
  readonly header: Uint8Array
  readonly bytes: Uint8Array
}

/** Builds uncompressed batches from records in ascending order. Also returns the last offset of the last batch. */
export function batchesOf(records: readonly LoneRecord[]): { readonly bytes: Uint8Array; readonly lastOffset: number } {
  const parts: Uint8Array[] = []
  const batches: { sizeBytes: number; recordCount: number }[] = []
  let lastOffset = -1
  for (const { offset, header, bytes } of records) {
    if (offset > lastOffset) {
      lastOffset = new BatchView(header).lastOffset
      parts.push(header)
      batches.push({ sizeBytes: header.length, recordCount: 0 })
    }
    parts.push(bytes)
    batches.at(-1)!.sizeBytes += bytes.length
    batches.at(-1)!.recordCount += 1
  }
  const bytes = joinBytes(parts)
  let at = 0
  for (const { sizeBytes, recordCount } of batches) {
    seal(bytes.subarray(at, at + sizeBytes), recordCount)
    at += sizeBytes
  }
  return { bytes, lastOffset }
}

/** Updates a batch header to match the uncompressed records that follow it. */
function seal(batch: Uint8Array, recordCount: number): void {
  batch[ATTRIBUTES_AT + 1]! &= ~CODEC_BITS
  writeInt32(batch, LENGTH_AT, batch.length - BATCH_PREFIX_BYTES)
  writeInt32(batch, RECORD_COUNT_AT, recordCount)
  new BatchView(batch).recomputeCrc()
}
