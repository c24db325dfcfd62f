import type { Topic } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { type Duration, toMs } from '../duration.ts'
import { whenReady } from '../maybe-promise.ts'
import type { BareRecord } from '../runtime/bare-records.ts'
import { serialize } from '../serde-calls.ts'

/** A serialized input record for `TopologyTestDriver.pipe`. */
export interface RecordToPipe extends BareRecord {
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number
}

/** The default timestamps of an input topic: `startMs` for the first record, and `advance` more for each later one. */
export interface InputTopicOptions {
  /** The timestamp of the first record that has none of its own, in milliseconds since 1970. Default: 0. */
  readonly startMs?: number
  /** How much later each further such record is. Default: 0. */
  readonly advance?: Duration
}

/** An input topic of a `TopologyTestDriver`. */
export class TestInputTopic<K, V> {
  readonly #topic: Topic<K, V>
  readonly #pipe: (record: RecordToPipe) => Promise<void>
  readonly #advanceMs: number
  #now: number

  constructor(
    topic: Topic<K, V>,
    pipe: (record: RecordToPipe) => Promise<void>,
    { startMs = 0, advance = 0 }: InputTopicOptions,
  ) {
    this.#topic = topic
    this.#pipe = pipe
    this.#now = startMs
    this.#advanceMs = toMs(advance, 'advance')
  }

  /**
   * Writes a record and resolves when it has been processed. The timestamp defaults to the topic's current time. A null
   * value is a tombstone.
   */
  pipeInput(key: K | null, value: V | null, timestamp?: number, headers: RecordHeader[] = []): Promise<void> {
    const { name, key: keySerde, value: valueSerde } = this.#topic
    const time = timestamp ?? this.#now
    if (timestamp === undefined) this.#now += this.#advanceMs
    const piped = whenReady(serialize(keySerde, key, { topic: name, part: 'key' }, headers), (keyBytes) =>
      whenReady(serialize(valueSerde, value, { topic: name, part: 'value' }, headers), (valueBytes) =>
        this.#pipe({ topic: name, key: keyBytes, value: valueBytes, timestamp: time, headers }),
      ),
    )
    return Promise.resolve(piped)
  }

  /** Advances the default timestamp of later records. */
  advanceTime(by: Duration): void {
    this.#now += toMs(by, 'the time to advance')
  }
}
