import type { Clock } from '@ottla/platform'
import { ClientError } from '../errors.ts'
import { bytes } from '../serde/index.ts'
import type { ConsumerOptions } from './consumer-options.ts'
import { FailedRecords, type SendRecord } from './records/failed-records.ts'
import { RecordDecoder, type UndecodableRecords } from './records/record-decoder.ts'
import type { TopicDeserializers } from './topics.ts'

interface DeadLetterSender {
  readonly clock: Clock
  readonly send: SendRecord | undefined
}

/** Chooses and caches a consumer's record decoder for each topic. */
export class TopicDecoders {
  /** The retry topics of `run`. Their records are deserialized as records of their original topic. */
  readonly retryTopics = new Set<string>()
  readonly #decoders = new Map<string, RecordDecoder<unknown, unknown>>()
  readonly #deserializers = new Map<string, TopicDeserializers>()
  readonly #defaults: TopicDeserializers
  readonly #sender: DeadLetterSender
  readonly #configured: UndecodableRecords | undefined
  #undecodable: UndecodableRecords

  constructor(options: ConsumerOptions<unknown, unknown>, sender: DeadLetterSender) {
    this.#sender = sender
    this.#defaults = { key: options.key ?? bytes(), value: options.value ?? bytes() }
    this.#configured = this.#parseUndecodable(options.undecodable)
    this.#undecodable = this.#configured ?? 'stop'
  }

  readonly decoderOf = (topic: string): RecordDecoder<unknown, unknown> => {
    let decoder = this.#decoders.get(topic)
    if (decoder === undefined) {
      const { key, value } = this.#deserializers.get(topic) ?? this.#defaults
      const retries = this.retryTopics.has(topic) && { decoderOf: this.decoderOf }
      decoder = new RecordDecoder(topic, { key, value, undecodable: this.#undecodable, ...retries })
      this.#decoders.set(topic, decoder)
    }
    return decoder
  }

  addDeserializers(deserializers: ReadonlyMap<string, TopicDeserializers>): void {
    for (const [topic, pair] of deserializers) this.#deserializers.set(topic, pair)
    this.#decoders.clear()
  }

  addRetryTopics(topics: readonly string[]): void {
    for (const topic of topics) this.retryTopics.add(topic)
    this.#decoders.clear()
  }

  /** Returns whether the decoders changed. The option `undecodable` takes precedence. */
  setDeadLetterTopic(topic: string | undefined): boolean {
    const next = this.#configured ?? (topic === undefined ? 'stop' : this.#deadLettersIn(topic))
    if (next === this.#undecodable) return false
    this.#undecodable = next
    this.#decoders.clear()
    return true
  }

  #deadLettersIn(deadLetterTopic: string): UndecodableRecords {
    const failed = new FailedRecords({ deadLetterTopic }, this.#sender)
    return (record, error) => failed.sendUndecodable(record, error)
  }

  #parseUndecodable(given: ConsumerOptions['undecodable']): UndecodableRecords | undefined {
    if (given === undefined || given === 'stop' || given === 'skip' || typeof given === 'function') return given
    if (typeof given?.deadLetterTopic === 'string') return this.#deadLettersIn(given.deadLetterTopic)
    const expected = "'stop', 'skip', a function or { deadLetterTopic }"
    throw new ClientError('invalid-config', `undecodable=${JSON.stringify(given)}: expected ${expected}`)
  }
}
