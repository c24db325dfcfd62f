import type { DecodeMode, DecompressOptions, MaybePromise, Room } from '../compression/codec.ts'
import { decompress, decompressParts, decompressSync } from '../compression/codecs.ts'
import { hasLinkedBlocks } from '../compression/common-form.ts'
import { type CompressionType, compressionIds } from '../compression/compression-type.ts'
import { crc32 } from '../hashes/crc32.ts'
import { crc32c } from '../hashes/crc32c.ts'
import {
  ATTRIBUTES_AT,
  BASE_SEQUENCE_AT,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  batchSizeAt,
  CODEC_BITS,
  CONTROL_BIT,
  CRC_AT,
  compressionOf,
  DELETE_HORIZON_BIT,
  LAST_OFFSET_DELTA_AT,
  LEADER_EPOCH_AT,
  LEGACY_ATTRIBUTES_AT,
  LEGACY_CRC_AT,
  LEGACY_TIMESTAMP_AT,
  LENGTH_AT,
  MAGIC_AT,
  MAX_TIMESTAMP_AT,
  NO_LEADER_EPOCH,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE,
  NO_TIMESTAMP,
  PRODUCER_EPOCH_AT,
  PRODUCER_ID_AT,
  RECORD_COUNT_AT,
  sequenceAfter,
  TIMESTAMP_TYPE_BIT,
  type TimestampType,
  TRANSACTIONAL_BIT,
} from './batch-header.ts'
import { CorruptBatchError } from './corrupt-batch-error.ts'
import { readInt16, readInt32, readInt64, readUint32, writeInt16, writeInt32, writeInt64 } from './fixed-int.ts'
import { LegacyRecordCursor, lastOffsetIn, legacyValueAt, standsAlone } from './legacy-message.ts'
import { type RecordContext, RecordCursor, type RecordIterator, type RecordView } from './record.ts'

const LZ4 = compressionIds.lz4

/**
 * A zero-copy view of one batch's header. Each getter reads its field on demand, and `moveTo` reuses the object for
 * another batch.
 *
 * The fields are those of magic 2. For a message of magic 0 or 1, the getters return the closest equivalent: its offset
 * as both base and last offset, and -1 for the producer fields and epochs.
 */
export class BatchView {
  bytes: Uint8Array
  position: number

  constructor(bytes: Uint8Array, position = 0) {
    this.bytes = bytes
    this.position = position
  }

  /** Points this view at the batch that starts at `position`. */
  moveTo(position: number): this {
    this.position = position
    return this
  }

  /** The base offset. For a compressed legacy message, this is the offset of its last record. */
  get baseOffset(): number {
    return readInt64(this.bytes, this.position)
  }

  /** The size of the batch, including its offset and length fields. */
  get sizeBytes(): number {
    return readInt32(this.bytes, this.position + LENGTH_AT) + BATCH_PREFIX_BYTES
  }

  get magic(): number {
    return this.bytes[this.position + MAGIC_AT]!
  }

  get partitionLeaderEpoch(): number {
    return this.magic < 2 ? NO_LEADER_EPOCH : readInt32(this.bytes, this.position + LEADER_EPOCH_AT)
  }

  get crc(): number {
    return readUint32(this.bytes, this.position + (this.magic < 2 ? LEGACY_CRC_AT : CRC_AT))
  }

  get attributes(): number {
    if (this.magic < 2) return this.bytes[this.position + LEGACY_ATTRIBUTES_AT]!
    return readInt16(this.bytes, this.position + ATTRIBUTES_AT)
  }

  /** The batch's codec, or `undefined` if the codec id is unknown. */
  get compression(): CompressionType | undefined {
    return compressionOf(this.attributes)
  }

  get timestampType(): TimestampType {
    return (this.attributes & TIMESTAMP_TYPE_BIT) !== 0 && this.magic > 0 ? 'append' : 'create'
  }

  get isTransactional(): boolean {
    return this.magic > 1 && (this.attributes & TRANSACTIONAL_BIT) !== 0
  }

