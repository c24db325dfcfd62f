import { CorruptBatchError } from './corrupt-batch-error.ts'
import { type RecordContext, RecordCursor } from './record.ts'

/**
 * Parses the records of a batch that is too large to decompress at once, one decompressed part at a time, and returns
 * record cursors for each part. A record that spans parts loses its contents: its cursor has an empty or null key, a
 * null value and no headers, but the right offset and timestamp.
 */
export class PartedRecords {
  /** The total size of the parts so far. */
  sizeBytes = 0
  /** The largest declared size of a record that spans chunks. The cursor omits the content of such a record. */
  largestSplitBytes = 0
  readonly #context: RecordContext
  #recordCount = 0
  #part: Uint8Array = new Uint8Array(0)
  #position = 0
  /** The suspended parser of a record that continues in the next part. */
  #splitRecord: Generator<undefined, Uint8Array> | undefined

  constructor(context: RecordContext) {
    this.#context = context
  }

  /**
   * Parses the next part. The cursors are valid as long as the part is. Throws a `CorruptBatchError` for malformed
   * records.
   */
  add(part: Uint8Array): RecordCursor[] {
    this.#part = part
    this.#position = 0
    this.sizeBytes += part.length
    const cursors: RecordCursor[] = []
    if (this.#splitRecord !== undefined && !this.#resumeSplitRecord(cursors)) return cursors
    const start = this.#position
    const count = this.#skipCompleteRecords()
    if (count > 0) cursors.push(this.#cursorOf(part, start, this.#position, count))
    if (this.#position < part.length) {
      this.#splitRecord = this.#readSplitRecord()
      this.#resumeSplitRecord(cursors)
    }
    return cursors
  }

  /** Checks that all records were complete. Call it after the last part. */
  end(): void {
    if (this.#splitRecord !== undefined) throw this.#corrupt('truncated', 'Record ends too early')
    const missing = this.#context.recordCount - this.#recordCount
    if (missing > 0) throw this.#corrupt('count-mismatch', `${missing} records are missing`)
  }

  /** Skips the records that are complete in this part, and returns their number. */
  #skipCompleteRecords(): number {
    const part = this.#part
    let count = 0
    for (let position = this.#position; position < part.length; count += 1) {
      let zigzag = 0
      let at = position
      for (let shift = 0; shift < 35; shift += 7) {
        const byte = part[at++]
        if (byte === undefined) return count
        zigzag |= (byte & 0x7f) << shift
        if (byte < 0x80) break
      }
      const end = at + (zigzag >>> 1)
      // Stop at a record whose length is negative or extends past this chunk of decompressed data. The parser for
      // records that span chunks takes over, and reports an invalid length.
      if ((zigzag & 1) !== 0 || end > part.length) return count
      position = end
      this.#position = end
    }
    return count
  }

  #cursorOf(bytes: Uint8Array, start: number, end: number, count: number): RecordCursor {
    this.#recordCount += count
    if (this.#recordCount > this.#context.recordCount) throw this.#corrupt('trailing-bytes', 'Bytes after the records')
    return new RecordCursor(bytes, start, end, { ...this.#context, recordCount: count })
  }

  /** Resumes parsing the split record, and returns whether it is complete. */
  #resumeSplitRecord(cursors: RecordCursor[]): boolean {
    const { done, value } = this.#splitRecord!.next()
    if (!done) return false
    this.#splitRecord = undefined
    cursors.push(this.#cursorOf(value, 0, value.length, 1))
    return true
  }

  /**
   * Parses one record, yielding at each part boundary. Returns the record re-encoded without its key, value and
   * headers.
   */
  *#readSplitRecord(): Generator<undefined, Uint8Array> {
    const body: number[] = []
    const length = yield* this.#varint()
    if (length <= 0) throw this.#corrupt('bad-record', `Record length ${length}`)
    this.largestSplitBytes = Math.max(this.largestSplitBytes, length)
    const end = this.#offset + length
    for (let index = 0; index < FIXED_FIELDS; index += 1) yield* this.#copyVarint(body, index === 0)
    const keySize = yield* this.#skipField(end)
    yield* this.#skipField(end)
    const headerCount = yield* this.#varint()
    if (headerCount < 0) throw this.#corrupt('bad-record', `Header count ${headerCount} is negative`)
    for (let index = 0; index < headerCount; index += 1) {
      if ((yield* this.#skipField(end)) < 0) throw this.#corrupt('bad-record', 'Header without a key')
      yield* this.#skipField(end)
    }
    if (this.#offset !== end) throw this.#corrupt('bad-record', `Record length ${length} does not match its fields`)
    body.push(keySize < 0 ? 1 : 0, 1, 0)
    return Uint8Array.from([body.length * 2, ...body])
  }

  /** The number of bytes consumed across all parts. */
  get #offset(): number {
    return this.sizeBytes - this.#part.length + this.#position
  }

  *#byte(): Generator<undefined, number> {
    while (this.#position === this.#part.length) yield
    return this.#part[this.#position++]!
  }

  *#varint(): Generator<undefined, number> {
    let zigzag = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = yield* this.#byte()
      zigzag |= (byte & 0x7f) << shift
      if (byte < 0x80) return (zigzag >>> 1) ^ -(zigzag & 1)
    }
    throw this.#corrupt('bad-varint', 'Varint of more than 32 bits')
  }

  /** Copies a varint without validating it; the cursor that reads the copy does that. */
  *#copyVarint(target: number[], isOneByte: boolean): Generator<undefined, void> {
    for (let count = 0; count < VARLONG_BYTES_MAX; count += 1) {
      const byte = yield* this.#byte()
      target.push(byte)
      if (isOneByte || byte < 0x80) return
    }
  }

  /** Skips a length-prefixed field and returns its length, which is negative for null. */
  *#skipField(end: number): Generator<undefined, number> {
    const size = yield* this.#varint()
    if (size > end - this.#offset) throw this.#corrupt('bad-record', `Length ${size} passes the end of the record`)
    let left = size
    while (left > this.#part.length - this.#position) {
      left -= this.#part.length - this.#position
      this.#position = this.#part.length
      yield
    }
    if (left > 0) this.#position += left
    return size
  }

  #corrupt(kind: CorruptBatchError['kind'], detail: string): CorruptBatchError {
    return new CorruptBatchError(kind, this.#offset, detail)
  }
}

/** The number of record fields between the length and the key: attributes, timestamp delta and offset delta. */
const FIXED_FIELDS = 3
const VARLONG_BYTES_MAX = 10
