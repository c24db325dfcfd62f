import type { SharedMemory } from '@ottla/platform'
import type { RecordHeader, RecordIterator } from '@ottla/protocol/record'
import { ClientError } from '../../errors.ts'
import type { OpenBatch } from '../fetch/fetched-chunk.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import type { RecordDecoder, RecordOrigin } from './record-decoder.ts'
import { TopicIdStamp } from './topic-id-stamp.ts'

export interface BatchOptions<K, V> {
  readonly topicId?: string | undefined
  readonly partition: number
  /** The first offset to deliver. Earlier records were already consumed. */
  readonly firstOffset: number
  readonly nextOffset: number
  readonly highWatermark: number
  readonly opened: readonly OpenBatch[]
  readonly decoder: RecordDecoder<K, V>
  /** The deserialized records, if they had to be deserialized in advance. */
  readonly decoded: readonly ConsumedRecord<K, V>[] | undefined
  /** The buffer that holds the records, if no other code references it. */
  readonly memory?: Pick<SharedMemory, 'release'> | undefined
}

/**
 * Consecutive fetched records of one partition. Records are decoded lazily during iteration, so a
 * batch that is never iterated allocates no record objects.
 *
 * High-throughput applications can call `release`, which reuses the batch's memory for a later response and reduces
 * garbage collection.
 *
 * @example
 * ```ts
 * import type { Consumer } from '@ottla/client'
 *
 * declare const consumer: Consumer
 * for await (const batch of consumer.batches()) {
 *   for (const record of batch) console.log(record.offset)
 *   batch.release()
 * }
 * ```
 */
export class ConsumedBatch<K = Uint8Array, V = Uint8Array> implements Iterable<ConsumedRecord<K, V>> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The batch's start offset. The first record's offset may be higher, because compaction removes records. */
  readonly firstOffset: number
  /** The offset at which consuming continues after this batch. */
  readonly nextOffset: number
  /** The partition's high watermark when the batch was fetched. */
  readonly highWatermark: number
  #opened: readonly OpenBatch[] | undefined
  readonly #decoder: RecordDecoder<K, V>
  #decoded: readonly ConsumedRecord<K, V>[] | undefined
  #memory: Pick<SharedMemory, 'release'> | undefined
  #recordCount: number | undefined

  constructor(options: BatchOptions<K, V>) {
    this.topic = options.decoder.topic
    this.partition = options.partition
    this.firstOffset = options.firstOffset
    this.nextOffset = options.nextOffset
    this.highWatermark = options.highWatermark
    this.#opened = options.opened
    this.#decoder = options.decoder
    this.#decoded = options.decoded
    this.#memory = options.memory
    if (options.topicId !== undefined) TopicIdStamp.add(this, options.topicId)
  }

  /** The number of records, including those that cannot be deserialized. */
  get recordCount(): number {
    this.#recordCount ??= this.#count()
    return this.#recordCount
  }

  /** All records as an array. */
  get records(): ConsumedRecord<K, V>[] {
    return [...this]
  }

  /**
   * Returns the batch's memory for reuse. The batch can no longer be read, and the bytes of keys, values and headers
   * that were already read will be overwritten, so copy any that you keep. A `using` declaration calls this
   * automatically.
   */
  release(): void {
    this.#opened = undefined
    this.#decoded = undefined
    this.#memory?.release()
    this.#memory = undefined
  }

  [Symbol.dispose](): void {
    this.release()
  }

  /** Iterates over the records. Throws a `DeserializationError` at an undecodable record, unless those are skipped. */
  [Symbol.iterator](): IterableIterator<ConsumedRecord<K, V>> {
    if (this.#decoded !== undefined) return this.#decoded[Symbol.iterator]()
    return new RecordWalk(this, this.#decoder)
  }

  /** Iterates over the headers of each record without deserializing keys or values. */
  *headers(): IterableIterator<readonly RecordHeader[]> {
    for (const batch of this.recordBatches) {
      const cursor = batch.read()
      while (cursor.moveNext()) if (cursor.offset >= this.firstOffset) yield cursor.headers
    }
  }

  /** @internal The record batches as the producers wrote them. Throws if they were released. */
  get recordBatches(): readonly OpenBatch[] {
    if (this.#opened !== undefined) return this.#opened
    const place = `${this.topic}-${this.partition} at offset ${this.firstOffset}`
    throw new ClientError('invalid-state', `the batch of ${place} was released, and its records are gone`)
  }

  #count(): number {
    let count = 0
    for (const batch of this.recordBatches) {
      if (batch.baseOffset >= this.firstOffset && batch.recordCount >= 0) {
        count += batch.recordCount
        continue
      }
      const cursor = batch.read()
      while (cursor.moveNext()) if (cursor.offset >= this.firstOffset) count += 1
    }
    return count
  }
}

/** Decodes a batch's records lazily. It is a class because resuming a generator would cost more than the decoding. */
class RecordWalk<K, V> implements IterableIterator<ConsumedRecord<K, V>> {
  readonly #batch: ConsumedBatch<K, V>
  readonly #decoder: RecordDecoder<K, V>
  #nextBatch = 0
  #cursor: RecordIterator | undefined
  #origin: RecordOrigin | undefined

  constructor(batch: ConsumedBatch<K, V>, decoder: RecordDecoder<K, V>) {
    this.#batch = batch
    this.#decoder = decoder
  }

  /** This is small and has one result object, so V8 inlines it into the caller's loop and does not allocate that object. */
  next(): IteratorResult<ConsumedRecord<K, V>, undefined> {
    const value = this.#decodeNext()
    return { done: value === undefined, value } as IteratorResult<ConsumedRecord<K, V>, undefined>
  }

  #decodeNext(): ConsumedRecord<K, V> | undefined {
    const batches = this.#batch.recordBatches
    for (;;) {
      const cursor = this.#cursor
      if (cursor === undefined || !cursor.moveNext()) {
        if (!this.#openNext(batches)) return undefined
      } else if (cursor.offset >= this.#batch.firstOffset) {
        const record = this.#decoder.decode(cursor, this.#origin!) as ConsumedRecord<K, V> | undefined
        if (record !== undefined) return record
      }
    }
  }

  #openNext(batches: readonly OpenBatch[]): boolean {
    this.#cursor = undefined
    if (this.#nextBatch === batches.length) return false
    const batch = batches[this.#nextBatch++]!
    this.#cursor = batch.read()
    const topicId = TopicIdStamp.read(this.#batch)
    this.#origin = { topicId, partition: this.#batch.partition, timestampType: batch.timestampType }
    return true
  }

  [Symbol.iterator](): this {
    return this
  }
}
