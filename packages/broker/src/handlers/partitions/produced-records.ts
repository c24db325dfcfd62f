import type { ErrorName } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'

/**
 * Checks the rules that depend on the Produce version: from version 3 there must be exactly one batch, of magic 2
 * (KIP-98), and zstd needs version 7 (KIP-110). All other validation, including malformed batches, is left to the log.
 */
export function rejectionOfRecords(records: Uint8Array | null, apiVersion: number): ErrorName | undefined {
  if (records === null) return 'INVALID_RECORD'
  if (apiVersion < 3) return undefined
  if (records.length < LEGACY_HEADER_BYTES) return 'INVALID_RECORD'
  const view = new BatchView(records)
  const { magic, sizeBytes } = view
  // A truncated batch counts as no batch. An impossibly small size is corruption, which the log reports.
  if (sizeBytes > records.length) return 'INVALID_RECORD'
  if (magic === 0 || magic === 1) return 'INVALID_RECORD'
  if (magic !== 2 || sizeBytes < ATTRIBUTES_END) return undefined
  if (apiVersion < 7) {
    const { compression } = view
    if (compression === 'zstd') return 'UNSUPPORTED_COMPRESSION_TYPE'
    // The batch has an unknown compression codec. From version 7, the log rejects such a batch instead, and its error
    // includes the log start offset.
    if (compression === undefined) return 'UNKNOWN_SERVER_ERROR'
  }
  return rejectionOfRest(records, view.moveTo(sizeBytes))
}

/**
 * Checks the bytes after the first batch. A partial batch is tolerated, but a complete second batch or a corrupt header
 * is not.
 */
function rejectionOfRest(records: Uint8Array, rest: BatchView): ErrorName | undefined {
  const restBytes = records.length - rest.position
  if (restBytes < LEGACY_HEADER_BYTES) return undefined
  const { sizeBytes, magic } = rest
  if (isInvalidHeader(sizeBytes, magic)) return 'CORRUPT_MESSAGE'
  return sizeBytes <= restBytes ? 'INVALID_RECORD' : undefined
}

/**
 * Returns the error that fails the whole request, if any. Kafka first reads the transactional flag of every partition's
 * first batch, and an invalid length or magic aborts the request at that point.
 */
export function rejectionOfFirstBatch(records: Uint8Array): ErrorName | undefined {
  if (records.length < LEGACY_HEADER_BYTES) return undefined
  const { sizeBytes, magic } = new BatchView(records)
  // Kafka's size calculation overflows an int32 here, and it returns UNKNOWN_SERVER_ERROR.
  if (sizeBytes > INT32_MAX) return 'UNKNOWN_SERVER_ERROR'
  return isInvalidHeader(sizeBytes, magic) ? 'CORRUPT_MESSAGE' : undefined
}

/** Whether the first batch names a codec. */
export function isCompressed(records: Uint8Array): boolean {
  return records.length >= ATTRIBUTES_END && new BatchView(records).compression !== 'none'
}

/** Whether the first batch has the transactional flag. */
export function isTransactional(records: Uint8Array): boolean {
  return records.length >= ATTRIBUTES_END && new BatchView(records).isTransactional
}

/**
 * Whether the first batch has the transactional flag and a producer id. Without a producer id, the flag is stored but
 * has no effect.
 */
export function isOfTransaction(records: Uint8Array): boolean {
  return isTransactional(records) && records.length >= PRODUCER_ID_END && new BatchView(records).producerId >= 0
}

function isInvalidHeader(sizeBytes: number, magic: number): boolean {
  return sizeBytes < LEGACY_SIZE_MIN || magic < 0 || magic > 2
}

/** The bytes up to and including the magic byte, which is at the same position in every format. */
const LEGACY_HEADER_BYTES = 17
/** The size of a magic 0 message without key or value, including its offset and length fields. */
const LEGACY_SIZE_MIN = 26
const INT32_MAX = 2 ** 31 - 1
/** The position after the attributes field of a magic 2 batch. */
const ATTRIBUTES_END = 23
const PRODUCER_ID_END = 51
