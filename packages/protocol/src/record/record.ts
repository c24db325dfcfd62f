import { CorruptBatchError } from './corrupt-batch-error.ts'
import { int64ToNumber } from './fixed-int.ts'

export interface RecordHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

/** One record as a reader sees it. Key, value and header values are views into the bytes of the batch. */
export interface RecordView {
  readonly offset: number
  /** The record's timestamp, or the batch's if its type is LogAppendTime. Values beyond 2^53 are rounded. */
  readonly timestamp: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/**
 * A cursor over records of any magic. Its fields describe the current record and change with each `moveNext`. Iterating
 * with `for...of` yields separate objects that may be kept.
 */
export interface RecordIterator extends RecordView, Iterable<RecordView> {
  /** The buffer that contains the records: the batch's own, or the decompressed one. */
  readonly bytes: Uint8Array
  /** The sizes of key and value in bytes, -1 for null: for callers that do not need the bytes. */
  readonly keySize: number
  readonly valueSize: number
  /** The exact stored timestamp as two int32 halves. */
  readonly timestampHigh: number
  readonly timestampLow: number
  /** The record's attributes byte, which is unused; 0 before magic 2. */
  readonly attributes: number
  /**
   * Advances to the next record, or returns false after the last. Throws a `CorruptBatchError` for a malformed record.
   */
  moveNext(): boolean
  /** Returns the current record as an object that stays valid when the cursor advances. */
  toRecord(): RecordView
}

/** The batch header fields that are needed to decode records. */
export interface RecordContext {
  readonly baseOffset: number
  /** Upper and lower half of the base timestamp. */
  readonly baseTimestampHigh: number
  readonly baseTimestampLow: number
  /** With LogAppendTime, the timestamp of every record; otherwise `undefined`. */
  readonly appendTime: number | undefined
  readonly recordCount: number
}

/**
 * The conditions that a record must meet to be "ordinary", which means that it can be validated on the fast path. An
 * ordinary record must also have no attributes, no headers, a consecutive offset, and no varint longer than three
 * bytes.
 */
export interface OrdinaryRecords {
  /** The inclusive bounds of the record's timestamp delta. */
  readonly deltaMin: number
  readonly deltaMax: number
  /** Whether the record must have a non-null key. */
  readonly hasKey: boolean
}

/**
 * The maximum size of a record's fields up to its key length, on the fast validation path. Checking once that this many
 * bytes remain prevents reads past the batch's end.
 */
const ORDINARY_HEAD_BYTES_MAX = 12
/** The zigzag encoding of -1, which means null. */
const NULL_VARINT = 1

const NULL_SIZE = -1
/** Decodes header keys. A leading byte-order mark (U+FEFF) is kept as part of the key. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * Walks the (decompressed) records of a batch of magic 2.
 *
 *   record := length: varint          of what follows
 *             attributes: int8        unused
 *             timestampDelta: varlong
 *             offsetDelta: varint
 *             keyLength: varint, key          -1 is null
 *             valueLength: varint, value      -1 is null
 *             headerCount: varint, (keyLength: varint, key, valueLength: varint, value)*
 *
 * Every length is checked against the end of its record and of the batch before it is used. The cursor allocates
 * nothing that a length asks for, so a hostile batch costs no more than its own bytes.
 */
export class RecordCursor implements RecordIterator {
  readonly bytes: Uint8Array
  /** The position after the current record. */
  position: number

  offset = -1
  timestamp = -1
  attributes = 0
  offsetDelta = 0
  /** The start positions in `bytes`, and the sizes, of the key and the value. A size of -1 means null. */
  keyPosition = 0
  keySize = -1
  valuePosition = 0
  valueSize = -1
  headerCount = 0
  /** The size of the record, including its length field. */
  sizeBytes = 0
  /** The largest timestamp delta among the records that the last `moveOverOrdinary` skipped. */
  largestDelta = Number.NEGATIVE_INFINITY

  private readonly end: number
  /**
   * The cached `bytes.buffer`, because that getter costs as much as creating a view. `undefined` for a `Buffer`, whose
   * views must be Buffers too.
   */
  private readonly memory: ArrayBufferLike | undefined
  private readonly memoryPosition: number
  private readonly context: RecordContext
  private readonly baseOffset: number
  private readonly baseTimestamp: number
  private readonly appendTime: number | undefined
  private remaining: number
  private recordEnd: number
  private headersPosition = 0
  private deltaHigh = 0
  private deltaLow = 0

