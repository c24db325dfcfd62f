import { BATCH_PREFIX_BYTES, BatchView, LENGTH_AT, readInt32 } from '@ottla/protocol/record'

/**
 * Iterates over the batches of a `.log` or `.checkpoint` file for inspection tools. Unlike recovery, it reports damage
 * and continues as long as it can find the end of the batch.
 */

/** A readable file. `read` fills `target` from `position` and returns the number of bytes read. */
export interface ByteSource {
  /** Returns the current size. The file may grow while it is read. */
  sizeBytes(): number
  read(target: Uint8Array, position: number): number
}

export interface Damage {
  readonly position: number
  readonly detail: string
}

export interface BatchFrame {
  /** A view of the batch. Its memory is reused for the next batch. */
  readonly batch: BatchView
  /** Where the batch begins in the file. */
  readonly position: number
  /** A problem in the header that still leaves the batch length usable. */
  readonly damage: string | undefined
}

export interface FramesEnd {
  /** The end position of the last complete batch. */
  readonly position: number
  /** The number of bytes after the last complete batch. */
  readonly tornBytes: number
  /** Set if an invalid batch length makes the rest of the file unreadable. */
  readonly damage: Damage | undefined
}

const CHUNK_BYTES = 1024 * 1024
const HEADER_BYTES = [14 + BATCH_PREFIX_BYTES, 22 + BATCH_PREFIX_BYTES, 61] as const
const MAGIC_AT = 16

/**
 * Yields the batches up to `to` or the end of the file. It buffers one megabyte, or the largest batch if that is
 * bigger.
 */
export function* batchFrames(
  source: ByteSource,
  options: { from?: number; to?: number } = {},
): Generator<BatchFrame, FramesEnd> {
  const limit = options.to ?? Number.POSITIVE_INFINITY
  let position = options.from ?? 0
  let end = Math.min(source.sizeBytes(), limit)
  let buffer = new Uint8Array(Math.min(CHUNK_BYTES, Math.max(end - position, BATCH_PREFIX_BYTES)))
  let filled = 0
  let at = 0
  for (;;) {
    const size = filled - at >= MAGIC_AT + 1 ? readInt32(buffer, at + LENGTH_AT) + BATCH_PREFIX_BYTES : 0
    const wanted = Math.max(size, MAGIC_AT + 1)
    if (filled - at < wanted && position + (filled - at) < end && size <= end - position) {
      // Move the remaining bytes to the front of the buffer so that each batch is contiguous. The buffer does not grow
      // for a batch whose length field points beyond the end of the file.
      const larger = wanted > buffer.length ? new Uint8Array(wanted) : buffer
      larger.set(buffer.subarray(at, filled))
      filled -= at
      at = 0
      buffer = larger
      const room = Math.min(buffer.length, end - position)
      const read = source.read(buffer.subarray(filled, room), position + filled)
      filled += read
      // The file has shrunk since its size was read.
      if (read === 0) end = position + filled
      continue
    }
    const length = filled - at >= BATCH_PREFIX_BYTES ? readInt32(buffer, at + LENGTH_AT) : undefined
    if (length !== undefined && length < HEADER_BYTES[0] - BATCH_PREFIX_BYTES) {
      const detail = `a batch of ${length} bytes is shorter than a header`
      return { position, tornBytes: end - position, damage: { position, detail } }
    }
    if (size === 0 || filled - at < size) {
      // A broker may be appending, so check whether the file has grown to complete the batch.
      const grown = Math.min(source.sizeBytes(), limit)
      if (grown > end) {
        end = grown
        continue
      }
      return { position, tornBytes: end - position, damage: undefined }
    }
    const magic = buffer[at + MAGIC_AT]!
    const least = HEADER_BYTES[Math.min(magic, 2)]!
    if (size < least) {
      const detail = `a batch of ${size - BATCH_PREFIX_BYTES} bytes is shorter than a header of magic ${magic}`
      return { position, tornBytes: end - position, damage: { position, detail } }
    }
    const damage = magic > 2 ? `magic ${(magic << 24) >> 24}` : undefined
    yield { batch: new BatchView(buffer, at), position, damage }
    at += size
    position += size
  }
}

/** The offsets, size and maximum timestamp of a batch. */
export interface BatchSummary {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly maxTimestamp: bigint
  readonly sizeBytes: number
}

const SUMMARY_BYTES = 61

/**
 * Reads only a batch's header, to check an index against its log. Returns undefined if no complete batch starts at
 * `position`.
 */
export function batchSummaryAt(source: ByteSource, position: number): BatchSummary | undefined {
  // A corrupt index can contain any position.
  if (position < 0) return undefined
  const bytes = new Uint8Array(SUMMARY_BYTES)
  const read = source.read(bytes, position)
  if (read < HEADER_BYTES[0]) return undefined
  const batch = new BatchView(bytes)
  const { sizeBytes, magic } = batch
  if (magic > 2 || read < HEADER_BYTES[magic]! || sizeBytes < HEADER_BYTES[magic]!) return undefined
  if (sizeBytes > source.sizeBytes() - position) return undefined
  const { baseOffset, lastOffset } = batch
  return { baseOffset, lastOffset, sizeBytes, maxTimestamp: maxTimestampOf(batch) }
}

const MAX_TIMESTAMP_AT = 35
const LEGACY_TIMESTAMP_AT = 18

/** Returns a batch's exact maximum timestamp. `BatchView` rounds it, but a producer may set all 64 bits. */
export function maxTimestampOf({ bytes, position, magic }: BatchView): bigint {
  if (magic === 0) return -1n
  return int64At(bytes, position + (magic === 1 ? LEGACY_TIMESTAMP_AT : MAX_TIMESTAMP_AT))
}

export function int64At(bytes: Uint8Array, at: number): bigint {
  return (BigInt(readInt32(bytes, at)) << 32n) | BigInt(readInt32(bytes, at + 4) >>> 0)
}
