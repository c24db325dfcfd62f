import { Reader, UUID_BYTES, type Uuid, uuidFromBytes, uuidToBytes, Writer } from '@ottla/protocol'
import type { EpochEntry } from '@ottla/storage'
import { type RemoteSegment, SEGMENT_STATES, type SegmentState, type TopicIdPartition } from './remote-segment.ts'

// The positions of a row's fields, after the segment id. The snapshot file stores the rows as they are in memory.
const START_AT = 16
const END_AT = 24
const MAX_TIMESTAMP_AT = 32
const EVENT_TIMESTAMP_AT = 40
const SEQUENCE_AT = 48
const BROKER_AT = 52
const SIZE_AT = 56
const EPOCH_AT = 60
const EXTRA_AT = 64
const EXTRA_SIZE_AT = 68
const STATE_AT = 72
const TXN_EMPTY_AT = 73
const ROW_BYTES = 74

const NO_BYTES = new Uint8Array(0)

/** The content of a table, as a snapshot stores it. */
export interface TableContent {
  readonly rows: Uint8Array
  readonly extras: Uint8Array
}

/**
 * The segments of one partition as rows in a byte array, ordered by start offset and then by sequence, which counts the
 * insertions. A million JavaScript objects would take five times the memory and slow down every garbage collection.
 *
 * A segment that has custom metadata or several leader epochs keeps them in a second array, the extras.
 */
export class SegmentTable {
  readonly #partition: TopicIdPartition
  #rows: Uint8Array
  #view: DataView
  /** The number of unused rows before the first one. Retention removes from the front, and then no row has to move. */
  #skipped = 0
  #count: number
  #extras: Uint8Array
  #extrasEnd: number
  #nextSequence = 0
  #lastFound = 0

  constructor(partition: TopicIdPartition, { rows, extras }: TableContent = { rows: NO_BYTES, extras: NO_BYTES }) {
    this.#partition = partition
    this.#rows = rows
    this.#view = new DataView(rows.buffer, rows.byteOffset, rows.length)
    this.#count = rows.length / ROW_BYTES
    this.#extras = extras
    this.#extrasEnd = extras.length
    for (let index = 0; index < this.#count; index += 1) {
      this.#nextSequence = Math.max(this.#nextSequence, this.sequenceAt(index) + 1)
    }
  }

  get count(): number {
    return this.#count
  }

  /** Views of the table's memory, which are valid until the next change. */
  get content(): TableContent {
    return {
      rows: this.#rows.subarray(this.#at(0), this.#at(this.#count)),
      extras: this.#extras.subarray(0, this.#extrasEnd),
    }
  }

  startAt(index: number): number {
    return this.#view.getFloat64(this.#at(index) + START_AT)
  }

  endAt(index: number): number {
    return this.#view.getFloat64(this.#at(index) + END_AT)
  }

  maxTimestampAt(index: number): number {
    return this.#view.getFloat64(this.#at(index) + MAX_TIMESTAMP_AT)
  }

  sequenceAt(index: number): number {
    return this.#view.getUint32(this.#at(index) + SEQUENCE_AT)
  }

  sizeAt(index: number): number {
    return this.#view.getInt32(this.#at(index) + SIZE_AT)
  }

  stateAt(index: number): SegmentState {
    return SEGMENT_STATES[this.#rows[this.#at(index) + STATE_AT]!]!
  }

  isTxnIndexEmptyAt(index: number): boolean {
    return this.#rows[this.#at(index) + TXN_EMPTY_AT] === 1
  }

  segmentAt(index: number): RemoteSegment {
    const at = this.#at(index)
    const view = this.#view
    const startOffset = this.startAt(index)
    const extra = this.#extraAt(index)
    const { epochs, customMetadata } =
      extra.length > 0
        ? decodeExtra(extra)
        : { epochs: [{ epoch: view.getInt32(at + EPOCH_AT), startOffset }], customMetadata: null }
    return {
      partition: this.#partition,
      id: uuidFromBytes(this.#rows, at),
      startOffset,
      endOffset: this.endAt(index),
      brokerId: view.getInt32(at + BROKER_AT),
      maxTimestampMs: this.maxTimestampAt(index),
      eventTimestampMs: view.getFloat64(at + EVENT_TIMESTAMP_AT),
      epochs,
      sizeBytes: this.sizeAt(index),
      customMetadata,
      state: this.stateAt(index),
      isTxnIndexEmpty: this.isTxnIndexEmptyAt(index),
    }
  }

  /** Returns the index of the first row that is ordered after the given start offset and sequence. */
  indexAfter(startOffset: number, sequence = Number.POSITIVE_INFINITY): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      const start = this.startAt(middle)
      if (start < startOffset || (start === startOffset && this.sequenceAt(middle) <= sequence)) low = middle + 1
      else high = middle
    }
    return low
  }

