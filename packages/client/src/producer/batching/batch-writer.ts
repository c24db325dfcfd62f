import { crc32c } from '@ottla/protocol'
import { type CompressionType, compressionIds } from '@ottla/protocol/compression'
import {
  ATTRIBUTES_AT,
  BASE_SEQUENCE_AT,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  CRC_AT,
  highOf,
  LAST_OFFSET_DELTA_AT,
  LEADER_EPOCH_AT,
  LENGTH_AT,
  lowOf,
  MAGIC_AT,
  MAX_TIMESTAMP_AT,
  NO_LEADER_EPOCH,
  PRODUCER_EPOCH_AT,
  PRODUCER_ID_AT,
  RECORD_COUNT_AT,
  type RecordHeader,
  sizeOfHeaders,
  sizeOfVarint,
  sizeOfVarlong,
  TRANSACTIONAL_BIT,
  writeHeaders,
  writeInt16,
  writeInt32,
  writeInt64,
  writeVarint,
  writeVarlong,
} from '@ottla/protocol/record'

/** A serialized key or value. Strings are written as UTF-8. */
export type FieldBytes = Uint8Array | string | null

/** The producer id, epoch and base sequence of a batch. All three are -1 if the producer is not idempotent. */
export interface BatchOrigin {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional: boolean
}

/**
 * The maximum encoding overhead of a record: five bytes each for length, offset delta, key size, value size and header
 * count, ten for the timestamp, and one for attributes.
 */
export const RECORD_OVERHEAD_MAX = 5 * 5 + 10 + 1
/** Shorter fields are copied byte by byte, which is cheaper than a native call. */
const NATIVE_COPY_MIN = 24

/** Returns an upper bound on the size of a batch that contains only this record. */
export function batchBytesFor(key: FieldBytes, value: FieldBytes, headers: readonly RecordHeader[] | null): number {
  const fields = sizeOf(key) + sizeOf(value) + (headers === null ? 0 : sizeOfHeaders(headers))
  return BATCH_HEADER_BYTES + RECORD_OVERHEAD_MAX + 2 + fields
}

/**
 * Encodes the records of one batch directly into a given buffer. The producer id, epoch and sequence are written last,
 * by `stampBatch`, because they may become known or change after the records are appended.
 */
export class BatchWriter {
  readonly memory: Buffer
  recordCount = 0
  /** The end of the written bytes. */
  position = BATCH_HEADER_BYTES
  private baseTimestamp = 0
  private maxTimestamp = -1

  constructor(memory: Buffer) {
    this.memory = memory
  }

  /** Appends a record. Returns false, and changes nothing, if it does not fit. */
  append(timestampMs: number, key: FieldBytes, value: FieldBytes, headers: readonly RecordHeader[] | null): boolean {
    const room = this.memory.length - this.position
    if (
      RECORD_OVERHEAD_MAX + bytesMax(key) + bytesMax(value) + (headers === null ? 0 : sizeOfHeaders(headers)) >
      room
    ) {
      const exact = sizeOf(key) + sizeOf(value) + (headers === null ? 0 : sizeOfHeaders(headers))
      if (RECORD_OVERHEAD_MAX + exact > room) return false
    }
    if (this.recordCount === 0) this.baseTimestamp = timestampMs
    // Assume that strings are ASCII, with one byte per character, and rewrite the record if they were not.
    if (!this.write(timestampMs, key, lengthOf(key), value, lengthOf(value), headers)) {
      this.write(timestampMs, key, sizeOf(key), value, sizeOf(value), headers)
    }
    if (timestampMs > this.maxTimestamp) this.maxTimestamp = timestampMs
    this.recordCount += 1
    return true
  }

  get roomBytes(): number {
    return this.memory.length - this.position
  }

  /** The encoded records without the batch header, for compression. */
  get records(): Uint8Array {
    return new Uint8Array(
      this.memory.buffer,
      this.memory.byteOffset + BATCH_HEADER_BYTES,
      this.position - BATCH_HEADER_BYTES,
    )
  }