  constructor(bytes: Uint8Array, position: number, end: number, context: RecordContext) {
    this.bytes = bytes
    this.position = position
    this.end = end
    this.memory = bytes.constructor === Uint8Array ? bytes.buffer : undefined
    this.memoryPosition = bytes.byteOffset
    this.recordEnd = position
    this.context = context
    this.baseOffset = context.baseOffset
    this.baseTimestamp = int64ToNumber(context.baseTimestampHigh, context.baseTimestampLow)
    this.appendTime = context.appendTime
    this.remaining = context.recordCount
    if (end > bytes.length) throw new CorruptBatchError('truncated', bytes.length, 'Batch ends too early')
    if (context.recordCount < 0) {
      throw new CorruptBatchError('count-mismatch', position, `Record count ${context.recordCount} is negative`)
    }
  }

  moveNext(): boolean {
    // A record with headers is usually followed by another.
    return (this.remaining > 0 && this.headerCount === 0 && this.moveToSmall()) || this.moveToAny()
  }

  /**
   * The fast path for a record without headers whose varints have at most two bytes. For any other record, valid or not,
   * it changes nothing and returns false.
   */
  private moveToSmall(): boolean {
    const { bytes, end, position: start } = this
    if (start + ORDINARY_HEAD_BYTES_MAX > end) return false
    let at = start
    let length = bytes[at++]!
    if (length >= 0x80) length = (length & 0x7f) | (bytes[at++]! << 7)
    const recordEnd = at + (length >> 1)
    if (recordEnd > end || bytes[at++] !== 0) return false
    let time = bytes[at++]!
    if (time >= 0x80) time = (time & 0x7f) | (bytes[at++]! << 7)
    let offset = bytes[at++]!
    if (offset >= 0x80) offset = (offset & 0x7f) | (bytes[at++]! << 7)
    let key = bytes[at++]!
    if (key >= 0x80) key = (key & 0x7f) | (bytes[at++]! << 7)
    const keyPosition = at
    if ((key & 1) === 0) at += key >> 1
    if (at + 2 > recordEnd) return false
    let value = bytes[at++]!
    if (value >= 0x80) value = (value & 0x7f) | (bytes[at++]! << 7)
    const valuePosition = at
    if ((value & 1) === 0) at += value >> 1
    // Bit 14 is the continuation bit of a varint's second byte, and bit 0 is the sign.
    if ((length | time | offset | key | value) >= 0x4000 || ((length | offset) & 1) !== 0) return false
    if (at + 1 !== recordEnd || bytes[at] !== 0) return false

    const delta = (time >> 1) ^ -(time & 1)
    this.deltaLow = delta
    this.deltaHigh = delta >> 31
    this.setTimestamp(delta)
    this.attributes = 0
    this.offsetDelta = offset >> 1
    this.offset = this.baseOffset + (offset >> 1)
    this.keyPosition = keyPosition
    this.keySize = (key & 1) === 0 ? key >> 1 : NULL_SIZE
    this.valuePosition = valuePosition
    this.valueSize = (value & 1) === 0 ? value >> 1 : NULL_SIZE
    this.headerCount = 0
    this.headersPosition = recordEnd
    this.recordEnd = recordEnd
    this.position = recordEnd
    this.sizeBytes = recordEnd - start
    this.remaining -= 1
    return true
  }

  private moveToAny(): boolean {
    if (this.remaining === 0) {
      if (this.position !== this.end) {
        throw new CorruptBatchError(
          'trailing-bytes',
          this.position,
          `${this.end - this.position} bytes after the records`,
        )
      }
      return false
    }
    if (this.position === this.end) {
      throw new CorruptBatchError('count-mismatch', this.position, `${this.remaining} records are missing`)
    }
    const start = this.position
    this.recordEnd = this.end
    const length = this.varint()
    const recordEnd = this.position + length
    if (length < 0 || recordEnd > this.end) {
      throw new CorruptBatchError('bad-record', start, `Record length ${length} passes the end of the batch`)
    }
    this.recordEnd = recordEnd
    if (length === 0) throw new CorruptBatchError('truncated', this.position, 'Record without a body')
    this.attributes = (this.bytes[this.position++]! << 24) >> 24
    this.timestampDelta()
    this.offsetDelta = this.varint()
    this.offset = this.baseOffset + this.offsetDelta

    this.keySize = this.fieldSize()
    this.keyPosition = this.position
    if (this.keySize > 0) this.position += this.keySize
    this.valueSize = this.fieldSize()
    this.valuePosition = this.position
    if (this.valueSize > 0) this.position += this.valueSize

    this.headerCount = this.varint()
    this.headersPosition = this.position
    if (this.headerCount !== 0) this.skipHeaders()
    if (this.position !== recordEnd) {
      throw new CorruptBatchError('bad-record', start, `Record length ${length} does not match its fields`)
    }
    this.sizeBytes = recordEnd - start
    this.remaining -= 1
    return true
  }

