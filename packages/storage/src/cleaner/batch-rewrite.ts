import { type CompressionType, compressSync } from '@ottla/protocol/compression'
import {
  ATTRIBUTES_AT,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  BatchView,
  CODEC_BITS,
  DELETE_HORIZON_BIT,
  highOf,
  LENGTH_AT,
  lowOf,
  MAX_TIMESTAMP_AT,
  MessageSetBuilder,
  NO_TIMESTAMP,
  RECORD_COUNT_AT,
  type RecordCursor,
  type RecordIterator,
  sizeOfVarint,
  sizeOfVarlong,
  writeInt16,
  writeInt32,
  writeInt64,
  writeVarint,
  writeVarlong,
} from '@ottla/protocol/record'
import type { OutputBytes } from './output-bytes.ts'

/**
 * Rewrites batches with some records removed. Clients and replicas depend on the offsets, sequence numbers, producer ID
 * and epochs, so only the header fields that describe the records change: the count, maximum timestamp and CRC
 * (docs/formats/record-batch.md). In particular the last offset delta is kept, because it determines the last sequence
 * number.
 */

/** The retained records of a batch. */
export interface KeptRecords {
  /** The buffer that `runs` refers to: the batch's own bytes, or its decompressed records. */
  readonly bytes: Uint8Array
  /** The start and end position in `bytes` of each range of adjacent retained records, as `runCount` pairs. */
  readonly runs: Int32Array
  readonly runCount: number
  readonly recordCount: number
  /** The maximum timestamp of the retained records, as high and low 32-bit halves. */
  readonly maxHigh: number
  readonly maxLow: number
}

/** Writes a batch that contains only the retained records, which are copied unchanged. */
export function writeKept(batch: BatchView, kept: KeptRecords, out: OutputBytes): void {
  const { bytes, runs } = kept
  let sizeBytes = 0
  for (let run = 0; run < kept.runCount; run += 1) sizeBytes += runs[run * 2 + 1]! - runs[run * 2]!
  const start = out.reserve(BATCH_HEADER_BYTES + sizeBytes)
  let at = start + BATCH_HEADER_BYTES
  for (let run = 0; run < kept.runCount; run += 1) {
    const from = runs[run * 2]!
    const to = runs[run * 2 + 1]!
    out.bytes.set(bytes.subarray(from, to), at)
    at += to - from
  }
  finish(batch, kept, { out, start, end: at, deleteHorizonMs: undefined })
}

/**
 * Like `writeKept`, but also sets the delete horizon, after which the batch's tombstones or marker may be removed
 * (KIP-534). The horizon replaces the base timestamp, so each record's timestamp delta is recomputed.
 */
export function writeKeptWithHorizon(
  batch: BatchView,
  kept: KeptRecords,
  deleteHorizonMs: number,
  options: { readonly records: RecordCursor; readonly out: OutputBytes },
): void {
  const { records, out } = options
  const high = highOf(deleteHorizonMs)
  const low = lowOf(deleteHorizonMs)
  const start = out.reserve(BATCH_HEADER_BYTES)
  const isAppendTime = batch.timestampType === 'append'
  out.length += BATCH_HEADER_BYTES
  let run = 0
  let position = records.position
  while (run < kept.runCount && records.moveNext()) {
    const recordStart = position
    position = records.position
    if (recordStart < kept.runs[run * 2]!) continue
    if (position === kept.runs[run * 2 + 1]) run += 1
    // With LogAppendTime, records take their timestamp from the header and their own deltas are ignored.
    const fromHigh = isAppendTime ? high : records.timestampHigh
    const fromLow = isAppendTime ? low : records.timestampLow
    const deltaLow = (fromLow - low) | 0
    const deltaHigh = (fromHigh - high - (fromLow >>> 0 < low >>> 0 ? 1 : 0)) | 0
    const { offsetDelta, keySize, keyPosition } = records
    const rest = records.bytes.subarray(keyPosition, position)
    const length =
      1 + sizeOfVarlong(deltaHigh, deltaLow) + sizeOfVarint(offsetDelta) + sizeOfVarint(keySize) + rest.length
    let at = out.reserve(sizeOfVarint(length) + length)
    at = writeVarint(out.bytes, at, length)
    out.bytes[at++] = records.attributes
    at = writeVarlong(out.bytes, at, deltaHigh, deltaLow)
    at = writeVarint(out.bytes, at, offsetDelta)
    at = writeVarint(out.bytes, at, keySize)
    out.bytes.set(rest, at)
    out.length = at + rest.length
  }
  const end = out.length
  out.length = start
  finish(batch, kept, { out, start, end, deleteHorizonMs })
}