  /**
   * Returns the index of a segment, or -1. Copies finish at the end of the table, retention works at its start, and a
   * topic deletion goes through it in order. A search from these three points therefore needs no index by id.
   */
  indexOf(id: Uuid): number {
    const bytes = uuidToBytes(id)
    const count = this.#count
    for (let step = 0; step * 2 < count; step += 1) {
      const near = (this.#lastFound + step) % count
      const last = count - 1 - step
      const found = this.#hasId(last, bytes)
        ? last
        : this.#hasId(step, bytes)
          ? step
          : this.#hasId(near, bytes)
            ? near
            : -1
      if (found < 0) continue
      if (found !== last) this.#lastFound = found
      return found
    }
    return -1
  }

  /** Adds a segment. Returns false if the table already has it. */
  insert(segment: RemoteSegment): boolean {
    const id = uuidToBytes(segment.id)
    const index = this.indexAfter(segment.startOffset)
    for (let same = index - 1; same >= 0 && this.startAt(same) === segment.startOffset; same -= 1) {
      if (this.#hasId(same, id)) return false
    }
    if (this.#at(this.#count + 1) > this.#rows.length) this.#resize()
    const at = this.#at(index)
    this.#rows.copyWithin(at + ROW_BYTES, at, this.#at(this.#count))
    this.#count += 1
    this.#rows.set(id, at)
    const view = this.#view
    view.setFloat64(at + START_AT, segment.startOffset)
    view.setFloat64(at + END_AT, segment.endOffset)
    view.setFloat64(at + MAX_TIMESTAMP_AT, segment.maxTimestampMs)
    view.setUint32(at + SEQUENCE_AT, this.#nextSequence++)
    view.setInt32(at + SIZE_AT, segment.sizeBytes)
    view.setInt32(at + EPOCH_AT, segment.epochs[0]?.epoch ?? -1)
    view.setUint8(at + TXN_EMPTY_AT, segment.isTxnIndexEmpty ? 1 : 0)
    this.update(index, segment)
    return true
  }

  /** Stores the fields that a change of state can alter. */
  update(index: number, segment: RemoteSegment): void {
    const at = this.#at(index)
    const view = this.#view
    view.setFloat64(at + EVENT_TIMESTAMP_AT, segment.eventTimestampMs)
    view.setInt32(at + BROKER_AT, segment.brokerId)
    view.setUint8(at + STATE_AT, SEGMENT_STATES.indexOf(segment.state))
    view.setUint32(at + EXTRA_SIZE_AT, 0)
    const extra = encodeExtra(segment)
    if (this.#extrasEnd + extra.length > this.#extras.length) this.#compactExtras(extra.length)
    this.#appendExtra(index, extra)
  }

  remove(index: number): void {
    if (index * 2 < this.#count) {
      this.#rows.copyWithin(this.#at(1), this.#at(0), this.#at(index))
      this.#skipped += 1
    } else {
      this.#rows.copyWithin(this.#at(index), this.#at(index + 1), this.#at(this.#count))
    }
    this.#count -= 1
    if (this.#count * ROW_BYTES * 4 >= this.#rows.length) return
    this.#resize()
    this.#compactExtras(0)
  }

  #at(index: number): number {
    return (this.#skipped + index) * ROW_BYTES
  }

  #hasId(index: number, id: Uint8Array): boolean {
    const at = this.#at(index)
    for (let byte = UUID_BYTES - 1; byte >= 0; byte -= 1) if (this.#rows[at + byte] !== id[byte]) return false
    return true
  }

  #resize(): void {
    const rows = new Uint8Array((Math.ceil(this.#count * 1.25) + 1) * ROW_BYTES)
    rows.set(this.content.rows)
    this.#rows = rows
    this.#view = new DataView(rows.buffer)
    this.#skipped = 0
  }

  #extraAt(index: number, extras = this.#extras): Uint8Array {
    const at = this.#at(index)
    const sizeBytes = this.#view.getUint32(at + EXTRA_SIZE_AT)
    if (sizeBytes === 0) return NO_BYTES
    const position = this.#view.getUint32(at + EXTRA_AT)
    return extras.subarray(position, position + sizeBytes)
  }

  #appendExtra(index: number, extra: Uint8Array): void {
    this.#view.setUint32(this.#at(index) + EXTRA_AT, this.#extrasEnd)
    this.#view.setUint32(this.#at(index) + EXTRA_SIZE_AT, extra.length)
    if (extra.length > 0) this.#extras.set(extra, this.#extrasEnd)
    this.#extrasEnd += extra.length
  }

  /** Copies the extras that rows still refer to into a new array, with room for at least `neededBytes` more. */
  #compactExtras(neededBytes: number): void {
    let usedBytes = neededBytes
    for (let index = 0; index < this.#count; index += 1)
      usedBytes += this.#view.getUint32(this.#at(index) + EXTRA_SIZE_AT)
    const old = this.#extras
    // The spare room grows with the number of rows too, because each compaction visits all rows.
    this.#extras = new Uint8Array(usedBytes === 0 ? 0 : Math.ceil(usedBytes * 1.25) + this.#count)
    this.#extrasEnd = 0
    for (let index = 0; index < this.#count; index += 1) this.#appendExtra(index, this.#extraAt(index, old))
  }
}

function encodeExtra({ epochs, customMetadata, startOffset }: RemoteSegment): Uint8Array {
  if (customMetadata === null && epochs.length === 1 && epochs[0]!.startOffset === startOffset) return NO_BYTES
  const writer = new Writer(64)
  writer.compactArrayLength(epochs.length)
  for (const entry of epochs) {
    writer.int32(entry.epoch)
    writer.int64(entry.startOffset)
  }
  writer.compactNullableBytes(customMetadata)
  return writer.finish()
}

function decodeExtra(extra: Uint8Array): { epochs: EpochEntry[]; customMetadata: Uint8Array | null } {
  const reader = new Reader(extra)
  const length = reader.compactArrayLength(12)
  const epochs = Array.from({ length }, () => ({ epoch: reader.int32(), startOffset: reader.int64() }))
  return { epochs, customMetadata: reader.compactNullableBytes()?.slice() ?? null }
}
