// The header positions are exported because the storage engine reads headers directly, for speed.
export { BatchCursor, BatchView, batches } from './batch.ts'
export {
  ATTRIBUTES_AT,
  BASE_SEQUENCE_AT,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  batchSizeAt,
  CODEC_BITS,
  CRC_AT,
  compressionOf,
  DELETE_HORIZON_BIT,
  LAST_OFFSET_DELTA_AT,
  LEADER_EPOCH_AT,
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
  type TimestampType,
  TRANSACTIONAL_BIT,
} from './batch-header.ts'
export {
  type ControlBatchOptions,
  type ControlRecord,
  type ControlRecordKey,
  type ControlRecordType,
  controlBatch,
  controlRecordType,
  controlRecordTypes,
  decodeControlRecordKey,
  decodeEndTransactionMarker,
  type EndTransactionMarker,
  encodeControlRecordKey,
  encodeEndTransactionMarker,
  endTransactionBatch,
} from './control-record.ts'
export {
  type ConvertOptions,
  convertToV2,
  convertToV2Sync,
  type DownConvertOptions,
  downConvert,
  downConvertSync,
} from './convert.ts'
export { CorruptBatchError, type CorruptBatchErrorKind } from './corrupt-batch-error.ts'
export { DownConversionError, type DownConversionErrorKind } from './down-conversion-error.ts'
export { highOf, int64ToNumber, lowOf, readInt32, readInt64, writeInt16, writeInt32, writeInt64 } from './fixed-int.ts'
export { LegacyRecordCursor } from './legacy-message.ts'
export { MessageSetBuilder, type MessageSetOptions } from './message-set-builder.ts'
export { PartedRecords } from './parted-records.ts'
export { type RecordContext, RecordCursor, type RecordHeader, type RecordIterator, type RecordView } from './record.ts'
export { RecordBatchBuilder, type RecordBatchOptions, sizeOfHeaders, writeHeaders } from './record-batch-builder.ts'
export { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts'
