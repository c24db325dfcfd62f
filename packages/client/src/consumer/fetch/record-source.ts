import { type BatchOptions, ConsumedBatch } from '../records/consumed-batch.ts'
import type { ConsumedRecord, RecordBytes } from '../records/consumed-record.ts'
import { DeserializerUnavailableError, isPromise, type RecordDecoder } from '../records/record-decoder.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import type { ReadingBatch } from './fetch-buffer.ts'
import type { FetchedChunk, OpenBatch } from './fetched-chunk.ts'
import type { Progress } from './progress.ts'
import type { RecordSlice } from './record-slice.ts'

/** A delivered record or batch, with the state to update when it is processed. */
export interface Taken<Item> {
  readonly item: Item
  readonly partition: AssignedPartition
  readonly progress: Progress
  /** The offset of its first record. */
  readonly offset: number
  /** The record's raw key and value, if `keepsBytes` is set. */
  readonly bytes?: RecordBytes | undefined
}

export type MaybeTaken<Item> = Taken<Item> | undefined | Promise<Taken<Item> | undefined>

/** Receives records for a batch that spans partitions. */
export interface SliceSink {
  readonly bytesLeft: number
  recordsLeftFor(topic: string): number
  add(slice: Taken<RecordSlice>): void
}

export interface RecordSourceOptions<K, V> {
  readonly decoderOf: (topic: string) => RecordDecoder<K, V>
  /** The number of records to take from one partition before switching to another. */
  readonly turnRecords: number
  /** A batch joins the buffered responses of its partition up to this size, so that a slow reader catches up. */
  readonly joinedBytesMax?: number
  /** Called when buffer space is freed. */
  readonly onRoom: () => void
  /** Called when records are delivered. */
  readonly onTaken?: () => void
  /** A deserializer failed for a transient reason, and the partition is rewound. Without this callback the error is thrown. */
  readonly onUnavailable?: (partition: AssignedPartition, error: DeserializerUnavailableError) => void
}

/**
 * The size limit of a batch for the application. No more record batches are added to it once its decompressed size
 * exceeds this limit.
 */
const INFLATED_BYTES_MAX = 16 * 1024 * 1024

/**
 * Takes records and batches from the fetched data, rotating over partitions. Methods return `undefined` if nothing is
 * buffered, and a promise only if a codec or deserializer is asynchronous.
 */
export class RecordSource<K, V> {
  readonly #options: RecordSourceOptions<K, V>
  /** The partitions in rotation order. One with an empty buffer drops out, and returns with its next records. */
  readonly #partitions = new Set<AssignedPartition>()
  /** Whether to attach the raw key and value to each delivered record. */
  keepsBytes = false
  /** Whether the application reads many records at a time. */
  takesBatches = false
  /** The total records in opened batches, for metrics. */
  recordCount = 0
  #current: AssignedPartition | undefined
  #turnCount = 0

  constructor(options: RecordSourceOptions<K, V>) {
    this.#options = options
  }

  add(partition: AssignedPartition): void {
    this.#partitions.add(partition)
    partition.buffer.onFilled = () => this.#partitions.add(partition)
  }