/** Writes only the batch's header, which preserves the producer's epoch and sequence number. */
export function writeEmpty(batch: BatchView, out: OutputBytes): void {
  const start = out.reserve(BATCH_HEADER_BYTES)
  const { bytes } = out
  bytes.set(batch.bytes.subarray(batch.position, batch.position + BATCH_HEADER_BYTES), start)
  writeInt32(bytes, start + LENGTH_AT, BATCH_HEADER_BYTES - BATCH_PREFIX_BYTES)
  writeInt16(bytes, start + ATTRIBUTES_AT, batch.attributes & ~(CODEC_BITS | DELETE_HORIZON_BIT))
  writeInt64(bytes, start + BASE_TIMESTAMP_AT, NO_TIMESTAMP)
  writeInt32(bytes, start + RECORD_COUNT_AT, 0)
  new BatchView(bytes, start).recomputeCrc()
  out.length += BATCH_HEADER_BYTES
}

export type LegacyRecord = Pick<RecordIterator, 'offset' | 'timestampHigh' | 'timestampLow' | 'key' | 'value'>

/** Writes a legacy message set (magic 0 or 1) with the given messages. Each message keeps its own offset. */
export function writeLegacy(batch: BatchView, records: readonly LegacyRecord[], out: OutputBytes): void {
  const { magic, compression, timestampType } = batch
  const builder = new MessageSetBuilder({
    magic: magic as 0 | 1,
    compression: compression as Exclude<CompressionType, 'zstd'>,
    timestampType,
  })
  for (const { offset, timestampHigh, timestampLow, key, value } of records) {
    builder.appendExact(offset, timestampHigh, timestampLow, key, value)
  }
  out.append(builder.buildSync())
}

/**
 * Finishes a rewritten batch in `out`. The uncompressed records are already there, between the space reserved for the
 * header and `end`. Compresses them if the batch has a codec, and writes the header.
 */
function finish(
  batch: BatchView,
  kept: KeptRecords,
  place: { out: OutputBytes; start: number; end: number; deleteHorizonMs: number | undefined },
): void {
  const { out, start, deleteHorizonMs } = place
  let { end } = place
  const compression = batch.compression ?? 'none'
  if (compression !== 'none') {
    const compressed = compressSync(compression, out.bytes.subarray(start + BATCH_HEADER_BYTES, end))
    out.reserve(BATCH_HEADER_BYTES + compressed.length)
    out.bytes.set(compressed, start + BATCH_HEADER_BYTES)
    end = start + BATCH_HEADER_BYTES + compressed.length
  }
  const { bytes } = out
  bytes.set(batch.bytes.subarray(batch.position, batch.position + BATCH_HEADER_BYTES), start)
  writeInt32(bytes, start + LENGTH_AT, end - start - BATCH_PREFIX_BYTES)
  if (deleteHorizonMs !== undefined) {
    writeInt16(bytes, start + ATTRIBUTES_AT, batch.attributes | DELETE_HORIZON_BIT)
    writeInt64(bytes, start + BASE_TIMESTAMP_AT, deleteHorizonMs)
  }
  if (batch.timestampType === 'create') {
    writeInt32(bytes, start + MAX_TIMESTAMP_AT, kept.maxHigh)
    writeInt32(bytes, start + MAX_TIMESTAMP_AT + 4, kept.maxLow)
  }
  writeInt32(bytes, start + RECORD_COUNT_AT, kept.recordCount)
  const view = new BatchView(bytes, start)
  view.recomputeCrc()
  out.length = end
}
