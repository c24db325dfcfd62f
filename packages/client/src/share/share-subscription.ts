import { RecordDecoder, type UndecodableRecords } from '../consumer/records/record-decoder.ts'
import { readSelection, type TopicDeserializers, type TopicSelection } from '../consumer/topics.ts'
import { ClientError } from '../errors.ts'
import { bytes, type Deserializer } from '../serde/index.ts'

/** What a share consumer subscribes to: typed topics or topic names. Share groups do not support patterns. */
export type ShareTopics = Exclude<TopicSelection, RegExp>

export interface Decoding<K, V> {
  /** The key deserializer for topics given by name. Defaults to raw bytes. */
  readonly key?: Deserializer<K> | undefined
  /** The value deserializer for topics given by name. Defaults to raw bytes. */
  readonly value?: Deserializer<V> | undefined
  /**
   * What to do with a record that cannot be deserialized. `stop`, the default, releases it and ends the loop with an
   * error. `skip` rejects it. A function receives the raw record, which is then rejected.
   */
  readonly undecodable?: UndecodableRecords | undefined
  /** As for a consumer: whether a registry serde without its own `defaults` rejects a value that it would misread. */
  readonly strictSchemas?: boolean | undefined
}

/** The topics of a share consumer and their deserializers. */
export class ShareSubscription {
  /** The subscribed topics. Each change creates a new array, so that callers can compare by identity. */
  names: readonly string[] = []
  /** Takes the undecodable records while a `run` has a dead letter topic, unless the consumer has its own choice. */
  undecodableOfRun: UndecodableRecords | undefined
  readonly #decoding: Decoding<unknown, unknown>
  /** Deserializers of earlier subscriptions are kept, because their records may still be in flight. */
  readonly #deserializers = new Map<string, TopicDeserializers>()

  constructor(decoding: Decoding<unknown, unknown>) {
    if (typeof (decoding.strictSchemas ?? false) !== 'boolean')
      throw new ClientError(
        'invalid-config',
        `strictSchemas=${JSON.stringify(decoding.strictSchemas)}: expected a boolean`,
      )
    this.#decoding = decoding
  }

  replace(topics: ShareTopics): void {
    const { wanted, deserializers } = readSelection(topics)
    if (wanted instanceof RegExp) {
      throw new ClientError('invalid-argument', 'a share consumer subscribes to topics by name, not by pattern')
    }
    if (wanted.length === 0) throw new ClientError('invalid-argument', 'there are no topics to subscribe to')
    for (const [topic, own] of deserializers) this.#deserializers.set(topic, own)
    this.names = [...new Set(wanted)]
  }

  decoderOf(topic: string): RecordDecoder<unknown, unknown> {
    const { key = bytes(), value = bytes() } = this.#deserializers.get(topic) ?? this.#decoding
    return new RecordDecoder(topic, {
      key,
      value,
      strictSchemas: this.#decoding.strictSchemas,
      undecodable: this.#decoding.undecodable ?? this.undecodableOfRun ?? 'stop',
    })
  }
}