  delete(partition: AssignedPartition): void {
    this.#partitions.delete(partition)
    partition.buffer.onFilled = undefined
    if (this.#current === partition) this.#current = undefined
  }

  /** Takes the next record. If it cannot be decoded, throws or rejects, and the position stays at that record. */
  takeRecord(): MaybeTaken<ConsumedRecord<K, V>> {
    for (;;) {
      const partition = this.#choose()
      if (partition === undefined) return undefined
      const { reading } = partition.buffer
      if (reading === undefined) {
        const opening = this.#open(partition)
        if (isPromise(opening)) return opening.then(() => this.takeRecord())
        continue
      }
      const { cursor, batch, origin, decoder } = reading
      try {
        if (!cursor.moveNext()) {
          partition.pass(batch.nextOffset, batch.leaderEpoch)
          partition.buffer.reading = undefined
          continue
        }
        const { offset } = cursor
        if (offset < partition.position.offset!) continue
        const record = decoder.decode(cursor, origin)
        const bytes = this.keepsBytes ? { key: cursor.key, value: cursor.value } : undefined
        if (isPromise(record)) return this.#takeLater(partition, offset, record, bytes)
        partition.pass(offset + 1, batch.leaderEpoch)
        if (record !== undefined) return this.#taken(partition, offset, record, bytes)
      } catch (error) {
        this.#recover(partition, partition.version, error)
      }
    }
  }

  /**
   * Passes the next records of one partition to the sink. Returns false if nothing is buffered. If a record cannot be
   * decoded, the sink gets those before it, and the call then fails like `takeRecord`.
   */
  takeSlice(sink: SliceSink): boolean | Promise<unknown> {
    this.takesBatches = true
    const partition = this.#choose()
    if (partition === undefined) return false
    const { reading } = partition.buffer
    if (reading === undefined) return this.#open(partition) ?? true
    try {
      return this.#readSlice(partition, reading, sink) ?? true
    } catch (error) {
      this.#recover(partition, partition.version, error)
      return true
    }
  }

  #readSlice(partition: AssignedPartition, reading: ReadingBatch, sink: SliceSink): Promise<unknown> | undefined {
    const { cursor, batch, origin, decoder } = reading
    const { bytesLeft } = sink
    const recordsLeft = sink.recordsLeftFor(partition.topic)
    const records: ConsumedRecord<K, V>[] = []
    let position = partition.position.offset!
    let sizeBytes = 0
    try {
      while (records.length < recordsLeft && sizeBytes < bytesLeft) {
        if (!cursor.moveNext()) {
          position = batch.nextOffset
          partition.buffer.reading = undefined
          break
        }
        if (cursor.offset < position) continue
        const record = decoder.decode(cursor, origin)
        if (isPromise(record)) return this.#sliceLater(partition, reading, record, sink)
        position = cursor.offset + 1
        if (record === undefined) continue
        // An undecodable record later in this slice must already know of this one.
        if (records.push(record) === 1) this.#options.onTaken?.()
        sizeBytes += measureRecord(cursor, record)
      }
      return undefined
    } finally {
      partition.pass(position, batch.leaderEpoch)
      if (records.length > 0) sink.add(this.#slice(partition, batch, records, sizeBytes))
    }
  }

  #sliceLater(
    partition: AssignedPartition,
    { cursor, batch }: ReadingBatch,
    decoding: Promise<ConsumedRecord<K, V> | undefined>,
    sink: SliceSink,
  ): Promise<unknown> {
    const add = (record: ConsumedRecord<K, V> | undefined) => {
      partition.pass(cursor.offset + 1, batch.leaderEpoch)
      if (record !== undefined) sink.add(this.#slice(partition, batch, [record], measureRecord(cursor, record)))
    }
    return this.#guarded(partition, () => decoding, add) as Promise<void>
  }

  #slice(
    partition: AssignedPartition,
    batch: OpenBatch,
    records: readonly ConsumedRecord<K, V>[],
    sizeBytes: number,
  ): Taken<RecordSlice> {
    this.#turnCount += records.length - 1
    return this.#taken(partition, records[0]!.offset, {
      records,
      nextOffset: records.at(-1)!.offset + 1,
      sizeBytes,
      batch,
    })
  }

  /** Takes the remaining records of one partition's oldest fetch response, and those of small later ones. */
  takeBatch(): MaybeTaken<ConsumedBatch<K, V>> {
    this.takesBatches = true
    const partition = this.#choose()
    if (partition === undefined) return undefined
    this.#turnCount = this.#options.turnRecords
    const opened = partition.buffer.reading === undefined ? [] : [partition.buffer.reading.batch]
    return this.#fill(partition, opened)
  }

  /** Chooses the next partition to read from. */
  #choose(): AssignedPartition | undefined {
    const current = this.#current
    const isReadable = current?.isReadable === true
    if (isReadable && this.#turnCount < this.#options.turnRecords) return current
    for (const partition of this.#partitions) {
      if (partition.buffer.chunks.length === 0) this.#partitions.delete(partition)
      if (partition === current || !partition.isReadable) continue
      this.#current = partition
      break
    }
    if (this.#current === current && !isReadable) return undefined
    this.#turnCount = 0
    this.#partitions.delete(this.#current!)
    this.#partitions.add(this.#current!)
    return this.#current
  }

  #taken<Item>(partition: AssignedPartition, offset: number, item: Item, bytes?: RecordBytes): Taken<Item> {
    const { progress } = partition.position
    partition.deliver(offset, item instanceof ConsumedBatch)
    this.#turnCount += 1
    this.#options.onTaken?.()
    return { item, partition, progress, offset, bytes }
  }

  async #takeLater(
    partition: AssignedPartition,
    offset: number,
    decoding: Promise<ConsumedRecord<K, V> | undefined>,
    bytes: RecordBytes | undefined,
  ): Promise<Taken<ConsumedRecord<K, V>> | undefined> {
    const { version } = partition
    const { reading } = partition.buffer
    partition.setHold('opening', true)
    let record: ConsumedRecord<K, V> | undefined
    try {
      record = await decoding
    } catch (error) {
      this.#recover(partition, version, error)
      return this.takeRecord()
    }
    partition.setHold('opening', false)
    // A seek or a rebalance happened during deserialization, so discard the record.
    if (version !== partition.version) return this.takeRecord()
    if (partition.isLeaving || partition.isPaused) {
      partition.rewind()
      return this.takeRecord()
    }
    partition.pass(offset + 1, reading!.batch.leaderEpoch)
    return record === undefined ? this.takeRecord() : this.#taken(partition, offset, record, bytes)
  }

  /** Rewinds the partition to the failed record. Returns if the failure is transient, and throws it otherwise. */
  #recover(partition: AssignedPartition, version: number, error: unknown): void {
    const { onUnavailable, onRoom } = this.#options
    const isCurrent = version === partition.version
    partition.setHold('opening', false)
    if (isCurrent) partition.rewind()
    onRoom()
    if (onUnavailable === undefined || !(error instanceof DeserializerUnavailableError)) throw error
    if (isCurrent) onUnavailable(partition, error)
  }

  /** Advances to the partition's next record batch, or to its data from the next Fetch response. */
  #open(partition: AssignedPartition): void | Promise<void> {
    const begin = (batch: OpenBatch | undefined): void => {
      if (batch === undefined) this.#endChunk(partition)
      else {
        this.#count(partition, batch)
        const origin = {
          topicId: partition.position.topicId,
          partition: partition.partition,
          timestampType: batch.timestampType,
        }
        partition.buffer.reading = {
          batch,
          cursor: batch.read(),
          origin,
          decoder: this.#options.decoderOf(partition.topic),
        }
      }
    }
    const chunk = partition.buffer.chunks[0]!
    chunk.isPartlyTaken = true
    return this.#guarded(partition, () => chunk.open(), begin)
  }

  #count(partition: AssignedPartition, { recordCount }: OpenBatch): void {
    this.recordCount += Math.max(recordCount, 0)
    partition.buffer.recordCount += Math.max(recordCount, 0)
  }

  #endChunk(partition: AssignedPartition): void {
    const { nextOffset, leaderEpoch } = partition.buffer.chunks[0]!
    partition.pass(nextOffset, Math.max(leaderEpoch, partition.position.leaderEpoch))
    partition.buffer.shift()
    this.#options.onRoom()
  }

  #fill(partition: AssignedPartition, opened: OpenBatch[]): MaybeTaken<ConsumedBatch<K, V>> {
    const { joinedBytesMax = 0 } = this.#options
    let chunk = partition.buffer.chunks[0]!
    let { sizeBytes } = chunk
    let chunkCount = 1
    let inflatedBytes = 0
    const addAll = (next: OpenBatch | undefined): MaybeTaken<ConsumedBatch<K, V>> => {
      for (let batch = next; ;) {
        if (batch === undefined) {
          const later = opened.length === 0 ? undefined : partition.buffer.chunks[chunkCount]
          if (later === undefined || sizeBytes + later.sizeBytes > joinedBytesMax)
            return this.#finishBatch(partition, opened, chunkCount, true)
          chunk = later
          chunkCount += 1
          sizeBytes += later.sizeBytes
        } else {
          opened.push(batch)
          this.#count(partition, batch)
          inflatedBytes += batch.inflatedBytes
          if (inflatedBytes > INFLATED_BYTES_MAX) return this.#finishBatch(partition, opened, chunkCount, false)
        }
        const opening = chunk.open()
        if (isPromise(opening)) return this.#guarded(partition, () => opening, addAll)
        batch = opening
      }
    }
    return this.#guarded(partition, () => chunk.open(), addAll)
  }

  #finishBatch(
    partition: AssignedPartition,
    opened: readonly OpenBatch[],
    chunkCount: number,
    isWholeChunk: boolean,
  ): MaybeTaken<ConsumedBatch<K, V>> {
    const firstOffset = partition.position.offset!
    const last = opened.at(-1)
    const chunks = partition.buffer.chunks.slice(0, chunkCount)
    const chunk = chunks.at(-1)!
    const nextOffset = Math.max(firstOffset, isWholeChunk ? chunk.nextOffset : last!.nextOffset)
    const decoder = this.#options.decoderOf(partition.topic)
    if (!isWholeChunk) chunk.isPartlyTaken = true
    const options = {
      partition: partition.partition,
      topicId: partition.position.topicId,
      highWatermark: partition.buffer.ends.highWatermark,
      firstOffset,
      nextOffset,
    }
    const hand = (decoded: readonly ConsumedRecord<K, V>[] | undefined): Taken<ConsumedBatch<K, V>> => {
      partition.buffer.reading = undefined
      partition.pass(nextOffset, isWholeChunk ? chunk.leaderEpoch : last!.leaderEpoch)
      // Remove from `skippedOffsets` only the offsets that this batch covers, because a batch that is fetched again may
      // end earlier than it did the first time.
      for (const offset of partition.buffer.skippedOffsets)
        if (offset < nextOffset) partition.buffer.skippedOffsets.delete(offset)
      const batch = new ConsumedBatch({ ...options, opened, decoder, decoded, memory: joinMemory(chunks) })
      const taken = this.#taken(partition, firstOffset, batch)
      for (let left = isWholeChunk ? chunkCount : chunkCount - 1; left > 0; left -= 1) {
        partition.buffer.shift()
        this.#options.onRoom()
      }
      return taken
    }
    if (last === undefined) {
      this.#endChunk(partition)
      return this.takeBatch()
    }
    if (decoder.isImmediate) return hand(undefined)
    return this.#guarded(
      partition,
      () => decodeAll(decoder, { ...options, opened }, partition.buffer.skippedOffsets),
      hand,
    )
  }

  /**
   * Runs a possibly asynchronous step and then calls `then`, unless the partition has moved in the meantime. After an
   * error, the partition is rewound to its position.
   */
  #guarded<Value, Result>(
    partition: AssignedPartition,
    act: () => Value | Promise<Value>,
    then: (value: Value) => Result | Promise<Result>,
  ): Result | Promise<Result> {
    const { version } = partition
    const failed = (error: unknown): Result => {
      this.#recover(partition, version, error)
      return undefined as Result
    }
    let value: Value | Promise<Value>
    try {
      value = act()
      if (!isPromise(value)) return then(value)
    } catch (error) {
      return failed(error)
    }
    partition.setHold('opening', true)
    return value.then((done) => {
      partition.setHold('opening', false)
      const isWanted = version === partition.version && !partition.isLeaving && !partition.isPaused
      if (isWanted) return this.#guarded(partition, () => done as Value, then)
      if (version === partition.version) partition.rewind()
      return undefined as Result
    }, failed)
  }
}