  get isControl(): boolean {
    return this.magic > 1 && (this.attributes & CONTROL_BIT) !== 0
  }

  /**
   * The time after which compaction may remove this batch's tombstones, if it has been set. It is stored in the base
   * timestamp field.
   */
  get deleteHorizonMs(): number | undefined {
    if (this.magic < 2 || (this.attributes & DELETE_HORIZON_BIT) === 0) return undefined
    return readInt64(this.bytes, this.position + BASE_TIMESTAMP_AT)
  }

  get lastOffsetDelta(): number {
    return this.magic < 2 ? 0 : readInt32(this.bytes, this.position + LAST_OFFSET_DELTA_AT)
  }

  get lastOffset(): number {
    return this.baseOffset + this.lastOffsetDelta
  }

  /** The timestamp to which the records' timestamp deltas are relative. */
  get baseTimestamp(): number {
    if (this.magic < 2) return this.maxTimestamp
    return readInt64(this.bytes, this.position + BASE_TIMESTAMP_AT)
  }

  get maxTimestamp(): number {
    const { magic } = this
    if (magic === 0) return NO_TIMESTAMP
    return readInt64(this.bytes, this.position + (magic === 1 ? LEGACY_TIMESTAMP_AT : MAX_TIMESTAMP_AT))
  }

  get producerId(): number {
    return this.magic < 2 ? NO_PRODUCER_ID : readInt64(this.bytes, this.position + PRODUCER_ID_AT)
  }

  get producerEpoch(): number {
    return this.magic < 2 ? NO_PRODUCER_EPOCH : readInt16(this.bytes, this.position + PRODUCER_EPOCH_AT)
  }

  get baseSequence(): number {
    return this.magic < 2 ? NO_SEQUENCE : readInt32(this.bytes, this.position + BASE_SEQUENCE_AT)
  }

  /** The sequence number of the last record, or -1 if the batch has no sequence numbers. */
  get lastSequence(): number {
    const { baseSequence } = this
    return baseSequence === NO_SEQUENCE ? NO_SEQUENCE : sequenceAfter(baseSequence, this.lastOffsetDelta)
  }

  get hasProducerId(): boolean {
    return this.producerId > NO_PRODUCER_ID
  }

  /** The record count from the header, or -1 for a compressed legacy message, which has none. */
  get recordCount(): number {
    if (this.magic < 2) return this.compression === 'none' ? 1 : -1
    return readInt32(this.bytes, this.position + RECORD_COUNT_AT)
  }

  /**
   * Whether the records are compressed as linked lz4 blocks, which may reference data in earlier blocks. Java's client
   * cannot read those.
   */
  get hasLinkedBlocks(): boolean {
    const { bytes, position } = this
    if (this.magic === 2) {
      return (
        (bytes[position + ATTRIBUTES_AT + 1]! & CODEC_BITS) === LZ4 &&
        hasLinkedBlocks(bytes, position + BATCH_HEADER_BYTES)
      )
    }
    return this.compression === 'lz4' && hasLinkedBlocks(legacyValueAt(bytes, position, this.sizeBytes), 0)
  }

  /** The whole batch as a view. */
  get batchBytes(): Uint8Array {
    return this.bytes.subarray(this.position, this.position + this.sizeBytes)
  }

  /** A view of the bytes after the header, which may be compressed. Magic 2 only. */
  get recordsBytes(): Uint8Array {
    return this.bytes.subarray(this.position + BATCH_HEADER_BYTES, this.position + this.sizeBytes)
  }

  setBaseOffset(offset: number): void {
    writeInt64(this.bytes, this.position, offset)
  }

  // Sets the partition leader epoch and leaves the CRC unchanged. The CRC covers only the bytes from the attributes on,
  // so the broker can rewrite this field and the base offset. Recomputing the CRC would hide any corruption since the
  // producer sent the batch.
  setPartitionLeaderEpoch(leaderEpoch: number): void {
    writeInt32(this.bytes, this.position + LEADER_EPOCH_AT, leaderEpoch)
  }