  /**
   * Returns the batch, complete except for the producer fields and checksum. With `compressed`, it is built in a new
   * buffer.
   */
  finish(codec: CompressionType = 'none', compressed?: Uint8Array): Uint8Array {
    const size = compressed === undefined ? this.position : BATCH_HEADER_BYTES + compressed.length
    const bytes =
      compressed === undefined ? new Uint8Array(this.memory.buffer, this.memory.byteOffset, size) : new Uint8Array(size)
    if (compressed !== undefined) bytes.set(compressed, BATCH_HEADER_BYTES)
    writeInt64(bytes, 0, 0)
    writeInt32(bytes, LENGTH_AT, size - BATCH_PREFIX_BYTES)
    writeInt32(bytes, LEADER_EPOCH_AT, NO_LEADER_EPOCH)
    bytes[MAGIC_AT] = 2
    writeInt16(bytes, ATTRIBUTES_AT, compressionIds[codec])
    writeInt32(bytes, LAST_OFFSET_DELTA_AT, this.recordCount - 1)
    writeInt64(bytes, BASE_TIMESTAMP_AT, this.baseTimestamp)
    writeInt64(bytes, MAX_TIMESTAMP_AT, this.maxTimestamp)
    writeInt32(bytes, RECORD_COUNT_AT, this.recordCount)
    return bytes
  }

  /** Writes a record with the given key and value sizes. Returns false if a string needed more bytes. */
  private write(
    timestampMs: number,
    key: FieldBytes,
    keySize: number,
    value: FieldBytes,
    valueSize: number,
    headers: readonly RecordHeader[] | null,
  ): boolean {
    const { memory, recordCount } = this
    const delta = timestampMs - this.baseTimestamp
    // The varlong of a delta that fits 32 bits is its varint, which is much cheaper.
    const isSmall = delta === (delta | 0)
    const headersSize = headers === null ? 0 : sizeOfHeaders(headers)
    const headerCount = headers === null ? 0 : headers.length
    const length =
      1 +
      (isSmall ? sizeOfVarint(delta | 0) : sizeOfVarlong(highOf(delta), lowOf(delta))) +
      sizeOfVarint(recordCount) +
      sizeOfVarint(keySize) +
      Math.max(keySize, 0) +
      sizeOfVarint(valueSize) +
      Math.max(valueSize, 0) +
      sizeOfVarint(headerCount) +
      headersSize
    let position = writeVarint(memory, this.position, length)
    memory[position++] = 0
    position = isSmall
      ? writeVarint(memory, position, delta | 0)
      : writeVarlong(memory, position, highOf(delta), lowOf(delta))
    position = writeVarint(memory, position, recordCount)
    position = writeVarint(memory, position, keySize)
    if (keySize > 0) {
      if (writeField(memory, position, key!) !== keySize) return false
      position += keySize
    }
    position = writeVarint(memory, position, valueSize)
    if (valueSize > 0) {
      if (writeField(memory, position, value!) !== valueSize) return false
      position += valueSize
    }
    if (headers === null) memory[position++] = 0
    else position = writeHeaders(memory, writeVarint(memory, position, headerCount), headers)
    this.position = position
    return true
  }
}

/** Writes the producer fields and checksum into a finished batch. It may be called again before a retry. */
export function stampBatch(bytes: Uint8Array, origin: BatchOrigin): void {
  writeInt64(bytes, PRODUCER_ID_AT, origin.producerId)
  writeInt16(bytes, PRODUCER_EPOCH_AT, origin.producerEpoch)
  writeInt32(bytes, BASE_SEQUENCE_AT, origin.baseSequence)
  const low = bytes[ATTRIBUTES_AT + 1]!
  bytes[ATTRIBUTES_AT + 1] = origin.isTransactional ? low | TRANSACTIONAL_BIT : low & ~TRANSACTIONAL_BIT
  writeInt32(bytes, CRC_AT, crc32c(bytes.subarray(ATTRIBUTES_AT)) | 0)
}

/** Writes a field and returns its size in bytes. The caller has checked that it fits. */
function writeField(memory: Buffer, position: number, field: Uint8Array | string): number {
  const { length } = field
  if (typeof field === 'string') {
    if (length >= NATIVE_COPY_MIN) return memory.write(field, position, 'utf8')
    for (let index = 0; index < length; index += 1) {
      const code = field.charCodeAt(index)
      if (code >= 0x80) return memory.write(field, position, 'utf8')
      memory[position + index] = code
    }
    return length
  }
  if (length >= NATIVE_COPY_MIN) memory.set(field, position)
  else for (let index = 0; index < length; index += 1) memory[position + index] = field[index]!
  return length
}

function lengthOf(field: FieldBytes): number {
  return field === null ? -1 : field.length
}

export function sizeOf(field: FieldBytes): number {
  return typeof field === 'string' ? Buffer.byteLength(field) : lengthOf(field)
}

function bytesMax(field: FieldBytes): number {
  if (field === null) return 0
  return typeof field === 'string' ? field.length * 3 : field.length
}