  /**
   * The fast path for validation: validates and skips consecutive records that meet the `OrdinaryRecords` conditions,
   * and returns their number. Continue with `moveNext`, which handles other and malformed records. Only `largestDelta`
   * is updated, so this is for callers that validate records without reading them.
   */
  moveOverOrdinary(limits: OrdinaryRecords): number {
    const { bytes, end } = this
    const { deltaMin, deltaMax, hasKey } = limits
    const count = this.context.recordCount
    const first = count - this.remaining
    let index = first
    let position = this.position
    let largest = Number.NEGATIVE_INFINITY
    // Use locals and inline the varints: this loop is most of the broker's cost per small record.
    for (; index < count && position + ORDINARY_HEAD_BYTES_MAX <= end; index += 1) {
      let at = position
      let length = bytes[at++]!
      if (length >= 0x80) {
        length = (length & 0x7f) | (bytes[at++]! << 7)
        if (length >= 0x4000) {
          length = (length & 0x3fff) | (bytes[at++]! << 14)
          if (length >= 0x200000) break
        }
      }
      const recordEnd = at + (length >>> 1)
      if ((length & 1) !== 0 || recordEnd > end || bytes[at++] !== 0) break

      let zigzag = bytes[at++]!
      if (zigzag >= 0x80) {
        zigzag = (zigzag & 0x7f) | (bytes[at++]! << 7)
        if (zigzag >= 0x4000) {
          zigzag = (zigzag & 0x3fff) | (bytes[at++]! << 14)
          if (zigzag >= 0x200000) break
        }
      }
      const delta = (zigzag >>> 1) ^ -(zigzag & 1)
      if (delta < deltaMin || delta > deltaMax) break

      let offset = bytes[at++]!
      if (offset >= 0x80) {
        offset = (offset & 0x7f) | (bytes[at++]! << 7)
        if (offset >= 0x4000) {
          offset = (offset & 0x3fff) | (bytes[at++]! << 14)
          if (offset >= 0x200000) break
        }
      }
      if (offset !== index * 2) break

      let size = bytes[at++]!
      if (size === NULL_VARINT) {
        if (hasKey) break
      } else {
        if (size >= 0x80) {
          size = (size & 0x7f) | (bytes[at++]! << 7)
          if (size >= 0x4000) break
        }
        if ((size & 1) !== 0) break
        at += size >>> 1
      }

      // The key may end so close to the end of the batch that a three-byte read would overrun.
      if (at + 3 > end) break
      size = bytes[at++]!
      if (size !== NULL_VARINT) {
        if (size >= 0x80) {
          size = (size & 0x7f) | (bytes[at++]! << 7)
          if (size >= 0x4000) {
            size = (size & 0x3fff) | (bytes[at++]! << 14)
            if (size >= 0x200000) break
          }
        }
        if ((size & 1) !== 0) break
        at += size >>> 1
      }
      // On the fast path a record has no headers, so the only byte after its value must be a header count of 0.
      if (at + 1 !== recordEnd || bytes[at] !== 0) break
      if (delta > largest) largest = delta
      position = recordEnd
    }
    this.position = position
    this.remaining = count - index
    this.largestDelta = largest
    return index - first
  }

  get key(): Uint8Array | null {
    return this.keySize < 0 ? null : this.view(this.keyPosition, this.keySize)
  }

  get value(): Uint8Array | null {
    return this.valueSize < 0 ? null : this.view(this.valuePosition, this.valueSize)
  }

  /**
   * The record's headers, decoded on each access. Invalid UTF-8 in a key becomes replacement characters, as in Kafka.
   */
  get headers(): readonly RecordHeader[] {
    // A shared empty array would pass a header that an application adds to one record on to all others.
    return this.headerCount === 0 ? [] : this.readHeaders()
  }

  private readHeaders(): RecordHeader[] {
    const headers: RecordHeader[] = []
    const after = this.position
    this.position = this.headersPosition
    for (let index = 0; index < this.headerCount; index += 1) {
      const keySize = this.varint()
      const key = decoder.decode(this.bytes.subarray(this.position, this.position + keySize))
      this.position += keySize
      const valueSize = this.varint()
      const value = valueSize < 0 ? null : this.bytes.subarray(this.position, this.position + valueSize)
      if (valueSize > 0) this.position += valueSize
      headers.push({ key, value })
    }
    this.position = after
    return headers
  }

  /** The record's headers in their encoded form, excluding the header count field. */
  get headersBytes(): Uint8Array {
    return this.bytes.subarray(this.headersPosition, this.position)
  }