  /** Sets the base offset so that the batch ends at `offset`. */
  setLastOffset(offset: number): void {
    this.setBaseOffset(offset - this.lastOffsetDelta)
  }

  /** Sets the timestamp type and maximum timestamp. Magic 2 only. The CRC is invalid until `recomputeCrc` is called. */
  setMaxTimestamp(timestampType: TimestampType, timestampMs: number): void {
    const bit = timestampType === 'append' ? TIMESTAMP_TYPE_BIT : 0
    writeInt16(this.bytes, this.position + ATTRIBUTES_AT, (this.attributes & ~TIMESTAMP_TYPE_BIT) | bit)
    writeInt64(this.bytes, this.position + MAX_TIMESTAMP_AT, timestampMs)
  }

  /** Recomputes and stores the CRC. Magic 2 only. */
  recomputeCrc(): void {
    writeInt32(this.bytes, this.position + CRC_AT, this.computeCrc() | 0)
  }

  /** Whether the stored CRC matches. The batch must be complete. */
  isCrcValid(): boolean {
    return this.computeCrc() === this.crc
  }

  /**
   * Returns a cursor over the records of an uncompressed batch of magic 2. Throws a `CorruptBatchError` for any other
   * batch; use `decodedRecords` for those.
   */
  recordCursor(): RecordCursor {
    if (this.compression !== 'none' || this.magic !== 2) {
      throw new CorruptBatchError('unknown-codec', this.position, 'Records are compressed or of an older magic')
    }
    const { bytes, position } = this
    return new RecordCursor(bytes, position + BATCH_HEADER_BYTES, position + this.sizeBytes, this.recordContext())
  }

  /** Iterates over an uncompressed batch of magic 2. Each record is a separate object, so the caller may keep it. */
  records(): IterableIterator<RecordView> {
    return this.recordCursor()[Symbol.iterator]()
  }

  /**
   * Returns the records of a batch of any codec and magic, as a promise only if decompression is asynchronous. Throws a
   * `DecompressionError` if they exceed `limitBytes`. `DecompressOptions` describes `room` and `mode`.
   */
  decodedRecords(limitBytes: number, room?: Room, mode?: DecodeMode): MaybePromise<RecordIterator> {
    const compression = this.knownCompression()
    if (compression === 'none') return this.plainRecords()
    // Read the header fields now: the view may have moved by the time the promise resolves.
    const open = this.openerOfDecompressed()
    const decompressed = decompress(
      compression,
      this.compressedBytes(),
      decompressOptions(limitBytes, this.magic, room, mode),
    )
    return decompressed instanceof Uint8Array ? open(decompressed) : decompressed.then(open)
  }

  /** The synchronous form of `decodedRecords`. */
  decodedRecordsSync(limitBytes: number, room?: Room, mode?: DecodeMode): RecordIterator {
    const compression = this.knownCompression()
    if (compression === 'none') return this.plainRecords()
    const open = this.openerOfDecompressed()
    const options = decompressOptions(limitBytes, this.magic, room, mode)
    return open(decompressSync(compression, this.compressedBytes(), options))
  }

  /**
   * Decompresses the records of a magic 2 batch in parts, to be parsed by a `PartedRecords` with this batch's
   * `recordContext`.
   */
  decodedParts(limitBytes: number, mode?: DecodeMode): AsyncGenerator<Uint8Array> {
    const options = decompressOptions(limitBytes, this.magic, undefined, mode)
    return decompressParts(this.knownCompression(), this.compressedBytes(), options)
  }

  private plainRecords(): RecordIterator {
    const { magic } = this
    if (magic === 2) return this.recordCursor()
    return new LegacyRecordCursor(this.bytes, this.position, this.position + this.sizeBytes, standsAlone(magic))
  }

  private compressedBytes(): Uint8Array {
    return this.magic === 2 ? this.recordsBytes : legacyValueAt(this.bytes, this.position, this.sizeBytes)
  }