function joinMemory(chunks: readonly FetchedChunk[]): { release(): void } {
  const memories = chunks.map(({ memory }) => memory)
  return {
    release() {
      for (const memory of memories) memory?.release()
    },
  }
}

function measureRecord(
  { keySize, valueSize }: ReadingBatch['cursor'],
  { headers }: Pick<ConsumedRecord, 'headers'>,
): number {
  let sizeBytes = Math.max(keySize, 0) + Math.max(valueSize, 0)
  if (headers.length > 0) for (const { key, value } of headers) sizeBytes += key.length + (value?.length ?? 0)
  return sizeBytes
}

/** Decodes records sequentially, so that a deserializer fetches a missing schema only once. */
async function decodeAll<K, V>(
  decoder: RecordDecoder<K, V>,
  batch: Pick<BatchOptions<K, V>, 'topicId' | 'partition' | 'firstOffset' | 'opened'>,
  skippedOffsets: Set<number>,
): Promise<ConsumedRecord<K, V>[]> {
  const records: ConsumedRecord<K, V>[] = []
  for (const { read, timestampType } of batch.opened) {
    const origin = { topicId: batch.topicId, partition: batch.partition, timestampType }
    const cursor = read()
    while (cursor.moveNext()) {
      if (cursor.offset < batch.firstOffset || skippedOffsets.has(cursor.offset)) continue
      const record = decoder.decode(cursor, origin)
      const decoded = isPromise(record) ? await record : record
      if (decoded === undefined) skippedOffsets.add(cursor.offset)
      else records.push(decoded)
    }
  }
  return records
}
