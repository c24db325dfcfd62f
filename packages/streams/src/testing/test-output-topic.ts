import type { Topic } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from '../errors.ts'
import type { RecordToWrite } from '../runtime/task-host.ts'
import { deserializeNow, prepareSerdes } from '../serde-calls.ts'

/** A deserialized output record. */
export interface TestRecord<K, V> {
  /** The key, or null if the record has none. */
  readonly key: K | null
  /** The value, or null for a tombstone. */
  readonly value: V | null
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number | undefined
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
}

/** An output topic of a `TopologyTestDriver`. Each read consumes its records. */
export class TestOutputTopic<K, V> {
  readonly #topic: Topic<K, V>
  readonly #written: readonly RecordToWrite[]
  #position = 0

  constructor(topic: Topic<K, V>, written: readonly RecordToWrite[]) {
    this.#topic = topic
    this.#written = written
  }

  /** Lets schema registry serdes load their schemas. Call it before reading with such serdes. */
  async prepare(): Promise<this> {
    await prepareSerdes(this.#topic.name, this.#topic.key, this.#topic.value)
    return this
  }

  /** Whether all records have been read. */
  get isEmpty(): boolean {
    return this.queueSize === 0
  }

  /** The number of records not yet read. */
  get queueSize(): number {
    return this.#written.slice(this.#position).filter(({ topic }) => topic === this.#topic.name).length
  }

  /** Reads the next record. Throws if there is none. */
  readRecord(): TestRecord<K, V> {
    const { name, key, value } = this.#topic
    for (; this.#position < this.#written.length; this.#position++) {
      const record = this.#written[this.#position]!
      if (record.topic !== name) continue
      this.#position++
      const { headers, timestamp } = record
      return {
        key: record.key === null ? null : deserializeNow(key, record.key, { topic: name, part: 'key' }, headers),
        value:
          record.value === null ? null : deserializeNow(value, record.value, { topic: name, part: 'value' }, headers),
        timestamp,
        headers,
      }
    }
    throw new StreamsError('processing', `the topic ${name} has no more records`)
  }

  /** Reads the value of the next record. Throws if there is none. */
  readValue(): V | null {
    return this.readRecord().value
  }

  /** Reads the key and value of the next record. Throws if there is none. */
  readKeyValue(): readonly [K | null, V | null] {
    const { key, value } = this.readRecord()
    return [key, value]
  }

  /** Reads all remaining records. */
  readRecordsToList(): TestRecord<K, V>[] {
    return Array.from({ length: this.queueSize }, () => this.readRecord())
  }

  /** Reads the values of all remaining records. */
  readValuesToList(): (V | null)[] {
    return this.readRecordsToList().map(({ value }) => value)
  }

  /** Reads the keys and values of all remaining records. */
  readKeyValuesToList(): (readonly [K | null, V | null])[] {
    return this.readRecordsToList().map(({ key, value }) => [key, value] as const)
  }

  /** Reads all remaining records and returns the last value of each key. */
  readKeyValuesToMap(): Map<K | null, V | null> {
    return new Map(this.readKeyValuesToList())
  }
}