  /** The upper 32 bits of the exact stored timestamp. LogAppendTime is ignored. */
  get timestampHigh(): number {
    const low = (this.context.baseTimestampLow >>> 0) + (this.deltaLow >>> 0)
    return (this.context.baseTimestampHigh + this.deltaHigh + (low > 0xffffffff ? 1 : 0)) | 0
  }

  /** The lower 32 bits of the exact stored timestamp, as an int32. */
  get timestampLow(): number {
    return (this.context.baseTimestampLow + this.deltaLow) | 0
  }

  toRecord(): RecordView {
    const { offset, timestamp, key, value, headers } = this
    return { offset, timestamp, key, value, headers }
  }

  *[Symbol.iterator](): IterableIterator<RecordView> {
    while (this.moveNext()) yield this.toRecord()
  }

  /** Returns a view of a part of `bytes`. */
  view(position: number, size: number): Uint8Array {
    const { memory } = this
    if (memory === undefined) return this.bytes.subarray(position, position + size)
    return new Uint8Array(memory, this.memoryPosition + position, size)
  }

  private varint(): number {
    if (this.position >= this.recordEnd) this.throwTruncated()
    const first = this.bytes[this.position++]!
    if (first < 0x80) return (first >>> 1) ^ -(first & 1)
    return this.longVarint(first & 0x7f)
  }

  private longVarint(start: number): number {
    let value = start
    for (let shift = 7; shift < 35; shift += 7) {
      if (this.position >= this.recordEnd) this.throwTruncated()
      const byte = this.bytes[this.position++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        if (shift === 28 && byte > 0x0f) break
        return (value >>> 1) ^ -(value & 1)
      }
    }
    throw new CorruptBatchError('bad-varint', this.position, 'Varint of more than 32 bits')
  }

  private timestampDelta(): void {
    let low = 0
    let shift = 0
    for (; shift < 28; shift += 7) {
      if (this.position >= this.recordEnd) this.throwTruncated()
      const byte = this.bytes[this.position++]!
      low |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        const delta = (low >>> 1) ^ -(low & 1)
        this.deltaLow = delta
        this.deltaHigh = delta >> 31
        this.setTimestamp(delta)
        return
      }
    }
    this.longTimestampDelta(low)
  }

  private longTimestampDelta(start: number): void {
    let low = start
    let high = 0
    for (let shift = 28; shift < 70; shift += 7) {
      if (this.position >= this.recordEnd) this.throwTruncated()
      const byte = this.bytes[this.position++]!
      const bits = byte & 0x7f
      if (shift === 28) {
        low |= bits << 28
        high = bits >>> 4
      } else {
        high |= bits << (shift - 32)
      }
      if (byte < 0x80) {
        if (shift === 63 && byte > 1) break
        const sign = -(low & 1)
        this.deltaLow = ((low >>> 1) | (high << 31)) ^ sign
        this.deltaHigh = (high >>> 1) ^ sign
        this.setTimestamp(int64ToNumber(this.deltaHigh, this.deltaLow))
        return
      }
    }
    throw new CorruptBatchError('bad-varint', this.position, 'Varlong of more than 64 bits')
  }

  private setTimestamp(delta: number): void {
    if (this.appendTime !== undefined) {
      this.timestamp = this.appendTime
      return
    }
    const sum = this.baseTimestamp + delta
    // Beyond 2^53 the base timestamp and the delta may be rounded, and beyond 2^63 their sum wraps around. Compute the
    // timestamp from its exact upper and lower 32 bits instead.
    this.timestamp =
      Number.isSafeInteger(sum) && Number.isSafeInteger(delta) && Number.isSafeInteger(this.baseTimestamp)
        ? sum
        : int64ToNumber(this.timestampHigh, this.timestampLow)
  }

  /** Reads a field length. Any negative length means null, as in Java's reader, although only -1 is written. */
  private fieldSize(): number {
    const start = this.position
    const size = this.varint()
    if (size < 0) return NULL_SIZE
    if (this.position + size > this.recordEnd) {
      throw new CorruptBatchError('bad-record', start, `Length ${size} passes the end of the record`)
    }
    return size
  }

  private skipHeaders(): void {
    if (this.headerCount < 0) {
      throw new CorruptBatchError('bad-record', this.position, `Header count ${this.headerCount} is negative`)
    }
    for (let index = 0; index < this.headerCount; index += 1) {
      const start = this.position
      const keySize = this.fieldSize()
      if (keySize < 0) throw new CorruptBatchError('bad-record', start, 'Header without a key')
      this.position += keySize
      const valueSize = this.fieldSize()
      if (valueSize > 0) this.position += valueSize
    }
  }

  private throwTruncated(): never {
    throw new CorruptBatchError('truncated', this.position, 'Record ends too early')
  }
}
