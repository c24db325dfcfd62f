import type { Deserializer, Topic } from '../serde/index.ts'
import type { ConsumedRecord } from './consumed-record.ts'

// biome-ignore lint/suspicious/noExplicitAny: the key and value types are inferred from each topic
type AnyTopic = Topic<any, any>

/** What a consumer subscribes to: typed topics, topic names, or a pattern. */
export type TopicSelection = string | AnyTopic | RegExp | readonly (string | AnyTopic)[]

type RecordOfOne<One, K, V> =
  One extends Topic<infer TopicKey, infer TopicValue> ? ConsumedRecord<TopicKey, TopicValue> : ConsumedRecord<K, V>

/**
 * The type of the records that a consumer gets for a `TopicSelection`. Topics given by name or pattern take their types
 * from the `key` and `value` options. With several typed topics, comparing `topic` narrows the key and value.
 */
export type RecordOf<Selection, K, V> = Selection extends readonly [AnyTopic, AnyTopic, ...AnyTopic[]]
  ? NamedRecordOf<Selection[number]>
  : Selection extends readonly (infer One)[]
    ? RecordOfOne<One, K, V>
    : RecordOfOne<Selection, K, V>

type NamedRecordOf<One> =
  One extends Topic<infer K, infer V, infer Name> ? ConsumedRecord<K, V> & { readonly topic: Name } : never

/** A record that may come from a retry topic. Its key and value types therefore cannot be narrowed by `topic`. */
export type RetriedRecord<R> = R extends ConsumedRecord<infer K, infer V> ? ConsumedRecord<K, V> : never

export interface TopicDeserializers {
  readonly key: Deserializer<unknown>
  readonly value: Deserializer<unknown>
}

/** Splits a `TopicSelection` into its topic names or pattern, and the deserializers of its typed topics. */
export function readSelection(selection: TopicSelection): {
  readonly wanted: readonly string[] | RegExp
  readonly deserializers: ReadonlyMap<string, TopicDeserializers>
} {
  if (selection instanceof RegExp) return { wanted: selection, deserializers: new Map() }
  const list = (Array.isArray(selection) ? selection : [selection]) as readonly (string | AnyTopic)[]
  return {
    wanted: list.map((one) => (typeof one === 'string' ? one : one.name)),
    deserializers: new Map(list.flatMap((one) => (typeof one === 'string' ? [] : [[one.name, one] as const]))),
  }
}