  private openerOfDecompressed(): (bytes: Uint8Array) => RecordIterator {
    const { magic } = this
    if (magic === 2) {
      const context = this.recordContext()
      return (bytes) => new RecordCursor(bytes, 0, bytes.length, context)
    }
    const lastOffset = this.baseOffset
    const high = readInt32(this.bytes, this.position + LEGACY_TIMESTAMP_AT)
    const low = readInt32(this.bytes, this.position + LEGACY_TIMESTAMP_AT + 4)
    const appendTime = this.timestampType === 'append' ? { high, low } : undefined
    return (bytes) => {
      const offsetBase = lastOffset - lastOffsetIn(bytes)
      return new LegacyRecordCursor(bytes, 0, bytes.length, {
        magic,
        // In magic 0, the messages inside a compressed wrapper have absolute offsets, so nothing is added. The
        // wrapper's offset usually equals the last inner offset, but readers never relied on that.
        offsetBase: magic === 1 ? offsetBase : 0,
        appendTime,
      })
    }
  }

  /** Returns a snapshot of the header fields that are needed to decode the records. */
  recordContext(): RecordContext {
    const timestampAt = this.position + BASE_TIMESTAMP_AT
    return {
      baseOffset: this.baseOffset,
      baseTimestampHigh: readInt32(this.bytes, timestampAt),
      baseTimestampLow: readInt32(this.bytes, timestampAt + 4),
      appendTime: this.timestampType === 'append' ? this.maxTimestamp : undefined,
      recordCount: this.recordCount,
    }
  }

  private knownCompression(): CompressionType {
    const { compression } = this
    if (compression !== undefined && (compression !== 'zstd' || this.magic === 2)) return compression
    const id = this.attributes & CODEC_BITS
    throw new CorruptBatchError('unknown-codec', this.position, `No codec ${id} in magic ${this.magic}`)
  }

  private computeCrc(): number {
    const end = this.position + this.sizeBytes
    if (this.magic < 2) return crc32(this.bytes.subarray(this.position + LEGACY_CRC_AT + 4, end))
    return crc32c(this.bytes.subarray(this.position + ATTRIBUTES_AT, end))
  }
}

function decompressOptions(
  limitBytes: number,
  magic: number,
  room: Room | undefined,
  { hasSpareTime = false, isStrict = false, mayBorrow = false }: DecodeMode = {},
): DecompressOptions {
  return room === undefined
    ? { limitBytes, magic, isStrict }
    : { limitBytes, magic, room, hasSpareTime, isStrict, mayBorrow }
}

/**
 * Iterates over the batches in `bytes`, reusing one `BatchView`.
 *
 * It stops before an incomplete last batch, leaving `position` at the end of the complete batches. An invalid batch
 * header throws a `CorruptBatchError`.
 */
export class BatchCursor {
  readonly view: BatchView
  /** The end position of the complete batches visited so far. */
  position: number
  private readonly end: number
  private readonly batchBytesMax: number

  constructor(bytes: Uint8Array, options: { position?: number; end?: number; batchBytesMax?: number } = {}) {
    this.position = options.position ?? 0
    this.end = options.end ?? bytes.length
    this.batchBytesMax = options.batchBytesMax ?? Number.POSITIVE_INFINITY
    this.view = new BatchView(bytes, this.position)
  }

  /** Moves `view` to the next batch. Returns false at the end of the bytes, or if the next batch is incomplete. */
  moveNext(): boolean {
    const size = batchSizeAt(this.view.bytes, this.position, this.end, this.batchBytesMax)
    if (size === undefined || size > this.end - this.position) return false
    this.view.position = this.position
    this.position += size
    return true
  }

  /** The number of bytes after the last complete batch, once `moveNext` has returned false. */
  get tornBytes(): number {
    return this.end - this.position
  }
}

/**
 * Yields a separate view of each complete batch in `bytes`. Throws a `CorruptBatchError` for an invalid batch header.
 */
export function* batches(bytes: Uint8Array, options?: { batchBytesMax?: number }): IterableIterator<BatchView> {
  const cursor = new BatchCursor(bytes, options)
  while (cursor.moveNext()) yield new BatchView(bytes, cursor.view.position)
}
