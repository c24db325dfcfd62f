import type { SharedMemory } from '@ottla/platform'
import type { RecordHeader, RecordIterator } from '@ottla/protocol/record'
import { ClientError } from '../errors.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import type { OpenBatch } from './fetch/fetched-chunk.ts'
import type { RecordDecoder, RecordOrigin } from './record-decoder.ts'

export interface BatchOptions<K, V> {
  readonly partition: number
  /** Records before it have been read before. */
  readonly firstOffset: number
  readonly nextOffset: number
  readonly highWatermark: number
  readonly opened: readonly OpenBatch[]
  readonly decoder: RecordDecoder<K, V>
  /** The records, where they had to be decoded before. */
  readonly decoded: readonly ConsumedRecord<K, V>[] | undefined
  /** What the bytes lie in, where no other code has any of them. */
  readonly memory?: SharedMemory | undefined
}

/**
 * Records of one partition, in order, as they came in one answer of a broker. They lie in its bytes until they are read: walking over
 * them makes one object after the other, and a batch that is not looked at makes none.
 *
 *     for await (const batch of consumer.batches()) {
 *       for (const record of batch) ...
 *       batch.release()
 *     }
 *
 * `release` is for programs that read much: the next answer comes into the same memory, and the collector of garbage has none to look for.
 */
export class ConsumedBatch<K = Uint8Array, V = Uint8Array> implements Iterable<ConsumedRecord<K, V>> {
  readonly topic: string
  readonly partition: number
  /** Where the batch begins. The first record may lie behind it: compaction takes records away. */
  readonly firstOffset: number
  /** Where reading goes on after it. */
  readonly nextOffset: number
  /** The end of the partition when the batch was fetched. */
  readonly highWatermark: number
  #opened: readonly OpenBatch[] | undefined
  readonly #decoder: RecordDecoder<K, V>
  #decoded: readonly ConsumedRecord<K, V>[] | undefined
  #memory: SharedMemory | undefined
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
  }

  /** How many records there are, those included that cannot be deserialized. */
  get recordCount(): number {
    this.#recordCount ??= this.#count()
    return this.#recordCount
  }

  /** All records at once. */
  get records(): ConsumedRecord<K, V>[] {
    return [...this]
  }

  /**
   * Gives the memory of the batch back. Its records cannot be read any more, and bytes of those that were read, in keys, values and
   * headers, change: copy before what is to be kept. `using` calls this at the end of a block.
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

  /** Throws a `DeserializationError` at a record that cannot be deserialized, unless such records are left out. */
  [Symbol.iterator](): IterableIterator<ConsumedRecord<K, V>> {
    if (this.#decoded !== undefined) return this.#decoded[Symbol.iterator]()
    return new RecordWalk(this, this.#decoder, () => this.#batches)
  }

  /** Of each record, without reading anything else of it. */
  *headers(): IterableIterator<readonly RecordHeader[]> {
    for (const batch of this.#batches) {
      const cursor = batch.read()
      while (cursor.moveNext()) if (cursor.offset >= this.firstOffset) yield cursor.headers
    }
  }

  /** @internal The record batches as the producers wrote them. */
  get recordBatches(): readonly OpenBatch[] {
    return this.#batches
  }

  get #batches(): readonly OpenBatch[] {
    if (this.#opened !== undefined) return this.#opened
    const place = `${this.topic}-${this.partition} at offset ${this.firstOffset}`
    throw new ClientError('invalid-state', `the batch of ${place} was released, and its records are gone`)
  }

  #count(): number {
    let count = 0
    for (const batch of this.#batches) {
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

/** The records of a batch, each made when it is asked for. An object, because going on with a generator costs more than the rest. */
class RecordWalk<K, V> implements IterableIterator<ConsumedRecord<K, V>> {
  readonly #place: { readonly partition: number; readonly firstOffset: number }
  readonly #decoder: RecordDecoder<K, V>
  /** Throws once the batch was released. */
  readonly #batches: () => readonly OpenBatch[]
  #nextBatch = 0
  #cursor: RecordIterator | undefined
  #origin: RecordOrigin | undefined

  constructor(
    place: { readonly partition: number; readonly firstOffset: number },
    decoder: RecordDecoder<K, V>,
    batches: () => readonly OpenBatch[],
  ) {
    this.#place = place
    this.#decoder = decoder
    this.#batches = batches
  }

  next(): IteratorResult<ConsumedRecord<K, V>, undefined> {
    const batches = this.#batches()
    for (;;) {
      const cursor = this.#cursor
      if (cursor === undefined) {
        const batch = batches[this.#nextBatch]
        if (batch === undefined) return { done: true, value: undefined }
        this.#nextBatch += 1
        this.#cursor = batch.read()
        this.#origin = { partition: this.#place.partition, timestampType: batch.timestampType }
      } else if (!cursor.moveNext()) this.#cursor = undefined
      else if (cursor.offset >= this.#place.firstOffset) {
        const record = this.#decoder.decode(cursor, this.#origin!) as ConsumedRecord<K, V> | undefined
        if (record !== undefined) return { done: false, value: record }
      }
    }
  }

  [Symbol.iterator](): this {
    return this
  }
}
